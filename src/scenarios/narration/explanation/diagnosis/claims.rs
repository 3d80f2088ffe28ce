//! Diagnoses storage: claims without a volume, and volumes that a pod's node cannot use.

use crate::api::persistent_volume_claim::SELECTED_NODE;
use crate::api::{Kind, ObjectKey, PersistentVolume, PersistentVolumeClaim, Pod, ResourceList};
use crate::api::{Node, StorageClass, Str, VolumeAttachment};
use crate::runner::can_get_volume;
use crate::simulation_texts::diagnosis::ClaimDiagnosis;

use super::explainer::{format_requirement, grouped};
use super::{Args, Explainer, Finding, list, name};

/// A volume's or a claim's size, access modes and class.
fn format_terms(size: &ResourceList, modes: &[Str], class: &str) -> String {
    let size = size.get("storage").map(ToString::to_string).unwrap_or_default();
    format!("{size}, {}, storageClassName \"{class}\"", modes.join("+"))
}

impl<'r> Explainer<'r> {
    pub(super) fn claim_finding(&self, claim: &PersistentVolumeClaim) -> Option<Finding> {
        let claim_name = name(Kind::PersistentVolumeClaim, &claim.metadata.key());
        let args: Args<'_> = &[
            ("claim", &claim_name),
            ("class", &claim.class()),
            ("volume", &claim.spec.volume_name),
        ];
        let class = self.get::<StorageClass>("", claim.class());
        let awaits_consumer = class.is_some_and(StorageClass::waits)
            && claim.metadata.annotations.get(&SELECTED_NODE).is_none();
        let volumes = || self.model.of::<PersistentVolume>();
        let reason = if claim.status.phase == "Lost" {
            return Some(self.problem(ClaimDiagnosis::Lost, args));
        } else if claim.is_bound() {
            return None;
        } else if !claim.spec.volume_name.is_empty() {
            let reason = match self.get::<PersistentVolume>("", &claim.spec.volume_name) {
                Some(volume) => self.unsuitable_volume(claim, volume),
                None => Some(self.missing(
                    Kind::PersistentVolume,
                    &ObjectKey::new("", claim.spec.volume_name.clone()),
                )),
            };
            Some(
                self.in_progress(ClaimDiagnosis::NamesVolume, args)
                    .field("spec.volumeName")
                    .because(reason),
            )
        } else if can_get_volume(claim, self.model) {
            if awaits_consumer {
                return Some(self.remark(ClaimDiagnosis::AwaitsConsumer, args));
            }
            let failure = self.event(&claim.metadata, |event| event.reason == "ProvisioningFailed");
            let failure = failure.map(|event| {
                self.problem(ClaimDiagnosis::ProvisioningFails, &[("message", &event.message)])
            });
            let provisioning = class.filter(|class| class.provisions()).map(|class| {
                self.in_progress(
                    ClaimDiagnosis::Provisioning,
                    &[("provisioner", &class.provisioner)],
                )
            });
            failure.or_else(|| self.controller_outage()).or(provisioning)
        } else {
            let candidates = volumes()
                .filter(|volume| volume.class() == claim.class() || volume.claim().is_none());
            let nearest = candidates
                .max_by_key(|volume| (volume.class() == claim.class(), volume.claim().is_none()));
            let finding = match (class, claim.class()) {
                (Some(_), _) => self.problem(ClaimDiagnosis::NoProvisioner, args),
                (None, "") => self.problem(ClaimDiagnosis::NoClass, args),
                (None, class) => self
                    .problem(ClaimDiagnosis::UnknownClass, args)
                    .because([self.missing(Kind::StorageClass, &ObjectKey::new("", class))]),
            };
            // Static provisioning needs no StorageClass object. If a volume has the claim's class name,
            // report why that volume does not match instead of the missing StorageClass.
            match nearest.and_then(|volume| Some((volume, self.unsuitable_volume(claim, volume)?)))
            {
                Some((volume, mismatch)) if volume.class() == claim.class() => Some(mismatch),
                other => Some(
                    finding
                        .field("spec.storageClassName")
                        .because(other.map(|(_, mismatch)| mismatch)),
                ),
            }
        };
        Some(self.in_progress(ClaimDiagnosis::Unbound, args).because(reason))
    }

    fn unsuitable_volume(
        &self,
        claim: &PersistentVolumeClaim,
        volume: &PersistentVolume,
    ) -> Option<Finding> {
        let volume_name = name(Kind::PersistentVolume, &volume.metadata.key());
        if let Some(other) = volume.claim().filter(|_| !volume.is_kept_for(claim)) {
            let args: Args<'_> = &[
                ("volume", &volume_name),
                ("claim", &name(Kind::PersistentVolumeClaim, &other)),
                ("phase", &volume.status.phase),
            ];
            return Some(self.problem(ClaimDiagnosis::Taken, args));
        }
        let is_selected = claim
            .spec
            .selector
            .as_ref()
            .is_none_or(|selector| selector.matches(&volume.metadata.labels));
        let message = volume
            .mismatch(claim)
            .or_else(|| (!is_selected).then(|| "spec.selector".to_owned()))?;
        let args: Args<'_> = &[
            ("volume", &volume_name),
            (
                "offered",
                &format_terms(&volume.spec.capacity, &volume.spec.access_modes, volume.class()),
            ),
            (
                "wanted",
                &format_terms(
                    &claim.spec.resources.requests,
                    &claim.spec.access_modes,
                    claim.class(),
                ),
            ),
            ("message", &message),
        ];
        Some(self.problem(ClaimDiagnosis::Mismatch, args))
    }

    fn bound_volumes(&self, pod: &Pod) -> Vec<&'r PersistentVolume> {
        let claims = pod
            .claim_names()
            .filter_map(|claim| self.get::<PersistentVolumeClaim>(&pod.metadata.namespace, &claim));
        claims.filter_map(|claim| self.get("", &claim.spec.volume_name)).collect()
    }

    /// A claim of the pod that is missing or unbound, or whose volume is not attached to the pod's node.
    pub(super) fn claim_problem(&self, pod: &Pod) -> Option<Finding> {
        let unbound = pod.claim_names().find_map(|claim| {
            let key = ObjectKey::new(pod.metadata.namespace.clone(), claim);
            if self.model.get(Kind::PersistentVolumeClaim, &key).is_some() {
                return self.object_problem(Kind::PersistentVolumeClaim, &key);
            }
            let finding = self
                .problem(ClaimDiagnosis::NeedsClaim, &[("claim", &key.name)])
                .field("spec.volumes.persistentVolumeClaim.claimName");
            Some(finding.because([self.missing(Kind::PersistentVolumeClaim, &key)]))
        });
        let node = &pod.spec.node_name;
        let mut attachable = self
            .bound_volumes(pod)
            .into_iter()
            .filter(|volume| !node.is_empty() && volume.attacher().is_some());
        unbound.or_else(|| attachable.find_map(|volume| self.attachment_problem(volume, node)))
    }

    fn attachment_problem(&self, volume: &PersistentVolume, node: &str) -> Option<Finding> {
        let attachments = || {
            self.model.of::<VolumeAttachment>().filter(|attachment| {
                attachment.spec.source.persistent_volume_name == volume.metadata.name
            })
        };
        if attachments()
            .any(|attachment| attachment.spec.node_name == node && attachment.status.attached)
        {
            return None;
        }
        let args: Args<'_> =
            &[("volume", &name(Kind::PersistentVolume, &volume.metadata.key())), ("node", &node)];
        let Some(other) = attachments().find(|attachment| attachment.spec.node_name != node) else {
            return Some(
                self.in_progress(ClaimDiagnosis::Attaching, args).because(self.controller_outage()),
            );
        };
        let (other_node, claim) = (&other.spec.node_name, volume.claim()?);
        let mut pods = self
            .model
            .pods_on(other_node)
            .filter(|pod| pod.metadata.namespace == claim.namespace && !pod.is_terminal());
        let user = pods.find(|pod| pod.claim_names().any(|name| name == claim.name)).map(|pod| {
            let key = pod.metadata.key();
            self.object_problem(Kind::Pod, &key).unwrap_or_else(|| {
                self.problem(ClaimDiagnosis::InUse, &[("pod", &name(Kind::Pod, &key))])
            })
        });
        let finding = self.in_progress(
            ClaimDiagnosis::AttachedElsewhere,
            &[args, &[("other", other_node)]].concat(),
        );
        Some(
            finding
                .waiting(self.detach_wait(other))
                .because(user.or_else(|| self.node_problem(other_node))),
        )
    }

    /// Names, for each of these nodes, the pod's first volume whose node affinity excludes that node.
    pub(super) fn unreachable_volumes(&self, pod: &Pod, nodes: &[&Node]) -> Vec<Finding> {
        let volumes = self.bound_volumes(pod);
        let excluding = |node: &&&Node| {
            volumes.iter().find_map(|volume| {
                let required = volume.spec.node_affinity.as_ref()?.required.as_ref()?;
                let terms = &required.node_selector_terms;
                let requirements = terms.iter().flat_map(|term| &term.match_expressions);
                (!required.matches(&node.metadata.name, &node.metadata.labels))
                    .then(|| (volume.metadata.key(), list(requirements.map(format_requirement))))
            })
        };
        let findings = grouped(nodes, excluding).into_iter().filter_map(|(volume, nodes)| {
            let (key, topology) = volume?;
            let args: Args<'_> = &[
                ("volume", &name(Kind::PersistentVolume, &key)),
                ("topology", &topology),
                ("names", &list(nodes.iter().map(|node| &node.metadata.name))),
            ];
            let finding = self.problem(ClaimDiagnosis::OutOfReach, args);
            Some(finding.about(Kind::PersistentVolume, &key).field("spec.nodeAffinity"))
        });
        findings.collect()
    }
}
