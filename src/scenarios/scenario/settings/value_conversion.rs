//! Converts upstream flag values to the engine's format and checks their upper limits.

use crate::api::Quantity;
use crate::kernel::Span;
use crate::simulation_texts::diagnostics::component_flags::FlagFormat;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::setting_definition::AT_LEAST;

use super::SettingInfo;

/// The prefix of the error for a value above the maximum.
pub(super) const AT_MOST: &str = "at most ";

/// The unit of a flag that is not a plain duration, number or boolean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SettingUnit {
    Millis,
    Seconds,
    /// An eviction threshold that the engine keeps in percent.
    Percent,
    /// An eviction threshold that the engine keeps in bytes.
    Threshold,
    Bytes,
    /// CPU, stored in millicores.
    Cpu,
    /// A floating-point rate in requests per second. A negative value means no limit.
    Qps,
    Cloud,
    Other,
}

/// Source: the types in `--help` of the components; kubernetes/kubelet:config/v1beta1/types.go.
pub(super) fn setting_unit(setting: &SettingInfo) -> SettingUnit {
    match setting.flag {
        "election-timeout" | "heartbeat-interval" => SettingUnit::Millis,
        "min-request-timeout" | "nodeLeaseDurationSeconds" | "evictionMaxPodGracePeriod" => {
            SettingUnit::Seconds
        }
        "evictionHard.memory.available" | "evictionSoft.memory.available" => SettingUnit::Threshold,
        flag if flag.starts_with("evictionHard.") => SettingUnit::Percent,
        "systemReserved.memory" | "image-size-min" | "image-size-max" | "image-pull-bandwidth" => {
            SettingUnit::Bytes
        }
        "systemReserved.cpu" => SettingUnit::Cpu,
        "kube-api-qps" | "clientConnection.qps" => SettingUnit::Qps,
        "cloud-provider" => SettingUnit::Cloud,
        _ => SettingUnit::Other,
    }
}

/// Converts an upstream-style value to the engine's format.
pub(super) fn convert_value(setting: &SettingInfo, text: &str) -> Option<String> {
    let quantity = || text.parse::<Quantity>().ok();
    let with_unit = |unit: &str| {
        parse_go_integer(text).filter(|value| *value >= 0).map(|value| format!("{value}{unit}"))
    };
    let unit = setting_unit(setting);
    match unit {
        SettingUnit::Millis => with_unit("ms"),
        SettingUnit::Seconds => with_unit("s"),
        // Source: kubernetes/kubelet:config/v1beta1/types.go `EvictionHard`: both turn a threshold off.
        SettingUnit::Percent | SettingUnit::Threshold if matches!(text, "0%" | "100%") => {
            Some("0".to_owned())
        }
        SettingUnit::Percent => float_to_integer(text.strip_suffix('%')?),
        SettingUnit::Threshold | SettingUnit::Bytes => Some(quantity()?.value().to_string()),
        SettingUnit::Cpu => Some(quantity()?.milli_value().to_string()),
        // Source: kubernetes/client-go:rest/config.go `Config.QPS`.
        SettingUnit::Qps if text.parse::<f64>().is_ok_and(|qps| qps < 0.0) => Some("0".to_owned()),
        SettingUnit::Qps => float_to_integer(text),
        SettingUnit::Cloud if matches!(text, "" | "external") => {
            Some((text == "external").to_string())
        }
        SettingUnit::Cloud => None,
        SettingUnit::Other => {
            translate_special_value(setting, text).or_else(|| translate_go_syntax(setting, text))
        }
    }
}

