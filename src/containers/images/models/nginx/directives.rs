//! The nginx directives that Prova simulates or ignores, and their syntax checks.

use super::syntax::Directive;
use crate::reference::contains_word;

/// The simulated directives that need a block, with their contexts.
const BLOCKS: [(&str, &str); 5] = [
    ("events", "main"),
    ("http", "main"),
    ("location", "server location"),
    ("server", "http"),
    ("upstream", "http"),
];
/// The other simulated directives, with their contexts and their minimum and maximum number of arguments.
const STATEMENTS: [(&str, &str, usize, usize); 19] = [
    ("access_log", "http server location", 1, usize::MAX),
    ("client_body_temp_path", "http server location", 1, 4),
    ("daemon", "main", 1, 1),
    ("error_log", "main http server location", 1, usize::MAX),
    ("fastcgi_temp_path", "http server location", 1, 4),
    ("index", "http server location", 1, usize::MAX),
    ("listen", "server", 1, usize::MAX),
    ("pid", "main", 1, 1),
    ("proxy_pass", "location", 1, 1),
    ("proxy_temp_path", "http server location", 1, 4),
    ("return", "server location", 1, 2),
    ("root", "http server location", 1, 1),
    ("scgi_temp_path", "http server location", 1, 4),
    ("server_name", "server", 1, usize::MAX),
    ("ssl_certificate", "http server", 1, 1),
    ("ssl_certificate_key", "http server", 1, 1),
    ("try_files", "server location", 2, usize::MAX),
    ("uwsgi_temp_path", "http server location", 1, 4),
    ("include", "", 1, 1),
];
/// The directives that do not affect the simulation, for each context except `http`.
const HARMLESS_BY_CONTEXT: [(&str, &str); 3] = [
    (
        "main",
        "env pcre_jit user worker_cpu_affinity worker_priority worker_processes worker_rlimit_nofile worker_shutdown_timeout",
    ),
    ("events", "accept_mutex multi_accept use worker_connections"),
    (
        "upstream",
        "hash ip_hash keepalive keepalive_requests keepalive_timeout least_conn random zone",
    ),
];
/// The directives of `http` and its nested blocks that do not affect the simulation and take exactly one
/// argument.
const HARMLESS_WITH_ONE_ARGUMENT: &str = "absolute_redirect autoindex charset chunked_transfer_encoding \
    client_body_buffer_size client_body_timeout client_header_buffer_size client_header_timeout \
    client_max_body_size default_type etag gzip gzip_comp_level gzip_http_version gzip_min_length gzip_static \
    gzip_vary http2 keepalive_requests log_not_found port_in_redirect proxy_buffer_size proxy_buffering \
    proxy_busy_buffers_size proxy_connect_timeout proxy_hide_header proxy_http_version proxy_max_temp_file_size \
    proxy_next_upstream_timeout proxy_next_upstream_tries \
    proxy_pass_header proxy_read_timeout proxy_request_buffering proxy_send_timeout proxy_ssl_server_name \
    proxy_ssl_verify real_ip_header real_ip_recursive reset_timedout_connection send_timeout sendfile \
    server_name_in_redirect server_names_hash_bucket_size server_names_hash_max_size server_tokens \
    set_real_ip_from ssl_ciphers ssl_ecdh_curve ssl_prefer_server_ciphers ssl_session_tickets \
    ssl_session_timeout tcp_nodelay tcp_nopush types_hash_bucket_size types_hash_max_size underscores_in_headers";
