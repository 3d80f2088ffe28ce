//! Redis's settings as given on its command line.

use crate::reference::{is_in, is_slip};
use crate::version_range::Version;
use crate::word_list::Words;

/// The first version of Redis that may have settings which are not in the list. From there on an unknown name
/// is refused only when it is one letter away from a known one: then it is a typing mistake.
const UNTIL: (u32, u32) = (8, 0);

/// Settings of Redis that are a size, and the units that it knows: `Mi` is none of them.
/// Source: redis/redis:src/config.c `MEMORY_CONFIG`, src/util.c `memtoull`.
const SIZES: &str = "auto-aof-rewrite-min-size client-query-buffer-limit maxmemory \
    proto-max-bulk-len repl-backlog-size";

const UNITS: [&str; 8] = ["", "b", "k", "kb", "m", "mb", "g", "gb"];

/// Those of the modules that come with it since 8.
/// Source: redis/redis:redis-full.conf.
const MODULES: [&str; 4] = ["bf-", "cf-", "search-", "ts-"];

/// Whether an option is none of the `settings`, or a size has a unit that Redis does not know.
pub(crate) fn has_bad_setting(settings: &Words, version: Version, options: &[&str]) -> bool {
    let is_bad = |option: &str, next: Option<&&str>| {
        let word = option.strip_prefix("--").unwrap_or_default().to_ascii_lowercase();
        let name = word.split(' ').next().unwrap_or_default();
        let may_be_new = || version >= UNTIL && !settings.iter().any(|own| is_slip(name, own));
        let of_module = MODULES.iter().any(|own| name.starts_with(own));
        let is_known = || of_module || settings.has(name) || may_be_new();
        // The value stands in the same word, or is the next one.
        let next = next.filter(|own| !own.starts_with("--")).map(|own| own.to_ascii_lowercase());
        let value = word.split(' ').nth(1).or(next.as_deref()).unwrap_or_default();
        let unit = value.trim_start_matches(|own: char| own.is_ascii_digit());
        let is_odd = is_in(SIZES, name) && unit != value && !UNITS.contains(&unit);
        !name.is_empty() && (!is_known() || is_odd)
    };
    options.iter().enumerate().any(|(at, option)| is_bad(option, options.get(at + 1)))
}
