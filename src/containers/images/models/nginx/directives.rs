//! Checks a directive's context and arguments against the tables of directives.

use regex_lite::Regex;

use super::syntax::Directive;
use crate::reference::contains_word;

/// Rows in the format that `directives.txt` describes.
struct Table(&'static str);

const FULLY_CHECKED: Table = Table(include_str!("directives.txt"));
const PARTLY_CHECKED: Table = Table(include_str!("partly_checked_directives.txt"));
const OTHER_DIRECTIVES: &str = include_str!("other_directives.txt");
/// The names of nginx's built-in variables. An entry that ends with `_` is a prefix, which matches any
/// variable that starts with it.
const VARIABLES: &str = "arg_ args binary_remote_addr body_bytes_sent bytes_sent connection connection_requests \
    content_length content_type cookie_ date_gmt date_local document_root document_uri fastcgi_path_info \
    fastcgi_script_name gzip_ratio host hostname \
    http2 http_ https is_args msec nginx_version pid pipe proxy_add_x_forwarded_for proxy_host proxy_port \
    proxy_protocol_addr query_string realip_remote_addr realpath_root remote_addr remote_port remote_user request \
    request_body request_completion request_filename request_id request_length request_method request_time \
    request_uri scheme sent_http_ server_addr server_name server_port server_protocol ssl_cipher ssl_client_s_dn \
    ssl_client_verify ssl_protocol ssl_server_name ssl_session_id status time_iso8601 time_local upstream_addr \
    upstream_bytes_received upstream_cache_status upstream_connect_time upstream_cookie_ upstream_header_time \
    upstream_http_ upstream_response_length upstream_response_time upstream_status uri \
    ancient_browser invalid_referer modern_browser msie secure_link secure_link_expires slice_range uid_got uid_set";

/// Why a directive is not accepted.
pub(super) enum Rejection {
    /// nginx refuses it with this message.
    Refused(String),
    /// It is unknown whether nginx accepts a construct. The string describes the construct.
    NotSimulated(String),
}

/// A row of a table, which describes one valid syntax of a directive.
struct Row {
    names: &'static str,
    contexts: &'static str,
    is_single: bool,
    arguments: &'static str,
}

impl Table {
    /// The rows that contain `text`.
    fn rows(self, text: &str) -> impl Iterator<Item = Row> {
        let lines =
            self.0.lines().filter(move |line| line.contains(text) && !line.starts_with('#'));
        lines.filter_map(|line| {
            let mut cells = line.splitn(4, " :").map(str::trim);
            let (names, contexts, count) = (cells.next()?, cells.next()?, cells.next()?);
            Some(Row { names, contexts, is_single: count == "once", arguments: cells.next()? })
        })
    }
}

/// The rows of both tables that contain `text`.
fn rows(text: &str) -> impl Iterator<Item = Row> {
    FULLY_CHECKED.rows(text).chain(PARTLY_CHECKED.rows(text))
}

pub(super) fn known_names() -> impl Iterator<Item = &'static str> {
    rows("").flat_map(|row| row.names.split(' '))
}

/// Whether a directive is checked only in part.
pub(super) fn is_assumed(name: &str) -> bool {
    PARTLY_CHECKED.rows(name).any(|row| contains_word(row.names, name))
}

/// Whether nginx allows a directive in this context, although no table describes it.
pub(super) fn is_other(name: &str, context: &str) -> bool {
    let lines = OTHER_DIRECTIVES.lines().filter(|line| line.contains(name));
    let mut rows = lines.filter_map(|line| line.split_once(" : "));
    rows.any(|(contexts, names)| contains_word(contexts, context) && contains_word(names, name))
}

/// The variables that these directives define, such as `$name` in `set $name 1`.
pub(super) fn defined_variables(list: &[Directive]) -> Vec<String> {
    let mut names = Vec::new();
    for Directive { name, args, block, .. } in list {
        let variable = match name.as_str() {
            "auth_request_set" | "set" => args.first(),
            "geo" | "map" | "split_clients" => args.last(),
            _ => None,
        };
        names.extend(variable.and_then(|word| Some(word.strip_prefix('$')?.to_ascii_lowercase())));
        names.extend(block.iter().flat_map(|inner| defined_variables(inner)));
    }
    names
}

pub(super) fn parse_number(text: &str) -> Option<u64> {
    text.parse::<i64>().ok().filter(|_| !text.starts_with(['+', '-'])).map(i64::unsigned_abs)
}

/// Parses a number of bytes, such as `16k`.
pub(super) fn parse_size(text: &str) -> Option<u64> {
    let units = [(['k', 'K'], 10), (['m', 'M'], 20), (['g', 'G'], 30)];
    let unit = units.into_iter().find_map(|(unit, shift)| Some((text.strip_suffix(unit)?, shift)));
    let (digits, shift) = unit.unwrap_or((text, 0));
    parse_number(digits)?.checked_mul(1 << shift)
}

