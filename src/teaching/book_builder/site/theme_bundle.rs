//! Links the ES modules of `book/theme/workbench` into plain scripts, because modules do not load from `file://`.
//!
//! Only one-line named imports, `export function` and `export const` are understood. ESLint forbids the rest.
//! File names must be unique across the sub-folders.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::Path;

use crate::ui_texts::Lang;

use super::dashboard_page::select_language;

/// A module that a page loads. It becomes a script of the same name.
struct EntryPoint {
    name: &'static str,
    /// If there are any, one of these scripts has run before this one. The modules that they all have are left out.
    after: &'static [&'static str],
}

/// Each page with a workbench has one of these scripts.
const WORKBENCH_PAGES: &[&str] = &["inline.js", "chapter.js", "task.js"];

const ENTRY_POINTS: [EntryPoint; 9] = [
    EntryPoint { name: "site.js", after: &[] },
    EntryPoint { name: "inline.js", after: &[] },
    EntryPoint { name: "recordings.js", after: &[] },
    EntryPoint { name: "chapter.js", after: &[] },
    EntryPoint { name: "task.js", after: &[] },
    EntryPoint { name: "live.js", after: WORKBENCH_PAGES },
    EntryPoint { name: "my-work.js", after: WORKBENCH_PAGES },
    EntryPoint { name: "chapter-later.js", after: &["chapter.js"] },
    EntryPoint { name: "migration.js", after: &[] },
];

/// The script that `task.js` loads instead of `live.js`. It omits the modules of the panel that `task.js` already
/// has, because a task page loads both at once, and both count towards its size limit.
const TASK_LIVE_SCRIPT: &str = "task-live.js";

/// These scripts provide the storage for which the others wait.
const STORAGE_SCRIPTS: [&str; 2] = ["shared-storage.js", "storage-frame.js"];

/// Makes a script wait until the page's storage is ready.
pub(super) fn after_storage(script: &str) -> String {
    format!("Prova.run(()=>{{{script}}})")
}

/// Writes one script for each entry point of the theme in `from`.
pub(super) fn write_scripts(from: &Path, to: &Path, lang: Lang) -> io::Result<()> {
    let folder = from.join("workbench");
    // A book with a custom theme may have no workbench folder. There is nothing to bundle in that case.
    if !folder.is_dir() {
        return Ok(());
    }
    let read = |file: &Path| {
        std::fs::read_to_string(file)
            .map_err(|error| io::Error::other(format!("{}: {error}", file.display())))
    };
    for (name, script) in link_entry_points(&folder, &read, lang)? {
        std::fs::write(to.join(name), after_storage(&script))?;
    }
    for name in STORAGE_SCRIPTS {
        std::fs::write(to.join(name), link(&folder.join(name), &[], &read, lang)?)?;
    }
    std::fs::write(to.join("storage.html"), read(&from.join("storage.html"))?)
}

type ReadModule<'r> = &'r dyn Fn(&Path) -> io::Result<String>;

/// The scripts that the pages load, by file name.
fn link_entry_points(
    folder: &Path,
    read: ReadModule<'_>,
    lang: Lang,
) -> io::Result<BTreeMap<&'static str, String>> {
    let mut scripts = BTreeMap::new();
    for EntryPoint { name, after } in ENTRY_POINTS {
        let mut script = link(&folder.join(name), after, read, lang)?;
        if name == "task.js" {
            script = script.replace("\"live.js\"", &format!("\"{TASK_LIVE_SCRIPT}\""));
            scripts.insert(TASK_LIVE_SCRIPT, link(&folder.join("live.js"), &[name], read, lang)?);
        }
        scripts.insert(name, script);
    }
    Ok(scripts)
}

