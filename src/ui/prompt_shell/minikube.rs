//! `minikube ip` and `minikube service --url`, which other courses use to reach a NodePort.
//!
//! Simplified: the cluster's first Ready node is used in place of minikube's single node.

use prova_shell::Stream;

use crate::api::{Kind, ObjectKey, Service};
use crate::runner::Timeline;

use super::Workstation;
use super::programs::{Job, Turn};

impl Workstation {
    pub(super) fn run_minikube(&mut self, job: &Job, timeline: &Timeline) -> Turn {
        let world = timeline.run().sim().world();
        let is_ready = |name: &str| {
            let node = world.find(Kind::Node, &ObjectKey::new("", name));
            let status = node.map(|node| node.to_json()["status"]["conditions"].take());
            let mut conditions =
                status.iter().filter_map(|conditions| conditions.as_array()).flatten();
            conditions
                .any(|condition| condition["type"] == "Ready" && condition["status"] == "True")
        };
        let address =
            world.node_names().filter(|name| is_ready(name)).find_map(|name| world.runtime(name));
        let (mut words, mut namespace, mut args) = (Vec::new(), "default", job.args().iter());
        while let Some(word) = args.next() {
            match word.as_str() {
                "-n" | "--namespace" => namespace = args.next().map_or(namespace, String::as_str),
                "--url" => {}
                word => match word.strip_prefix("--namespace=") {
                    Some(name) => namespace = name,
                    None => words.push(word),
                },
            }
        }
        let text = match (&words[..], address.map(|runtime| runtime.address())) {
            (["ip"], Some(address)) => format!("{address}\n"),
            (["service", name], Some(address)) if job.args().iter().any(|word| word == "--url") => {
                let service = world.find(Kind::Service, &ObjectKey::new(namespace, *name));
                let Some(service) =
                    service.as_ref().and_then(|service| service.as_kind::<Service>())
                else {
                    return Turn::Fail(
                        1,
                        format!("minikube: service {namespace}/{name} was not found"),
                    );
                };
                let ports = service.spec.ports.iter().filter(|port| port.node_port != 0);
                let urls: String =
                    ports.map(|port| format!("http://{address}:{}\n", port.node_port)).collect();
                if urls.is_empty() {
                    return Turn::Fail(
                        1,
                        format!("minikube: service {namespace}/{name} has no node port"),
                    );
                }
                urls
            }
            _ => return Turn::NotSimulated(job.args().join(" ")),
        };
        self.table.external_output(job.pid, Stream::Stdout, text.as_bytes());
        Turn::Exit(0)
    }
}
