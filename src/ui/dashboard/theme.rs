//! Themes: the style of each text role.
//!
//! A theme gives each role a colour and a weight. The text already includes each state's icon and label, so
//! the monochrome theme loses no information. Colours come from the fixed part of the 256-colour palette (16
//! to 255), which is the same in every terminal, so a test can check their contrast.
//!
//! Blue, orange and grey are distinguishable with every common kind of colour blindness. No two states differ
//! only by red and green.
//!
//! Source: WCAG 2.2, success criteria 1.4.3 (4.5:1) and 1.4.6 (7:1); xterm's 256-colour table.

use ratatui::style::{Color, Modifier, Style};

use crate::ui_texts::LocalizedText;

use super::color_palette::{BLACK, DARK, LIGHT, Palette, SIXTEEN};
use super::page_model::Role;

/// The styles of the text roles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Theme {
    /// The name used on the command line and in the palette.
    pub id: &'static str,
    /// The display name.
    pub name: LocalizedText,
    /// `None` keeps the terminal's default colours.
    background: Option<u8>,
    /// Ordinary text.
    text: u8,
    /// Less important text.
    faint: u8,
    /// Headings and highlighted numbers.
    accent: u8,
    good: u8,
    /// Waiting and starting states.
    waiting: u8,
    warning: u8,
    bad: u8,
    /// Leaders and bookmarks.
    special: u8,
    /// The picture's palette. With `None`, pictures use only bold text and borders.
    pub inks: Option<Palette>,
    /// The guaranteed contrast ratio, in tenths.
    pub promises: u32,
}

const fn localized_text(tr: &'static str, en: &'static str) -> LocalizedText {
    LocalizedText { tr, en }
}

/// All themes; the first is the default, the last is for terminals without colours.
#[rustfmt::skip]
pub const THEMES: &[Theme] = &[
    Theme { id: "koyu", name: localized_text("koyu", "dark"), background: Some(233), text: 253, faint: 246, accent: 117, good: 75, waiting: 250, warning: 215, bad: 210, special: 222, inks: Some(DARK), promises: 45 },
    Theme { id: "açık", name: localized_text("açık", "light"), background: Some(231), text: 235, faint: 241, accent: 25, good: 26, waiting: 240, warning: 130, bad: 124, special: 90, inks: Some(LIGHT), promises: 45 },
    Theme { id: "yüksek-karşıtlık", name: localized_text("yüksek karşıtlık", "high contrast"), background: Some(16), text: 231, faint: 252, accent: 123, good: 117, waiting: 254, warning: 220, bad: 217, special: 228, inks: Some(BLACK), promises: 70 },
    Theme { id: "renk-körü", name: localized_text("renk körü", "colour-blind"), background: Some(16), text: 255, faint: 248, accent: 153, good: 75, waiting: 251, warning: 214, bad: 209, special: 229, inks: Some(BLACK), promises: 45 },
    Theme { id: "16-renk", name: localized_text("16 renk", "16 colours"), background: Some(16), text: 252, faint: 248, accent: 123, good: 123, waiting: 252, warning: 227, bad: 210, special: 227, inks: Some(SIXTEEN), promises: 45 },
    Theme { id: "tek-renk", name: localized_text("tek renk", "monochrome"), background: None, text: 0, faint: 0, accent: 0, good: 0, waiting: 0, warning: 0, bad: 0, special: 0, inks: None, promises: 0 },
];

impl Theme {
    /// Finds a theme by name. Also accepts the ASCII spelling and the English name.
    pub fn named(name: &str) -> Option<&'static Theme> {
        let normalize =
            |word: &str| crate::ui_texts::fold_case_and_diacritics(word).replace(['-', ' '], "");
        let query = normalize(name);
        let matches =
            |theme: &&Theme| normalize(theme.id) == query || normalize(theme.name.en) == query;
        THEMES.iter().find(matches)
    }

    /// The theme with the highest contrast.
    pub fn projected() -> &'static Theme {
        THEMES.iter().max_by_key(|theme| theme.promises).unwrap_or(&THEMES[0])
    }

    /// The theme for terminals with 16 colours.
    pub fn basic() -> &'static Theme {
        &THEMES[THEMES.len() - 2]
    }

    /// The theme without colours.
    pub fn monochrome() -> &'static Theme {
        &THEMES[THEMES.len() - 1]
    }

    /// The next theme, wrapping around.
    pub fn next(&self) -> &'static Theme {
        let index = THEMES.iter().position(|theme| theme == self).unwrap_or(0);
        &THEMES[(index + 1) % THEMES.len()]
    }

    /// Whether the theme uses colours.
    pub fn has_colours(&self) -> bool {
        self.background.is_some()
    }

    /// The style of empty cells.
    pub fn ground(&self) -> Style {
        match self.background {
            Some(background) => {
                Style::new().bg(Color::Indexed(background)).fg(Color::Indexed(self.text))
            }
            None => Style::new(),
        }
    }

    /// The style of a role.
    pub fn style(&self, role: Role) -> Style {
        let style = self.ground().add_modifier(role_modifier(role));
        match (self.background, self.color_index_for_role(role)) {
            (Some(_), colour) => style.fg(Color::Indexed(colour)),
            (None, _) => style,
        }
    }

    /// The style of a selection. Reverse video makes it visible in every theme.
    pub fn chosen(&self, role: Role) -> Style {
        self.style(role).add_modifier(Modifier::REVERSED)
    }

    fn color_index_for_role(&self, role: Role) -> u8 {
        match role {
            Role::Plain | Role::Strong => self.text,
            Role::Faint | Role::Follower => self.faint,
            Role::Title | Role::Key | Role::Accent | Role::Act => self.accent,
            Role::Good | Role::Added => self.good,
            Role::Waiting | Role::Starting => self.waiting,
            Role::Warning | Role::Candidate | Role::Changed | Role::Unknown => self.warning,
            Role::Bad | Role::Removed => self.bad,
            Role::Leader | Role::Mark => self.special,
        }
    }
}

