//! Reads sizes such as `--vm-bytes 150M` as `stress` and `stress-ng` do. Neither knows Kubernetes' `150Mi`.
//!
//! Source: resurrecting-open-source-projects/stress:src/stress.c `atoll_b`;
//! ColinIanKing/stress-ng:core-parse-opts.c `stress_get_uint64_scale`, `stress_get_uint64_percent`;
//! the answers of Debian's stress 1.0.7 and stress-ng 0.15.06.

use std::ops::Range;

/// The values of `--vm-bytes` that stress-ng accepts.
const STRESS_NG_VM_BYTES: Range<u64> = 4 << 10..256 << 40;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StressSize {
    Bytes(u64),
    /// Millionths of the memory that is free on the node when the program starts.
    FreeMemoryPpm(u64),
    /// The size of a CPU cache, such as `L2`, or a value that the manifests do not give.
    Unknown,
}

impl StressSize {
    /// Returns `None` if the program exits with an error.
    pub(super) fn parse(text: &str, is_stress_ng: bool) -> Option<StressSize> {
        if !is_stress_ng {
            return parse_bytes(text, "bkmg").filter(|bytes| *bytes > 0).map(StressSize::Bytes);
        }
        if let Some(percent) = text.strip_suffix('%') {
            return parse_ppm(percent).filter(|ppm| *ppm > 0).map(StressSize::FreeMemoryPpm);
        }
        if text.starts_with(['l', 'L']) {
            return Some(StressSize::Unknown);
        }
        parse_bytes(text, "bkmgtpe").map(StressSize::Bytes)
    }

    /// Like `parse`, with the range that stress-ng allows for `--vm-bytes`.
    pub(super) fn parse_vm_bytes(text: &str, is_stress_ng: bool) -> Option<StressSize> {
        let size = StressSize::parse(text, is_stress_ng)?;
        if is_stress_ng && let StressSize::Bytes(bytes) = size {
            return STRESS_NG_VM_BYTES.contains(&bytes).then_some(size);
        }
        Some(size)
    }
}

/// Splits a text after its leading digits. As in `scanf`, spaces and a plus sign may come before them.
fn split_digits(text: &str) -> (&str, &str) {
    let text = text.trim_ascii_start();
    let text = text.strip_prefix('+').unwrap_or(text);
    text.split_at(text.find(|ch: char| !ch.is_ascii_digit()).unwrap_or(text.len()))
}

/// Reads only the leading digits and the last character, so `1.5G` is 1 GiB and `512MB` is 512 bytes.
/// Each of `units` is 1,024 times the one before it.
fn parse_bytes(text: &str, units: &str) -> Option<u64> {
    let (digits, _) = split_digits(text);
    if digits.is_empty() {
        return None;
    }

    let last = text.chars().last()?.to_ascii_lowercase();
    let power = if last.is_ascii_digit() { 0 } else { units.find(last)? };
    Some(digits.parse::<u64>().unwrap_or(u64::MAX).saturating_mul(1 << (10 * power)))
}

/// Converts the number of a percentage, such as `12.5`, to millionths.
fn parse_ppm(percent: &str) -> Option<u64> {
    let (whole, rest) = split_digits(percent);
    let decimals = rest.strip_prefix('.').unwrap_or_default();
    let decimals: String = decimals.chars().take_while(char::is_ascii_digit).take(4).collect();
    format!("{whole}{decimals:0<4}").parse().ok()
}

#[cfg(test)]
mod tests {
    use super::StressSize::{self, Bytes, FreeMemoryPpm, Unknown};

    #[test]
    fn sizes_are_read_as_the_real_programs_read_them() {
        let rows = [
            ("10M", Some(Bytes(10 << 20)), Some(Bytes(10 << 20))),
            ("+10m", Some(Bytes(10 << 20)), Some(Bytes(10 << 20))),
            ("1.5G", Some(Bytes(1 << 30)), Some(Bytes(1 << 30))),
            ("4096", Some(Bytes(4096)), Some(Bytes(4096))),
            ("4095", Some(Bytes(4095)), None),
            ("512MB", Some(Bytes(512)), None),
            ("8192MB", Some(Bytes(8192)), Some(Bytes(8192))),
            ("1T", None, Some(Bytes(1 << 40))),
            ("256T", None, None),
            ("80%", None, Some(FreeMemoryPpm(800_000))),
            ("0.5%", None, Some(FreeMemoryPpm(5_000))),
            ("LLC", None, Some(Unknown)),
        ];
        let rejected = ["150Mi", "0", "0M", "0%", "%", "x%", "-5M", "M", "", "1ğ"];
        for (text, stress, stress_ng) in
            rows.into_iter().chain(rejected.map(|text| (text, None, None)))
        {
            assert_eq!(StressSize::parse_vm_bytes(text, false), stress, "stress: {text}");
            assert_eq!(StressSize::parse_vm_bytes(text, true), stress_ng, "stress-ng: {text}");
        }
    }
}
