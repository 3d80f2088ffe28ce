//! `k8s/statefulset`: order, updates, rollback, history, identity, storage.
//!
//! A set is played through the same functions as in the controller: find the revision, decide, do it,
//! and let every pod become ready between two looks.

use std::sync::Arc;

use prova::api::stateful_set::{
    PodManagementPolicy, RollingUpdateStatefulSet, StatefulSetStatus, UpdateStrategyType,
};
use prova::api::well_known_constants::READY;
use prova::api::{
    Condition, Container, ControllerRevision, IntOrString, Kind, ObjectMeta, OwnerReference,
    PersistentVolumeClaim, Pod, PodPhase, StatefulSet, Str, Time, Uid,
};
use prova::controllers::controller_revisions::{
    self, DesiredRevision, PendingRevisionCall, RevisionLookup,
};
use prova::controllers::statefulset::plan_pod_changes::{
    OperationPhases, PodOperationKind, StatefulSetSnapshot, max_unavailable, plan_operations,
};
use prova::controllers::statefulset::pod_identity::{self, TemplateRevision, revision_of};
use prova::controllers::statefulset::{status, truncate_history};
use prova::kernel::SimTime;
use prova::wire::api::{ApiCall, ApiOk};
use serde_json::{Value, json};

use super::case::{Case, same, text_or};

const NOW: Time = Time(SimTime::from_secs(1_000_000));
/// More looks than any case needs.
const LOOKS_MAX: usize = 500;

/// Runs one case.
pub(crate) fn run(case: &Case) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    let wanted = expect["result"].as_bool().unwrap_or_default();
    match case.kind() {
        "update" => update(input, expect),
        "invariant" => invariant(input),
        "history" => history(input, expect),
        "parent_ordinal" => {
            let got = pod_identity::parent_and_ordinal(text_or(input, "pod", ""));
            let ordinal = expect["ordinal"].as_i64().unwrap_or_default();
            same("parent", &got.0, &text_or(expect, "parent", ""))?;
            same("ordinal", &i64::from(got.1), &ordinal)
        }
        "member" => {
            let set = set(text_or(input, "set", "foo"), 3);
            let mut pod = Pod::default();
            pod.metadata.name = text_or(input, "pod", "").into();
            same("member", &pod_identity::is_member_of(&set, &pod), &wanted)
        }
        "identity" => {
            let set = set("foo", 3);
            let pod = described(&set, input);
            same("identity", &pod_identity::identity_matches(&set, &pod), &wanted)
        }
        "storage" | "storage_repair" => storage(input, expect),
        "ready" => {
            let set = set("foo", 3);
            let mut pod = pod_identity::new_pod(&set, &set.spec.template, 1);
            pod.status.phase = phase(text_or(input, "phase", ""));
            if let Some(ready) = input["Ready"].as_str() {
                set_ready(&mut pod, ready == "True");
            }
            let counted = status::calculate_status(
                &set,
                &[Arc::new(pod)],
                (&"a".into(), &"a".into(), 0),
                NOW,
            );
            same("ready", &(counted.ready_replicas == 1), &wanted)
        }
        "owner" => owner(input, expect),
        "max_unavailable" => {
            let most: Option<IntOrString> = serde_json::from_value(input["maxUnavailable"].clone())
                .map_err(|error| error.to_string())?;
            let got = max_unavailable(most.as_ref(), number(&input["replicas"]));
            let wanted = expect["max_unavailable"].as_u64();
            same("most", &u64::try_from(got).ok(), &wanted)
        }
        "order" => order(input),
        "complete" => complete(input, expect),
        _ => case.unknown_kind(),
    }
}

fn phase(text: &str) -> PodPhase {
    serde_json::from_value(json!(text)).unwrap_or_default()
}

fn set_ready(pod: &mut Pod, ready: bool) {
    let mut condition = Condition::new(READY, ready, Str::new(), Str::new());
    condition.last_transition_time = Some(Time(SimTime::ZERO));
    pod.status.conditions.set(condition, Time(SimTime::ZERO));
}

