//! Derives the behavior of a container's program from its command, its image and its role in the
//! pod.
//!
//! An `AppModel` is what is left of a program here. The place suggests one (what runs for ever, what
//! ends), the command says how it ends if it can be read (`shell`), and what a scenario says of the
//! image counts more than both.

use std::cell::Cell;
use std::sync::Arc;

use crate::api::pod::RestartPolicy;
use crate::api::service::ServiceType;
use crate::api::{ObjectKey, Pod, Service, Str, Uid};
use crate::kernel::{Shared, SimTime, Span};
use crate::wire::Cx;
use crate::wire::Note;
use crate::wire::cri::{ContainerId, ContainerIndex, RunState};
use crate::wire::node_machine_messages::{AppModel, AppSaid, Rules, Target};

use super::Runtime;
use super::config::said_of;
use super::container_process::End;
use super::dns_resolver::{LAME_DUCK, is_cluster_dns};
use super::endpoint_selection::Ends;
use super::program_model_cache::{Program, Questions};
use super::sandbox::Sandbox;
use crate::programs::rules::warms_up;
use crate::programs::shell::{self, Behavior, Need, Term};

/// A model with what a command says of its program, which began `late` after the container.
fn over(course: &Behavior, usual: &AppModel, late: Span) -> AppModel {
    let mut model = usual.clone();
    match course.end {
        shell::End::Exits(after, code) => {
            (model.runs_for, model.exit_code) = (Some(late + after), code);
        }
        shell::End::Never => model.runs_for = None,
        shell::End::Unknown(after) => {
            let after = late + after;
            model.runs_for = model.runs_for.map(|span| span + after);
            model.listens_after += after;
            model.ready_after += after;
        }
    }
    if let Some(after) = course.serves
        && !matches!(course.end, shell::End::Unknown(_))
    {
        // `prepare; nc -lk 8080`: nobody listens before.
        model.listens_after += late + after;
        model.ready_after += late + after;
    }
    match course.term {
        Term::Unknown => {}
        Term::Nothing => model.ignores_sigterm = true,
        Term::Ends(span, code) => (model.stops_after, model.stop_code) = (span, code),
    }
    model.memory = course.load.memory.or(model.memory);
    model.idle_cpu_milli = course.load.cpu_milli.unwrap_or(model.idle_cpu_milli);
    if let Some(ports) = &course.ports {
        model.ports = Some(ports.as_slice().into());
    }
    if course.serves.is_none() {
        // Nobody listens, whatever the manifest says of ports.
        model.ports = Some(Arc::new([]));
    }
    model
}

/// The Service that a command of a pod in the namespace `own` means.
fn service_of(need: &Need, own: &Str) -> ObjectKey {
    ObjectKey::new(need.namespace.as_deref().unwrap_or(own), need.service.as_str())
}

/// The Service called `name` whose variables (`NAME_SERVICE_HOST` …) the containers of a pod get: one of its
/// own namespace unless `enableServiceLinks` is false, and always that of the API server. None if there is
/// no such Service, or if it has no address.
///
/// Source: kubernetes/kubernetes:pkg/kubelet/kubelet_pods.go `getServiceEnvVarMap`.
/// Simplified: the kubelet watches Services itself; here it reads them from kube-proxy's rules, which may be
/// a second older, so that not every node needs a copy.
fn linked(rules: &Rules, pod: &Pod, name: &str) -> Option<Arc<Service>> {
    let of = |namespace: &str| {
        let service = rules.get(&ObjectKey::new(namespace, name))?.service.clone();
        let has_address = !service.spec.cluster_ip.is_empty() && !service.spec.is_headless();
        has_address.then_some(service)
    };
    let wants = pod.spec.rest.get("enableServiceLinks").and_then(serde_json::Value::as_bool);
    let own = if wants == Some(false) { None } else { of(&pod.metadata.namespace) };
    own.or_else(|| if name == OWN_SERVICE.1 { of(OWN_SERVICE.0) } else { None })
}

