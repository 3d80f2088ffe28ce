//! The passwords in a cluster dump's commands, probes, hooks and ConfigMaps, which no report may print.
//!
//! The loader drops the values of variables and Secrets, but the simulation needs commands, and pod
//! names depend on them. Passwords are therefore hidden at output, in two ways. In a quoted
//! command, every argument that only the dump has is replaced. In a text that is derived from a
//! command, such as a log line or an Event, whatever looks like a password is replaced.

use crate::api::{Container, Kind, Object, Str};
use crate::kernel::{OrderedMap, OrderedSet, StableSort as _};

const HIDDEN: &str = "…";

/// The endings of the names of options and keys that take a password.
const PASSWORD_NAMES: [&str; 13] = [
    "pass",
    "password",
    "passwd",
    "passphrase",
    "pwd",
    "secret",
    "token",
    "auth",
    "credentials",
    "apikey",
    "accesskey",
    "secretkey",
    "masterkey",
];
/// The other words that a password may follow, as in `redis-cli -a`, `Authorization: Bearer` and `redis.conf`.
const PASSWORD_PREFIXES: [&str; 8] =
    ["-a", "-p", "-P", "-w", "Basic", "Bearer", "masterauth", "requirepass"];

/// A shorter password is hidden only beside its option, because it may be a part of any word.
const MIN_DISTINCT_LENGTH: usize = 6;
/// A shorter word of a script that mixes letters and digits is usually a program, such as `sha256sum`.
const MIN_SCRIPT_LENGTH: usize = 10;
/// The length of the shortest fragment of a password that is hidden in a truncated text.
const MIN_FRAGMENT_LENGTH: usize = 3;

/// What a run must not print of its cluster dump. It is empty if the run has no dump.
#[derive(Debug, Default)]
pub struct DumpPasswords {
    /// The words of commands that the dump has and no manifest has.
    private_words: OrderedSet<Str>,
    /// Each text to hide and its replacement, the longest first.
    replacements: Vec<(String, String)>,
}

/// A password, and the text that stands directly before it.
#[derive(Debug)]
struct Password {
    context: String,
    value: String,
}

