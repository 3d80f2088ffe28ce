//! Tests that a repair's mark agrees with the application: callers keep their addresses, nothing is lost, and
//! waiting is free.

use prova_course::embedded_assets;
use prova_course::practice;
use prova_ui_texts::Lang;

use crate::fairness::workspace;
use crate::practice::{failed_checks, of_cause};
use crate::side_by_side::parallel_map;
use crate::size;
use crate::teachers::{run_prova, test_dir, write_file};

const CAUSES: &str = "scenarios/practice/causes";

/// Seed 1 also tries the other correct repairs, and a learner who waits ten minutes.
#[test]
fn every_cause_is_proven() {
    let files = std::fs::read_dir(format!("{}/{CAUSES}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    let stem = |file: std::fs::DirEntry| file.file_name().to_str().unwrap().replace(".ron", "");
    let mut names: Vec<String> = files.map(|file| stem(file.unwrap())).collect();
    names.sort();
    let topics = practice::topics(practice::current_edition(), Lang::En).unwrap();
    assert_eq!(names.len(), topics.iter().map(|topic| topic.causes).sum::<usize>());
    let dir = test_dir("repairs-causes");
    parallel_map(&size::sample(names, 2), |name| {
        let line = format!("practice --verify --cause {name} --seeds 1..{}", size::cases(1, 2));
        let (code, printed) = run_prova(&line, &[], &dir);
        assert_eq!(code, 0, "{name}: {printed}");
    });
}

/// Runs `web`, which has the variables `env` and calls `api`, and makes `changes` before the requests are counted.
fn run_with_changes(api: &str, env: &str, client: &str, changes: &[&str]) -> (i32, String) {
    let workload = |name: &str, env: &str| {
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{selector: {{matchLabels: \
             {{app: {name}}}}}, template: {{metadata: {{labels: {{app: {name}}}}}, spec: {{containers: [{{name: \
             {name}, image: nginx, ports: [{{containerPort: 80}}], env: [{env}]}}]}}}}}}}}\n---\n"
        )
    };
    let service = |name: &str, spec: &str| {
        format!(
            "{{apiVersion: v1, kind: Service, metadata: {{name: {name}}}, spec: {{selector: {{app: {name}}}, \
             {spec}}}}}\n---\n"
        )
    };
    let manifests = [
        workload("web", env),
        workload("api", ""),
        service("web", "ports: [{port: 80}]"),
        service("api", api),
    ];
    let steps = changes.iter().map(|change| format!("(at: \"30s\", do: kubectl({change:?})),"));
    let scenario = format!(
        "(title: \"ports\", until: \"70s\", apply: [\"app.yaml\"], \
         cluster: (nodes: [(name: \"n1\")], settings: {{\"cloud-provider\": true, \"cloud-balancer-takes\": \"2s\"}}), \
         traffic: [(name: \"users\", {client}, rate: constant(1), even: true, start: \"20s\")], steps: [{}], \
         expect: [requests(lost_at_most: 0, from: \"60s\")])",
        steps.collect::<String>()
    );
    let hash = prova_kernel::fnv::hash_64(&format!("{scenario}{manifests:?}"));
    let dir = test_dir(&format!("repairs-{hash:x}"));
    write_file(&dir, "app.yaml", &manifests.concat());
    write_file(&dir, "run.ron", &scenario);
    run_prova("run run.ron --lang en", &[], &dir)
}

