//! The claims of the chart's headline and of the autoscaler's decision.

use prova_api::{Kind, ObjectKey};
use prova_cluster::ActorRole;
use prova_kernel::Span;
use regex_lite::Captures;
use serde_json::Value;

use super::Claim;
use super::world::{World, number};

pub(super) const CLAIMS: &[Claim] = &[
    (r"^At (\d+) s,", |world, found| {
        // A sync that changes no status, such as one in which another pod is unready, leaves only its report.
        let key = ObjectKey::new("default", shown_scaler(world));
        let mut syncs = world.seen().reasons.about(Kind::HorizontalPodAutoscaler, &key);
        syncs.any(|(at, _)| at.as_secs() == number(found, 1))
    }),
    (r"scaled (?:up |down )?from (\d+) to (\d+) pod", |world, found| {
        let status = &scaler(world)["status"];
        status["currentReplicas"] == number(found, 1)
            && status["desiredReplicas"] == number(found, 2)
    }),
    (r"CPU was (above|below) target", |world, found| {
        is_above_target(world) == (&found[1] == "above")
    }),
    (r"the autoscaler kept (\d+) pod", is_unchanged_at),
    (r"held back a scale-\w+: (\d+) pod", |world, found| {
        is_unchanged_at(world, found) && is_above_target(world) == world.text.contains("a scale-up")
    }),
    (r"stayed at its maximum, (\d+) pod", |world, found| {
        is_unchanged_at(world, found)
            && scaler(world)["status"].to_string().contains("TooManyReplicas")
    }),
    (r"maxReplicas allowed no more", |world, _| {
        // Above the maximum, the controller scales down without reading metrics or setting `ScalingLimited`.
        // Source: kubernetes/kubernetes:pkg/controller/podautoscaler/horizontal.go `reconcileAutoscaler`.
        let scaler = scaler(world);
        let (status, max) = (&scaler["status"], &scaler["spec"]["maxReplicas"]);
        status.to_string().contains("TooManyReplicas")
            || status["currentReplicas"].as_u64() > max.as_u64()
                && status["desiredReplicas"] == *max
    }),
    (r"stayed at its minimum, (\d+) pod", |world, found| {
        is_unchanged_at(world, found) && scaler(world)["spec"]["minReplicas"] == number(found, 1)
    }),
    (r"Decision: (?:\d+ → )?(\d+) pod", |world, found| {
        scaler(world)["status"]["desiredReplicas"] == number(found, 1)
    }),
    (r"(\w+): (?:clients send )?([\d.]+) requests", clients_send),
    (r"Requests are being lost: (\d+)", |world, _| world.lost_within(Span::secs(3))),
];

/// The chart shows the first autoscaler of the manifests that still exists.
fn shown_scaler(world: &World<'_>) -> &'static str {
    if world.json(Kind::HorizontalPodAutoscaler, "frontend").is_null() {
        "backend"
    } else {
        "frontend"
    }
}

fn scaler(world: &World<'_>) -> Value {
    world.json(Kind::HorizontalPodAutoscaler, shown_scaler(world))
}

fn is_unchanged_at(world: &World<'_>, found: &Captures<'_>) -> bool {
    let status = &scaler(world)["status"];
    status["currentReplicas"] == number(found, 1) && status["desiredReplicas"] == number(found, 1)
}

fn is_above_target(world: &World<'_>) -> bool {
    let scaler = scaler(world);
    let utilization = |path: &str| scaler.pointer(&format!("{path}/averageUtilization"))?.as_u64();
    utilization("/status/currentMetrics/0/resource/current")
        > utilization("/spec/metrics/0/resource/target")
}

/// A client updates its rate only when it sends, so the rates may differ a little.
fn clients_send(world: &World<'_>, found: &Captures<'_>) -> bool {
    let clients = (0..).zip(world.run.sim().world().clients()).filter(|(number, traffic)| {
        let mut services =
            [&traffic.client().service].into_iter().chain(&*traffic.client().through);
        services.any(|service| service.name == found[1])
            && world.is_running(world.seen().directory.slot(ActorRole::Traffic(*number)))
    });
    let rate = clients.map(|(_, traffic)| traffic.rate()).sum::<u64>() as f64 / 1_000.0;
    (found[2].parse::<f64>().expect("a rate") - rate).abs() <= 1.0 + rate / 20.0
}
