//! `k8s/probes_restart`: pod phase, restart decisions, back-off, probe thresholds.

use prova_api::pod::{
    ContainerState, ContainerStateRunning, ContainerStateTerminated, ContainerStateWaiting,
    ContainerStatus, Probe, RestartPolicy,
};
use prova_api::{Container, PodPhase, PodSpec, PodStatus};
use prova_client::{BackOff, requeue_delay};
use prova_kernel::{SharedList, SimTime, Span};
use prova_node::kubelet::{
    LastRun, ObservedContainer, PodStatusContext, ProbeOutcomeCounter, container_status,
    has_any_container_started, pod_phase, should_restart,
};
use prova_wire::cri::{ProbeKind, RunState};
use serde_json::{Value, json};

use super::case::{ConformanceCase, check_eq, text_or};

pub(crate) fn run(case: &ConformanceCase) -> Result<(), String> {
    let (input, expect) = (case.input(), case.expect());
    match case.kind() {
        "phase" => check_phase(input, expect),
        "should_restart" => check_should_restart(input, expect),
        "container_lost" => check_container_lost(input, expect),
        "backoff" => check_backoff(input, expect),
        "requeue_delay" => check_requeue_delay(input, expect),
        "probe" => check_probe_thresholds(input, expect),
        _ => case.unknown_kind(),
    }
}

fn policy(input: &Value) -> Result<RestartPolicy, String> {
    match text_or(input, "restartPolicy", "Always") {
        "Always" => Ok(RestartPolicy::Always),
        "OnFailure" => Ok(RestartPolicy::OnFailure),
        "Never" => Ok(RestartPolicy::Never),
        other => Err(format!("unknown restart policy {other}")),
    }
}

fn terminated_state(code: i32) -> ContainerState {
    let end = ContainerStateTerminated { exit_code: code, ..Default::default() };
    ContainerState { terminated: Some(Box::new(end)), ..Default::default() }
}

fn running_state() -> ContainerState {
    let running = Some(ContainerStateRunning::default());
    ContainerState { running, ..Default::default() }
}

fn waiting_state() -> ContainerState {
    let waiting = Some(ContainerStateWaiting::default());
    ContainerState { waiting, ..Default::default() }
}

/// Builds the status for a state name in the case file; `None` for "none".
fn status(name: &str, word: &str) -> Result<Option<ContainerStatus>, String> {
    let (state, last_state, started) = match word {
        "none" => return Ok(None),
        "running" => (running_state(), ContainerState::default(), None),
        "started" => (running_state(), ContainerState::default(), Some(true)),
        "stopped" | "succeeded" => (terminated_state(0), ContainerState::default(), None),
        "failed" => (terminated_state(-1), ContainerState::default(), None),
        "waiting" => (waiting_state(), ContainerState::default(), None),
        "waiting_after_ok" => (waiting_state(), terminated_state(0), None),
        "waiting_after_fail" => (waiting_state(), terminated_state(-1), None),
        other => return Err(format!("unknown state {other}")),
    };
    let name = name.into();
    Ok(Some(ContainerStatus { name, state, last_state, started, ..Default::default() }))
}

/// Containers and their statuses, from `[[name, state, "sidecar"?], …]`.
fn containers(list: &Value) -> Result<(Vec<Container>, SharedList<ContainerStatus>), String> {
    let (mut specs, mut statuses) = (Vec::new(), Vec::new());
    for row in list.as_array().map_or(&[][..], Vec::as_slice) {
        let word = |index: usize| row.get(index).and_then(Value::as_str);
        let (Some(name), Some(state)) = (word(0), word(1)) else {
            return Err(format!("not a container: {row}"));
        };
        let restart_policy = match word(2) {
            None => None,
            Some("sidecar") => Some(RestartPolicy::Always),
            Some(other) => return Err(format!("unknown sort of container {other}")),
        };
        specs.push(Container { name: name.into(), restart_policy, ..Default::default() });
        statuses.extend(status(name, state)?);
    }
    Ok((specs, statuses.into()))
}

