//! The state that all `prova ask` questions share: the loaded cluster dump, the options, and one steady-state
//! simulation per seed.

mod dump_assumptions;
mod node_pools;

use std::sync::{Arc, OnceLock};

use crate::api::label_selector_parser::Selector;
use crate::api::well_known_constants::READY;
use crate::api::{
    ConditionStatus, Kind, Node, Object, ObjectKey, Pod, PodDisruptionBudget, Resource as _, Str,
};
use crate::cluster::InitialSnapshot;
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span, StableSort as _};
use crate::runner::{self, Run, UserAction};
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::load::{LoadOutcome, LoadedDump, parse_action_with_objects};
use crate::scenario::plan::APPLY_AT;
use crate::scenario::source::{ReadError, SourceFiles, SourceLocation, Sources};
use crate::scenario::{Overrides, Plan};
use crate::ui_texts::Lang;
use crate::ui_texts::ask::{AskCommandText, AssumptionText, ProblemText};
use crate::ui_texts::cli::CliMessage;
use crate::ui_texts::escaping::quote_ron_string;

use super::answer::AnswerAssumption;
use super::script::{ScenarioScript, ScriptAction, ScriptStep, format_node_group};
use super::survey::{self, SurveyedWorkload, zone_of};
use super::trial::AskTrial;
use super::watch::WorkloadWatch;
use super::{format_duration, format_names, localize, shortage};

/// The file name used for a generated scenario in diagnostic messages.
const SCENARIO: &str = "ask.ron";
/// The minimum time to simulate the cluster before an experiment, so that every controller runs once, and the
/// maximum additional time to wait for pods that are still starting.
const WARM_UP: (Span, Span) = (Span::secs(18), Span::mins(1));
/// The time from provisioning a node until its kubelet starts, as in scenarios.
const NODE_BOOT_TIME: Span = Span::secs(90);
/// Clusters with at most this many pods are simulated with several random seeds by default.
const SMALL_CLUSTER_PODS: usize = 500;

#[derive(Clone, Debug, Default)]
pub struct AskOptions {
    pub lang: Lang,
    pub selector: Option<Selector>,
    pub is_full_report: bool,
    pub in_place: bool,
    pub force: bool,
    pub fail_on: Option<super::FailOn>,
    pub node_time: Option<Span>,
    pub start_time: Option<Span>,
    pub autoscale: Option<u64>,
    pub rate: Option<u64>,
    pub load: Option<u64>,
    pub seeds: Option<u64>,
    pub classes: Option<u64>,
    /// The workloads to ignore, each written as `namespace/name` or `namespace/*`.
    pub ignore: Vec<String>,
    /// The setting overrides, each written as `name=value`.
    pub settings: Vec<String>,
}

/// The reason why a question cannot be answered.
#[derive(Clone, Debug)]
pub enum AskError {
    /// The question refers to something that is not in the dump.
    Usage(String),
    /// The question does not apply to this cluster.
    NotApplicable(String),
    /// An input file has errors.
    Invalid(Vec<Diagnostic>, SourceFiles),
    /// The cluster cannot be simulated.
    CannotSimulate(String),
}

#[derive(Clone, Copy, Debug)]
pub enum AskProgress {
    /// The given number of additional simulation runs has been scheduled.
    Planned(u64),
    RunFinished,
}

/// The input files other than the dump.
#[derive(Clone, Debug, Default)]
pub struct AskInputs {
    pub texts: OrderedMap<String, String>,
    /// The manifest file names for the `fits` question.
    pub manifests: Vec<String>,
    /// A note that lists the subdirectories whose manifests were not read.
    pub skipped_folders: Option<String>,
    /// The names of the program catalog files.
    pub catalog: Vec<String>,
}

/// Provides the input files and one generated scenario to the loader.
struct GeneratedSources<'s>(&'s AskInputs, String);

impl Sources for GeneratedSources<'_> {
    fn read(&self, name: &str) -> Result<String, ReadError> {
        let text = if name == SCENARIO { Some(&self.1) } else { self.0.texts.get(name) };
        text.cloned().ok_or(ReadError::NotFound)
    }

    fn catalog_files(&self) -> Vec<String> {
        self.0.catalog.clone()
    }
}

