//! Parses a line of the command palette that Enter runs as it is typed.

use crate::api::Kind;
use crate::dashboard::default_key_bindings::Command;
use crate::ui_texts::fold_case_and_diacritics;

use super::command_palette::find_command_by_name;
use super::prompt_overlay::PromptKind;

pub(in crate::app) enum PaletteLine<'a> {
    Command(Command),
    /// The arguments of a kubectl command.
    Kubectl(&'a str),
    /// A kind of object to list, and a filter.
    Objects(Kind, &'a str),
    /// The input of another prompt, as in `goto 60s`.
    Input(PromptKind, &'a str),
}

impl PaletteLine<'_> {
    /// Returns `None` for a line that only searches the list of commands. Arguments are not checked.
    pub(in crate::app) fn parse(line: &str, has_session: bool) -> Option<PaletteLine<'_>> {
        if let Some(command) = find_command_by_name(line) {
            return Some(PaletteLine::Command(command));
        }
        let (word, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        if matches!(word, "kubectl" | "k") {
            return Some(PaletteLine::Kubectl(rest));
        }
        if matches!((word, rest), ("serve" | "sun", "stop" | "dur" | "bitir")) {
            return Some(PaletteLine::Command(Command::StopServing));
        }
        if !has_session {
            return None;
        }
        if let Ok(kind) = word.parse::<Kind>() {
            return Some(PaletteLine::Objects(kind, rest));
        }
        let kind = match fold_case_and_diacritics(word).as_str() {
            "git" | "goto" | "go" => PromptKind::Goto,
            "suzgec" | "filter" => PromptKind::Filter,
            "eylem" | "do" => PromptKind::Action,
            "tohum" | "seed" => PromptKind::Seed,
            "kaydet" | "save" => PromptKind::Save,
            "sor" | "ask" => PromptKind::Seeds,
            "ayar" | "set" => {
                let (name, value) = rest.split_once('=')?;
                let kind = PromptKind::Setting(name.trim().to_owned());
                return Some(PaletteLine::Input(kind, value.trim()));
            }
            "imle" | "mark" => PromptKind::Mark,
            // A parenthesis indicates a scenario step.
            _ if line.contains('(') => return Some(PaletteLine::Input(PromptKind::Action, line)),
            _ => return None,
        };
        (!rest.is_empty()).then_some(PaletteLine::Input(kind, rest))
    }
}
