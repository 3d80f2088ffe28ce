//! RFC 3339 timestamps, and ages as kubectl prints them.

use prova_api::printer_columns::human_seconds;
use prova_kernel::calendar;

/// Formats a UTC timestamp as a Kubernetes `Time`, or as a `MicroTime` if `micros` is given.
pub fn format(unix_seconds: i64, micros: Option<u32>) -> String {
    let fraction = micros.map(|micros| format!(".{micros:06}")).unwrap_or_default();
    calendar::format_rfc3339(unix_seconds, &fraction, 0)
}

/// Parses a time in any zone into Unix seconds and nanoseconds.
pub fn parse(rfc3339: &str) -> Option<(i64, u32)> {
    calendar::parse_rfc3339(rfc3339).map(|time| (time.unix_seconds, time.nanos))
}

/// Returns whether a timestamp has exactly six fractional digits, as required in Leases and Events.
///
/// Source: kubernetes/apimachinery:pkg/apis/meta/v1/micro_time.go `RFC3339Micro`.
pub fn has_microseconds(time: &str) -> bool {
    let fraction = time.split_once(['.', ',']).map_or("", |(_, fraction)| fraction);
    fraction.bytes().take_while(u8::is_ascii_digit).count() == 6
}

/// An age with two or three significant digits, as in the column `AGE`.
///
/// Source: kubernetes/apimachinery:pkg/util/duration/duration.go `HumanDuration`.
pub fn human_duration(seconds: i64) -> String {
    if seconds < -1 { "<invalid>".to_owned() } else { human_seconds(seconds.max(0).unsigned_abs()) }
}