impl DumpPasswords {
    /// Searches the objects of a dump.
    pub fn new<'o>(dumped: &[Object], manifests: impl Iterator<Item = &'o Object>) -> Self {
        let commands: OrderedSet<Vec<Str>> = dumped.iter().flat_map(commands_of).collect();
        let mut private_words: OrderedSet<Str> = commands.iter().flatten().cloned().collect();
        for word in manifests.flat_map(commands_of).flatten() {
            private_words.remove(&word);
        }

        let mut passwords = Vec::new();
        for command in &commands {
            passwords.extend(find_passwords(command));
            let random = command.iter().skip(1).filter(|word| looks_random(word));
            let random = random.filter(|word| private_words.contains(*word));
            passwords.extend(random.map(|word| Password::new("", word)));
            let scripts = command.iter().filter(|word| private_words.contains(*word));
            let random = scripts.flat_map(|script| split_words(script));
            let random =
                random.filter(|word| word.len() >= MIN_SCRIPT_LENGTH && looks_random(word));
            passwords.extend(random.map(|word| Password::new("", word)));
        }
        for map in dumped.iter().filter(|object| object.kind() == Kind::ConfigMap) {
            let json = map.to_json();
            for (key, text) in json["data"].as_object().into_iter().flatten() {
                let words = [format!("{key}:").into(), text.as_str().unwrap_or_default().into()];
                passwords.extend(find_passwords(&words));
            }
        }

        let names: OrderedSet<&str> = dumped.iter().map(|one| one.meta().name.as_str()).collect();
        let mut replacements = OrderedMap::new();
        for Password { context, value } in passwords {
            if !context.is_empty() {
                replacements.insert(format!("{context}{value}"), format!("{context}{HIDDEN}"));
            }
            if is_distinct(&value) && !names.contains(value.as_str()) {
                replacements.insert(value, HIDDEN.to_owned());
            }
        }
        // The Event of a probe that timed out quotes its whole command.
        let words_only = DumpPasswords { private_words, replacements: Vec::new() };
        let probes: OrderedSet<Vec<Str>> = dumped.iter().flat_map(probe_commands).collect();
        for command in &probes {
            let (whole, shown) = (command.join(" "), words_only.show_command(command));
            if whole != shown {
                replacements.insert(format!("\"{whole}\""), format!("\"{shown}\""));
            }
        }
        let private_words = words_only.private_words;
        let mut replacements: Vec<(String, String)> = replacements.into_iter().collect();
        replacements.stable_sort_by_key(|(text, _)| std::cmp::Reverse(text.len()));
        DumpPasswords { private_words, replacements }
    }

    /// The text with `…` in place of each password.
    pub fn hide(&self, text: impl Into<String>) -> String {
        let mut text: String = text.into();
        for (password, replacement) in &self.replacements {
            if text.contains(password.as_str()) {
                text = text.replace(password.as_str(), replacement);
            }
        }
        // A quotation may have been cut within a password.
        if text.contains(HIDDEN) {
            let bare = self.replacements.iter().filter(|(_, replacement)| replacement == HIDDEN);
            for (password, _) in bare {
                text = without_fragments(text, password);
            }
        }
        text
    }

    /// Like [`DumpPasswords::hide`], for a text that may have been truncated without an ellipsis.
    pub fn hide_in_excerpt(&self, text: &str) -> String {
        let marked = self.hide(format!("{text}{HIDDEN}"));
        let whole = self.hide(text);
        let is_cut = !marked.starts_with(&whole);
        if is_cut { marked } else { whole }
    }

    /// A command on one line, with `…` in place of the arguments that only the dump has.
    pub fn show_command<'w>(&self, words: impl IntoIterator<Item = &'w Str>) -> String {
        let mut shown: Vec<&str> = Vec::new();
        for word in words {
            let is_program = shown.is_empty() && !word.starts_with('-') && !word.contains(' ');
            if is_program || !self.private_words.contains(word) {
                shown.push(word);
            } else if shown.last() != Some(&HIDDEN) {
                shown.push(HIDDEN);
            }
        }
        self.hide(shown.join(" "))
    }
}

/// Removes the start of a password before an ellipsis, and its end after one.
fn without_fragments(mut text: String, password: &str) -> String {
    let first = password.get(..MIN_FRAGMENT_LENGTH);
    let last = password.get(password.len() - MIN_FRAGMENT_LENGTH..);
    if [first, last].iter().all(|part| part.is_some_and(|part| !text.contains(part))) {
        return text;
    }
    for (at, _) in password.char_indices() {
        let (start, end) = password.split_at(at);
        if start.len() >= MIN_FRAGMENT_LENGTH {
            text = text.replace(&format!("{start}{HIDDEN}"), HIDDEN);
        }
        if end.len() >= MIN_FRAGMENT_LENGTH {
            text = text.replace(&format!("{HIDDEN}{end}"), HIDDEN);
        }
    }
    text
}

impl Password {
    fn new(context: &str, value: &str) -> Password {
        Password { context: context.to_owned(), value: value.to_owned() }
    }
}

fn containers_of(object: &Object) -> impl Iterator<Item = &Container> {
    let specs = object.pod_spec().into_iter();
    specs.flat_map(|spec| spec.init_containers.iter().chain(&*spec.containers))
}

/// The commands of an object's probes. The path of an HTTP request counts as a command.
fn probe_commands(object: &Object) -> Vec<Vec<Str>> {
    let mut commands = Vec::new();
    for container in containers_of(object) {
        let Container { startup_probe, readiness_probe, liveness_probe, .. } = container;
        for probe in [startup_probe, readiness_probe, liveness_probe].into_iter().flatten() {
            commands.extend(probe.exec.iter().map(|exec| exec.command.to_vec()));
            commands.extend(probe.http_get.iter().map(|get| vec![get.path.clone()]));
        }
    }
    commands
}

