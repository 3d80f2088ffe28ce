//! URL parsing, requests and header formatting for `curl` and `wget`.

use super::{Context, NetworkRequest, SECOND_NANOS, Stop};

/// The time after which Linux abandons a TCP connection attempt. Source: tcp(7), `tcp_syn_retries`.
pub(crate) const CONNECT_TIMEOUT_NANOS: u64 = 127 * SECOND_NANOS;

pub(crate) type Headers = Vec<(String, String)>;

#[derive(Clone, Default)]
pub(crate) struct Url {
    pub(crate) tls: bool,
    /// The host and the port as typed.
    pub(crate) authority: String,
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) path: String,
}

impl Url {
    /// Parses a URL. Returns `None` if it is malformed.
    pub(crate) fn parse(cx: &Context, text: &str) -> Result<Option<Self>, Stop> {
        let text = text.split('#').next().unwrap_or(text);
        let (scheme, rest) = text
            .split_once("://")
            .filter(|(scheme, _)| !scheme.contains('/'))
            .unwrap_or(("http", text));
        let (authority, path) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let tls = scheme.eq_ignore_ascii_case("https");
        if !(tls || scheme.eq_ignore_ascii_case("http")) || authority.contains(['@', '[']) {
            return Err(cx.unsupported(text));
        }
        let (host, port) = authority.split_once(':').unwrap_or((authority, ""));
        let port =
            if port.is_empty() { Some(if tls { 443 } else { 80 }) } else { port.parse().ok() };
        let path = format!("/{}", path.strip_prefix('/').unwrap_or(path));
        let is_valid = !host.is_empty() && !text.contains(char::is_whitespace);
        Ok(port.filter(|_| is_valid).map(|port| Self {
            tls,
            authority: authority.into(),
            host: host.into(),
            port,
            path,
        }))
    }

    pub(crate) fn with_path(&self, path: &str) -> String {
        format!("http{}://{}{path}", if self.tls { "s" } else { "" }, self.authority)
    }

    /// The last segment of the path.
    pub(crate) fn file_name(&self) -> Option<&str> {
        self.path.rsplit('/').next().filter(|name| !name.is_empty())
    }

    /// The absolute URL that a response redirects to.
    pub(crate) fn redirect(&self, status: u16, headers: &Headers) -> Option<String> {
        let location = header(headers, "Location").filter(|_| (300..400).contains(&status))?;
        let base =
            if location.starts_with('/') { "" } else { self.path.trim_end_matches(|ch| ch != '/') };
        Some(if location.contains("://") {
            location.to_owned()
        } else {
            self.with_path(base) + location
        })
    }

    /// Builds the request headers. The user's `NAME: VALUE` lines replace `Host` and the client's `defaults` of
    /// the same name, or remove them if they have no value.
    pub(crate) fn headers(
        &self,
        defaults: &[(&str, &str)],
        body: Option<&[u8]>,
        lines: &[&str],
    ) -> Headers {
        let given: Vec<(&str, &str)> =
            lines.iter().filter_map(|line| line.split_once(':')).collect();
        let length = body.map(|body| body.len().to_string());
        let mut headers = vec![("Host", self.authority.as_str())];
        headers.extend(defaults);
        if let Some(length) = &length {
            headers.push(("Content-Length", length));
            headers.push(("Content-Type", "application/x-www-form-urlencoded"));
        }
        headers
            .retain(|(name, _)| !given.iter().any(|(other, _)| other.eq_ignore_ascii_case(name)));
        headers.extend(given);
        headers.retain(|(_, value)| !value.trim().is_empty());
        headers.iter().map(|(name, value)| ((*name).to_owned(), value.trim().to_owned())).collect()
    }

    pub(crate) fn request(
        &self,
        method: &str,
        headers: Headers,
        body: Option<&[u8]>,
    ) -> NetworkRequest {
        let Self { tls, host, port, path, .. } = self.clone();
        let (method, body) = (method.to_owned(), body.unwrap_or_default().to_vec());
        NetworkRequest::Http { host, port, tls, method, path, headers, body }
    }
}

pub(crate) fn header<'h>(headers: &'h Headers, name: &str) -> Option<&'h str> {
    headers
        .iter()
        .find(|(known, _)| known.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.as_str())
}

/// Source: RFC 9110, section 15.
pub(crate) fn status_line(status: u16) -> String {
    const KNOWN: &str = "200 OK,201 Created,202 Accepted,204 No Content,301 Moved Permanently,302 Found,\
        304 Not Modified,307 Temporary Redirect,308 Permanent Redirect,400 Bad Request,\
        401 Unauthorized,403 Forbidden,404 Not Found,405 Method Not Allowed,409 Conflict,\
        415 Unsupported Media Type,422 Unprocessable Entity,\
        500 Internal Server Error,502 Bad Gateway,503 Service Unavailable,504 Gateway Timeout";
    let code = format!("{status} ");
    format!("HTTP/1.1 {}", KNOWN.split(',').find(|known| known.starts_with(&code)).unwrap_or(&code))
}

/// Formats a request or status line, the headers and an empty line. Each line starts with `prefix` and ends
/// with `end`.
pub(crate) fn format_head(first: &str, headers: &Headers, prefix: &str, end: &str) -> String {
    let lines: String =
        headers.iter().map(|(name, value)| format!("{prefix}{name}: {value}{end}")).collect();
    format!("{prefix}{first}{end}{lines}{prefix}{end}")
}

/// Prints a notice if the response is assumed rather than simulated. The body contains the same notice, so
/// call this only when the body is not printed.
pub(crate) fn warn_if_assumed(cx: &mut Context, headers: &Headers) {
    if let Some(notice) = header(headers, crate::network::ASSUMED_HEADER) {
        cx.eprint(format!("{notice}\n"));
    }
}
