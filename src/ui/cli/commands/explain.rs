//! `prova explain`: shows the diagnosis and the causal chain of an object, a component, a client or the cluster
//! at a given time. Also shows the value of an etcd key, permissions, the audit log, or the path of a request.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::kernel::SimTime;
use crate::narration::explanation::{self, ProblemRecorder, Subject, SubjectName};
use crate::runner::Run;
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::scalar_types::Duration;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::diagnosis::ExplanationText;
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::verdict::ExplainText;
use crate::ui_texts::{Key as _, Lang, diagnostics};

use super::SubcommandSpec;
use crate::cli::clap_command_tree::{flag, option, positional_arg, subcommand};
use crate::cli::commands::explain_answer::{Answer, AnswerOptions};
use crate::cli::commands::explain_arguments::{
    find_stray_word, is_manifest_folder, may_be_input, take_object, with_namespace,
};
use crate::cli::commands::explain_audit_log::AuditLogQuery;
use crate::cli::commands::explain_etcd_keys;
use crate::cli::commands::explain_json::{with_explanation, with_past};
use crate::cli::commands::explain_network::NetworkQuery;
use crate::cli::commands::explain_replays::{print_remedies, with_replays};
use crate::cli::commands::explain_who_can::PermissionQuery;
use crate::cli::exit_codes::CliExit;
use crate::cli::input_sources::built_in_path;
use crate::cli::output::console::{CliScreen, CliTextStyle};
use crate::cli::output::progress::ProgressIndicator;
use crate::cli::prepared_run::PreparedPlan;
use crate::cli::reports::print_verdict::print_undiagnosed_verdict;
use crate::cli::run_playback_loop::advance_run;
use crate::cli::run_setup::{load_inputs, start_run};
use crate::cli::{number_format, object_state, shared_options};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "explain", alias: "acikla", define, run };

#[derive(Clone)]
struct ExplainArgs {
    /// The inputs, or a diagnostic code.
    files: Vec<String>,
    /// The inputs that were given with `-k`.
    kustomized: Vec<String>,
    object: Option<String>,
    /// The value of `-n`, which also selects the object.
    namespace: Option<String>,
    /// The value of the `--at` option, as an unparsed string.
    at: Option<String>,
    overrides: Overrides,
    json: bool,
}

impl ExplainArgs {
    /// The language of the explanation. JSON is always in English.
    fn lang(&self, screen: &CliScreen) -> Lang {
        if self.json { Lang::En } else { screen.lang }
    }

    /// The object or query, with the namespace of `-n`.
    fn scoped_object(&self) -> Option<String> {
        Some(with_namespace(self.object.as_deref()?, self.namespace.as_deref()))
    }

    /// The only input, if nothing else was given.
    fn single_word(&self) -> Option<&str> {
        let [word] = &self.files[..] else { return None };
        (self.object.is_none() && self.kustomized.is_empty()).then_some(word)
    }
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    subcommand(lang, names, HelpText::Explain, "DOSYA… --at 2m [NESNE] | P0201")
        .arg(
            positional_arg(lang, "what", "DOSYA", HelpText::ExplainWhat)
                .required_unless_present("kustomize"),
        )
        .arg(positional_arg(lang, "object", "NESNE", HelpText::ExplainObject).num_args(1..))
        .arg(option(lang, ("at", "an"), "2m30s", HelpText::At))
        .args(shared_options::input_args(lang))
        .arg(flag(lang, "json", None, HelpText::Json))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let mut files = shared_options::string_values(matches, "what");
    files.extend(shared_options::string_values(matches, "object"));
    let kustomized = shared_options::input_paths(matches);
    let object = take_object(&mut files, !kustomized.is_empty());
    if let Some(word) = find_stray_word(&files) {
        let text = CliMessage::UnknownArgument.fill(screen.lang, &[("word", word)]);
        let hint = MinorCommandText::OneObject.text(screen.lang);
        return report_usage_error(&format!("{text}\n  {hint}"), screen);
    }
    let args = ExplainArgs {
        files,
        kustomized,
        object,
        namespace: shared_options::string_value(matches, "namespace"),
        at: shared_options::string_value(matches, "at"),
        overrides: shared_options::parse_overrides(matches),
        json: matches.get_flag("json"),
    };
    explain(&args, screen)
}