/// Before the first rules are written nobody knows of any Service.
fn knows_services(rules: &Rules) -> bool {
    const OWN: ObjectKey = ObjectKey {
        namespace: arcstr::literal!(OWN_SERVICE.0),
        name: arcstr::literal!(OWN_SERVICE.1),
    };
    rules.get(&OWN).is_some()
}

/// The API server's Service: its namespace and its name.
const OWN_SERVICE: (&str, &str) = ("default", "kubernetes");
/// The port of that Service.
const HTTPS: i32 = 443;

impl Runtime {
    /// How the program of a container behaves, and what its command says of it.
    pub(super) fn model_of(&mut self, pod: &Pod, index: ContainerIndex, image: &Str) -> Program {
        if let Some(model) = self.models.get(image) {
            return (model.clone(), None);
        }
        let start = (pod, index, knows_services(&self.rules));
        let is_plain =
            index.of(&pod.spec).is_none_or(|own| self.known_of(pod, &own.name).is_none());
        let is_there = |name: &str| linked(&self.rules, pod, name).is_some();
        if let Some(program) = self.plain.of(start, is_there).filter(|_| is_plain) {
            return program.clone();
        }
        let questions = Questions::default();
        let course = self.course_of(pod, index, (&self.rules, &questions));
        let program =
            (self.played(pod, index, (course.as_ref(), Span::ZERO)), course.map(Box::new));
        if is_plain {
            self.plain.keep(start, questions, &program);
        }
        program
    }

    /// The model of a container whose command does `course`, `late` later than it could.
    fn played(
        &self,
        pod: &Pod,
        index: ContainerIndex,
        (course, late): (Option<&Behavior>, Span),
    ) -> Arc<AppModel> {
        let suggested = self.suggested(pod, index);
        let model = course.map(|course| Arc::new(over(course, suggested, late)));
        let model = model.unwrap_or_else(|| suggested.clone());
        let own = index.of(&pod.spec);
        let ports = own
            .filter(|_| course.is_none_or(|course| course.serves.is_some()))
            .and_then(|own| shell::ports(&self.config.catalog, own));
        let model = match ports {
            Some(ports) => Arc::new(AppModel { ports: Some(ports.into()), ..(*model).clone() }),
            None => model,
        };
        let late =
            own.map(|own| warms_up(&self.config.catalog, own)).filter(|late| *late > Span::ZERO);
        let model = match late {
            Some(late) => Arc::new(AppModel {
                listens_after: model.listens_after + late,
                ready_after: model.ready_after + late,
                ..(*model).clone()
            }),
            None => model,
        };
        let image = own.map(|own| own.image.as_str()).unwrap_or_default();
        let model = if is_cluster_dns(pod) {
            Arc::new(AppModel { stops_after: LAME_DUCK, ..(*model).clone() })
        } else {
            model
        };
        let said = said_of(&self.config.apps.by_image, image);
        let model = said.map_or_else(|| model.clone(), |said| Arc::new(said.over(&model)));
        let known = own.and_then(|own| self.known_of(pod, &own.name));
        known.map_or_else(|| model.clone(), |known| Arc::new(known.over(&model)))
    }

    /// What is known of a container of this pod, or of all pods of its controller.
    fn known_of(&self, pod: &Pod, container: &Str) -> Option<&AppSaid> {
        let known = &self.config.apps.by_owner;
        if known.is_empty() {
            return None;
        }
        let controller = pod.metadata.controller().map(|owner| owner.uid);
        let of = |uid: Uid| known.get(&(uid, container.clone()));
        of(pod.metadata.uid).or_else(|| controller.and_then(of))
    }

    /// The model of a container whose command nobody reads.
    pub(super) fn plain_model(&self, pod: &Pod, index: ContainerIndex) -> Arc<AppModel> {
        self.played(pod, index, (None, Span::ZERO))
    }

    /// The model of a container that has long been at work: it has found whom it needs.
    pub(super) fn settled_model(&self, pod: &Pod, index: ContainerIndex) -> AppModel {
        let course =
            shell::course(&self.config.catalog, (&pod.spec, index), &pod.metadata, &|_| Some(true));
        (*self.played(pod, index, (course.as_ref(), Span::ZERO))).clone()
    }

