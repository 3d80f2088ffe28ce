//! Tracks the CustomResourceDefinitions in the loaded manifests and the objects that must exist before the
//! next `kubectl apply`.

use serde_json::Value;

use crate::api::custom_resources::is_same_version;
use crate::api::{Kind, Object};
use crate::diagnostic::{Diagnostic, Diagnostics};
use crate::simulation_texts::diagnostics::schema_mismatch;

use super::document_to_object::Manifest;

/// The kinds that CRDs define, one per served version.
#[derive(Debug, Default)]
pub(crate) struct CustomKinds(Vec<Kind>);

impl CustomKinds {
    pub(crate) fn from_manifests<'a>(
        manifests: impl IntoIterator<Item = &'a Manifest>,
    ) -> CustomKinds {
        let objects = manifests.into_iter().flat_map(|manifest| &manifest.objects);
        CustomKinds(objects.flat_map(|item| served_kinds(&item.object)).collect())
    }

    /// A manifest's objects, with their custom kinds resolved.
    pub(crate) fn resolved_objects(&self, manifest: &Manifest) -> Vec<Object> {
        manifest.objects.iter().map(|item| self.resolve_kind(&item.object)).collect()
    }

    /// Finds the CRD-defined kind that has the same name and API version as `requested`.
    pub(super) fn find(&self, requested: Kind) -> Option<Kind> {
        self.0.iter().copied().find(|kind| is_same_version(*kind, requested))
    }

    /// Applies the CRD's plural and scope; a cluster-scoped object loses its namespace. An unserved version
    /// is left for kubectl to reject.
    fn resolve_kind(&self, object: &Object) -> Object {
        let Object::Stored(stored) = object else { return object.clone() };
        let Some(kind) = self.find(stored.kind) else { return object.clone() };
        let mut stored = stored.as_ref().clone();
        stored.kind = kind;
        let mut object = Object::Stored(stored.into());
        if !kind.is_namespaced() {
            super::move_to_namespace(&mut object, "");
        }
        object
    }

    /// Warns about custom resources without a CRD, which kubectl rejects.
    ///
    /// Skipped if there are errors, since an invalid CRD would appear to be missing.
    pub(super) fn warn_missing_crds(&self, manifests: &[&Manifest], diagnostics: &mut Diagnostics) {
        if diagnostics.has_errors() {
            return;
        }
        let mut reported: Vec<Kind> = Vec::new();
        for item in manifests.iter().flat_map(|manifest| &manifest.objects) {
            let kind = item.object.kind();
            let is_defined = self.find(kind).is_some()
                || reported.iter().any(|other| is_same_version(*other, kind));
            if is_defined || !matches!(kind, Kind::Custom(_)) {
                continue;
            }
            reported.push(kind);
            let span = item.node.get("kind").map_or(item.place.span, |node| node.span);
            let location = crate::source::SourceLocation { span, ..item.place };
            let warning = Diagnostic::warning(&schema_mismatch::CUSTOM_KIND, location);
            diagnostics.push(warning.arg("kind", kind.name()).arg("version", kind.api_version()));
        }
    }
}

/// The indexes of the manifests that start a new `kubectl apply`.
///
/// A separate apply matters only if an argument uses a kind that an earlier one defines (kubectl resolves all
/// kinds up front), or is matched by an earlier webhook (which must be ready). Other arguments are applied
/// together.
pub(crate) fn find_apply_start_indexes(manifests: &[Manifest]) -> Vec<usize> {
    let (mut begins, mut index) = (Vec::new(), 0);
    let (mut custom_kinds, mut rules) = (CustomKinds::default(), Vec::new());
    for argument in manifests.chunk_by(|first, other| first.argument == other.argument) {
        let objects = || argument.iter().flat_map(|manifest| &manifest.objects);
        let waits = |kind: Kind| {
            custom_kinds.find(kind).is_some()
                || rules.iter().any(|rules| rules_match_create(rules, kind))
        };
        if objects().any(|item| waits(item.object.kind())) {
            begins.push(index);
            (custom_kinds, rules) = (CustomKinds::default(), Vec::new());
        }
        custom_kinds.0.extend(CustomKinds::from_manifests(argument).0);
        rules.extend(objects().flat_map(|item| webhook_rules(&item.object)));
        index += argument.len();
    }
    begins
}

/// Returns the rules of any admission webhooks that the object registers.
fn webhook_rules(object: &Object) -> Vec<Value> {
    let Object::Stored(stored) = object else { return Vec::new() };
    let registers = [Kind::MutatingWebhookConfiguration, Kind::ValidatingWebhookConfiguration]
        .contains(&stored.kind);
    let hooks = stored.at("/webhooks").and_then(Value::as_array).filter(|_| registers);
    hooks.into_iter().flatten().filter_map(|hook| hook.get("rules").cloned()).collect()
}