/// Explains a diagnostic code or an object.
fn explain(args: &ExplainArgs, screen: &mut CliScreen) -> CliExit {
    if let Some(code) = args.single_word().filter(|word| is_diagnostic_code(word)) {
        return print_diagnostic_page(code, screen);
    }
    let object = args.scoped_object();
    let who_can = object.as_deref().and_then(PermissionQuery::parse);
    let audit = args.object.as_deref().and_then(AuditLogQuery::parse);
    let prefix = args.object.clone().filter(|arg| arg.starts_with('/'));
    let network = object.as_deref().and_then(NetworkQuery::parse);
    let asked_at = match args.at.as_ref().map(|text| parse_time(text, screen.lang)).transpose() {
        Ok(at) => at,
        Err(text) => return report_usage_error(&text, screen),
    };
    let inputs = [&args.files[..], &args.kustomized].concat();
    let is_unknown =
        |word: &str| !std::path::Path::new(word).exists() && built_in_path(word).is_none();
    let prepared = match load_inputs(&inputs, &args.overrides, args.json, screen) {
        Ok(prepared) => prepared,
        // If the only argument names no file or scenario, the user probably meant `kubectl explain`.
        Err(CliExit::Io) if args.single_word().is_some_and(is_unknown) => {
            screen.error(MinorCommandText::ExplainHint.text(screen.lang));
            return CliExit::Usage;
        }
        Err(exit) => return exit,
    };
    let at = asked_at.unwrap_or(prepared.plan.until);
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
    let is_query = who_can.is_some() || audit.is_some() || network.is_some() || prefix.is_some();
    let mut recorder = (!is_query && !screen.hides_answers)
        .then(|| ProblemRecorder::new(object.as_deref().map(SubjectName), args.lang(screen)));
    let progress = ProgressIndicator::start(CliMessage::Running, screen);
    match &mut recorder {
        Some(recorder) => recorder.play(&mut run, at, &|now| progress.show_time(now, at)),
        None => advance_run(&mut run, Some(at), &mut [], &progress),
    }
    drop(progress);
    if let Some(who_can) = who_can {
        return who_can.print(&run, args.json, screen);
    }
    if let Some(network) = network {
        return network.print(&run, args.json, screen);
    }
    if let Some(audit) = audit {
        return audit.print_matching_entries(&run, args.json, screen);
    }
    match prefix {
        Some(prefix) => explain_etcd_keys::print_key_or_prefix(&run, &prefix, args.json, screen),
        None => explain_subject(&prepared, &run, recorder, args, screen),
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

fn parse_time(text: &str, lang: Lang) -> Result<SimTime, String> {
    let span: Result<Duration, _> = text.parse();
    let span = span.map_err(|_| CliMessage::BadMoment.fill(lang, &[("word", text)]))?;
    Ok(SimTime::ZERO + span.0)
}

fn explain_subject(
    prepared: &PreparedPlan,
    run: &Run,
    recorder: Option<ProblemRecorder<'_>>,
    args: &ExplainArgs,
    screen: &mut CliScreen,
) -> CliExit {
    let lang = args.lang(screen);
    let Some(observation) = run.seen() else { return CliExit::Success };
    let object = args.scoped_object();
    let name = object.as_deref().map(SubjectName);
    let subjects = name.map_or(vec![Subject::Cluster], |name| name.find(run));
    let Some(subject) = subjects.first() else {
        return retry_or_refuse_unknown_object(prepared, run, args, screen);
    };
    if let Some(word) = args.object.as_deref().filter(|word| is_manifest_folder(word)) {
        screen.print_info(&MinorCommandText::ObjectOrFolder.fill(screen.lang, &[("name", word)]));
    }
    let name_of = |subject: &Subject| subject_name(subject, args, lang);
    let past = recorder
        .map(|recorder| recorder.finish(run, subject, args.at.is_none()))
        .unwrap_or_default();
    let (exists, state) = if let Subject::Object(kind, key) = subject {
        let object = observation.model.get(*kind, key);
        let rows = object.map(|object| object_state::rows(object, &observation.model, lang));
        (object.is_some(), rows.unwrap_or_default())
    } else {
        (true, Vec::new())
    };
    let explain = if screen.hides_answers {
        explanation::explain_without_answers
    } else {
        explanation::explain
    };
    let options = AnswerOptions {
        has_time: args.at.is_some(),
        lists_all: args.json || screen.options.verbose,
    };
    let mut answer = Answer::new(subject, explain(run, subject, lang), past, options);
    if !screen.hides_answers {
        let _progress = ProgressIndicator::start(MinorCommandText::Replaying, screen);
        answer.investigate(run);
    }
    if args.json {
        let state: Value = state.into_iter().map(|(label, text)| json!([label, text])).collect();
        let document = json!({
            "schema": "prova.explain/1", "object": name_of(subject), "at_ns": run.now().as_nanos(),
            "exists": exists, "state": state, "diagnosis_hidden": screen.hides_answers,
        });
        let document = with_replays(document, answer.replayed.as_ref(), run);
        let document = with_past(with_explanation(document, &answer.explanation), &answer, run);
        screen.write_line(&document.to_string());
        return CliExit::Success;
    }
    if subjects.len() > 1 {
        let others: Vec<String> = subjects.iter().skip(1).take(5).map(name_of).collect();
        screen.print_info(&ExplainText::Others.fill(lang, &[("names", others.join(", "))]));
    }
    answer.is_changed =
        run.is_over() && !screen.hides_answers && print_undiagnosed_verdict(prepared, run, screen);
    let title = ExplainText::State.fill(
        lang,
        &[("object", name_of(subject)), ("at", number_format::format_timestamp(lang, run.now()))],
    );
    screen.write_line(&screen.styled(&title, CliTextStyle::Bold));
    if !exists && answer.explanation.diagnosis.is_empty() {
        screen.write_line(&format!("  {}", ExplainText::Gone.text(lang)));
    }
    answer.print(run, &state, screen);
    print_remedies(answer.replayed.as_ref(), prepared, screen);
    CliExit::Success
}

/// If the last word names no object but may be an input, explains the cluster with that input.
fn retry_or_refuse_unknown_object(
    prepared: &PreparedPlan,
    run: &Run,
    args: &ExplainArgs,
    screen: &mut CliScreen,
) -> CliExit {
    let word = args.object.as_deref().unwrap_or_default();
    // A pipe cannot be read again.
    let is_piped = prepared.names.iter().any(|name| prepared.sources.is_piped(name));
    if may_be_input(word) && !is_piped {
        let files = args.files.iter().chain(&args.object).cloned().collect();
        return explain(&ExplainArgs { files, object: None, ..args.clone() }, screen);
    }
    let object = args.scoped_object().unwrap_or_default();
    report_usage_error(&describe_unknown_object(run, SubjectName(&object), screen.lang), screen)
}

fn subject_name(subject: &Subject, args: &ExplainArgs, lang: Lang) -> String {
    match subject {
        Subject::Object(kind, key) => object_state::name(*kind, key),
        Subject::Cluster if !args.json => ExplanationText::Cluster.text(lang).to_owned(),
        Subject::Cluster
        | Subject::Group(_)
        | Subject::ApiServers
        | Subject::Process(_)
        | Subject::Client(_)
        | Subject::Fact(_) => args.object.clone().unwrap_or_else(|| "cluster".to_owned()),
    }
}

fn describe_unknown_object(run: &Run, name: SubjectName<'_>, lang: Lang) -> String {
    if name.0.contains('/') && name.object(run).is_none() {
        return CliMessage::BadObject.fill(lang, &[("word", name.0)]);
    }
    let args =
        [("at", number_format::format_timestamp(lang, run.now())), ("word", name.0.to_owned())];
    let (text, similar) = (CliMessage::UnknownObject.fill(lang, &args), name.similar(run));
    if similar.is_empty() {
        return text;
    }
    format!("{text}\n  {}", CliMessage::DidYouMean.fill(lang, &[("names", similar.join(", "))]))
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
