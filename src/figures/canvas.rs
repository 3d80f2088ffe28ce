//! Writes the SVG of a figure. Colours, fonts and animations are classes of `book/theme/figures.css`.

use std::fmt::Write as _;

use crate::dashboard::picture::ElementState;
use crate::texts::Lang;
pub(super) use crate::texts::escaping::escape_xml as escape;

use super::fault_controls::Break;
use super::player::View;
use super::text_fit::{LINE, shortened, width, wrapped};

/// The widths of the two layouts \[px\].
const WIDE: i32 = 680;
const NARROW: i32 = 330;

pub(super) type Point = (i32, i32);

/// A count as a number of pixels or rows.
pub(super) fn int(count: impl TryInto<i32>) -> i32 {
    count.try_into().unwrap_or(i32::MAX).min(100_000)
}

/// The share `part / whole` of `length`.
pub(super) fn share(length: i32, part: u64, whole: u64) -> i32 {
    let length = u128::from(length.unsigned_abs());
    int(length * u128::from(part.min(whole)) / u128::from(whole.max(1)))
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Rect {
    pub(super) x: i32,
    pub(super) y: i32,
    pub(super) w: i32,
    pub(super) h: i32,
}

impl Rect {
    pub(super) const fn new(x: i32, y: i32, w: i32, h: i32) -> Rect {
        Rect { x, y, w, h }
    }

    pub(super) const fn middle(self) -> i32 {
        self.x + self.w / 2
    }

    pub(super) const fn right(self) -> i32 {
        self.x + self.w
    }

    pub(super) const fn bottom(self) -> i32 {
        self.y + self.h
    }

    /// The same columns at another height.
    pub(super) const fn row(self, y: i32, h: i32) -> Rect {
        Rect { y, h, ..self }
    }

    /// Narrower by `by` on both sides.
    pub(super) const fn inset(self, by: i32) -> Rect {
        Rect { x: self.x + by, w: self.w - 2 * by, ..self }
    }

    /// Equal columns with a gap between them.
    pub(super) fn columns(self, count: usize, gap: i32) -> impl Iterator<Item = Rect> {
        let w = (self.w + gap) / int(count).max(1) - gap;
        (0..int(count)).map(move |place| Rect { x: self.x + place * (w + gap), w, ..self })
    }
}

/// What a colour means. Each tone also has a sign and a kind of line, so colour is never alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Well,
    Coming,
    Warning,
    Lost,
    Off,
}

impl Tone {
    pub(super) const fn of(state: ElementState) -> Tone {
        match state {
            ElementState::Well => Tone::Well,
            ElementState::Idle => Tone::Off,
            ElementState::Starting => Tone::Coming,
            ElementState::Degraded => Tone::Warning,
            ElementState::Broken | ElementState::Lost => Tone::Lost,
        }
    }

    const fn class(self) -> &'static str {
        match self {
            Tone::Plain => "pl",
            Tone::Well => "ok",
            Tone::Coming => "up",
            Tone::Warning => "wa",
            Tone::Lost => "lo",
            Tone::Off => "of",
        }
    }
}

/// A picture that is being drawn, and what can be done in it.
pub(super) struct Canvas {
    out: String,
    pub(super) lang: Lang,
    pub(super) narrow: bool,
    /// The whole width, less a margin for strokes and focus rings.
    pub(super) page: Rect,
    pub(super) room: i32,
    pub(super) breaks: Vec<Break>,
    /// The reader's steps up to now.
    pub(super) done: Vec<String>,
}

impl Canvas {
    pub(super) fn new(View { lang, narrow, room }: View, done: Vec<String>) -> Canvas {
        let page = Rect::new(2, 2, if narrow { NARROW } else { WIDE } - 4, 0);
        Canvas { out: String::new(), lang, narrow, page, room, breaks: Vec::new(), done }
    }

    pub(super) fn finish(self, height: i32) -> String {
        let class = if self.narrow { "narrow" } else { "wide" };
        let (w, h) = (self.page.w + 4, height + 3);
        format!("<svg class=\"{class}\" viewBox=\"0 0 {w} {h}\">{}</svg>", self.out)
    }

    /// What was drawn, for a document with a root element of its own.
    pub(super) fn into_elements(self) -> String {
        self.out
    }

    /// The height of the part that grows and shrinks: it never shrinks while a figure plays.
    pub(super) fn reserve(&mut self, height: i32) -> i32 {
        self.room = self.room.max(height);
        self.room
    }

    /// Adds to what can be done; of two with one key the first counts.
    pub(super) fn offer(&mut self, offered: Break) {
        if self.breaks.iter().all(|own| own.key != offered.key) {
            self.breaks.push(offered);
        }
    }

    /// Begins a group that a click breaks or repairs, if anything can be done to it.
    pub(super) fn open(&mut self, tone: Tone, offered: Option<Break>) {
        let key = offered.as_ref().map(|own| format!(" data-b=\"{}\"", escape(&own.key)));
        // Writing to a String cannot fail.
        let _ = write!(self.out, "<g class=\"{}\"{}>", tone.class(), key.unwrap_or_default());
        offered.into_iter().for_each(|own| self.offer(own));
    }

