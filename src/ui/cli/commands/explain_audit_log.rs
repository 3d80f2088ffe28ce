//! `prova explain FILE "audit delete deployments -n shop"`: queries the API servers' audit log.
//!
//! All filters are optional: `audit` alone shows the whole log.

use crate::api::Kind;
use crate::kernel::SimTime;
use crate::observe::audit_event_to_json;
use crate::runner::Run;
use crate::ui_texts::Key as _;
use crate::ui_texts::cli::AuditLogText;
use crate::wire::audit_event::AuditEvent;

use crate::cli::exit_codes::CliExit;
use crate::cli::number_format;
use crate::cli::output::console::{CliScreen, CliTextStyle};

/// The keyword that starts an audit query.
const AUDIT: &str = "audit";

const VERBS: [&str; 7] = ["get", "list", "watch", "create", "update", "patch", "delete"];

/// A filter for audit log entries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AuditLogQuery {
    verb: Option<String>,
    kind: Option<Kind>,
    /// A prefix of the object's name.
    name: String,
    namespace: Option<String>,
    user: Option<String>,
}

impl AuditLogQuery {
    /// Parses `audit [VERB] [RESOURCE[/NAME]] [-n NAMESPACE] [--user USER]`. Returns `None` for any other
    /// query.
    pub(crate) fn parse(text: &str) -> Option<AuditLogQuery> {
        let mut words = text.split_whitespace();
        if words.next() != Some(AUDIT) {
            return None;
        }
        let mut query = AuditLogQuery::default();
        while let Some(word) = words.next() {
            match word {
                "-n" | "--namespace" => query.namespace = Some(words.next()?.to_owned()),
                "--user" => query.user = Some(words.next()?.to_owned()),
                verb if VERBS.contains(&verb) => query.verb = Some(verb.to_owned()),
                resource => {
                    let (kind, name) = resource.split_once('/').unwrap_or((resource, ""));
                    query.kind = Some(kind.parse().ok()?);
                    name.clone_into(&mut query.name);
                }
            }
        }
        Some(query)
    }

    fn matches(&self, event: &AuditEvent) -> bool {
        let field_matches = |expected: &Option<String>, actual: &str| {
            expected.as_ref().is_none_or(|value| value == actual)
        };
        field_matches(&self.verb, event.verb)
            && self.kind.is_none_or(|kind| kind == event.kind)
            && event.key.name.starts_with(&self.name)
            && field_matches(&self.namespace, &event.key.namespace)
            && (field_matches(&self.user, &event.user)
                || self.user.as_deref() == event.acts_as.as_deref())
    }

    /// Prints the matching entries so far, oldest first.
    pub(crate) fn print_matching_entries(
        &self,
        run: &Run,
        as_json: bool,
        screen: &mut CliScreen,
    ) -> CliExit {
        let Some(observation) = run.seen() else { return CliExit::Success };
        let entries: Vec<_> =
            observation.audit_log.iter().filter(|(_, event)| self.matches(event)).collect();
        if as_json {
            entries.iter().for_each(|(at, event)| {
                screen.write_line(&audit_event_to_json(*at, event).to_string())
            });
            return CliExit::Success;
        }
        let lang = screen.lang;
        let args = [
            ("at", number_format::format_timestamp(lang, run.now())),
            ("count", number_format::format_count(lang, entries.len() as u64)),
        ];
        screen
            .write_line(&screen.styled(&AuditLogText::Title.fill(lang, &args), CliTextStyle::Bold));
        if entries.is_empty() {
            let reason = if observation.audit_log.is_empty() {
                AuditLogText::NoPolicy
            } else {
                AuditLogText::Nothing
            };
            screen.write_wrapped("  ", reason.text(lang), CliTextStyle::Plain, 2);
        }
        let width =
            entries.iter().map(|(_, event)| format_user(event).chars().count()).max().unwrap_or(0);
        entries.iter().for_each(|(at, event)| print_entry((*at, event.as_ref()), width, screen));
        CliExit::Success
    }
}

/// Formats the user as `ayse`, or as `kubernetes-admin → ayse` for impersonation.
fn format_user(event: &AuditEvent) -> String {
    let user = if event.user.is_empty() { "?" } else { event.user.as_str() };
    event.acts_as.as_ref().map_or_else(|| user.to_owned(), |target| format!("{user} → {target}"))
}

fn print_entry((at, event): (SimTime, &AuditEvent), width: usize, screen: &mut CliScreen) {
    let subresource =
        if event.part.is_empty() { String::new() } else { format!("/{}", event.part) };
    let namespace = &event.key.namespace;
    let prefix = if namespace.is_empty() { String::new() } else { format!("{namespace}/") };
    let stamp = screen.styled(&number_format::log_prefix(screen.lang, at), CliTextStyle::Dim);
    let code = if event.code == 0 { String::new() } else { event.code.to_string() };
    let head = format!(
        "  {stamp} {:width$}  {:6} {}{subresource} {prefix}{}  {code}",
        format_user(event),
        event.verb,
        event.kind.plural(),
        event.key.name
    );
    let denial = event.refused.as_ref().map_or("", |(_, message)| message.as_str());
    let reason = if denial.is_empty() { event.allowed_by.as_str() } else { denial };
    screen.write_wrapped(&format!("{head}  "), reason, CliTextStyle::Plain, 12);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn audit_query_parses_optional_filters() {
        let read = |text| {
            AuditLogQuery::parse(text)
                .map(|query| (query.verb, query.kind, query.name, query.namespace))
        };
        assert_eq!(read("audit"), Some((None, None, String::new(), None)));
        let (verb, namespace) = (Some("delete".to_owned()), Some("shop".to_owned()));
        let expected = Some((verb, Some(Kind::Deployment), "web".to_owned(), namespace));
        assert_eq!(read("audit delete deploy/web -n shop"), expected);
        assert_eq!(read("audit delete nonsense"), None);
        assert_eq!(read("pod/audit"), None);
    }
}
