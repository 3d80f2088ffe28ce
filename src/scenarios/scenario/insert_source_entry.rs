//! Inserts an entry or field into a scenario's source text and leaves the rest unchanged.
//!
//! Saved sessions and the book's claims both extend an existing scenario. Lists are located in the syntax
//! tree, so matching words in comments or notes are ignored.

use crate::kernel::StableSort as _;

use super::diagnostic::Diagnostics;
use super::normalize_windows_paths::{is_absolute, normalize_path};
use super::schema::Scenario;
use super::source::{SourceFiles, Span, resolve_relative_path};
use super::syntax_tree::deserializer::{self, DeserializeContext};
use super::syntax_tree::{SyntaxNode, Value};
use super::{ron, settings};

/// Appends `entry` to the list `list` (`steps`, `expect`), creating it if needed. Returns `None` if the text
/// is not a scenario.
pub fn append_list_entry(text: &str, list: &str, entry: &str) -> Option<String> {
    append_list_entries(text, list, [entry.to_owned()])
}

/// Like `append_list_entry`, for any number of entries.
pub fn append_list_entries(
    text: &str,
    list: &str,
    entries: impl IntoIterator<Item = String>,
) -> Option<String> {
    let root = parse_tree(text)?;
    let Value::Fields(_, fields) = &root.value else { return None };
    let entry = entries.into_iter().collect::<Vec<_>>().join(",\n        ");
    if entry.is_empty() {
        return Some(text.to_owned());
    }
    // Both spans end with a one-byte bracket; insert before it.
    let (end, entry) = match fields.iter().find(|field| field.key == list) {
        Some(field) => (field.value.span.end, entry),
        None => (root.span.end, format!("{list}: [\n        {entry},\n    ]")),
    };
    insert_before_closing(text, Span::new(end.saturating_sub(1), end), &entry)
}

/// Sets the field at `path`, creating missing fields. Returns `None` if the text is not a scenario.
pub fn with_field(text: &str, path: &[&str], value: &str) -> Option<String> {
    let root = parse_tree(text)?;
    let mut node = &root;
    for (depth, name) in path.iter().enumerate() {
        let fields = match &node.value {
            Value::Fields(_, fields) | Value::Map(fields) => fields,
            // `()` has no fields yet.
            Value::Tuple(None, values) if values.is_empty() => {
                let (opening, closing) = nesting_brackets(&path[depth..]);
                return replace_span(text, node.span, &format!("{opening}{value}{closing}"));
            }
            Value::Null
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Float(_)
            | Value::Str(_)
            | Value::Seq(_)
            | Value::Word(_)
            | Value::Tuple(..) => return None,
        };
        let in_map = matches!(node.value, Value::Map(_));
        match fields.iter().find(|field| field.key == **name) {
            Some(field) => node = &field.value,
            None => {
                let key = |name: &str, in_map: bool| {
                    if in_map { format!("\"{name}\"") } else { name.to_owned() }
                };
                let (opening, closing) = nesting_brackets(&path[depth + 1..]);
                let entry = format!("{}: {opening}{value}{closing}", key(name, in_map));
                return insert_before_closing(text, node.span, &entry);
            }
        }
    }
    replace_span(text, node.span, value)
}

/// Sets a flag, keeping the name that the scenario already uses for it. Returns `None` if the flag is unknown
/// or the text is not a scenario.
pub fn with_setting(text: &str, name: &str, value: &str) -> Option<String> {
    let Ok(full) = settings::find(name).map(|setting| setting.full_name()) else {
        // A compound flag is expanded into its individual settings.
        let all = settings::resolve(name, value).ok()?;
        return all.iter().try_fold(text.to_owned(), |text, assignment| {
            with_setting(&text, &assignment.setting.full_name(), &assignment.value)
        });
    };
    let root = parse_tree(text)?;
    let set = find_field(&root, "cluster").and_then(|cluster| find_field(cluster, "settings"));
    let set = set.map(SyntaxNode::entries).unwrap_or_default();
    let same = |key: &str| settings::find(key).is_ok_and(|setting| setting.full_name() == full);
    let existing = set.iter().find(|entry| same(&entry.key));
    let name = existing.map_or(full.as_str(), |entry| entry.key.as_str());
    with_field(text, &["cluster", "settings", name], &format!("{value:?}"))
}

