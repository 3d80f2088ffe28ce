//! Finds the links between etcd's members that a `slow_link` fault delays or makes lose messages.

use crate::dashboard::picture::SlowLink;
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{LinkSpec, Slot, Span};
use crate::narration::number_format::{format_percent, format_span};
use crate::ui_texts::dashboard::views::election::SlowLinkText;
use crate::ui_texts::{Key as _, Lang};

const MILLION: u32 = 1_000_000;

/// The slow or lossy links. Those with the same faults are one item.
pub(in crate::dashboard::views) fn slow_links(
    cx: &ViewContext<'_>,
    slots: &[Slot],
) -> Vec<SlowLink> {
    // Such a fault has no symptom of its own, so it may be what an exercise asks for.
    if cx.hides_answers {
        return Vec::new();
    }
    let network = cx.run.sim().links();
    let mut links: Vec<SlowLink> = Vec::new();
    for (first, from) in slots.iter().enumerate() {
        for (second, to) in slots.iter().enumerate().skip(first + 1) {
            let faults = cx.run.active_faults().slow_links_between(network, *from, *to);
            let label = describe_faults(cx.lang, &faults);
            if label.is_empty() || network.severs(*from, *to) {
                continue;
            }
            if let Some(same) = links.iter_mut().find(|link| link.label == label) {
                same.pairs.push([first, second]);
            } else {
                let is_lossy = faults.iter().any(|fault| fault.loss_ppm > 0);
                let pairs = vec![[first, second]];
                links.push(SlowLink { pairs, is_lossy, ends: String::new(), label });
            }
        }
    }
    for link in &mut links {
        link.ends = name_ends(cx.lang, &link.pairs, slots.len());
    }
    links
}

/// Words the sum of the faults on one link: `300 ms delay, 20% loss`.
fn describe_faults(lang: Lang, faults: &[LinkSpec]) -> String {
    let latency: Span = faults.iter().map(|fault| fault.latency).sum();
    let jitter: Span = faults.iter().map(|fault| fault.jitter).sum();
    let mut parts = Vec::new();
    if !(latency + jitter).is_zero() {
        let mut span = format_span(lang, latency);
        if !jitter.is_zero() {
            let longest = format_span(lang, latency + jitter);
            let unit = longest.rfind(' ').map_or("", |space| &longest[space..]);
            let shortest = if latency.is_zero() { "0" } else { span.trim_end_matches(unit) };
            span = format!("{shortest}–{longest}");
        }
        parts.push(SlowLinkText::Delay.fill(lang, &[("span", span)]));
    }

    let mut add_share = |key: SlowLinkText, ppm: fn(&LinkSpec) -> u32| {
        let sum = faults.iter().map(ppm).fold(0, u32::saturating_add).min(MILLION);
        if sum > 0 {
            let percent = format_percent(lang, u64::from(sum.div_ceil(10)));
            let percent = percent.trim_end_matches('0').trim_end_matches(['.', ',']);
            parts.push(key.fill(lang, &[("percent", percent)]));
        }
    };
    add_share(SlowLinkText::Loss, |fault| fault.loss_ppm);
    add_share(SlowLinkText::Duplicated, |fault| fault.duplicate_ppm);
    add_share(SlowLinkText::Reordered, |fault| fault.reorder_ppm);
    parts.join(", ")
}

/// Names the links as `etcd-1 ↔ 2,3`, or pair by pair if they have no member in common.
fn name_ends(lang: Lang, pairs: &[[usize; 2]], members: usize) -> String {
    if pairs.len() > 1 && pairs.len() == members * (members - 1) / 2 {
        return SlowLinkText::AllLinks.text(lang).to_owned();
    }
    let common = (0..members).find(|member| pairs.iter().all(|pair| pair.contains(member)));
    let Some(common) = common else {
        let names = pairs.iter().map(|[first, second]| format!("{}↔{}", first + 1, second + 1));
        return format!("etcd-{}", names.collect::<Vec<_>>().join(", "));
    };
    let peers = pairs.iter().flatten().filter(|member| **member != common);
    let peers: Vec<String> = peers.map(|peer| (peer + 1).to_string()).collect();
    format!("etcd-{} ↔ {}", common + 1, peers.join(","))
}
