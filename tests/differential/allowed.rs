//! The allowed differences of `allowed.toml`, whose head describes the format.

use regex_lite::Regex;

use crate::Result;
use crate::compare::Difference;

struct Rule {
    what: String,
    place: Regex,
    real: Regex,
    prova: String,
    is_used: bool,
}

pub(crate) struct Allowed {
    rules: Vec<Rule>,
}

impl Allowed {
    pub(crate) fn parse(text: &str) -> Result<Allowed> {
        let file: toml::Table = text.parse().map_err(|error| format!("{error}"))?;
        let mut rules = Vec::new();
        for entry in file.get("difference").and_then(toml::Value::as_array).into_iter().flatten() {
            let what = field(entry, "what")?;
            let named = |error: String| format!("{what:?}: {error}");
            for key in ["reason", "version"] {
                if field(entry, key).map_err(named)?.is_empty() {
                    return Err(named(format!("`{key}` is empty")));
                }
            }
            let own =
                entry.get("rules").and_then(toml::Value::as_array).filter(|own| !own.is_empty());
            for rule in own.ok_or_else(|| named("`rules` is missing".to_owned()))? {
                rules.push(Rule::parse(what, rule).map_err(named)?);
            }
        }
        Ok(Allowed { rules })
    }

    /// Whether the rules for this place turn the real value into Prova's.
    pub(crate) fn allows(&mut self, difference: &Difference) -> bool {
        let [mut value, wanted] = difference.values.clone();
        let mut applied = Vec::new();
        for rule in self.rules.iter_mut().filter(|rule| rule.place.is_match(&difference.place)) {
            let rewritten = rule.real.replace_all(&value, rule.prova.as_str()).into_owned();
            if rewritten != value {
                value = rewritten;
                applied.push(rule);
            }
            if value == wanted {
                applied.into_iter().for_each(|rule| rule.is_used = true);
                return true;
            }
        }
        false
    }

    /// The rules that have allowed nothing.
    pub(crate) fn unused(&self) -> Vec<String> {
        let unused = self.rules.iter().filter(|rule| !rule.is_used);
        unused.map(|rule| format!("{} (at {})", rule.what, rule.place)).collect()
    }
}

impl Rule {
    fn parse(what: &str, rule: &toml::Value) -> Result<Rule> {
        let pattern =
            |key| Regex::new(field(rule, key)?).map_err(|error| format!("`{key}`: {error}"));
        let (place, real, prova) = (pattern("place")?, pattern("real")?, field(rule, "prova")?);
        Ok(Rule { what: what.to_owned(), place, real, prova: prova.to_owned(), is_used: false })
    }
}

fn field<'v>(table: &'v toml::Value, key: &str) -> Result<&'v str> {
    table.get(key).and_then(toml::Value::as_str).ok_or(format!("`{key}` is missing"))
}
