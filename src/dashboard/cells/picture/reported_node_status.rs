//! Draws the status that Kubernetes reports for each node, directly above its machine.

use crate::dashboard::cells::styled_line::{cut, width};
use crate::dashboard::color_palette::Tint;
use crate::dashboard::picture::{Belief, Cluster, Fault, Member, Node, Office, Standing};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Label;

use super::canvas::Canvas;

/// Three rows: what stands above all nodes, their states, what is left of their time.
pub(super) fn band(canvas: &mut Canvas<'_>, y: usize, cluster: &Cluster, members: bool) {
    let wide = canvas.width();
    canvas.fill((2, y), (wide.saturating_sub(4), 3), Tint::Band);
    let left = canvas.put(4, y, Label::Believed.text(canvas.lang), Tint::Quiet);
    let mut right = wide.saturating_sub(4);
    let idle = cluster.idle.iter().map(|office| match office {
        Office::Scheduler => Label::NoScheduler,
        Office::Controllers => Label::NoControllers,
    });
    let idle = idle.map(|key| format!(" ✖ {} ", key.text(canvas.lang)));
    let words: Vec<String> =
        idle.chain(cluster.strains.iter().map(|own| format!(" ▲ {} ", own.word))).collect();
    let signs = if members { 7 + 2 * cluster.etcd.len() } else { 2 };
    for (number, word) in words.into_iter().enumerate() {
        if number >= cluster.idle.len() && left + signs + width(&word) > right {
            break;
        }
        right = right.saturating_sub(width(&word));
        canvas.on(right, y, &word, (Tint::OnHeld, Tint::Held));
        right = right.saturating_sub(2);
    }
    if members && left + signs <= right + 1 {
        right = right.saturating_sub(5 + 2 * cluster.etcd.len());
        etcd(canvas, (right, y), &cluster.etcd, true);
        right = right.saturating_sub(2);
    }
    story(canvas, y, (left + 3, right), cluster);
}

/// The members as signs, where there is no room for their boxes.
pub(super) fn etcd(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    members: &[Member],
    is_named: bool,
) {
    let mut x = canvas.put(x, y, if is_named { "etcd " } else { "" }, Tint::Quiet);
    for member in members {
        let (sign, tint) = if member.is_cut { ("✂", Tint::Wait) } else { sign(member.standing) };
        let end = canvas.put(x, y, sign, tint);
        canvas.stands_for((x, y), (1, 1), &member.target);
        x = end + 1;
    }
}

/// The sign of a member, and what it means.
pub(super) const fn sign(standing: Standing) -> (&'static str, Tint) {
    match standing {
        Standing::Leader => ("★", Tint::Live),
        Standing::Follower => ("●", Tint::Quiet),
        Standing::Learner => ("○", Tint::Quiet),
        Standing::Removed => ("·", Tint::Quiet),
        Standing::Candidate => ("◆", Tint::Wait),
        Standing::Dead => ("✖", Tint::Lost),
        Standing::Frozen => ("❚", Tint::Wait),
    }
}

/// A Deployment between two versions, or the autoscaler, where there is room.
fn story(canvas: &mut Canvas<'_>, y: usize, (left, right): (usize, usize), cluster: &Cluster) {
    let mut parts: Vec<(String, Tint)> = Vec::new();
    let lang = canvas.lang;
    if let Some(it) = &cluster.rollout {
        let [old, new] = &it.versions;
        parts.push((format!("{}  ", it.name), Tint::Quiet));
        parts.push((format!("{old} {}", "■ ".repeat(it.ready[0].min(9))), Tint::Text));
        parts.push(("→ ".to_owned(), Tint::Quiet));
        parts.push((format!("{new} {}", "■ ".repeat(it.ready[1].min(9))), Tint::Live));
        parts.push(("□ ".repeat(it.coming.min(9)), Tint::Live));
    } else if let Some(it) = &cluster.scaler {
        let [pods, wanted] = it.pods;
        let key = if pods == wanted { Label::Scaler } else { Label::ScalerWants };
        let args =
            [("name", it.name.clone()), ("pods", pods.to_string()), ("wanted", wanted.to_string())];
        parts.push((key.fill(lang, &args), Tint::Text));
        if let Some(next) = it.next {
            let args = [("secs", next.as_secs().to_string())];
            parts.push((format!("  {}", Label::ScalerNext.fill(lang, &args)), Tint::Quiet));
        }
    }
    let long: usize = parts.iter().map(|(text, _)| width(text)).sum();
    if long == 0 || left + long > right {
        return;
    }
    let mut x = left.max((canvas.width().saturating_sub(long)) / 2).min(right - long);
    for (text, tint) in parts {
        x = canvas.put(x, y, &text, tint);
    }
}

