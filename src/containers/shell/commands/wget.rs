//! `wget`: downloads a URL. Simplified: it always behaves like BusyBox's `wget`, which accepts `-t` but never
//! retries.

use super::support::http::{
    CONNECT_TIMEOUT_NANOS, Url, format_head, header, status_line, warn_if_assumed,
};
use super::support::*;

const MAX_REDIRECTS: u32 = 16;
const SPEC: &str = "q|quiet O|output-document= P|directory-prefix= T|timeout= t|tries= spider \
    S|server-response U|user-agent= header= post-data= no-check-certificate no-verbose no-cache";

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, SPEC)?;
    let [url] = options.required()? else { return Err(cx.unsupported("URL URL")) };
    // In a container these options do nothing, as in BusyBox. At the prompt, the user expects GNU wget.
    let ignored = options.iter().find(|(name, value)| {
        matches!(*name, "no-verbose" | "no-cache") || *name == "t" && *value != "1"
    });
    if let Some((name, _)) = ignored.filter(|_| cx.is_workstation()) {
        return Err(cx.unsupported(format!("--{}", if name == "t" { "tries" } else { name })));
    }
    send(cx, options.clone(), url, 0)
}

fn send(cx: &mut Context, options: Options, text: &str, redirects: u32) -> Outcome {
    let url = Url::parse(cx, text)?.ok_or_else(|| failure(format!("bad address '{text}'")))?;
    let defaults = [("User-Agent", options.value("U").unwrap_or("Wget")), ("Connection", "close")];
    let body = options.value("post-data").map(str::as_bytes);
    let headers = url.headers(&defaults, body, &options.values("header"));
    let request = url.request(if body.is_some() { "POST" } else { "GET" }, headers, body);
    let timeout = options.nanos("T")?.filter(|nanos| *nanos < CONNECT_TIMEOUT_NANOS);
    exchange(cx, request, timeout.unwrap_or(CONNECT_TIMEOUT_NANOS), move |cx, reply| {
        let address = reply
            .address(&url.host)
            .ok_or_else(|| failure(format!("bad address '{}'", url.authority)))?;
        note(cx, &options, &format!("Connecting to {} ({address}:{})", url.authority, url.port));
        let NetworkReply::Http { status, headers, body, .. } = &reply else {
            return Err(failure(match (&reply, timeout) {
                (NetworkReply::TimedOut { .. }, Some(_)) => "download timed out".to_owned(),
                (NetworkReply::Connected { .. }, _) => "error getting response".to_owned(),
                _ => format!("can't connect to remote host ({address}): {}", reply.connect_error()),
            }));
        };
        if options.has("spider") || options.value("O") != Some("-") {
            warn_if_assumed(cx, headers);
        }
        let first = status_line(*status);
        if options.has("S") {
            cx.eprint(if let (300..400, Some(location)) = (status, header(headers, "Location")) {
                format!("  {first}\n  Location: {location}\n")
            } else if *status < 400 {
                format_head(&first, headers, "  ", "\n")
            } else {
                format!("  {first}\n")
            });
        }
        match url.redirect(*status, headers) {
            Some(_) if redirects == MAX_REDIRECTS => Err(failure("too many redirections")),
            Some(next) => send(cx, options.clone(), &next, redirects + 1),
            None if *status >= 300 => Err(failure(format!("server returned error: {first}"))),
            None => save(cx, &options, body),
        }
    })
}

fn note(cx: &mut Context, options: &Options, line: &str) {
    if !options.has("q") {
        cx.eprint(format!("{line}\n"));
    }
}

fn save(cx: &mut Context, options: &Options, body: &[u8]) -> Outcome {
    if options.has("spider") {
        note(cx, options, "remote file exists");
        return exit(true);
    }
    let url = Url::parse(cx, &options.operands[0])?.unwrap_or_default();
    let default = url.file_name().unwrap_or("index.html");
    let default =
        options.value("P").map_or(default.to_owned(), |directory| join(directory, default));
    let name = options.value("O").unwrap_or(&default);
    let meter = format!(
        "{:20.20} 100% |{}| {:5}  0:00:00 ETA",
        base_name(name),
        "*".repeat(32),
        body.len()
    );
    if name == "-" {
        note(cx, options, "writing to stdout");
        cx.print(body);
        note(cx, options, &format!("{meter}\nwritten to stdout"));
    } else if !options.has("O") && stat(cx, name).is_ok() {
        return Err(file_error(cx, "open", name, FileError::Exists));
    } else {
        write_file(cx, name, body, false).map_err(|error| file_error(cx, "open", name, error))?;
        note(cx, options, &format!("saving to '{name}'\n{meter}\n'{name}' saved"));
    }
    exit(true)
}
