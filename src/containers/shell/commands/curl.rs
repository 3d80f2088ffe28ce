//! `curl`: sends HTTP requests. Source: curl(1), "Exit codes".
//!
//! Simplified: there is no progress meter, and `--cacert` is assumed to verify the server.

use ::base64::prelude::{BASE64_STANDARD, Engine};

use super::support::http::{
    CONNECT_TIMEOUT_NANOS, Headers, Url, format_head, header, status_line, warn_if_assumed,
};
use super::support::*;
use crate::command::with_stdin;

const MAX_REDIRECTS: u32 = 50;
const SPEC: &str = "s|silent S|show-error f|fail i|include I|head L|location v|verbose o|output= \
    O|remote-name D|dump-header= w|write-out= m|max-time= connect-timeout= X|request= H|header= \
    A|user-agent= u|user= d|data= data-raw= data-binary= resolve= retry= \
    retry-delay= retry-connrefused k|insecure cacert= 4|ipv4 g|globoff N|no-buffer no-progress-meter http1.1";

/// The state of the transfer of one URL.
#[derive(Clone, Default)]
struct Transfer {
    options: Options,
    /// The body that the options give, which every URL gets.
    data: Option<Vec<u8>>,
    /// Whether a redirect has turned the request into one without a body.
    has_dropped_data: bool,
    index: usize,
    url: Url,
    started: u64,
    redirects: u32,
    retries: u64,
    address: String,
    status: u16,
    headers: Headers,
    body_bytes: usize,
    output: Vec<u8>,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, SPEC)?;
    if options.operands.is_empty() {
        return Err(Stop::Failed(2, "no URL specified".into()));
    }
    check_values(cx, &options)?;
    let reads_stdin =
        options.iter().any(|(name, value)| matches!(name, "d" | "data-binary") && value == "@-");
    let run = move |cx: &mut Context, stdin: Vec<u8>| {
        let data = read_data(cx, &options, stdin)?;
        if data.is_some() && options.has("I") {
            return Err(Stop::Failed(2, "You can only select one HTTP request method!".into()));
        }
        Transfer { options: options.clone(), data, ..Transfer::default() }.begin(cx, 0, 0)
    };
    if reads_stdin { with_stdin(run) } else { run(cx, Vec::new()) }
}

