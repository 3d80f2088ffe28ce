//! The definition and the arguments of `prova ask`.

use clap::{Arg, ArgMatches};

use crate::api::label_selector_parser::Selector;
use crate::ask::{
    AskOptions, ClusterDumpStudy, FailOn, QUESTIONS, QuestionSpec, format_names, localize,
};
use crate::cli::clap_command_tree::{
    flag, number_option, option, positional_arg, repeatable_option, subcommand, value_name,
};
use crate::cli::shared_options::{
    integer_value, is_set, namespace_arg, parse_overrides, string_value, string_values,
};
use crate::cli::verdict_options::read_ignored_names;
use crate::kernel::Span;
use crate::scenario::did_you_mean::find_similar_words;
use crate::ui_texts::ask::AskCommandText;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::minor_commands::MinorCommandText;
use crate::ui_texts::{Key as _, Lang};

/// The maximum number of threads per core. More would only use extra memory.
const THREADS_PER_CORE_MAX: usize = 4;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AskFormat {
    Text,
    Markdown,
    Json,
}

pub(super) struct AskArgs {
    /// The name of the dump in reports.
    pub(super) dump: String,
    pub(super) dump_paths: Vec<String>,
    /// The question to answer, or `None` for the full report.
    pub(super) question: Option<&'static QuestionSpec>,
    pub(super) arguments: Vec<String>,
    pub(super) options: AskOptions,
    pub(super) keep: Option<String>,
    pub(super) junit: Option<String>,
    /// 0 means one thread per core.
    pub(super) threads: usize,
    pub(super) format: AskFormat,
}

impl AskArgs {
    /// The arguments that name files.
    pub(super) fn manifest_paths(&self) -> Vec<String> {
        if self.question.is_some_and(QuestionSpec::takes_files) {
            self.arguments.clone()
        } else {
            Vec::new()
        }
    }
}

/// Selects the Turkish or English placeholder for the help text.
fn select_by_language(lang: Lang, turkish: &'static str, english: &'static str) -> &'static str {
    if lang == Lang::Tr { turkish } else { english }
}

/// Formats a usage line such as `spike NAME FACTOR`.
fn format_usage(question: &QuestionSpec, lang: Lang) -> String {
    let argument = |name: &&'static str| match *name {
        "[AD]" => select_by_language(lang, "[AD]", "[NAME]"),
        "KAT" => select_by_language(lang, "KAT", "FACTOR"),
        "DOSYA" => select_by_language(lang, "DOSYA…", "FILE…"),
        other => value_name(lang, other),
    };
    [question.name]
        .into_iter()
        .chain(question.arguments.iter().map(argument))
        .collect::<Vec<_>>()
        .join(" ")
}

