//! Builds the text under which a typed command is journaled and shown, with secrets hidden.

use crate::api::{Kind, Secret, base64};
use crate::runner::Run;

use super::quote_word;

const HIDDEN: &str = "***";
/// A longer text is cut, because it is stored with each of the command's requests.
const MAX_CHARS: usize = 400;
/// A shorter value of a Secret, such as `1`, would be found in unrelated arguments.
const MIN_SECRET_BYTES: usize = 4;
/// The flags of kubectl, curl and wget whose value is a credential.
const CREDENTIAL_FLAGS: [&str; 6] =
    ["--docker-password", "--http-password", "--oauth2-bearer", "--password", "--token", "-u"];
/// The flags whose value is content of the object that the command writes.
const CONTENT_FLAGS: [&str; 3] = ["--from-literal", "--patch", "-p"];

/// The text of a kubectl command with these arguments. `line` is used if it is exactly this command and holds no
/// secret. Otherwise the arguments are quoted anew.
pub fn kubectl_text(line: &str, args: &[String], run: &Run) -> String {
    let words = hide_secrets(args, &secret_values(run));
    if words == args && prova_kubectl::split_shell_words(line).is_ok_and(|typed| typed == args) {
        return shorten(line);
    }
    let quote = |word: &String| {
        let plain = word.replace(HIDDEN, "_");
        if quote_word(&plain) == plain { word.clone() } else { quote_word(word) }
    };
    shorten(&format!("kubectl {}", words.iter().map(quote).collect::<Vec<_>>().join(" ")))
}

/// The text of a line that runs a program such as curl. The shell does not report that program's arguments, so a
/// line that may hold a Secret's content has no text.
pub(super) fn network_text(line: &str, run: &Run) -> Option<String> {
    let words: Vec<String> = line.split(' ').map(str::to_owned).collect();
    let text = hide_secrets(&words, &secret_values(run)).join(" ");
    (!line.to_ascii_lowercase().contains("secret")).then(|| shorten(&text))
}

fn shorten(line: &str) -> String {
    let line = line.trim().replace(char::is_control, " ");
    match line.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

/// The values of the cluster's Secrets, both encoded and decoded.
fn secret_values(run: &Run) -> Vec<String> {
    let mut values = Vec::new();
    for object in run.sim().world().stored(Kind::Secret) {
        let Some(secret) = object.as_kind::<Secret>() else { continue };
        for (_, encoded) in secret.data.iter() {
            let bytes = base64::decode_wrapped(encoded).unwrap_or_default();
            let decoded = String::from_utf8_lossy(&bytes).trim().to_owned();
            if decoded.len() >= MIN_SECRET_BYTES {
                values.extend([encoded.to_string(), decoded]);
            }
        }
    }
    values
}

/// Hides credentials, the content that a command writes to a Secret, and the `values` of existing Secrets.
fn hide_secrets(words: &[String], values: &[String]) -> Vec<String> {
    let writes_secret = words.iter().take_while(|word| *word != "--").any(|word| {
        let kind = word.split(['/', '.']).next().unwrap_or_default().to_ascii_lowercase();
        // `kubectl patch -f FILE` does not name the kind.
        kind == "secret" || kind == "secrets" || word == "-f" || word.starts_with("--filename")
    });
    let hide_value = |flag: &str, value: &str| match value.split_once('=') {
        Some((key, _)) if flag == "--from-literal" => format!("{key}={HIDDEN}"),
        Some(_) | None => HIDDEN.to_owned(),
    };
    let is_hidden = |flag: &str| {
        CREDENTIAL_FLAGS.contains(&flag) || writes_secret && CONTENT_FLAGS.contains(&flag)
    };
    let (mut shown, mut previous, mut is_in_pod) = (Vec::new(), "", false);
    for word in words {
        // `-u` is a credential only for curl, which takes `USER:PASSWORD`.
        let follows_flag = is_hidden(previous) && (previous != "-u" || word.contains(':'));
        shown.push(match word.split_once('=') {
            _ if follows_flag || previous.ends_with("Bearer") => hide_value(previous, word),
            Some((flag, value)) if is_hidden(flag) => format!("{flag}={}", hide_value(flag, value)),
            _ if is_hidden("-p") && word.len() > 2 && word.starts_with("-p") => {
                format!("-p{HIDDEN}")
            }
            Some((key, value)) if !is_in_pod => format!("{key}={}", hide_within(value, values)),
            // A plain operand is a name, even if a Secret has the same word as a value.
            None if !is_in_pod && word.chars().all(is_name_char) => hide_within(word, &[]),
            Some(_) | None => hide_within(word, values),
        });
        is_in_pod |= word == "--";
        previous = word;
    }
    shown
}

fn is_name_char(ch: char) -> bool {
    ch.is_ascii_lowercase() || ch.is_ascii_digit() || "-./".contains(ch)
}

/// Hides the `values`, JSON Web Tokens and bearer tokens inside one word, which can be a script.
fn hide_within(word: &str, values: &[String]) -> String {
    let mut text = values.iter().fold(word.to_owned(), |text, value| text.replace(value, HIDDEN));
    let is_token_char = |ch: char| ch.is_ascii_alphanumeric() || "-_.+/=".contains(ch);
    // A JSON Web Token starts with the base64 encoding of `{"`.
    for (prefix, kept) in [("eyJ", ""), ("Bearer ", "Bearer ")] {
        let mut parts = text.split(prefix);
        let mut hidden = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            hidden.extend([kept, HIDDEN, part.trim_start_matches(is_token_char)]);
        }
        text = hidden;
    }
    // Each of a token's parts starts with the prefix.
    while text.contains("******") {
        text = text.replace("******", HIDDEN);
    }
    text
}
