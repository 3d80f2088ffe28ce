//! The definition and the arguments of `prova ask`.

use clap::{Arg, ArgMatches};

use crate::api::label_selector_parser::Selector;
use crate::ask::{AskOptions, QUESTIONS, QuestionSpec, Study, localize};
use crate::cli::clap_command_tree::{flag, many, number, option, place, positional, sub};
use crate::cli::shared_options::{integer, is_set, text, texts};
use crate::kernel::Span;
use crate::scenario::did_you_mean::nearest;
use crate::texts::ask::Command;
use crate::texts::cli::{Help, Talk};
use crate::texts::minor_commands::Commands;
use crate::texts::{Key as _, Lang};

/// More threads for each core would only cost memory.
const THREADS_PER_CORE_MAX: usize = 4;

/// The output format.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Text,
    Markdown,
    Json,
}

pub(super) struct AskArgs {
    pub(super) dump: String,
    /// None means the whole report.
    pub(super) question: Option<&'static QuestionSpec>,
    pub(super) arguments: Vec<String>,
    pub(super) options: AskOptions,
    pub(super) keep: Option<String>,
    pub(super) junit: Option<String>,
    /// 0 means one for each core.
    pub(super) threads: usize,
    pub(super) form: Form,
}

impl AskArgs {
    /// The arguments that name files.
    pub(super) fn manifests(&self) -> Vec<String> {
        let kinds = self.question.map(|own| own.arguments).unwrap_or_default();
        let files = self.arguments.iter().zip(kinds).filter(|(_, kind)| **kind == "DOSYA");
        files.map(|(name, _)| name.clone()).collect()
    }
}

/// The Turkish or the English word for a value in the help.
fn word(lang: Lang, turkish: &'static str, english: &'static str) -> &'static str {
    if lang == Lang::Tr { turkish } else { english }
}

/// `spike NAME FACTOR`.
fn usage(question: &QuestionSpec, lang: Lang) -> String {
    let argument = |own: &&'static str| match *own {
        "[AD]" => word(lang, "[AD]", "[NAME]"),
        "KAT" => word(lang, "KAT", "FACTOR"),
        other => place(lang, other),
    };
    [question.name]
        .into_iter()
        .chain(question.arguments.iter().map(argument))
        .collect::<Vec<_>>()
        .join(" ")
}

pub(super) fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let line = |own: &QuestionSpec| format!("\n  {:<19}{}", usage(own, lang), own.about.text(lang));
    let questions: String = QUESTIONS.iter().map(line).collect();
    let junit = Arg::new("junit").long("junit").value_name(place(lang, "DOSYA"));
    let dump = positional(lang, "dump", word(lang, "DÖKÜM", "DUMP"), Command::Dump);
    let arguments =
        positional(lang, "arguments", word(lang, "ARGÜMAN", "ARGUMENT"), Command::Arguments);
    sub(lang, names, Command::About, word(lang, "DÖKÜM [SORU]", "DUMP [QUESTION]"))
        .after_help(format!("{}{questions}", Command::Questions.text(lang)))
        .arg(dump.required_unless_present("how"))
        .arg(positional(lang, "question", word(lang, "SORU", "QUESTION"), Command::Question))
        .arg(arguments.num_args(1..))
        .arg(flag(lang, "how", Some("nasil"), Command::How))
        .arg(
            option(
                lang,
                ("selector", "secici"),
                word(lang, "ETİKETLER", "LABELS"),
                Command::Selector,
            )
            .short('l'),
        )
        .arg(flag(lang, "in-place", Some("yerinde"), Command::InPlace))
        .arg(flag(lang, "force", Some("zorla"), Command::Force))
        .arg(option(lang, ("node-time", "dugum-suresi"), "5m", Command::NodeTime))
        .arg(option(lang, ("start-time", "acilis-suresi"), "30s", Command::StartTime))
        .arg(number(lang, ("autoscale", "olcekle"), Command::Autoscale))
        .arg(number(lang, ("rate", "istek-hizi"), Command::Rate))
        .arg(number(lang, ("load", "yuk"), Command::Load))
        .arg(number(lang, ("seeds", "tohumlar"), Command::Seeds))
        .arg(number(lang, ("classes", "siniflar"), Command::Classes))
        .arg(many(lang, ("ignore", "yok-say"), "AD", Command::Ignore))
        .arg(many(lang, ("set", "ayar"), "AD=DEĞER", Help::Set).allow_hyphen_values(true))
        .arg(option(lang, ("keep", "sakla"), "KLASÖR", Command::Keep))
        .arg(number(lang, ("threads", "iplik"), Help::Threads))
        .arg(flag(lang, "markdown", None, Command::Markdown).conflicts_with("json"))
        .arg(flag(lang, "json", None, Help::Json))
        .arg(junit.help(Commands::Junit.text(lang)))
}

