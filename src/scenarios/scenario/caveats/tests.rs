//! Tests of the storage caveats, and a function that is shared with the tests of other caveats.

use super::*;
use crate::load::load_manifests;
use crate::source::InMemorySources;

pub(super) fn find_caveats_in_yaml(text: String) -> Vec<Caveat> {
    let sources = InMemorySources::new().with("a.yaml", text);
    let read = load_manifests(&["a.yaml"], &sources).value.expect("manifests");
    find_caveats(Catalog::built_in(), &read.iter().collect::<Vec<_>>(), &[])
}

#[test]
fn warns_about_unknown_provisioner_for_unused_pvc_with_immediate_binding() {
    let count = |mode: &str, more: &str| {
        let text = format!(
            "apiVersion: storage.k8s.io/v1\nkind: StorageClass\nmetadata: {{name: fast}}\nprovisioner: \
             nfs.example.com\nvolumeBindingMode: {mode}\n---\napiVersion: v1\nkind: PersistentVolumeClaim\n\
             metadata: {{name: a}}\nspec: {{accessModes: [ReadWriteOnce], storageClassName: fast, resources: \
             {{requests: {{storage: 1Gi}}}}}}\n{more}"
        );
        find_caveats_in_yaml(text).iter().filter(|caveat| caveat.turn == CaveatKind::Asks).count()
    };
    let volume = "---\napiVersion: v1\nkind: PersistentVolume\nmetadata: {name: v}\nspec: {accessModes: \
                  [ReadWriteOnce], storageClassName: fast, capacity: {storage: 1Gi}, hostPath: {path: /x}}\n";
    assert_eq!(count("Immediate", ""), 1);
    assert_eq!(count("WaitForFirstConsumer", ""), 0, "not requested yet");
    assert_eq!(count("Immediate", volume), 0, "it gets this one");
}
