//! Tests of the line editor, and of upgraded connections against a scripted cluster.

use std::io::{BufReader, Read, Write};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_apimachinery::message::Response;
use serde_json::{Value, json};

use super::spdy::{self, Codec, Frame};
use super::terminal::{Terminal, TerminalInput};
use crate::loopback_client::read_head;
use crate::tests::{next_request, send_raw_get, start_test_server};
use crate::{HttpServer, ServerEvent};

const POD: &str = "/api/v1/namespaces/default/pods/p";
const WEBSOCKET: &str = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: a2V5\r\n\
    Sec-WebSocket-Protocol: v5.channel.k8s.io\r\n";
const SPDY: &str = "Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\n";
/// SPDY frames that open two pairs of error and data streams for port 80 (IDs 1 and 3, 5 and 7). Their
/// headers are compressed with zlib and the SPDY dictionary.
const OPEN_STREAMS: &str = "\
    gAMAAQAAADwAAAABAAAAAAAAePnjxqfCAiU6cDorKUpNzIUWJaypoICGFMtFoCTMZGEAJDmLIJGYCUrcjAYAAAAA//+AAwABAAAA\
    GAAAAAMAAAAAAADCqhVUCiUS0gkAAAD//4ADAAEAAAAUAAAABQAAAAAAACLfUkMAAAAA//+AAwABAAAAFAAAAAcAAAAAAAAi21JD\
    AAAAAP//";

/// Answers the next request, and returns its query and body.
fn answer(server: &mut HttpServer, response: &Value) -> (String, Value) {
    let (id, request) = next_request(server);
    server.respond(id, Response::json(200, response));
    let query = request.target.split_once('?').unwrap_or_default().1;
    (query.to_owned(), serde_json::from_slice(&request.body).unwrap_or_default())
}

fn read_until(stream: &mut BufReader<impl Read>, end: &[u8]) {
    let (mut seen, mut bytes) = (Vec::new(), stream.bytes());
    while !seen.ends_with(end) {
        seen.push(
            bytes.next().and_then(Result::ok).unwrap_or_else(|| panic!("{}", seen.escape_ascii())),
        );
    }
}

fn send_message(stream: &mut BufReader<impl Write>, message: &[u8]) {
    let head = [0x82, 0x80 | u8::try_from(message.len()).unwrap(), 0, 0, 0, 0];
    stream.get_mut().write_all(&[&head, message].concat()).unwrap();
}

#[test]
fn keys_edit_a_line_even_if_they_arrive_byte_by_byte() {
    let mut editor = Terminal::default();
    for (keys, line) in [
        ("ls çş\x7f\r", "ls ç"),
        ("\nho\x1b[D\x1b[Dec\x05 a\r", "echo a"),
        ("\x1b[A\x1b[A\x1b[A\x1b[Bb\r", "echo ab"),
        ("x\x15one two \x17\x01\x1b[3~\x1b[15~\n", "ne "),
        ("a b c\x1bb\x1bb\x0b\r", "a "),
        ("ç  ş\x01\x1bfx\x02\x02\x04\r", "x  ş"),
        ("draft\x10\x0e\r", "draft"),
    ] {
        editor.is_reading = true;
        let inputs = keys.bytes().filter_map(|key| {
            editor.type_keys(&[key]);
            editor.edit().1
        });
        assert_eq!(inputs.collect::<Vec<_>>(), [TerminalInput::Line(format!("{line}\n"))]);
    }
}

#[test]
fn wrapped_line_is_redrawn_from_its_first_row() {
    let mut editor = Terminal::default();
    (editor.is_reading, editor.width) = (true, 4);
    assert_eq!(editor.display(b"a\n# "), b"a\r\n# ");
    for (keys, echo) in [("abc", "abc"), ("\x01", "\x1b[A\r\x1b[J# abc\x1b[A\r\x1b[3G")] {
        editor.type_keys(keys.as_bytes());
        assert_eq!(editor.edit().0, echo);
    }
}

