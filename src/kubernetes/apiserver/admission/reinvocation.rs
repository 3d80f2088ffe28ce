//! Reinvocation: a webhook or policy with `reinvocationPolicy: IfNeeded` that ran in the first
//! round runs again if the object has changed since.
//!
//! Source: kubernetes/apiserver:pkg/admission/plugin/webhook/mutating/{dispatcher,reinvocationcontext}.go,
//! pkg/admission/plugin/policy/mutating/reinvocationcontext.go.

use std::cell::Cell;

use crate::api::{Object, Str};

/// Identifies a webhook, or a policy and its binding.
type MutatorName<'a> = (&'a str, &'a str);

/// Tracks the webhooks and policies that requested reinvocation, along with the object that each of them
/// produced.
#[derive(Default)]
pub(in super::super) struct ReinvocationTracker(Cell<Vec<((Str, Str), Object)>>);

impl ReinvocationTracker {
    pub(super) fn record_invocation(&self, (first, second): MutatorName<'_>, object: &Object) {
        let mut entries = self.0.take();
        entries.push(((first.into(), second.into()), object.clone()));
        self.0.set(entries);
    }

    /// Whether the object has changed since this mutator ran.
    pub(super) fn needs_reinvocation(&self, name: MutatorName<'_>, object: &Object) -> bool {
        let entries = self.0.take();
        let mut matching =
            entries.iter().filter(|((first, second), _)| (first.as_str(), second.as_str()) == name);
        let needs_reinvocation = matching.any(|(_, previous)| previous != object);
        self.0.set(entries);
        needs_reinvocation
    }
}
