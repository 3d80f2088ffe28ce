//! `prova explain FILE "who-can delete pods -n shop"`: lists who has a permission at a given time,
//! and through which binding. `"can-i delete pods -n shop --as ayse"` checks one user.

use serde_json::json;

use crate::kernel::SimTime;
use crate::lab::{Run, can, policy_of, rule_target};
use crate::scenario::expect::predicate::Access;
use crate::texts::Key as _;
use crate::texts::verdict::Explains;

use crate::cli::exit_codes::Exit;
use crate::cli::number_format;
use crate::cli::output::console::{Paint, Screen};

/// How the questions begin.
const WHO_CAN: &str = "who-can";
const CAN_I: &str = "can-i";

/// Who may do this?
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) struct WhoCan {
    verb: String,
    resource: String,
    /// Empty for the whole cluster.
    namespace: String,
    /// Of whom alone it is asked, with his groups.
    user: Option<(String, Vec<String>)>,
}

impl WhoCan {
    /// Reads `who-can VERB RESOURCE [-n NAMESPACE | -A]`, or `can-i` with the same and `--as USER
    /// [--as-group GROUP]…`; none for any other question.
    pub(in crate::cli) fn read(text: &str) -> Option<WhoCan> {
        let mut words = text.split([' ', '=']).filter(|word| !word.is_empty());
        let asked = words.next().filter(|word| [WHO_CAN, CAN_I].contains(word))?;
        let (verb, resource) = (words.next()?, words.next()?);
        let (mut namespace, mut user, mut groups) = ("default", None, Vec::new());
        while let Some(flag) = words.next() {
            match (asked, flag) {
                (_, "-n" | "--namespace") => namespace = words.next()?,
                (_, "-A" | "--all-namespaces") => namespace = "",
                (CAN_I, "--as") => user = Some(words.next()?.to_owned()),
                (CAN_I, "--as-group") => groups.push(words.next()?.to_owned()),
                _ => return None,
            }
        }
        let user = if asked == CAN_I { Some((user?, groups)) } else { None };
        let [verb, resource, namespace] = [verb, resource, namespace].map(str::to_owned);
        Some(WhoCan { verb, resource, namespace, user })
    }

    /// Answers it from the roles and bindings of this moment.
    pub(in crate::cli) fn answer(&self, run: &Run, as_json: bool, screen: &mut Screen) -> Exit {
        let Some(seen) = run.seen() else { return Exit::Fine };
        if let Some((user, groups)) = self.user.clone() {
            let WhoCan { verb, resource, namespace, .. } = self.clone();
            let asked = Access { user, verb, resource, namespace, groups, name: String::new() };
            let (allowed, said) = can(&asked, &seen.model);
            let json = json!({"schema": "prova.can-i/1", "allowed": allowed, "said": said});
            screen.line(&if as_json { json.to_string() } else { said });
            return Exit::Fine;
        }
        let policy = policy_of(&seen.model);
        let target = rule_target(&self.resource);
        let mut found = policy.who_can(&self.namespace, (&self.verb, target));
        // Whom every cluster lets do it stands last: people look for theirs.
        found.sort_by_key(|(_, by)| by.is_usual());
        if as_json {
            let found = found.iter().map(|(who, by)| json!({"who": who, "by": by.to_string()}));
            let found: Vec<_> = found.collect();
            let at = run.now().since(SimTime::ZERO).as_nanos();
            screen
                .line(&json!({"schema": "prova.who-can/1", "at_ns": at, "who": found}).to_string());
            return Exit::Fine;
        }
        let args = [
            ("verb", self.verb.clone()),
            ("resource", self.resource.clone()),
            (
                "namespace",
                if self.namespace.is_empty() { "*".into() } else { self.namespace.clone() },
            ),
            ("at", number_format::moment(screen.lang, run.now())),
        ];
        let title = Explains::WhoCan.fill(screen.lang, &args);
        screen.line(&screen.painted(&title, Paint::Bold));
        let width = found.iter().map(|(who, _)| who.chars().count()).max().unwrap_or(0);
        for (who, by) in &found {
            screen.line(&format!("  {who:width$}  {by}"));
        }
        if found.is_empty() {
            screen.line(&format!("  {}", Explains::Nobody.text(screen.lang)));
        }
        Exit::Fine
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_question_is_read_as_kubectl_would() {
        let read = |text| WhoCan::read(text).map(|asked| asked.namespace);
        assert_eq!(read("who-can delete pods"), Some("default".to_owned()));
        assert_eq!(read("who-can delete pods -n shop"), Some("shop".to_owned()));
        assert_eq!(read("who-can delete nodes -A"), Some(String::new()));
        assert_eq!(read("can-i get pods --as=ayse -n shop"), Some("shop".to_owned()));
        assert_eq!(read("can-i get pods"), None, "nobody is named");
        assert_eq!(read("pod/who-can"), None);
        assert_eq!(read("who-can delete"), None);
    }
}