/// Replaces the nodes with `count` workers n1, n2, … based on the first group. Returns `None` if the text is
/// not a scenario.
pub fn with_nodes(text: &str, count: u32) -> Option<String> {
    let root = parse_tree(text)?;
    let groups = find_field(&root, "cluster").and_then(|cluster| find_field(cluster, "nodes"));
    let first = match groups.map(|groups| &groups.value) {
        Some(Value::Seq(groups)) => groups.first(),
        Some(_) => return None,
        None => None,
    };
    let template =
        first.map_or(Some("(name: \"n\")"), |first| text.get(first.span.start..first.span.end));
    let named = with_field(template?, &["name"], "\"n\"")?;
    let counted = with_field(&named, &["count"], &count.to_string())?;
    with_field(text, &["cluster", "nodes"], &format!("[{counted}]"))
}

/// The span of the value of a top-level field.
pub fn field_span(text: &str, name: &str) -> Option<Span> {
    Some(find_field(&parse_tree(text)?, name)?.span)
}

fn find_field<'n>(node: &'n SyntaxNode, name: &str) -> Option<&'n SyntaxNode> {
    node.entries().iter().find(|entry| entry.key == name).map(|entry| &entry.value)
}

/// The opening and closing text for a nested value. Settings use map syntax; other fields use struct syntax.
fn nesting_brackets(path: &[&str]) -> (String, String) {
    let mut opening = String::new();
    let mut closing = String::new();
    for name in path {
        if name.contains('.') {
            opening.push_str(&format!("{{\"{name}\": "));
            closing.insert(0, '}');
        } else {
            opening.push_str(&format!("({name}: "));
            closing.insert(0, ')');
        }
    }
    (opening, closing)
}

/// Inserts `entry` before the closing bracket of `span`, indented one level deeper than the bracket's line.
fn insert_before_closing(text: &str, span: Span, entry: &str) -> Option<String> {
    let closing = span.end.checked_sub(1)?;
    let (before, after) = (text.get(..closing)?, text.get(closing..)?);
    let line = before.rsplit('\n').next()?;
    let indent = &line[..line.len() - line.trim_start().len()];
    let comma = if needs_comma(before) { "," } else { "" };
    // If the last line ends with a comment, an appended comma would become part of that comment.
    let before = if has_comment(before.trim_end().rsplit('\n').next()?) {
        before
    } else {
        before.trim_end()
    };
    Some(format!("{before}{comma}\n{indent}    {entry},\n{indent}{after}"))
}

fn replace_span(text: &str, span: Span, replacement: &str) -> Option<String> {
    Some(format!("{}{replacement}{}", text.get(..span.start)?, text.get(span.end..)?))
}

/// Parses a scenario without checking its names.
pub(super) fn parse_scenario(text: &str) -> Option<Scenario> {
    let mut files = SourceFiles::new();
    let id = files.add("scenario", text);
    let file = files.get(id)?.clone();
    let root = ron::parse_ron_file(&file, id, &mut Diagnostics::new())?;
    deserializer::deserialize_node(&root, "scenario", &mut DeserializeContext::new(&file, id))
}

/// Whether the text parses as RON.
pub fn is_valid_ron(text: &str) -> bool {
    parse_tree(text).is_some()
}

pub(super) fn parse_tree(text: &str) -> Option<SyntaxNode> {
    let mut files = SourceFiles::new();
    let id = files.add("scenario", text);
    let file = files.get(id)?.clone();
    let mut diagnostics = Diagnostics::new();
    ron::parse_ron_file(&file, id, &mut diagnostics).filter(|_| !diagnostics.has_errors())
}

/// Rewrites manifest paths for a scenario that moves from `old` to `new`, which must lie inside the current folder.
/// Returns `None` if the text is not a scenario.
pub fn rebase_paths(text: &str, old: &str, new: &str) -> Option<String> {
    let new = normalize_path(new);
    let depth = new.split('/').filter(|part| !part.is_empty() && *part != ".").count();
    let up = if is_absolute(&new) { String::new() } else { "../".repeat(depth.saturating_sub(1)) };
    map_paths(text, old, &|name| {
        if is_absolute(name) { name.to_owned() } else { format!("{up}{name}") }
    })
}

