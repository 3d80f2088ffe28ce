//! Audit logging: the audit policy decides which requests are recorded, and at which level.
//!
//! The first matching rule applies. Requests that match no rule are not logged. Without a policy there is no
//! audit log.
//!
//! Simplified: the end of a watch is not logged, and a request that gets no response is logged only on
//! receipt.
//! Source: kubernetes/apiserver:pkg/audit/policy/checker.go, pkg/endpoints/filters/audit.go;
//! kubernetes.io/docs/tasks/debug/debug-cluster/audit.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::api::rbac::{RbacPolicy, RequestTarget};
use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::{EventId, SimTime, Slot};
use crate::wire::api::{ApiOk, Status, WatchStartRequest};
use crate::wire::audit_event::{AuditEvent, AuditLevel, AuditStage};
use crate::wire::setting_definition::SettingValue;
use crate::wire::{Cx, Note};

use super::actor::ApiServer;
use super::auth::authenticate::{AuthContext, UserIdentity, authenticate_login};
use super::in_flight_requests::InFlightRequest;

mod external_reads;

pub use external_reads::ExternalRead;

/// The supported API version of audit policies.
const API_VERSION: Str = arcstr::literal!("audit.k8s.io/v1");

/// An `audit.k8s.io/v1` `Policy`, as set by `--audit-policy-file`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditPolicy {
    omit_stages: Vec<AuditStage>,
    rules: Vec<AuditRule>,
}

/// The format of the policy file. `omitManagedFields` is ignored, because objects have no managed fields
/// here.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[expect(dead_code, reason = "some fields exist only so unknown ones are rejected")]
#[serde(rename = "PolicyFile")]
struct AuditPolicyFile {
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

/// Matches requests that satisfy all fields. An empty field matches everything.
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
    /// The non-resource URLs that the rule matches. Simulated requests never use such URLs.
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

/// The request attributes that audit rules match on.
#[derive(Clone, Copy)]
struct AuditAttributes<'a> {
    identity: &'a UserIdentity,
    verb: &'static str,
    kind: Kind,
    subresource: &'static str,
    key: &'a ObjectKey,
}

impl AuditPolicy {
    /// Returns the level at which a request is logged at the given audit stage.
    fn audit_level_for(&self, attrs: &AuditAttributes<'_>, stage: AuditStage) -> AuditLevel {
        let rule = self.rules.iter().find(|rule| rule.matches(attrs));
        let is_omitted = |rule: &AuditRule| {
            self.omit_stages.contains(&stage) || rule.omit_stages.contains(&stage)
        };
        rule.filter(|rule| !is_omitted(rule)).map_or(AuditLevel::None, |rule| rule.level)
    }

    /// Whether the policy logs no request for objects of this kind, whoever sends it.
    pub fn omits_kind(&self, kind: Kind) -> bool {
        let names_kind = |pattern: &Str| {
            let resource = pattern.split('/').next();
            resource == Some("*") || resource == Some(kind.plural())
        };
        for rule in &self.rules {
            let mut entries = rule.resources.iter().filter(|entry| entry.has_group_of(kind));
            let is_for_all_kinds =
                rule.resources.is_empty() && (rule.paths.is_empty() || !rule.namespaces.is_empty());
            if rule.level != AuditLevel::None {
                let may_match = |entry: &GroupResources| {
                    entry.resources.is_empty() || entry.resources.iter().any(names_kind)
                };
                if is_for_all_kinds || entries.any(may_match) {
                    return false;
                }
                continue;
            }
            // A rule of level `None` hides the later rules only if it matches every request for the kind.
            let filters = [&rule.users, &rule.user_groups, &rule.verbs, &rule.namespaces];
            if filters.iter().all(|filter| filter.is_empty())
                && (is_for_all_kinds || entries.any(|entry| entry.has_all_objects_of(kind)))
            {
                return true;
            }
        }
        true
    }
}

