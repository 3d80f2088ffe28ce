//! Reports a field value or a subject that makes a predicate false in every cluster, and an election that is never held.
//!
//! Such values are a comparison in place of a number, a word for an object, a misspelt constant, and plain text for
//! the base64 of a Secret. A malformed subject is accepted if a binding has a user of that literal name. A service
//! account that is bound as a `User` is the same subject.

use crate::api::Kind;
use crate::cluster::Configs;
use crate::cluster_spec::build_cluster_spec;
use crate::scenario::expect::Expectation;
use crate::scenario::expect::predicate::{FieldPredicate, LeaderPredicate, Predicate};
use crate::scenario::expect::subject::{Subject, bound_subjects};
use crate::scenario::target::Election;
use crate::simulation_texts::Key as _;
use crate::simulation_texts::diagnostics::implausible_values::{
    IMPOSSIBLE_FIELD_VALUE, MALFORMED_SUBJECT,
};
use crate::verdict::Untested;

use super::object_history::ObjectHistory;
use super::{leaves_of, messages};

pub(super) fn check(expectation: &Expectation, history: &ObjectHistory<'_>) -> Option<Untested> {
    if let Expectation::Elections(spec) = expectation {
        return check_election(spec.of, history);
    }
    leaves_of(expectation).into_iter().find_map(|(leaf, _)| {
        if let Predicate::Leader(LeaderPredicate { of, is: Some(_) }) = leaf {
            return check_election(*of, history);
        }
        if let Predicate::Field(spec) = leaf {
            return check_field_value(spec);
        }
        leaf.subjects().iter().find_map(|subject| check_subject(subject, history))
    })
}

/// Reports a group whose leader election is disabled, so that no election can occur.
fn check_election(election: Election, history: &ObjectHistory<'_>) -> Option<Untested> {
    let configs = Configs::of(&build_cluster_spec(history.run.plan())).ok()?;
    let is_enabled = match election {
        Election::Etcd => true,
        Election::Scheduler => configs.scheduler.is_leader_election_enabled(),
        Election::ControllerManager => configs.controllers.leader_elect,
    };
    (!is_enabled).then(|| messages::NO_ELECTION.with(&[("name", &election)]))
}

fn check_field_value(spec: &FieldPredicate) -> Option<Untested> {
    let impossible = spec.find_impossible_value()?;
    let (path, value) = (spec.path.to_string(), &spec.is.as_ref()?.0);
    let found = Untested::new("unknown-name", |lang| {
        let values = impossible.values.text(lang);
        let args = [("path", path.as_str()), ("value", value), ("values", values)];
        IMPOSSIBLE_FIELD_VALUE.message.fill(lang, &args)
    });
    Some(found.suggest(impossible.suggestions).at(spec.path.span))
}

/// The subjects of every binding that existed in the run.
fn subjects_of_run<'a>(history: &'a ObjectHistory<'_>) -> impl Iterator<Item = String> + 'a {
    let kinds = [Kind::RoleBinding, Kind::ClusterRoleBinding].into_iter();
    kinds.flat_map(|kind| history.of_kind(kind)).flat_map(bound_subjects)
}

/// Whether a binding names the user, or the user has sent an audited request.
fn is_known_user(name: &str, history: &ObjectHistory<'_>) -> bool {
    let user = Subject::User(name).to_string();
    let mut entries = history.observation.audit_log.iter();
    subjects_of_run(history).any(|subject| subject == user)
        || entries.any(|(_, entry)| entry.user == name || entry.acts_as.as_deref() == Some(name))
}

fn check_subject(text: &str, history: &ObjectHistory<'_>) -> Option<Untested> {
    let malformed = Subject::parse(text).err()?;
    if is_known_user(&Subject::read(text).user_name()?, history) {
        return None;
    }
    let message = &MALFORMED_SUBJECT.message;
    let found = Untested::new("unknown-name", |lang| message.fill(lang, &[("name", text)]));
    Some(found.suggest(malformed.suggestion))
}

/// Reports a bare name that no binding gives to a user, but one gives to a service account or a group.
pub(super) fn check_bare_name(name: &str, history: &ObjectHistory<'_>) -> Option<Untested> {
    if Subject::read(name) != Subject::User(name) || is_known_user(name, history) {
        return None;
    }
    let suffix = format!("/{name}");
    let meant = subjects_of_run(history).find(|subject| subject.ends_with(&suffix))?;
    Some(messages::NOT_A_USER.with(&[("name", &name)]).suggest([meant]))
}
