//! Parses the commands of a `kubectl` block, and compares an output with the checks under its command.

/// One command of a block, with its expected result.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct BlockCommand {
    /// The command as displayed.
    pub text: String,
    pub check: OutputCheck,
    pub line: usize,
}

/// The `# shows:`, `# fails:` and `# lacks:` lines of one command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OutputCheck {
    /// The strings that the output must contain.
    expected: Vec<String>,
    /// The strings that the output must not contain.
    absent: Vec<String>,
    must_fail: bool,
}

/// How a command's result differs from the expected one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mismatch<'c> {
    Failed,
    DidNotFail,
    Missing(&'c str),
    Unwanted(&'c str),
}

impl BlockCommand {
    /// The command without its line continuations.
    pub fn on_one_line(&self) -> String {
        self.text.split("\\\n").map(str::trim).collect::<Vec<_>>().join(" ")
    }
}

impl OutputCheck {
    /// Whether the block says nothing about the command's output.
    pub fn is_empty(&self) -> bool {
        self.expected.is_empty() && self.absent.is_empty()
    }

    pub fn find_mismatch(&self, exit_code: i32, output: &str) -> Option<Mismatch<'_>> {
        if (exit_code != 0) != self.must_fail {
            return Some(if self.must_fail { Mismatch::DidNotFail } else { Mismatch::Failed });
        }
        if let Some(text) = self.expected.iter().find(|text| !output.contains(text.as_str())) {
            return Some(Mismatch::Missing(text));
        }
        let unwanted = self.absent.iter().find(|text| output.contains(text.as_str()))?;
        Some(Mismatch::Unwanted(unwanted))
    }
}

/// Parses a block whose body begins on `first_line`. Also returns each comment that is not a valid check, with
/// its line.
pub fn parse_block_commands(
    body: &str,
    first_line: usize,
) -> (Vec<BlockCommand>, Vec<(usize, String)>) {
    let (mut commands, mut invalid) = (Vec::<BlockCommand>::new(), Vec::new());
    let mut lines = (first_line..).zip(body.lines());
    while let Some((line, text)) = lines.next() {
        let mut text = text.trim().to_owned();
        while text.ends_with('\\')
            && let Some((_, next)) = lines.next()
        {
            text = format!("{text}\n{}", next.trim_end());
        }
        if !text.starts_with('#') {
            if !text.is_empty() {
                commands.push(BlockCommand { text, line, check: OutputCheck::default() });
            }
            continue;
        }
        let (word, value) = text.split_once(':').unwrap_or_default();
        match (word, value.trim(), commands.last_mut()) {
            ("# shows" | "# fails", value, Some(command)) if !value.is_empty() => {
                command.check.expected.push(value.to_owned());
                command.check.must_fail |= word == "# fails";
            }
            ("# lacks", value, Some(command)) => command.check.absent.push(value.to_owned()),
            _ => invalid.push((line, text.clone())),
        }
    }
    (commands, invalid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_check_finds_its_mismatch() {
        for (checks, exit_code, output, expected) in [
            ("# shows: a: b", 0, "a: b", None),
            ("# shows: a\n# shows: b", 0, "a", Some(Mismatch::Missing("b"))),
            ("# shows: a", 1, "a", Some(Mismatch::Failed)),
            ("# fails: a", 1, "a", None),
            ("# fails: a", 0, "a", Some(Mismatch::DidNotFail)),
            ("# fails: a", 1, "b", Some(Mismatch::Missing("a"))),
            ("# lacks: a", 0, "b", None),
            ("# lacks: a", 0, "a", Some(Mismatch::Unwanted("a"))),
        ] {
            let (commands, _) = parse_block_commands(&format!("ls\n{checks}"), 1);
            assert_eq!(commands[0].check.find_mismatch(exit_code, output), expected, "{checks}");
        }
    }
}
