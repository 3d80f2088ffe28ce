//! Audit logging: the audit policy decides which requests are recorded, and at which level.
//!
//! The first rule that means a call decides; what no rule means is not written down. Without a policy
//! there is no trail.
//!
//! Simplified: the end of a watch is not written down, and a call without an answer only when it comes.
//! Source: kubernetes/apiserver:pkg/audit/policy/checker.go, pkg/endpoints/filters/audit.go;
//! kubernetes.io/docs/tasks/debug/debug-cluster/audit.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::rbac::RequestTarget;
use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::SimTime;
use crate::wire::api::{ApiOk, Status, WatchStart};
use crate::wire::audit_event::{AuditEvent, AuditLevel, AuditStage};
use crate::wire::setting_definition::SettingValue;
use crate::wire::{Cx, Note};

use super::actor::ApiServer;
use super::authenticate::{Desk, Identity, recognise};
use super::in_flight_requests::Call;

/// The version of policies that is read.
const API_VERSION: Str = arcstr::literal!("audit.k8s.io/v1");

/// `--audit-policy-file`: a `Policy` of `audit.k8s.io/v1`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditPolicy {
    omit_stages: Vec<AuditStage>,
    rules: Vec<AuditRule>,
}

/// What stands in the file. Objects here have no managed fields to leave out.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[expect(dead_code, reason = "some fields are known only so that others are refused")]
struct PolicyFile {
    api_version: Str,
    kind: Str,
    #[serde(default, skip_serializing)]
    metadata: Value,
    #[serde(default, skip_serializing)]
    omit_managed_fields: bool,
    #[serde(default)]
    omit_stages: Vec<AuditStage>,
    rules: Vec<AuditRule>,
}

/// Calls that all of this is true of; what is empty means everything.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct AuditRule {
    level: AuditLevel,
    #[serde(default)]
    users: Vec<Str>,
    #[serde(default)]
    user_groups: Vec<Str>,
    #[serde(default)]
    verbs: Vec<Str>,
    #[serde(default)]
    resources: Vec<GroupResources>,
    #[serde(default)]
    namespaces: Vec<Str>,
    /// Paths that are no objects: no call here is one.
    #[serde(default, rename = "nonResourceURLs")]
    paths: Vec<Str>,
    #[serde(default)]
    omit_stages: Vec<AuditStage>,
    #[serde(default, skip_serializing)]
    omit_managed_fields: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase", deny_unknown_fields)]
struct GroupResources {
    group: Str,
    resources: Vec<Str>,
    resource_names: Vec<Str>,
}

/// What somebody does, as far as rules look at it.
#[derive(Clone, Copy)]
struct Deed<'a> {
    who: &'a Identity,
    verb: &'static str,
    kind: Kind,
    part: &'static str,
    key: &'a ObjectKey,
}

impl AuditPolicy {
    /// How much of this is written down at a stage.
    fn level(&self, deed: &Deed<'_>, stage: AuditStage) -> AuditLevel {
        let rule = self.rules.iter().find(|rule| rule.means(deed));
        let is_omitted = |rule: &AuditRule| {
            self.omit_stages.contains(&stage) || rule.omit_stages.contains(&stage)
        };
        rule.filter(|rule| !is_omitted(rule)).map_or(AuditLevel::None, |rule| rule.level)
    }
}

impl AuditRule {
    fn means(&self, deed: &Deed<'_>) -> bool {
        let has = |list: &[Str], word: &str| list.is_empty() || list.iter().any(|own| own == word);
        let is_of_objects = !self.namespaces.is_empty() || !self.resources.is_empty();
        has(&self.users, &deed.who.user)
            && (self.user_groups.is_empty()
                || self.user_groups.iter().any(|group| deed.who.is_in(group)))
            && has(&self.verbs, deed.verb)
            && (is_of_objects || self.paths.is_empty())
            && has(&self.namespaces, &deed.key.namespace)
            && (self.resources.is_empty() || self.resources.iter().any(|own| own.means(deed)))
    }
}

