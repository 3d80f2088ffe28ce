//! Predicts the exit codes of small Python programs from their environment, as in an Indexed Job.
//!
//! Simplified: supports only `import`, `print`, `exit`, and `if`/`else` on an environment variable used as a
//! string or integer. Any other program has an unknown exit code.
//! Source: docs.python.org/3/library/os.html `environ`, `getenv`; sys.html `exit`.

use super::command_duration_models::{Argument, option_value};
use crate::kernel::OrderedMap;

/// The environment of a program. A value is `None` if it is unknown.
type Variables = OrderedMap<String, Argument>;

const SUPPORTED_MODULES: [&str; 2] = ["os", "sys"];
/// The prefix and suffix of each expression that reads an environment variable.
const ENV_ACCESSORS: [(&str, &str); 3] =
    [("os.environ.get(", ")"), ("os.getenv(", ")"), ("os.environ[", "]")];

/// The text of a literal without escapes.
fn parse_string_literal(text: &str) -> Option<&str> {
    let inner =
        ['"', '\''].into_iter().find_map(|quote| text.strip_prefix(quote)?.strip_suffix(quote));
    inner.filter(|inner| !inner.contains(['"', '\'', '\\']))
}

/// Returns `Some(None)` if the statement does not exit, and `None` if it is unsupported.
fn statement_exit_code(line: &str) -> Option<Option<i32>> {
    if let Some(modules) = line.strip_prefix("import ") {
        return modules
            .split(',')
            .all(|module| SUPPORTED_MODULES.contains(&module.trim()))
            .then_some(None);
    }
    let (call, argument) = line.strip_suffix(')')?.split_once('(')?;
    match call {
        "print" => parse_string_literal(argument).map(|_| None),
        "exit" | "sys.exit" if argument.is_empty() => Some(Some(0)),
        "exit" | "sys.exit" => Some(Some(argument.parse::<u8>().ok()?.into())),
        _ => None,
    }
}

/// The exit code of `python -c`, if it can be determined.
pub(super) fn python_exit_code(arguments: &[Argument], variables: &Variables) -> Option<i32> {
    let text = option_value(arguments, "-c")?;
    let is_imported = |module: &str| {
        let imports = text.lines().filter_map(|line| line.strip_prefix("import "));
        imports.flat_map(|list| list.split(',')).any(|name| name.trim() == module)
    };
    if SUPPORTED_MODULES
        .iter()
        .any(|module| text.contains(&format!("{module}.")) && !is_imported(module))
    {
        return None;
    }
    let lines =
        text.lines().filter(|line| !line.trim().is_empty() && !line.trim().starts_with('#'));
    // Whether the current indented block is executed.
    let mut is_run = None;
    for line in lines {
        let (is_inner, line) = (line.starts_with([' ', '\t']), line.trim());
        if is_inner && !is_run? {
            continue;
        }
        if !is_inner {
            let test = line.strip_prefix("if ").and_then(|line| line.strip_suffix(':'));
            is_run = match test {
                Some(test) => Some(eval_condition(test.trim(), variables)?),
                None if line == "else:" => Some(!is_run?),
                None => None,
            };
            if is_run.is_some() {
                continue;
            }
        }
        if let Some(code) = statement_exit_code(line)? {
            return Some(code);
        }
    }
    Some(0)
}

/// Evaluates a Python condition such as `os.getenv("A") == "b"` or `int(os.getenv("A")) % 2 == 0`.
fn eval_condition(test: &str, variables: &Variables) -> Option<bool> {
    let (test, is_number) = test.strip_prefix("int(").map_or((test, false), |inner| (inner, true));
    let (name, rest) =
        ENV_ACCESSORS.iter().find_map(|(start, end)| test.strip_prefix(start)?.split_once(end))?;
    let value = variables.get(parse_string_literal(name)?)?.as_deref()?;
    if !is_number {
        let (op, other) = rest.trim().split_at_checked(2)?;
        let is_same = parse_string_literal(other.trim())? == value;
        return ["==", "!="].contains(&op).then_some(is_same == (op == "=="));
    }
    // Shell and Python arithmetic give the same result as long as there are no negative numbers,
    // divisions or chained comparisons.
    let rest = rest.strip_prefix(')')?;
    let is_plain = rest.chars().all(|ch| ch.is_ascii_digit() || " %+=!<>".contains(ch));
    let ops = rest.split(|ch| !"=!<>".contains(ch)).filter(|op| !op.is_empty());
    let number: u32 = value.parse().ok().filter(|_| is_plain && ops.count() <= 1)?;
    prova_shell::arithmetic::evaluate(&format!("{number}{rest}"), &mut NoVariables)
        .ok()
        .map(|value| value != 0)
}

struct NoVariables;

impl prova_shell::arithmetic::Variables for NoVariables {
    fn get(&mut self, _: &str) -> Option<String> {
        None
    }

    fn set(&mut self, _: &str, _: i64) -> Option<()> {
        None
    }
}
