//! The fault in which etcd members send Raft messages twice.

use crate::etcd::MemberFault;
use crate::faults::message_fault::{MessageFault, MessageFaultKind};
use crate::kernel::Span;
use crate::simulation_texts::LocalizedText;
use crate::steps::FaultDescription;
use crate::wire::{FaultEffect, FaultKind};

/// Duplicates Raft messages, for example `duplicate_messages(target: etcd(1), share: 0.3, for: "1m")`. Each
/// duplicate is sent at most `delay` after the original. Forwarded proposals are never duplicated.
pub type DuplicateMessages = MessageFault<Duplicate>;

/// A message is sent twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Duplicate;

impl MessageFaultKind for Duplicate {
    const NAME: LocalizedText =
        LocalizedText { tr: "yinelenen iletiler", en: "duplicated messages" };
    const MENU_LABEL: LocalizedText =
        LocalizedText { tr: "iletilerini yinele …", en: "duplicate its messages …" };
    const DESCRIPTION: FaultDescription = FaultDescription {
        kind: FaultKind::DuplicateMessages,
        effect: FaultEffect::Harms,
        text: LocalizedText {
            tr: "arıza: Raft iletileri iki kez gönderiliyor: {target}",
            en: "fault: Raft messages are sent twice: {target}",
        },
    };

    fn fault(share: u32, delay: Span) -> MemberFault {
        MemberFault::Duplicate(share, delay)
    }
}
