//! Tests of nginx's startup and responses. The expected results come from nginx 1.22.1.

use prova_shell::files::{Content, FileError, Inode};
use prova_shell::{
    Files, Mount, NetworkRequest, NotSimulated, Position, ProgramCall, User, Volume,
};

use super::startup::{Startup, load};
use super::{NginxAction, image_files};
use crate::servers::{HttpRequest, Page};

const ROOT: &str = "root /www;";

/// Starts nginx with this `default.conf`, and with `/www/index.html`, `/www/a.txt` and `/www/docs/b.txt`.
fn start(text: &str, uid: u32) -> (Result<Startup, String>, Volume) {
    let mut root = Volume::new(Inode::new(Content::Directory, 0o755));
    image_files::add_to(&mut root, "nginx", 0);
    for (path, text) in [
        ("etc/nginx/conf.d/default.conf", text),
        ("www/index.html", "home"),
        ("www/a.txt", "a"),
        ("www/docs/b.txt", "b"),
    ] {
        root.insert(path, Inode::file(text.as_bytes()));
    }
    let (mut volumes, mounts) = ([root], [Mount { path: "/".to_owned(), ..Mount::default() }]);
    let argv = ["nginx".to_owned()];
    let reason = NotSimulated::Program(Vec::new());
    let call = ProgramCall {
        pid: 1,
        session: 1,
        argv: &argv,
        env: Vec::new(),
        cwd: "/",
        position: Position::Last,
        has_stdin: false,
        is_user_changed: false,
        assumes: true,
        reason: &reason,
    };
    let mut files = Files {
        volumes: &mut volumes,
        mounts: &mounts,
        user: &User { uid, gid: uid, ..User::default() },
    };
    let startup = load(&call, &mut files, true, 0).map_err(|error| error.message);
    let [root] = volumes;
    (startup, root)
}

/// Sends a GET request to nginx with the configuration `text`. Returns the status code, followed by the body
/// if the status is 200. For a proxied request, returns the upstream URL.
fn get(text: &str, host: &str, target: &str) -> String {
    let (startup, root) = start(text, 0);
    let read = |path: &str| match root.get(path) {
        Ok(inode) if inode.is_directory() => Page::Directory(Vec::new()),
        Ok(inode) => Page::File(inode.bytes().to_vec()),
        Err(FileError::Unknown) => Page::Unknown,
        Err(_) => Page::Missing,
    };
    let headers = [("Host".to_owned(), host.to_owned())];
    let request =
        HttpRequest { method: "GET", target, headers: &headers, ..HttpRequest::default() };
    match startup.expect("a valid configuration").config.route(
        (&request, 80),
        "web",
        &read,
        &mut None,
    ) {
        Some(NginxAction::Respond((200, _, body))) => {
            format!("200 {}", String::from_utf8_lossy(&body))
        }
        Some(NginxAction::Respond((status, ..))) => status.to_string(),
        Some(NginxAction::Proxy(upstream)) => match &upstream[..] {
            [NetworkRequest::Http { host, port, path, .. }, ..] => format!("{host}:{port}{path}"),
            other => panic!("{other:?}"),
        },
        None => "unknown".to_owned(),
    }
}

#[test]
fn locations_and_files_decide_the_response() {
    let rows = [
        ("", "/", "200 home"),
        ("", "/docs", "301"),
        ("", "/docs/", "403"),
        ("", "/none", "404"),
        ("index a.txt;", "/", "200 a"),
        ("location /a { return 200 p; } location = /a { return 200 e; }", "/a", "200 e"),
        ("location /a { return 200 p; } location ~ txt$ { return 200 r; }", "/a.txt", "200 r"),
        ("location ^~ /a { return 200 p; } location ~ txt$ { return 200 r; }", "/a.txt", "200 p"),
        ("location /a { return 200 p; } location /a/b { return 503; }", "/a/b/c", "503"),
        ("location = /index.html { return 418; }", "/", "418"),
        ("location / { try_files $uri $uri/ /index.html; }", "/app/route", "200 home"),
        ("location / { try_files $uri $uri/ =404; }", "/docs", "301"),
        ("location / { try_files $uri =410; }", "/docs", "410"),
        ("location / { try_files $uri /missing.html; }", "/x", "500"),
        ("location / { try_files $uri @app; } location @app { return 200 $uri; }", "/x", "200 /x"),
        ("return 200 'all'; location / { return 404; }", "/", "200 all"),
        ("location /api/ { proxy_pass http://127.0.0.1:81/v1/; }", "/api", "301"),
    ];
    for (directives, target, expected) in rows {
        assert_eq!(
            get(&format!("server {{ {ROOT} {directives} }}"), "", target),
            expected,
            "{directives} {target}"
        );
    }
}

