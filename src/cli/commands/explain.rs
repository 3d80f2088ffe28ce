//! `prova explain`: shows an object's state at a given time and its causal chain, the value of an
//! etcd key, permissions, the audit log, or the path of a request.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::api::{Kind, ObjectKey, Resource as _};
use crate::kernel::{SimTime, StableSort as _};
use crate::lab::Run;
use crate::narration::autoscaling::{CausalLink, extend_with_scaling_causes};
use crate::observe::{CausalChainEntry, Observation, describe_fact, explain_with_blocker};
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::texts::cli::{CliMessage, HelpText};
use crate::texts::minor_commands::MinorCommandText;
use crate::texts::verdict::ExplainText;
use crate::texts::{Key as _, Lang, diagnostics};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand};
use crate::cli::commands::explain_audit_log::AuditLogQuery;
use crate::cli::commands::explain_etcd_keys;
use crate::cli::commands::explain_network::NetworkQuery;
use crate::cli::commands::explain_who_can::PermissionQuery;
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::reports::run_summary;
use crate::cli::run_playback_loop::advance_run;
use crate::cli::run_setup::{load_inputs, start_run};
use crate::cli::{number_format, object_state, shared_options};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "explain", alias: "acikla", define, run };

struct ExplainArgs {
    /// A file or a diagnostic code.
    subject: String,
    object: Option<String>,
    /// The value of the `--at` option, as an unparsed string.
    at: Option<String>,
    overrides: Overrides,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::Explain, "DOSYA --at 2m NESNE | P0201")
        .arg(positional_arg(lang, "what", "DOSYA", HelpText::ExplainWhat).required(true))
        .arg(positional_arg(lang, "object", "NESNE", HelpText::ExplainObject))
        .arg(option(lang, ("at", "an"), "2m30s", HelpText::At))
        .args(shared_options::override_args(lang))
        .arg(flag(lang, "json", None, HelpText::Json))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let args = ExplainArgs {
        subject: shared_options::string_value(matches, "what").unwrap_or_default(),
        object: shared_options::string_value(matches, "object"),
        at: shared_options::string_value(matches, "at"),
        overrides: shared_options::parse_overrides(matches),
        json: matches.get_flag("json"),
    };
    explain(&args, screen)
}

const LABEL_WIDTH: usize = 14;

/// Explains a diagnostic code or an object.
fn explain(args: &ExplainArgs, screen: &mut CliScreen) -> CliExit {
    if is_diagnostic_code(&args.subject) && args.object.is_none() {
        return print_diagnostic_page(&args.subject, screen);
    }
    let who_can = args.object.as_deref().and_then(PermissionQuery::parse);
    let audit = args.object.as_deref().and_then(AuditLogQuery::parse);
    let prefix = args.object.clone().filter(|arg| arg.starts_with('/'));
    let query = match parse_query(args, screen.lang) {
        Ok(query) => query,
        Err(text) => return report_usage_error(&text, screen),
    };
    let prepared = match load_inputs(
        std::slice::from_ref(&args.subject),
        &args.overrides,
        args.json,
        screen,
    ) {
        Ok(prepared) => prepared,
        Err(exit) => return exit,
    };
    let at = query.at.unwrap_or(prepared.plan.until);
    if at > prepared.plan.until {
        let (lang, end) = (screen.lang, prepared.plan.until);
        let params = [
            ("end", number_format::format_timestamp(lang, end)),
            ("at", number_format::format_timestamp(lang, at)),
        ];
        return report_usage_error(&CliMessage::AfterEnd.fill(lang, &params), screen);
    }
    let mut run = match start_run(&prepared, screen) {
        Ok(run) => run,
        Err(exit) => return exit,
    };
    advance_run(
        &mut run,
        Some(at),
        &mut [],
        &ProgressIndicator::start(CliMessage::Running, screen),
    );
    if let Some(who_can) = who_can {
        return who_can.print(&run, args.json, screen);
    }
    if let Some(network) = args.object.as_deref().and_then(NetworkQuery::parse) {
        return network.print(&run, args.json, screen);
    }
    if let Some(audit) = audit {
        return audit.print_matching_entries(&run, args.json, screen);
    }
    match prefix {
        Some(prefix) => explain_etcd_keys::print_key_or_prefix(&run, &prefix, args.json, screen),
        None => explain_object(&run, &query, args.json, screen),
    }
}

