//! The option parser, in the style of `getopt_long`.

use core::time::Duration;

use super::{Context, Stop, failure};

/// A parsed command line. An option with several names is looked up by its first name in the `spec`.
#[derive(Clone, Default)]
pub(crate) struct Options {
    given: Vec<(&'static str, String)>,
    pub(crate) operands: Vec<String>,
}

impl Options {
    /// Parses `args` according to `spec`, which lists options such as `q|quiet n|lines|#= color?`. `=` marks
    /// a required value, `?` an optional attached value, and `#` accepts the form `-NUMBER`. Any other option
    /// is reported as not simulated.
    pub(crate) fn parse(cx: &Context, args: &[String], spec: &'static str) -> Result<Self, Stop> {
        let find = |name: &str| {
            spec.split_ascii_whitespace().find_map(|entry| {
                let mut names = entry.trim_end_matches(['=', '?']).split('|');
                let key = names.clone().next()?;
                names
                    .any(|known| known == name)
                    .then(|| (key, entry.ends_with('='), entry.ends_with(['=', '?'])))
            })
        };
        let mut options = Self::default();
        let mut words = args.iter().map(String::as_str);
        while let Some(word) = words.next() {
            let missing = || failure(format!("option requires an argument: {word}"));
            if word == "--" {
                options.operands.extend(words.by_ref().map(str::to_owned));
            } else if let Some(long) = word.strip_prefix("--") {
                let (name, attached) =
                    long.split_once('=').map_or((long, None), |(name, value)| (name, Some(value)));
                let (key, needs_value, _) = find(name)
                    .filter(|(_, _, takes_value)| {
                        name.len() > 1 && (*takes_value || attached.is_none())
                    })
                    .ok_or_else(|| cx.unsupported(word))?;
                let value = attached.or_else(|| if needs_value { words.next() } else { Some("") });
                options.given.push((key, value.ok_or_else(missing)?.to_owned()));
            } else if word.len() < 2 || !word.starts_with('-') {
                options.operands.push(word.to_owned());
            } else {
                let mut rest = &word[1..];
                while let Some(ch) = rest.chars().next() {
                    if let Some((key, ..)) = find("#").filter(|_| ch.is_ascii_digit()) {
                        let after = rest.trim_start_matches(|ch: char| ch.is_ascii_digit());
                        options.given.push((key, rest[..rest.len() - after.len()].to_owned()));
                        rest = after;
                        continue;
                    }
                    let name;
                    (name, rest) = rest.split_at(ch.len_utf8());
                    let (key, needs_value, takes_value) =
                        find(name).ok_or_else(|| cx.unsupported(format!("-{name}")))?;
                    let mut value = if takes_value { std::mem::take(&mut rest) } else { "" };
                    if needs_value && value.is_empty() {
                        value = words.next().ok_or_else(missing)?;
                    }
                    options.given.push((key, value.to_owned()));
                }
            }
        }
        Ok(options)
    }

    pub(crate) fn has(&self, key: &str) -> bool {
        self.value(key).is_some()
    }

    pub(crate) fn values(&self, key: &str) -> Vec<&str> {
        self.given
            .iter()
            .filter(|(name, _)| *name == key)
            .map(|(_, value)| value.as_str())
            .collect()
    }

    /// All options and their values, in the order of the command line.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.given.iter().map(|(name, value)| (*name, value.as_str()))
    }

    /// The last value of an option.
    pub(crate) fn value(&self, key: &str) -> Option<&str> {
        self.given.iter().rfind(|(name, _)| *name == key).map(|(_, value)| value.as_str())
    }

    /// Parses an option's value as a count, ignoring its sign. The value may end in `k`, `m` or `g`.
    pub(crate) fn count(&self, key: &str) -> Result<Option<u64>, Stop> {
        let Some(text) = self.value(key) else { return Ok(None) };
        let lower = text.strip_prefix('-').unwrap_or(text).to_ascii_lowercase();
        let count =
            [("", 0), ("k", 10), ("m", 20), ("g", 30)].iter().find_map(|(suffix, shift)| {
                lower.strip_suffix(suffix)?.parse::<u64>().ok()?.checked_mul(1 << shift)
            });
        count.map(Some).ok_or_else(|| failure(format!("invalid number '{text}'")))
    }

    /// Parses an option's value as seconds and returns nanoseconds. Returns `None` if it is absent or zero.
    pub(crate) fn nanos(&self, key: &str) -> Result<Option<u64>, Stop> {
        let Some(text) = self.value(key) else { return Ok(None) };
        let duration =
            text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
        let nanos = duration.ok_or_else(|| failure(format!("invalid number '{text}'")))?.as_nanos();
        Ok(u64::try_from(nanos).ok().filter(|nanos| *nanos > 0))
    }

    /// Returns the operands, or fails if there are none.
    pub(crate) fn required(&self) -> Result<&[String], Stop> {
        if self.operands.is_empty() { Err(failure("missing operand")) } else { Ok(&self.operands) }
    }

    /// Removes the first operand.
    pub(crate) fn shift(&mut self) -> Result<String, Stop> {
        self.required()?;
        Ok(self.operands.remove(0))
    }
}
