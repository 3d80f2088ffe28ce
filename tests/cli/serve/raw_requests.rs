//! Malformed, oversized, unfinished and mutated HTTP requests to a running `prova serve`.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::time::Duration;

use prova_apimachinery::message::Request;
use prova_http_server::LoopbackClient;
use prova_http_server::server_limits::{MAX_ANONYMOUS_REQUESTS, MAX_BODY_BYTES, MAX_HEAD_BYTES};
use prova_kernel::{Purpose, Slot, Stream};

use super::{CONFIG_MAPS, ServerProcess, empty_dir};

/// The value in a ConfigMap that no caller without credentials may see.
const PRIVATE: &str = "private-value";
/// How much the server's peak memory may grow in one test.
const GROWTH_MAX_KIB: u64 = 128 << 10;
/// The number of mutated requests that are sent concurrently.
const BATCH: u64 = 16;
const POLL: Duration = Duration::from_millis(2);

/// Sends bytes on a new connection. The server may close it before it has read them all.
fn send(client: &LoopbackClient, bytes: &[u8], timeout: Duration) -> impl Read + Write + use<> {
    let mut stream = client.connect().unwrap();
    stream.conn.complete_io(&mut stream.sock).unwrap();
    let _ = stream.write_all(bytes).and_then(|()| stream.flush());
    stream.sock.set_read_timeout(Some(timeout)).unwrap();
    stream
}

/// Reads the status and text until the connection closes or times out.
fn read_status_and_text(stream: &mut impl Read) -> Option<(u16, String)> {
    let mut bytes = Vec::new();
    let _ = stream.read_to_end(&mut bytes);
    let text = String::from_utf8_lossy(&bytes).into_owned();
    assert!(text.is_empty() || text.starts_with("HTTP/1."), "{text}");
    Some((text.get(9..12)?.parse().unwrap(), text))
}

fn send_with_long_timeout(client: &LoopbackClient, bytes: &[u8]) -> impl Read + Write + use<> {
    send(client, bytes, Duration::from_secs(60))
}

fn build_post_request(headers: &str, body: &str) -> String {
    format!(
        "POST {CONFIG_MAPS} HTTP/1.1\r\nConnection: close\r\nContent-Type: application/json\r\n\
         {headers}\r\n{body}"
    )
}

fn authorization_header(server: &ServerProcess) -> String {
    format!("Authorization: Bearer {}\r\n", server.client.token)
}

/// The server's peak resident memory; zero on a system without `/proc`.
fn peak_resident_memory_kib(server: &ServerProcess) -> u64 {
    if !cfg!(target_os = "linux") {
        return 0;
    }
    let status = std::fs::read_to_string(format!("/proc/{}/status", server.child.id())).unwrap();
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap();
    line.trim_end_matches("kB").trim().parse().unwrap()
}

/// Asserts that the server still accepts writes, has bounded memory growth, and exits without a panic.
fn assert_healthy(server: ServerProcess, kib_before: u64) {
    server.create_config_map("afterwards", "1");
    let growth = peak_resident_memory_kib(&server).saturating_sub(kib_before);
    eprintln!("peak memory grew by {growth} KiB");
    assert!(growth < GROWTH_MAX_KIB);
    let stderr = server.stop();
    assert!(!stderr.contains("panic"), "{stderr}");
}

