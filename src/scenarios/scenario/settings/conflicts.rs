//! Detects combinations of settings that a real component rejects at startup or ignores.

use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::simulation_texts::diagnostics::component_flags::{self as texts, StartupRule};
use crate::simulation_texts::diagnostics::unknown_names::ELECTION_TIMEOUT_TOO_SHORT;
use crate::source::SourceLocation;

use super::resolve_assignments::error_without_location;
use super::value_conversion::parse_amount;

/// A set of incompatible settings.
#[derive(Clone, Debug)]
pub(crate) struct Conflict {
    /// The settings' full names.
    pub(crate) names: Vec<String>,
    /// The diagnostic to report. The caller fills in its source location.
    pub(crate) diagnostic: Diagnostic,
}

/// The settings of one component, and the conflicts found among them.
struct ComponentSettings<'a> {
    name: &'static str,
    explicit: &'a OrderedMap<String, String>,
    conflicts: &'a mut Vec<Conflict>,
}

/// Finds conflicts among the explicitly configured settings. `explicit` maps full setting names to converted
/// values.
pub(crate) fn find_conflicts(explicit: &OrderedMap<String, String>) -> Vec<Conflict> {
    type ConflictCheck = fn(&mut ComponentSettings<'_>);
    let rules: [(&str, ConflictCheck); 8] = [
        ("kube-apiserver", check_admission),
        ("kube-apiserver", check_auth),
        ("kube-controller-manager", check_leader_election),
        ("kube-scheduler", check_leader_election),
        ("kube-scheduler", check_backoff),
        ("kubelet", check_kubelet),
        ("kube-proxy", check_proxy),
        ("etcd", check_etcd),
    ];
    let mut conflicts = Vec::new();
    for (name, rule) in rules {
        rule(&mut ComponentSettings { name, explicit, conflicts: &mut conflicts });
    }
    conflicts
}

impl ComponentSettings<'_> {
    fn full_name(&self, flag: &str) -> String {
        format!("{}.{flag}", self.name)
    }

    fn is_set(&self, flag: &str) -> bool {
        self.explicit.contains_key(&self.full_name(flag))
    }

    fn value(&self, flag: &str) -> String {
        let full = self.full_name(flag);
        let default = || super::find(&full).map(|setting| setting.default).unwrap_or_default();
        self.explicit.get(&full).cloned().unwrap_or_else(default)
    }

    fn numeric_value(&self, flag: &str) -> u128 {
        parse_amount(&self.value(flag)).map_or(0, u128::from)
    }

    fn list_value(&self, flag: &str) -> Vec<String> {
        let list = self.value(flag);
        let items = list.split(',').map(str::trim).filter(|name| !matches!(*name, "" | "\"\""));
        items.map(str::to_owned).collect()
    }

    fn report_conflict(&mut self, flags: &[&str], diagnostic: Diagnostic) {
        let names = flags.iter().map(|flag| self.full_name(flag)).collect();
        self.conflicts.push(Conflict { names, diagnostic });
    }

    fn require(&mut self, holds: bool, flags: &[&str], rule: StartupRule) {
        if holds {
            return;
        }
        let describe = |flag: &&str| match self.value(flag) {
            _ if flag.ends_with("-file") => format!("`{flag}`"),
            value => format!("`{flag}={value}`"),
        };
        let explicit =
            flags.iter().filter(|flag| self.is_set(flag) || self.numeric_value(flag) > 0);
        let values = explicit.map(describe).collect::<Vec<_>>().join(", ");
        let diagnostic = error_without_location(&texts::DOES_NOT_START)
            .arg("component", self.name)
            .arg("found", values);
        self.report_conflict(flags, diagnostic.arg("rule", rule));
    }
}

/// Source: kubernetes/apiserver:pkg/server/options/admission.go `Validate`; `kube-apiserver --help`.
fn check_admission(server: &mut ComponentSettings<'_>) {
    let lists @ [enable, disable] = ["enable-admission-plugins", "disable-admission-plugins"];
    let overlap =
        server.list_value(enable).iter().any(|name| server.list_value(disable).contains(name));
    server.require(!(server.is_set(enable) && overlap), &lists, StartupRule::PluginsOverlap);
    let limits = ["max-requests-inflight", "max-mutating-requests-inflight"];
    let has_seats = limits.iter().any(|limit| server.numeric_value(limit) > 0);
    let is_fair = server.value("enable-priority-and-fairness") == "true";
    let flags = [limits[0], limits[1], "enable-priority-and-fairness"];
    server.require(has_seats || !is_fair, &flags, StartupRule::Seats);
}

