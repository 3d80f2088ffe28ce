//! Resolves `--lesson` to a chapter or to the user's own notes.

use std::path::Path;

use crate::course::chapter::localized_chapter;
use crate::course::notes_appendix::NOTES_APPENDIX;
use crate::course::plain_notes::{NotesFile, PlainNotes};
use crate::course::ron_loader::render_load_errors;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::dashboard::own_notes::OwnNotesText;
use crate::ui_texts::escaping::shell_quote;
use crate::ui_texts::own_course::OwnCourseText;

use crate::cli::chapter_argument::{chapter_ids, find_chapter, resolve_chapter};
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::DEFAULT_SCENARIO;
use crate::cli::output::console::CliScreen;
use crate::cli::output::file_error::wrap_read_error;
use crate::cli::read_text_file::read_decoded;
use crate::cli::tui::notes_folder::{NOTES_BYTES_MAX, NOTES_LINES_MAX, is_binary, read_folder};

pub(super) enum LessonOption {
    Absent,
    /// The ID of a chapter or of the appendix.
    Chapter(String),
    Notes {
        notes: PlainNotes,
        /// A sentence for each file that was skipped or shortened.
        warnings: Vec<String>,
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
    let mut warnings = Vec::new();
    let notes = match Path::new(name).is_dir() {
        true => read_folder(name, &mut warnings, screen)?,
        false => read_file(name, &mut warnings, screen)?,
    };
    if !has_scenario {
        let command = format!("prova dashboard {DEFAULT_SCENARIO} --lesson {}", shell_quote(name));
        let text = OwnNotesText::NeedsScenario.fill(lang, &[("command", command)]);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
        return Err(CliExit::Usage);
    }
    Ok(LessonOption::Notes { notes, warnings })
}

fn read_file(
    name: &str,
    warnings: &mut Vec<String>,
    screen: &mut CliScreen,
) -> Result<PlainNotes, CliExit> {
    let lang = screen.lang;
    let decoded =
        read_decoded(name).map_err(|error| wrap_read_error(name, error).report(screen))?;
    if is_binary(&decoded.text) {
        let text = OwnNotesText::NotText.fill(lang, &[("file", name)]);
        screen.error(&format!("{}: {text}", CliMessage::Error.text(lang)));
        return Err(CliExit::Invalid);
    }

    if let Some(warning) = decoded.warning(name, lang) {
        screen.print_info(&OwnCourseText::Warning.fill(lang, &[("text", &warning)]));
        warnings.push(warning);
    }
    let title = Path::new(name).file_name().unwrap_or_default().to_string_lossy();
    let mut file = NotesFile::new(&title, decoded.text);
    if file.truncate(NOTES_BYTES_MAX, NOTES_LINES_MAX) {
        let size = file.text().len().div_ceil(1_024).to_string();
        warnings.push(OwnNotesText::Shortened.fill(lang, &[("size", size)]));
    }
    Ok(PlainNotes::from_file(file))
}
