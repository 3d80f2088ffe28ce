//! Services and EndpointSlices: selectors, named ports, types, and Services without a selector.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    if dice.variant(3) == 0 {
        without_selector(situation, dice)
    } else {
        with_selector(situation, dice)
    }
}

fn with_selector(situation: &mut Situation, dice: &mut Dice) {
    for (name, app) in [("alpha", "web"), ("beta", "web"), ("gamma", "api")] {
        let mut pod = pod(app, 1, name == "alpha" || dice.one_in(2));
        if !dice.one_in(4) {
            pod["spec"]["containers"][0]["ports"] =
                json!([{"name": "http", "containerPort": dice.pick(&[8080, 8080, 9090])}]);
        }
        if dice.one_in(2) {
            pod["spec"]["hostname"] = json!(name);
            pod["spec"]["subdomain"] = json!("web");
        }
        situation.create(POD, name, pod);
    }
    situation.rest();
    let mut spec = dice
        .among(json!([{}, {"clusterIP": "None"}, {"type": "NodePort"}, {"type": "LoadBalancer"}]));
    spec["selector"] = json!({"app": "web"});
    spec["ports"] = ports(dice);
    situation.create(SERVICE, "web", json!({"spec": spec}));
    situation.rest();
    for _ in 0..3 {
        let name = dice.pick(&["alpha", "beta", "gamma"]);
        match dice.below(8) {
            0 => set_spec(situation, SERVICE, "web", json!({"selector": {"app": dice.pick(&["api", "nothing"])}})),
            1 => set_spec(situation, SERVICE, "web", json!({"publishNotReadyAddresses": true})),
            2 => set_spec(situation, SERVICE, "web", json!({"ports": ports(dice)})),
            3 => situation.merge(POD, name, json!({"metadata": {"labels": {"app": if name == "gamma" { "web" } else { "api" }}}})),
            4 => situation.delete(POD, name),
            5 => situation.merge(SERVICE, "web", json!({"metadata": {"labels": {"tier": name}}})),
            6 => set_spec(situation, SERVICE, "web", json!({"type": dice.pick(&["ClusterIP", "NodePort"])})),
            _ => set_spec(situation, SERVICE, "web", json!({"sessionAffinity": "ClientIP"})),
        }
        situation.rest();
    }
    if dice.one_in(3) {
        situation.delete(SERVICE, "web");
        situation.rest();
    }
}

fn ports(dice: &mut Dice) -> Value {
    dice.among(json!([
        [{"port": 80}],
        [{"port": 80, "targetPort": "http"}],
        [{"name": "http", "port": 80, "targetPort": "http", "appProtocol": "http"}, {"name": "dns", "port": 53, "protocol": "UDP"}],
    ]))
}

fn without_selector(situation: &mut Situation, dice: &mut Dice) {
    let mut spec = dice.among(json!([{}, {"clusterIP": "None"}]));
    spec["ports"] = json!([{"name": "sql", "port": 5432}]);
    situation.create(SERVICE, "db", json!({"spec": spec}));
    situation.create(ENDPOINTS, "db", json!({"subsets": subsets(dice)}));
    situation.rest();
    situation.merge(ENDPOINTS, "db", json!({"subsets": subsets(dice)}));
    situation.rest();
    let label = |name: &str, value: &str| json!({"metadata": {"labels": {name: value}}});
    match dice.below(5) {
        0 => situation.merge(
            ENDPOINTS,
            "db",
            label("endpointslice.kubernetes.io/skip-mirror", "true"),
        ),
        1 => situation.merge(ENDPOINTS, "db", label("tier", "data")),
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
    situation.rest();
    situation.delete(SERVICE, "db");
    situation.rest();
}

/// The addresses are reserved for documentation, and nothing connects to them.
fn subsets(dice: &mut Dice) -> Value {
    let address = |host: usize| json!({"ip": format!("192.0.2.{host}")});
    let ports = |port: u16| json!([{"name": "sql", "port": port}]);
    let ready: Vec<Value> = (1..=1 + dice.below(2)).map(address).collect();
    let mut subsets = vec![json!({"addresses": ready, "ports": ports(5432)})];
    if dice.one_in(2) {
        subsets[0]["notReadyAddresses"] = json!([address(5)]);
    }
    if dice.one_in(3) {
        subsets.push(json!({"addresses": [address(7)], "ports": ports(5433)}));
    }
    subsets.into()
}
