//! Computes the pod template hash used in ReplicaSet names, and finds the ReplicaSet that matches a template.

use std::sync::Arc;

use prova_apimachinery::normal_form::is_same_revision_data;

use crate::api::omitted_values;
use crate::api::well_known_constants::LABEL_POD_TEMPLATE_HASH;
use crate::api::{ControllerRevision, Deployment, PodTemplateSpec, ReplicaSet, Str};
use crate::kernel::fnv;

use super::replica_counts::compare_by_creation;

/// The alphabet for generated names. It has no vowels, to avoid forming words.
/// Source: k8s.io/apimachinery `pkg/util/rand`.
const SAFE_ALPHABET: &[u8; 27] = b"bcdfghjklmnpqrstvwxz2456789";

/// Replaces every byte of `text` by a character of the safe alphabet.
pub fn safe_encode(text: &str) -> String {
    text.bytes().map(|byte| char::from(SAFE_ALPHABET[usize::from(byte) % 27])).collect()
}

/// The template hash used in names and in the `pod-template-hash` label.
///
/// The collision count `collisions` is included in the hash, so that a retry after a collision produces a
/// different hash.
///
/// Simplified: upstream hashes the printed Go value; this hashes the JSON form (fields in declaration order,
/// maps sorted) with the same FNV-32a. The hashes therefore differ from a real cluster's, but are equally
/// stable.
///
/// Invariant: the hash is computed after pod defaults are applied to the template. Saved sessions refer to
/// pod names that contain it.
pub fn compute_hash(template: &PodTemplateSpec, collisions: Option<i32>) -> Str {
    hash_template_json(
        &serde_json::to_vec(&template.with_pod_defaults()).unwrap_or_default(),
        collisions,
    )
}

/// Hashes a template's JSON and encodes the result for use in names.
pub fn hash_template_json(json: &[u8], collisions: Option<i32>) -> Str {
    // Saved sessions refer to pod names that were computed with the shown form of an omitted value.
    let shown = str::from_utf8(json).ok().map(omitted_values::shown_text);
    let mut hash = fnv::hash_32(shown.as_ref().map_or(json, String::as_bytes));
    if let Some(count) = collisions {
        let mut bytes = [0u8; 8];
        bytes[..4].copy_from_slice(&count.to_le_bytes());
        hash = fnv::extend_32(hash, &bytes);
    }
    safe_encode(&hash.to_string()).into()
}

/// Whether two templates are equal except for the hash label.
///
/// The label is ignored because the Deployment's template does not have it.
pub fn is_equal_ignoring_hash(a: &PodTemplateSpec, b: &PodTemplateSpec) -> bool {
    fn labels_without_hash(template: &PodTemplateSpec) -> impl Iterator<Item = (&Str, &Str)> {
        let labels = template.metadata.labels.iter();
        labels.filter(|(key, _)| **key != LABEL_POD_TEMPLATE_HASH)
    }
    let same_labels = labels_without_hash(a).eq(labels_without_hash(b));
    same_labels && a.metadata.annotations == b.metadata.annotations && a.spec == b.spec
}

/// The ReplicaSet that matches the current template. If several match, the oldest wins, to keep the choice
/// stable.
pub fn find_new_replica_set<'a>(
    deployment: &Deployment,
    sets: &'a [Arc<ReplicaSet>],
) -> Option<&'a Arc<ReplicaSet>> {
    let find = |is_equal: fn(&PodTemplateSpec, &PodTemplateSpec) -> bool| {
        sets.iter()
            .filter(|rs| is_equal(&rs.spec.template, &deployment.spec.template))
            .min_by(|a, b| compare_by_creation(a, b))
    };
    find(is_equal_ignoring_hash).or_else(|| find(is_equal_in_normal_form))
}

/// Like [`is_equal_ignoring_hash`], but normalizes both templates first, which is slower. This recognizes an
/// earlier template that is applied again with, for example, explicit defaults.
fn is_equal_in_normal_form(a: &PodTemplateSpec, b: &PodTemplateSpec) -> bool {
    let data = |template: &PodTemplateSpec| {
        let mut template = template.clone();
        template.metadata.labels = template.metadata.labels.without(&LABEL_POD_TEMPLATE_HASH);
        ControllerRevision::data_of(&template)
    };
    let mut containers = a.spec.containers.iter().zip(b.spec.containers.iter());
    containers.all(|(a, b)| a.image == b.image)
        && a.metadata.annotations == b.metadata.annotations
        && is_same_revision_data(&data(a), &data(b))
}

/// All ReplicaSets except `new_rs`.
pub fn find_old_replica_sets(
    sets: &[Arc<ReplicaSet>],
    new_rs: Option<&Arc<ReplicaSet>>,
) -> Vec<Arc<ReplicaSet>> {
    let is_new = |rs: &ReplicaSet| new_rs.is_some_and(|new| new.metadata.uid == rs.metadata.uid);
    sets.iter().filter(|rs| !is_new(rs)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Labels;

    fn template_with_image(image: &str) -> PodTemplateSpec {
        let container = crate::api::Container { image: image.into(), ..Default::default() };
        let mut template = PodTemplateSpec::default();
        template.metadata.labels = Labels::from_iter([("app", "web")]);
        template.spec.containers = [container].into();
        template
    }

    #[test]
    fn hash_depends_on_template_and_collision_count() {
        let hash = compute_hash(&template_with_image("a"), None);
        assert_eq!(hash, compute_hash(&template_with_image("a"), None));
        assert_ne!(hash, compute_hash(&template_with_image("b"), None));
        assert_ne!(hash, compute_hash(&template_with_image("a"), Some(1)));
        assert!(hash.bytes().all(|byte| SAFE_ALPHABET.contains(&byte)), "{hash}");
    }

    #[test]
    fn safe_encode_matches_upstream_for_digits() {
        assert_eq!(safe_encode("0123456789"), "456789bcdf");
    }

    #[test]
    fn template_comparison_ignores_the_hash_label() {
        let mut stamped = template_with_image("a");
        stamped.metadata.labels = stamped.metadata.labels.with(LABEL_POD_TEMPLATE_HASH, "x");
        assert!(is_equal_ignoring_hash(&template_with_image("a"), &stamped));
        assert!(!is_equal_ignoring_hash(&template_with_image("b"), &stamped));
    }
}
