//! Checks the package metadata and build profiles in the Cargo manifests.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;

use toml::{Table, Value};

const LICENCES: [&str; 2] = ["LICENSE-APACHE", "LICENSE-MIT"];

fn root() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
}

fn read(file: &Path) -> String {
    std::fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

fn read_manifest(folder: &Path) -> Table {
    read(&folder.join("Cargo.toml")).parse().unwrap()
}

/// The folder and the `[package]` table of every package that can be published.
fn publishable_packages() -> Vec<(PathBuf, Value)> {
    let workspace = &read_manifest(&root())["workspace"];
    let members = workspace["members"].as_array().unwrap().iter();
    // Cargo treats a path dependency as a workspace member even if it is not listed as one.
    let dependencies = workspace["dependencies"].as_table().unwrap().values();
    let paths = members.chain(dependencies.filter_map(|dependency| dependency.get("path")));
    let expand = |path: &Value| match path.as_str().unwrap().strip_suffix("/*") {
        Some(group) => {
            let entries = std::fs::read_dir(root().join(group)).unwrap();
            entries.map(|entry| entry.unwrap().path()).collect()
        }
        None => vec![root().join(path.as_str().unwrap())],
    };
    let mut folders: Vec<PathBuf> = paths.flat_map(expand).collect();
    folders.push(root());
    folders.sort();
    folders.dedup();
    let all =
        folders.into_iter().map(|path| (path.clone(), read_manifest(&path)["package"].clone()));
    let found: Vec<_> =
        all.filter(|(_, package)| package.get("publish") != Some(&false.into())).collect();
    assert!(found.len() > 1, "the workspace has lost its members");
    found
}

/// The Rust files of a package, without those of the packages inside it.
fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let files = paths.flat_map(|path| match (path.is_dir(), path.join("Cargo.toml").exists()) {
        (true, true) => Vec::new(),
        (true, false) => rust_files(&path),
        (false, _) => vec![path],
    });
    files.filter(|file| file.extension().is_some_and(|extension| extension == "rs")).collect()
}

/// Resolves a Cargo profile with its inherited settings and package overrides.
fn resolve_profile(profiles: &Value, name: &str) -> Table {
    fn merge(base: &mut Table, overrides: &Table) {
        for (key, value) in overrides {
            match (base.get_mut(key), value) {
                (Some(Value::Table(inner)), Value::Table(overrides)) => merge(inner, overrides),
                _ => drop(base.insert(key.clone(), value.clone())),
            }
        }
    }
    let overrides = profiles[name].as_table().unwrap();
    let parent = overrides.get("inherits").and_then(Value::as_str);
    let mut all = parent.map_or_else(Table::new, |parent| resolve_profile(profiles, parent));
    merge(&mut all, overrides);
    all
}

#[test]
fn every_publishable_package_has_the_licences_and_its_metadata() {
    for (folder, package) in publishable_packages() {
        let name = &package["name"];
        for licence in LICENCES {
            let copy = folder.join(licence);
            let remedy = format!("cp LICENSE-* {}", folder.display());
            // A checkout on Windows turns a link into a file that holds the link's target.
            assert!(copy.is_file() && !copy.is_symlink(), "{name} lacks {licence}: {remedy}");
            assert!(read(&copy) == read(&root().join(licence)), "{licence} differs: {remedy}");
        }
        for key in ["version", "edition", "rust-version", "license"] {
            let is_inherited = package.get(key).and_then(|value| value.get("workspace")).is_some();
            assert!(is_inherited, "{name} lacks `{key}.workspace = true`");
        }
        assert!(package.get("description").is_some(), "{name} lacks a description");
    }
}

