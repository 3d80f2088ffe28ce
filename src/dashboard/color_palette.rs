//! The colour palette of the picture: few colours, each with one meaning.
//!
//! Blue works, orange waits or is closed, red is lost for good; whatever is well stays grey. Every
//! colour is told by a sign, a gap or a weight, too.

use ratatui::buffer::Buffer;
use ratatui::style::Color;

use super::theme::rgb;

/// What a cell of the picture means.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tint {
    /// Is there and says nothing.
    Rest,
    /// Labels.
    Quiet,
    /// Text.
    Text,
    /// The one sentence; what moves now.
    Loud,
    /// Flows, is fresh.
    Live,
    /// Silent, late, closed.
    Wait,
    /// Gone for good.
    Lost,
    /// Behind what is believed.
    Band,
    /// Behind a machine.
    Node,
    /// Behind a pod.
    Pod,
    /// Behind a pod of the new version.
    New,
    /// Behind what is closed or full.
    Held,
    /// Letters on what is closed.
    OnHeld,
    /// Many that work.
    Lit,
    /// Many that are given up.
    Gone,
}

/// How many kinds of cells there are.
const KINDS: usize = 15;

/// The colours of one theme: a column of `COLOURS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Inks {
    /// Red, green and blue.
    rgb: [u32; KINDS],
    /// The nearest that a terminal with fewer colours has, by eye and not by number.
    palette: [u8; KINDS],
    /// Grounds are too few to tell a machine from its surroundings: it gets a frame.
    pub frames: bool,
}

/// A row for each [`Tint`]: on dark, light and black ground, and for sixteen colours. Beside each
/// colour stands the nearest that a terminal with fewer has, by eye and not by number; it is found by
/// the colour, so two that differ there differ here.
#[rustfmt::skip]
const COLOURS: [[(u32, u8); 4]; KINDS] = [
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

/// For dark ground.
pub(super) const DARK: Inks = Inks::of(0);
/// For light ground.
pub(super) const LIGHT: Inks = Inks::of(1);
/// For black ground.
pub(super) const BLACK: Inks = Inks::of(2);
/// For terminals with sixteen colours.
pub(super) const SIXTEEN: Inks = Inks { frames: true, ..Inks::of(3) };

impl Inks {
    /// A column of the table.
    const fn of(column: usize) -> Inks {
        let mut inks = Inks { rgb: [0; KINDS], palette: [0; KINDS], frames: false };
        let mut tint = 0;
        while tint < KINDS {
            (inks.rgb[tint], inks.palette[tint]) = COLOURS[tint][column];
            tint += 1;
        }
        inks
    }

    /// A colour.
    #[must_use]
    pub fn colour(&self, tint: Tint) -> Color {
        let [_, red, green, blue] = self.rgb[tint as usize].to_be_bytes();
        Color::Rgb(red, green, blue)
    }

    /// The same cells for a terminal that does not know every colour.
    pub fn lower(&self, buffer: &mut Buffer) {
        for cell in &mut buffer.content {
            (cell.fg, cell.bg) = (self.lowered(cell.fg), self.lowered(cell.bg));
        }
    }

    fn lowered(&self, colour: Color) -> Color {
        if let Color::Rgb(red, green, blue) = colour {
            let wanted = u32::from_be_bytes([0, red, green, blue]);
            let place = self.rgb.iter().position(|known| *known == wanted);
            return place.map_or(colour, |place| Color::Indexed(self.palette[place]));
        }
        if let Color::Indexed(index @ 16..) = colour
            && self.frames
        {
            return Color::Indexed(basic(index));
        }
        colour
    }
}

/// The nearest of the sixteen colours, as most terminals show them.
fn basic(index: u8) -> u8 {
    const LOOKS: [(u8, (u8, u8, u8)); 11] = [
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
    let (red, green, blue) = rgb(index);
    let far = |(_, look): &(u8, (u8, u8, u8))| {
        let part = |one: u8, other: u8| u32::from(one.abs_diff(other)).pow(2);
        part(look.0, red) + part(look.1, green) + part(look.2, blue)
    };
    LOOKS.iter().min_by_key(|look| far(look)).map_or(7, |(index, _)| *index)
}
