//! The assumptions about a load: the CPU time of its requests, and the rate at which a script sends them.

use crate::api::{HorizontalPodAutoscaler, Kind, Str};
use crate::kernel::{OrderedSet, Span};
use crate::run::Run;
use crate::runtime::{ProgramFinding, WorkloadId};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::LocalizedText;
use crate::wire::cpu_waits::RequestCostEffect;
use crate::wire::decision_reasons::DecisionReason;
use crate::wire::hpa_report::MetricSource;

use super::open_questions::object_name;
use super::program_findings::top_owner;
use super::{Assumption, Untested};

const UNSENT_LOAD: LocalizedText = LocalizedText {
    tr: "{object}: {tool} Prova'da hiç istek göndermez, dolayısıyla hedefine yük binmedi. Yük için senaryoda `traffic` kullanın",
    en: "{object}: {tool} sends no requests in Prova, so its target got no load. For a load, use `traffic` in a scenario",
};

pub(super) const fn is_about_load(finding: &ProgramFinding) -> bool {
    matches!(
        finding,
        ProgramFinding::AssumedRequestCost { .. }
            | ProgramFinding::DelayedRequests
            | ProgramFinding::UnsentLoad(_)
    )
}

/// A remark for each workload that ran a load tool, such as `hey`.
pub(super) fn unsent_loads(run: &Run) -> Vec<Untested> {
    let mut loads: OrderedSet<(WorkloadId, &str)> = OrderedSet::new();
    for (workload, findings) in run.sim().world().program_findings() {
        for finding in findings {
            if let ProgramFinding::UnsentLoad(tool) = finding {
                loads.insert((top_owner(run, workload), *tool));
            }
        }
    }
    let remark = |((kind, key), tool): (WorkloadId, &str)| {
        let args = [("object", object_name(kind, &key)), ("tool", tool.to_owned())];
        Untested::new("load-not-sent", |lang| UNSENT_LOAD.fill(lang, &args))
    };
    loads.into_iter().map(remark).collect()
}

/// Names the workloads whose scripts sent fewer requests than they would in a real shell.
pub(super) fn slowed_scripts(run: &Run) -> Option<Assumption> {
    let mut workloads: OrderedSet<WorkloadId> = OrderedSet::new();
    for (workload, findings) in run.sim().world().program_findings() {
        if findings.contains(&ProgramFinding::DelayedRequests) {
            workloads.insert(top_owner(run, workload));
        }
    }
    (!workloads.is_empty()).then(|| Assumption::SlowedLoadSuffices(workloads.into_iter().collect()))
}

/// Names the images whose assumed CPU time for a request can decide the verdict: requests waited long for CPU, an
/// autoscaler measured that CPU, or an expectation bounds the latency.
pub(super) fn request_costs(run: &Run) -> Option<Assumption> {
    let bounds_latency = run.plan().expect.iter().any(
        |expected| matches!(&expected.value, Expectation::Requests(spec) if spec.bounds_latency()),
    );
    let mut costs: OrderedSet<(Str, Span)> = OrderedSet::new();
    for (workload, findings) in run.sim().world().program_findings() {
        for finding in findings {
            let ProgramFinding::AssumedRequestCost { image, cpu, effect } = finding else {
                continue;
            };
            if *effect == RequestCostEffect::Queue
                || bounds_latency
                || is_scaled_on_cpu(run, &top_owner(run, workload))
            {
                costs.insert((image.clone(), *cpu));
            }
        }
    }
    (!costs.is_empty()).then(|| Assumption::RequestsTakeCpu(costs.into_iter().collect()))
}

/// Whether an autoscaler has calculated the workload's replicas from its CPU usage.
fn is_scaled_on_cpu(run: &Run, (kind, key): &WorkloadId) -> bool {
    let Some(observation) = run.seen() else { return false };
    let scalers = observation.model.of::<HorizontalPodAutoscaler>().filter(|scaler| {
        let target = &scaler.spec.scale_target_ref;
        scaler.metadata.namespace == key.namespace
            && target.kind == *kind
            && target.name == key.name
    });
    let mut reasons = scalers.flat_map(|scaler| {
        observation.reasons.about(Kind::HorizontalPodAutoscaler, &scaler.metadata.key())
    });
    reasons.any(|(_, reason)| {
        let DecisionReason::HpaSync(report) = reason else { return false };
        report.metrics.iter().any(|metric| {
            let definition = &metric.definition;
            definition.source == MetricSource::Resource
                && definition.name == "cpu"
                && metric.calculation().is_some()
        })
    })
}
