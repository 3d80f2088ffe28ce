//! Tests of the YAML reader.

use super::*;
use crate::render_diagnostics::render_all_with_summary;
use crate::simulation_texts::Lang;
use crate::source::SourceFiles;

fn parse(text: &str) -> (Vec<YamlDocument>, String, SourceFiles) {
    let mut files = SourceFiles::new();
    let id = files.add("a.yaml", text);
    let mut diagnostics = Diagnostics::new();
    let file = files.get(id).cloned();
    let documents = file
        .map(|file| parse_yaml_documents(&file, (id, file.whole()), &mut diagnostics))
        .unwrap_or_default();
    let output = render_all_with_summary(&diagnostics.into_sorted(), &files, Lang::En);
    (documents, output, files)
}

#[test]
fn values_have_correct_spans() {
    let text = "a:\n  ğ: [1, 'iki']\n  b: deneme  # yorum\nc: |\n  x\n";
    let (documents, output, files) = parse(text);
    assert_eq!(output, "");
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
fn anchors_and_merge_keys_are_expanded() {
    let (documents, output, _) =
        parse("base: &b {x: 1, z: 2}\nother:\n  <<: *b\n  z: 3\nlist: [*b]\n");
    assert_eq!(output, "");
    let other = documents[0].root.get("other").unwrap();
    assert_eq!(other.get("x").and_then(SyntaxNode::int), Some(1));
    assert_eq!(other.get("z").and_then(SyntaxNode::int), Some(3));
    assert_eq!(documents[0].root.get("list").unwrap().items()[0].entries().len(), 2);
}

#[test]
fn value_that_begins_with_a_star_is_told_to_use_quotes() {
    for line in ["schedule: */2 * * * *", "schedule: * * * * *", "host: *.a.com", "verbs: [*]"] {
        let (_, output, _) = parse(&format!("{line}\n"));
        assert!(output.contains("needs quotes") && !output.contains("anchor"), "{output}");
    }
    assert!(parse("labels: *common\n").1.contains("unknown anchor"));
}

#[test]
fn parsing_continues_after_an_invalid_document() {
    let (documents, output, _) = parse("a: 'x\n---\nb: 1\nb: 2\n---\n- c: 1\n d: 2\n---\ne: 1\n");
    assert_eq!(documents.len(), 2, "{output}");
    assert!(output.contains("P0105") && output.contains("P0107"), "{output}");
}

#[test]
fn accepts_the_same_lenient_syntax_as_kubectl() {
    // Each case was checked with `kubectl label --local`.
    let cases = [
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
    for (text, expected) in cases {
        let (documents, output, _) = parse(text);
        let actual = documents.first().map(|document| to_json(&document.root).to_string());
        assert_eq!(actual.unwrap_or_default(), expected, "{text}{output}");
    }
    let (documents, output, files) = parse("a: 1\n---\n\u{feff}b: [\n2 ]\nc: ş\n");
    assert_eq!((documents.len(), output.as_str()), (2, ""));
    let span = documents[1].root.get("c").unwrap().span;
    assert_eq!(files.get(FileId(0)).unwrap().slice(span), "ş");
}

fn to_json(node: &SyntaxNode) -> serde_json::Value {
    if let Value::Map(entries) = &node.value {
        return entries.iter().map(|entry| (entry.key.clone(), to_json(&entry.value))).collect();
    }
    if let Value::Seq(items) = &node.value {
        return items.iter().map(to_json).collect();
    }
    let number = node.int().map(|number| i64::try_from(number).unwrap().into());
    number.or(node.text().map(Into::into)).unwrap_or_default()
}

#[test]
fn unclosed_bracket_is_reported_at_the_next_key() {
    let (documents, output, _) = parse("a: [1, 2\nb: 3\nc: 4\n---\nd: 5\n");
    assert_eq!(documents.len(), 1, "{output}");
    assert!(output.contains("P0106") && output.contains("a.yaml:2:2"), "{output}");
}

#[test]
fn alias_bombs_and_deep_nesting_are_rejected() {
    let mut bomb = String::from("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
    for level in 1..9 {
        let aliases = format!("*a{}, ", level - 1).repeat(10);
        bomb.push_str(&format!("a{level}: &a{level} [{aliases}]\n"));
    }
    for text in [bomb, "[".repeat(5000), "- ".repeat(5000)] {
        let (_, output, _) = parse(&text);
        assert!(output.contains("P0109") || output.contains("P0106"), "{output}");
    }
}

#[test]
fn core_tags_are_resolved() {
    let (documents, output, _) = parse("a: !!str 80\nb: !!int '80'\nc: !secret x\n");
    let root = &documents[0].root;
    assert_eq!(root.get("a").and_then(SyntaxNode::text), Some("80"));
    assert_eq!(root.get("b").and_then(SyntaxNode::int), Some(80));
    assert!(output.contains("P0112"), "{output}");
}

#[test]
fn unquoted_redirection_in_a_flow_sequence_is_read_as_in_stored_answers() {
    let (documents, output, _) = parse("command: [echo, a, >, b]\n");
    assert_eq!(output, "");
    assert_eq!(documents[0].root.at(&["command"]).unwrap().items().len(), 4);
}

#[test]
fn tab_is_reported_on_its_own_line() {
    for (text, location) in [
        ("a:\n  - b: c\n\td: e\n", "a.yaml:3:1"),
        ("a:\n  b:\n    c: ğ\n\n  \td: e\n", "a.yaml:5:3"),
        ("a:\r\n  b: c\r\n\td: e\r\n", "a.yaml:3:1"),
        ("a:\n\tb: c\n\td: e\n", "a.yaml:2:"),
    ] {
        let (_, output, _) = parse(text);
        assert!(output.contains("P0102") && output.contains(location), "{text:?}: {output}");
    }
}

#[test]
fn second_kind_is_one_warning_at_the_start_of_its_object() {
    for object in [
        "apiVersion: v1\nkind: A\ndata: 1\n",
        "kind: A\napiVersion: v1\ndata: 1\n",
        "apiVersion: v1\ndata: 1\nkind: A\n",
    ] {
        let (documents, output, _) = parse(&object.repeat(2));
        assert_eq!((documents.len(), output.matches("warning[").count()), (1, 1), "{output}");
        assert!(output.contains("`---`") && output.contains("--> a.yaml:4:1"), "{output}");
    }
    for text in ["a:\n  kind: A\n  kind: B\n", "{kind: A, kind: B}"] {
        assert!(parse(text).1.contains("written twice"), "{text}");
    }
}

#[test]
fn document_has_a_missing_separator_only_if_an_object_is_lost() {
    let object = |kind: &str, metadata: &str| format!("kind: {kind}\nmetadata: {{{metadata}}}\n");
    let first = object("A", "name: a");
    let list = "kind: List\nitems: []\n";
    for (text, is_lost) in [
        (format!("{first}{}", object("B", "name: a")), true),
        (format!("{first}{}", object("A", "name: b")), true),
        (format!("{first}{}", object("A", "name: a, namespace: shop")), true),
        (format!("{first}{first}{}", object("B", "name: a")), true),
        (object("A", "generateName: a").repeat(2), true),
        (format!("{list}{first}"), true),
        (list.repeat(2), true),
        (first.repeat(2), false),
        (format!("{first}kind: A\n"), false),
        (format!("kind: B\n{first}"), false),
        (format!("{first}metadata: {{name: b}}\n"), false),
        (format!("{first}---\n{}", object("B", "name: b")), false),
        ("{kind: A, metadata: {name: a}, kind: B, metadata: {name: b}}".to_owned(), false),
    ] {
        let file = SourceFile::new("a.yaml", text.as_str());
        let documents =
            parse_yaml_documents(&file, (FileId::default(), file.whole()), &mut Diagnostics::new());
        let has_loss = documents.iter().any(|document| document.missing_separator.is_some());
        assert_eq!(has_loss, is_lost, "{text}");
    }
}

#[test]
fn missing_separator_replaces_only_the_errors_of_the_object_before_it() {
    let (_, output, _) = parse("kind: A\na:\n-\tb\nkind: B\nc:\n-\td\n");
    let errors: Vec<&str> = output.lines().filter(|line| line.starts_with("error[")).collect();
    assert!(
        matches!(errors[..], [first, second] if first.contains("`---`") && second.contains("P0114")),
        "{output}"
    );
}