impl AuditRule {
    fn matches(&self, attrs: &AuditAttributes<'_>) -> bool {
        let matches_any =
            |list: &[Str], value: &str| list.is_empty() || list.iter().any(|entry| entry == value);
        let is_resource_rule = !self.namespaces.is_empty() || !self.resources.is_empty();
        matches_any(&self.users, &attrs.identity.user)
            && (self.user_groups.is_empty()
                || self.user_groups.iter().any(|group| attrs.identity.is_in_group(group)))
            && matches_any(&self.verbs, attrs.verb)
            && (is_resource_rule || self.paths.is_empty())
            && matches_any(&self.namespaces, &attrs.key.namespace)
            && (self.resources.is_empty()
                || self.resources.iter().any(|resources| resources.matches(attrs)))
    }
}

impl GroupResources {
    fn has_group_of(&self, kind: Kind) -> bool {
        self.group == "*" || self.group == kind.group()
    }

    fn has_all_objects_of(&self, kind: Kind) -> bool {
        let is_kind = |pattern: &Str| {
            pattern == "*" || pattern.strip_suffix("/*").unwrap_or(pattern) == kind.plural()
        };
        self.resources.is_empty()
            || self.resource_names.is_empty() && self.resources.iter().any(is_kind)
    }

    fn matches(&self, attrs: &AuditAttributes<'_>) -> bool {
        let (plural, subresource) = (attrs.kind.plural(), attrs.subresource);
        let matches_resource = |pattern: &Str| match pattern.split_once('/') {
            None => pattern == "*" || subresource.is_empty() && pattern == plural,
            Some((resource, sub)) if !subresource.is_empty() => {
                (resource == "*" || resource == plural) && (sub == "*" || sub == subresource)
            }
            // `pods/*` also matches `pods`.
            Some((resource, sub)) => sub == "*" && resource == plural,
        };
        let matches_name =
            || self.resource_names.is_empty() || self.resource_names.contains(&attrs.key.name);
        self.has_group_of(attrs.kind)
            && (self.resources.is_empty()
                || self.resources.iter().any(matches_resource) && matches_name())
    }
}

impl SettingValue for AuditPolicy {
    const EXPECTED: &'static str = "a Policy of audit.k8s.io/v1";

    fn read(text: &str) -> Option<Self> {
        if text.is_empty() {
            return Some(AuditPolicy::default());
        }
        let AuditPolicyFile { api_version, kind, omit_stages, rules, .. } =
            serde_json::from_str(text).ok()?;
        // Upstream rejects a policy without rules.
        let is_policy = kind == "Policy" && api_version == API_VERSION && !rules.is_empty();
        is_policy.then_some(AuditPolicy { omit_stages, rules })
    }