/// Replaces each manifest path of the scenario in the file `old`. `reference` gets the path as resolved against `old`.
/// Returns `None` if the text is not a scenario.
pub fn map_paths(text: &str, old: &str, reference: &dyn Fn(&str) -> String) -> Option<String> {
    let root = parse_tree(text)?;
    let mut paths = Vec::new();
    collect_manifest_paths(&root, false, &mut paths);
    paths.stable_sort_by_key(|(span, _)| std::cmp::Reverse(span.start));
    paths.into_iter().try_fold(text.to_owned(), |text, (span, path)| {
        let name = reference(&resolve_relative_path(old, &path));
        replace_span(&text, span, &format!("{name:?}"))
    })
}

/// Collects the paths in the `apply` and `programs` lists, in `apply` steps and in `cluster.from`.
fn collect_manifest_paths(node: &SyntaxNode, is_path: bool, paths: &mut Vec<(Span, String)>) {
    match &node.value {
        Value::Str(text) if is_path => paths.push((node.span, text.clone())),
        Value::Seq(nodes) => {
            nodes.iter().for_each(|node| collect_manifest_paths(node, is_path, paths))
        }
        Value::Tuple(name, nodes) => {
            let has_paths = match name.as_ref().map(|name| name.text.as_str()) {
                Some("apply") => true,
                Some("many") => is_path,
                // Inline text, or an unrelated value.
                Some(_) => false,
                None => is_path,
            };
            let nodes = nodes.iter().enumerate();
            // Only the first argument of `many(…)` is a path.
            let only_first = name.as_ref().is_some_and(|name| name.text == "many");
            nodes
                .filter(|(index, _)| !only_first || *index == 0)
                .for_each(|(_, node)| collect_manifest_paths(node, has_paths, paths));
        }
        Value::Fields(name, fields) => {
            let applies = name.as_ref().is_some_and(|name| name.text == "apply");
            for field in fields {
                let is_list = field.key == "apply" || field.key == "programs";
                let has_paths = is_list || applies || is_path && field.key == "manifest";
                collect_manifest_paths(&field.value, has_paths, paths);
                let dump = field.value.entry("from").filter(|_| field.key == "cluster");
                dump.iter().for_each(|entry| collect_manifest_paths(&entry.value, true, paths));
            }
        }
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Float(_)
        | Value::Str(_)
        | Value::Map(_)
        | Value::Word(_) => {}
    }
}

/// Whether the last token, ignoring comments, is a value.
fn needs_comma(before: &str) -> bool {
    let last = before.lines().rev().map(without_comment).find(|line| !line.is_empty());
    last.is_some_and(|line| !line.ends_with([',', '[', '(', '{']))
}

/// Whether the text contains a comment outside of quotes.
pub fn has_comment(text: &str) -> bool {
    let outside: String = text.split('"').step_by(2).collect();
    outside.contains("//") || outside.contains("/*")
}

