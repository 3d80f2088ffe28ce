//! Resolves a setting's name and value into assignments or a diagnostic.
//!
//! Diagnostics have no location; the caller sets it.

use crate::diagnostic::{Diagnostic, PlaceholderValue, Severity};
use crate::did_you_mean::find_similar_words;
use crate::kernel::{OrderedMap, StableSort as _};
use crate::schema::Scalar;
use crate::simulation_texts::LocalizedText;
use crate::simulation_texts::diagnostics::CodeText;
use crate::simulation_texts::diagnostics::component_flags::{self as texts, SettingOrigin};
use crate::source::SourceLocation;
use crate::syntax_tree::spanned::Spanned;
use crate::wire::setting_definition::AT_LEAST;

use super::upstream_flag_list::{self, UPSTREAM_NAMES};
use super::value_conversion::{self, AT_MOST};
use super::{
    SettingInfo, SettingLookupError, find, find_conflicts, list_valued_flags,
    localized_expected_format, names_match, settings_named, split_component,
};

pub(crate) type ScenarioSettings = OrderedMap<Spanned<String>, Spanned<Scalar>>;

static PART_OF_SETTING: CodeText = CodeText {
    help: Some(LocalizedText {
        tr: "adında bu sözcük geçen ayarları görmek için: prova settings {word}",
        en: "to list the settings that have this word in their name: prova settings {word}",
    }),
    ..texts::UNKNOWN_SETTING
};
/// The most names that are suggested for a word of a setting's name.
const MAX_SUGGESTIONS: usize = 3;

/// If a setting is assigned twice, the higher precedence wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum SettingPrecedence {
    /// The setting was reset because a list flag omitted it.
    Implied,
    /// The setting was assigned by an item in a list flag.
    Listed,
    /// Set directly by name.
    Named,
}

/// A value for one setting.
#[derive(Clone, Debug)]
pub(crate) struct Assignment {
    pub(crate) setting: SettingInfo,
    /// The value, in the form used when this setting is assigned directly.
    pub(crate) value: String,
    pub(super) rank: SettingPrecedence,
}

/// The assignment that takes effect for a setting, and where it was specified.
#[derive(Clone, Debug)]
pub(crate) struct EffectiveSetting<'a> {
    assignment: Assignment,
    pub(crate) name: &'a Spanned<String>,
    pub(crate) value: &'a Spanned<Scalar>,
    /// The names of conflicting assignments that this one overrides.
    pub(crate) overrides: Vec<&'a Spanned<String>>,
}

impl Assignment {
    /// Returns the setting's full name and its value converted for the simulation engine.
    fn to_engine_format(&self) -> (String, String) {
        (self.setting.full_name(), self.setting.as_read(&self.value))
    }
}

pub(super) fn error_without_location(code: &'static CodeText) -> Diagnostic {
    Diagnostic::error(code, SourceLocation::default())
}

pub(super) fn not_simulated_error(
    name: &str,
    origin: SettingOrigin,
    component: &str,
) -> Diagnostic {
    error_without_location(&texts::NOT_SIMULATED)
        .arg("name", name)
        .arg("what", origin)
        .arg("component", component)
}

pub(super) fn unsimulated_value_error(
    name: &str,
    value: &str,
    kind: PlaceholderValue,
) -> Diagnostic {
    error_without_location(&texts::VALUE_NOT_SIMULATED)
        .arg("name", name)
        .arg("found", value)
        .arg("kind", kind)
}

/// Resolves a name and value into assignments.
///
/// Errors: the name or the value is invalid.
pub(crate) fn resolve(name: &str, value: &str) -> Result<Vec<Assignment>, Diagnostic> {
    list_valued_flags::expand_list_flag(name, value)
        .unwrap_or_else(|| Ok(vec![resolve_single(name, value)?]))
}

/// Returns whether the setting name is recognized. If it is, any error must be caused by the value.
pub(crate) fn is_known_setting(name: &str) -> bool {
    find(name).is_ok() || list_valued_flags::find_list_flag(name).is_some()
}

