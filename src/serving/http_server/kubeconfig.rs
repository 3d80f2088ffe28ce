//! The kubeconfig of a server: its address, its certificate authority and its users' tokens.

use std::fmt::{self, Write as _};
use std::net::SocketAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use prova_api::certificate_signing_request::x509::encode_pem;
use serde_json::Value;

/// The name of the cluster and of the extension that marks a kubeconfig as ours. Unlike a comment,
/// an extension survives `kubectl config use-context`.
const NAME: &str = "prova";

/// The connection details and credentials for a server.
#[derive(Clone, PartialEq, Eq)]
pub struct Kubeconfig {
    pub server: String,
    /// The control port's URL, which serves the clock even while the API server is down.
    pub clock: String,
    /// The CA certificate, in PEM.
    pub authority: String,
    /// Each user with its token; the administrator is first.
    pub users: Vec<(String, String)>,
}

impl fmt::Debug for Kubeconfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Kubeconfig").field("server", &self.server).finish_non_exhaustive()
    }
}

impl Kubeconfig {
    pub(crate) fn new(
        address: SocketAddr,
        control: SocketAddr,
        authority: &[u8],
        users: Vec<(String, String)>,
    ) -> Self {
        let authority = encode_pem("CERTIFICATE", authority);
        let [server, clock] = [address, control].map(|addr| format!("https://{addr}"));
        Kubeconfig { server, clock, authority, users }
    }

    /// Serializes the kubeconfig as YAML. Each user has a context with the same name as the user.
    pub fn to_yaml(&self) -> String {
        self.to_yaml_in("")
    }

    /// Like [`Kubeconfig::to_yaml`], with a namespace for the current context unless it is empty.
    pub fn to_yaml_in(&self, namespace: &str) -> String {
        let (mut contexts, mut users) = (String::new(), String::new());
        for (index, (user, token)) in self.users.iter().enumerate() {
            // A JSON string is a YAML scalar.
            let (user, token) = (Value::from(user.as_str()), Value::from(token.as_str()));
            let _ = writeln!(contexts, "- name: {user}\n  context:");
            let _ = writeln!(contexts, "    cluster: {NAME}\n    user: {user}");
            if index == 0 && !namespace.is_empty() {
                let _ = writeln!(contexts, "    namespace: {}", Value::from(namespace));
            }
            let _ = writeln!(users, "- name: {user}\n  user:\n    token: {token}");
        }
        let first = Value::from(self.users.first().map_or("", |(user, _)| user));
        let (server, clock, authority) =
            (&self.server, &self.clock, STANDARD.encode(&self.authority));
        format!(
            "apiVersion: v1\nkind: Config\nclusters:\n- name: {NAME}\n  cluster:\n    \
             server: {server}\n    certificate-authority-data: {authority}\n    extensions:\n    \
             - name: {NAME}\n      extension:\n        administrator: {first}\n        \
             clock: {clock}\n\
             contexts:\n{contexts}current-context: {first}\nusers:\n{users}"
        )
    }

    /// Reads a parsed kubeconfig. Returns `None` if Prova did not write it or if it lists another cluster.
    pub fn from_json(file: &Value) -> Option<Kubeconfig> {
        let text = |value: &Value, path: &str| Some(value.pointer(path)?.as_str()?.to_owned());
        let [cluster] = file.get("clusters")?.as_array()?.as_slice() else { return None };
        let extensions = cluster.pointer("/cluster/extensions")?.as_array()?;
        let extension =
            extensions.iter().find(|entry| text(entry, "/name").as_deref() == Some(NAME))?;
        let administrator = text(extension, "/extension/administrator")?;
        let authority = STANDARD.decode(text(cluster, "/cluster/certificate-authority-data")?);
        let user = |entry: &Value| Some((text(entry, "/name")?, text(entry, "/user/token")?));
        let mut users: Vec<_> = file.get("users")?.as_array()?.iter().filter_map(user).collect();
        // kubectl sorts the users when it rewrites the file.
        users.sort_by_key(|(user, _)| *user != administrator);
        let authority = String::from_utf8(authority.ok()?).ok()?;
        let server = text(cluster, "/cluster/server")?;
        let clock = text(extension, "/extension/clock").unwrap_or_else(|| server.clone());
        Some(Kubeconfig { server, clock, authority, users })
    }
}
