//! Detects the terminal's color depth.

use crate::cli::output::console::{CliScreen, ColourMode, is_colour_disabled};
use crate::cli::windows_support::has_colour_console;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ColourDepth {
    /// Color is unsupported or disabled.
    None,
    /// 16 colors.
    Basic,
    /// 256 colors.
    Palette,
    /// 24-bit color.
    TrueColour,
}

/// The color depth to use, given `--color` and the environment.
pub(crate) fn colour_depth(screen: &CliScreen) -> ColourDepth {
    match screen.options.colour {
        ColourMode::Always => ColourDepth::TrueColour,
        ColourMode::Never => ColourDepth::None,
        ColourMode::Auto if is_colour_disabled() => ColourDepth::None,
        ColourMode::Auto => {
            detect_depth(|name| std::env::var_os(name)?.into_string().ok(), has_colour_console())
        }
    }
}

/// Detects the depth from the environment. A Windows console sets no variable but supports 24-bit color.
fn detect_depth(
    variable: impl Fn(&str) -> Option<String>,
    is_windows_console: bool,
) -> ColourDepth {
    let env_contains = |name: &str, needles: &[&str]| {
        variable(name).is_some_and(|value| needles.iter().any(|needle| value.contains(needle)))
    };
    if is_windows_console
        || env_contains("COLORTERM", &["truecolor", "24bit"])
        || env_contains("TERM", &["direct", "kitty", "alacritty"])
        || variable("WT_SESSION").is_some()
    {
        ColourDepth::TrueColour
    } else if env_contains("TERM", &["256"]) {
        ColourDepth::Palette
    } else if env_contains("TERM", &["xterm", "linux", "ansi", "screen"]) {
        ColourDepth::Basic
    } else {
        ColourDepth::None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn windows_console_has_true_colour_without_env_vars() {
        assert_eq!(detect_depth(|_| None, true), ColourDepth::TrueColour);
        assert_eq!(detect_depth(|_| None, false), ColourDepth::None);
    }

    #[test]
    fn colour_depth_is_detected_from_the_environment() {
        for (name, value, expected) in [
            ("COLORTERM", "truecolor", ColourDepth::TrueColour),
            ("WT_SESSION", "1", ColourDepth::TrueColour),
            ("TERM", "xterm-256color", ColourDepth::Palette),
            ("TERM", "linux", ColourDepth::Basic),
            ("TERM", "vt100", ColourDepth::None),
        ] {
            assert_eq!(
                detect_depth(|key| (key == name).then(|| value.to_owned()), false),
                expected
            );
        }
    }
}
