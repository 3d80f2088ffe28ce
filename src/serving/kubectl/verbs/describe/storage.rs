//! The descriptions of volumes, claims and storage classes.

use serde_json::Value;

use crate::context::Context;
use crate::error::Result;
use crate::go_formatting::join;
use crate::json_field_access::JsonFieldAccess;
use crate::resource_discovery;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, NAME, NAME_AND_NAMESPACE, fill_template, fill_template_per_item,
    format_column, format_list_section, format_phase,
};

/// Each volume source's field name, description and details template.
///
/// Simplified: the in-tree sources of cloud providers and storage vendors show as `<unknown>`.
const SOURCES: &[(&str, &str, &str)] = &[
    ("hostPath", "HostPath (bare host directory volume)", "Path:\t{path}\nHostPathType:\t{type}\n"),
    (
        "emptyDir",
        "EmptyDir (a temporary directory that shares a pod's lifetime)",
        "Medium:\t{medium}\nSizeLimit:\t{sizeLimit|<unset>}\n",
    ),
    (
        "secret",
        "Secret (a volume populated by a Secret)",
        "SecretName:\t{secretName}\nOptional:\t{optional|false}\n",
    ),
    (
        "configMap",
        "ConfigMap (a volume populated by a ConfigMap)",
        "Name:\t{name}\nOptional:\t{optional|false}\n",
    ),
    (
        "nfs",
        "NFS (an NFS mount that lasts the lifetime of a pod)",
        "Server:\t{server}\nPath:\t{path}\nReadOnly:\t{readOnly|false}\n",
    ),
    (
        "persistentVolumeClaim",
        "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
        "ClaimName:\t{claimName}\nReadOnly:\t{readOnly|false}\n",
    ),
    (
        "ephemeral",
        "EphemeralVolume (an inline specification for a volume that gets created and deleted with \
         the pod)",
        "",
    ),
    ("downwardAPI", "DownwardAPI (a volume populated by information about the pod)", "Items:\n"),
    ("projected", "Projected (a volume that contains injected data from multiple sources)", ""),
    (
        "local",
        "LocalVolume (a persistent volume backed by local storage on a node)",
        "Path:\t{path}\n",
    ),
    (
        "csi",
        "CSI (a Container Storage Interface (CSI) volume source)",
        "Driver:\t{driver}\nFSType:\t{fsType}\n?VolumeHandle:\t{volumeHandle}\nReadOnly:\
         \t{readOnly|false}\n",
    ),
    (
        "image",
        "Image (a container image or OCI artifact)",
        "Reference:\t{reference}\nPullPolicy:\t{pullPolicy}\n",
    ),
];

const PROJECTION: &str = "?SecretName:\t{secret.name}\n?{secret:if}Optional:\t{secret.\
                          optional|false}\n?{downwardAPI:if}DownwardAPI:\ttrue\n?ConfigMapName:\
                          \t{configMap.name}\n?{configMap:if}Optional:\t{configMap.optional|false}\
                          \n?TokenExpirationSeconds:\t{serviceAccountToken.expirationSeconds}\n";

/// Formats the volume source of a pod volume or a PersistentVolume.
pub(super) fn format_volume_source(volume: &Value) -> String {
    let Some((key, label, template)) = SOURCES.iter().find(|(key, ..)| volume.has_value_at(key))
    else {
        return "  <unknown>\n".to_owned();
    };
    let source = &volume[key];
    let mut text = format!("Type:\t{label}\n{}", fill_template(source, template));
    text += &match *key {
        "projected" => fill_template_per_item(source, "sources", PROJECTION),
        "downwardAPI" => fill_template_per_item(
            source,
            "items",
            "  {fieldRef.fieldPath}{resourceFieldRef.resource} -> {path}\n",
        ),
        "ephemeral" => format_claim(&source["volumeClaimTemplate"], ""),
        "csi" => {
            let attributes = source
                .string_entries_at("volumeAttributes")
                .into_iter()
                .map(|(key, value)| format!("    {key}={value}"));
            format!(
                "VolumeAttributes:\t{}\n",
                format_column(attributes).replace("<none>", "    <none>")
            )
        }
        _ => String::new(),
    };
    text.split_inclusive('\n').map(|line| format!("    {line}")).collect()
}

/// Formats the selector terms of a node affinity or an allowed topologies list.
fn format_selector_terms(terms: &[Value], indent: &str, list: &str) -> String {
    let requirement = |r: &Value| {
        format!(
            "{} {}{}",
            r.str_at("key"),
            fill_template(r, "{operator|in}").to_lowercase(),
            fill_template(r, "? [{values:spaced}]")
        )
    };
    let term = |(index, term): (usize, &Value)| {
        let text = join(term.array_at(list).iter().map(requirement), &format!("\n{indent}\t"));
        format!("{indent}Term {index}:\t{}\n", crate::go_formatting::non_empty_or(&text, "<none>"))
    };
    terms.iter().enumerate().map(term).collect()
}

