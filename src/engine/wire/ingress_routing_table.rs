//! Ingress routing: from a URL to a rule to a Service.

use std::sync::Arc;

use crate::api::ingress::{IngressBackend, IngressRules, rule_for};
use crate::api::{Kind, ObjectKey, Str, Time, Unstructured};
use crate::kernel::OrderedMap;

use crate::programs::reference::repository;

/// The annotation of the class that Ingresses without one belong to.
const DEFAULT_CLASS: &str = "ingressclass.kubernetes.io/is-default-class";

/// Programs that act on Ingresses: their images, and the `spec.controller` of their classes.
///
/// Simplified: nobody gives them another name with an option.
/// Source: kubernetes/ingress-nginx:internal/ingress/controller/ingressclass/ingressclass.go
/// `DefaultControllerName`; traefik/traefik:pkg/provider/kubernetes/ingress/kubernetes.go
/// `traefikDefaultIngressClassController`; nginx/kubernetes-ingress:internal/k8s/controller.go
/// `IngressControllerName`.
const CONTROLLERS: &[(&str, &str)] = &[
    ("ingress-nginx/controller", "k8s.io/ingress-nginx"),
    ("traefik", "traefik.io/ingress-controller"),
    ("nginx/nginx-ingress", "nginx.org/ingress-controller"),
];

/// The name of the ingress controller whose program an image has; none when it has another one.
#[must_use]
pub fn controller_of(image: &str) -> Option<&'static str> {
    let own = repository(image);
    CONTROLLERS.iter().find(|(image, _)| *image == own).map(|(_, name)| *name)
}

/// What a client asks a web server for: `shop.example/cart`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Url {
    /// The host.
    pub host: Str,
    /// The path; it begins with a slash.
    pub path: Str,
    /// What the client says of itself, by names in lower case: an Ingress does not look at it, a route
    /// of the Gateway API may.
    pub headers: Vec<(Str, Str)>,
}

impl Url {
    /// Reads an address, with or without `http://`, without a port and a question behind it.
    ///
    /// Simplified: nobody looks at certificates.
    #[must_use]
    pub fn read(text: &str) -> Option<Url> {
        let text = text.strip_prefix("https://").or(text.strip_prefix("http://")).unwrap_or(text);
        let (host, path) = text.find('/').map_or((text, "/"), |at| text.split_at(at));
        let is_part = |part: &str| {
            let is_known = |own: char| own.is_ascii_alphanumeric() || own == '-';
            !part.is_empty() && part.chars().all(is_known)
        };
        let fits = host.split('.').all(is_part) && !path.contains(['?', '#', ' ']);
        let (host, headers) = (host.to_ascii_lowercase().into(), Vec::new());
        fits.then(|| Url { host, path: path.into(), headers })
    }
}

/// The way that a controller showed to a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Led {
    /// What has the rule: an Ingress, or a route of the Gateway API.
    pub kind: Kind,
    /// Its name.
    pub by: ObjectKey,
    /// Host and path of its rule; empty where it was the default backend.
    pub rule: Str,
    /// The Service behind the rule.
    pub service: ObjectKey,
}

/// What ingress controllers know of Ingresses and classes.
#[derive(Clone, Debug, Default)]
pub struct IngressTable {
    /// The oldest first.
    ingresses: OrderedMap<(Option<Time>, ObjectKey), Arc<IngressRules>>,
    classes: OrderedMap<Str, Class>,
}

/// An IngressClass.
#[derive(Clone, Debug)]
struct Class {
    controller: Str,
    is_default: bool,
}

impl IngressTable {
    /// An Ingress has these rules from now on, or is gone.
    pub fn set_ingress(&mut self, key: &ObjectKey, ingress: Option<&Unstructured>) {
        self.ingresses.retain(|(_, own), _| own != key);
        let rules =
            ingress.and_then(|own| Some((own.metadata.creation_timestamp, IngressRules::of(own)?)));
        if let Some((since, rules)) = rules {
            self.ingresses.insert((since, key.clone()), Arc::new(rules));
        }
    }

