//! `fits FILE`: whether manifests are scheduled, what a quota refuses, who is preempted, and how many
//! more replicas would fit.

use serde_json::{Value, json};

use crate::api::{Kind, Object, ObjectKey, Str};
use crate::ask::answer::{Answer, Assumed, Experiment, answers};
use crate::ask::manifest_values::without_values;
use crate::ask::outcome::{Outcome, Row, State, all_recover, row, with_pending};
use crate::ask::remedy::{Needs, quota, scaler_of};
use crate::ask::script::{Script, Step, Words, quoted, reference};
use crate::ask::study::{Refusal, Study};
use crate::ask::survey::{self, Class, SCALABLE, Workload};
use crate::ask::trial::{Claim, PATIENCE, QUIET, Subject, TICK, Trial};
use crate::ask::{capacity, listed, say, shortage};
use crate::kernel::{OrderedSet, Span};
use crate::lab::{Status, each};
use crate::narration::shorten_messages::bounded;
use crate::scenario::plan::APPLY_AT;
use crate::texts::Lang;
use crate::texts::ask::{Asking, Assuming, Finding, Noting, Summing};

use super::Question;
use super::rollout::min_ready;

pub(super) const QUESTION: Question = Question {
    name: "fits",
    arguments: &["DOSYA"],
    about: Asking::Fits,
    options: &[],
    is_a_risk: true,
    ask,
};

const APPLY: &str = "kubectl apply ";
const CREATE_JOB: &str = "kubectl create job ";
/// For so many workloads, and up to so many replicas, the headroom is measured.
const HEADROOM_MAX: (usize, usize) = (5, 200);

struct Fits {
    /// The argument as it was given.
    name: String,
    objects: Vec<Object>,
    /// What the manifests need and a dump leaves out; each with its name.
    stand_ins: Vec<(String, Value)>,
    /// The custom resources whose pods are not simulated.
    unsimulated: Vec<ObjectKey>,
}

fn ask(study: &Study, arguments: &[String]) -> Result<Vec<Answer>, Refusal> {
    let step = |file: &String| Step {
        at: APPLY_AT,
        action: Words::Apply(file.clone()),
        note: String::new(),
    };
    let steps = study.inputs.manifests.iter().map(step).collect();
    // Without an expectation the plan would have the caveats of another kind of verdict.
    let expect = vec!["eventually(that: leader(etcd))".to_owned()];
    let plan = study.plan(&Script { steps, expect, ..study.base.clone() })?;
    let objects: Vec<Object> = plan.steps.iter().flat_map(|step| step.objects.clone()).collect();
    let custom =
        plan.doubts.iter().map(|own| own.subject()).filter(|of| matches!(of.kind, Kind::Custom(_)));
    let unsimulated =
        custom.map(|of| ObjectKey::new(of.namespace.as_str(), of.name.as_str())).collect();
    let (name, stand_ins) =
        (arguments.first().cloned().unwrap_or_default(), stand_ins(study, &objects));
    let fits = Fits { name, objects, stand_ins, unsimulated };
    answers(study, &[fits], study.seeds(3))
}