/// The other directives of `http` that do not affect the simulation, each with its maximum number of
/// arguments.
const HARMLESS: [(&str, usize); 4] = [
    (
        "expires gzip_buffers keepalive_timeout large_client_header_buffers open_file_cache proxy_buffers proxy_redirect proxy_set_header ssl_session_cache",
        2,
    ),
    ("add_header", 3),
    (
        "charset_types error_page gzip_disable gzip_proxied gzip_types log_format proxy_cache_bypass proxy_next_upstream ssl_protocols",
        usize::MAX,
    ),
    ("types", 0),
];
const WITH_TWO_ARGUMENTS: &str = "add_header error_page gzip_buffers large_client_header_buffers log_format proxy_buffers proxy_set_header";
/// The directives whose argument is `on` or `off`.
const FLAGS: &str = "absolute_redirect accept_mutex autoindex chunked_transfer_encoding daemon etag gzip gzip_vary \
    http2 log_not_found multi_accept pcre_jit port_in_redirect proxy_buffering proxy_request_buffering \
    proxy_ssl_server_name proxy_ssl_verify real_ip_recursive reset_timedout_connection sendfile \
    server_name_in_redirect ssl_prefer_server_ciphers ssl_session_tickets tcp_nodelay tcp_nopush underscores_in_headers";
/// The names of nginx's built-in variables. An entry that ends with `_` is a prefix, which matches any
/// variable that starts with it.
const VARIABLES: &str = "arg_ args binary_remote_addr body_bytes_sent bytes_sent connection connection_requests \
    content_length content_type cookie_ date_gmt date_local document_root document_uri gzip_ratio host hostname \
    http2 http_ https is_args msec nginx_version pid pipe proxy_add_x_forwarded_for proxy_host proxy_port \
    proxy_protocol_addr query_string realip_remote_addr realpath_root remote_addr remote_port remote_user request \
    request_body request_completion request_filename request_id request_length request_method request_time \
    request_uri scheme sent_http_ server_addr server_name server_port server_protocol ssl_ status time_iso8601 \
    time_local upstream_ uri";

/// Whether a directive may appear only once in a block.
pub(super) fn is_single(name: &str) -> bool {
    let others = "daemon events http keepalive_timeout pid proxy_pass root try_files user worker_connections worker_processes";
    contains_word(others, name)
        || contains_word(HARMLESS_WITH_ONE_ARGUMENT, name)
            && !contains_word("proxy_hide_header proxy_pass_header set_real_ip_from", name)
}

/// The first variable in a directive's arguments that is not known to exist.
pub(super) fn unknown_variable(directive: &Directive) -> Option<&str> {
    let has_patterns =
        contains_word("gzip_disable location proxy_redirect server_name", &directive.name);
    let parts =
        directive.args.iter().filter(|_| !has_patterns).flat_map(|word| word.split('$').skip(1));
    let mut names = parts.filter_map(|part| {
        part.trim_start_matches('{').split(|ch| !prova_shell::grammar::is_name_char(ch)).next()
    });
    names.find(|name| {
        let name = name.to_ascii_lowercase();
        let is_known =
            |known: &str| known == name || known.ends_with('_') && name.starts_with(known);
        !name.starts_with(|ch: char| ch.is_ascii_digit())
            && !VARIABLES.split_whitespace().any(is_known)
    })
}

/// The error for an argument that nginx cannot parse.
fn invalid_value(Directive { name, args, .. }: &Directive) -> Option<String> {
    let first = args.first()?;
    let is_size = |text: &str| {
        let digits = text.strip_suffix(['k', 'K', 'm', 'M', 'g', 'G']).unwrap_or(text);
        digits.parse::<u64>().is_ok()
    };
    if contains_word(FLAGS, name) && !contains_word("on off", &first.to_ascii_lowercase()) {
        Some(format!(
            "invalid value \"{first}\" in \"{name}\" directive, it must be \"on\" or \"off\""
        ))
    } else if name.ends_with("_size") && !is_size(first) {
        Some(format!("\"{name}\" directive invalid value"))
    } else {
        let is_invalid =
            |word: &&String| !word.contains('=') && !contains_word("backup down resolve", word);
        let parameter = args[1..].iter().find(is_invalid).filter(|_| name == "server")?;
        Some(format!("invalid parameter \"{parameter}\""))
    }
}

