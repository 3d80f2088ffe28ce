//! `k8s/statefulset`: order, updates, rollback, history, identity, storage.
//!
//! Cases call the controller's own functions to find the revision and plan the actions, then apply them.
//! Every pod becomes ready between syncs.

use std::sync::Arc;

use prova_api::stateful_set::{
    PodManagementPolicy, RollingUpdateStatefulSet, StatefulSetStatus, UpdateStrategyType,
};
use prova_api::well_known_constants::READY;
use prova_api::{
    Condition, Container, ControllerRevision, IntOrString, Kind, ObjectMeta, OwnerReference,
    PersistentVolumeClaim, Pod, PodPhase, StatefulSet, Str, Time, Uid,
};
use prova_controllers::controller_revisions::{
    self, DesiredRevision, PendingRevisionCall, RevisionLookup,
};
use prova_controllers::statefulset::plan_pod_changes::{
    OperationPhases, PodOperationKind, StatefulSetSnapshot, max_unavailable, plan_operations,
};
use prova_controllers::statefulset::pod_identity::{self, TemplateRevision, pod_revision_label};
use prova_controllers::statefulset::{status, truncate_history};
use prova_kernel::SimTime;
use prova_wire::api::{ApiCall, ApiOk};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

const NOW: Time = Time(SimTime::from_secs(1_000_000));
const MAX_SYNCS: usize = 500;

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let expected = expect["result"].as_bool().unwrap_or_default();
    match case.kind() {
        "update" => check_update(input, expect),
        "invariant" => check_invariants(input),
        "history" => check_history_limit(input, expect),
        "parent_ordinal" => {
            let got = pod_identity::parse_set_name_and_ordinal(text_or(input, "pod", ""));
            let ordinal = expect["ordinal"].as_i64().unwrap_or_default();
            check_eq("parent", &got.0, &text_or(expect, "parent", ""))?;
            check_eq("ordinal", &i64::from(got.1), &ordinal)
        }
        "member" => {
            let set = stateful_set(text_or(input, "set", "foo"), 3);
            let mut pod = Pod::default();
            pod.metadata.name = text_or(input, "pod", "").into();
            check_eq("member", &pod_identity::is_member_of(&set, &pod), &expected)
        }
        "identity" => {
            let set = stateful_set("foo", 3);
            let pod = pod_from_case(&set, input);
            check_eq("identity", &pod_identity::has_matching_identity(&set, &pod), &expected)
        }
        "storage" | "storage_repair" => check_storage(input, expect),
        "ready" => {
            let set = stateful_set("foo", 3);
            let mut pod = pod_identity::new_pod(&set, &set.spec.template, 1);
            pod.status.phase = parse_phase(text_or(input, "phase", ""));
            if let Some(ready) = input["Ready"].as_str() {
                set_ready(&mut pod, ready == "True");
            }
            let counted = status::calculate_status(
                &set,
                &[Arc::new(pod)],
                (&"a".into(), &"a".into(), 0),
                NOW,
            );
            check_eq("ready", &(counted.ready_replicas == 1), &expected)
        }
        "owner" => check_owner(input, expect),
        "max_unavailable" => {
            let max: Option<IntOrString> = serde_json::from_value(input["maxUnavailable"].clone())
                .map_err(|error| error.to_string())?;
            let got = max_unavailable(max.as_ref(), i32_or_zero(&input["replicas"]));
            let expected = expect["max_unavailable"].as_u64();
            check_eq("most", &u64::try_from(got).ok(), &expected)
        }
        "order" => check_deletion_order(input),
        "complete" => check_complete(input, expect),
        _ => case.unknown_kind(),
    }
}

fn parse_phase(text: &str) -> PodPhase {
    serde_json::from_value(json!(text)).unwrap_or_default()
}

fn set_ready(pod: &mut Pod, ready: bool) {
    let mut condition = Condition::new(READY, ready, Str::new(), Str::new());
    condition.last_transition_time = Some(Time(SimTime::ZERO));
    pod.status.conditions.set(condition, Time(SimTime::ZERO));
}

