//! Transcript tests for etcd: `tests/dialogues/etcd/*.txt`.
//!
//! Commands run against a cluster on the virtual clock, with 0.5 ms links and 3 ms disks. Members are
//! addressed by number or by role: `leader`, `follower1`, `follower2`. `ask …` does not wait for the
//! response; `run` prints the responses that have arrived.

use crate::{dialogue, etcd_harness};

mod formatting;

use std::fmt::Write as _;

use prova_etcd::EtcdConfig;
use prova_kernel::{DurationDistribution, SimTime, Slot, Span};
use prova_wire::Note;
use prova_wire::etcd::{
    CompactRequest, DeleteRangeRequest, EtcdRequest, KeyRange, LeaseGrantRequest, LeaseId,
    LeaseTimeToLiveRequest, PutRequest, RangeRequest, WatchCreateRequest, WatchRequest,
};

use etcd_harness::EtcdHarness;
use formatting::{format_raft_note, format_result, format_watch_response};

#[derive(Default)]
struct Interpreter {
    harness: Option<EtcdHarness>,
    /// Requests awaiting a response: ID, send time and command.
    pending: Vec<(u64, SimTime, String)>,
    /// Role names and member indices, as last assigned.
    names: Vec<(String, usize)>,
}

#[test]
fn etcd_transcripts_match() {
    dialogue::run_dialogues("etcd", Interpreter::default, |interpreter, command| {
        interpreter
            .execute(command)
            .unwrap_or_else(|| "? this command is not understood\n".to_owned())
    });
}

impl Interpreter {
    fn execute(&mut self, command: &str) -> Option<String> {
        let words: Vec<&str> = command.split_whitespace().collect();
        let mut out = String::new();
        match *words.first()? {
            "cluster" => out = self.create_cluster(&words)?,
            "run" => {
                out =
                    self.advance_and_report(words.get(1)?.parse().ok()?, words.contains(&"raft"))?
            }
            "ask" => self.send_async(&words[1..], command)?,
            "status" => out = self.format_member_statuses()?,
            "names" => out = self.assign_role_names()?,
            "crash" => {
                let slot = self.slot(words.get(1)?)?;
                self.harness.as_mut()?.sim.crash(slot);
            }
            "restart" => {
                let slot = self.slot(words.get(1)?)?;
                self.harness.as_mut()?.sim.restart(slot);
            }
            "pause" => {
                let slot = self.slot(words.get(1)?)?;
                self.harness.as_mut()?.sim.pause(slot);
            }
            "resume" => {
                let slot = self.slot(words.get(1)?)?;
                self.harness.as_mut()?.sim.resume(slot);
            }
            "cut" => {
                let indices: Option<Vec<usize>> =
                    words[1..].iter().map(|name| self.member_index(name)).collect();
                let indices = indices?;
                self.harness.as_mut()?.partition(&indices);
            }
            "heal" => self.harness.as_mut()?.heal(),
            "slow-disk" => {
                let (index, span) =
                    (self.member_index(words.get(1)?)?, words.get(2)?.parse().ok()?);
                let member = &mut self.harness.as_mut()?.sim.world_mut().members[index];
                member.disk_mut().set_fsync(DurationDistribution::Constant(span));
            }
            "watch" => self.watch(&words)?,
            _ => {
                let (index, request) = self.parse_request(&words)?;
                let (elapsed, result) = self.harness.as_mut()?.call(index, request);
                writeln!(out, "after {}: {}", elapsed, format_result(&result)).ok()?;
            }
        }
        Some(out)
    }

    fn create_cluster(&mut self, words: &[&str]) -> Option<String> {
        let option =
            |name: &str| words.iter().find_map(|word| word.strip_prefix(name)?.strip_prefix('='));
        let mut config = EtcdConfig::default();
        for setting in prova_etcd::SETTINGS {
            if let Some(value) = option(setting.name) {
                (setting.set)(&mut config, value).ok()?;
            }
        }
        if let Some(entries) = option("catch-up") {
            config.snapshot_catch_up_entries = entries.parse().ok()?;
        }
        let seed = option("seed").map_or(Some(1), |seed| seed.parse().ok())?;
        let mut harness = EtcdHarness::new(words.get(1)?.parse().ok()?, config, seed);
        harness.wait_for_leader();
        self.harness = Some(harness);
        self.assign_role_names()
    }

    fn assign_role_names(&mut self) -> Option<String> {
        let harness = self.harness.as_ref()?;
        let members = harness.sim.world().members.len();
        let leader = harness.leader();
        let followers = (0..members).filter(|index| Some(*index) != leader);
        let names = (1..).map(|number| format!("follower{number}")).zip(followers);
        self.names = leader.map(|index| ("leader".to_owned(), index)).into_iter().collect();
        self.names.extend(names);
        let text: Vec<String> =
            self.names.iter().map(|(name, index)| format!("{name} is {}", index + 1)).collect();
        Some(format!("{}\n", text.join(", ")))
    }

    fn member_index(&self, name: &str) -> Option<usize> {
        if let Ok(number) = name.parse::<usize>() {
            return number.checked_sub(1);
        }
        self.names.iter().find(|(role, _)| role == name).map(|(_, index)| *index)
    }

