//! A large font of three by five half cells, for words that must be legible in a lecture hall.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{MachineFault, NodeView, PodDisplayState, ReportedStatus};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::cluster_picture::LargeStatusLabel;

use super::canvas::PictureCanvas;
use super::machine_with_pods::CellRect;

/// Each glyph is five rows of three pixels, top to bottom.
const GLYPHS: &[(char, [u8; 5])] = &[
    ('A', [0b010, 0b101, 0b111, 0b101, 0b101]),
    ('B', [0b110, 0b101, 0b110, 0b101, 0b110]),
    ('C', [0b011, 0b100, 0b100, 0b100, 0b011]),
    ('D', [0b110, 0b101, 0b101, 0b101, 0b110]),
    ('E', [0b111, 0b100, 0b110, 0b100, 0b111]),
    ('F', [0b111, 0b100, 0b110, 0b100, 0b100]),
    ('H', [0b101, 0b101, 0b111, 0b101, 0b101]),
    ('I', [0b111, 0b010, 0b010, 0b010, 0b111]),
    ('K', [0b101, 0b101, 0b110, 0b101, 0b101]),
    ('L', [0b100, 0b100, 0b100, 0b100, 0b111]),
    ('N', [0b110, 0b101, 0b101, 0b101, 0b101]),
    ('O', [0b111, 0b101, 0b101, 0b101, 0b111]),
    ('P', [0b110, 0b101, 0b110, 0b100, 0b100]),
    ('R', [0b110, 0b101, 0b110, 0b101, 0b101]),
    ('S', [0b011, 0b100, 0b010, 0b001, 0b110]),
    ('T', [0b111, 0b010, 0b010, 0b010, 0b010]),
    ('U', [0b101, 0b101, 0b101, 0b101, 0b111]),
    ('W', [0b101, 0b101, 0b111, 0b111, 0b101]),
    ('Y', [0b101, 0b101, 0b010, 0b010, 0b010]),
    ('Z', [0b111, 0b001, 0b010, 0b100, 0b111]),
    ('Ö', [0b101, 0b000, 0b111, 0b101, 0b111]),
    ('Ü', [0b101, 0b000, 0b101, 0b101, 0b111]),
];

/// Renders a word in the large font, or returns `None` if a character has no glyph.
fn render_word(word: &str) -> Option<[String; 3]> {
    let mut rows = [String::new(), String::new(), String::new()];
    for ch in word.chars() {
        let (_, dots) = GLYPHS.iter().find(|(glyph, _)| *glyph == ch)?;
        for (row, out) in rows.iter_mut().enumerate() {
            let (upper, lower) = (dots[row * 2], dots.get(row * 2 + 1).copied().unwrap_or(0));
            for column in [4, 2, 1] {
                out.push(match (upper & column > 0, lower & column > 0) {
                    (true, true) => '█',
                    (true, false) => '▀',
                    (false, true) => '▄',
                    (false, false) => ' ',
                });
            }
            out.push(' ');
        }
    }
    Some(rows)
}

/// Draws a machine's status as one large word, with an icon for each pod.
pub(super) fn draw_large_status(canvas: &mut PictureCanvas<'_>, rect: CellRect, node: &NodeView) {
    let has_pod_in = |state: PodDisplayState| node.pods.iter().any(|pod| pod.look == state);
    let (key, tint) = match (node.fault, node.belief) {
        _ if node.is_retired() => (LargeStatusLabel::Off, Tint::Quiet),
        (Some(MachineFault::Dead), _) if node.was_shut_down => (LargeStatusLabel::Off, Tint::Lost),
        (Some(MachineFault::Dead), _) => (LargeStatusLabel::Dead, Tint::Lost),
        (Some(MachineFault::Frozen), _) => (LargeStatusLabel::Frozen, Tint::Wait),
        (Some(MachineFault::Cut), _) => (LargeStatusLabel::Cut, Tint::Wait),
        (Some(MachineFault::KubeletFrozen | MachineFault::KubeletDead), _) => {
            (LargeStatusLabel::Silent, Tint::Wait)
        }
        (
            Some(MachineFault::RuntimeDead | MachineFault::RuntimeFrozen | MachineFault::ProxyDead),
            _,
        ) => (LargeStatusLabel::Broken, Tint::Wait),
        (None, ReportedStatus::Ready) if node.pressure.is_some() => {
            (LargeStatusLabel::Pressed, Tint::Wait)
        }
        (None, ReportedStatus::Ready) if has_pod_in(PodDisplayState::Broken) => {
            (LargeStatusLabel::Fails, Tint::Wait)
        }
        (None, ReportedStatus::Ready) if has_pod_in(PodDisplayState::Full) => {
            (LargeStatusLabel::Busy, Tint::Wait)
        }
        (None, ReportedStatus::Ready) => (LargeStatusLabel::Ready, Tint::Text),
        (
            None,
            ReportedStatus::NotReady
            | ReportedStatus::Unknown
            | ReportedStatus::Nothing
            | ReportedStatus::Deleted,
        ) => (LargeStatusLabel::Waits, Tint::Quiet),
    };
    let word = key.text(canvas.lang);
    let word_width = word.chars().count() * 4 - 1;
    let start = rect.x + rect.width.saturating_sub(word_width) / 2;
    match render_word(word)
        .filter(|_| word_width + 2 <= rect.width && rect.height >= 6 && !canvas.ascii)
    {
        Some(rows) => {
            // A short box has no space for blank rows between the name, the status and the pods.
            let top = rect.y + if rect.height >= 7 { 2 } else { 1 };
            for (row, line) in (top..).zip(&rows) {
                canvas.draw_text(start, row, line.trim_end(), tint);
            }
        }
        None => canvas.draw_centered(
            rect.center_column(),
            rect.y + if rect.height >= 5 { 2 } else { 1 },
            word,
            tint,
        ),
    }
    let sign = |state: PodDisplayState| match state {
        PodDisplayState::Works => "●",
        PodDisplayState::Starts(_) => "◐",
        PodDisplayState::Full => "▲",
        PodDisplayState::Broken => "✖",
        PodDisplayState::Ends | PodDisplayState::Gone => "◌",
    };
    let signs: Vec<&str> = node.pods.iter().map(|pod| sign(pod.look)).collect();
    let fit = rect.width.saturating_sub(2) / 2;
    let signs = signs[..signs.len().min(fit)].join(" ");
    canvas.draw_centered(
        rect.center_column(),
        rect.y + rect.height.saturating_sub(2),
        &signs,
        tint,
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_labels_render_in_large_font_within_24_columns() {
        for word in LargeStatusLabel::ALL.iter().flat_map(|key| [key.pair().tr, key.pair().en]) {
            let rows = render_word(word).unwrap_or_else(|| panic!("{word}: a glyph is missing"));
            assert!(rows.iter().all(|row| row.chars().count() <= 24), "{word}");
        }
        assert_eq!(render_word("LI").unwrap_or_default(), ["█   ▀█▀ ", "█    █  ", "▀▀▀ ▀▀▀ "]);
    }
}
