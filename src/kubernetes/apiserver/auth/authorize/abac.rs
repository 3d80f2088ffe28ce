//! The ABAC authorizer: a policy file with one rule per line. Changing a rule means editing the
//! file on every server and restarting it, which is why ABAC is rarely used today.
//!
//! Source: kubernetes/kubernetes:pkg/auth/authorizer/abac/abac.go.

use serde::{Deserialize, Serialize};

use crate::api::Str;
use crate::wire::setting_definition::SettingValue;

use super::super::authenticate::UserIdentity;
use super::{AuthzAttributes, AuthzContext, Decision};

/// An ABAC policy file. Its rules can only allow, never deny.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AbacPolicyFile(Vec<AbacPolicy>);

/// One line of the policy file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[serde(rename = "Line")]
struct AbacPolicy {
    api_version: Str,
    kind: Str,
    spec: AbacPolicySpec,
}

/// The subject and permissions of a rule. `*` is a wildcard, and an empty field is not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
#[serde(rename = "Spec")]
struct AbacPolicySpec {
    user: Str,
    group: Str,
    readonly: bool,
    #[serde(rename = "apiGroup")]
    api_group: Str,
    resource: Str,
    namespace: Str,
    /// The non-resource URL that the rule allows. Simulated requests never use such URLs.
    non_resource_path: Str,
}

impl SettingValue for AbacPolicyFile {
    const EXPECTED: &'static str = "lines of JSON, each an ABAC Policy";

    fn read(text: &str) -> Option<Self> {
        let lines = text.lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        let lines = lines.map(|line| serde_json::from_str::<AbacPolicy>(line).ok());
        let lines: Vec<AbacPolicy> = lines.collect::<Option<_>>()?;
        let is_policy = |line: &AbacPolicy| {
            line.kind == "Policy" && line.api_version == "abac.authorization.kubernetes.io/v1beta1"
        };
        lines.iter().all(is_policy).then_some(AbacPolicyFile(lines))
    }

    fn write(&self) -> String {
        let lines = self.0.iter().map(|line| serde_json::to_string(line).unwrap_or_default());
        lines.collect::<Vec<_>>().join("\n")
    }
}

impl AbacPolicyFile {
    pub(super) fn allows(&self, identity: &UserIdentity, attrs: &AuthzAttributes<'_>) -> bool {
        let mut lines = self.0.iter().map(|line| &line.spec);
        lines.any(|spec| spec.matches_subject(identity) && spec.allows(attrs))
    }
}

impl AbacPolicySpec {
    fn matches_subject(&self, identity: &UserIdentity) -> bool {
        let caller = identity.as_rbac_user();
        let user = self.user == "*" || self.user == caller.name;
        let group = self.group == "*" || caller.groups.contains(&self.group);
        (!self.user.is_empty() || !self.group.is_empty())
            && (self.user.is_empty() || user)
            && (self.group.is_empty() || group)
    }

    fn allows(&self, attrs: &AuthzAttributes<'_>) -> bool {
        let matches = |pattern: &Str, value: &str| pattern == "*" || pattern == value;
        (!self.readonly || matches!(attrs.verb, "get" | "list" | "watch"))
            && matches(&self.namespace, attrs.namespace)
            && matches(&self.resource, attrs.resource.plural)
            && matches(&self.api_group, attrs.resource.group)
    }
}

pub(super) fn authorize_abac(
    identity: &UserIdentity,
    attrs: &AuthzAttributes<'_>,
    authz: &AuthzContext<'_>,
) -> Decision {
    let allows = authz.access.policy_file.allows(identity, attrs);
    if allows { Decision::Allow } else { Decision::NoOpinion }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Kind;

    #[test]
    fn abac_policy_allows_only_matching_requests() {
        let line = |spec: &str| {
            let head =
                r#""apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy""#;
            AbacPolicyFile::read(&format!("# a note\n{{{head}, \"spec\": {spec}}}"))
                .expect("a policy")
        };
        let identity = UserIdentity::authenticated("ayse".into(), vec!["dev".into()]);
        let is_allowed = |spec: &str, verb: &'static str, kind: Kind, namespace: &str| {
            let (subresource, name, scope) = ("", "", None);
            let resource = kind.into();
            let attrs = AuthzAttributes { verb, resource, subresource, namespace, name, scope };
            line(spec).allows(&identity, &attrs)
        };
        let reads = r#"{"group": "dev", "readonly": true, "namespace": "shop", "resource": "pods", "apiGroup": ""}"#;
        assert!(is_allowed(reads, "list", Kind::Pod, "shop"));
        assert!(
            !is_allowed(reads, "delete", Kind::Pod, "shop")
                && !is_allowed(reads, "list", Kind::Pod, "bank")
        );
        assert!(!is_allowed(reads, "list", Kind::Secret, "shop"));
        let all = r#"{"user": "*", "namespace": "*", "resource": "*", "apiGroup": "*"}"#;
        assert!(is_allowed(all, "delete", Kind::Node, ""));
        assert!(!is_allowed(
            r#"{"user": "mehmet", "namespace": "*", "resource": "*", "apiGroup": "*"}"#,
            "get",
            Kind::Pod,
            "shop"
        ));
        assert_eq!(AbacPolicyFile::read("{\"user\": \"ayse\"}"), None);
    }
}
