//! A small HTTP server for the built book, on localhost only.

use std::path::{Component, Path, PathBuf};
use std::time::Duration;

use prova_apimachinery::message::Response;
use prova_http_server::{HttpServer, ServerEvent};

/// Serves `folder` on 127.0.0.1 until the process ends.
///
/// Errors: the port cannot be bound.
pub fn serve(folder: &Path, port: u16) -> Result<(), String> {
    let mut server = HttpServer::start_http(port).map_err(|error| error.to_string())?;
    while let Some(event) = server.wait_for_event(Duration::MAX) {
        let ServerEvent::Request(id, request) = event else { continue };
        let file = resolve_path(folder, &request.target);
        let (status, content_type, body) = match std::fs::read(&file) {
            Ok(bytes) => (200, content_type(&file), bytes),
            Err(_) => (404, "text/html; charset=utf-8", not_found_page(folder, &request.target)),
        };
        let content_type = content_type.to_owned();
        server.respond(id, Response { status, content_type, body, ..Response::default() });
    }
    Ok(())
}

/// The edition's 404 page, with a `<base>` element so that its links work at any URL.
fn not_found_page(folder: &Path, url: &str) -> Vec<u8> {
    let has_english = url.starts_with("/en/") && folder.join("en/404.html").is_file();
    let edition = if has_english { "en/" } else { "" };
    let page = std::fs::read_to_string(folder.join(edition).join("404.html"));
    let add_base =
        |page: String| page.replacen("<title>", &format!("<base href=\"/{edition}\"><title>"), 1);
    page.map_or_else(|_| "404".to_owned(), add_base).into_bytes()
}

/// Maps a URL to a file inside `folder`.
fn resolve_path(folder: &Path, url: &str) -> PathBuf {
    let path = url.split(['?', '#']).next().unwrap_or_default().trim_start_matches('/');
    let safe = Path::new(path).components().all(|part| matches!(part, Component::Normal(_)));
    let file = if safe { folder.join(path) } else { folder.to_owned() };
    if file.is_dir() { file.join("index.html") } else { file }
}

fn content_type(file: &Path) -> &'static str {
    match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("js") => "text/javascript; charset=utf-8",
        Some("svg") => "image/svg+xml",
        Some("json") => "application/json",
        Some("txt") => "text/plain; charset=utf-8",
        Some("png") => "image/png",
        Some("jpg" | "jpeg") => "image/jpeg",
        Some("wasm") => "application/wasm",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_cannot_escape_the_served_directory() {
        let folder = Path::new("kitap");
        assert_eq!(
            resolve_path(folder, "/../../secret"),
            folder.join("index.html").parent().expect("a folder")
        );
        assert_eq!(resolve_path(folder, "/a.html?x#y"), folder.join("a.html"));
    }
}
