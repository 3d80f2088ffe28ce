//! Looks up an image in the catalogue of built-in and custom entries.

use std::fmt;
use std::sync::{Arc, LazyLock, OnceLock};

use crate::api::Kind;
use crate::built_in_catalog_files::FILES;
use crate::catalog_entry::Program;
use crate::custom_resource_effects::CustomResourceRule;
use crate::kernel::FixedMap;
use crate::parse_catalog_entry::{self, CatalogEntry};
use crate::reference::{official_name, repository};
use crate::word_list::ContainsName as _;

/// The built-in entries, plus any added by a scenario or the command line.
///
/// A catalogue is immutable and cheap to clone.
#[derive(Clone, Default)]
pub struct Catalog {
    added: Option<Arc<AddedEntries>>,
}

#[derive(Default)]
struct AddedEntries {
    index: RepositoryIndex<Box<Program>>,
    custom_resources: Vec<CustomResourceRule>,
    texts: Vec<String>,
}

/// An index of programs by image repository.
#[derive(Default)]
struct RepositoryIndex<P> {
    exact: FixedMap<String, P>,
    patterns: Vec<(RepositoryPattern, P)>,
}

/// A built-in entry for one repository. It is parsed on first use, because parsing all entries would take a
/// third of the time of a short run.
#[derive(Default)]
struct BuiltInProgram {
    text: &'static str,
    repository: &'static str,
    parsed: OnceLock<Box<Program>>,
}

/// A repository name pattern with a `*` wildcard at the start, the end, or both.
enum RepositoryPattern {
    Prefix(String),
    Suffix(String),
    Contains(String),
}

static BUILT_IN: LazyLock<RepositoryIndex<BuiltInProgram>> = LazyLock::new(|| {
    let mut index = RepositoryIndex::default();
    for (_, text) in FILES {
        for repository in scan_repositories(text) {
            index.insert(repository, BuiltInProgram { text, repository, parsed: OnceLock::new() });
        }
    }
    index
});

static BUILT_IN_CUSTOM_RESOURCES: LazyLock<Vec<CustomResourceRule>> = LazyLock::new(|| {
    let files = FILES.iter().filter(|(_, text)| text.contains("custom_resources"));
    files.flat_map(|(_, text)| parse_built_in(text).custom_resources).collect()
});

static UNKNOWN: LazyLock<Program> = LazyLock::new(Program::default);

impl RepositoryPattern {
    fn parse(name: &str) -> Option<RepositoryPattern> {
        let text = name.trim_matches('*').to_owned();
        match (name.starts_with('*'), name.ends_with('*')) {
            (false, false) => None,
            (false, true) => Some(RepositoryPattern::Prefix(text)),
            (true, false) => Some(RepositoryPattern::Suffix(text)),
            (true, true) => Some(RepositoryPattern::Contains(text)),
        }
    }

    fn matches(&self, name: &str) -> bool {
        match self {
            RepositoryPattern::Prefix(text) => name.starts_with(text.as_str()),
            RepositoryPattern::Suffix(text) => name.ends_with(text.as_str()),
            RepositoryPattern::Contains(text) => {
                text.len() <= name.len() && name.contains(text.as_str())
            }
        }
    }
}

/// Extracts the repository names from a built-in file without parsing it. A test checks that the parser finds
/// the same names.
fn scan_repositories(text: &str) -> impl Iterator<Item = &str> {
    let list = text.split_once("repositories: [").and_then(|(_, rest)| rest.split_once(']'));
    list.map_or("", |(list, _)| list).split('"').skip(1).step_by(2)
}

fn mirrored_repository(image: &str) -> &str {
    let name = repository(image);
    if name.contains('/') { official_name(image).unwrap_or(name) } else { name }
}

fn parse_built_in(text: &str) -> Program {
    parse_catalog_entry::parse_program(text).expect("a test parses every built-in file")
}

/// Builds the `Program` for one of an entry's repositories by applying the overrides of its variants.
fn resolve_variants(base: &Program, variants: &[Program], repository: &str) -> Box<Program> {
    let mut program = Box::new(base.clone());
    let matching = variants.iter().filter(|variant| variant.repositories.has(repository));
    matching.for_each(|variant| program.join(variant));
    program
}

