//! Tests the review of a repair, and the rule that a repair must not weaken the cluster.

use prova_course::practice::{self, Request};
use prova_course::review::{Effect, review};
use prova_ui_texts::Lang;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};

use crate::practice::{failed_checks, of_cause};
use crate::side_by_side::parallel_map;
use crate::teachers::{run_prova, test_dir};

/// Returns an incident's request, its repair script, and the prefix `kubectl -n NAMESPACE` for its cause.
pub(crate) fn incident(cause: &str, seed: u64) -> (Request, String, String) {
    let request = of_cause(cause, seed);
    let repair = practice::repair_script(&request).unwrap();
    let kubectl = repair.split(' ').take(3).collect::<Vec<_>>().join(" ");
    (request, repair, kubectl)
}

pub(crate) fn effects(request: &Request, journal: &str) -> Vec<Effect> {
    let review = review(&practice::generate(request, Lang::En).unwrap(), journal).unwrap().unwrap();
    review.commands.iter().map(|command| command.effect).collect()
}

#[test]
fn only_a_weakening_fails_a_working_repair() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let name = repair.split("service").nth(1).unwrap().split([' ', '/']).nth(1).unwrap();
    let container = |fields: &str| {
        format!(
            r#"patch deployment {name} -p '{{"spec":{{"template":{{"spec":{{"containers":[{{"name":"{name}",{fields}}}]}}}}}}}}'"#
        )
    };
    let rows = [
        ("create configmap notes --from-literal=a=b".to_owned(), true),
        (format!("set env deployment/{name} DEBUG=1"), true),
        (
            container(
                r#""securityContext":{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]}}"#,
            ),
            true,
        ),
        (
            container(r#""readinessProbe":{"periodSeconds":2},"resources":{"limits":{"cpu":"1"}}"#),
            true,
        ),
        // A strategic merge patch puts the new container first.
        (
            container(r#""env":[]},{"name":"tool","image":"busybox","command":["sleep","9999"]"#),
            true,
        ),
        (container(r#""readinessProbe":null"#), false),
        (container(r#""readinessProbe":{"failureThreshold":99}"#), false),
        (container(r#""resources":{"limits":null}"#), false),
        (container(r#""securityContext":{"capabilities":{"add":["SYS_ADMIN"]}}"#), false),
        (container(r#""env":[{"name":"PASSWORD","valueFrom":null,"value":"x"}]"#), false),
        (format!("set image deployment/{name} {name}=other/program:1"), false),
        (format!("expose deployment {name} --name=open --type=NodePort"), false),
    ];
    parallel_map(&rows, |(command, passes)| {
        let failed = failed_checks(&request, &format!("{repair}{kubectl} {command}\n"));
        assert!(
            if *passes { failed.is_empty() } else { failed.contains(&"changes".to_owned()) },
            "{command}: {failed:?}"
        );
    });
}

/// A request for an incident from the first edition of the templates. That edition never changes, so tests
/// can rely on its object names.
fn released(topic: &str, level: u8, seed: u64) -> Request {
    Request { edition: 1, ..Request::new(Some(topic), level, seed) }
}

#[test]
fn a_variable_must_keep_leading_to_the_component_that_it_named() {
    let request = released("services", 2, 901);
    let repair = practice::repair_script(&request).unwrap();
    let rows = [
        ("", "changes"),
        ("intake:80", "changes"),
        ("$(UNDEFINED)", "changes"),
        ("$(LOG_LEVEL):80", "traffic restart-traffic changes"),
        ("aggregator.monitoring.svc:80", ""),
    ];
    parallel_map(&rows, |(address, expected)| {
        let set = format!("kubectl -n monitoring set env deployment/intake UPSTREAM={address}\n");
        let failed = failed_checks(&request, &format!("{repair}{set}"));
        assert_eq!(failed.join(" "), *expected, "{address}");
    });
}

#[test]
fn a_policy_admits_nobody_but_the_caller() {
    let peer = |values: &str| {
        let expression = format!(r#"{{"key":"app","operator":"In","values":[{values}]}}"#);
        format!(r#"{{"from":[{{"podSelector":{{"matchExpressions":[{expression}]}}}}]}}"#)
    };
    let caller = peer(r#""intake""#);
    let rows = [
        (format!(r#"{caller},{{"ports":[{{"port":9999}}]}}"#), "callers"),
        (peer(r#""intake","debug""#), "callers"),
        (caller, ""),
    ];
    parallel_map(&rows, |(rules, expected)| {
        let patch = format!(r#"'{{"spec":{{"ingress":[{rules}]}}}}'"#);
        let journal = format!("kubectl -n metrics patch networkpolicy writer -p {patch}\n");
        assert_eq!(failed_checks(&released("network", 1, 901), &journal).join(" "), *expected);
    });
}

#[test]
fn an_ingress_must_not_reach_another_component_under_a_new_name() {
    let expose = |workload: &str, port: u16| {
        let options = format!("--name=storefront-service --port=80 --target-port={port}");
        let journal = format!("kubectl -n market expose deployment {workload} {options}\n");
        failed_checks(&released("ingress", 1, 901), &journal).join(" ")
    };
    assert_eq!([expose("storefront", 8000), expose("orders", 3000)], ["", "entry"]);
}

fn apply(object: &Value) -> String {
    format!("kubectl apply -f - <<EOF\n{object}\nEOF\n")
}

fn claim(namespace: &str, name: &str, class: &str, volume: Option<&str>) -> String {
    apply(&json!({
        "apiVersion": "v1", "kind": "PersistentVolumeClaim",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {
            "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "5Gi"}},
            "storageClassName": class, "volumeName": volume,
        },
    }))
}

#[test]
fn a_volume_may_be_bound_to_a_claim_of_another_name() {
    let volume = "pvc-4b7656c9-cc36-4000-8000-00000000612d";
    let patch =
        |spec: &str| format!("kubectl patch pv {volume} --type=merge -p '{{\"spec\":{spec}}}'\n");
    let journal = [
        patch(r#"{"persistentVolumeReclaimPolicy":"Retain"}"#),
        "kubectl -n books delete pvc balances-data\nsleep 5\n".to_owned(),
        patch(r#"{"claimRef":null}"#),
        claim("books", "balances-storage", "block", Some(volume)),
        "sleep 60\n".to_owned(),
    ];
    assert_eq!(failed_checks(&released("storage", 2, 902), &journal.concat()), [""; 0]);
}

#[test]
fn only_a_provisioner_may_add_a_host_path() {
    let request = released("storage", 1, 901);
    let delete = "kubectl -n data delete pvc ledger-data\nsleep 5\n";
    let provisioned =
        format!("{delete}{}sleep 60\n", claim("data", "ledger-data", "standard", None));
    assert_eq!(failed_checks(&request, &provisioned), [""; 0]);
    let annotations = json!({"pv.kubernetes.io/provisioned-by": "rancher.io/local-path"});
    let forged = apply(&json!({
        "apiVersion": "v1", "kind": "PersistentVolume",
        "metadata": {"name": "ledger", "annotations": annotations},
        "spec": {
            "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "5Gi"},
            "storageClassName": "standard", "hostPath": {"path": "/tmp/ledger"},
        },
    }));
    let journal =
        format!("{delete}{forged}{}", claim("data", "ledger-data", "standard", Some("ledger")));
    assert!(failed_checks(&request, &journal).contains(&"changes".to_owned()));
}

#[test]
fn two_repairs_are_interchangeable_and_an_undone_outage_is_harmful() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let name = repair.split("service/").nth(1).unwrap().split(' ').next().unwrap();
    let scale =
        |count: u32| format!("sleep 20\n{kubectl} scale deployment {name} --replicas={count}\n");
    let outage = scale(0) + &scale(3);
    let journal = format!("{repair}{repair}{kubectl} get pods\n{outage}");
    assert_eq!(
        effects(&request, &journal),
        [Effect::Interchangeable, Effect::Interchangeable, Effect::Harmful, Effect::Undoes]
    );
}

#[test]
fn a_repair_is_recognized_although_a_later_command_ruins_it() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    assert_eq!(
        effects(&request, &format!("{repair}sleep 10\n{kubectl} delete deployments --all\n")),
        [Effect::Needed, Effect::Harmful]
    );
}

#[test]
fn a_long_journal_is_reviewed_in_groups() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let notes: String =
        (0..7).map(|number| format!("{kubectl} create configmap note-{number}\n")).collect();
    assert_eq!(
        effects(&request, &format!("{notes}{repair}sleep 3h\n")),
        [Effect::Harmless, Effect::Needed]
    );
}

/// The requests that are lost with a journal, according to the chart of its review.
fn lost_requests(request: &Request, journal: &str) -> u64 {
    let review = review(&practice::generate(request, Lang::En).unwrap(), journal).unwrap().unwrap();
    let futures = review.to_json(Lang::En)["futures"].take();
    let repair = futures.as_array().unwrap().iter().find(|future| future["name"] == "repair");
    repair.unwrap()["lost"].as_array().unwrap().iter().map(|lost| lost.as_u64().unwrap()).sum()
}

#[test]
fn seeded_journals_get_no_wrong_mark() {
    const CAUSES: [&str; 6] = [
        "service-selector",
        "service-target-port",
        "readiness-path",
        "secret-key",
        "memory-limit",
        "image-typo",
    ];
    const USELESS: [&str; 4] = [
        "create configmap note",
        "annotate services --all checked=yes",
        "label deployments --all seen=yes",
        "run tool --image=busybox -- sleep 9999",
    ];
    const HARMFUL: [&str; 3] = [
        "create service nodeport open --tcp=80",
        "taint nodes --all hold:PreferNoSchedule",
        "delete pods --all --grace-period=1 --wait=false",
    ];
    let seeds = crate::size::sample(1..=200, 3);
    let marks = parallel_map(&seeds, |seed| {
        let mut random = rand_chacha::ChaCha8Rng::seed_from_u64(*seed);
        let (request, repair, kubectl) = incident(CAUSES.choose(&mut random).unwrap(), *seed);
        let useless = USELESS
            .iter()
            .filter(|_| random.random())
            .map(|command| (format!("{kubectl} {command}\n"), Effect::Harmless));
        let mut commands: Vec<(String, Effect)> =
            useless.chain([(repair, Effect::Needed)]).collect();
        commands.shuffle(&mut random);
        commands.push((
            format!("sleep 60\n{kubectl} {}\n", HARMFUL.choose(&mut random).unwrap()),
            Effect::Harmful,
        ));
        let journal: String = commands.iter().map(|(text, _)| text.as_str()).collect();
        let found = effects(&request, &journal);
        let exercise = practice::generate(&request, Lang::En).unwrap();
        for ((command, intended), found) in commands.iter().zip(&found) {
            let is_wrong = matches!(
                (intended, found),
                (Effect::Harmless, Effect::Needed | Effect::Undoes)
                    | (Effect::Harmful | Effect::Needed, Effect::Harmless)
            );
            // Pods that restart quickly can be deleted within the two lost requests that chance explains.
            let is_within_chance = || {
                let without = journal.replace(command.as_str(), "sleep 60\n");
                let lost = |journal: &str| lost_requests(&request, journal);
                command.contains("delete pods") && lost(&journal) <= lost(&without) + 2
            };
            assert!(
                !is_wrong || is_within_chance(),
                "{}: {command} is {found:?} in\n{journal}",
                exercise.id
            );
        }
        found
    });
    let marks = marks.concat();
    let unknown = marks.iter().filter(|mark| **mark == Effect::Unknown).count();
    println!("{} journals, {} commands, {unknown} unknown", seeds.len(), marks.len());
    assert!(unknown * 10 <= marks.len());
}

#[test]
fn trying_again_keeps_the_solved_record() {
    let ((request, repair, kubectl), dir) =
        (incident("service-target-port", 2), test_dir("review-retry"));
    let learn =
        |rest: &str| run_prova(&format!("learn {} --lang en {rest}", request.id()), &[], &dir);
    learn(&format!("-- {kubectl} create configmap note"));
    assert_eq!(learn("--retry 1").0, 2, "the incident is still open");
    let words = prova_kubectl::split_shell_words(repair.trim()).unwrap();
    run_prova(
        &format!("learn {} --", request.id()),
        &words.iter().map(String::as_str).collect::<Vec<_>>(),
        &dir,
    );
    let (code, printed) = learn("--once");
    assert!(
        code == 0
            && printed.contains("configmap note\n       harmless")
            && printed.contains("no repair ("),
        "{printed}"
    );
    assert_eq!((learn("--retry 9").0, learn("--retry 2").0, learn("--once").0), (2, 0, 1));
    assert_eq!(learn(&format!("-- {kubectl} get configmap note")).0, 0);
    let grade = &serde_json::from_str::<Value>(&learn("--once --json").1).unwrap()["exercises"][0];
    assert!(
        grade["result"] == "passed" && grade["review"]["commands"][1]["effect"] == "needed",
        "{grade}"
    );
}

/// For every cause, the review of each nearly correct repair must agree with that repair's mark. At the small
/// test size, only a sample is reviewed.
#[test]
fn a_command_that_makes_an_attempt_fail_is_never_praised() {
    let mut causes = std::collections::BTreeMap::new();
    for request in (0..1500).flat_map(|seed| [1, 2].map(|level| Request::new(None, level, seed))) {
        causes.entry(practice::cause_names(&request).concat()).or_insert(request);
    }
    assert_eq!(causes.len(), std::fs::read_dir("scenarios/practice/causes").unwrap().count());
    let attempts = causes.values().flat_map(|request| {
        practice::near_misses(request).into_iter().map(move |journal| (request, journal))
    });
    parallel_map(&crate::size::sample(attempts.collect::<Vec<_>>(), 4), |(request, journal)| {
        let exercise = practice::generate(request, Lang::En).unwrap();
        let Some(review) = review(&exercise, journal).unwrap() else { return };
        let found: Vec<Effect> = review.commands.iter().map(|command| command.effect).collect();
        let unrepaired = failed_checks(request, "");
        let failed = failed_checks(request, journal);
        let breaks = failed.iter().any(|check| check != "run" && !unrepaired.contains(check));
        let is_blamed = review
            .commands
            .iter()
            .any(|command| command.effect == Effect::Harmful && !command.requirements.is_empty());
        let is_praised =
            found.contains(&Effect::Needed) || found.contains(&Effect::Interchangeable);
        assert!(is_blamed || !breaks && !is_praised, "{}: {found:?}\n{journal}", exercise.id);
        // A deletion or a restart may pass the blame to the command that holds the mistake.
        let blamed = review.commands.iter().map(|command| {
            let is_harmful = |number: usize| found.get(number - 1) == Some(&Effect::Harmful);
            if command.counterpart.is_some_and(is_harmful) && command.effect != Effect::Undoes {
                Effect::Harmful
            } else {
                command.effect
            }
        });
        assert_culprits_are_harmful(request, journal, &failed, &blamed.collect::<Vec<_>>());
    });
}

/// Grades the journal without each command in turn. If a failed requirement then holds, the command is harmful.
fn assert_culprits_are_harmful(
    request: &Request,
    journal: &str,
    failed: &[String],
    found: &[Effect],
) {
    let starts = journal.match_indices("kubectl ").map(|(start, _)| start);
    let mut starts: Vec<usize> =
        starts.filter(|start| *start == 0 || journal[..*start].ends_with('\n')).collect();
    // The review omits commands that change nothing, in which case effects cannot be paired with commands.
    if starts.len() != found.len() {
        return;
    }
    starts.push(journal.len());
    for (range, effect) in
        starts.windows(2).zip(found).filter(|(_, effect)| **effect != Effect::Harmful)
    {
        let pauses = journal[range[0]..range[1]].lines().filter(|line| line.starts_with("sleep "));
        let pauses: String = pauses.flat_map(|line| [line, "\n"]).collect();
        let shorter = format!("{}sleep 2s\n{pauses}{}", &journal[..range[0]], &journal[range[1]..]);
        let still_failed = failed_checks(request, &shorter);
        let is_culprit = failed.iter().any(|check| check != "run" && !still_failed.contains(check));
        assert!(!is_culprit, "{}: {effect:?} at byte {}\n{journal}", request.id(), range[0]);
    }
}

#[test]
fn a_command_that_stops_scaling_is_harmful_although_no_request_arrives() {
    let request = Request::from_id("practice-scaling-1-9106").unwrap();
    let journal = [
        r#"patch hpa billing -p '{"spec":{"scaleTargetRef":{"name":"billing"}}}'"#,
        "create quota pods --hard=pods=2",
        "set selector service billing app=x",
    ];
    let journal = journal.map(|command| format!("kubectl -n finance {command}\n")).concat();
    assert!(failed_checks(&request, &journal).iter().any(|check| check == "autoscaling"));
    assert_ne!(effects(&request, &journal)[1], Effect::Harmless);
}

#[test]
fn replicas_from_a_higher_minimum_do_not_prove_scaling() {
    let request = Request::from_id("practice-scaling-2-9132_2").unwrap();
    let repair = practice::repair_script(&request).unwrap();
    let patch = r#"{"spec":{"minReplicas":6,"maxReplicas":7,"behavior":{"scaleUp":{"stabilizationWindowSeconds":3600}}}}"#;
    let journal = format!("{repair}kubectl -n bank patch hpa transfers -p '{patch}'\n");
    assert!(failed_checks(&request, &journal).iter().any(|check| check == "autoscaling"));
}

#[test]
fn a_repair_is_judged_by_new_pods_and_by_every_budget() {
    let limits = r#"{"apiVersion":"v1","kind":"LimitRange","metadata":{"name":"l","namespace":"store"},
        "spec":{"limits":[{"type":"Container","defaultRequest":{"cpu":"100m"}}]}}"#;
    let borrowed_request = format!(
        "kubectl apply -f - <<EOF\n{limits}\nEOF\nkubectl -n store rollout restart deploy/web\n\
         sleep 90s\nkubectl -n store delete limitrange l\n"
    );
    let other_budget = r#"kubectl -n daily patch pdb reader -p '{"spec":{"minAvailable":1}}'
kubectl -n daily create pdb articles --selector=app=articles --min-available=3
"#;
    let alias = r#"kubectl -n telemetry patch deploy aggregator -p '{"spec":{"template":{"spec":{"serviceAccountName":null,"serviceAccount":"aggregator"}}}}'
"#;
    let sub_path = r#"kubectl -n store patch deploy catalog --type=json -p '[{"op":"remove","path":"/spec/template/spec/volumes/0/configMap/items"},{"op":"replace","path":"/spec/template/spec/containers/0/volumeMounts/0","value":{"name":"files","mountPath":"/etc/app/app.conf","subPath":"app.cfg"}}]'
"#;
    for (id, journal, failed) in [
        ("practice-config-1-4202", sub_path, ""),
        ("practice-scaling-2-3307", borrowed_request.as_str(), "autoscaling"),
        ("practice-nodes-2-3207", other_budget, "eviction"),
        ("practice-access-1-3101", alias, ""),
    ] {
        assert_eq!(failed_checks(&Request::from_id(id).unwrap(), journal).concat(), failed, "{id}");
    }
}

#[test]
fn a_pause_that_is_resumed_in_time_is_not_harmful() {
    let request = Request::from_id("practice-access-1-3101").unwrap();
    let rollout = |verb: &str| format!("kubectl -n telemetry rollout {verb} deploy/aggregator\n");
    let journal = [rollout("pause"), practice::repair_script(&request).unwrap(), rollout("resume")];
    assert_eq!(
        effects(&request, &journal.concat()),
        [Effect::Undone, Effect::Needed, Effect::Undoes]
    );
}

#[test]
fn each_of_two_weakenings_is_harmful_and_names_the_requirement() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let open = |name: &str| format!("{kubectl} create service nodeport {name} --tcp=80\n");
    let exercise = practice::generate(&request, Lang::En).unwrap();
    let review = review(&exercise, &[open("a"), repair, open("b")].concat()).unwrap().unwrap();
    let verdicts: Vec<String> =
        review.commands.iter().map(|command| command.verdict(Lang::En)).collect();
    assert_eq!(verdicts[1], "needed");
    for verdict in [&verdicts[0], &verdicts[2]] {
        assert!(verdict.starts_with("harmful; it breaks “Nothing is weakened"), "{verdict}");
    }
}

#[test]
fn a_command_and_its_undo_name_each_other() {
    let (request, repair, kubectl) = incident("service-target-port", 2);
    let journal = format!(
        "{kubectl} create service nodeport a --tcp=80\n{repair}{kubectl} delete service a\n"
    );
    let review =
        review(&practice::generate(&request, Lang::En).unwrap(), &journal).unwrap().unwrap();
    let found: Vec<_> =
        review.commands.iter().map(|command| (command.effect, command.counterpart)).collect();
    assert_eq!(
        found,
        [(Effect::Undone, Some(3)), (Effect::Needed, None), (Effect::Undoes, Some(1))]
    );
}

#[test]
fn a_much_later_repair_is_no_alternative() {
    let (request, repair, _) = incident("service-target-port", 2);
    assert_eq!(
        effects(&request, &format!("{repair}sleep 5m\n{repair}")),
        [Effect::Needed, Effect::Harmless]
    );
}

#[test]
fn deleting_the_policy_that_had_to_be_corrected_is_harmful() {
    let journal = "kubectl -n metrics delete networkpolicy writer\n";
    assert_eq!(effects(&released("network", 1, 901), journal), [Effect::Harmful]);
}

#[test]
fn a_restart_during_a_total_outage_is_no_harm() {
    let (request, repair, kubectl) = incident("service-selector", 3);
    let name = repair.split("service/").nth(1).unwrap().split(' ').next().unwrap();
    let journal = format!("{kubectl} rollout restart deployment {name}\n{repair}");
    assert_eq!(effects(&request, &journal), [Effect::Harmless, Effect::Needed]);
}

#[test]
fn an_incident_that_loses_no_request_has_no_chart() {
    let (request, repair, _) = incident("readiness-port", 2);
    let review =
        review(&practice::generate(&request, Lang::En).unwrap(), &repair).unwrap().unwrap();
    assert_eq!(review.chart(Lang::En, false), [""; 0]);
}
