use std::io::{BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use failover::is_ready;
use k8s_openapi::api::core::v1::{Node, Pod};
use kube::api::ListParams;
use kube::config::Kubeconfig;
use kube::{Api, Client, Config};
use tempfile::TempDir;

/// A paused cluster that shuts down when the test ends.
struct Prova(Child, TempDir);

impl Prova {
    async fn start() -> (Prova, Client) {
        let folder = TempDir::new().unwrap();
        let server = Command::new("prova")
            .args(["serve", concat!(env!("CARGO_MANIFEST_DIR"), "/../web.yaml")])
            .args(["--nodes", "3", "--paused", "--json", "--kubeconfig", "kubeconfig"])
            .current_dir(&folder)
            .stdout(Stdio::piped())
            .spawn();
        let mut prova = Prova(server.unwrap(), folder);
        let ready = BufReader::new(prova.0.stdout.as_mut().unwrap()).lines().next();
        assert!(ready.is_some(), "prova serve did not start");
        let kubeconfig = Kubeconfig::read_from(prova.1.path().join("kubeconfig")).unwrap();
        let config = Config::from_custom_kubeconfig(kubeconfig, &Default::default()).await.unwrap();
        (prova, Client::try_from(config).unwrap())
    }

    fn clock(&self, command: &str, value: &str) {
        let words = ["clock", command, value, "--kubeconfig", "kubeconfig"];
        assert!(Command::new("prova").args(words).current_dir(&self.1).status().unwrap().success());
    }
}

impl Drop for Prova {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// The node of each running pod that is not being deleted.
async fn serving_nodes(client: &Client) -> Vec<String> {
    let running = ListParams::default().fields("status.phase=Running");
    let pods = Api::<Pod>::default_namespaced(client.clone()).list(&running).await.unwrap();
    let kept = pods.into_iter().filter(|pod| pod.metadata.deletion_timestamp.is_none());
    kept.filter_map(|pod| pod.spec?.node_name).collect()
}

#[tokio::test]
async fn pods_leave_a_dead_node_without_waiting_five_minutes() {
    let (prova, client) = Prova::start().await;
    let nodes = Api::<Node>::all(client.clone());
    tokio::spawn(failover::run(client.clone()));

    prova.clock("goto", "1m");
    let victim = serving_nodes(&client).await.remove(0);
    prova.clock("do", &format!("crash(node({victim:?}))"));

    prova.clock("goto", "1m30s"); // Kubernetes has not noticed yet.
    assert!(is_ready(&nodes.get(&victim).await.unwrap()));
    assert!(serving_nodes(&client).await.contains(&victim));

    prova.clock("goto", "2m");
    assert!(!is_ready(&nodes.get(&victim).await.unwrap()));
    let start = Instant::now(); // The controller runs in real time; the cluster waits.
    while serving_nodes(&client).await.contains(&victim) {
        assert!(start.elapsed().as_secs() < 30, "the controller did not delete the pod");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }

    prova.clock("goto", "2m30s");
    let serving = serving_nodes(&client).await;
    assert!(serving.len() == 3 && !serving.contains(&victim), "{serving:?}");
}
