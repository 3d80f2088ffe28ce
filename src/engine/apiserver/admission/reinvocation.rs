//! Who is asked a second time: a webhook or a policy with `reinvocationPolicy: IfNeeded` that was asked in
//! the first round, if somebody has changed the object since it answered.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/mutating/{dispatcher,reinvocationcontext}.go,
//! pkg/admission/plugin/policy/mutating/reinvocationcontext.go.

use std::cell::RefCell;

use crate::api::{Object, Str};

/// A webhook by its configuration and its name, or a policy and its binding.
type Name<'a> = (&'a str, &'a str);

/// Those who want to be asked again, each with the object as it left it.
#[derive(Debug, Default)]
pub(in super::super) struct Answered(RefCell<Vec<((Str, Str), Object)>>);

impl Answered {
    /// Somebody who wants to be asked again has answered.
    pub(super) fn keep(&self, (one, two): Name<'_>, object: &Object) {
        self.0.borrow_mut().push(((one.into(), two.into()), object.clone()));
    }

    /// Whether somebody has answered about another object than this is now.
    pub(super) fn is_due(&self, name: Name<'_>, object: &Object) -> bool {
        let all = self.0.borrow();
        all.iter().any(|((one, two), left)| (one.as_str(), two.as_str()) == name && left != object)
    }
}