/// Parses a time such as `1m30s` into milliseconds. With `allows_millis`, the unit `ms` is valid; without it,
/// months and years are valid instead.
///
/// Source: nginx/nginx:src/core/ngx_parse.c `ngx_parse_time`.
pub(super) fn parse_time(text: &str, allows_millis: bool) -> Option<u64> {
    const DAY: u64 = 86_400_000;
    let long = [("y", 365 * DAY), ("M", 30 * DAY)].into_iter().filter(|_| !allows_millis);
    let usual = [("w", 7 * DAY), ("d", DAY), ("h", 3_600_000), ("m", 60_000), ("s", 1000)];
    let mut units = long.chain(usual).chain(allows_millis.then_some(("ms", 1)));
    let (mut rest, mut total) = (text, 0_u64);
    while let Some(end) = rest.find(|ch: char| !ch.is_ascii_digit()) {
        let (digits, tail) = rest.split_at(end);
        let name = tail.get(..if tail.starts_with("ms") { 2 } else { 1 })?;
        let (_, scale) = units.find(|(unit, _)| *unit == name)?;
        total = total.checked_add(parse_number(&format!("0{digits}"))?.checked_mul(scale)?)?;
        rest = tail[name.len()..].trim_start_matches(' ');
    }
    let seconds = parse_number(&format!("0{rest}"))?.checked_mul(1000)?;
    total.checked_add(seconds).filter(|_| text.contains(|ch: char| ch.is_ascii_digit()))
}

pub(super) fn is_ipv4(text: &str) -> bool {
    let is_octet = |part| parse_number(part).is_some_and(|octet| octet < 256);
    text.split('.').count() == 4 && text.split('.').all(is_octet)
}

pub(super) fn has_type(text: &str, name: &str) -> bool {
    let size = || parse_size(text).filter(|_| !text.ends_with(['g', 'G']));
    match name {
        "any" | "text" => true,
        "flag" => contains_word("on off", &text.to_ascii_lowercase()),
        "number" => parse_number(text).is_some(),
        "offset" => parse_size(text).is_some(),
        "size" => size().is_some(),
        "buffer" => size().is_some_and(|bytes| bytes >= 1 << 10),
        "zone" => size().is_some_and(|bytes| bytes >= 32 << 10),
        "cache" => text.split_once(':').is_some_and(|(_, size)| has_type(size, "zone")),
        "time" | "seconds" => parse_time(text, name == "time").is_some(),
        // `regex_lite` lacks PCRE's lookahead, so check its syntax as a non-capturing group.
        "regex" => Regex::new(&text.replace("(?!", "(?:").replace("(?=", "(?:")).is_ok(),
        "network" => {
            let (address, bits) = text.split_once('/').unwrap_or((text, "32"));
            is_ipv4(address) && has_type(bits, "0..32")
        }
        "ciphers" => text.split(':').any(|cipher| {
            contains_word("ALL DEFAULT HIGH", cipher)
                || cipher.contains("AES") && !cipher.starts_with(['!', '-', 'T'])
        }),
        range => {
            range.split_once("..").zip(parse_number(text)).is_some_and(|((min, max), number)| {
                (min.parse().unwrap_or(0)..=max.parse().unwrap_or(u64::MAX)).contains(&number)
            })
        }
    }
}

/// The first variable in a text that is not known to exist.
fn unknown_variable<'t>(text: &'t str, defined: &[String]) -> Option<&'t str> {
    text.split('$').skip(1).find_map(|part| {
        let braced = part.strip_prefix('{').and_then(|inner| inner.split_once('}'));
        let plain = part.split(|ch| !prova_shell::grammar::is_name_char(ch)).next()?;
        let name = braced.map_or(plain, |(name, _)| name);
        let lowercase = name.to_ascii_lowercase();
        let is_known = |known: &str| {
            known == lowercase || known.ends_with('_') && lowercase.starts_with(known)
        };
        let is_capture = part.starts_with(|ch| ('1'..='9').contains(&ch));
        (!is_capture
            && !defined.contains(&lowercase)
            && !VARIABLES.split_whitespace().any(is_known))
        .then_some(name)
    })
}

