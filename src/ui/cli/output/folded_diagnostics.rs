//! Formats load diagnostics compactly, collapsing repeats of the same code.

use crate::kernel::OrderedMap;
use crate::narration::shorten_messages::truncate_lines;
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::render_diagnostics;
use crate::scenario::source::SourceFiles;
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::diagnostics::DiagnosticHeading;
use crate::ui_texts::diagnostics::input::INVALID_BYTES;
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::narration::NarrationSummary;
use crate::ui_texts::{Key as _, Lang};

/// The number of warnings per code that get their own line.
const MAX_LINES_PER_CODE: usize = 3;
/// The number of diagnostics per code that are shown with their source location when loading fails.
const MAX_BLOCKS_PER_CODE: usize = 10;

struct VisibleDiagnostic<'d> {
    diagnostic: &'d Diagnostic,
    /// The number of omitted diagnostics with the same code. It is set only on the last diagnostic shown for
    /// that code.
    hidden: Option<usize>,
}

/// Keeps only the first few diagnostics for each diagnostic code, preserving their order.
fn limit_per_code(
    diagnostics: &[Diagnostic],
    max: impl Fn(Severity) -> usize,
) -> Vec<VisibleDiagnostic<'_>> {
    let key = |diagnostic: &Diagnostic| (diagnostic.code.code, diagnostic.severity);
    let mut counts: OrderedMap<_, (usize, usize)> = OrderedMap::new();
    diagnostics.iter().for_each(|diagnostic| counts.entry(key(diagnostic)).or_default().1 += 1);
    let visible = diagnostics.iter().filter_map(|diagnostic| {
        let (number, total) = counts.get_mut(&key(diagnostic))?;
        *number += 1;
        let last = max(diagnostic.severity).min(*total);
        let hidden = (*number == last).then_some(*total - last);
        (*number <= last).then_some(VisibleDiagnostic { diagnostic, hidden })
    });
    visible.collect()
}

/// Formats one line per warning, with the help text on the last of each code. Notes do not affect the
/// verdict, so they get one line per code.
pub(crate) fn format_lines(
    diagnostics: &[Diagnostic],
    files: &SourceFiles,
    lang: Lang,
) -> Vec<String> {
    let max = |severity: Severity| if severity == Severity::Note { 1 } else { MAX_LINES_PER_CODE };
    let line = |VisibleDiagnostic { diagnostic, hidden }: VisibleDiagnostic<'_>| {
        let text = render_diagnostics::render_diagnostic(diagnostic, files, lang);
        let mut line = truncate_lines(text.lines().next().unwrap_or_default());
        // Other warnings name an object or a field. This one names neither, so add its position.
        if *diagnostic.code == INVALID_BYTES
            && let Some(file) = files.get(diagnostic.place.file)
        {
            let at = file.position(diagnostic.place.span.start);
            line += &escape_unprintable(&format!(" ({}:{}:{})", file.name, at.line, at.column));
        }
        let Some(hidden) = hidden else { return line };
        let count = ("count", hidden.to_string());
        if diagnostic.severity == Severity::Note {
            line.extend((hidden > 0).then(|| CliMessage::MoreFiles.fill(lang, &[count])));
            return line;
        }
        if hidden > 0 {
            line = NarrationSummary::MoreSimilar.fill(lang, &[("text", line), count]);
        }
        // The renderer has already escaped the help's arguments.
        let prefix = format!("= {}: ", DiagnosticHeading::Help.text(lang));
        let help = text.lines().last().and_then(|last| last.trim_start().strip_prefix(&prefix));
        line.extend(help.map(|help| format!("; {}", truncate_lines(help))));
        line
    };
    limit_per_code(diagnostics, max).into_iter().map(line).collect()
}

/// Formats the diagnostics with their source locations, followed by a total.
pub(crate) fn format_blocks(diagnostics: &[Diagnostic], files: &SourceFiles, lang: Lang) -> String {
    let mut blocks = Vec::new();
    for VisibleDiagnostic { diagnostic, hidden } in
        limit_per_code(diagnostics, |_| MAX_BLOCKS_PER_CODE)
    {
        blocks.push(render_diagnostics::render_diagnostic(diagnostic, files, lang));
        if let Some(count) = hidden.filter(|count| *count > 0) {
            let args = [("count", count.to_string()), ("code", diagnostic.code.code.to_owned())];
            blocks.push(format!("{}\n", NarrationSummary::MoreOfCode.fill(lang, &args)));
        }
    }
    blocks.extend(
        (!diagnostics.is_empty())
            .then(|| format!("{}\n", render_diagnostics::summary(diagnostics, lang))),
    );
    blocks.join("\n")
}
