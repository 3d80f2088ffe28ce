//! The entry point of loading: takes file names and returns a plan and all diagnostics.

mod common_mistake_hints;
mod fragments;
mod from_dump;
mod group_manifests_by_argument;
mod loaded_dump;
mod program_catalog_entries;
mod read_source_files;
mod redacted_diagnostics;

use crate::kernel::OrderedMap;
use crate::programs::Catalog;
use crate::scenario::caveats::{Caveat, Turn};
use crate::scenario::check::{self, Check, World};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics, Severity};
use crate::scenario::dump::Standing;
use crate::scenario::expect::Expectation;
use crate::scenario::format_version::LaterVersion;
use crate::scenario::manifest::{self, Manifest};
use crate::scenario::plan::{Plan, applied};
use crate::scenario::schema::{Apply, LANGUAGE_VERSION, Scenario, Step};
use crate::scenario::source::{FileId, Files, Place, ReadError, Sources, Span, join};
use crate::scenario::steps::Action;
use crate::scenario::syntax_tree::deserializer::{self, Cx};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{caveats, default_scenario, limits, overrides, ron};
use crate::texts::diagnostics::{
    contradictions, input, unknown_names, unreadable_files as file_texts,
};

pub use fragments::{action, action_now, action_with_objects, predicate};
#[doc(hidden)]
pub use loaded_dump::LoadedDump;

/// What a load brought: the value, if the texts were good enough, and all findings.
#[derive(Clone, Debug)]
pub struct Loaded<T> {
    /// The value; `None` when a finding is an error.
    pub value: Option<T>,
    /// The texts that were read, for showing findings.
    pub files: Files,
    /// Every finding in the order of the texts: errors, warnings and notes.
    pub diagnostics: Vec<Diagnostic>,
}

impl<T> Loaded<T> {
    /// A load that is finished: the value stays only when no finding is an error.
    fn new(value: Option<T>, files: Files, found: Diagnostics) -> Loaded<T> {
        let value = value.filter(|_| !found.has_errors());
        Loaded { value, files, diagnostics: found.into_sorted() }
    }

    /// Was something wrong?
    pub fn has_errors(&self) -> bool {
        self.diagnostics.iter().any(|found| found.severity == Severity::Error)
    }
}

/// What the command line says in place of the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Overrides {
    /// `--seed`.
    pub seed: Option<u64>,
    /// `--until`.
    pub until: Option<String>,
    /// `--nodes`: so many workers n1, n2, … of the default size.
    pub nodes: Option<u32>,
    /// `--set name=value`, in the order of the command line.
    pub settings: Vec<String>,
    /// `--create-namespace`: what `kubectl create namespace` would have made before.
    pub namespaces: bool,
    /// Folders of which all manifests were named: these are one argument, as if the folder had been named.
    pub folders: Vec<String>,
}

/// What names begin with that stand for a folder as kustomize puts it together.
pub const KUSTOMIZED: &str = "kustomize://";

/// Is this the name of a Kubernetes manifest (`Some(true)`), of a scenario (`Some(false)`)?
///
/// `-`, the standard input, is a manifest, as it is to `kubectl apply -f -`. A file with another
/// ending is read as a manifest where it is named and looks like one, but not as part of a folder.
pub fn is_manifest(name: &str) -> Option<bool> {
    if name == "-" || name.starts_with(KUSTOMIZED) {
        return Some(true);
    }
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    match ending.to_ascii_lowercase().as_str() {
        "yaml" | "yml" | "json" => Some(true),
        "ron" => Some(false),
        // Notepad adds its own ending.
        "txt" if name.to_ascii_lowercase().ends_with(".ron.txt") => Some(false),
        _ => None,
    }
}

/// Whether a text begins as a scenario does: with an attribute or a parenthesis, after comments.
#[doc(hidden)]
#[must_use]
pub fn is_like_a_scenario(text: &str) -> bool {
    let mut rest = text.trim_start_matches('\u{feff}').trim_start();
    while let Some((open, close)) =
        [("//", "\n"), ("/*", "*/")].into_iter().find(|(open, _)| rest.starts_with(open))
    {
        rest = rest[open.len()..].split_once(close).map_or("", |(_, after)| after.trim_start());
    }
    rest.starts_with("#![") || rest.trim_start_matches("Scenario").trim_start().starts_with('(')
}

