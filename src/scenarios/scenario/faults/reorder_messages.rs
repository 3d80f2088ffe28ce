//! The fault that reorders the Raft messages of etcd members.

use crate::etcd::MemberFault;
use crate::faults::message_fault::{MessageFault, MessageFaultKind};
use crate::kernel::Span;
use crate::simulation_texts::LocalizedText;
use crate::steps::FaultDescription;
use crate::wire::{FaultEffect, FaultKind};

/// Reorders Raft messages, for example `reorder_messages(target: etcd(1), share: 0.3, for: "1m")`. An
/// affected message is delayed by up to `delay`, so later messages arrive before it.
pub type ReorderMessages = MessageFault<Reorder>;

/// The marker type for the fault that reorders messages by delaying them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reorder;

impl MessageFaultKind for Reorder {
    const NAME: LocalizedText =
        LocalizedText { tr: "sırası bozulan iletiler", en: "reordered messages" };
    const MENU_LABEL: LocalizedText =
        LocalizedText { tr: "iletilerinin sırasını boz …", en: "reorder its messages …" };
    const DESCRIPTION: FaultDescription = FaultDescription {
        kind: FaultKind::ReorderMessages,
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
