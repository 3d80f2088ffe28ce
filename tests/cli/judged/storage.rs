//! PersistentVolumeClaim binding, and the verdict for claims that no pod uses.

use super::ExpectedOutcome::{Failed, Inconclusive, Passed};
use super::{assert_exit_codes, dir_with_file, pod_manifest, pod_with_volume, prova, stdout_text};

/// A claim with these fields in its metadata and in its spec.
fn claim_manifest(meta: &str, spec: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {{name: c, {meta}}}, spec: {{{spec} \
         accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 2Gi}}}}}}}}"
    )
}

/// A statically provisioned volume.
fn volume_manifest(meta: &str, spec: &str, size: &str) -> String {
    format!(
        "{{apiVersion: v1, kind: PersistentVolume, metadata: {{name: pv, {meta}}}, spec: {{{spec} \
         accessModes: [ReadWriteOnce], capacity: {{storage: {size}}}, hostPath: {{path: /d}}}}}}"
    )
}

fn storage_class_manifest(name: &str, provisioner: &str) -> String {
    format!(
        "{{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {{name: {name}}}, provisioner: {provisioner}}}"
    )
}

fn join_documents(parts: &[String]) -> String {
    parts.join("\n---\n")
}

#[test]
fn beta_storage_class_annotation_takes_precedence() {
    let old = |name: &str| {
        format!("annotations: {{volume.beta.kubernetes.io/storage-class: \"{name}\"}}")
    };
    let user = pod_with_volume("persistentVolumeClaim: {claimName: c}");
    let rows = [
        (
            Failed("storageclass…\"typo\" not found"),
            join_documents(&[claim_manifest(&old("typo"), ""), user.clone()]),
        ),
        (
            Failed("storageclass…\"typo\" not found"),
            join_documents(&[
                claim_manifest(&old("typo"), "storageClassName: standard,"),
                user.clone(),
            ]),
        ),
        (Passed, join_documents(&[claim_manifest(&old("standard"), ""), user.clone()])),
        (
            Passed,
            join_documents(&[
                volume_manifest(&old("manual"), "", "2Gi"),
                claim_manifest("", "storageClassName: manual,"),
                user,
            ]),
        ),
    ];
    assert_exit_codes("judged-old-class", &rows);
}

#[test]
fn claim_unsupported_by_the_provisioner_gets_no_volume() {
    let user = pod_with_volume("persistentVolumeClaim: {claimName: c}");
    let raw = pod_manifest(
        "volumes: [{name: v, persistentVolumeClaim: {claimName: c}}],",
        "volumeDevices: [{name: v, devicePath: /dev/x}]",
    );
    let selects = "selector: {matchLabels: {disk: ssd}},";
    let rows = [
        (Passed, join_documents(&[claim_manifest("", ""), user.clone()])),
        (
            Failed("does not support block volume"),
            join_documents(&[claim_manifest("", "volumeMode: Block,"), raw]),
        ),
        (
            Failed("Selector is not supported"),
            join_documents(&[claim_manifest("", selects), user.clone()]),
        ),
        // The local-path provisioner needs a scheduled pod, but this class binds immediately.
        (
            Failed("no node was specified"),
            join_documents(&[
                storage_class_manifest("fast", "rancher.io/local-path"),
                claim_manifest("", "storageClassName: fast,"),
                user,
            ]),
        ),
    ];
    assert_exit_codes("judged-drivers", &rows);
}

#[test]
fn unused_unbound_claim_is_reported() {
    let typo = claim_manifest("", "storageClassName: typo,");
    let manual = claim_manifest("", "storageClassName: manual,");
    let rows = [
        // The claim waits for its first consumer.
        (Passed, claim_manifest("", "")),
        // If other StorageClasses are defined, an unknown class name is probably a typo.
        (
            Failed("failed: persistentvolumeclaim/c…\"typo\" not found"),
            join_documents(&[storage_class_manifest("fast", "disk.example.com"), typo.clone()]),
        ),
        // The class's provisioner is not in the manifests.
        (
            Inconclusive("StorageClass/fast: provisioner"),
            join_documents(&[
                storage_class_manifest("fast", "disk.example.com"),
                claim_manifest("", "storageClassName: fast,"),
            ]),
        ),
        (
            Failed("failed: persistentvolumeclaim/c…\"manual\" not found"),
            join_documents(&[
                volume_manifest("", "storageClassName: manual,", "1Gi"),
                manual.clone(),
            ]),
        ),
        (
            Passed,
            join_documents(&[volume_manifest("", "storageClassName: manual,", "2Gi"), manual]),
        ),
        // The class may be defined elsewhere, so it only gets a note.
        (Passed, typo.clone()),
    ];
    assert_exit_codes("judged-lone-claims", &rows);
    let dir = dir_with_file("judged-lone-claim", "m.yaml", &typo);
    let output = stdout_text(&prova(&["run", "m.yaml", "--lang", "en", "--plain"], &dir));
    assert!(output.contains("it gets no volume: storageclass.storage.k8s.io \"typo\""), "{output}");
}
