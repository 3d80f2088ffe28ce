//! The loaded dump, the options, and the settled run of each seed.

use std::sync::{Arc, OnceLock};

use crate::api::label_selector_parser::Selector;
use crate::api::well_known_constants::READY;
use crate::api::{
    ConditionStatus, Kind, Node, Object, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str,
};
use crate::cluster::Snapshot;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::lab::{self, Run, UserAction};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::load::{Loaded, LoadedDump, action_with_objects};
use crate::scenario::plan::APPLY_AT;
use crate::scenario::source::{Files, Place, ReadError, Sources};
use crate::scenario::{Overrides, Plan};
use crate::texts::Lang;
use crate::texts::ask::{Assuming, Command, Finding};
use crate::texts::cli::Talk;

use super::answer::Assumed;
use super::script::{Script, Step, Words, node_group, quoted};
use super::survey::{self, Workload, is_control_plane, zone_of};
use super::trial::Trial;
use super::watch::Watch;
use super::{duration, listed, say, shortage};

/// The name of a generated scenario in messages.
const SCENARIO: &str = "ask.ron";
/// A dump is played at least so long before an experiment, so that every controller has acted once; and
/// so much longer at most, while pods are starting.
const WARM_UP: (Span, Span) = (Span::secs(18), Span::mins(1));
/// From the order of a node until its kubelet starts, as in scenarios.
const BOOT: Span = Span::secs(90);
/// Up to so many pods, several seeds are played by default.
const SMALL_CLUSTER: usize = 500;

/// What the command line says besides the question.
#[derive(Clone, Debug, Default)]
pub struct Options {
    pub lang: Lang,
    pub selector: Option<Selector>,
    pub is_whole_report: bool,
    pub in_place: bool,
    pub force: bool,
    pub node_time: Option<Span>,
    pub start_time: Option<Span>,
    pub autoscale: Option<u64>,
    pub rate: Option<u64>,
    pub load: Option<u64>,
    pub seeds: Option<u64>,
    pub classes: Option<u64>,
    /// `namespace/name` or `namespace/*`.
    pub ignore: Vec<String>,
    /// `name=value`.
    pub settings: Vec<String>,
}

/// Why there is no answer.
#[derive(Clone, Debug)]
pub enum Refusal {
    /// The question names what the dump does not have.
    Usage(String),
    /// The question does not apply to this cluster.
    Moot(String),
    /// A text has errors.
    Invalid(Vec<Diagnostic>, Files),
    /// The cluster cannot be simulated.
    Unplayable(String),
}

/// News for a progress bar.
#[derive(Clone, Copy, Debug)]
pub enum Progress {
    /// So many more runs will be played.
    Planned(u64),
    Played,
}

/// The texts besides the dump.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    pub texts: OrderedMap<String, String>,
    /// The names of the manifests of `fits`.
    pub manifests: Vec<String>,
    /// The names of entries for the catalogue of programs.
    pub catalog: Vec<String>,
}

/// The inputs with one generated scenario.
struct WithScenario<'s>(&'s Inputs, String);

impl Sources for WithScenario<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let text = if name == SCENARIO { Some(&self.1) } else { self.0.texts.get(name) };
        text.cloned().ok_or(ReadError::NotFound)
    }

    fn catalog_files(&self) -> Vec<String> {
        self.0.catalog.clone()
    }
}

/// A dump that questions are asked of.
pub struct Study {
    dump: LoadedDump,
    pub(super) inputs: Inputs,
    pub(super) options: Options,
    pub(super) lang: Lang,
    pub(super) progress: Box<dyn Fn(Progress) + Send + Sync>,
    /// What every scenario begins with, and its plan.
    pub(super) base: Script,
    base_plan: OnceLock<Arc<Plan>>,
    /// By seed, from 1.
    settled: Vec<OnceLock<Result<Trial, Refusal>>>,
}

impl Study {
    /// The most seeds of one question.
    pub const SEEDS_MAX: u64 = 100;

    /// Settles the dump.
    pub fn new(
        dump: LoadedDump,
        inputs: Inputs,
        options: Options,
        progress: Box<dyn Fn(Progress) + Send + Sync>,
    ) -> Result<Study, Refusal> {
        let (lang, base_plan) = (options.lang, OnceLock::new());
        let settled = (0..Study::SEEDS_MAX).map(|_| OnceLock::new()).collect();
        let base = base_script(dump.snapshot(), &options);
        let mut study = Study { dump, inputs, options, lang, progress, base, base_plan, settled };
        if !study.options.settings.is_empty() {
            // As options, so that an error points at the command line.
            let settings = study.options.settings.clone();
            study.load(&study.base, &Overrides { settings, ..Overrides::default() })?;
        }
        let settings = study.options.settings.iter().filter_map(|own| own.split_once('='));
        study.base.settings = settings.map(|(name, value)| (name.into(), value.into())).collect();
        study.base_plan = OnceLock::from(study.plan(&study.base)?);
        study.settled(1)?;
        Ok(study)
    }

