//! Writes that are accepted with a warning.

use prova_runner::VerdictStatus;

use super::*;
use crate::session::{CONFIG_MAPS, EMPTY};

#[test]
fn a_memory_limit_in_millibytes_gets_a_warning_and_never_starts() {
    let mut session = RestSession::new(EMPTY);
    assert_eq!(create_warnings(&mut session, PODS, &pod("plain")), "");
    let mut tiny = pod("a");
    tiny["spec"]["restartPolicy"] = "Never".into();
    tiny["spec"]["containers"][0]["resources"] = json!({"limits": {"memory": "128m"}});
    let warnings = create_warnings(&mut session, PODS, &tiny);
    assert!(warnings.contains(r#"limits[memory]: fractional byte value "128m""#), "{warnings}");
    session.advance(20);
    let status = &session.get(&format!("{PODS}/a")).1["status"]["containerStatuses"][0];
    let ended = &status["state"]["terminated"];
    assert_eq!(ended["reason"], "StartError");
    assert!(ended["containerID"].is_string() && ended["containerID"] == status["containerID"]);
}

#[test]
fn a_write_that_matches_a_webhook_with_a_url_makes_the_verdict_inconclusive() {
    let mut session = RestSession::new(EMPTY);
    let configurations = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations";
    let configuration = json!({"metadata": {"name": "a"}, "webhooks": [{"name": "maps.shop.example",
        "clientConfig": {"url": "https://shop.example/"}, "sideEffects": "None", "admissionReviewVersions": ["v1"],
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}]}]});
    assert!(
        create_warnings(&mut session, configurations, &configuration).contains("no webhook by URL")
    );
    session.advance(2);
    assert_eq!(session.timeline.run().report().verdict.status, VerdictStatus::Passed);
    let warnings = create_warnings(&mut session, CONFIG_MAPS, &json!({"metadata": {"name": "b"}}));
    assert!(warnings.contains(r#""a/maps.shop.example" was not called"#), "{warnings}");
    let verdict = session.timeline.run().report().verdict;
    assert_eq!(verdict.status, VerdictStatus::Inconclusive);
    assert!(verdict.caveats().any(|caveat| caveat.object == "ConfigMap/default/b"));
}

#[test]
fn a_claim_in_millibytes_gets_a_warning() {
    let claim = json!({"metadata": {"name": "a"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "500m"}}}});
    let claims = "/api/v1/namespaces/default/persistentvolumeclaims";
    let warnings = create_warnings(&mut RestSession::new(EMPTY), claims, &claim);
    assert!(warnings.contains(r#"requests[storage]: fractional byte value "500m""#), "{warnings}");
}

#[test]
fn the_ingress_class_annotation_and_an_ignored_external_name_get_warnings() {
    let mut session = RestSession::new(EMPTY);
    let create = "create ingress --rule=/x=api:80 --annotation=kubernetes.io/ingress.class=nginx";
    for (line, warns) in [
        (format!("{create} old"), true),
        (format!("{create} both --class=nginx"), false),
        ("label ingress old tier=front".to_owned(), false),
    ] {
        let (code, output) = session.run_kubectl(&line);
        assert_eq!((code, output.contains("ingressClassName")), (0, warns), "{line}: {output}");
    }
    let service = json!({"metadata": {"name": "a"}, "spec": {"externalName": "a.example", "ports": [{"port": 80}]}});
    assert_eq!(
        create_warnings(&mut session, SERVICES, &service),
        r#"spec.externalName is ignored when spec.type is not "ExternalName""#
    );
}
