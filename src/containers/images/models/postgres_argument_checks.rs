//! Validates PostgreSQL's command-line settings.

use super::postgres_settings_table::{
    ADDED_IN, BOOL_SETTINGS, ENUM_SETTINGS, INTEGER_SETTINGS, NumericSettings, READ_ONLY_SETTINGS,
    REAL_SETTINGS, REMOVED_IN,
};
use crate::reference::{contains_word, is_typo_of, parse_tag_version};
use crate::word_list::WordList;

/// The oldest PostgreSQL version whose settings are all in the catalogue.
const FIRST_KNOWN_VERSION: u32 = 12;
/// The first version that may have unlisted settings. From then on, an unknown name is rejected only as a
/// likely typo: one character away from a known name.
const FIRST_UNKNOWN_VERSION: u32 = 19;
/// Old setting names that are still accepted.
/// Source: postgres/postgres:src/backend/utils/misc/guc.c `map_old_guc_names`.
const ALIASES: &str = "sort_mem vacuum_mem";
/// The single-letter options and their settings.
/// Source: postgres/postgres:src/backend/postmaster/postmaster.c `PostmasterMain`.
const SHORT_OPTIONS: [(&str, &str); 4] =
    [("-B", "shared_buffers"), ("-N", "max_connections"), ("-S", "work_mem"), ("-p", "port")];
/// Long options that are not settings.
/// Source: postgres/postgres:src/backend/main/main.c.
const MODE_OPTIONS: &str = "boot check describe-config help single version";
/// The accepted boolean spellings.
/// Source: postgres/postgres:src/backend/utils/adt/bool.c `parse_bool_with_len`.
const BOOLEAN_VALUES: &str = "true yes on 1 false no off 0";
/// PostgreSQL's memory units in bytes and time units in µs, which differ from Kubernetes' units.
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

/// The first setting of a `-c NAME=VALUE` or `--NAME=VALUE` argument that is unknown to this version or has an
/// invalid value. `settings` lists all names.
pub(crate) fn bad_setting(settings: &WordList, tag: &str, args: &[&str]) -> Option<String> {
    let version = major_version(tag);
    if version.is_some_and(|major| major < FIRST_KNOWN_VERSION) {
        return None;
    }
    let is_bad = |setting: &str| match setting.split_once('=') {
        _ if setting.contains('$') => false,
        Some((name, value)) => is_setting_rejected(settings, version, (name, value)),
        None => true,
    };
    let mut args = args.iter();
    while let Some(arg) = args.next() {
        let short = SHORT_OPTIONS.iter().find(|(flag, _)| flag == arg);
        let setting = if let Some((_, name)) = short {
            args.next().map(|value| format!("{name}={value}"))
        } else if *arg == "-c" {
            args.next().map(|setting| (*setting).to_owned())
        } else if let Some(attached) = arg.strip_prefix("-c") {
            // If `"-c fsync=off"` is a single argument, the space becomes part of the name, which is then
            // unknown.
            Some(attached.to_owned())
        } else {
            let long = arg
                .strip_prefix("--")
                .filter(|option| !option.is_empty() && !contains_word(MODE_OPTIONS, option));
            long.map(str::to_owned)
        };
        if let Some(setting) = setting.filter(|setting| is_bad(setting)) {
            return Some(format!("\"{setting}\""));
        }
    }
    None
}

/// Parses the major version from a tag such as `16`, `16-3.4` or `2.14.2-pg16`. Returns the maximum value for
/// `latest`, or `None` if the version is unknown.
fn major_version(tag: &str) -> Option<u32> {
    let mut parts = tag.split(['-', '.']);
    let explicit = parts.find_map(|part| part.strip_prefix("pg")?.parse::<u32>().ok());
    // A colon indicates a digest, which has no version.
    explicit.or_else(|| (!tag.contains(':')).then(|| parse_tag_version(tag).0))
}

fn is_setting_rejected(
    settings: &WordList,
    major: Option<u32>,
    (name, value): (&str, &str),
) -> bool {
    let name = name.replace('-', "_").to_ascii_lowercase();
    // Dotted names belong to extensions.
    if name.contains('.') || contains_word(ALIASES, &name) {
        return false;
    }
    let is_newer = major.is_none_or(|major| major >= FIRST_UNKNOWN_VERSION);
    if !settings.contains_name(&name) {
        return !is_newer || settings.iter().any(|setting| is_typo_of(&name, setting));
    }
    let in_row = |table: &[(u32, &str)], applies: &dyn Fn(u32) -> bool| {
        table.iter().any(|(first, names)| applies(*first) && contains_word(names, &name))
    };
    in_row(ADDED_IN, &|first| major.is_some_and(|major| major < first))
        || in_row(REMOVED_IN, &|first| major.is_some_and(|major| major >= first))
        || contains_word(READ_ONLY_SETTINGS, &name)
        || !is_valid_setting_value(&name, value, is_newer)
}

