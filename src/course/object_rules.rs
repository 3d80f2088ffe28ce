//! Rules on the learner's objects: what must stay, what may change, and what must be absent.

use serde::Deserialize;
use serde_json::Value;

use crate::lab::{Run, holds};
use crate::scenario::expect::predicate::Predicate;
use crate::texts::{Key as _, Lang};

use super::access_rules::{May, MayOnly};
use super::grading_texts::Grading;
use super::object_fields::{Fields, Path, shown};

/// A rule that a solution must meet.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[non_exhaustive]
pub struct RuleLine {
    /// Its name, among those of the checks.
    pub name: String,
    /// What must hold.
    pub that: Rule,
    /// Its sentence.
    pub note: String,
}

/// A statement about the learner's objects, compared with those of the start.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Rule {
    /// The objects still exist, and these fields are as they were; without paths, all fields.
    Same(Selection),
    /// The objects still exist, and only these fields may differ.
    Only(Selection),
    /// No object outside `kube-system` has any of these fields; without paths, there is no such object.
    Absent(Selection),
    /// Some object has the field, with this value.
    Has(Has),
    /// Every new object fits one of these patterns.
    AddsOnly(Vec<String>),
    /// Every object that was changed or deleted fits one of these patterns.
    ChangesOnly(Vec<String>),
    /// A user may do at least this.
    May(May),
    /// A user may do at most this.
    MayOnly(MayOnly),
    /// A predicate holds at the end of the plain run.
    Holds(Predicate),
    /// All of them.
    All(Vec<Rule>),
    /// At least one.
    Any(Vec<Rule>),
    /// The opposite.
    Not(Box<Rule>),
}

/// Fields of objects.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Selection {
    of: String,
    #[serde(default)]
    paths: Vec<String>,
}

/// A field with a value.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Has {
    of: String,
    #[serde(default)]
    path: String,
    #[serde(default)]
    is: Option<Value>,
    #[serde(default)]
    at_least: Option<Value>,
    #[serde(default)]
    at_most: Option<Value>,
}

/// What rules are held against.
#[derive(Debug)]
pub(super) struct Evidence {
    /// The objects of the start, or of the cluster when the incident opened.
    pub(super) before: Vec<Fields>,
    /// The learner's objects, or those of the cluster at the end.
    pub(super) after: Vec<Fields>,
    /// The plain run, at its end.
    pub(super) run: Run,
}

impl Rule {
    /// Whether it cannot hold unless a `may_only` about this user does.
    pub(super) fn bounds(&self, user: &str) -> bool {
        matches!(self, Rule::MayOnly(it) if it.user == user)
            || matches!(self, Rule::All(rules) if rules.iter().any(|it| it.bounds(user)))
    }

    /// What stands against it, as a sentence that may be empty; none if it holds.
    pub(super) fn objection(&self, evidence: &Evidence, lang: Lang) -> Option<String> {
        let Evidence { before, after, run } = evidence;
        let fits = |object: &Fields, patterns: &[String]| patterns.iter().any(|it| object.is(it));
        match self {
            Rule::Same(it) => it.changed(evidence, true, lang),
            Rule::Only(it) => it.changed(evidence, it.paths.is_empty(), lang),
            Rule::Absent(it) => it.present(after, lang),
            Rule::Has(it) => it.lacking(after, lang),
            Rule::AddsOnly(patterns) => {
                let new =
                    after.iter().find(|it| !fits(it, patterns) && namesake(it, before).is_none());
                Some(Grading::Added.fill(lang, &[("object", new?.name())]))
            }
            Rule::ChangesOnly(patterns) => {
                let mut kept = before.iter().filter(|it| !fits(it, patterns));
                kept.find_map(|old| difference(old, after, &|_| true, lang))
            }
            Rule::May(it) => it.objection(&run.seen()?.model, lang),
            Rule::MayOnly(it) => it.objection(&run.seen()?.model, lang),
            Rule::Holds(predicate) => {
                let (held, seen) = holds(predicate, run.seen()?);
                (!held).then(|| crate::narration::observed_values::sentence(&seen, lang))
            }
            Rule::All(rules) => rules.iter().find_map(|rule| rule.objection(evidence, lang)),
            Rule::Any(rules) => {
                let all: Option<Vec<String>> =
                    rules.iter().map(|it| it.objection(evidence, lang)).collect();
                Some(all?.into_iter().next().unwrap_or_default())
            }
            Rule::Not(rule) => rule.objection(evidence, lang).is_none().then(String::new),
        }
    }
}