/// A loaded dump with the state needed to answer questions about it.
pub struct ClusterDumpStudy {
    dump: LoadedDump,
    pub(super) inputs: AskInputs,
    pub(super) options: AskOptions,
    pub(super) lang: Lang,
    pub(super) progress: Box<dyn Fn(AskProgress) + Send + Sync>,
    /// The script that every scenario starts from.
    pub(super) base: ScenarioScript,
    base_plan: OnceLock<Arc<Plan>>,
    /// For each seed, starting with seed 1, the simulation after it has reached a steady state.
    settled: Vec<OnceLock<Result<AskTrial, AskError>>>,
}

impl ClusterDumpStudy {
    /// The maximum number of seeds for one question.
    pub const MAX_SEEDS: u64 = 100;

    /// Simulates the dumped cluster until it reaches a steady state.
    pub fn new(
        dump: LoadedDump,
        inputs: AskInputs,
        options: AskOptions,
        progress: Box<dyn Fn(AskProgress) + Send + Sync>,
    ) -> Result<ClusterDumpStudy, AskError> {
        let (lang, base_plan) = (options.lang, OnceLock::new());
        let settled = (0..ClusterDumpStudy::MAX_SEEDS).map(|_| OnceLock::new()).collect();
        let base = base_script(dump.snapshot(), &options);
        let mut study =
            ClusterDumpStudy { dump, inputs, options, lang, progress, base, base_plan, settled };
        if !study.options.settings.is_empty() {
            // Load the settings as overrides, so that an error points at the command line.
            let settings = study.options.settings.clone();
            study.load(&study.base, &Overrides { settings, ..Overrides::default() })?;
        }
        let settings = study.options.settings.iter().filter_map(|setting| setting.split_once('='));
        study.base.settings = settings.map(|(name, value)| (name.into(), value.into())).collect();
        study.base_plan = OnceLock::from(study.load_plan(&study.base)?);
        study.settled_trial(1)?;
        Ok(study)
    }

    pub fn dump_names(&self) -> &[String] {
        self.dump.names()
    }

    pub(super) fn dump(&self) -> &LoadedDump {
        &self.dump
    }

    pub(super) fn snapshot(&self) -> &InitialSnapshot {
        self.dump.snapshot()
    }

