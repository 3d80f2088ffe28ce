//! Tests nginx as a proxy, a pod's requests to the API server, and the draining of a dead node, at the prompt.

fn shell(name: &str, script: &str) -> String {
    let (_, output, errors) = crate::shell::run("shell", script, &crate::folder(name));
    output + &errors
}

#[test]
fn nginx_rotates_its_upstream_servers_and_stops_only_where_it_is_not_simulated() {
    let script = r#"kubectl run p --image=nginx:1.27 > /dev/null; sleep 30
        kubectl exec -i p -- sh -c 'cat > /etc/nginx/conf.d/default.conf; nginx -s reload' <<'END'
upstream pool { server 127.0.0.1:81; server 127.0.0.1:82; server 127.0.0.1:83 down; }
server { listen 81; listen 82; listen 83; return 200 "$server_port "; }
server {
    location / { proxy_pass http://pool; }
    location /dead { proxy_pass http://127.0.0.1:84; error_page 502 = /; }
    location /secret { deny all; }
}
END
        kubectl exec p -- sh -c 'for path in a b c dead secret; do curl -s localhost/$path; done'"#;
    let output = shell("nginx-rotation", script);
    assert!(output.starts_with("81 82 81 82 [prova]"), "{output}");
}

#[test]
fn token_of_a_pod_ends_with_its_account_and_impersonation_needs_its_right() {
    let script = r#"{ kubectl create sa app; kubectl create rolebinding v --clusterrole=view --serviceaccount=default:app
        kubectl run p --image=curlimages/curl --overrides='{"spec": {"serviceAccountName": "app"}}' -- sleep 9999; } > /dev/null
        token='$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)'
        get() { sleep 30; kubectl exec p -- sh -c "curl -sk $1 -H \"Authorization: bearer $token\" https://kubernetes/api/v1/namespaces/default/pods/p"; }
        status() { get "-o /dev/null -w '%{http_code} ' $1"; }
        get | grep -c '"phase": "Running"'; status; status '-H Impersonate-User:system:serviceaccount:default:app'
        kubectl delete sa app > /dev/null; status
        kubectl create sa app > /dev/null; status; sleep 3000; status"#;
    assert_eq!(shell("pod-token", script), "1\n200 403 401 401 200 ");
}

#[test]
fn drain_skips_a_pod_whose_deletion_is_overdue() {
    let script = r#"kubectl run p --image=nginx:1.27 --overrides='{"metadata": {"finalizers": ["a.test/b"]}}' > /dev/null; sleep 30
        node=$(kubectl get pod p -o jsonpath='{.spec.nodeName}')
        drain() { kubectl drain $node --force --ignore-daemonsets --timeout=2m $1 2>&1 | grep -c -e 'pod "p" has DeletionTimestamp older' -e ' drained$'; }
        drain --skip-wait-for-delete-timeout=20; drain --skip-wait-for-delete-timeout=1; drain"#;
    assert_eq!(shell("drain-skip", script), "2\n1\n0\n");
}