#[test]
fn a_client_keeps_its_port_unless_its_variable_moves_too() {
    let set = |field: &str, value: &str| {
        format!(
            r#"patch service api --type=json -p '[{{"op":"replace","path":"/spec/ports/0/{field}","value":{value}}}]'"#
        )
    };
    let (port, udp, node) =
        (set("port", "81"), set("protocol", "\"UDP\""), set("nodePort", "30002"));
    let (inside, on_nodes) = (
        "ports: [{port: 8080, targetPort: 80}]",
        "type: NodePort, ports: [{port: 8080, targetPort: 80, nodePort: 30001}]",
    );
    let (direct, through) = ("service: \"api\"", "service: \"web\", through: [\"api\"]");
    let with_udp =
        "ports: [{name: a, port: 8125, protocol: UDP}, {name: b, port: 8080, targetPort: 80}]";
    let url = "{name: API, value: 'api:8080'}";
    let pair = "{name: API_HOST, value: api}, {name: API_PORT, value: '8080'}";
    let rows: [(&str, &str, &str, &[&str], i32); 18] = [
        (inside, "", direct, &[&port], 1),
        (inside, "", direct, &[&udp], 1),
        (on_nodes, "", direct, &[&port], 0),
        (on_nodes, "", direct, &[&node], 1),
        (inside, "{name: API, value: api}", through, &[], 0),
        (inside, "{name: API, value: 'http://api/v1'}", through, &[], 1),
        (inside, "{name: IMAGE, value: 'api:2'}, {name: API, value: api}", through, &[], 0),
        (inside, "{name: IMAGE, value: 'api:2'}", through, &[], 0),
        (inside, &pair.replace("value: api", "value: 'http://api'"), through, &[], 0),
        (
            "ports: [{port: 80}]",
            &pair.replace("value: api", "value: 'http://api'"),
            through,
            &[],
            0,
        ),
        (inside, url, through, &["set env deployment/web API=postgres://api/shop"], 0),
        (inside, pair, through, &["set env deployment/web API_PORT-"], 0),
        (with_udp, "{name: STATSD, value: 'api:8125'}", through, &[], 0),
        (inside, url, through, &[&port], 1),
        (inside, url, through, &[&port, "set env deployment/web API=api.default.svc:81"], 0),
        (inside, url, through, &["set env deployment/web API=api"], 1),
        (inside, pair, through, &[&port, "set env deployment/web API_PORT=81"], 0),
        ("clusterIP: None", "{name: API, value: 'api:80'}", through, &[], 0),
    ];
    parallel_map(&rows, |(api, env, client, changes, expected)| {
        let (code, printed) = run_with_changes(api, env, client, changes);
        assert_eq!(code, *expected, "{api} {env} {changes:?}: {printed}");
        assert_eq!(printed.contains("the client calls TCP port"), code == 1, "{printed}");
    });
}

#[test]
fn a_caller_follows_its_variable_to_another_service_or_an_invalid_port() {
    let (api, env) = ("ports: [{port: 8080, targetPort: 80}]", "{name: API, value: 'api:8080'}");
    for (value, expected, text) in [
        ("second:81", 0, "Verdict"),
        ("second:8080", 1, "which service/second does not offer"),
        ("third:81", 1, "NXDOMAIN"),
        ("api.example.com:81", 7, "its new address is not simulated"),
        ("api.default.cluster.local:8080", 1, "NXDOMAIN"),
        ("10.96.0.99:8080", 7, "its new address is not simulated"),
        ("api:http", 1, "the port in the variable API"),
    ] {
        let changes = [
            "expose deployment api --name=second --port=81 --target-port=80",
            &format!("set env deployment/web API={value}"),
        ];
        let client = "service: \"web\", through: [\"api\"]";
        let (code, printed) = run_with_changes(api, env, client, &changes);
        assert!(code == expected && printed.contains(text), "{value}: {printed}");
    }
}

#[test]
fn an_unknown_address_leaves_open_only_the_requests_that_it_could_decide() {
    let (api, env) = ("ports: [{port: 8080, targetPort: 80}]", "{name: API, value: 'api:8080'}");
    let client = "service: \"web\", through: [\"api\"]";
    let outside = "set env deployment/web API=api.example.com:81";
    let rows: [(&[&str], i32); 5] = [
        (&[outside, "delete service api"], 7),
        (&[outside, "delete service api web"], 1),
        (&["set env deployment/web API-"], 7),
        (&["set env deployment/web API- BACKEND=api:8080"], 0),
        (&["set env deployment/web API=nobody.api.default.svc:8080"], 1),
    ];
    for (changes, expected) in rows {
        let (code, printed) = run_with_changes(api, env, client, changes);
        assert_eq!(code, expected, "{changes:?}: {printed}");
    }
}

#[test]
fn any_variable_that_named_the_service_may_be_the_one_that_the_caller_reads() {
    let client = "service: \"web\", through: [\"api\"]";
    let two = "{name: METRICS, value: 'http://api/m'}, {name: API, value: 'http://api'}";
    let nested = "{name: NAME, value: api}, {name: API, value: 'http://$(NAME)'}";
    let rows = [
        (two, "API=http://aip", 7),
        (two, "API=http://api:81", 7),
        (two, "API=http://api.default/v2", 0),
        (nested, "NAME=aip", 1),
    ];
    for (env, change, expected) in rows {
        let change = format!("set env deployment/web {change}");
        let (code, printed) = run_with_changes("ports: [{port: 80}]", env, client, &[&change]);
        assert_eq!(code, expected, "{change}: {printed}");
    }
}