/// The commands of an object's containers, probes and hooks.
fn commands_of(object: &Object) -> Vec<Vec<Str>> {
    let mut commands = probe_commands(object);
    for container in containers_of(object) {
        commands.push([&container.command[..], &container.args].concat());
        for hook in [container.post_start(), container.pre_stop()].into_iter().flatten() {
            commands.extend(hook.exec.iter().map(|exec| exec.command.to_vec()));
            commands.extend(hook.http_get.iter().map(|get| vec![get.path.clone()]));
        }
    }
    commands
}

fn is_quoting(ch: char) -> bool {
    "\"'`;,()".contains(ch)
}

fn split_words(script: &str) -> impl Iterator<Item = &str> {
    script.split_whitespace().map(|word| word.trim_matches(is_quoting))
}

/// Finds the passwords in a command whose words may be whole scripts.
fn find_passwords(command: &[Str]) -> Vec<Password> {
    let (mut passwords, mut previous) = (Vec::new(), "");
    for word in command.iter().flat_map(|word| split_words(word)) {
        let is_option = previous.starts_with('-') || previous.ends_with(':');
        if is_option && names_password(previous) || PASSWORD_PREFIXES.contains(&previous) {
            passwords.push(Password::new(&format!("{previous} "), word));
        }
        // `curl -u USER:PASSWORD`
        if matches!(previous, "-u" | "--user")
            && let Some((user, value)) = word.split_once(':')
        {
            passwords.push(Password::new(&format!("{user}:"), value));
        }
        // `mysql -pPASSWORD`
        if let Some(value) = word.strip_prefix("-p").filter(|value| !value.contains('=')) {
            let value = value.trim_matches(is_quoting);
            passwords.extend(is_distinct(value).then(|| Password::new("-p", value)));
        }
        passwords.extend(url_password(word));
        passwords.extend(assigned_passwords(word));
        previous = word;
    }
    passwords.retain(|password| can_be_password(&password.value));
    passwords
}

/// The password of `scheme://user:password@host`, or a token that stands in place of the user.
fn url_password(word: &str) -> Option<Password> {
    let address = word.split_once("://").map_or(word, |(_, rest)| rest);
    let (credentials, _) = address.rsplit_once('@')?;
    // An image, as in `nginx:1.27@sha256:…`
    if word.contains("@sha256:") {
        return None;
    }
    match credentials.split_once(':') {
        Some((user, value)) => Some(Password::new(&format!("{user}:"), value)),
        None => (address != word && looks_random(credentials))
            .then(|| Password::new("://", credentials)),
    }
}

/// The passwords of `--password=VALUE`, of a URL's query and of a connection string.
fn assigned_passwords(word: &str) -> Vec<Password> {
    let mut passwords = Vec::new();
    for (at, _) in word.match_indices('=') {
        let (before, value) = (&word[..at], &word[at + 1..]);
        let name = before.rsplit(['?', '&', ';', '=', ',']).next().unwrap_or(before);
        if names_password(name) || name == "key" {
            let is_list = name != before || !name.starts_with('-');
            let value = value.split(|ch| is_list && "&;".contains(ch)).next().unwrap_or(value);
            passwords.push(Password::new(&format!("{name}="), value.trim_matches(['"', '\''])));
        }
    }
    passwords
}

fn names_password(name: &str) -> bool {
    let letters = name.to_ascii_lowercase().replace(|ch: char| !ch.is_ascii_alphabetic(), "");
    PASSWORD_NAMES.iter().any(|ending| letters.ends_with(ending))
}

/// Excludes options, paths, references to variables, ports and switches.
fn can_be_password(value: &str) -> bool {
    !value.is_empty()
        && !value.starts_with(['-', '/', '$', '{', '|'])
        && value.parse::<u16>().is_err()
        && !matches!(value, "true" | "false")
}

