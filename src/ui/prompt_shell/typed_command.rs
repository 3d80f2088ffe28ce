//! Builds the text under which a typed command is journaled and shown, with secrets hidden.
//!
//! It hides the values of Secrets, and the credentials in options such as `--token`, in URLs, in `Authorization`
//! and `Cookie` headers, and in variables whose names end in `PASSWORD` or `TOKEN`. The saved request itself holds all of
//! them.

use crate::api::{Kind, Secret, base64};
use crate::runner::Run;
use crate::ui_texts::escaping::quote_word;

const HIDDEN: &str = "***";
/// A longer text is cut, because it is stored with each of the command's requests.
const MAX_CHARS: usize = 400;
/// A shorter value of a Secret, such as `1`, would be found in unrelated arguments.
const MIN_SECRET_BYTES: usize = 4;
/// The flags of kubectl, curl and wget whose value is a credential.
const CREDENTIAL_FLAGS: [&str; 6] = [
    "--cookie",
    "--docker-password",
    "--http-password",
    "--oauth2-bearer",
    "--password",
    "--token",
];
/// The common short flags of curl that take no value, and so can precede another one in the same word.
const CURL_SWITCHES: &str = "46#ILNOSfgiksv";
/// The schemes of an `Authorization` header, in lower case.
const AUTH_SCHEMES: [&str; 2] = ["basic", "bearer"];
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
    let words: Vec<String> = hide_cookies(line).split(' ').map(str::to_owned).collect();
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

/// The values of a Secret that are worth hiding, both encoded and decoded.
pub fn values_of_secret(secret: &Secret) -> Vec<String> {
    let is_secret =
        |value: &str| value.len() >= MIN_SECRET_BYTES && !["true", "false"].contains(&value);
    let mut values = Vec::new();
    for (_, encoded) in secret.data.iter() {
        let bytes = base64::decode_wrapped(encoded).unwrap_or_default();
        let decoded = String::from_utf8_lossy(&bytes).trim().to_owned();
        if is_secret(&decoded) {
            values.extend([encoded.to_string(), decoded]);
        }
    }
    // Only a manifest has these, because the API server moves them to `data`.
    let plain = secret.string_data.iter().map(|(_, value)| value.trim());
    values.extend(plain.filter(|value| is_secret(value)).map(str::to_owned));
    values
}

/// The values of the cluster's Secrets.
fn secret_values(run: &Run) -> Vec<String> {
    let mut values = Vec::new();
    for object in run.sim().world().stored(Kind::Secret) {
        values.extend(
            object.as_kind::<Secret>().into_iter().flat_map(|secret| values_of_secret(secret)),
        );
    }
    // A value that contains another one must be replaced first.
    values.sort_unstable_by_key(|value| std::cmp::Reverse(value.len()));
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
    let is_content = |flag: &str| writes_secret && CONTENT_FLAGS.contains(&flag);
    let (mut shown, mut previous, mut is_in_pod) = (Vec::new(), "", false);
    for word in words {
        let is_selector = ["-l", "--selector"].contains(&previous);
        shown.push(match word.split_once('=') {
            _ if is_content(previous) => hide_value(previous, word),
            Some((flag, value)) if is_content(flag) => {
                format!("{flag}={}", hide_value(flag, value))
            }
            _ if is_content("-p") && word.len() > 2 && word.starts_with("-p") => {
                format!("-p{HIDDEN}")
            }
            _ if is_in_pod => hide_within(previous, word, values),
            // An operand, a key and a selector are names, even if a Secret has the same word as a value.
            _ if is_selector || word.chars().all(is_name_char) => hide_within(previous, word, &[]),
            Some((key, value)) if key.chars().all(is_name_char) => {
                hide_within(previous, &format!("{key}={}", hide_values(value, values)), &[])
            }
            Some(_) | None => hide_within(previous, word, values),
        });
        is_in_pod |= word == "--";
        previous = word;
    }
    // In another program, a word such as `-suffix=a:b` is one long flag.
    if words.iter().any(|word| word.contains("curl")) {
        return shown.iter().map(|argument| hide_attached(argument)).collect();
    }
    shown
}

/// Hides the credentials that share a word with curl's short flags, as in `-sume:pw` and `-sbsid=1`.
fn hide_attached(argument: &str) -> String {
    if let Some(flags) = flags_up_to(argument, 'b').filter(|_| argument.contains('=')) {
        return format!("{flags}{HIDDEN}");
    }
    let hide = |word: &str| match flags_up_to(word, 'u').filter(|_| word.contains(':')) {
        Some(flags) => format!("{flags}{HIDDEN}"),
        None => word.to_owned(),
    };
    argument.split(' ').map(hide).collect::<Vec<_>>().join(" ")
}