/// Empty ConfigMaps, Secrets and ServiceAccounts, and definitions of custom kinds.
fn stand_ins(study: &Study, objects: &[Object]) -> Vec<(String, Value)> {
    let empty = study.dump().stand_ins_for(objects).into_iter().map(|own| {
        let (kind, key) = (own.kind(), own.key());
        let metadata = json!({"name": key.name.as_str(), "namespace": key.namespace.as_str()});
        let mut json = json!({"apiVersion": "v1", "kind": kind.name(), "metadata": metadata});
        if let Some(data) = own.to_json().get("data") {
            json["data"] = data.clone();
        }
        (survey::name(&(kind, key)), json)
    });
    let all = study.snapshot().objects.iter().chain(objects);
    let defined =
        all.filter(|own| own.kind() == Kind::CustomResourceDefinition).map(Object::to_json);
    let defined: Vec<Value> = defined.map(|mut own| own["spec"].take()).collect();
    let is_defined = |kind: &Kind| {
        defined.iter().any(|it| it["group"] == kind.group() && it["names"]["kind"] == kind.name())
    };
    let kinds = objects
        .iter()
        .map(Object::kind)
        .filter(|kind| matches!(kind, Kind::Custom(_)) && !is_defined(kind));
    let definitions = kinds.collect::<OrderedSet<Kind>>().into_iter().map(|kind| {
        let (group, version) = kind.api_version().split_once('/').unwrap_or_default();
        let schema = json!({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}});
        let name = format!("{}.{group}", kind.plural());
        let json = json!({
            "apiVersion": "apiextensions.k8s.io/v1",
            "kind": "CustomResourceDefinition",
            "metadata": {"name": name, "annotations": {"api-approved.kubernetes.io": "unapproved"}},
            "spec": {
                "group": group,
                "scope": if kind.is_namespaced() { "Namespaced" } else { "Cluster" },
                "names": {"kind": kind.name(), "plural": kind.plural()},
                "versions": [{"name": version, "served": true, "storage": true, "schema": schema}],
            },
        });
        (format!("crd/{name}"), json)
    });
    empty.chain(definitions).collect()
}

impl Fits {
    /// The manifests' workloads. A CronJob stands for one Job of its own.
    fn workloads(&self) -> Vec<Workload> {
        let workload = |object: &Object| {
            let (kind, key) = (object.kind(), object.key());
            let is_suspended = || object.to_json()["spec"]["suspend"] == true;
            let (owner, class) = if kind == Kind::CronJob {
                let name = format!("{}-manual", key.name);
                ((Kind::Job, ObjectKey::new(key.namespace, name)), Class::Batch)
            } else if kind == Kind::Job && !is_suspended() {
                ((kind, key), Class::Batch)
            } else if kind == Kind::Pod {
                ((kind, key), Class::Bare)
            } else if kind == Kind::DaemonSet {
                ((kind, key), Class::Daemon)
            } else {
                SCALABLE.contains(&kind).then_some(((kind, key), Class::Replicated))?
            };
            Some(Workload::new(owner, class))
        };
        self.objects.iter().filter_map(workload).collect()
    }

    /// Applies the manifests and plays until the cluster has settled; gives the commands' errors.
    fn apply(&self, study: &Study, trial: &mut Trial) -> Result<Vec<Str>, Refusal> {
        let known = trial.answered();
        let mut steps = Vec::new();
        if !self.stand_ins.is_empty() {
            // Their namespaces may come with the manifests.
            let homes = self.objects.iter().filter(|own| own.kind() == Kind::Namespace);
            let home = |own: &Object| json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": own.meta().name.as_str()}});
            let all = homes.map(home).chain(self.stand_ins.iter().map(|(_, json)| json.clone()));
            let text = all.map(|own| own.to_string()).collect::<Vec<_>>().join("\n---\n");
            steps.push(Words::Plain(format!("apply(inline({}))", quoted(&text))));
        }
        let files = study.inputs.manifests.iter().cloned().map(Words::Apply);
        let count = steps.len() + study.inputs.manifests.len();
        trial.apply(study, steps.into_iter().chain(files).collect())?;
        trial.settle((PATIENCE, Span::mins(5)), &mut |own| {
            own.answers(known, APPLY).count() >= count
        });
        for own in self.objects.iter().filter(|own| own.kind() == Kind::CronJob) {
            // Unlike `create_job`, this step names the Job, which expectations may then name too.
            let ObjectKey { namespace, name } = own.key();
            let command = format!("create job {name}-manual --from=cronjob/{name} -n {namespace}");
            trial.act(study, format!("kubectl({})", quoted(&command)), String::new())?;
        }
        let pause = self.objects.iter().map(min_ready).max().unwrap_or(Span::ZERO);
        trial.settle((QUIET + pause, PATIENCE), &mut |_| false);
        let errors = trial.answers(known, APPLY).chain(trial.answers(known, CREATE_JOB));
        let errors = errors.filter_map(|own| own.as_ref().err());
        Ok(errors.map(|text| without_values(text, &self.objects).into()).collect())
    }