#[test]
fn host_selects_the_server() {
    let text = "server { return 200 first; } server { listen 80 default_server; return 200 default; }
        server { server_name shop.test; return 200 exact; } server { server_name *.test; return 200 wildcard; }";
    let found = ["shop.test", "a.test", "other"].map(|host| get(text, host, "/"));
    assert_eq!(found, ["200 exact", "200 wildcard", "200 default"]);
}

#[test]
fn proxy_pass_replaces_the_prefix_only_if_it_has_a_path() {
    let proxy = |url: &str| {
        get(
            &format!(
                "upstream pool {{ server api:81; }} server {{ location /api/ {{ proxy_pass {url}; }} }}"
            ),
            "",
            "/api/a?b",
        )
    };
    assert_eq!(
        ["http://api:8080", "http://api/", "http://pool/v1/"].map(proxy),
        ["api:8080/api/a?b", "api:80/a?b", "api:81/v1/a?b"]
    );
}

#[test]
fn mistakes_stop_it() {
    let rows = [
        ("server { listen 80\n root /www; }", "invalid parameter \"root\""),
        ("server { listen 80; ", "unexpected end of file, expecting \"}\""),
        ("server { root /www }", "unexpected \"}\""),
        (
            "server { server_name a\n location / {} }",
            "directive \"server_name\" is not terminated by \";\"",
        ),
        ("http { }", "\"http\" directive is not allowed here"),
        ("location / { }", "\"location\" directive is not allowed here"),
        (
            "server { sendfile on\n root /www; }",
            "invalid number of arguments in \"sendfile\" directive",
        ),
        ("server { location / {} location / {} }", "duplicate location \"/\""),
        ("server { location / { proxy_pass api:80; } }", "invalid URL prefix"),
        ("server { listen 443 ssl; }", "no \"ssl_certificate\" is defined"),
        ("server { ssl_certificate /tls/a.crt; }", "no \"ssl_certificate_key\" is defined"),
        (
            "server { ssl_certificate /a.crt; ssl_certificate_key /a.key; }",
            "cannot load certificate \"/a.crt\"",
        ),
        ("upstream u { server 127.0.0.1:1\n server 127.0.0.1:2; }", "invalid parameter \"server\""),
        (
            "server { location ~ a { proxy_pass http://127.0.0.1/b; } }",
            "\"proxy_pass\" cannot have URI part",
        ),
        ("proxy_set_header Host;", "invalid number of arguments"),
        ("access_log /tmp/a.log json;", "unknown log format \"json\""),
        ("gzip on; gzip on;", "\"gzip\" directive is duplicate"),
        ("gzip yes;", "invalid value \"yes\""),
        ("client_max_body_size 10MB;", "\"client_max_body_size\" directive invalid value"),
        (
            "server { listen 81 default_server; } server { listen 81 default_server; }",
            "a duplicate default server",
        ),
        ("include /none.conf;", "open() \"/none.conf\" failed (2: No such file or directory)"),
        ("access_log /none/a.log;", "open() \"/none/a.log\" failed (2: No such file or directory)"),
    ];
    for (text, expected) in rows {
        let error = start(text, 0).0.err().unwrap_or_default();
        assert!(error.starts_with(expected), "{text}: {error}");
    }
    let error = start("", 1000).0.err().unwrap_or_default();
    assert!(error.starts_with("mkdir() \"/var/cache/nginx/client_temp\" failed (13"), "{error}");
}

#[test]
fn other_directives_are_unknown_and_get_a_likely_spelling() {
    let unknown = |text: &str| {
        start(&format!("server {{ location / {{ {text} }} }}"), 0)
            .0
            .expect("a start")
            .unknown
            .map(|what| what.to_string())
    };
    assert_eq!(
        unknown("proxy_passs http://a;").as_deref(),
        Some("nginx proxy_passs in /etc/nginx/conf.d/default.conf:1 → proxy_pass?")
    );
    assert_eq!(
        unknown("deny all;").as_deref(),
        Some("nginx deny in /etc/nginx/conf.d/default.conf:1")
    );
    assert!(unknown("return 301 https://$hots;").is_some_and(|text| text.contains("$hots")));
    assert_eq!(unknown("gzip on; add_header a b;"), None);
    assert_eq!(get("server { deny all; }", "", "/"), "unknown");
}

#[test]
fn configuration_that_includes_itself_or_is_cut_off_ends() {
    assert!(
        start("include conf.d/*.conf; include conf.d/*.conf;", 0)
            .0
            .is_ok_and(|startup| startup.unknown.is_some())
    );
    let text = "upstream u { server a:1; } server { listen [::]:80; location ~* \"\\.(ğ|b)$\" { return 301 ${x}ı; } } # c";
    let errors =
        (0..text.len()).filter_map(|end| text.get(..end)).filter(|text| start(text, 0).0.is_err());
    assert!(errors.count() > 50);
}
