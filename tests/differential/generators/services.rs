//! Services and EndpointSlices: selectors, named ports, types, and Services without a selector.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    if rng.variant(3) == 0 {
        add_selectorless_steps(situation, rng)
    } else {
        add_selector_service_steps(situation, rng)
    }
}

fn add_selector_service_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    for (name, app) in [("alpha", "web"), ("beta", "web"), ("gamma", "api")] {
        let mut pod = make_pod(app, 1, name == "alpha" || rng.sample_one_in(2));
        if !rng.sample_one_in(4) {
            pod["spec"]["containers"][0]["ports"] =
                json!([{"name": "http", "containerPort": rng.pick(&[8080, 8080, 9090])}]);
        }
        if rng.sample_one_in(2) {
            pod["spec"]["hostname"] = json!(name);
            pod["spec"]["subdomain"] = json!("web");
        }
        situation.create(POD, name, pod);
    }
    situation.settle();
    let mut spec = rng.pick_json(
        json!([{}, {"clusterIP": "None"}, {"type": "NodePort"}, {"type": "LoadBalancer"}]),
    );
    spec["selector"] = json!({"app": "web"});
    spec["ports"] = random_ports(rng);
    situation.create(SERVICE, "web", json!({"spec": spec}));
    situation.settle();
    for _ in 0..3 {
        let name = rng.pick(&["alpha", "beta", "gamma"]);
        match rng.next_below(8) {
            0 => set_spec(situation, SERVICE, "web", json!({"selector": {"app": rng.pick(&["api", "nothing"])}})),
            1 => set_spec(situation, SERVICE, "web", json!({"publishNotReadyAddresses": true})),
            2 => set_spec(situation, SERVICE, "web", json!({"ports": random_ports(rng)})),
            3 => situation.add_merge_patch_step(POD, name, json!({"metadata": {"labels": {"app": if name == "gamma" { "web" } else { "api" }}}})),
            4 => situation.delete(POD, name),
            5 => situation.add_merge_patch_step(SERVICE, "web", json!({"metadata": {"labels": {"tier": name}}})),
            6 => set_spec(situation, SERVICE, "web", json!({"type": rng.pick(&["ClusterIP", "NodePort"])})),
            _ => set_spec(situation, SERVICE, "web", json!({"sessionAffinity": "ClientIP"})),
        }
        situation.settle();
    }
    if rng.sample_one_in(3) {
        situation.delete(SERVICE, "web");
        situation.settle();
    }
}

fn random_ports(rng: &mut SplitMix64) -> Value {
    rng.pick_json(json!([
        [{"port": 80}],
        [{"port": 80, "targetPort": "http"}],
        [{"name": "http", "port": 80, "targetPort": "http", "appProtocol": "http"}, {"name": "dns", "port": 53, "protocol": "UDP"}],
    ]))
}

fn add_selectorless_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut spec = rng.pick_json(json!([{}, {"clusterIP": "None"}]));
    spec["ports"] = json!([{"name": "sql", "port": 5432}]);
    situation.create(SERVICE, "db", json!({"spec": spec}));
    situation.create(ENDPOINTS, "db", json!({"subsets": random_subsets(rng)}));
    situation.settle();
    situation.add_merge_patch_step(ENDPOINTS, "db", json!({"subsets": random_subsets(rng)}));
    situation.settle();
    let label = |name: &str, value: &str| json!({"metadata": {"labels": {name: value}}});
    match rng.next_below(5) {
        0 => situation.add_merge_patch_step(
            ENDPOINTS,
            "db",
            label("endpointslice.kubernetes.io/skip-mirror", "true"),
        ),
        1 => situation.add_merge_patch_step(ENDPOINTS, "db", label("tier", "data")),
        2 => situation.delete(ENDPOINTS, "db"),
        3 => set_spec(
            situation,
            SERVICE,
            "db",
            json!({"type": "ExternalName", "externalName": "db.example.com"}),
        ),
        _ => {
            let mut slice = label("kubernetes.io/service-name", "db");
            slice["addressType"] = json!("IPv4");
            slice["endpoints"] = json!([{"addresses": ["192.0.2.9"]}]);
            slice["ports"] = json!([{"name": "sql", "port": 5432}]);
            situation.create(SLICE, "db-own", slice);
        }
    }
    situation.settle();
    situation.delete(SERVICE, "db");
    situation.settle();
}

/// The addresses are reserved for documentation, and nothing connects to them.
fn random_subsets(rng: &mut SplitMix64) -> Value {
    let address = |host: usize| json!({"ip": format!("192.0.2.{host}")});
    let ports = |port: u16| json!([{"name": "sql", "port": port}]);
    let ready: Vec<Value> = (1..=1 + rng.next_below(2)).map(address).collect();
    let mut subsets = vec![json!({"addresses": ready, "ports": ports(5432)})];
    if rng.sample_one_in(2) {
        subsets[0]["notReadyAddresses"] = json!([address(5)]);
    }
    if rng.sample_one_in(3) {
        subsets.push(json!({"addresses": [address(7)], "ports": ports(5433)}));
    }
    subsets.into()
}
