//! Implements `kubectl create` for Deployments, Jobs and CronJobs.

use prova_apimachinery::kubectl_rules::job;
use serde_json::{Value, json};

use crate::argument_parser::KubectlArgs;
use crate::context::Context;
use crate::error::{Result, fail};
use crate::go_formatting::non_empty_or;
use crate::json_field_access::JsonFieldAccess;
use crate::object_selection::SelectOptions;
use crate::verbs::create::{GENERATOR_FLAGS, create_and_print, new_object};
use crate::verbs::{Verb, target_pod};

pub(in crate::verbs) const DEPLOYMENT: Verb = Verb {
    name: "create deployment",
    aliases: &["deploy"],
    usage: "NAME --image=IMAGE [-- COMMAND...]",
    summary: "Create a deployment",
    flags: &[GENERATOR_FLAGS, "image= port=int r/replicas=int"],
    run: create_deployment,
};

pub(in crate::verbs) const JOB: Verb = Verb {
    name: "create job",
    aliases: &[],
    usage: "NAME (--image=IMAGE [-- COMMAND...] | --from=cronjob/NAME)",
    summary: "Create a job",
    flags: &[GENERATOR_FLAGS, "image= from="],
    run: create_job,
};

pub(in crate::verbs) const CRON_JOB: Verb = Verb {
    name: "create cronjob",
    aliases: &["cj"],
    usage: "NAME --image=IMAGE --schedule=SCHEDULE [-- COMMAND...]",
    summary: "Create a cron job",
    flags: &[GENERATOR_FLAGS, "image= schedule= restart="],
    run: create_cron_job,
};

fn new_container(args: &KubectlArgs, name: &str, image: &str) -> Value {
    let mut container = json!({"name": name, "image": image, "resources": {}});
    container.set_unless_empty("command", args.split_at_dash().1);
    container
}

fn create_deployment(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    args.require_flags(&["image"])?;
    let mut object = new_object(args, "apps/v1", "Deployment")?;
    let images = args.get_list("image");
    if images.len() > 1 && args.operands.len() > 1 {
        return fail("cannot specify multiple --image options and command");
    }
    // Simplified: kubectl appends five random characters to a name that it had to change.
    let name = |image: &str| {
        image
            .rsplit('/')
            .next()
            .and_then(|last| last.split([':', '@']).next())
            .unwrap_or_default()
            .replace(['_', '.'], "-")
    };
    let mut containers: Vec<Value> =
        images.iter().map(|image| new_container(args, &name(image), image)).collect();
    if let (Some(first), Some(port @ 0..)) = (containers.first_mut(), args.get_int("port")) {
        first.set_value_at("ports", json!([{"containerPort": port}]));
    }
    let labels = json!({"app": object.name()});
    let spec = json!({
        "replicas": args.get_int("replicas").unwrap_or(1),
        "selector": {"matchLabels": labels},
        "strategy": {},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
    });
    object.set_value_at("spec", spec);
    object.set_value_at("metadata.labels", labels);
    object.set_value_at("status", json!({}));
    create_and_print(cx, "deployments", "deployment:", object)
}

fn job_spec(args: &KubectlArgs, name: &str, restart_policy: &str) -> Value {
    let spec = json!({"containers": [new_container(args, name, args.get_str("image"))], "restartPolicy": restart_policy});
    json!({"template": {"metadata": {}, "spec": spec}})
}

fn create_job(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    let mut object = new_object(args, "batch/v1", "Job")?;
    object.set_value_at("status", json!({}));
    if args.get_str("image").is_empty() == args.get_str("from").is_empty() {
        return fail("either --image or --from must be specified");
    } else if args.get_str("from").is_empty() {
        object.set_value_at("spec", job_spec(args, object.name(), "Never"));
        return create_and_print(cx, "jobs", "job:", object);
    } else if args.operands.len() > 1 {
        return fail("cannot specify --from and command");
    }
    let selection = cx.select_all(SelectOptions::by_name(&[args.get_str("from").to_owned()]))?;
    let [item] = &selection.items[..] else { return fail("from must be an existing cronjob") };
    if item.resource.kind != "CronJob" {
        return fail(format!("unknown object type {}", target_pod::go_type_name(&item.object)));
    }
    job::fill_from_cron_job(&mut object, &item.object);
    create_and_print(cx, "jobs", "job:", object)
}

fn create_cron_job(cx: &mut Context<'_>) -> Result {
    let args = cx.args;
    args.require_flags(&["image", "schedule"])?;
    let mut object = new_object(args, "batch/v1", "CronJob")?;
    let spec = job_spec(args, object.name(), non_empty_or(args.get_str("restart"), "OnFailure"));
    object.set_value_at(
        "spec.jobTemplate",
        json!({"metadata": {"name": object.name()}, "spec": spec}),
    );
    object.set_value_at("spec.schedule", args.get_str("schedule"));
    object.set_value_at("status", json!({}));
    create_and_print(cx, "cronjobs", "cronjob:", object)
}
