//! Checks the source code against the architecture rules: layers, headers, banned APIs and file sizes.
//!
//! Each module's `mod.rs` declares its layer and its imports, and this test checks them against the code. The
//! test scans source text, so imports must be written as `use crate::module::…` (or inline as
//! `crate::module::…`), with one module per line.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Every module and its layer. A module may import lower layers only.
const LAYERS: &[(&str, u32)] = &[
    ("kernel", 0),
    ("raft", 0),
    ("shell", 0),
    ("texts", 0),
    ("api", 1),
    ("programs", 1),
    ("wire", 1),
    ("client", 2),
    ("syntax", 2),
    ("apiserver", 3),
    ("etcd", 3),
    ("scheduler", 3),
    ("controllers", 3),
    ("metrics", 3),
    ("kubelet", 3),
    ("runtime", 3),
    ("proxy", 3),
    ("traffic", 3),
    ("user_commands", 3),
    ("hosts", 3),
    ("autoscaler", 3),
    ("cluster", 4),
    ("scenario", 5),
    ("observe", 5),
    ("lab", 6),
    ("narration", 6),
    ("course", 6),
    ("cli", 7),
    ("ask", 7),
    ("dashboard", 7),
    ("figures", 7),
    ("book", 7),
    ("storm", 7),
];

/// Allowed imports within one layer: (importer, imported module).
const SAME_LAYER_IMPORTS: &[(&str, &str)] = &[
    ("shell", "kernel"),
    ("programs", "api"),
    ("wire", "api"),
    ("wire", "programs"),
    // Like upstream, the autoscaler calls the scheduler's code to find where pods would fit.
    ("autoscaler", "scheduler"),
    ("narration", "lab"),
    ("course", "lab"),
    ("course", "narration"),
    ("cli", "dashboard"),
    ("cli", "book"),
    ("cli", "storm"),
    ("cli", "figures"),
    ("cli", "ask"),
    ("book", "dashboard"),
    ("book", "figures"),
    ("figures", "dashboard"),
];

/// APIs that are banned below layer 5.
const BANNED_BELOW_5: &[&str] = &[
    "std::fs",
    "std::net",
    "std::env",
    "std::thread",
    "std::time",
    "std::process",
    "std::io",
    "thread_local!",
    "OsRng",
    "from_os_rng",
    "rand::rng",
];

/// Files that may disable a lint of `.clippy.toml`, with that lint.
const LINT_EXEMPTIONS: &[(&str, &str)] =
    &[("kernel/deterministic_hash_map.rs", "clippy::disallowed_types")];

/// Packages whose modules are one folder deeper. Every other package is a single module.
const PACKAGES: &[&str] = &["engine", "intake", "run"];

/// Packages outside the layer table, whose manifests declare their imports. The flag allows sockets, threads
/// and clocks.
const API_PACKAGES: &[(&str, bool)] =
    &[("protocol", false), ("kubectl", false), ("rest", false), ("http", true), ("web", false)];

const MAX_FILE_LINES: usize = 500;

struct SourceFile {
    module: String,
    path: String,
    text: String,
}

fn read_source_files() -> Vec<SourceFile> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    collect_rust_files(&root, &mut files);
    files.sort();
    files
        .into_iter()
        .map(|file| {
            let path = file.strip_prefix(&root).unwrap().to_string_lossy().replace('\\', "/");
            let contains_file = |(name, _): &&(&str, bool)| path.starts_with(&format!("{name}/"));
            if let Some((name, _)) = API_PACKAGES.iter().find(contains_file) {
                let text = std::fs::read_to_string(&file).unwrap();
                return SourceFile { module: format!("prova-{name}"), path, text };
            }
            let inner = path.split_once('/').filter(|(first, _)| PACKAGES.contains(first));
            let path = inner.map_or(path.clone(), |(_, rest)| rest.to_owned());
            let module = path.split('/').next().unwrap().trim_end_matches(".rs");
            // Two packages make up the module `texts`.
            let module = if module == "i18n" { "texts" } else { module }.to_owned();
            SourceFile { module, path, text: std::fs::read_to_string(&file).unwrap() }
        })
        .collect()
}

fn collect_rust_files(folder: &Path, files: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            collect_rust_files(&path, files);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            files.push(path);
        }
    }
}

/// Whether a module is one of the `API_PACKAGES`, and may use sockets, threads and clocks.
fn is_io_allowed(module: &str) -> Option<bool> {
    let name = module.strip_prefix("prova-")?;
    API_PACKAGES.iter().find(|(package, _)| *package == name).map(|(_, does_io)| *does_io)
}