pub(super) fn resolve_single(name: &str, value: &str) -> Result<Assignment, Diagnostic> {
    let setting = find(name).map_err(|cause| match cause {
        SettingLookupError::Unknown(suggestions) => unknown_setting_error(name, suggestions),
        SettingLookupError::Ambiguous(all) => {
            error_without_location(&texts::AMBIGUOUS_SETTING).arg("name", name).suggest(all)
        }
    })?;
    setting
        .accepts(value)
        .map_err(|expected| invalid_value_error(&setting, (name, value), expected))?;
    Ok(Assignment { setting, value: value.to_owned(), rank: SettingPrecedence::Named })
}

/// The diagnostic for an unknown or unsimulated setting.
fn unknown_setting_error(name: &str, suggestions: Vec<String>) -> Diagnostic {
    let flag = split_component(name).1;
    let real = upstream_flag_list::find_unsimulated(name);
    if let Some(first) = real.first() {
        let alike = real.iter().filter(|entry| entry.origin == first.origin);
        let mut components: Vec<&str> = alike.map(|entry| entry.component).collect();
        components.dedup();
        let elsewhere = settings_named(flag).into_iter().map(SettingInfo::full_name);
        return not_simulated_error(flag, first.origin, &components.join(", ")).suggest(elsewhere);
    }
    let containing = settings_with_word(flag);
    if !containing.is_empty() && settings_named(flag).is_empty() {
        let error = error_without_location(&PART_OF_SETTING).arg("name", name).arg("word", flag);
        return error.suggest(containing);
    }
    let others = upstream_flag_list::find_unsimulated(flag)
        .into_iter()
        .filter(|entry| names_match(entry.name, flag));
    let others = others.filter(|entry| entry.origin != SettingOrigin::FeatureGate);
    let mut suggestions = suggestions;
    if !flag.is_empty() && list_valued_flags::is_simulated_plugin(flag) {
        suggestions =
            ["enable", "disable"].map(|verb| format!("{verb}-admission-plugins")).to_vec();
    } else if suggestions.is_empty() {
        suggestions
            .extend(others.take(3).map(|entry| format!("{}.{}", entry.component, entry.name)));
    }
    if suggestions.is_empty() && flag.len() > 2 {
        suggestions = find_similar_words(
            flag,
            UPSTREAM_NAMES.iter().map(|entry| entry.name).filter(|entry| *entry != flag),
        );
    }
    error_without_location(&texts::UNKNOWN_SETTING).arg("name", name).suggest(suggestions)
}

/// The first settings whose names have `word` between hyphens, such as `node-monitor-grace-period` for `grace`.
fn settings_with_word(word: &str) -> Vec<String> {
    let part = format!("-{word}-");
    let mut names: Vec<String> = Vec::new();
    for setting in super::ALL.iter().filter(|setting| format!("-{}-", setting.flag).contains(&part))
    {
        let is_unique = find(setting.flag).is_ok_and(|found| found == *setting);
        names.push(if is_unique { setting.flag.to_owned() } else { setting.full_name() });
    }
    names.truncate(MAX_SUGGESTIONS);
    names
}

fn invalid_value_error(
    setting: &SettingInfo,
    (name, value): (&str, &str),
    expected: &'static str,
) -> Diagnostic {
    let describe = |expected| {
        localized_expected_format(expected)
            .map_or_else(|| PlaceholderValue::from(expected), PlaceholderValue::Words)
    };
    if setting.flag.ends_with("-admission-plugins")
        && let Some(diagnostic) = list_valued_flags::unsupported_plugin_error(value)
    {
        return diagnostic;
    }
    if value_conversion::is_valid_upstream(setting, value) {
        return unsimulated_value_error(
            name,
            value,
            describe(value_conversion::expected_format(setting, expected)),
        );
    }
    let diagnostic = if let Some(min) = expected.strip_prefix(AT_LEAST) {
        error_without_location(&texts::SMALL_SETTING).arg("least", min)
    } else if let Some(max) = expected.strip_prefix(AT_MOST) {
        error_without_location(&texts::LARGE_SETTING)
            .arg("most", max)
            .arg("component", setting.component)
    } else {
        error_without_location(&texts::BAD_SETTING).arg("kind", describe(expected))
    };
    diagnostic
        .arg("name", name)
        .arg("found", value)
        .arg("default", super::printed_catalog::display_default(setting))
}

