//! Writes the SVG of a figure. Colours, fonts and animations are classes of `book/theme/figures.css`.

use std::fmt::Write as _;

use crate::dashboard::picture::ElementState;
use crate::ui_texts::Lang;
pub(super) use crate::ui_texts::escaping::escape_xml as escape;

use super::FaultToggle;
use super::player::RenderOptions;
use super::text_fit::{LINE_HEIGHT, condensable_width, text_width, truncate_text, wrap_text};

/// The widths of the two layouts \[px\].
const WIDE_WIDTH: i32 = 680;
const NARROW_WIDTH: i32 = 330;

pub(super) type Point = (i32, i32);

pub(super) fn to_i32(count: impl TryInto<i32>) -> i32 {
    count.try_into().unwrap_or(i32::MAX).min(100_000)
}

/// Returns `length * part / total`.
pub(super) fn scale_length(length: i32, part: u64, total: u64) -> i32 {
    let length = u128::from(length.unsigned_abs());
    to_i32(length * u128::from(part.min(total)) / u128::from(total.max(1)))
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

    pub(super) const fn center_x(self) -> i32 {
        self.x + self.w / 2
    }

    pub(super) const fn right(self) -> i32 {
        self.x + self.w
    }

    pub(super) const fn bottom(self) -> i32 {
        self.y + self.h
    }

    /// Whether the rectangle is only wide enough for one word, as when a phone shows more than three nodes.
    pub(super) const fn is_slim(self) -> bool {
        self.w < 82
    }

    /// The area for the boxes inside a machine.
    pub(super) const fn padded(self) -> Rect {
        self.inset(if self.is_slim() { 2 } else { 5 })
    }

    /// A rectangle with the same `x` and width, and the given `y` and height.
    pub(super) const fn with_y_and_height(self, y: i32, h: i32) -> Rect {
        Rect { y, h, ..self }
    }

    /// Shrinks the rectangle by `margin` on the left and right.
    pub(super) const fn inset(self, margin: i32) -> Rect {
        Rect { x: self.x + margin, w: self.w - 2 * margin, ..self }
    }

    /// Splits the rectangle into `count` columns of equal width, separated by `gap`.
    pub(super) fn columns(self, count: usize, gap: i32) -> impl Iterator<Item = Rect> {
        let w = (self.w + gap) / to_i32(count).max(1) - gap;
        (0..to_i32(count)).map(move |index| Rect { x: self.x + index * (w + gap), w, ..self })
    }
}

/// A semantic colour. Each also has an icon and a line style, so meaning never depends on colour alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StatusColor {
    Plain,
    Healthy,
    Starting,
    Warning,
    Lost,
    Off,
}

impl StatusColor {
    pub(super) const fn from_state(state: ElementState) -> StatusColor {
        match state {
            ElementState::Well => StatusColor::Healthy,
            ElementState::Idle => StatusColor::Off,
            ElementState::Starting => StatusColor::Starting,
            ElementState::Degraded => StatusColor::Warning,
            ElementState::Broken | ElementState::Lost => StatusColor::Lost,
        }
    }

    const fn css_class(self) -> &'static str {
        match self {
            StatusColor::Plain => "pl",
            StatusColor::Healthy => "ok",
            StatusColor::Starting => "up",
            StatusColor::Warning => "wa",
            StatusColor::Lost => "lo",
            StatusColor::Off => "of",
        }
    }
}

/// An SVG under construction, with its clickable fault toggles.
pub(super) struct SvgCanvas {
    out: String,
    pub(super) lang: Lang,
    pub(super) narrow: bool,
    /// The drawing area: the full width minus a margin for strokes and focus rings.
    pub(super) page: Rect,
    pub(super) reserved_height: i32,
    pub(super) toggles: Vec<FaultToggle>,
    pub(super) applied_steps: Vec<String>,
}

impl SvgCanvas {
    pub(super) fn new(
        RenderOptions { lang, narrow, reserved_height }: RenderOptions,
        applied_steps: Vec<String>,
    ) -> SvgCanvas {
        let page = Rect::new(2, 2, if narrow { NARROW_WIDTH } else { WIDE_WIDTH } - 4, 0);
        SvgCanvas {
            out: String::new(),
            lang,
            narrow,
            page,
            reserved_height,
            toggles: Vec::new(),
            applied_steps,
        }
    }

    pub(super) fn finish(self, height: i32) -> String {
        let class = if self.narrow { "narrow" } else { "wide" };
        let (w, h) = (self.page.w + 4, height + 3);
        format!("<svg class=\"{class}\" viewBox=\"0 0 {w} {h}\">{}</svg>", self.out)
    }

    /// The drawn elements, without an `<svg>` root.
    pub(super) fn into_elements(self) -> String {
        self.out
    }

    /// Returns the largest height requested so far, so that the figure never shrinks during playback.
    pub(super) fn reserve_height(&mut self, height: i32) -> i32 {
        self.reserved_height = self.reserved_height.max(height);
        self.reserved_height
    }

    /// Adds a toggle unless one with the same key exists.
    pub(super) fn add_toggle(&mut self, toggle: FaultToggle) {
        if self.toggles.iter().all(|existing| existing.key != toggle.key) {
            self.toggles.push(toggle);
        }
    }

    /// Opens a `<g>` element, which is clickable if it has a toggle.
    pub(super) fn open_group(&mut self, tone: StatusColor, toggle: Option<FaultToggle>) {
        let key = toggle.as_ref().map(|toggle| format!(" data-b=\"{}\"", escape(&toggle.key)));
        // Writing to a String cannot fail.
        let _ = write!(self.out, "<g class=\"{}\"{}>", tone.css_class(), key.unwrap_or_default());
        toggle.into_iter().for_each(|toggle| self.add_toggle(toggle));
    }

