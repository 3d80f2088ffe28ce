//! Draws each client's requests as a row: the Services that they pass, and where they fail.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Cluster, Route, State};
use crate::narration::number_format;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::dashboard::views::cluster_picture::Label;
use crate::texts::dashboard::views::map_layers::LayerLabel;

use super::canvas::Canvas;
use super::view_frame::customers;

/// With more routes than this, one row sums them up.
const ROUTES_MAX: usize = 3;
const NAME_MAX: usize = 14;

/// How many rows the clients take.
pub(super) fn client_rows(cluster: &Cluster) -> usize {
    cluster.routes.len().clamp(usize::from(cluster.customers.is_some()), ROUTES_MAX)
}

/// Text, its meaning, and the ground behind it.
type Part = (String, Tint, Tint);

/// Draws the clients in the rows above `bottom`.
pub(super) fn clients(canvas: &mut Canvas<'_>, bottom: usize, cluster: &Cluster) {
    let mut routes: Vec<&Route> = cluster.routes.iter().collect();
    if routes.is_empty() || routes.len() > ROUTES_MAX {
        customers(canvas, bottom.saturating_sub(1), cluster);
        // The rows above the sum show the routes that need them most.
        routes.sort_by_key(|own| std::cmp::Reverse((own.state, own.hops.len())));
        routes.truncate(ROUTES_MAX - 1);
    }
    let top = bottom.saturating_sub(client_rows(cluster));
    let room = canvas.width().saturating_sub(7);
    let lang = canvas.lang;
    // All rows take the same form, so that a Service which they share stands in one column.
    let rows =
        |form: usize| routes.iter().map(|own| row(own, &routes, form, lang)).collect::<Vec<_>>();
    let fits = |rows: &Vec<Vec<Part>>| {
        rows.iter().all(|row| row.iter().map(|part| width(&part.0)).sum::<usize>() <= room)
    };
    let rows = (0..FORMS - 1).map(rows).find(fits).unwrap_or_else(|| rows(FORMS - 1));
    for (y, row) in (top..).zip(rows) {
        canvas.fill((2, y), (canvas.width().saturating_sub(4), 1), Tint::Band);
        row.into_iter().fold(4, |x, (text, tint, ground)| canvas.on(x, y, &text, (tint, ground)));
    }
}

/// The forms of a row, from the widest.
const FORMS: usize = 5;

fn row(route: &Route, all: &[&Route], form: usize, lang: Lang) -> Vec<Part> {
    let rate = |own: &Route| {
        let rate = number_format::rate(lang, own.rate);
        match form {
            0 | 1 => Label::Rate.fill(lang, &[("rate", rate)]),
            2 | 3 => format!("{rate}/s"),
            _ => String::new(),
        }
    };
    let names = all.iter().map(|own| width(&own.name)).max().unwrap_or(0).min(NAME_MAX);
    let rates = all.iter().map(|own| width(&rate(own))).max().unwrap_or(0);
    let plain = |text: String, tint: Tint| (text, tint, Tint::Band);
    let mut parts = vec![
        plain(format!("{:<names$} ", cut(&route.name, names)), Tint::Text),
        plain(format!("{:>rates$} ", rate(route)), Tint::Quiet),
    ];
    let line = if form == 0 { 3 } else { 1 };
    let stops_at = route.breaks_at.filter(|_| route.state == State::Lost).unwrap_or(usize::MAX);
    for (place, (name, works)) in route.hops.iter().enumerate() {
        let name = cut(name, if form < FORMS - 1 { NAME_MAX } else { 8 });
        let (arrow, tint) = match route.breaks_at == Some(place) {
            true if place == stops_at => (format!("{}✖", "━".repeat(line)), Tint::Lost),
            true => (format!("{}▶", "╌".repeat(line)), Tint::Lost),
            false if place > stops_at || route.state == State::Idle => {
                (format!("{}▶", "╌".repeat(line)), Tint::Rest)
            }
            false => (format!("{}▶", "━".repeat(line)), Tint::Live),
        };
        parts.push(plain(arrow, tint));
        parts.push(match (*works, route.breaks_at == Some(place)) {
            (false, true) => (format!(" ◌ {name} "), Tint::OnHeld, Tint::Lost),
            (false, false) => plain(format!(" ◌ {name} "), Tint::Quiet),
            (true, _) => (format!(" ● {name} "), Tint::Text, Tint::Pod),
        });
    }
    let is_failing = route.state >= State::Degraded;
    let lost = if is_failing { Label::Lost.pair() } else { LayerLabel::LostEarlier.pair() };
    let lost = lost.fill(lang, &[("count", number_format::count(lang, route.lost))]);
    let (sign, tint) = if is_failing { ("✖", Tint::Lost) } else { ("✔", Tint::Live) };
    // A short route has room for words where the longer one has its further hops.
    let is_short = all.iter().any(|own| own.hops.len() > route.hops.len());
    let words = (form == 0 || is_short).then(|| route.outcome().text(lang));
    let lost = (route.lost > 0 && (form < 3 || is_failing)).then_some(lost);
    match (route.state, words, lost) {
        (State::Idle, ..) => {}
        (_, None, Some(lost)) if is_failing => parts.push(plain(format!(" ✖ {lost}"), tint)),
        (_, words, lost) => {
            parts.push(plain(format!(" {sign} {}", words.unwrap_or_default()), tint));
            parts.extend(lost.map(|lost| plain(format!("  {lost}"), Tint::Quiet)));
        }
    }
    parts
}
