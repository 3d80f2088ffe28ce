//! Tests of the server through its client, on loopback.

use std::io::{BufRead as _, BufReader, ErrorKind, Read as _, Write as _};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prova_apimachinery::message::{Credential, JSON, Request, Response};
use serde_json::{Value, json};

use crate::loopback_client::read_head;
use crate::{HttpServer, Kubeconfig, LoopbackClient, ServerEvent, server_limits};

const TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn start_test_server() -> (HttpServer, Kubeconfig, LoopbackClient) {
    let (server, config) = HttpServer::start_https(0, &["admin".into(), "ayşe: x".into()]).unwrap();
    let client = LoopbackClient::new(&config).unwrap();
    (server, config, client)
}

pub(crate) fn next_request(server: &mut HttpServer) -> (u64, Request) {
    match server.wait_for_event(TIMEOUT) {
        Some(ServerEvent::Request(id, request)) => (id, *request),
        other => panic!("{other:?}"),
    }
}

/// Returns the request that the server received and the response that the client received.
fn round_trip_request(
    server: &mut HttpServer,
    client: &LoopbackClient,
    request: &Request,
    answer: &Value,
) -> (Request, Value) {
    std::thread::scope(|scope| {
        let response = scope.spawn(|| client.send(request).unwrap());
        let (id, received) = next_request(server);
        server.respond(id, Response::json(200, answer));
        (received, serde_json::from_slice(&response.join().unwrap().body).unwrap())
    })
}

fn credential_for_token(
    server: &mut HttpServer,
    client: &LoopbackClient,
    token: &str,
) -> Credential {
    let mut client = client.clone();
    token.clone_into(&mut client.token);
    round_trip_request(server, &client, &Request::new("GET", "/"), &json!({})).0.caller.credential
}

/// Sends a GET with these header lines and leaves the response unread.
pub(crate) fn send_raw_get(
    client: &LoopbackClient,
    target: &str,
    headers: &str,
) -> BufReader<impl std::io::Read + std::io::Write + use<>> {
    let mut stream = client.connect().unwrap();
    let token = &client.token;
    write!(stream, "GET {target} HTTP/1.1\r\nAuthorization: Bearer {token}\r\n{headers}\r\n")
        .unwrap();
    stream.flush().unwrap();
    BufReader::new(stream)
}

fn ok_response() -> Response {
    Response { status: 200, ..Response::default() }
}

#[test]
fn token_selects_its_context_and_unknown_token_gets_401() {
    let (mut server, config, mut client) = start_test_server();
    assert!(server.address().ip().is_loopback());
    for (user, token) in &config.users {
        assert_eq!(
            credential_for_token(&mut server, &client, token),
            Credential::Context(user.clone())
        );
    }
    assert_eq!(credential_for_token(&mut server, &client, ""), Credential::Anonymous);
    client.token = start_test_server().2.token;
    assert_eq!(client.send(&Request::new("GET", "/")).unwrap().status, 401);
    assert_eq!(server.wait_for_event(Duration::ZERO), None);
}

