//! Decides which problems `--ignore` takes out of a verdict. A written expectation, a refused command and a
//! client's requests belong to no object, so they always count.

use crate::api::ObjectKey;
use crate::kernel::OrderedSet;
use crate::scenario::caveats::Caveat;
use crate::scenario::ignored_objects::{is_ignored, name_to_ignore};

use super::{Verdict, VerdictCause, VerdictStatus};

/// The object that a caveat affects. `None` for the caveat about a dump's unreadable objects, which covers all of them
/// and so must not be ignored by the name of one.
pub(super) fn object_of_caveat(caveat: &Caveat) -> Option<ObjectKey> {
    if let Some(owner) = caveat.webhook_owner() {
        // The subject is only the first of the objects that the webhook matched.
        return Some(owner);
    }
    let subject = caveat.subject();
    (!caveat.is_left_out())
        .then(|| ObjectKey::new(subject.namespace.as_str(), subject.name.as_str()))
}

pub(super) fn object_of_cause(cause: &VerdictCause) -> Option<ObjectKey> {
    if let VerdictCause::Object(_, key, _) | VerdictCause::Past(_, key, _) = cause {
        Some(key.clone())
    } else if let VerdictCause::Caveat(caveat) = cause {
        object_of_caveat(caveat)
    } else if let VerdictCause::Untested(untested) = cause {
        untested.object.clone()
    } else {
        None
    }
}

pub(super) fn is_ignored_cause(ignored_names: &[String], cause: &VerdictCause) -> bool {
    object_of_cause(cause).is_some_and(|key| is_ignored(ignored_names, &key))
}

impl Verdict {
    /// The names to pass to `--ignore` to exclude the objects that make the verdict inconclusive.
    #[doc(hidden)]
    pub fn names_to_ignore(&self) -> OrderedSet<String> {
        if self.status != VerdictStatus::Inconclusive {
            return OrderedSet::new();
        }
        let objects = self.reasons.iter().filter_map(|reason| object_of_cause(&reason.cause));
        objects.map(|key| name_to_ignore(&key)).collect()
    }
}
