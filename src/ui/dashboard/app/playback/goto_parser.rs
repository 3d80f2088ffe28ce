//! Parses a timeline position entered by the user. Accepts a time (`12,5s`, `2m`, `1:49`, `610`), a step number
//! (`adım 4711`), a bookmark name, or a condition (`ilk Ready=False`).

use crate::dashboard::page_model::Target;
use crate::kernel::{SimTime, Span};
use crate::narration::fact_sentence;
use crate::runner::{MarkKind, TimeMarker};
use crate::scenario::expect::predicate::Predicate;
use crate::scenario::load::parse_predicate as read_predicate;
use crate::scenario::steps::action_label;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::{Key as _, Lang, fold_case_and_diacritics};

use crate::dashboard::app::open_scenario_state::OpenScenario;

/// A position on the timeline.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::app) enum GotoTarget {
    Time(SimTime),
    Step(u64),
    /// The first time at which the predicate is true.
    First(Box<Predicate>),
    /// The last time at which the predicate is true.
    Last(Box<Predicate>),
}

/// Parses `input`. A condition without an object applies to `selected`.
///
/// Errors: a message that describes the accepted syntax.
pub(super) fn parse_goto_target(
    input: &str,
    marks: &[TimeMarker],
    selected: Option<&Target>,
    lang: Lang,
) -> Result<GotoTarget, String> {
    let input = input.trim();
    // Match bookmarks first, since a name can start with a keyword: `ilk büyüme`.
    let query = fold_case_and_diacritics(input);
    let names = |mark: &TimeMarker| {
        [mark.name.as_str(), &mark.alias, mark_name(mark, lang)].map(fold_case_and_diacritics)
    };
    let has_name = |mark: &&TimeMarker| !query.is_empty() && names(mark).contains(&query);
    let named = marks.iter().find(has_name);
    if let Some(mark) = named {
        return Ok(GotoTarget::Time(mark.at));
    }
    if let Some(step) = parse_step_number(input) {
        return Ok(GotoTarget::Step(step));
    }
    // A number without a unit means seconds, as in exercise answers.
    let time = parse_time(input).or_else(|| parse_time(&format!("{input}s")));
    if let Some(at) = time.or_else(|| parse_clock_time(input)) {
        return Ok(GotoTarget::Time(at));
    }
    if let Some((keyword, rest)) = input.split_once(char::is_whitespace) {
        match fold_case_and_diacritics(keyword).as_str() {
            "ilk" | "first" => {
                return parse_predicate(rest, selected, lang)
                    .map(|condition| GotoTarget::First(Box::new(condition)));
            }
            "son" | "last" => {
                return parse_predicate(rest, selected, lang)
                    .map(|condition| GotoTarget::Last(Box::new(condition)));
            }
            _ => {}
        }
    }
    let marks = if query.is_empty() { &[] } else { marks };
    let prefix_match =
        marks.iter().find(|mark| names(mark).iter().any(|name| name.starts_with(&query)));
    let found = prefix_match.map(|mark| GotoTarget::Time(mark.at));
    found.ok_or_else(|| DashboardText::NoPlace.fill(lang, &[("words", input)]))
}

/// Returns the name of a bookmark, or the typed command or localized action name of a step.
pub(in crate::app) fn mark_name(mark: &TimeMarker, lang: Lang) -> &str {
    match mark.kind {
        MarkKind::Step | MarkKind::Action if !mark.alias.is_empty() => &mark.alias,
        MarkKind::Step | MarkKind::Action => action_label(&mark.name, lang),
        MarkKind::Bookmark | MarkKind::Own => &mark.name,
    }
}

/// Parses `adım 4711`, `step 4711` or `#4711`.
fn parse_step_number(input: &str) -> Option<u64> {
    let rest = input.strip_prefix('#').or_else(|| {
        let (word, rest) = input.split_once(char::is_whitespace)?;
        ["adim", "step"].contains(&fold_case_and_diacritics(word).as_str()).then_some(rest)
    })?;
    parse_integer(rest.trim())
}

