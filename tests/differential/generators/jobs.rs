//! Generates Job test cases that cover completions, indexes, failures, policies, rejected requests,
//! suspension, deadlines and cleanup.

use super::*;

pub(super) fn generate(situation: &mut TestCase, rng: &mut SplitMix64) {
    match rng.variant(7) {
        0 => add_success_steps(situation, rng),
        1 | 2 => add_failure_steps(situation, rng),
        3 => add_suspend_steps(situation, rng),
        4 => add_running_job_steps(situation, rng),
        5 => add_rejection_steps(situation, rng),
        _ => add_policy_steps(situation, rng),
    }
    if rng.sample_one_in(3) {
        situation.delete_with_propagation(
            JOB,
            "work",
            rng.pick(&["Background", "Foreground", "Orphan"]),
        );
    } else if rng.sample_one_in(2) {
        set_spec(situation, JOB, "work", json!({"ttlSecondsAfterFinished": 0}));
    }
    situation.settle();
}

fn make_job(seconds: u32, exit_code: u32, mut spec: Value) -> Value {
    let mut template = make_pod("work", 1, true);
    template["spec"]["containers"][0]["command"] =
        json!(["sh", "-c", format!("sleep {seconds}; exit {exit_code}")]);
    template["spec"]["restartPolicy"] = json!("Never");
    template["spec"]["terminationGracePeriodSeconds"] = json!(2);
    spec["template"] = template;
    json!({"spec": spec})
}

fn wait_until_finished(situation: &mut TestCase) {
    situation.wait_until(JOB, "work", "/status/conditions/1/status", json!("True"));
}

fn random_completion_mode(rng: &mut SplitMix64) -> &'static str {
    rng.pick(&["NonIndexed", "Indexed"])
}

fn add_success_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut spec = json!({"parallelism": 1 + rng.next_below(3)});
    if !rng.sample_one_in(4) {
        spec["completions"] = json!(1 + rng.next_below(3));
        spec["completionMode"] = json!(random_completion_mode(rng));
    }
    situation.create(JOB, "work", make_job(2, 0, spec));
    wait_until_finished(situation);
    situation.pick(POD, "app=work", rng.next_below(3)).delete(POD, "$NAME");
    set_spec(situation, JOB, "work", json!({"completions": 5}));
    situation.settle();
}

fn add_failure_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let spec = match rng.next_below(3) {
        0 => {
            json!({"completions": 1 + rng.next_below(2), "completionMode": "Indexed", "backoffLimitPerIndex": rng.next_below(2)})
        }
        1 => {
            json!({"completions": 3, "completionMode": "Indexed", "backoffLimitPerIndex": 0, "maxFailedIndexes": rng.next_below(2)})
        }
        _ => {
            json!({"completions": 1 + rng.next_below(2), "completionMode": random_completion_mode(rng), "backoffLimit": rng.next_below(3)})
        }
    };
    situation.create(JOB, "work", make_job(1, rng.pick(&[1, 3]), spec));
    wait_until_finished(situation);
}

fn add_suspend_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let starts_suspended = rng.sample_one_in(2);
    let spec = json!({"suspend": starts_suspended, "parallelism": 1 + rng.next_below(2), "completions": 2, "completionMode": random_completion_mode(rng)});
    situation.create(JOB, "work", make_job(NEVER, 0, spec));
    situation.settle();
    set_spec(situation, JOB, "work", json!({"suspend": !starts_suspended}));
    situation.settle();
    set_spec(situation, JOB, "work", json!({"suspend": starts_suspended}));
    situation.settle();
}

fn add_running_job_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let spec = json!({"parallelism": 2, "completions": 3, "completionMode": random_completion_mode(rng), "backoffLimit": 0});
    situation.create(JOB, "work", make_job(NEVER, 0, spec));
    situation.settle();
    set_spec(situation, JOB, "work", json!({"parallelism": rng.pick(&[3, 5])}));
    situation.settle();
    if rng.sample_one_in(2) {
        set_spec(situation, JOB, "work", json!({"activeDeadlineSeconds": 1}));
    } else {
        situation.pick(POD, "app=work", rng.next_below(3)).delete(POD, "$NAME");
    }
    wait_until_finished(situation);
}

fn add_rejection_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut job = make_job(
        1,
        0,
        json!({"completions": 1 + rng.next_below(2), "completionMode": random_completion_mode(rng)}),
    );
    job["spec"]["template"]["spec"]["serviceAccountName"] = json!("robot");
    situation.create(JOB, "work", job);
    situation.settle();
    situation.create(SERVICE_ACCOUNT, "robot", json!({}));
    wait_until_finished(situation);
}

fn add_policy_steps(situation: &mut TestCase, rng: &mut SplitMix64) {
    let mut spec = json!({"completions": 2, "completionMode": "Indexed"});
    let on_exit = json!({"operator": rng.pick(&["In", "NotIn"]), "values": [42]});
    let mut exit_code = rng.pick(&[42, 7]);
    match rng.next_below(3) {
        0 => {
            spec["backoffLimit"] = json!(1);
            spec["podFailurePolicy"] =
                json!({"rules": [{"action": "FailJob", "onExitCodes": on_exit}]});
        }
        1 => {
            spec["backoffLimitPerIndex"] = json!(1);
            spec["podFailurePolicy"] =
                json!({"rules": [{"action": "FailIndex", "onExitCodes": on_exit}]});
        }
        _ => {
            let rule = rng.pick_json(json!([{"succeededIndexes": "0"}, {"succeededCount": 1}]));
            spec["successPolicy"] = json!({"rules": [rule]});
            exit_code = 0;
        }
    }
    situation.create(JOB, "work", make_job(1, exit_code, spec));
    wait_until_finished(situation);
}
