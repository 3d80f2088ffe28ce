//! The interpreters of Python, JavaScript, Perl, PHP and Ruby, whose scripts are not run.
//!
//! Invariant: a part of a script decides nothing. The exit code is known only if every statement is trivial:
//! it prints literals, imports `os`, `sys` or `time`, or exits. Such a script takes no time, like `echo`.

use crate::kernel::Span;

use super::command_duration_models::{Argument, CommandModel, contains_word};

pub(super) struct Interpreter {
    names: &'static str,
    /// The options that take a script.
    options: &'static str,
    /// Whether a line break ends a statement, as a semicolon does.
    has_line_statements: bool,
    /// The trivial statements, in the notation of `outline` and separated by `|`: those that print, those
    /// that exit with their number or else with 0, and those that exit with `error_code`.
    prints: &'static str,
    exits: &'static str,
    errors: &'static str,
    error_code: i32,
    missing_file_code: i32,
}

const PYTHON: Interpreter = Interpreter {
    names: "python",
    options: "-c",
    has_line_statements: true,
    prints: "print()|print(')|print(0)",
    exits: "exit()|exit(0)|sys.exit()|sys.exit(0)|raise SystemExit(0)",
    errors: "exit(')|sys.exit(')|raise Exception(')|raise RuntimeError(')|raise ValueError(')",
    error_code: 1,
    missing_file_code: 2,
};
const INTERPRETERS: [Interpreter; 5] = [
    PYTHON,
    Interpreter {
        names: "node nodejs",
        options: "-e --eval",
        prints: "console.log(')|console.log(0)|console.error(')",
        exits: "process.exit()|process.exit(0)",
        errors: "throw new Error(')",
        missing_file_code: 1,
        ..PYTHON
    },
    Interpreter {
        names: "perl",
        options: "-e -E -le -wle",
        has_line_statements: false,
        prints: "print'|print(')|print 0",
        exits: "exit|exit 0|exit(0)",
        errors: "die|die'|die(')",
        error_code: 255,
        missing_file_code: 2,
    },
    Interpreter {
        names: "php",
        options: "-r",
        has_line_statements: false,
        prints: "echo'|echo 0",
        exits: "exit|exit(0)",
        errors: "throw new Exception(')",
        error_code: 255,
        missing_file_code: 1,
    },
    Interpreter {
        names: "ruby",
        options: "-e",
        prints: "puts'|puts(')|puts 0|print'",
        exits: "exit|exit 0|exit(0)",
        errors: "raise'|abort'|abort(')",
        missing_file_code: 1,
        ..PYTHON
    },
];

/// Whether a program, such as `/usr/bin/python3.12`, runs scripts that are not simulated.
pub fn is_interpreter(path: &str) -> bool {
    Interpreter::find(path).is_some()
}

/// Reduces a statement to its form: a number becomes `0`, and blanks remain only between two words. Also
/// returns the last number, if it is an exit code.
fn outline(statement: &str) -> (String, Option<u8>) {
    let is_word = |ch: char| ch.is_alphanumeric() || ch == '_';
    let (mut form, mut code, mut rest) = (String::new(), Some(0), statement.trim());
    while let Some(first) = rest.chars().next() {
        let length = rest.find(|ch| !is_word(ch)).unwrap_or(rest.len()).max(first.len_utf8());
        let (token, tail) = rest.split_at(length);
        if is_word(first) && form.ends_with(is_word) {
            form.push(' ');
        }
        // A leading zero makes a number octal or invalid.
        let is_number =
            token == "0" || first != '0' && token.bytes().all(|byte| byte.is_ascii_digit());
        code = if is_number { token.parse().ok() } else { code };
        form += if is_number { "0" } else { token };
        rest = tail.trim_start();
    }
    (form, code)
}

/// Replaces each string literal by `'`. Returns `None` if a literal is unclosed or may run code.
fn without_literals(script: &str) -> Option<String> {
    let (mut code, mut rest) = (String::new(), script);
    while let Some(start) = rest.find(['"', '\'']) {
        let (literal, tail) = rest[start + 1..].split_once(&rest[start..=start])?;
        let text = literal.replace("\\n", "");
        (!text.contains(['\\', '\n', '$', '@']) && !text.contains("#{")).then_some(())?;
        code.extend([&rest[..start], "'"]);
        rest = tail;
    }
    Some(code + rest)
}

impl Interpreter {
    pub(super) fn find(path: &str) -> Option<&'static Interpreter> {
        let name = path.rsplit('/').next()?;
        let name = name.trim_end_matches(|ch: char| ch.is_ascii_digit() || ch == '.');
        INTERPRETERS.iter().find(|interpreter| contains_word(interpreter.names, name))
    }

    pub(super) fn model(&self, arguments: &[Argument], has_stdin: bool) -> CommandModel {
        let is_unbuffered = |word: &&Argument| word.as_deref() == Some("-u");
        let words: Vec<_> = arguments.iter().skip_while(is_unbuffered).collect();
        match words[..] {
            [] if has_stdin => CommandModel::RunsForever,
            [] => CommandModel::Done { duration: Span::ZERO, code: Some(0) },
            [Some(option), Some(script)] if contains_word(self.options, option) => {
                self.trivial_exit_code(script).map_or(CommandModel::Unknown, |code| {
                    CommandModel::Done { duration: Span::ZERO, code: Some(code) }
                })
            }
            [Some(file), ..] if !file.starts_with('-') => {
                CommandModel::RequiresFile(file.clone(), self.missing_file_code)
            }
            [..] => CommandModel::Unknown,
        }
    }

    /// Statements after an exit must be trivial too, because a syntax error stops the whole script.
    fn trivial_exit_code(&self, script: &str) -> Option<i32> {
        let (code, is_python) = (without_literals(script)?, self.names == PYTHON.names);
        let is_indented = is_python && code.lines().any(|line| line.starts_with([' ', '\t']));
        let is_unterminated = self.names == "php" && !code.trim_end().ends_with(';');
        (!is_indented && !is_unterminated).then_some(())?;
        let (mut exit_code, mut has_sys) = (None, false);
        for statement in code.split(|ch| ch == ';' || ch == '\n' && self.has_line_statements) {
            let (form, number) = outline(statement);
            let is_in = |forms: &str, form: &str| forms.split('|').any(|known| known == form);
            if let Some(modules) = form.strip_prefix("import ").filter(|_| is_python) {
                modules.split(',').all(|name| contains_word("os sys time", name)).then_some(())?;
                has_sys |= modules.split(',').any(|name| name == "sys");
            } else if form.starts_with("sys.") && !has_sys {
                return None;
            } else if is_in(self.exits, &form) {
                exit_code.get_or_insert(number?.into());
            } else if is_in(self.errors, &form) {
                exit_code.get_or_insert(self.error_code);
            } else if !form.is_empty()
                && !is_in(self.prints, &form.replace(",'", "").replace(",0", ""))
            {
                return None;
            }
        }
        Some(exit_code.unwrap_or(0))
    }
}
