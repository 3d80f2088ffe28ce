//! Offers a chapter's kubectl commands one by one in the live prompt.

use std::sync::Arc;

use crate::course::lesson_steps::{CommandsStep, LessonStep};
use crate::dashboard::app::Effect;
use crate::dashboard::app::kubectl_prompt::Prompt;
use crate::dashboard::app::playback_controls::Pace;
use crate::dashboard::app::ui_state::UiState;
use crate::dashboard::cells::lesson_pages::pages;
use crate::dashboard::key_press::{Key, Press};
use crate::dashboard::lesson_card::{Paragraph, Place};
use crate::dashboard::page_model::{Role, Text};
use crate::kernel::Span;
use crate::narration::number_format;
use crate::scenario::scalar_types::Duration;
use crate::texts::Key as _;
use crate::texts::dashboard::guided_path::Path;

use super::guided_run::Phase;
use super::{KeyOutcome, LessonContext, Lessons};

/// The run goes on for so long after its written end, for commands that wait.
const EXTENSION: Span = Span::secs(1_800);
/// The pace while a command waits, and after Enter has hurried it.
const WAITING: u32 = 15;
const HURRIED: u32 = 300;

/// How far the learner is in a block of commands.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Trying {
    /// How many of its commands were run.
    done: usize,
    /// The clock plays for a command that waits.
    plays: bool,
    /// The next Enter stops that command.
    pub(super) stops: bool,
    /// How many of the paragraphs after the commands were shown.
    comments: usize,
    /// Something was typed, so Backspace on an empty line is one too many and not the way back.
    pub(super) has_typed: bool,
}

impl Lessons {
    fn commands(&self) -> Option<&CommandsStep> {
        let step = self.guide.as_ref()?.current();
        if let LessonStep::Kubectl(commands) = step { Some(commands) } else { None }
    }

    /// Whether the keys go to the prompt of a kubectl step.
    pub(super) fn is_trying(&self, ui: &UiState, kubectl: &Prompt) -> bool {
        self.commands().is_some() && kubectl.is_in_kubectl(ui)
    }

    fn suggested(&self) -> Option<&str> {
        self.commands()?.lines.get(self.guide.as_ref()?.trying.done).map(String::as_str)
    }

    pub(super) fn has_suggestion(&self) -> bool {
        self.suggested().is_some()
    }

    /// What the empty input line shows.
    pub(crate) fn placeholder(&self, ui: &UiState) -> Option<String> {
        self.commands()?;
        let line = self.suggested().unwrap_or(Path::PromptDone.text(ui.look.lang));
        Some(without_program(line).to_owned())
    }

    /// Every block has a run of its own, as in the book.
    pub(super) fn begin_trying(
        &mut self,
        ui: &mut UiState,
        kubectl: &mut Prompt,
        commands: &CommandsStep,
    ) {
        self.open_for_step(ui, &commands.moment.scenario, EXTENSION);
        let (Some(guide), Some(stage)) = (&mut self.guide, &mut ui.stage) else { return };
        // It is nobody's original, so a write needs no branch.
        stage.branches.iter_mut().for_each(|branch| branch.given = None);
        stage.is_scratch = true;
        guide.phase = Phase::Finding { plays: false };
        kubectl.open_empty(ui.opened);
        comment(ui, kubectl, &commands.before);
        kubectl.note(Role::Faint, Path::TryIt.text(ui.look.lang));
    }

    /// Shows the next paragraph about the commands' output; false if none is left.
    fn next_comment(&mut self, ui: &UiState, kubectl: &mut Prompt) -> bool {
        let shown = self.guide.as_ref().map_or(0, |guide| guide.trying.comments);
        let next = self.commands().and_then(|commands| commands.after.get(shown)).cloned();
        let (Some(text), Some(guide)) = (next, &mut self.guide) else { return false };
        guide.trying.comments += 1;
        comment(ui, kubectl, &text);
        true
    }

    /// A key in the prompt; ignored if it is the prompt's own.
    pub(super) fn press_in_trying(
        &mut self,
        cx: &mut LessonContext<'_>,
        press: Press,
    ) -> KeyOutcome {
        let (is_waiting, typed) = (cx.kubectl.is_waiting(), cx.kubectl.line());
        let suggested = self.suggested().map(str::to_owned);
        let Some(trying) = self.guide.as_mut().map(|guide| &mut guide.trying) else {
            return KeyOutcome::Ignored;
        };
        trying.has_typed |= !typed.is_empty();
        match (press.key, suggested) {
            (Key::Enter, _) if is_waiting && trying.stops => cx.kubectl.stop_kubectl(),
            (Key::Enter, _) if is_waiting => {
                trying.stops = true;
                play_at(cx.ui, HURRIED);
            }
            (Key::Enter, None) if typed.trim().is_empty() => {
                if !self.next_comment(cx.ui, cx.kubectl) {
                    self.next_step(cx);
                }
            }
            (Key::Enter, suggested) => {
                let line = if typed.trim().is_empty() { suggested.clone() } else { Some(typed) };
                let line = line.unwrap_or_default();
                let is_same = |own: &String| {
                    without_program(own)
                        .split_whitespace()
                        .eq(without_program(&line).split_whitespace())
                };
                trying.done += usize::from(suggested.as_ref().is_some_and(is_same));
                return KeyOutcome::Entered(line.trim().to_owned());
            }
            (Key::Right | Key::Tab, Some(line)) if typed.is_empty() && !is_waiting => {
                cx.kubectl.paste_in_kubectl(without_program(&line));
            }
            (Key::Backspace, _) if !trying.has_typed && !is_waiting => self.go_back(cx),
            _ => return KeyOutcome::Ignored,
        }
        KeyOutcome::Handled
    }