fn stateful_set(name: &str, replicas: i32) -> StatefulSet {
    let metadata = ObjectMeta { uid: Uid::new(1), ..ObjectMeta::named("default", name) };
    let mut set = StatefulSet { metadata, ..StatefulSet::default() };
    set.spec.replicas = replicas;
    set.spec.selector.match_labels = [("foo", "bar")].into_iter().collect();
    set.spec.template.metadata.labels = [("foo", "bar")].into_iter().collect();
    set.spec.volume_claim_templates = vec![json!({"metadata": {"name": "datadir"}})];
    set_image(&mut set, "old");
    set
}

fn set_image(set: &mut StatefulSet, image: &str) {
    let container = Container { image: image.into(), ..Container::default() };
    set.spec.template.spec.containers = [container].into();
    set.metadata.generation += 1;
}

/// A new pod with ordinal 1 and the case's overrides.
fn pod_from_case(set: &StatefulSet, input: &Value) -> Pod {
    let mut pod = pod_identity::new_pod(set, &set.spec.template, 1);
    if let Some(name) = input["name"].as_str() {
        pod.metadata.name = name.into();
    }
    if let Some(namespace) = input["namespace"].as_str() {
        pod.metadata.namespace = namespace.into();
    }
    if input["labels"].is_object() || input["no_labels"] == json!(true) {
        pod.metadata.labels = super::fixtures::labels(&input["labels"]);
    }
    pod
}

fn check_storage(input: &Value, expect: &Value) -> Result<(), String> {
    let set = stateful_set("foo", 3);
    let mut pod = pod_from_case(&set, input);
    let volume = |name: &str, claim: &Value| {
        let source = claim.as_str().map(|claim| json!({"claimName": claim}));
        json!({"name": name, "persistentVolumeClaim": source})
    };
    let volumes = match input.get("volumes") {
        Some(volumes) => Some(volumes.clone()),
        // A renamed pod keeps its original volumes.
        None if input.get("name").is_some() => None,
        None => Some(json!([volume(text_or(input, "volume", "datadir"), &input["claim"])])),
    };
    if let Some(volumes) = volumes {
        let volumes: Vec<prova_api::pod_volumes::Volume> =
            serde_json::from_value(volumes).map_err(|error| error.to_string())?;
        pod.spec.volumes = volumes.into();
    }
    let before = pod_identity::has_all_claim_volumes(&set, &pod);
    if let Some(result) = expect["result"].as_bool() {
        return check_eq("storage", &before, &result);
    }
    check_eq("before", &Some(before), &expect["result_before"].as_bool())?;
    pod_identity::update_storage(&set, &mut pod);
    let after = pod_identity::has_all_claim_volumes(&set, &pod);
    check_eq("after", &Some(after), &expect["result_after_update"].as_bool())
}

/// Whether the new template becomes the current one.
fn check_complete(input: &Value, expect: &Value) -> Result<(), String> {
    let mut set = stateful_set("foo", i32_or_zero(&input["wanted"]));
    if input["strategy"] == "OnDelete" {
        set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
    }
    let mut status = StatefulSetStatus {
        replicas: i32_or_zero(&input["replicas"]),
        ready_replicas: i32_or_zero(&input["ready"]),
        updated_replicas: i32_or_zero(&input["updated"]),
        current_revision: "old".into(),
        update_revision: "new".into(),
        ..StatefulSetStatus::default()
    };
    status::complete_update(&set, &mut status);
    check_eq("promoted", &Some(status.current_revision == "new"), &expect["promoted"].as_bool())
}

fn check_owner(input: &Value, expect: &Value) -> Result<(), String> {
    let set = stateful_set(text_or(input, "set", "foo"), 3);
    let pod = pod_identity::new_pod(&set, &set.spec.template, 1);
    let owner: Option<&OwnerReference> = pod.metadata.controller();
    let json = owner.map(|owner| serde_json::to_value(owner).unwrap_or_default());
    let json = json.ok_or("no controller")?;
    for field in ["apiVersion", "kind", "name", "controller"] {
        check_eq(field, &json[field], &expect[field])?;
    }
    Ok(())
}