fn report_usage_error(text: &str, screen: &mut CliScreen) -> CliExit {
    screen.error(&format!("{}: {text}", CliMessage::Error.text(screen.lang)));
    CliExit::Usage
}

fn is_diagnostic_code(arg: &str) -> bool {
    let digits = arg.strip_prefix(['P', 'p']);
    digits.is_some_and(|digits| {
        !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
    })
}

fn print_diagnostic_page(code: &str, screen: &mut CliScreen) -> CliExit {
    let lang = screen.lang;
    let Some(entry) = diagnostics::find_diagnostic_code(code) else {
        let mut text = CliMessage::UnknownCode.fill(lang, &[("word", code)]);
        let similar =
            find_similar_words(&code.to_uppercase(), diagnostics::all().map(|entry| entry.code));
        if !similar.is_empty() {
            let hint = CliMessage::DidYouMean.fill(lang, &[("names", similar.join(", "))]);
            text.push_str(&format!("\n  {hint}"));
        }
        return report_usage_error(&text, screen);
    };
    for line in diagnostics::page(entry, lang).lines() {
        screen.write_wrapped("", line, CliTextStyle::Plain, 0);
    }
    CliExit::Success
}

struct ObjectQuery {
    /// The object to explain. A prefix of its name is also accepted.
    object: ObjectRef,
    /// The original argument.
    arg: String,
    /// The time. `None` means the end of the run.
    at: Option<SimTime>,
}

fn parse_query(args: &ExplainArgs, lang: Lang) -> Result<ObjectQuery, String> {
    let Some(arg) = args.object.clone() else {
        let missing = CliMessage::Missing.fill(lang, &[("word", "pod/…")]);
        return Err(format!("{missing}. {}", MinorCommandText::ExplainHint.text(lang)));
    };
    // Permission, audit and network queries do not refer to an object.
    let needs_no_object = PermissionQuery::parse(&arg).is_some()
        || AuditLogQuery::parse(&arg).is_some()
        || NetworkQuery::parse(&arg).is_some();
    let arg = if needs_no_object { "pod".to_owned() } else { arg };
    // An etcd key is not an object reference; it is looked up directly.
    let name = if arg.starts_with('/') { "*" } else { arg.trim_end_matches(['*', '…', '.']) };
    let name = if name.contains('/') { name.to_owned() } else { format!("pod/{name}") };
    let object =
        name.parse().map_err(|_| CliMessage::BadObject.fill(lang, &[("word", arg.as_str())]))?;
    let at = match &args.at {
        None => None,
        Some(text) => {
            let span: Result<Duration, _> = text.parse();
            let span = span.map_err(|_| CliMessage::BadMoment.fill(lang, &[("word", text)]))?;
            Some(SimTime::ZERO + span.0)
        }
    };
    Ok(ObjectQuery { object, arg, at })
}

