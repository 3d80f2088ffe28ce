//! The network partition fault: cuts two groups apart, in one direction or both.

use serde::Deserialize;

use crate::kernel::Stream;
use crate::scenario::check::{Check, Names};
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::{Fault, Targets, arg, call, heal, lasting, quoted, shorter};
use crate::scenario::scalar_types::Duration;
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `partition(a: [node("n1")], b: [control_plane(1)])`: messages between the two sides are lost. The
/// network parts machines: a program stands for the machine that it runs on.
///
/// With `one_way`, only those from `a` to `b` are: the cruellest kind of partition, because the
/// sides disagree about each other.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct Partition {
    /// One side.
    pub a: Vec<Spanned<Target>>,
    /// The other side.
    pub b: Vec<Spanned<Target>>,
    /// Only messages from `a` to `b` are lost.
    #[serde(default)]
    pub one_way: bool,
    /// A name by which `heal` can end this one alone.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for Partition {
    const NAME: LocalizedText = LocalizedText { tr: "ağ bölünmesi", en: "partition" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "partition",
        effect: FaultEffect::Cuts,
        text: LocalizedText {
            tr: "arıza: ağ bölündü: {target}",
            en: "fault: the network is partitioned: {target}",
        },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        for target in self.a.iter().chain(&self.b) {
            check.target(target);
        }
        for side in [&self.a, &self.b] {
            if side.is_empty() {
                check.empty_side();
            }
        }
        for target in &self.b {
            let machine = check.machine_of(&target.value);
            let twin = self.a.iter().find(|other| check.machine_of(&other.value) == machine);
            if let Some(twin) = twin {
                check.on_both_sides(target, twin.span);
            }
        }
    }

    fn effect(&self) -> Effect {
        heal::until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut Names) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let mut sides = [&self.a, &self.b].into_iter();
        if sides.any(|side| hands.finds_none(side.iter().map(|target| &target.value))) {
            return;
        }
        let side = |hands: &StepContext<'_>, targets: &[Spanned<Target>]| {
            targets.iter().flat_map(|target| hands.sites(&target.value)).collect::<Vec<_>>()
        };
        let (a, b) = (side(hands, &self.a), side(hands, &self.b));
        let all = self.a.iter().chain(&self.b);
        let slots: Vec<_> = all.flat_map(|target| hands.processes(&target.value)).collect();
        let arrow = if self.one_way { "-/->" } else { "-/-" };
        let between = format!("{} {arrow} {}", listed(&self.a), listed(&self.b));
        hands.tell(&Self::TOLD[0], between.clone(), &slots);
        let name = self.name.as_ref().map(|name| name.value.as_str());
        let cut = hands.cut((&a, &b), !self.one_way, (name, between));
        hands.ends(self.lasting, &heal::HEALED, Ending::Heal(cut));
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        if let Chosen::Node { name, .. } = on {
            let sides = format!("a: [node(\"{name}\")], b: [control_plane(1), outside]");
            let words = format!("partition({sides}, for: \"60s\")");
            return vec![Offer::new("60 s ağdan kopar", "cut off for 60 s", words)];
        }
        let Chosen::Member { number, of: of @ 2.., .. } = on else { return Vec::new() };
        let others = (1..=*of).filter(|other| other != number);
        let others: Vec<String> = others.map(|other| format!("etcd({other})")).collect();
        let sides = format!("a: [etcd({number})], b: [{}]", others.join(", "));
        let words = format!("partition({sides}, for: \"30s\")");
        let (tr, en) = ("30 s öteki üyelerden kopar", "cut off from the other members for 30 s");
        vec![Offer::new(tr, en, words)]
    }
}

impl Fault for Partition {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let (a, b) = on.two_places(chance)?;
        let (one_way, lasting) = (chance.happens(250_000), lasting(chance));
        Some(Partition { a: vec![a], b: vec![b], one_way, name: None, lasting })
    }

    fn simpler(&self) -> Vec<Self> {
        let mut simpler = Vec::new();
        if self.one_way {
            simpler.push(Partition { one_way: false, ..self.clone() });
        }
        if self.a.len() > 1 {
            simpler.push(Partition { a: self.a[1..].to_vec(), ..self.clone() });
        }
        if self.b.len() > 1 {
            simpler.push(Partition { b: self.b[1..].to_vec(), ..self.clone() });
        }
        let shorter = shorter(self.lasting);
        simpler.extend(shorter.map(|it| Partition { lasting: Some(it), ..self.clone() }));
        simpler
    }

    fn written(&self) -> String {
        let side = |targets| format!("[{}]", listed(targets));
        let one_way = self.one_way.then(|| "one_way: true".to_owned());
        let (a, b) = (arg("a", side(&self.a)), arg("b", side(&self.b)));
        let name = quoted("name", self.name.as_ref());
        call("partition", [a, b, one_way, name, quoted("for", self.lasting)])
    }
}

fn listed(targets: &[Spanned<Target>]) -> String {
    targets.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}
