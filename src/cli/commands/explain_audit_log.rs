//! `prova explain FILE "audit delete deployments -n shop"`: queries the API servers' audit log.
//!
//! What the words leave open does not matter: `audit` alone shows the whole trail.

use crate::api::Kind;
use crate::kernel::SimTime;
use crate::lab::Run;
use crate::observe::audit_json;
use crate::texts::Key as _;
use crate::texts::cli::Trail;
use crate::wire::audit_event::AuditEvent;

use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};

/// How the question begins.
const AUDIT: &str = "audit";

/// The verbs of the API.
const VERBS: [&str; 7] = ["get", "list", "watch", "create", "update", "patch", "delete"];

/// Which entries?
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::cli) struct Audit {
    verb: Option<String>,
    kind: Option<Kind>,
    /// The beginning of the object's name.
    name: String,
    namespace: Option<String>,
    user: Option<String>,
}

impl Audit {
    /// Reads `audit [VERB] [RESOURCE[/NAME]] [-n NAMESPACE] [--user USER]`; none for any other question.
    pub(in crate::cli) fn read(text: &str) -> Option<Audit> {
        let mut words = text.split_whitespace();
        if words.next() != Some(AUDIT) {
            return None;
        }
        let mut asked = Audit::default();
        while let Some(word) = words.next() {
            match word {
                "-n" | "--namespace" => asked.namespace = Some(words.next()?.to_owned()),
                "--user" => asked.user = Some(words.next()?.to_owned()),
                verb if VERBS.contains(&verb) => asked.verb = Some(verb.to_owned()),
                what => {
                    let (kind, name) = what.split_once('/').unwrap_or((what, ""));
                    asked.kind = Some(kind.parse().ok()?);
                    name.clone_into(&mut asked.name);
                }
            }
        }
        Some(asked)
    }

    fn means(&self, event: &AuditEvent) -> bool {
        let is =
            |wanted: &Option<String>, found: &str| wanted.as_ref().is_none_or(|own| own == found);
        is(&self.verb, event.verb)
            && self.kind.is_none_or(|kind| kind == event.kind)
            && event.key.name.starts_with(&self.name)
            && is(&self.namespace, &event.key.namespace)
            && (is(&self.user, &event.user) || self.user.as_deref() == event.acts_as.as_deref())
    }

    /// Shows the entries up to this moment, oldest first.
    pub(in crate::cli) fn answer(&self, run: &Run, as_json: bool, screen: &mut Screen) -> Exit {
        let Some(seen) = run.seen() else { return Exit::Fine };
        let found: Vec<_> = seen.trail.iter().filter(|(_, event)| self.means(event)).collect();
        if as_json {
            found.iter().for_each(|(at, event)| screen.line(&audit_json(*at, event).to_string()));
            return Exit::Fine;
        }
        let lang = screen.lang;
        let args = [
            ("at", number_format::moment(lang, run.now())),
            ("count", number_format::count(lang, found.len() as u64)),
        ];
        screen.line(&screen.painted(&Trail::Title.fill(lang, &args), Paint::Bold));
        if found.is_empty() {
            let why = if seen.trail.is_empty() { Trail::NoPolicy } else { Trail::Nothing };
            screen.wrapped("  ", why.text(lang), Paint::Plain, 2);
        }
        let width = found.iter().map(|(_, event)| who(event).chars().count()).max().unwrap_or(0);
        found.iter().for_each(|(at, event)| line((*at, event.as_ref()), width, screen));
        Exit::Fine
    }
}

/// `ayse`, `kubernetes-admin → ayse` for somebody who acts as somebody else.
fn who(event: &AuditEvent) -> String {
    let user = if event.user.is_empty() { "?" } else { event.user.as_str() };
    event.acts_as.as_ref().map_or_else(|| user.to_owned(), |as_whom| format!("{user} → {as_whom}"))
}

fn line((at, event): (SimTime, &AuditEvent), width: usize, screen: &mut Screen) {
    let part = if event.part.is_empty() { String::new() } else { format!("/{}", event.part) };
    let namespace = &event.key.namespace;
    let place = if namespace.is_empty() { String::new() } else { format!("{namespace}/") };
    let stamp = screen.painted(&number_format::stamp(screen.lang, at), Paint::Dim);
    let code = if event.code == 0 { String::new() } else { event.code.to_string() };
    let head = format!(
        "  {stamp} {:width$}  {:6} {}{part} {place}{}  {code}",
        who(event),
        event.verb,
        event.kind.plural(),
        event.key.name
    );
    let refused = event.refused.as_ref().map_or("", |(_, message)| message.as_str());
    let why = if refused.is_empty() { event.allowed_by.as_str() } else { refused };
    screen.wrapped(&format!("{head}  "), why, Paint::Plain, 12);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_names_what_matters() {
        let read =
            |text| Audit::read(text).map(|own| (own.verb, own.kind, own.name, own.namespace));
        assert_eq!(read("audit"), Some((None, None, String::new(), None)));
        let (verb, namespace) = (Some("delete".to_owned()), Some("shop".to_owned()));
        let wanted = Some((verb, Some(Kind::Deployment), "web".to_owned(), namespace));
        assert_eq!(read("audit delete deploy/web -n shop"), wanted);
        assert_eq!(read("audit delete nonsense"), None);
        assert_eq!(read("pod/audit"), None);
    }
}
