//! What the faults of Raft messages share: whose messages, how many of them, and how late.

use std::marker::PhantomData;

use serde::Deserialize;

use crate::etcd::MemberFault;
use crate::kernel::{Span, Stream};
use crate::scenario::check::{Check, Names};
use crate::scenario::context::StepContext;
use crate::scenario::faults::{Fault, Targets, arg, call, half, heal, lasting, quoted, shorter};
use crate::scenario::scalar_types::{Duration, Ratio};
use crate::scenario::steps::{Act, Chosen, Effect, Offer, Telling};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::LocalizedText;

/// The default of `delay`.
const DELAY: Span = Span::millis(500);

/// What happens to a message.
#[doc(hidden)]
pub trait Disturbance: Clone + std::fmt::Debug + PartialEq {
    /// How it is told. Its name is the fault's word in a scenario.
    const TOLD: Telling;
    /// What the fault is called.
    const NAME: LocalizedText;
    /// Its entry in a member's menu.
    const OFFER: LocalizedText;

    /// The member's fault for so many of a million messages and the longest delay.
    fn fault(share: u32, delay: Span) -> MemberFault;
}

/// A fault that strikes a share of the Raft messages that members send. Raft must not mind.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(bound = "")]
#[non_exhaustive]
pub struct MessageFault<D> {
    /// Whose messages; without it, those of all members.
    #[serde(default)]
    pub target: Option<Spanned<Target>>,
    /// The share of the messages that it strikes.
    pub share: Ratio,
    /// The longest delay. Default: 500 ms.
    #[serde(default)]
    pub delay: Option<Duration>,
    /// A name by which `heal` can end this one alone.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// How long it lasts; without it, until a step ends it.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
    #[serde(skip)]
    disturbance: PhantomData<D>,
}

impl<D: Disturbance> Act for MessageFault<D> {
    const NAME: LocalizedText = D::NAME;
    const TOLD: &'static [Telling] = &[D::TOLD];

    fn check(&self, check: &mut Check<'_>) {
        if let Some(target) = &self.target {
            check.target(target);
            check.is_a_member(target);
        }
        if self.share.0 == 0 {
            check.does_nothing("share");
        }
    }

    fn effect(&self) -> Effect {
        heal::until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut Names) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn carry_out(&self, hands: &mut StepContext<'_>) {
        let target = self.target.as_ref().map(|target| &target.value);
        let slots = hands.strike_members(&Self::TOLD[0], target, &self.share.to_string());
        let fault = D::fault(self.share.0, self.delay.map_or(DELAY, |delay| delay.0));
        let name = self.name.as_ref().map(|name| name.value.as_str());
        hands.afflict(&slots, (fault, D::fault(0, Span::ZERO)), (name, self.lasting));
    }

    fn offers(on: &Chosen) -> Vec<Offer> {
        let Chosen::Member { number, of: 2.., .. } = on else { return Vec::new() };
        let words = format!("{}(target: etcd({number}), share: 0.3, for: \"60s\")", D::TOLD.name);
        vec![Offer::open(D::OFFER.tr, D::OFFER.en, words)]
    }
}

impl<D: Disturbance> Fault for MessageFault<D> {
    fn draw(chance: &mut Stream, on: &Targets) -> Option<Self> {
        let target = chance.happens(500_000).then(|| on.member(chance));
        let share = Ratio(u32::try_from(chance.between(1, 5)).unwrap_or(1) * 100_000);
        let delay = Some(Duration(Span::millis(50 << chance.below(8))));
        let (lasting, disturbance) = (lasting(chance), PhantomData);
        Some(Self { target, share, delay, name: None, lasting, disturbance })
    }

    fn simpler(&self) -> Vec<Self> {
        let fewer = half(self.share.0.into(), 50_000).and_then(|it| u32::try_from(it).ok());
        let fewer = fewer.map(|share| Self { share: Ratio(share), ..self.clone() });
        let shorter = shorter(self.lasting).map(|it| Self { lasting: Some(it), ..self.clone() });
        fewer.into_iter().chain(shorter).collect()
    }

    fn written(&self) -> String {
        let target = self.target.as_ref().and_then(|target| arg("target", target));
        let (share, delay) = (arg("share", self.share), quoted("delay", self.delay));
        let (name, lasting) = (quoted("name", self.name.as_ref()), quoted("for", self.lasting));
        call(D::TOLD.name, [target, share, delay, name, lasting])
    }
}