fn explain_object(
    run: &Run,
    query: &ObjectQuery,
    as_json: bool,
    screen: &mut CliScreen,
) -> CliExit {
    let lang = screen.lang;
    let Some(observation) = run.seen() else { return CliExit::Success };
    let keys = find_matching_objects(&query.object, observation);
    let Some(key) = keys.first().cloned() else {
        let args =
            [("at", number_format::format_timestamp(lang, run.now())), ("word", query.arg.clone())];
        let mut text = CliMessage::UnknownObject.fill(lang, &args);
        let similar = similar_objects(&query.object, observation);
        if !similar.is_empty() {
            let hint = CliMessage::DidYouMean.fill(lang, &[("names", similar.join(", "))]);
            text.push_str(&format!("\n  {hint}"));
        }
        return report_usage_error(&text, screen);
    };
    let kind = query.object.kind;
    let mut reasons = explain_with_blocker(observation, (kind, &key), run.now());
    // While etcd is full no object can change, so list that cause first.
    if let Some(fact) = observation
        .active_nospace_alarm_fact()
        .filter(|fact| reasons.iter().all(|reason| reason.fact != *fact))
    {
        reasons.insert(0, CausalChainEntry { fact, depth: 0 });
    }
    if as_json {
        let causes = extend_with_scaling_causes(run, &reasons, Lang::En);
        screen.write_line(&to_json((kind, &key), run.now(), observation, &causes).to_string());
        return CliExit::Success;
    }
    if keys.len() > 1 {
        let others: Vec<String> =
            keys.iter().skip(1).take(5).map(|key| key.name.to_string()).collect();
        screen.print_info(&ExplainText::Others.fill(lang, &[("names", others.join(", "))]));
    }
    print_explanation(
        run.now(),
        (kind, &key),
        (observation, &extend_with_scaling_causes(run, &reasons, lang)),
        screen,
    );
    CliExit::Success
}

/// Finds the object with this name, even if it was deleted, or else all objects with this name prefix.
fn find_matching_objects(target: &ObjectRef, observation: &Observation) -> Vec<ObjectKey> {
    let exact = ObjectKey::new(target.namespace.as_str(), target.name.as_str());
    let exists = observation.model.get(target.kind, &exact).is_some()
        || observation.facts.newest(target.kind, &exact).is_some();
    if exists {
        return vec![exact];
    }
    let is_match = |key: &ObjectKey| {
        key.name.starts_with(target.name.as_str())
            && (key.namespace == target.namespace || !target.kind.is_namespaced())
    };
    let mut keys: Vec<(bool, ObjectKey)> = Vec::new();
    for object in observation.model.all(target.kind) {
        let healthy = crate::api::Pod::of(object).is_some_and(|pod| pod.is_ready());
        if is_match(&object.key()) {
            keys.push((healthy, object.key()));
        }
    }
    // Unhealthy pods sort first, since they most likely need explaining.
    keys.stable_sort();
    keys.into_iter().map(|(_, key)| key).collect()
}

fn similar_objects(target: &ObjectRef, observation: &Observation) -> Vec<String> {
    let keys: Vec<ObjectKey> =
        observation.model.all(target.kind).map(|object| object.key()).collect();
    // If another namespace has an object with the same name, that object is the best suggestion.
    let mut similar: Vec<&ObjectKey> = keys.iter().filter(|key| key.name == target.name).collect();
    if similar.is_empty() {
        let names = find_similar_words(&target.name, keys.iter().map(|key| key.name.as_str()));
        let find_key = |name: &String| keys.iter().find(|key| key.name == *name);
        similar = names.iter().filter_map(find_key).collect();
    }
    if similar.is_empty() {
        similar = keys.iter().take(5).collect();
    }
    let format_ref = |key: &ObjectKey| {
        let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
        ObjectRef { kind: target.kind, namespace, name }.to_string()
    };
    similar.into_iter().map(format_ref).collect()
}