#[test]
fn malformed_and_oversized_requests_get_the_right_status() {
    let server = ServerProcess::start(empty_dir("raw-framing"), &["--paused"]);
    let (before, kib, bearer) = (
        server.run_clock_command(&[]),
        peak_resident_memory_kib(&server),
        authorization_header(&server),
    );
    let with =
        |headers: &str, body: &str| build_post_request(&format!("{bearer}{headers}\r\n"), body);
    let sized = |body: &str| with(&format!("Content-Length: {}", body.len()), body);
    let chunked = |body: &str| with("Transfer-Encoding: chunked", body);
    let chunk = format!("10000\r\n{}\r\n", "x".repeat(0x10000));
    for (name, request, status) in [
        ("no request line", "\0\u{1}\u{2}\r\n\r\n".to_owned(), 400),
        ("unknown version", "GET / HTTP/7.7\r\n\r\n".to_owned(), 400),
        ("header without a colon", with("broken", ""), 400),
        ("negative length", with("Content-Length: -1", ""), 400),
        ("two lengths", with("Content-Length: 1\r\nContent-Length: 2", "{}"), 400),
        ("unknown coding", with("Transfer-Encoding: gzip", "{}"), 400),
        ("chunk size", chunked("zz\r\n{}\r\n0\r\n\r\n"), 400),
        ("chunk size overflow", chunked("fffffffffffffffff\r\n"), 400),
        ("deep nesting", sized(&"[".repeat(100_000)), 400),
        ("many headers", with(&format!("{}A: b", "A: b\r\n".repeat(500)), ""), 431),
        ("large body", sized(&"x".repeat(MAX_BODY_BYTES + 1)), 413),
        ("large chunked body", chunked(&format!("{}0\r\n\r\n", chunk.repeat(64))), 413),
        ("no credentials", build_post_request("Content-Length: 2\r\n", "{}"), 403),
        ("unknown token", build_post_request("Authorization: Bearer x\r\n", ""), 401),
    ] {
        let response =
            read_status_and_text(&mut send_with_long_timeout(&server.client, request.as_bytes()));
        assert_eq!(
            response.as_ref().map(|(status, _)| *status),
            Some(status),
            "{name}: {response:?}"
        );
    }
    // The server stops reading, so the connection reset may arrive before the response.
    let endless = with(&format!("A: {}", "x".repeat(256 * MAX_HEAD_BYTES)), "");
    let response =
        read_status_and_text(&mut send_with_long_timeout(&server.client, endless.as_bytes()));
    assert!(response.as_ref().is_none_or(|(status, _)| *status == 431), "{response:?}");
    assert_eq!(server.run_clock_command(&[]), before);
    assert_healthy(server, kib);
}

#[test]
fn slow_senders_do_not_block_authenticated_clients() {
    let server = ServerProcess::start(empty_dir("raw-slow"), &["--paused"]);
    let (client, kib) = (&server.client, peak_resident_memory_kib(&server));
    let _silent: Vec<_> = (0..50).map(|_| client.connect().unwrap()).collect();
    let _heads: Vec<_> =
        (0..50).map(|_| send_with_long_timeout(client, b"GET /version HTTP/1.1\r\nA")).collect();
    // The interim response shows that the request occupies a slot.
    let unfinished =
        build_post_request("Expect: 100-continue\r\nContent-Length: 1000000000000\r\n", "");
    let hold = |_| {
        let (mut stream, mut line) =
            (send_with_long_timeout(client, unfinished.as_bytes()), [0; 12]);
        stream.read_exact(&mut line).unwrap();
        assert_eq!(&line, b"HTTP/1.1 100");
        stream
    };
    let _bodies: Vec<_> = (0..MAX_ANONYMOUS_REQUESTS).map(hold).collect();
    let mut anonymous = client.clone();
    anonymous.token.clear();
    assert_eq!(anonymous.send(&Request::new("GET", "/version")).unwrap().status, 429);

    let body = r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"slow"}}"#;
    let request = build_post_request(
        &format!("{}Content-Length: {}\r\n", authorization_header(&server), body.len()),
        body,
    );
    let mut slow = send_with_long_timeout(client, b"");
    for (sent, byte) in request.bytes().enumerate() {
        slow.write_all(&[byte]).and_then(|()| slow.flush()).unwrap();
        if sent % 40 == 0 {
            assert_eq!(server.get(&format!("{CONFIG_MAPS}/slow")).0, 404);
        }
    }
    assert_eq!(read_status_and_text(&mut slow).unwrap().0, 201);
    assert_healthy(server, kib);
}

