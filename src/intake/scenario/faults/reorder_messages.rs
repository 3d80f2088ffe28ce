//! The fault in which the Raft messages of etcd members overtake each other.

use crate::etcd::MemberFault;
use crate::kernel::Span;
use crate::scenario::faults::message_fault::{Disturbance, MessageFault};
use crate::scenario::steps::Telling;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `reorder_messages(target: etcd(1), share: 0.3, for: "1m")`: a message is held back for at most
/// `delay`, and later ones pass it.
pub type ReorderMessages = MessageFault<Reorder>;

/// A message is held back.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reorder;

impl Disturbance for Reorder {
    const NAME: LocalizedText =
        LocalizedText { tr: "sırası bozulan iletiler", en: "reordered messages" };
    const OFFER: LocalizedText =
        LocalizedText { tr: "iletilerinin sırasını boz …", en: "reorder its messages …" };
    const TOLD: Telling = Telling {
        name: "reorder_messages",
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: Raft iletilerinin sırası bozuluyor: {target}",
            en: "fault: Raft messages are reordered: {target}",
        },
    };

    fn fault(share: u32, delay: Span) -> MemberFault {
        MemberFault::Reorder(share, delay)
    }
}