type SyncInvariant = fn(&StatefulSet, &[Arc<Pod>], &OperationPhases) -> Result<(), String>;

/// A StatefulSet with its pods and revisions.
struct StatefulSetHarness {
    set: StatefulSet,
    pods: Vec<Arc<Pod>>,
    revisions: Vec<Arc<ControllerRevision>>,
    uids: u64,
    rule: SyncInvariant,
}

impl StatefulSetHarness {
    fn new(input: &Value, replicas: i32) -> Result<StatefulSetHarness, String> {
        let mut set = stateful_set("foo", replicas);
        if text_or(input, "policy", "") == "Parallel" {
            set.spec.pod_management_policy = PodManagementPolicy::Parallel;
        }
        let strategy = &input["strategy"];
        let kind = strategy["type"].as_str().or(strategy.as_str()).unwrap_or("RollingUpdate");
        if kind == "OnDelete" {
            set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
        } else {
            let partition = i32::try_from(strategy["partition"].as_i64().unwrap_or(0));
            let partition = partition.map_err(|error| error.to_string())?;
            let bounds = RollingUpdateStatefulSet { partition, max_unavailable: None };
            set.spec.update_strategy.rolling_update = Some(bounds);
        }
        let (pods, revisions) = (Vec::new(), Vec::new());
        Ok(StatefulSetHarness { set, pods, revisions, uids: 10, rule: |_, _, _| Ok(()) })
    }

    /// Finds, creates or renumbers the template's revision, as the controller does.
    fn get_or_create_revision(&mut self) -> Result<(Arc<ControllerRevision>, i32), String> {
        controller_revisions::sort_revisions(&mut self.revisions);
        let collisions = self.set.status.collision_count;
        let owner = (Kind::StatefulSet, &self.set.metadata);
        let mut found =
            DesiredRevision::new(owner, &self.set.spec.template, collisions).find(&self.revisions);
        loop {
            let (call, seeking): (ApiCall, Box<PendingRevisionCall>) = match found {
                RevisionLookup::There(revision, collisions) => return Ok((revision, collisions)),
                RevisionLookup::Failed => return Err("no revision".to_owned()),
                RevisionLookup::Asks(call, seeking) => (call, seeking),
            };
            let (ApiCall::Create { object } | ApiCall::Update { object, .. }) = call else {
                return Err("an unexpected call".to_owned());
            };
            let revision = object.as_kind::<ControllerRevision>().ok_or("no revision")?.clone();
            self.revisions.retain(|stored| stored.metadata.name != revision.metadata.name);
            self.revisions.push(revision);
            found = seeking.answered(&[Ok(ApiOk::Object(object))]);
        }
    }

    /// Runs one sync and applies its actions. Returns whether anything changed.
    fn sync(&mut self) -> Result<bool, String> {
        let (update, collisions) = self.get_or_create_revision()?;
        let name = &self.set.status.current_revision;
        let current = self
            .revisions
            .iter()
            .find(|revision| revision.metadata.name == *name)
            .unwrap_or(&update);
        let version = |revision: &ControllerRevision| TemplateRevision {
            revision: revision.metadata.name.clone(),
            template: revision.kept_template().unwrap_or_default(),
        };
        let (current, update) = (version(current), version(&update));
        let no_claims = |_: &str| None::<Arc<PersistentVolumeClaim>>;
        let phases = plan_operations(&StatefulSetSnapshot {
            set: &self.set,
            versions: (&current, &update),
            pods: &self.pods,
            claim: &no_claims,
            now: NOW,
            max_unavailable: true,
        });
        (self.rule)(&self.set, &self.pods, &phases)?;
        let names = (&current.revision, &update.revision, collisions);
        let mut counted = status::calculate_status(&self.set, &self.pods, names, NOW);
        let mut acted = false;
        for action in phases.into_iter().flatten() {
            match action.act {
                PodOperationKind::Create => {
                    let mut pod = Pod::clone(&action.pod);
                    self.uids += 1;
                    pod.metadata.uid = Uid::new(self.uids);
                    pod.status.phase = PodPhase::Running;
                    set_ready(&mut pod, true);
                    self.pods.push(Arc::new(pod));
                    acted = true;
                }
                PodOperationKind::Delete(update) => {
                    counted.current_replicas -= i32::from(update);
                    self.pods.retain(|pod| !Arc::ptr_eq(pod, &action.pod));
                    acted = true;
                }
                PodOperationKind::Nothing | PodOperationKind::Update(_) => {}
            }
        }
        status::complete_update(&self.set, &mut counted);
        acted |= counted != self.set.status;
        self.set.status = counted;
        let live = [current.revision.as_str(), update.revision.as_str()];
        let old = truncate_history(&self.set, &self.revisions, &self.pods, live);
        for call in old {
            let ApiCall::Delete { key, .. } = call else { continue };
            self.revisions.retain(|stored| stored.metadata.name != key.name);
        }
        Ok(acted)
    }

