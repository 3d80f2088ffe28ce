//! Turns a written name and value into assignments of settings, or into the reason why there are none.
//!
//! Diagnostics are made without a place; the caller knows where the words stand.

use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::{Arg, Diagnostic, Severity};
use crate::scenario::did_you_mean::nearest;
use crate::scenario::schema::Scalar;
use crate::scenario::source::Place;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::texts::diagnostics::CodeText;
use crate::texts::diagnostics::component_flags::{self as texts, SettingOrigin};
use crate::wire::setting_definition::AT_LEAST;

use super::upstream_flag_list::{self, REAL};
use super::value_conversion::{self, AT_MOST};
use super::{
    Setting, SettingError, conflicts, expected_pair, find, list_valued_flags, named, same,
    split_component,
};

/// The settings of a scenario as they are written.
pub(crate) type Written = OrderedMap<Spanned<String>, Spanned<Scalar>>;

/// How directly a value was given; of two for one setting, the more direct one counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// By being left out of a list.
    Implied,
    /// As an item of a list.
    Listed,
    /// Under a name of its own.
    Named,
}

/// A value for one setting.
#[derive(Clone, Debug)]
pub(crate) struct Assignment {
    pub(crate) setting: Setting,
    /// As it would be written under the setting's own name.
    pub(crate) value: String,
    pub(super) rank: Rank,
}

/// The assignment that counts for a setting, and where it is written.
#[derive(Clone, Debug)]
pub(crate) struct Entry<'a> {
    assignment: Assignment,
    pub(crate) name: &'a Spanned<String>,
    pub(crate) value: &'a Spanned<Scalar>,
    /// The names under which the same setting is given another value in vain.
    pub(crate) overrides: Vec<&'a Spanned<String>>,
}

impl Assignment {
    /// The full name, and the value in the engine's spelling.
    fn as_read(&self) -> (String, String) {
        (self.setting.full_name(), self.setting.as_read(&self.value))
    }
}

pub(super) fn error(code: &'static CodeText) -> Diagnostic {
    Diagnostic::error(code, Place::default())
}

pub(super) fn not_simulated(name: &str, origin: SettingOrigin, component: &str) -> Diagnostic {
    error(&texts::NOT_SIMULATED).arg("name", name).arg("what", origin).arg("component", component)
}

pub(super) fn value_not_simulated(name: &str, value: &str, kind: Arg) -> Diagnostic {
    error(&texts::VALUE_NOT_SIMULATED).arg("name", name).arg("found", value).arg("kind", kind)
}

/// What a name and its value assign.
///
/// Errors: what is wrong with either.
pub(crate) fn resolve(name: &str, value: &str) -> Result<Vec<Assignment>, Diagnostic> {
    list_valued_flags::expand(name, value).unwrap_or_else(|| Ok(vec![single(name, value)?]))
}

/// Whether a name is right, so that a refusal is about its value.
pub(crate) fn is_known(name: &str) -> bool {
    find(name).is_ok() || list_valued_flags::find(name).is_some()
}

pub(super) fn single(name: &str, value: &str) -> Result<Assignment, Diagnostic> {
    let setting = find(name).map_err(|why| match why {
        SettingError::Unknown(near) => unknown(name, near),
        SettingError::Ambiguous(all) => {
            error(&texts::AMBIGUOUS_SETTING).arg("name", name).suggest(all)
        }
    })?;
    setting.accepts(value).map_err(|expected| bad_value(&setting, (name, value), expected))?;
    Ok(Assignment { setting, value: value.to_owned(), rank: Rank::Named })
}

/// The diagnostic for a name that no setting has: a real one that is not simulated, or a mistake.
fn unknown(name: &str, near: Vec<String>) -> Diagnostic {
    let flag = split_component(name).1;
    let real = upstream_flag_list::not_simulated(name);
    if let Some(first) = real.first() {
        let alike = real.iter().filter(|it| it.origin == first.origin);
        let mut components: Vec<&str> = alike.map(|it| it.component).collect();
        components.dedup();
        let elsewhere = named(flag).into_iter().map(Setting::full_name);
        return not_simulated(flag, first.origin, &components.join(", ")).suggest(elsewhere);
    }
    let of_others =
        upstream_flag_list::not_simulated(flag).into_iter().filter(|it| same(it.name, flag));
    let of_others = of_others.filter(|it| it.origin != SettingOrigin::FeatureGate);
    let mut near = near;
    if !flag.is_empty() && list_valued_flags::is_simulated_plugin(flag) {
        near = ["enable", "disable"].map(|verb| format!("{verb}-admission-plugins")).to_vec();
    } else if near.is_empty() {
        near.extend(of_others.take(3).map(|it| format!("{}.{}", it.component, it.name)));
    }
    if near.is_empty() && flag.len() > 2 {
        near = nearest(flag, REAL.iter().map(|it| it.name).filter(|it| *it != flag));
    }
    error(&texts::UNKNOWN_SETTING).arg("name", name).suggest(near)
}

