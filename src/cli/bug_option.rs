//! `--bug`: deliberately injected bugs, which demonstrate that a check finds them.
//!
//! Three are safeguards that a real flag switches off. The others are wrong code in etcd.

use crate::etcd::Bug;

/// A fault by its name, and the setting that makes it.
const BUGS: &[(&str, &str)] = &[
    // Every controller manager acts, and each mends what the other is mending.
    ("no-leader-election", "kube-controller-manager.leader-elect=false"),
    // A member that was cut off comes back with a higher term and deposes a sound leader.
    ("no-pre-vote", "pre-vote=false"),
    // A leader that was cut off goes on believing in itself.
    ("no-check-quorum", "check-quorum=false"),
];

/// The names of all.
pub(in crate::cli) fn names() -> Vec<&'static str> {
    BUGS.iter().map(|(name, _)| *name).chain(Bug::all().map(Bug::name)).collect()
}

/// The setting that makes a bug, as `--set` takes it.
pub(in crate::cli) fn setting(name: &str) -> Option<String> {
    let safeguard = BUGS.iter().find(|(own, _)| *own == name).map(|(_, it)| (*it).to_owned());
    safeguard.or_else(|| Bug::named(name).map(|_| format!("etcd.bug={name}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_bug_changes_a_setting_that_there_is() {
        for name in names() {
            let setting = setting(name).expect(name);
            let (flag, value) = setting.split_once('=').expect(name);
            let known = crate::scenario::settings::find(flag).expect(name);
            assert!(known.accepts(value).is_ok() && known.default != value, "{name}");
        }
    }
}