    /// A class is so from now on, or gone.
    pub fn set_class(&mut self, name: &Str, class: Option<&Unstructured>) {
        self.classes.remove(name);
        if let Some(own) = class {
            let controller = own.at("/spec/controller").and_then(|it| it.as_str()).unwrap_or("");
            let marked = own.metadata.annotations.get(DEFAULT_CLASS);
            let is_default = marked.is_some_and(|own| own == "true");
            let class = Class { controller: controller.into(), is_default };
            self.classes.insert(name.clone(), class);
        }
    }

    /// Whether a controller acts on an Ingress.
    ///
    /// Simplified: an Ingress without a class gets the default one from the controller, and not from the
    /// admission plugin `DefaultIngressClass`.
    #[must_use]
    pub fn belongs(&self, ingress: &IngressRules, controller: &str) -> bool {
        match &ingress.class {
            Some(name) => self.classes.get(name).is_some_and(|own| own.controller == controller),
            None => {
                let mut all = self.classes.values();
                all.any(|own| own.is_default && own.controller == controller)
            }
        }
    }

    /// Where a controller that `sees` some namespaces sends a request; none: 404.
    #[must_use]
    pub fn lead(
        &self,
        (controller, sees): (&str, &dyn Fn(&Str) -> bool),
        url: &Url,
    ) -> Option<(Led, &IngressBackend)> {
        let own = self.ingresses.values().map(AsRef::as_ref);
        let own = own.filter(|it| self.belongs(it, controller) && sees(&it.key.namespace));
        let (ingress, rule, backend) = rule_for(own, (&url.host, &url.path))?;
        let rule = rule.map(|own| format!("{}{}", own.host, own.path).into()).unwrap_or_default();
        let (by, service) = (ingress.key.clone(), backend.service.clone());
        Some((Led { kind: Kind::Ingress, by, rule, service }, backend))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Object;
    use serde_json::{Value, json};

    fn stored(kind: Kind, json: Value) -> Arc<Unstructured> {
        let Ok(Object::Stored(own)) = Object::from_json(kind, json) else { panic!("{kind}") };
        own
    }

    #[test]
    fn an_address_has_a_host_and_a_path() {
        let of = |text: &str| Url::read(text).map(|own| format!("{} {}", own.host, own.path));
        assert_eq!(of("http://Shop.example/a/b").as_deref(), Some("shop.example /a/b"));
        assert_eq!(of("shop.example").as_deref(), Some("shop.example /"));
        assert_eq!((of(""), of("shop example"), of("a..b/")), (None, None, None));
    }

    #[test]
    fn a_controller_acts_on_its_own_classes() {
        let mut table = IngressTable::default();
        let class = |controller: &str| {
            stored(
                Kind::IngressClass,
                json!({"metadata": {"name": "c"}, "spec": {"controller": controller}}),
            )
        };
        let backend = json!({"service": {"name": "web", "port": {"number": 80}}});
        let ingress = stored(
            Kind::Ingress,
            json!({"metadata": {"namespace": "shop", "name": "i"},
                "spec": {"ingressClassName": "c", "defaultBackend": backend}}),
        );
        table.set_ingress(&ObjectKey::new("shop", "i"), Some(&ingress));
        let url = Url::read("shop.example").expect("an address");
        assert!(
            table.lead(("k8s.io/ingress-nginx", &|_| true), &url).is_none(),
            "there is no such class"
        );
        table.set_class(&"c".into(), Some(&class("k8s.io/ingress-nginx")));
        let (led, _) = table.lead(("k8s.io/ingress-nginx", &|_| true), &url).expect("a way");
        assert_eq!(led.service, ObjectKey::new("shop", "web"));
        assert!(table.lead(("traefik.io/ingress-controller", &|_| true), &url).is_none());
    }
}
