//! Enforces `runAsNonRoot`. A container with this setting is not started if it would run as root.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/kuberuntime/security_context_others.go
//! `verifyRunAsNonRoot`.

use crate::api::Pod;
use crate::images::rules::default_user;
use crate::images::{Catalog, ImageUserSpec};
use crate::wire::cri::ContainerIndex;

/// Checks the container's user against `runAsNonRoot`. Unknown images are assumed to be non-root.
///
/// Errors: returns the kubelet's error message if the container fails the check.
pub(crate) fn verify_run_as_non_root(
    catalog: &Catalog,
    pod: &Pod,
    index: ContainerIndex,
) -> Result<(), String> {
    let Some(user) = index.must_not_be_root(&pod.spec) else { return Ok(()) };
    let Some(container) = index.of(&pod.spec) else { return Ok(()) };
    let message = match (user, default_user(catalog, &container.image)) {
        (Some(0), _) => "container's runAsUser breaks non-root policy".to_owned(),
        (Some(_), _) | (None, None | Some(ImageUserSpec::Uid(1..))) => return Ok(()),
        (None, Some(ImageUserSpec::Root | ImageUserSpec::Uid(0))) => {
            "container has runAsNonRoot and image will run as root".to_owned()
        }
        (None, Some(ImageUserSpec::Name(name))) => format!(
            "container has runAsNonRoot and image has non-numeric user ({name}), cannot verify user is non-root"
        ),
    };
    let meta = &pod.metadata;
    let pod = format!("{}_{}({})", meta.name, meta.namespace, meta.uid);
    Err(format!("{message} (pod: \"{pod}\", container: {})", container.name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};

    #[test]
    fn containers_known_to_run_as_root_are_rejected() {
        let rows = [
            (r#"{"image": "nginx"}"#, "{}", None),
            (r#"{"image": "nginx"}"#, r#"{"runAsNonRoot": true}"#, Some("image will run as root")),
            (
                r#"{"image": "nginx", "securityContext": {"runAsNonRoot": false}}"#,
                r#"{"runAsNonRoot": true}"#,
                None,
            ),
            (r#"{"image": "nginx"}"#, r#"{"runAsNonRoot": true, "runAsUser": 101}"#, None),
            (
                r#"{"image": "shop/web", "securityContext": {"runAsUser": 0}}"#,
                r#"{"runAsNonRoot": true, "runAsUser": 101}"#,
                Some("runAsUser breaks non-root policy"),
            ),
            (r#"{"image": "memcached"}"#, r#"{"runAsNonRoot": true}"#, Some("user (memcache)")),
            (r#"{"image": "shop/web"}"#, r#"{"runAsNonRoot": true}"#, None),
        ];
        for (container, context, message) in rows {
            let [container, context] = [container, context]
                .map(|text| serde_json::from_str::<serde_json::Value>(text).expect("JSON"));
            let spec = serde_json::json!({"containers": [container], "securityContext": context});
            let object = Object::from_json(Kind::Pod, serde_json::json!({"spec": spec}));
            let Ok(Object::Pod(pod)) = object else { panic!("a pod") };
            let error = verify_run_as_non_root(Catalog::built_in(), &pod, ContainerIndex(0)).err();
            let matches = match (&error, message) {
                (Some(error), Some(message)) => error.contains(message),
                (None, None) => true,
                _ => false,
            };
            assert!(matches, "{spec}: {error:?}");
        }
    }
}