    /// Runs `sleep`, `cat` or `ls`. Any other line is put into the prompt, and the result is true:
    /// the caller must submit it.
    pub(crate) fn run_line(&mut self, ui: &mut UiState, kubectl: &mut Prompt, line: &str) -> bool {
        let lang = ui.look.lang;
        kubectl.take_line();
        match line.split_once(' ').unwrap_or((line, "")) {
            ("sleep", span) => {
                kubectl.echo(line);
                let span = span
                    .trim()
                    .parse::<Duration>()
                    .or_else(|_| format!("{}s", span.trim()).parse());
                let (Ok(Duration(span)), Some(stage)) = (span, &mut ui.stage) else {
                    kubectl.note(Role::Warning, Path::SleepHow.text(lang));
                    return false;
                };
                let span = span.min(stage.timeline().end().since(stage.now()));
                stage.go(stage.now() + span);
                let args = [("span", number_format::short(lang, span))];
                kubectl.note(Role::Faint, &Path::Slept.fill(lang, &args));
            }
            ("cat" | "ls", name) => {
                kubectl.echo(line);
                let all = self.guide.iter().flat_map(|guide| &guide.lesson.manifests);
                let names: Vec<&str> = all.map(|(name, _)| name.as_str()).collect();
                let listed = Path::CatHow.fill(lang, &[("names", names.join(" "))]);
                let text = self.manifest(name.trim()).unwrap_or(listed);
                kubectl.note(Role::Plain, text.trim_end());
            }
            _ => {
                kubectl.paste_in_kubectl(line);
                let follows = line.contains("logs") && line.contains(" -f");
                let never_ends = follows || line.contains(" -w") || line.contains(" --watch");
                if let Some(guide) = &mut self.guide {
                    guide.trying.stops = never_ends;
                }
                return true;
            }
        }
        false
    }

    /// The chapter's manifest of this file name.
    fn manifest(&self, name: &str) -> Option<String> {
        let shown = self.commands().map_or(usize::MAX, |commands| commands.manifests);
        self.guide.as_ref()?.lesson.manifest(name, shown).map(str::to_owned)
    }

    /// Hands kubectl the chapter's manifests that it asks the host for.
    fn provide_manifests(&self, ui: &mut UiState, kubectl: &mut Prompt) {
        while let Some(Effect::ReadManifests(name) | Effect::ReadFile(name)) = ui.effects.last() {
            let Some(text) = self.manifest(name) else { return };
            let file = (name.clone(), text.into_bytes());
            ui.effects.pop();
            kubectl.provide_files(Ok(vec![file]));
            kubectl.poll_command(ui);
        }
    }

    /// Plays the clock while a command waits, and comments after the last. True when it did either.
    pub(super) fn follow_kubectl(&mut self, ui: &mut UiState, kubectl: &mut Prompt) -> bool {
        self.provide_manifests(ui, kubectl);
        let (is_waiting, is_seeking) = (kubectl.is_waiting(), self.is_chasing(ui));
        let Some(guide) = self.guide.as_mut().filter(|_| !is_seeking) else { return false };
        let (lesson, trying) = (Arc::clone(&guide.lesson), &mut guide.trying);
        let Some(LessonStep::Kubectl(commands)) = lesson.steps.get(guide.step) else {
            return false;
        };
        let has_turned = std::mem::replace(&mut trying.plays, is_waiting) != is_waiting;
        let is_over = !is_waiting && trying.done == commands.lines.len() && trying.comments == 0;
        if has_turned && is_waiting {
            play_at(ui, WAITING);
        } else if let Some(stage) = ui.stage.as_mut().filter(|_| has_turned) {
            stage.stop();
        }
        is_over && self.next_comment(ui, kubectl) || has_turned
    }
}

/// A paragraph of the chapter among the output, broken between words.
fn comment(ui: &UiState, kubectl: &mut Prompt, text: &str) {
    if text.is_empty() {
        return;
    }
    let lead = Text::plain("▌ ");
    let paragraph = Paragraph { lead, is_code: true, ..Paragraph::of(Text::plain(text)) };
    for row in pages(&[paragraph], Place::Page, (ui.look.size.0, u16::MAX)).concat() {
        let words = row.text.letters();
        kubectl.remark(Role::Key, &format!("▌ {}", words.trim_start_matches(['▌', ' '])));
    }
}

fn play_at(ui: &mut UiState, times: u32) {
    if let Some(stage) = ui.stage.as_mut().filter(|it| it.now() < it.timeline().end()) {
        stage.pace = Pace::times(times);
        stage.play();
    }
}

/// The prompt has the word `kubectl` already.
fn without_program(line: &str) -> &str {
    let line = line.trim_start();
    line.strip_prefix("kubectl ").or_else(|| line.strip_prefix("k ")).unwrap_or(line)
}
