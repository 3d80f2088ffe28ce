//! Small Python programs whose exit code follows from their environment, as in the tasks of an Indexed Job.
//!
//! Simplified: besides `import` and `print` only `exit`, and `if` with `else` on a variable: as a text, or as a
//! whole number in a sum. Of any other program nobody knows the end.
//! Source: docs.python.org/3/library/os.html `environ`, `getenv`; sys.html `exit`.

use super::command_duration_models::{Argument, value_of};
use super::interpreter::Play;
use super::script_stdout::plain;

/// Modules that every Python has.
const MODULES: [&str; 2] = ["os", "sys"];
/// How a variable is asked for: what stands before its name and behind it.
const READS: [(&str, &str); 3] =
    [("os.environ.get(", ")"), ("os.getenv(", ")"), ("os.environ[", "]")];

/// The text of a literal without escapes.
fn literal(text: &str) -> Option<&str> {
    let inner =
        ['"', '\''].into_iter().find_map(|mark| text.strip_prefix(mark)?.strip_suffix(mark));
    inner.filter(|own| !own.contains(['"', '\'', '\\']))
}

/// The code that a statement ends the program with; `Some(None)` for one that surely goes on.
fn statement(line: &str) -> Option<Option<i32>> {
    if let Some(modules) = line.strip_prefix("import ") {
        return modules.split(',').all(|own| MODULES.contains(&own.trim())).then_some(None);
    }
    let (call, argument) = line.strip_suffix(')')?.split_once('(')?;
    match call {
        "print" => literal(argument).map(|_| None),
        "exit" | "sys.exit" if argument.is_empty() => Some(Some(0)),
        "exit" | "sys.exit" => Some(Some(argument.parse::<u8>().ok()?.into())),
        _ => None,
    }
}

impl Play<'_> {
    /// The exit code of `python -c`, where it can be worked out.
    pub(super) fn python(&mut self, arguments: &[Argument]) -> Option<i32> {
        let text = value_of(arguments, "-c")?;
        let is_imported = |module: &str| {
            let imports = text.lines().filter_map(|own| own.strip_prefix("import "));
            imports.flat_map(|own| own.split(',')).any(|own| own.trim() == module)
        };
        if MODULES.iter().any(|own| text.contains(&format!("{own}.")) && !is_imported(own)) {
            return None;
        }
        let lines =
            text.lines().filter(|own| !own.trim().is_empty() && !own.trim().starts_with('#'));
        // Whether the block that the last line without indentation has opened is run.
        let mut is_run = None;
        for line in lines {
            let (is_inner, line) = (line.starts_with([' ', '\t']), line.trim());
            if is_inner && !is_run? {
                continue;
            }
            if !is_inner {
                let test = line.strip_prefix("if ").and_then(|own| own.strip_suffix(':'));
                is_run = match test {
                    Some(test) => Some(self.holds(test.trim())?),
                    None if line == "else:" => Some(!is_run?),
                    None => None,
                };
                if is_run.is_some() {
                    continue;
                }
            }
            if let Some(code) = statement(line)? {
                return Some(code);
            }
        }
        Some(0)
    }

    /// `os.getenv("A") == "b"`, `int(os.getenv("A")) % 2 == 0`.
    fn holds(&mut self, test: &str) -> Option<bool> {
        let (test, is_number) = test.strip_prefix("int(").map_or((test, false), |own| (own, true));
        let (name, rest) =
            READS.iter().find_map(|(start, end)| test.strip_prefix(start)?.split_once(end))?;
        let value = plain(self.variables.get(literal(name)?)?)?;
        if !is_number {
            let (sign, other) = rest.trim().split_at_checked(2)?;
            let is_same = literal(other.trim())? == value;
            return ["==", "!="].contains(&sign).then_some(is_same == (sign == "=="));
        }
        // In these a shell reckons as Python does: no negative numbers, no division, no chain of comparisons.
        let rest = rest.strip_prefix(')')?;
        let is_plain = rest.chars().all(|own| own.is_ascii_digit() || " %+=!<>".contains(own));
        let signs = rest.split(|own| !"=!<>".contains(own)).filter(|own| !own.is_empty());
        let number: u32 = value.parse().ok().filter(|_| is_plain && signs.count() <= 1)?;
        self.sum(&format!("{number}{rest}")).map(|own| own != 0)
    }
}