/// Whether a value can be replaced wherever it appears, without changing ordinary words.
fn is_distinct(value: &str) -> bool {
    value.len() >= MIN_DISTINCT_LENGTH && !value.chars().all(|ch| ch.is_ascii_lowercase())
}

/// Whether a word mixes letters and digits, and is no option, path, address or script.
fn looks_random(word: &str) -> bool {
    is_distinct(word)
        && can_be_password(word)
        && word.contains(|ch: char| ch.is_ascii_digit())
        && word.contains(char::is_alphabetic)
        && !word.contains([' ', '\n', '/', '.', ':', '='])
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn pod(command: &[&str]) -> Object {
        let containers = json!([{"name": "c", "command": command}]);
        let json = json!({"metadata": {"name": "cache-1"}, "spec": {"containers": containers}});
        Object::from_json(Kind::Pod, json).unwrap()
    }

    fn passwords_of(command: &[&str]) -> DumpPasswords {
        DumpPasswords::new(&[pod(command)], [].iter())
    }

    #[test]
    fn passwords_are_hidden_wherever_a_command_has_them() {
        for command in [
            &["redis-server", "--requirepass", "Ses@me!"][..],
            &["app", "--db-password=Ses@me!"],
            &["app", "--db=postgres://app:Ses@me!@db/shop"],
            &["app", "Server=db;Password=Ses@me!;Port=1"],
            &["sh", "-c", "until redis-cli -a 'Ses@me!' ping; do sleep 1; done"],
            &["sh", "-c", "mysqladmin ping -p\"Ses@me!\""],
            &["sh", "-c", "PGPASSWORD=Ses@me! psql"],
            &["curl", "-H", "Authorization: Bearer Ses@me!"],
            &["curl", "-u", "admin:Ses@me!"],
            &["curl", "http://a/?b=c&token=Ses@me!&d=e"],
        ] {
            let passwords = passwords_of(command);
            assert_eq!(passwords.hide("denied: Ses@me!."), "denied: ….", "{command:?}");
            assert_eq!(passwords.hide("denied: Ses@…"), "denied: …", "{command:?}");
            assert_eq!(passwords.hide_in_excerpt("denied: Ses@"), "denied: …", "{command:?}");
            assert_eq!(passwords.hide_in_excerpt("Ses@me! denied"), "… denied", "{command:?}");
        }
    }

    #[test]
    fn a_password_that_is_an_ordinary_word_is_hidden_only_in_its_context() {
        let passwords = passwords_of(&["app", "postgres://app:secret@db"]);
        assert_eq!(passwords.hide("secret/a: //app:secret@db"), "secret/a: //app:…@db");
    }

    #[test]
    fn the_event_of_a_probe_that_timed_out_has_none_of_its_arguments() {
        let probe = json!({"exec": {"command": ["check", "hunter"]}});
        let json = json!({"spec": {"containers": [{"name": "c", "livenessProbe": probe}]}});
        let passwords =
            DumpPasswords::new(&[Object::from_json(Kind::Pod, json).unwrap()], [].iter());
        assert_eq!(passwords.hide("timed out: \"check hunter\""), "timed out: \"check …\"");
    }

    #[test]
    fn a_long_word_of_letters_and_digits_is_hidden_without_an_option() {
        let passwords = passwords_of(&["sh", "-c", "login open-sesame-42 | sha256sum"]);
        assert_eq!(passwords.hide("open-sesame-42, sha256sum"), "…, sha256sum");
    }

    #[test]
    fn ports_paths_switches_and_names_are_not_hidden() {
        let command = ["app", "-p", "8080", "--auth=false", "--token", "/run/Token", "cache-1"];
        let text = command.join(" ");
        assert_eq!(passwords_of(&command).hide(&text), text);
    }

    #[test]
    fn a_quoted_command_has_only_its_program_and_the_words_of_the_manifests() {
        let command = ["app", "serve", "first", "second"];
        let passwords = DumpPasswords::new(&[pod(&command)], [pod(&["serve"])].iter());
        assert_eq!(passwords.show_command(&command.map(Str::from)), "app serve …");
    }
}
