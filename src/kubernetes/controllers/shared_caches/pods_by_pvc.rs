//! An index of pods by the PersistentVolumeClaims they use, which avoids scanning all pods.

use crate::api::{ObjectKey, Pod, Str};
use crate::kernel::{OrderedMap, OrderedSet};

/// The keys of the claims that a pod references.
pub fn claim_keys(pod: &Pod) -> impl Iterator<Item = ObjectKey> {
    pod.claim_names().map(|name| ObjectKey::new(pod.metadata.namespace.clone(), name))
}

/// Maps each PersistentVolumeClaim to the names of the pods that use it.
#[derive(Clone, Debug, Default)]
pub(crate) struct PodsByPvc(OrderedMap<ObjectKey, OrderedSet<Str>>);

impl PodsByPvc {
    pub(crate) fn update(&mut self, old: Option<&Pod>, new: Option<&Pod>) {
        if let (Some(old), Some(new)) = (old, new)
            && old.metadata.uid == new.metadata.uid
        {
            return; // A pod's volumes are immutable.
        }
        for (pod, key) in old.into_iter().flat_map(|pod| claim_keys(pod).map(move |key| (pod, key)))
        {
            if let Some(users) = self.0.get_mut(&key) {
                users.remove(&pod.metadata.name);
                if users.is_empty() {
                    self.0.remove(&key);
                }
            }
        }
        if let Some(pod) = new {
            for key in claim_keys(pod) {
                self.0.entry(key).or_default().insert(pod.metadata.name.clone());
            }
        }
    }

    pub(crate) fn pods_using_claim<'u>(
        &'u self,
        claim: &ObjectKey,
    ) -> impl Iterator<Item = &'u Str> + use<'u> {
        self.0.get(claim).into_iter().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Uid;
    use serde_json::json;

    fn pod_with_claims(name: &str, uid: u64, claims: &[&str]) -> Pod {
        let volume =
            |claim: &&str| json!({"name": claim, "persistentVolumeClaim": {"claimName": claim}});
        let volumes: Vec<_> = claims.iter().map(volume).collect();
        let mut pod: Pod = serde_json::from_value(json!({
            "metadata": {"name": name, "namespace": "default"},
            "spec": {"containers": [], "volumes": volumes},
        }))
        .expect("a pod");
        pod.metadata.uid = Uid::new(uid);
        pod
    }

    #[test]
    fn index_tracks_the_pods_of_each_claim() {
        let mut users = PodsByPvc::default();
        let pods_using = |users: &PodsByPvc, claim: &str| -> Vec<String> {
            users
                .pods_using_claim(&ObjectKey::new("default", claim))
                .map(ToString::to_string)
                .collect()
        };
        let (first, second) =
            (pod_with_claims("a", 1, &["x", "y"]), pod_with_claims("b", 2, &["x"]));
        users.update(None, Some(&first));
        users.update(None, Some(&second));
        assert_eq!(
            (pods_using(&users, "x"), pods_using(&users, "y")),
            (vec!["a".into(), "b".into()], vec!["a".into()])
        );
        // The pod was recreated and its deletion was not observed.
        let next = pod_with_claims("a", 3, &["z"]);
        users.update(Some(&first), Some(&next));
        assert_eq!(
            (pods_using(&users, "x"), pods_using(&users, "z")),
            (vec!["b".into()], vec!["a".into()])
        );
        users.update(Some(&next), None);
        users.update(Some(&second), None);
        assert!(users.0.is_empty());
    }
}
