//! PostgreSQL's settings as given on its command line.

use super::postgres_settings_table::{BROKEN, FIXED, GONE, Row, SINCE, SWITCHES, WHOLE, WORDS};
use crate::reference::{is_in, is_slip, version};
use crate::word_list::Words;

/// The first version of PostgreSQL whose settings are all in its entry.
const FIRST: u32 = 12;
/// The first version that may have settings which are not in the list. From there on an unknown name is
/// refused only when it is one letter away from a known one: then it is a typing mistake.
const NEXT: u32 = 19;
/// Older names that it still takes.
/// Source: postgres/postgres:src/backend/utils/misc/guc.c `map_old_guc_names`.
const ALIASES: &str = "sort_mem vacuum_mem";
/// Settings that have an option of one letter.
/// Source: postgres/postgres:src/backend/postmaster/postmaster.c `PostmasterMain`.
const LETTERS: [(&str, &str); 4] =
    [("-B", "shared_buffers"), ("-N", "max_connections"), ("-S", "work_mem"), ("-p", "port")];
/// What may follow two dashes and is no setting.
/// Source: postgres/postgres:src/backend/main/main.c.
const TASKS: &str = "boot check describe-config help single version";
/// What stands for on and off.
/// Source: postgres/postgres:src/backend/utils/adt/bool.c `parse_bool_with_len`.
const ON_OFF: &str = "true yes on 1 false no off 0";
/// Its units of memory \[bytes\] and of time \[µs\]: Kubernetes has others.
/// Source: postgres/postgres:src/backend/utils/misc/guc.c `memory_unit_conversion_table`,
/// `time_unit_conversion_table`.
const UNITS: [&[(&str, f64)]; 2] = [
    &[
        ("B", 1.0),
        ("kB", 1_024.0),
        ("8kB", 8_192.0),
        ("MB", 1_048_576.0),
        ("GB", 1_073_741_824.0),
        ("TB", 1_099_511_627_776.0),
    ],
    &[("us", 1.0), ("ms", 1e3), ("s", 1e6), ("min", 6e7), ("h", 3.6e9), ("d", 8.64e10)],
];

/// Whether a server is told a setting that its version does not have, or a value that the setting does
/// not take: `-c NAME=VALUE`, `--NAME=VALUE`. The list `settings` has all names.
pub(crate) fn has_bad_setting(settings: &Words, tag: &str, words: &[&str]) -> bool {
    let version = major(tag);
    if version.is_some_and(|own| own < FIRST) {
        return false;
    }
    let is_bad = |setting: &str| match setting.split_once('=') {
        _ if setting.contains('$') => false,
        Some((name, value)) => is_refused(settings, version, (name, value)),
        None => true,
    };
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let letter = LETTERS.iter().find(|(own, _)| own == word);
        let is_wrong = if let Some((_, name)) = letter {
            words.next().is_some_and(|value| is_bad(&format!("{name}={value}")))
        } else if *word == "-c" {
            words.next().is_some_and(|own| is_bad(own))
        } else if let Some(close) = word.strip_prefix("-c") {
            // `"-c fsync=off"` as one word: the space belongs to the name, and no setting has such a name.
            is_bad(close)
        } else {
            let long = word.strip_prefix("--").filter(|own| !own.is_empty() && !is_in(TASKS, own));
            long.is_some_and(is_bad)
        };
        if is_wrong {
            return true;
        }
    }
    false
}

/// The version of PostgreSQL in an image: `16`, `16-3.4`, `2.14.2-pg16`; the largest number for
/// `latest`, none where the tag does not tell.
fn major(tag: &str) -> Option<u32> {
    let mut parts = tag.split(['-', '.']);
    let told = parts.find_map(|own| own.strip_prefix("pg")?.parse::<u32>().ok());
    // A digest.
    told.or_else(|| (!tag.contains(':')).then(|| version(tag).0))
}

