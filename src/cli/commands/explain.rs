//! `prova explain`: shows an object's state at a given time and its causal chain, the value of an
//! etcd key, permissions, the audit log, or the path of a request.

use clap::ArgMatches;
use serde_json::{Value, json};

use crate::api::Kind;
use crate::api::ObjectKey;
use crate::api::Resource as _;
use crate::dashboard::autoscaling::{Cause, behind_scaling};
use crate::kernel::SimTime;
use crate::lab::Run;
use crate::observe::{Observation, Reason, explain_held, tell};
use crate::scenario::Overrides;
use crate::scenario::did_you_mean::nearest;
use crate::scenario::scalar_types::{Duration, ObjectRef};
use crate::texts::Key as _;
use crate::texts::Lang;
use crate::texts::cli::{Help, Talk};
use crate::texts::diagnostics;
use crate::texts::minor_commands::Commands;
use crate::texts::verdict::Explains;

use super::Verb;
use crate::cli::clap_command_tree::{flag, option, positional, sub};
use crate::cli::commands::explain_audit_log::Audit;
use crate::cli::commands::explain_etcd_keys;
use crate::cli::commands::explain_network::Network;
use crate::cli::commands::explain_who_can::WhoCan;
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::{Paint, Screen};
use crate::cli::output::progress::Progress;
use crate::cli::reports::run_summary;
use crate::cli::run_playback_loop::play;
use crate::cli::run_setup::{begin, load_given};
use crate::cli::shared_options;
use crate::cli::{number_format, object_state};

pub(super) const VERB: Verb = Verb { name: "explain", alias: "acikla", define, run };

/// The arguments of `explain`.
struct ExplainArgs {
    /// A file or a diagnostic code.
    what: String,
    object: Option<String>,
    /// The time, as written.
    at: Option<String>,
    overrides: Overrides,
    json: bool,
}

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    sub(lang, names, Help::Explain, "DOSYA --at 2m NESNE | P0201")
        .arg(positional(lang, "what", "DOSYA", Help::ExplainWhat).required(true))
        .arg(positional(lang, "object", "NESNE", Help::ExplainObject))
        .arg(option(lang, ("at", "an"), "2m30s", Help::At))
        .args(shared_options::override_args(lang))
        .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let args = ExplainArgs {
        what: shared_options::text(matches, "what").unwrap_or_default(),
        object: shared_options::text(matches, "object"),
        at: shared_options::text(matches, "at"),
        overrides: shared_options::overrides(matches),
        json: matches.get_flag("json"),
    };
    explain(&args, screen)
}

/// Columns of the labels.
const LABEL: usize = 14;

/// Explains a code or an object.
fn explain(wishes: &ExplainArgs, screen: &mut Screen) -> Exit {
    if is_code(&wishes.what) && wishes.object.is_none() {
        return page(&wishes.what, screen);
    }
    let who_can = wishes.object.as_deref().and_then(WhoCan::read);
    let audit = wishes.object.as_deref().and_then(Audit::read);
    let prefix = wishes.object.clone().filter(|word| word.starts_with('/'));
    let question = match question(wishes, screen.lang) {
        Ok(question) => question,
        Err(text) => return refuse(&text, screen),
    };
    let staged = match load_given(
        std::slice::from_ref(&wishes.what),
        &wishes.overrides,
        wishes.json,
        screen,
    ) {
        Ok(staged) => staged,
        Err(exit) => return exit,
    };
    let at = question.at.unwrap_or(staged.plan.until);
    if at > staged.plan.until {
        let (lang, end) = (screen.lang, staged.plan.until);
        let args =
            [("end", number_format::moment(lang, end)), ("at", number_format::moment(lang, at))];
        return refuse(&Talk::AfterEnd.fill(lang, &args), screen);
    }
    let mut run = match begin(&staged, screen) {
        Ok(run) => run,
        Err(exit) => return exit,
    };
    play(&mut run, Some(at), &mut [], &Progress::begin(Talk::Playing, screen));
    if let Some(who_can) = who_can {
        return who_can.answer(&run, wishes.json, screen);
    }
    if let Some(network) = wishes.object.as_deref().and_then(Network::read) {
        return network.answer(&run, wishes.json, screen);
    }
    if let Some(audit) = audit {
        return audit.answer(&run, wishes.json, screen);
    }
    match prefix {
        Some(prefix) => explain_etcd_keys::show(&run, &prefix, wishes.json, screen),
        None => answer(&run, &question, wishes.json, screen),
    }
}

fn refuse(text: &str, screen: &mut Screen) -> Exit {
    screen.complain(&format!("{}: {text}", Talk::Error.text(screen.lang)));
    Exit::Usage
}

