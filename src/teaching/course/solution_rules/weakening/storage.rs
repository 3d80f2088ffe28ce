//! Finds the claims that a repair has replaced by lesser ones.

use crate::api::{Kind, PersistentVolumeClaim};
use crate::simulation_texts::Key as _;

use super::safeguards::Weakening;
use super::{Comparison, Finding};
use crate::grader::grading_texts::GradingMessage;
use crate::solution_rules::object_fields::ObjectFields;
use crate::solution_rules::object_links::find_named;
use crate::solution_rules::object_rules::find_same_object;

/// The first property of a claim that its replacement lacks: the field, and its old and new value.
fn lost_claim_property(
    old: &PersistentVolumeClaim,
    new: &PersistentVolumeClaim,
) -> Option<(&'static str, String, String)> {
    let [size, new_size, capacity] =
        [&old.spec.resources.requests, &new.spec.resources.requests, &new.status.capacity]
            .map(|list| list.get("storage").copied().unwrap_or_default());
    let [mode, new_mode] = [old, new]
        .map(|claim| if claim.spec.volume_mode == "Block" { "Block" } else { "Filesystem" });
    let (modes, new_modes) = (&old.spec.access_modes, &new.spec.access_modes);
    if new_size.nano.max(capacity.nano) < size.nano {
        Some(("spec.resources.requests.storage", size.to_string(), new_size.to_string()))
    } else if !modes.iter().all(|mode| new_modes.contains(mode)) {
        Some(("spec.accessModes", modes.join(","), new_modes.join(",")))
    } else {
        (mode != new_mode).then(|| ("spec.volumeMode", mode.to_owned(), new_mode.to_owned()))
    }
}

/// The name and the claim of each of a workload's volumes whose claim exists.
fn claims_of<'o>(
    workload: &'o ObjectFields,
    objects: &'o [ObjectFields],
) -> Vec<(&'o str, &'o ObjectFields)> {
    let (kind, namespace) = (Kind::PersistentVolumeClaim, &workload.key.namespace);
    let volumes = workload.source.pod_spec().into_iter().flat_map(|spec| spec.volumes.iter());
    let claims = volumes.filter_map(|volume| {
        let name = &volume.persistent_volume_claim.as_ref()?.claim_name;
        Some((volume.name.as_str(), find_named(objects, kind, namespace, name)?))
    });
    claims.collect()
}

impl Comparison<'_> {
    /// Reports a workload whose claim was recreated, under any name, with less space, without one of its access
    /// modes or with another volume mode. A task that allows replacing the claim does not allow this.
    pub(super) fn lost_storage(&self, old: &ObjectFields) -> Option<Finding> {
        let new = find_same_object(old, self.after).filter(|_| !self.is_lenient)?;
        let current = claims_of(new, self.after);
        claims_of(old, self.before).into_iter().enumerate().find_map(
            |(index, (volume, earlier))| {
                let namesake = current.iter().find(|(name, _)| *name == volume);
                let (_, later) = namesake.or(current.get(index))?;
                let (path, before, after) = lost_claim_property(
                    earlier.source.as_kind::<PersistentVolumeClaim>()?,
                    later.source.as_kind::<PersistentVolumeClaim>()?,
                )?;
                let args = [
                    ("object", later.name()),
                    ("path", path.to_owned()),
                    ("before", before),
                    ("after", after),
                ];
                Some((Weakening::Data, GradingMessage::Differs.fill(self.lang, &args)))
            },
        )
    }
}
