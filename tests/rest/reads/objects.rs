//! Tests how the API server returns objects: API versions, required fields, timestamps and the `scale`
//! subresource.

use prova_api::Kind;
use prova_apimachinery::schema::Schema;
use prova_apimachinery::time;
use serde_json::{Value, json};

use super::{CORE, GEARS, ReadCluster, TABLE, body, items, text};

const LEASE: &str = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/n1";

#[test]
fn built_in_objects_match_their_schemas_and_tables() {
    let cluster = ReadCluster::new();
    let others =
        [(Kind::Event, "events.k8s.io/v1"), (Kind::HorizontalPodAutoscaler, "autoscaling/v1")];
    for (kind, version) in
        Kind::ALL.map(|kind| (kind, kind.api_version())).into_iter().chain(others)
    {
        let root = if version == "v1" { "api" } else { "apis" };
        let target = format!("/{root}/{version}/{}", kind.plural());
        let schema = Schema::built_in(version, kind.name()).expect("a schema");
        let (list, table) = (cluster.get(&target), cluster.get_as(&target, TABLE));
        // Include derived objects: one Endpoints per Service, and the metrics server's Deployment,
        // APIService and ClusterRole.
        let source = if kind == Kind::Endpoints { Kind::Service } else { kind };
        let derived =
            usize::from(matches!(kind, Kind::Deployment | Kind::APIService | Kind::ClusterRole));
        let count = cluster.run.sim().world().stored(source).len() + derived;
        assert_eq!(items(&list["items"]).len(), count, "{target}");
        for (item, row) in items(&list["items"]).iter().zip(items(&table["rows"])) {
            assert_eq!(schema.prune(&mut item.clone()), [""; 0], "{target}");
            assert_eq!(schema.check_types(item), Ok(()), "{target}");
            assert_eq!(items(&row["cells"]).len(), items(&table["columnDefinitions"]).len());
        }
    }
}

#[test]
fn objects_have_the_fields_that_typed_clients_require() {
    let cluster = ReadCluster::new();
    let info = &cluster.get("/api/v1/nodes/n1")["status"]["nodeInfo"];
    let required = "architecture bootID containerRuntimeVersion kernelVersion kubeProxyVersion \
        kubeletVersion machineID operatingSystem osImage systemUUID";
    assert!(required.split(' ').all(|field| info[field].is_string()), "{info}");
    let status = &cluster.get(&format!("{CORE}/pods"))["items"][0]["status"];
    assert!(status["containerStatuses"][0]["imageID"].is_string());
    assert_eq!(status["podIPs"], json!([{"ip": status["podIP"]}]));
    let service = cluster.get(&format!("{CORE}/services/web"));
    assert_eq!(service["spec"]["clusterIPs"], json!([service["spec"]["clusterIP"]]));
    assert_eq!(service["status"], json!({"loadBalancer": {}}));
    let slices =
        "/apis/discovery.k8s.io/v1/endpointslices?labelSelector=kubernetes.io/service-name=web";
    assert_eq!(cluster.get(slices)["items"][0]["ports"][0]["name"], "");
}

#[test]
fn timestamps_have_the_right_precision_and_offset() {
    let mut cluster = ReadCluster::new();
    let times = |lease: &Value| {
        [&lease["metadata"]["creationTimestamp"], &lease["spec"]["renewTime"]]
            .map(|value| text(value).to_owned())
    };
    let (plain, table) = (times(&cluster.get(LEASE)), cluster.get_as(LEASE, TABLE));
    assert_eq!(plain[0].len(), "2026-01-01T00:00:00Z".len());
    assert_eq!(plain[1].len(), "2026-01-01T00:00:00.000000Z".len());
    cluster.time_offset = 86_400;
    for (plain, shifted) in plain.iter().zip(times(&cluster.get(LEASE))) {
        assert_eq!(
            time::parse(&shifted),
            time::parse(plain).map(|(at, nanos)| (at + 86_400, nanos))
        );
    }
    assert_eq!(cluster.get_as(LEASE, TABLE)["rows"][0]["cells"], table["rows"][0]["cells"]);
}

#[test]
fn object_is_converted_to_the_requested_api_version() {
    let cluster = ReadCluster::new();
    let scaler =
        cluster.get("/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers/web");
    assert_eq!(scaler["apiVersion"], "autoscaling/v1");
    assert_eq!(scaler["spec"]["targetCPUUtilizationPercentage"], 70);
    let events = cluster.get(
        "/apis/events.k8s.io/v1/events?fieldSelector=regarding.kind=Deployment,regarding.name=web",
    );
    assert!(text(&events["items"][0]["note"]).starts_with("Scaled up replica set web-"));
    assert_eq!(events["items"][0]["reportingController"], "deployment-controller");
    let gear = cluster.response("/apis/example.com/v1beta1/namespaces/default/gears/small");
    assert_eq!(body(&gear)["apiVersion"], "example.com/v1beta1");
    assert_eq!(gear.warnings, ["example.com/v1beta1 Gear is deprecated"]);
}

#[test]
fn the_scale_of_built_in_and_custom_kinds_can_be_read() {
    let cluster = ReadCluster::new();
    let scale = cluster.get("/apis/apps/v1/namespaces/default/deployments/web/scale");
    assert_eq!((&scale["kind"], &scale["spec"]), (&json!("Scale"), &json!({"replicas": 3})));
    assert_eq!(scale["status"], json!({"replicas": 3, "selector": "app=web"}));
    assert_eq!(cluster.get(&format!("{GEARS}/small/scale"))["spec"]["replicas"], 12);
}
