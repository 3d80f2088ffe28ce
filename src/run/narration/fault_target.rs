//! Describes a fault's target in words: `node("n2")` is "n2 adlı düğüm".

use crate::observe::ETCD_FULL;
use crate::scenario::steps::fault_description;
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::narration::{FaultTargetText, NarrationSummary};
use crate::wire::FaultEffect;

use super::severity_levels::Tone;

/// The sentence of a fault or of its end.
pub(super) fn sentence(name: &str, target: &str, lang: Lang) -> (Tone, String) {
    if name == ETCD_FULL {
        return (Tone::Bad, NarrationSummary::EtcdFull.text(lang).to_owned());
    }
    let target = if target == "*" {
        FaultTargetText::WholeNetwork.text(lang).to_owned()
    } else {
        words(target, lang)
    };
    let Some(told) = fault_description(name) else {
        return (Tone::Act, format!("{name}: {target}"));
    };
    let tone = match told.effect {
        FaultEffect::Silences | FaultEffect::Cuts | FaultEffect::Harms | FaultEffect::Fails => {
            Tone::Bad
        }
        FaultEffect::Mends | FaultEffect::Heals => Tone::Good,
        FaultEffect::Changes => Tone::Act,
    };
    (tone, told.text.fill(lang, &[("target", target)]))
}

/// The words for every target of the scenario language in a text.
pub(super) fn words(text: &str, lang: Lang) -> String {
    let mut parts = Vec::new();
    for part in text.split(", ") {
        parts.push(sides(part, lang));
    }
    parts.join(", ")
}

/// Two sides of a partition have an arrow or a wave between them.
fn sides(text: &str, lang: Lang) -> String {
    for (written, shown) in [(" -/- ", " ✂ "), (" -/-> ", " ✂→ "), (" ~ ", " ~ ")] {
        if let Some((one, two)) = text.split_once(written) {
            return format!("{}{shown}{}", sides(one, lang), sides(two, lang));
        }
    }
    // A late target was resolved: `leader(etcd) = etcd-2`.
    if let Some((late, found)) = text.split_once(" = ") {
        return format!("{} ({})", one(late, lang), one(found, lang));
    }
    // A slow link says how slow: `… (+200ms)`.
    if let Some((target, extra)) = text.split_once(" (") {
        return format!("{} ({extra}", one(target, lang));
    }
    one(text, lang)
}

fn one(text: &str, lang: Lang) -> String {
    if text == "outside" {
        return FaultTargetText::Outside.text(lang).to_owned();
    }
    if text == "etcd" {
        return FaultTargetText::AllMembers.text(lang).to_owned();
    }
    let Some((word, name)) = text.strip_suffix(')').and_then(|text| text.split_once('(')) else {
        return text.to_owned();
    };
    let key = match word {
        "node" => FaultTargetText::Node,
        "zone" => FaultTargetText::Zone,
        "control_plane" => FaultTargetText::ControlPlane,
        "etcd" => FaultTargetText::Etcd,
        "apiserver" => FaultTargetText::Apiserver,
        "scheduler" => FaultTargetText::Scheduler,
        "controller_manager" => FaultTargetText::Controllers,
        "kubelet" => FaultTargetText::Kubelet,
        "runtime" => FaultTargetText::Runtime,
        "proxy" => FaultTargetText::Proxy,
        "leader" => FaultTargetText::Leader,
        "host_of" => FaultTargetText::HostOf,
        _ => return text.to_owned(),
    };
    key.fill(lang, &[("name", name.trim_matches('"'))])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn targets_of_the_language_become_words() {
        let crash = sentence("crash", "node(\"n2\")", Lang::Tr);
        assert_eq!(crash, (Tone::Bad, "arıza: n2 adlı düğüm çöktü".to_owned()));
        let late = sentence("crash", "leader(etcd) = etcd-2", Lang::Tr).1;
        assert_eq!(late, "arıza: etcd lideri (etcd-2) çöktü");
        let cut = sentence("partition", "zone(\"a\"), etcd(1) -/- outside", Lang::En).1;
        assert_eq!(
            cut,
            "fault: the network is partitioned: zone a, member etcd-1 ✂ the world outside"
        );
        let slow = sentence("slow_link", "zone(\"a\") ~ zone(\"b\") (+200ms)", Lang::Tr).1;
        assert_eq!(slow, "arıza: ağ yavaşladı: a bölgesi ~ b bölgesi (+200ms)");
    }
}
