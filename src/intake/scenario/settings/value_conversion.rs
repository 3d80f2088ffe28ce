//! Translates values from the spelling of the real components into that of the engine, and bounds them.

use crate::api::Quantity;
use crate::kernel::Span;
use crate::texts::diagnostics::component_flags::FlagFormat;
use crate::texts::{Key as _, Lang};
use crate::wire::setting_definition::AT_LEAST;

use super::Setting;

/// How the error for a value that is too large begins; the limit follows.
pub(super) const AT_MOST: &str = "at most ";

/// What a real flag holds, where that is not simply a duration, a number or a boolean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unit {
    Millis,
    Seconds,
    /// An eviction threshold that the engine keeps in percent.
    Percent,
    /// An eviction threshold that the engine keeps in bytes.
    Threshold,
    Bytes,
    /// CPU, which the engine keeps in thousandths.
    Cpu,
    /// Requests per second: a float, and no limit when it is negative.
    Qps,
    Cloud,
    Other,
}

/// Source: the types in `--help` of the components; kubernetes/kubelet:config/v1beta1/types.go.
pub(super) fn unit(setting: &Setting) -> Unit {
    match setting.flag {
        "election-timeout" | "heartbeat-interval" => Unit::Millis,
        "min-request-timeout" | "nodeLeaseDurationSeconds" | "evictionMaxPodGracePeriod" => {
            Unit::Seconds
        }
        "evictionHard.memory.available" | "evictionSoft.memory.available" => Unit::Threshold,
        flag if flag.starts_with("evictionHard.") => Unit::Percent,
        "systemReserved.memory" | "image-size-min" | "image-size-max" | "image-pull-bandwidth" => {
            Unit::Bytes
        }
        "systemReserved.cpu" => Unit::Cpu,
        "kube-api-qps" | "clientConnection.qps" => Unit::Qps,
        "cloud-provider" => Unit::Cloud,
        _ => Unit::Other,
    }
}

/// The engine's spelling of a value that is written as the real component takes it.
pub(super) fn translate(setting: &Setting, text: &str) -> Option<String> {
    let quantity = || text.parse::<Quantity>().ok();
    let with = |unit: &str| integer(text).filter(|it| *it >= 0).map(|it| format!("{it}{unit}"));
    let unit = unit(setting);
    match unit {
        Unit::Millis => with("ms"),
        Unit::Seconds => with("s"),
        // Source: kubernetes/kubelet:config/v1beta1/types.go `EvictionHard`: both turn a threshold off.
        Unit::Percent | Unit::Threshold if matches!(text, "0%" | "100%") => Some("0".to_owned()),
        Unit::Percent => whole(text.strip_suffix('%')?),
        Unit::Threshold | Unit::Bytes => Some(quantity()?.value().to_string()),
        Unit::Cpu => Some(quantity()?.milli_value().to_string()),
        // Source: kubernetes/client-go:rest/config.go `Config.QPS`.
        Unit::Qps if text.parse::<f64>().is_ok_and(|qps| qps < 0.0) => Some("0".to_owned()),
        Unit::Qps => whole(text),
        Unit::Cloud if matches!(text, "" | "external") => Some((text == "external").to_string()),
        Unit::Cloud => None,
        Unit::Other => special(setting, text).or_else(|| as_in_go(setting, text)),
    }
}

/// Values that have a meaning of their own for one flag.
///
/// Source: `--help` of the components; etcd-io/etcd:server/storage/quota.go, server/etcdserver/server.go
/// `start`; kubernetes/apimachinery:pkg/util/net/port_range.go.
fn special(setting: &Setting, text: &str) -> Option<String> {
    match setting.flag {
        "quota-backend-bytes" => (integer(text)? < 0).then(|| i64::MAX.to_string()),
        "terminated-pod-gc-threshold" => (integer(text)? < 0).then(|| "0".to_owned()),
        "snapshot-count" | "snapshot-catchup-entries" => {
            (text == "0").then(|| setting.default.clone())
        }
        "proxy-mode" | "ipvs-scheduler" => text.is_empty().then(|| setting.default.clone()),
        "service-node-port-range" => {
            let (first, more) = text.split_once('+').unwrap_or((text, "0"));
            let first: u16 = first.parse().ok()?;
            Some(format!("{first}-{}", first.checked_add(more.parse().ok()?)?))
        }
        _ => None,
    }
}

/// What Go's `ParseBool`, `ParseInt` and `ParseDuration` read beyond the engine.
fn as_in_go(setting: &Setting, text: &str) -> Option<String> {
    if setting.is_switch() {
        return match text {
            "1" | "t" | "T" | "TRUE" | "True" => Some("true".to_owned()),
            "0" | "f" | "F" | "FALSE" | "False" => Some("false".to_owned()),
            _ => None,
        };
    }
    if setting.default.parse::<i64>().is_ok() {
        return integer(text).map(|number| number.to_string());
    }
    // Go takes the Greek mu as well as the micro sign.
    let duration = text.strip_prefix('+').unwrap_or(text).replace('\u{3bc}', "µ");
    setting.default.parse::<Span>().and(duration.parse::<Span>()).ok().map(|_| duration)
}

