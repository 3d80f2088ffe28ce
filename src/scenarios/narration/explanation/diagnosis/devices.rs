//! Diagnoses a pod that is unschedulable because no device is available, storage capacity is insufficient or
//! its claim is in use.

use serde_json::Value;

use crate::api::{Kind, Object, ObjectKey, Pod};
use crate::simulation_texts::diagnosis::SchedulingDiagnosis;

use super::{Args, Explainer, Finding, list, name};

fn items(json: &Value) -> impl Iterator<Item = &Value> {
    json.as_array().into_iter().flatten()
}

fn text(json: &Value) -> &str {
    json.as_str().unwrap_or_default()
}

impl Explainer<'_> {
    fn documents(&self, kind: &str) -> Vec<Value> {
        let objects = kind.parse().into_iter().flat_map(|kind: Kind| self.model.all(kind));
        objects.map(Object::to_json).collect()
    }

    /// Explains why a pod's DRA devices cannot be allocated. Reports how many devices exist, which are
    /// already allocated, and any DeviceTaintRules.
    pub(super) fn device_shortage(&self, pod: &Pod, names: &str) -> Finding {
        let (claims, slices) = (self.documents("ResourceClaim"), self.documents("ResourceSlice"));
        let is_own = |claim: &&Value| {
            items(&claim["metadata"]["ownerReferences"])
                .any(|owner| owner["name"] == pod.metadata.name.as_str())
        };
        let requests = claims
            .iter()
            .filter(is_own)
            .flat_map(|claim| items(&claim["spec"]["devices"]["requests"]));
        let classes = list(requests.map(|request| text(&request["exactly"]["deviceClassName"])));
        let limits = pod.spec.limits();
        let extended = list(
            limits
                .iter()
                .filter(|(name, _)| name.contains('/'))
                .map(|(name, count)| format!("resources.limits {name}: {count}")),
        );
        let classes = [extended, classes].into_iter().find(|text| !text.is_empty());
        let allocated = claims
            .iter()
            .flat_map(|claim| items(&claim["status"]["allocation"]["devices"]["results"]));
        let allocated: Vec<String> = allocated
            .map(|result| format!("{}/{}", text(&result["pool"]), text(&result["device"])))
            .collect();
        let args: Args<'_> = &[
            ("names", &names),
            ("classes", &classes.as_deref().unwrap_or("spec.resourceClaims")),
            ("used", &allocated.len()),
            ("devices", &list(&allocated)),
            ("all", &slices.iter().flat_map(|slice| items(&slice["spec"]["devices"])).count()),
        ];
        let rules = self.documents("DeviceTaintRule");
        let rules = list(rules.iter().map(|rule| {
            let (taint, selector) = (
                &rule["spec"]["taint"],
                rule["spec"]["deviceSelector"].to_string().replace('"', ""),
            );
            format!(
                "{} {}:{} {selector}",
                text(&rule["metadata"]["name"]),
                text(&taint["key"]),
                text(&taint["effect"])
            )
        }));
        let tainted = (!rules.is_empty())
            .then(|| self.remark(SchedulingDiagnosis::TaintedDevices, &[("rules", &rules)]));
        let text = if allocated.is_empty() {
            SchedulingDiagnosis::NoFittingDevice
        } else {
            SchedulingDiagnosis::NoDevice
        };
        self.problem(text, args).field("spec.resourceClaims").because(tainted)
    }

    /// Compares a pod's unbound claim with the capacity that the storage driver reports.
    pub(super) fn storage_shortage(&self, pod: &Pod) -> Option<Finding> {
        let mut claims = pod.claim_names().filter_map(|claim| {
            self.model.get(
                Kind::PersistentVolumeClaim,
                &ObjectKey::new(pod.metadata.namespace.clone(), claim),
            )
        });
        let claim = claims.find(|claim| claim.to_json()["status"]["phase"] != "Bound")?;
        let (spec, mut capacities) =
            (&claim.to_json()["spec"], self.documents("CSIStorageCapacity"));
        capacities.retain(|capacity| capacity["storageClassName"] == spec["storageClassName"]);
        let args: Args<'_> = &[
            ("claim", &name(claim.kind(), &claim.key())),
            ("wanted", &text(&spec["resources"]["requests"]["storage"])),
            ("free", &list(capacities.iter().map(|capacity| text(&capacity["capacity"])))),
        ];
        Some(
            self.problem(SchedulingDiagnosis::NoCapacity, args)
                .about(claim.kind(), &claim.key())
                .field("spec.resources"),
        )
    }

    /// Names the pod that is already using a claim with the access mode `ReadWriteOncePod`.
    pub(super) fn exclusive_claim(&self, pod: &Pod) -> Option<Finding> {
        let others = self.all::<Pod>(&pod.metadata.namespace);
        let mut others =
            others.filter(|other| !other.spec.node_name.is_empty() && !other.is_terminal());
        others.find_map(|other| {
            let claim =
                pod.claim_names().find(|claim| other.claim_names().any(|name| name == *claim))?;
            let args: Args<'_> =
                &[("claim", &claim), ("pod", &name(Kind::Pod, &other.metadata.key()))];
            Some(self.problem(SchedulingDiagnosis::ExclusiveClaim, args).field("spec.accessModes"))
        })
    }
}
