//! `kubectl config` and `kubectl cluster-info`.
//!
//! Source: kubernetes/kubectl:pkg/cmd/config, pkg/cmd/clusterinfo.

use serde_json::{Value, json};

use crate::context::Context;
use crate::error::{Result, aggregate_errors, fail};
use crate::go_formatting::{non_empty_or, quote};
use crate::invocation_state_machine::IoRequest;
use crate::json_field_access::JsonFieldAccess;
use crate::kubeconfig::{self, SERVER, entry, set_entry};
use crate::output_formats::{self, PrintFormat, Printer};
use crate::resource_discovery::resource_path;
use crate::tab_writer;
use crate::verbs::Verb;

const CURRENT: &str = "current-context";

const fn verb(
    name: &'static str,
    usage: &'static str,
    summary: &'static str,
    run: fn(&mut Context<'_>) -> Result,
) -> Verb {
    Verb { name, aliases: &[], usage, summary, flags: &[], run }
}

pub(super) const VIEW: Verb = Verb {
    flags: &[output_formats::FLAGS, "minify raw flatten"],
    ..verb("config view", "", "Display the kubeconfig", view)
};
pub(super) const CURRENT_CONTEXT: Verb =
    verb("config current-context", "", "Display the current context", current_context);
pub(super) const GET_CONTEXTS: Verb = Verb {
    flags: &["no-headers o/output="],
    ..verb("config get-contexts", "[NAME...]", "List the contexts", get_contexts)
};
pub(super) const GET_CLUSTERS: Verb =
    verb("config get-clusters", "", "List the clusters", |cx| list_names(cx, "clusters"));
pub(super) const GET_USERS: Verb =
    verb("config get-users", "", "List the users", |cx| list_names(cx, "users"));
pub(super) const USE_CONTEXT: Verb = Verb {
    aliases: &["use"],
    ..verb("config use-context", "NAME", "Set the current context", use_context)
};
pub(super) const SET_CONTEXT: Verb = Verb {
    flags: &["current cluster= user="],
    ..verb("config set-context", "(NAME | --current)", "Create or change a context", set_context)
};
pub(super) const SET_CREDENTIALS: Verb =
    verb("config set-credentials", "NAME --token=TOKEN", "Set a user's token", set_credentials);
pub(super) const RENAME_CONTEXT: Verb =
    verb("config rename-context", "OLD NEW", "Rename a context", rename_context);
pub(super) const DELETE_CONTEXT: Verb =
    verb("config delete-context", "NAME", "Delete a context", |cx| delete(cx, "context"));
pub(super) const DELETE_USER: Verb =
    verb("config delete-user", "NAME", "Delete a user", |cx| delete(cx, "user"));
pub(super) const CLUSTER_INFO: Verb =
    verb("cluster-info", "", "Display the addresses of the cluster", cluster_info);

fn load(cx: &Context<'_>) -> Value {
    let saved = &cx.args.kubeconfig;
    if saved.is_null() { kubeconfig::for_users(&cx.replay.users) } else { saved.clone() }
}

fn save(cx: &mut Context<'_>, config: &Value, message: &str) -> Result {
    cx.request_io(|| IoRequest::SaveConfig(config.to_string()))?;
    cx.println(message)
}

fn operands<'a, const COUNT: usize>(cx: &Context<'a>) -> Result<&'a [String; COUNT]> {
    let args = cx.args;
    let words = <&[String; COUNT]>::try_from(&args.operands[..]);
    words.or_else(|_| args.usage_error(format!("Unexpected args: [{}]", args.operands.join(" "))))
}

fn view(cx: &mut Context<'_>) -> Result {
    operands::<0>(cx)?;
    let (mut config, mut printer) = (load(cx), Printer::new(cx)?);
    if cx.args.is_flag_enabled("minify") {
        let current = non_empty_or(cx.args.get_str("context"), config.str_at(CURRENT));
        let context = entry(&config, "context", current);
        let mut used = json!({"apiVersion": "v1", "kind": "Config", CURRENT: current});
        for noun in ["context", "cluster", "user"] {
            let name = if noun == "context" { current } else { context.str_at(noun) };
            let settings = entry(&config, noun, name);
            if settings.is_null() {
                return fail(format!("cannot locate {noun} {name}"));
            }
            set_entry(&mut used, noun, name, Some(settings.clone()));
        }
        config = used;
    }
    if !cx.args.is_flag_enabled("raw") && !cx.args.is_flag_enabled("flatten") {
        let users = config.array_at_mut("users").iter_mut();
        users
            .filter_map(|user| user.pointer_mut("/user/token"))
            .for_each(|token| *token = "REDACTED".into());
    }
    if printer.format == PrintFormat::Report {
        printer.format = PrintFormat::Yaml;
    }
    printer.print(cx, &config, "")
}

fn current_context(cx: &mut Context<'_>) -> Result {
    match load(cx).str_at(CURRENT) {
        "" => fail("current-context is not set"),
        name => cx.println(name),
    }
}

fn list_names(cx: &mut Context<'_>, list: &str) -> Result {
    cx.println("NAME")?;
    load(cx).array_at(list).iter().try_for_each(|entry| cx.println(entry.str_at("name")))
}

