//! Checks the settings of a scenario and of `--set`.

use super::ScenarioChecker;
use crate::diagnostic::Diagnostic;
use crate::kernel::OrderedMap;
use crate::settings::{self, Conflict, EffectiveSetting, ScenarioSettings};
use crate::simulation_texts::diagnostics::{SecondaryLabel, component_flags as texts};
use crate::source::Span;

/// A unitless `systemReserved.cpu` up to this value probably means cores, not millicores.
const CORES_MAX: u32 = 32;

/// Whether the span is in the scenario file. `--set` values are checked by [`apply_set_options`].
fn is_in_scenario_file(span: Span) -> bool {
    span != Span::default()
}

/// Validates each scenario setting, then checks for conflicts between settings.
pub(super) fn check_settings(configured: &ScenarioSettings, check: &mut ScenarioChecker<'_>) {
    for (name, value) in configured {
        check_setting((&name.value, name.span), (&value.value.0, value.span), check);
    }
    let entries = settings::effective_settings(configured);
    for entry in entries.values().filter(|entry| is_in_scenario_file(entry.name.span)) {
        for name in &entry.overrides {
            let ignored = Diagnostic::warning(&texts::IGNORED_SETTING, check.location(name.span))
                .arg("name", name.value.as_str())
                .arg("other", format!("{}={}", entry.name.value, entry.value.value.0));
            check.push_diagnostic(
                ignored.also(check.location(entry.name.span), SecondaryLabel::OtherHere),
            );
        }
    }
    for Conflict { names, diagnostic } in
        settings::find_conflicts(&settings::engine_values(configured))
    {
        let explicit: Vec<&EffectiveSetting<'_>> =
            names.iter().filter_map(|name| entries.get(name)).collect();
        if let Some(first) = explicit.first()
            && explicit.iter().all(|entry| is_in_scenario_file(entry.name.span))
        {
            check.push_diagnostic(Diagnostic {
                place: check.location(first.value.span),
                ..diagnostic
            });
        }
    }
}

/// Checks the `--set` options, given with their command-line offsets, and applies the valid ones over the
/// scenario's settings.
pub(crate) fn apply_set_options(
    options: &[(usize, &str)],
    configured: &mut ScenarioSettings,
    check: &mut ScenarioChecker<'_>,
) {
    let mut spans = OrderedMap::new();
    for (start, text) in options {
        let (name, value) = settings::split_assignment(text);
        let name_span = Span::new(*start, start + name.len());
        let end = start + text.len();
        let value_span = Span::new((name_span.end + 1).min(end), end);
        check_setting((name, name_span), (value, value_span), check);
        for assignment in settings::resolve(name, value).into_iter().flatten() {
            spans.insert(assignment.setting.full_name(), value_span);
            settings::override_setting(configured, assignment);
        }
    }
    for Conflict { names, diagnostic } in
        settings::find_conflicts(&settings::engine_values(configured))
    {
        if let Some(span) = names.iter().find_map(|name| spans.get(name)) {
            check.push_diagnostic(Diagnostic { place: check.location(*span), ..diagnostic });
        }
    }
}

/// Checks a setting's name and value.
fn check_setting(
    (name, name_span): (&str, Span),
    (value, value_span): (&str, Span),
    check: &mut ScenarioChecker<'_>,
) {
    if let Err(error) = settings::resolve(name, value) {
        let span = if settings::is_known_setting(name) { value_span } else { name_span };
        return check.push_diagnostic(Diagnostic { place: check.location(span), ..error });
    }
    let is_cpu =
        settings::find(name).is_ok_and(|definition| definition.flag == "systemReserved.cpu");
    let is_small = value.parse().is_ok_and(|count: u32| (1..=CORES_MAX).contains(&count));
    if is_cpu && is_small && is_in_scenario_file(value_span) {
        let warning = Diagnostic::warning(&texts::MILLI_CPU, check.location(value_span));
        check.push_diagnostic(warning.arg("name", name).arg("found", value));
    }
}