fn namesake<'f>(object: &Fields, among: &'f [Fields]) -> Option<&'f Fields> {
    among.iter().find(|it| it.kind == object.kind && it.key == object.key)
}

/// The first field that counts and differs between an object and its namesake.
pub(super) fn difference(
    old: &Fields,
    after: &[Fields],
    counts: &dyn Fn(&Path) -> bool,
    lang: Lang,
) -> Option<String> {
    let Some(new) = namesake(old, after) else {
        return Some(Grading::Missing.fill(lang, &[("object", old.name())]));
    };
    let mut paths = old.values.keys().chain(new.values.keys());
    let path = paths.find(|path| old.values.get(*path) != new.values.get(*path) && counts(path))?;
    let value = |of: &Fields| {
        of.values.get(path).map_or_else(|| Grading::Unset.text(lang).to_owned(), Value::to_string)
    };
    let args = [
        ("object", old.name()),
        ("path", shown(path)),
        ("before", value(old)),
        ("after", value(new)),
    ];
    Some(Grading::Differs.fill(lang, &args))
}

impl Selection {
    fn names(&self, object: &Fields, field: &Path) -> bool {
        self.paths.is_empty() || self.paths.iter().any(|path| object.is_under(field, path))
    }

    /// A difference in the named fields, or else in the others.
    fn changed(&self, evidence: &Evidence, in_named: bool, lang: Lang) -> Option<String> {
        let mut chosen = evidence.before.iter().filter(|it| it.is(&self.of)).peekable();
        // A misspelt name must not make a rule that always holds.
        if chosen.peek().is_none() {
            return Some(Grading::Missing.fill(lang, &[("object", &self.of)]));
        }
        chosen.find_map(|old| {
            difference(old, &evidence.after, &|field| self.names(old, field) == in_named, lang)
        })
    }

    fn present(&self, objects: &[Fields], lang: Lang) -> Option<String> {
        let mut chosen =
            objects.iter().filter(|it| it.is(&self.of) && it.key.namespace != "kube-system");
        chosen.find_map(|object| {
            let field = object.values.keys().find(|field| self.names(object, field))?;
            let key = if self.paths.is_empty() { Grading::Added } else { Grading::Present };
            Some(key.fill(lang, &[("object", object.name()), ("path", shown(field))]))
        })
    }
}

impl Has {
    fn lacking(&self, objects: &[Fields], lang: Lang) -> Option<String> {
        let is_at_most = |low: &Value, high: &Value| {
            amount(low).zip(amount(high)).is_some_and(|(low, high)| low <= high)
        };
        let fits = |value: &Value| {
            self.is.as_ref().is_none_or(|is| is == value)
                && self.at_least.as_ref().is_none_or(|least| is_at_most(least, value))
                && self.at_most.as_ref().is_none_or(|most| is_at_most(value, most))
        };
        let has = |object: &&Fields| {
            object
                .values
                .iter()
                .any(|(field, value)| object.is_under(field, &self.path) && fits(value))
        };
        let chosen: Vec<&Fields> = objects.iter().filter(|it| it.is(&self.of)).collect();
        let (key, object) = match chosen.first() {
            Some(first) => (Grading::Lacks, first.name()),
            None => (Grading::Missing, self.of.clone()),
        };
        let args = [("object", object), ("path", self.path.clone())];
        (!chosen.iter().any(has)).then(|| key.fill(lang, &args))
    }
}

/// A number, or a quantity such as `250m` or `1Gi`.
fn amount(value: &Value) -> Option<f64> {
    const KI: f64 = 1024.0;
    const UNITS: [(&str, f64); 10] = [
        ("", 1.0),
        ("m", 1e-3),
        ("k", 1e3),
        ("M", 1e6),
        ("G", 1e9),
        ("T", 1e12),
        ("Ki", KI),
        ("Mi", KI * KI),
        ("Gi", KI * KI * KI),
        ("Ti", KI * KI * KI * KI),
    ];
    let Some(text) = value.as_str() else { return value.as_f64() };
    UNITS
        .iter()
        .find_map(|(unit, factor)| Some(text.strip_suffix(unit)?.parse::<f64>().ok()? * factor))
}
