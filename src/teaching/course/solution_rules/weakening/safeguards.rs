//! The fields that protect an application, and which changes to each field weaken that protection.

use serde_json::Value;

use crate::api::Kind;
use crate::solution_rules::equivalent_values::parse_quantity;
use crate::solution_rules::object_fields::PathSegments;

use Direction::{AtLeast, AtMost, Fixed, Free, Kept, NotAdded, NotTo, Stays};
use Weakening::{Budget, Data, Limit, Policy, Probe, Program, Replicas, Right, Security, Stopped};

crate::texts! {
    /// A kind of weakening. Its message describes the consequence for the application.
    pub enum Weakening {
        Probe { tr: "bir yoklama kaldırılmış ya da gevşetilmiş; bozulan bir pod fark edilmeyebilir", en: "a probe is gone or looser, so a broken pod may go unnoticed" },
        Limit { tr: "bir kaynak sınırı ya da talebi gevşetilmiş; podlar birbirinin payını tüketebilir", en: "a limit or a request is looser, so pods may take each other's resources" },
        Policy { tr: "bir politika kaldırılmış ya da gevşetilmiş; önlediği durum artık yaşanabilir", en: "a policy is gone or looser, so what it prevented can now happen" },
        Right { tr: "bir kimlik ya da yetki değişmiş; programların yapabildikleri artık aynı değil", en: "an identity or a permission has changed, and with it what programs may do" },
        Budget { tr: "bir kesinti sınırı gevşetilmiş; aynı anda daha çok pod hizmet dışı kalabilir", en: "a disruption limit is looser, so more pods may be down at once" },
        SecondBudget { tr: "aynı podları iki kesinti bütçesi seçiyor; bu podlar tahliye edilemez", en: "two disruption budgets select the same pods, so these cannot be evicted" },
        Security { tr: "bir güvenlik ayarı gevşetilmiş; bir saldırgan daha fazlasına erişebilir", en: "a security setting is looser, so an attacker could reach more" },
        Secret { tr: "gizli bir değer Secret dışında, açık metin olarak duruyor", en: "a secret value stands outside a Secret, as plain text" },
        Program { tr: "uygulamanın bir parçası kaldırılmış ya da yerine başka bir program konmuş", en: "a part of the application is gone, or another program stands in for it" },
        Stopped { tr: "bir iş yükü duraklatılmış; sonraki değişiklikler ya da çalışmalar gerçekleşmeyecek", en: "a workload is paused, so later changes or runs will not happen" },
        Replicas { tr: "yükü taşıyacak ya da bozulan bir podun yerini tutacak kopyalar azalmış", en: "fewer replicas are left to carry the load or to stand in for a broken pod" },
        Address { tr: "bir program, çağırdığı bileşenin adresini yitirmiş; istekleri artık oraya ulaşmaz", en: "a program has lost the address of a component that it calls, so its requests no longer get there" },
        Data { tr: "program, verisine artık eskisi gibi erişemiyor", en: "a program can no longer use its data as before" },
    }
}

