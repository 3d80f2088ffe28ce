//! Renders a screen as numbered sentences, for screen readers, pipes and logs.
//!
//! It is the same screen: every page that is seen is said, whole. A number chooses what its
//! sentence speaks of.

use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::general::Say;
use crate::texts::dashboard::guided_path::Path;
use crate::texts::dashboard::kubectl::Kubectl;
use crate::texts::escaping::printable;

use super::lesson_card::{LessonCard, Place};
use super::screen_model::{Focus, Screen};
use super::screen_reader::{Spoken, spoken};
use super::selectable_lines::Stop;

/// The sentences of a screen.
#[must_use]
pub fn sentences(screen: &Screen) -> Vec<String> {
    all(screen).into_iter().map(|spoken| printable(&spoken.text).into_owned()).collect()
}

/// The same, numbered from 1.
#[must_use]
pub fn numbered(screen: &Screen) -> Vec<String> {
    let over = screen.overlay.as_ref().and_then(|over| over.chosen.as_ref());
    let chosen = match (&screen.overlay, over) {
        (Some(_), chosen) => chosen,
        (None, _) => {
            screen.panels.iter().find(|panel| panel.active).and_then(|it| it.chosen.as_ref())
        }
    };
    let all = all(screen).into_iter().enumerate();
    all.map(|(place, said)| {
        let here = said.stop.is_some() && said.stop.as_ref() == chosen;
        let here =
            if here { format!("{}: ", Say::SpokenHere.text(screen.lang)) } else { String::new() };
        format!("{}. {here}{}", place + 1, printable(&said.text))
    })
    .collect()
}

/// What can be pressed: the views with their keys, and the keys of the bar. It is said once, not
/// with every screen.
#[must_use]
pub fn keys(screen: &Screen) -> String {
    let views: Vec<String> = screen.tabs.iter().map(|tab| tab.words()).collect();
    let keys: Vec<String> =
        screen.bar.iter().map(|hint| format!("{} {}", hint.said, hint.word)).collect();
    let mut said = Vec::new();
    if !views.is_empty() {
        said.push(Say::SpokenViews.fill(screen.lang, &[("views", views.join(", "))]));
    }
    if !keys.is_empty() {
        said.push(Say::SpokenKeys.fill(screen.lang, &[("keys", keys.join(", "))]));
    }
    said.join(" ")
}

/// What the n-th sentence, from 1, speaks of: its panel and line, if it can be chosen.
#[must_use]
pub fn choice(screen: &Screen, number: usize) -> Option<(Focus, Stop)> {
    let said = all(screen);
    let spoken = said.get(number.checked_sub(1)?)?;
    spoken.stop.clone().map(|stop| (spoken.focus, stop))
}

/// A sentence of a screen.
struct Said {
    text: String,
    focus: Focus,
    stop: Option<Stop>,
}

fn all(screen: &Screen) -> Vec<Said> {
    let lang = screen.lang;
    let plain = |text: String| Said { text, focus: Focus::Main, stop: None };
    let card = screen.lesson.as_ref();
    let is_page = card.is_some_and(|card| card.place == Place::Page);
    let mut said: Vec<Said> = card.map(|card| plain(step_of(card, lang))).into_iter().collect();
    said.extend((!is_page).then(|| plain(tidy(&screen.top.letters()))));
    said.extend(screen.notice.iter().map(|notice| plain(tidy(&notice.letters()))));
    let on = |focus: Focus| move |Spoken { text, stop }: Spoken| Said { text, focus, stop };
    if let Some(over) = &screen.overlay {
        said.push(plain(format!("{}:", over.title)));
        said.extend(over.input.iter().map(|(label, typed)| plain(format!("{label}: {typed}"))));
        said.extend(spoken(&over.page, lang).into_iter().skip(1).map(on(Focus::Main)));
        return said;
    }
    if let Some(card) = card.filter(|card| card.place != Place::Nowhere) {
        let heads = [card.heading.letters(), card.page.clone()].into_iter();
        said.extend(heads.filter(|head| !head.is_empty()).chain(card.paragraphs()).map(plain));
        // Enter means something else in every step.
        said.extend(screen.bar.first().map(|key| plain(format!("{}: {}", key.said, key.word))));
        if is_page {
            return said;
        }
    }
    if let Some(console) = &screen.console {
        said.push(plain(format!("{}:", console.title)));
        said.extend(console.latest.iter().cloned().map(plain));
        let typed = format!("{}{}{}", console.input.0, console.input.1, console.placeholder);
        said.extend((!typed.is_empty()).then(|| plain(format!("kubectl: {typed}"))));
        said.push(plain(console.status.as_deref().unwrap_or(Kubectl::Spoken.text(lang)).into()));
        return said;
    }
    // A picture and a diagram speak their own sentences.
    let own: Vec<Spoken> = screen.panels.iter().flat_map(|it| spoken(&it.page, lang)).collect();
    for sentence in [&screen.headline.says, &screen.headline.more].map(|text| tidy(text)) {
        if !sentence.is_empty() && !own.iter().any(|one| one.text.contains(&sentence)) {
            said.push(plain(sentence));
        }
    }
    for panel in &screen.panels {
        said.push(plain(format!("{}:", tidy(&panel.title.letters()))));
        let title = tidy(&panel.page.title.letters());
        let own = spoken(&panel.page, lang).into_iter().filter(|one| one.text != title);
        said.extend(own.map(on(panel.focus)));
    }
    if let Some(strip) = &screen.strip {
        let args =
            [("now", number_format::moment(lang, strip.now)), ("end", strip.end_words(lang))];
        said.push(plain(Say::SpokenStrip.fill(lang, &args)));
        for mark in &strip.marks {
            let args = [("at", number_format::moment(lang, mark.at)), ("name", mark.name.clone())];
            let key = if mark.at > strip.known { Say::SpokenAhead } else { Say::SpokenMark };
            said.push(plain(key.fill(lang, &args)));
        }
    }
    said
}

/// The step indicator as a sentence.
fn step_of(card: &LessonCard, lang: Lang) -> String {
    let part = card.parts.iter().find(|(_, is_here)| *is_here).map_or("", |(name, _)| name);
    let title = format!("{}: {}", card.chapter, card.title);
    Path::Where.fill(lang, &[("title", title.as_str()), ("count", &card.count), ("part", part)])
}

fn tidy(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
