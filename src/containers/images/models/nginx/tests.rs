//! Replays the responses of the real nginx in `recordings.txt`, and tests Prova's own limits.

use prova_shell::files::{Content, FileError, Inode};
use prova_shell::{
    Files, Mount, NetworkRequest, NotSimulated, Position, ProgramCall, User, Volume,
};

use super::startup::{Launch, Startup, load};
use super::{Attempt, MAX_DEPTH, NginxAction, NginxConfig, directives, image_files};
use crate::kernel::OrderedMap;
use crate::servers::{HttpRequest, Page};

const RECORDINGS: &str = include_str!("recordings.txt");
const NOT_SIMULATED: &str = "not simulated";

/// The columns of the lines of `recordings.txt`.
fn lines() -> impl Iterator<Item = Vec<&'static str>> {
    RECORDINGS.lines().map(|line| line.split('\t').collect())
}

/// Starts nginx with the recorded files. `text` is the content of `nginx.conf`. If `text` starts with the
/// name `default.conf`, the rest is the content of that file instead.
fn start(text: &str, uid: u32) -> (Result<Startup, String>, Volume) {
    let mut root = Volume::new(Inode::new(Content::Directory, 0o755));
    image_files::add_to(&mut root, "nginx", 0);
    let pages = lines().take_while(|line| line[0] != "ordinary").filter(|line| line[0] == "file");
    let included =
        text.strip_prefix("default.conf").map(|text| ("/etc/nginx/conf.d/default.conf", text));
    let others = [
        included.unwrap_or(("/etc/nginx/nginx.conf", text)),
        ("/srv/tls.crt", ""),
        ("/srv/tls.key", ""),
    ];
    for (path, text) in pages.map(|line| (line[1], line[2])).chain(others) {
        root.insert(&path[1..], Inode::file(text.as_bytes()));
    }
    let (mut volumes, mounts) = ([root], [Mount { path: "/".to_owned(), ..Mount::default() }]);
    let argv = ["nginx", "-g", "daemon off;"].map(str::to_owned);
    let reason = NotSimulated::Program(Vec::new());
    let call = ProgramCall {
        pid: 1,
        session: 1,
        argv: &argv,
        env: Vec::new(),
        cwd: "/",
        position: Position::Last,
        has_stdin: false,
        has_endless_stdin: false,
        stdout: prova_shell::OutputTarget::Sink,
        is_user_changed: false,
        assumes: true,
        reason: &reason,
    };
    let mut files = Files {
        volumes: &mut volumes,
        mounts: &mounts,
        user: &User { uid, gid: uid, ..User::default() },
    };
    let launch = Launch { image: "nginx:1.22.1", uses_entrypoint: true };
    let startup = load(&call, &mut files, launch, 0).map_err(|error| error.message);
    let [root] = volumes;
    (startup, root)
}

/// Imitates the upstream servers of `.ci/record-nginx`.
fn call_upstream(request: Option<NetworkRequest>) -> Attempt {
    let Some(NetworkRequest::Http { port: port @ 9001..=9003, method, path, headers, .. }) =
        request
    else {
        return Attempt::Refused;
    };
    let header = |name| {
        HttpRequest { headers: &headers, ..HttpRequest::default() }.header(name).unwrap_or_default()
    };
    let location = path
        .ends_with("/moved")
        .then(|| ("Location".to_owned(), format!("http://{}/new", header("Host"))));
    let status = if port == 9003 { 503 } else { location.as_ref().map_or(200, |_| 302) };
    let body = format!("{port} {method} {path} {} {}", header("Host"), header("X-Test"));
    Attempt::Answered((status, Vec::from_iter(location), body.into_bytes()))
}