/// Splits a `--set` argument. As in Go, a boolean flag without a value is true.
pub(crate) fn split_assignment(text: &str) -> (&str, &str) {
    let is_switch =
        || find(text).is_ok_and(|setting| setting.is_boolean() && setting.flag != "cloud-provider");
    text.split_once('=').unwrap_or_else(|| (text, if is_switch() { "true" } else { "" }))
}

/// Returns the highest-precedence assignment for each setting, keyed by full setting name. Invalid entries
/// are skipped.
pub(crate) fn effective_settings(
    configured: &ScenarioSettings,
) -> OrderedMap<String, EffectiveSetting<'_>> {
    let mut all = Vec::new();
    for (name, value) in configured {
        let assignments = resolve(&name.value, &value.value.0).into_iter().flatten();
        all.extend(assignments.map(|assignment| EffectiveSetting {
            assignment,
            name,
            value,
            overrides: Vec::new(),
        }));
    }
    all.stable_sort_by_key(|entry| entry.assignment.rank);
    let mut winners: OrderedMap<String, EffectiveSetting<'_>> = OrderedMap::new();
    for mut entry in all {
        let (full, value) = entry.assignment.to_engine_format();
        if let Some(earlier) = winners.remove(&full) {
            entry.overrides = earlier.overrides;
            if earlier.assignment.rank > SettingPrecedence::Implied
                && earlier.assignment.to_engine_format().1 != value
            {
                entry.overrides.push(earlier.name);
            }
        }
        winners.insert(full, entry);
    }
    winners
}

/// The full names and converted values to pass to the engine.
pub(crate) fn engine_values(configured: &ScenarioSettings) -> OrderedMap<String, String> {
    effective_settings(configured)
        .values()
        .map(|entry| entry.assignment.to_engine_format())
        .collect()
}

/// Overrides the scenario's value for a setting, under any of its names.
pub(crate) fn override_setting(configured: &mut ScenarioSettings, assignment: Assignment) {
    configured
        .retain(|name, _| !find(&name.value).is_ok_and(|setting| setting == assignment.setting));
    let name = Spanned::bare(assignment.setting.full_name());
    configured.insert(name, Spanned::bare(Scalar(assignment.value)));
}

/// Changes a plan's settings. Invalid input is passed through for the engine to reject.
pub fn assign_setting(settings: &mut OrderedMap<String, String>, name: &str, value: &str) {
    match resolve(name, value) {
        Ok(all) => settings.extend(all.iter().map(Assignment::to_engine_format)),
        Err(_) => settings.extend([(name.to_owned(), value.to_owned())]),
    }
}

/// Returns a diagnostic if the change is invalid or would have no effect.
pub fn check_assignment(
    settings: &OrderedMap<String, String>,
    name: &str,
    value: &str,
) -> Option<Diagnostic> {
    if let Err(diagnostic) = resolve(name, value) {
        return Some(diagnostic);
    }
    let mut changed = settings.clone();
    assign_setting(&mut changed, name, value);
    let is_blocking = |conflict: &super::Conflict| {
        let is_ignored = conflict.diagnostic.code == &texts::IGNORED_SETTING;
        let is_changed =
            conflict.names.first().is_some_and(|name| changed.get(name) != settings.get(name));
        conflict.diagnostic.severity == Severity::Error || is_ignored && is_changed
    };
    find_conflicts(&changed).into_iter().find(is_blocking).map(|conflict| conflict.diagnostic)
}
