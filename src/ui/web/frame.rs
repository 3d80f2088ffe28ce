//! Serializes a screen for the page: rows of styled cell runs, accessible text and key hints.

use prova_dashboard::app::App;
use prova_dashboard::cells::{ClickableRegion, HitTarget, draw};
use prova_dashboard::key_press::{KeyPress, parse_key};
use prova_dashboard::plain_text_renderer;
use prova_dashboard::screen_model::{KeyHint, Screen};
use prova_dashboard::screen_reader::describe_page_with_targets;
use prova_dashboard::theme::palette_index_to_rgb;
use prova_narration::number_format;
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Color, Modifier};
use ratatui::text::Span;
use serde_json::{Value, json};

const BOLD: u8 = 1;
const UNDERLINED: u8 = 2;
/// The flag for line, block and dot characters. The page draws these itself, because fonts leave gaps between
/// them.
const CUSTOM_DRAWN: u8 = 4;
/// A symbol whose glyph may not match its cell width.
const SYMBOL: u8 = 8;
/// Marks a selection, a notice or the cursor. The page uses a tint where a terminal uses reverse video.
const MARKED: u8 = 16;

/// The maximum number of screen reader sentences. Longer lists must be filtered.
const SENTENCES_MAX: usize = 500;

/// A cell's foreground color, background color and style flags.
type CellStyle = (u32, u32, u8);

/// Renders the dashboard and stores the clickable areas in `hits`.
pub(crate) fn render_frame(app: &mut App, hits: &mut Vec<ClickableRegion>) -> Value {
    let (screen, theme) = (app.screen(), app.look().theme);
    let (width, height) = screen.size;
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width, height });
    *hits = draw(&screen, theme, &mut buffer);
    let background = to_rgb(theme.ground().bg.unwrap_or_default()).unwrap_or(0xff_ffff);
    let rows = buffer.content.chunks(usize::from(width.max(1)));
    let rows: Vec<Value> = rows
        .take(usize::from(height.saturating_sub(1)))
        .map(|row| encode_row(row, background))
        .collect();
    let area = |hit: &ClickableRegion| {
        let Rect { x, y, width, height } = hit.area;
        json!([x, y, width, height, hit.what == HitTarget::Strip])
    };
    let is_typing = app.has_text_input_focus()
        || screen.overlay.as_ref().is_some_and(|overlay| overlay.input.is_some());
    let hints = screen.bar.iter().filter(|hint| hint.key != "q").chain([&screen.more]);
    json!({
        "rows": rows,
        "ground": background,
        "hits": hits.iter().map(area).collect::<Vec<_>>(),
        "keys": hints.map(key_hint_json).collect::<Vec<_>>(),
        "headline": screen.headline.says,
        "notice": screen.notice.as_ref().map(|notice| notice.letters()),
        "sentences": (!app.is_chasing()).then(|| accessible_text(&screen, app.is_playing())).flatten(),
        "chosen": selected_line_text(&screen).filter(|_| !app.is_playing()),
        "picture": is_picture_main_content(&screen),
        "typing": is_typing,
        "prompt": app.is_at_prompt(),
        "reading": screen.console.as_ref().is_some_and(|console| console.is_reading),
        "scrollback": screen.console.as_ref().map(|console| {
            let (above, below) = console.hidden_rows;
            json!({ "above": above, "visible": console.rows.len(), "below": below })
        }),
        "exercise": app.current_exercise_id(),
        "solved": app.can_advance() && !app.is_verdict_outdated(),
        "editable": app.needs_editor(),
        "chapter": app.current_chapter_id(),
        "run": run_status_json(app, &screen),
    })
}

/// The screen reader text. It is omitted during playback, unless the console or an overlay is open.
fn accessible_text(screen: &Screen, is_playing: bool) -> Option<Vec<String>> {
    let is_read = !is_playing || screen.console.is_some() || screen.overlay.is_some();
    let all = is_read.then(|| plain_text_renderer::sentences(screen))?;
    Some(all.into_iter().take(SENTENCES_MAX).collect())
}

/// Whether a diagram is the screen's main content. If so, phones get a character grid that is wider than
/// their display.
fn is_picture_main_content(screen: &Screen) -> bool {
    let has_picture = screen.panels.iter().any(|panel| panel.page.picture().is_some());
    has_picture && screen.strip.is_some() && screen.overlay.is_none() && screen.console.is_none()
}

