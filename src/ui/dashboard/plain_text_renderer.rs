//! Renders a screen as numbered sentences, for screen readers, pipes and logs.
//!
//! Every visible page is described in full. Entering a sentence's number selects the item that it refers to.

use crate::narration::number_format;
use crate::ui_texts::dashboard::general::DashboardText;
use crate::ui_texts::dashboard::guided_path::GuidedPathText;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;
use crate::ui_texts::escaping::escape_unprintable;
use crate::ui_texts::{Key as _, Lang};

use super::lesson_card::{CardPlacement, LessonCard};
use super::screen_model::{Console, Focus, Screen};
use super::screen_reader::{SpokenLine, describe_page_with_targets};
use super::selectable_lines::LineSelection;

/// Describes a screen as a list of sentences.
pub fn sentences(screen: &Screen) -> Vec<String> {
    collect_sentences(screen)
        .into_iter()
        .map(|sentence| escape_unprintable(&sentence.text).into_owned())
        .collect()
}

/// The sentences of a screen, numbered from 1.
pub fn numbered_sentences(screen: &Screen) -> Vec<String> {
    let overlay = screen.overlay.as_ref().and_then(|overlay| overlay.chosen.as_ref());
    let selected = match (&screen.overlay, overlay) {
        (Some(_), selected) => selected,
        (None, _) => {
            screen.panels.iter().find(|panel| panel.active).and_then(|panel| panel.chosen.as_ref())
        }
    };
    let lines = collect_sentences(screen).into_iter().enumerate();
    lines
        .map(|(index, sentence)| {
            let is_selected =
                sentence.selection.is_some() && sentence.selection.as_ref() == selected;
            let marker = if is_selected {
                format!("{}: ", DashboardText::SpokenHere.text(screen.lang))
            } else {
                String::new()
            };
            format!("{}. {marker}{}", index + 1, escape_unprintable(&sentence.text))
        })
        .collect()
}

/// Describes the view keys and the key bar. Printed once rather than with every screen.
pub fn describe_key_bindings(screen: &Screen) -> String {
    let views: Vec<String> = screen.tabs.iter().map(|tab| tab.words()).collect();
    let keys: Vec<String> =
        screen.bar.iter().map(|hint| format!("{} {}", hint.said, hint.word)).collect();
    let mut lines = Vec::new();
    if !views.is_empty() {
        lines.push(DashboardText::SpokenViews.fill(screen.lang, &[("views", views.join(", "))]));
    }
    if !keys.is_empty() {
        lines.push(DashboardText::SpokenKeys.fill(screen.lang, &[("keys", keys.join(", "))]));
    }
    lines.join(" ")
}

/// Returns the panel and line for a 1-based sentence number, if it is selectable.
pub fn sentence_target(screen: &Screen, number: usize) -> Option<(Focus, LineSelection)> {
    let lines = collect_sentences(screen);
    let sentence = lines.get(number.checked_sub(1)?)?;
    sentence.selection.clone().map(|selection| (sentence.focus, selection))
}

struct ScreenSentence {
    text: String,
    focus: Focus,
    selection: Option<LineSelection>,
}

