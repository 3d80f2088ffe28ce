//! Every verb, flag, exit code and JSON field of 0.1.0, from `0.1.0/commands.txt`.
//!
//! The output may contain more fields than are listed. The entries of `violations` are not listed, because
//! they appear only if the engine has a bug.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::folder::{CommandOutput, TestDir, split_args};
use crate::side_by_side;

const COMMANDS: &str = include_str!("0.1.0/commands.txt");
/// The Turkish name of each verb, flag and value, as `ENGLISH=TURKISH`.
const ALIASES: &str = include_str!("0.1.0/aliases.txt");

type Aliases = BTreeMap<&'static str, &'static str>;

/// Flattens JSON lines into (path, value) pairs.
fn flatten_json_fields(text: &str) -> Vec<(String, Value)> {
    fn collect_json_fields(path: String, value: &Value, found: &mut Vec<(String, Value)>) {
        for (key, inner) in value.as_object().into_iter().flatten() {
            collect_json_fields(format!("{path}.{key}"), inner, found);
        }
        for inner in value.as_array().into_iter().flatten() {
            collect_json_fields(format!("{path}[]"), inner, found);
        }
        found.push((path, value.clone()));
    }
    let mut found = Vec::new();
    for line in text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok()) {
        for record in line.as_array().map_or(std::slice::from_ref(&line), Vec::as_slice) {
            collect_json_fields(
                record["what"].as_str().unwrap_or_default().to_owned(),
                record,
                &mut found,
            );
        }
    }
    found
}

fn has_type(value: &Value, name: &str) -> bool {
    match name {
        "any" => true,
        "array" => value.is_array(),
        "bool" => value.is_boolean(),
        "number" => value.is_number(),
        "object" => value.is_object(),
        "string" => value.is_string(),
        _ => panic!("no such type: {name}"),
    }
}

fn missing_fields(text: &str, expected: &[&str]) -> Vec<String> {
    let found = flatten_json_fields(text);
    let is_there = |field: &str| {
        let (path, rest) = field.split_at(field.find([':', '=']).unwrap());
        let mut values = found.iter().filter(|(key, _)| key == path).map(|(_, value)| value);
        match rest.strip_prefix('=') {
            Some(json) => values.any(|value| *value == json.parse::<Value>().unwrap()),
            None => values.any(|value| has_type(value, &rest[1..])),
        }
    };
    let absent = expected.iter().filter(|field| !is_there(field));
    absent.map(|field| format!("no field {field}")).collect()
}

/// Executes one group of lines and returns the differences from 0.1.0.
fn compare_with_release(group: &str, folder: &TestDir, aliases: &Aliases) -> Vec<String> {
    let (mut command, mut output, mut all) = (String::new(), CommandOutput::default(), Vec::new());
    for line in group.lines().filter(|line| !line.starts_with('#')) {
        let mismatches = match split_args(line).as_slice() {
            [code, "prova", rest @ ..] => {
                let typed = rest.iter().map(|word| aliases.get(*word).copied().unwrap_or(word));
                let typed: Vec<&str> = typed.collect();
                (command, output) = (typed.join(" "), folder.run_with_stdin(&typed, ""));
                let differs = output.code.to_string() != *code;
                let message =
                    || format!("exit code {}, not {code}: {}", output.code, output.stderr);
                differs.then(message).into_iter().collect()
            }
            ["says", text @ ..] if output.contains(&text.join(" ")) => Vec::new(),
            ["says", text @ ..] => vec![format!("does not say {}", text.join(" "))],
            ["json", expected @ ..] => missing_fields(&output.stdout, expected),
            ["file", name, expected @ ..] => missing_fields(&folder.read_file(name), expected),
            ["replace", name, old, new] => {
                folder.replace(name, old, new);
                Vec::new()
            }
            ["write", name, text] => {
                folder.write(name, text);
                Vec::new()
            }
            _ => panic!("not understood: {line}"),
        };
        all.extend(mismatches.iter().map(|text| format!("prova {command}: {text}")));
    }
    all
}

fn assert_matches_release(name: &str, aliases: &Aliases) {
    let text = COMMANDS.replace("\r\n", "\n");
    let groups: Vec<(usize, &str)> = text.split("\n\n").enumerate().collect();
    let mismatches = side_by_side::parallel_map(&groups, |(number, group)| {
        compare_with_release(
            group,
            &TestDir::with_release_files(&format!("{name}-{number}")),
            aliases,
        )
    });
    assert!(mismatches.iter().all(Vec::is_empty), "\n{}", mismatches.concat().join("\n"));
}

#[test]
fn exit_codes_and_json_fields_are_backward_compatible() {
    assert_matches_release("english", &Aliases::new());
}

#[test]
fn turkish_aliases_keep_their_exit_codes_and_json_fields() {
    let pairs = ALIASES.split_whitespace().map(|pair| pair.split_once('=').unwrap());
    let aliases: Aliases = pairs.collect();
    for word in aliases.keys() {
        assert!(COMMANDS.split_whitespace().any(|used| used == *word), "{word} is never run");
    }
    assert_matches_release("turkish", &aliases);
}

#[test]
fn removed_retyped_or_changed_field_is_detected() {
    let text = r#"{"schema": "a/1", "runs": [{"seed": "7"}]}"#;
    assert!(
        missing_fields(text, &[".schema=\"a/1\"", ".runs[].seed:string", ".runs:array"]).is_empty()
    );
    assert_eq!(
        missing_fields(text, &[".schema=\"a/2\"", ".runs[].seed:number", ".gone:any"]).len(),
        3
    );
}
