//! An index of pods by the PersistentVolumeClaims they use, which avoids scanning all pods.

use crate::api::{ObjectKey, Pod, Str};
use crate::kernel::{OrderedMap, OrderedSet};

/// The claims that a pod names.
pub fn claims(pod: &Pod) -> impl Iterator<Item = ObjectKey> {
    pod.claim_names().map(|name| ObjectKey::new(pod.metadata.namespace.clone(), name))
}

/// The names of the pods by the claims that they name.
#[derive(Clone, Debug, Default)]
pub(super) struct ClaimUsers(OrderedMap<ObjectKey, OrderedSet<Str>>);

impl ClaimUsers {
    /// A pod came, changed or went.
    pub(super) fn change(&mut self, old: Option<&Pod>, new: Option<&Pod>) {
        if let (Some(old), Some(new)) = (old, new)
            && old.metadata.uid == new.metadata.uid
        {
            return; // Nobody can change the volumes of a pod.
        }
        for (pod, key) in old.into_iter().flat_map(|pod| claims(pod).map(move |key| (pod, key))) {
            if let Some(users) = self.0.get_mut(&key) {
                users.remove(&pod.metadata.name);
                if users.is_empty() {
                    self.0.remove(&key);
                }
            }
        }
        if let Some(pod) = new {
            for key in claims(pod) {
                self.0.entry(key).or_default().insert(pod.metadata.name.clone());
            }
        }
    }

    /// The names of the pods that name a claim.
    pub(super) fn of<'u>(&'u self, claim: &ObjectKey) -> impl Iterator<Item = &'u Str> + use<'u> {
        self.0.get(claim).into_iter().flatten()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Uid;
    use serde_json::json;

    fn pod(name: &str, uid: u64, named: &[&str]) -> Pod {
        let volume = |own: &&str| json!({"name": own, "persistentVolumeClaim": {"claimName": own}});
        let volumes: Vec<_> = named.iter().map(volume).collect();
        let mut pod: Pod = serde_json::from_value(json!({
            "metadata": {"name": name, "namespace": "default"},
            "spec": {"containers": [], "volumes": volumes},
        }))
        .expect("a pod");
        pod.metadata.uid = Uid::new(uid);
        pod
    }

    #[test]
    fn a_claim_knows_its_pods() {
        let mut users = ClaimUsers::default();
        let of = |users: &ClaimUsers, claim: &str| -> Vec<String> {
            users.of(&ObjectKey::new("default", claim)).map(ToString::to_string).collect()
        };
        let (first, second) = (pod("a", 1, &["x", "y"]), pod("b", 2, &["x"]));
        users.change(None, Some(&first));
        users.change(None, Some(&second));
        assert_eq!(
            (of(&users, "x"), of(&users, "y")),
            (vec!["a".into(), "b".into()], vec!["a".into()])
        );
        // Another pod of the same name: the first one went unseen.
        let next = pod("a", 3, &["z"]);
        users.change(Some(&first), Some(&next));
        assert_eq!((of(&users, "x"), of(&users, "z")), (vec!["b".into()], vec!["a".into()]));
        users.change(Some(&next), None);
        users.change(Some(&second), None);
        assert!(users.0.is_empty());
    }
}
