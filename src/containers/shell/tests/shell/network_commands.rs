//! Tests the timeouts and output formats of the network commands, using scripted replies.

use prova_shell::files::Inode;
use prova_shell::network::NameRecord;
use prova_shell::{Event, Flavour, NetworkReply, NetworkRequest, NotSimulated, Pid};

use crate::harness::{Container, Ran, SECOND};

type Server<'a> = &'a dyn Fn(&NetworkRequest) -> NetworkReply;

/// Answers requests and advances the clock until the session ends, for at most five virtual minutes.
pub(crate) fn serve(container: &mut Container, session: Pid, server: Server) -> Ran {
    let mut seen = 0;
    loop {
        container.settle();
        let mut next = container.progress.wake_at;
        for event in &container.events[seen..] {
            if let Event::Network { id, request, .. } = event {
                container.table.answer(*id, server(request));
                next = Some(container.now);
            }
        }
        seen = container.events.len();
        let ran = container.ran(session);
        let Some(time) = next.filter(|time| *time < 300 * SECOND && ran.code.is_none()) else {
            return ran;
        };
        container.now = time;
    }
}

/// Runs a script against `server`. Returns the result and the elapsed virtual seconds.
fn run(flavour: Flavour, script: &str, server: Server) -> (Ran, u64) {
    let mut container = Container { flavour, ..Container::serving() };
    container.volumes[0].insert("etc/resolv.conf", Inode::file(b"nameserver 10.96.0.10\n"));
    let session = container.start(script);
    (serve(&mut container, session, server), container.now / SECOND)
}

#[test]
fn each_reply_has_its_message_exit_code_and_duration() {
    let dropped = NetworkReply::TimedOut { address: "10.0.0.7".into() };
    let open = NetworkReply::Connected { address: "10.0.0.7".into() };
    for (script, reply, text, code, seconds) in [
        ("wget -T 2 web", &dropped, "(10.0.0.7:80)\nwget: download timed out", 1, 2),
        ("wget web", &dropped, "Connection timed out", 1, 127),
        ("wget web:81", &NetworkReply::NoName, "bad address 'web:81'", 1, 0),
        ("curl -m 3 web", &dropped, "(28)", 28, 3),
        ("curl web", &NetworkReply::NoServer, "Could not resolve host: web", 6, 5),
        ("curl --retry 2 web", &NetworkReply::NoName, "(6)", 6, 3),
        ("nc -zvw4 web 80", &dropped, "Connection timed out", 1, 4),
        ("nc -zv web 80", &open, "web (10.0.0.7:80) open", 0, 0),
        ("ping -c3 web", &open, "3 packets received, 0% packet loss", 0, 2),
        ("ping -c2 -W3 web", &dropped, "0 packets received, 100% packet loss", 1, 4),
        ("nslookup web", &NetworkReply::NoName, "can't find web: NXDOMAIN", 1, 0),
        ("nslookup -timeout=2 web", &NetworkReply::NoServer, "no servers could be reached", 1, 2),
    ] {
        let (ran, elapsed) = run(Flavour::Busybox, &format!("{script} 2>&1"), &|_| reply.clone());
        assert!(ran.stdout.contains(text), "{script}: {ran:?}");
        assert_eq!((ran.code, elapsed), (Some(code), seconds), "{script}");
    }
}

#[test]
fn nslookup_has_the_format_of_the_image() {
    let record =
        |name: &str, kind, data: &str| NameRecord { name: name.into(), kind, data: data.into() };
    let reply = NetworkReply::Records(vec![
        record("web.zone", "A", "10.0.0.7"),
        record("10.0.0.7", "PTR", "web-0.zone"),
    ]);
    for (flavour, end) in [
        (Flavour::Busybox, "10.96.0.10:53\n\nName:\tweb.zone\nAddress: 10.0.0.7\n\n"),
        (Flavour::Busybox128, "local\n\nName:      web\nAddress 1: 10.0.0.7 web-0.zone\n"),
    ] {
        let (ran, _) = run(flavour, "nslookup web 10.96.0.10", &|_| reply.clone());
        assert!(ran.stdout.ends_with(end), "{ran:?}");
    }
}

#[test]
fn curl_resolve_changes_the_destination_and_keeps_the_host_header() {
    let (ran, _) = run(
        Flavour::Gnu,
        "curl --resolve shop.test:80:10.0.0.7 shop.test/a",
        &|request| {
            assert!(
                matches!(request, NetworkRequest::Http { host, headers, .. } if host == "10.0.0.7" && headers[0].1 == "shop.test")
            );
            crate::busybox::loopback(request)
        },
    );
    assert_eq!(ran.stdout, "GET /a \n");
}

#[test]
fn no_branch_is_taken_on_an_unknown_host() {
    let (ran, _) = run(Flavour::Busybox, "curl -s far.test || echo down", &|_| {
        NetworkReply::NotSimulated("far.test".into())
    });
    assert_eq!(
        (&*ran.stdout, ran.not_simulated),
        ("", Some(NotSimulated::Host("far.test".into())))
    );
}