fn bad_value(setting: &Setting, (name, value): (&str, &str), expected: &'static str) -> Diagnostic {
    let words = |expected| expected_pair(expected).map_or_else(|| Arg::from(expected), Arg::Words);
    if setting.flag.ends_with("-admission-plugins")
        && let Some(refusal) = list_valued_flags::plugin_refusal(value)
    {
        return refusal;
    }
    if value_conversion::is_valid_upstream(setting, value) {
        return value_not_simulated(
            name,
            value,
            words(value_conversion::expected(setting, expected)),
        );
    }
    let refusal = if let Some(least) = expected.strip_prefix(AT_LEAST) {
        error(&texts::SMALL_SETTING).arg("least", least)
    } else if let Some(most) = expected.strip_prefix(AT_MOST) {
        error(&texts::LARGE_SETTING).arg("most", most).arg("component", setting.component)
    } else {
        error(&texts::BAD_SETTING).arg("kind", words(expected))
    };
    refusal
        .arg("name", name)
        .arg("found", value)
        .arg("default", super::printed_catalog::default(setting))
}

/// The name and the value of `--set`; a switch without a value is on, as a Go flag is.
pub(crate) fn split(text: &str) -> (&str, &str) {
    let is_switch = || find(text).is_ok_and(|it| it.is_switch() && it.flag != "cloud-provider");
    text.split_once('=').unwrap_or_else(|| (text, if is_switch() { "true" } else { "" }))
}

/// The entries that count, by the full names of their settings. Refused ones are left out.
pub(crate) fn effective(written: &Written) -> OrderedMap<String, Entry<'_>> {
    let mut all = Vec::new();
    for (name, value) in written {
        let assignments = resolve(&name.value, &value.value.0).into_iter().flatten();
        all.extend(assignments.map(|it| Entry {
            assignment: it,
            name,
            value,
            overrides: Vec::new(),
        }));
    }
    all.sort_by_key(|entry| entry.assignment.rank);
    let mut counting: OrderedMap<String, Entry<'_>> = OrderedMap::new();
    for mut entry in all {
        let (full, value) = entry.assignment.as_read();
        if let Some(earlier) = counting.remove(&full) {
            entry.overrides = earlier.overrides;
            if earlier.assignment.rank > Rank::Implied && earlier.assignment.as_read().1 != value {
                entry.overrides.push(earlier.name);
            }
        }
        counting.insert(full, entry);
    }
    counting
}

/// What the engine is given: full names, and values in its spelling.
pub(crate) fn values(written: &Written) -> OrderedMap<String, String> {
    effective(written).values().map(|entry| entry.assignment.as_read()).collect()
}

/// Puts an assignment in place of whatever the scenario says of the setting, under any of its names.
pub(crate) fn overlay(written: &mut Written, assignment: Assignment) {
    written.retain(|name, _| !find(&name.value).is_ok_and(|known| known == assignment.setting));
    let name = Spanned::bare(assignment.setting.full_name());
    written.insert(name, Spanned::bare(Scalar(assignment.value)));
}

/// Changes the settings of a plan. What is refused goes in as it is, for the engine to refuse.
pub fn assign(settings: &mut OrderedMap<String, String>, name: &str, value: &str) {
    match resolve(name, value) {
        Ok(all) => settings.extend(all.iter().map(Assignment::as_read)),
        Err(_) => settings.extend([(name.to_owned(), value.to_owned())]),
    }
}

/// Why the settings of a plan cannot be changed in this way, or why the change would have no effect.
pub fn refusal(
    settings: &OrderedMap<String, String>,
    name: &str,
    value: &str,
) -> Option<Diagnostic> {
    if let Err(refusal) = resolve(name, value) {
        return Some(refusal);
    }
    let mut changed = settings.clone();
    assign(&mut changed, name, value);
    let is_it = |conflict: &super::Conflict| {
        let is_ignored = conflict.diagnostic.code == &texts::IGNORED_SETTING;
        let is_changed =
            conflict.names.first().is_some_and(|it| changed.get(it) != settings.get(it));
        conflict.diagnostic.severity == Severity::Error || is_ignored && is_changed
    };
    conflicts(&changed).into_iter().find(is_it).map(|conflict| conflict.diagnostic)
}
