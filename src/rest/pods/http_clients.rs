//! Simulates `wget` and `curl`, reporting which pod responds, if any.
//!
//! Simplified: response contents are unknown, so every response counts as a success.
//! Source: busybox.net/downloads/BusyBox.html, `wget`; curl(1), "Exit codes".

use prova_engine::programs::shell::ExecOutput;
use prova_engine::wire::node_machine_messages::TargetEndpoint;

use super::exec::ExecContext;
use super::network::{self, ConnectOutcome};

/// The supported options of a client, none of which affect the connection.
struct HttpClientFlags {
    program: &'static str,
    /// Options that take no value.
    switches: &'static [&'static str],
    value_options: &'static [&'static str],
}

const WGET: HttpClientFlags = HttpClientFlags {
    program: "wget",
    switches: &["-q", "-S", "--quiet", "--spider", "--server-response", "--no-check-certificate"],
    value_options: &[
        "-O",
        "-T",
        "-t",
        "-U",
        "--output-document",
        "--timeout",
        "--tries",
        "--header",
    ],
};
const CURL: HttpClientFlags = HttpClientFlags {
    program: "curl",
    switches: &[
        "-f",
        "-i",
        "-I",
        "-k",
        "-L",
        "-s",
        "-S",
        "-v",
        "--fail",
        "--head",
        "--insecure",
        "--location",
        "--show-error",
        "--silent",
    ],
    value_options: &[
        "-H",
        "-m",
        "-o",
        "-X",
        "--connect-timeout",
        "--header",
        "--max-time",
        "--output",
    ],
};

/// A parsed command line.
struct HttpClientArgs<'w> {
    host: &'w str,
    port: i32,
    switches: Vec<String>,
}

impl HttpClientFlags {
    fn parse<'w>(&self, arguments: &[&'w str]) -> Result<HttpClientArgs<'w>, String> {
        let (mut switches, mut urls) = (Vec::new(), Vec::new());
        let mut words = arguments.iter().copied();
        while let Some(word) = words.next() {
            // Split the argument into options and their attached values.
            let options: Vec<(String, &str)> = if word.starts_with("--") {
                let (name, value) = word.split_once('=').unwrap_or((word, ""));
                vec![(name.to_owned(), value)]
            } else if word.starts_with('-') {
                let rest = |index: usize, ch: char| word.split_at(index + ch.len_utf8()).1;
                let chars = word.char_indices().skip(1);
                chars.map(|(index, ch)| (format!("-{ch}"), rest(index, ch))).collect()
            } else {
                urls.push(word);
                continue;
            };
            for (name, attached) in options {
                if self.value_options.contains(&name.as_str()) {
                    if attached.is_empty() {
                        words.next();
                    }
                    break;
                }
                if !self.switches.contains(&name.as_str()) {
                    return Err(format!("{} {name}", self.program));
                }
                switches.push(name);
            }
        }
        let [url] = urls[..] else {
            return Err(format!("{} without exactly one URL", self.program));
        };
        let (host, port) = parse_host_and_port(url).ok_or_else(|| format!("the URL {url}"))?;
        Ok(HttpClientArgs { host, port, switches })
    }
}

/// The host and the port of a URL.
fn parse_host_and_port(url: &str) -> Option<(&str, i32)> {
    let (default, rest) = match url.split_once("://") {
        None => ("80", url),
        Some(("http", rest)) => ("80", rest),
        Some(("https", rest)) => ("443", rest),
        Some(_) => return None,
    };
    let authority = rest.split(['/', '?', '#']).next()?;
    let (host, port) = authority.split_once(':').unwrap_or((authority, default));
    let port = port.parse::<u16>().ok().filter(|port| *port > 0)?;
    (!host.is_empty() && !host.contains('@')).then_some((host, i32::from(port)))
}

fn success_output(target: &TargetEndpoint) -> ExecOutput {
    let (namespace, name, address, port) =
        (&target.pod.namespace, &target.pod.name, &target.address, target.port);
    let stderr = format!(
        "[prova] answered by pod {namespace}/{name} at {address}:{port}; the response is not simulated\n"
    );
    ExecOutput { stderr, ..ExecOutput::default() }
}

pub(super) fn run_wget(
    context: &ExecContext<'_>,
    arguments: &[&str],
) -> Result<ExecOutput, String> {
    let HttpClientArgs { host, port, .. } = WGET.parse(arguments)?;
    let error = match network::connect(context, host, port)? {
        ConnectOutcome::Answered(target) => return Ok(success_output(&target)),
        ConnectOutcome::NoAddress => format!("bad address '{host}'"),
        ConnectOutcome::Refused(address) => {
            format!("can't connect to remote host ({address}): Connection refused")
        }
        ConnectOutcome::TimedOut => "download timed out".to_owned(),
    };
    Ok(ExecOutput::failure(1, format!("wget: {error}\n")))
}

pub(super) fn run_curl(
    context: &ExecContext<'_>,
    arguments: &[&str],
) -> Result<ExecOutput, String> {
    let HttpClientArgs { host, port, switches } = CURL.parse(arguments)?;
    let failed = format!("Failed to connect to {host} port {port}");
    let (code, error) = match network::connect(context, host, port)? {
        ConnectOutcome::Answered(target) => return Ok(success_output(&target)),
        ConnectOutcome::NoAddress => (6, format!("Could not resolve host: {host}")),
        ConnectOutcome::Refused(_) => (7, format!("{failed}: Connection refused")),
        ConnectOutcome::TimedOut => (28, format!("{failed}: Timeout was reached")),
    };
    let has_flag =
        |short: &str, long: &str| switches.iter().any(|flag| flag == short || flag == long);
    let is_silent = has_flag("-s", "--silent") && !has_flag("-S", "--show-error");
    let stderr = if is_silent { String::new() } else { format!("curl: ({code}) {error}\n") };
    Ok(ExecOutput::failure(code, stderr))
}