fn is_name_char(ch: char) -> bool {
    ch.is_ascii_lowercase() || ch.is_ascii_digit() || "-./".contains(ch)
}

fn hide_values(text: &str, values: &[String]) -> String {
    values.iter().fold(text.to_owned(), |text, value| text.replace(value, HIDDEN))
}

/// Hides the `values` and all credentials inside one argument, which can be a script or a header.
fn hide_within(previous: &str, argument: &str, values: &[String]) -> String {
    if (previous == "--cookie" || ends_short_flags(previous, 'b'))
        && argument.contains('=')
        && !argument.contains(HIDDEN)
    {
        return HIDDEN.to_owned();
    }
    let text = hide_cookies(&hide_values(argument, values));
    let (mut shown, mut previous) = (Vec::new(), previous);
    for word in text.split(' ') {
        shown.push(hide_credential(previous, word));
        if !word.is_empty() {
            previous = word;
        }
    }
    shown.join(" ")
}

/// Hides the value of each `Cookie` header, and of curl's `-b` and `--cookie`. It may hold spaces, and so reaches
/// to the closing quote.
fn hide_cookies(text: &str) -> String {
    let mut groups = Vec::new();
    for word in text.split(' ') {
        if ends_short_flags(word, 'b') {
            groups.push(format!(" {word} "));
        } else if let Some(flags) = flags_up_to(word, 'b').filter(|_| text.contains("curl")) {
            groups.push(format!(" {flags}"));
        }
    }
    let markers = ["cookie:", " -b", " --cookie ", " --cookie="];
    let lower = text.to_ascii_lowercase();
    let found = groups.iter().map(String::as_str).chain(markers).filter_map(|marker| {
        // curl's `-B` is another option.
        let searched = if marker.starts_with(' ') { text } else { lower.as_str() };
        Some((searched.find(marker)?, marker))
    });
    let Some((position, marker)) = found.min_by_key(|(position, _)| *position) else {
        return text.to_owned();
    };

    let is_header = !marker.starts_with(' ');
    let value = text[position + marker.len()..].trim_start_matches([' ', '"', '\'', '\\']);
    let head = &text[..text.len() - value.len()];
    let quote = if is_header { &head[..position] } else { head }.chars().next_back();
    let length = match quote {
        Some(quote @ ('"' | '\'')) => value.find(quote),
        // The whole argument is the header.
        None | Some('=' | 'H') if is_header && !head[..position].contains(' ') => None,
        Some(_) | None => {
            let ends = value.match_indices([' ', '"', '\'']);
            ends.map(|(end, _)| end).find(|end| !value[..*end].ends_with('\\'))
        }
    };
    let (cookies, rest) = value.split_at(length.unwrap_or(value.len()));
    // Without `=`, the option names a file, or belongs to another program.
    let is_cookie = cookies.contains('=') || is_header && !cookies.is_empty();
    format!("{head}{}{}", if is_cookie { HIDDEN } else { cookies }, hide_cookies(rest))
}

/// Whether curl takes `USER:PASSWORD` after the flag, as after `-su`. In other programs, its value is no credential.
fn is_user_flag(flag: &str) -> bool {
    flag == "--user" || ends_short_flags(flag, 'u')
}

/// Whether the word is a group of short flags, such as `-su`, that ends with `last`.
fn ends_short_flags(word: &str, last: char) -> bool {
    let others = word.strip_prefix('-').and_then(|letters| letters.strip_suffix(last));
    others.is_some_and(|others| others.chars().all(|ch| ch.is_ascii_alphanumeric() || ch == '#'))
}

/// The short flags before an attached value, such as `-su` of `-sume:pw`, if they end with `last`.
fn flags_up_to(word: &str, last: char) -> Option<&str> {
    let rest = word.strip_prefix('-')?.trim_start_matches(|ch| CURL_SWITCHES.contains(ch));
    word.strip_suffix(rest.strip_prefix(last)?)
}