#[test]
fn impersonation_and_warning_headers_are_passed_through() {
    let (mut server, _, client) = start_test_server();
    let headers = "Impersonate-User: u\r\nImpersonate-Group: a\r\nImpersonate-Group: b\r\n";
    let mut stream = send_raw_get(&client, "/api?x=%20", headers);
    let (id, Request { target, caller, .. }) = next_request(&mut server);
    assert_eq!((target.as_str(), caller.impersonate_user.as_str()), ("/api?x=%20", "u"));
    assert_eq!(caller.impersonate_groups, ["a", "b"]);
    server.respond(id, Response { warnings: vec!["ş \"a\"\nb".into()], ..ok_response() });
    assert_eq!(read_head(&mut stream).unwrap().warnings, [r#"299 - "ş \"a\" b""#]);
}

#[test]
fn the_token_of_a_secret_is_signed_only_for_a_reader() {
    use base64::engine::general_purpose::STANDARD;
    let (mut server, _, client) = start_test_server();
    let stored = json!({"type": "kubernetes.io/service-account-token", "data": {"token": STANDARD.encode("token-of-a")},
        "metadata": {"namespace": "n", "name": "s", "annotations": {"kubernetes.io/service-account.name": "a"}}});
    let [mut read, written] = ["GET", "PUT"].map(|method| {
        let request = Request::new(method, "/api/v1/namespaces/n/secrets/s");
        round_trip_request(&mut server, &client, &request, &stored).1
    });
    assert_eq!(written, stored);
    let token = STANDARD.decode(read["data"]["token"].as_str().unwrap()).unwrap();
    let credential = credential_for_token(&mut server, &client, &String::from_utf8_lossy(&token));
    assert_eq!(
        Some(credential),
        prova_apimachinery::secret_tokens::unsigned_token(&stored).map(Credential::Token)
    );
    prova_apimachinery::secret_tokens::restore_placeholder(&mut read);
    assert_eq!(read, stored);
}

#[test]
fn service_account_tokens_are_signed_going_out_and_verified_coming_in() {
    let (mut server, _, client) = start_test_server();
    let claims = URL_SAFE_NO_PAD.encode(r#"{"sub":"system:serviceaccount:n:a"}"#);
    let (stripped, unsigned) = (format!("e30.{claims}"), format!("e30.{claims}."));
    let mut issue = |name: &str| {
        let request =
            Request::new("POST", format!("/api/v1/namespaces/n/serviceaccounts/{name}/token"));
        let (_, answer) = round_trip_request(
            &mut server,
            &client,
            &request,
            &json!({"status": {"token": unsigned}}),
        );
        answer["status"]["token"].as_str().unwrap().to_owned()
    };
    assert_eq!(issue("other"), unsigned);
    let signed = issue("a");
    assert_eq!(
        credential_for_token(&mut server, &client, &signed),
        Credential::Token(stripped.clone())
    );
    for token in [&stripped, &unsigned, &signed.replacen("e30", "e31", 1)] {
        let mut forger = client.clone();
        forger.token.clone_from(token);
        assert_eq!(forger.send(&Request::new("GET", "/")).unwrap().status, 401);
    }
    for (sent, received) in
        [(&signed, stripped.as_str()), (&stripped, "invalid"), (&unsigned, "invalid")]
    {
        let [sent, received] =
            [sent.as_str(), received].map(|token| json!({"spec": {"token": token}}));
        let review = Request::new("POST", "/apis/authentication.k8s.io/v1/%74okenreviews/");
        let (request, answer) =
            round_trip_request(&mut server, &client, &review.with_body(JSON, &sent), &received);
        assert_eq!((request.body, answer), (received.to_string().into_bytes(), sent));
    }
}

#[test]
fn oversized_request_bodies_and_headers_are_rejected() {
    let (mut server, _, client) = start_test_server();
    let mut request =
        Request { body: vec![b'x'; server_limits::MAX_BODY_BYTES], ..Request::new("PUT", "/") };
    assert_eq!(round_trip_request(&mut server, &client, &request, &json!(1)).0.body, request.body);
    request.body.push(b'x');
    assert_eq!(client.send(&request).unwrap().status, 413);
    let long = Request {
        user_agent: "x".repeat(2 * server_limits::MAX_HEAD_BYTES),
        ..Request::new("GET", "/")
    };
    assert!(client.send(&long).map_or(true, |response| response.status == 431));
    assert_eq!(server.wait_for_event(Duration::ZERO), None);
}

#[test]
fn full_request_queue_returns_429_except_for_admin_control_requests() {
    let (mut server, _, client) = start_test_server();
    let mut waiting: Vec<_> = (0..server_limits::MAX_REQUESTS)
        .map(|_| (send_raw_get(&client, "/", ""), next_request(&mut server).0))
        .collect();
    let rejected = client.send(&Request::new("GET", "/")).unwrap();
    assert_eq!((rejected.status, rejected.retry_after), (429, Some(1)));
    let clock = Request::new("GET", "/prova/v1/clock");
    assert_eq!(round_trip_request(&mut server, &client, &clock, &json!(1)).1, 1);
    let (stream, id) = waiting.pop().unwrap();
    drop(stream);
    assert_eq!(server.wait_for_event(TIMEOUT), Some(ServerEvent::Closed(id)));
    assert_eq!(round_trip_request(&mut server, &client, &Request::new("GET", "/"), &json!(2)).1, 2);
}

#[test]
fn streams_beyond_the_limit_are_rejected() {
    let (mut server, _, client) = start_test_server();
    let mut open = || {
        let (mut stream, id) = (send_raw_get(&client, "/", ""), next_request(&mut server).0);
        server.begin_stream(id, ok_response());
        (read_head(&mut stream).unwrap().status, id, stream)
    };
    let streams: Vec<_> = (0..server_limits::MAX_STREAMS).map(|_| open()).collect();
    assert!(streams.iter().all(|(status, ..)| *status == 200));
    let (status, id, _stream) = open();
    assert_eq!((status, server.wait_for_event(TIMEOUT)), (429, Some(ServerEvent::Closed(id))));
}

#[test]
fn stalled_stream_client_is_dropped_without_affecting_other_clients() {
    let (mut server, _, client) = start_test_server();
    let (_unread, stalled) = (send_raw_get(&client, "/", ""), next_request(&mut server).0);
    server.begin_stream(stalled, ok_response());
    let (mut body, reading) = std::thread::scope(|scope| {
        let opened = scope.spawn(|| client.send_streaming(&Request::new("GET", "/")).unwrap().1);
        let id = next_request(&mut server).0;
        server.begin_stream(id, ok_response());
        (opened.join().unwrap(), id)
    });
    let line = "x".repeat(256 << 10) + "\n";
    let dropped = (0..400).find_map(|_| {
        server.send_chunk(stalled, line.clone().into_bytes());
        server.send_chunk(reading, line.clone().into_bytes());
        assert_eq!(body.read_line(&mut String::new()).unwrap(), line.len());
        server.wait_for_event(Duration::ZERO)
    });
    assert_eq!(dropped, Some(ServerEvent::Closed(stalled)));
    server.end_stream(reading);
    assert_eq!(body.read(&mut [0]).unwrap(), 0);
}

#[test]
fn server_keeps_serving_after_aborting_a_connection() {
    let (mut server, _, client) = start_test_server();
    let (mut stream, id) = (send_raw_get(&client, "/", ""), next_request(&mut server).0);
    server.abort_connection(id);
    assert_eq!(read_head(&mut stream).unwrap_err().kind(), ErrorKind::UnexpectedEof);
    assert_eq!(round_trip_request(&mut server, &client, &Request::new("GET", "/"), &json!(1)).1, 1);
}

#[test]
fn control_port_stays_available_while_the_api_port_is_closed() {
    let (mut server, config, client) = start_test_server();
    let (clock, request) =
        (LoopbackClient::for_control_port(&config).unwrap(), Request::new("GET", "/"));
    for round in 0..3 {
        server.set_listening(false);
        assert_eq!(client.connect().unwrap_err().kind(), ErrorKind::ConnectionRefused);
        assert_eq!(round_trip_request(&mut server, &clock, &request, &json!(round)).1, round);
        server.set_listening(true);
        assert_eq!(round_trip_request(&mut server, &client, &request, &json!(round)).1, round);
    }
}

#[test]
fn client_rejects_non_loopback_addresses_and_other_cas() {
    let (_server, config, _) = start_test_server();
    for server in ["https://192.0.2.1:1", "https://localhost:1", "http://127.0.0.1:1"] {
        let refused = LoopbackClient::new(&Kubeconfig { server: server.into(), ..config.clone() });
        assert_eq!(refused.err().map(|error| error.kind()), Some(ErrorKind::InvalidInput));
    }
    let wrong_ca =
        LoopbackClient::new(&Kubeconfig { server: config.server, ..start_test_server().1 })
            .unwrap();
    assert_eq!(
        wrong_ca.send(&Request::new("GET", "/")).unwrap_err().kind(),
        ErrorKind::InvalidData
    );
}

#[test]
fn kubeconfig_needs_the_prova_extension_and_a_single_cluster() {
    let extension = json!([{"name": "prova", "extension": {"administrator": "z"}}]);
    let cluster = json!({"cluster": {"server": "s", "certificate-authority-data": "", "extensions": extension}});
    let users = ["a", "z"].map(|name| json!({"name": name, "user": {"token": name}}));
    let read =
        |clusters: Value| Kubeconfig::from_json(&json!({"clusters": clusters, "users": users}));
    assert_eq!(read(json!([cluster])).unwrap().users[0].0, "z");
    let foreign = json!({"cluster": {"server": "s", "certificate-authority-data": ""}});
    assert_eq!((read(json!([foreign])), read(json!([cluster, foreign]))), (None, None));
}