pub(super) fn describe_volume(cx: &mut Context<'_>, volume: &Value) -> Result<String> {
    let mut text = fill_template(volume, NAME) + &fill_template(volume, LABELS_AND_ANNOTATIONS);
    text += &fill_template(
        volume,
        "Finalizers:\t{metadata.finalizers|[]}\nStorageClass:\t{spec.storageClassName}\n",
    );
    let claim = fill_template(volume, "?{spec.claimRef.namespace}/{spec.claimRef.name}");
    text += &format!("Status:\t{}\nClaim:\t{claim}\n", format_phase(volume, cx.now_nanos));
    text += &fill_template(
        &volume["spec"],
        "Reclaim Policy:\t{persistentVolumeReclaimPolicy}\nAccess \
         Modes:\t{accessModes:modes}\n?VolumeMode:\t{volumeMode}\nCapacity:\t{capacity.storage|0}\
         \nNode Affinity:\t",
    );
    text += &match volume.array_at("spec.nodeAffinity.required.nodeSelectorTerms") {
        [] => "<none>\n".to_owned(),
        required => {
            format!(
                "\n  Required Terms:\t\n{}",
                format_selector_terms(required, "    ", "matchExpressions")
            )
        }
    };
    Ok(text
        + &fill_template(volume, "Message:\t{status.message}\nSource:\n")
        + &format_volume_source(&volume["spec"]))
}

/// Formats a PersistentVolumeClaim. `status` is empty when the claim is the template of an ephemeral volume.
fn format_claim(claim: &Value, status: &str) -> String {
    let mut text = fill_template(claim, "StorageClass:\t{spec.storageClassName}\n") + status;
    text += &(fill_template(claim, "Volume:\t{spec.volumeName}\n")
        + &fill_template(claim, LABELS_AND_ANNOTATIONS));
    if !status.is_empty() {
        text += &fill_template(claim, "Finalizers:\t{metadata.finalizers|[]}\n");
    }
    text += &match claim.str_at("spec.volumeName") {
        "" => "Capacity:\t\nAccess Modes:\t\n".to_owned(),
        _ => fill_template(
            claim,
            "Capacity:\t{status.capacity.storage|0}\nAccess Modes:\t{status.accessModes:modes}\n",
        ),
    };
    text + &fill_template(
        &claim["spec"],
        "?VolumeMode:\t{volumeMode}\n?{dataSource:if}DataSource:\n?  \
         APIGroup:\t{dataSource.apiGroup}\n?  Kind:\t{dataSource.kind}\n?  \
         Name:\t{dataSource.name}\n",
    )
}

pub(super) fn describe_claim(cx: &mut Context<'_>, claim: &Value) -> Result<String> {
    let pods =
        cx.list(&resource_discovery::resource_path("v1", "pods", claim.namespace(), ""), "", "")?;
    let uses = |pod: &&Value| {
        pod.array_at("spec.volumes")
            .iter()
            .any(|volume| volume.str_at("persistentVolumeClaim.claimName") == claim.name())
            || claim
                .array_at("metadata.ownerReferences")
                .iter()
                .any(|owner| owner["uid"] == *pod.value_at("metadata.uid"))
    };
    let text = fill_template(claim, NAME_AND_NAMESPACE)
        + &format_claim(claim, &format!("Status:\t{}\n", format_phase(claim, cx.now_nanos)));
    let conditions = format_list_section(
        claim,
        "status.conditions",
        "Conditions:\n  Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage\n  \
         ----\t------\t-----------------\t------------------\t------\t-------\n",
        "  {type} \t{status} \t{lastProbeTime:time} \t{lastTransitionTime:time} \t{reason} \
         \t{message}\n",
    );
    Ok(format!(
        "{text}Used By:\t{}\n{conditions}",
        format_column(pods.iter().filter(uses).map(JsonFieldAccess::name))
    ))
}

pub(super) fn describe_storage_class(_: &mut Context<'_>, class: &Value) -> Result<String> {
    let is_default =
        class.annotation("storageclass.kubernetes.io/is-default-class") == Some("true");
    let mut text = fill_template(class, NAME)
        + if is_default { "IsDefaultClass:\tYes\n" } else { "IsDefaultClass:\tNo\n" };
    text += &fill_template(
        class,
        "Annotations:\t{metadata.annotations:set}\nProvisioner:\t{provisioner}\nParameters:\
         \t{parameters:set}\nAllowVolumeExpansion:\t{allowVolumeExpansion:bool|<unset>}\n",
    );
    text += if class.array_at("mountOptions").is_empty() {
        "MountOptions:\t<none>\n"
    } else {
        "MountOptions:\n"
    };
    text += &fill_template_per_item(class, "mountOptions", "  {}\n");
    text += &fill_template(
        class,
        "?ReclaimPolicy:\t{reclaimPolicy}\n?VolumeBindingMode:\t{volumeBindingMode}\n?\
         {allowedTopologies:if}AllowedTopologies:\t\n",
    );
    Ok(text
        + &format_selector_terms(
            class.array_at("allowedTopologies"),
            "  ",
            "matchLabelExpressions",
        ))
}