    /// What a container at this place usually does.
    fn suggested(&self, pod: &Pod, index: ContainerIndex) -> &Arc<AppModel> {
        let apps = &self.config.apps;
        let own = index.of(&pod.spec);
        let is_sidecar = own.is_some_and(|own| own.restart_policy.is_some());
        // A server never ends, wherever it stands.
        let ends = !own.is_some_and(|own| shell::is_server(&self.config.catalog, own));
        if index.is_init(&pod.spec) && !is_sidecar && ends {
            &apps.init
        } else if pod.spec.restart_policy == RestartPolicy::Always
            || is_sidecar
            || own.is_some_and(|own| shell::serves(&self.config.catalog, own))
        {
            &apps.server
        } else {
            &apps.batch
        }
    }

    /// What the command of a container does. `rules` has the Services that there were when it was made:
    /// they decide its environment. `questions` hears what is asked about them.
    fn course_of(
        &self,
        pod: &Pod,
        index: ContainerIndex,
        (rules, questions): (&Rules, &Questions),
    ) -> Option<Behavior> {
        let links = |name: &str| {
            let found = linked(rules, pod, name);
            if found.is_some() {
                questions.is_answered()
            } else {
                questions.is_missing(name)
            }
            found
        };
        let links: Option<shell::Links<'_>> =
            if knows_services(rules) { Some(&links) } else { None };
        let place = (&*pod.spec, index);
        let heard = Cell::new(Vec::new());
        let sight = |need: &Need| {
            questions.is_answered();
            let found = self.sees(need, pod);
            let mut known: Vec<(Need, Option<bool>)> = heard.take();
            if !known.iter().any(|(own, _)| own == need) {
                known.push((need.clone(), found));
            }
            heard.set(known);
            found
        };
        let mut course =
            shell::course_among(&self.config.catalog, place, &pod.metadata, (&sight, links))?;
        if course.in_vain.is_some() {
            course.heard = heard.into_inner();
        }
        Some(course)
    }

    /// Whether a pod of this node finds a Service, or is answered there; none when nobody can tell.
    ///
    /// Simplified: this node's rules stand for the cluster's DNS.
    pub(super) fn sees(&self, need: &Need, pod: &Pod) -> Option<bool> {
        let own = &pod.metadata.namespace;
        let service = service_of(need, own);
        if need.service == shell::HERE {
            return None;
        }
        if self.rules.policies().is_some_and(|policies| policies.bars_names(pod).is_some()) {
            return Some(false);
        }
        if !self.resolves() {
            return Some(false);
        }
        if service == ObjectKey::new(OWN_SERVICE.0, OWN_SERVICE.1) {
            let (port, protocol) = (crate::api::service::API_SERVER_PORT, "TCP".into());
            let server = Target { port, protocol, ..Target::default() };
            let opens = need.port.is_none_or(|port| port == HTTPS);
            // No selector means the API server, and whether a block has its address is open.
            return (!need.answers || !opens || self.lets(pod, &server)).then_some(opens);
        }
        let rules = self.rules.get(&service).map(|rules| (rules, need.pod.as_deref()));
        // `db-0.db` is a pod of a Service here, if it is no Service of another namespace.
        let headless = need.namespace.as_deref().filter(|_| rules.is_none() && need.pod.is_none());
        let headless = headless.and_then(|name| self.rules.get(&ObjectKey::new(own, name)));
        let headless = headless.map(|rules| (rules, Some(need.service.as_str())));
        let Some((rules, pod_wanted)) = rules.or(headless) else { return Some(false) };
        if rules.service.spec.kind == ServiceType::ExternalName {
            return (!need.answers).then_some(true);
        }
        let ends = Ends::of(rules, need.port.unwrap_or_default());
        let mut targets =
            ends.targets().filter(|own| pod_wanted.is_none_or(|pod| own.pod.name == pod));
        if !need.answers {
            return Some(pod_wanted.is_none() || targets.next().is_some());
        }
        Some(targets.any(|target| self.lets(pod, &target)))
    }