    fn claims(&self, trial: &Trial, workloads: &[Workload], lang: Lang) -> Vec<Claim> {
        let answer = |to, failed: bool| format!("answer(to: {}, failed: {failed})", quoted(to));
        let mut parts = vec![answer(APPLY, false), format!("not({})", answer(APPLY, true))];
        if self.objects.iter().any(|own| own.kind() == Kind::CronJob) {
            parts.push(format!("not({})", answer(CREATE_JOB, true)));
        }
        let accepted = format!("all([{}])", parts.join(", "));
        let note = say!(lang, Noting::Accepted, object = self.name);
        let mut claims = vec![(Subject::Command, trial.expects("settles", &accepted, &note))];
        for own in workloads {
            let of = reference(own.owner.0, &own.owner.1);
            let that = if own.class == Class::Batch {
                // One that has ended may be deleted at once, whether or not it ever got a node.
                let pods = quoted(&format!("pod/{}-*", own.owner.1));
                let has_run =
                    format!("not(exists({of})), event(reason: \"Scheduled\", about: {pods})");
                format!(
                    "any([all([{has_run}]), all([pods(of: {of}, at_least: 1), pods(of: {of}, phase: Pending, exactly: 0)])])"
                )
            } else if [Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet].contains(&own.owner.0)
            {
                with_pending(trial, own, format!("rolled_out({of})"))
            } else {
                with_pending(trial, own, format!("ready({of})"))
            };
            let note = say!(lang, Noting::IsPlaced, object = own.name());
            claims.push((
                Subject::Workload(own.owner.clone()),
                trial.expects("settles", &that, &note),
            ));
        }
        for key in &self.unsimulated {
            let that = format!(
                "pods(of: {}, phase: Pending, exactly: 0)",
                quoted(&format!("pod/{key}-*"))
            );
            claims.push((
                Subject::Command,
                trial.expects("settles", &that, &say!(lang, Noting::IsPlaced, object = key)),
            ));
        }
        claims.extend(all_recover(
            trial,
            &|own| workloads.iter().any(|it| it.owner == own.owner),
            lang,
        ));
        claims
    }

