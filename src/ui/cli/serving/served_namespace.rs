//! Follows the current namespace in a server's kubeconfig, which the user's own kubectl rewrites, so that
//! `--resume` continues the session in that namespace.

use std::path::PathBuf;
use std::time::SystemTime;

use crate::prompt_shell::{Workstation, join_words};
use crate::runner::Session;
use crate::ui_texts::Lang;

use super::kubeconfig_location;

#[derive(Debug)]
pub(crate) struct NamespaceWatch {
    kubeconfig: PathBuf,
    modified: Option<SystemTime>,
    /// Empty until the user sets one.
    namespace: String,
}

impl NamespaceWatch {
    /// Starts in the namespace in which a resumed session was left.
    pub(crate) fn new(kubeconfig: PathBuf, session: &Session) -> NamespaceWatch {
        let now = session.timeline().run().now();
        let mut versions = session.current_branch().kubeconfigs().iter();
        let saved = versions.rfind(|(at, _)| *at <= now && session.saved_clock().is_some());
        let namespace = saved.and_then(|(_, text)| {
            kubeconfig_location::namespace_of(&serde_json::from_str(text).ok()?)
        });
        NamespaceWatch { kubeconfig, modified: None, namespace: namespace.unwrap_or_default() }
    }

    pub(crate) fn current(&self) -> &str {
        &self.namespace
    }

    /// Passes a change of the namespace to the session.
    pub(crate) fn poll(&mut self, session: &mut Session) {
        let modified = self.kubeconfig.metadata().and_then(|file| file.modified()).ok();
        if modified == self.modified {
            return;
        }
        // kubectl may be in the middle of its write, so the next poll reads the file again.
        let Some(namespace) = kubeconfig_location::current_namespace(&self.kubeconfig) else {
            return;
        };
        self.modified = modified;
        if namespace == self.namespace {
            return;
        }

        // The session stores the prompt's kubeconfig, which has none of the server's tokens.
        let mut shell = Workstation::new(Lang::En, None, false);
        let flag = format!("--namespace={namespace}");
        shell.enter_line(&join_words(
            &["config", "set-context", "--current", &flag].map(str::to_owned),
        ));
        session.write(|timeline| shell.poll(timeline));
        let now = session.timeline().run().now();
        let mut versions = session.current_branch().kubeconfigs().to_vec();
        versions.retain(|(at, _)| *at < now);
        versions.extend(shell.kubeconfig().map(|text| (now, text.to_owned())));
        session.set_kubeconfigs(versions);
        self.namespace = namespace;
    }
}