    /// The names of the dump's files.
    pub fn dump_names(&self) -> &[String] {
        self.dump.names()
    }

    pub(super) fn dump(&self) -> &LoadedDump {
        &self.dump
    }

    pub(super) fn snapshot(&self) -> &Snapshot {
        self.dump.snapshot()
    }

    /// How many objects of a kind the dump has.
    pub fn count(&self, kind: Kind) -> usize {
        self.snapshot().objects.iter().filter(|own| own.kind() == kind).count()
    }

    /// The dump's nodes.
    pub(super) fn nodes(&self) -> impl Iterator<Item = &Arc<Node>> {
        self.snapshot().objects.iter().filter_map(Node::of)
    }

    /// The nodes that pods of the dump run on, and that are not in it.
    fn missing_nodes(&self) -> OrderedSet<&Str> {
        let known: OrderedSet<&Str> = self.nodes().map(|node| &node.metadata.name).collect();
        let pods = self.snapshot().objects.iter().filter_map(Pod::of);
        let names = pods.filter(|pod| !pod.is_terminal()).map(|pod| &pod.spec.node_name);
        names.filter(|name| !name.is_empty() && !known.contains(name)).collect()
    }

    /// How many seeds a question plays that would play `usual` on a small cluster.
    pub(super) fn seeds(&self, usual: u64) -> u64 {
        let is_small = self.count(Kind::Pod) <= SMALL_CLUSTER;
        self.options.seeds.unwrap_or(if is_small { usual } else { 1 })
    }

    pub(super) fn ignores(&self, key: &ObjectKey) -> bool {
        let mut names = self.options.ignore.iter().filter_map(|own| own.split_once('/'));
        names.any(|(home, name)| key.namespace == home && (name == "*" || key.name == name))
    }

    fn load(&self, script: &Script, overrides: &Overrides) -> Result<Arc<Plan>, Refusal> {
        let sources = WithScenario(&self.inputs, script.text(self.dump.names(), &str::to_owned));
        let mut loaded = self.dump.scenario(SCENARIO, overrides, &sources);
        if loaded.value.is_none() {
            loaded.hide_values(&self.inputs.manifests);
            point_at_manifests(&mut loaded, &self.inputs.manifests);
        }
        loaded.value.map(Arc::new).ok_or(Refusal::Invalid(loaded.diagnostics, loaded.files))
    }

    pub(super) fn plan(&self, script: &Script) -> Result<Arc<Plan>, Refusal> {
        self.load(script, &Overrides::default())
    }

    pub(super) fn action(&self, words: &str) -> Result<UserAction, Refusal> {
        let sources = WithScenario(&self.inputs, String::new());
        let read = action_with_objects(words, SCENARIO, &sources, self.lang);
        let (action, objects) = read.map_err(Refusal::Unplayable)?;
        Ok(UserAction { words: words.to_owned(), action, objects })
    }

    /// The dump, left alone until it has settled.
    pub(super) fn settled(&self, seed: u64) -> Result<&Trial, Refusal> {
        let place =
            usize::try_from(seed.saturating_sub(1)).ok().and_then(|it| self.settled.get(it));
        let (Some(place), Some(plan)) = (place, self.base_plan.get()) else {
            return Err(Refusal::Unplayable(format!("seed {seed}")));
        };
        let start = || self.start(plan.clone(), Script { seed, ..self.base.clone() }, None);
        place.get_or_init(start).as_ref().map_err(Refusal::clone)
    }

    /// A settled run of this script: a fork if its setup is the usual one.
    pub(super) fn fork(&self, script: Script) -> Result<Trial, Refusal> {
        if script.setup == self.base.setup {
            return Ok(Trial { script: script.clone(), ..self.settled(script.seed)?.clone() });
        }
        self.start(self.plan(&script)?, script, Some(self.settled(1)?))
    }

