//! The flow diagram of an API call: caller, authentication, authorization, admission and etcd,
//! showing where it was rejected and what was mutated.

use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::view_context::ViewContext;
use crate::ui_texts::dashboard::views::api_requests::RequestViewText as Words;
use crate::ui_texts::dashboard::views::flow_diagrams::AccessControlFlowText;
use crate::ui_texts::{Key as _, Lang};
use crate::wire::observer_notes::CallNote;

use crate::views::api_requests::{CallStage, find_rejection_stage, is_read_only};

/// The user name of requests without credentials.
/// Source: kubernetes/apiserver:pkg/authentication/user/user.go, `Anonymous`.
const ANONYMOUS: &str = "system:anonymous";

pub(crate) fn call_diagram(cx: &ViewContext<'_>, note: &CallNote) -> FlowDiagram {
    let lang = cx.lang;
    let refused = note.refused.as_ref().map(|(reason, _)| find_rejection_stage(note, *reason));
    let user = match short_user_name(&note.user) {
        _ if refused == Some(CallStage::Authenticate) => AccessControlFlowText::Nobody.text(lang),
        user => user,
    };
    let caller =
        FlowStage::new(AccessControlFlowText::Caller.text(lang), StageOutcome::Plain, user);
    let caller = caller.and(note.verb).and(note.kind.name());
    // Queueing and validation are not access checks, so show them only if they reject the call.
    let is_visible = |stage: &CallStage| {
        !matches!(stage, CallStage::Queue | CallStage::Validation) || refused == Some(*stage)
    };
    let stations = CallStage::ALL.into_iter().filter(is_visible).map(|stage| {
        let name = stage_name(stage, lang);
        match refused {
            Some(at) if stage > at => {
                FlowStage::new(name, StageOutcome::Unreached, Words::NotReached.text(lang))
            }
            Some(at) if stage == at => build_rejecting_stage(note, stage, lang),
            Some(_) | None => build_passed_stage(note, stage, lang),
        }
    });
    let stations = std::iter::once(caller).chain(stations).collect();
    FlowDiagram { target: None, says: summarize_call(cx, note), stations }
}

/// Strips the common prefixes of system users.
pub(crate) fn short_user_name(user: &str) -> &str {
    let name = user.strip_prefix("system:").unwrap_or(user);
    let name = name.strip_prefix("serviceaccount:kube-system:").unwrap_or(name);
    name.strip_prefix("kube-").filter(|rest| *rest != "proxy").unwrap_or(name)
}

fn stage_name(stage: CallStage, lang: Lang) -> &'static str {
    match stage {
        CallStage::Authenticate => AccessControlFlowText::Who.text(lang),
        CallStage::Authorize => AccessControlFlowText::May.text(lang),
        CallStage::Queue => Words::Queue.text(lang),
        CallStage::Admission => Words::Admission.text(lang),
        CallStage::Validation => Words::Validation.text(lang),
        CallStage::Storage => "etcd",
    }
}

fn build_rejecting_stage(note: &CallNote, stage: CallStage, lang: Lang) -> FlowStage {
    let reason = note.refused.as_ref().map(|(reason, _)| *reason);
    let code = reason.map(|reason| reason.code().to_string()).unwrap_or_default();
    let plugin = note.admitted.iter().find(|plugin| plugin.refused);
    let cause = match (stage, plugin) {
        (CallStage::Authenticate, _) => AccessControlFlowText::NotKnown.text(lang).to_owned(),
        (CallStage::Authorize, _) => AccessControlFlowText::NotAllowed.text(lang).to_owned(),
        (_, Some(plugin)) => plugin.plugin.to_owned(),
        (_, None) => reason.map(|reason| format!("{reason:?}")).unwrap_or_default(),
    };
    FlowStage::new(stage_name(stage, lang), StageOutcome::Stops, &code).and(&cause)
}

fn build_passed_stage(note: &CallNote, stage: CallStage, lang: Lang) -> FlowStage {
    let station =
        |passing: StageOutcome, word: &str| FlowStage::new(stage_name(stage, lang), passing, word);
    let passed = |word: AccessControlFlowText| station(StageOutcome::Passes, word.text(lang));
    let fields = mutated_fields(note);
    match stage {
        CallStage::Authenticate if note.user == ANONYMOUS => {
            station(StageOutcome::Holds, AccessControlFlowText::Anonymous.text(lang))
        }
        CallStage::Authenticate => passed(AccessControlFlowText::Known),
        CallStage::Authorize => passed(AccessControlFlowText::Allowed),
        CallStage::Admission if is_read_only(note) => {
            station(StageOutcome::Skipped, Words::NotNeeded.text(lang))
        }
        CallStage::Admission if !fields.is_empty() => {
            let more = match &fields[1..] {
                [] => String::new(),
                [second] => (*second).to_owned(),
                rest => AccessControlFlowText::MoreFields
                    .fill(lang, &[("count", rest.len().to_string())]),
            };
            passed(AccessControlFlowText::Changed).and(fields[0]).and(&more)
        }
        CallStage::Storage
            if is_read_only(note) && crate::views::api_requests::is_from_cache(note) =>
        {
            station(StageOutcome::Skipped, Words::FromCache.text(lang))
        }
        CallStage::Storage if is_read_only(note) => passed(AccessControlFlowText::Read),
        CallStage::Storage if note.version > 0 => {
            let revision = AccessControlFlowText::Revision
                .fill(lang, &[("revision", note.version.to_string())]);
            passed(AccessControlFlowText::Written).and(&revision)
        }
        CallStage::Storage => station(StageOutcome::Plain, Words::Fine.text(lang)),
        CallStage::Queue | CallStage::Admission | CallStage::Validation => {
            station(StageOutcome::Passes, Words::Passed.text(lang))
        }
    }
}

/// The last path segment of each field that admission set. Other plugin messages don't start with a path.
fn mutated_fields(note: &CallNote) -> Vec<&str> {
    let changes = note.admitted.iter().flat_map(|plugin| &plugin.did);
    let paths = changes.filter_map(|change| Some(change.split_once(": ")?.0));
    let paths = paths.filter(|path| path.starts_with("spec.") || path.starts_with("metadata."));
    let mut fields: Vec<&str> = paths.filter_map(|path| path.rsplit('.').next()).collect();
    fields.dedup();
    fields
}

pub(crate) fn summarize_call(cx: &ViewContext<'_>, note: &CallNote) -> Text {
    let Some((reason, _)) = &note.refused else {
        let key = match note.version {
            _ if is_read_only(note) => AccessControlFlowText::SaysRead,
            0 => AccessControlFlowText::SaysPassed,
            _ if mutated_fields(note).is_empty() => AccessControlFlowText::SaysWritten,
            _ => AccessControlFlowText::SaysChanged,
        };
        return crate::views::shared_helpers::status_line(cx, Role::Good, key.text(cx.lang));
    };
    let key = match find_rejection_stage(note, *reason) {
        CallStage::Authenticate => AccessControlFlowText::SaysWho,
        CallStage::Authorize => AccessControlFlowText::SaysMay,
        CallStage::Queue => AccessControlFlowText::SaysQueue,
        CallStage::Admission => AccessControlFlowText::SaysAdmission,
        CallStage::Validation => AccessControlFlowText::SaysInvalid,
        CallStage::Storage => AccessControlFlowText::SaysFailed,
    };
    let args = [("user", note.user.to_string()), ("reason", format!("{reason:?}"))];
    crate::views::shared_helpers::status_line(cx, Role::Bad, &key.fill(cx.lang, &args))
}
