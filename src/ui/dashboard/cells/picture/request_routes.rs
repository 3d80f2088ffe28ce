//! Draws one row per client, showing the Services on its route and where requests fail.

use crate::dashboard::cells::styled_line::{display_width, truncate};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{ClientRoute, ClusterPicture, ElementState};
use crate::kernel::StableSort as _;
use crate::narration::number_format;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::map_layers::LayerLabel;
use crate::ui_texts::{Key as _, Lang};

use super::canvas::PictureCanvas;
use super::view_frame::draw_client_summary;

/// The maximum number of route rows. If there are more routes, the last row shows a summary.
const MAX_ROUTES: usize = 3;
const MAX_NAME_WIDTH: usize = 14;

pub(super) fn client_rows(cluster: &ClusterPicture) -> usize {
    cluster.routes.len().clamp(usize::from(cluster.customers.is_some()), MAX_ROUTES)
}

/// The text, its colour and its background.
type TintedText = (String, Tint, Tint);

/// Draws the clients in the rows above `bottom`.
pub(super) fn draw_clients(
    canvas: &mut PictureCanvas<'_>,
    bottom: usize,
    cluster: &ClusterPicture,
) {
    let mut routes: Vec<&ClientRoute> = cluster.routes.iter().collect();
    if routes.is_empty() || routes.len() > MAX_ROUTES {
        draw_client_summary(canvas, bottom.saturating_sub(1), cluster);
        // Show the least healthy routes above the summary.
        routes.stable_sort_by_key(|route| std::cmp::Reverse((route.state, route.hops.len())));
        routes.truncate(MAX_ROUTES - 1);
    }
    let top = bottom.saturating_sub(client_rows(cluster));
    let available_width = canvas.width().saturating_sub(7);
    let lang = canvas.lang;
    // Use the same format for all rows, so that a shared Service lines up.
    let rows = |form: usize| {
        let format = |route: &&ClientRoute| format_route(route, &routes, form, usize::MAX, lang);
        routes.iter().map(format).collect::<Vec<_>>()
    };
    let fits = |rows: &Vec<Vec<TintedText>>| {
        rows.iter().all(|row| {
            row.iter().map(|part| display_width(&part.0)).sum::<usize>() <= available_width
        })
    };
    let rows = (0..FORMAT_COUNT - 1).map(rows).find(fits);
    let rows = rows.unwrap_or_else(|| {
        let shorten = |route: &&ClientRoute| {
            let width = canvas.width().saturating_sub(4);
            let mut row = format_route(route, &routes, FORMAT_COUNT - 1, width, lang);
            elide_first_hops(&mut row, route, width);
            row
        };
        routes.iter().map(shorten).collect()
    });
    for (y, row) in (top..).zip(rows) {
        canvas.fill_background((2, y), (canvas.width().saturating_sub(4), 1), Tint::Band);
        row.into_iter().fold(4, |x, (text, tint, background)| {
            canvas.draw_on_background(x, y, &text, tint, background)
        });
    }
}

/// Removes the hops before the failing hop (or before the last hop), if that hop would otherwise be cut off.
fn elide_first_hops(row: &mut Vec<TintedText>, route: &ClientRoute, width: usize) {
    // The name and the rate come first, then an arrow and a box for each hop.
    let hop = route.breaks_at.unwrap_or(usize::MAX).min(route.hops.len().saturating_sub(1));
    let end: usize = row.iter().take(4 + 2 * hop).map(|part| display_width(&part.0)).sum();
    if hop > 0 && end > width {
        row.splice(1..2 + 2 * hop, [("…".to_owned(), Tint::Quiet, Tint::Band)]);
    }
}

/// The number of row formats. Format 0 is the widest.
const FORMAT_COUNT: usize = 5;

fn format_route(
    route: &ClientRoute,
    routes: &[&ClientRoute],
    form: usize,
    max_width: usize,
    lang: Lang,
) -> Vec<TintedText> {
    let rate = |route: &ClientRoute| {
        let rate = number_format::format_rate(lang, route.rate);
        match form {
            0 | 1 => PictureLabel::Rate.fill(lang, &[("rate", rate)]),
            2 | 3 => format!("{rate}/s"),
            _ => String::new(),
        }
    };
    let names = routes
        .iter()
        .map(|route| display_width(&route.name))
        .max()
        .unwrap_or(0)
        .min(MAX_NAME_WIDTH);
    let rates = routes.iter().map(|route| display_width(&rate(route))).max().unwrap_or(0);
    let plain = |text: String, tint: Tint| (text, tint, Tint::Band);
    let mut parts = vec![
        plain(format!("{:<names$} ", truncate(&route.name, names)), Tint::Text),
        plain(format!("{:>rates$} ", rate(route)), Tint::Quiet),
    ];
    let line = if form == 0 { 3 } else { 1 };
    let stops_at =
        route.breaks_at.filter(|_| route.state == ElementState::Lost).unwrap_or(usize::MAX);
    for (index, (name, is_up)) in route.hops.iter().enumerate() {
        let name = truncate(name, if form < FORMAT_COUNT - 1 { MAX_NAME_WIDTH } else { 8 });
        let (arrow, tint) = match route.breaks_at == Some(index) {
            true if index == stops_at => (format!("{}✖", "━".repeat(line)), Tint::Lost),
            true => (format!("{}▶", "╌".repeat(line)), Tint::Lost),
            false if index > stops_at || route.state == ElementState::Idle => {
                (format!("{}▶", "╌".repeat(line)), Tint::Rest)
            }
            false => (format!("{}▶", "━".repeat(line)), Tint::Live),
        };
        parts.push(plain(arrow, tint));
        parts.push(match (*is_up, route.breaks_at == Some(index)) {
            (false, true) => (format!(" ◌ {name} "), Tint::OnHeld, Tint::Lost),
            (false, false) => plain(format!(" ◌ {name} "), Tint::Quiet),
            (true, _) => (format!(" ● {name} "), Tint::Text, Tint::Pod),
        });
    }
    let is_failing = route.state >= ElementState::Degraded;
    let lost = if is_failing { PictureLabel::Lost.pair() } else { LayerLabel::LostEarlier.pair() };
    let lost = lost.fill(lang, &[("count", number_format::format_count(lang, route.lost))]);
    let (sign, tint) = if is_failing { ("✖", Tint::Lost) } else { ("✔", Tint::Live) };
    // A route with fewer hops shows its outcome in words, unless the screen would cut them off.
    let is_short = routes.iter().any(|other| other.hops.len() > route.hops.len());
    let outcome = route.outcome().text(lang);
    let used: usize = parts.iter().map(|part| display_width(&part.0)).sum();
    let has_room = used + display_width(&format!(" {sign} {outcome}")) <= max_width;
    let outcome = (form == 0 || is_short && has_room).then_some(outcome);
    let lost = (route.lost > 0 && (form < 3 || is_failing)).then_some(lost);
    if let Some(reason) = &route.stop_reason {
        parts.push(plain(format!(" ▲ {reason}"), Tint::Wait));
        return parts;
    }
    match (route.state, outcome, lost) {
        (ElementState::Idle, ..) => {}
        (_, None, Some(lost)) if is_failing => parts.push(plain(format!(" ✖ {lost}"), tint)),
        (_, outcome, lost) => {
            parts.push(plain(format!(" {sign} {}", outcome.unwrap_or_default()), tint));
            parts.extend(lost.map(|lost| plain(format!("  {lost}"), Tint::Quiet)));
        }
    }
    parts
}