/// Strips a trailing comment, ignoring `//` inside quotes.
fn without_comment(line: &str) -> &str {
    let mut quoted = false;
    let mut chars = line.char_indices().peekable();
    while let Some((index, ch)) = chars.next() {
        match ch {
            '\\' if quoted => {
                chars.next();
            }
            '"' => quoted = !quoted,
            '/' if !quoted && chars.peek().is_some_and(|(_, next)| *next == '/') => {
                return line[..index].trim();
            }
            _ => {}
        }
    }
    line.trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_appended_entry(text: &str, expect: &str) {
        let edited = append_list_entry(text, "steps", "x()").expect("a scenario");
        let flat: String = edited.split_whitespace().collect();
        assert_eq!(flat, expect, "{edited}");
    }

    #[test]
    fn entry_is_appended_and_missing_list_is_created() {
        assert_appended_entry("(title: \"a\", steps: [])", "(title:\"a\",steps:[x(),])");
        assert_appended_entry("(title: \"a\", steps: [y()])", "(title:\"a\",steps:[y(),x(),])");
        assert_appended_entry("(steps: [y(),], title: \"a\")", "(steps:[y(),x(),],title:\"a\")");
        assert_appended_entry("(title: \"a\")", "(title:\"a\",steps:[x(),],)");
        assert_appended_entry(
            "(title: \"a\", // steps: [\n)",
            "(title:\"a\",//steps:[steps:[x(),],)",
        );
        assert_appended_entry("(title: \"http://a\")", "(title:\"http://a\",steps:[x(),],)");
    }

    #[test]
    fn crlf_does_not_shift_edits() {
        let text = "// not\r\n(\r\n  a: None,\r\n  b: None,\r\n)\r\n";
        let first = with_field(text, &["a"], "48.5").expect("a text");
        assert_eq!(first, "// not\r\n(\r\n  a: 48.5,\r\n  b: None,\r\n)\r\n");
        let both = with_field(&first, &["b"], "\"x\"").expect("a text");
        assert!(is_valid_ron(&both) && both.contains("b: \"x\""), "{both}");
    }

    #[test]
    fn field_is_replaced_or_created() {
        let set = |text: &str, path: &[&str], value: &str| {
            let edited = with_field(text, path, value).expect("a scenario");
            edited.split_whitespace().collect::<String>()
        };
        assert_eq!(set("(title: \"a\", seed: 3)", &["seed"], "7"), "(title:\"a\",seed:7)");
        assert_eq!(set("(title: \"a\")", &["seed"], "7"), "(title:\"a\",seed:7,)");
        let path = ["cluster", "settings", "a.b"];
        assert_eq!(
            set("(cluster: (nodes: []))", &path, "\"1\""),
            "(cluster:(nodes:[],settings:{\"a.b\":\"1\"},))"
        );
        let from = set("(cluster: ())", &["cluster", "from"], "\"a\"");
        assert_eq!(from, "(cluster:(from:\"a\"))");
        assert_eq!(
            set("(cluster: (settings: {\"a.b\": \"0\"}))", &path, "\"1\""),
            "(cluster:(settings:{\"a.b\":\"1\"}))"
        );
        assert_eq!(
            set("(cluster: (settings: {\"c.d\": \"0\"}))", &path, "\"1\""),
            "(cluster:(settings:{\"c.d\":\"0\",\"a.b\":\"1\",}))"
        );
        assert_eq!(
            set("(title: \"a\")", &path, "1"),
            "(title:\"a\",cluster:(settings:{\"a.b\":1}),)"
        );
    }

    #[test]
    fn with_setting_and_with_nodes_update_existing_entries_in_place() {
        let flat =
            |text: Option<String>| text.expect("a scenario").split_whitespace().collect::<String>();
        let flag = "kube-controller-manager.node-monitor-grace-period";
        let short = "(cluster:(settings:{\"node-monitor-grace-period\":\"9s\"}))";
        assert_eq!(flat(with_setting(short, flag, "8s")), short.replace('9', "8"));
        let full = format!("(cluster:(settings:{{\"{flag}\":\"8s\",}}))");
        let empty = "(cluster:(settings:{}))";
        assert_eq!(flat(with_setting(empty, "node-monitor-grace-period", "8s")), full);
        assert_eq!(with_setting(empty, "nonsense", "8s"), None);
        let many = "(cluster:(nodes:[(name:\"big\",cpu:\"8\"),(name:\"b\",count:2)]))";
        let five = "(cluster:(nodes:[(name:\"n\",cpu:\"8\",count:5,)]))";
        assert_eq!(flat(with_nodes(many, 5)), five);
        let none = "(title:\"a\",cluster:(nodes:[(name:\"n\",count:5,)]),)";
        assert_eq!(flat(with_nodes("(title: \"a\")", 5)), none);
    }

    #[test]
    fn moving_a_scenario_rebases_its_manifest_paths() {
        let text = "(title: \"m/a.yaml\", apply: [\"m/a.yaml\", inline(\"x\")], \
                    steps: [(at: \"1s\", do: apply(\"b.yaml\")), (at: \"2s\", do: delete(\"pod/a\"))])";
        let rebased = rebase_paths(text, "scenarios/x.ron", "mine.ron").expect("a scenario");
        assert!(rebased.contains("[\"scenarios/m/a.yaml\", inline(\"x\")]"), "{rebased}");
        assert!(
            rebased.contains("apply(\"scenarios/b.yaml\")") && rebased.contains("\"pod/a\""),
            "{rebased}"
        );
        assert!(rebased.contains("title: \"m/a.yaml\""), "{rebased}");
        let deep = rebase_paths(text, "scenarios/x.ron", "a/b/mine.ron").expect("a scenario");
        assert!(deep.contains("\"../../scenarios/m/a.yaml\""), "{deep}");
    }

    #[test]
    fn editing_an_invalid_scenario_returns_none() {
        assert_eq!(append_list_entry("[1, 2]", "steps", "x()"), None);
        assert_eq!(append_list_entry("(title: ", "steps", "x()"), None);
    }
}
