//! Reports etcd's elections: a lost quorum, the rounds without a winner, and the winner with its votes.

use crate::LineSeverity;
use crate::cluster::ElectionGroup;
use crate::explanation::{Condition, is_transfer_term, lost_quorum, member_name};
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::number_format::rounded_duration;
use crate::observe::{Fact, FactId, FactKind};
use crate::runner::Run;
use crate::simulation_texts::narration::NarrationMessage;
use crate::simulation_texts::story::StoryText;
use crate::simulation_texts::waits::ChainText;
use crate::simulation_texts::{Key as _, Lang};
use crate::wire::observer_notes::{Note, RaftNote, RaftRole};

use super::Story;
use super::stops::{StopKind, StopView};
use super::story_line::{StoryLine, list_names};
use super::timeline::Timeline;

/// Election rounds without a winner are reported after this long, even if the election is still going on.
const MAX_SILENCE: Span = Span::mins(5);

crate::simulation_texts::texts! {
    enum QuorumText {
        Label { tr: "çoğunluk yok", en: "no quorum" },
    }
}

/// The etcd candidacies and election wins that have not been reported yet.
#[derive(Debug, Default)]
pub(super) struct Elections(Vec<Candidacy>);

#[derive(Debug)]
struct Candidacy {
    at: SimTime,
    member: String,
    term: u64,
    /// The ID of the recorded event in which the member was elected leader.
    victory: Option<FactId>,
}

impl Elections {
    pub(super) fn on_role(&mut self, id: FactId, fact: &Fact) {
        let FactKind::Noted(Note::Raft(RaftNote::Role { member, term, role, .. })) = fact.what
        else {
            return;
        };

        let victory = match role {
            RaftRole::Leader => {
                // The candidacies that remain are reported as rounds without a winner.
                self.0.retain(|candidacy| candidacy.term != term);
                Some(id)
            }
            RaftRole::Candidate => None,
            // A pre-vote begins no term, so it is not a round.
            RaftRole::PreCandidate | RaftRole::Follower => return,
        };
        self.0.push(Candidacy { at: fact.at, member: member_name(member), term, victory });
    }

    pub(super) fn since(&self) -> Option<SimTime> {
        self.0.first().map(|candidacy| candidacy.at)
    }

    /// The lines of the winners so far, for an unfolded story, which tells the rounds from the election log.
    pub(super) fn take_victories(&mut self, run: &Run, lang: Lang) -> Vec<StoryLine> {
        let victories = self.0.drain(..).filter(|candidacy| candidacy.victory.is_some());
        victories.map(|candidacy| candidacy.victory_line(run, lang)).collect()
    }

    pub(super) fn close(
        &mut self,
        timeline: &mut Timeline,
        (run, is_end): (&Run, bool),
        lang: Lang,
    ) {
        while let Some(index) = self.0.iter().position(|candidacy| candidacy.victory.is_some()) {
            timeline.add(self.0[index].victory_line(run, lang));
            tell_lost_rounds(timeline, &self.0[..index], lang);
            self.0.drain(..=index);
        }
        if self.since().is_some_and(|since| is_end || run.now().since(since) > MAX_SILENCE) {
            tell_lost_rounds(timeline, &std::mem::take(&mut self.0), lang);
        }
    }
}

impl Story {
    /// Reports a lost quorum once. The election that follows it reports its end.
    ///
    /// Simplified: a quorum that is lost and regained between two checkpoints is reported only by that election.
    pub(super) fn check_quorum(&mut self, run: &Run) {
        let outage = lost_quorum(run, self.lang)
            .filter(|outage| matches!(outage.condition, Condition::NoQuorum { voters: 2.., .. }));
        let is_known = std::mem::replace(&mut self.lacks_quorum, outage.is_some());
        let checked_at = std::mem::replace(&mut self.quorum_checked_at, run.now());
        let Some(outage) = outage.filter(|_| !is_known && !self.hides_causes) else { return };
        let fault = outage.cause.and_then(|id| run.seen()?.facts.get(id));
        // A change of the membership can lose the quorum long after the last fault.
        let at = fault.map(|fault| fault.at).filter(|at| *at >= checked_at);
        let at = at.unwrap_or(run.now());

        // The finding counts the members that work now, and more of them may have failed since.
        let mut faults = outage.reasons.iter().filter_map(|one| run.seen()?.facts.get(one.cause?));
        let mut line = if faults.any(|fault| fault.at > at) {
            StoryLine::new(at, LineSeverity::Bad, StoryText::QuorumLost, &[])
        } else {
            StoryLine::sentence(at, (LineSeverity::Bad, outage.text))
        };
        line.stop.label = Some(QuorumText::Label.text(self.lang).to_owned());
        self.timeline
            .add(line.with_stop(StopKind::Outcome, StopView::Election(ElectionGroup::Etcd)));
    }
}

fn tell_lost_rounds(timeline: &mut Timeline, rounds: &[Candidacy], lang: Lang) {
    let Some((first, last)) = rounds.first().zip(rounds.last()) else { return };
    let members: OrderedSet<&String> = rounds.iter().map(|round| &round.member).collect();
    // A member that was cut off campaigns in higher terms than the later candidates of the majority.
    let lowest = rounds.iter().map(|round| round.term).fold(first.term, u64::min);
    let highest = rounds.iter().map(|round| round.term).fold(first.term, u64::max);
    let terms =
        if lowest == highest { lowest.to_string() } else { format!("{lowest}–{highest}") };
    let args = [("terms", terms), ("names", list_names(lang, members.iter()))];
    let mut line = StoryLine::new(first.at, LineSeverity::Neutral, StoryText::NoMajority, &args);
    line.to = last.at;
    timeline.add(line);
}

impl Candidacy {
    fn victory_line(&self, run: &Run, lang: Lang) -> StoryLine {
        let mut args = vec![("member", self.member.clone()), ("term", self.term.to_string())];
        let mut line = match run.seen().and_then(|seen| seen.elections.victory(self.at, self.term))
        {
            Some(victory) => {
                args.push(("votes", victory.votes.len().to_string()));
                args.push(("voters", victory.voter_count.to_string()));
                StoryLine::new(self.at, LineSeverity::Lead, StoryText::Elected, &args)
            }
            None => StoryLine::new(self.at, LineSeverity::Lead, NarrationMessage::Elected, &args),
        };
        if run.seen().is_some_and(|seen| is_transfer_term(seen, self.term)) {
            line.clauses.push(ChainText::Transfer.fill(lang, &[("process", &self.member)]));
        }
        let mut periods =
            run.seen().into_iter().flat_map(|seen| seen.metrics.leaderless.iter().rev());
        let period = periods.find(|(from, length)| *from < self.at && *from + *length >= self.at);
        line.clauses.extend(period.map(|(_, length)| {
            StoryText::Leaderless.fill(lang, &[("span", rounded_duration(lang, *length))])
        }));
        line.outcome = self.victory;
        line.stop.without_answers = Some(NarrationMessage::Elected.fill(lang, &args));
        line
    }
}
