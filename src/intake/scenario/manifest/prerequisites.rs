//! The CustomResourceDefinitions of a load, and the objects that must exist before the next
//! `kubectl apply`.

use serde_json::Value;

use crate::api::custom_resources::is_same_version;
use crate::api::{Kind, Object};
use crate::scenario::diagnostic::{Diagnostic, Diagnostics};
use crate::texts::diagnostics::schema_mismatch;

use super::document_to_object::Manifest;

/// The kinds that CustomResourceDefinitions bring, one for each version that is served.
#[derive(Debug, Default)]
pub(crate) struct Definitions(Vec<Kind>);

impl Definitions {
    /// Those of all manifests of a load.
    pub(crate) fn of<'a>(manifests: impl IntoIterator<Item = &'a Manifest>) -> Definitions {
        let objects = manifests.into_iter().flat_map(|manifest| &manifest.objects);
        Definitions(objects.flat_map(|item| defined(&item.object)).collect())
    }

    /// The objects of a manifest, as they are sent.
    pub(crate) fn objects(&self, manifest: &Manifest) -> Vec<Object> {
        manifest.objects.iter().map(|item| self.settle(&item.object)).collect()
    }

    /// The kind as it is defined in the version in which it is written.
    pub(super) fn find(&self, written: Kind) -> Option<Kind> {
        self.0.iter().copied().find(|kind| is_same_version(*kind, written))
    }

    /// The object with the plural and the scope that its definition says; an object of the whole
    /// cluster loses the namespace that it was given. In a version that is not served it stays as it is:
    /// kubectl does not know what to do with it.
    fn settle(&self, object: &Object) -> Object {
        let Object::Stored(stored) = object else { return object.clone() };
        let Some(kind) = self.find(stored.kind) else { return object.clone() };
        let mut stored = stored.as_ref().clone();
        stored.kind = kind;
        if !kind.is_namespaced() {
            stored.metadata.namespace = crate::api::Str::new();
        }
        Object::Stored(stored.into())
    }

    /// Says which custom resources have no definition: kubectl does not know what to do with them.
    ///
    /// A definition with errors is not among the objects. While there are any, nobody can say that one is
    /// missing.
    pub(super) fn missing(&self, manifests: &[&Manifest], found: &mut Diagnostics) {
        if found.has_errors() {
            return;
        }
        let mut told: Vec<Kind> = Vec::new();
        for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
            let kind = item.object.kind();
            let known =
                self.find(kind).is_some() || told.iter().any(|own| is_same_version(*own, kind));
            if known || !matches!(kind, Kind::Custom(_)) {
                continue;
            }
            told.push(kind);
            let span = item.node.get("kind").map_or(item.place.span, |node| node.span);
            let place = crate::scenario::source::Place { span, ..item.place };
            let warning = Diagnostic::warning(&schema_mismatch::CUSTOM_KIND, place);
            found.push(warning.arg("kind", kind.name()).arg("version", kind.api_version()));
        }
    }
}

/// The numbers of the manifests at which a further `kubectl apply` begins.
///
/// Arguments are applied one after the other. That makes a difference only where one holds kinds that an
/// earlier one defines, since kubectl looks up all kinds before it sends the first object, or that a webhook
/// of an earlier one judges, since that has to answer by then. The others stay together.
pub(crate) fn further_applies(manifests: &[Manifest]) -> Vec<usize> {
    let (mut begins, mut place) = (Vec::new(), 0);
    let (mut known, mut rules) = (Definitions::default(), Vec::new());
    for argument in manifests.chunk_by(|one, other| one.argument == other.argument) {
        let objects = || argument.iter().flat_map(|manifest| &manifest.objects);
        let waits =
            |kind: Kind| known.find(kind).is_some() || rules.iter().any(|own| judges(own, kind));
        if objects().any(|item| waits(item.object.kind())) {
            begins.push(place);
            (known, rules) = (Definitions::default(), Vec::new());
        }
        known.0.extend(Definitions::of(argument).0);
        rules.extend(objects().flat_map(|item| webhook_rules(&item.object)));
        place += argument.len();
    }
    begins
}

/// The rules of the webhooks that an object registers, if it does.
fn webhook_rules(object: &Object) -> Vec<Value> {
    let Object::Stored(stored) = object else { return Vec::new() };
    let registers = [Kind::MutatingWebhookConfiguration, Kind::ValidatingWebhookConfiguration]
        .contains(&stored.kind);
    let hooks = stored.at("/webhooks").and_then(Value::as_array).filter(|_| registers);
    hooks.into_iter().flatten().filter_map(|hook| hook.get("rules").cloned()).collect()
}

