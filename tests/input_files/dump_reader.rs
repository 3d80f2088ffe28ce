//! Tests that the incremental dump reader either matches the full YAML reader or declines the input.

use proptest::prelude::*;
use proptest::sample::{Index, select};

use prova_scenario::diagnostic::Diagnostics;
use prova_scenario::source::{FileId, InMemorySources, SourceFile};
use prova_scenario::syntax_tree::{SyntaxNode, Value};
use prova_scenario::yaml::{self, DocumentPart};
use prova_scenario::{self as scenario, Overrides};

/// Sample YAML values in every style, separated by `¦`. Each `¶` starts a new line that is indented further
/// than the value's key.
const VALUES: &str = "a¦ğ ş¦--flag=x¦a:b¦a#b¦a, [b]¦7¦-1.5¦0644¦yes¦null¦10.0.0.1¦{}¦[]¦\"\"¦''¦\"7\"¦\
    'it''s \"so\"'¦\"a\\\"b\\\\c\\n\\t'\"¦\"\\u011f\"¦a¶b¶- c¦'a¶b'¦\"a \\¶\\ b¶c\"¦'a\n¶b'¦a\n¶b¦\
    |¶a¶  b\n¶# c¦|-¶a: b¶ \n¦|¶a¶\tb¦|+¶a\n¦>-¶a¶b¦|2¶ a¦[a, {b: c}]¦a # b¦!!str 7¦";
const KEYS: &str = "a¦b¦.¦f:c¦k:{\"d\":1}¦\"e f\"¦'g'¦ğ¦80¦items¦-h";
/// Tokens that mutations insert.
const TOKENS: &str = "¦ ¦  ¦\n¦\n\n¦\n ¦\n  ¦\t¦\r¦\r\n¦#¦ #¦:¦: ¦-¦- ¦? ¦'¦\"¦\\¦|¦>¦[¦]¦{¦}¦,¦&a ¦*a¦!¦%¦\
    \n---\n¦\n...\n¦\n# a\n¦\u{feff}¦\u{85}¦\u{1}¦\u{7f}¦<<: ¦a";

fn split_list(all: &'static str) -> Vec<&'static str> {
    all.split('¦').collect()
}

/// Generates the text that follows a top-level `key:`.
fn yaml_value_strategy() -> impl Strategy<Value = String> {
    let leaf =
        select(split_list(VALUES)).prop_map(|text| format!(" {}", text.replace('¶', "\n  ")));
    leaf.prop_recursive(4, 24, 3, |inner| {
        let indented = |text: String| format!("\n{text}").replace('\n', "\n  ");
        let items =
            prop::collection::vec(inner.clone(), 1..4).prop_map(|all| format_yaml_sequence(&all));
        prop_oneof![
            2 => mapping(inner).prop_map(indented),
            2 => items.clone().prop_map(|text| format!("\n{text}")),
            1 => items.prop_map(indented),
        ]
    })
}

fn mapping(value: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
    prop::collection::btree_map(select(split_list(KEYS)), value, 1..4).prop_map(|entries| {
        entries.iter().map(|(key, value)| format!("{key}:{value}")).collect::<Vec<_>>().join("\n")
    })
}

fn format_yaml_sequence(values: &[String]) -> String {
    let item = |value: &String| match value.strip_prefix("\n  ") {
        Some(block) => format!("- {block}"),
        None if value.starts_with('\n') => format!("- {}", value[1..].replace('\n', "\n  ")),
        None => format!("-{value}"),
    };
    values.iter().map(item).collect::<Vec<_>>().join("\n")
}

/// Generates a YAML stream of lists and single objects.
fn yaml_stream_strategy() -> impl Strategy<Value = String> {
    let object = yaml_value_strategy().prop_map(|value| format!("kind: A\nspec:{value}")).boxed();
    let list = (prop::collection::vec(object.clone(), 1..4), select(vec!["\n", "\n  "]));
    let list = list.prop_map(|(objects, line)| {
        let items: Vec<_> =
            objects.iter().map(|object| format!("\n{object}").replace('\n', "\n  ")).collect();
        let items = format!("\n{}", format_yaml_sequence(&items)).replace('\n', line);
        format!("apiVersion: v1\nitems:{items}\nkind: List")
    });
    let documents = prop::collection::vec(prop_oneof![object, list], 1..3);
    (documents, select(vec!["\n", "\r\n"]))
        .prop_map(|(all, line)| (all.join("\n---\n") + "\n").replace('\n', line))
}

fn clear_ids(node: &mut SyntaxNode) {
    node.id = 0;
    if let Value::Seq(items) = &mut node.value {
        items.iter_mut().for_each(clear_ids);
    } else if let Value::Map(entries) = &mut node.value {
        entries.iter_mut().for_each(|entry| clear_ids(&mut entry.value));
    }
}

/// Reassembles the documents from the incremental reader's output.
fn read_incrementally(file: &SourceFile) -> Option<Vec<SyntaxNode>> {
    let (mut documents, mut items) = (Vec::new(), Vec::new());
    yaml::read_streaming(file, &mut |piece| {
        match piece {
            DocumentPart::Item(_, item) => items.push(item),
            DocumentPart::Document(mut root) => {
                if let Value::Map(entries) = &mut root.value
                    && let Some(list) = entries.iter_mut().find(|entry| entry.key == "items")
                    && let Value::Seq(sequence) = &mut list.value.value
                {
                    sequence.append(&mut items);
                }
                documents.push(root);
            }
        }
        Some(())
    })?;
    Some(documents)
}

/// Asserts that both readers give the same values and positions. Returns false if the incremental reader
/// declined.
fn compare_readers(text: &str) -> bool {
    let (file, mut diagnostics) = (SourceFile::new("a.yaml", text), Diagnostics::new());
    let Some(mut pieces) = read_incrementally(&file) else { return false };
    let expected =
        yaml::parse_yaml_documents(&file, (FileId::default(), file.whole()), &mut diagnostics);
    let mut expected: Vec<SyntaxNode> =
        expected.into_iter().map(|document| document.root).collect();
    expected.retain(|root| root.value != Value::Null);
    pieces.iter_mut().chain(&mut expected).for_each(clear_ids);
    assert_eq!(diagnostics.iter().count(), 0, "{text:?}");
    assert_eq!(pieces, expected, "{text:?}");
    true
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..crate::size::proptest_config(64, 256) })]

    #[test]
    fn incremental_reader_matches_the_full_reader_on_block_style(text in yaml_stream_strategy()) {
        prop_assert!(compare_readers(&text), "declined: {text:?}");
    }

    #[test]
    fn incremental_reader_matches_the_full_reader_or_falls_back_on_mutated_input(
        text in yaml_stream_strategy(),
        changes in prop::collection::vec((any::<Index>(), 0..3_usize, select(split_list(TOKENS))), 12),
    ) {
        let chars: Vec<char> = text.chars().collect();
        for (at, removed, token) in changes {
            let at = at.index(chars.len());
            let before = String::from_iter(&chars[..at]) + token;
            compare_readers(&before);
            compare_readers(&(before + &String::from_iter(chars.iter().skip(at + removed))));
        }
    }
}

