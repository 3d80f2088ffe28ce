//! The simulated etcd cluster on which recorded sessions are replayed.

use std::collections::BTreeMap;
use std::sync::Arc;

use prova_etcd::{EtcdConfig, Member};
use prova_kernel::{Slot, Span};
use prova_raft::NodeId;
use prova_wire::etcd::{
    EtcdRequest, EtcdResponse, EtcdResult, LeaseId, MemberChange, PutRequest, WatchId,
    WatchRequest, WatchResponse, member_number,
};
use serde_json::{Value, json};

use super::{parse, show};
use crate::etcd_harness::EtcdHarness;

/// Spare hosts for members that a case adds.
const SPARES: usize = 2;

/// A member accepts membership changes only after its peers have been connected for 5 s.
const HEALTHY_AFTER_MS: u64 = 5500;

struct CaseWatch {
    /// The watch ID, or `None` after the stream is closed.
    id: Option<WatchId>,
    unread: Vec<Arc<WatchResponse>>,
}

pub(super) struct ReplayServer {
    harness: EtcdHarness,
    config: EtcdConfig,
    /// Member indices by initial role: `leader`, `follower1`, `follower2` and so on.
    names: Vec<(String, usize)>,
    term: u64,
    leases: Vec<LeaseId>,
    watches: BTreeMap<String, CaseWatch>,
}

impl ReplayServer {
    /// Starts a single-member cluster.
    pub(super) fn new(flags: &[Value]) -> Result<Self, String> {
        let mut config = EtcdConfig::default();
        for flag in flags.iter().filter_map(Value::as_str) {
            let (name, value) = flag
                .strip_prefix("--")
                .and_then(|flag| flag.split_once('='))
                .ok_or_else(|| format!("{flag} is no flag"))?;
            let setting = prova_etcd::SETTINGS
                .iter()
                .find(|setting| setting.name == name)
                .ok_or_else(|| format!("unknown flag {flag}"))?;
            (setting.set)(&mut config, value).map_err(|expected| format!("{flag}: {expected}"))?;
        }
        Ok(Self::with_members(1, config))
    }

    fn with_members(members: usize, config: EtcdConfig) -> Self {
        let mut harness = match members {
            1 => EtcdHarness::new(1, config.clone(), 1),
            _ => EtcdHarness::with_spares((members, SPARES), config.clone(), 1),
        };
        harness.wait_for_leader();
        let leader = harness.leader().unwrap_or(0);
        let followers = (0..members).filter(|index| *index != leader);
        let mut names = vec![("leader".to_owned(), leader)];
        names.extend((1..).map(|n| format!("follower{n}")).zip(followers));
        let term = harness.member(leader).node().term();
        ReplayServer { harness, config, names, term, leases: Vec::new(), watches: BTreeMap::new() }
    }

    /// Starts a new multi-member cluster and sets the key `a` to `2`, because the real cluster kept that
    /// value between the recorded cases.
    pub(super) fn start_cluster(&mut self, args: &Value) -> Result<Value, String> {
        let members = args["members"].as_u64().ok_or("cluster needs members")?;
        let mut config = self.config.clone();
        if let Some(pre_vote) = args["pre_vote"].as_bool() {
            config.pre_vote = pre_vote;
        }
        *self = Self::with_members(usize::try_from(members).map_err(|e| e.to_string())?, config);
        self.sleep(HEALTHY_AFTER_MS);
        let put = EtcdRequest::Put(PutRequest::new("a", "2"));
        self.call(self.member_index(None)?, put).map_err(|error| error.to_string())?;
        Ok(json!({"ok": true}))
    }

    /// The index of the named member; the leader by default.
    pub(super) fn member_index(&self, name: Option<&str>) -> Result<usize, String> {
        let name = match name {
            None | Some("old_leader") => "leader",
            Some("other") => "follower1",
            Some(name) => name,
        };
        let found = self.names.iter().find(|(role, _)| role == name);
        found.map(|(_, index)| *index).ok_or_else(|| format!("no member {name}"))
    }

    pub(super) fn leases(&self) -> &[LeaseId] {
        &self.leases
    }