fn layer_of(module: &str) -> Option<u32> {
    LAYERS.iter().find(|(name, _)| *name == module).map(|(_, layer)| *layer)
}

/// The lines of production code: without comments, and without the items behind `#[cfg(test)]`.
///
/// In formatted code, a test-only item either fits on one line or ends at a closing bracket with the same
/// indentation.
fn code_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut test_item: Option<usize> = None;
    let is_code = move |(_, line): &(usize, &str)| {
        let (code, indent) = (line.trim(), line.len() - line.trim_start().len());
        if code == "#[cfg(test)]" && test_item.is_none() {
            test_item = Some(indent);
        }
        let Some(test_indent) = test_item else { return !code.starts_with("//") };
        if indent == test_indent && !code.starts_with("//") && code.ends_with([';', '}', ',']) {
            test_item = None;
        }
        false
    };
    text.lines().enumerate().filter(is_code).map(|(number, line)| (number + 1, line.trim()))
}

#[test]
fn source_scanner_skips_only_cfg_test_items() {
    let text = "#[cfg(test)]\nmod tests;\nuse a;\n#[cfg(test)]\nmod t {\n    use b;\n}\nuse c;\n";
    assert_eq!(code_lines(text).collect::<Vec<_>>(), [(3, "use a;"), (8, "use c;")]);
}

/// The modules named by `crate::module` in a line.
fn referenced_modules(line: &str) -> impl Iterator<Item = &str> {
    line.split("crate::").skip(1).map(|rest| {
        let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(rest.len());
        &rest[..end]
    })
}

