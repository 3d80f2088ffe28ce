//! The flow diagram of an API call: caller, authentication, authorization, admission and etcd,
//! showing where it was rejected and what was mutated.

use crate::dashboard::flow_diagram_model::{Diagram, Passing, Station};
use crate::dashboard::page_model::{Role, Text};
use crate::dashboard::view_context::Scene;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::api_requests::RequestWords as Words;
use crate::texts::dashboard::views::flow_diagrams::Guards as W;
use crate::wire::observer_notes::CallNote;

use super::api_requests::{Stage, only_reads, refused_at};

/// Who shows no credentials is this user.
/// Source: kubernetes/apiserver:pkg/authentication/user/user.go, `Anonymous`.
const ANONYMOUS: &str = "system:anonymous";

/// The way of a call.
pub(super) fn diagram(scene: &Scene<'_>, note: &CallNote) -> Diagram {
    let lang = scene.lang;
    let refused = note.refused.as_ref().map(|(reason, _)| refused_at(note, *reason));
    let who = match short_user(&note.user) {
        _ if refused == Some(Stage::Authenticate) => W::Nobody.text(lang),
        user => user,
    };
    let caller = Station::new(W::Caller.text(lang), Passing::Plain, who);
    let caller = caller.and(note.verb).and(note.kind.name());
    // The queue and validation are no guards: they are seen when they end the way.
    let is_seen = |stage: &Stage| {
        !matches!(stage, Stage::Queue | Stage::Validation) || refused == Some(*stage)
    };
    let stations = Stage::ALL.into_iter().filter(is_seen).map(|stage| {
        let name = name(stage, lang);
        match refused {
            Some(at) if stage > at => {
                Station::new(name, Passing::Unreached, Words::NotReached.text(lang))
            }
            Some(at) if stage == at => stops(note, stage, lang),
            Some(_) | None => passes(note, stage, lang),
        }
    });
    let stations = std::iter::once(caller).chain(stations).collect();
    Diagram { target: None, says: says(scene, note), stations }
}

/// A user without what all components begin with.
pub(super) fn short_user(user: &str) -> &str {
    let own = user.strip_prefix("system:").unwrap_or(user);
    let own = own.strip_prefix("serviceaccount:kube-system:").unwrap_or(own);
    own.strip_prefix("kube-").filter(|rest| *rest != "proxy").unwrap_or(own)
}

fn name(stage: Stage, lang: Lang) -> &'static str {
    match stage {
        Stage::Authenticate => W::Who.text(lang),
        Stage::Authorize => W::May.text(lang),
        Stage::Queue => Words::Queue.text(lang),
        Stage::Admission => Words::Admission.text(lang),
        Stage::Validation => Words::Validation.text(lang),
        Stage::Storage => "etcd",
    }
}

fn stops(note: &CallNote, stage: Stage, lang: Lang) -> Station {
    let reason = note.refused.as_ref().map(|(reason, _)| *reason);
    let code = reason.map(|reason| reason.code().to_string()).unwrap_or_default();
    let plugin = note.admitted.iter().find(|plugin| plugin.refused);
    let why = match (stage, plugin) {
        (Stage::Authenticate, _) => W::NotKnown.text(lang).to_owned(),
        (Stage::Authorize, _) => W::NotAllowed.text(lang).to_owned(),
        (_, Some(plugin)) => plugin.plugin.to_owned(),
        (_, None) => reason.map(|reason| format!("{reason:?}")).unwrap_or_default(),
    };
    Station::new(name(stage, lang), Passing::Stops, &code).and(&why)
}

fn passes(note: &CallNote, stage: Stage, lang: Lang) -> Station {
    let station = |passing: Passing, word: &str| Station::new(name(stage, lang), passing, word);
    let passed = |word: W| station(Passing::Passes, word.text(lang));
    let fields = changed(note);
    match stage {
        Stage::Authenticate if note.user == ANONYMOUS => {
            station(Passing::Holds, W::Anonymous.text(lang))
        }
        Stage::Authenticate => passed(W::Known),
        Stage::Authorize => passed(W::Allowed),
        Stage::Admission if only_reads(note) => {
            station(Passing::Skipped, Words::NotNeeded.text(lang))
        }
        Stage::Admission if !fields.is_empty() => {
            let more = match &fields[1..] {
                [] => String::new(),
                [second] => (*second).to_owned(),
                rest => W::MoreFields.fill(lang, &[("count", rest.len().to_string())]),
            };
            passed(W::Changed).and(fields[0]).and(&more)
        }
        Stage::Storage if only_reads(note) && super::api_requests::is_from_cache(note) => {
            station(Passing::Skipped, Words::FromCache.text(lang))
        }
        Stage::Storage if only_reads(note) => passed(W::Read),
        Stage::Storage if note.version > 0 => {
            let revision = W::Revision.fill(lang, &[("revision", note.version.to_string())]);
            passed(W::Written).and(&revision)
        }
        Stage::Storage => station(Passing::Plain, Words::Fine.text(lang)),
        Stage::Queue | Stage::Admission | Stage::Validation => {
            station(Passing::Passes, Words::Passed.text(lang))
        }
    }
}

/// The fields that admission has set, each by the last part of its path. What else a plugin has to say
/// begins with no path.
fn changed(note: &CallNote) -> Vec<&str> {
    let did = note.admitted.iter().flat_map(|plugin| &plugin.did);
    let paths = did.filter_map(|did| Some(did.split_once(": ")?.0));
    let paths = paths.filter(|path| path.starts_with("spec.") || path.starts_with("metadata."));
    let mut fields: Vec<&str> = paths.filter_map(|path| path.rsplit('.').next()).collect();
    fields.dedup();
    fields
}

/// What became of a call, in a sentence.
pub(super) fn says(scene: &Scene<'_>, note: &CallNote) -> Text {
    let Some((reason, _)) = &note.refused else {
        let key = match note.version {
            _ if only_reads(note) => W::SaysRead,
            0 => W::SaysPassed,
            _ if changed(note).is_empty() => W::SaysWritten,
            _ => W::SaysChanged,
        };
        return super::shared_helpers::headline(scene, Role::Good, key.text(scene.lang));
    };
    let key = match refused_at(note, *reason) {
        Stage::Authenticate => W::SaysWho,
        Stage::Authorize => W::SaysMay,
        Stage::Queue => W::SaysQueue,
        Stage::Admission => W::SaysAdmission,
        Stage::Validation => W::SaysInvalid,
        Stage::Storage => W::SaysFailed,
    };
    let args = [("user", note.user.to_string()), ("reason", format!("{reason:?}"))];
    super::shared_helpers::headline(scene, Role::Bad, &key.fill(scene.lang, &args))
}
