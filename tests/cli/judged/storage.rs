//! Claims: whether they get a volume, and what the end of a run says of those that no pod uses.

use super::Expected::{Failed, Inconclusive, Passed};
use super::{all, mounts, out, pod, prova, with};

/// A claim with these fields in its metadata and in its spec.
fn claim(meta: &str, spec: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: c, {meta}}}, spec: {{{spec} \
         accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 2Gi}}}}}}}}"
    )
}

/// A volume that somebody has made.
fn volume(meta: &str, spec: &str, size: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: pv, {meta}}}, spec: {{{spec} \
         accessModes: [ReadWriteOnce], capacity: {{storage: {size}}}, hostPath: {{path: /d}}}}}}"
    )
}

fn class(name: &str, provisioner: &str) -> String {
    format!(
        "{{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {{name: {name}}}, provisioner: {provisioner}}}"
    )
}

fn together(parts: &[String]) -> String {
    parts.join("\n---\n")
}

#[test]
fn the_old_annotation_of_a_class_counts_first() {
    let old = |name: &str| {
        format!("annotations: {{volume.beta.kubernetes.io/storage-class: \"{name}\"}}")
    };
    let user = mounts("persistentVolumeClaim: {claimName: c}");
    let rows = [
        (
            Failed("storageclass…\"typo\" not found"),
            together(&[claim(&old("typo"), ""), user.clone()]),
        ),
        (
            Failed("storageclass…\"typo\" not found"),
            together(&[claim(&old("typo"), "storageClassName: standard,"), user.clone()]),
        ),
        (Passed, together(&[claim(&old("standard"), ""), user.clone()])),
        (
            Passed,
            together(&[
                volume(&old("manual"), "", "2Gi"),
                claim("", "storageClassName: manual,"),
                user,
            ]),
        ),
    ];
    all("judged-old-class", &rows);
}

#[test]
fn nobody_makes_what_the_driver_of_a_class_cannot() {
    let user = mounts("persistentVolumeClaim: {claimName: c}");
    let raw = pod(
        "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],",
        "volumeDevices: [{name: v, devicePath: /dev/x}]",
    );
    let selects = "selector: {matchLabels: {disk: ssd}},";
    let rows = [
        (Passed, together(&[claim("", ""), user.clone()])),
        (
            Failed("does not support block volume"),
            together(&[claim("", "volumeMode: Block,"), raw]),
        ),
        (Failed("Selector is not supported"), together(&[claim("", selects), user.clone()])),
        // It makes folders where the first pod runs, and nobody waits for one.
        (
            Failed("no node was specified"),
            together(&[
                class("fast", "rancher.io/local-path"),
                claim("", "storageClassName: fast,"),
                user,
            ]),
        ),
    ];
    all("judged-drivers", &rows);
}

#[test]
fn a_claim_without_pods_that_gets_no_volume_is_told() {
    let typo = claim("", "storageClassName: typo,");
    let manual = claim("", "storageClassName: manual,");
    let rows = [
        // It waits for its first pod.
        (Passed, claim("", "")),
        // Beside others the name is a wrong one.
        (
            Failed("failed: persistentvolumeclaim/c…\"typo\" not found"),
            together(&[class("fast", "disk.example.com"), typo.clone()]),
        ),
        // Whoever makes that class' volumes is not in the files.
        (
            Inconclusive("StorageClass/fast: provisioner"),
            together(&[class("fast", "disk.example.com"), claim("", "storageClassName: fast,")]),
        ),
        (
            Failed("failed: persistentvolumeclaim/c…\"manual\" not found"),
            together(&[volume("", "storageClassName: manual,", "1Gi"), manual.clone()]),
        ),
        (Passed, together(&[volume("", "storageClassName: manual,", "2Gi"), manual])),
        // The class may come from elsewhere: a word says that it is not here.
        (Passed, typo.clone()),
    ];
    all("judged-lone-claims", &rows);
    let place = with("judged-lone-claim", "m.yaml", &typo);
    let told = out(&prova(&["run", "m.yaml", "--lang", "en", "--plain"], &place));
    assert!(told.contains("it gets no volume: storageclass.storage.k8s.io \"typo\""), "{told}");
}
