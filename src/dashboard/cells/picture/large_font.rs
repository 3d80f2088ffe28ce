//! A large font of three by five half cells, for words that must be legible in a lecture hall.

use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Belief, Fault, Node, PodLook};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Large;

use super::canvas::Canvas;
use super::machine_with_pods::Place;

/// The letters that the words are made of: five rows of three dots, from the top.
const LETTERS: &[(char, [u8; 5])] = &[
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

/// The three rows of a word; none when a letter is missing.
fn rows(word: &str) -> Option<[String; 3]> {
    let mut rows = [String::new(), String::new(), String::new()];
    for letter in word.chars() {
        let (_, dots) = LETTERS.iter().find(|(known, _)| *known == letter)?;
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

/// How a machine is, in one large word, and a sign for each of its pods.
pub(super) fn state(canvas: &mut Canvas<'_>, at: Place, node: &Node) {
    let has = |look: PodLook| node.pods.iter().any(|pod| pod.look == look);
    let (key, tint) = match (node.fault, node.belief) {
        (Some(Fault::Dead), _) if node.was_shut_down => (Large::Off, Tint::Lost),
        (Some(Fault::Dead), _) => (Large::Dead, Tint::Lost),
        (Some(Fault::Frozen), _) => (Large::Frozen, Tint::Wait),
        (Some(Fault::Cut), _) => (Large::Cut, Tint::Wait),
        (Some(Fault::KubeletFrozen | Fault::KubeletDead), _) => (Large::Silent, Tint::Wait),
        (Some(Fault::RuntimeDead | Fault::ProxyDead), _) => (Large::Broken, Tint::Wait),
        (None, Belief::Ready) if node.pressure.is_some() => (Large::Pressed, Tint::Wait),
        (None, Belief::Ready) if has(PodLook::Broken) => (Large::Fails, Tint::Wait),
        (None, Belief::Ready) if has(PodLook::Full) => (Large::Busy, Tint::Wait),
        (None, Belief::Ready) => (Large::Ready, Tint::Text),
        (None, Belief::NotReady | Belief::Unknown | Belief::Nothing | Belief::Deleted) => {
            (Large::Waits, Tint::Quiet)
        }
    };
    let word = key.text(canvas.lang);
    let long = word.chars().count() * 4 - 1;
    let start = at.x + at.wide.saturating_sub(long) / 2;
    match rows(word).filter(|_| long + 2 <= at.wide && at.high >= 6 && !canvas.ascii) {
        Some(rows) => {
            // A low machine has no row to spare between its name, the word and the pods.
            let top = at.y + if at.high >= 7 { 2 } else { 1 };
            for (row, line) in (top..).zip(&rows) {
                canvas.put(start, row, line.trim_end(), tint);
            }
        }
        None => canvas.centre(at.middle(), at.y + if at.high >= 5 { 2 } else { 1 }, word, tint),
    }
    let sign = |look: PodLook| match look {
        PodLook::Works => "●",
        PodLook::Starts(_) => "◐",
        PodLook::Full => "▲",
        PodLook::Broken => "✖",
        PodLook::Ends | PodLook::Gone => "◌",
    };
    let signs: Vec<&str> = node.pods.iter().map(|pod| sign(pod.look)).collect();
    let fit = at.wide.saturating_sub(2) / 2;
    let signs = signs[..signs.len().min(fit)].join(" ");
    canvas.centre(at.middle(), at.y + at.high.saturating_sub(2), &signs, tint);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_word_has_its_letters_and_fits_a_machine() {
        for word in Large::ALL.iter().flat_map(|key| [key.pair().tr, key.pair().en]) {
            let rows = rows(word).unwrap_or_else(|| panic!("{word}: a letter is missing"));
            assert!(rows.iter().all(|row| row.chars().count() <= 24), "{word}");
        }
        assert_eq!(rows("LI").unwrap_or_default(), ["█   ▀█▀ ", "█    █  ", "▀▀▀ ▀▀▀ "]);
    }
}
