//! Caveats for provisioners that a pod or claim needs and that might not be installed.

use super::host_volumes::VolumeBindings;
use super::object_index::ObjectIndex;
use super::{Caveat, CaveatKind};
use crate::api::persistent_volume_claim::template_storage_class;
use crate::api::storage_capacity::{CsiStorageCapacity, is_capacity_tracking_enabled};
use crate::api::{Kind, Object, PersistentVolumeClaim, Resource as _, StorageClass};

/// The provisioners of local development clusters are simulated. A missing StorageClass is a failure, not a
/// caveat.
pub(super) fn storage_driver_caveats(
    object: &Object,
    (objects, bound): (&ObjectIndex<'_>, &VolumeBindings<'_>),
) -> Vec<Caveat> {
    let mut classes: Vec<&str> = Vec::new();
    let volumes = object.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter());
    let claims = volumes.filter_map(|volume| {
        let name = &volume.persistent_volume_claim.as_ref()?.claim_name;
        objects.find_by_name(Kind::PersistentVolumeClaim, (&object.meta().namespace, name))
    });
    classes.extend(claims.filter_map(PersistentVolumeClaim::of).map(|claim| claim.class()));
    let volumes = object.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter());
    let ephemeral = volumes.filter_map(|volume| {
        template_storage_class(&volume.ephemeral.get()?.volume_claim_template)
    });
    classes.extend(ephemeral);
    if let Object::StatefulSet(set) = object {
        let templates = set.spec.volume_claim_templates.iter();
        classes.extend(templates.filter_map(|template| template_storage_class(template)));
    }
    // An unused claim is provisioned immediately, unless its class waits for a consumer or the manifests
    // have a matching volume.
    let standalone = PersistentVolumeClaim::of(object);
    let standalone = standalone
        .filter(|claim| !bound.contains_key(&claim.metadata.key()))
        .map(|claim| claim.class());
    let needs_driver = |class: &StorageClass| {
        let name = class.metadata.name.as_str();
        class.provisions() && !class.is_on_machines() && (classes.contains(&name) || !class.waits())
    };
    let names = classes.iter().copied().chain(standalone);
    let found = names.filter_map(|name| objects.find_by_name(Kind::StorageClass, ("", name)));
    let found =
        found.filter(|class| StorageClass::of(class).is_some_and(|class| needs_driver(class)));
    let mut caveats = Vec::new();
    for class in found {
        caveats.push(Caveat::with_source(object, class, "provisioner", CaveatKind::Asks));
        if StorageClass::of(class).is_some_and(|class| needs_published_capacity(class, objects)) {
            // The pods' Services are affected too.
            let affected = objects.services_selecting(object).into_iter().chain([object]);
            let caveat = |subject| {
                Caveat::with_source(subject, class, "CSIStorageCapacity", CaveatKind::Brings)
            };
            caveats.extend(affected.map(caveat));
        }
    }
    caveats
}

/// Whether pods of this class must wait for the driver to publish its CSIStorageCapacity.
fn needs_published_capacity(class: &StorageClass, objects: &ObjectIndex<'_>) -> bool {
    let mut published = objects.objects_of_kind(Kind::CSIStorageCapacity);
    class.waits()
        && objects
            .find_by_name(Kind::CSIDriver, ("", &class.driver()))
            .is_some_and(is_capacity_tracking_enabled)
        && published.all(|object| CsiStorageCapacity::of(object, &class.metadata.name).is_none())
}