    /// Begins a group at `to` that comes from `from` when its key first appears.
    pub(super) fn open_moving(&mut self, tone: Tone, key: &str, from: Point, to: Point) {
        let _ = write!(
            self.out,
            "<g class=\"{} fly\" data-k=\"{}\" style=\"--x:{}px;--y:{}px;transform:translate({}px,{}px)\">",
            tone.class(),
            escape(key),
            from.0,
            from.1,
            to.0,
            to.1
        );
    }

    pub(super) fn close(&mut self) {
        self.out.push_str("</g>");
    }

    pub(super) fn rect(&mut self, class: &str, Rect { x, y, w, h }: Rect) {
        let (w, h) = (w.max(0), h.max(0));
        let round = (h / 2).min(6);
        let _ = write!(
            self.out,
            "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" rx=\"{round}\"/>"
        );
    }

    pub(super) fn circle(&mut self, class: &str, (x, y): Point, radius: i32) {
        let _ =
            write!(self.out, "<circle class=\"{class}\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>");
    }

    /// The part of a circle that begins at its top \[thousandths\].
    pub(super) fn arc(&mut self, (x, y): Point, radius: i32, part: u64) {
        let _ = write!(
            self.out,
            "<circle class=\"arc\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" pathLength=\"1000\" \
             stroke-dasharray=\"{part} 1000\" transform=\"rotate(-90 {x} {y})\"/>"
        );
    }

    pub(super) fn path(&mut self, class: &str, data: &str) {
        let _ = write!(self.out, "<path class=\"{class}\" d=\"{data}\"/>");
    }

    pub(super) fn line(&mut self, class: &str, from: Point, to: Point) {
        self.path(class, &format!("M{} {}L{} {}", from.0, from.1, to.0, to.1));
    }

    /// A bar that is filled to `part` of `whole`.
    pub(super) fn bar(&mut self, place: Rect, part: u64, whole: u64) {
        self.rect("track", place);
        self.rect("ink", Rect { w: share(place.w, part, whole), ..place });
    }

    /// One line, at most `most` wide. The classes are `m` (centred), `e` (ends at the point),
    /// `s` (strong), `q` (quiet) and `c` (in the tone's colour).
    pub(super) fn text(&mut self, class: &str, (x, y): Point, most: i32, text: &str) {
        if text.is_empty() {
            return;
        }
        let is_bold = class.split(' ').any(|own| own == "s");
        // Slightly condensed letters read better than a shortened word.
        let shown = shortened(text, most * 6 / 5, is_bold);
        self.out.push_str("<text");
        if !class.is_empty() {
            let _ = write!(self.out, " class=\"{class}\"");
        }
        if width(&shown, is_bold) > most {
            let _ = write!(self.out, " textLength=\"{most}\" lengthAdjust=\"spacingAndGlyphs\"");
        }
        let _ = write!(self.out, " x=\"{x}\" y=\"{y}\">{}</text>", escape(&shown));
    }

    /// Wrapped text; gives the baseline of the line after it.
    pub(super) fn lines(&mut self, class: &str, (x, mut y): Point, most: i32, text: &str) -> i32 {
        for line in wrapped(text, most) {
            self.text(class, (x, y), most, &line);
            y += LINE;
        }
        y
    }

    /// The sign of a tone, about 10 px across.
    pub(super) fn sign(&mut self, tone: Tone, (x, y): Point) {
        match tone {
            Tone::Plain => {}
            Tone::Well => self.circle("ink", (x, y), 4),
            Tone::Off => self.circle("pen", (x, y), 4),
            Tone::Coming => {
                self.circle("pen", (x, y), 4);
                self.path("ink", &format!("M{x} {}a4 4 0 0 0 0 8", y - 4));
            }
            Tone::Warning => self.path("ink", &format!("M{x} {}l6 10h-12z", y - 5)),
            Tone::Lost => self.cross("pen", (x, y), 4),
        }
    }

    pub(super) fn cross(&mut self, class: &str, (x, y): Point, arm: i32) {
        let (left, top, side) = (x - arm, y - arm, 2 * arm);
        self.path(class, &format!("M{left} {top}l{side} {side}m0-{side}l-{side} {side}"));
    }

    pub(super) fn tick(&mut self, class: &str, (x, y): Point) {
        self.path(class, &format!("M{} {y}l4 4 7-8", x - 5));
    }

    pub(super) fn heart(&mut self, (x, y): Point) {
        self.path("ink", &format!("M{x} {}l-5-5a3 3 0 0 1 5-4a3 3 0 0 1 5 4z", y + 5));
    }

    /// The sign of a cut link, on a disc that hides the link.
    pub(super) fn scissors(&mut self, (x, y): Point) {
        self.circle("box", (x, y), 15);
        self.path("pen", &format!("M{} {}l14 9m0-12l-14 9", x - 4, y - 3));
        self.circle("pen", (x - 7, y - 5), 3);
        self.circle("pen", (x - 7, y + 5), 3);
    }
}