/// Parses an integer that may contain thousands separators.
fn parse_integer(input: &str) -> Option<u64> {
    let groups: Vec<&str> = input.split('.').collect();
    let digits = |group: &&str| !group.is_empty() && group.chars().all(|c| c.is_ascii_digit());
    let grouped = groups.iter().skip(1).all(|group| group.len() == 3);
    let is_grouped = groups.iter().all(digits) && grouped && groups[0].len() <= 3;
    let plain = groups.len() == 1 && digits(&groups[0]);
    if is_grouped || plain { groups.concat().parse().ok() } else { None }
}

/// Parses a time with units: `12,5s`, `12.5 s`, `2m`, `2m30s`, `2dk`, `300ms`, `1h`.
fn parse_time(input: &str) -> Option<SimTime> {
    let mut rest = input.trim();
    let mut nanos: u64 = 0;
    let mut has_value = false;
    while !rest.is_empty() {
        let end = rest.find(|c: char| !c.is_ascii_digit() && c != '.' && c != ',')?;
        let number: &str = &rest[..end];
        if !number.contains(|c: char| c.is_ascii_digit()) {
            return None;
        }
        let tail = rest[end..].trim_start();
        let unit_end = tail.find(|c: char| !c.is_alphabetic()).unwrap_or(tail.len());
        let unit: u64 = match fold_case_and_diacritics(&tail[..unit_end]).as_str() {
            "ns" => 1,
            "us" | "µs" => 1_000,
            "ms" => 1_000_000,
            "s" | "sn" => 1_000_000_000,
            "m" | "dk" | "min" => 60_000_000_000,
            "h" | "sa" => 3_600_000_000_000,
            _ => return None,
        };
        nanos = nanos.checked_add(parse_scaled_decimal(number, unit)?)?;
        has_value = true;
        rest = tail[unit_end..].trim_start();
    }
    has_value.then(|| SimTime::ZERO + Span::nanos(nanos))
}

/// Parses `1:49`, `1:49.5` or `2:30:00`.
fn parse_clock_time(input: &str) -> Option<SimTime> {
    let is_below_sixty = |part: &str| {
        matches!(part.split(['.', ',']).next().map(str::as_bytes), Some([b'0'..=b'5', b'0'..=b'9']))
    };
    match input.split(':').collect::<Vec<_>>()[..] {
        [minutes, seconds] if is_below_sixty(seconds) => {
            parse_time(&format!("{minutes}m{seconds}s"))
        }
        [hours, minutes, seconds] if is_below_sixty(minutes) && is_below_sixty(seconds) => {
            parse_time(&format!("{hours}h{minutes}m{seconds}s"))
        }
        _ => None,
    }
}

/// Multiplies a decimal number by `unit` without floating-point rounding.
fn parse_scaled_decimal(number: &str, unit: u64) -> Option<u64> {
    let number = number.replace(',', ".");
    let (integer, fraction) = number.split_once('.').unwrap_or((&number, ""));
    let integer: u64 = if integer.is_empty() { 0 } else { integer.parse().ok()? };
    let mut total = integer.checked_mul(unit)?;
    let mut digit_value = unit;
    for digit in fraction.chars() {
        digit_value /= 10;
        total = total.checked_add(u64::from(digit.to_digit(10)?).checked_mul(digit_value)?)?;
    }
    Some(total)
}