/// Errors: the message for the first invalid argument.
pub(super) fn parse(matches: &ArgMatches, lang: Lang) -> Result<AskArgs, String> {
    let arguments = texts(matches, "arguments");
    let question =
        text(matches, "question").map(|name| question(&name, arguments.len(), lang)).transpose()?;
    let is_given =
        |name: &str| matches.value_source(name) == Some(clap::parser::ValueSource::CommandLine);
    for option in QUESTIONS.iter().flat_map(|own| own.options).filter(|own| is_given(own)) {
        let takes = |own: &&QuestionSpec| own.options.contains(option);
        let mut asked = QUESTIONS
            .iter()
            .filter(|own| question.map_or(own.required_arg_count() == 0, |it| it.name == own.name));
        if !asked.any(|own| takes(&own)) {
            let names =
                QUESTIONS.iter().filter(takes).map(|own| own.name).collect::<Vec<_>>().join(", ");
            let question = question.map_or("prova ask", |own| own.name);
            return Err(localize!(
                lang,
                Command::NotForQuestion,
                option = option,
                question = question,
                names = names
            ));
        }
    }
    let options = options(matches, lang)?;
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads =
        integer(matches, "threads").map_or(0, |own| usize::try_from(own).unwrap_or(usize::MAX));
    let forms = [("json", Form::Json), ("markdown", Form::Markdown)];
    let args = AskArgs {
        dump: text(matches, "dump").unwrap_or_default(),
        question,
        arguments,
        options,
        keep: text(matches, "keep"),
        junit: text(matches, "junit"),
        threads: threads.min(cores * THREADS_PER_CORE_MAX),
        form: forms
            .into_iter()
            .find(|(name, _)| is_set(matches, name))
            .map_or(Form::Text, |own| own.1),
    };
    if args.dump == "-" && args.manifests().contains(&args.dump) {
        return Err(localize!(lang, Command::BothPiped));
    }
    Ok(args)
}

fn question(name: &str, arguments: usize, lang: Lang) -> Result<&'static QuestionSpec, String> {
    let Some(found) = QUESTIONS.iter().find(|own| own.name == name) else {
        let names = || QUESTIONS.iter().map(|own| own.name);
        let near = Some(nearest(name, names())).filter(|near| !near.is_empty());
        let near = near.unwrap_or_else(|| names().map(str::to_owned).collect());
        let hint = localize!(lang, Talk::DidYouMean, names = near.join(", "));
        return Err(format!(
            "{}\n  {hint}",
            localize!(lang, Command::UnknownQuestion, word = name)
        ));
    };
    if !(found.required_arg_count()..=found.arguments.len()).contains(&arguments) {
        return Err(localize!(lang, Command::WrongArguments, usage = usage(found, lang)));
    }
    Ok(found)
}

fn options(matches: &ArgMatches, lang: Lang) -> Result<AskOptions, String> {
    let bad = |option: &str, word: &str, expected: &str| {
        localize!(lang, Command::BadValue, option = option, word = word, expected = expected)
    };
    let count = |name: &str, most: u64| match integer(matches, name) {
        Some(own) if !(1..=most).contains(&own) => {
            Err(bad(name, &own.to_string(), &format!("1 … {most}")))
        }
        other => Ok(other),
    };
    let span = |name: &str| {
        let read = |word: String| {
            let span = word
                .parse::<Span>()
                .ok()
                .filter(|own| (Span::secs(1)..=Span::hours(1)).contains(own));
            span.ok_or_else(|| bad(name, &word, "1s … 1h"))
        };
        text(matches, name).map(read).transpose()
    };
    let selector = |word: String| {
        word.parse::<Selector>().map_err(|_| bad("selector", &word, "pool=old,zone!=a"))
    };
    let ignore = texts(matches, "ignore");
    if let Some(name) = ignore.iter().find(|own| own.split('/').count() != 2) {
        return Err(bad("ignore", name, "shop/web, shop/*"));
    }
    Ok(AskOptions {
        lang,
        selector: text(matches, "selector").map(selector).transpose()?,
        is_full_report: text(matches, "question").is_none(),
        in_place: is_set(matches, "in-place"),
        force: is_set(matches, "force"),
        node_time: span("node-time")?,
        start_time: span("start-time")?,
        autoscale: count("autoscale", 1_000)?,
        rate: count("rate", 10_000)?,
        load: count("load", 1_000)?,
        seeds: count("seeds", Study::MAX_SEEDS)?,
        classes: count("classes", 100_000)?,
        ignore,
        settings: texts(matches, "set"),
    })
}