fn selected_line_text(screen: &Screen) -> Option<String> {
    let panel = || screen.panels.iter().find(|panel| panel.active && panel.moved);
    let (page, stop) = match &screen.overlay {
        Some(overlay) => (&overlay.page, overlay.chosen.as_ref()?),
        None => panel().and_then(|panel| Some((&*panel.page, panel.chosen.as_ref()?)))?,
    };
    let mut all = describe_page_with_targets(page, screen.lang).into_iter();
    all.find(|sentence| sentence.stop.as_ref() == Some(stop)).map(|sentence| sentence.text)
}

fn run_status_json(app: &App, screen: &Screen) -> Option<Value> {
    let timeline = app.current_branch()?.timeline;
    let (now, end) = (timeline.cursor().at, timeline.end());
    let share = u128::from(now.as_nanos()) * 10_000 / u128::from(end.as_nanos().max(1));
    let format_time = if app.is_playing() {
        number_format::format_timestamp
    } else {
        number_format::compact_timestamp
    };
    Some(json!({
        "number": app.run_number(),
        "name": crate::store::file_name(app.current_branch()?.name),
        "playing": app.is_playing(),
        "share": u64::try_from(share).ok(),
        "time": format_time(screen.lang, now),
        "pace": app.speed_label(),
        "digest": app.digest().map(|digest| digest.to_string()),
    }))
}

/// Serializes a key bar hint with its key or key pair, such as `↑↓`.
fn key_hint_json(hint: &KeyHint) -> Value {
    let several = || {
        let words: Vec<&str> = hint.key.split([' ', '/']).collect();
        let chars = || {
            let arrows = hint.key.chars().filter(|ch| "←↑→↓".contains(*ch));
            let shift = if hint.key.starts_with('⇧') { "⇧" } else { "" };
            arrows.filter_map(|arrow| parse_key(&format!("{shift}{arrow}"))).collect()
        };
        words.into_iter().map(parse_key).collect::<Option<Vec<KeyPress>>>().unwrap_or_else(chars)
    };
    let presses = parse_key(&hint.key).map_or_else(several, |press| vec![press]);
    let presses = presses.iter().filter(|_| !hint.said.is_empty()).map(KeyPress::to_string);
    json!({ "label": hint.key, "word": hint.word, "presses": presses.collect::<Vec<_>>() })
}

/// Encodes a row as runs of (text, width in cells, style).
fn encode_row(row: &[Cell], background: u32) -> Value {
    let mut runs: Vec<(String, usize, CellStyle)> = Vec::new();
    let mut cells = row.iter();
    while let Some(cell) = cells.next() {
        let (symbol, style) = (cell.symbol(), cell_style(cell, background));
        let width = if style.2 & SYMBOL == 0 { 1 } else { Span::raw(symbol).width().max(1) };
        // A wide symbol covers the next cell.
        cells.by_ref().take(width - 1).for_each(drop);
        match runs.last_mut().filter(|last| last.2 == style && style.2 & SYMBOL == 0) {
            Some(last) => {
                last.0.push_str(symbol);
                last.1 += 1;
            }
            None => runs.push((symbol.to_owned(), width, style)),
        }
    }
    let run = |(text, width, (fg, bg, flags))| json!([text, width, fg, bg, flags]);
    runs.into_iter().map::<Value, _>(|cells: (String, usize, CellStyle)| run(cells)).collect()
}

fn cell_style(cell: &Cell, background: u32) -> CellStyle {
    let (fg, bg) = (to_rgb(cell.fg).unwrap_or(0), to_rgb(cell.bg).unwrap_or(background));
    let flag = |modifier, flag| if cell.modifier.contains(modifier) { flag } else { 0 };
    let mut chars = cell.symbol().chars();
    let kind = match (chars.next(), chars.next()) {
        (Some(..'\u{250}'), None) => 0,
        (Some('\u{2500}'..='\u{259f}' | '\u{2800}'..='\u{28ff}'), None) => CUSTOM_DRAWN,
        _ => SYMBOL,
    };
    let flags = kind | flag(Modifier::BOLD, BOLD) | flag(Modifier::UNDERLINED, UNDERLINED);
    (fg, bg, flags | flag(Modifier::REVERSED, MARKED))
}

/// Converts to `0xRRGGBB`. Returns `None` for terminal-defined colors.
fn to_rgb(colour: Color) -> Option<u32> {
    let (red, green, blue) = if let Color::Rgb(red, green, blue) = colour {
        (red, green, blue)
    } else if let Color::Indexed(index) = colour {
        palette_index_to_rgb(index)
    } else {
        return None;
    };
    Some(u32::from_be_bytes([0, red, green, blue]))
}