#[test]
fn a_call_that_no_variable_directs_is_a_stated_assumption() {
    let client = "service: \"web\", through: [\"api\"]";
    for (value, is_assumed) in
        [("api.example.com", true), ("http://aip", true), ("http://api", false)]
    {
        let env = format!("{{name: API, value: '{value}'}}");
        let (code, printed) = run_with_changes("ports: [{port: 80}]", &env, client, &[]);
        assert_eq!((code, printed.contains("Requests are assumed")), (0, is_assumed), "{printed}");
    }
}

#[test]
fn an_address_may_refer_to_several_variables() {
    let api = "ports: [{port: 8080, targetPort: 80}]";
    let env = "{name: DOMAIN, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}, {name: NUMBER, value: '8080'}, {name: API, value: 'api.$(DOMAIN):$(NUMBER)'}";
    let client = "service: \"web\", through: [\"api\"]";
    for (change, expected) in [("TZ=UTC", 0), ("NUMBER=81", 1)] {
        let change = format!("set env deployment/web {change}");
        let (code, printed) = run_with_changes(api, env, client, &[&change]);
        assert_eq!(code, expected, "{printed}");
    }
}

#[test]
fn an_outside_client_keeps_the_address_of_its_load_balancer() {
    let api = "type: LoadBalancer, ports: [{port: 8080, targetPort: 80}]";
    for (kind, expected) in [("LoadBalancer", 0), ("NodePort", 1), ("ClusterIP", 1)] {
        let change = format!(
            r#"patch service api -p '{{"metadata": {{"labels": {{"a": "b"}}}}, "spec": {{"type": "{kind}"}}}}'"#
        );
        let (code, printed) = run_with_changes(api, "", "service: \"api\"", &[&change]);
        assert_eq!(code, expected, "{printed}");
        assert_eq!(printed.contains("address of the load balancer"), code == 1, "{printed}");
    }
}

#[test]
fn an_ingress_calls_a_udp_port_only_if_its_service_never_had_a_tcp_port() {
    let path = format!("{}/scenarios/ingress.ron", env!("CARGO_MANIFEST_DIR"));
    let original = std::fs::read_to_string(path).unwrap();
    let change = r#"patch service vitrin --type=json -p '[{"op":"replace","path":"/spec/ports/0/protocol","value":"UDP"}]'"#;
    let step = format!("steps: [(at: \"2m\", do: kubectl({change:?})),");
    let always = original.replacen("targetPort: 8080", "targetPort: 8080\n      protocol: UDP", 1);
    let dir = test_dir("repairs-udp-ingress");
    for (text, is_lost) in [(always, false), (original.replacen("steps: [", &step, 1), true)] {
        assert_ne!(text, original);
        write_file(&dir, "run.ron", &text);
        let (_, printed) = run_prova("explain run.ron --at 170s --lang en", &[], &dir);
        assert!(printed.contains("the cluster at 170"), "{printed}");
        assert_eq!(printed.contains("503"), is_lost, "{printed}");
    }
}

#[test]
fn a_repair_passes_whatever_back_off_has_grown() {
    let request = of_cause("peak-quota", 1);
    let repair = practice::repair_script(&request).unwrap();
    assert_eq!(failed_checks(&request, &format!("sleep 10m\n{repair}")), [""; 0]);
}

#[test]
fn the_backup_is_repaired_after_the_events_of_its_cron_job_are_rate_limited() {
    let repair =
        "sleep 25m\nkubectl set env cronjob/backup DB_HOST=db\nkubectl delete jobs --all\n";
    let (code, printed) = run_prova("learn --once", &["19-x"], &workspace("19-x-backup", repair));
    assert_eq!(code, 0, "{printed}");
}

#[test]
fn a_second_ingress_may_be_exact_only_beside_one_that_serves_the_other_paths() {
    let request = of_cause("ingress-class", 1);
    let second = practice::near_misses(&request).pop().unwrap();
    assert_eq!(failed_checks(&request, &second), ["changes"]);
    let repair = practice::repair_script(&request).unwrap();
    assert_eq!(failed_checks(&request, &(second + &repair)), [""; 0]);
}

#[test]
fn feedback_on_a_wrong_value_names_the_newline() {
    let request = of_cause("secret-key", 1);
    let (id, journal) = (request.id(), practice::near_misses(&request).pop().unwrap());
    let (code, printed) = run_prova("learn --once --lang en", &[&id], &workspace(&id, &journal));
    assert!(code == 1 && printed.contains("newline"), "{printed}");
}