fn print_explanation(
    at: SimTime,
    (kind, key): (Kind, &ObjectKey),
    (observation, causes): (&Observation, &[CausalLink]),
    screen: &mut CliScreen,
) {
    let lang = screen.lang;
    let args = [
        ("object", object_state::name(kind, key)),
        ("at", number_format::format_timestamp(lang, at)),
    ];
    let title = ExplainText::State.fill(lang, &args);
    screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
    match observation.model.get(kind, key) {
        None => screen.write_line(&format!("  {}", ExplainText::Gone.text(lang))),
        Some(object) => {
            for (label, text) in object_state::rows(object, &observation.model, lang) {
                screen.write_wrapped(
                    &format!("  {label:LABEL_WIDTH$} "),
                    &text,
                    CliTextStyle::Plain,
                    LABEL_WIDTH + 3,
                );
            }
        }
    }
    screen.write_line("");
    screen.write_line(&screen.styled(ExplainText::Why.text(lang), CliTextStyle::Bold));
    if causes.is_empty() {
        screen.write_line(&format!("  {}", ExplainText::NoCause.text(lang)));
    }
    let mut depth = None;
    for cause in informative_causes(causes, observation) {
        let Some((time, text)) = describe_cause(cause, observation, lang) else { continue };
        let reason = cause.reason;
        let connector = match depth {
            None => "",
            Some(before) if before == reason.depth => ExplainText::Beside.text(lang),
            Some(_) => ExplainText::Because.text(lang),
        };
        depth = Some(reason.depth);
        let stamp = screen.styled(&number_format::log_prefix(lang, time), CliTextStyle::Dim);
        let head = format!("  {stamp} {connector:<8} ");
        let indent = 2 + number_format::log_prefix(lang, time).chars().count() + 10;
        screen.write_wrapped(&head, &text, CliTextStyle::Plain, indent);
    }
}

fn describe_cause(
    cause: &CausalLink,
    observation: &Observation,
    lang: Lang,
) -> Option<(SimTime, String)> {
    cause
        .description
        .clone()
        .or_else(|| run_summary::describe_cause(cause.reason.fact, observation, lang))
}

/// Drops generic changes and leader elections from the causal chain.
fn informative_causes<'a>(
    causes: &'a [CausalLink],
    observation: &Observation,
) -> Vec<&'a CausalLink> {
    let mut seen_objects = Vec::new();
    let is_informative = |cause: &&CausalLink| {
        if cause.description.is_some() {
            return true;
        }
        let Some(fact) = observation.facts.get(cause.reason.fact) else { return false };
        let Some(event) = describe_fact(fact, &observation.directory).into_iter().next() else {
            return false;
        };
        if event.what == "object.columns" {
            // If an object changed several times, show only its most recent change.
            let is_first = !seen_objects.contains(&event.object);
            seen_objects.push(event.object);
            return is_first;
        }
        !matches!(event.what, "object.changed" | "lease.leader")
    };
    let informative: Vec<&CausalLink> = causes.iter().filter(is_informative).collect();
    if informative.is_empty() { causes.iter().collect() } else { informative }
}

fn to_json(
    (kind, key): (Kind, &ObjectKey),
    at: SimTime,
    observation: &Observation,
    causes: &[CausalLink],
) -> Value {
    let chain: Vec<Value> = causes
        .iter()
        .filter_map(|cause| {
            let (time, text) = describe_cause(cause, observation, Lang::En)?;
            let reason = cause.reason;
            Some(json!({"fact": reason.fact.0, "depth": reason.depth, "at_ns": time.as_nanos(), "text": text}))
        })
        .collect();
    let object = observation.model.get(kind, key);
    let state: Vec<Value> = object
        .map(|object| object_state::rows(object, &observation.model, Lang::En))
        .unwrap_or_default()
        .into_iter()
        .map(|(label, text)| json!([label, text]))
        .collect();
    json!({
        "schema": "prova.explain/1", "object": object_state::name(kind, key), "at_ns": at.as_nanos(),
        "exists": object.is_some(), "state": state, "because": chain,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn diagnostic_codes_are_distinguished_from_file_names() {
        assert!(is_diagnostic_code("P0201") && is_diagnostic_code("p4"));
        assert!(
            !is_diagnostic_code("P")
                && !is_diagnostic_code("pod.ron")
                && !is_diagnostic_code("scenarios/a.ron")
        );
    }
}