fn is_refused(settings: &Words, major: Option<u32>, (name, value): (&str, &str)) -> bool {
    let name = name.replace('-', "_").to_ascii_lowercase();
    // One with a dot belongs to an extension.
    if name.contains('.') || is_in(ALIASES, &name) {
        return false;
    }
    let is_newer = major.is_none_or(|own| own >= NEXT);
    if !settings.has(&name) {
        return !is_newer || settings.iter().any(|own| is_slip(&name, own));
    }
    let in_row = |table: &[(u32, &str)], is_it: &dyn Fn(u32) -> bool| {
        table.iter().any(|(first, names)| is_it(*first) && is_in(names, &name))
    };
    in_row(SINCE, &|first| major.is_some_and(|own| own < first))
        || in_row(GONE, &|first| major.is_some_and(|own| own >= first))
        || is_in(FIXED, &name)
        || !takes(&name, value, is_newer)
}

/// Whether a setting takes a value; settings that are free text take any.
fn takes(name: &str, value: &str, is_newer: bool) -> bool {
    let small = value.to_ascii_lowercase();
    if is_in(SWITCHES, name) {
        // `t` and `tr` are enough, `o` is not.
        let is_begun = |own: &str| own.starts_with(&small) && small != "o";
        return !small.is_empty() && ON_OFF.split(' ').any(is_begun);
    }
    if let Some((words, _)) = WORDS.iter().find(|(_, names)| is_in(names, name)) {
        let is_switch = words.starts_with("on/off ") && is_in(ON_OFF, &small);
        return is_newer || is_switch || is_in(words, &small);
    }
    let row_in = |table: &'static [Row]| table.iter().find(|(.., names)| is_in(names, name));
    // Where a whole number is wanted, a fraction is rounded: 0.6 is 1.
    let whole = row_in(WHOLE).map(|own| (own, 0.5));
    let Some(((unit, (least, most), _), off)) = whole.or_else(|| Some((row_in(BROKEN)?, 0.0)))
    else {
        return true;
    };
    let Some(own) = counted(value, unit) else { return false };
    is_newer || (least - off..=most + off).contains(&own)
}

/// A value in the unit of its setting; none when it is no number, or has a unit that it cannot have.
fn counted(value: &str, unit: &str) -> Option<f64> {
    let (number, rest) = number(value.trim_start())?;
    let own = rest.trim();
    if own.is_empty() {
        return Some(number);
    }
    let size_of = |name: &str, units: &[(&str, f64)]| {
        units.iter().find(|(known, _)| *known == name).map(|(_, size)| *size)
    };
    UNITS.iter().find_map(|units| Some(number * size_of(own, units)? / size_of(unit, units)?))
}

