//! Selectors, paging, resource versions and Tables.

use serde_json::json;

use super::{
    CORE, GEARS, ReadCluster, TABLE, body, items, names, request_with_accept, strings_at, text,
};

#[test]
fn label_and_field_selectors_filter_lists() {
    let cluster = ReadCluster::new();
    for (query, expected) in [
        ("labelSelector=set%3D1,tier+in+(a,c)", &["one"][..]),
        ("labelSelector=set,tier!%3Da", &["three", "two"]),
        ("labelSelector=set,!tier", &["three"]),
        ("labelSelector=set&fieldSelector=metadata.name!%3Done", &["three", "two"]),
        ("fieldSelector=metadata.name%3D%3Dtwo,metadata.namespace%3Ddefault", &["two"]),
    ] {
        assert_eq!(names(&cluster.get(&format!("{CORE}/configmaps?{query}"))), expected, "{query}");
    }
    let count = |target: &str| items(&cluster.get(target)["items"]).len();
    assert_eq!(count(&format!("{CORE}/pods?fieldSelector=status.phase=Running")), 3);
    assert_eq!(count(&format!("{CORE}/pods?fieldSelector=spec.nodeName=")), 0);
    assert_eq!(count(&format!("{GEARS}?fieldSelector=spec.teeth=12")), 1);
    assert_eq!(count(&format!("{GEARS}?fieldSelector=spec.teeth=13")), 0);
    let events =
        cluster.get(&format!("{CORE}/events?fieldSelector=involvedObject.kind=Deployment"));
    assert_eq!(strings_at(&events["items"], "/reason"), ["ScalingReplicaSet"]);
}

#[test]
fn paginated_list_uses_one_revision_until_compaction() {
    let steps =
        r#"(at: "55s", do: delete("configmap/two")), (at: "70s", do: etcdctl("compact $rev"))"#;
    let mut cluster = ReadCluster::with_scenario("", steps);
    let list = format!("{CORE}/configmaps?labelSelector=set&limit=2");
    let first = cluster.get(&list);
    assert_eq!(names(&first), ["one", "three"]);
    let next = format!("{list}&continue={}", text(&first["metadata"]["continue"]));
    cluster.run_until(60);
    let second = cluster.get(&next);
    assert_eq!(names(&second), ["two"]);
    assert_eq!(
        second["metadata"],
        json!({"resourceVersion": first["metadata"]["resourceVersion"]})
    );
    cluster.run_until(75);
    let expired = cluster.response(&next);
    assert_eq!(expired.status, 410);
    let rest =
        cluster.get(&format!("{list}&continue={}", text(&body(&expired)["metadata"]["continue"])));
    assert_eq!(rest["items"], json!([]));
}

#[test]
fn paginated_list_without_selectors_reports_remaining_item_count() {
    let page = ReadCluster::new().get(&format!("{CORE}/pods?limit=1"));
    assert_eq!((names(&page).len(), &page["metadata"]["remainingItemCount"]), (1, &json!(2)));
}

#[test]
fn exact_resource_version_returns_old_state_and_future_version_times_out() {
    let mut cluster = ReadCluster::with_scenario("", r#"(at: "55s", do: delete("configmap/two"))"#);
    let list = format!("{CORE}/configmaps?labelSelector=tier");
    let before = cluster.get(&list);
    let at = format!("{list}&resourceVersion={}", text(&before["metadata"]["resourceVersion"]));
    cluster.run_until(60);
    assert_eq!(cluster.get(&format!("{at}&resourceVersionMatch=Exact")), before);
    assert_eq!(names(&cluster.get(&at)), ["one"]);
    let future = body(&cluster.response(&format!("{list}&resourceVersion=99999999")));
    assert_eq!(future["details"]["causes"][0]["reason"], "ResourceVersionTooLarge");
}

#[test]
fn table_has_typed_cells_wide_columns_and_the_requested_object() {
    let cluster = ReadCluster::new();
    let web = "/apis/apps/v1/namespaces/default/deployments/web";
    let table = cluster.get_as(web, TABLE);
    let columns = &table["columnDefinitions"];
    assert_eq!(strings_at(columns, "/name")[..4], ["Name", "Ready", "Up-to-date", "Available"]);
    assert_eq!((&columns[0]["format"], &columns[7]["priority"]), (&json!("name"), &json!(1)));
    let row = &table["rows"][0];
    assert_eq!(items(&row["cells"])[..4], [json!("web"), json!("3/3"), json!(3), json!(3)]);
    assert_eq!(row["object"]["kind"], "PartialObjectMetadata");
    let with_object = cluster.get_as(&format!("{web}?includeObject=Object"), TABLE);
    assert_eq!(with_object["rows"][0]["object"], cluster.get(web));
    let gears = cluster.get_as(GEARS, TABLE);
    assert_eq!(strings_at(&gears["columnDefinitions"], "/name"), ["Name", "Teeth"]);
    assert_eq!(gears["rows"][0]["cells"], json!(["small", 12]));
}

#[test]
fn table_rows_have_the_metadata_of_the_whole_pods() {
    let step = r#"(at: "10s", do: kubectl("run typed --image=nginx"))"#;
    let mut cluster = ReadCluster::with_scenario("", step);
    cluster.run_until(60);
    let (pods, table) = (cluster.get("/api/v1/pods"), cluster.get_as("/api/v1/pods", TABLE));

    let whole: Vec<_> = items(&pods["items"]).iter().map(|pod| &pod["metadata"]).collect();
    let rows: Vec<_> = items(&table["rows"]).iter().map(|row| &row["object"]["metadata"]).collect();
    assert_eq!(rows, whole);
    let managers = |index: usize| whole[index]["managedFields"].as_array().map_or(0, Vec::len);
    let counts: Vec<usize> = (0..whole.len()).map(managers).collect();
    assert!(counts.contains(&0) && counts.contains(&2), "{counts:?}");
}

#[test]
fn accept_header_selects_metadata_or_yaml() {
    let cluster = ReadCluster::new();
    let metadata = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
    let list = cluster.get_as(GEARS, metadata);
    assert_eq!(names(&list), ["small"]);
    assert!(list["items"][0].get("spec").is_none());
    let small = format!("{GEARS}/small");
    let yaml = cluster.send(&request_with_accept(&small, "application/yaml"));
    assert!(String::from_utf8_lossy(&yaml.body).contains("\nspec:\n  teeth: 12\n"));
    for accept in [metadata, "text/html"] {
        assert_eq!(cluster.send(&request_with_accept(&small, accept)).status, 406, "{accept}");
    }
}

#[test]
fn metrics_cover_every_running_pod_and_every_node() {
    let cluster = ReadCluster::new();
    let pods = cluster.get("/apis/metrics.k8s.io/v1beta1/namespaces/default/pods");
    assert_eq!(names(&pods), names(&cluster.get(&format!("{CORE}/pods"))));
    assert_eq!(pods["items"][0]["containers"][0]["name"], "main");
    let nodes = cluster.get("/apis/metrics.k8s.io/v1beta1/nodes");
    assert_eq!(names(&nodes), names(&cluster.get("/api/v1/nodes")));
    assert!(strings_at(&nodes["items"], "/usage/memory").iter().any(|memory| *memory != "0Ki"));
    assert_eq!(
        ReadCluster::with_scenario("addons: []", "")
            .response("/apis/metrics.k8s.io/v1beta1")
            .status,
        404
    );
}