fn collect_sentences(screen: &Screen) -> Vec<ScreenSentence> {
    let lang = screen.lang;
    let plain = |text: String| ScreenSentence { text, focus: Focus::Main, selection: None };
    let card = screen.lesson.as_ref();
    let is_page = card.is_some_and(|card| card.place == CardPlacement::Page);
    let mut lines: Vec<ScreenSentence> =
        card.map(|card| plain(describe_step(card, lang))).into_iter().collect();
    lines.extend((!is_page).then(|| plain(collapse_whitespace(&screen.top.letters()))));
    lines.extend(screen.notice.iter().map(|notice| plain(collapse_whitespace(&notice.letters()))));
    let in_panel = |focus: Focus| {
        move |SpokenLine { text, stop: selection }: SpokenLine| ScreenSentence {
            text,
            focus,
            selection,
        }
    };
    if let Some(overlay) = &screen.overlay {
        lines.push(plain(format!("{}:", overlay.title)));
        lines.extend(overlay.input.iter().map(|(label, typed)| plain(format!("{label}: {typed}"))));
        lines.extend(
            describe_page_with_targets(&overlay.page, lang)
                .into_iter()
                .skip(1)
                .map(in_panel(Focus::Main)),
        );
        return lines;
    }
    if let Some(card) = card.filter(|card| card.place != CardPlacement::Nowhere) {
        let heads = [card.heading.letters(), card.page.clone()].into_iter();
        lines.extend(heads.filter(|head| !head.is_empty()).chain(card.paragraphs()).map(plain));
        // Always describe the Enter key, because its action depends on the current lesson step.
        lines.extend(screen.bar.first().map(|key| plain(format!("{}: {}", key.said, key.word))));
        if is_page {
            return lines;
        }
    }
    if let Some(console) = &screen.console {
        lines.extend(console_lines(console, lang).into_iter().map(plain));
        return lines;
    }
    let headline_position = lines.len();
    for panel in &screen.panels {
        lines.push(plain(format!("{}:", collapse_whitespace(&panel.title.letters()))));
        let title = collapse_whitespace(&panel.page.title.letters());
        let page_lines = describe_page_with_targets(&panel.page, lang)
            .into_iter()
            .filter(|line| line.text != title);
        lines.extend(page_lines.map(in_panel(panel.focus)));
    }
    // Most pictures and diagrams already include their headline.
    let is_missing = |sentence: &String| {
        let mut page_lines = lines[headline_position..].iter();
        // The map's log may have a stop's sentence too, but the lecture must begin with it.
        let is_caption = screen.caption.as_ref().is_some_and(|caption| caption.number.is_some());
        !sentence.is_empty() && (is_caption || !page_lines.any(|line| line.text.contains(sentence)))
    };
    let headline = [&screen.headline.says, &screen.headline.more];
    let headline = headline.map(|text| collapse_whitespace(text)).into_iter().filter(is_missing);
    let waits = screen.caption.iter().flat_map(|caption| caption.waits.iter().cloned());
    let notes =
        screen.notes.iter().map(|note| DashboardText::SpokenNote.fill(lang, &[("note", note)]));
    let headline: Vec<ScreenSentence> = headline.chain(waits).chain(notes).map(plain).collect();
    lines.splice(headline_position..headline_position, headline);
    let notes = crate::dashboard::cells::guiding_sentences(screen).unwrap_or_default();
    lines.extend(notes.iter().map(|sentence| plain(sentence.letters())));
    lines.extend(timeline_sentences(screen).into_iter().map(plain));
    lines
}

fn timeline_sentences(screen: &Screen) -> Vec<String> {
    let Some(strip) = &screen.strip else { return Vec::new() };
    let lang = screen.lang;

    let args =
        [("now", number_format::format_timestamp(lang, strip.now)), ("end", strip.end_words(lang))];
    let mut lines = vec![DashboardText::SpokenStrip.fill(lang, &args)];
    for mark in &strip.marks {
        let args =
            [("at", number_format::format_timestamp(lang, mark.at)), ("name", mark.name.clone())];
        let key = if mark.at > strip.known {
            DashboardText::SpokenAhead
        } else {
            DashboardText::SpokenMark
        };
        lines.push(key.fill(lang, &args));
    }
    lines
}

fn describe_step(card: &LessonCard, lang: Lang) -> String {
    let part = card.parts.iter().find(|(_, is_current)| *is_current).map_or("", |(name, _)| name);
    let title = format!("{}: {}", card.chapter, card.title);
    let position = GuidedPathText::Position
        .fill(lang, &[("title", title.as_str()), ("count", &card.count), ("part", part)]);
    if card.optional.is_empty() { position } else { format!("{position}; {}", card.optional) }
}

fn collapse_whitespace(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn console_lines(console: &Console, lang: Lang) -> Vec<String> {
    let mut lines = vec![format!("{}:", console.title)];
    lines.extend(console.latest.iter().cloned());
    let typed = format!("{}{}{}", console.input.0, console.input.1, console.placeholder);
    if !typed.is_empty() || console.is_reading {
        lines.push(format!("{}{typed}", console.label));
    }
    let hint = if console.placeholder.is_empty() {
        KubectlPromptText::ScreenReaderHint
    } else {
        KubectlPromptText::ScreenReaderLessonHint
    };
    let hint = (!console.is_reading).then(|| hint.text(lang).to_owned());
    lines.extend(console.status.clone().or(hint));
    lines
}