/// Sends a request, and returns the answer in the format of the recordings.
fn send(
    config: &NginxConfig,
    root: &Volume,
    request: &str,
    turns: &mut OrderedMap<String, usize>,
) -> String {
    let (method, url) = request.split_once(',').unwrap_or(("GET", request));
    let (authority, target) = url.split_at(url.find('/').expect("a path"));
    let (host, port) = authority.split_once(':').unwrap_or((authority, "80"));
    let port = port.parse().expect("a port");
    if config.ports().is_some_and(|ports| !ports.contains(&port)) {
        return "closed".to_owned();
    } else if config.is_tls(port) == Some(true) {
        return "400".to_owned();
    }
    let read = |path: &str| match root.get(path) {
        Ok(inode) if inode.is_directory() => Page::Directory(Vec::new()),
        Ok(inode) => Page::File(inode.bytes().to_vec()),
        Err(FileError::Unknown) => Page::Unknown,
        Err(_) => Page::Missing,
    };
    let headers = [("Host".to_owned(), if host.is_empty() { "web" } else { host }.to_owned())];
    let request =
        HttpRequest { client: "127.0.0.2", address: "", method, target, headers: &headers };
    let mut outcome = config.route((&request, port), "web", &read);
    while let Ok(NginxAction::Proxy(mut upstream)) = outcome {
        let turn = turns.entry(upstream.name.clone()).or_default();
        upstream.start(std::mem::replace(turn, *turn + 1));
        outcome = loop {
            let attempt = call_upstream(upstream.next_request());
            if let Some(outcome) = upstream.conclude(attempt) {
                break outcome;
            }
        };
    }
    let Ok(NginxAction::Respond((status, headers, body), _)) = outcome else {
        return NOT_SIMULATED.to_owned();
    };
    let values = |name| {
        headers
            .iter()
            .filter(|header| header.0 == name)
            .map(|header| &*header.1)
            .collect::<Vec<_>>()
            .join(", ")
    };
    let body = String::from_utf8_lossy(if body.starts_with(b"<html>") { &[] } else { &body });
    let answer = format!("{status} {} {} {body}", values("Location"), values("X-Test"));
    answer.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Replays one recording, and returns whether all of it was simulated. If the result differs from `expected`,
/// returns that result as the error.
fn replay(text: &str, requests: &str, expected: &str) -> Result<bool, String> {
    let (startup, root) = start(&text.replace('¶', "\n"), 0);
    let config = match startup {
        Err(error) => return if expected.starts_with("refused") { Ok(true) } else { Err(error) },
        Ok(startup) if startup.unknown.is_some() => return Ok(false),
        Ok(startup) if startup.config.assumed.is_some() && expected.starts_with("refused") => {
            return Ok(false);
        }
        Ok(_) if expected.starts_with("refused") => return Err("a start".to_owned()),
        Ok(startup) => startup.config,
    };
    let mut turns = OrderedMap::new();
    let answers: Vec<_> =
        requests.split(' ').map(|request| send(&config, &root, request, &mut turns)).collect();
    let is_simulated = |answer: &String| !answer.contains(NOT_SIMULATED);
    let agrees = answers.len() == expected.split(" ¦ ").count()
        && answers
            .iter()
            .zip(expected.split(" ¦ "))
            .all(|(answer, real)| answer == real || !is_simulated(answer));
    if agrees { Ok(answers.iter().all(is_simulated)) } else { Err(answers.join(" ¦ ")) }
}

#[test]
fn every_recording_agrees_or_is_not_simulated() {
    let (mut templates, mut section, mut base) = (OrderedMap::new(), "", Vec::new());
    let (mut counts, mut disagreements) = (OrderedMap::<&str, [usize; 2]>::new(), Vec::new());
    for line in lines() {
        let (group, text) = match line[..] {
            ["template", name, text] => {
                templates.insert(name, text);
                continue;
            }
            ["~", range, new, _] => {
                let range: Vec<usize> = range.split(' ').flat_map(str::parse).collect();
                let old = || str::chars(base[1]);
                (
                    "mutations",
                    old().take(range[0]).chain(new.chars()).chain(old().skip(range[1])).collect(),
                )
            }
            [_, text, _, _] => {
                base.clone_from(&line);
                (section, text.to_owned())
            }
            _ => {
                section = line[0];
                continue;
            }
        };
        let expected = if line[3] == "=" { base[3] } else { line[3] };
        match replay(
            &templates.get(base[0]).expect("a template").replace('…', &text),
            base[2],
            expected,
        ) {
            Ok(is_simulated) => counts.entry(group).or_default()[usize::from(!is_simulated)] += 1,
            Err(found) => disagreements
                .push(format!("{text}\n  {}\n  nginx: {expected}\n  Prova: {found}", base[2])),
        }
    }
    println!("[agree, not simulated]: {counts:?}");
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
    assert!(counts.values().flatten().sum::<usize>() >= 300);
    for (group, max_percent) in [("ordinary", 10), ("mutations", 10), ("mistakes", 15)] {
        let [agreeing, unknown] = *counts.get(group).expect(group);
        assert!(unknown * 100 <= (agreeing + unknown) * max_percent, "{counts:?}");
    }
}

#[test]
fn image_includes_a_server_and_replay_notices_a_wrong_answer() {
    let text = "default.conf server { root /srv/www; access_log /srv/a.log main; }";
    assert_eq!(replay(text, "/ /none", "200 home ¦ 404"), Ok(true));
    assert!(["200 other", "refused"].iter().all(|wrong| replay(text, "/", wrong).is_err()));
}

#[test]
fn every_known_directive_has_a_recording() {
    let words: Vec<&str> = RECORDINGS.split([' ', '\t', ';']).collect();
    assert_eq!(directives::known_names().find(|name| !words.contains(name)), None);
}

#[test]
fn user_without_the_cache_directory_cannot_start() {
    let error = start("events {} http {}", 1000).0.err().unwrap_or_default();
    assert!(error.starts_with("mkdir() \"/var/cache/nginx/client_temp\" failed (13"), "{error}");
}

fn unknown(text: &str) -> Option<NotSimulated> {
    start(&format!("events {{}} http {{ server {{ {text} }} }}"), 0).0.expect("a start").unknown
}

#[test]
fn misspelt_directive_gets_a_likely_spelling() {
    assert_eq!(
        unknown("location / { proxy_passs http://a; }").map(|what| what.to_string()).as_deref(),
        Some("nginx proxy_passs in /etc/nginx/nginx.conf:1 → proxy_pass?")
    );
}

#[test]
fn configuration_beyond_the_limits_is_not_simulated() {
    let nested = |depth: usize| "location / {".repeat(depth) + &"}".repeat(depth);
    assert_eq!(unknown(&nested(MAX_DEPTH - 2)), None);
    let many = "include /srv/headers.conf;".repeat(super::MAX_FILES);
    for text in
        [&nested(MAX_DEPTH - 1), &nested(30_000), &many, "include nginx.conf; include *.conf;"]
    {
        assert!(matches!(unknown(text), Some(NotSimulated::Feature { .. })));
    }
}

#[test]
fn configuration_that_is_cut_off_is_refused() {
    let text = "http { upstream u { server a:1; } server { location ~* \"\\.(ğ|b)$\" { return 301 ${x}ı; } } } events {}";
    assert!(
        (0..text.len()).filter_map(|end| text.get(..end)).all(|text| start(text, 0).0.is_err())
    );
}

#[test]
fn post_is_sent_to_a_second_server_only_if_the_first_did_not_receive_it() {
    let text = "events {} http { upstream u { server 127.0.0.1:1; server 127.0.0.1:2; } \
                server { location / { proxy_pass http://u; } } }";
    let config = start(text, 0).0.expect("a start").config;
    let is_retried = |method, attempt| {
        let request = HttpRequest { method, target: "/", ..HttpRequest::default() };
        let outcome = config.route((&request, 80), "web", &|_| Page::Missing);
        let Ok(NginxAction::Proxy(mut upstream)) = outcome else { panic!("{outcome:?}") };
        upstream.start(0);
        upstream.next_request();
        upstream.conclude(attempt).is_none()
    };
    assert!(is_retried("GET", Attempt::TimedOut) && !is_retried("POST", Attempt::TimedOut));
    assert!(is_retried("POST", Attempt::Refused) && is_retried("POST", Attempt::Unreachable));
}