/// The number with which a text begins, as C reads it, and the rest.
fn number(text: &str) -> Option<(f64, &str)> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let sign = if text.starts_with('-') { -1.0 } else { 1.0 };
    let cut = |text: &str, is_digit: fn(char) -> bool| {
        text.find(|letter| !is_digit(letter)).unwrap_or(text.len())
    };
    if let Some(hex) = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X")) {
        let (own, rest) = hex.split_at(cut(hex, |own| own.is_ascii_hexdigit()));
        return Some((sign * f64::from(u32::from_str_radix(own, 16).ok()?), rest));
    }
    let (own, rest) = digits.split_at(cut(digits, |own| own.is_ascii_digit()));
    if own.len() > 1 && own.starts_with('0') && !rest.starts_with(['.', 'e', 'E']) {
        return Some((sign * f64::from(u32::from_str_radix(own, 8).ok()?), rest));
    }
    let mut end = cut(digits, |own| own.is_ascii_digit() || own == '.');
    if let Some(power) = digits[end..].strip_prefix(['e', 'E']) {
        let signed = power.strip_prefix(['-', '+']).unwrap_or(power);
        let count = cut(signed, |own| own.is_ascii_digit());
        end = if count == 0 { end } else { digits.len() - signed.len() + count };
    }
    Some((sign * digits[..end].parse::<f64>().ok()?, &digits[end..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn settings() -> &'static Words {
        crate::Catalog::built_in().program("postgres").settings.as_ref().expect("settings")
    }

    /// What a server of this version is told, and whether it ends because of it, as PostgreSQL 12 to 18
    /// themselves did.
    const ROWS: &[(&str, &[&str], bool)] = &[
        ("17", &["-c", "max_connections=5"], false),
        ("17", &["-c", "max_conections=5"], true),
        ("17", &["-cmax_conections=5"], true),
        ("17", &["-cmax_connections=5"], false),
        ("17", &["-c max_connections=5"], true),
        ("latest", &["-c max_connections=5"], true),
        ("17", &["-c", "max_connections"], true),
        ("17", &["--Shared-Buffers=1GB"], false),
        ("17", &["--shared_buffer=1GB"], true),
        ("17", &["--shared-buffers 1GB"], true),
        ("17", &["-c", "shared_buffers=256Mi"], true),
        ("17", &["-c", "shared_buffers=256 MB"], false),
        ("17", &["-c", "shared_buffers = 256 MB"], true),
        ("17", &["-c", "shared_buffers=12XB"], true),
        ("17", &["-c", "shared_buffers=25%"], true),
        ("17", &["-c", "shared_buffers='1GB'"], true),
        ("17", &["-c", "shared_buffers=$(SIZE)"], false),
        ("17", &["-B", "12XB"], true),
        ("17", &["-N", "100", "-p", "5433"], false),
        ("17", &["-c", "pg_stat_statements.track=all"], false),
        ("17", &["-c", "max_connections=abc"], true),
        ("17", &["-c", "max_connections="], true),
        ("17", &["-c", "max_connections=1e2"], false),
        ("17", &["-c", "max_connections=0x10"], false),
        ("17", &["-c", "max_connections=.9"], false),
        ("17", &["-c", "max_connections=0.4"], true),
        ("17", &["-c", "max_connections=5kB"], true),
        ("17", &["-c", "unix_socket_permissions=0777"], false),
        ("17", &["-c", "work_mem=10"], true),
        ("17", &["-c", "work_mem=4mb"], true),
        ("17", &["-c", "work_mem=1 MB x"], true),
        ("17", &["-c", "port=70000"], true),
        ("17", &["-c", "checkpoint_timeout=10s"], true),
        ("17", &["-c", "checkpoint_timeout=10min"], false),
        ("17", &["-c", "statement_timeout=5sec"], true),
        ("17", &["-c", "wal_buffers=-1"], false),
        ("17", &["-c", "random_page_cost=1.1"], false),
        ("17", &["-c", "random_page_cost=1,1"], true),
        ("17", &["-c", "random_page_cost=-1"], true),
        ("17", &["-c", "vacuum_cost_delay=2ms"], false),
        ("17", &["-c", "fsync=TRU"], false),
        ("17", &["-c", "fsync=o"], true),
        ("17", &["-c", "fsync=disabled"], true),
        ("17", &["-c", "wal_level=LOGICAL"], false),
        ("17", &["-c", "wal_level=hot_standby"], false),
        ("17", &["-c", "wal_level=full"], true),
        ("17", &["-c", "synchronous_commit=0"], false),
        ("17", &["-c", "block_size=8192"], true),
        ("17", &["-c", "io_method=worker"], true),
        ("18", &["-c", "io_method=worker"], false),
        ("latest", &["-c", "io_method=worker"], false),
        ("2.17.2-pg17", &["-c", "io_method=worker"], true),
        ("16", &["-c", "old_snapshot_threshold=1"], false),
        ("17", &["-c", "old_snapshot_threshold=1"], true),
        ("alpine", &["-c", "old_snapshot_threshold=1"], true),
        ("sha256:0", &["-c", "old_snapshot_threshold=1"], false),
        ("12", &["-c", "wal_keep_segments=1"], false),
        ("13", &["-c", "wal_keep_segments=1"], true),
        ("17", &["-c", "sort_mem=1MB"], false),
        ("19", &["-c", "of_tomorrow=1"], false),
        ("9.6", &["-c", "checkpoint_segments=3"], false),
    ];

    #[test]
    fn postgres_knows_its_settings_and_what_they_take() {
        for (tag, words, bad) in ROWS {
            assert_eq!(has_bad_setting(settings(), tag, words), *bad, "{tag} {words:?}");
        }
    }

    #[test]
    fn every_setting_of_the_tables_is_one() {
        let rows = WHOLE.iter().chain(BROKEN).map(|(.., names)| *names);
        let versions = SINCE.iter().chain(GONE).map(|(_, names)| *names);
        let words = WORDS.iter().map(|(_, names)| *names);
        let all = rows.chain(versions).chain(words).chain([FIXED, SWITCHES]);
        for name in all.flat_map(|names| names.split(' ')) {
            assert!(settings().has(name), "{name}");
        }
    }
}