#[test]
fn exec_uses_websocket_frames_and_does_not_run_for_spdy() {
    let (mut server, _, client) = start_test_server();
    for (headers, status, output) in [
        (WEBSOCKET, 101, &b"\x82\x02\x01\xff\x82\x02\x02b"[..]),
        (SPDY, 400, b"SPDY is not simulated"),
    ] {
        let mut stream =
            send_raw_get(&client, &format!("{POD}/exec?stdout=true&stderr=1"), headers);
        let (query, _) =
            answer(&mut server, &json!({"stdoutBase64": "/w==", "stderr": "b", "exitCode": 2}));
        assert_eq!(query.contains("dryRun"), status == 400);
        assert_eq!(read_head(&mut stream).unwrap().status, status);
        read_until(&mut stream, output);
    }
}

#[test]
fn exec_reports_its_exit_code_but_attach_does_not() {
    let (mut server, _, client) = start_test_server();
    for (subresource, status) in [("exec", "exit status 3"), ("attach", "Success")] {
        let mut stream = send_raw_get(&client, &format!("{POD}/{subresource}"), WEBSOCKET);
        answer(&mut server, &json!({"exitCode": 3}));
        read_until(&mut stream, status.as_bytes());
    }
}

#[test]
fn terminal_holds_pasted_lines_but_not_an_interrupt_and_hangs_up_with_its_client() {
    let (mut server, _, client) = start_test_server();
    let mut stream = send_raw_get(&client, &format!("{POD}/attach?tty=true"), WEBSOCKET);
    answer(&mut server, &json!({"session": 7}));
    let output = next_request(&mut server).0;
    server.begin_stream(output, Response::default());
    server.send_chunk(output, b"{\"prompt\":\"/ # \"}\n{\"reading\":true}\n".to_vec());
    read_until(&mut stream, b"/ # ");
    send_message(&mut stream, b"\0sleep 9\rnever\r");
    assert_eq!(
        answer(&mut server, &json!({})),
        ("session=7".to_owned(), json!({"stdin": "sleep 9\n"}))
    );
    send_message(&mut stream, b"\0\x03");
    assert_eq!(answer(&mut server, &json!({})).1, json!({"interrupt": true}));
    read_until(&mut stream, b"^C\r\n");
    drop(stream);
    assert_eq!(
        server.wait_for_event(std::time::Duration::from_secs(60)),
        Some(ServerEvent::Closed(output))
    );
    assert_eq!(answer(&mut server, &json!({})).1, json!({"hangUp": true}));
}

#[test]
fn forwarded_port_carries_http_and_reports_other_protocols() {
    let (mut server, _, client) = start_test_server();
    let mut stream = send_raw_get(&client, &format!("{POD}/portforward"), SPDY);
    answer(&mut server, &json!({}));
    assert_eq!(read_head(&mut stream).unwrap().status, 101);
    stream.get_mut().write_all(&STANDARD.decode(OPEN_STREAMS).unwrap()).unwrap();
    stream
        .get_mut()
        .write_all(&spdy::encode_last_data(3, b"GET /a HTTP/1.1\r\nHost: h\r\n\r\n"))
        .unwrap();
    let asked = answer(&mut server, &json!({"outcome": "http", "status": 404, "body": "no"}));
    assert_eq!(
        asked,
        ("port=80".to_owned(), json!({"method": "GET", "path": "/a", "headers": [["Host", "h"]]}))
    );
    let page = b"HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\nConnection: close\r\n\r\nno";
    read_until(&mut stream, &spdy::encode_last_data(3, page));
    stream.get_mut().write_all(&spdy::encode_last_data(7, b"*1\r\n$4\r\nPING\r\n")).unwrap();
    read_until(&mut stream, b"only HTTP/1");
}

#[test]
fn frames_may_be_split_anywhere_and_damaged_ones_end_the_connection() {
    let bytes = STANDARD.decode(OPEN_STREAMS).unwrap();
    let mut codec = Codec::default();
    let frames: Vec<Frame> =
        bytes.iter().flat_map(|byte| codec.decode(&[*byte]).unwrap()).collect();
    assert!(
        matches!(&frames[3], Frame::Open { stream: 7, headers } if headers["streamtype"] == "data")
    );
    let is_refused = |at: &usize| {
        let mut damaged = bytes.clone();
        damaged[*at] ^= 0xff;
        Codec::default().decode(&damaged).is_none()
    };
    assert!((0..bytes.len()).filter(is_refused).count() > 20);
}
