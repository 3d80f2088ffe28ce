//! Misspelled names and invented tags of popular images fail to pull.

use std::sync::Arc;

use prova_api::{Kind, Pod, Resource as _};
use prova_runner::{Run, RunOptions};
use prova_scenario::source::InMemorySources;
use prova_scenario::{Overrides, load};

const MISSING: &str = "ngnix ngix:1.27 docker.io/library/bussybox nginx:broken nginx:1.27-alpin \
    nginx:12 nginx:management postgres:99999999999 redis:19.0 nginx:99 nginx:999 mysql:9999";
const EXISTING: &str = "nginx nginx:11.2 nginx:1.27-alpine3.20-slim redis:8.0-M02 python:3.14.0rc1 \
    mysql:26 mysql:26.7 mysql:26.7.0-oraclelinux9 mysql:26-oracle redis:2027.1 \
    alpine:20250108 ubuntu:noble-20250101 node:jod mono code shop/ngnix quay.io/nginx:broken web:broken";

/// Starts a pod for each image. Returns the images that failed to pull, and the Events.
fn failed_pulls(images: &str, cluster: &str) -> (Vec<String>, String) {
    let pod = |(index, image): (usize, &str)| {
        format!(
            "---\napiVersion: v1\nkind: Pod\nmetadata: {{name: p{index:02}}}\n\
             spec: {{containers: [{{name: main, image: '{image}'}}]}}\n"
        )
    };
    let manifest: String = images.split_whitespace().enumerate().map(pod).collect();
    let scenario =
        format!(r#"(title: "t", until: "90s", cluster: ({cluster}), apply: ["m.yaml"])"#);
    let sources = InMemorySources::new().with("s.ron", &scenario).with("m.yaml", &manifest);
    let plan = load(&["s.ron"], &Overrides::default(), &sources).value.expect("a plan");
    let mut run = Run::new(Arc::new(plan), RunOptions::default()).expect("a checked plan");
    run.finish();
    let pods = run.sim().world().stored(Kind::Pod);
    let failed = pods
        .iter()
        .filter_map(Pod::of)
        .filter(|pod| format!("{:?}", pod.status.container_statuses).contains("ImagePull"));
    let images = failed.map(|pod| pod.spec.containers[0].image.to_string()).collect();
    (images, format!("{:?}", run.sim().world().stored(Kind::Event)))
}

#[test]
fn only_mistakes_for_popular_images_fail_to_pull() {
    let (failed, events) = failed_pulls(&format!("{MISSING} {EXISTING}"), "");
    assert_eq!(failed, MISSING.split_whitespace().collect::<Vec<_>>());
    assert!(events.contains("prova explain P0223"), "{events}");
}

#[test]
fn declared_image_exists() {
    let (failed, _) = failed_pulls("nginx:broken ngnix", r#"images: {"nginx:broken": ()}"#);
    assert_eq!(failed, ["ngnix"]);
    let (failed, _) = failed_pulls("ngnix", r#"settings: {"image-registry-public": "false"}"#);
    assert!(failed.is_empty(), "{failed:?}");
}