    fn start(
        &self,
        plan: Arc<Plan>,
        script: Script,
        like: Option<&Trial>,
    ) -> Result<Trial, Refusal> {
        let run = Run::new(plan, lab::Options { seed: Some(script.seed), observe: true });
        let mut run = run
            .map_err(|why| Refusal::Unplayable(say!(self.lang, Talk::CannotBuild, reason = why)))?;
        run.skip_inspection();
        let dead = self.nodes().filter(|node| !survey::is_ready(node));
        let mut watch = Watch::default();
        watch.dead = dead.map(|node| node.metadata.name.clone()).collect();
        watch.dead.extend(self.missing_nodes().into_iter().cloned());
        watch.start_time = self.options.start_time.unwrap_or(Span::ZERO);
        watch.nodes_may_come = !script.setup.autoscaled.is_empty();
        let (survey, subjects) = (Arc::default(), Vec::new());
        let mut trial = Trial { run, script, watch, survey, begins: SimTime::ZERO, subjects };
        trial.wait(WARM_UP.0);
        if let Some(seen) = trial.run.seen() {
            trial.watch.restart(trial.run.now(), &seen.model);
        }
        trial.settle((Span::ZERO, WARM_UP.1), &mut |_| false);
        trial.get_ready(self, like.map(|own| own.survey.as_ref()));
        Ok(trial)
    }

    /// The workload called `namespace/name` or `kind/namespace/name`, among these kinds, if it serves.
    pub(super) fn workload(&self, name: &str, kinds: &[Kind]) -> Result<&Workload, Refusal> {
        let all = self.settled(1)?.survey.workloads.values();
        let all: Vec<&Workload> = all.filter(|own| kinds.contains(&own.owner.0)).collect();
        let full =
            |own: &Workload| format!("{}/{}", own.owner.0.name().to_lowercase(), own.owner.1);
        let is_it = |own: &&Workload| own.owner.1.to_string() == name || full(own) == name;
        let found: Vec<&Workload> = all.iter().copied().filter(is_it).collect();
        if let [one] = found.as_slice() {
            // New pods would not inherit what keeps these from running, and so look like a cure.
            if one.serving.is_empty() {
                return Err(Refusal::Moot(say!(
                    self.lang,
                    Command::AlreadyDown,
                    object = one.name()
                )));
            }
            return Ok(one);
        }
        if !found.is_empty() {
            let names = listed(found.into_iter().map(full), self.lang);
            return Err(Refusal::Usage(say!(
                self.lang,
                Command::Ambiguous,
                name = name,
                names = names
            )));
        }
        let what = kinds.iter().map(|kind| kind.name()).collect::<Vec<_>>().join(", ");
        let text = say!(self.lang, Command::NoWorkload, name = name, kinds = what);
        Err(self.unknown(text, name, all.iter().map(|own| own.owner.1.to_string()).collect()))
    }

    /// A usage error, with the known names that are near the given one.
    pub(super) fn unknown(&self, text: String, given: &str, known: Vec<String>) -> Refusal {
        let mut near = nearest(given, known.iter().map(String::as_str));
        near.extend(known.iter().filter(|own| own.ends_with(&format!("/{given}"))).cloned());
        let near: OrderedSet<String> =
            if near.is_empty() { known } else { near }.into_iter().collect();
        let hint = say!(self.lang, Talk::DidYouMean, names = listed(&near, self.lang));
        Refusal::Usage(if near.is_empty() { text } else { format!("{text}\n  {hint}") })
    }

    /// What was wrong before any experiment: the object, and what.
    pub fn already_broken(&self) -> Vec<(String, String)> {
        let (lang, Ok(trial)) = (self.lang, self.settled(1)) else { return Vec::new() };
        let mut found = Vec::new();
        for node in self.nodes() {
            let name = format!("node/{}", node.metadata.name);
            if !survey::is_ready(node) {
                found.push((name, say!(lang, Finding::NodeNotReady)));
            } else if node.spec.unschedulable || is_under_pressure(node) {
                found.push((name, say!(lang, Finding::NodeClosed)));
            }
        }
        let missing = self.missing_nodes().into_iter();
        found
            .extend(missing.map(|name| (format!("node/{name}"), say!(lang, Finding::NodeMissing))));
        for own in trial.survey.workloads.values() {
            let Some(ready) = own.impaired else { continue };
            let text = say!(lang, Finding::ReadyOf, ready = ready, wanted = own.wanted);
            let why = shortage::of(trial, own, lang).map(|it| format!(": {}", it.text));
            found.push((own.name(), text + &why.unwrap_or_default()));
        }
        let budgets = trial.model().of::<PodDisruptionBudget>();
        for own in
            budgets.filter(|it| it.status.disruptions_allowed == 0 && it.status.current_healthy > 0)
        {
            let name = survey::name(&(Kind::PodDisruptionBudget, own.metadata.key()));
            found.push((name, say!(lang, Finding::BudgetClosed)));
        }
        found
    }

