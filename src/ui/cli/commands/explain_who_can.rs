//! `prova explain FILE "who-can delete pods -n shop"`: lists who has a permission at a given time,
//! and through which binding. `"can-i delete pods -n shop --as ayse"` checks one user.

use serde_json::json;

use crate::kernel::{SimTime, StableSort as _};
use crate::runner::{Run, check_access, find_grants, find_unknown_permission};
use crate::scenario::expect::predicate::{AccessCheck, WhoCan};
use crate::ui_texts::Key as _;
use crate::ui_texts::verdict::ExplainText;

use crate::cli::exit_codes::CliExit;
use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// The keywords that start a permission query.
const WHO_CAN: &str = "who-can";
const CAN_I: &str = "can-i";

/// A `who-can` or `can-i` query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PermissionQuery {
    verb: String,
    resource: String,
    /// The namespace to check. An empty string means that the query is cluster-wide.
    namespace: String,
    /// The user name and groups to check in a `can-i` query.
    user: Option<(String, Vec<String>)>,
}

impl PermissionQuery {
    /// Parses `who-can VERB RESOURCE [-n NAMESPACE | -A]`, or `can-i` with the same arguments plus `--as USER
    /// [--as-group GROUP]…`. Returns `None` for any other query.
    pub(crate) fn parse(text: &str) -> Option<PermissionQuery> {
        let mut words = text.split([' ', '=']).filter(|word| !word.is_empty());
        let keyword = words.next().filter(|word| [WHO_CAN, CAN_I].contains(word))?;
        let (verb, resource) = (words.next()?, words.next()?);
        let (mut namespace, mut user, mut groups) = ("default", None, Vec::new());
        while let Some(flag) = words.next() {
            match (keyword, flag) {
                (_, "-n" | "--namespace") => namespace = words.next()?,
                (_, "-A" | "--all-namespaces") => namespace = "",
                (CAN_I, "--as") => user = Some(words.next()?.to_owned()),
                (CAN_I, "--as-group") => groups.push(words.next()?.to_owned()),
                _ => return None,
            }
        }
        let user = if keyword == CAN_I { Some((user?, groups)) } else { None };
        let [verb, resource, namespace] = [verb, resource, namespace].map(str::to_owned);
        Some(PermissionQuery { verb, resource, namespace, user })
    }

    /// Prints the result, based on the current roles and bindings.
    pub(crate) fn print(&self, run: &Run, as_json: bool, screen: &mut CliScreen) -> CliExit {
        let Some(observation) = run.seen() else { return CliExit::Success };
        let PermissionQuery { verb, resource, namespace, user } = self.clone();
        // If the verb or resource is unknown, print a warning but still answer the query, as kubectl does.
        if let Some(unknown) = find_unknown_permission(&verb, &resource, run) {
            screen.print_info(&unknown.text(screen.lang));
        }
        if let Some((user, groups)) = user {
            let access =
                AccessCheck { user, verb, resource, namespace, groups, name: String::new() };
            let (allowed, message) = check_access(&access, &observation.model);
            let json = json!({"schema": "prova.can-i/1", "allowed": allowed, "said": message});
            screen.write_line(&if as_json { json.to_string() } else { message });
            return CliExit::Success;
        }
        let query = WhoCan { verb, resource, namespace, are: Vec::new() };
        let mut grants = find_grants(&query, &observation.model);
        // List the default bindings last, since users look for their own.
        grants.stable_sort_by_key(|(_, binding)| binding.is_usual());
        if as_json {
            let grants = grants
                .iter()
                .map(|(subject, binding)| json!({"who": subject, "by": binding.to_string()}));
            let grants: Vec<_> = grants.collect();
            let at = run.now().since(SimTime::ZERO).as_nanos();
            screen.write_line(
                &json!({"schema": "prova.who-can/1", "at_ns": at, "who": grants}).to_string(),
            );
            return CliExit::Success;
        }
        let args = [
            ("verb", self.verb.clone()),
            ("resource", self.resource.clone()),
            (
                "namespace",
                if self.namespace.is_empty() { "*".into() } else { self.namespace.clone() },
            ),
            ("at", number_format::format_timestamp(screen.lang, run.now())),
        ];
        let title = ExplainText::WhoCan.fill(screen.lang, &args);
        screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
        let width = grants.iter().map(|(subject, _)| subject.chars().count()).max().unwrap_or(0);
        for (subject, binding) in &grants {
            screen.write_line(&format!("  {subject:width$}  {binding}"));
        }
        if grants.is_empty() {
            screen.write_line(&format!("  {}", ExplainText::Nobody.text(screen.lang)));
        }
        CliExit::Success
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn permission_query_parses_kubectl_flags() {
        let parse = |text| PermissionQuery::parse(text).map(|query| query.namespace);
        assert_eq!(parse("who-can delete pods"), Some("default".to_owned()));
        assert_eq!(parse("who-can delete pods -n shop"), Some("shop".to_owned()));
        assert_eq!(parse("who-can delete nodes -A"), Some(String::new()));
        assert_eq!(parse("can-i get pods --as=ayse -n shop"), Some("shop".to_owned()));
        assert_eq!(parse("can-i get pods"), None, "nobody is named");
        assert_eq!(parse("pod/who-can"), None);
        assert_eq!(parse("who-can delete"), None);
    }
}