impl GroupResources {
    fn means(&self, deed: &Deed<'_>) -> bool {
        let (plural, part) = (deed.kind.plural(), deed.part);
        let names = |own: &Str| match own.split_once('/') {
            None => own == "*" || part.is_empty() && own == plural,
            Some((resource, of)) if !part.is_empty() => {
                (resource == "*" || resource == plural) && (of == "*" || of == part)
            }
            // `pods/*` means the pods, too.
            Some((resource, of)) => of == "*" && resource == plural,
        };
        let named =
            || self.resource_names.is_empty() || self.resource_names.contains(&deed.key.name);
        (self.group == "*" || self.group == deed.kind.group())
            && (self.resources.is_empty() || self.resources.iter().any(names) && named())
    }
}

impl SettingValue for AuditPolicy {
    const EXPECTED: &'static str = "a Policy of audit.k8s.io/v1";

    fn read(text: &str) -> Option<Self> {
        if text.is_empty() {
            return Some(AuditPolicy::default());
        }
        let PolicyFile { api_version, kind, omit_stages, rules, .. } =
            serde_json::from_str(text).ok()?;
        // Upstream refuses a policy without rules.
        let is_policy = kind == "Policy" && api_version == API_VERSION && !rules.is_empty();
        is_policy.then_some(AuditPolicy { omit_stages, rules })
    }

    fn write(&self) -> String {
        if self.rules.is_empty() {
            return String::new();
        }
        let AuditPolicy { omit_stages, rules } = self.clone();
        let file = PolicyFile {
            api_version: API_VERSION,
            kind: arcstr::literal!("Policy"),
            metadata: Value::Null,
            omit_managed_fields: false,
            omit_stages,
            rules,
        };
        serde_json::to_string(&file).unwrap_or_default()
    }
}

/// How a call ended.
pub(super) type Outcome<'a> = Option<&'a Result<ApiOk, Status>>;

impl ApiServer {
    /// Writes a call down, if the policy says so.
    pub(super) fn audit(
        &mut self,
        cx: &mut Cx<'_>,
        call: &Call,
        stage: AuditStage,
        outcome: Outcome<'_>,
    ) {
        if self.config.audit.rules.is_empty() {
            return;
        }
        let request = &call.request.call;
        let login = call.request.login.as_deref();
        let acts_as = login.and_then(|own| own.acts_as.as_ref()).map(|own| own.user.clone());
        let who = match &call.who {
            Some(who) if acts_as.is_none() => who.clone(),
            _ => self.caller_of(cx.now(), call),
        };
        let ((verb, part), kind) = (call.request.spelling(), request.kind());
        let deed = Deed { who: &who, verb, kind, part, key: &call.key };
        let level = self.config.audit.level(&deed, stage);
        if level == AuditLevel::None {
            return;
        }
        let mut event = event((cx, level, stage), &deed, call.arrived);
        event.id.1 = call.cause;
        event.acts_as = acts_as;
        for notice in call.notices() {
            if let crate::wire::observer_notes::Notice::Audit(key, text) = notice {
                event.annotations.push((key, text.clone()));
            }
        }
        event.request = (level >= AuditLevel::Request).then(|| request.clone());
        match outcome {
            None => {}
            Some(Ok(answer)) => {
                event.code = if verb == "create" { 201 } else { 200 };
                event.allowed_by = self.allowed_by(call.who.as_ref().unwrap_or(&who), &deed);
                if let (AuditLevel::RequestResponse, ApiOk::Object(object)) = (level, answer) {
                    event.response = Some(object.clone());
                }
            }
            Some(Err(status)) => {
                event.code = status.reason.code();
                event.refused = Some((status.reason, status.message.clone()));
            }
        }
        cx.note(|| Note::Audited(Arc::new(event)));
    }

