//! Parses the RBAC subjects that `can`, `who_can` and `audited` name.

use std::fmt;

use crate::api::{Kind, Object};

const ACCOUNT_PREFIX: &str = "system:serviceaccount:";

/// The groups that Kubernetes assigns itself. No user has such a name.
const BUILT_IN_GROUPS: [&str; 5] = [
    "system:authenticated",
    "system:masters",
    "system:nodes",
    "system:serviceaccounts",
    "system:unauthenticated",
];

/// A user, a group or a service account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject<'a> {
    /// `ayse` or `user/ayse`.
    User(&'a str),
    /// `group/dev`.
    Group(&'a str),
    /// `serviceaccount/shop/robot` or `system:serviceaccount:shop:robot`.
    ServiceAccount {
        /// The account's namespace.
        namespace: &'a str,
        /// The account's name.
        name: &'a str,
    },
}

/// A text that looks like an attempt at one of the forms of a [`Subject`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MalformedSubject {
    /// The subject that was probably meant.
    pub suggestion: Option<String>,
}

fn is_account_kind(word: &str) -> bool {
    word.to_ascii_lowercase().parse() == Ok(Kind::ServiceAccount)
}

fn parse_account(text: &str, separator: char) -> Result<Subject<'_>, MalformedSubject> {
    let is_name = |part: &str| !part.is_empty() && !part.contains(['/', ':', '*']);
    match text.split_once(separator) {
        Some((namespace, name)) if is_name(namespace) && is_name(name) => {
            Ok(Subject::ServiceAccount { namespace, name })
        }
        Some(_) | None => Err(malformed_account(text)),
    }
}

fn malformed_account(text: &str) -> MalformedSubject {
    let parts: Vec<&str> = text.split(['/', ':']).filter(|part| !part.is_empty()).collect();
    let suggestion = match parts.as_slice() {
        _ if text.contains('*') => None,
        [name] => Some(format!("serviceaccount/default/{name}")),
        [namespace, name] => Some(format!("serviceaccount/{namespace}/{name}")),
        _ => None,
    };
    MalformedSubject { suggestion }
}

/// Parses the name under which the API server knows a caller.
fn parse_user_name(text: &str) -> Result<Subject<'_>, MalformedSubject> {
    if let Some(account) = text.strip_prefix(ACCOUNT_PREFIX) {
        return parse_account(account, ':');
    }
    let accounts = text.strip_prefix("system:serviceaccounts:");
    if let Some(account) = accounts.filter(|rest| rest.contains(':')) {
        return Err(malformed_account(account));
    }
    if accounts.is_some() || BUILT_IN_GROUPS.contains(&text) {
        return Err(MalformedSubject { suggestion: Some(format!("group/{text}")) });
    }
    if text.is_empty() {
        return Err(MalformedSubject { suggestion: None });
    }
    Ok(Subject::User(text))
}

impl<'a> Subject<'a> {
    /// Parses a subject in any of its forms.
    ///
    /// Errors: the text is a broken form, such as a service account without a namespace.
    pub fn parse(text: &'a str) -> Result<Subject<'a>, MalformedSubject> {
        let Some(index) = text.find(['/', ':']) else { return parse_user_name(text) };
        let (word, rest) = (&text[..index], &text[index + 1..]);
        let kind = word.to_ascii_lowercase();
        if text[index..].starts_with(':') {
            // Other prefixes with a colon are usual in user names, as in `oidc:ayse`.
            return match kind.as_str() {
                "user" | "group" => {
                    Err(MalformedSubject { suggestion: Some(format!("{kind}/{rest}")) })
                }
                _ if is_account_kind(word) => Err(malformed_account(rest)),
                _ => parse_user_name(text),
            };
        }
        match kind.as_str() {
            "user" | "users" => parse_user_name(rest),
            "group" | "groups" if !rest.is_empty() => Ok(Subject::Group(rest)),
            _ if is_account_kind(word) => parse_account(rest, '/'),
            _ => Err(MalformedSubject { suggestion: None }),
        }
    }

    /// Like [`Subject::parse`], but takes a malformed subject for a user of that literal name, which RBAC allows.
    pub fn read(text: &'a str) -> Subject<'a> {
        Subject::parse(text).unwrap_or(Subject::User(literal_user_name(text)))
    }

    /// The name under which the API server knows the subject. A group has none.
    pub fn user_name(self) -> Option<String> {
        match self {
            Subject::User(name) => Some(name.to_owned()),
            Subject::Group(_) => None,
            Subject::ServiceAccount { namespace, name } => {
                Some(format!("{ACCOUNT_PREFIX}{namespace}:{name}"))
            }
        }
    }
}

impl fmt::Display for Subject<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::User(name) => write!(f, "user/{name}"),
            Subject::Group(name) => write!(f, "group/{name}"),
            Subject::ServiceAccount { namespace, name } => {
                write!(f, "serviceaccount/{namespace}/{name}")
            }
        }
    }
}

fn literal_user_name(text: &str) -> &str {
    text.strip_prefix("user/").unwrap_or(text)
}

/// The subjects of a RoleBinding or ClusterRoleBinding, as [`Subject`] displays them. Other objects have none.
pub fn bound_subjects(object: &Object) -> Vec<String> {
    if !matches!(object.kind(), Kind::RoleBinding | Kind::ClusterRoleBinding) {
        return Vec::new();
    }
    let json = object.to_json();
    let subjects = json["subjects"].as_array().into_iter().flatten();
    let names = subjects.filter_map(|subject| {
        let name = subject["name"].as_str()?;
        let namespace = subject["namespace"].as_str().unwrap_or(object.meta().namespace.as_str());
        let subject = match subject["kind"].as_str()? {
            "Group" => Subject::Group(name),
            "ServiceAccount" => Subject::ServiceAccount { namespace, name },
            _ => parse_user_name(name).unwrap_or(Subject::User(name)),
        };
        Some(subject.to_string())
    });
    names.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_of_a_subject_is_parsed_or_corrected() {
        let robot = "serviceaccount/shop/robot";
        for (text, expected) in [
            ("ayse", Ok("user/ayse")),
            ("User/ayse", Ok("user/ayse")),
            ("oidc:ayse", Ok("user/oidc:ayse")),
            ("https://issuer/ayse", Ok("user/https://issuer/ayse")),
            ("group/system:masters", Ok("group/system:masters")),
            ("sa/shop/robot", Ok(robot)),
            ("system:serviceaccount:shop:robot", Ok(robot)),
            ("user/system:serviceaccount:shop:robot", Ok(robot)),
            ("serviceaccount/robot", Err(Some("serviceaccount/default/robot"))),
            ("system:serviceaccount:robot", Err(Some("serviceaccount/default/robot"))),
            ("system:serviceaccount:shop/robot", Err(Some(robot))),
            ("system:serviceaccounts:shop:robot", Err(Some(robot))),
            ("serviceaccount:shop:robot", Err(Some(robot))),
            ("system:masters", Err(Some("group/system:masters"))),
            ("group:dev", Err(Some("group/dev"))),
            ("shop/robot", Err(None)),
            ("user/", Err(None)),
        ] {
            let parsed = Subject::parse(text).map(|subject| subject.to_string());
            let actual = parsed.as_deref().map_err(|error| error.suggestion.as_deref());
            assert_eq!(actual, expected, "{text}");
        }
    }
}
