//! `--bug`: deliberately injected bugs, which demonstrate that a check finds them.
//!
//! Three of the bugs disable a safety mechanism through a real command-line flag. The others enable
//! deliberately incorrect code in etcd.

use crate::etcd::EtcdBug;

/// The name of each bug and the setting that causes it.
const SAFEGUARD_BUGS: &[(&str, &str)] = &[
    // Every controller manager is active, so they all reconcile the same objects.
    ("no-leader-election", "kube-controller-manager.leader-elect=false"),
    // A partitioned member rejoins with a higher term and deposes a healthy leader.
    ("no-pre-vote", "pre-vote=false"),
    // A partitioned leader does not step down.
    ("no-check-quorum", "check-quorum=false"),
];

/// The names of all bugs.
pub(crate) fn bug_names() -> Vec<&'static str> {
    SAFEGUARD_BUGS.iter().map(|(name, _)| *name).chain(EtcdBug::all().map(EtcdBug::name)).collect()
}

/// The setting that enables a bug, in `--set` syntax.
pub(crate) fn setting_for_bug(name: &str) -> Option<String> {
    let safeguard = SAFEGUARD_BUGS
        .iter()
        .find(|(bug, _)| *bug == name)
        .map(|(_, setting)| (*setting).to_owned());
    safeguard.or_else(|| EtcdBug::named(name).map(|_| format!("etcd.bug={name}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_bug_name_maps_to_a_valid_non_default_setting() {
        for name in bug_names() {
            let setting = setting_for_bug(name).expect(name);
            let (flag, value) = setting.split_once('=').expect(name);
            let definition = crate::scenario::settings::find(flag).expect(name);
            assert!(definition.accepts(value).is_ok() && definition.default != value, "{name}");
        }
    }
}
