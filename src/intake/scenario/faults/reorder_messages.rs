//! The fault that reorders the Raft messages of etcd members.

use crate::etcd::MemberFault;
use crate::kernel::Span;
use crate::scenario::faults::message_fault::{MessageFault, MessageFaultKind};
use crate::scenario::steps::FaultDescription;
use crate::texts::LocalizedText;
use crate::wire::FaultEffect;

/// `reorder_messages(target: etcd(1), share: 0.3, for: "1m")`: a message is held back for at most
/// `delay`, and later ones pass it.
pub type ReorderMessages = MessageFault<Reorder>;

/// A message is held back.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reorder;

impl MessageFaultKind for Reorder {
    const NAME: LocalizedText =
        LocalizedText { tr: "sırası bozulan iletiler", en: "reordered messages" };
    const MENU_LABEL: LocalizedText =
        LocalizedText { tr: "iletilerinin sırasını boz …", en: "reorder its messages …" };
    const DESCRIPTION: FaultDescription = FaultDescription {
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
