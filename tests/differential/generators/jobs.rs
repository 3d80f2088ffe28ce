//! Jobs: completions, indexes, failures, policies, refusals, suspension, deadlines and clean-up.

use super::*;

pub(super) fn write(situation: &mut Situation, dice: &mut Dice) {
    match dice.variant(7) {
        0 => succeeding(situation, dice),
        1 | 2 => failing(situation, dice),
        3 => suspended(situation, dice),
        4 => running(situation, dice),
        5 => refused(situation, dice),
        _ => with_policy(situation, dice),
    }
    if dice.one_in(3) {
        situation.delete_with(JOB, "work", dice.pick(&["Background", "Foreground", "Orphan"]));
    } else if dice.one_in(2) {
        set_spec(situation, JOB, "work", json!({"ttlSecondsAfterFinished": 0}));
    }
    situation.rest();
}

fn job(seconds: u32, exit_code: u32, mut spec: Value) -> Value {
    let mut template = pod("work", 1, true);
    template["spec"]["containers"][0]["command"] =
        json!(["sh", "-c", format!("sleep {seconds}; exit {exit_code}")]);
    template["spec"]["restartPolicy"] = json!("Never");
    template["spec"]["terminationGracePeriodSeconds"] = json!(2);
    spec["template"] = template;
    json!({"spec": spec})
}

fn rest_until_finished(situation: &mut Situation) {
    situation.rest_until(JOB, "work", "/status/conditions/1/status", json!("True"));
}

fn mode(dice: &mut Dice) -> &'static str {
    dice.pick(&["NonIndexed", "Indexed"])
}

fn succeeding(situation: &mut Situation, dice: &mut Dice) {
    let mut spec = json!({"parallelism": 1 + dice.below(3)});
    if !dice.one_in(4) {
        spec["completions"] = json!(1 + dice.below(3));
        spec["completionMode"] = json!(mode(dice));
    }
    situation.create(JOB, "work", job(2, 0, spec));
    rest_until_finished(situation);
    situation.pick(POD, "app=work", dice.below(3)).delete(POD, "$NAME");
    set_spec(situation, JOB, "work", json!({"completions": 5}));
    situation.rest();
}

fn failing(situation: &mut Situation, dice: &mut Dice) {
    let spec = match dice.below(3) {
        0 => {
            json!({"completions": 1 + dice.below(2), "completionMode": "Indexed", "backoffLimitPerIndex": dice.below(2)})
        }
        1 => {
            json!({"completions": 3, "completionMode": "Indexed", "backoffLimitPerIndex": 0, "maxFailedIndexes": dice.below(2)})
        }
        _ => {
            json!({"completions": 1 + dice.below(2), "completionMode": mode(dice), "backoffLimit": dice.below(3)})
        }
    };
    situation.create(JOB, "work", job(1, dice.pick(&[1, 3]), spec));
    rest_until_finished(situation);
}

fn suspended(situation: &mut Situation, dice: &mut Dice) {
    let starts_suspended = dice.one_in(2);
    let spec = json!({"suspend": starts_suspended, "parallelism": 1 + dice.below(2), "completions": 2, "completionMode": mode(dice)});
    situation.create(JOB, "work", job(NEVER, 0, spec));
    situation.rest();
    set_spec(situation, JOB, "work", json!({"suspend": !starts_suspended}));
    situation.rest();
    set_spec(situation, JOB, "work", json!({"suspend": starts_suspended}));
    situation.rest();
}

fn running(situation: &mut Situation, dice: &mut Dice) {
    let spec = json!({"parallelism": 2, "completions": 3, "completionMode": mode(dice), "backoffLimit": 0});
    situation.create(JOB, "work", job(NEVER, 0, spec));
    situation.rest();
    set_spec(situation, JOB, "work", json!({"parallelism": dice.pick(&[3, 5])}));
    situation.rest();
    if dice.one_in(2) {
        set_spec(situation, JOB, "work", json!({"activeDeadlineSeconds": 1}));
    } else {
        situation.pick(POD, "app=work", dice.below(3)).delete(POD, "$NAME");
    }
    rest_until_finished(situation);
}

fn refused(situation: &mut Situation, dice: &mut Dice) {
    let mut job =
        job(1, 0, json!({"completions": 1 + dice.below(2), "completionMode": mode(dice)}));
    job["spec"]["template"]["spec"]["serviceAccountName"] = json!("robot");
    situation.create(JOB, "work", job);
    situation.rest();
    situation.create(SERVICE_ACCOUNT, "robot", json!({}));
    rest_until_finished(situation);
}

fn with_policy(situation: &mut Situation, dice: &mut Dice) {
    let mut spec = json!({"completions": 2, "completionMode": "Indexed"});
    let on_exit = json!({"operator": dice.pick(&["In", "NotIn"]), "values": [42]});
    let mut exit_code = dice.pick(&[42, 7]);
    match dice.below(3) {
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
            let rule = dice.among(json!([{"succeededIndexes": "0"}, {"succeededCount": 1}]));
            spec["successPolicy"] = json!({"rules": [rule]});
            exit_code = 0;
        }
    }
    situation.create(JOB, "work", job(1, exit_code, spec));
    rest_until_finished(situation);
}