    fn sync_until_stable(&mut self) -> Result<(), String> {
        for _ in 0..MAX_SYNCS {
            if !self.sync()? {
                return Ok(());
            }
        }
        Err("the set does not come to rest".to_owned())
    }

    fn scale(&mut self, replicas: i32) -> Result<(), String> {
        self.set.spec.replicas = replicas;
        self.set.metadata.generation += 1;
        self.sync_until_stable()
    }

    fn images(&self) -> Vec<(i32, String)> {
        let entry =
            |pod: &Arc<Pod>| (pod_identity::ordinal(pod), pod.spec.containers[0].image.to_string());
        let mut all: Vec<_> = self.pods.iter().map(entry).collect();
        all.sort();
        all
    }
}

fn check_images(label: &str, harness: &StatefulSetHarness, expect: &Value) -> Result<(), String> {
    let mut expected = Vec::new();
    for part in super::fixtures::array_elements(expect) {
        let number = |index: usize| i32::try_from(part[index].as_i64().unwrap_or(0)).unwrap_or(0);
        let image = part[2].as_str().unwrap_or_default().to_owned();
        expected.extend((number(0)..=number(1)).map(|ordinal| (ordinal, image.clone())));
    }
    check_eq(label, &harness.images(), &expected)
}

fn i32_or_zero(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or_default()
}

/// Pods are deleted in numeric ordinal order, regardless of cache order: `foo-10` before `foo-9`.
fn check_deletion_order(input: &Value) -> Result<(), String> {
    let described = text_or(input, "pods", "").split(' ').next().unwrap_or_default();
    let count: i32 = described.parse().map_err(|_| format!("no number of pods: {described}"))?;
    // Lexical and numeric order differ only with two-digit ordinals.
    for replicas in [count, count.max(12)] {
        let mut harness = StatefulSetHarness::new(input, replicas)?;
        harness.sync_until_stable()?;
        harness.pods.sort_by(|a, b| a.metadata.name.cmp(&b.metadata.name));
        harness.pods.rotate_left(usize::try_from(replicas / 3).unwrap_or(0));
        harness.set.spec.replicas = 0;
        for left in (0..replicas).rev() {
            harness.sync()?;
            let ordinals: Vec<i32> = harness.images().iter().map(|(ordinal, _)| *ordinal).collect();
            check_eq("ordinals left", &ordinals, &(0..left).collect())?;
        }
    }
    Ok(())
}