/// Source: kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go and authentication.go, `Validate`.
///
/// Simplified: `Webhook` mode does not require a configuration file, because in the simulation that file
/// specifies which requests the webhook allows.
fn check_auth(server: &mut ComponentSettings<'_>) {
    let (mode, policy, webhook) =
        ("authorization-mode", "authorization-policy-file", "authorization-webhook-config-file");
    let modes = server.list_value(mode);
    let count = |name: &str| modes.iter().filter(|mode| *mode == name).count();
    server.require(modes.iter().all(|name| count(name) == 1), &[mode], StartupRule::DuplicateMode);
    server.require(count("ABAC") == 0 || server.is_set(policy), &[mode, policy], StartupRule::Abac);
    server.require(
        count("ABAC") > 0 || server.list_value(policy).is_empty(),
        &[policy, mode],
        StartupRule::Abac,
    );
    let is_used = count("Webhook") > 0 || server.list_value(webhook).is_empty();
    server.require(is_used, &[webhook, mode], StartupRule::Webhook);
    let oidc @ [issuer, client] = ["oidc-issuer-url", "oidc-client-id"];
    let url = server.value(issuer);
    server.require(url.is_empty() == server.value(client).is_empty(), &oidc, StartupRule::Oidc);
    server.require(url.is_empty() || url.starts_with("https://"), &[issuer], StartupRule::Https);
}

/// Source: kubernetes/client-go:tools/leaderelection/leaderelection.go `NewLeaderElector`, `JitterFactor`.
fn check_leader_election(component: &mut ComponentSettings<'_>) {
    if component.value("leader-elect") != "true" {
        return;
    }
    let flags =
        ["leader-elect-lease-duration", "leader-elect-renew-deadline", "leader-elect-retry-period"];
    let [lease, renew, retry] = flags.map(|flag| component.numeric_value(flag));
    component.require(lease > renew, &flags[..2], StartupRule::LeaseDuration);
    component.require(renew * 5 > retry * 6, &flags[1..], StartupRule::RenewDeadline);
}

/// Source: kubernetes/kubernetes:pkg/scheduler/apis/config/validation/validation.go.
fn check_backoff(scheduler: &mut ComponentSettings<'_>) {
    let flags = ["podInitialBackoffSeconds", "podMaxBackoffSeconds"];
    let [initial, max] = flags.map(|flag| scheduler.numeric_value(flag));
    scheduler.require(initial <= max, &flags, StartupRule::Backoff);
}

/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/validation/validation.go,
/// pkg/kubelet/eviction/helpers.go `ParseThresholdConfig`.
fn check_kubelet(kubelet: &mut ComponentSettings<'_>) {
    let flags = ["shutdownGracePeriodCriticalPods", "shutdownGracePeriod"];
    let [critical, all] = flags.map(|flag| kubelet.numeric_value(flag));
    kubelet.require(critical <= all, &flags, StartupRule::Shutdown);
    for flag in flags {
        let is_too_short = (1..1_000_000_000).contains(&kubelet.numeric_value(flag));
        kubelet.require(!is_too_short, &[flag], StartupRule::ZeroOrSecond);
    }
    let flags @ [soft, grace] =
        ["evictionSoft.memory.available", "evictionSoftGracePeriod.memory.available"];
    kubelet.require(
        kubelet.numeric_value(soft) == 0 || kubelet.is_set(grace),
        &flags,
        StartupRule::SoftGrace,
    );
}

/// Warns about a sync period for a proxy mode that is not in use.
fn check_proxy(proxy: &mut ComponentSettings<'_>) {
    let mode = proxy.value("proxy-mode");
    for flag in ["ipvs.minSyncPeriod", "nftables.minSyncPeriod"] {
        if proxy.is_set(flag) && !flag.starts_with(&mode) {
            let ignored = Diagnostic::warning(&texts::IGNORED_SETTING, SourceLocation::default());
            let ignored = ignored.arg("name", flag).arg("other", format!("proxy-mode={mode}"));
            proxy.report_conflict(&[flag, "proxy-mode"], ignored);
        }
    }
}

/// Checks etcd's timing flags. Violations are only warnings, because lessons use short timeouts on purpose to
/// trigger elections.
///
/// Source: etcd-io/etcd:server/embed/config.go `Validate`.
fn check_etcd(etcd: &mut ComponentSettings<'_>) {
    let flags @ [timeout, interval] = ["election-timeout", "heartbeat-interval"];
    let range = "raft.election_timeout";
    if etcd.value(range) != "none" {
        for (flag, lease) in [("raft.read_only", "lease"), ("bug", "lease-reads")] {
            etcd.require(etcd.value(flag) != lease, &[range, flag], StartupRule::LeaseTicks);
        }
        for flag in flags {
            if etcd.is_set(flag) {
                let ignored =
                    Diagnostic::warning(&texts::IGNORED_SETTING, SourceLocation::default());
                let other = format!("{range}={}", etcd.value(range));
                etcd.report_conflict(&[flag, range], ignored.arg("name", flag).arg("other", other));
            }
        }
        return;
    }
    if etcd.numeric_value(timeout) < 5 * etcd.numeric_value(interval) {
        let warning = Diagnostic::warning(&ELECTION_TIMEOUT_TOO_SHORT, SourceLocation::default());
        let warning =
            warning.arg("timeout", etcd.value(timeout)).arg("interval", etcd.value(interval));
        etcd.report_conflict(&flags, warning);
    }
}
