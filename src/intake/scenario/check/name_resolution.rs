//! Checks that every name in a scenario resolves.

use super::Check;
use super::known_event_reasons::REASONS;
use crate::api::priority_class::SYSTEM_CLASSES;
use crate::api::{Kind, ObjectKey, rbac};
use crate::runtime::matches_image;
use crate::scenario::diagnostic::Diagnostic;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::expect::field_path::FieldPath;
use crate::scenario::manifest::rules::is_label_key;
use crate::scenario::manifest::{SYSTEM_NAMESPACES, can_have};
use crate::scenario::scalar_types::ObjectRef;
use crate::scenario::schema::{Rate, RatePoint};
use crate::scenario::source::Span;
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::target::Target;
use crate::texts::diagnostics::{CodeText, SecondaryLabel, contradictions, unknown_names};

/// A pod, and what makes pods.
pub(super) const POD_OWNERS: &[Kind] = &[
    Kind::Pod,
    Kind::Deployment,
    Kind::ReplicaSet,
    Kind::StatefulSet,
    Kind::DaemonSet,
    Kind::Job,
    Kind::ReplicationController,
];

/// What has a number of replicas.
const SCALABLE: &[Kind] =
    &[Kind::Deployment, Kind::ReplicaSet, Kind::StatefulSet, Kind::ReplicationController];

