//! The parts of the Raft picture, with which a lesson introduces one idea at a time.

use crate::cluster::ElectionGroup;
use crate::dashboard::page_model::Target;
use crate::dashboard::picture::{
    ElectionMember, ElectionMessageKind, ElectionPicture, ElectionRow, EtcdMemberState,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::Span;
use crate::ui_texts::dashboard::views::cluster_picture::PictureLabel;
use crate::ui_texts::dashboard::views::election::{ElectionPartText, ElectionStep as Step};
use crate::ui_texts::{Key as _, Lang};

use super::elections::Election;
use super::{figure_models, raft_election};

/// How long a heartbeat stays in the picture. It is etcd's default interval, so one is always visible.
const HEARTBEAT_LIFETIME: Span = Span::millis(100);

/// A part of the Raft picture. Each also shows the parts before it. Only the whole picture shows the pre-vote,
/// and the requests that wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RaftPart {
    Heartbeats,
    Timers,
    Votes,
    Terms,
    Entries,
}

/// The steps that appear before [`RaftPart::Entries`], with the first part that shows each.
const EARLY_STEPS: [(Step, RaftPart); 16] = [
    (Step::LastHeartbeat, RaftPart::Heartbeats),
    (Step::Crashed, RaftPart::Heartbeats),
    (Step::Frozen, RaftPart::Heartbeats),
    (Step::Running, RaftPart::Heartbeats),
    (Step::Isolated, RaftPart::Heartbeats),
    (Step::Reconnected, RaftPart::Heartbeats),
    (Step::Won, RaftPart::Heartbeats),
    (Step::TimedOut, RaftPart::Timers),
    (Step::Candidate, RaftPart::Votes),
    (Step::AsksVote, RaftPart::Votes),
    (Step::GrantsVote, RaftPart::Votes),
    (Step::RefusesOwnVote, RaftPart::Votes),
    (Step::RefusesOtherVote, RaftPart::Votes),
    (Step::LosesQuorum, RaftPart::Votes),
    (Step::RefusesStaleTerm, RaftPart::Terms),
    (Step::SeesNewerTerm, RaftPart::Terms),
];

/// The steps whose usual texts need a later part: that part, and the label and the sentence to use before it.
const SIMPLER_TEXTS: [(Step, RaftPart, ElectionPartText, ElectionPartText); 4] = {
    use ElectionPartText as Text;
    [
        (Step::Won, RaftPart::Votes, Text::WonLabel, Text::Won),
        (Step::Candidate, RaftPart::Terms, Text::CandidateLabel, Text::Candidate),
        (Step::AsksVote, RaftPart::Entries, Text::AsksVoteLabel, Text::AsksVote),
        (Step::GrantsVote, RaftPart::Entries, Text::GrantsVoteLabel, Text::GrantsVote),
    ]
};

impl RaftPart {
    pub const ALL: [RaftPart; 5] = [
        RaftPart::Heartbeats,
        RaftPart::Timers,
        RaftPart::Votes,
        RaftPart::Terms,
        RaftPart::Entries,
    ];

    /// The name by which a scene or a figure asks for this part.
    pub fn name(self) -> String {
        format!("{self:?}").to_ascii_lowercase()
    }

    pub fn find(name: &str) -> Option<RaftPart> {
        RaftPart::ALL.into_iter().find(|part| part.name() == name)
    }

    pub(crate) fn of_page(target: &Target) -> Option<RaftPart> {
        if let Target::Named(name) = target { RaftPart::find(name) } else { None }
    }

    pub fn shows_message(self, kind: ElectionMessageKind) -> bool {
        match kind {
            ElectionMessageKind::Lead => true,
            ElectionMessageKind::Vote | ElectionMessageKind::Yes | ElectionMessageKind::No => {
                self >= RaftPart::Votes
            }
            ElectionMessageKind::Write | ElectionMessageKind::Have => self >= RaftPart::Entries,
            ElectionMessageKind::WouldYou | ElectionMessageKind::Other => false,
        }
    }