fn get_contexts(cx: &mut Context<'_>) -> Result {
    let (args, config, output) = (cx.args, load(cx), cx.args.get_str("output"));
    let mut text = match output {
        "" if !args.is_flag_enabled("no-headers") => {
            "CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE\n".to_owned()
        }
        "" | "name" => String::new(),
        _ => {
            return fail(format!(
                "--output {output} is not available in kubectl config get-contexts"
            ));
        }
    };
    for context in config.array_at("contexts") {
        let name = context.display_at("name");
        let mark = if name == config.str_at(CURRENT) { "*" } else { " " };
        let cells =
            ["cluster", "user", "namespace"].map(|key| context["context"].str_at(key)).join("\t");
        if args.operands.is_empty() || args.operands.contains(&name) {
            text +=
                &if output == "name" { name + "\n" } else { format!("{mark}\t{name}\t{cells}\n") };
        }
    }
    cx.print(tab_writer::align_table(&text))?;
    let missing = args.operands.iter().filter(|name| entry(&config, "context", name).is_null());
    aggregate_errors(missing.map(|name| format!("context {name} not found").into()).collect())
}

fn use_context(cx: &mut Context<'_>) -> Result {
    let ([name], mut config) = (operands(cx)?, load(cx));
    if entry(&config, "context", name).is_null() {
        return fail(format!("no context exists with the name: {}", quote(name)));
    }
    config.set_value_at(CURRENT, name.as_str());
    save(cx, &config, &format!("Switched to context {}.", quote(name)))
}

/// Copies flags into an entry, and returns whether it existed.
fn update(cx: &Context<'_>, config: &mut Value, noun: &str, name: &str, flags: &[&str]) -> bool {
    let old = entry(config, noun, name).as_object().cloned();
    let mut settings = old.clone().unwrap_or_default();
    settings.extend(
        flags.iter().filter_map(|flag| Some(((*flag).to_owned(), cx.args.get(flag)?.into()))),
    );
    settings.retain(|_, value| *value != "");
    set_entry(config, noun, name, Some(settings.into()));
    old.is_some()
}

fn set_context(cx: &mut Context<'_>) -> Result {
    let mut config = load(cx);
    let name = match (cx.args.operands.is_empty(), cx.args.is_flag_enabled("current")) {
        (true, true) => config.display_at(CURRENT),
        (true, false) => return fail("you must specify a non-empty context name or --current"),
        (false, true) => return fail("you cannot specify both a context name and --current"),
        (false, false) => operands::<1>(cx)?[0].clone(),
    };
    let existed = update(cx, &mut config, "context", &name, &["cluster", "user", "namespace"]);
    let operation = if existed { "modified" } else { "created" };
    save(cx, &config, &format!("Context {} {operation}.", quote(&name)))
}

fn set_credentials(cx: &mut Context<'_>) -> Result {
    let ([name], mut config) = (operands(cx)?, load(cx));
    update(cx, &mut config, "user", name, &["token"]);
    save(cx, &config, &format!("User {} set.", quote(name)))
}

fn rename_context(cx: &mut Context<'_>) -> Result {
    let ([old, new], mut config) = (operands(cx)?, load(cx));
    let (settings, from, to) = (entry(&config, "context", old).clone(), quote(old), quote(new));
    if settings.is_null() {
        return fail(format!("cannot rename the context {from}, it's not in the kubeconfig"));
    } else if !entry(&config, "context", new).is_null() {
        return fail(format!("cannot rename the context {from}, the context {to} already exists"));
    }
    set_entry(&mut config, "context", old, None);
    set_entry(&mut config, "context", new, Some(settings));
    if config.str_at(CURRENT) == old {
        config.set_value_at(CURRENT, new.as_str());
    }
    save(cx, &config, &format!("Context {from} renamed to {to}."))
}

fn delete(cx: &mut Context<'_>, noun: &str) -> Result {
    let ([name], mut config) = (operands(cx)?, load(cx));
    if entry(&config, noun, name).is_null() {
        return fail(format!("cannot delete {noun} {name}, not in the kubeconfig"));
    } else if noun == "context" && config.str_at(CURRENT) == name {
        cx.eprintln(
            "warning: this removed your active context, use \"kubectl config use-context\" to \
             select a different one",
        );
    }
    set_entry(&mut config, noun, name, None);
    save(cx, &config, &format!("deleted {noun} {name} from the kubeconfig"))
}

fn cluster_info(cx: &mut Context<'_>) -> Result {
    let path = resource_path(
        "v1",
        "services",
        non_empty_or(cx.args.get_str("namespace"), "kube-system"),
        "",
    );
    let services = cx.list(&path, "kubernetes.io/cluster-service=true", "")?;
    cx.println(format!("Kubernetes control plane is running at {SERVER}"))?;
    for service in services {
        let title =
            service["metadata"]["labels"]["kubernetes.io/name"].as_str().unwrap_or(service.name());
        let target = format!("{}:{}", service.name(), service["spec"]["ports"][0].str_at("name"));
        cx.println(format!(
            "{title} is running at {SERVER}{path}/{}/proxy",
            target.trim_end_matches(':')
        ))?;
    }
    cx.println("\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.")
}