/// Whether the rules match CREATE for this kind. Webhook configurations and admission policies are exempt.
///
/// Source: kubernetes/apiserver:pkg/admission/plugin/webhook/predicates/rules/rules.go
/// `IsExemptAdmissionConfigurationResource`.
pub(crate) fn rules_match_create(rules: &Value, kind: Kind) -> bool {
    if kind.group() == Kind::ValidatingWebhookConfiguration.group() {
        return false;
    }
    let includes = |rule: &Value, field: &str, word: &str| {
        let mut words = rule[field].as_array().into_iter().flatten().filter_map(Value::as_str);
        words.any(|value| value == "*" || value == word || value == "*/*")
    };
    let matches = |rule: &Value| {
        includes(rule, "apiGroups", kind.group())
            && includes(rule, "resources", kind.facts().plural)
    };
    let mut rules = rules.as_array().into_iter().flatten();
    rules.any(|rule| includes(rule, "operations", "CREATE") && matches(rule))
}

fn served_kinds(object: &Object) -> Vec<Kind> {
    let Object::Stored(stored) = object else { return Vec::new() };
    stored.definition().map_or_else(Vec::new, |definition| definition.served())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::manifest::document_to_object::parse_and_diagnose_manifest;
    use crate::source::SourceFiles;
    use serde_json::json;

    #[test]
    fn invalid_crd_is_not_reported_as_missing() {
        let codes = |definition: &str| {
            let shop = "apiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\n";
            let mut files = SourceFiles::new();
            let id = files.add("a.yaml", format!("{definition}{shop}"));
            let mut diagnostics = Diagnostics::new();
            let manifest = parse_and_diagnose_manifest(&files, (id, None), &mut diagnostics);
            CustomKinds::from_manifests([&manifest])
                .warn_missing_crds(&[&manifest], &mut diagnostics);
            diagnostics.iter().map(|diagnostic| diagnostic.code.code).collect::<Vec<_>>()
        };
        assert_eq!(codes(""), [schema_mismatch::CUSTOM_KIND.code]);
        let definition = |scope: &str| {
            format!(
                "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n\
                 metadata: {{name: shops.example.com}}\n\
                 spec:\n  group: example.com\n  scope: {scope}\n  names: {{kind: Shop, plural: shops}}\n  \
                 versions:\n  - {{name: v1, served: true, storage: true, schema: {{openAPIV3Schema: \
                 {{type: object}}}}}}\n---\n"
            )
        };
        assert_eq!(codes(&definition("Namespaced")), [""; 0]);
        let refused = codes(&definition("Everywhere"));
        assert!(
            !refused.is_empty() && !refused.contains(&schema_mismatch::CUSTOM_KIND.code),
            "{refused:?}"
        );
    }

    #[test]
    fn apply_is_split_before_first_object_that_matches_an_earlier_webhook() {
        let webhook = "apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\n\
            metadata: {name: a}\nwebhooks:\n- name: a.example.com\n  admissionReviewVersions: [v1]\n  \
            sideEffects: None\n  clientConfig: {service: {name: a, namespace: default}}\n  rules:\n  - \
            {apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE], resources: [ingresses]}\n";
        let ingress = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: a}\n\
            spec: {defaultBackend: {service: {name: a, port: {number: 80}}}}\n";
        let map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
        let begins = |texts: &[&str]| {
            let (mut files, mut diagnostics) = (SourceFiles::new(), Diagnostics::new());
            let manifests = texts.iter().enumerate().map(|(argument, text)| {
                let id = files.add("a.yaml", (*text).to_owned());
                Manifest {
                    argument,
                    ..parse_and_diagnose_manifest(&files, (id, None), &mut diagnostics)
                }
            });
            find_apply_start_indexes(&manifests.collect::<Vec<_>>())
        };
        assert_eq!(begins(&[webhook, map, ingress, ingress]), [2]);
        assert_eq!(begins(&[ingress, webhook, map]), [0; 0]);
    }

    #[test]
    fn custom_resource_keeps_its_manifest_api_version() {
        let json = json!({"metadata": {"name": "proxies.example.com"}, "spec": {"group": "example.com",
            "names": {"kind": "Proxy", "plural": "proxies"}, "scope": "Cluster", "versions": [
                {"name": "v1alpha1", "served": false}, {"name": "v1beta1", "served": true},
                {"name": "v1", "served": true, "storage": true}]}});
        let definition = Object::from_json(Kind::CustomResourceDefinition, json);
        let definitions = CustomKinds(served_kinds(&definition.expect("a definition")));
        let resolved = |version: &str| {
            let kind = Kind::in_version(version, "Proxy");
            let json = json!({"metadata": {"name": "a", "namespace": "b"}});
            definitions.resolve_kind(&Object::from_json(kind, json).expect("an object")).kind()
        };
        for version in ["example.com/v1beta1", "example.com/v1"] {
            let kind = resolved(version);
            assert_eq!((kind.api_version(), kind.plural()), (version, "proxies"));
            assert!(!kind.is_namespaced());
        }
        // An unserved version is left for kubectl to reject.
        assert_eq!(resolved("example.com/v1alpha1").api_version(), "example.com/v1alpha1");
        assert!(definitions.find(Kind::in_version("example.com/v1alpha1", "Proxy")).is_none());
    }
}