    fn shows_step(self, step: Step) -> bool {
        let early = EARLY_STEPS.into_iter().find(|(early, _)| *early == step);
        let is_pre_vote = [Step::AsksPreVote, Step::GrantsPreVote].contains(&step);
        !is_pre_vote && self >= early.map_or(RaftPart::Entries, |(_, part)| part)
    }

    /// Builds the picture of etcd's latest election, without what this part leaves out.
    pub fn build_picture(self, cx: &ViewContext<'_>) -> ElectionPicture {
        let election = Election::latest(cx.seen, ElectionGroup::Etcd);
        let mut picture = raft_election::build_picture(cx, &election);
        // The election that started the cluster would be taken for the subject of the page.
        let first_end = election.phase.ended.filter(|_| !picture.is_takeover && !picture.is_recent);
        picture.rows.retain(|row| self.shows_step(row.step) && Some(row.at) > first_end);
        for row in &mut picture.rows {
            self.simplify_row(row, &picture.seats, cx.lang);
        }
        picture.seats.iter_mut().for_each(|member| self.simplify_member(member, cx.lang));
        picture.waiting = None;
        if self < RaftPart::Entries {
            picture.columns.clear();
            picture.column_priority.clear();
            picture.writes.clear();
        }
        picture.messages.clear();
        if picture.rows.is_empty() {
            let messages = figure_models::raft_messages(cx, HEARTBEAT_LIFETIME).into_iter();
            picture.messages.extend(messages.map(|(_, message)| message));
            picture.messages.retain(|message| message.word == ElectionMessageKind::Lead);
            picture.messages.sort_unstable_by_key(|message| (message.to, message.from));
            picture.messages.dedup_by_key(|message| (message.to, message.from));
        }
        let head = raft_election::build_headline(cx, &election, &picture);
        (picture.head.says, picture.head.more) = (head.says, head.more);
        if self == RaftPart::Heartbeats {
            describe_heartbeats(&mut picture, cx.lang);
        }
        picture
    }

    fn simplify_row(self, row: &mut ElectionRow, members: &[ElectionMember], lang: Lang) {
        let mut texts = SIMPLER_TEXTS.into_iter();
        let found = texts.find(|(step, needed, ..)| *step == row.step && self < *needed);
        if let (Some((.., label, sentence)), Some(member)) = (found, members.get(row.lane)) {
            label.text(lang).clone_into(&mut row.label);
            row.sentence = sentence.fill(lang, &[("name", member.name.as_str())]);
        }
    }

    fn simplify_member(self, member: &mut ElectionMember, lang: Lang) {
        if std::mem::take(&mut member.asks_first) {
            member.role = PictureLabel::Candidate.text(lang);
            member.ballots.clear();
        }
        if self < RaftPart::Timers {
            member.timer = None;
        }
        if self < RaftPart::Votes && !member.standing.is_down() {
            member.ballots.clear();
            member.note.clear();
        }
        if self < RaftPart::Terms {
            member.term = 0;
        }
        if self < RaftPart::Entries {
            member.column_terms.clear();
            member.log_note.clear();
        }
    }
}

/// Replaces the headline, whose usual sentences mention the timers.
fn describe_heartbeats(picture: &mut ElectionPicture, lang: Lang) {
    let leader = picture.seats.iter().find(|member| member.standing == EtcdMemberState::Leader);
    let name = leader.map_or("", |leader| leader.name.as_str());
    let (says, more) = match leader {
        Some(_) => (ElectionPartText::Leads, ElectionPartText::SendsHeartbeats),
        None => (ElectionPartText::NoLeader, ElectionPartText::NoWrites),
    };
    picture.head.says = says.fill(lang, &[("name", name)]);
    more.text(lang).clone_into(&mut picture.head.more);
}