/// An integer as a Go flag: also `0x10`, `0o20`, `0b10000` and `10_000`.
fn integer(text: &str) -> Option<i64> {
    if text.starts_with('_') || text.ends_with('_') || text.contains("__") {
        return None;
    }
    let text = text.replace('_', "").to_ascii_lowercase();
    for (prefix, radix) in [("0x", 16), ("0o", 8), ("0b", 2)] {
        if let Some(digits) = text.strip_prefix(prefix) {
            return i64::from_str_radix(digits, radix).ok().filter(|number| *number >= 0);
        }
    }
    text.parse().ok()
}

/// A float without a fraction, such as `50.0`, as an integer.
fn whole(text: &str) -> Option<String> {
    let number: f64 = text.parse().ok()?;
    (number.fract() == 0.0).then(|| number.to_string())
}

/// What a setting expects, given what the engine expects of it.
pub(super) fn expected(setting: &Setting, by_engine: &'static str) -> &'static str {
    if by_engine.starts_with(AT_LEAST) {
        return by_engine;
    }
    let form = match unit(setting) {
        Unit::Millis => FlagFormat::Millis,
        Unit::Seconds => FlagFormat::Seconds,
        Unit::Percent => FlagFormat::Percent,
        Unit::Threshold | Unit::Bytes | Unit::Cpu => FlagFormat::Quantity,
        Unit::Cloud => FlagFormat::Cloud,
        Unit::Qps | Unit::Other => return by_engine,
    };
    form.text(Lang::En)
}

/// Whether the real component takes a value that the engine cannot hold.
pub(super) fn is_valid_upstream(setting: &Setting, text: &str) -> bool {
    /// Source: kubernetes.io/docs/reference/networking/virtual-ips, IPVS proxy mode.
    const IPVS: [&str; 9] = ["wrr", "lc", "wlc", "lblc", "lblcr", "dh", "sed", "nq", "mh"];
    let percent = text.strip_suffix('%').and_then(|number| number.parse::<f64>().ok());
    let is_percent = percent.is_some_and(|percent| (0.0..=100.0).contains(&percent));
    match (unit(setting), setting.flag) {
        (Unit::Percent, _) => is_percent || text.parse::<Quantity>().is_ok_and(|it| it.value() > 0),
        (Unit::Threshold, _) => is_percent,
        (Unit::Qps, _) => text.parse::<f64>().is_ok_and(f64::is_finite),
        (_, "evictionMaxPodGracePeriod") => integer(text).is_some_and(|seconds| seconds < 0),
        (_, "ipvs-scheduler") => IPVS.contains(&text),
        (_, "service-cluster-ip-range") => text.split(',').any(|range| {
            range.split_once('/').is_some_and(|it| it.0.parse::<core::net::Ipv6Addr>().is_ok())
        }),
        _ => false,
    }
}

/// The largest value with which the real component starts.
///
/// Source: etcd-io/etcd:server/embed/config.go `Validate` (five heartbeats must fit into the election timeout);
/// kubernetes/kubernetes:pkg/kubelet/apis/config/validation, pkg/kubelet/eviction/helpers.go,
/// pkg/scheduler/apis/config/validation, cmd/kube-controller-manager/app/options/endpointslicecontroller.go.
fn limit(setting: &Setting) -> Option<&'static str> {
    Some(match setting.flag {
        "election-timeout" => "at most 50s",
        "heartbeat-interval" => "at most 10s",
        "crashLoopBackOff.maxContainerRestartPeriod" => "at most 5m",
        "percentageOfNodesToScore" | "InterPodAffinityArgs.hardPodAffinityWeight" => "at most 100",
        "max-endpoints-per-slice" => "at most 1000",
        "concurrent-service-endpoint-syncs" => "at most 50",
        _ if unit(setting) == Unit::Percent => "at most 100%",
        // These flags are 32-bit integers.
        "maxPods" | "eventRecordQPS" | "eventBurst" | "kubeAPIQPS" | "kubeAPIBurst" => INT32,
        flag if flag.starts_with("concurrent-") || flag == "kube-api-burst" => INT32,
        _ => return None,
    })
}

const INT32: &str = "at most 2147483647";

/// Errors: the limit that a value in the engine's spelling exceeds.
pub(super) fn check_limit(setting: &Setting, value: &str) -> Result<(), &'static str> {
    let Some(limit) = limit(setting) else { return Ok(()) };
    let most = limit.trim_start_matches(AT_MOST).trim_end_matches('%');
    if amount(value) > amount(most) { Err(limit) } else { Ok(()) }
}

/// A count, or a duration in nanoseconds.
pub(super) fn amount(text: &str) -> Option<u64> {
    text.parse().ok().or_else(|| text.parse::<Span>().ok().map(Span::as_nanos))
}
