//! The shared implementation of Raft message faults.

#![expect(missing_docs, reason = "`prova` does not export these items")]

use std::marker::PhantomData;

use serde::Deserialize;

use crate::check::{DeclaredNames, ScenarioChecker};
use crate::context::StepContext;
use crate::etcd::MemberFault;
use crate::faults::{
    Fault, FaultTargets, format_arg, format_call, format_quoted_arg, halve_amount, halve_duration,
    heal, random_duration,
};
use crate::kernel::{Span, Stream};
use crate::scalar_types::{Duration, Ratio};
use crate::simulation_texts::LocalizedText;
use crate::steps::{FaultDescription, OfferedAction, SelectedTarget, StepAction, StepEffect};
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;

const DEFAULT_DELAY: Span = Span::millis(500);

pub trait MessageFaultKind: Clone + std::fmt::Debug + PartialEq {
    /// The description of the fault. Its `name` field is the keyword used in scenarios.
    const DESCRIPTION: FaultDescription;
    /// The display name.
    const NAME: LocalizedText;
    const MENU_LABEL: LocalizedText;

    /// Builds the member fault from a rate in parts per million and a maximum delay.
    fn fault(share: u32, delay: Span) -> MemberFault;
}

/// A fault that affects a fraction of outgoing Raft messages. Raft must tolerate it.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(bound = "")]
#[non_exhaustive]
pub struct MessageFault<D> {
    /// The sending member. Default: all members.
    #[serde(default)]
    pub target: Option<Spanned<FaultTarget>>,
    /// The fraction of messages affected.
    pub share: Ratio,
    /// The longest delay. Default: 500 ms.
    #[serde(default)]
    pub delay: Option<Duration>,
    /// A name that `heal` can refer to.
    #[serde(default)]
    pub name: Option<Spanned<String>>,
    /// The duration. Default: until a step ends the fault.
    #[serde(default, rename = "for")]
    pub lasting: Option<Duration>,
    #[serde(skip)]
    kind: PhantomData<D>,
}

impl<D: MessageFaultKind> StepAction for MessageFault<D> {
    const NAME: LocalizedText = D::NAME;
    const DESCRIPTIONS: &'static [FaultDescription] = &[D::DESCRIPTION];

    fn check(&self, check: &mut ScenarioChecker<'_>) {
        if let Some(target) = &self.target {
            check.target(target);
            check.is_a_member(target);
        }
        if self.share.0 == 0 {
            check.does_nothing("share");
        }
    }

    fn effect(&self) -> StepEffect {
        heal::effect_until_healed(self.name.as_ref(), self.lasting)
    }

    fn names(&self, names: &mut DeclaredNames) {
        names.faults.extend(self.name.iter().map(|name| name.value.clone()));
    }

    fn execute(&self, cx: &mut StepContext<'_>) {
        let target = self.target.as_ref().map(|target| &target.value);
        let slots = cx.report_member_fault(&Self::DESCRIPTIONS[0], target, &self.share.to_string());
        let fault = D::fault(self.share.0, self.delay.map_or(DEFAULT_DELAY, |delay| delay.0));
        let name = self.name.as_ref().map(|name| name.value.as_str());
        cx.start_member_fault(&slots, fault, D::fault(0, Span::ZERO), name, self.lasting);
    }

    fn offers(selection: &SelectedTarget) -> Vec<OfferedAction> {
        let SelectedTarget::Member { number, of: 2.., .. } = selection else { return Vec::new() };
        let step = format!(
            "{}(target: etcd({number}), share: 0.3, for: \"60s\")",
            D::DESCRIPTION.kind.name()
        );
        vec![OfferedAction::open(D::MENU_LABEL.tr, D::MENU_LABEL.en, step)]
    }
}

impl<D: MessageFaultKind> Fault for MessageFault<D> {
    fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
        let target = rng.happens(500_000).then(|| targets.member(rng));
        let share = Ratio(u32::try_from(rng.between(1, 5)).unwrap_or(1) * 100_000);
        let delay = Some(Duration(Span::millis(50 << rng.below(8))));
        let (duration, kind) = (random_duration(rng), PhantomData);
        Some(Self { target, share, delay, name: None, lasting: duration, kind })
    }

    fn simpler(&self) -> Vec<Self> {
        let fewer =
            halve_amount(self.share.0.into(), 50_000).and_then(|ppm| u32::try_from(ppm).ok());
        let fewer = fewer.map(|share| Self { share: Ratio(share), ..self.clone() });
        let shorter = halve_duration(self.lasting)
            .map(|duration| Self { lasting: Some(duration), ..self.clone() });
        fewer.into_iter().chain(shorter).collect()
    }

    fn written(&self) -> String {
        let target = self.target.as_ref().and_then(|target| format_arg("target", target));
        let (share, delay) =
            (format_arg("share", self.share), format_quoted_arg("delay", self.delay));
        let (name, duration) =
            (format_quoted_arg("name", self.name.as_ref()), format_quoted_arg("for", self.lasting));
        format_call(D::DESCRIPTION.kind.name(), [target, share, delay, name, duration])
    }
}
