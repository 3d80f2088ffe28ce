//! The fault that adds latency or packet loss to a network link.

use serde::Deserialize;

use crate::kernel::{LinkSpec, Span, Stream};
use crate::scenario::check::{Check, Names};
use crate::scenario::context::{Ending, StepContext};
use crate::scenario::faults::{Fault, Targets, arg, call, heal, lasting, quoted, shorter};
use crate::scenario::scalar_types::{Duration, Ratio};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `slow_link(a: zone("a"), b: zone("b"), latency: "80ms", loss: 0.01)`: on top of what the link
/// does anyway.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SlowLink {
    /// One end.
    pub a: Spanned<Target>,
    /// The other end.
    pub b: Spanned<Target>,
    /// Further delay, one way. Default: none.
    #[serde(default)]
    pub latency: Duration,
    /// Further delay by chance, at most. Default: none.
    #[serde(default)]
    pub jitter: Duration,
    /// Share of messages that are lost. Default: none.
    #[serde(default)]
    pub loss: Ratio,
    /// Share of messages that arrive twice. Default: none.
    #[serde(default)]
    pub duplicate: Ratio,
    /// Share of messages that overtake others. Default: none.
    #[serde(default)]
    pub reorder: Ratio,
    /// A name by which `heal` can end this one alone.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
}

impl Act for SlowLink {
    const NAME: LocalizedText = LocalizedText { tr: "yavaş bağlantı", en: "slow link" };
    const TOLD: &'static [Telling] = &[Telling {
        name: "slow_link",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: ağ yavaşladı: {target}",
            en: "fault: the network is slow: {target}",
        },
    }];

    const ON_PLAIN_MACHINES: bool = true;

    fn check(&self, check: &mut Check<'_>) {
        check.target(&self.a);
        check.target(&self.b);
        let nothing = self.latency == Duration::default()
            && self.jitter == Duration::default()
            && [self.loss, self.duplicate, self.reorder] == [Ratio::default(); 3];
        if nothing {
            check.does_nothing("latency, jitter, loss, duplicate, reorder");
        }
    }

    fn effect(&self) -> Effect {
        heal::until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut Names) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        if hands.finds_none([&self.a.value]) || hands.finds_none([&self.b.value]) {
            return;
        }
        let (a, b) = (hands.sites(&self.a.value), hands.sites(&self.b.value));
        let extra = LinkSpec {
            latency: self.latency.0,
            jitter: self.jitter.0,
            loss_ppm: self.loss.0,
            duplicate_ppm: self.duplicate.0,
            reorder_ppm: self.reorder.0,
        };
        let between = format!("{} ~ {} (+{})", self.a, self.b, self.latency);
        hands.tell(&Self::TOLD[0], between.clone(), &[]);
        let name = self.name.as_ref().map(|name| name.value.as_str());
        let cut = hands.slow((&a, &b), extra, (name, between));
        hands.ends(self.lasting, &heal::HEALED, Ending::Heal(cut));
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Node { name, .. } = on else { return Vec::new() };
        let way = format!("a: node(\"{name}\"), b: control_plane(1)");
        let words = format!("slow_link({way}, latency: \"500ms\", for: \"60s\")");
        vec![Offer::open("ağını yavaşlat …", "slow its network …", words)]
    }
}

impl Fault for SlowLink {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let (a, b) = on.two_places(chance)?;
        let latency = Duration(Span::millis(chance.between(1, 20) * 50));
        let loss = Ratio(u32::try_from(chance.below(11)).unwrap_or(0) * 10_000);
        let (jitter, duplicate, reorder) = Default::default();
        let (name, lasting) = (None, lasting(chance));
        Some(SlowLink { a, b, latency, jitter, loss, duplicate, reorder, name, lasting })
    }

    fn simpler(&self) -> Vec<Self> {
        let mut simpler = Vec::new();
        if self.loss != Ratio::default() && self.latency != Duration::default() {
            simpler.push(SlowLink { loss: Ratio::default(), ..self.clone() });
            simpler.push(SlowLink { latency: Duration::default(), ..self.clone() });
        }
        let shorter = shorter(self.lasting);
        simpler.extend(shorter.map(|it| SlowLink { lasting: Some(it), ..self.clone() }));
        simpler
    }

    fn written(&self) -> String {
        let span =
            |name, span: Duration| quoted(name, (span != Duration::default()).then_some(span));
        let share = |name: &str, share: Ratio| {
            (share != Ratio::default()).then(|| format!("{name}: {share}"))
        };
        call(
            "slow_link",
            [
                arg("a", &self.a),
                arg("b", &self.b),
                span("latency", self.latency),
                span("jitter", self.jitter),
                share("loss", self.loss),
                share("duplicate", self.duplicate),
                share("reorder", self.reorder),
                quoted("name", self.name.as_ref()),
                quoted("for", self.lasting),
            ],
        )
    }
}
