//! Custom key bindings take effect and appear wherever a key is named.

use prova_course::LearnerProgress;
use prova_dashboard::app::{App, DisplayOptions, HostEffect};
use prova_dashboard::key_bindings_parser::parse_bindings_file;
use prova_dashboard::key_press::{Key, KeyPress};
use prova_dashboard::plain_text_renderer;
use prova_dashboard::views::VIEWS;
use prova_ui_texts::Lang;

use crate::stage::{keys, open, screen_text};

const CUSTOM_KEYS: &str = r#"(version: 1, keys: {
    "sonraki olay": ["ö"], "play": ["p", "Space"], "neden?": ["F"], "yardım": ["y"],
    "ham nesne": [], "aşağı": ["↓", "^N"], "çık": ["x"], "kaydet": ["^S"], "ipucu": ["ı"],
    "dallar": ["^B"], "süzgeç": ["ü"], "komutlar": ["ç"],
})"#;

fn set_custom_keys(app: &mut App) {
    app.set_keys(parse_bindings_file("tuslar.ron", CUSTOM_KEYS).value.expect("keys"));
}

#[test]
fn custom_keys_replace_the_defaults() {
    let mut app = open("node-failure", DisplayOptions::default());
    set_custom_keys(&mut app);
    let start = app.screen().top.letters();
    keys(&mut app, "shift+right >");
    assert_eq!(app.screen().top.letters(), start);
    let notice = app.screen().notice.expect("a word").letters();
    assert!(notice.contains("y bütün tuşları gösterir"), "{notice}");
    keys(&mut app, "ö");
    assert_ne!(app.screen().top.letters(), start);
    keys(&mut app, "p");
    assert!(app.is_playing());
    keys(&mut app, "space");
    assert!(!app.is_playing());
    keys(&mut app, "1 down down F");
    assert!(screen_text(&mut app).contains("Neden?"));
    // All Turkish variants of i map to one key.
    keys(&mut app, "esc İ");
    assert_eq!(app.screen().overlay.expect("a hint").title, "İpucu");
    keys(&mut app, "esc q");
    assert_eq!(app.effects(), []);
    keys(&mut app, "x");
    assert_eq!(app.effects(), [HostEffect::Quit]);
}

#[test]
fn custom_key_bindings_appear_in_key_bar_help_and_command_palette() {
    let mut app =
        open("node-failure", DisplayOptions { size: (240, 80), ..DisplayOptions::default() });
    set_custom_keys(&mut app);
    let screen = app.screen();
    let bar: Vec<(&str, &str)> =
        screen.bar.iter().map(|hint| (hint.key.as_str(), hint.word.as_str())).collect();
    for expected in [("p", "oynat"), ("⇧← ö", "olay"), ("F", "neden?"), ("ç", "komutlar")] {
        assert!(bar.contains(&expected), "{expected:?} in {bar:?}");
    }
    assert_eq!(screen.more.key, "y");
    let text = plain_text_renderer::describe_key_bindings(&screen);
    assert!(text.contains("p oynat, , . adım, < ö olay") && text.contains("F neden?"), "{text}");
    keys(&mut app, "y");
    let help = plain_text_renderer::sentences(&app.screen()).join("\n");
    for expected in ["p Space", "^N", "^S"] {
        assert!(help.contains(expected), "{expected} in {help}");
    }
    assert!(help.contains("ç yaml"), "what has no key is reached by its name: {help}");
    keys(&mut app, "esc ç kaydet");
    let found = plain_text_renderer::sentences(&app.screen()).join("\n");
    assert!(found.contains("^S"), "{found}");
}

#[test]
fn custom_keys_apply_to_lists_but_not_text_input() {
    let mut app = App::new(DisplayOptions::default(), LearnerProgress::default());
    set_custom_keys(&mut app);
    let text = plain_text_renderer::sentences(&app.screen()).join("\n");
    assert!(text.contains("p oynatır, ö sonraki olaya gider, F nedenini"), "{text}");
    let chosen = |app: &mut App| app.screen().panels[0].chosen.clone();
    let first = chosen(&mut app);
    keys(&mut app, "ctrl+n");
    assert_ne!(chosen(&mut app), first);
    keys(&mut app, "k");
    assert_eq!(chosen(&mut app), first);
    // Text input ignores key bindings.
    keys(&mut app, "l xpy");
    assert_eq!(
        app.screen().overlay.and_then(|overlay| overlay.input).map(|(_, typed)| typed),
        Some("xpy".to_owned())
    );
    keys(&mut app, "backspace backspace backspace ctrl+n ctrl+n");
    let selected = app.screen().overlay.expect("a list").chosen;
    app.press(KeyPress::of(Key::Up));
    assert_ne!(app.screen().overlay.expect("a list").chosen, selected);
    keys(&mut app, "esc");
    assert!(app.screen().overlay.is_none());
}

#[test]
fn no_screen_shows_an_unfilled_key_placeholder() {
    for lang in [Lang::Tr, Lang::En] {
        let options = DisplayOptions { lang, size: (160, 45), ..DisplayOptions::default() };
        let mut lines = vec!["n", ": kaydet enter", "c", "v", "/", "s", "?", "f", "tab h", "m"];
        lines.extend(["e", "r"]);
        let hints: Vec<String> = VIEWS.iter().map(|view| format!("{} h", view.keys())).collect();
        for line in lines.into_iter().chain(hints.iter().map(String::as_str)) {
            let mut app = open("node-failure", options);
            keys(&mut app, line);
            let screen = app.screen();
            let asks = screen.overlay.is_some();
            assert_eq!(asks, line.ends_with(['h', 'c', 'v', '/', '?', 'f', 'm']), "{line}");
            let notice = screen.notice.as_ref().map(|notice| notice.letters()).unwrap_or_default();
            let text = format!("{notice}\n{}", plain_text_renderer::sentences(&screen).join("\n"));
            assert!(!text.contains("{key_"), "{line}: {text}");
        }
    }
}
