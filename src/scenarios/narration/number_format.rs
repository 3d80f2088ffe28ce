//! Formats times and numbers for each language.

use crate::kernel::{SimTime, Span};
use crate::simulation_texts::{Lang, localize_decimal};

/// Formats a point in time: `62,500 s`.
pub fn format_timestamp(lang: Lang, at: SimTime) -> String {
    format_seconds(lang, at.as_nanos())
}

/// Formats a point in time for a sentence, where digits need not line up: `40 s`, `62,5 s`.
pub fn compact_timestamp(lang: Lang, at: SimTime) -> String {
    let text = format_timestamp(lang, at);
    format!("{} s", text.trim_end_matches(" s").trim_end_matches('0').trim_end_matches([',', '.']))
}

/// Formats a duration: `62,500 s`, `4 ms` or `250 µs`.
pub fn format_span(lang: Lang, span: Span) -> String {
    match span.as_nanos() {
        0 => "0 s".to_owned(),
        nanos if nanos < 1_000_000 => format!("{} µs", nanos / 1_000),
        nanos if nanos < 1_000_000_000 => format!("{} ms", nanos / 1_000_000),
        nanos => format_seconds(lang, nanos),
    }
}

/// Formats a per-second rate given in thousandths: `20`, `0,5`.
pub fn format_rate(lang: Lang, thousandths: u64) -> String {
    match thousandths {
        0 | 1_000.. => format_count(lang, thousandths / 1_000),
        fraction => format_tenths(lang, fraction / 100),
    }
}

/// Formats millicores as cores: `2`, `0,25`.
pub fn format_cores(lang: Lang, milli: i64) -> String {
    let text = format!("{}.{:03}", milli / 1_000, milli % 1_000);
    localize_decimal(lang, text.trim_end_matches('0').trim_end_matches('.'))
}

/// Formats a duration in coarse units: `2 h 14 min`, `14 min`, `50 s`.
pub fn approximate_duration(lang: Lang, span: Span) -> String {
    let (secs, minutes) = (span.as_secs(), span.as_secs() / 60);
    let (hour, minute) = match lang {
        Lang::Tr => ("sa", "dk"),
        Lang::En => ("h", "min"),
    };
    match (minutes / 60, minutes % 60) {
        (0, 0) => format!("{secs} s"),
        (0, minutes) => format!("{minutes} {minute}"),
        (hours, 0) => format!("{hours} {hour}"),
        (hours, minutes) => format!("{hours} {hour} {minutes} {minute}"),
    }
}

/// Formats a duration, omitting the fraction for whole seconds.
pub fn compact_duration(lang: Lang, span: Span) -> String {
    if span.as_nanos().is_multiple_of(1_000_000_000) {
        format!("{} s", span.as_secs())
    } else {
        self::format_span(lang, span)
    }
}

/// Formats a duration for a sentence: to a tenth of a second, or to a millisecond if it is short.
pub fn rounded_duration(lang: Lang, span: Span) -> String {
    match span.as_nanos() {
        1..1_000_000_000 => format_span(lang, span),
        nanos => {
            let tenths = nanos.saturating_add(50_000_000) / 100_000_000;
            let text = format!("{}.{}", tenths / 10, tenths % 10);
            format!("{} s", localize_decimal(lang, text.trim_end_matches(".0")))
        }
    }
}

fn format_seconds(lang: Lang, nanos: u64) -> String {
    let (secs, millis) = (nanos / 1_000_000_000, nanos / 1_000_000 % 1_000);
    format!("{} s", localize_decimal(lang, &format!("{secs}.{millis:03}")))
}

/// Formats the right-aligned timestamp that starts a log line.
pub fn log_prefix(lang: Lang, at: SimTime) -> String {
    format!("[{:>10}]", format_timestamp(lang, at))
}

/// Formats an integer with thousands separators: `12.345` in Turkish, `12,345` in English.
pub fn format_count(lang: Lang, number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            out.push(match lang {
                Lang::Tr => '.',
                Lang::En => ',',
            });
        }
        out.push(digit);
    }
    out
}

/// Formats parts per 100,000 as a percentage: `97,321`.
pub fn format_percent(lang: Lang, of_100_000: u64) -> String {
    let text = format!("{}.{:03}", of_100_000 / 1_000, of_100_000 % 1_000);
    localize_decimal(lang, &text)
}

/// Formats tenths as a decimal, omitting a zero fraction: `71,8`, `100`.
pub fn format_tenths(lang: Lang, tenths: u64) -> String {
    match tenths % 10 {
        0 => format_count(lang, tenths / 10),
        rest => localize_decimal(lang, &format!("{}.{rest}", tenths / 10)),
    }
}

/// Formats a value with one decimal place, or none if it is an integer.
pub fn format_number(lang: Lang, value: f64) -> String {
    if value.fract() == 0.0 {
        format!("{value:.0}")
    } else {
        localize_decimal(lang, &format!("{value:.1}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn turkish_uses_decimal_comma_and_dot_separators() {
        let at = SimTime::ZERO + Span::millis(62_500);
        assert_eq!(format_timestamp(Lang::Tr, at), "62,500 s");
        assert_eq!(format_timestamp(Lang::En, at), "62.500 s");
        assert_eq!(format_count(Lang::Tr, 1_234_567), "1.234.567");
        assert_eq!(format_count(Lang::En, 999), "999");
        assert_eq!(format_percent(Lang::Tr, 97_321), "97,321");
        assert_eq!(format_span(Lang::Tr, Span::micros(250)), "250 µs");
        assert_eq!(compact_duration(Lang::Tr, Span::secs(60)), "60 s");
        assert_eq!(format_number(Lang::Tr, 2.5), "2,5");
    }
}