/// Whether rules speak of making objects of this kind. No webhook or policy is asked about webhook
/// configurations and admission policies themselves.
///
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/rules/rules.go
/// `IsExemptAdmissionConfigurationResource`.
pub(crate) fn judges(rules: &Value, kind: Kind) -> bool {
    if kind.group() == Kind::ValidatingWebhookConfiguration.group() {
        return false;
    }
    let has = |rule: &Value, field: &str, word: &str| {
        let mut words = rule[field].as_array().into_iter().flatten().filter_map(Value::as_str);
        words.any(|own| own == "*" || own == word || own == "*/*")
    };
    let is_of = |rule: &Value| {
        has(rule, "apiGroups", kind.group()) && has(rule, "resources", kind.facts().plural)
    };
    let mut rules = rules.as_array().into_iter().flatten();
    rules.any(|rule| has(rule, "operations", "CREATE") && is_of(rule))
}

/// The kinds that an object defines, if it is a definition.
fn defined(object: &Object) -> Vec<Kind> {
    let Object::Stored(stored) = object else { return Vec::new() };
    stored.definition().map_or_else(Vec::new, |definition| definition.served())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::manifest::read;
    use crate::scenario::source::Files;
    use serde_json::json;

    #[test]
    fn a_definition_with_errors_is_not_missing() {
        let told = |definition: &str| {
            let shop = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\n";
            let mut files = Files::new();
            let id = files.add("a.yaml", format!("{definition}{shop}"));
            let mut found = Diagnostics::new();
            let manifest = read(&files, (id, None), &mut found);
            Definitions::of([&manifest]).missing(&[&manifest], &mut found);
            found.iter().map(|own| own.code.code).collect::<Vec<_>>()
        };
        assert_eq!(told(""), [schema_mismatch::CUSTOM_KIND.code]);
        let definition = |scope: &str| {
            format!(
                "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
                 metadata: {{name: shops.example.com}}\n\
                 spec:\n  group: example.com\n  scope: {scope}\n  names: {{kind: Shop, plural: shops}}\n  \
                 versions:\n  - {{name: v1, served: true, storage: true, schema: {{openAPIV3Schema: \
                 {{type: object}}}}}}\n---\n"
            )
        };
        assert_eq!(told(&definition("Namespaced")), [""; 0]);
        let refused = told(&definition("Everywhere"));
        assert!(
            !refused.is_empty() && !refused.contains(&schema_mismatch::CUSTOM_KIND.code),
            "{refused:?}"
        );
    }

    #[test]
    fn what_a_webhook_judges_waits_for_it() {
        let webhook = "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n\
            metadata: {name: a}\nwebhooks:\n- name: a.example.com\n  admissionReviewVersions: [v1]\n  \
            sideEffects: None\n  clientConfig: {service: {name: a, namespace: default}}\n  rules:\n  - \
            {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [ingresses]}\n";
        let ingress = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: a}\n\
            spec: {defaultBackend: {service: {name: a, port: {number: 80}}}}\n";
        let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
        let begins = |texts: &[&str]| {
            let (mut files, mut found) = (Files::new(), Diagnostics::new());
            let manifests = texts.iter().enumerate().map(|(argument, text)| {
                let id = files.add("a.yaml", (*text).to_owned());
                Manifest { argument, ..read(&files, (id, None), &mut found) }
            });
            further_applies(&manifests.collect::<Vec<_>>())
        };
        assert_eq!(begins(&[webhook, map, ingress, ingress]), [2]);
        assert_eq!(begins(&[ingress, webhook, map]), [0; 0]);
    }

    #[test]
    fn an_object_keeps_the_version_in_which_it_is_written() {
        let json = json!({"metadata": {"name": "proxies.example.com"}, "spec": {"group": "example.com",
            "names": {"kind": "Proxy", "plural": "proxies"}, "scope": "Cluster", "versions": [
                {"name": "v1alpha1", "served": false}, {"name": "v1beta1", "served": true},
                {"name": "v1", "served": true, "storage": true}]}});
        let definition = Object::from_json(Kind::CustomResourceDefinition, json);
        let definitions = Definitions(defined(&definition.expect("a definition")));
        let settled = |version: &str| {
            let kind = Kind::in_version(version, "Proxy");
            let json = json!({"metadata": {"name": "a", "namespace": "b"}});
            definitions.settle(&Object::from_json(kind, json).expect("an object")).kind()
        };
        for version in ["example.com/v1beta1", "example.com/v1"] {
            let kind = settled(version);
            assert_eq!((kind.api_version(), kind.plural()), (version, "proxies"));
            assert!(!kind.is_namespaced());
        }
        // Nobody serves this one: it is left to kubectl, which says so.
        assert_eq!(settled("example.com/v1alpha1").api_version(), "example.com/v1alpha1");
        assert!(definitions.find(Kind::in_version("example.com/v1alpha1", "Proxy")).is_none());
    }
}