/// Bold and underline convey the role when colour is unavailable.
fn role_modifier(role: Role) -> Modifier {
    match role {
        Role::Strong | Role::Title | Role::Key | Role::Bad | Role::Leader => Modifier::BOLD,
        Role::Warning | Role::Changed => Modifier::BOLD,
        Role::Accent | Role::Act | Role::Mark | Role::Added => Modifier::UNDERLINED,
        Role::Plain
        | Role::Faint
        | Role::Good
        | Role::Waiting
        | Role::Starting
        | Role::Candidate
        | Role::Follower
        | Role::Unknown
        | Role::Removed => Modifier::empty(),
    }
}

/// The RGB value of a colour in the fixed palette.
pub fn palette_index_to_rgb(index: u8) -> (u8, u8, u8) {
    const STEPS: [u8; 6] = [0, 95, 135, 175, 215, 255];
    match index {
        0..16 => (0, 0, 0),
        16..232 => {
            let index = usize::from(index - 16);
            (STEPS[index / 36], STEPS[index / 6 % 6], STEPS[index % 6])
        }
        232.. => {
            let grey = 8 + 10 * (index - 232);
            (grey, grey, grey)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROLES: &[Role] = &[
        Role::Plain,
        Role::Faint,
        Role::Strong,
        Role::Title,
        Role::Key,
        Role::Accent,
        Role::Good,
        Role::Waiting,
        Role::Starting,
        Role::Bad,
        Role::Warning,
        Role::Leader,
        Role::Candidate,
        Role::Follower,
        Role::Unknown,
        Role::Act,
        Role::Mark,
        Role::Added,
        Role::Removed,
        Role::Changed,
    ];

    #[expect(clippy::disallowed_methods, reason = "a test may compute what no run depends on")]
    fn luminance(index: u8) -> f64 {
        let part = |value: u8| {
            let share = f64::from(value) / 255.0;
            if share <= 0.04045 { share / 12.92 } else { ((share + 0.055) / 1.055).powf(2.4) }
        };
        let (red, green, blue) = palette_index_to_rgb(index);
        0.2126 * part(red) + 0.7152 * part(green) + 0.0722 * part(blue)
    }

    fn contrast_ratio(first: u8, second: u8) -> f64 {
        let (first, second) = (luminance(first), luminance(second));
        (first.max(second) + 0.05) / (first.min(second) + 0.05)
    }

    #[test]
    fn all_theme_colours_meet_their_contrast_ratio() {
        assert!((contrast_ratio(16, 231) - 21.0).abs() < 0.1);
        for theme in THEMES.iter().filter(|theme| theme.has_colours()) {
            let background = theme.background.expect("a background");
            for role in ROLES {
                let ratio = contrast_ratio(theme.color_index_for_role(*role), background);
                let required = f64::from(theme.promises) / 10.0;
                assert!(ratio >= required, "{} {role:?}: {ratio:.1}", theme.id);
            }
        }
    }

    #[test]
    fn themes_avoid_ansi_16_colours_and_use_reverse_video_for_selection() {
        for theme in THEMES {
            for role in ROLES {
                let style = theme.style(*role);
                match style.fg {
                    Some(Color::Indexed(index)) => assert!(index >= 16),
                    other => assert_eq!(other, None, "{}", theme.id),
                }
                assert!(theme.chosen(*role).add_modifier.contains(Modifier::REVERSED));
            }
        }
        assert_eq!(Theme::monochrome().background, None);
    }

    #[test]
    fn themes_are_found_by_name_in_both_languages() {
        for name in
            ["koyu", "acik", "Yüksek-Karşıtlık", "renk-koru", "tek renk", "high contrast", "dark"]
        {
            assert!(Theme::named(name).is_some(), "{name}");
        }
        assert!(Theme::named("mor").is_none());
    }
}
