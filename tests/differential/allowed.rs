//! Parses and applies `allowed.toml`, whose header describes the format.

use regex_lite::Regex;

use crate::Result;
use crate::compare::RecordDifference;

struct RewriteRule {
    description: String,
    path: Regex,
    real: Regex,
    prova: String,
    is_used: bool,
}

pub(crate) struct AllowedDifferences {
    rules: Vec<RewriteRule>,
}

impl AllowedDifferences {
    pub(crate) fn parse(text: &str) -> Result<AllowedDifferences> {
        let file: toml::Table = text.parse().map_err(|error| format!("{error}"))?;
        let mut rules = Vec::new();
        for entry in file.get("difference").and_then(toml::Value::as_array).into_iter().flatten() {
            let description = field(entry, "what")?;
            let named = |error: String| format!("{description:?}: {error}");
            for key in ["reason", "version"] {
                if field(entry, key).map_err(named)?.is_empty() {
                    return Err(named(format!("`{key}` is empty")));
                }
            }
            let list =
                entry.get("rules").and_then(toml::Value::as_array).filter(|list| !list.is_empty());
            for rule in list.ok_or_else(|| named("`rules` is missing".to_owned()))? {
                rules.push(RewriteRule::parse(description, rule).map_err(named)?);
            }
        }
        Ok(AllowedDifferences { rules })
    }

    /// Returns whether the rules for this field path transform the real control plane's value into the value
    /// that Prova returned.
    pub(crate) fn match_and_mark_rules(&mut self, difference: &RecordDifference) -> bool {
        let [mut value, expected] = difference.values.clone();
        let mut applied = Vec::new();
        for rule in self.rules.iter_mut().filter(|rule| rule.path.is_match(&difference.path)) {
            let rewritten = rule.real.replace_all(&value, rule.prova.as_str()).into_owned();
            if rewritten != value {
                value = rewritten;
                applied.push(rule);
            }
            if value == expected {
                applied.into_iter().for_each(|rule| rule.is_used = true);
                return true;
            }
        }
        false
    }

    pub(crate) fn describe_unused_rules(&self) -> Vec<String> {
        let unused = self.rules.iter().filter(|rule| !rule.is_used);
        unused.map(|rule| format!("{} (at {})", rule.description, rule.path)).collect()
    }
}

impl RewriteRule {
    fn parse(description: &str, rule: &toml::Value) -> Result<RewriteRule> {
        let pattern =
            |key| Regex::new(field(rule, key)?).map_err(|error| format!("`{key}`: {error}"));
        let (path, real, prova) = (pattern("place")?, pattern("real")?, field(rule, "prova")?);
        Ok(RewriteRule {
            description: description.to_owned(),
            path,
            real,
            prova: prova.to_owned(),
            is_used: false,
        })
    }
}

fn field<'v>(table: &'v toml::Value, key: &str) -> Result<&'v str> {
    table.get(key).and_then(toml::Value::as_str).ok_or(format!("`{key}` is missing"))
}