pub(super) fn build_ask_command(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let line = |spec: &QuestionSpec| {
        format!("\n  {:<19}{}", format_usage(spec, lang), spec.about.text(lang))
    };
    let questions: String = QUESTIONS.iter().map(line).collect();
    let junit = Arg::new("junit").long("junit").value_name(value_name(lang, "DOSYA"));
    let dump = positional_arg(
        lang,
        "dump",
        select_by_language(lang, "DÖKÜM", "DUMP"),
        AskCommandText::Dump,
    );
    let arguments = positional_arg(
        lang,
        "arguments",
        select_by_language(lang, "ARGÜMAN", "ARGUMENT"),
        AskCommandText::Arguments,
    );
    subcommand(
        lang,
        names,
        AskCommandText::About,
        select_by_language(lang, "DÖKÜM... [SORU]", "DUMP... [QUESTION]"),
    )
    .after_help(format!("{}{questions}", AskCommandText::Questions.text(lang)))
    .arg(dump.required_unless_present("how"))
    .arg(positional_arg(
        lang,
        "question",
        select_by_language(lang, "SORU", "QUESTION"),
        AskCommandText::Question,
    ))
    .arg(arguments.num_args(1..))
    .arg(flag(lang, "how", Some("nasil"), AskCommandText::How))
    .arg(
        option(
            lang,
            ("selector", "secici"),
            select_by_language(lang, "ETİKETLER", "LABELS"),
            AskCommandText::Selector,
        )
        .short('l'),
    )
    .arg(namespace_arg(lang))
    .arg(flag(lang, "in-place", Some("yerinde"), AskCommandText::InPlace))
    .arg(flag(lang, "force", Some("zorla"), AskCommandText::Force))
    .arg(option(lang, ("fail-on", "basarisiz-say"), "outage", AskCommandText::FailOn))
    .arg(option(lang, ("node-time", "dugum-suresi"), "5m", AskCommandText::NodeTime))
    .arg(option(lang, ("start-time", "acilis-suresi"), "30s", AskCommandText::StartTime))
    .arg(number_option(lang, ("autoscale", "olcekle"), AskCommandText::Autoscale))
    .arg(number_option(lang, ("rate", "istek-hizi"), AskCommandText::Rate))
    .arg(number_option(lang, ("load", "yuk"), AskCommandText::Load))
    .arg(number_option(lang, ("seeds", "tohumlar"), AskCommandText::Seeds))
    .arg(number_option(lang, ("classes", "siniflar"), AskCommandText::Classes))
    .arg(repeatable_option(lang, ("ignore", "yok-say"), "AD", AskCommandText::Ignore))
    .arg(option(lang, ("ignore-file", "yok-say-dosyasi"), "DOSYA", AskCommandText::IgnoreFile))
    .arg(
        repeatable_option(lang, ("set", "ayar"), "AD=DEĞER", HelpText::Set)
            .allow_hyphen_values(true),
    )
    .arg(option(lang, ("keep", "sakla"), "KLASÖR", AskCommandText::Keep))
    .arg(number_option(lang, ("threads", "iplik"), HelpText::Threads))
    .arg(flag(lang, "markdown", None, AskCommandText::Markdown).conflicts_with("json"))
    .arg(flag(lang, "json", None, HelpText::Json))
    .arg(junit.help(MinorCommandText::Junit.text(lang)))
}

/// Parses the arguments. On failure, returns a message about the first invalid argument.
pub(super) fn parse_ask_args(matches: &ArgMatches, lang: Lang) -> Result<AskArgs, String> {
    let (dump_paths, question, arguments) = split_positional_args(matches);
    let question = question.map(|name| find_question(&name, arguments.len(), lang)).transpose()?;
    let is_given =
        |name: &str| matches.value_source(name) == Some(clap::parser::ValueSource::CommandLine);
    for option in QUESTIONS.iter().flat_map(|spec| spec.options).filter(|name| is_given(name)) {
        let takes = |spec: &&QuestionSpec| spec.options.contains(option);
        let mut selected = QUESTIONS.iter().filter(|spec| {
            question.map_or(spec.required_arg_count() == 0, |chosen| chosen.name == spec.name)
        });
        if !selected.any(|spec| takes(&spec)) {
            let names =
                QUESTIONS.iter().filter(takes).map(|spec| spec.name).collect::<Vec<_>>().join(", ");
            let question = question.map_or("prova ask", |spec| spec.name);
            return Err(localize!(
                lang,
                AskCommandText::NotForQuestion,
                option = option,
                question = question,
                names = names
            ));
        }
    }
    let options = parse_options(matches, question.is_none(), lang)?;
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = integer_value(matches, "threads")
        .map_or(0, |count| usize::try_from(count).unwrap_or(usize::MAX));
    let formats = [("json", AskFormat::Json), ("markdown", AskFormat::Markdown)];
    let args = AskArgs {
        dump: format_names(&dump_paths, lang),
        dump_paths,
        question,
        arguments,
        options,
        keep: string_value(matches, "keep"),
        junit: string_value(matches, "junit"),
        threads: threads.min(cores * THREADS_PER_CORE_MAX),
        format: formats
            .into_iter()
            .find(|(name, _)| is_set(matches, name))
            .map_or(AskFormat::Text, |entry| entry.1),
    };
    if args.dump_paths.iter().chain(&args.manifest_paths()).filter(|path| *path == "-").count() > 1
    {
        return Err(localize!(lang, AskCommandText::BothPiped));
    }
    Ok(args)
}