/// The script of a module and of all that it imports, without the modules that all scripts of `after` have.
pub(super) fn link(
    entry: &Path,
    after: &[&str],
    read: ReadModule<'_>,
    lang: Lang,
) -> io::Result<String> {
    let mut loaded: Option<BTreeSet<String>> = None;
    for earlier in after {
        let mut modules = BTreeSet::new();
        append_module(&entry.with_file_name(earlier), read, &mut modules, &mut String::new())?;
        if let Some(loaded) = &loaded {
            modules.retain(|name| loaded.contains(name));
        }
        loaded = Some(modules);
    }

    // Wrap the script in a block, so that `$`, the module table, does not become a global variable.
    let mut script =
        String::from("\"use strict\";{const $=(globalThis.Prova??={}).modules??={};\n");
    append_module(entry, read, &mut loaded.unwrap_or_default(), &mut script)?;
    script.push_str("}\n");
    Ok(select_language(&script, lang))
}

/// Appends a module to the script, after the modules that it imports. A module that is bundled into two
/// scripts still runs only once. Returns the module's key, which is its file name without the folder.
fn append_module(
    file: &Path,
    read: ReadModule<'_>,
    seen: &mut BTreeSet<String>,
    script: &mut String,
) -> io::Result<String> {
    let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let source = read(file)?;
    if !seen.insert(name.clone()) {
        return Ok(name);
    }
    let (mut body, mut exports) = (String::new(), Vec::new());
    for line in source.lines().map(str::trim).filter(|line| is_code(line)) {
        if let Some((names, module)) = parse_import(line) {
            let key = append_module(&file.with_file_name(module), read, seen, script)?;
            body.extend(["const", &compact_line(names), "=", &table_entry(&key), ";\n"]);
        } else if let Some(item) = line.strip_prefix("export ") {
            exports.extend(item.trim_start_matches("async ").split([' ', '(']).nth(1));
            body.extend([&compact_line(item), "\n"]);
        } else {
            body.extend([&compact_line(line), "\n"]);
        }
    }
    let (body, exports) = (join_statements(&body), exports.join(","));
    script.extend([&table_entry(&name), "??=(()=>{\n", &body]);
    script.extend(["return{", &exports, "};})();\n"]);
    Ok(name)
}

/// The expression for a module in the module table. Every import repeats it, so it is as short as the name allows.
fn table_entry(file_name: &str) -> String {
    match file_name.strip_suffix(".js") {
        Some(stem) if stem.chars().all(|ch| ch.is_ascii_lowercase()) => format!("$.{stem}"),
        Some(_) | None => format!("$[\"{file_name}\"]"),
    }
}

/// Removes a script's comment lines, its indentation and the spaces around its operators.
pub(super) fn compact_script(source: &str) -> String {
    let lines = source.lines().map(str::trim).filter(|line| is_code(line));
    join_statements(&lines.map(|line| compact_line(line) + "\n").collect::<String>())
}

/// Removes the line break after each semicolon, comma and opening brace, unless it may end a comment.
fn join_statements(script: &str) -> String {
    let mut out = String::with_capacity(script.len());
    for line in script.lines() {
        // `select_language` would read two adjacent braces as the start of a translation.
        if out.ends_with('{') && line.starts_with('{') {
            out.push('\n');
        }
        out.push_str(line);
        if !line.ends_with([';', ',', '{']) || line.contains("//") {
            out.push('\n');
        }
    }
    out
}

/// Removes the spaces around the operators and brackets in a line. It stops where a regular expression, a template or
/// an escaped quote may begin, so that only double quotes delimit the strings that it reads.
fn compact_line(line: &str) -> String {
    const OPERATORS: [char; 15] =
        ['=', ',', '&', '|', '?', ':', ';', '<', '>', '(', ')', '{', '}', '[', '!'];
    let (mut out, mut is_in_string) = (String::new(), false);
    for (index, ch) in line.char_indices() {
        if ch == '\\' || !is_in_string && ['`', '/', '\''].contains(&ch) {
            return out + &line[index..];
        }
        is_in_string ^= ch == '"';
        let is_optional =
            ch == ' ' && (out.ends_with(OPERATORS) || line[index + 1..].starts_with(OPERATORS));
        out.extend((is_in_string || !is_optional).then_some(ch));
    }
    out
}