impl BuiltInProgram {
    fn program(&self) -> &Program {
        self.parsed.get_or_init(|| {
            let mut entry = parse_built_in(self.text);
            entry.repositories.clear();
            entry.custom_resources.clear();
            let variants = std::mem::take(&mut entry.variants);
            resolve_variants(&entry, &variants, self.repository)
        })
    }
}

impl<P> RepositoryIndex<P> {
    fn insert(&mut self, repository: &str, program: P) {
        match RepositoryPattern::parse(repository) {
            Some(pattern) => self.patterns.push((pattern, program)),
            None => drop(self.exact.insert(repository.to_owned(), program)),
        }
    }

    /// Exact names take precedence over patterns, and later entries over earlier ones.
    fn find(&self, name: &str) -> Option<&P> {
        self.exact.get(name).or_else(|| {
            let mut patterns = self.patterns.iter().rev();
            patterns.find(|(pattern, _)| pattern.matches(name)).map(|(_, program)| program)
        })
    }
}

impl Catalog {
    /// The catalogue without added entries.
    pub fn built_in() -> &'static Catalog {
        static DEFAULT: Catalog = Catalog { added: None };
        &DEFAULT
    }

    /// The built-in catalogue plus `entries`. An added entry fully replaces the built-in one for its
    /// repositories.
    pub fn with(entries: impl IntoIterator<Item = CatalogEntry>) -> Catalog {
        let mut added = AddedEntries::default();
        for CatalogEntry { mut program, text } in entries {
            added.custom_resources.append(&mut program.custom_resources);
            let variants = std::mem::take(&mut program.variants);
            for name in std::mem::take(&mut program.repositories) {
                added.index.insert(&name, resolve_variants(&program, &variants, &name));
            }
            added.texts.push(text);
        }
        Catalog { added: (!added.texts.is_empty()).then(|| Arc::new(added)) }
    }

    fn added_texts(&self) -> &[String] {
        self.added.as_ref().map_or(&[], |added| &added.texts)
    }

    /// Returns the catalogue entry for an image repository, or the default entry if the repository is not
    /// listed.
    pub(crate) fn program_for_repository(&self, repository: &str) -> &Program {
        let added = self.added.as_ref().and_then(|added| added.index.find(repository));
        let built_in = || BUILT_IN.find(repository).map(BuiltInProgram::program);
        added.map(Box::as_ref).or_else(built_in).unwrap_or_else(|| &UNKNOWN)
    }

    /// Whether an entry describes this repository.
    pub(crate) fn has_repository(&self, repository: &str) -> bool {
        BUILT_IN.find(repository).is_some()
            || self.added.as_ref().is_some_and(|added| added.index.find(repository).is_some())
    }

    /// Returns the rule for a custom kind. The last matching rule wins, so that entries added by the user
    /// override built-in entries.
    pub(crate) fn custom_resource_rule(&self, kind: Kind) -> Option<&CustomResourceRule> {
        let added = self.added.iter().flat_map(|added| &added.custom_resources);
        BUILT_IN_CUSTOM_RESOURCES.iter().chain(added).rfind(|rule| rule.matches(kind))
    }

    /// Returns the catalog entry that describes the program in an image.
    pub fn program(&self, image: &str) -> &Program {
        self.program_for_repository(repository(image))
    }

    /// Like `program`, but treats a mirror path such as `docker/library/NAME` as the official image.
    pub fn mirrored(&self, image: &str) -> &Program {
        self.program_for_repository(mirrored_repository(image))
    }

    /// Whether one entry describes both images, and gives them the same volumes.
    ///
    /// Simplified: the entries that a user adds are told apart only by their volumes.
    pub(crate) fn is_same_entry(&self, image: &str, other: &str) -> bool {
        let entry = |image: &str| BUILT_IN.find(mirrored_repository(image)).map(|found| found.text);
        entry(image) == entry(other) && self.image_volumes(image) == self.image_volumes(other)
    }

    /// The image's `VOLUME`s. The runtime mounts a new directory at each of them for the life of the container,
    /// unless the pod mounts a volume at exactly that path. It hides a volume that is mounted higher up.
    ///
    /// Source: containerd/containerd, `criService.volumeMounts`.
    pub fn image_volumes(&self, image: &str) -> Vec<String> {
        let version = crate::version_range::database_version(crate::reference::tag(image));
        let volumes = self.mirrored(image).volumes.iter();
        let declared = volumes.filter(|volume| volume.versions.contains(version));
        declared.map(|volume| volume.path.clone()).collect()
    }

    /// Yields the catalogue entry for the image, then the entry for the last component of its name. For
    /// example, `shop/nginx` is probably based on `nginx` and has the same configuration files.
    pub fn with_origin(&self, image: &str) -> impl Iterator<Item = &Program> {
        let last = image.rsplit('/').next().unwrap_or_default();
        let last = last.split([':', '@']).next().unwrap_or_default();
        [self.program(image), self.program_for_repository(last)].into_iter()
    }
}