/// Refuses the values that would otherwise be ignored.
fn check_values(cx: &Context, options: &Options) -> Result<(), Stop> {
    let is_plain_entry = |entry: &str| {
        matches!(entry.split(':').collect::<Vec<_>>()[..], [_, port, _] if port.parse::<u16>().is_ok())
            && !entry.contains([',', '*', '+'])
    };
    for (name, value) in options.iter() {
        match name {
            "H" if value.starts_with('@') => return Err(cx.unsupported("-H @FILE")),
            "H" if value.ends_with(';') && !value.contains(':') => {
                return Err(cx.unsupported("-H 'NAME;'"));
            }
            // Without a password, curl asks for one on the terminal.
            "u" if !value.contains(':') => return Err(cx.unsupported("-u without :PASSWORD")),
            "resolve" if !is_plain_entry(value) => {
                return Err(cx.unsupported(format!("--resolve {value}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Joins the values of the data options with `&`. Source: curl(1), `--data`, `--data-binary` and `--data-raw`.
fn read_data(
    cx: &mut Context,
    options: &Options,
    mut stdin: Vec<u8>,
) -> Result<Option<Vec<u8>>, Stop> {
    let mut parts: Vec<Vec<u8>> = Vec::new();
    for (name, value) in options.iter() {
        let mut part = match (name, value.strip_prefix('@')) {
            ("d" | "data-binary", Some("-")) => std::mem::take(&mut stdin),
            ("d" | "data-binary", Some(file)) => match cx.files.read(&cx.absolute(file)) {
                Ok(bytes) => bytes.to_vec(),
                // The server does not read the body, so the request's outcome is known without it.
                Err(FileError::Unknown) if !cx.is_workstation() => Vec::new(),
                Err(error @ FileError::Unknown) => return Err(open_error(cx, file, error)),
                Err(error) => return Err(Stop::Failed(26, format!("{file}: {error}"))),
            },
            ("d" | "data-binary" | "data-raw", _) => value.as_bytes().to_vec(),
            _ => continue,
        };
        if name == "d" && value.starts_with('@') {
            part.retain(|byte| !b"\r\n".contains(byte));
        }
        cx.charge(part.len());
        parts.push(part);
        check_memory(parts.iter().map(Vec::len).sum())?;
    }
    Ok((!parts.is_empty()).then(|| parts.join(&b'&')))
}

impl Transfer {
    /// Starts a new transfer of the operand at `index`, with the same options.
    fn begin(&self, cx: &mut Context, index: usize, retries: u64) -> Outcome {
        let (options, data) = (self.options.clone(), self.data.clone());
        let url = options.operands[index].clone();
        if url.contains(['[', '{']) && !options.has("g") {
            return Err(cx.unsupported(url));
        }
        let started = cx.now();
        let transfer = Transfer { options, data, index, retries, started, ..Transfer::default() };
        transfer.write_out(cx, 0)?;
        transfer.send(cx, &url)
    }

    fn body(&self) -> Option<&[u8]> {
        self.data.as_deref().filter(|_| !self.has_dropped_data)
    }

    fn method(&self) -> &str {
        match self.options.value("X") {
            Some(method) => method,
            None if self.options.has("I") => "HEAD",
            None if self.body().is_some() => "POST",
            None => "GET",
        }
    }

    fn request_headers(&self) -> Headers {
        let login =
            self.options.value("u").map(|user| format!("Basic {}", BASE64_STANDARD.encode(user)));
        let defaults = [
            ("User-Agent", self.options.value("A").unwrap_or("curl/8.10.1")),
            ("Accept", "*/*"),
            ("Authorization", login.as_deref().unwrap_or("")),
        ];
        self.url.headers(&defaults, self.body(), &self.options.values("H"))
    }

    fn send(mut self, cx: &mut Context, url: &str) -> Outcome {
        let Some(url) = Url::parse(cx, url)? else {
            return self.finish(cx, 3, "URL using bad/illegal format or missing URL");
        };
        if let Some(file) = self.options.value("cacert").filter(|_| url.tls) {
            match stat(cx, file) {
                Err(error @ FileError::Unknown) if cx.is_workstation() => {
                    return Err(open_error(cx, file, error));
                }
                Err(FileError::NotFound) if !self.options.has("k") => {
                    let message = format!("error setting certificate file: {file}");
                    return self.finish(cx, 77, &message);
                }
                Ok(_) | Err(_) => {}
            }
        }
        let mut target = url.clone();
        let key = format!("{}:{}:", url.host, url.port);
        if let Some(address) =
            self.options.values("resolve").iter().find_map(|entry| entry.strip_prefix(&key))
        {
            target.host = address.to_owned();
        }
        self.url = url;
        // Check the TLS options before a write is sent. Otherwise the API server would perform the write, and the
        // command would fail only when the response arrives.
        if cx.is_workstation() && !matches!(self.method(), "GET" | "HEAD") {
            self.check_trust(cx)?;
        }
        // `--max-time` covers the whole transfer, with its redirects.
        let timeout = self.limit_nanos("m")?.saturating_sub(cx.now() - self.started);
        let connect_timeout = self.limit_nanos("connect-timeout")?;
        let request = target.request(self.method(), self.request_headers(), self.body());
        exchange_with_connect_timeout(cx, request, timeout, connect_timeout, move |cx, reply| {
            std::mem::take(&mut self).on_reply(cx, reply)
        })
    }

    fn check_trust(&self, cx: &Context) -> Result<(), Stop> {
        if self.url.tls && !self.options.has("k") && !self.options.has("cacert") {
            return Err(cx.unsupported("https:// without --cacert or -k"));
        }
        Ok(())
    }

    /// The value of a timeout option, capped at `CONNECT_TIMEOUT_NANOS`, which also applies if it is 0 or unset.
    fn limit_nanos(&self, option: &str) -> Result<u64, Stop> {
        Ok(match self.options.nanos(option)? {
            None | Some(0) => CONNECT_TIMEOUT_NANOS,
            Some(nanos) => nanos.min(CONNECT_TIMEOUT_NANOS),
        })
    }

    fn on_reply(mut self, cx: &mut Context, reply: NetworkReply) -> Outcome {
        let (Url { host, port, .. }, millis) = (&self.url, (cx.now() - self.started) / 1_000_000);
        let (code, message) = match reply {
            NetworkReply::Http { address, status, headers, body } => {
                (self.address, self.status, self.headers) = (address, status, headers);
                return self.on_response(cx, &body);
            }
            NetworkReply::NoName | NetworkReply::NoServer => {
                (6, format!("Could not resolve host: {host}"))
            }
            NetworkReply::Refused { .. } => {
                (7, format!("Failed to connect to {host} port {port}: Connection refused"))
            }
            // A timeout has an address only if packets were dropped. Without one, the server accepted the connection
            // but did not respond in time.
            NetworkReply::TimedOut { address } if address.is_empty() => (
                28,
                format!("Operation timed out after {millis} milliseconds with 0 bytes received"),
            ),
            NetworkReply::TimedOut { .. } => {
                (28, format!("Connection timed out after {millis} milliseconds"))
            }
            NetworkReply::Connected { .. }
            | NetworkReply::Records(_)
            | NetworkReply::NotSimulated(_) => (52, "Empty reply from server".to_owned()),
        };
        self.finish(cx, code, &message)
    }

    fn on_response(mut self, cx: &mut Context, body: &[u8]) -> Outcome {
        self.check_trust(cx)?;
        let (status, first) = (self.status, status_line(self.status));
        if self.options.has("o") || self.options.has("O") {
            warn_if_assumed(cx, &self.headers);
        }
        if self.options.has("v") {
            let (Url { host, port, path, .. }, address) = (&self.url, &self.address);
            cx.eprint(format!(
                "*   Trying {address}:{port}...\n* Connected to {host} ({address}) port {port}\n"
            ));
            let request_line = format!("{} {path} HTTP/1.1", self.method());
            cx.eprint(format_head(&request_line, &self.request_headers(), "> ", "\r\n"));
            cx.eprint(format_head(&first, &self.headers, "< ", "\r\n"));
        }
        let head = format_head(&first, &self.headers, "", "\r\n");
        if self.options.has("i") || self.options.has("I") {
            self.output.extend(head.bytes());
        }
        let (dump, is_later) = (self.options.value("D"), self.index > 0 || self.redirects > 0);
        let mut is_saved = save(cx, dump.unwrap_or("/dev/null"), head.as_bytes(), is_later)?;
        if let Some(next) =
            self.url.redirect(status, &self.headers).filter(|_| self.options.has("L"))
        {
            if self.redirects == MAX_REDIRECTS {
                return self.finish(cx, 47, "Maximum (50) redirects followed");
            }
            self.redirects += 1;
            // Source: curl(1), `--location`.
            self.has_dropped_data |= matches!(status, 301..=303);
            return self.send(cx, &next);
        }
        if status >= 400 && self.options.has("f") {
            return self.finish(cx, 22, &format!("The requested URL returned error: {status}"));
        }
        if !self.options.has("I") {
            self.body_bytes = body.len();
            self.output.extend(body);
        }
        let default = if self.options.has("O") {
            self.url.file_name().unwrap_or("curl_response")
        } else {
            "-"
        };
        let name = self.options.values("o").get(self.index).copied().unwrap_or(default);
        is_saved &= save(cx, name, &self.output, false)?;
        self.finish(cx, if is_saved { 0 } else { 23 }, "Failure writing output to destination")
    }

    /// Reports the result, then retries or goes on to the next operand.
    fn finish(self, cx: &mut Context, code: i32, message: &str) -> Outcome {
        if code != 0 && (!self.options.has("s") || self.options.has("S")) {
            cx.warn(format!("({code}) {message}"));
        }
        let is_transient = matches!(code, 6 | 28)
            || matches!(self.status, 408 | 429 | 500 | 502..=504)
            || (code == 7 && self.options.has("retry-connrefused"));
        if is_transient && self.retries < self.options.count("retry")?.unwrap_or(0) {
            let delay =
                self.options.nanos("retry-delay")?.unwrap_or(SECOND_NANOS << self.retries.min(9));
            return at_time(cx.now().saturating_add(delay), move |cx| {
                self.begin(cx, self.index, self.retries + 1)
            });
        }
        cx.print(self.write_out(cx, code)?);
        if self.index + 1 == self.options.operands.len() {
            return Ok(Step::Exit(code));
        }
        resume(move |cx| self.begin(cx, self.index + 1, 0))
    }

    fn write_out(&self, cx: &Context, code: i32) -> Result<String, Stop> {
        let format = super::awk_syntax::unescape(self.options.value("w").unwrap_or(""));
        if format.starts_with('@') {
            return Err(cx.unsupported("-w @FILE"));
        }
        let mut parts = format.split("%{");
        let mut result = parts.next().unwrap_or("").to_owned();
        for (name, literal) in parts.map(|part| part.split_once('}').unwrap_or((part, ""))) {
            result += &match name {
                "http_code" | "response_code" => format!("{:03}", self.status),
                "remote_ip" => self.address.clone(),
                "remote_port" => self.url.port.to_string(),
                "size_download" => self.body_bytes.to_string(),
                "content_type" => header(&self.headers, "Content-Type").unwrap_or("").to_owned(),
                "url_effective" => self.url.with_path(&self.url.path),
                "redirect_url" => self.url.redirect(self.status, &self.headers).unwrap_or_default(),
                "time_total" => format!("{:.6}", (cx.now() - self.started) as f64 / 1e9),
                "exitcode" => code.to_string(),
                _ => return Err(cx.unsupported(format!("-w %{{{name}}}"))),
            };
            result += literal;
        }
        Ok(result)
    }
}

/// Writes the bytes to a file. Returns whether the write succeeded.
fn save(cx: &mut Context, name: &str, bytes: &[u8], append: bool) -> Result<bool, Stop> {
    match write_file(cx, if name == "-" { "/dev/stdout" } else { name }, bytes, append) {
        Err(error @ FileError::Unknown) => Err(open_error(cx, name, error)),
        result => Ok(result.is_ok()),
    }
}