/// Splits `DUMP... [QUESTION [ARGUMENT]...]`. A word that is not a path is treated as a misspelled question.
fn split_positional_args(matches: &ArgMatches) -> (Vec<String>, Option<String>, Vec<String>) {
    let is_path = |word: &String| {
        QUESTIONS.iter().all(|spec| spec.name != word.as_str())
            && (word == "-"
                || word.contains(['/', '\\', '.'])
                || std::path::Path::new(word).exists())
    };
    let mut words = string_value(matches, "question")
        .into_iter()
        .chain(string_values(matches, "arguments"))
        .peekable();
    let mut paths: Vec<String> = string_value(matches, "dump").into_iter().collect();
    paths.extend(std::iter::from_fn(|| words.next_if(is_path)));
    (paths, words.next(), words.collect())
}

fn find_question(
    name: &str,
    arguments: usize,
    lang: Lang,
) -> Result<&'static QuestionSpec, String> {
    let Some(spec) = QUESTIONS.iter().find(|spec| spec.name == name) else {
        let names = || QUESTIONS.iter().map(|spec| spec.name);
        let similar = Some(find_similar_words(name, names())).filter(|similar| !similar.is_empty());
        let similar = similar.unwrap_or_else(|| names().map(str::to_owned).collect());
        let hint = localize!(lang, CliMessage::DidYouMean, names = similar.join(", "));
        return Err(format!(
            "{}\n  {hint}",
            localize!(lang, AskCommandText::UnknownQuestion, word = name)
        ));
    };
    let max = if spec.takes_files() { usize::MAX } else { spec.arguments.len() };
    if !(spec.required_arg_count()..=max).contains(&arguments) {
        return Err(localize!(
            lang,
            AskCommandText::WrongArguments,
            usage = format_usage(spec, lang)
        ));
    }
    Ok(spec)
}

fn parse_options(
    matches: &ArgMatches,
    is_full_report: bool,
    lang: Lang,
) -> Result<AskOptions, String> {
    let invalid = |option: &str, value: &str, expected: &str| {
        localize!(
            lang,
            AskCommandText::BadValue,
            option = option,
            word = value,
            expected = expected
        )
    };
    let count = |name: &str, max: u64| match integer_value(matches, name) {
        Some(count) if !(1..=max).contains(&count) => {
            Err(invalid(name, &count.to_string(), &format!("1 … {max}")))
        }
        other => Ok(other),
    };
    let span = |name: &str| {
        let read = |value: String| {
            let span = value
                .parse::<Span>()
                .ok()
                .filter(|span| (Span::secs(1)..=Span::hours(1)).contains(span));
            span.ok_or_else(|| invalid(name, &value, "1s … 1h"))
        };
        string_value(matches, name).map(read).transpose()
    };
    let selector = |value: String| {
        value.parse::<Selector>().map_err(|_| invalid("selector", &value, "pool=old,zone!=a"))
    };
    let fail_on = |value: String| match value.as_str() {
        "outage" => Ok(FailOn::Outage),
        "lasting" => Ok(FailOn::Lasting),
        other => Err(invalid("fail-on", other, "outage, lasting")),
    };
    let ignore = read_ignored_names(matches)?;
    if let Some(name) = ignore.iter().find(|name| name.split('/').count() != 2) {
        return Err(invalid("ignore", name, "shop/web, shop/*"));
    }
    Ok(AskOptions {
        lang,
        selector: string_value(matches, "selector").map(selector).transpose()?,
        is_full_report,
        in_place: is_set(matches, "in-place"),
        force: is_set(matches, "force"),
        fail_on: string_value(matches, "fail-on").map(fail_on).transpose()?,
        node_time: span("node-time")?,
        start_time: span("start-time")?,
        autoscale: count("autoscale", 1_000)?,
        rate: count("rate", 10_000)?,
        load: count("load", 1_000)?,
        seeds: count("seeds", ClusterDumpStudy::MAX_SEEDS)?,
        classes: count("classes", 100_000)?,
        ignore,
        settings: parse_overrides(matches).settings,
    })
}
