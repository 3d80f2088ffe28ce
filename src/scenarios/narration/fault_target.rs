//! Describes a fault's target in words: `node("n2")` is "n2 adlı düğüm".

use crate::observe::ETCD_FULL;
use crate::scenario::steps::fault_description;
use crate::simulation_texts::narration::{FaultTargetText, NarrationSummary};
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::FaultEffect;

use super::client_names::client_name;
use super::severity_levels::LineSeverity;

/// Describes a fault or a recovery.
pub(super) fn describe_fault(name: &str, target: &str, lang: Lang) -> (LineSeverity, String) {
    if name == ETCD_FULL {
        return (LineSeverity::Bad, NarrationSummary::EtcdFull.text(lang).to_owned());
    }
    let target = if target == "*" {
        FaultTargetText::WholeNetwork.text(lang).to_owned()
    } else if name == "load_change" {
        client_name(lang, target).to_owned()
    } else {
        describe_targets(target, lang)
    };
    let Some(description) = fault_description(name) else {
        return (LineSeverity::Act, format!("{name}: {target}"));
    };
    let tone = match description.effect {
        FaultEffect::Silences if name == "off_from_start" => LineSeverity::Act,
        FaultEffect::Silences | FaultEffect::Cuts | FaultEffect::Harms | FaultEffect::Fails => {
            LineSeverity::Bad
        }
        FaultEffect::Mends | FaultEffect::Heals => LineSeverity::Good,
        FaultEffect::Changes => LineSeverity::Act,
    };
    (tone, description.text.fill(lang, &[("target", target)]))
}

/// Describes a comma-separated list of targets in scenario syntax.
pub(super) fn describe_targets(text: &str, lang: Lang) -> String {
    let mut parts = Vec::new();
    for part in text.split(", ") {
        parts.push(describe_sides(part, lang));
    }
    parts.join(", ")
}

/// Describes a target that may have two sides, such as a partition or a slow link.
fn describe_sides(text: &str, lang: Lang) -> String {
    for (separator, symbol) in [(" -/- ", " ✂ "), (" -/-> ", " ✂→ "), (" ~ ", " ~ ")] {
        if let Some((left, right)) = text.split_once(separator) {
            return format!(
                "{}{symbol}{}",
                describe_sides(left, lang),
                describe_sides(right, lang)
            );
        }
    }
    // A target resolved at run time: `leader(etcd) = etcd-2`.
    if let Some((dynamic, resolved)) = text.split_once(" = ") {
        return format!("{} ({})", describe_target(dynamic, lang), describe_target(resolved, lang));
    }
    // A slow link has its latency as a suffix: `… (+200ms)`.
    if let Some((target, extra)) = text.split_once(" (") {
        return format!("{} ({extra}", describe_target(target, lang));
    }
    describe_target(text, lang)
}

fn describe_target(text: &str, lang: Lang) -> String {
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
        "leader" => {
            return FaultTargetText::Leader.fill(lang, &[("name", &name.replace('_', "-"))]);
        }
        "host_of" => FaultTargetText::HostOf,
        _ => return text.to_owned(),
    };
    key.fill(lang, &[("name", name.trim_matches('"'))])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fault_targets_are_described_in_natural_language() {
        let crash = describe_fault("crash", "node(\"n2\")", Lang::Tr);
        assert_eq!(crash, (LineSeverity::Bad, "arıza: n2 adlı düğüm çöktü".to_owned()));
        let late = describe_fault("crash", "leader(etcd) = etcd-2", Lang::Tr).1;
        assert_eq!(late, "arıza: etcd lideri (etcd-2) çöktü");
        let manager = describe_fault("crash", "leader(controller_manager)", Lang::En).1;
        assert_eq!(manager, "fault: the leader of controller-manager crashed");
        let cut = describe_fault("partition", "zone(\"a\"), etcd(1) -/- outside", Lang::En).1;
        assert_eq!(
            cut,
            "fault: the network is partitioned: zone a, member etcd-1 ✂ the world outside"
        );
        let slow = describe_fault("slow_link", "zone(\"a\") ~ zone(\"b\") (+200ms)", Lang::Tr).1;
        assert_eq!(slow, "arıza: ağ yavaşladı: a bölgesi ~ b bölgesi (+200ms)");
    }
}