/// Reads what a user names: any number of manifests to rehearse on a default cluster, or one
/// scenario, with further manifests to apply besides its own.
///
/// Errors: `value` is `None` and `diagnostics` says why, everything at once.
pub fn load(names: &[&str], overrides: &Overrides, sources: &dyn Sources) -> Loaded<Plan> {
    let mut loading = Loading::new(sources);
    let (scenarios, manifests): (Vec<&str>, Vec<&str>) =
        names.iter().copied().partition(|name| is_manifest(name) == Some(false));
    let plan = match scenarios.as_slice() {
        [] => loading.bare(&manifests, overrides),
        [name] => loading.scenario(name, &manifests, overrides),
        [_, second, ..] => {
            let file = loading.files.add(*second, "");
            let place = Place { file, ..Place::default() };
            let several = Diagnostic::error(&file_texts::SEVERAL_SCENARIOS, place);
            loading.found.push(several.arg("file", *second));
            None
        }
    };
    loading.finish(plan)
}

/// What a scenario is held against besides its own words.
#[derive(Clone, Copy, Debug, Default)]
pub struct Besides<'a> {
    /// Further steps.
    pub steps: &'a [Step],
    /// Further expectations.
    pub expect: &'a [Expectation],
}

/// Every finding of a scenario with further steps and expectations; these have no place of their
/// own in its text.
pub fn findings(name: &str, besides: Besides<'_>, sources: &dyn Sources) -> Vec<Diagnostic> {
    let mut loading = Loading { besides, ..Loading::new(sources) };
    loading.scenario(name, &[], &Overrides::default());
    loading.found.into_sorted()
}

/// Reads Kubernetes manifests: every object of every file, checked one by one and together.
pub fn manifests(names: &[&str], sources: &dyn Sources) -> Loaded<Vec<Manifest>> {
    let mut loading = Loading::new(sources);
    let read = loading.manifests(names, &Overrides::default());
    loading.finish(Some(read))
}

struct Loading<'s> {
    sources: &'s dyn Sources,
    files: Files,
    found: Diagnostics,
    /// The command line set the end.
    shortened: bool,
    besides: Besides<'s>,
    /// A cluster that was there before, and the names of the texts that tell of it.
    standing: Option<(Standing, Vec<String>)>,
    /// Texts that were read to see whether they are a dump, and wait to be parsed.
    seen: OrderedMap<String, String>,
}

impl<'s> Loading<'s> {
    fn new(sources: &'s dyn Sources) -> Self {
        let (files, found) = (Files::new(), Diagnostics::new());
        let (shortened, besides, standing) = (false, Besides::default(), None);
        Loading { sources, files, found, shortened, besides, standing, seen: OrderedMap::new() }
    }

    /// Gets one text; why it could not be had becomes a finding at the start of an empty text.
    fn fetch(&mut self, name: &str) -> Option<String> {
        match self.read(name) {
            Ok(text) => Some(text),
            Err(error) => {
                let file = self.files.add(name, "");
                self.found.push(unreadable(name, error, Place { file, ..Place::default() }));
                None
            }
        }
    }

    fn manifests(&mut self, names: &[&str], overrides: &Overrides) -> Vec<Manifest> {
        let mut read = self.arguments(names, &overrides.folders, 0);
        self.nothing(&read);
        self.namespaces(&mut read, &OrderedMap::new(), overrides);
        self.check_together(&read);
        read
    }

    /// Files without objects: `kubectl` passes over them, as long as there is anything at all.
    fn nothing(&mut self, manifests: &[Manifest]) {
        let all = manifests.iter().all(|manifest| manifest.nothing.is_some());
        for place in manifests.iter().filter_map(|manifest| manifest.nothing) {
            let name = self.files.get(place.file).map_or("", |file| file.name.as_str());
            let make = if all { Diagnostic::error } else { Diagnostic::warning };
            self.found.push(make(&file_texts::FILE_EMPTY, place).arg("file", name));
        }
    }

