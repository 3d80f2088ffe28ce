//! Writes a plan as a commented scenario.

use crate::kernel::Span;
use crate::runner::MAY_MISS;
use crate::ui_texts::storm::StormScenarioText;
use crate::ui_texts::{Key as _, Lang};

use super::plan::{PropertyCheck, StormPlan};

/// Descriptive text for the scenario file, which does not affect the run.
#[derive(Clone, Debug, Default)]
pub(super) struct ScenarioAnnotations {
    pub(super) lang: Lang,
    pub(super) header: String,
    pub(super) title: String,
    pub(super) notes: String,
    /// The time of the violation.
    pub(super) bookmark: Option<Span>,
}

pub(super) fn write(plan: &StormPlan, annotations: &ScenarioAnnotations) -> String {
    let (ending, lang) = (plan.recovery_phase(), annotations.lang);
    let comment = |key: StormScenarioText| format!("// {}", key.text(lang));
    let mut fields = vec![
        format!("title: {:?},", annotations.title),
        format!("notes: {:?},", [annotations.notes.as_str(), MAY_MISS].join(" ")),
        format!("seed: {},", plan.seed),
        format!("until: \"{}\",", ending.until),
        format_block("cluster: (", cluster_lines(plan, lang), "),"),
    ];
    fields.extend(plan.setup.extra_scenario_fields().into_iter().map(|field| field + ","));
    let mut steps = Vec::new();
    for (key, section) in
        [(StormScenarioText::Storm, &plan.steps), (StormScenarioText::Healing, &ending.steps)]
    {
        let section: Vec<_> = section.iter().filter(|step| step.at <= ending.until).collect();
        steps.extend((!section.is_empty()).then(|| comment(key)));
        steps.extend(section.into_iter().map(|step| step.to_ron() + ","));
    }
    fields.extend((!steps.is_empty()).then(|| format_block("steps: [", steps, "],")));
    fields.push(format_block("expect: [", ending.checks.iter().map(format_check).collect(), "],"));
    let name = StormScenarioText::Bookmark.text(lang);
    let bookmark = |at: Span| format!("bookmarks: [(name: {name:?}, at: \"{at}\")],");
    fields.extend(annotations.bookmark.map(bookmark));
    let header: String = annotations.header.lines().map(|line| format!("// {line}\n")).collect();
    let body: String = fields.iter().map(|field| format!("    {field}\n")).collect();
    format!("{header}(\n{body})\n")
}

/// Only the first line of an entry is indented, so that YAML in it stays as it is.
fn format_block(open: &str, entries: Vec<String>, close: &str) -> String {
    let inner: String = entries.into_iter().map(|entry| format!("        {entry}\n")).collect();
    format!("{open}\n{inner}    {close}")
}

fn cluster_lines(plan: &StormPlan, lang: Lang) -> Vec<String> {
    let mut lines: Vec<String> =
        plan.setup.cluster_fields().into_iter().map(|field| field + ",").collect();
    let mut bugs: Vec<(&str, &str)> = Vec::new();
    for (name, value) in plan.bugs.iter().filter_map(|bug| bug.split_once('=')) {
        bugs.retain(|(existing, _)| *existing != name);
        bugs.push((name, value));
    }
    let mut settings = plan.setup.settings();
    if bugs.is_empty() {
        settings.extend(plan.setup.settings_without_bugs());
    }
    settings.retain(|(name, _)| bugs.iter().all(|(bug, _)| bug != name));
    if !(settings.is_empty() && bugs.is_empty()) {
        let remark = StormScenarioText::Bug.text(lang);
        lines.push("settings: {".to_owned());
        lines.extend(
            bugs.iter().map(|(name, value)| format!("    {name:?}: {value:?}, // {remark}")),
        );
        lines.extend(settings.iter().map(|(name, value)| format!("    {name:?}: {value:?},")));
        lines.push("},".to_owned());
    }
    lines
}

fn format_check(check: &PropertyCheck) -> String {
    let from = (!check.from.is_zero()).then(|| format!(", from: \"{}\"", check.from));
    let until = check.until.map(|until| format!(", until: \"{until}\""));
    format!("{}{}{}),", check.call, from.unwrap_or_default(), until.unwrap_or_default())
}
