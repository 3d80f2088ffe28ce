//! `prova explain`: shows the diagnosis and the causal chain of an object, a component, a client or the cluster
//! at a given time. Also shows the value of an etcd key, permissions, the audit log, or the path of a request.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::api::{Object, ObjectKey};
use crate::kernel::{SimTime, StableSort as _};
use crate::narration::explanation::{self, Explanation, Subject, diagnose_object};
use crate::observe::Observation;
use crate::runner::Run;
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::diagnosis::ExplanationText;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::verdict::ExplainText;
use crate::ui_texts::{Key as _, Lang, diagnostics};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand};
use crate::cli::commands::explain_audit_log::AuditLogQuery;
use crate::cli::commands::explain_etcd_keys;
use crate::cli::commands::explain_json::with_explanation;
use crate::cli::commands::explain_network::NetworkQuery;
use crate::cli::commands::explain_replays::{print_replays, replay, with_replays};
use crate::cli::commands::explain_who_can::PermissionQuery;
use crate::cli::exit_codes::CliExit;
use crate::cli::explanation_text::{print_chain, print_findings};
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::output::progress::ProgressIndicator;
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
    subcommand(lang, names, HelpText::Explain, "DOSYA --at 2m [NESNE] | P0201")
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
/// The maximum number of objects that are diagnosed to choose among those that match a prefix.
const MAX_RANKED_OBJECTS: usize = 500;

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
        // If the only argument is not a file, the user probably meant `kubectl explain`, so print a hint.
        Err(_) if args.object.is_none() && !std::path::Path::new(&args.subject).exists() => {
            screen.error(MinorCommandText::ExplainHint.text(screen.lang));
            return CliExit::Usage;
        }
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
        None => explain_subject(&run, &query, args, screen),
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
    object: Option<ObjectRef>,
    /// The original argument.
    arg: String,
    /// The time. `None` means the end of the run.
    at: Option<SimTime>,
}