/// Parses shorthand or scenario syntax: `Ready=False`, `Ready=Unknown node/n2`, `NodeNotReady` (an Event's
/// reason), `ready("deployment/web", 3)`.
///
/// Errors: a message that describes the accepted syntax.
pub(in crate::app) fn parse_predicate(
    input: &str,
    selected: Option<&Target>,
    lang: Lang,
) -> Result<Predicate, String> {
    let input = input.trim();
    let plain = |word: &str| word.chars().all(|c| c.is_alphanumeric() || c == '-');
    let text = if input.contains('(') {
        input.to_owned()
    } else if let Some((kind, rest)) = input.split_once('=') {
        let (value, object) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        let object = match (object.trim(), selected.and_then(OpenScenario::target_kind_and_key)) {
            ("", Some((kind, key))) => fact_sentence::object_name(kind, key),
            ("", None) => return Err(DashboardText::NoObjectForCondition.text(lang).to_owned()),
            (object, _) => object.to_owned(),
        };
        let value = match fold_case_and_diacritics(value).as_str() {
            "true" | "dogru" => "True",
            "false" | "yanlis" => "False",
            "unknown" | "bilinmiyor" => "Unknown",
            _ => return Err(DashboardText::NoValue.text(lang).to_owned()),
        };
        format!("condition(of: \"{object}\", kind: \"{}\", is: {value})", kind.trim())
    } else if plain(input) {
        format!("event(reason: \"{input}\")")
    } else {
        return Err(DashboardText::NoPredicate.fill(lang, &[("words", input)]));
    };
    read_predicate(&text, lang)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, ObjectKey};

    fn sample_markers() -> Vec<TimeMarker> {
        let mark = |secs, name: &str| TimeMarker {
            at: SimTime::from_secs(secs),
            kind: MarkKind::Bookmark,
            alias: String::new(),
            name: name.to_owned(),
            target: crate::wire::FaultSubject::NONE,
            note: String::new(),
        };
        let step = TimeMarker { kind: MarkKind::Step, ..mark(90, "drain") };
        vec![mark(60, "çökme"), step, mark(108, "fark edildi"), mark(130, "ilk büyüme")]
    }

    fn time_target(millis: u64) -> GotoTarget {
        GotoTarget::Time(SimTime::ZERO + Span::millis(millis))
    }

    #[test]
    fn parses_times_steps_and_bookmarks() {
        let parse = |input: &str| parse_goto_target(input, &sample_markers(), None, Lang::Tr);
        for (input, expected) in [
            ("12,5s", time_target(12_500)),
            ("12.5 s", time_target(12_500)),
            ("2m30s", time_target(150_000)),
            ("1:49", time_target(109_000)),
            ("0:01,5", time_target(1_500)),
            ("2:30:00", time_target(9_000_000)),
            ("2 dk", time_target(120_000)),
            ("300ms", time_target(300)),
            ("610", time_target(610_000)),
            ("4.711", time_target(4_711)),
            ("adım 4711", GotoTarget::Step(4711)),
            ("ADIM 4.711", GotoTarget::Step(4711)),
            ("step 4711", GotoTarget::Step(4711)),
            ("#4711", GotoTarget::Step(4711)),
            ("12.5", time_target(12_500)),
            ("12,5", time_target(12_500)),
            ("cokme", time_target(60_000)),
            ("Fark", time_target(108_000)),
            ("ilk büyüme", time_target(130_000)),
            ("boşaltma", time_target(90_000)),
            ("bosal", time_target(90_000)),
            ("drain", time_target(90_000)),
        ] {
            assert_eq!(parse(input), Ok(expected), "{input}");
        }
        for invalid in [
            "",
            "yarın",
            "12x",
            "1:60",
            "1:5",
            ":30",
            "1:",
            "#",
            "adım",
            "adım x",
            "#12s",
            "99999999999999999999s",
            "son",
            "s",
            "m",
            ".",
        ] {
            assert!(parse(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn condition_defaults_to_the_selected_object() {
        let node = Target::Object(Kind::Node, ObjectKey::new("", "n2"));
        let short = parse_predicate("Ready=False", Some(&node), Lang::Tr).expect("a condition");
        let long = parse_predicate(
            "condition(of: \"node/n2\", kind: \"Ready\", is: False)",
            None,
            Lang::Tr,
        );
        assert!(format!("{short:?}").contains("False"));
        assert!(long.is_ok() && parse_predicate("Ready=False", None, Lang::Tr).is_err());
        assert!(parse_predicate("NodeNotReady", None, Lang::Tr).is_ok());
        assert!(parse_predicate("Ready=zzz node/n2", None, Lang::Tr).is_err());
        for input in ["ready(", "not(of: \"x\")", "not()", "not(\"not\")", "not(not)"] {
            assert!(parse_predicate(input, None, Lang::Tr).is_err(), "{input}");
        }
        assert!(parse_predicate("böyle bir şey", None, Lang::Tr).is_err());
    }
}
