//! Judges what the diagnosis reports besides unhealthy objects, mostly in a run without expectations: clients, lost
//! data, blocked deletions, ignored Ingresses, and references to objects that a cluster dump omits.

use crate::api::ingress::IngressRules;
use crate::api::pod_env::{EnvFromSource, REDACTED_VALUE};
use crate::api::{Kind, Object, ObjectKey, Pod, Str};
use crate::final_health::dump_baseline::{dump_omits, dumped};
use crate::final_health::{is_built_in_finalizer, is_unchanged_since_dump};
use crate::kernel::OrderedMap;
use crate::observe::CommittedState;
use crate::runtime::omitted_sources;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::dump::collect_config_refs;
use crate::simulation_texts::LocalizedText;
use crate::written_data::{FileOutcome, database_with_lost_orders, written_files};
use crate::{ClientLosses, HostFailure, Run, client_losses, failing_clients, ingress_matcher};

use super::expectation_subject::build_requests_expectation;
use super::lost_services::is_judged;
use super::open_questions::object_name;
use super::program_findings::subject_of_cause;
use super::{CaveatSelector, Untested, Verdict, VerdictCause, VerdictStatus};

const DATA_LOST: LocalizedText = LocalizedText {
    tr: "{object}: yazılan veri artık okunamıyor. Bu bilerek yapıldıysa senaryoya bir beklenti yazın",
    en: "{object}: data that was written can no longer be read. If that is intended, write an expectation",
};
const DELETION_BLOCKED: LocalizedText = LocalizedText {
    tr: "{object}: koşu bittiğinde bir finalizer silinmesini hâlâ engelliyor; --until ile koşuyu uzatın",
    en: "{object}: at the end, a finalizer still blocks its deletion; extend the run with --until",
};
const INGRESS_IGNORED: LocalizedText = LocalizedText {
    tr: "{object}: kümedeki Ingress denetleyicilerinin hiçbiri onu üstlenmiyor (spec.ingressClassName)",
    en: "{object}: no ingress controller of the cluster serves it (spec.ingressClassName)",
};
const NOT_IN_DUMP: LocalizedText = LocalizedText {
    tr: "{object} dökümde yok; kümenizde bulunup bulunmadığı ve hangi anahtarları içerdiği bilinmiyor. Onu döküme ya da bildirim dosyalarına ekleyin",
    en: "the dump leaves out {object}, so it is unknown whether it exists and which keys it has. Add it to the dump or to the manifests",
};
const SOURCE_REMOVED: LocalizedText = LocalizedText {
    tr: "{object} bir konteynerin envFrom listesinden çıkarıldı; programın bu kaynaktaki değişkenlere gerek duyup duymadığı dökümden anlaşılmıyor. Listede kalan kaynakları bildirim dosyalarına ekleyin",
    en: "{object} was removed from a container's envFrom, and the dump does not show whether the program needs its variables. Add the remaining sources to the manifests",
};

/// The `envFrom` sources that a change removed from a dumped container that still has another source. The dump has
/// the values of neither, so it is unknown which of them held the variables that the program needs. Each
/// result is the workload and the source.
fn removed_env_sources(run: &Run, model: &CommittedState) -> Vec<[(Kind, ObjectKey); 2]> {
    let mut removed = Vec::new();
    let dump = run.plan().cluster.snapshot.iter().flat_map(|dump| &dump.objects);
    for old in dump.filter(|old| old.meta().controller().is_none()) {
        let new = || model.get(old.kind(), &old.key())?.pod_spec();
        let Some((before, after)) = old.pod_spec().and_then(|before| Some((before, new()?))) else {
            continue;
        };
        let key = |name: &Str| ObjectKey::new(&old.meta().namespace, name);
        let source_id = |from: &EnvFromSource| {
            let map = from.config_map_ref.as_ref().map(|map| (Kind::ConfigMap, key(&map.name)));
            map.or(from.secret_ref.as_ref().map(|secret| (Kind::Secret, key(&secret.name))))
        };
        for container in before.init_containers.iter().chain(&*before.containers) {
            let mut later = after.init_containers.iter().chain(&*after.containers);
            let Some(new) = later.find(|new| new.name == container.name) else { continue };
            if omitted_sources(new, &|kind, name| model.get(kind, &key(name))).is_empty() {
                continue;
            }
            let kept: Vec<_> = new.env_from.iter().filter_map(source_id).collect();
            let omitted = omitted_sources(container, &|kind, name| dumped(run, &(kind, key(name))));
            removed.extend(
                omitted
                    .iter()
                    .filter_map(source_id)
                    .filter(|id| !kept.contains(id))
                    .map(|id| [(old.kind(), old.key()), id]),
            );
        }
    }
    removed
}

impl Verdict {
    fn add_question(&mut self, code: &'static str, text: LocalizedText, id: (Kind, &ObjectKey)) {
        let args = [("object", object_name(id.0, id.1))];
        let found = Untested::new(code, |lang| text.fill(lang, &args));
        self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
    }

    /// Unless the run has failed, reports each removed `envFrom` source that the verdict may depend on.
    pub(super) fn doubt_removed_sources(&mut self, run: &Run) {
        let Some(seen) = run.seen().filter(|_| self.status != VerdictStatus::Failed) else {
            return;
        };
        for [workload, (kind, key)] in removed_env_sources(run, &seen.model) {
            if is_judged(run, &workload) {
                self.add_question("not-in-dump", SOURCE_REMOVED, (kind, &key));
            }
        }
    }

