//! The colour palette of the picture: few colours, each with one meaning.
//!
//! Blue means working, orange means waiting or blocked, and red means permanently lost. Anything unremarkable
//! is grey. Each colour is also conveyed by an icon, a gap or a font weight.

use ratatui::buffer::Buffer;
use ratatui::style::Color;

use super::theme::palette_index_to_rgb;

/// The semantic colour of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tint {
    /// The colour of inactive elements, such as idle connections.
    Rest,
    /// Secondary text, such as labels.
    Quiet,
    /// Normal text.
    Text,
    /// The colour of the headline and of animated elements.
    Loud,
    /// Flowing traffic and recent activity.
    Live,
    /// The colour of elements that are unresponsive, overdue or blocked.
    Wait,
    /// The colour of elements that are permanently lost.
    Lost,
    /// The background colour of the strip that shows the status reported by Kubernetes.
    Band,
    /// The background of a machine.
    Node,
    /// The background of a pod.
    Pod,
    /// The background colour of a pod that runs the new version during a rollout.
    New,
    /// The background of a blocked or overloaded element.
    Held,
    /// Text on a blocked element.
    OnHeld,
    /// Healthy machines in a large cluster.
    Lit,
    /// Unreachable machines in a large cluster.
    Gone,
}

const TINT_COUNT: usize = 15;

/// The colours of one theme, taken from one column of the `COLOURS` table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Palette {
    rgb: [u32; TINT_COUNT],
    /// The closest indexed colours, matched visually rather than numerically.
    indexed: [u8; TINT_COUNT],
    /// Whether machines need borders because there are too few background colours.
    pub frames: bool,
}

/// One row per [`Tint`], with columns for dark, light and black backgrounds and for 16 colours. Each entry is
/// an RGB value and its indexed fallback. Fallbacks are looked up by RGB value, so different fallbacks need
/// different values.
#[rustfmt::skip]
const COLOURS: [[(u32, u8); 4]; TINT_COUNT] = [
    [(0x3f_4c59, 239), (0xb0_bac4, 250), (0x4e_5a66, 241), (0x55_5555, 8)], // Rest
    [(0x85_93a1, 246), (0x5d_6b78, 241), (0xa9_b4bf, 249), (0xaa_aaaa, 7)], // Quiet
    [(0xc9_d3dd, 252), (0x27_323c, 236), (0xe4_eaf0, 255), (0xcc_cccc, 7)], // Text
    [(0xff_ffff, 231), (0x00_0000, 16), (0xff_ffff, 231), (0xff_ffff, 15)], // Loud
    [(0x56_b4e9, 75), (0x00_72b2, 25), (0x7c_cbf7, 117), (0x55_ffff, 14)], // Live
    [(0xf2_a93b, 215), (0xa8_5f00, 130), (0xff_b84d, 215), (0xff_ff55, 11)], // Wait
    [(0xff_5a52, 203), (0xa5_0026, 124), (0xff_8078, 210), (0xff_5555, 9)], // Lost
    [(0x1a_222b, 234), (0xee_f2f5, 255), (0x12_181f, 233), (0x00_0000, 0)], // Band
    [(0x21_2d39, 236), (0xe0_e7ee, 254), (0x1b_2530, 235), (0x00_0000, 0)], // Node
    [(0x2f_5470, 24), (0xb4_d3e8, 153), (0x2f_5471, 24), (0x00_00aa, 4)], // Pod
    [(0x2f_7fb5, 32), (0x6c_bbe8, 75), (0x2f_7fb6, 32), (0x00_aaaa, 6)], // New
    [(0xf2_a93c, 215), (0xf5_bf63, 221), (0xff_b84e, 215), (0xff_ff56, 11)], // Held
    [(0x17_130e, 16), (0x2a_1a00, 16), (0x00_0000, 16), (0x00_0001, 0)], // OnHeld
    [(0x2b_5878, 24), (0x7f_b2d6, 110), (0x35_6c93, 67), (0x00_00ab, 4)], // Lit
    [(0x5c_4420, 58), (0xe9_d8bd, 180), (0x5c_4421, 58), (0xaa_5500, 3)], // Gone
];

/// The palette for a dark background.
pub(super) const DARK: Palette = Palette::from_column(0);
/// The palette for a light background.
pub(super) const LIGHT: Palette = Palette::from_column(1);
/// The palette for a black background.
pub(super) const BLACK: Palette = Palette::from_column(2);
/// The palette for terminals with sixteen colours.
pub(super) const SIXTEEN: Palette = Palette { frames: true, ..Palette::from_column(3) };

impl Palette {
    const fn from_column(column: usize) -> Palette {
        let mut palette = Palette { rgb: [0; TINT_COUNT], indexed: [0; TINT_COUNT], frames: false };
        let mut tint = 0;
        while tint < TINT_COUNT {
            (palette.rgb[tint], palette.indexed[tint]) = COLOURS[tint][column];
            tint += 1;
        }
        palette
    }

    /// Returns the RGB colour for `tint`.
    pub fn colour(&self, tint: Tint) -> Color {
        let [_, red, green, blue] = self.rgb[tint as usize].to_be_bytes();
        Color::Rgb(red, green, blue)
    }

    /// Converts `buffer` to indexed colours, for a terminal without true colour.
    pub fn lower(&self, buffer: &mut Buffer) {
        for cell in &mut buffer.content {
            (cell.fg, cell.bg) = (self.indexed_color(cell.fg), self.indexed_color(cell.bg));
        }
    }

    fn indexed_color(&self, colour: Color) -> Color {
        if let Color::Rgb(red, green, blue) = colour {
            let packed = u32::from_be_bytes([0, red, green, blue]);
            let index = self.rgb.iter().position(|entry| *entry == packed);
            return index.map_or(colour, |index| Color::Indexed(self.indexed[index]));
        }
        if let Color::Indexed(index @ 16..) = colour
            && self.frames
        {
            return Color::Indexed(nearest_ansi_colour(index));
        }
        colour
    }
}

/// Returns the closest of the 16 ANSI colours, assuming their typical RGB values.
fn nearest_ansi_colour(index: u8) -> u8 {
    const ANSI_COLOURS: [(u8, (u8, u8, u8)); 11] = [
        (0, (0, 0, 0)),
        (4, (0, 0, 170)),
        (6, (0, 170, 170)),
        (7, (170, 170, 170)),
        (8, (85, 85, 85)),
        (9, (255, 85, 85)),
        (11, (255, 255, 85)),
        (12, (85, 85, 255)),
        (13, (255, 85, 255)),
        (14, (85, 255, 255)),
        (15, (255, 255, 255)),
    ];
    let (red, green, blue) = palette_index_to_rgb(index);
    let distance = |(_, colour): &(u8, (u8, u8, u8))| {
        let part = |left: u8, right: u8| u32::from(left.abs_diff(right)).pow(2);
        part(colour.0, red) + part(colour.1, green) + part(colour.2, blue)
    };
    ANSI_COLOURS.iter().min_by_key(|colour| distance(colour)).map_or(7, |(index, _)| *index)
}