    /// Puts the namespaces that objects need and no manifest makes before all others, if wished.
    fn namespaces(
        &mut self,
        first: &mut Vec<Manifest>,
        later: &OrderedMap<usize, Vec<Manifest>>,
        wishes: &Overrides,
    ) {
        let all: Vec<&Manifest> = first.iter().chain(later.values().flatten()).collect();
        let missing = manifest::missing_namespaces(&all);
        if !wishes.namespaces || missing.is_empty() {
            return;
        }
        let text = |name| format!("apiVersion: v1\nkind: Namespace\nmetadata:\n  name: {name:?}\n");
        let texts: Vec<String> = missing.into_iter().map(text).collect();
        first.insert(0, self.read_manifest("--create-namespace".to_owned(), texts.join("---\n")));
    }

    /// One manifest that the user names.
    fn manifest(&mut self, name: &str) -> Option<Manifest> {
        let id = self.named(name)?;
        Some(self.manifest_of(id))
    }

    /// Manifests without a scenario: a default cluster, and the expectation that all of it works.
    fn bare(&mut self, names: &[&str], overrides: &Overrides) -> Option<Plan> {
        let others = self.dump(names);
        let manifests = self.manifests(&others, overrides);
        let catalog = self.catalog(None);
        let mut scenario = default_scenario::scenario(&catalog, names, &manifests);
        if let Some((standing, _)) = &self.standing {
            scenario.expect.extend(default_scenario::stays(&catalog, standing, &manifests));
        }
        self.stand(&mut scenario.cluster);
        let file = self.overrides(&mut scenario, overrides);
        let later = self.made(&catalog, &mut scenario, &manifests);
        self.check(&scenario, &manifests, &later, file.unwrap_or_default());
        let all: Vec<&Manifest> = manifests.iter().chain(later.values().flatten()).collect();
        manifest::note_stored_only(&all, &mut self.found);
        let mut doubts = caveats::find(&catalog, &all);
        doubts.retain(Caveat::holds_pods_back);
        let plan = Plan::new(scenario, &manifests, &later);
        Some(self.plan(Plan { is_bare: true, doubts, ..plan }, catalog))
    }

    /// Secrets that programs of the manifests make come as steps, by their numbers.
    fn made(
        &mut self,
        catalog: &Catalog,
        scenario: &mut Scenario,
        manifests: &[Manifest],
    ) -> OrderedMap<usize, Vec<Manifest>> {
        let all: Vec<&Manifest> = manifests.iter().collect();
        let mut later = OrderedMap::new();
        for made in caveats::predict_generated_secrets::secrets(catalog, &all) {
            let text = made.manifest();
            let manifest = self.read_manifest(made.name.clone(), text.clone());
            later.insert(scenario.steps.len(), vec![manifest]);
            scenario.steps.push(default_scenario::brought((text, &made.namespace), manifests));
        }
        later
    }