    pub(super) fn call(&mut self, index: usize, request: EtcdRequest) -> EtcdResult {
        let (_, result) = self.harness.call(index, request);
        if let Ok(EtcdResponse::LeaseGrant(granted)) = &result {
            self.leases.push(granted.id);
        }
        result
    }

    /// Transfers leadership to another member. A member's Raft ID is its index plus one.
    pub(super) fn move_leader(&mut self, args: &Value) -> Result<EtcdResult, String> {
        let to = self.member_index(args["to"].as_str())? as u64 + 1;
        let index = self.member_index(args["member"].as_str())?;
        Ok(self.call(index, EtcdRequest::MoveLeader(to)))
    }

    /// Builds a member list or change request. `target` is a name or an ID; `new` is the member added last.
    pub(super) fn member_request(&self, op: &str, args: &Value) -> Result<EtcdRequest, String> {
        let added = self.names.len() as u64;
        let target = ["target", "id", "member"].into_iter().map(|field| &args[field]);
        let id = match target.into_iter().find(|value| !value.is_null()) {
            Some(value) if value.is_u64() => value.as_u64().unwrap_or(0),
            Some(value) if value.as_str() == Some("new") => added,
            Some(value) => self.member_index(value.as_str())? as u64 + 1,
            None => added,
        };
        let learner = args["learner"].as_bool().or(args["is_learner"].as_bool()).unwrap_or(false);
        Ok(match op {
            "member_list" => EtcdRequest::MemberList,
            "member_add" => EtcdRequest::Member(MemberChange::Add { id: 0, learner }),
            "member_remove" => EtcdRequest::Member(MemberChange::Remove(id)),
            _ => EtcdRequest::Member(MemberChange::Promote(id)),
        })
    }

    /// Registers a name for the newly added member, which uses the next spare host.
    pub(super) fn name_new_member(&mut self, name: Option<&str>) {
        self.names.push((name.unwrap_or("new").to_owned(), self.names.len()));
    }

    /// Starts a member that was killed, or one that was added, and waits until it serves.
    pub(super) fn start(&mut self, name: Option<&str>) -> Result<Value, String> {
        let (index, slot) = (self.member_index(name)?, self.slot(name)?);
        let leader = self.harness.leader();
        let members = &mut self.harness.sim.world_mut().members;
        let spare = members.get(index).ok_or("no spare host is left")?;
        if spare.disk().log().last_index() == 0 {
            let current = members[leader.ok_or("nobody leads")?].store().members();
            let id =
                current.map(|member| member.id).find(|id| member_number(*id) == index as u64 + 1);
            members[index] = spare.joining(NodeId(id.ok_or("it was not added")?));
            members.iter_mut().for_each(Member::cut_log);
        }
        self.harness.sim.restart(slot);
        self.harness.wait_for_leader();
        self.sleep(1000);
        Ok(json!({"ok": true}))
    }

    pub(super) fn wait_and_report_exit(&mut self, name: Option<&str>) -> Result<Value, String> {
        self.sleep(3000);
        Ok(json!({"exited": self.harness.member(self.member_index(name)?).is_removed()}))
    }

    pub(super) fn leader(&self) -> Value {
        let leader = self.harness.leader();
        let name = self.names.iter().find(|(_, index)| Some(*index) == leader);
        json!({"leader": name.map(|(name, _)| name.as_str())})
    }

    /// Reports leader and term changes since the start, and the leader known to the named member.
    pub(super) fn status(&self, name: Option<&str>) -> Result<Value, String> {
        let leader = self.harness.leader();
        let term = leader.map_or(0, |index| self.harness.member(index).node().term());
        let reported = self.harness.member(self.member_index(name)?).node().leader();
        let is_reported = |index: usize| Some(self.harness.member(index).id()) == reported;
        let reported = self.names.iter().find(|(_, index)| is_reported(*index));
        Ok(json!({
            "ok": true,
            "leader": reported.map_or("none", |(name, _)| name.as_str()),
            "same_leader": leader.is_some_and(|index| self.names[0].1 == index),
            "leader_changed": leader.is_some_and(|index| self.names[0].1 != index),
            "term_delta": term.saturating_sub(self.term),
        }))
    }

