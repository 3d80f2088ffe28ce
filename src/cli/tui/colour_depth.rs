//! How many colours the terminal has.

use crate::cli::output::console::{Colour, Screen, no_colour};
use crate::cli::windows_support::has_colour_console;

/// How many colours a terminal has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::cli) enum Depth {
    /// None, or none are wanted.
    None,
    /// Sixteen.
    Basic,
    /// The palette of 256.
    Palette,
    /// All.
    True,
}

/// How many colours may be used.
pub(in crate::cli) fn depth(screen: &Screen) -> Depth {
    match screen.look.colour {
        Colour::Always => Depth::True,
        Colour::Never => Depth::None,
        Colour::Auto if no_colour() => Depth::None,
        Colour::Auto => {
            detected(|name| std::env::var_os(name)?.into_string().ok(), has_colour_console())
        }
    }
}

/// The depth by the environment. A console of Windows sets no variable, and has all colours.
fn detected(variable: impl Fn(&str) -> Option<String>, is_windows_console: bool) -> Depth {
    let has = |name: &str, words: &[&str]| {
        variable(name).is_some_and(|value| words.iter().any(|word| value.contains(word)))
    };
    if is_windows_console
        || has("COLORTERM", &["truecolor", "24bit"])
        || has("TERM", &["direct", "kitty", "alacritty"])
        || variable("WT_SESSION").is_some()
    {
        Depth::True
    } else if has("TERM", &["256"]) {
        Depth::Palette
    } else if has("TERM", &["xterm", "linux", "ansi", "screen"]) {
        Depth::Basic
    } else {
        Depth::None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_console_of_windows_has_colours_without_any_variable() {
        assert_eq!(detected(|_| None, true), Depth::True);
        assert_eq!(detected(|_| None, false), Depth::None);
    }

    #[test]
    fn elsewhere_the_environment_decides() {
        for (name, value, wanted) in [
            ("COLORTERM", "truecolor", Depth::True),
            ("WT_SESSION", "1", Depth::True),
            ("TERM", "xterm-256color", Depth::Palette),
            ("TERM", "linux", Depth::Basic),
            ("TERM", "vt100", Depth::None),
        ] {
            assert_eq!(detected(|asked| (asked == name).then(|| value.to_owned()), false), wanted);
        }
    }
}
