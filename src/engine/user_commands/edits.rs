//! The commands that read an object and change it, decided by the rules of the built-in kubectl.

use prova_protocol::json_field_access::Json as _;
use prova_protocol::kubectl_rules::{job, labels, pod_template, rollout, taints};
use serde_json::{Value, json};

use crate::api::{Kind, Object, Str, Taint, Time};
use crate::kernel::{SimTime, Span};
use crate::wire::api::Patch;

/// A change of a workload that has to be read first.
#[derive(Clone, Debug)]
pub(super) enum Edit {
    /// An empty `container` means all.
    Image {
        container: Str,
        image: Str,
    },
    Undo {
        revision: i64,
    },
    Pause(bool),
    Restart,
}

/// What an edit comes to.
pub(super) enum Edited {
    /// The workload to write.
    Write(Object),
    /// Nothing is written; what the terminal shows.
    Skipped(Str),
}

impl Edit {
    /// `replica_sets` are those of the workload's namespace; only an undo needs them.
    ///
    /// Errors: kubectl's refusal.
    pub(super) fn apply(
        &self,
        workload: &Object,
        replica_sets: &[Object],
        now: SimTime,
    ) -> Result<Edited, Str> {
        let mut json = workload.to_json();
        let resource = format!("{}.apps", workload.kind().plural());
        let changed = |json: &Value, change| rollout::changed(json, &resource, &change);
        match self {
            Edit::Image { container, image } => {
                let pattern = if container.is_empty() { "*" } else { container };
                pod_template::set_image(json.slot("spec.template.spec"), pattern, image)?;
            }
            Edit::Undo { revision: wanted } => {
                let all = rollout::revisions(&json, replica_sets.iter().map(Object::to_json));
                let target = rollout::undo_target(&json, &all, *wanted).map_err(error)?;
                if let Some(text) = rollout::skipped_undo(&json, target, *wanted).map_err(error)? {
                    return Ok(Edited::Skipped(text.into()));
                }
                let (template, annotations) = rollout::rolled_back(&json, target);
                json.set("spec.template", template);
                json.set("metadata.annotations", annotations);
            }
            Edit::Pause(true) => json = changed(&json, rollout::Change::Pause).map_err(error)?,
            Edit::Pause(false) => json = changed(&json, rollout::Change::Resume).map_err(error)?,
            Edit::Restart => {
                let second = Time(SimTime::ZERO + Span::secs(now.as_secs())).rfc3339();
                json = changed(&json, rollout::Change::Restart(second)).map_err(error)?;
            }
        }
        Object::from_json(workload.kind(), json).map(Edited::Write).map_err(error)
    }
}

/// The Job `NAME-manual` of a CronJob.
///
/// Errors: the object has no valid template of a Job.
pub(super) fn job_of(cron_job: &Object) -> Result<Object, Str> {
    let meta = cron_job.meta();
    let name = format!("{}-manual", meta.name);
    let mut json = json!({"metadata": {"name": name, "namespace": meta.namespace}});
    job::fill_from(&mut json, &cron_job.to_json());
    Object::from_json(Kind::Job, json).map_err(error)
}

/// Why `kubectl taint` or `kubectl label` does not send `patch` for this object; none when it does.
pub(super) fn refusal(object: &Object, patch: &Patch) -> Option<Str> {
    if let Patch::Taints { add, remove } = patch {
        let as_json = |all: &[Taint]| all.iter().map(|taint| json!(taint)).collect::<Vec<_>>();
        let errors = taints::update(&object.to_json(), (&as_json(add), &as_json(remove)), false);
        return errors.err().map(|errors| error(errors.join(", ")));
    }
    let Patch::Labels(changes) = patch else { return None };
    let json = object.to_json();
    changes.iter().find_map(|(key, wanted)| {
        let old = labels::overwritten(json.at("metadata.labels"), key, wanted.as_deref())?;
        Some(error(labels::refusal(key, old)))
    })
}

/// A message as kubectl prints it.
/// Source: kubernetes/kubectl:pkg/cmd/util/helpers.go `checkErr`.
fn error(message: impl ToString) -> Str {
    let message = message.to_string();
    arcstr::format!("error: {}", message.strip_prefix("error: ").unwrap_or(&message))
}