fn set(name: &str, replicas: i32) -> StatefulSet {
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

/// A fresh pod of ordinal 1 with what the case says of it.
fn described(set: &StatefulSet, input: &Value) -> Pod {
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

fn storage(input: &Value, expect: &Value) -> Result<(), String> {
    let set = set("foo", 3);
    let mut pod = described(&set, input);
    let volume = |name: &str, claim: &Value| {
        let source = claim.as_str().map(|claim| json!({"claimName": claim}));
        json!({"name": name, "persistentVolumeClaim": source})
    };
    let volumes = match input.get("volumes") {
        Some(volumes) => Some(volumes.clone()),
        // A pod with another name keeps the volumes that it was made with.
        None if input.get("name").is_some() => None,
        None => Some(json!([volume(text_or(input, "volume", "datadir"), &input["claim"])])),
    };
    if let Some(volumes) = volumes {
        let volumes: Vec<prova::api::pod_volumes::Volume> =
            serde_json::from_value(volumes).map_err(|error| error.to_string())?;
        pod.spec.volumes = volumes.into();
    }
    let before = pod_identity::storage_matches(&set, &pod);
    if let Some(result) = expect["result"].as_bool() {
        return same("storage", &before, &result);
    }
    same("before", &Some(before), &expect["result_before"].as_bool())?;
    pod_identity::update_storage(&set, &mut pod);
    let after = pod_identity::storage_matches(&set, &pod);
    same("after", &Some(after), &expect["result_after_update"].as_bool())
}

/// Whether the new template becomes the current one.
fn complete(input: &Value, expect: &Value) -> Result<(), String> {
    let mut set = set("foo", number(&input["wanted"]));
    if input["strategy"] == "OnDelete" {
        set.spec.update_strategy.kind = UpdateStrategyType::OnDelete;
    }
    let mut status = StatefulSetStatus {
        replicas: number(&input["replicas"]),
        ready_replicas: number(&input["ready"]),
        updated_replicas: number(&input["updated"]),
        current_revision: "old".into(),
        update_revision: "new".into(),
        ..StatefulSetStatus::default()
    };
    status::complete_update(&set, &mut status);
    same("promoted", &Some(status.current_revision == "new"), &expect["promoted"].as_bool())
}

fn owner(input: &Value, expect: &Value) -> Result<(), String> {
    let set = set(text_or(input, "set", "foo"), 3);
    let pod = pod_identity::new_pod(&set, &set.spec.template, 1);
    let owner: Option<&OwnerReference> = pod.metadata.controller();
    let json = owner.map(|owner| serde_json::to_value(owner).unwrap_or_default());
    let json = json.ok_or("no controller")?;
    for field in ["apiVersion", "kind", "name", "controller"] {
        same(field, &json[field], &expect[field])?;
    }
    Ok(())
}

/// What no look may break.
type Rule = fn(&StatefulSet, &[Arc<Pod>], &OperationPhases) -> Result<(), String>;

/// A set with its pods and its history.
struct Stage {
    set: StatefulSet,
    pods: Vec<Arc<Pod>>,
    revisions: Vec<Arc<ControllerRevision>>,
    uids: u64,
    /// Checks that a look breaks no rule.
    rule: Rule,
}

impl Stage {
    fn new(input: &Value, replicas: i32) -> Result<Stage, String> {
        let mut set = set("foo", replicas);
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
        Ok(Stage { set, pods, revisions, uids: 10, rule: |_, _, _| Ok(()) })
    }

    /// The revision of the template, made or renumbered as the controller does it.
    fn revision(&mut self) -> Result<(Arc<ControllerRevision>, i32), String> {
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
            self.revisions.retain(|known| known.metadata.name != revision.metadata.name);
            self.revisions.push(revision);
            found = seeking.answered(&[Ok(ApiOk::Object(object))]);
        }
    }

    /// One look, and what follows at once; whether anything happened.
    fn look(&mut self) -> Result<bool, String> {
        let (update, collisions) = self.revision()?;
        let name = &self.set.status.current_revision;
        let current = self.revisions.iter().find(|it| it.metadata.name == *name).unwrap_or(&update);
        let version = |of: &ControllerRevision| TemplateRevision {
            revision: of.metadata.name.clone(),
            template: of.kept_template().unwrap_or_default(),
        };
        let (current, update) = (version(current), version(&update));
        let nothing = |_: &str| None::<Arc<PersistentVolumeClaim>>;
        let phases = plan_operations(&StatefulSetSnapshot {
            set: &self.set,
            versions: (&current, &update),
            pods: &self.pods,
            claim: &nothing,
            now: NOW,
            max_unavailable: true,
        });
        (self.rule)(&self.set, &self.pods, &phases)?;
        let names = (&current.revision, &update.revision, collisions);
        let mut counted = status::calculate_status(&self.set, &self.pods, names, NOW);
        let mut acted = false;
        for deed in phases.into_iter().flatten() {
            match deed.act {
                PodOperationKind::Create => {
                    let mut pod = Pod::clone(&deed.pod);
                    self.uids += 1;
                    pod.metadata.uid = Uid::new(self.uids);
                    pod.status.phase = PodPhase::Running;
                    set_ready(&mut pod, true);
                    self.pods.push(Arc::new(pod));
                    acted = true;
                }
                PodOperationKind::Delete(update) => {
                    counted.current_replicas -= i32::from(update);
                    self.pods.retain(|pod| !Arc::ptr_eq(pod, &deed.pod));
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
            self.revisions.retain(|known| known.metadata.name != key.name);
        }
        Ok(acted)
    }

    fn settle(&mut self) -> Result<(), String> {
        for _ in 0..LOOKS_MAX {
            if !self.look()? {
                return Ok(());
            }
        }
        Err("the set does not come to rest".to_owned())
    }

    fn scale(&mut self, replicas: i32) -> Result<(), String> {
        self.set.spec.replicas = replicas;
        self.set.metadata.generation += 1;
        self.settle()
    }

    fn images(&self) -> Vec<(i32, String)> {
        let one =
            |pod: &Arc<Pod>| (pod_identity::ordinal(pod), pod.spec.containers[0].image.to_string());
        let mut all: Vec<_> = self.pods.iter().map(one).collect();
        all.sort();
        all
    }
}

fn same_images(what: &str, stage: &Stage, expect: &Value) -> Result<(), String> {
    let mut wanted = Vec::new();
    for part in super::fixtures::list(expect) {
        let number = |place: usize| i32::try_from(part[place].as_i64().unwrap_or(0)).unwrap_or(0);
        let image = part[2].as_str().unwrap_or_default().to_owned();
        wanted.extend((number(0)..=number(1)).map(|ordinal| (ordinal, image.clone())));
    }
    same(what, &stage.images(), &wanted)
}

fn number(value: &Value) -> i32 {
    value.as_i64().and_then(|number| i32::try_from(number).ok()).unwrap_or_default()
}

/// Pods go by their ordinal as a number, however the cache lists them: `foo-10` before `foo-9`.
fn order(input: &Value) -> Result<(), String> {
    let described = text_or(input, "pods", "").split(' ').next().unwrap_or_default();
    let count: i32 = described.parse().map_err(|_| format!("no number of pods: {described}"))?;
    // The order of texts differs from that of numbers only with ordinals of two digits.
    for replicas in [count, count.max(12)] {
        let mut stage = Stage::new(input, replicas)?;
        stage.settle()?;
        stage.pods.sort_by(|one, other| one.metadata.name.cmp(&other.metadata.name));
        stage.pods.rotate_left(usize::try_from(replicas / 3).unwrap_or(0));
        stage.set.spec.replicas = 0;
        for left in (0..replicas).rev() {
            stage.look()?;
            let ordinals: Vec<i32> = stage.images().iter().map(|(ordinal, _)| *ordinal).collect();
            same("ordinals left", &ordinals, &(0..left).collect())?;
        }
    }
    Ok(())
}

fn update(input: &Value, expect: &Value) -> Result<(), String> {
    let (before, after) = (number(&input["replicas"][0]), number(&input["replicas"][1]));
    let mut stage = Stage::new(input, before)?;
    stage.settle()?;
    set_image(&mut stage.set, "new");
    stage.scale(after)?;
    same_images("images", &stage, &expect["images"])?;
    same("pods", &i64::try_from(stage.pods.len()).ok(), &expect["pods"].as_i64())?;
    if !expect["after_rescale"].is_null() {
        stage.scale(0)?;
        stage.scale(after)?;
        same_images("after rescale", &stage, &expect["after_rescale"])?;
    }
    if !expect["after_rollback"].is_null() {
        set_image(&mut stage.set, "old");
        stage.settle()?;
        same_images("after rollback", &stage, &expect["after_rollback"])?;
    }
    Ok(())
}

/// The rules in words, checked at every look of a life with growing, shrinking and an update.
fn invariant(input: &Value) -> Result<(), String> {
    let mut stage = Stage::new(input, 3)?;
    let ordered = text_or(input, "policy", "OrderedReady") == "OrderedReady";
    stage.rule = if ordered { ordered_rule } else { |_, _, _| Ok(()) };
    for replicas in [3, 5, 2, 4] {
        stage.scale(replicas)?;
        let set = &stage.set;
        let fits = |pod: &Arc<Pod>| {
            pod_identity::identity_matches(set, pod) && pod_identity::storage_matches(set, pod)
        };
        same("identity and storage", &stage.pods.iter().all(fits), &true)?;
    }
    let before: Vec<Uid> = stage.pods.iter().map(|pod| pod.metadata.uid).collect();
    set_image(&mut stage.set, "new");
    let rolls = stage.set.spec.update_strategy.kind == UpdateStrategyType::RollingUpdate;
    for _ in 0..LOOKS_MAX {
        let acted = stage.look()?;
        let revisions: Vec<(i32, String)> = stage.images();
        // From the first updated pod on, all are updated.
        let first = revisions.iter().position(|(_, image)| image == "new");
        let gap = first.is_some_and(|first| revisions[first..].iter().any(|(_, it)| it == "old"));
        same("an old pod behind a new one", &(gap && ordered), &false)?;
        if !acted {
            break;
        }
    }
    let kept = stage.pods.iter().all(|pod| before.contains(&pod.metadata.uid));
    same("pods that were kept", &kept, &!rolls)?;
    let revisions: Vec<&str> = stage.pods.iter().map(|pod| revision_of(pod)).collect();
    same("revisions", &revisions.iter().all(|it| *it == revisions[0]), &true)
}

/// A pod is made when all before it are there, and deleted when none behind it is.
fn ordered_rule(
    _: &StatefulSet,
    pods: &[Arc<Pod>],
    phases: &OperationPhases,
) -> Result<(), String> {
    let there: Vec<i32> = pods.iter().map(|pod| pod_identity::ordinal(pod)).collect();
    for deed in phases.iter().flatten() {
        let own = pod_identity::ordinal(&deed.pod);
        let good = match deed.act {
            PodOperationKind::Create => (0..own).all(|before| there.contains(&before)),
            PodOperationKind::Delete(false) => !there.iter().any(|other| *other > own),
            PodOperationKind::Nothing
            | PodOperationKind::Delete(true)
            | PodOperationKind::Update(_) => true,
        };
        same("order", &good, &true)?;
    }
    Ok(())
}

fn history(input: &Value, expect: &Value) -> Result<(), String> {
    let mut stage = Stage::new(input, 3)?;
    stage.set.spec.revision_history_limit = number(&input["revisionHistoryLimit"]);
    stage.settle()?;
    let mut most = stage.revisions.len();
    for update in 0..number(&input["updates"]) {
        set_image(&mut stage.set, &format!("v{update}"));
        while stage.look()? {
            most = most.max(stage.revisions.len());
        }
    }
    let allowed = number(&expect["max_revisions"]);
    let most = i32::try_from(most).unwrap_or(i32::MAX);
    if most <= allowed { Ok(()) } else { Err(format!("{most} revisions, {allowed} allowed")) }
}