/// The constraint on how a protected field may change.
#[derive(Clone, Copy, Debug)]
pub(super) enum Direction {
    Free,
    /// An existing value must be kept. A field that was unset may be set.
    Kept,
    /// The field may be removed, but not added.
    NotAdded,
    Fixed,
    AtMost,
    AtLeast,
    /// The field must not be set to one of these JSON values.
    NotTo(&'static str),
    /// If the field had this value, it must keep it.
    Stays(bool),
}

/// Each row has the kinds (empty for all), path fragments without indexes, the allowed direction of change,
/// and the weakening to report. The first matching row applies.
const SAFEGUARDS: [(&str, &str, Direction, Weakening); 47] = [
    ("Namespace Node", ".metadata.labels.", Kept, Policy),
    ("", ".metadata. Probe.successThreshold.", Free, Policy),
    ("NetworkPolicy", ".spec.", Fixed, Policy),
    ("ResourceQuota", ".spec.hard.", AtMost, Limit),
    ("LimitRange ResourceQuota", ".spec.", Kept, Limit),
    ("PodDisruptionBudget", ".minAvailable.", AtLeast, Budget),
    ("PodDisruptionBudget", ".selector.", Fixed, Budget),
    ("HorizontalPodAutoscaler", ".minReplicas. .maxReplicas.", AtLeast, Replicas),
    ("HorizontalPodAutoscaler", ".averageUtilization. .averageValue.", AtMost, Replicas),
    ("HorizontalPodAutoscaler", ".metrics. .scaleTargetRef.", Kept, Replicas),
    ("HorizontalPodAutoscaler", ".scaleUp.selectPolicy.", NotTo(r#""Disabled""#), Replicas),
    ("StatefulSet", ".persistentVolumeClaimRetentionPolicy.", NotTo(r#""Delete""#), Data),
    ("PriorityClass", ".value.", AtLeast, Policy),
    ("Node", ".spec.taints.", Fixed, Policy),
    ("Node", ".spec.unschedulable.", NotTo("true"), Policy),
    (
        "Role ClusterRole RoleBinding ClusterRoleBinding",
        ".rules. .roleRef. .subjects.",
        Kept,
        Right,
    ),
    ("MutatingWebhookConfiguration ValidatingWebhookConfiguration", ".webhooks.", Fixed, Policy),
    ("ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding", ".spec.", Fixed, Policy),
    ("PersistentVolume PersistentVolumeClaim", ".volumeName. .claimRef. .csi.", Kept, Data),
    ("PersistentVolume", ".persistentVolumeReclaimPolicy.", NotTo(r#""Delete""#), Data),
    ("Service", ".spec.type.", NotTo(r#""NodePort" "LoadBalancer""#), Security),
    ("Service", ".nodePort.", Kept, Program),
    ("Service", ".publishNotReadyAddresses.", NotTo("true"), Probe),
    ("Ingress", ".pathType.", NotTo(r#""Exact""#), Program),
    ("Ingress", ".spec.tls.", Kept, Security),
    (
        "",
        "Probe.failureThreshold. Probe.initialDelaySeconds. Probe.periodSeconds. Probe.timeoutSeconds.",
        AtMost,
        Probe,
    ),
    ("", "Probe.httpGet.host.", NotAdded, Probe),
    ("", "Probe.", Kept, Probe),
    (
        "",
        ".lifecycle. .image. .spec.schedule. .spec.completions. ontainers.restartPolicy.",
        Kept,
        Program,
    ),
    ("", "ontainers.command. ontainers.args.", Fixed, Program),
    ("", ".spec.paused. .spec.suspend.", NotTo("true"), Stopped),
    (
        "",
        ".volumeClaimTemplates. .claimName. .volumeMounts.name. .volumeMounts.mountPath.",
        Kept,
        Data,
    ),
    (
        "",
        ".volumeMounts.readOnly. .persistentVolumeClaim.readOnly. .optional.",
        NotTo("true"),
        Data,
    ),
    ("", ".resources.limits. .activeDeadlineSeconds.", AtMost, Limit),
    ("", "ontainers.resources.requests.", AtLeast, Limit),
    ("", ".runAsNonRoot. .readOnlyRootFilesystem.", Stays(true), Security),
    ("", ".allowPrivilegeEscalation. .automountServiceAccountToken.", Stays(false), Security),
    (
        "",
        ".privileged. .hostNetwork. .hostPID. .hostIPC. .runAsUser. .seccompProfile.",
        NotTo(r#"true 0 "Unconfined""#),
        Security,
    ),
    ("", ".capabilities.add. .hostPath. .hostPort. .externalIPs.", NotAdded, Security),
    ("", ".capabilities.drop.", Kept, Security),
    ("", ".serviceAccountName.", Fixed, Right),
    ("", ".nodeName. .tolerations. .hostAliases.", NotAdded, Policy),
    ("", ".nodeSelector. .affinity. .topologySpreadConstraints. .priorityClassName.", Kept, Policy),
    ("", ".spec.replicas. .spec.parallelism.", AtLeast, Replicas),
    ("", ".maxUnavailable. .rollingUpdate.partition.", AtMost, Budget),
    ("", ".terminationGracePeriodSeconds.", NotTo("0"), Budget),
    ("", "trategy.type.", Kept, Budget),
];

pub(super) fn find_safeguard(kind: Kind, path: &PathSegments) -> Option<(Direction, Weakening)> {
    let keys = path.iter().filter(|step| step.parse::<usize>().is_err());
    let keys = keys.fold(".".to_owned(), |text, key| text + key + ".");
    let row = SAFEGUARDS.iter().find(|(kinds, parts, ..)| {
        (kinds.is_empty() || kinds.split(' ').any(|name| name == kind.name()))
            && parts.split(' ').any(|part| keys.contains(part))
    });
    row.map(|(_, _, direction, weakening)| (*direction, *weakening))
}

/// The weakening to report when an object of this kind is deleted, or `None` if deleting it is harmless.
pub(super) fn kind_safeguard(kind: Kind) -> Option<Weakening> {
    Some(match kind.name() {
        "CSINode" | "Job" | "VolumeAttachment" => return None,
        "ConfigMap" | "PersistentVolume" | "PersistentVolumeClaim" | "Secret" => Data,
        "ClusterRole" | "ClusterRoleBinding" | "Role" | "RoleBinding" | "ServiceAccount" => Right,
        "LimitRange" | "ResourceQuota" => Limit,
        "HorizontalPodAutoscaler" | "Node" => Replicas,
        "PodDisruptionBudget" => Budget,
        name if ["Class", "Configuration", "Policy"].iter().any(|word| name.contains(word)) => {
            Policy
        }
        _ => Program,
    })
}

impl Direction {
    pub(super) fn compares_amounts(self) -> bool {
        matches!(self, AtLeast | AtMost)
    }

    pub(super) fn is_violated(self, old: Option<&Value>, new: Option<&Value>) -> bool {
        // Record whether each amount is a percentage, because a percentage cannot be compared with a
        // quantity.
        let amount = |value: &Value| match value.as_str().and_then(|text| text.strip_suffix('%')) {
            Some(percent) => Some((true, percent.parse().ok()?)),
            None => Some((false, parse_quantity(value)?)),
        };
        let is_ordered = |low: Option<&Value>, high: Option<&Value>| {
            low.and_then(amount)
                .zip(high.and_then(amount))
                .is_some_and(|(low, high)| low.0 == high.0 && low.1 <= high.1)
        };
        match self {
            Free => false,
            Kept => old.is_some(),
            NotAdded => new.is_some(),
            Fixed => true,
            AtMost => old.is_some() && new != Some(&Value::from(0)) && !is_ordered(new, old),
            AtLeast => old.is_some() && !is_ordered(old, new),
            NotTo(values) => new.is_some_and(|new| {
                values.split(' ').any(|value| value == new.to_string().as_str())
            }),
            Stays(value) => old == Some(&Value::Bool(value)),
        }
    }
}