    fn scenario(&mut self, name: &str, more: &[&str], overrides: &Overrides) -> Option<Plan> {
        let text = self.fetch(name)?;
        let id = self.files.add(name, text);
        let file = self.files.get(id)?.clone();
        let root = ron::read(&file, id, &mut self.found)?;
        let mut cx = Cx::new(&file, id);
        let scenario: Option<Scenario> = deserializer::read(&root, "scenario", &mut cx);
        // What this version does not understand of a later one is no mistake of the file.
        let later = LaterVersion::of_tree(&root, LANGUAGE_VERSION);
        if let Some(later) = later.filter(|_| cx.found.has_errors()) {
            self.found.push(later.error(&unknown_names::LANGUAGE_VERSION, id));
            return None;
        }
        self.found.extend(common_mistake_hints::of_scenario(std::mem::take(&mut cx.found)));
        self.name_invisible(id);
        let mut scenario = scenario?;
        scenario.steps.extend(self.besides.steps.iter().cloned());
        scenario.expect.extend(self.besides.expect.iter().cloned().map(Spanned::bare));
        let from = (name, id);
        let catalog = self.catalog(Some((from, &scenario.programs)));
        let more = if scenario.cluster.from.is_some() { more.to_vec() } else { self.dump(more) };
        self.beginning(from, &scenario.cluster);
        self.stand(&mut scenario.cluster);
        let mut manifests = Vec::new();
        for (argument, apply) in scenario.apply.iter().enumerate() {
            let read = self.apply(from, apply).into_iter();
            manifests.extend(read.map(|own| Manifest { argument, ..own }));
        }
        manifests.extend(self.arguments(&more, &overrides.folders, scenario.apply.len()));
        let mut later = OrderedMap::new();
        for (number, step) in scenario.steps.iter().enumerate() {
            if let Some(apply) = applied(&step.action.value) {
                let manifests = self.apply(from, apply);
                if matches!(step.action.value, Action::PutManifest(_)) {
                    manifest::check_folder(&manifests, &mut self.found);
                }
                later.insert(number, manifests);
            }
        }
        self.nothing(&manifests);
        later.values().for_each(|manifests| self.nothing(manifests));
        self.namespaces(&mut manifests, &later, overrides);
        self.check_together(&manifests);
        self.overrides(&mut scenario, overrides);
        self.shortened = overrides.until.is_some();
        self.check(&scenario, &manifests, &later, id);
        self.name_invisible(id);
        let is_bare = scenario.expect.is_empty();
        default_scenario::leave_out_what_never_comes(&mut scenario);
        let all: Vec<&Manifest> = manifests.iter().chain(later.values().flatten()).collect();
        manifest::note_stored_only(&all, &mut self.found);
        let mut doubts = caveats::find(&catalog, &all);
        let objects: Vec<_> =
            all.iter().flat_map(|manifest| &manifest.objects).map(|it| &it.object).collect();
        doubts.extend(caveats::missing_ingress_controller::beside(&objects, &scenario.traffic));
        doubts.extend(caveats::network_policy_unspecified_caller::strangers(
            &objects,
            &scenario.traffic,
        ));
        doubts.extend(caveats::client_requests::hindered(&objects, &scenario.traffic));
        let steps: Vec<_> = scenario.steps.iter().map(|step| &step.action.value).collect();
        doubts.extend(caveats::missing_service_account_tokens::deleted(&steps));
        doubts.retain(|it| if is_bare { it.holds_pods_back() } else { it.is_asked() });
        doubts.retain(|it| it.is_called(&scenario.traffic) && it.turn != Turn::Answers);
        Some(
            self.plan(Plan { is_bare, doubts, ..Plan::new(scenario, &manifests, &later) }, catalog),
        )
    }

    /// Reads what one `apply` of a scenario brings.
    fn apply(&mut self, from: (&str, FileId), apply: &Spanned<Apply>) -> Vec<Manifest> {
        if let (Apply::Inline(text), Some(file)) = (&apply.value, self.files.get(from.1))
            && let Some(part) = inside(file.slice(apply.span), text)
        {
            // The text stands in the scenario letter for letter: findings point there.
            let part = Span::new(apply.span.start + part.start, apply.span.start + part.end);
            return vec![manifest::read(&self.files, (from.1, Some(part)), &mut self.found)];
        }
        let Apply::Many(many) = &apply.value else {
            let Some((name, text)) = self.text(from, apply) else { return Vec::new() };
            return vec![self.manifest_from(&apply.value, name, text)];
        };
        let Some((name, text)) = self.text(from, &many.manifest) else { return Vec::new() };
        // A zero makes no copy in the end, but the numbers before it are counted out first.
        let copies = many.numbers.values().map(|count| u64::from(count.value.max(1)));
        let (copies, place) =
            (copies.fold(1, u64::saturating_mul), Place { file: from.1, span: apply.span });
        if copies > limits::COPIES {
            let most = limits::COPIES.to_string();
            self.found
                .push(Diagnostic::error(&contradictions::TOO_MANY_COPIES, place).arg("most", most));
            return Vec::new();
        }
        if copies.saturating_mul(text.len() as u64) > limits::COPIES_BYTES as u64 {
            let most = limits::mebibytes(limits::COPIES_BYTES);
            self.found.push(Diagnostic::error(&input::COPIES_TOO_LARGE, place).arg("most", most));
            return Vec::new();
        }
        let mut texts = vec![(name, text)];
        for (hole, count) in &many.numbers {
            let put_in = |(name, text): &(String, String), number: u32| {
                let (hole, number) = (format!("{{{hole}}}"), number.to_string());
                (format!("{name} {hole}={number}"), text.replace(&hole, &number))
            };
            let numbers = 1..=count.value;
            let copies = texts.iter().flat_map(|one| numbers.clone().map(move |n| put_in(one, n)));
            texts = copies.collect();
        }
        let mut manifests = Vec::new();
        for (name, text) in texts {
            manifests.push(self.manifest_from(&many.manifest.value, name, text));
            if self.found.has_errors() {
                // The copies differ in numbers only: one is enough to see what is wrong.
                break;
            }
        }
        manifests
    }