    /// Writes a watch down when it begins.
    pub(super) fn audit_watch(&mut self, cx: &mut Cx<'_>, start: &WatchStart, who: &Identity) {
        if self.config.audit.rules.is_empty() {
            return;
        }
        let key = ObjectKey::new(start.scope.namespace.clone().unwrap_or_default(), "");
        let deed = Deed { who, verb: "watch", kind: start.kind, part: "", key: &key };
        let stage = AuditStage::ResponseStarted;
        let level = self.config.audit.level(&deed, stage);
        if level > AuditLevel::None {
            let mut event = event((cx, level, stage), &deed, cx.now());
            event.code = 200;
            event.allowed_by = self.allowed_by(who, &deed);
            cx.note(|| Note::Audited(Arc::new(event)));
        }
    }

    /// Who sent a call, before he became somebody else; nobody if the server does not know him.
    fn caller_of(&self, now: SimTime, call: &Call) -> Identity {
        let desk = Desk { access: &self.config.access, caches: &self.caches, now };
        let found = recognise(&desk, &call.request.user, call.request.login.as_deref());
        found.unwrap_or_else(|_| Identity::known(Str::new(), Vec::new()))
    }

    /// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/rbac.go.
    fn allowed_by(&mut self, who: &Identity, deed: &Deed<'_>) -> Str {
        if who.is_kubelet {
            return Str::new();
        }
        let policy = self.present_policy();
        let target = RequestTarget::Resource {
            group: deed.kind.group(),
            resource: deed.kind.plural(),
            subresource: deed.part,
            name: &deed.key.name,
        };
        let caller = who.caller();
        let binding = policy.allows(caller, &deed.key.namespace, (deed.verb, target));
        binding.map_or_else(Str::new, |own| {
            arcstr::format!("RBAC: allowed by {}", own.given_to(caller))
        })
    }
}

fn event(
    (cx, level, stage): (&Cx<'_>, AuditLevel, AuditStage),
    deed: &Deed<'_>,
    received: SimTime,
) -> AuditEvent {
    AuditEvent {
        id: (cx.me(), cx.event()),
        level,
        stage,
        user: deed.who.user.clone(),
        groups: deed.who.caller().groups.to_vec(),
        acts_as: None,
        verb: deed.verb,
        kind: deed.kind,
        part: deed.part,
        key: deed.key.clone(),
        received,
        code: 0,
        refused: None,
        allowed_by: Str::new(),
        annotations: Vec::new(),
        request: None,
        response: None,
    }
}

#[cfg(test)]
mod tests {
    use super::super::authenticate::authenticate;
    use super::*;

    #[test]
    fn the_first_rule_that_means_a_call_decides() {
        let text = r#"{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
            "omitStages": ["RequestReceived"], "rules": [
            {"level": "None", "users": ["system:kube-scheduler"]},
            {"level": "Metadata", "resources": [{"group": "", "resources": ["secrets", "pods/*"]}]},
            {"level": "Request", "verbs": ["delete"], "namespaces": ["shop"]},
            {"level": "None", "nonResourceURLs": ["/healthz*"]},
            {"level": "RequestResponse", "userGroups": ["system:authenticated"],
             "omitStages": ["ResponseStarted"]}]}"#;
        let policy = AuditPolicy::read(text).expect("a policy");
        assert_eq!(AuditPolicy::read(&policy.write()).as_ref(), Some(&policy));
        let check = |user: &'static str, verb, (kind, part), namespace: &'static str, wanted| {
            let who = authenticate(&user.into()).expect("a name");
            let key = ObjectKey::new(namespace, "web");
            let deed = Deed { who: &who, verb, kind, part, key: &key };
            assert_eq!(policy.level(&deed, AuditStage::ResponseComplete), wanted, "{user} {verb}");
            assert_eq!(policy.level(&deed, AuditStage::RequestReceived), AuditLevel::None);
        };
        let deployment = (Kind::Deployment, "");
        check("system:kube-scheduler", "delete", deployment, "shop", AuditLevel::None);
        check("ayse", "delete", (Kind::Secret, ""), "shop", AuditLevel::Metadata);
        check("ayse", "create", (Kind::Pod, "eviction"), "shop", AuditLevel::Metadata);
        check("ayse", "delete", deployment, "shop", AuditLevel::Request);
        check("ayse", "delete", deployment, "other", AuditLevel::RequestResponse);
        check("system:anonymous", "get", deployment, "shop", AuditLevel::None);
    }
}