impl PartialEq for Catalog {
    fn eq(&self, other: &Self) -> bool {
        self.added_texts() == other.added_texts()
    }
}

impl Eq for Catalog {}

impl fmt::Debug for Catalog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Catalog").field("added", &self.added_texts()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::OrderedSet;

    fn catalog_with_entries(texts: &[&str]) -> Catalog {
        Catalog::with(texts.iter().map(|text| CatalogEntry::parse(text).expect("an entry")))
    }

    #[test]
    fn built_in_entries_parse_and_have_unique_repositories() {
        let mut seen = OrderedSet::new();
        for (name, text) in FILES {
            let program = parse_catalog_entry::parse_program(text)
                .unwrap_or_else(|error| panic!("{name}: {error:?}"));
            assert!(text.contains("// Source: "), "{name} names no source");
            let scanned: Vec<&str> = scan_repositories(text).collect();
            assert_eq!(program.repositories, scanned, "{name} must begin with `repositories: [`");
            for repository in program.repositories {
                assert!(seen.insert(repository.clone()), "{repository} is in {name}, too");
            }
        }
    }

    #[test]
    fn added_entry_overrides_only_its_repositories() {
        let catalog = catalog_with_entries(&[r#"(repositories: ["nginx"], ports: [8080])"#]);
        assert_eq!(catalog.program("docker.io/library/nginx:1").ports, [8080]);
        assert!(catalog.program("nginx").pages.is_none());
        assert_eq!(catalog.program("httpd").ports, [80]);
        assert_eq!(Catalog::built_in().program("nginx").ports, [80]);
        assert_ne!(&catalog, Catalog::built_in());
        assert_eq!(&catalog_with_entries(&[]), Catalog::built_in());
    }

    #[test]
    fn lookup_prefers_exact_names_and_later_entries() {
        let catalog = catalog_with_entries(&[
            r#"(repositories: ["shop/web", "shop/db"], ports: [1])"#,
            r#"(repositories: ["shop/db"], ports: [2])"#,
            r#"(repositories: ["shop/*"], ports: [3])"#,
            r#"(repositories: ["*-job"], ports: [4])"#,
        ]);
        for (image, port) in
            [("shop/web", 1), ("shop/db", 2), ("a.io/shop/x:1", 3), ("shop/a-job", 4)]
        {
            assert_eq!(catalog.program(image).ports, [port], "{image}");
        }
    }

    #[test]
    fn catalog_variant_appends_list_fields_and_overrides_scalar_fields() {
        let catalog =
            catalog_with_entries(&[r#"(repositories: ["a", "b"], ports: [1], startup_seconds: 5,
            variants: [(repositories: ["b"], ports: [2], startup_seconds: 9)])"#]);
        let fields =
            |image| (catalog.program(image).ports.clone(), catalog.program(image).startup_seconds);
        assert_eq!((fields("a"), fields("b")), ((vec![1], Some(5)), (vec![1, 2], Some(9))));
    }
}
