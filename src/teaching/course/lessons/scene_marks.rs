//! Parses the options (marks) of a scene directive: its view, its stop conditions, and whether it rewinds.

use std::ops::RangeInclusive;

use super::block_commands::OutputCheck;
use super::directive_parser::{Directive, split_args};

/// The kinds of items in a picture. The dashboard's `scene_items` lists the words that describe each kind.
pub const ITEM_KINDS: &str = "pod node member message traffic route clock outage component countdown card tile plot row stage";

/// The options that follow the arguments of the `an`, `sahne` and `kubectl` directives.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SceneMarks {
    /// The view to open, such as `raft:list`. With `None`, the scenario's default view is used.
    pub view: Option<String>,
    /// The conditions that the picture must meet for playback to stop. If empty, it stops at the bookmark.
    pub shows: String,
    /// Whether the page shows an earlier time than the previous page of the same run.
    pub rewinds: bool,
    /// Overrides the scenario's random seed. Only the `{{#an}}` directive accepts this option.
    pub seed: Option<u64>,
    /// The bookmark at which the search for the frame starts, if the scene has a name of its own instead.
    /// Only the `{{#an}}` directive accepts this option.
    pub after: Option<String>,
    /// Whether a block of commands keeps the later steps of its scenario. Only the `{{#kubectl}}` directive
    /// accepts this option.
    pub keeps_script: bool,
    /// The check of each command of a block, in order. The chapter reader fills it from the block's body.
    pub checks: Vec<OutputCheck>,
    /// The line of the directive in its file.
    pub line: usize,
}

impl SceneMarks {
    /// Returns the directive's other arguments, and its marks.
    ///
    /// Errors: the text of a mark that is unknown or malformed.
    pub fn parse(directive: &Directive<'_>) -> Result<(Vec<String>, SceneMarks), String> {
        let mut marks = SceneMarks { line: directive.line, ..SceneMarks::default() };
        let mut args = Vec::new();
        for (index, arg) in split_args(directive.args).into_iter().enumerate() {
            match arg.split_once('=') {
                Some(("view", view)) => marks.view = Some(view.to_owned()),
                Some(("shows", shows)) if marks.shows.is_empty() => {
                    parse_conditions(shows)?;
                    shows.clone_into(&mut marks.shows);
                }
                Some(("seed", seed)) if directive.word == "an" => {
                    marks.seed = Some(seed.parse().map_err(|_| arg.clone())?);
                }
                Some(("after", bookmark)) if directive.word == "an" => {
                    marks.after = Some(bookmark.to_owned());
                }
                None if arg == "rewind" && (index > 1 || directive.word == "sahne") => {
                    marks.rewinds = true;
                }
                None if arg == "script" && index > 1 && directive.word == "kubectl" => {
                    marks.keeps_script = true;
                }
                // A bookmark may contain an equals sign, and is not required to be quoted.
                _ if index < 2 || index == args.len() && !arg.contains('=') => args.push(arg),
                _ => return Err(arg),
            }
        }
        Ok((args, marks))
    }
}

/// One part of a `shows` mark, such as `3 pod web running`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    count: RangeInclusive<usize>,
    /// One of [`ITEM_KINDS`].
    pub kind: String,
    /// The words that an item must have. `name>3` and `name<3` compare with the item's `name=…`.
    pub words: Vec<String>,
}

/// Parses conditions that are separated by commas. Each has the form `[no|COUNT] KIND WORD…`.
///
/// Errors: the text of the first malformed condition.
pub fn parse_conditions(shows: &str) -> Result<Vec<Condition>, String> {
    let parse = |text: &str| {
        let mut words = text.split_whitespace().map(str::to_lowercase).peekable();
        let count = words.peek().and_then(|word| word.parse().ok().or((word == "no").then_some(0)));
        let kind = words.nth(usize::from(count.is_some()))?;
        let words: Vec<String> = words.collect();
        let mut bounds = words.iter().filter_map(|word| word.split_once(['<', '>']));
        let is_valid = ITEM_KINDS.split(' ').any(|known| known == kind)
            && bounds.all(|(_, bound)| bound.parse::<u64>().is_ok());
        let count = count.map_or(1..=usize::MAX, |count| count..=count);
        is_valid.then_some(Condition { count, kind, words })
    };
    let error = |text: &str| format!("shows=\"{}\"", text.trim());
    shows.split(',').map(|text| parse(text).ok_or_else(|| error(text))).collect()
}

impl Condition {
    /// Whether the required number of `items` match. Each item is a lowercase string such as `pod web running`.
    pub fn holds(&self, items: &[String]) -> bool {
        self.count.contains(&items.iter().filter(|item| self.matches(item)).count())
    }

    fn matches(&self, item: &str) -> bool {
        let Some(rest) = item.strip_prefix(&self.kind) else { return false };
        let words = || rest.split(|ch: char| ch.is_whitespace() || ",:;()\"".contains(ch));
        self.words.iter().all(|wanted| match wanted.split_once(['<', '>']) {
            Some((name, bound)) => {
                let value = words().find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
                let pair =
                    value.and_then(|value| value.parse::<u64>().ok()).zip(bound.parse().ok());
                pair.is_some_and(
                    |(value, bound)| {
                        if wanted.contains('<') { value < bound } else { value > bound }
                    },
                )
            }
            None => words().any(|word| word == wanted),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn conditions_count_the_items_that_have_all_their_words() {
        let items = ["pod web running", "pod web starting", "traffic lost=4"].map(String::from);
        let holds = |text| parse_conditions(text).expect(text)[0].holds(&items);
        for text in ["pod", "2 pod web", "1 pod Running web", "no node", "traffic lost>3"] {
            assert!(holds(text), "{text}");
        }
        for text in ["1 pod web", "no pod", "pod run", "traffic lost<4", "traffic served<9"] {
            assert!(!holds(text), "{text}");
        }
        for text in ["", "3", "pods web", "pod,", "traffic lost>many"] {
            assert!(parse_conditions(text).is_err(), "{text}");
        }
    }
}