    pub fn count_objects(&self, kind: Kind) -> usize {
        self.snapshot().objects.iter().filter(|object| object.kind() == kind).count()
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = &Arc<Node>> {
        self.snapshot().objects.iter().filter_map(Node::of)
    }

    /// The nodes that pods refer to but that are missing from the dump.
    fn missing_nodes(&self) -> OrderedSet<&Str> {
        let present: OrderedSet<&Str> = self.nodes().map(|node| &node.metadata.name).collect();
        let pods = self.snapshot().objects.iter().filter_map(Pod::of);
        let names = pods.filter(|pod| !pod.is_terminal()).map(|pod| &pod.spec.node_name);
        names.filter(|name| !name.is_empty() && !present.contains(name)).collect()
    }

    /// The number of seeds to run: `--seeds` if set, otherwise `default` for a small cluster and 1 for a
    /// large one.
    pub(super) fn seed_count(&self, default: u64) -> u64 {
        let is_small = self.count_objects(Kind::Pod) <= SMALL_CLUSTER_PODS;
        self.options.seeds.unwrap_or(if is_small { default } else { 1 })
    }

    pub(super) fn is_ignored(&self, key: &ObjectKey) -> bool {
        crate::scenario::ignored_objects::is_ignored(&self.options.ignore, key)
    }

    fn load(&self, script: &ScenarioScript, overrides: &Overrides) -> Result<Arc<Plan>, AskError> {
        let sources =
            GeneratedSources(&self.inputs, script.to_ron(self.dump.names(), &str::to_owned));
        let mut loaded = self.dump.load_scenario(SCENARIO, overrides, &sources);
        if loaded.value.is_none() {
            loaded.hide_values(&self.inputs.manifests);
            attribute_errors_to_manifests(&mut loaded, &self.inputs.manifests);
        }
        loaded.value.map(Arc::new).ok_or(AskError::Invalid(loaded.diagnostics, loaded.files))
    }

    pub(super) fn load_plan(&self, script: &ScenarioScript) -> Result<Arc<Plan>, AskError> {
        self.load(script, &Overrides::default())
    }

    pub(super) fn parse_action(&self, source: &str) -> Result<UserAction, AskError> {
        let sources = GeneratedSources(&self.inputs, String::new());
        let parsed = parse_action_with_objects(source, SCENARIO, &sources, self.lang);
        let (action, objects) = parsed.map_err(AskError::CannotSimulate)?;
        Ok(UserAction { words: source.to_owned(), action, objects })
    }

    /// Returns the simulation of the unmodified cluster dump after it has reached a steady state.
    pub(super) fn settled_trial(&self, seed: u64) -> Result<&AskTrial, AskError> {
        let cell =
            usize::try_from(seed.saturating_sub(1)).ok().and_then(|index| self.settled.get(index));
        let (Some(cell), Some(plan)) = (cell, self.base_plan.get()) else {
            return Err(AskError::CannotSimulate(format!("seed {seed}")));
        };
        let start =
            || self.start_trial(plan.clone(), ScenarioScript { seed, ..self.base.clone() }, None);
        cell.get_or_init(start).as_ref().map_err(AskError::clone)
    }

    /// Returns a simulation of `script` that has reached a steady state. The base simulation is cloned if it
    /// has the same setup.
    pub(super) fn fork_trial(&self, script: ScenarioScript) -> Result<AskTrial, AskError> {
        if script.setup == self.base.setup {
            return Ok(AskTrial {
                script: script.clone(),
                ..self.settled_trial(script.seed)?.clone()
            });
        }
        self.start_trial(self.load_plan(&script)?, script, Some(self.settled_trial(1)?))
    }

    pub(super) fn start_run(&self, plan: Arc<Plan>, seed: u64) -> Result<Run, AskError> {
        let run = Run::new(plan, runner::RunOptions { seed: Some(seed), observe: true });
        let mut run = run.map_err(|error| {
            AskError::CannotSimulate(localize!(self.lang, CliMessage::CannotBuild, reason = error))
        })?;
        run.skip_causes();
        Ok(run)
    }

    fn start_trial(
        &self,
        plan: Arc<Plan>,
        script: ScenarioScript,
        baseline: Option<&AskTrial>,
    ) -> Result<AskTrial, AskError> {
        let run = self.start_run(plan, script.seed)?;
        let dead = self.nodes().filter(|node| !survey::is_ready(node));
        let mut watch = WorkloadWatch::default();
        watch.dead_nodes = dead.map(|node| node.metadata.name.clone()).collect();
        watch.dead_nodes.extend(self.missing_nodes().into_iter().cloned());
        watch.start_time = self.options.start_time.unwrap_or(Span::ZERO);
        watch.has_node_autoscaler = !script.setup.autoscaled.is_empty();
        let (survey, subjects) = (Arc::default(), Vec::new());
        let mut trial = AskTrial { run, script, watch, survey, start: SimTime::ZERO, subjects };
        trial.run_for(WARM_UP.0);
        if let Some(observation) = trial.run.seen() {
            trial.watch.reset(trial.run.now(), &observation.model);
        }
        trial.run_until_done_or_idle((Span::ZERO, WARM_UP.1), &mut |_| false);
        trial.prepare_experiment(self, baseline.map(|trial| trial.survey.as_ref()));
        Ok(trial)
    }

    /// Finds a serving workload of one of `kinds` by `namespace/name` or `kind/namespace/name`.
    pub(super) fn find_workload(
        &self,
        name: &str,
        kinds: &[Kind],
    ) -> Result<&SurveyedWorkload, AskError> {
        let workloads = self.settled_trial(1)?.survey.workloads.values();
        let workloads: Vec<&SurveyedWorkload> =
            workloads.filter(|workload| kinds.contains(&workload.owner.0)).collect();
        let full_name = |workload: &SurveyedWorkload| {
            format!("{}/{}", workload.owner.0.name().to_lowercase(), workload.owner.1)
        };
        let is_match = |workload: &&SurveyedWorkload| {
            workload.owner.1.to_string() == name || full_name(workload) == name
        };
        let matches: Vec<&SurveyedWorkload> = workloads.iter().copied().filter(is_match).collect();
        if let [workload] = matches.as_slice() {
            // Reject a workload that is already down. Newly simulated pods would not have the original
            // problem, so the workload would wrongly appear to recover.
            if workload.serving.is_empty() {
                return Err(AskError::NotApplicable(localize!(
                    self.lang,
                    AskCommandText::AlreadyDown,
                    object = workload.name()
                )));
            }
            return Ok(workload);
        }
        if !matches.is_empty() {
            let names = format_names(matches.into_iter().map(full_name), self.lang);
            return Err(AskError::Usage(localize!(
                self.lang,
                AskCommandText::Ambiguous,
                name = name,
                names = names
            )));
        }
        let kind_names = kinds.iter().map(|kind| kind.name()).collect::<Vec<_>>().join(", ");
        let text =
            localize!(self.lang, AskCommandText::NoWorkload, name = name, kinds = kind_names);
        Err(self.unknown_name_error(
            text,
            name,
            workloads.iter().map(|workload| workload.owner.1.to_string()).collect(),
        ))
    }

    /// Builds a usage error that suggests similar names.
    pub(super) fn unknown_name_error(
        &self,
        text: String,
        input: &str,
        candidates: Vec<String>,
    ) -> AskError {
        let mut similar = find_similar_words(input, candidates.iter().map(String::as_str));
        similar
            .extend(candidates.iter().filter(|name| name.ends_with(&format!("/{input}"))).cloned());
        let similar: OrderedSet<String> =
            if similar.is_empty() { candidates } else { similar }.into_iter().collect();
        let hint =
            localize!(self.lang, CliMessage::DidYouMean, names = format_names(&similar, self.lang));
        AskError::Usage(if similar.is_empty() { text } else { format!("{text}\n  {hint}") })
    }

    /// The problems that exist before any experiment, as pairs of object and description.
    pub fn existing_problems(&self) -> Vec<(String, String)> {
        let (lang, Ok(trial)) = (self.lang, self.settled_trial(1)) else { return Vec::new() };
        let mut problems = Vec::new();
        for node in self.nodes() {
            let name = format!("node/{}", node.metadata.name);
            if !survey::is_ready(node) {
                problems.push((name, localize!(lang, ProblemText::NodeNotReady)));
            } else if node.spec.unschedulable || is_under_pressure(node) {
                problems.push((name, localize!(lang, ProblemText::NodeUnschedulable)));
            }
        }
        let missing = self.missing_nodes().into_iter();
        problems.extend(
            missing.map(|name| (format!("node/{name}"), localize!(lang, ProblemText::NodeMissing))),
        );
        for workload in trial.survey.workloads.values() {
            let Some(ready) = workload.impaired else { continue };
            let text =
                localize!(lang, ProblemText::ReadyOf, ready = ready, wanted = workload.desired);
            let reason = shortage::diagnose_shortage(trial, workload, lang)
                .map(|shortage| format!(": {}", shortage.text));
            problems.push((workload.name(), text + &reason.unwrap_or_default()));
        }
        let budgets = trial.committed_state().of::<PodDisruptionBudget>();
        for budget in budgets
            .filter(|pdb| pdb.status.disruptions_allowed == 0 && pdb.status.current_healthy > 0)
        {
            let name = survey::workload_name(&(Kind::PodDisruptionBudget, budget.metadata.key()));
            problems.push((name, localize!(lang, ProblemText::BudgetExhausted)));
        }
        problems
    }

    /// The assumptions that all answers share.
    pub(super) fn assumptions(&self) -> Vec<AnswerAssumption> {
        let (lang, options) = (self.lang, &self.options);
        let start = match options.start_time {
            Some(span) => {
                localize!(lang, AssumptionText::StartsIn, time = format_duration(span, lang))
            }
            None => localize!(lang, AssumptionText::StartsAtOnce),
        };
        let boot = format_duration(options.node_time.unwrap_or(NODE_BOOT_TIME), lang);
        let nodes = match options.autoscale {
            Some(count) => localize!(lang, AssumptionText::Autoscaled, count = count, time = boot),
            None => localize!(lang, AssumptionText::NoNewNodes),
        };
        let mut scope = localize!(lang, AssumptionText::Judged);
        if !options.ignore.is_empty() {
            let names = format_names(&options.ignore, lang);
            scope = format!("{scope} {}", localize!(lang, AssumptionText::Ignored, names = names));
        }
        let version = self.base_plan.get().map(|plan| plan.cluster.kubernetes.to_string());
        let mut flags =
            localize!(lang, AssumptionText::Defaults, version = version.unwrap_or_default());
        if !options.settings.is_empty() {
            let names = format_names(&options.settings, lang);
            flags = format!("{flags} {}", localize!(lang, AssumptionText::Changed, names = names));
        }
        let entries = [
            (scope, "--ignore"),
            (start, "--start-time"),
            (nodes, "--autoscale"),
            (flags, "--set"),
        ];
        let standing = entries.into_iter().map(|(text, flag)| AnswerAssumption::new(text, flag));
        let specific = dump_assumptions::describe_dump(self.snapshot(), lang);
        specific.into_iter().map(AnswerAssumption::without_flag).chain(standing).collect()
    }
}

/// Reports file-level errors against the manifest instead of the generated scenario, which the user never
/// sees.
fn attribute_errors_to_manifests(loaded: &mut LoadOutcome<Plan>, manifests: &[String]) {
    for diagnostic in &mut loaded.diagnostics {
        let is_generated =
            loaded.files.get(diagnostic.place.file).is_some_and(|file| file.name == SCENARIO);
        let is_named = |name: &&String| diagnostic.args.contains(&("file", name.as_str().into()));
        if let Some(name) = manifests.iter().find(is_named).filter(|_| is_generated) {
            diagnostic.place = SourceLocation {
                file: loaded.files.add(name.as_str(), ""),
                ..SourceLocation::default()
            };
        }
    }
}

fn is_under_pressure(node: &Node) -> bool {
    let taints = node.spec.taints.iter();
    taints
        .filter(|taint| super::capacity::is_transient_taint(taint))
        .any(|taint| taint.key.ends_with("-pressure"))
}

/// Builds the base scenario from the options. A simulated kubelet would report its node as healthy, so
/// unhealthy nodes are crashed or cordoned.
fn base_script(snapshot: &InitialSnapshot, options: &AskOptions) -> ScenarioScript {
    let mut script =
        ScenarioScript { title: "prova ask".to_owned(), seed: 1, ..ScenarioScript::default() };
    let nodes = || snapshot.objects.iter().filter_map(Node::of);
    for node in nodes() {
        let name = quote_ron_string(&node.metadata.name);
        let (at, source) = match node.status.conditions.status(&READY) {
            Some(ConditionStatus::False) => {
                (SimTime::ZERO + Span::millis(1), format!("crash(node({name}))"))
            }
            Some(ConditionStatus::True) if is_under_pressure(node) => {
                (APPLY_AT, format!("cordon({name})"))
            }
            Some(ConditionStatus::True | ConditionStatus::Unknown) | None => continue,
        };
        let note = localize!(options.lang, ProblemText::UnhealthyInDump);
        script.steps.push(ScriptStep { at, action: ScriptAction::Plain(source), note });
    }
    script.steps.stable_sort_by_key(|step| step.at);
    if let Some(span) = options.start_time {
        let specs = snapshot.objects.iter().filter_map(Object::pod_spec);
        let images: OrderedSet<&Str> = specs
            .flat_map(|spec| spec.containers.iter())
            .map(|container| &container.image)
            .collect();
        let entry = |image: &&Str| format!("{}: (ready: \"{span}\")", quote_ron_string(image));
        script.setup.images = images.iter().map(entry).collect();
    }
    let Some(max) = options.autoscale else { return script };
    let boot = options.node_time.unwrap_or(NODE_BOOT_TIME);
    let size = format!("autoscale: (min: 0, max: {max}, boot: \"{boot}\")");
    for (number, template) in (1..).zip(node_pools::pool_templates(&snapshot.objects)) {
        let zone = zone_of(template).cloned();
        let group =
            format_node_group(&format!("autoscaled{number}-n"), template, zone.as_ref(), &size);
        script.setup.autoscaled.push((zone, group));
    }
    script
}