/// What is believed of a node, above its machine: quiet while its heartbeats come.
///
/// The row of the countdown may be shorter than `room`.
pub(super) fn node(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    (room, below): (usize, usize),
    node: &Node,
) {
    // Where belief and truth differ, the belief is what catches the eye.
    let wrong =
        node.fault.is_some_and(|fault| fault != Fault::ProxyDead) && node.belief == Belief::Ready;
    let (word, tint) = match node.belief {
        Belief::Ready if wrong => ("Ready", Tint::Wait),
        Belief::Ready => ("Ready", Tint::Quiet),
        Belief::NotReady => ("NotReady", Tint::Text),
        Belief::Unknown => ("Unknown", Tint::Wait),
        Belief::Deleted => (Label::Deleted.text(canvas.lang), Tint::Wait),
        Belief::Nothing => (Label::Boots.text(canvas.lang), Tint::Quiet),
    };
    let name = canvas.put(x, y, &node.name, Tint::Text);
    canvas.put(name + 1, y, word, tint);
    canvas.stands_for((x, y), (node.name.chars().count(), 1), &node.target);
    let beat = node.beat.filter(|_| node.is_late() && node.belief != Belief::Unknown);
    // "Ago" says that the number is no countdown; the countdown is the row below, and says so.
    let age = beat.map(|beat| {
        let args = [("secs", beat.as_secs().to_string())];
        [Label::Silent.fill(canvas.lang, &args), format!("♥ {} s", args[0].1)]
    });
    let taken = node.name.chars().count() + 1 + word.len() + 1;
    let fits = |text: &&String| taken + width(text) <= room;
    if let Some(text) = age.iter().flatten().find(fits) {
        canvas.right(x + room, y, text, Tint::Wait);
    }
    if node.is_late() && node.fault != Some(Fault::Dead) || beat.is_some() {
        fuse(canvas, (x, y + 1), below, node);
    } else if let Some(pressure) = &node.pressure {
        let short = pressure.trim_end_matches("Pressure");
        let word = if width(pressure) + 2 <= below { pressure.as_str() } else { short };
        canvas.put(x, y + 1, &cut(&format!("▲ {word}"), below), Tint::Wait);
    }
}

/// What Kubernetes waits for at a node that it has given up, as a bar that drains.
pub(super) fn countdown(
    canvas: &mut Canvas<'_>,
    (x, y): (usize, usize),
    room: usize,
    cluster: &Cluster,
    node: &Node,
) {
    let waits = cluster.countdowns.iter().filter(|own| own.at == node.target);
    let Some(own) = waits.min_by_key(|own| own.left) else { return };
    let secs = format!(" {} s", own.secs());
    let long = format!("{secs} → {}", own.timeout.label().text(canvas.lang));
    let end = if width(&long) <= room + 1 { long } else { secs };
    let bar = room.saturating_sub(width(&end));
    let cells = u64::try_from(bar).unwrap_or(0).saturating_mul(own.secs());
    let left = usize::try_from(cells.div_ceil(own.whole.as_secs().max(1))).unwrap_or(bar).min(bar);
    let gone = canvas.put(x, y, &"━".repeat(left), Tint::Wait);
    let gone = canvas.put(gone, y, &"─".repeat(bar - left), Tint::Rest);
    canvas.put(gone, y, if bar == 0 { end.trim_start() } else { &end }, Tint::Text);
}

/// The least bar that can be seen to shrink.
const FUSE_MIN: usize = 3;

/// What is left until Kubernetes gives a silent node up, and what it will be then.
pub(super) fn fuse(canvas: &mut Canvas<'_>, (x, y): (usize, usize), room: usize, node: &Node) {
    let secs = node.grace.saturating_sub(node.beat.unwrap_or_default()).as_secs();
    let ends = [format!(" {secs} s → Unknown"), " → Unknown".to_owned(), " → ?".to_owned()];
    let fits = |text: &&String| FUSE_MIN + width(text) <= room;
    let end = ends.iter().filter(|_| node.belief != Belief::Unknown).find(fits);
    let bar = room - end.map_or(0, |text| width(text));
    let left = usize::try_from(node.left()).unwrap_or(0) * bar / 1_000;
    let left = if node.left() > 0 { left.max(1) } else { 0 };
    let gone = canvas.put(x, y, &"━".repeat(left), Tint::Wait);
    let gone = canvas.put(gone, y, &"─".repeat(bar.saturating_sub(left)), Tint::Rest);
    if let Some(text) = end {
        canvas.put(gone, y, text, Tint::Text);
    }
}
