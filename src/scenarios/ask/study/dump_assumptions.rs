//! Derives assumptions from the objects that the cluster dump contains or lacks.

use crate::api::{Kind, Object, PodSpec};
use crate::ask::{format_names, localize, survey};
use crate::cluster::{InitialSnapshot, PodEdit, injection_requests};
use crate::kernel::OrderedSet;
use crate::ui_texts::Lang;
use crate::ui_texts::ask::DumpText;

/// The kinds that can affect an answer on any cluster, regardless of which features its pods use.
const DECIDING_KINDS: [Kind; 9] = [
    Kind::Service,
    Kind::PodDisruptionBudget,
    Kind::HorizontalPodAutoscaler,
    Kind::PriorityClass,
    Kind::ResourceQuota,
    Kind::LimitRange,
    Kind::MutatingWebhookConfiguration,
    Kind::ValidatingWebhookConfiguration,
    Kind::ValidatingAdmissionPolicy,
];
const STORAGE_KINDS: [Kind; 4] =
    [Kind::PersistentVolumeClaim, Kind::PersistentVolume, Kind::StorageClass, Kind::CSINode];
const DEVICE_KINDS: [Kind; 3] = [Kind::DeviceClass, Kind::ResourceClaim, Kind::ResourceSlice];

pub(super) fn describe_dump(snapshot: &InitialSnapshot, lang: Lang) -> Vec<String> {
    let mutations = snapshot.mutations.clone().unwrap_or_default();
    let (mut workloads, mut changes) = (Vec::new(), OrderedSet::new());
    for (workload, (edits, _)) in mutations.by_workload.iter() {
        let is_notable = |edit: &&PodEdit| !matches!(edit.field(), "labels" | "securityContext");
        let notable = edits.iter().filter(is_notable);
        workloads.extend(notable.clone().next().map(|_| survey::workload_name(workload)));
        changes.extend(notable.map(|edit| edit.added_container().unwrap_or(edit.field())));
    }
    let namespaces = snapshot.objects.iter().filter(|object| object.kind() == Kind::Namespace);
    let unobserved = namespaces.map(Object::meta).filter(|meta| {
        let requests = injection_requests(&meta.labels, &meta.annotations).unwrap_or_default();
        requests.iter().any(|request| !mutations.by_request.contains_key(request))
    });
    let lists = [
        (DumpText::MissingKinds, missing_kinds(snapshot).join(", ")),
        (DumpText::UnobservedInjection, format_names(unobserved.map(|meta| &meta.name), lang)),
        (DumpText::ExternalChecks, format_names(&snapshot.external_checks, lang)),
    ];
    let lists = lists.into_iter().filter(|(_, names)| !names.is_empty());
    let mut lines: Vec<String> =
        lists.map(|(text, names)| localize!(lang, text, names = names)).collect();
    if !workloads.is_empty() {
        let (names, changes) = (format_names(workloads, lang), format_names(changes, lang));
        lines.push(localize!(lang, DumpText::Mutated, names = names, changes = changes));
    }
    lines
}

/// Returns the kinds that could affect the dump's pods but are missing from the dump.
fn missing_kinds(snapshot: &InitialSnapshot) -> Vec<&'static str> {
    let uses = |test: &dyn Fn(&PodSpec) -> bool| {
        snapshot.objects.iter().filter_map(Object::pod_spec).any(test)
    };
    let mut kinds = DECIDING_KINDS.to_vec();
    if uses(&|spec| {
        spec.volumes
            .iter()
            .any(|volume| volume.persistent_volume_claim.is_some() || !volume.ephemeral.is_none())
    }) {
        kinds.extend(STORAGE_KINDS);
    }
    if uses(&|spec| spec.rest.get("resourceClaims").is_some()) {
        kinds.extend(DEVICE_KINDS);
    }
    let placeholders = snapshot.objects.iter().map(Object::kind).filter(|kind| {
        matches!(
            kind,
            Kind::Namespace | Kind::DaemonSet | Kind::StatefulSet | Kind::Job | Kind::RuntimeClass
        )
    });
    kinds.extend(placeholders.collect::<OrderedSet<Kind>>());
    kinds
        .into_iter()
        .filter(|kind| !snapshot.dumped_kinds.contains(kind))
        .map(|kind| kind.name())
        .collect()
}