    /// The rules have changed: whoever asked for a Service in vain asks again.
    ///
    /// Simplified: it is answered at once, and not at its next try a second or two later.
    pub(super) fn ask_again(&mut self, cx: &mut Cx<'_>) {
        for id in std::mem::take(&mut self.asking) {
            if self.still_asks(cx, id) {
                self.asking.insert(id);
            }
        }
    }

    /// Whether a container asks on; if not, it goes on from here.
    pub(super) fn still_asks(&mut self, cx: &mut Cx<'_>, id: ContainerId) -> bool {
        let Some(process) = self.containers.get(&id) else { return false };
        let (index, since) = match process.state {
            RunState::Running { since } => (process.index, since),
            RunState::Created => return true,
            RunState::Exited { .. } => return false,
        };
        let known = process.played.as_ref().map(|course| (course.in_vain, course.asks.clone()));
        let before = known.as_ref().and_then(|(in_vain, _)| *in_vain);
        let sandbox = self.sandboxes.get(&process.sandbox);
        let (Some(before), Some(pod)) = (before, sandbox.map(|own| own.pod.clone())) else {
            return false;
        };
        // Where every Service answers as before, the command does the same.
        let heard = process.played.as_ref().map(|course| &*course.heard).unwrap_or_default();
        if !heard.is_empty() && heard.iter().all(|(need, found)| self.sees(need, &pod) == *found) {
            return true;
        }
        let has_appeared = |(need, found): &&(Need, Option<bool>)| {
            *found == Some(false) && self.sees(need, &pod) != Some(false)
        };
        let appeared: Vec<Need> =
            heard.iter().filter(has_appeared).map(|(need, _)| need.clone()).collect();
        // Its environment stays as it was.
        let links = process.links.clone().unwrap_or_else(|| self.rules.clone());
        let Some(course) = self.course_of(&pod, index, (&links, &Questions::default())) else {
            return false;
        };
        if let Some(process) = self.containers.get_mut(&id) {
            let age = cx.now().since(since);
            process.awaited.retain(|(need, _)| !appeared.contains(need));
            process.awaited.extend(appeared.into_iter().map(|need| (need, age)));
        }
        if known == Some((course.in_vain, course.asks.clone())) {
            let process = self.containers.get_mut(&id);
            if let Some(played) = process.and_then(|own| own.played.as_mut()) {
                played.heard = course.heard;
            }
            return true;
        }
        let late = cx.now().since(since).saturating_sub(before);
        let model = self.played(&pod, index, (Some(&course), late));
        let asks = course.in_vain.is_some();
        self.wake_probes_beside(cx, id);
        if let Some(process) = self.containers.get_mut(&id) {
            process.model = model;
            process.played = Some(Box::new(course));
            process.links = asks.then_some(links);
        }
        self.plan_end(cx, id, since);
        self.tell_whom_it_asks(cx, id);
        asks
    }

    /// A program that finds its port taken by another container of its pod gives up; on the host's
    /// network the pods share one address, too.
    ///
    /// Source: nginx/nginx:src/core/ngx_connection.c `ngx_open_listening_sockets`: five tries, half a
    /// second apart. Simplified: others try once.
    pub(super) fn bind(&mut self, id: ContainerId) {
        let Some(process) = self.containers.get(&id) else { return };
        let Some(ports) = process.model.ports.clone() else { return };
        let Some(sandbox) = self.sandboxes.get(&process.sandbox) else { return };
        let is_beside = |other: &&Shared<Sandbox>| {
            let on_host = sandbox.pod.spec.host_network && other.pod.spec.host_network;
            on_host && other.ready || std::ptr::eq::<Sandbox>(&***other, &**sandbox)
        };
        let beside = self.sandboxes.values().filter(is_beside);
        let others = beside.flat_map(|own| &own.containers).filter(|other| **other != id);
        let mut others = others.filter_map(|other| self.containers.get(other));
        let taken = others.any(|other| {
            let own = other.model.ports.as_ref().filter(|_| other.is_running());
            own.is_some_and(|own| own.iter().any(|port| ports.contains(port)))
        });
        if let Some(process) = self.containers.get_mut(&id).filter(|_| taken) {
            let runs_for = Some(Span::millis(2500));
            let ports = Some(Arc::new([]) as Arc<[i32]>);
            let model = AppModel { runs_for, exit_code: 1, ports, ..(*process.model).clone() };
            process.model = Arc::new(model);
        }
    }