fn is_code(word: &str) -> bool {
    let digits = word.strip_prefix(['P', 'p']);
    digits.is_some_and(|digits| {
        !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
    })
}

fn page(code: &str, screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let Some(entry) = diagnostics::find(code) else {
        let mut text = Talk::UnknownCode.fill(lang, &[("word", code)]);
        let near = nearest(&code.to_uppercase(), diagnostics::all().map(|entry| entry.code));
        if !near.is_empty() {
            let hint = Talk::DidYouMean.fill(lang, &[("names", near.join(", "))]);
            text.push_str(&format!("\n  {hint}"));
        }
        return refuse(&text, screen);
    };
    for line in diagnostics::page(entry, lang).lines() {
        screen.wrapped("", line, Paint::Plain, 0);
    }
    Exit::Fine
}

/// What is asked.
struct Question {
    /// The object, perhaps only the beginning of its name.
    object: ObjectRef,
    /// As it was written.
    word: String,
    /// The moment; none means the end.
    at: Option<SimTime>,
}

fn question(wishes: &ExplainArgs, lang: Lang) -> Result<Question, String> {
    let Some(word) = wishes.object.clone() else {
        let missing = Talk::Missing.fill(lang, &[("word", "pod/…")]);
        return Err(format!("{missing}. {}", Commands::ExplainHint.text(lang)));
    };
    // Who may do something, who did it, and which way a request takes, is asked of no object.
    let of_nobody = WhoCan::read(&word).is_some()
        || Audit::read(&word).is_some()
        || Network::read(&word).is_some();
    let word = if of_nobody { "pod".to_owned() } else { word };
    // A key of etcd is no object: it is looked up as it is.
    let name = if word.starts_with('/') { "*" } else { word.trim_end_matches(['*', '…', '.']) };
    let name = if name.contains('/') { name.to_owned() } else { format!("pod/{name}") };
    let object =
        name.parse().map_err(|_| Talk::BadObject.fill(lang, &[("word", word.as_str())]))?;
    let at = match &wishes.at {
        None => None,
        Some(text) => {
            let span: Result<Duration, _> = text.parse();
            let span = span.map_err(|_| Talk::BadMoment.fill(lang, &[("word", text)]))?;
            Some(SimTime::ZERO + span.0)
        }
    };
    Ok(Question { object, word, at })
}

fn answer(run: &Run, question: &Question, as_json: bool, screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let Some(seen) = run.seen() else { return Exit::Fine };
    let found = candidates(&question.object, seen);
    let Some(key) = found.first().cloned() else {
        let args =
            [("at", number_format::moment(lang, run.now())), ("word", question.word.clone())];
        let mut text = Talk::UnknownObject.fill(lang, &args);
        let near = neighbours(&question.object, seen);
        if !near.is_empty() {
            let hint = Talk::DidYouMean.fill(lang, &[("names", near.join(", "))]);
            text.push_str(&format!("\n  {hint}"));
        }
        return refuse(&text, screen);
    };
    let kind = question.object.kind;
    let mut reasons = explain_held(seen, (kind, &key), run.now());
    // While etcd is full, no object can change; that comes before its own history.
    if let Some(fact) = seen.etcd_alarm().filter(|fact| reasons.iter().all(|own| own.fact != *fact))
    {
        reasons.insert(0, Reason { fact, depth: 0 });
    }
    if as_json {
        let causes = behind_scaling(run, &reasons, Lang::En);
        screen.line(&to_json((kind, &key), run.now(), seen, &causes).to_string());
        return Exit::Fine;
    }
    if found.len() > 1 {
        let others: Vec<String> =
            found.iter().skip(1).take(5).map(|key| key.name.to_string()).collect();
        screen.talk(&Explains::Others.fill(lang, &[("names", others.join(", "))]));
    }
    told(run.now(), (kind, &key), (seen, &behind_scaling(run, &reasons, lang)), screen);
    Exit::Fine
}

/// The object of that name, or those whose name begins so; also one that is gone already.
fn candidates(of: &ObjectRef, seen: &Observation) -> Vec<ObjectKey> {
    let exact = ObjectKey::new(of.namespace.as_str(), of.name.as_str());
    let known =
        seen.model.get(of.kind, &exact).is_some() || seen.facts.newest(of.kind, &exact).is_some();
    if known {
        return vec![exact];
    }
    let fits = |key: &ObjectKey| {
        key.name.starts_with(of.name.as_str())
            && (key.namespace == of.namespace || !of.kind.is_namespaced())
    };
    let mut found: Vec<(bool, ObjectKey)> = Vec::new();
    for object in seen.model.all(of.kind) {
        let healthy = crate::api::Pod::of(object).is_some_and(|pod| pod.is_ready());
        if fits(&object.key()) {
            found.push((healthy, object.key()));
        }
    }
    // Who asks "why?" has trouble in mind.
    found.sort();
    found.into_iter().map(|(_, key)| key).collect()
}

