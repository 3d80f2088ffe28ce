//! Resolves `--lesson` to a chapter or to a file of the user's own notes.

use std::path::Path;

use crate::course::chapter::localized_chapter;
use crate::course::notes_appendix::NOTES_APPENDIX;
use crate::course::ron_loader::render_load_errors;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::escaping::shell_quote;

use crate::cli::chapter_argument::{chapter_ids, find_chapter, resolve_chapter};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::DEFAULT_SCENARIO;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::wrap_read_error;
use crate::cli::read_text_file::read_decoded;

/// A file with more NUL characters than this is rejected as binary. Otherwise they are shown as escape sequences.
const STRAY_NULS_MAX: usize = 2;

pub(super) enum LessonOption {
    Absent,
    /// The ID of a chapter or of the appendix.
    Chapter(String),
    Notes {
        title: String,
        text: String,
    },
}

impl LessonOption {
    /// Resolves the value of `--lesson`. If it names both a chapter and a file, the chapter takes precedence.
    ///
    /// Errors: the exit code, after reporting why the chapter or the file cannot be shown.
    pub(super) fn resolve(
        name: Option<&str>,
        has_scenario: bool,
        screen: &mut CliScreen,
    ) -> Result<Self, CliExit> {
        let Some(name) = name else { return Ok(LessonOption::Absent) };
        if name == NOTES_APPENDIX && !has_scenario {
            return Ok(LessonOption::Chapter(name.to_owned()));
        }
        let is_path = name.contains(['.', '/', '\\']) || Path::new(name).exists();
        if is_path && find_chapter(name, &chapter_ids()).is_none() {
            return read_notes(name, has_scenario, screen);
        }
        let id = resolve_chapter(name, screen)?;
        // Without a scenario, the guided path reports a chapter's errors itself.
        if has_scenario
            && let Some(loaded) = localized_chapter(&id, screen.lang)
            && loaded.value.is_none()
        {
            screen.error(&render_load_errors(&loaded, screen.lang));
            return Err(CliExit::Invalid);
        }
        Ok(LessonOption::Chapter(id))
    }

    pub(super) fn chapter(&self) -> Option<String> {
        if let LessonOption::Chapter(id) = self { Some(id.clone()) } else { None }
    }
}

fn read_notes(
    name: &str,
    has_scenario: bool,
    screen: &mut CliScreen,
) -> Result<LessonOption, CliExit> {
    let lang = screen.lang;
    let file = read_decoded(name).map_err(|error| wrap_read_error(name, error).report(screen))?;
    let mut report =
        |text: String| screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
    if file.text.matches('\0').count() > STRAY_NULS_MAX {
        report(OwnNotesText::NotText.fill(lang, &[("file", name)]));
        return Err(CliExit::Invalid);
    }
    if !has_scenario {
        let command = format!("prova dashboard {DEFAULT_SCENARIO} --lesson {}", shell_quote(name));
        report(OwnNotesText::NeedsScenario.fill(lang, &[("command", command)]));
        return Err(CliExit::Usage);
    }
    let title = Path::new(name).file_name().unwrap_or_default().to_string_lossy().into_owned();
    Ok(LessonOption::Notes { title, text: file.text })
}