    fn slot(&self, name: &str) -> Option<Slot> {
        Some(Slot(u32::try_from(self.member_index(name)?).ok()?))
    }

    /// Parses a command such as `put MEMBER KEY VALUE [lease=ID]`.
    fn parse_request(&self, words: &[&str]) -> Option<(usize, EtcdRequest)> {
        let index = self.member_index(words.get(1)?)?;
        let word = |at: usize| words.get(at).copied().unwrap_or_default();
        let number = |at: usize| word(at).parse::<i64>().ok();
        let has_option = |option: &str| words.contains(&option);
        let range = if has_option("prefix") {
            KeyRange::prefix(word(2))
        } else {
            KeyRange::single(word(2))
        };
        let request = match *words.first()? {
            "put" => {
                let lease = words.iter().find_map(|word| word.strip_prefix("lease="));
                let lease: LeaseId = lease.map_or(Some(0), |id| id.parse().ok())?;
                EtcdRequest::Put(PutRequest { lease, ..PutRequest::new(word(2), word(3)) })
            }
            "get" => {
                let serializable = has_option("serializable");
                EtcdRequest::Range(RangeRequest { serializable, ..RangeRequest::new(range) })
            }
            "del" => EtcdRequest::DeleteRange(DeleteRangeRequest::new(range)),
            "compact" => {
                EtcdRequest::Compact(CompactRequest { revision: number(2)?, physical: false })
            }
            "grant" => {
                EtcdRequest::LeaseGrant(LeaseGrantRequest { ttl: number(2)?, id: number(3)? })
            }
            "revoke" => EtcdRequest::LeaseRevoke(number(2)?),
            "keepalive" => EtcdRequest::LeaseKeepAlive(number(2)?),
            "ttl" => {
                let id = number(2)?;
                EtcdRequest::LeaseTimeToLive(LeaseTimeToLiveRequest { id, keys: true })
            }
            "defrag" => EtcdRequest::Defragment,
            "hash" => EtcdRequest::HashKv(0),
            "move-leader" => EtcdRequest::MoveLeader(self.member_index(word(2))? as u64 + 1),
            _ => return None,
        };
        Some((index, request))
    }

    fn send_async(&mut self, words: &[&str], command: &str) -> Option<()> {
        let (index, request) = self.parse_request(words)?;
        let harness = self.harness.as_mut()?;
        let sent_at = harness.sim.now();
        let id = harness.send_request(index, request);
        self.pending.push((id, sent_at, command.trim_start_matches("ask ").to_owned()));
        Some(())
    }

    fn watch(&mut self, words: &[&str]) -> Option<()> {
        let index = self.member_index(words.get(1)?)?;
        let range = KeyRange::prefix(*words.get(2)?);
        let from = words.iter().find_map(|word| word.strip_prefix("from="));
        let start_revision = from.map_or(Some(0), |revision| revision.parse().ok())?;
        let request = WatchCreateRequest { start_revision, ..WatchCreateRequest::new(range) };
        self.harness.as_mut()?.watch(index, WatchRequest::Create(request));
        Some(())
    }

    /// Advances time and returns the responses, the watch events and, if `raft` is set, the Raft events.
    fn advance_and_report(&mut self, span: Span, raft: bool) -> Option<String> {
        let harness = self.harness.as_mut()?;
        let begin = harness.sim.now();
        let mut lines: Vec<(SimTime, String)> = Vec::new();
        harness.run(span, &mut |record| {
            if let (true, Note::Raft(note)) = (raft, &record.note)
                && let Some(text) = format_raft_note(note)
            {
                lines.push((record.at, text));
            }
        });
        let mut still_open = Vec::new();
        for (id, sent_at, command) in std::mem::take(&mut self.pending) {
            if let Some((at, result)) = harness.take_response(id) {
                let elapsed = at.since(sent_at);
                let text = format!("`{command}` after {elapsed}: {}", format_result(&result));
                lines.push((at, text));
            } else {
                still_open.push((id, sent_at, command));
            }
        }
        self.pending = still_open;
        lines.sort_by_key(|(at, _)| *at);
        let mut out = String::new();
        for (at, text) in lines {
            writeln!(out, "+{} {text}", at.since(begin)).ok()?;
        }
        for response in harness.take_watch_responses() {
            writeln!(out, "watch: {}", format_watch_response(&response)).ok()?;
        }
        Some(out)
    }

    fn format_member_statuses(&self) -> Option<String> {
        let harness = self.harness.as_ref()?;
        let mut out = String::new();
        for (index, member) in harness.sim.world().members.iter().enumerate() {
            let node = member.node();
            let slot = Slot(u32::try_from(index).ok()?);
            writeln!(
                out,
                "{}: {:?} {} term={} leader={} commit={} applied={} revision={} log from {}",
                index + 1,
                harness.sim.state(slot),
                node.role().name(),
                node.term(),
                node.leader().map_or(0, |leader| leader.0),
                node.commit(),
                node.applied_index(),
                member.store().revision(),
                node.first_index(),
            )
            .ok()?;
        }
        Some(out)
    }
}