fn neighbours(of: &ObjectRef, seen: &Observation) -> Vec<String> {
    let keys: Vec<ObjectKey> = seen.model.all(of.kind).map(|object| object.key()).collect();
    // The same name in another namespace is the nearest of all.
    let mut near: Vec<&ObjectKey> = keys.iter().filter(|key| key.name == of.name).collect();
    if near.is_empty() {
        let names = nearest(&of.name, keys.iter().map(|key| key.name.as_str()));
        let own = |name: &String| keys.iter().find(|key| key.name == *name);
        near = names.iter().filter_map(own).collect();
    }
    if near.is_empty() {
        near = keys.iter().take(5).collect();
    }
    let word = |key: &ObjectKey| {
        let (namespace, name) = (key.namespace.to_string(), key.name.to_string());
        ObjectRef { kind: of.kind, namespace, name }.to_string()
    };
    near.into_iter().map(word).collect()
}

fn told(
    at: SimTime,
    (kind, key): (Kind, &ObjectKey),
    (seen, causes): (&Observation, &[Cause]),
    screen: &mut Screen,
) {
    let lang = screen.lang;
    let args = [("object", object_state::name(kind, key)), ("at", number_format::moment(lang, at))];
    let title = Explains::State.fill(lang, &args);
    screen.line(&screen.painted(&title, Paint::Bold));
    match seen.model.get(kind, key) {
        None => screen.line(&format!("  {}", Explains::Gone.text(lang))),
        Some(object) => {
            for (label, text) in object_state::rows(object, &seen.model, lang) {
                screen.wrapped(&format!("  {label:LABEL$} "), &text, Paint::Plain, LABEL + 3);
            }
        }
    }
    screen.line("");
    screen.line(&screen.painted(Explains::Why.text(lang), Paint::Bold));
    if causes.is_empty() {
        screen.line(&format!("  {}", Explains::NoCause.text(lang)));
    }
    let mut depth = None;
    for cause in telling(causes, seen) {
        let Some((when, text)) = sentence(cause, seen, lang) else { continue };
        let reason = cause.reason;
        let word = match depth {
            None => "",
            Some(before) if before == reason.depth => Explains::Beside.text(lang),
            Some(_) => Explains::Because.text(lang),
        };
        depth = Some(reason.depth);
        let stamp = screen.painted(&number_format::stamp(lang, when), Paint::Dim);
        let head = format!("  {stamp} {word:<8} ");
        let hang = 2 + number_format::stamp(lang, when).chars().count() + 10;
        screen.wrapped(&head, &text, Paint::Plain, hang);
    }
}

fn sentence(cause: &Cause, seen: &Observation, lang: Lang) -> Option<(SimTime, String)> {
    cause.told.clone().or_else(|| run_summary::sentence(cause.reason.fact, seen, lang))
}

/// The links that say something: without "it changed", without the election of who looked first.
fn telling<'a>(causes: &'a [Cause], seen: &Observation) -> Vec<&'a Cause> {
    let mut shown = Vec::new();
    let says = |cause: &&Cause| {
        if cause.told.is_some() {
            return true;
        }
        let Some(fact) = seen.facts.get(cause.reason.fact) else { return false };
        let Some(told) = tell(fact, &seen.directory).into_iter().next() else { return false };
        if told.what == "object.columns" {
            // Of an object that changes step by step the last step is enough.
            let is_first = !shown.contains(&told.object);
            shown.push(told.object);
            return is_first;
        }
        !matches!(told.what, "object.changed" | "lease.leader")
    };
    let kept: Vec<&Cause> = causes.iter().filter(says).collect();
    if kept.is_empty() { causes.iter().collect() } else { kept }
}

fn to_json(
    (kind, key): (Kind, &ObjectKey),
    at: SimTime,
    seen: &Observation,
    causes: &[Cause],
) -> Value {
    let chain: Vec<Value> = causes
        .iter()
        .filter_map(|cause| {
            let (when, text) = sentence(cause, seen, Lang::En)?;
            let reason = cause.reason;
            Some(json!({"fact": reason.fact.0, "depth": reason.depth, "at_ns": when.as_nanos(), "text": text}))
        })
        .collect();
    let object = seen.model.get(kind, key);
    let state: Vec<Value> = object
        .map(|object| object_state::rows(object, &seen.model, Lang::En))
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
    fn codes_are_told_from_files() {
        assert!(is_code("P0201") && is_code("p4"));
        assert!(!is_code("P") && !is_code("pod.ron") && !is_code("scenarios/a.ron"));
    }
}
