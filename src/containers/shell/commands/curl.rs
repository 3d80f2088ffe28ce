//! `curl`: sends HTTP requests. Source: curl(1), "Exit codes".
//!
//! Simplified: there is no progress meter, and `--cacert` is assumed to verify the server.

use ::base64::prelude::{BASE64_STANDARD, Engine};

use super::support::http::{
    CONNECT_TIMEOUT_NANOS, Headers, Url, format_head, header, status_line, warn_if_assumed,
};
use super::support::*;

const MAX_REDIRECTS: u32 = 50;
const SPEC: &str = "s|silent S|show-error f|fail i|include I|head L|location v|verbose o|output= \
    O|remote-name D|dump-header= w|write-out= m|max-time= connect-timeout= X|request= H|header= \
    A|user-agent= u|user= d|data|data-raw|data-binary= resolve= retry= retry-delay= \
    retry-connrefused k|insecure cacert= 4|ipv4 g|globoff N|no-buffer no-progress-meter http1.1";

/// The state of the transfer of one URL.
#[derive(Clone, Default)]
struct Transfer {
    options: Options,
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
    begin(cx, options, 0, 0)
}

fn begin(cx: &mut Context, options: Options, index: usize, retries: u64) -> Outcome {
    let url = options.operands[index].clone();
    if url.contains(['[', '{']) && !options.has("g") {
        return Err(cx.unsupported(url));
    }
    let transfer = Transfer { options, index, retries, started: cx.now(), ..Transfer::default() };
    transfer.write_out(cx, 0)?;
    transfer.send(cx, &url)
}

impl Transfer {
    fn method(&self) -> &str {
        let implied =
            [("I", "HEAD"), ("d", "POST")].into_iter().find(|(key, _)| self.options.has(key));
        self.options.value("X").unwrap_or(implied.map_or("GET", |(_, method)| method))
    }

    fn request_headers(&self) -> Headers {
        let agent = format!("User-Agent: {}", self.options.value("A").unwrap_or("curl/8.10.1"));
        let login = self
            .options
            .value("u")
            .map(|user| format!("Authorization: Basic {}", BASE64_STANDARD.encode(user)));
        self.url.headers(
            &[
                vec![&agent, "Accept: */*", login.as_deref().unwrap_or("")],
                self.options.values("H"),
            ]
            .concat(),
        )
    }

    fn send(mut self, cx: &mut Context, url: &str) -> Outcome {
        let Some(url) = Url::parse(cx, url)? else {
            return self.finish(cx, 3, "URL using bad/illegal format or missing URL");
        };
        let mut target = url.clone();
        let key = format!("{}:{}:", url.host, url.port);
        if let Some(address) =
            self.options.values("resolve").iter().find_map(|entry| entry.strip_prefix(&key))
        {
            target.host = address.to_owned();
        }
        self.url = url;
        let limits = [self.options.nanos("m")?, self.options.nanos("connect-timeout")?];
        let timeout = limits.into_iter().flatten().fold(CONNECT_TIMEOUT_NANOS, u64::min);
        let request = target.request(self.method(), self.request_headers());
        exchange(cx, request, timeout, move |cx, reply| {
            std::mem::take(&mut self).on_reply(cx, reply)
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
        if self.url.tls && !self.options.has("k") && !self.options.has("cacert") {
            return Err(cx.unsupported("https:// without --cacert or -k"));
        }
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
        let mut is_saved =
            save(cx, self.options.value("D").unwrap_or("/dev/null"), head.as_bytes())?;
        if let Some(next) =
            self.url.redirect(status, &self.headers).filter(|_| self.options.has("L"))
        {
            if self.redirects == MAX_REDIRECTS {
                return self.finish(cx, 47, "Maximum (50) redirects followed");
            }
            self.redirects += 1;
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
        is_saved &=
            save(cx, self.options.values("o").get(self.index).unwrap_or(&default), &self.output)?;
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
                begin(cx, self.options.clone(), self.index, self.retries + 1)
            });
        }
        cx.print(self.write_out(cx, code)?);
        if self.index + 1 == self.options.operands.len() {
            return Ok(Step::Exit(code));
        }
        resume(move |cx| begin(cx, self.options.clone(), self.index + 1, 0))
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
fn save(cx: &mut Context, name: &str, bytes: &[u8]) -> Result<bool, Stop> {
    match write_file(cx, if name == "-" { "/dev/stdout" } else { name }, bytes, false) {
        Err(error @ FileError::Unknown) => Err(open_error(cx, name, error)),
        result => Ok(result.is_ok()),
    }
}