    fn explain(
        &self,
        trial: &Trial,
        (workloads, errors): (&[Workload], &[Str]),
        outcome: &mut Outcome,
        lang: Lang,
    ) {
        let (model, mut needs) = (trial.model(), Needs::default());
        for line in errors.iter().flat_map(|own| own.lines()) {
            outcome.breaks(
                trial,
                (trial.begins, self.name.clone()),
                say!(lang, Finding::ApplyRefused),
                bounded(line),
            );
            let named = self.objects.iter().find(|own| {
                let suffix = if own.kind() == Kind::CronJob { "-manual" } else { "" };
                ["", suffix].iter().any(|it| line.contains(&format!("\"{}{it}\"", own.meta().name)))
            });
            needs.push(named.into_iter().flat_map(|own| quota(line, &own.meta().namespace, 1)));
        }
        let is_told = |own: &&Workload| {
            model.get(own.owner.0, &own.owner.1).is_some()
                || errors.is_empty() && outcome.fails(own)
        };
        for own in workloads.iter().filter(is_told).collect::<Vec<_>>() {
            let pods = shortage::pods_of(own, model);
            let nodes: OrderedSet<&Str> =
                pods.iter().map(|pod| &pod.spec.node_name).filter(|it| !it.is_empty()).collect();
            let placed = pods.iter().filter(|pod| !pod.spec.node_name.is_empty()).count();
            if !outcome.fails(own) {
                let text = match placed {
                    0 if own.class == Class::Batch => Finding::HasRun,
                    0 => Finding::NoPods,
                    _ => Finding::RunsOn,
                };
                let text = say!(lang, text, count = placed, nodes = listed(nodes, lang));
                outcome.rows.push(row(trial, own, State::Placed, text));
                continue;
            }
            let (shortage, wanted) = (
                shortage::of(trial, own, lang).unwrap_or_else(|| shortage::past(trial, own)),
                survey::wanted(&own.owner, model),
            );
            let wanted = wanted.unwrap_or(pods.len().max(1));
            let text = match placed < wanted {
                true => say!(lang, Finding::PlacedOf, placed = placed, wanted = wanted),
                false => say!(lang, Finding::RolloutStops),
            };
            outcome.rows.push(row(trial, own, State::Short, format!("{text}: {}", shortage.text)));
            outcome.breaks(
                trial,
                (shortage.since.unwrap_or(trial.begins), own.name()),
                text,
                shortage.text.clone(),
            );
            needs.add(trial, (&own.owner, &shortage), wanted.saturating_sub(placed).max(1));
        }
        let others =
            trial.survey.judged().filter(|own| workloads.iter().all(|it| it.owner != own.owner));
        for own in others.filter(|own| outcome.fails(own)).collect::<Vec<_>>() {
            let shortage = outcome.lacks_pods(trial, own, lang);
            needs.add(trial, (&own.owner, &shortage), shortage.unschedulable.len());
        }
        outcome.rows.extend(victims(trial, lang));
        outcome.rows.sort_by_key(|own| own.state);
        outcome.remedies = needs.into_changes(trial);
    }
}

/// A row for each workload of which pods were preempted.
fn victims(trial: &Trial, lang: Lang) -> impl Iterator<Item = Row> {
    let hit = trial.watch.records().filter(|(_, own)| !own.preempted.is_empty());
    hit.map(move |(owner, record)| {
        let (count, pods) = (record.preempted.len(), listed(&record.preempted, lang));
        let text = say!(lang, Finding::Preempted, count = count, pods = pods);
        row(trial, &Workload::new(owner.clone(), Class::Replicated), State::Preempted, text)
    })
}

/// The spec of a workload that lacked pods in the dump.
fn spec_if_impaired(trial: &Trial, own: &Workload) -> Option<Value> {
    trial.survey.workloads.get(&own.owner)?.impaired?;
    trial.model().get(own.owner.0, &own.owner.1)?.to_json().get("spec").cloned()
}

/// How many more replicas are scheduled in a fork, without preempting a pod, and what stops the next.
fn headroom(study: &Study, trial: &Trial, own: &Workload) -> Result<Option<String>, Refusal> {
    let (lang, model, (kind, key)) = (study.lang, trial.model(), &own.owner);
    let (Some(pod), Some(wanted)) =
        (shortage::pods_of(own, model).pop(), survey::wanted(&own.owner, model))
    else {
        return Ok(None);
    };
    let room = capacity::places_for(&pod.spec, trial).min(HEADROOM_MAX.1);
    let placed = |trial: &Trial| {
        shortage::pods_of(own, trial.model())
            .iter()
            .filter(|pod| !pod.spec.node_name.is_empty())
            .count()
    };
    let (mut fork, mut count) = (trial.clone(), wanted);
    if let Some(scaler) = scaler_of(&own.owner, model) {
        let scaler = reference(Kind::HorizontalPodAutoscaler, &scaler.metadata.key());
        fork.act(study, format!("delete({scaler})"), String::new())?;
        fork.wait(TICK + TICK);
    }
    fork.act(study, format!("scale({}, {})", reference(*kind, key), wanted + room), String::new())?;
    let victims =
        |trial: &Trial| trial.watch.records().map(|(_, it)| it.preempted.len()).sum::<usize>();
    fork.settle((QUIET, PATIENCE), &mut |fork| {
        let preempts = victims(fork) > victims(trial);
        count = if preempts { count } else { placed(fork) };
        preempts || count >= wanted + room
    });
    let count = count.saturating_sub(wanted);
    let why = shortage::of(&fork, own, lang).filter(|_| count < room).map(|why| why.text);
    Ok(Some(match why {
        _ if count >= HEADROOM_MAX.1 => {
            say!(lang, Noting::AtLeastMore, object = own.name(), count = count)
        }
        Some(why) => say!(lang, Noting::MoreUntil, object = own.name(), count = count, why = why),
        None => say!(lang, Noting::More, object = own.name(), count = count),
    }))
}