    /// Opens an SVG group for an element that the reader can select, but cannot inject a fault into.
    pub(super) fn open_selectable_group(&mut self, tone: StatusColor, key: &str) {
        // Writing to a String cannot fail.
        let _ = write!(self.out, "<g class=\"{}\" data-b=\"{}\">", tone.css_class(), escape(key));
    }

    /// Opens a group that moves from `from` to `to` when its key first appears.
    pub(super) fn open_animated_group(
        &mut self,
        tone: StatusColor,
        key: &str,
        from: Point,
        to: Point,
    ) {
        let _ = write!(
            self.out,
            "<g class=\"{} fly\" data-k=\"{}\" style=\"--x:{}px;--y:{}px;transform:translate({}px,{}px)\">",
            tone.css_class(),
            escape(key),
            from.0,
            from.1,
            to.0,
            to.1
        );
    }

    pub(super) fn close_group(&mut self) {
        self.out.push_str("</g>");
    }

    pub(super) fn draw_rect(&mut self, class: &str, Rect { x, y, w, h }: Rect) {
        let (w, h) = (w.max(0), h.max(0));
        let round = (h / 2).min(6);
        let _ = write!(
            self.out,
            "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" rx=\"{round}\"/>"
        );
    }

    pub(super) fn draw_circle(&mut self, class: &str, (x, y): Point, radius: i32) {
        let _ =
            write!(self.out, "<circle class=\"{class}\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\"/>");
    }

    /// Draws `part` thousandths of a circle, starting at the top.
    pub(super) fn draw_arc(&mut self, (x, y): Point, radius: i32, part: u64) {
        let _ = write!(
            self.out,
            "<circle class=\"arc\" cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" pathLength=\"1000\" \
             stroke-dasharray=\"{part} 1000\" transform=\"rotate(-90 {x} {y})\"/>"
        );
    }

    pub(super) fn draw_path(&mut self, class: &str, data: &str) {
        let _ = write!(self.out, "<path class=\"{class}\" d=\"{data}\"/>");
    }

    pub(super) fn draw_line(&mut self, class: &str, from: Point, to: Point) {
        self.draw_path(class, &format!("M{} {}L{} {}", from.0, from.1, to.0, to.1));
    }

    /// A bar that is filled to `part` of `total`.
    pub(super) fn draw_progress_bar(&mut self, rect: Rect, part: u64, total: u64) {
        self.draw_rect("track", rect);
        self.draw_rect("ink", Rect { w: scale_length(rect.w, part, total), ..rect });
    }

    /// Draws one line of text. The classes are `m` (centred), `e` (right-aligned), `s` (bold), `q` (muted)
    /// and `c` (status colour).
    pub(super) fn draw_text(&mut self, class: &str, (x, y): Point, max_width: i32, text: &str) {
        if text.is_empty() {
            return;
        }
        let is_bold = class.split(' ').any(|name| name == "s");
        let fitted = truncate_text(text, condensable_width(max_width), is_bold);
        self.out.push_str("<text");
        if !class.is_empty() {
            let _ = write!(self.out, " class=\"{class}\"");
        }
        if text_width(&fitted, is_bold) > max_width {
            let _ =
                write!(self.out, " textLength=\"{max_width}\" lengthAdjust=\"spacingAndGlyphs\"");
        }
        let _ = write!(self.out, " x=\"{x}\" y=\"{y}\">{}</text>", escape(&fitted));
    }

    /// Returns the baseline of the next line.
    pub(super) fn draw_wrapped_text(
        &mut self,
        class: &str,
        (x, mut y): Point,
        max_width: i32,
        text: &str,
    ) -> i32 {
        for line in wrap_text(text, max_width) {
            self.draw_text(class, (x, y), max_width, &line);
            y += LINE_HEIGHT;
        }
        y
    }

    /// Draws an icon about 10 px wide.
    pub(super) fn draw_status_icon(&mut self, tone: StatusColor, (x, y): Point) {
        match tone {
            StatusColor::Plain => {}
            StatusColor::Healthy => self.draw_circle("ink", (x, y), 4),
            StatusColor::Off => self.draw_circle("pen", (x, y), 4),
            StatusColor::Starting => {
                self.draw_circle("pen", (x, y), 4);
                self.draw_path("ink", &format!("M{x} {}a4 4 0 0 0 0 8", y - 4));
            }
            StatusColor::Warning => self.draw_path("ink", &format!("M{x} {}l6 10h-12z", y - 5)),
            StatusColor::Lost => self.draw_cross("pen", (x, y), 4),
        }
    }

    pub(super) fn draw_cross(&mut self, class: &str, (x, y): Point, arm: i32) {
        let (left, top, side) = (x - arm, y - arm, 2 * arm);
        self.draw_path(class, &format!("M{left} {top}l{side} {side}m0-{side}l-{side} {side}"));
    }

    pub(super) fn draw_check_mark(&mut self, class: &str, (x, y): Point) {
        self.draw_path(class, &format!("M{} {y}l4 4 7-8", x - 5));
    }

    pub(super) fn draw_heart_icon(&mut self, (x, y): Point) {
        self.draw_path("ink", &format!("M{x} {}l-5-5a3 3 0 0 1 5-4a3 3 0 0 1 5 4z", y + 5));
    }

    /// Draws the icon of a cut link, on a disc that covers the link.
    pub(super) fn draw_scissors_icon(&mut self, (x, y): Point) {
        self.draw_circle("box", (x, y), 15);
        self.draw_path("pen", &format!("M{} {}l14 9m0-12l-14 9", x - 4, y - 3));
        self.draw_circle("pen", (x - 7, y - 5), 3);
        self.draw_circle("pen", (x - 7, y + 5), 3);
    }
}
