//! Checks the names in etcd operations.

use super::Check;
use crate::api::Kind;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::{Election, Target};
use crate::texts::diagnostics::{contradictions, unknown_names};
use crate::wire::etcdctl_commands::{Endpoints, Etcdctl, OUTPUT_FORMAT_ERROR};

impl Check<'_> {
    /// A snapshot that some step saves.
    pub fn snapshot(&mut self, name: &Spanned<String>) {
        if !self.world.snapshots.contains(&name.value) {
            let known = self.world.snapshots.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_SNAPSHOT, (&name.value, name.span), known);
        }
    }

    /// What an `EncryptionConfiguration` can name: one kind, or all of a group.
    pub fn resource(&mut self, resource: &Spanned<String>) {
        let (name, group) = resource.value.split_once('.').unwrap_or((&resource.value, ""));
        let fits = |kind: &Kind| {
            (name == "*" || name == kind.plural()) && (group == "*" || group == kind.group())
        };
        if !Kind::ALL.iter().any(fits) {
            let spelled = |kind: Kind| match kind.group() {
                "" => kind.plural().to_owned(),
                group => format!("{}.{group}", kind.plural()),
            };
            let known: Vec<String> = Kind::ALL.into_iter().map(spelled).collect();
            let known = known.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_RESOURCE, (&resource.value, resource.span), known);
        }
    }

    /// A kind, by any name that kubectl takes for it.
    pub fn kind(&mut self, name: &Spanned<String>) {
        if name.value.parse::<Kind>().is_err() {
            let known = Kind::ALL.iter().map(|kind| kind.plural());
            self.unknown(&unknown_names::UNKNOWN_RESOURCE, (&name.value, name.span), known);
        }
    }

    /// Words for `etcdctl`, and the members that they name.
    pub fn etcdctl(&mut self, command: &Spanned<String>) {
        let read: Result<Etcdctl, _> = command.value.parse();
        let why = match read {
            Err(why) => why.to_owned(),
            Ok(Etcdctl { endpoints: Endpoints::Members(numbers), .. })
                if numbers.iter().any(|number| *number > self.world.etcd) =>
            {
                format!("1 … {}", self.world.etcd)
            }
            Ok(_) => return,
        };
        // Release 0.1.0 accepted `-w` as a key or a value, and its scenarios must still load.
        let diagnostic =
            if why == OUTPUT_FORMAT_ERROR { Diagnostic::warning } else { Diagnostic::error };
        let found = diagnostic(&contradictions::BAD_ETCDCTL, self.place(command.span));
        self.push(found.arg("command", command.value.as_str()).arg("why", why));
    }

    /// A member of etcd.
    pub fn is_a_member(&mut self, target: &Spanned<Target>) {
        if !matches!(target.value, Target::Etcd(_) | Target::Leader(Election::Etcd)) {
            let found = Diagnostic::error(&contradictions::NOT_A_MEMBER, self.place(target.span));
            self.push(found.arg("target", target.value.to_string()));
        }
    }
}