#[test]
fn a_teachers_repair_may_remove_a_variable_or_move_a_port() {
    let set_port = |port: &str| {
        format!(
            "patch service/${{name}} {{spec: {{ports: [{{$patch: replace}}, {{port: {port}, targetPort: ${{port}}}}]}}}}"
        )
    };
    let rows = [
        (
            "container {env: [{name: DEBUG, value: all}]}".to_owned(),
            "kubectl set env ${workload} DEBUG-".to_owned(),
            r#"not(has(of: "${ref}", path: "pod.containers[0].env", is: "DEBUG"))"#,
        ),
        (
            set_port("81"),
            set_port("80"),
            r#"has(of: "service/${service}", path: "spec.ports[0].port", is: 80)"#,
        ),
    ];
    parallel_map(&rows, |(before, repair, rule)| {
        let cause = format!(
            r#"(topic: "own", at: [front], needs: ["namespaces"], before: "{before}", repair: "{repair}",
                rules: [(name: "fixed", tr: "a", that: {rule})], almost: [(fails: "fixed", do: "sleep 1")],
                symptom: (tr: "a"), why: (tr: "a"), real: (tr: "a"),
                hints: [(tr: "a"), (tr: "b"), (tr: "c"), (tr: "d")])"#
        );
        let dir = test_dir(&format!("repairs-teacher-{}", before.len()));
        write_file(&dir, &format!("course/{CAUSES}/own.ron"), &cause);
        let (code, printed) =
            run_prova("practice own --verify --seed 2 --course course", &[], &dir);
        assert_eq!(code, 0, "{before}: {printed}");
    });
}

#[test]
fn a_repair_may_not_point_an_address_outside_the_cluster() {
    // In the last row, only the run shows that `UPSTREAM` is an address.
    let rows = [
        ("{name: SITE_HOST, value: ${name}}", "SITE_HOST"),
        ("{name: PEER, value: ${name}}", "PEER"),
        ("{name: SITE_ADDR, value: ${name}}", "SITE_ADDR"),
        ("{name: QUEUE, value: 'amqp://shop:secret@${name}'}", "QUEUE"),
        (
            "{name: ZONE, value: ${back.ns}}, {name: UPSTREAM, value: 'amqp://${back.name}.$(ZONE)'}",
            "ZONE",
        ),
    ];
    parallel_map(&rows, |(variables, moved)| {
        let cause = r#"(topic: "own", at: [front], needs: ["namespaces"],
        before: "container {env: [{name: DEBUG, value: all}, VARIABLES]}",
        repair: "kubectl set env ${workload} DEBUG=none",
        rules: [(name: "fixed", tr: "a", that: has(of: "${ref}", path: "pod.containers[0].env", is: "none"))],
        almost: [(fails: "changes", do: "kubectl set env ${workload} DEBUG=none MOVED=shop.example.com"),
            (fails: "changes", do: "kubectl set env ${workload} DEBUG=none MOVED=${name}.${ns}.svc.cluster.locl"),
            (fails: "changes", do: "kubectl set env ${workload} DEBUG=none 'MOVED=$(NONE_SERVICE_HOST).example.com'")],
        symptom: (tr: "a"), why: (tr: "a"), real: (tr: "a"), hints: [(tr: "a"), (tr: "b"), (tr: "c"), (tr: "d")])"#;
        let dir = test_dir(&format!("repairs-address-{moved}"));
        write_file(
            &dir,
            &format!("course/{CAUSES}/own.ron"),
            &cause.replace("VARIABLES", variables).replace("MOVED", moved),
        );
        let (code, printed) =
            run_prova("practice own --verify --seed 2 --course course", &[], &dir);
        assert_eq!(code, 0, "{moved}: {printed}");
    });
}

