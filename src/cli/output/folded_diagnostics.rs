//! Shows the findings of a load briefly: many findings of one code are folded.

use crate::kernel::OrderedMap;
use crate::narration::shorten_messages::bounded;
use crate::scenario::diagnostic::{Diagnostic, Severity};
use crate::scenario::render_diagnostics;
use crate::scenario::source::Files;
use crate::texts::cli::Talk;
use crate::texts::diagnostics::Frame;
use crate::texts::narration::Summary;
use crate::texts::{Key as _, Lang};

/// So many warnings of one code get a line.
const LINES_MAX: usize = 3;
/// So many findings of one code are shown with their place, when the load has failed.
const BLOCKS_MAX: usize = 10;

/// A finding that is shown.
struct Shown<'d> {
    finding: &'d Diagnostic,
    /// On the last one of its code: how many more are not shown.
    hidden: Option<usize>,
}

/// The first findings of each code, in their order.
fn first_of_each(found: &[Diagnostic], most: impl Fn(Severity) -> usize) -> Vec<Shown<'_>> {
    let key = |one: &Diagnostic| (one.code.code, one.severity);
    let mut counts: OrderedMap<_, (usize, usize)> = OrderedMap::new();
    found.iter().for_each(|one| counts.entry(key(one)).or_default().1 += 1);
    let shown = found.iter().filter_map(|finding| {
        let (number, all) = counts.get_mut(&key(finding))?;
        *number += 1;
        let last = most(finding.severity).min(*all);
        let hidden = (*number == last).then_some(*all - last);
        (*number <= last).then_some(Shown { finding, hidden })
    });
    shown.collect()
}

/// One line for each warning, the last of a code with the cure. Notes change no verdict, so one line for each
/// code is enough.
pub(in crate::cli) fn lines(found: &[Diagnostic], files: &Files, lang: Lang) -> Vec<String> {
    let most = |severity: Severity| if severity == Severity::Note { 1 } else { LINES_MAX };
    let line = |Shown { finding, hidden }: Shown<'_>| {
        let text = render_diagnostics::to_text(finding, files, lang);
        let mut line = bounded(text.lines().next().unwrap_or_default());
        let Some(hidden) = hidden else { return line };
        let count = ("count", hidden.to_string());
        if finding.severity == Severity::Note {
            line.extend((hidden > 0).then(|| Talk::MoreFiles.fill(lang, &[count])));
            return line;
        }
        if hidden > 0 {
            line = Summary::MoreLikeIt.fill(lang, &[("text", line), count]);
        }
        // The renderer has made the help's arguments harmless.
        let lead = format!("= {}: ", Frame::Help.text(lang));
        let help = text.lines().last().and_then(|last| last.trim_start().strip_prefix(&lead));
        line.extend(help.map(|help| format!("; {}", bounded(help))));
        line
    };
    first_of_each(found, most).into_iter().map(line).collect()
}

/// The findings with their places, and a last line that counts all of them.
pub(in crate::cli) fn blocks(found: &[Diagnostic], files: &Files, lang: Lang) -> String {
    let mut blocks = Vec::new();
    for Shown { finding, hidden } in first_of_each(found, |_| BLOCKS_MAX) {
        blocks.push(render_diagnostics::to_text(finding, files, lang));
        if let Some(count) = hidden.filter(|count| *count > 0) {
            let args = [("count", count.to_string()), ("code", finding.code.code.to_owned())];
            blocks.push(format!("{}\n", Summary::MoreOfCode.fill(lang, &args)));
        }
    }
    blocks.extend(
        (!found.is_empty()).then(|| format!("{}\n", render_diagnostics::summary(found, lang))),
    );
    blocks.join("\n")
}
