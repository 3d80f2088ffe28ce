//! Caveats for probes that may fail: files that no ConfigMap has, ports that no container seems to
//! open, or a Vault that must be unsealed first.
//!
//! The ports that the command of an `exec` probe asks are not looked at here: many a program opens one that
//! its manifest does not name, and where the ports of all images are known, the probe fails in the run
//! itself.

use super::host_volumes::Bound;
use super::impossible_mounts::Scene;
use super::missing_files::missing;
use super::nginx_config::opens;
use super::object_index::Objects;
use super::{Caveat, Turn};
use crate::api::pod_probes::Probe;
use crate::api::{Container, Object, PodSpec};
use crate::programs::models::vault_seal_status;
use crate::programs::rules::{listens, probe_port};
use crate::programs::{Catalog, shell};

/// Probes of an object's pods that could fail for good.
pub(super) fn failing(object: &Object, spec: &PodSpec, objects: &Objects<'_>) -> Vec<Caveat> {
    let scene = Scene { object, spec, objects, bound: &Bound::new() };
    let catalog = objects.catalog;
    let mut doubts = Vec::new();
    for own in spec.init_containers.iter().chain(&*spec.containers) {
        let probes = [
            ("startupProbe", &own.startup_probe),
            ("readinessProbe", &own.readiness_probe),
            ("livenessProbe", &own.liveness_probe),
        ];
        for (name, probe) in probes {
            let unheard = probe.as_ref().and_then(|probe| unheard(catalog, own, probe, spec));
            if let Some(port) = unheard.filter(|port| !opens((object, spec), objects, *port)) {
                let field = format!("spec.containers[{}].{name} ({port})", own.name);
                doubts.push(Caveat::new(object, &field, Turn::Unready));
            }
            let Some(asks) = probe.as_ref().and_then(|probe| beside(own, probe)) else { continue };
            let sealed = || {
                vault_seal_status::is_sealed(catalog, own, &asks, objects)
                    .then(|| vault_seal_status::UNSEAL.into())
            };
            if let Some(why) = missing(scene, &asks).or_else(sealed) {
                let field = format!("spec.containers[{}].{name} ({why})", own.name);
                doubts.push(Caveat::new(object, &field, Turn::Unready));
            }
        }
    }
    doubts
}

/// The port that a probe asks, if nobody can tell whether anybody listens there.
fn unheard(catalog: &Catalog, container: &Container, probe: &Probe, spec: &PodSpec) -> Option<i32> {
    let port = probe_port(container, probe)?;
    // Of known programs the run itself shows it, and all containers of a pod share one address.
    let is_open = spec.containers.iter().any(|own| listens(catalog, own, port) == Some(true));
    let is_shown = shell::ports(catalog, container).is_some();
    (listens(catalog, container, port).is_none() && !is_open && !is_shown).then_some(port)
}

/// The container as the command of a probe finds it.
fn beside(container: &Container, probe: &Probe) -> Option<Container> {
    let command = probe.exec.as_ref()?.command.clone();
    Some(Container { command, args: Vec::new(), ..container.clone() })
}

#[cfg(test)]
mod tests {
    use crate::scenario::caveats::tests::doubts;

    /// What is told of a readiness probe with this command.
    fn told(image: &str, command: &str) -> String {
        let pod = format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: m}}\ndata: {{ready.sh: exit 0}}\n---\napiVersion: \
             v1\nkind: Pod\nmetadata: {{name: p}}\nspec:\n  containers: [{{name: c, image: {image}, ports: \
             [{{containerPort: 8080}}], readinessProbe: {{exec: {{command: {command}}}}}, volumeMounts: [{{name: \
             m, mountPath: /h}}]}}]\n  volumes: [{{name: m, configMap: {{name: m, defaultMode: 0755}}}}]\n"
        );
        let found = doubts(pod);
        let fields = found.iter().filter_map(|own| own.field.split_once("readinessProbe "));
        fields.map(|(_, why)| why.to_owned()).collect()
    }

    #[test]
    fn nobody_can_tell_of_a_port_that_only_a_probe_names() {
        let told = |image: &str, port: i32, more: &str| {
            let pod = format!(
                "apiVersion: v1\nkind: Pod\nmetadata: {{name: p}}\nspec: {{containers: [{{name: c, image: {image}, \
                 ports: [{{containerPort: 8080}}], readinessProbe: {{httpGet: {{port: {port}}}}}}}{more}]}}\n"
            );
            let wanted = format!("spec.containers[c].readinessProbe ({port})");
            doubts(pod).iter().any(|own| own.field == wanted)
        };
        let beside = ", {name: d, image: \"shop/health:1\", ports: [{containerPort: 8081}]}";
        assert!(told("shop/web:1", 8081, ""));
        assert!(!told("shop/web:1", 8080, ""));
        assert!(!told("shop/web:1", 8081, beside));
        assert!(!told("haproxytech/kubernetes-ingress:3.1", 1042, ""));
    }

    #[test]
    fn a_probe_finds_its_script() {
        let rows = [
            ("shop/web:1", "[/h/ready.sh]", ""),
            ("shop/web:1", "[sh, -c, /h/ready.sh 5]", ""),
            ("shop/web:1", "[sh, -c, /h/raedy.sh 5]", "(/h/raedy.sh)"),
            ("shop/web:1", "[/scripts/ready.sh]", "(/scripts/ready.sh)"),
            ("shop/web:1", "[curl, -f, 'http://localhost:8080/']", ""),
            ("shop/web:1", "[curl, -f, 'http://localhost:8081/']", ""),
            ("shop/web:1", "[cat, /h/raedy]", "(/h/raedy)"),
            ("shop/web:1", "[test, '!', -f, /h/down]", ""),
            ("hashicorp/vault:1.20", "[sh, -ec, vault status]", ""),
            (
                "hashicorp/vault:1.20, args: [server]",
                "[sh, -ec, vault status]",
                "(vault operator unseal)",
            ),
        ];
        for (image, command, wanted) in rows {
            assert_eq!(told(image, command), wanted, "{image} {command}");
        }
    }
}
