//! Checks the settings of a scenario and of `--set`.

use super::Check;
use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::settings::{self, Conflict, Entry, Written};
use crate::scenario::source::Span;
use crate::texts::diagnostics::{SecondaryLabel, component_flags as texts};

/// A bare `systemReserved.cpu` up to this number is more likely meant as cores than as thousandths.
const CORES_MAX: u32 = 32;

/// Whether something stands in the scenario's text; what `--set` gave is checked by [`set_options`].
fn is_in_text(span: Span) -> bool {
    span != Span::default()
}

/// Checks the settings of a scenario, one by one and together.
pub(super) fn settings(written: &Written, check: &mut Check<'_>) {
    for (name, value) in written {
        setting((&name.value, name.span), (&value.value.0, value.span), check);
    }
    let entries = settings::effective(written);
    for entry in entries.values().filter(|entry| is_in_text(entry.name.span)) {
        for name in &entry.overrides {
            let ignored = Diagnostic::warning(&texts::IGNORED_SETTING, check.place(name.span))
                .arg("name", name.value.as_str())
                .arg("other", format!("{}={}", entry.name.value, entry.value.value.0));
            check.push(ignored.also(check.place(entry.name.span), SecondaryLabel::OtherHere));
        }
    }
    for Conflict { names, diagnostic } in settings::conflicts(&settings::values(written)) {
        let given: Vec<&Entry<'_>> = names.iter().filter_map(|name| entries.get(name)).collect();
        if let Some(first) = given.first()
            && given.iter().all(|entry| is_in_text(entry.name.span))
        {
            check.push(Diagnostic { place: check.place(first.value.span), ..diagnostic });
        }
    }
}

/// Checks the `--set` options, each with its offset in the command line, and puts the good ones in place of
/// what the scenario says.
pub(crate) fn set_options(options: &[(usize, &str)], written: &mut Written, check: &mut Check<'_>) {
    let mut places = OrderedMap::new();
    for (start, text) in options {
        let (name, value) = settings::split(text);
        let name_span = Span::new(*start, start + name.len());
        let end = start + text.len();
        let value_span = Span::new((name_span.end + 1).min(end), end);
        setting((name, name_span), (value, value_span), check);
        for assignment in settings::resolve(name, value).into_iter().flatten() {
            places.insert(assignment.setting.full_name(), value_span);
            settings::overlay(written, assignment);
        }
    }
    for Conflict { names, diagnostic } in settings::conflicts(&settings::values(written)) {
        if let Some(span) = names.iter().find_map(|name| places.get(name)) {
            check.push(Diagnostic { place: check.place(*span), ..diagnostic });
        }
    }
}

/// One setting: its name must be known, its value of the right kind.
fn setting(
    (name, name_span): (&str, Span),
    (value, value_span): (&str, Span),
    check: &mut Check<'_>,
) {
    if let Err(refusal) = settings::resolve(name, value) {
        let span = if settings::is_known(name) { value_span } else { name_span };
        return check.push(Diagnostic { place: check.place(span), ..refusal });
    }
    let is_cpu = settings::find(name).is_ok_and(|known| known.flag == "systemReserved.cpu");
    let is_small = value.parse().is_ok_and(|count: u32| (1..=CORES_MAX).contains(&count));
    if is_cpu && is_small && is_in_text(value_span) {
        let warning = Diagnostic::warning(&texts::MILLI_CPU, check.place(value_span));
        check.push(warning.arg("name", name).arg("found", value));
    }
}