    /// Tells the observers for which Service a container waits.
    pub(super) fn tell_whom_it_asks(&self, cx: &mut Cx<'_>, id: ContainerId) {
        let Some(process) = self.containers.get(&id) else { return };
        let asks = process.played.as_ref().and_then(|course| course.asks.as_ref());
        let Some((need, sandbox)) = asks.zip(self.sandboxes.get(&process.sandbox)) else { return };
        let pod = &sandbox.pod;
        let Some(own) = process.index.of(&pod.spec) else { return };
        let service = service_of(need, &pod.metadata.namespace);
        cx.note(|| Note::Waits {
            pod: pod.metadata.key(),
            container: own.name.clone(),
            barred: self.bars_service(pod, (&service, need.port.unwrap_or_default())).map(Box::new),
            service,
        });
    }

    /// When and how a process that runs since `since` ends by itself.
    pub(super) fn plan_end(&mut self, cx: &mut Cx<'_>, id: ContainerId, since: SimTime) {
        let Some(process) = self.containers.get_mut(&id) else { return };
        let (runs_for, code) = (process.model.runs_for, process.model.exit_code);
        // Simplified: a program holds all its memory when it listens, or when it ends before.
        let full = process.model.listens_after.min(runs_for.unwrap_or(Span::MAX));
        if process.is_out_of_memory() {
            let end = End { at: since + full, code: super::cri_calls::SIGKILLED, oom: true };
            self.schedule_end(cx, id, end);
        } else if let Some(runs_for) = runs_for {
            self.schedule_end(cx, id, End { at: since + runs_for, code, oom: false });
        } else if !process.terminating {
            process.exit.stop();
            process.end = None;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Kind, Object};
    use crate::wire::node_machine_messages::ServiceRules;
    use serde_json::{Value, json};

    #[test]
    fn a_pod_has_the_variables_of_its_namespace_and_always_those_of_the_api_server() {
        let mut rules = Rules::default();
        for (namespace, name, address) in [
            ("default", "kubernetes", "10.96.0.1"),
            ("default", "web", "10.96.0.2"),
            ("shop", "db", "10.96.0.3"),
            ("shop", "pods", "None"),
            ("shop", "alias", ""),
        ] {
            let spec = json!({"clusterIP": address, "ports": [{"port": 80}]});
            let json = json!({"metadata": {"namespace": namespace, "name": name}, "spec": spec});
            let service: Service = serde_json::from_value(json).expect("a Service");
            let own = ServiceRules::new(Arc::new(service), Vec::new());
            rules.set(&ObjectKey::new(namespace, name), Some(own));
        }
        let pod = |spec: Value| {
            let json = json!({"metadata": {"namespace": "shop", "name": "p"}, "spec": spec});
            let pod = Object::from_json(Kind::Pod, json).expect("a pod");
            pod.as_kind::<Pod>().expect("a pod").clone()
        };
        let has = |pod: &Pod, name: &str| linked(&rules, pod, name).is_some();
        let all = ["kubernetes", "web", "db", "pods", "alias"];
        let usual = pod(json!({"containers": [{"name": "c"}]}));
        assert_eq!(all.map(|name| has(&usual, name)), [true, false, true, false, false]);
        let alone = pod(json!({"containers": [{"name": "c"}], "enableServiceLinks": false}));
        assert_eq!(all.map(|name| has(&alone, name)), [true, false, false, false, false]);
    }
}