/// Returns well-formed HTTP requests that each include the given header lines.
fn valid_requests(headers: &str) -> Vec<String> {
    let map = r#"{"apiVersion":"v1","kind":"ConfigMap","metadata":{"generateName":"a"}}"#;
    let request = |line: &str, rest: &str| format!("{line} HTTP/1.1\r\nHost: a\r\n{headers}{rest}");
    let patch = "Content-Type: application/apply-patch+yaml\r\nContent-Length: 31\r\n\r\n\
                 apiVersion: v1\nkind: ConfigMap\n";
    let upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a2V5\r\n\
                   Sec-WebSocket-Protocol: v5.channel.k8s.io\r\n\r\n";
    let exec = "GET /api/v1/namespaces/kube-system/pods/etcd-cp-1/exec?command=hostname&stdout=1";
    let chunks = format!("{:x}\r\n{map}\r\n0\r\n\r\n", map.len());
    vec![
        request("GET /version", "\r\n").repeat(2),
        request("GET /prova/v1/clock", "\r\n"),
        request(&format!("GET {CONFIG_MAPS}/private"), "Accept: application/yaml\r\n\r\n"),
        request(&format!("GET {CONFIG_MAPS}?watch=1&limit=1&labelSelector=%21a"), "\r\n"),
        request(&format!("GET {CONFIG_MAPS}"), "Impersonate-User: kubernetes-admin\r\n\r\n"),
        request(&format!("DELETE {CONFIG_MAPS}/private"), "\r\n"),
        request(&format!("PATCH {CONFIG_MAPS}/private?fieldManager=a"), patch),
        request(exec, upgrade),
        build_post_request(&format!("{headers}Content-Length: {}\r\n", map.len()), map),
        build_post_request(&format!("{headers}Transfer-Encoding: chunked\r\n"), &chunks),
    ]
}

fn mutate_request(random: &mut Stream, corpus: &[String]) -> Vec<u8> {
    const PIECES: [&str; 14] = [
        "\r\n",
        "\n",
        "\r\n\r\n",
        "\0",
        " ",
        ":",
        "%",
        "%00",
        "%ff",
        "/../",
        "?",
        "-1",
        "ş",
        "99999999999999999999",
    ];
    let mut bytes = corpus[random.index(corpus.len())].clone().into_bytes();
    for _ in 0..random.between(1, 3) {
        let start = random.index(bytes.len() + 1);
        let end = (start + random.index(12)).min(bytes.len());
        let (replaced, with) = match random.below(12) {
            0 => (start..bytes.len(), Vec::new()),
            1 => (start..start, bytes[start..end].repeat(1 << random.below(16))),
            2 => (start..start, corpus[random.index(corpus.len())].clone().into_bytes()),
            3 | 4 => (start..end, Vec::new()),
            5..=7 => (start..end.min(start + 1), vec![random.bits().to_le_bytes()[0]]),
            _ => (start..start, PIECES[random.index(PIECES.len())].as_bytes().to_vec()),
        };
        bytes.splice(replaced, with);
    }
    bytes
}

/// Sends half of the mutated requests and passes each response to `check`.
fn send_mutated(server: &ServerProcess, headers: &str, check: impl Fn(&str) -> bool) {
    let (count, corpus) = (crate::size::cases(400, 1_000) / 2, valid_requests(headers));
    let mut random = Stream::new(crate::size::seed(), Slot(0), Purpose::named("raw requests"));
    let mut statuses: BTreeMap<u16, u64> = BTreeMap::new();
    for _ in 0..count.div_ceil(BATCH) {
        let requests: Vec<_> = (0..BATCH).map(|_| mutate_request(&mut random, &corpus)).collect();
        let streams: Vec<_> =
            requests.iter().map(|request| send(&server.client, request, POLL)).collect();
        // Requests are handled in order, so all complete requests of the batch have been processed.
        assert_eq!(server.get("/version").0, 200);
        for (request, mut stream) in requests.iter().zip(streams) {
            let Some((status, text)) = read_status_and_text(&mut stream) else { continue };
            assert!(check(&text), "{:?}\n{text}", String::from_utf8_lossy(request));
            *statuses.entry(status).or_default() += 1;
        }
    }
    eprintln!("answers by status: {statuses:?}");
    assert!([200, 400, 403].iter().all(|status| statuses.contains_key(status)));
}

#[test]
fn fuzzed_requests_do_not_bypass_authentication_or_crash_the_server() {
    let server = ServerProcess::start(empty_dir("raw-mutated"), &["--paused"]);
    server.run_clock_command(&["goto", "30s"]);
    server.create_config_map("private", PRIVATE);
    let (before, kib) = (server.run_clock_command(&[]), peak_resident_memory_kib(&server));
    send_mutated(&server, "", |text| !text.contains(PRIVATE) && !text.contains("prova.clock/1"));
    assert_eq!(server.run_clock_command(&[]), before);
    send_mutated(&server, &authorization_header(&server), |text| !text.starts_with("HTTP/1.1 5"));
    assert_ne!(server.run_clock_command(&[])["steps"], before["steps"]);
    assert_healthy(server, kib);
}
