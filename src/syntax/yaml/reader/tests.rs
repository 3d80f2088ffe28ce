//! Tests of the YAML reader.

use super::*;
use crate::render_diagnostics::all_to_text;
use crate::source::Files;
use crate::texts::Lang;

fn parse(text: &str) -> (Vec<Document>, String, Files) {
    let mut files = Files::new();
    let id = files.add("a.yaml", text);
    let mut found = Diagnostics::new();
    let file = files.get(id).cloned();
    let documents =
        file.map(|file| read(&file, (id, file.whole()), &mut found)).unwrap_or_default();
    let shown = all_to_text(&found.into_sorted(), &files, Lang::En);
    (documents, shown, files)
}

#[test]
fn values_know_their_places() {
    let text = "a:\n  ğ: [1, 'iki']\n  b: deneme  # yorum\nc: |\n  x\n";
    let (documents, shown, files) = parse(text);
    assert_eq!(shown, "");
    let file = files.get(FileId(0)).cloned().unwrap();
    let root = &documents[0].root;
    let list = root.at(&["a", "ğ"]).unwrap();
    assert_eq!(file.slice(list.span), "[1, 'iki']");
    assert_eq!(file.slice(list.items()[1].span), "'iki'");
    assert_eq!(file.slice(root.at(&["a", "b"]).unwrap().span), "deneme");
    assert_eq!(file.slice(root.get("a").unwrap().entries()[0].key_span), "ğ");
    assert_eq!(root.get("c").unwrap().text(), Some("x\n"));
}

#[test]
fn anchors_and_merges_unfold() {
    let (documents, shown, _) =
        parse("base: &b {x: 1, z: 2}\nother:\n  <<: *b\n  z: 3\nlist: [*b]\n");
    assert_eq!(shown, "");
    let other = documents[0].root.get("other").unwrap();
    assert_eq!(other.get("x").and_then(Node::int), Some(1));
    assert_eq!(other.get("z").and_then(Node::int), Some(3));
    assert_eq!(documents[0].root.get("list").unwrap().items()[0].entries().len(), 2);
}

#[test]
fn a_bad_document_does_not_hide_the_next_one() {
    let (documents, shown, _) = parse("a: 'x\n---\nb: 1\nb: 2\n---\n- c: 1\n d: 2\n---\ne: 1\n");
    assert_eq!(documents.len(), 2, "{shown}");
    assert!(shown.contains("P0105") && shown.contains("P0107"), "{shown}");
}

#[test]
fn what_kubectl_reads_is_read() {
    // Each was given to `kubectl label --local`.
    let rows = [
        ("a: [\n\"b\"\n]\n", r#"{"a":["b"]}"#),
        (
            "a: {\nb: c, # }\n'd': [\ne f\ng,\n], h: it's\n}\ni: j\n",
            r#"{"a":{"b":"c","d":["e f g"],"h":"it's"},"i":"j"}"#,
        ),
        ("x:\n  a: [\n\t1,\n\t2 ]\n  b: 3\n", r#"{"x":{"a":[1,2],"b":3}}"#),
        ("x:\n  a: \"b\nc\n\n d\"\n  e: 'f\n\tg'\n", r#"{"x":{"a":"b c\nd","e":"f g"}}"#),
        ("x:\n  a: 'b\n  ? c == ''''\n  : d'\n", r#"{"x":{"a":"b ? c == '' : d"}}"#),
        (r#"a: "it\'s \\'b""#, r#"{"a":"it's \\'b"}"#),
        ("a:\tb\nc:\t- d\n", ""),
        ("a:\tb\nc:\t'd'\n", r#"{"a":"b","c":"d"}"#),
        ("a: 1\nb: 2\na: 3\n", r#"{"a":3,"b":2}"#),
    ];
    for (text, wanted) in rows {
        let (documents, shown, _) = parse(text);
        let read = documents.first().map(|one| json(&one.root).to_string());
        assert_eq!(read.unwrap_or_default(), wanted, "{text}{shown}");
    }
    let (documents, shown, files) = parse("a: 1\n---\n\u{feff}b: [\n2 ]\nc: ş\n");
    assert_eq!((documents.len(), shown.as_str()), (2, ""));
    let letter = documents[1].root.get("c").unwrap().span;
    assert_eq!(files.get(FileId(0)).unwrap().slice(letter), "ş");
}

fn json(node: &Node) -> serde_json::Value {
    if let Value::Map(entries) = &node.value {
        return entries.iter().map(|entry| (entry.key.clone(), json(&entry.value))).collect();
    }
    if let Value::Seq(items) = &node.value {
        return items.iter().map(json).collect();
    }
    let number = node.int().map(|number| i64::try_from(number).unwrap().into());
    number.or(node.text().map(Into::into)).unwrap_or_default()
}

#[test]
fn an_open_bracket_is_told_where_it_was_noticed() {
    let (documents, shown, _) = parse("a: [1, 2\nb: 3\nc: 4\n---\nd: 5\n");
    assert_eq!(documents.len(), 1, "{shown}");
    assert!(shown.contains("P0106") && shown.contains("a.yaml:2:2"), "{shown}");
}

#[test]
fn bombs_and_wells_are_refused() {
    let mut bomb = String::from("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
    for level in 1..9 {
        let before = format!("*a{}, ", level - 1).repeat(10);
        bomb.push_str(&format!("a{level}: &a{level} [{before}]\n"));
    }
    for text in [bomb, "[".repeat(5000), "- ".repeat(5000)] {
        let (_, shown, _) = parse(&text);
        assert!(shown.contains("P0109") || shown.contains("P0106"), "{shown}");
    }
}

#[test]
fn tags_of_yaml_itself_are_understood() {
    let (documents, shown, _) = parse("a: !!str 80\nb: !!int '80'\nc: !secret x\n");
    let root = &documents[0].root;
    assert_eq!(root.get("a").and_then(Node::text), Some("80"));
    assert_eq!(root.get("b").and_then(Node::int), Some(80));
    assert!(shown.contains("P0112"), "{shown}");
}
