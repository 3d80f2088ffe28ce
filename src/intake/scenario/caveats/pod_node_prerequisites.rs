//! Caveats for a pod's prerequisites outside the manifests: node files and classes, installed
//! drivers, signed certificates, and the user of an image.

use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::validation::APP_ARMOR;
use crate::api::{Kind, Object, PodSpec};
use crate::programs::Catalog;
use crate::programs::rules::user_of;
use crate::scenario::manifest::Manifest;
use crate::scenario::syntax_tree::Node;
use crate::wire::cri::ContainerIndex;

/// Fields that ask for something outside the manifests before a container may start: a profile that
/// lies on the node, a certificate that somebody signs.
///
/// Source: kubernetes/kubernetes:staging/src/k8s.io/api/core/v1/types.go `SeccompProfile`
/// `AppArmorProfile` `PodCertificateProjection`.
const HELD_BACK: [&str; 2] = ["localhostProfile", "podCertificate"];

/// The end of the folder in which a kubelet looks for drivers of `flexVolume`; its beginning differs between
/// clusters.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/apis/config/v1beta1/defaults.go `DefaultVolumePluginDir`.
const FLEX_DRIVERS: &str = "kubelet-plugins/volume/exec";

/// Pods whose containers start only once something outside the manifests is there.
pub(super) fn held_back(manifests: &[&Manifest]) -> Vec<Caveat> {
    fn asks(node: &Node, field: &str) -> bool {
        let mut entries = node.entries().iter();
        entries.any(|entry| entry.key == field || asks(&entry.value, field))
            || node.items().iter().any(|item| asks(item, field))
    }
    let items = manifests.iter().flat_map(|manifest| &manifest.objects);
    let mut doubts = Vec::new();
    for item in items.filter(|item| item.object.pod_spec().is_some()) {
        let object = &item.object;
        let mut doubt = |field: &str| doubts.push(Caveat::new(object, field, Turn::Waits));
        HELD_BACK.iter().filter(|field| asks(&item.node, field)).for_each(|field| doubt(field));
        let own = &object.meta().annotations;
        let annotations = object.template().map_or(own, |it| &it.metadata.annotations);
        // Where a profile stood before it became a field; the API server copies it there.
        // Source: kubernetes/kubernetes:pkg/registry/core/pod/strategy.go `applyAppArmorVersionSkew`.
        let profiles = annotations.iter().filter(|(key, profile)| {
            key.starts_with(APP_ARMOR) && profile.starts_with("localhost/")
        });
        profiles.for_each(|(key, _)| doubt(&format!("metadata.annotations[{key}]")));
    }
    doubts
}

/// What stands in a field, for all volumes of a pod that have it.
fn texts<'s>(spec: &'s PodSpec, field: &str) -> Vec<&'s str> {
    let text = |place| spec.rest.at(&format!("/volumes/{place}/{field}"))?.as_str();
    (0..spec.volumes.len()).filter_map(text).collect()
}

/// Fields of a pod that need something on the machines, where the manifests may bring it. What they do
/// not bring at all is missing, and no doubt.
pub(super) fn undecided(spec: &PodSpec, objects: &Objects<'_>) -> Vec<(&'static str, Turn)> {
    let has = |kind: Kind, name: Option<&str>| {
        objects.of_kind(kind).any(|it| name.is_none_or(|name| it.meta().name == name))
    };
    let class = spec.rest.get("runtimeClassName").and_then(|name| name.as_str());
    // Every machine has the usual handler. Source: containerd/containerd:docs/cri/config.md.
    let is_special = |own: &Object| own.meta().rest.get("handler").is_none_or(|it| it != "runc");
    let drivers = texts(spec, "csi/driver");
    let devices = spec.rest.get("resourceClaims").is_some();
    let is_flexible = |own: &Object| own.meta().rest.at("/spec/flexVolume").is_some();
    let claims = spec.volumes.iter().any(|own| own.persistent_volume_claim.is_some());
    let asks_flexible = !texts(spec, "flexVolume/driver").is_empty()
        || claims && objects.of_kind(Kind::PersistentVolume).any(is_flexible);
    let installs = |own: &&Object| {
        let paths = own.pod_spec().map(|spec| texts(spec, "hostPath/path")).unwrap_or_default();
        paths.iter().any(|path| path.contains(FLEX_DRIVERS))
    };
    let found = [
        (
            class
                .and_then(|name| objects.named(Kind::RuntimeClass, ("", name)))
                .is_some_and(is_special),
            "spec.runtimeClassName",
            Turn::Waits,
        ),
        (devices && has(Kind::DaemonSet, None), "spec.resourceClaims", Turn::Brings),
        (
            drivers.into_iter().any(|name| has(Kind::CSIDriver, Some(name))),
            "spec.volumes[].csi",
            Turn::Brings,
        ),
        (asks_flexible && objects.iter().any(installs), "spec.volumes[].flexVolume", Turn::Brings),
    ];
    found.into_iter().filter(|(there, ..)| *there).map(|(_, field, turn)| (field, turn)).collect()
}

/// Whether a container must not run as root, and nobody here knows as whom its image runs.
pub(super) fn has_unknown_user(catalog: &Catalog, spec: &PodSpec) -> bool {
    let all = spec.init_containers.iter().chain(&*spec.containers).zip(0..);
    let mut images =
        all.filter(|(_, place)| ContainerIndex(*place).must_not_be_root(spec) == Some(None));
    images.any(|(own, _)| user_of(catalog, &own.image).is_none())
}

#[cfg(test)]
mod tests {
    use crate::scenario::caveats::tests::doubts;

    /// What is told of a pod.
    fn told(metadata: &str, volume: &str, more: &str) -> Vec<String> {
        let pod = format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: p, {metadata}}}\nspec: {{containers: [{{name: c, image: \
             shop/web:1}}], volumes: [{{name: v, {volume}}}]}}\n{more}"
        );
        doubts(pod).into_iter().map(|own| own.field).collect()
    }

    #[test]
    fn a_profile_of_the_machine_counts_in_its_old_place_too() {
        let key = super::APP_ARMOR;
        let of = |profile: &str| told(&format!("annotations: {{{key}c: {profile}}}"), "", "");
        assert_eq!(of("localhost/mine"), [format!("metadata.annotations[{key}c]")]);
        assert!(of("runtime/default").is_empty());
    }

    #[test]
    fn a_driver_that_the_manifests_install_may_come() {
        let volume = "flexVolume: {driver: k8s/nfs}";
        assert!(told("", volume, "").is_empty(), "it is missing, and that is no doubt");
        let path = format!("/usr/libexec/kubernetes/{}", super::FLEX_DRIVERS);
        let installs = format!(
            "---\napiVersion: v1\nkind: Pod\nmetadata: {{name: i}}\nspec: {{containers: [{{name: c, image: \
             shop/i:1}}], volumes: [{{name: v, hostPath: {{path: {path}}}}}]}}\n"
        );
        assert_eq!(told("", volume, &installs), ["spec.volumes[].flexVolume"]);
    }
}