#[test]
fn an_address_from_a_secret_keeps_its_password_port_and_path() {
    let copy = |url: &str| {
        format!(
            "kubectl set env ${{workload}} DEBUG=none\nkubectl create secret generic copy --from-literal=url={url}\n\
                 container {{env: [{{name: QUEUE, valueFrom: {{secretKeyRef: {{name: copy}}}}}}]}}"
        )
    };
    let url = "amqp://shop:sesame@${name}:5672/orders";
    let almost = [("sesame", "wrong"), ("5672", "1"), ("orders", "other")]
        .map(|(old, new)| format!("(fails: \"changes\", do: {:?})", copy(&url.replace(old, new))));
    let cause = r#"(topic: "own", at: [front], needs: ["namespaces"],
        objects: "apiVersion: v1\nkind: Secret\nmetadata: {name: own}\nstringData: {url: 'URL'}",
        before: "container {env: [{name: DEBUG, value: all}, {name: QUEUE, valueFrom: {secretKeyRef: {name: own, key: url}}}]}",
        repair: "REPAIR", almost: [ALMOST],
        rules: [(name: "fixed", tr: "a", that: has(of: "${ref}", path: "pod.containers[0].env", is: "none"))],
        symptom: (tr: "a"), why: (tr: "a"), real: (tr: "a"), hints: [(tr: "a"), (tr: "b"), (tr: "c"), (tr: "d")])"#;
    let cause = cause
        .replace("URL", url)
        .replace("REPAIR", &copy(&url.replace('}', "}.${ns}")))
        .replace("ALMOST", &almost.join(", "));
    let dir = test_dir("repairs-secret-address");
    write_file(&dir, &format!("course/{CAUSES}/own.ron"), &cause);
    let (code, printed) = run_prova("practice own --verify --seed 2 --course course", &[], &dir);
    assert_eq!(code, 0, "{printed}");
}

#[test]
fn a_misspelled_image_is_missing_from_a_registry_that_answers() {
    let line = "practice --cause image-typo --seed 2 -- get events -A";
    let printed = run_prova(line, &[], &test_dir("repairs-image")).1;
    assert!(
        printed.contains("does not serve this image") && !printed.contains("Unavailable"),
        "{printed}"
    );
}

#[test]
fn the_verdict_describes_the_part_of_a_check_that_failed() {
    let id = embedded_assets::exercise_ids().into_iter().find(|id| id.starts_with("09-x")).unwrap();
    let dir = workspace(id, "kubectl set selector service kasa app=kasa,surum=v2\n");
    let (code, printed) = run_prova("learn 09-x --once --lang en", &[], &dir);
    assert!(code == 1 && printed.contains("0 ready endpoints"), "{printed}");
}

#[test]
fn a_client_does_not_hide_the_node_whose_name_it_has() {
    let (code, printed) =
        run_prova("learn 21-a -- logs deploy/web", &[], &test_dir("repairs-logs"));
    assert_eq!(code, 0, "{printed}");
}

#[test]
fn a_typed_repair_is_no_copy_of_the_solution() {
    let request = of_cause("image-tag", 2);
    let (id, repair) = (request.id(), practice::repair_script(&request).unwrap());
    let typed = test_dir("repairs-typed");
    assert_eq!(run_prova(&format!("learn {id} -- {}", repair.trim()), &[], &typed).0, 0);
    for (dir, is_copy) in [(typed, false), (workspace(&id, &repair), true)] {
        let printed = run_prova("practice --once --json", &[&id], &dir).1;
        assert!(printed.contains(&format!("\"solution_shown\":{is_copy}")), "{printed}");
    }
}

#[test]
fn clients_call_their_port_even_if_another_comes_first() {
    let id = "18-c-tek-dosya-uc-gece";
    let path = embedded_assets::exercise_file_path(id, "solution/magaza.yaml");
    let ports = "    - {name: app, port: 8080}\n    - {name: http, port: 80}\n";
    let manifest = embedded_assets::text(&path).unwrap();
    let dir = test_dir("repairs-first-port");
    write_file(
        &dir,
        &format!("alistirmalar/{id}/magaza.yaml"),
        &manifest.replace("    - port: 80\n      targetPort: 8080\n", ports),
    );
    let (code, printed) = run_prova("learn 18-c --once --lang en", &[], &dir);
    assert!(code == 1 && printed.contains("lost"), "{printed}");
}

#[test]
fn a_running_test_job_is_as_free_as_a_test_pod() {
    for id in ["19-x-backup", "21-y-dns"] {
        let path = embedded_assets::exercise_file_path(id, "solution.sh");
        let test = "kubectl create job test --image=busybox:1.36 -- nslookup none\n";
        let dir = workspace(id, &format!("{}\n{test}", embedded_assets::text(&path).unwrap()));
        let (code, printed) = run_prova(&format!("learn {id} --once --lang en"), &[], &dir);
        assert_eq!(code, 0, "{printed}");
    }
}
