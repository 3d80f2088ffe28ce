//! The [`Fault`] implementations of the faults that take the same arguments.
//!
//! These are macros because each fault is a distinct public struct.
//!
//! Invariant: the order of random draws must not change, because it determines the fault sequence that each
//! seed generates.

use crate::kernel::Stream;
use crate::scalar_types::Size;
use crate::steps::StepAction;
use crate::syntax_tree::spanned::Spanned;
use crate::target::FaultTarget;

use super::{
    Fault, FaultTargets, format_arg, format_call, format_quoted_arg, halve_amount, halve_duration,
    random_duration,
};

/// Implements `Fault` for a fault with `target` and `for` arguments. `$draw` picks a random target, and
/// `$shrink` picks a smaller one.
macro_rules! outage {
    ([$($fault:ty),+], $draw:expr, $shrink:expr) => {$(
        impl Fault for $fault {
            fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
                Some(Self { target: $draw(targets, rng)?, lasting: random_duration(rng) })
            }

            fn simpler(&self) -> Vec<Self> {
                let target = $shrink(&self.target.value).map(Spanned::bare);
                let smaller = target.map(|target| Self { target, ..self.clone() });
                let halved = halve_duration(self.lasting);
                let halved = halved.map(|span| Self { lasting: Some(span), ..self.clone() });
                smaller.into_iter().chain(halved).collect()
            }

            fn written(&self) -> String {
                format_call(Self::DESCRIPTIONS[0].kind.name(), [format_arg("target", &self.target), format_quoted_arg("for", self.lasting)])
            }
        }
    )+};
}

outage!([super::crash::Crash, super::pause::Pause], FaultTargets::program, FaultTarget::simpler);
outage!(
    [
        super::full_etcd_disk::FullEtcdDisk,
        super::stop_member::StopMember,
        super::torn_write::TornWrite
    ],
    |targets: &FaultTargets, rng: &mut Stream| Some(targets.member(rng)),
    |_| None
);

/// Implements `Fault` for a fault with `of`, `pods` and `for` arguments.
macro_rules! pod_outage {
    ($($fault:ty),+) => {$(
        impl Fault for $fault {
            fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
                let pods = rng.happens(500_000).then_some(1);
                Some(Self { of: targets.workload(rng)?, pods, lasting: random_duration(rng) })
            }

            fn simpler(&self) -> Vec<Self> {
                let fewer = self.pods.is_none().then(|| Self { pods: Some(1), ..self.clone() });
                let halved = halve_duration(self.lasting);
                let halved = halved.map(|span| Self { lasting: Some(span), ..self.clone() });
                fewer.into_iter().chain(halved).collect()
            }

            fn written(&self) -> String {
                let of = format_quoted_arg("of", Some(&self.of));
                let pods = self.pods.and_then(|pods| format_arg("pods", pods));
                format_call(Self::DESCRIPTIONS[0].kind.name(), [of, pods, format_quoted_arg("for", self.lasting)])
            }
        }
    )+};
}

pod_outage!(super::hang::Hang, super::not_ready::NotReady);

/// Implements `Fault` for a fault that takes `of`, `by`, `over`, `pods` and up to one additional optional
/// argument. A randomly generated `by` is between 1 and `$max` times `$unit`.
macro_rules! leak {
    ($fault:ty, $max:expr, $unit:expr $(, $extra:ident)?) => {
        impl Fault for $fault {
            fn draw(rng: &mut Stream, targets: &FaultTargets) -> Option<Self> {
                let pods = rng.happens(500_000).then_some(1);
                let by = LeakAmount::from_u64(rng.between(1, $max) * $unit)?;
                let of = targets.workload(rng)?;
                Some(Self { of, by, $($extra: None,)? over: random_duration(rng), pods })
            }

            fn simpler(&self) -> Vec<Self> {
                let fewer = self.pods.is_none().then(|| Self { pods: Some(1), ..self.clone() });
                let less = self.by.halved().map(|by| Self { by, ..self.clone() });
                fewer.into_iter().chain(less).collect()
            }

            fn written(&self) -> String {
                let args = [
                    format_quoted_arg("of", Some(&self.of)),
                    self.by.to_argument(),
                    $(format_quoted_arg(stringify!($extra), self.$extra.as_ref()),)?
                    format_quoted_arg("over", self.over),
                    self.pods.and_then(|pods| format_arg("pods", pods)),
                ];
                format_call(Self::DESCRIPTIONS[0].kind.name(), args)
            }
        }
    };
}

leak!(super::fill_disk::FillDisk, 100, 1 << 30, volume);
leak!(super::fill_inodes::FillInodes, 100, 100_000);
leak!(super::memory_leak::MemoryLeak, 64, 1 << 28);
leak!(super::process_leak::ProcessLeak, 100, 1000);

/// The type of a leak fault's `by` argument, which is either a count or a size in bytes.
trait LeakAmount: Copy {
    fn from_u64(amount: u64) -> Option<Self>;
    fn halved(self) -> Option<Self>;
    fn to_argument(self) -> Option<String>;
}

impl LeakAmount for u32 {
    fn from_u64(amount: u64) -> Option<Self> {
        amount.try_into().ok()
    }

    fn halved(self) -> Option<Self> {
        (self > 1).then_some(self / 2)
    }

    fn to_argument(self) -> Option<String> {
        format_arg("by", self)
    }
}

impl LeakAmount for Size {
    fn from_u64(amount: u64) -> Option<Self> {
        Some(Size(amount))
    }

    fn halved(self) -> Option<Self> {
        halve_amount(self.0, 1 << 20).map(Size)
    }

    fn to_argument(self) -> Option<String> {
        format_quoted_arg("by", Some(self))
    }
}