#[test]
fn yaml_document_separator_is_found_at_any_offset() {
    for value in ["b", "b-", "b--", "b---"] {
        let file = SourceFile::new("a.yaml", format!("a: {value}\n---\n---\nc: {value}\n---"));
        assert_eq!(read_incrementally(&file).map(|documents| documents.len()), Some(2), "{value}");
    }
}

#[test]
fn json_lists_and_streams_are_read_incrementally() {
    let list = r#"{"items": [{"a": [1, "ğ\n"]}, {"items": [null]}], "kind": "List"}"#;
    assert!(compare_readers(list) && compare_readers(&format!("{list}{list}\n---\na: b\n")));
    assert!(
        !compare_readers(&list[..list.len() - 1])
            && !compare_readers(r#"{"items": [{"a": 1, "a": 2}]}"#)
    );
}

/// Loads a cluster dump and returns its objects and its remaining text in debug format.
fn load_dump(text: &str) -> (String, String) {
    let loaded = scenario::load(
        &["d.yaml"],
        &Overrides::default(),
        &InMemorySources::new().with("d.yaml", text),
    );
    let cluster = loaded.value.unwrap().cluster;
    (format!("{cluster:?}"), loaded.files.get(FileId(0)).unwrap().text.clone())
}

#[test]
fn both_readers_load_the_same_cluster_from_a_dump() {
    let dump = include_str!("../../scenarios/dumps/shop.yaml");
    let anchored = "unused: &a b\n";
    let with_anchor = format!("{dump}{anchored}");
    assert!(compare_readers(dump) && !compare_readers(&with_anchor));
    let (cluster, text) = load_dump(dump);
    assert!(load_dump(&with_anchor) == (cluster, text + anchored));
}

#[test]
fn secrets_are_redacted_when_the_list_kind_follows_its_items() {
    let dump = include_str!("../../scenarios/dumps/shop.yaml");
    for kind in ["", "  kind: Other\n"] {
        let item = format!("- data:\n    a: Z2l6bGk=\n{kind}  metadata:\n    name: a\n");
        let (cluster, text) =
            load_dump(&format!("{dump}---\napiVersion: v1\nitems:\n{item}kind: SecretList\n"));
        assert!(!cluster.contains("Z2l6bGk") && !text.contains("Z2l6bGk"), "{kind}");
    }
}
