//! The ABAC authorizer: a policy file with one rule per line. Changing a rule means editing the
//! file on every server and restarting it, which is why ABAC is rarely used today.
//!
//! Source: kubernetes/kubernetes:pkg/auth/authorizer/abac/abac.go.

use serde::{Deserialize, Serialize};

use crate::api::Str;
use crate::wire::setting_definition::SettingValue;

use super::super::authenticate::Identity;
use super::{Attributes, Decision, Rights};

/// The file: what its lines allow is allowed, nothing is forbidden by them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PolicyFile(Vec<Line>);

/// A line of the file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Line {
    api_version: Str,
    kind: Str,
    spec: Spec,
}

/// Whom a line means, and what it allows; `*` means everything, an empty field nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
struct Spec {
    user: Str,
    group: Str,
    readonly: bool,
    #[serde(rename = "apiGroup")]
    api_group: Str,
    resource: Str,
    namespace: Str,
    /// Paths that are no objects: nothing here asks for one.
    non_resource_path: Str,
}

impl SettingValue for PolicyFile {
    const EXPECTED: &'static str = "lines of JSON, each an ABAC Policy";

    fn read(text: &str) -> Option<Self> {
        let lines = text.lines().map(str::trim);
        let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
        let lines = lines.map(|line| serde_json::from_str::<Line>(line).ok());
        let lines: Vec<Line> = lines.collect::<Option<_>>()?;
        let is_policy = |line: &Line| {
            line.kind == "Policy" && line.api_version == "abac.authorization.kubernetes.io/v1beta1"
        };
        lines.iter().all(is_policy).then_some(PolicyFile(lines))
    }

    fn write(&self) -> String {
        let lines = self.0.iter().map(|line| serde_json::to_string(line).unwrap_or_default());
        lines.collect::<Vec<_>>().join("\n")
    }
}

impl PolicyFile {
    /// Whether a line allows it.
    pub(super) fn allows(&self, who: &Identity, what: &Attributes<'_>) -> bool {
        let mut lines = self.0.iter().map(|line| &line.spec);
        lines.any(|spec| spec.means(who) && spec.allows(what))
    }
}

impl Spec {
    fn means(&self, who: &Identity) -> bool {
        let caller = who.caller();
        let user = self.user == "*" || self.user == caller.name;
        let group = self.group == "*" || caller.groups.contains(&self.group);
        (!self.user.is_empty() || !self.group.is_empty())
            && (self.user.is_empty() || user)
            && (self.group.is_empty() || group)
    }

    fn allows(&self, what: &Attributes<'_>) -> bool {
        let fits = |own: &Str, wanted: &str| own == "*" || own == wanted;
        (!self.readonly || matches!(what.verb, "get" | "list" | "watch"))
            && fits(&self.namespace, what.namespace)
            && fits(&self.resource, what.resource.plural)
            && fits(&self.api_group, what.resource.group)
    }
}

pub(super) fn abac(who: &Identity, what: &Attributes<'_>, rights: &Rights<'_>) -> Decision {
    let allows = rights.access.policy_file.allows(who, what);
    if allows { Decision::Allow } else { Decision::NoOpinion }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Kind;

    #[test]
    fn a_line_allows_what_it_says_and_nothing_else() {
        let line = |spec: &str| {
            let head =
                r#""apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy""#;
            PolicyFile::read(&format!("# a note\n{{{head}, \"spec\": {spec}}}")).expect("a policy")
        };
        let who = Identity::known("ayse".into(), vec!["dev".into()]);
        let may = |spec: &str, verb: &'static str, kind: Kind, namespace: &str| {
            let (subresource, name, scope) = ("", "", None);
            let resource = kind.into();
            let what = Attributes { verb, resource, subresource, namespace, name, scope };
            line(spec).allows(&who, &what)
        };
        let reads = r#"{"group": "dev", "readonly": true, "namespace": "shop", "resource": "pods", "apiGroup": ""}"#;
        assert!(may(reads, "list", Kind::Pod, "shop"));
        assert!(!may(reads, "delete", Kind::Pod, "shop") && !may(reads, "list", Kind::Pod, "bank"));
        assert!(!may(reads, "list", Kind::Secret, "shop"));
        let all = r#"{"user": "*", "namespace": "*", "resource": "*", "apiGroup": "*"}"#;
        assert!(may(all, "delete", Kind::Node, ""));
        assert!(!may(
            r#"{"user": "mehmet", "namespace": "*", "resource": "*", "apiGroup": "*"}"#,
            "get",
            Kind::Pod,
            "shop"
        ));
        assert_eq!(PolicyFile::read("{\"user\": \"ayse\"}"), None);
    }
}