#[test]
fn modules_import_lower_layers_only() {
    let mut violations = Vec::new();
    for source in read_source_files() {
        let Some(source_layer) = layer_of(&source.module) else { continue };
        for (number, line) in code_lines(&source.text) {
            for module in referenced_modules(line) {
                let Some(layer) = layer_of(module) else { continue };
                let neighbour = SAME_LAYER_IMPORTS.contains(&(source.module.as_str(), module));
                if module != source.module && layer >= source_layer && !neighbour {
                    let SourceFile { path, module: from, .. } = &source;
                    violations.push(format!("src/{path}:{number}: {from} may not import {module}"));
                }
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn every_module_declares_its_layer_and_imports() {
    let mut violations = Vec::new();
    let sources = read_source_files();
    let mut used: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for source in &sources {
        let modules = used.entry(&source.module).or_default();
        for (_, line) in code_lines(&source.text) {
            modules.extend(referenced_modules(line).filter(|module| layer_of(module).is_some()));
        }
        modules.remove(source.module.as_str());
    }
    for (module, uses) in used {
        if ["lib", "main", "aliases", "unit-tests"].contains(&module)
            || is_io_allowed(module).is_some()
        {
            continue;
        }
        let Some(layer) = layer_of(module) else {
            violations.push(format!("src/{module}: not in the list of layers"));
            continue;
        };
        let roots = ["mod", "lib"].map(|name| format!("{module}/{name}.rs"));
        let header = sources.iter().find(|source| roots.contains(&source.path));
        let Some(header) = header else {
            violations.push(format!("src/{module}/mod.rs is missing"));
            continue;
        };
        let line = |name: &str| {
            let found = header.text.lines().find_map(|line| line.strip_prefix(name));
            found.map(|rest| rest.trim().to_owned())
        };
        if line("//! Layer:").as_deref() != Some(layer.to_string().as_str()) {
            violations.push(format!("src/{module}/mod.rs: `//! Layer: {layer}` is missing"));
        }
        let declared = line("//! Imports:").unwrap_or_default();
        let declared: BTreeSet<&str> = declared
            .split(',')
            .map(str::trim)
            .filter(|name| !name.is_empty() && *name != "nothing")
            .collect();
        if declared != uses {
            violations.push(format!(
                "src/{module}/mod.rs says Imports {declared:?}, the code has {uses:?}"
            ));
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

/// Returns the top-level `cli` modules that a file references through `crate::`, `crate::cli::` or `super::`.
fn cli_imports(path: &str, text: &str) -> Vec<String> {
    let depth = path.trim_end_matches("/mod.rs").split('/').count();
    let code: String = code_lines(text).map(|(_, line)| line).collect();
    let code = code.replace(&"super::".repeat(depth), "crate::").replace("crate::cli::", "crate::");
    let first_segment = |path: &str| {
        path.trim().chars().take_while(|ch| ch.is_alphanumeric() || *ch == '_').collect()
    };
    let paths = code.split("crate::").skip(1).flat_map(|rest| match rest.strip_prefix('{') {
        Some(group) => group.split(';').next().unwrap().split(',').collect(),
        None => vec![rest],
    });
    paths.map(first_segment).collect()
}

#[test]
fn cli_imports_are_found_in_groups_and_relative_paths() {
    let text = "use crate::cli::{\n    a::x,\n    b};\nuse super::c;\nsuper::super::d::f();\n";
    assert_eq!(cli_imports("output/console.rs", text), ["a", "b", "d"]);
    assert_eq!(cli_imports("output/mod.rs", "use super::c;"), ["c"]);
}

#[test]
fn cli_module_imports_follow_declared_dependency_order() {
    let header = include_str!("../src/ui/cli/lib.rs").lines();
    let cells = header.filter_map(|line| line.strip_prefix("//! |")?.split('|').next());
    let order: Vec<&str> = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)).collect();
    let mut violations = Vec::new();
    for SourceFile { path, text, .. } in read_source_files() {
        let Some(file) = path.strip_prefix("cli/").filter(|file| *file != "lib.rs") else {
            continue;
        };
        let module = file.split(['/', '.']).next().unwrap();
        let Some(index) = order.iter().position(|name| *name == module) else {
            panic!("the table in src/ui/cli/lib.rs does not list {module}");
        };
        for import in cli_imports(file, &text) {
            if order[..index].contains(&import.as_str()) {
                violations.push(format!("src/{path}: {module} may not import {import}"));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn every_folder_of_src_is_a_package() {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("src")).unwrap();
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.is_dir() && !path.join("Cargo.toml").is_file());
    assert!(paths.is_empty(), "no Cargo.toml in {paths:?}");
}

/// A change in `src/localization/ui_texts` recompiles only the front ends, whereas a change in `src/localization/simulation_texts` also recompiles
/// layers 5 and 6.
#[test]
fn i18n_crate_contains_no_frontend_only_messages() {
    let sources = read_source_files();
    let is_below = |source: &&SourceFile| matches!(layer_of(&source.module), Some(5 | 6));
    for file in sources.iter().filter_map(|source| source.path.strip_prefix("i18n/")) {
        let name = file.split(['/', '.']).next().unwrap();
        let is_mechanism =
            ["lib", "aliases", "argument", "escaping", "english_plurals", "word_wrap"]
                .contains(&name);
        let path = format!("texts::{name}");
        let is_used = sources.iter().filter(is_below).any(|source| source.text.contains(&path));
        assert!(
            is_mechanism || is_used,
            "src/localization/simulation_texts/{name} belongs in src/localization/ui_texts"
        );
    }
}

#[test]
fn every_file_has_a_module_doc_and_is_within_the_line_limit() {
    let mut violations = Vec::new();
    for SourceFile { module, path, text } in read_source_files() {
        if !text.starts_with("//!") {
            violations.push(format!("src/{path}: no header"));
        }
        let lines = text.lines().count();
        if lines > MAX_FILE_LINES {
            violations.push(format!("src/{path}: {lines} lines, at most {MAX_FILE_LINES}"));
        }
        for (number, line) in text.lines().enumerate() {
            let hides_imports = line.contains("use crate::{") && is_io_allowed(&module).is_none();
            if line.contains("FIXME") || line.contains("XXX") || hides_imports {
                violations.push(format!("src/{path}:{}: {}", number + 1, line.trim()));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn core_layers_do_not_use_io_threads_or_system_clock() {
    let mut violations = Vec::new();
    for source in read_source_files() {
        let is_pure =
            is_io_allowed(&source.module) == Some(false) && !source.path.contains("tests");
        if !is_pure && layer_of(&source.module).is_none_or(|layer| layer >= 5) {
            continue;
        }
        for (number, line) in code_lines(&source.text) {
            if let Some(ban) = BANNED_BELOW_5.iter().find(|ban| line.contains(**ban)) {
                violations.push(format!("src/{}:{number}: {ban}", source.path));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn only_exempt_files_disable_lints() {
    let mut violations = Vec::new();
    for source in read_source_files() {
        let is_front_end = layer_of(&source.module).is_some_and(|layer| layer >= 7)
            || source.module == "main"
            || is_io_allowed(&source.module) == Some(true);
        for ban in
            ["clippy::disallowed_types", "clippy::disallowed_methods", "clippy::print_stdout"]
        {
            let lifted = code_lines(&source.text).any(|(_, line)| line.contains(ban));
            let allowed = LINT_EXEMPTIONS.contains(&(source.path.as_str(), ban));
            if lifted && !is_front_end && !allowed {
                violations.push(format!("src/{}: lifts {ban}", source.path));
            }
        }
    }
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

/// The contents of the files in `src/containers/images/catalog`, by name.
fn read_catalog_files() -> BTreeMap<String, String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/containers/images/catalog");
    let entry = |path: PathBuf| {
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        (name, std::fs::read_to_string(path).unwrap())
    };
    std::fs::read_dir(folder).unwrap().map(|file| entry(file.unwrap().path())).collect()
}

#[test]
fn built_in_catalog_list_matches_the_directory() {
    let list = read_source_files()
        .into_iter()
        .find(|source| source.path == "programs/built_in_catalog_files.rs")
        .unwrap();
    let names =
        list.text.lines().filter_map(|line| line.trim().strip_prefix('"')?.strip_suffix('"'));
    let mut listed: Vec<String> = names.map(|name| format!("{name}.ron")).collect();
    listed.sort();
    assert_eq!(listed, read_catalog_files().into_keys().collect::<Vec<_>>());
}

/// Files that simulate an add-on as a component, and so recognize its image.
const ADD_ONS: &[&str] = &[
    "cluster/kubeadm/objects.rs",
    "controllers/prometheus_operator/stateful_set.rs",
    "runtime/watches_required_by_image.rs",
    "wire/gateway_routing_table.rs",
    "wire/ingress_routing_table.rs",
];

/// Image repository names that are also the names of Kubernetes components or of a shell.
const COMMON_WORDS: &[&str] = &["bash", "coredns", "etcd", "kubectl", "node", "pause"];

#[test]
fn engine_and_caveats_do_not_hardcode_third_party_images() {
    let entries = read_catalog_files();
    let lists =
        entries.values().filter_map(|text| text.split_once("repositories: [")?.1.split_once(']'));
    let names = lists.flat_map(|(list, _)| list.split('"').skip(1).step_by(2));
    let names: BTreeSet<&str> = names.filter(|name| !COMMON_WORDS.contains(name)).collect();
    assert!(names.contains("postgres") && names.contains("prom/prometheus"));
    let is_name = |ch: char| ch.is_ascii_alphanumeric() || "-_./".contains(ch);
    let is_image = |word: &&str| {
        let mut paths = word.match_indices('/').map(|(at, _)| &word[at + 1..]);
        names.contains(word) || paths.any(|rest| names.contains(rest))
    };
    let mut violations = Vec::new();
    for SourceFile { module, path, text } in read_source_files() {
        let is_engine = layer_of(&module).is_some_and(|layer| layer < 5)
            && !["api", "programs", "texts"].contains(&module.as_str());
        let is_exempt = path.contains("tests") || ADD_ONS.contains(&path.as_str());
        if is_exempt || !is_engine && !path.starts_with("scenario/caveats") {
            continue;
        }
        // Manifests in raw strings would end the test module early for `code_lines`.
        let text = text.split("#[cfg(test)]\nmod tests {").next().unwrap();
        for (number, line) in code_lines(text) {
            let mut words =
                line.split('"').skip(1).step_by(2).flat_map(|text| text.split(|c| !is_name(c)));
            violations
                .extend(words.find(is_image).map(|image| format!("src/{path}:{number}: {image}")));
        }
    }
    assert!(
        violations.is_empty(),
        "move these to src/containers/images:\n{}",
        violations.join("\n")
    );
}

#[test]
fn tests_spawn_the_binary_only_through_the_shared_command_helper() {
    let mut files = Vec::new();
    collect_rust_files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests"), &mut files);
    let direct = concat!("Command::new(env!(", "\"CARGO_BIN_EXE_prova\"))");
    files.retain(|file| std::fs::read_to_string(file).unwrap().contains(direct));
    assert!(files.is_empty(), "use `program::command()` of tests/common in {files:?}");
}

#[test]
fn engine_writes_every_event_reason_that_expectations_accept() {
    let mut code = String::new();
    for SourceFile { module, path, text } in read_source_files() {
        let is_engine = layer_of(&module).is_some_and(|layer| layer < 5)
            && !["api", "programs", "texts", "wire"].contains(&module.as_str());
        if is_engine && !path.contains("tests") {
            code.extend(code_lines(&text).map(|(_, line)| line));
        }
    }
    let is_written = |reason: &str| {
        let is_built =
            |prefix: &str| reason.starts_with(prefix) && code.contains(&format!("\"{prefix}{{"));
        code.contains(&format!("\"{reason}\"")) || is_built("OutOf") || is_built("FailedGet")
    };
    let list = include_str!("../src/scenarios/scenario/check/known_event_reasons.rs");
    let reasons: Vec<&str> = list.split('"').skip(1).step_by(2).collect();
    let missing: Vec<_> = reasons.iter().filter(|reason| !is_written(reason)).collect();
    assert!(reasons.len() > 100 && missing.is_empty(), "no component writes {missing:?}");
}
