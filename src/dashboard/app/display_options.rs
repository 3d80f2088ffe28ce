//! The display options of the dashboard.

use crate::dashboard::theme::{THEMES, Theme};
use crate::texts::Lang;

/// How the screen shall look.
#[derive(Clone, Copy, Debug)]
pub struct DisplayOptions {
    /// The language.
    pub lang: Lang,
    /// Signs of ASCII only.
    pub ascii: bool,
    /// Nothing moves on the picture, whatever plays.
    pub still: bool,
    /// For many who look from afar: one panel, large words, few keys.
    ///
    /// It holds the theme that comes back afterwards.
    pub projector: Option<&'static Theme>,
    /// The theme.
    pub theme: &'static Theme,
    /// Columns and rows.
    pub size: (u16, u16),
}

impl Default for DisplayOptions {
    fn default() -> Self {
        DisplayOptions {
            lang: Lang::default(),
            ascii: false,
            still: false,
            projector: None,
            theme: &THEMES[0],
            size: (80, 24),
        }
    }
}