    /// Pauses a member for a given time, or until it is resumed.
    pub(super) fn pause(&mut self, args: &Value) -> Result<Value, String> {
        let slot = self.slot(args["member"].as_str())?;
        self.harness.sim.pause(slot);
        self.sleep(args["ms"].as_u64().ok_or("pause needs ms")?);
        if args["stays"] == true {
            Ok(json!({"ok": true}))
        } else {
            self.resume(args["member"].as_str())
        }
    }

    /// Resumes a paused member and lets it process its queued messages.
    pub(super) fn resume(&mut self, name: Option<&str>) -> Result<Value, String> {
        let slot = self.slot(name)?;
        self.harness.sim.resume(slot);
        self.sleep(100);
        Ok(json!({"ok": true}))
    }

    /// Kills a member. It stays down until `restart`.
    pub(super) fn kill(&mut self, name: Option<&str>) -> Result<Value, String> {
        let slot = self.slot(name)?;
        self.harness.sim.crash(slot);
        Ok(json!({"ok": true}))
    }

    /// Isolates the named members from the others.
    pub(super) fn partition(&mut self, args: &Value) -> Result<Value, String> {
        let names = args["members"].as_array().ok_or("partition needs members")?;
        let indices: Result<Vec<usize>, String> =
            names.iter().map(|name| self.member_index(name.as_str())).collect();
        self.harness.partition(&indices?);
        Ok(json!({"ok": true}))
    }

    pub(super) fn heal(&mut self) {
        self.harness.heal();
    }

    fn slot(&self, name: Option<&str>) -> Result<Slot, String> {
        Ok(Slot(u32::try_from(self.member_index(name)?).map_err(|e| e.to_string())?))
    }

    pub(super) fn sleep(&mut self, ms: u64) {
        self.harness.run(Span::millis(ms), &mut |_| {});
        self.dispatch_watch_responses();
    }

    /// Restarts a member from its disk. Watch streams and timers are lost.
    pub(super) fn restart(&mut self, name: Option<&str>) -> Result<Value, String> {
        let slot = self.slot(name)?;
        self.dispatch_watch_responses();
        self.harness.sim.crash(slot);
        self.harness.sim.restart(slot);
        self.harness.wait_for_leader();
        self.watches.values_mut().for_each(|watch| watch.id = None);
        Ok(json!({"ok": true}))
    }

    pub(super) fn open_watch(&mut self, name: &str, args: &Value) -> Result<Value, String> {
        self.dispatch_watch_responses();
        let index = self.member_index(args["member"].as_str())?;
        self.harness.watch(index, WatchRequest::Create(parse::parse_watch(args)?));
        self.harness.run(Span::millis(5), &mut |_| {});
        let responses = self.harness.take_watch_responses();
        let id = responses.first().ok_or("a watch is answered at once")?.watch_id;
        self.watches.insert(name.to_owned(), CaseWatch { id: Some(id), unread: responses });
        Ok(json!({"ok": true}))
    }

    pub(super) fn cancel_watch(&mut self, name: &str) -> Result<Value, String> {
        let index = self.member_index(None)?;
        let watch = self.watches.get(name).ok_or_else(|| format!("no watch {name}"))?;
        if let Some(id) = watch.id {
            self.harness.watch(index, WatchRequest::Cancel(id));
        }
        Ok(json!({"ok": true}))
    }

    /// Reads pending watch responses until it has received `events` events. If `events` is 0, reads all
    /// pending responses.
    pub(super) fn read_watch_responses(
        &mut self,
        name: &str,
        events: u64,
    ) -> Result<Value, String> {
        self.sleep(20);
        let watch = self.watches.get_mut(name).ok_or_else(|| format!("no watch {name}"))?;
        let mut count = 0;
        let mut read = Vec::new();
        while !watch.unread.is_empty() && (count < events || events == 0) {
            let response = watch.unread.remove(0);
            count += response.events.len() as u64;
            read.push(show::watch_to_json(&response, &self.leases));
        }
        Ok(json!({"ok": true, "responses": read}))
    }

    fn dispatch_watch_responses(&mut self) {
        for response in self.harness.take_watch_responses() {
            let matches = |watch: &&mut CaseWatch| watch.id == Some(response.watch_id);
            if let Some(watch) = self.watches.values_mut().find(matches) {
                watch.unread.push(response);
            }
        }
    }
}
