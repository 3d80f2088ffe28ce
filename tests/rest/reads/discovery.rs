//! Discovery, OpenAPI and the version.

use serde_json::{Value, json};

use super::{ReadCluster, body, items, request_with_accept, strings_at, text};

const AGGREGATED: &str = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

fn find_by<'a>(list: &'a Value, pointer: &str, name: &str) -> &'a Value {
    let found =
        items(list).iter().find(|item| item.pointer(pointer).is_some_and(|value| value == name));
    found.unwrap_or_else(|| panic!("no {name}"))
}

#[test]
fn plain_discovery_lists_short_names_categories_and_subresources() {
    let cluster = ReadCluster::new();
    assert_eq!(cluster.get("/api/")["versions"], json!(["v1"]));
    let core = &cluster.get("/api/v1")["resources"];
    let pods = find_by(core, "/name", "pods");
    assert_eq!((&pods["shortNames"], &pods["categories"]), (&json!(["po"]), &json!(["all"])));
    let eviction = find_by(core, "/name", "pods/eviction");
    assert_eq!((&eviction["group"], &eviction["verbs"]), (&json!("policy"), &json!(["create"])));
    let groups = &cluster.get("/apis/")["groups"];
    assert_eq!(
        strings_at(&find_by(groups, "/name", "autoscaling")["versions"], "/version"),
        ["v2", "v1"]
    );
    assert_eq!(find_by(groups, "/name", "example.com")["preferredVersion"]["version"], "v1");
    assert_eq!(
        strings_at(&cluster.get("/apis/example.com/v1")["resources"], "/name"),
        ["gears", "gears/scale"]
    );
}

#[test]
fn aggregated_discovery_matches_legacy_discovery() {
    let cluster = ReadCluster::new();
    let response =
        cluster.send(&request_with_accept("/apis", &format!("{AGGREGATED},application/json")));
    assert_eq!(response.content_type, AGGREGATED);
    let document = body(&response);
    assert_eq!(
        strings_at(&document["items"], "/metadata/name"),
        strings_at(&cluster.get("/apis")["groups"], "/name")
    );
    for group in items(&document["items"]) {
        for version in items(&group["versions"]) {
            let path =
                format!("/apis/{}/{}", text(&group["metadata"]["name"]), text(&version["version"]));
            let plain = cluster.get(&path);
            let mut plain = strings_at(&plain["resources"], "/name");
            plain.retain(|name| !name.contains('/'));
            assert_eq!(strings_at(&version["resources"], "/resource"), plain, "{path}");
        }
    }
}

#[test]
fn older_cluster_reports_its_version_and_omits_newer_kinds() {
    let cluster = ReadCluster::with_scenario(r#"kubernetes: "1.33""#, "");
    let version = cluster.get("/version/");
    assert_eq!((text(&version["minor"]), text(&version["gitVersion"])), ("33", "v1.33.0"));
    assert_eq!(cluster.response("/apis/resource.k8s.io/v1/deviceclasses").status, 404);
    assert_eq!(ReadCluster::new().response("/apis/resource.k8s.io/v1/deviceclasses").status, 200);
}

#[test]
fn every_openapi_document_in_the_index_is_served() {
    let cluster = ReadCluster::new();
    let index = cluster.get("/openapi/v3");
    let paths = index["paths"].as_object().expect("paths");
    assert!(paths.contains_key("api/v1") && paths.contains_key("apis/example.com/v1"));
    for entry in paths.values() {
        assert!(
            cluster.get(text(&entry["serverRelativeURL"]))["components"]["schemas"].is_object()
        );
    }
    let accept = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
    let empty = cluster.send(&request_with_accept("/openapi/v2", accept));
    assert_eq!((empty.status, empty.body.len()), (200, 0));
}
