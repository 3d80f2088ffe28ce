//! Tests dropped and imported files that are not UTF-8.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::page::{MANIFEST, TestPage};

fn upload(bytes: &[u8]) -> Value {
    json!({"name": "manifest.yaml", "bytes": STANDARD.encode(bytes)})
}

#[test]
fn a_file_with_invalid_bytes_gets_the_warning() {
    let bytes = [b"# \xf6dev\n", MANIFEST.as_bytes()].concat();
    let file = upload(&bytes);
    for input in [json!({"add": {"files": [file], "purpose": "open"}}), json!({"import": [file]})] {
        let mut page = TestPage::open("home");
        page.send(input);
        let message = page.read_message_text();
        assert!(message.contains("manifest.yaml:1:3: ") && message.contains("P0008"), "{message}");
    }
}

#[test]
fn utf16_without_its_mark_is_not_imported() {
    let bytes = Vec::from_iter(MANIFEST.encode_utf16().flat_map(u16::to_le_bytes));
    let mut page = TestPage::open("home");
    page.send(json!({"import": [upload(&bytes)]}));
    assert!(page.read_message_text().contains("save the file as UTF-8"));
    assert!(page.files.is_empty());
}