impl Experiment for Fits {
    fn title(&self, lang: Lang) -> String {
        say!(lang, Asking::FitsTitle, file = self.name)
    }

    fn words(&self) -> Vec<String> {
        vec![QUESTION.name.to_owned(), self.name.clone()]
    }

    fn play(&self, study: &Study, mut trial: Trial) -> Result<Outcome, Refusal> {
        let (lang, workloads) = (study.lang, self.workloads());
        let before: Vec<_> = workloads.iter().map(|own| spec_if_impaired(&trial, own)).collect();
        let errors = self.apply(study, &mut trial)?;
        // A manifest that leaves a broken workload as it is does not break it.
        let is_changed = |(own, before): &(Workload, Option<Value>)| {
            before.is_none() || *before != spec_if_impaired(&trial, own)
        };
        let changed = workloads.into_iter().zip(before).filter(is_changed);
        let workloads: Vec<Workload> = changed.map(|(own, _)| own).collect();
        trial.judge_by(study, self.claims(&trial, &workloads, lang))?;
        let mut outcome = Outcome::of(&trial, lang);
        outcome.add_harmed(&trial, None, lang);
        let failed: Vec<String> =
            workloads.iter().filter(|own| outcome.fails(own)).map(Workload::name).collect();
        outcome.rows.retain(|row| !failed.contains(&row.object));
        self.explain(&trial, (&workloads, &errors), &mut outcome, lang);
        let harmed = trial.survey.judged().filter(|own| outcome.fails(own)).map(Workload::name);
        let (harmed, victims) = (harmed.collect::<Vec<_>>(), outcome.objects(&[State::Preempted]));
        let mut summary = if !errors.is_empty() {
            say!(lang, Summing::Refused)
        } else if !failed.is_empty() {
            say!(lang, Summing::NotPlaced, names = listed(&failed, lang))
        } else if !harmed.is_empty() {
            say!(lang, Summing::Displaces, names = listed(&harmed, lang))
        } else {
            say!(lang, if workloads.is_empty() { Summing::NoWorkloads } else { Summing::Placed })
        };
        if !victims.is_empty() {
            summary = format!(
                "{summary} {}",
                say!(lang, Summing::Preempts, names = listed(victims, lang))
            );
        }
        outcome.summary = summary;
        if outcome.status != Status::Failed && failed.is_empty() && trial.script.seed == 1 {
            let is_scalable = |own: &&Workload| SCALABLE.contains(&own.owner.0);
            let measured: Vec<&Workload> =
                workloads.iter().filter(is_scalable).take(HEADROOM_MAX.0).collect();
            for note in each(measured, |own| headroom(study, &trial, own)) {
                outcome.notes.extend(note?);
            }
        }
        Ok(outcome)
    }

    fn assumptions(&self, study: &Study) -> Vec<Assumed> {
        let names = listed(self.stand_ins.iter().map(|(name, _)| name), study.lang);
        let stand_ins =
            (!names.is_empty()).then(|| say!(study.lang, Assuming::StandIns, names = names));
        stand_ins
            .into_iter()
            .chain([say!(study.lang, Assuming::NoWebhooks)])
            .map(Assumed::fixed)
            .collect()
    }
}