/// Removes a style sheet's comments, and the spaces around its punctuation. Strings stay as they are.
pub(super) fn compact_css(source: &str) -> String {
    let (mut out, mut rest) = (String::new(), source);
    while let Some(first) = rest.chars().next() {
        let (head, tail) = rest.split_at(first.len_utf8());
        rest = tail;
        match first {
            '/' if tail.starts_with('*') => rest = tail.split_once("*/").unwrap_or_default().1,
            '"' | '\'' => {
                let (text, after) = tail.split_once(first).unwrap_or((tail, ""));
                out.extend([head, text, head]);
                rest = after;
            }
            ' ' | '\n' if out.ends_with([' ', '{', '}', ';', ':', ',', '>']) => {}
            '{' | '}' => {
                out.truncate(out.trim_end_matches([' ', ';']).len());
                out.push(first);
            }
            _ => out.push(first),
        }
    }
    out
}

fn is_code(line: &str) -> bool {
    let is_doc_comment = line.starts_with("/**") && !line.contains("*/ ") || line.starts_with('*');
    !(line.is_empty() || line.starts_with("//") || is_doc_comment)
}

/// Splits `import { a } from "./b.js";` into `{ a }` and `./b.js`.
fn parse_import(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("import ")?.strip_suffix("\";")?.split_once(" from \"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_script_leaves_out_only_the_modules_that_every_earlier_one_has() {
        let read = |file: &Path| {
            let both = "import {} from \"./common.js\";\nimport {} from \"./rare.js\";";
            Ok(match &*file.file_name().unwrap().to_string_lossy() {
                "one.js" | "later.js" => both.to_owned(),
                "two.js" => "import {} from \"./common.js\";".to_owned(),
                _ => String::new(),
            })
        };
        let defined = |after: &[&str]| {
            let script = link(Path::new("later.js"), after, &read, Lang::En).unwrap();
            ["common", "rare", "later"].map(|name| script.contains(&format!("$.{name}??=")))
        };
        assert_eq!(defined(&[]), [true, true, true]);
        assert_eq!(defined(&["one.js"]), [false, false, true]);
        assert_eq!(defined(&["one.js", "two.js"]), [false, true, true]);
        assert_eq!(defined(&["two.js", "one.js"]), [false, true, true]);
    }

    #[test]
    fn a_task_page_loads_each_module_of_the_live_workbench_once() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../book/theme/workbench");
        let scripts =
            link_entry_points(&folder, &|file| std::fs::read_to_string(file), Lang::En).unwrap();
        assert!(scripts["task.js"].contains(r#"load("task-live.js")"#));
        assert!(scripts["chapter.js"].contains(r#"load("live.js")"#));

        let loaded = [&*scripts["task.js"], &scripts["task-live.js"]].concat();
        for module in ["dom", "drafts", "reset", "editor", "live"] {
            assert_eq!(loaded.matches(&format!("$.{module}??=")).count(), 1, "{module}");
        }
    }

    #[test]
    fn a_trailing_comment_keeps_its_line_break() {
        assert_eq!(compact_script("a();\nb(); // c;\nd();\n"), "a();b();// c;\nd();");
    }

    #[test]
    fn a_line_break_that_may_end_a_statement_stays() {
        assert_eq!(compact_script("a = {\nb,\nc,\n}\nd();\n"), "a={b,c,}\nd();");
    }

    #[test]
    fn nested_blocks_do_not_become_a_translation_marker() {
        assert_eq!(compact_script("{\n{\na();\n}\n}\n"), "{\n{a();}\n}\n");
    }

    #[test]
    fn a_module_name_is_quoted_unless_it_is_an_identifier() {
        assert_eq!(table_entry("dom.js"), "$.dom");
        assert_eq!(table_entry("raft-view.js"), r#"$["raft-view.js"]"#);
    }

    #[test]
    fn compacting_a_line_keeps_strings_and_patterns() {
        assert_eq!(
            compact_line(r#"const a = b ? "c, d" : e - -f;"#),
            r#"const a=b?"c, d":e - -f;"#
        );
        assert_eq!(compact_line("a = /b, c/;"), "a=/b, c/;");
        assert_eq!(compact_line(r#"a("b/c", "\", d");"#), r#"a("b/c","\", d");"#);
    }
}