    fn manifest_from(&mut self, source: &Apply, name: String, text: String) -> Manifest {
        if matches!(source, Apply::File(_)) {
            self.mentioned_manifest(name, text)
        } else {
            self.read_manifest(name, text)
        }
    }

    fn read_manifest(&mut self, name: String, text: String) -> Manifest {
        let id = self.files.add(name, text);
        self.manifest_of(id)
    }

    /// Name and text of a manifest that a scenario mentions.
    fn text(
        &mut self,
        (scenario, id): (&str, FileId),
        apply: &Spanned<Apply>,
    ) -> Option<(String, String)> {
        let place = Place { file: id, span: apply.span };
        match &apply.value {
            Apply::Inline(text) => Some((format!("{scenario}#inline"), text.clone())),
            Apply::File(mentioned) => {
                let name = join(scenario, mentioned);
                match self.sources.read(&name) {
                    Ok(text) => self.admits(&name, &text, place).then_some((name, text)),
                    Err(error) => {
                        self.found.push(unreadable(mentioned, error, place));
                        None
                    }
                }
            }
            Apply::Many(_) => {
                self.found.push(Diagnostic::error(&contradictions::NESTED_MANY, place));
                None
            }
        }
    }

    /// Puts the command line's words in place of the file's; slips are shown as a text of their own.
    fn overrides(&mut self, scenario: &mut Scenario, overrides: &Overrides) -> Option<FileId> {
        overrides::apply_overrides(scenario, overrides, (&mut self.files, &mut self.found))
    }

    fn check(
        &mut self,
        scenario: &Scenario,
        manifests: &[Manifest],
        later: &OrderedMap<usize, Vec<Manifest>>,
        file: FileId,
    ) {
        let all: Vec<&Manifest> = manifests.iter().chain(later.values().flatten()).collect();
        let first: Vec<&Manifest> = manifests.iter().collect();
        let standing = self.standing.as_ref().map(|(standing, _)| standing);
        let before = standing.iter().flat_map(|own| &own.snapshot.objects);
        manifest::check_defined(&all, before, &self.files, &mut self.found);
        let world = World::new(scenario, &all).with_standing(standing);
        let world = World { shortened: self.shortened, ..world };
        let here = Span::default();
        let mut check = Check { world: &world, found: &mut self.found, file, here };
        check::cluster(&scenario.cluster, &mut check);
        check::amounts(scenario, &all, &mut check);
        check::scenario(scenario, &first, &mut check);
        check::webhooks(&scenario.cluster, &all, &mut check);
    }
}

/// The finding for a text that could not be had, at the place that mentions it.
fn unreadable(name: &str, error: ReadError, place: Place) -> Diagnostic {
    match error {
        ReadError::NotFound => Diagnostic::error(&file_texts::FILE_NOT_FOUND, place),
        ReadError::NotUtf8 => Diagnostic::error(&file_texts::FILE_NOT_UTF8, place),
        ReadError::Other(reason) => {
            Diagnostic::error(&file_texts::FILE_UNREADABLE, place).arg("reason", reason)
        }
    }
    .arg("file", name)
}

/// The bytes of `written` (a string of the scenario with its quotes) that hold `text`, if it stands
/// there without escapes.
fn inside(written: &str, text: &str) -> Option<Span> {
    let start = written.find(text).filter(|_| text.len() > 1)?;
    Some(Span::new(start, start + text.len()))
}
