//! Tests client certificate authentication, from the CertificateSigningRequest to an authenticated request.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_api::certificate_signing_request::x509::{self, CertificateRequest, Der};
use rcgen::{CertificateParams, DnType, KeyPair};

use super::*;

const REQUESTS: &str = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
const RBAC: &str = "/apis/rbac.authorization.k8s.io/v1";
const MERGE: &str = "application/merge-patch+json";

fn subject(user: &str, groups: [&str; 2]) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, user);
    params.distinguished_name.push(DnType::OrganizationName, groups[0]);
    params.distinguished_name.push(DnType::CustomDnType(vec![2, 5, 4, 10]), groups[1]);
    params
}

fn spec_for_der(request: &[u8]) -> Value {
    let request = STANDARD.encode(x509::encode_pem("CERTIFICATE REQUEST", request));
    json!({"request": request, "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"]})
}

fn spec(key: &KeyPair, group: &str) -> Value {
    spec_for_der(subject("ayşe", ["dev", group]).serialize_request(key).unwrap().der())
}

fn with(mut spec: Value, field: &str, value: Value) -> Value {
    spec[field] = value;
    spec
}

fn decision(name: &str) -> Value {
    json!({"status": {"conditions": [{"type": name, "status": "True"}]}})
}

fn assert_refused((status, body): (u16, Value), code: u16, reason: &str) {
    assert!(
        status == code && body["message"].as_str().unwrap().contains(reason),
        "{reason}: {body}"
    );
}

impl ServerProcess {
    fn post(&self, path: &str, body: &Value) -> (u16, Value) {
        self.send(&Request::new("POST", path).with_body(JSON, body))
    }

    fn patch_csr(&self, path: &str, patch: &Value) -> (u16, Value) {
        self.send(&Request::new("PATCH", format!("{REQUESTS}/{path}")).with_body(MERGE, patch))
    }

    fn create_csr(&self, name: &str, spec: &Value) -> (u16, Value) {
        self.post(REQUESTS, &json!({"metadata": {"name": name}, "spec": spec}))
    }

    /// Creates a request, approves or denies it, and returns its status after the signer has seen it.
    fn decide_csr(&self, name: &str, spec: &Value, condition: &str) -> Value {
        assert_eq!(self.create_csr(name, spec).0, 201);
        assert_eq!(self.patch_csr(&format!("{name}/approval"), &decision(condition)).0, 200);
        self.run_clock_command(&["forward", "1s"]);
        self.get(&format!("{REQUESTS}/{name}")).1["status"].take()
    }

    fn grant_to_ops(&self, resources: &[&str]) {
        let rule = json!({"apiGroups": ["*"], "resources": resources, "verbs": ["*"]});
        let role = json!({"metadata": {"name": "ops"}, "rules": [rule]});
        assert_eq!(self.post(&format!("{RBAC}/clusterroles"), &role).0, 201);
        let binding = json!({"metadata": {"name": "ops"}, "roleRef": {"kind": "ClusterRole", "name": "ops"},
            "subjects": [{"kind": "Group", "name": "ops"}]});
        assert_eq!(self.post(&format!("{RBAC}/clusterrolebindings"), &binding).0, 201);
    }

    fn log_in(&mut self, certificate: &[u8], key: &KeyPair) {
        self.client.token.clear();
        self.client.set_certificate(certificate, key.serialized_der()).unwrap();
    }
}

fn certificate_of(status: &Value) -> Vec<u8> {
    x509::decode_pem_field(&status["certificate"], "CERTIFICATE")
        .unwrap_or_else(|| panic!("{status}"))
}

#[test]
fn issued_certificate_identifies_its_user_until_it_expires_and_the_session_replays() {
    let mut server =
        ServerProcess::start(empty_dir("serve-certificate"), &["--paused", "--nodes", "1"]);
    let key = KeyPair::generate().unwrap();
    server.grant_to_ops(&["configmaps"]);
    let mut watch = server
        .client
        .send_streaming(&Request::new("GET", format!("{REQUESTS}?watch=true")))
        .unwrap()
        .1;
    let status = server.decide_csr(
        "a",
        &with(spec(&key, "ops"), "expirationSeconds", json!(600)),
        "Approved",
    );
    let event =
        find_event(&mut watch, |event| event["object"]["status"]["certificate"].is_string());
    assert_eq!(event["object"]["status"]["certificate"], status["certificate"]);
    assert_eq!(server.get(REQUESTS).1["items"][0]["status"], status);

    server.log_in(&certificate_of(&status), &key);
    let review = json!({"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"});
    let review = server.post("/apis/authentication.k8s.io/v1/selfsubjectreviews", &review).1;
    assert_eq!(
        review["status"]["userInfo"]["groups"],
        json!(["dev", "ops", "system:authenticated"])
    );
    assert_refused(server.get("/api/v1/secrets"), 403, "User \"ayşe\" cannot list");
    assert_eq!(server.send(&Request::new("POST", "/prova/v1/clock/play")).0, 403);
    server.run_clock_command(&["forward", "590s"]);
    server.create_config_map("hers", "1");
    server.run_clock_command(&["forward", "20s"]);
    assert_eq!(server.get(CONFIG_MAPS).0, 401);

    let dir = server.dir.clone();
    server.stop_and_replay(&[".prova/serve-1.ron"]);
    let saved = std::fs::read_to_string(dir.join(".prova/serve-1.ron")).unwrap();
    assert!(!saved.contains(status["certificate"].as_str().unwrap()));
}