    fn write(&self) -> String {
        if self.rules.is_empty() {
            return String::new();
        }
        let AuditPolicy { omit_stages, rules } = self.clone();
        let file = AuditPolicyFile {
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

pub(super) type AuditedResult<'a> = Option<&'a Result<ApiOk, Status>>;

impl ApiServer {
    /// Records an audit event if the policy requires one.
    pub(super) fn record_audit_event(
        &mut self,
        cx: &mut Cx<'_>,
        call: &InFlightRequest,
        stage: AuditStage,
        outcome: AuditedResult<'_>,
    ) {
        if self.config.audit.rules.is_empty() {
            return;
        }
        let request = &call.request.call;
        let login = call.request.login.as_deref();
        let impersonated =
            login.and_then(|login| login.acts_as.as_ref()).map(|target| target.user.clone());
        let identity = match &call.identity {
            Some(identity) if impersonated.is_none() => identity.clone(),
            _ => self.original_caller(cx.now(), call),
        };
        let ((verb, subresource), kind) = (call.request.spelling(), request.kind());
        let attrs =
            AuditAttributes { identity: &identity, verb, kind, subresource, key: &call.key };
        let level = self.config.audit.audit_level_for(&attrs, stage);
        if level == AuditLevel::None {
            return;
        }
        let mut event = new_audit_event((cx.me(), call.cause), level, stage, &attrs, call.arrived);
        event.acts_as = impersonated;
        for notice in call.notices() {
            if let crate::wire::observer_notes::AdmissionNotice::Audit(key, text) = notice {
                event.annotations.push((key, text.clone()));
            }
        }
        event.request = (level >= AuditLevel::Request).then(|| request.clone());
        match outcome {
            None => {}
            Some(Ok(response)) => {
                event.code = if verb == "create" { 201 } else { 200 };
                event.allowed_by =
                    self.rbac_reason(call.identity.as_ref().unwrap_or(&identity), &attrs);
                if let (AuditLevel::RequestResponse, ApiOk::Object(object)) = (level, response) {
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

    /// Records an audit event for the start of a watch.
    pub(super) fn audit_watch(
        &mut self,
        cx: &mut Cx<'_>,
        start: &WatchStartRequest,
        identity: &UserIdentity,
    ) {
        if self.config.audit.rules.is_empty() {
            return;
        }
        let key = ObjectKey::new(start.scope.namespace.clone().unwrap_or_default(), "");
        let attrs = AuditAttributes {
            identity,
            verb: "watch",
            kind: start.kind,
            subresource: "",
            key: &key,
        };
        let stage = AuditStage::ResponseStarted;
        let level = self.config.audit.audit_level_for(&attrs, stage);
        if level > AuditLevel::None {
            let mut event = new_audit_event((cx.me(), cx.event()), level, stage, &attrs, cx.now());
            event.code = 200;
            event.allowed_by = self.rbac_reason(identity, &attrs);
            cx.note(|| Note::Audited(Arc::new(event)));
        }
    }

    /// The caller's identity before impersonation. The name is empty if authentication fails.
    fn original_caller(&self, now: SimTime, call: &InFlightRequest) -> UserIdentity {
        let auth = AuthContext { access: &self.config.access, caches: &self.caches, now };
        let found = authenticate_login(&auth, &call.request.user, call.request.login.as_deref());
        found.unwrap_or_else(|_| UserIdentity::authenticated(Str::new(), Vec::new()))
    }

    fn rbac_reason(&mut self, identity: &UserIdentity, attrs: &AuditAttributes<'_>) -> Str {
        if identity.is_kubelet {
            return Str::new();
        }
        describe_allowing_binding(&self.get_or_build_policy(), identity, attrs)
    }
}

/// Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/rbac.go.
fn describe_allowing_binding(
    policy: &RbacPolicy,
    identity: &UserIdentity,
    attrs: &AuditAttributes<'_>,
) -> Str {
    let target = RequestTarget::Resource {
        group: attrs.kind.group(),
        resource: attrs.kind.plural(),
        subresource: attrs.subresource,
        name: &attrs.key.name,
    };
    let caller = identity.as_rbac_user();
    let binding = policy.allows(caller, &attrs.key.namespace, (attrs.verb, target));
    binding.map_or_else(Str::new, |binding| {
        arcstr::format!("RBAC: allowed by {}", binding.given_to(caller))
    })
}

fn new_audit_event(
    id: (Slot, EventId),
    level: AuditLevel,
    stage: AuditStage,
    attrs: &AuditAttributes<'_>,
    received: SimTime,
) -> AuditEvent {
    AuditEvent {
        id,
        level,
        stage,
        user: attrs.identity.user.clone(),
        groups: attrs.identity.as_rbac_user().groups.to_vec(),
        acts_as: None,
        verb: attrs.verb,
        kind: attrs.kind,
        part: attrs.subresource,
        key: attrs.key.clone(),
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
    use super::super::auth::authenticate::authenticate;
    use super::*;

    #[test]
    fn first_matching_rule_sets_the_audit_level() {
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
        let check =
            |user: &'static str, verb, (kind, subresource), namespace: &'static str, expected| {
                let identity = authenticate(&user.into()).expect("a name");
                let key = ObjectKey::new(namespace, "web");
                let attrs =
                    AuditAttributes { identity: &identity, verb, kind, subresource, key: &key };
                assert_eq!(
                    policy.audit_level_for(&attrs, AuditStage::ResponseComplete),
                    expected,
                    "{user} {verb}"
                );
                assert_eq!(
                    policy.audit_level_for(&attrs, AuditStage::RequestReceived),
                    AuditLevel::None
                );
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