impl Check<'_> {
    pub(in crate::scenario) fn unknown<'a>(
        &mut self,
        code: &'static CodeText,
        word: (&str, Span),
        known: impl IntoIterator<Item = &'a str>,
    ) {
        let known: Vec<&str> = known.into_iter().collect();
        let mut near = nearest(word.0, known.iter().copied());
        if near.is_empty() && known.len() <= 4 {
            near = known.iter().map(|name| (*name).to_owned()).collect();
        }
        let found = Diagnostic::error(code, self.place(word.1)).arg("name", word.0).suggest(near);
        self.push(found);
    }

    /// A node: a worker, or one of the control plane.
    pub fn node(&mut self, name: &Spanned<String>) {
        let planes = self.world.control_plane_nodes();
        if !self.world.nodes.contains(&name.value) && !planes.contains(&name.value) {
            let planes = planes.iter().filter(|_| name.value.starts_with("cp"));
            let known = self.world.nodes.iter().chain(planes).map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_NODE, (&name.value, name.span), known);
        }
    }

    /// A zone.
    pub fn zone(&mut self, name: &Spanned<String>) {
        if !self.world.zones.contains(&name.value) {
            let known = self.world.zones.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_ZONE, (&name.value, name.span), known);
        }
    }

    /// A numbered member of a group of `count`.
    fn member(&mut self, what: &str, number: &Spanned<u32>, count: u32) {
        if number.value == 0 || number.value > count {
            let found = Diagnostic::error(&unknown_names::NO_SUCH_MEMBER, self.place(number.span))
                .arg("what", what)
                .arg("number", number.value.to_string())
                .arg("count", count.to_string());
            self.push(found);
        }
    }

    /// Whatever a fault may strike.
    pub fn target(&mut self, target: &Spanned<Target>) {
        if self.world.by_hand && !target.value.is_of_machines() {
            let found =
                Diagnostic::error(&contradictions::NO_SUCH_COMPONENT, self.place(target.span));
            return self.push(found.arg("target", target.value.to_string()));
        }
        if self.refuses_target(target) {
            return;
        }
        let (planes, members) = (self.world.control_planes, self.world.etcd);
        match &target.value {
            Target::Node(name)
            | Target::Kubelet(name)
            | Target::Runtime(name)
            | Target::Proxy(name) => {
                self.node(name);
            }
            Target::Zone(name) => self.zone(name),
            Target::Outside | Target::Leader(_) => {}
            Target::ControlPlane(number) => self.member("control_plane", number, planes),
            Target::Etcd(number) => self.member("etcd", number, members),
            Target::Apiserver(number) => self.member("apiserver", number, planes),
            Target::Scheduler(number) => self.member("scheduler", number, planes),
            Target::ControllerManager(number) => self.member("controller_manager", number, planes),
            Target::HostOf(object) => self.pod_owner(object),
        }
    }

    /// Something that can die: the world outside cannot.
    pub fn is_a_program(&mut self, target: &Spanned<Target>) {
        if target.value == Target::Outside {
            let found = Diagnostic::error(&contradictions::NOT_A_PROGRAM, self.place(target.span));
            self.push(found.arg("target", target.value.to_string()));
        }
    }

    /// Something with a disk that can be slow.
    pub fn has_a_disk(&mut self, target: &Spanned<Target>) {
        let has = matches!(
            target.value,
            Target::Etcd(_)
                | Target::Node(_)
                | Target::ControlPlane(_)
                | Target::Leader(_)
                | Target::HostOf(_)
        );
        if !has {
            let found = Diagnostic::error(&contradictions::NO_DISK, self.place(target.span));
            self.push(found.arg("target", target.value.to_string()));
        }
    }

    /// An object; those that only a run makes (pods of a Deployment, say) are taken on trust.
    pub fn object(&mut self, of: &Spanned<ObjectRef>) {
        let ObjectRef { kind, namespace, name } = &of.value;
        if of.value.is_pattern() {
            return;
        }
        let always = *kind == Kind::Namespace && SYSTEM_NAMESPACES.contains(&name.as_str());
        let made = super::is_made_by_a_run(*kind) || self.is_made_by_the_cluster(&of.value);
        if always || made && !self.world.live {
            return;
        }
        if *kind == Kind::Node {
            return self.node(&Spanned { value: name.clone(), span: of.span });
        }
        let key = (namespace.clone(), name.clone());
        if self.world.objects.get(kind).is_some_and(|known| known.contains(&key))
            || self.world.mentioned.contains(name)
        {
            return;
        }
        let word = kind.name().to_ascii_lowercase();
        let known = self.world.names_of(*kind);
        let mut near = nearest(name, known.iter().map(String::as_str));
        if near.is_empty() && known.len() <= 4 {
            near = known;
            near.retain(|name| !name.starts_with("kube-system/"));
        }
        let code = if self.world.live {
            &unknown_names::OBJECT_NOT_FOUND
        } else {
            &unknown_names::UNKNOWN_OBJECT
        };
        let found = Diagnostic::error(code, self.place(of.span))
            .arg("kind", kind.name())
            .arg("name", of.value.to_string())
            .suggest(near.into_iter().map(|name| format!("{word}/{name}")));
        self.push(found);
    }

    /// Whether the cluster makes an object by itself: some at the beginning, some in each namespace.
    ///
    /// Source: kubernetes/kubernetes:pkg/controller/serviceaccount/serviceaccounts_controller.go,
    /// pkg/controller/certificates/rootcacertpublisher/publisher.go.
    fn is_made_by_the_cluster(&self, of: &ObjectRef) -> bool {
        let ObjectRef { kind, namespace, name } = of;
        let known = self.world.objects.get(&Kind::Namespace);
        let is_there = SYSTEM_NAMESPACES.contains(&namespace.as_str())
            || known.is_some_and(|all| all.iter().any(|(_, known)| known == namespace));
        match (kind, name.as_str()) {
            (Kind::ServiceAccount, "default") | (Kind::ConfigMap, "kube-root-ca.crt") => is_there,
            (Kind::PriorityClass, name) => SYSTEM_CLASSES.iter().any(|(known, _)| *known == name),
            (Kind::StorageClass, name) => name == "standard",
            (kind, name) => {
                let home = if kind.is_namespaced() { namespace.as_str() } else { "" };
                rbac::is_default_object(*kind, &ObjectKey::new(home, name))
            }
        }
    }

    /// A field that objects of this kind can have.
    pub fn field(&mut self, of: &Spanned<ObjectRef>, path: &Spanned<FieldPath>) {
        let kind = of.value.kind;
        if !can_have(kind, &path.value) {
            let found = Diagnostic::error(&unknown_names::UNKNOWN_PATH, self.place(path.span));
            self.push(found.arg("kind", kind.name()).arg("path", path.value.to_string()));
        }
    }

    pub(super) fn of_kind(&mut self, of: &Spanned<ObjectRef>, kinds: &[Kind]) -> bool {
        if kinds.contains(&of.value.kind) {
            return true;
        }
        let words: Vec<String> =
            kinds.iter().map(|kind| kind.name().to_ascii_lowercase()).collect();
        let found = Diagnostic::error(&unknown_names::WRONG_KIND, self.place(of.span))
            .arg("name", of.value.to_string())
            .arg("kinds", words.join(", "));
        self.push(found);
        false
    }

    /// An object whose replicas can be set.
    pub fn scalable(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, SCALABLE) {
            self.object(of);
        }
    }

    /// A Deployment.
    pub fn deployment(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, &[Kind::Deployment]) {
            self.object(of);
        }
    }

    /// A service account.
    pub fn service_account(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, &[Kind::ServiceAccount]) {
            self.object(of);
        }
    }

    /// What replaces its pods when its template changes.
    pub fn rolling(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, &[Kind::Deployment, Kind::StatefulSet, Kind::DaemonSet]) {
            self.object(of);
        }
    }

    /// A pod, or what makes pods.
    pub fn pod_owner(&mut self, of: &Spanned<ObjectRef>) {
        if self.of_kind(of, POD_OWNERS) {
            self.object(of);
        }
    }

    /// A container of a workload.
    pub fn container(&mut self, of: &Spanned<ObjectRef>, container: &Spanned<String>) {
        let key = (of.value.kind, of.value.namespace.clone(), of.value.name.clone());
        let Some(known) = self.world.containers.get(&key) else { return };
        if !known.contains(&container.value) {
            let known = known.iter().map(String::as_str);
            self.unknown(
                &unknown_names::UNKNOWN_CONTAINER,
                (&container.value, container.span),
                known,
            );
        }
    }

    /// A Service, written `frontend` or `shop/frontend`.
    pub fn service(&mut self, name: &Spanned<String>) {
        let (namespace, service) = split_service(&name.value);
        let key = (namespace.to_owned(), service.to_owned());
        let is_known = self.world.objects.get(&Kind::Service).is_some_and(|it| it.contains(&key));
        if !is_known && !self.world.mentioned.contains(service) {
            let known = self.world.names_of(Kind::Service);
            let known = known.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_SERVICE, (&name.value, name.span), known);
        }
    }

    /// A port of a Service.
    pub(super) fn port(&mut self, service: &Spanned<String>, port: &Spanned<u16>) {
        let (namespace, name) = split_service(&service.value);
        let Some(known) = self.world.ports.get(&(namespace.to_owned(), name.to_owned())) else {
            return;
        };
        if !known.contains(&i32::from(port.value)) {
            let ports: Vec<String> = known.iter().map(ToString::to_string).collect();
            let found = Diagnostic::error(&unknown_names::UNKNOWN_PORT, self.place(port.span))
                .arg("service", service.value.as_str())
                .arg("port", port.value.to_string())
                .suggest(ports);
            self.push(found);
        }
    }

    /// Clients.
    pub fn traffic(&mut self, name: &Spanned<String>) {
        if !self.world.traffic.contains(&name.value) {
            let known = self.world.traffic.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_TRAFFIC, (&name.value, name.span), known);
        }
    }

    /// A named partition or slow link.
    pub fn fault_name(&mut self, name: &Spanned<String>) {
        if !self.world.faults.contains(&name.value) {
            let known = self.world.faults.iter().map(String::as_str);
            self.unknown(&unknown_names::UNKNOWN_FAULT, (&name.value, name.span), known);
        }
    }

    /// An image that some pod uses; a pattern must match one.
    pub fn image(&mut self, image: &Spanned<String>) {
        let images = &self.world.images;
        if !images.iter().chain(&self.world.mentioned).any(|it| matches_image(&image.value, it)) {
            let near = nearest(&image.value, images.iter().map(String::as_str));
            let found = Diagnostic::warning(&unknown_names::UNKNOWN_IMAGE, self.place(image.span));
            self.push(found.arg("name", image.value.as_str()).suggest(near));
        }
    }

    /// The reason of an Event; an unknown one may still be right.
    pub fn reason(&mut self, reason: &Spanned<String>) {
        if !REASONS.contains(&reason.value.as_str()) {
            let near = nearest(&reason.value, REASONS.iter().copied());
            let found =
                Diagnostic::warning(&unknown_names::UNKNOWN_REASON, self.place(reason.span));
            self.push(found.arg("name", reason.value.as_str()).suggest(near));
        }
    }

    /// The key of a taint.
    pub fn label_key(&mut self, key: &Spanned<String>) {
        if !is_label_key(&key.value) {
            let found = Diagnostic::error(
                &crate::texts::diagnostics::api_validation::BAD_LABEL_KEY,
                self.place(key.span),
            );
            self.push(found.arg("path", "key").arg("found", key.value.as_str()));
        }
    }

    /// Points of a curve come one after the other.
    pub fn rate(&mut self, rate: &Spanned<Rate>) {
        super::numeric_limits::peak(rate, self);
        let points: &[Spanned<RatePoint>] = match &rate.value {
            Rate::Constant(_) | Rate::Ramp(_) => return,
            Rate::Curve(points) => points,
            Rate::Cycle(cycle) => &cycle.points,
        };
        if points.is_empty() {
            let found = Diagnostic::error(&contradictions::CURVE_EMPTY, self.place(rate.span));
            self.push(found);
        }
        for pair in points.windows(2) {
            let [before, after] = pair else { continue };
            if after.value.at <= before.value.at {
                let first = self.place(before.span);
                let found = Diagnostic::error(&contradictions::CURVE_ORDER, self.place(after.span))
                    .arg("at", after.value.at.to_string())
                    .arg("before", before.value.at.to_string())
                    .also(first, SecondaryLabel::FirstHere);
                self.push(found);
            }
        }
    }
}

/// `shop/frontend` is Service `frontend` in namespace `shop`; without a namespace `default`.
pub(crate) fn split_service(text: &str) -> (&str, &str) {
    let text = text.strip_prefix("service/").unwrap_or(text);
    text.split_once('/').unwrap_or(("default", text))
}