#[test]
fn embedded_files_are_included_in_their_published_package() {
    let mut count = 0;
    for (folder, package) in publishable_packages() {
        let sources = if folder == root() { folder.join("src") } else { folder.clone() };
        let folder = folder.canonicalize().unwrap();
        for file in rust_files(&sources) {
            let text = read(&file);
            let macros = ["include_str!(", "include_bytes!(", "include_dir!("];
            let calls = macros.iter().flat_map(|name| text.split(name).skip(1));
            for name in
                calls.filter_map(|call| call.trim_start().strip_prefix('"')?.split('"').next())
            {
                let embedded = match name.strip_prefix("$CARGO_MANIFEST_DIR") {
                    Some(rest) => folder.join(rest.trim_start_matches('/')),
                    None => file.with_file_name(name),
                };
                let embedded = embedded.canonicalize().unwrap();
                let owner = embedded.ancestors().find(|path| path.join("Cargo.toml").exists());
                assert_eq!(owner, Some(folder.as_path()), "{} embeds {name}", file.display());
                let listed = |path: &Value| {
                    embedded
                        .starts_with(folder.join(path.as_str().unwrap().trim_start_matches('/')))
                };
                let include = package.get("include").and_then(Value::as_array);
                assert!(
                    include.is_none_or(|patterns| patterns.iter().any(listed)),
                    "`include` lacks {name}"
                );
                count += 1;
            }
        }
    }
    assert!(count > 0, "no embedded file was found");
}

/// When the program is installed from a registry, Cargo treats the other Prova packages as ordinary
/// dependencies, so a `"*"` override would leave them unoptimised.
#[test]
fn release_profile_optimizes_every_package() {
    let release = resolve_profile(&read_manifest(&root())["profile"], "release");
    for (_, package) in publishable_packages() {
        let name = package["name"].as_str().unwrap();
        let level =
            [name, "*"].iter().find_map(|key| release["package"].get(key)?.get("opt-level"));
        assert_ne!(
            level.unwrap_or(&release["opt-level"]),
            &Value::from(0),
            "`opt-level` of {name}"
        );
    }
}

#[test]
fn dev_profile_checks_overflows_and_every_debug_assertion() {
    let dev = resolve_profile(&read_manifest(&root())["profile"], "dev");
    assert_eq!(dev["overflow-checks"], Value::from(true));
    for (folder, package) in publishable_packages().iter().filter(|(folder, _)| *folder != root()) {
        let name = package["name"].as_str().unwrap();
        let asserts =
            |text: String| text.contains("debug_assert!") || text.contains("debug_assert_");
        let setting = dev["package"].get(name).and_then(|table| table.get("debug-assertions"));
        assert_eq!(
            setting.and_then(Value::as_bool).unwrap_or(false),
            rust_files(folder).iter().map(|file| read(file)).any(asserts),
            "`{name}.debug-assertions` in [profile.dev.package] must say whether the package has any"
        );
    }
}

#[test]
fn archives_and_benchmarks_fully_optimize_every_package() {
    let expected: Table = "opt-level = 3\ncodegen-units = 1\nlto = 'fat'\ndebug = false\n\
        debug-assertions = false\noverflow-checks = false\nincremental = false"
        .parse()
        .unwrap();
    for name in ["dist", "bench"] {
        let profile = resolve_profile(&read_manifest(&root())["profile"], name);
        for (key, value) in &expected {
            assert_eq!(profile.get(key), Some(value), "`{key}` of {name}");
            for (package, overrides) in profile["package"].as_table().unwrap() {
                let remedy = format!("set `{package}.{key} = {value}` in [profile.dist.package]");
                assert!(
                    overrides.get(key).is_none_or(|actual| actual == value),
                    "{name}: {remedy}"
                );
            }
        }
    }
}

/// The features of every package that a build compiles, from `cargo tree`.
fn enabled_features(arguments: &[&str]) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]"])
        .args(arguments)
        .current_dir(root())
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let tree = String::from_utf8(output.stdout).unwrap();
    tree.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

/// The builds must enable the same features, because Cargo reuses a compiled package only if the features of
/// the package and of all its dependencies are unchanged.
#[test]
#[cfg_attr(not(target_os = "linux"), ignore = "the list of packages is that of Linux")]
fn cargo_run_and_cargo_test_share_all_packages_that_lack_the_book_feature() {
    // `cargo run` takes its features from all default members, but compiles only what the program needs.
    let needed = enabled_features(&["--package", "prova", "--edges", "no-dev"]);
    let mut run = enabled_features(&["--edges", "no-dev"]);
    run.retain(|line| needed.iter().any(|other| other.split(' ').next() == line.split(' ').next()));
    let test = enabled_features(&["--all-features"]);
    let different: Vec<&str> =
        run.difference(&test).filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(
        different,
        ["prova", "prova-book-builder", "prova-cli"],
        "enable the features that only the tests need in the root Cargo.toml too"
    );
    let manifest = read_manifest(&root());
    assert!(manifest["profile"].get("test").is_none(), "the tests must use the profile `dev`");
}