    /// What every answer takes for granted.
    pub(super) fn assumptions(&self) -> Vec<Assumed> {
        let (lang, options) = (self.lang, &self.options);
        let start = match options.start_time {
            Some(span) => say!(lang, Assuming::StartsIn, time = duration(span, lang)),
            None => say!(lang, Assuming::StartsAtOnce),
        };
        let boot = duration(options.node_time.unwrap_or(BOOT), lang);
        let nodes = match options.autoscale {
            Some(count) => say!(lang, Assuming::Autoscaled, count = count, time = boot),
            None => say!(lang, Assuming::NoNewNodes),
        };
        let mut judged = say!(lang, Assuming::Judged);
        if !options.ignore.is_empty() {
            let names = listed(&options.ignore, lang);
            judged = format!("{judged} {}", say!(lang, Assuming::Ignored, names = names));
        }
        let version = self.base_plan.get().map(|plan| plan.cluster.kubernetes.to_string());
        let mut flags = say!(lang, Assuming::Defaults, version = version.unwrap_or_default());
        if !options.settings.is_empty() {
            let names = listed(&options.settings, lang);
            flags = format!("{flags} {}", say!(lang, Assuming::Changed, names = names));
        }
        let all = [
            (judged, "--ignore"),
            (start, "--start-time"),
            (nodes, "--autoscale"),
            (flags, "--set"),
        ];
        all.into_iter().map(|(text, flag)| Assumed::new(text, flag)).collect()
    }
}

/// An error about a whole file lies where the generated scenario names it, which the user has never seen.
fn point_at_manifests(loaded: &mut Loaded<Plan>, manifests: &[String]) {
    for found in &mut loaded.diagnostics {
        let is_ours = loaded.files.get(found.place.file).is_some_and(|own| own.name == SCENARIO);
        let is_named = |name: &&String| found.args.contains(&("file", name.as_str().into()));
        if let Some(name) = manifests.iter().find(is_named).filter(|_| is_ours) {
            found.place = Place { file: loaded.files.add(name.as_str(), ""), ..Place::default() };
        }
    }
}

fn is_under_pressure(node: &Node) -> bool {
    let taints = node.spec.taints.iter();
    taints
        .filter(|own| super::capacity::is_transient(own))
        .any(|own| own.key.ends_with("-pressure"))
}

/// The options as parts of a scenario. A simulated kubelet would report its node healthy, so the nodes that
/// are not are kept from taking pods.
fn base_script(snapshot: &Snapshot, options: &Options) -> Script {
    let mut script = Script { title: "prova ask".to_owned(), seed: 1, ..Script::default() };
    let nodes = || snapshot.objects.iter().filter_map(Node::of);
    for node in nodes() {
        let name = quoted(&node.metadata.name);
        let (at, words) = match node.status.conditions.status(&READY) {
            Some(ConditionStatus::False) => {
                (SimTime::ZERO + Span::millis(1), format!("crash(node({name}))"))
            }
            Some(ConditionStatus::True) if is_under_pressure(node) => {
                (APPLY_AT, format!("cordon({name})"))
            }
            Some(ConditionStatus::True | ConditionStatus::Unknown) | None => continue,
        };
        let note = say!(options.lang, Finding::UnwellInDump);
        script.steps.push(Step { at, action: Words::Plain(words), note });
    }
    script.steps.sort_by_key(|step| step.at);
    if let Some(span) = options.start_time {
        let specs = snapshot.objects.iter().filter_map(Object::pod_spec);
        let images: OrderedSet<&Str> =
            specs.flat_map(|spec| spec.containers.iter()).map(|own| &own.image).collect();
        let entry = |image: &&Str| format!("{}: (ready: \"{span}\")", quoted(image));
        script.setup.images = images.iter().map(entry).collect();
    }
    let Some(most) = options.autoscale else { return script };
    let mut likes: OrderedMap<Option<Str>, &Arc<Node>> = OrderedMap::new();
    let mut workers: Vec<&Arc<Node>> = nodes().filter(|node| !is_control_plane(node)).collect();
    workers.sort_by_key(|node| node.spec.taints.len());
    for node in workers {
        likes.entry(zone_of(node).cloned()).or_insert(node);
    }
    let boot = options.node_time.unwrap_or(BOOT);
    let size = format!("autoscale: (min: 0, max: {most}, boot: \"{boot}\")");
    for (number, (zone, like)) in (1..).zip(likes) {
        let group = node_group(&format!("autoscaled{number}-n"), like, zone.as_ref(), &size);
        script.setup.autoscaled.push((zone, group));
    }
    script
}
