//! Tests the parts of the OpenAPI documents that clients rely on.

use prova_apimachinery::openapi::{self, OpenApiResource};
use prova_apimachinery::schema::builtin_type_table;
use serde_json::{Value, json};

fn make_resource(api_version: &str, kind: &str) -> OpenApiResource {
    let (group, version) = api_version.split_once('/').unwrap_or(("", api_version));
    OpenApiResource {
        group: group.to_owned(),
        version: version.to_owned(),
        kind: kind.to_owned(),
        plural: format!("{}s", kind.to_lowercase()),
        namespaced: true,
        subresources: vec!["status".to_owned(), "scale".to_owned()],
        custom_schema: None,
    }
}

#[test]
fn every_reference_of_every_kind_resolves() {
    for kind in builtin_type_table::kinds() {
        let resources = [make_resource(kind.api_version, kind.kind)];
        let document =
            openapi::build_group_document(&resources[0].group, &resources[0].version, &resources)
                .unwrap();
        for rest in document.to_string().split("\"#/components/schemas/").skip(1) {
            let name = rest.split('"').next().unwrap();
            assert!(document["components"]["schemas"][name].is_object(), "{name}");
        }
    }
}

#[test]
fn fields_have_merge_key_extensions() {
    let document =
        openapi::build_group_document("apps", "v1", &[make_resource("apps/v1", "Deployment")])
            .unwrap();
    let container = &document["components"]["schemas"]["io.k8s.api.core.v1.Container"];
    assert_eq!(container["required"], json!(["name"]));
    let ports = &container["properties"]["ports"];
    assert_eq!(ports["x-kubernetes-patch-merge-key"], "containerPort");
    assert_eq!(ports["x-kubernetes-list-map-keys"], json!(["containerPort", "protocol"]));
}

#[test]
fn only_built_in_kinds_offer_strategic_merge_patches() {
    let offers = |group: &str, kind: &str| {
        let resources = [make_resource(&format!("{group}/v1"), kind)];
        let document = openapi::build_group_document(group, "v1", &resources).unwrap();
        let path =
            format!("/apis/{group}/v1/namespaces/{{namespace}}/{}/{{name}}", resources[0].plural);
        let patch = &document["paths"][path]["patch"];
        assert_eq!(patch["x-kubernetes-group-version-kind"]["kind"], kind);
        assert!(
            patch["parameters"]
                .as_array()
                .unwrap()
                .iter()
                .any(|parameter| parameter["name"] == "fieldValidation")
        );
        patch["requestBody"]["content"]["application/strategic-merge-patch+json"].is_object()
    };
    assert!(offers("apps", "Deployment"));
    assert!(!offers("example.com", "Widget"));
}

#[test]
fn schema_change_affects_only_the_hash_of_its_group_version() {
    let paths = |custom_schema: Option<Value>| {
        let widget = OpenApiResource { custom_schema, ..make_resource("example.com/v1", "Widget") };
        openapi::build_v3_index(&[make_resource("v1", "Pod"), widget])["paths"].take()
    };
    let (old, new) = (paths(None), paths(Some(json!({"type": "object"}))));
    assert!(old["api/v1"].is_object() && old["api/v1"] == new["api/v1"]);
    assert_ne!(old["apis/example.com/v1"], new["apis/example.com/v1"]);
    assert_eq!(
        openapi::build_group_document(
            "example.com",
            "v2",
            &[make_resource("example.com/v1", "Widget")]
        ),
        None
    );
}