    /// Fails the run for each client that loses all its requests, unless an uncertain Service may explain that.
    /// A client that stopped without ever being served has shown nothing.
    pub(super) fn check_clients(
        &mut self,
        run: &Run,
        caveats: &mut CaveatSelector<'_>,
        exempt: &[(Kind, ObjectKey)],
    ) {
        let is_uncertain = self.reasons.iter().any(|reason| {
            matches!(
                reason.cause,
                VerdictCause::Object(Kind::Service, ..) | VerdictCause::Caveat(_)
            ) && reason.status == VerdictStatus::Inconclusive
        });
        for failure in failing_clients(run) {
            let HostFailure::Client { name, .. } = &failure else { continue };
            let counts = run.seen().and_then(|seen| seen.metrics.clients.get(name));
            let clients = run.sim().world().clients().iter().map(|traffic| traffic.client());
            let is_uncertain = is_uncertain
                || (clients.filter(|client| client.name == *name))
                    .flat_map(|client| client.through.iter().chain([&client.service]))
                    .any(|service| exempt.contains(&(Kind::Service, service.clone())));
            let loses_all = client_losses(run, name) == Some(ClientLosses::All);
            if !loses_all && counts.is_some_and(|counts| counts.served > 0) {
                self.remarks.push(VerdictCause::Host(failure));
            } else if caveats.may_block(&build_requests_expectation(name))
                || is_uncertain
                || !loses_all
            {
                self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Host(failure));
            } else {
                self.add_reason(VerdictStatus::Failed, VerdictCause::Host(failure));
            }
        }
    }

    /// Unless the run has failed, makes it inconclusive for each problem that may be intended or may still end.
    pub(super) fn add_unproven_problems(&mut self, run: &Run) {
        let Some(observation) = run.seen() else { return };
        self.doubt_omitted_references(run);
        if self.status == VerdictStatus::Failed {
            return;
        }
        let (model, files) = (&observation.model, written_files(run, observation));
        if let Some(file) = files.iter().find(|file| file.outcome != FileOutcome::Readable) {
            self.add_question("data-lost", DATA_LOST, (Kind::Pod, &file.writer.metadata.key()));
        }
        if let Some(service) = database_with_lost_orders(run, observation) {
            self.add_question("data-lost", DATA_LOST, (Kind::Service, service));
        }
        for object in model.everything().filter(|object| object.meta().is_terminating()) {
            let (id, meta) = ((object.kind(), object.key()), object.meta());
            let is_used = id.0 == Kind::PersistentVolumeClaim
                && model.of::<Pod>().any(|pod| {
                    pod.metadata.namespace == meta.namespace
                        && pod.claim_names().any(|name| name == meta.name)
                });
            if (is_used || !meta.finalizers.iter().all(|name| is_built_in_finalizer(name)))
                && dumped(run, &id).is_none_or(|old| !old.meta().is_terminating())
            {
                self.add_question("deletion-blocked", DELETION_BLOCKED, (id.0, &id.1));
            }
        }
        let is_served = std::cell::LazyCell::new(|| ingress_matcher(model));
        for ingress in model.all(Kind::Ingress) {
            let Object::Stored(stored) = ingress else { continue };
            // A class that does not exist is a remark.
            let rules = IngressRules::of(stored).filter(|rules| {
                let class = rules.class.as_ref().map(|name| ObjectKey::new("", name));
                class.is_none_or(|class| model.get(Kind::IngressClass, &class).is_some())
            });
            if rules.is_some_and(|rules| is_served(&rules) == Some(false))
                && !is_unchanged_since_dump(run, ingress)
            {
                self.add_question(
                    "ingress-ignored",
                    INGRESS_IGNORED,
                    (Kind::Ingress, &ingress.key()),
                );
            }
        }
    }

    /// Makes the failure of a workload inconclusive if it needs a ConfigMap, a Secret or a key that is new to the
    /// run, and that the cluster dump could not have shown.
    fn doubt_omitted_references(&mut self, run: &Run) {
        let Some(observation) = run.seen() else { return };
        let failed = self.reasons.iter().filter_map(|reason| subject_of_cause(run, &reason.cause));
        for workload in failed.collect::<Vec<_>>() {
            let references = |object: Option<&Object>| {
                let mut all = OrderedMap::new();
                let spec = object.and_then(Object::pod_spec).into_iter();
                spec.for_each(|spec| collect_config_refs(spec, &workload.1.namespace, &mut all));
                all
            };
            let new = references(observation.model.get(workload.0, &workload.1));
            let unknown = new.iter().filter(|(id, _)| dump_omits(run, id.0)).find(|(id, keys)| {
                if let Some(object) = observation.model.get(id.0, &id.1) {
                    return object.texts().iter().all(|text| text == REDACTED_VALUE)
                        && keys.iter().any(|key| object.text_of(key).is_none());
                }
                // Otherwise a step deleted the object, or the dump shows that it is missing.
                observation.facts.newest(id.0, &id.1).is_none()
                    && !references(dumped(run, &workload)).contains_key(*id)
            });
            let caveat = Caveat::about(&workload, "", CaveatKind::Waits);
            if let Some(((kind, key), _)) = unknown
                && self.doubt_failures(run, &workload, &caveat)
            {
                self.add_question("not-in-dump", NOT_IN_DUMP, (*kind, key));
            }
        }
    }
}
