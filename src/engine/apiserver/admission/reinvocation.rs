//! Reinvocation: a webhook or policy with `reinvocationPolicy: IfNeeded` that ran in the first
//! round runs again if the object has changed since.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/mutating/{dispatcher,reinvocationcontext}.go,
//! pkg/admission/plugin/policy/mutating/reinvocationcontext.go.

use std::cell::Cell;

use crate::api::{Object, Str};

/// A webhook by its configuration and its name, or a policy and its binding.
type Name<'a> = (&'a str, &'a str);

/// Those who want to be asked again, each with the object as it left it.
#[derive(Default)]
pub(in super::super) struct Answered(Cell<Vec<((Str, Str), Object)>>);

impl Answered {
    /// Somebody who wants to be asked again has answered.
    pub(super) fn keep(&self, (one, two): Name<'_>, object: &Object) {
        let mut all = self.0.take();
        all.push(((one.into(), two.into()), object.clone()));
        self.0.set(all);
    }

    /// Whether somebody has answered about another object than this is now.
    pub(super) fn is_due(&self, name: Name<'_>, object: &Object) -> bool {
        let all = self.0.take();
        let mut own = all.iter().filter(|((one, two), _)| (one.as_str(), two.as_str()) == name);
        let is_due = own.any(|(_, left)| left != object);
        self.0.set(all);
        is_due
    }
}