/// Hides a credential in a word without spaces.
fn hide_credential(previous: &str, word: &str) -> String {
    let is_credential = |flag: &str, value: &str| {
        CREDENTIAL_FLAGS.contains(&flag) || is_user_flag(flag) && value.contains(':')
    };
    // The scheme can follow the header's colon or a quote without a space.
    let scheme = previous.rsplit([':', '"', '\'']).next().unwrap_or_default().to_ascii_lowercase();
    // In lower case, `basic` is more likely the name of an object.
    let follows_scheme = AUTH_SCHEMES.contains(&&*scheme) && previous != "basic";
    if !word.is_empty() && (follows_scheme || is_credential(previous, word)) {
        let closing = word.trim_end_matches(['"', '\'', ';']).len();
        return format!("{HIDDEN}{}", &word[closing..]);
    }
    if let Some((flag, value)) = word.split_once('=')
        && (is_credential(flag, value) || flag.ends_with("PASSWORD") || flag.ends_with("TOKEN"))
    {
        return format!("{flag}={HIDDEN}");
    }
    if word.strip_prefix("-u").is_some_and(|value| value.contains(':')) {
        return format!("-u{HIDDEN}");
    }
    if let Some((scheme, rest)) = word.split_once("://")
        && let Some((user, address)) = rest.split_once('@')
        && let Some((name, _)) = user.split_once(':').filter(|_| !user.contains('/'))
    {
        return format!("{scheme}://{name}:{HIDDEN}@{address}");
    }
    // A JSON Web Token starts with the base64 encoding of `{"`.
    let Some((start, token)) = word.split_once("eyJ") else { return word.to_owned() };
    let is_token_char = |ch: char| ch.is_ascii_alphanumeric() || "-_.+/=".contains(ch);
    format!("{start}{HIDDEN}{}", hide_credential("", token.trim_start_matches(is_token_char)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_are_hidden_and_names_are_not() {
        let values = ["dG9rZW4xMjM0NQ==", "hunter2-admin", "hunter2", "backend"].map(str::to_owned);
        for (arguments, expected) in [
            ("get|pods|--token|abc", "get|pods|--token|***"),
            ("get|pods|--token=abc|--user|ayse", "get|pods|--token=***|--user|ayse"),
            ("set|env|deployment/web|DB_PASSWORD=abc", "set|env|deployment/web|DB_PASSWORD=***"),
            ("delete|pod|-l|app=backend", "delete|pod|-l|app=backend"),
            ("scale|deployment/backend|--replicas=2", "scale|deployment/backend|--replicas=2"),
            (
                "create|configmap|basic|--from-literal=a=b",
                "create|configmap|basic|--from-literal=a=b",
            ),
            ("set|env|deployment/web|PW=hunter2-admin", "set|env|deployment/web|PW=***"),
            (r#"patch|cm|a|-p|{"t":"dG9rZW4xMjM0NQ=="}"#, r#"patch|cm|a|-p|{"t":"***"}"#),
            (
                "exec|a|--|sh|-c|curl -u me:pw web; a --token=b",
                "exec|a|--|sh|-c|curl -u *** web; a --token=***",
            ),
            ("run|a|--|curl|--user|me:pw|-ume:pw", "run|a|--|curl|--user|***|-u***"),
            (
                "run|a|--|curl|-H|authorization: bearer abc",
                "run|a|--|curl|-H|authorization: bearer ***",
            ),
            ("curl|-H|'Authorization:|Basic|abc'", "curl|-H|'Authorization:|Basic|***'"),
            ("run|a|--|curl|http://me:pw@web:80/a@b", "run|a|--|curl|http://me:***@web:80/a@b"),
            ("exec|a|--|curl|-H|Cookie: a=1; b=2|web", "exec|a|--|curl|-H|Cookie: ***|web"),
            ("exec|a|--|curl|-b|a=1; b=2|--cookie=c=3", "exec|a|--|curl|-b|***|--cookie=***"),
            (
                "exec|a|--|sh|-c|curl -H 'cookie: a=1; b=2' -b 'c=3; d=4' -b e=5 web; cut -b 2",
                "exec|a|--|sh|-c|curl -H 'cookie: ***' -b '***' -b *** web; cut -b 2",
            ),
            ("run|a|--|curl|-sb|a=1; b=2|web", "run|a|--|curl|-sb|***|web"),
            ("exec|a|--|sh|-c|curl -sLb 'a=1; b=2' web", "exec|a|--|sh|-c|curl -sLb '***' web"),
            ("run|a|--|curl|-sOume:pw|-sba=1; b=2|-bc=3", "run|a|--|curl|-sOu***|-sb***|-b***"),
            ("exec|a|--|curl -sb'a=1; b=2' -4sb c=3 web", "exec|a|--|curl -sb'***' -4sb *** web"),
            ("run|a|--|app|-bind=0.0.0.0|-suffix=a:b", "run|a|--|app|-bind=0.0.0.0|-suffix=a:b"),
            ("run|a|--|curl|-#u|me:pw", "run|a|--|curl|-#u|***"),
            ("run|a|--|curl|-su|me:pw", "run|a|--|curl|-su|***"),
            (r"exec|a|--|curl -H Cookie:\ a=1\;\ b=2 web", r"exec|a|--|curl -H Cookie:\ *** web"),
            ("annotate|node|n1|a=eyJhb.eyJpc.c2ln,b", "annotate|node|n1|a=***,b"),
        ] {
            let words: Vec<String> = arguments.split('|').map(str::to_owned).collect();
            assert_eq!(hide_secrets(&words, &values).join("|"), expected);
        }
    }
}