#[test]
fn certificate_counts_only_with_its_key_and_from_this_server() {
    let mut server = ServerProcess::start(empty_dir("serve-foreign-certificate"), &["--paused"]);
    let (key, token) = (KeyPair::generate().unwrap(), server.client.token.clone());
    let issued = certificate_of(&server.decide_csr("a", &spec(&key, "ops"), "Approved"));
    server.log_in(&issued, &KeyPair::generate().unwrap());
    assert!(server.client.send(&Request::new("GET", "/version")).is_err());
    let mut altered = issued.clone();
    altered[issued.windows(3).position(|text| text == b"ops").unwrap()] = b'u';
    let foreign = subject("ayşe", ["dev", "system:masters"]).self_signed(&key).unwrap();
    for (certificate, alone, with_token) in
        [(issued, 403, 403), (altered, 401, 200), (foreign.der().to_vec(), 401, 200)]
    {
        server.log_in(&certificate, &key);
        assert_eq!(server.get(CONFIG_MAPS).0, alone);
        server.client.token.clone_from(&token);
        assert_eq!(server.get(CONFIG_MAPS).0, with_token);
    }
}

#[test]
fn signer_issues_only_approved_requests_that_follow_its_rules() {
    let server = ServerProcess::start(empty_dir("serve-signer"), &["--paused"]);
    let pem = STANDARD.encode(include_str!("rsa-request.pem"));
    let good = with(spec_for_der(&[]), "request", pem.into());
    let mut request = x509::decode_request(&good).unwrap();
    let issued = certificate_of(&server.decide_csr("rsa", &good, "Approved"));
    let fields = Der::first(&issued).unwrap().items().unwrap()[0].items().unwrap();
    assert_eq!(fields[6].encoded, CertificateRequest::parse(&request).unwrap().public_key.encoded);
    assert!((0..request.len()).all(|end| CertificateRequest::parse(&request[..end]).is_none()));

    let changed = |field, value| with(good.clone(), field, value);
    for (name, spec, condition, failure) in [
        ("a", good.clone(), "Denied", None),
        ("b", changed("signerName", json!("example.com/own")), "Approved", None),
        (
            "c",
            changed("usages", json!(["server auth"])),
            "Approved",
            Some("invalid usage for client certificate: server auth"),
        ),
        (
            "d",
            changed("signerName", json!("kubernetes.io/kubelet-serving")),
            "Approved",
            Some("subject organization is not system:nodes"),
        ),
    ] {
        let status = server.decide_csr(name, &spec, condition);
        assert!(status["certificate"].is_null(), "{status}");
        assert_eq!(status["conditions"][1]["message"].as_str(), failure);
    }
    *request.last_mut().unwrap() ^= 1;
    for (spec, code, reason) in [
        (
            spec(&KeyPair::generate().unwrap(), "system:masters"),
            403,
            "system:masters group is not allowed",
        ),
        (changed("request", json!("aGk=")), 422, "PEM block type must be CERTIFICATE REQUEST"),
        (spec_for_der(b"hi"), 422, "asn1"),
        (spec_for_der(&request), 422, "crypto/rsa: verification error"),
        (changed("expirationSeconds", json!(599)), 422, "less than 600 seconds"),
        (changed("usages", json!(["client"])), 422, "Unsupported value: \"client\""),
    ] {
        assert_refused(server.create_csr("bad", &spec), code, reason);
    }
}

#[test]
fn client_cannot_change_or_skip_an_approval() {
    let mut server = ServerProcess::start(empty_dir("serve-approval"), &["--paused"]);
    let key = KeyPair::generate().unwrap();
    server.grant_to_ops(&["*/approval", "*/status"]);
    let status = server.decide_csr("a", &spec(&key, "ops"), "Approved");
    let swapped = server.patch_csr("a", &json!({"spec": spec(&key, "system:masters")})).1;
    assert_eq!(swapped["status"]["certificate"], status["certificate"]);
    assert_eq!(server.patch_csr("a/status", &json!({"status": status})).0, 200);
    assert_refused(server.patch_csr("a/approval", &decision("Denied")), 422, "may not remove");

    let approved = json!({"metadata": {"name": "b"}, "spec": spec(&key, "ops"), "status": status});
    assert_eq!(server.post(REQUESTS, &approved).1["status"], json!({}));
    assert_refused(server.patch_csr("b/status", &decision("Approved")), 422, "may not add");
    assert_refused(
        server.patch_csr("b/status", &json!({"status": {"certificate": "aGk="}})),
        422,
        "PEM block",
    );
    server.log_in(&certificate_of(&status), &key);
    assert_refused(
        server.patch_csr("b/approval", &decision("Approved")),
        403,
        "not permitted to approve",
    );
    assert_refused(server.patch_csr("b/status", &decision("Failed")), 403, "not permitted to sign");
}