fn parse_query(args: &ExplainArgs, lang: Lang) -> Result<ObjectQuery, String> {
    let arg = args.object.clone().unwrap_or_else(|| "cluster".to_owned());
    // Permission, audit and network queries do not refer to an object.
    let needs_no_object = PermissionQuery::parse(&arg).is_some()
        || AuditLogQuery::parse(&arg).is_some()
        || NetworkQuery::parse(&arg).is_some();
    let arg = if needs_no_object { "pod".to_owned() } else { arg };
    // An etcd key is not an object reference; it is looked up directly.
    let name = if arg.starts_with('/') { "*" } else { arg.trim_end_matches(['*', '…', '.']) };
    let name = if name.contains('/') { name.to_owned() } else { format!("pod/{name}") };
    // Ignore a parse error for an argument without a `/`, because it may be the name of a client, not a pod.
    let object = name.parse().ok();
    if object.is_none() && arg.contains('/') {
        return Err(CliMessage::BadObject.fill(lang, &[("word", arg.as_str())]));
    }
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

/// Returns the subjects that match an argument, most likely first. An argument without a kind is matched
/// against pod names and their prefixes first, then against components, clients and objects of other kinds.
fn find_subjects(run: &Run, query: &ObjectQuery, observation: &Observation) -> Vec<Subject> {
    let objects = |target: &ObjectRef| {
        let keys = find_matching_objects(run, target, observation).into_iter();
        keys.map(|key| Subject::Object(target.kind, key)).collect::<Vec<_>>()
    };
    let mut matches = query.object.as_ref().map(objects).unwrap_or_default();
    if let Some(target) = query.object.as_ref().filter(|_| matches.is_empty()) {
        // Include an object that does not exist if the API server rejected its creation.
        let subject = Subject::Object(
            target.kind,
            ObjectKey::new(target.namespace.as_str(), target.name.as_str()),
        );
        let diagnosis = explanation::explain(run, &subject, Lang::En).diagnosis;
        matches
            .extend(diagnosis.iter().any(|finding| !finding.reasons.is_empty()).then_some(subject));
    }
    if !matches.is_empty() || query.arg.contains('/') {
        return matches;
    }
    let mut others =
        observation.model.everything().filter(|object| object.meta().name == query.arg);
    let other = || others.next().map(|object| Subject::Object(object.kind(), object.key()));
    Subject::named(run, &query.arg).or_else(other).into_iter().collect()
}

fn explain_subject(
    run: &Run,
    query: &ObjectQuery,
    args: &ExplainArgs,
    screen: &mut CliScreen,
) -> CliExit {
    let lang = if args.json { Lang::En } else { screen.lang };
    let Some(observation) = run.seen() else { return CliExit::Success };
    let subjects = if args.object.is_some() {
        find_subjects(run, query, observation)
    } else {
        vec![Subject::Cluster]
    };
    let Some(subject) = subjects.first() else {
        return report_usage_error(
            &describe_unknown_object(run, query, observation, screen.lang),
            screen,
        );
    };
    let name_of = |subject: &Subject| match subject {
        Subject::Object(kind, key) => object_state::name(*kind, key),
        Subject::Cluster if !args.json => ExplanationText::Cluster.text(lang).to_owned(),
        Subject::Cluster
        | Subject::Group(_)
        | Subject::ApiServers
        | Subject::Process(_)
        | Subject::Client(_)
        | Subject::Fact(_) => query.arg.clone(),
    };
    let object = if let Subject::Object(kind, key) = subject {
        Some(observation.model.get(*kind, key))
    } else {
        None
    };
    let state = object
        .flatten()
        .map(|object| object_state::rows(object, &observation.model, lang))
        .unwrap_or_default();
    let exists = object.is_none_or(|object| object.is_some());
    let explain = if screen.hides_answers {
        explanation::explain_without_answers
    } else {
        explanation::explain
    };
    let mut explanation = explain(run, subject, lang);
    let replayed = replay(run, subject, &mut [&mut explanation], lang, screen);
    if args.json {
        let state: Value = state.into_iter().map(|(label, text)| json!([label, text])).collect();
        let document = json!({
            "schema": "prova.explain/1", "object": name_of(subject), "at_ns": run.now().as_nanos(),
            "exists": exists, "state": state, "diagnosis_hidden": screen.hides_answers,
        });
        let document = with_replays(document, replayed.as_ref(), run);
        screen.write_line(&with_explanation(document, &explanation).to_string());
        return CliExit::Success;
    }
    if subjects.len() > 1 {
        let others: Vec<String> = subjects.iter().skip(1).take(5).map(name_of).collect();
        screen.print_info(&ExplainText::Others.fill(lang, &[("names", others.join(", "))]));
    }
    let title = ExplainText::State.fill(
        lang,
        &[("object", name_of(subject)), ("at", number_format::format_timestamp(lang, run.now()))],
    );
    screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
    if !exists && explanation.diagnosis.is_empty() {
        screen.write_line(&format!("  {}", ExplainText::Gone.text(lang)));
    }
    print_explanation(&explanation, (subject, &state), screen);
    print_replays(replayed.as_ref(), run, screen);
    CliExit::Success
}

/// Prints the explanation, starting with the answer. The long state rows repeat the diagnosis, so they are
/// shown only with `-v`.
fn print_explanation(
    explanation: &Explanation,
    (subject, state): (&Subject, &[(&str, String)]),
    screen: &mut CliScreen,
) {
    let (lang, is_well) = (screen.lang, explanation.diagnosis.is_empty());
    if screen.hides_answers {
        screen.write_line(&format!("  {}", ExplanationText::Unsolved.text(lang)));
    } else if is_well
        && (*subject == Subject::Cluster
            || explanation.remarks.is_empty() && explanation.chain.is_empty() && state.is_empty())
    {
        screen.write_line(&format!("  {}", ExplanationText::AllWell.text(lang)));
    }
    print_findings(explanation, screen);
    let is_brief = |label: &str| {
        ![ExplainText::Conditions, ExplainText::Containers, ExplainText::DeletionMark]
            .iter()
            .any(|row| row.text(lang) == label)
    };
    let rows = state
        .iter()
        .filter(|(label, _)| is_brief(label) || screen.options.verbose || screen.hides_answers)
        .collect::<Vec<_>>();
    for (label, text) in rows {
        screen.write_wrapped(
            &format!("  {label:LABEL_WIDTH$} "),
            text,
            CliTextStyle::Plain,
            LABEL_WIDTH + 3,
        );
    }
    print_chain(explanation, screen);
}

fn describe_unknown_object(
    run: &Run,
    query: &ObjectQuery,
    observation: &Observation,
    lang: Lang,
) -> String {
    let args =
        [("at", number_format::format_timestamp(lang, run.now())), ("word", query.arg.clone())];
    let text = CliMessage::UnknownObject.fill(lang, &args);
    let similar = query
        .object
        .as_ref()
        .map(|target| similar_objects(target, observation))
        .unwrap_or_default();
    if similar.is_empty() {
        return text;
    }
    format!("{text}\n  {}", CliMessage::DidYouMean.fill(lang, &[("names", similar.join(", "))]))
}

/// Finds the object with this name, even if it was deleted, or else all objects with this name prefix.
fn find_matching_objects(
    run: &Run,
    target: &ObjectRef,
    observation: &Observation,
) -> Vec<ObjectKey> {
    let exact = ObjectKey::new(target.namespace.as_str(), target.name.as_str());
    if observation.model.get(target.kind, &exact).is_some()
        || observation.facts.newest(target.kind, &exact).is_some()
    {
        return vec![exact];
    }
    let is_match = |key: &ObjectKey| {
        key.name.starts_with(target.name.as_str())
            && (key.namespace == target.namespace || !target.kind.is_namespaced())
    };
    let objects = observation.model.all(target.kind).filter(|object| is_match(&object.key()));
    // List objects with problems first and restarted objects next, since the user most likely wants those
    // explained.
    let urgency = |(index, object): (usize, &Object)| {
        let level = (index < MAX_RANKED_OBJECTS)
            .then(|| diagnose_object(run, (target.kind, &object.key()), Lang::En))
            .flatten();
        let pod = object.as_kind::<crate::api::Pod>();
        let restarts = pod.map(|pod| {
            pod.status.container_statuses.iter().map(|status| status.restart_count).max()
        });
        let is_unready = pod.is_some_and(|pod| !pod.is_ready());
        (
            std::cmp::Reverse((level.map(|finding| finding.level), is_unready, restarts)),
            object.key(),
        )
    };
    let mut keys: Vec<_> = objects.enumerate().map(urgency).collect();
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
