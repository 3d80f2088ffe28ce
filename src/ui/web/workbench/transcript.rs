//! Chooses the lines of the terminal that are stored with a run.
//!
//! Commands come before output, so that one long output does not push out what the student typed.

use prova_dashboard::page_model::Role;
use prova_ui_texts::{Key as _, Lang};

use super::terminal::style_of;
use crate::texts::WebMessage;

const BYTES_MAX: usize = 16 << 10;
/// What one command's output may take, if not everything fits.
const OUTPUT_BYTES_MAX: usize = BYTES_MAX / 4;

type Line = (Role, String);

fn size_of_line((_, text): &Line) -> usize {
    text.len() + 8
}

fn is_command((role, text): &Line) -> bool {
    *role == Role::Strong && text.starts_with("$ ")
}

/// The styles and texts of the lines to store. Of a long output, only the end is stored.
pub(super) fn stored_lines<'l>(
    lines: impl Iterator<Item = &'l Line>,
    lang: Lang,
) -> Vec<(u8, String)> {
    let lines = Vec::from_iter(lines);
    let stored = |(role, text): &Line| (style_of(*role), text.clone());
    if lines.iter().copied().map(size_of_line).sum::<usize>() <= BYTES_MAX {
        return lines.into_iter().map(stored).collect();
    }

    // Each command reserves room for the line that marks a gap in its output.
    let gap = (Role::Faint, WebMessage::OutputNotStored.text(lang).to_owned());
    let (mut blocks, mut room) = (Vec::new(), BYTES_MAX);
    for block in lines.chunk_by(|_, next| !is_command(next)).rev() {
        let (command, output) = block.split_at(usize::from(is_command(block[0])));
        let size = command.iter().copied().chain([&gap]).map(size_of_line).sum::<usize>();
        if room < size + OUTPUT_BYTES_MAX {
            break;
        }
        room -= size;
        blocks.push((command, output));
    }

    let mut reversed = Vec::new();
    for (command, output) in blocks {
        let (limit, mut used) = (room.min(OUTPUT_BYTES_MAX), 0);
        for line in output.iter().rev().copied() {
            if used + size_of_line(line) > limit {
                reversed.push(stored(&gap));
                break;
            }
            used += size_of_line(line);
            reversed.push(stored(line));
        }
        room -= used;
        reversed.extend(command.iter().copied().map(stored));
    }
    reversed.reverse();
    reversed
}