fn check_update(input: &Value, expect: &Value) -> Result<(), String> {
    let (before, after) = (i32_or_zero(&input["replicas"][0]), i32_or_zero(&input["replicas"][1]));
    let mut harness = StatefulSetHarness::new(input, before)?;
    harness.sync_until_stable()?;
    set_image(&mut harness.set, "new");
    harness.scale(after)?;
    check_images("images", &harness, &expect["images"])?;
    check_eq("pods", &i64::try_from(harness.pods.len()).ok(), &expect["pods"].as_i64())?;
    if !expect["after_rescale"].is_null() {
        harness.scale(0)?;
        harness.scale(after)?;
        check_images("after rescale", &harness, &expect["after_rescale"])?;
    }
    if !expect["after_rollback"].is_null() {
        set_image(&mut harness.set, "old");
        harness.sync_until_stable()?;
        check_images("after rollback", &harness, &expect["after_rollback"])?;
    }
    Ok(())
}

/// Checks the invariants at every sync during scale-up, scale-down and an update.
fn check_invariants(input: &Value) -> Result<(), String> {
    let mut harness = StatefulSetHarness::new(input, 3)?;
    let ordered = text_or(input, "policy", "OrderedReady") == "OrderedReady";
    harness.rule = if ordered { check_ordered_ready } else { |_, _, _| Ok(()) };
    for replicas in [3, 5, 2, 4] {
        harness.scale(replicas)?;
        let set = &harness.set;
        let fits = |pod: &Arc<Pod>| {
            pod_identity::has_matching_identity(set, pod)
                && pod_identity::has_all_claim_volumes(set, pod)
        };
        check_eq("identity and storage", &harness.pods.iter().all(fits), &true)?;
    }
    let before: Vec<Uid> = harness.pods.iter().map(|pod| pod.metadata.uid).collect();
    set_image(&mut harness.set, "new");
    let rolls = harness.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate;
    for _ in 0..MAX_SYNCS {
        let acted = harness.sync()?;
        let revisions: Vec<(i32, String)> = harness.images();
        // Every pod after the first updated pod must also be updated.
        let first = revisions.iter().position(|(_, image)| image == "new");
        let gap =
            first.is_some_and(|first| revisions[first..].iter().any(|(_, image)| image == "old"));
        check_eq("an old pod behind a new one", &(gap && ordered), &false)?;
        if !acted {
            break;
        }
    }
    let is_unchanged = harness.pods.iter().all(|pod| before.contains(&pod.metadata.uid));
    check_eq("pods that were kept", &is_unchanged, &!rolls)?;
    let revisions: Vec<&str> = harness.pods.iter().map(|pod| pod_revision_label(pod)).collect();
    check_eq("revisions", &revisions.iter().all(|revision| *revision == revisions[0]), &true)
}

/// A pod is created only after all lower ordinals exist, and deleted only when no higher one does.
fn check_ordered_ready(
    _: &StatefulSet,
    pods: &[Arc<Pod>],
    phases: &OperationPhases,
) -> Result<(), String> {
    let existing: Vec<i32> = pods.iter().map(|pod| pod_identity::ordinal(pod)).collect();
    for action in phases.iter().flatten() {
        let ordinal = pod_identity::ordinal(&action.pod);
        let good = match action.act {
            PodOperationKind::Create => (0..ordinal).all(|before| existing.contains(&before)),
            PodOperationKind::Delete(false) => !existing.iter().any(|other| *other > ordinal),
            PodOperationKind::Nothing
            | PodOperationKind::Delete(true)
            | PodOperationKind::Update(_) => true,
        };
        check_eq("order", &good, &true)?;
    }
    Ok(())
}

fn check_history_limit(input: &Value, expect: &Value) -> Result<(), String> {
    let mut harness = StatefulSetHarness::new(input, 3)?;
    harness.set.spec.revision_history_limit = i32_or_zero(&input["revisionHistoryLimit"]);
    harness.sync_until_stable()?;
    let mut max = harness.revisions.len();
    for update in 0..i32_or_zero(&input["updates"]) {
        set_image(&mut harness.set, &format!("v{update}"));
        while harness.sync()? {
            max = max.max(harness.revisions.len());
        }
    }
    let allowed = i32_or_zero(&expect["max_revisions"]);
    let max = i32::try_from(max).unwrap_or(i32::MAX);
    if max <= allowed { Ok(()) } else { Err(format!("{max} revisions, {allowed} allowed")) }
}