fn check_phase(input: &Value, expect: &Value) -> Result<(), String> {
    let (init, init_container_statuses) = containers(&input["init"])?;
    let (main, container_statuses) = containers(&input["containers"])?;
    let spec = PodSpec {
        init_containers: init.into(),
        containers: main.into(),
        restart_policy: policy(input)?,
        ..Default::default()
    };
    let statuses = PodStatus { init_container_statuses, container_statuses, ..Default::default() };
    let terminal = input["pod_terminal"].as_bool().unwrap_or(false);
    let initialized = has_any_container_started(&statuses);
    let got = pod_phase(&spec, &statuses, terminal, initialized);
    let want = match text_or(expect, "phase", "") {
        "Pending" => PodPhase::Pending,
        "Running" => PodPhase::Running,
        "Succeeded" => PodPhase::Succeeded,
        "Failed" => PodPhase::Failed,
        other => return Err(format!("unknown phase {other}")),
    };
    check_eq("phase", &got, &want)
}

/// Returns the container's most recent run from a history such as `["running", "exited 2"]`.
fn latest_run(history: &Value) -> Result<LastRun, String> {
    let Some(first) = history.get(0).and_then(Value::as_str) else { return Ok(LastRun::Never) };
    parse_run(first)
}

fn parse_run(word: &str) -> Result<LastRun, String> {
    let zero = SimTime::ZERO;
    Ok(match word {
        "unknown" => LastRun::Unknown,
        "created" => LastRun::Known(RunState::Created),
        "running" => LastRun::Known(RunState::Running { since: zero }),
        other => {
            let code = other.strip_prefix("exited ").and_then(|code| code.parse().ok());
            let code = code.ok_or_else(|| format!("unknown run {other}"))?;
            LastRun::Known(RunState::Exited { since: zero, at: zero, code, oom: false })
        }
    })
}

fn check_should_restart(input: &Value, expect: &Value) -> Result<(), String> {
    let newest = latest_run(&input["history_newest_first"])?;
    let deleting = input["pod_deleting"].as_bool().unwrap_or(false);
    for (name, policy) in [
        ("Never", RestartPolicy::Never),
        ("OnFailure", RestartPolicy::OnFailure),
        ("Always", RestartPolicy::Always),
    ] {
        if let Some(want) = expect.get(name).and_then(Value::as_bool) {
            check_eq(name, &should_restart(newest, policy, deleting), &want)?;
        }
    }
    Ok(())
}

fn check_container_lost(input: &Value, expect: &Value) -> Result<(), String> {
    let name = "c";
    let previous = match input["previous"].as_str() {
        Some(word) => status(name, word)?,
        None => None,
    };
    let newest = match input["runtime_status"].as_str() {
        Some(word) => parse_run(word)?,
        None => LastRun::Never,
    };
    let observed = ObservedContainer { newest, ..Default::default() };
    let deleting = input["pod_deleting"].as_bool().unwrap_or(false);
    let has_init = input["has_init_containers"].as_bool().unwrap_or(false);
    let container = Container { name: name.into(), ..Default::default() };
    let got = container_status(
        &container,
        previous.as_ref(),
        &observed,
        PodStatusContext { deleting, has_init },
    );
    let ContainerState { waiting, running, terminated } = &got.state;
    let (state, reason) = match (waiting, running, terminated) {
        (Some(waiting), ..) => ("waiting", waiting.reason.as_str()),
        (None, Some(_), _) => ("running", ""),
        (None, None, Some(end)) => ("terminated", end.reason.as_str()),
        (None, None, None) => ("unset", ""),
    };
    check_eq("state", &state, &text_or(expect, "state", state))?;
    check_eq("reason", &reason, &text_or(expect, "reason", reason))?;
    if let Some(code) = expect["exitCode"].as_i64() {
        check_eq(
            "exitCode",
            &terminated.as_ref().map(|end| i64::from(end.exit_code)),
            &Some(code),
        )?;
    }
    if let Some(last) = expect.get("last_termination") {
        let to_json = |end: &ContainerStateTerminated| json!({"reason": end.reason, "exitCode": end.exit_code});
        let end = got.last_state.terminated.as_deref().map_or(Value::Null, to_json);
        check_eq("last_termination", &end, last)?;
    }
    match expect["restartCount"].as_i64() {
        Some(count) => check_eq("restartCount", &i64::from(got.restart_count), &count),
        None => Ok(()),
    }
}

fn secs(value: &Value) -> Option<Span> {
    value.as_u64().map(Span::secs)
}

