//! Decides whether a name, key or label value misspells another one, or stands for it.
//!
//! This is stricter than a "did you mean" hint. A replay passes with any existing key, so it cannot show that
//! `DB_HOST` is the wrong replacement for `DB_PORT`, or `zone-b` for `zone-a`.

/// Words that only say what kind of object a name belongs to.
const KIND_WORDS: [&str; 18] = [
    "app",
    "claim",
    "cm",
    "conf",
    "config",
    "configmap",
    "credentials",
    "creds",
    "deploy",
    "deployment",
    "ingress",
    "pvc",
    "sa",
    "secret",
    "secrets",
    "service",
    "settings",
    "svc",
];
/// Common abbreviations, each with the word that it stands for.
const ABBREVIATIONS: [(&str, &str); 12] = [
    ("addr", "address"),
    ("cfg", "config"),
    ("config", "configuration"),
    ("db", "database"),
    ("dev", "development"),
    ("env", "environment"),
    ("pass", "password"),
    ("passwd", "password"),
    ("postgres", "postgresql"),
    ("prod", "production"),
    ("pwd", "password"),
    ("user", "username"),
];

/// What a word names, which decides the words that may be added to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum NameKind {
    /// The name of an object, or a label's value: `web` stands for `web-svc`.
    Name,
    /// A key of a ConfigMap or Secret: `password` stands for `db-password`.
    Key,
}

/// Splits a name at separators and at the capitals of camel case, into lowercase words.
fn words(name: &str) -> Vec<String> {
    let (mut spaced, mut follows_lowercase) = (String::new(), false);
    for ch in name.chars() {
        if ch.is_uppercase() && follows_lowercase {
            spaced.push(' ');
        }
        follows_lowercase = ch.is_lowercase();
        spaced.extend(ch.to_lowercase());
    }
    let parts = spaced.split(|ch: char| !ch.is_alphanumeric()).filter(|part| !part.is_empty());
    parts.map(str::to_owned).collect()
}

fn expand(word: &str) -> &str {
    ABBREVIATIONS.iter().find(|(short, _)| *short == word).map_or(word, |(_, long)| long)
}

/// Whether two words differ by a slip of the keyboard. Another number or another first letter usually means
/// another thing, as in `v1` and `v2`, or `reader` and `leader`.
fn is_misspelling(left: &str, right: &str) -> bool {
    let digits = |word: &str| word.chars().filter(char::is_ascii_digit).collect::<String>();
    let common_prefix = left.chars().zip(right.chars()).take_while(|(a, b)| a == b).count();
    let (shorter, longer) = (left.len().min(right.len()), left.len().max(right.len()));
    digits(left) == digits(right)
        && match strsim::osa_distance(left, right) {
            1 => longer >= 3 && (common_prefix > 0 || shorter != longer && shorter >= 4),
            2 => shorter >= 7 && common_prefix >= 3,
            _ => false,
        }
}

/// How far `candidate` is from `written`, or `None` if it means something else.
fn distance(written: &str, candidate: &str, kind: NameKind) -> Option<usize> {
    let (written, candidate) = (words(written), words(candidate));
    if written.concat() == candidate.concat() {
        return Some(0);
    }
    let is_same = |left: &String, right: &String| expand(left) == expand(right);
    let matches = |left: &[String], right: &[String]| {
        let mut different = left.iter().zip(right).filter(|(left, right)| !is_same(left, right));
        !left.is_empty()
            && left.len() == right.len()
            && different.next().is_none_or(|(left, right)| is_misspelling(left, right))
            && different.next().is_none()
    };
    if matches(&written, &candidate) {
        return Some(1);
    }
    let stands_for = match kind {
        NameKind::Name => {
            let [written, candidate] = [written, candidate].map(|mut words| {
                // Keep one word, so that `app-config` can stand for `app-settings`.
                let first = words.first().cloned();
                words.retain(|word| !KIND_WORDS.contains(&word.as_str()));
                if words.is_empty() { Vec::from_iter(first) } else { words }
            });
            matches(&written, &candidate)
        }
        NameKind::Key => {
            let length = written.len().min(candidate.len());
            matches(&written[written.len() - length..], &candidate[candidate.len() - length..])
        }
    };
    stands_for.then_some(2)
}

/// Whether one name is the other, misspells it or stands for it.
pub(super) fn is_similar_name(left: &str, right: &str) -> bool {
    distance(left, right, NameKind::Name).is_some()
}

/// The word in `valid` that `written` was meant to be. `None` if there is none, or if two are equally likely.
pub(super) fn intended_word<'v>(
    written: &str,
    valid: &[&'v str],
    kind: NameKind,
) -> Option<&'v str> {
    let distances = valid.iter().filter_map(|word| Some((distance(written, word, kind)?, *word)));
    let distances: Vec<(usize, &str)> = distances.collect();
    let (min, word) = distances.iter().copied().min()?;
    distances.iter().all(|(distance, other)| *distance > min || *other == word).then_some(word)
}

#[cfg(test)]
mod tests {
    use super::NameKind::{Key, Name};
    use super::*;

    #[test]
    fn misspelling_or_stand_in_is_replaced() {
        let rows = [
            ("setings", "settings", Name),
            ("wep", "web", Name),
            ("web", "web-svc", Name),
            ("db-secret", "db-credentials", Name),
            ("app-config", "app-settings", Name),
            ("nginx", "ingress-nginx", Name),
            ("SSD", "ssd", Name),
            ("color", "colour", Key),
            ("dbHost", "DB_HOST", Key),
            ("pass", "password", Key),
            ("password", "postgres-password", Key),
            ("DB_URL", "DATABASE_URL", Key),
        ];
        for (written, valid, kind) in rows {
            assert_eq!(intended_word(written, &["other", valid], kind), Some(valid), "{written}");
        }
    }

    #[test]
    fn word_with_another_meaning_is_not_offered() {
        let rows = [
            ("password", "username", Key),
            ("password", "password-hint", Key),
            ("DB_HOST", "DB_PORT", Key),
            ("tls.key", "tls.crt", Key),
            ("read-token", "write-token", Key),
            ("zone-a", "zone-b", Name),
            ("config-v1", "config-v2", Name),
            ("ssd", "hdd", Name),
            ("arm64", "amd64", Name),
            ("internal", "external", Name),
            ("web", "web-admin", Name),
            ("", "web", Key),
        ];
        for (written, valid, kind) in rows {
            assert_eq!(intended_word(written, &[valid], kind), None, "{written}");
        }
        assert_eq!(intended_word("password", &["root-password", "app-password"], Key), None);
    }
}
