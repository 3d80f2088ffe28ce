//! The display options of the dashboard.

use crate::dashboard::theme::{THEMES, Theme};
use crate::ui_texts::Lang;

/// Display settings of the dashboard.
#[derive(Clone, Copy, Debug)]
pub struct DisplayOptions {
    /// The language of the user interface.
    pub lang: Lang,
    /// Whether to draw with ASCII characters only.
    pub ascii: bool,
    /// Whether animation is disabled, even during playback.
    pub still: bool,
    /// Set in projector mode, which shows one panel, large text and few key hints.
    ///
    /// Holds the theme to restore when the mode is turned off.
    pub projector: Option<&'static Theme>,
    /// The colour theme.
    pub theme: &'static Theme,
    /// The terminal size in columns and rows.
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