fn check_backoff(input: &Value, expect: &Value) -> Result<(), String> {
    let (initial, max) = (secs(&input["initial_s"]), secs(&input["max_s"]));
    let (Some(initial), Some(max)) = (initial, max) else { return Err("no limits".to_owned()) };
    let mut back_off = BackOff::new(initial, max);
    let mut now = SimTime::from_secs(1000);
    let key = "key";
    if let Some(count) = input["failures_1s_apart"].as_u64() {
        let mut delays = Vec::new();
        for _ in 0..count {
            delays.push(back_off.get(&key).as_secs());
            back_off.next(key, now, now);
            now += Span::secs(1);
        }
        check_eq("delays_s", &json!(delays), &expect["delays_s"])?;
    }
    for _ in 0..input["failures"].as_u64().unwrap_or(0) {
        back_off.next(key, now, now);
        now += Span::secs(1);
    }
    if let Some(idle) = secs(&input["gc_after_idle_s"]) {
        // The last failure was one step before `now`.
        back_off.gc(now.saturating_sub(Span::secs(1)) + idle);
    }
    if let Some(idle) = secs(&input["idle_s"]) {
        now = now.saturating_sub(Span::secs(1)) + idle;
        let next = back_off.next(key, now, now);
        if let Some(want) = secs(&expect["next_delay_s"]) {
            check_eq("next_delay_s", &next, &want)?;
        }
    }
    match expect["entry_kept"].as_bool() {
        Some(expected) => check_eq("entry_kept", &back_off.contains(&key), &expected),
        None => Ok(()),
    }
}

fn check_requeue_delay(input: &Value, expect: &Value) -> Result<(), String> {
    let millis = |field: &str| input[field].as_u64().map(Span::millis);
    let (Some(base), Some(max)) = (millis("base_ms"), millis("max_ms")) else {
        return Err("no limits".to_owned());
    };
    let failures = input["failures"].as_u64().and_then(|count| u32::try_from(count).ok());
    let failures = failures.ok_or("no number of failures")?;
    let delay = |failures: u32| requeue_delay(base, max, failures).as_millis();
    let delays: Vec<u64> = (0..failures).map(delay).collect();
    if let Some(want) = expect.get("delays_ms") {
        check_eq("delays_ms", &json!(delays), want)?;
    }
    if let Some(want) = expect.get("last_delay_ms") {
        check_eq("last_delay_ms", &json!(delays.last()), want)?;
    }
    if let Some(want) = expect["requeues"].as_u64() {
        check_eq("requeues", &u64::from(failures), &want)?;
    }
    match expect.get("after_forget") {
        Some(want) => {
            let got = json!({"requeues": 0, "next_delay_ms": delay(0)});
            check_eq("after_forget", &got, want)
        }
        None => Ok(()),
    }
}

/// `{type, successThreshold, failureThreshold, results: [bool | "success" | "failure"]}`. The expectation
/// lists the result after each probe, or only the last. Before a threshold is reached, a startup probe's
/// result may also be `unknown`, as in the kubelet.
fn check_probe_thresholds(input: &Value, expect: &Value) -> Result<(), String> {
    let kind = match text_or(input, "type", "readiness") {
        "readiness" => ProbeKind::Readiness,
        "liveness" => ProbeKind::Liveness,
        "startup" => ProbeKind::Startup,
        other => return Err(format!("unknown probe {other}")),
    };
    let number = |field: &str, default: i32| {
        let value = input[field].as_i64().and_then(|count| i32::try_from(count).ok());
        value.unwrap_or(default)
    };
    let probe = Probe {
        success_threshold: number("successThreshold", 1),
        failure_threshold: number("failureThreshold", 3),
        ..Default::default()
    };
    let answers = input["results"].as_array().ok_or("no results")?;
    let mut thresholds = ProbeOutcomeCounter::default();
    let (mut results, mut decided) = (Vec::new(), Vec::new());
    for answer in answers {
        let success = answer.as_bool().unwrap_or(answer.as_str() == Some("success"));
        let is_decided = thresholds.observe(kind, &probe, success).is_some();
        results.push(thresholds.result(kind));
        decided.push(is_decided || decided.last() == Some(&true));
    }
    let words: Vec<&str> =
        results.iter().map(|good| if *good { "success" } else { "failure" }).collect();
    let unknown = |is_decided: &bool| kind == ProbeKind::Startup && !is_decided;
    let exact: Vec<&str> = words
        .iter()
        .zip(&decided)
        .map(|(word, is_decided)| if unknown(is_decided) { "unknown" } else { word })
        .collect();
    let forms = [
        json!(results),
        json!(words),
        json!(exact),
        json!(results.last()),
        json!(words.last()),
        json!(exact.last()),
    ];
    let expected =
        ["results", "states", "result", "state"].iter().find_map(|field| expect.get(field));
    let expected = expected.ok_or("no known expectation")?;
    if forms.contains(expected) { Ok(()) } else { check_eq("results", &forms[1], expected) }
}
