//! Validates Redis's command-line settings.

use crate::reference::{contains_word, is_typo_of};
use crate::version_range::ImageVersion;
use crate::word_list::WordList;

/// The first Redis version that may have settings missing from the list. From this version on, an unknown
/// name is rejected only if it is a one-character typo of a known name.
const FIRST_UNLISTED_VERSION: (u32, u32) = (8, 0);

/// Settings that take a size. Redis does not accept the unit `Mi`.
/// Source: redis/redis:src/config.c `MEMORY_CONFIG`, src/util.c `memtoull`.
const SIZE_SETTINGS: &str = "auto-aof-rewrite-min-size client-query-buffer-limit maxmemory \
    proto-max-bulk-len repl-backlog-size";

const UNITS: [&str; 8] = ["", "b", "k", "kb", "m", "mb", "g", "gb"];

/// Setting prefixes of the modules bundled since Redis 8.
/// Source: redis/redis:redis-full.conf.
const MODULE_PREFIXES: [&str; 4] = ["bf-", "cf-", "search-", "ts-"];

/// The first option that is not in `settings`, or the first size that has an invalid unit.
pub(crate) fn bad_setting(
    settings: &WordList,
    version: ImageVersion,
    options: &[&str],
) -> Option<String> {
    let check = |option: &str, next: Option<&&str>| {
        let word = option.strip_prefix("--").unwrap_or_default().to_ascii_lowercase();
        let name = word.split(' ').next().unwrap_or_default();
        let may_be_new = || {
            version >= FIRST_UNLISTED_VERSION
                && !settings.iter().any(|setting| is_typo_of(name, setting))
        };
        let is_module_setting = MODULE_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
        let is_known = || is_module_setting || settings.contains_name(name) || may_be_new();
        // The value is in the same argument or in the next one.
        let next = next.filter(|arg| !arg.starts_with("--")).map(|arg| arg.to_ascii_lowercase());
        let value = word.split(' ').nth(1).or(next.as_deref()).unwrap_or_default();
        let unit = value.trim_start_matches(|ch: char| ch.is_ascii_digit());
        let has_bad_unit =
            contains_word(SIZE_SETTINGS, name) && unit != value && !UNITS.contains(&unit);
        if has_bad_unit {
            return Some(format!("--{name} {value}"));
        }
        // The value is left out, because it may be a password.
        (!name.is_empty() && !is_known())
            .then(|| format!("--{}", name.split('=').next().unwrap_or(name)))
    };
    options.iter().enumerate().find_map(|(index, option)| check(option, options.get(index + 1)))
}