/// Converts flag-specific special values.
///
/// Source: `--help` of the components; etcd-io/etcd:server/storage/quota.go, server/etcdserver/server.go
/// `start`; kubernetes/apimachinery:pkg/util/net/port_range.go.
fn translate_special_value(setting: &SettingInfo, text: &str) -> Option<String> {
    match setting.flag {
        "quota-backend-bytes" => (parse_go_integer(text)? < 0).then(|| i64::MAX.to_string()),
        "terminated-pod-gc-threshold" => (parse_go_integer(text)? < 0).then(|| "0".to_owned()),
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

/// Converts the extra syntax that Go's `ParseBool`, `ParseInt` and `ParseDuration` accept.
fn translate_go_syntax(setting: &SettingInfo, text: &str) -> Option<String> {
    if setting.is_boolean() {
        return match text {
            "1" | "t" | "T" | "TRUE" | "True" => Some("true".to_owned()),
            "0" | "f" | "F" | "FALSE" | "False" => Some("false".to_owned()),
            _ => None,
        };
    }
    if setting.default.parse::<i64>().is_ok() {
        return parse_go_integer(text).map(|number| number.to_string());
    }
    // Go takes the Greek mu as well as the micro sign.
    let duration = text.strip_prefix('+').unwrap_or(text).replace('\u{3bc}', "µ");
    setting.default.parse::<Span>().and(duration.parse::<Span>()).ok().map(|_| duration)
}

/// Parses an integer using Go's flag syntax, which also accepts `0x10`, `0o20`, `0b10000` and `10_000`.
fn parse_go_integer(text: &str) -> Option<i64> {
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

/// Converts a float with no fractional part, such as `50.0`, to an integer string.
fn float_to_integer(text: &str) -> Option<String> {
    let number: f64 = text.parse().ok()?;
    (number.fract() == 0.0).then(|| number.to_string())
}

/// The format to show to users, given the one that the engine expects.
pub(super) fn expected_format(setting: &SettingInfo, by_engine: &'static str) -> &'static str {
    if by_engine.starts_with(AT_LEAST) {
        return by_engine;
    }
    let form = match setting_unit(setting) {
        SettingUnit::Millis => FlagFormat::Millis,
        SettingUnit::Seconds => FlagFormat::Seconds,
        SettingUnit::Percent => FlagFormat::Percent,
        SettingUnit::Threshold | SettingUnit::Bytes | SettingUnit::Cpu => FlagFormat::Quantity,
        SettingUnit::Cloud => FlagFormat::Cloud,
        SettingUnit::Qps | SettingUnit::Other => return by_engine,
    };
    form.text(Lang::En)
}

/// Whether the real component accepts a value that the engine does not support.
pub(super) fn is_valid_upstream(setting: &SettingInfo, text: &str) -> bool {
    /// Source: kubernetes.io/docs/reference/networking/virtual-ips, IPVS proxy mode.
    const IPVS: [&str; 9] = ["wrr", "lc", "wlc", "lblc", "lblcr", "dh", "sed", "nq", "mh"];
    let percent = text.strip_suffix('%').and_then(|number| number.parse::<f64>().ok());
    let is_percent = percent.is_some_and(|percent| (0.0..=100.0).contains(&percent));
    match (setting_unit(setting), setting.flag) {
        (SettingUnit::Percent, _) => {
            is_percent || text.parse::<Quantity>().is_ok_and(|value| value.value() > 0)
        }
        (SettingUnit::Threshold, _) => is_percent,
        (SettingUnit::Qps, _) => text.parse::<f64>().is_ok_and(f64::is_finite),
        (_, "evictionMaxPodGracePeriod") => {
            parse_go_integer(text).is_some_and(|seconds| seconds < 0)
        }
        (_, "ipvs-scheduler") => IPVS.contains(&text),
        (_, "service-cluster-ip-range") => text.split(',').any(|range| {
            range
                .split_once('/')
                .is_some_and(|parts| parts.0.parse::<core::net::Ipv6Addr>().is_ok())
        }),
        _ => false,
    }
}

/// Returns the maximum value that the upstream component accepts at startup.
///
/// Source: etcd-io/etcd:server/embed/config.go `Validate` (five heartbeats must fit into the election timeout);
/// kubernetes/kubernetes:pkg/kubelet/apis/config/validation, pkg/kubelet/eviction/helpers.go,
/// pkg/scheduler/apis/config/validation, cmd/kube-controller-manager/app/options/endpointslicecontroller.go.
fn upper_limit(setting: &SettingInfo) -> Option<&'static str> {
    Some(match setting.flag {
        "election-timeout" => "at most 50s",
        "heartbeat-interval" => "at most 10s",
        "crashLoopBackOff.maxContainerRestartPeriod" => "at most 5m",
        "percentageOfNodesToScore" | "InterPodAffinityArgs.hardPodAffinityWeight" => "at most 100",
        "max-endpoints-per-slice" => "at most 1000",
        "concurrent-service-endpoint-syncs" => "at most 50",
        _ if setting_unit(setting) == SettingUnit::Percent => "at most 100%",
        // These flags are 32-bit integers.
        "maxPods" | "eventRecordQPS" | "eventBurst" | "kubeAPIQPS" | "kubeAPIBurst" => INT32_LIMIT,
        flag if flag.starts_with("concurrent-") || flag == "kube-api-burst" => INT32_LIMIT,
        _ => return None,
    })
}

const INT32_LIMIT: &str = "at most 2147483647";

/// Returns the limit as an error if the converted value exceeds it.
pub(super) fn check_limit(setting: &SettingInfo, value: &str) -> Result<(), &'static str> {
    let Some(limit) = upper_limit(setting) else { return Ok(()) };
    let max = limit.trim_start_matches(AT_MOST).trim_end_matches('%');
    if parse_amount(value) > parse_amount(max) { Err(limit) } else { Ok(()) }
}

/// Parses a value as a count, or as a duration in nanoseconds.
pub(super) fn parse_amount(text: &str) -> Option<u64> {
    text.parse().ok().or_else(|| text.parse::<Span>().ok().map(Span::as_nanos))
}
