//! The kubeconfig, as JSON: its contexts decide a command's namespace and credential.

use prova_apimachinery::message::Credential;
use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Error, Result, fail};
use crate::go_formatting::{join, non_empty_or, quote};
use crate::json_field_access::JsonFieldAccess;

pub(crate) const SERVER: &str = "https://127.0.0.1:6443";
const CLUSTER: &str = "prova";

/// Builds a kubeconfig with one context per user, as `prova serve` does. The first context is the current
/// context.
pub(crate) fn for_users(users: &[String]) -> Value {
    let mut config =
        json!({"apiVersion": "v1", "kind": "Config", "current-context": users.first()});
    set_entry(&mut config, "cluster", CLUSTER, Some(json!({"server": SERVER})));
    for user in users {
        set_entry(&mut config, "context", user, Some(json!({"cluster": CLUSTER, "user": user})));
        set_entry(&mut config, "user", user, Some(json!({})));
    }
    config
}

/// The configuration of kubectl in a pod. Without a token, kubectl does not find the cluster.
///
/// Source: kubernetes/client-go:tools/clientcmd/client_config.go `inClusterClientConfig`.
pub fn in_cluster_kubeconfig(namespace: &str, token: Option<&str>) -> String {
    let Some(token) = token else { return "{}".to_owned() };
    let mut config = for_users(&["in-cluster".to_owned()]);
    config["users"][0]["user"]["token"] = token.into();
    config["contexts"][0]["context"]["namespace"] = namespace.into();
    config.to_string()
}

/// The settings of the named `cluster`, `context` or `user`, or null if it does not exist.
pub(crate) fn entry<'a>(config: &'a Value, noun: &str, name: &str) -> &'a Value {
    let found = config.array_at(&format!("{noun}s")).iter().find(|entry| entry["name"] == name);
    found.map_or(&Value::Null, |entry| &entry[noun])
}

/// Replaces or removes the settings of a `cluster`, `context` or `user`.
pub(crate) fn set_entry(config: &mut Value, noun: &str, name: &str, settings: Option<Value>) {
    let list = format!("{noun}s");
    let mut entries = config.array_at(&list).to_vec();
    entries.retain(|entry| entry["name"] != name);
    entries.extend(settings.map(|settings| json!({"name": name, noun: settings})));
    entries.stable_sort_by_key(|entry| entry.display_at("name"));
    config.set_value_at(&list, entries);
}

/// The credential of a bearer token. The simulation knows a JWT without its signature.
pub fn bearer_credential(token: &str) -> Credential {
    let is_jwt = token.starts_with("eyJ");
    Credential::Token(if is_jwt { join(token.split('.').take(2), ".") } else { token.to_owned() })
}

pub(crate) fn connection_refused(server: &str) -> Error {
    let host = non_empty_or(server.rsplit("//").next().unwrap_or_default(), "localhost:8080");
    let hint = "did you specify the right host or port?";
    Error::Exit(format!("The connection to the server {host} was refused - {hint}"), 1)
}

impl KubectlArgs {
    /// The settings of `--context` or of the current context.
    pub(crate) fn context(&self) -> &Value {
        let name = non_empty_or(self.get_str("context"), self.kubeconfig.str_at("current-context"));
        entry(&self.kubeconfig, "context", name)
    }
}

impl Context<'_> {
    /// Errors: the context does not exist, or points to another server.
    pub(crate) fn credential(&self) -> Result<Credential> {
        let (config, context) = (&self.args.kubeconfig, self.args.context());
        let mut user = self.args.get_str("context");
        // Until a kubeconfig is saved, there is one context for each user, if the users are known.
        let users = &self.replay.users;
        let exists = if config.is_null() {
            users.is_empty() || users.iter().any(|name| name == user)
        } else {
            !context.is_null()
        };
        if !exists && !user.is_empty() {
            return fail(format!("context {} does not exist", quote(user)));
        }
        if !config.is_null() {
            let server = entry(config, "cluster", context.str_at("cluster")).str_at("server");
            if server != SERVER {
                return Err(connection_refused(server));
            }
            user = context.str_at("user");
        }
        let settings = entry(config, "user", user);
        Ok(match non_empty_or(self.args.get_str("token"), settings.str_at("token")) {
            "" if !config.is_null() && settings.is_null() => Credential::Anonymous,
            "" if user.is_empty() => Credential::CurrentContext,
            "" => Credential::Context(user.to_owned()),
            token => bearer_credential(token),
        })
    }
}