fn check_argument(
    name: &str,
    pattern: &str,
    word: &str,
    defined: &[String],
) -> Result<(), Rejection> {
    let matches = |alternative: &&str| {
        let alternative = alternative.trim_start_matches('!');
        alternative.split_once('<').map_or(alternative == word, |(prefix, kind)| {
            word.strip_prefix(prefix).is_some_and(|rest| has_type(rest, kind.trim_end_matches('>')))
        })
    };
    let not_simulated = |what: String| Err(Rejection::NotSimulated(what));
    let message = match pattern.split('|').find(matches) {
        Some(found) if found.starts_with('!') => return not_simulated(format!("{name} {word}")),
        Some(found) => {
            let variable = unknown_variable(word, defined).filter(|_| found.ends_with("<text>"));
            return variable.map_or(Ok(()), |variable| not_simulated(format!("${variable}")));
        }
        // Some directives ignore the case of their keywords, and some expand variables.
        None if pattern.split('|').any(|keyword| keyword.eq_ignore_ascii_case(word))
            || name == "expires" && word.contains('$') =>
        {
            return not_simulated(format!("{name} {word}"));
        }
        None if pattern == "<flag>" => {
            format!(
                "invalid value \"{word}\" in \"{name}\" directive, it must be \"on\" or \"off\""
            )
        }
        None if name == "return" => format!("invalid return code \"{word}\""),
        None if name == "error_log" => format!("invalid log level \"{word}\""),
        None if contains_word("access_log add_header hash listen random rewrite server", name) => {
            format!("invalid parameter \"{word}\"")
        }
        None if pattern.contains('<') && name != "error_page" => {
            format!("\"{name}\" directive invalid value")
        }
        None => format!("invalid value \"{word}\""),
    };
    Err(Rejection::Refused(message))
}

impl Row {
    /// Returns the expected pattern of each argument, or `None` if the directive does not take `count`
    /// arguments.
    fn patterns(&self, count: usize) -> Option<Vec<&'static str>> {
        let all = self.arguments.split_whitespace().filter(|pattern| *pattern != "{");
        let is_required = |pattern: &&str| !pattern.ends_with(['?', '*']);
        let mut spare = count.checked_sub(all.clone().filter(is_required).count())?;
        let mut patterns = Vec::new();
        for pattern in all {
            let is_repeated = pattern.ends_with(['*', '+']);
            let more = if is_repeated { spare } else { spare.min(pattern.ends_with('?').into()) };
            let times = more + usize::from(is_required(&pattern));
            patterns.extend(std::iter::repeat_n(pattern.trim_end_matches(['?', '*', '+']), times));
            spare -= more;
        }
        (spare == 0).then_some(patterns)
    }
}

/// Checks a directive as nginx does. `is_repeated` means that the directive already occurred in its block.
/// `defined` lists the configuration's own variables.
pub(super) fn check(
    directive: &Directive,
    context: &str,
    is_repeated: bool,
    defined: &[String],
) -> Result<(), Rejection> {
    let Directive { name, args, block, .. } = directive;
    let is_allowed = |row: &Row| {
        contains_word(row.contexts, context)
            || row.contexts.contains("http+") && contains_word("http server location", context)
    };
    let named = || rows(name).filter(|row| contains_word(row.names, name));
    let message = match named().find(is_allowed) {
        None if named().next().is_some() => format!("\"{name}\" directive is not allowed here"),
        None if block.is_none() && is_other(name, context) => return Ok(()),
        None if name.chars().all(|ch| matches!(ch, 'a'..='z' | '0'..='9' | '_')) => {
            return Err(Rejection::NotSimulated(name.clone()));
        }
        // No nginx module uses other characters in a directive name, so nginx certainly rejects this one. It
        // may contain a no-break space or a byte order mark, for example.
        None => format!("unknown directive \"{name}\""),
        Some(row) if block.is_some() && !row.arguments.ends_with('{') => {
            format!("directive \"{name}\" is not terminated by \";\"")
        }
        Some(row) if block.is_none() && row.arguments.ends_with('{') => {
            format!("directive \"{name}\" has no opening \"{{\"")
        }
        Some(row) if row.is_single && is_repeated => format!("\"{name}\" directive is duplicate"),
        Some(_) => {
            let forms = named().filter(is_allowed).filter_map(|row| row.patterns(args.len()));
            let results = forms.map(|patterns| {
                let mut pairs = patterns.into_iter().zip(args);
                pairs.try_for_each(|(pattern, word)| check_argument(name, pattern, word, defined))
            });
            let is_refused =
                |result: &Result<(), Rejection>| matches!(result, Err(Rejection::Refused(_)));
            if let Some(result) = results.min_by_key(is_refused) {
                return result;
            }
            format!("invalid number of arguments in \"{name}\" directive")
        }
    };
    Err(Rejection::Refused(message))
}

/// The known directive with a similar name, to suggest for a typo.
pub(super) fn likely_spelling(name: &str) -> Option<&'static str> {
    let distances = known_names().map(|known| (strsim::osa_distance(name, known), known));
    let (distance, nearest) = distances.min_by_key(|(distance, _)| *distance)?;
    (1..=1 + name.len() / 14).contains(&distance).then_some(nearest)
}