/// Whether `value` is valid for a setting. Free-text settings accept anything.
fn is_valid_setting_value(name: &str, value: &str, is_newer: bool) -> bool {
    let lower = value.to_ascii_lowercase();
    if contains_word(BOOL_SETTINGS, name) {
        // Unambiguous prefixes are accepted: `t` and `tr`, but not `o`.
        let has_prefix = |literal: &str| literal.starts_with(&lower) && lower != "o";
        return !lower.is_empty() && BOOLEAN_VALUES.split(' ').any(has_prefix);
    }
    if let Some((choices, _)) = ENUM_SETTINGS.iter().find(|(_, names)| contains_word(names, name)) {
        let is_switch = choices.starts_with("on/off ") && contains_word(BOOLEAN_VALUES, &lower);
        return is_newer || is_switch || contains_word(choices, &lower);
    }
    let row_in = |table: &'static [NumericSettings]| {
        table.iter().find(|(.., names)| contains_word(names, name))
    };
    // Integer settings round fractions: 0.6 becomes 1.
    let integer = row_in(INTEGER_SETTINGS).map(|row| (row, 0.5));
    let Some(((unit, (min, max), _), slack)) =
        integer.or_else(|| Some((row_in(REAL_SETTINGS)?, 0.0)))
    else {
        return true;
    };
    let Some(amount) = parse_with_unit(value, unit) else { return false };
    is_newer || (min - slack..=max + slack).contains(&amount)
}

/// Converts a value to the setting's unit. Returns `None` for an invalid number or unit.
fn parse_with_unit(value: &str, unit: &str) -> Option<f64> {
    let (number, rest) = parse_number_prefix(value.trim_start())?;
    let suffix = rest.trim();
    if suffix.is_empty() {
        return Some(number);
    }
    let size_of = |name: &str, units: &[(&str, f64)]| {
        units.iter().find(|(unit, _)| *unit == name).map(|(_, size)| *size)
    };
    UNITS.iter().find_map(|units| Some(number * size_of(suffix, units)? / size_of(unit, units)?))
}

/// Parses a leading number with C's rules, and returns it with the remaining text.
fn parse_number_prefix(text: &str) -> Option<(f64, &str)> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let sign = if text.starts_with('-') { -1.0 } else { 1.0 };
    let prefix_len = |text: &str, is_digit: fn(char) -> bool| {
        text.find(|ch| !is_digit(ch)).unwrap_or(text.len())
    };
    if let Some(hex) = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X")) {
        let (literal, rest) = hex.split_at(prefix_len(hex, |ch| ch.is_ascii_hexdigit()));
        return Some((sign * f64::from(u32::from_str_radix(literal, 16).ok()?), rest));
    }
    let (literal, rest) = digits.split_at(prefix_len(digits, |literal| literal.is_ascii_digit()));
    if literal.len() > 1 && literal.starts_with('0') && !rest.starts_with(['.', 'e', 'E']) {
        return Some((sign * f64::from(u32::from_str_radix(literal, 8).ok()?), rest));
    }
    let mut end = prefix_len(digits, |ch| ch.is_ascii_digit() || ch == '.');
    if let Some(power) = digits[end..].strip_prefix(['e', 'E']) {
        let signed = power.strip_prefix(['-', '+']).unwrap_or(power);
        let count = prefix_len(signed, |ch| ch.is_ascii_digit());
        end = if count == 0 { end } else { digits.len() - signed.len() + count };
    }
    Some((sign * digits[..end].parse::<f64>().ok()?, &digits[end..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn postgres_settings() -> &'static WordList {
        crate::Catalog::built_in().program("postgres").settings.as_ref().expect("settings")
    }

    /// The tag, the arguments, and whether the server exits, as observed with PostgreSQL 12 to 18.
    const CASES: &[(&str, &[&str], bool)] = &[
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
    fn setting_validation_matches_real_postgres() {
        for (tag, args, bad) in CASES {
            assert_eq!(
                bad_setting(postgres_settings(), tag, args).is_some(),
                *bad,
                "{tag} {args:?}"
            );
        }
    }

    #[test]
    fn all_validated_postgres_settings_exist_in_catalog() {
        let rows = INTEGER_SETTINGS.iter().chain(REAL_SETTINGS).map(|(.., names)| *names);
        let versions = ADDED_IN.iter().chain(REMOVED_IN).map(|(_, names)| *names);
        let enums = ENUM_SETTINGS.iter().map(|(_, names)| *names);
        let lists = rows.chain(versions).chain(enums).chain([READ_ONLY_SETTINGS, BOOL_SETTINGS]);
        for name in lists.flat_map(|names| names.split(' ')) {
            assert!(postgres_settings().contains_name(name), "{name}");
        }
    }
}