/// Returns a directive's syntax: its allowed contexts, whether it has a block, and its minimum and maximum
/// number of arguments.
fn expected_form(name: &str, context: &'static str) -> Option<(&'static str, bool, usize, usize)> {
    const IN_HTTP: &str = "http server location";
    let harmless = |wanted: &str| {
        let mut lists = HARMLESS_BY_CONTEXT.iter();
        lists.find(|(context, names)| {
            (wanted.is_empty() || *context == wanted) && contains_word(names, name)
        })
    };
    if harmless(context).is_some() || (context, name) == ("upstream", "server") {
        let max = match name {
            "server" | "worker_cpu_affinity" => usize::MAX,
            "hash" | "random" | "user" | "zone" => 2,
            "ip_hash" | "least_conn" => 0,
            _ => 1,
        };
        Some((context, false, usize::from(max > 0 && name != "random"), max))
    } else if let Some((_, contexts)) = BLOCKS.iter().find(|(block, _)| *block == name) {
        let min = usize::from(contains_word("location upstream", name));
        Some((contexts, true, min, min + usize::from(name == "location")))
    } else if let Some((_, contexts, min, max)) =
        STATEMENTS.iter().find(|(known, ..)| *known == name)
    {
        Some((contexts, false, *min, *max))
    } else if contains_word(HARMLESS_WITH_ONE_ARGUMENT, name) {
        Some((IN_HTTP, false, 1, 1))
    } else if let Some((_, max)) = HARMLESS.iter().find(|(names, _)| contains_word(names, name)) {
        let min = 1 + usize::from(contains_word(WITH_TWO_ARGUMENTS, name));
        Some((IN_HTTP, name == "types", min.min(*max), *max))
    } else {
        harmless("").map(|(other, _)| (*other, false, 0, usize::MAX))
    }
}

/// Returns whether the directive is simulated or can safely be ignored. Fails with nginx's error message if
/// nginx would reject the directive.
pub(super) fn check(directive: &Directive, context: &'static str) -> Result<bool, String> {
    let Directive { name, args, block, .. } = directive;
    let Some((contexts, has_block, min, max)) = expected_form(name, context) else {
        return Ok(false);
    };
    let message = if !contains_word(contexts, context) {
        format!("\"{name}\" directive is not allowed here")
    } else if block.is_some() && !has_block {
        format!("directive \"{name}\" is not terminated by \";\"")
    } else if block.is_none() && has_block {
        format!("directive \"{name}\" has no opening \"{{\"")
    } else if !(min..=max).contains(&args.len()) {
        format!("invalid number of arguments in \"{name}\" directive")
    } else if let Some(message) = invalid_value(directive) {
        message
    } else {
        // `error_page` changes the status code if it has an `=` argument or redirects to a URL.
        let changes_status = |word: &String| word.starts_with('=') || word.contains("://");
        let lists_directories = name == "autoindex" && args[0] != "off";
        return Ok(!lists_directories && (name != "error_page" || !args.iter().any(changes_status)));
    };
    Err(directive.error(&message))
}

/// The known directive with a similar name, to suggest for a typo.
pub(super) fn likely_spelling(name: &str) -> Option<&'static str> {
    let lists =
        HARMLESS_BY_CONTEXT.iter().map(|(_, names)| *names).chain(HARMLESS.map(|(names, _)| names));
    let harmless = lists.chain([HARMLESS_WITH_ONE_ARGUMENT]).flat_map(str::split_whitespace);
    let known = BLOCKS.map(|(name, _)| name).into_iter().chain(STATEMENTS.map(|(name, ..)| name));
    let distances = known.chain(harmless).map(|known| (strsim::osa_distance(name, known), known));
    let (distance, nearest) = distances.min_by_key(|(distance, _)| *distance)?;
    (1..=1 + name.len() / 14).contains(&distance).then_some(nearest)
}
