//! Checks the two sides of a partition: the network separates machines, not processes.

use super::Check;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::source::Span;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::diagnostics::{SecondaryLabel, contradictions};

impl Check<'_> {
    /// The machine of a program; any other target as it is.
    #[must_use]
    pub fn machine_of(&self, target: &Target) -> Target {
        match target {
            Target::Kubelet(name) | Target::Runtime(name) | Target::Proxy(name) => {
                Target::Node(name.clone())
            }
            Target::Etcd(number)
                if self.world.external_etcd || number.value > self.world.control_planes =>
            {
                target.clone()
            }
            Target::Etcd(number)
            | Target::Apiserver(number)
            | Target::Scheduler(number)
            | Target::ControllerManager(number) => Target::ControlPlane(number.clone()),
            Target::Node(_)
            | Target::Zone(_)
            | Target::Outside
            | Target::ControlPlane(_)
            | Target::Leader(_)
            | Target::HostOf(_) => target.clone(),
        }
    }

    /// The same machine on both sides of a partition.
    pub fn on_both_sides(&mut self, target: &Spanned<Target>, first: Span) {
        let first = self.place(first);
        let found = Diagnostic::error(&contradictions::BOTH_SIDES, self.place(target.span))
            .arg("target", self.machine_of(&target.value).to_string())
            .also(first, SecondaryLabel::FirstHere);
        self.push(found);
    }
}
