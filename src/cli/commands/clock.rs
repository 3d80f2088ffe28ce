//! `prova clock`: drives the clock of a running `prova serve`.

use clap::ArgMatches;
use prova_http::Client;
use prova_protocol::message::{JSON, Request};
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::kernel::SimTime;
use crate::texts::cli::{Help, Talk};
use crate::texts::serve::Serve;
use crate::texts::{Key as _, Lang};

use super::Verb;
use super::serve::{kubeconfig_arg, speed_arg};
use crate::cli::clap_command_tree::{choices, flag, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages::reason;
use crate::cli::serving::boot_served_cluster::fail;
use crate::cli::serving::clock_endpoints::CLOCK;
use crate::cli::serving::kubeconfig_location;
use crate::cli::serving::real_time_pacing::Speed;
use crate::cli::serving::save_as_scenario::Saved;
use crate::cli::{number_format, shared_options};

pub(super) const VERB: Verb = Verb { name: "clock", alias: "saat", define, run };

/// A command, which is also the last segment of its endpoint.
struct Command {
    name: &'static str,
    alias: &'static str,
    /// The field of the body that takes its value, and an example of that value.
    value: Option<(&'static str, &'static str)>,
}

const COMMANDS: [Command; 8] = [
    Command { name: "status", alias: "durum", value: None },
    Command { name: "pause", alias: "duraklat", value: None },
    Command { name: "play", alias: "oynat", value: None },
    Command { name: "back", alias: "geri", value: Some(("duration", "30s")) },
    Command { name: "forward", alias: "ileri", value: Some(("duration", "30s")) },
    Command { name: "goto", alias: "git", value: Some(("time", "2m")) },
    Command { name: "do", alias: "yap", value: Some(("step", "'crash(node(\"n2\"))'")) },
    Command { name: "save", alias: "kaydet", value: Some(("file", "session.ron")) },
];

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let commands = choices(lang, &COMMANDS.map(|it| it.name), &COMMANDS.map(|it| it.alias));
    let command = positional(lang, "command", "KOMUT", Serve::ClockCommand);
    sub(
        lang,
        names,
        Serve::ClockAbout,
        "[status|pause|play|back 30s|forward 30s|goto 2m|do …|save DOSYA]",
    )
    .arg(command.value_parser(commands).hide_possible_values(true))
    .arg(positional(lang, "value", "…", Serve::ClockValue))
    .arg(speed_arg(lang))
    .arg(kubeconfig_arg(lang, Serve::KubeconfigToRead))
    .arg(flag(lang, "json", None, Help::Json))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    let lang = screen.lang;
    let answer = request(matches, lang).map_err(|why| (why, Exit::Usage));
    match answer.and_then(|request| send(&request, matches, lang)) {
        Ok(answer) if matches.get_flag("json") => screen.line(&answer.to_string()),
        Ok(answer) => match answer.get("files").map(Vec::<Saved>::deserialize) {
            Some(saved) => saved.iter().flatten().for_each(|saved| screen.line(&saved.text(lang))),
            None => screen.line(&status(&answer, lang)),
        },
        Err((why, exit)) => return fail(screen, &why, exit),
    }
    Exit::Fine
}

/// Errors: a sentence about the command line.
fn request(matches: &ArgMatches, lang: Lang) -> Result<Request, String> {
    let word = shared_options::text(matches, "command").unwrap_or_default();
    let named = COMMANDS.iter().find(|it| it.name == word || it.alias == word);
    let Command { name, value, .. } = named.unwrap_or(&COMMANDS[0]);
    let speed = matches.get_one::<Speed>("speed").map(Speed::to_string);
    if speed.is_some() && *name != "play" {
        return Err(Talk::Conflict.fill(lang, &[("word", "--speed"), ("other", *name)]));
    }
    let mut body = json!({"lang": if lang == Lang::En { "en" } else { "tr" }, "speed": speed});
    match (value, shared_options::text(matches, "value")) {
        // The server may run in another folder.
        (Some(("file", _)), Some(file)) => {
            let path = std::path::absolute(&file).unwrap_or_else(|_| file.into());
            body["file"] = path.to_string_lossy().into();
        }
        (Some((field, _)), Some(given)) => body[*field] = given.into(),
        (None, None) => {}
        (_, Some(_) | None) => {
            let example = format!("{name} {}", value.map_or("", |(_, example)| example));
            return Err(Serve::ClockUsage.fill(lang, &[("example", example.trim_end())]));
        }
    }
    Ok(match *name {
        "status" => Request::new("GET", CLOCK),
        _ => Request::new("POST", format!("{CLOCK}/{name}")).with_body(JSON, &body),
    })
}

/// The server's answer.
///
/// Errors: a sentence and the exit code.
fn send(request: &Request, matches: &ArgMatches, lang: Lang) -> Result<Value, (String, Exit)> {
    let config = kubeconfig_location::find(shared_options::text(matches, "kubeconfig").as_deref());
    let config = config.ok_or_else(|| (Serve::NoKubeconfig.text(lang).to_owned(), Exit::Files))?;
    let unreachable = |key: Serve, why: std::io::Error| {
        let args = [("server", config.clock.clone()), ("reason", reason(&why, lang))];
        (key.fill(lang, &args), Exit::Files)
    };
    let mut client = Client::of_clock(&config).map_err(|why| {
        let is_remote = why.kind() == std::io::ErrorKind::InvalidInput;
        unreachable(if is_remote { Serve::NotLoopback } else { Serve::Unreachable }, why)
    })?;
    // A jump takes as long as the simulation needs.
    client.timeout = None;
    let response = client.send(request).map_err(|why| unreachable(Serve::Unreachable, why))?;
    let answer: Value = serde_json::from_slice(&response.body)
        .map_err(|why| unreachable(Serve::Unreachable, why.into()))?;
    let message = || answer["message"].as_str().unwrap_or_default().to_owned();
    match response.status {
        200 => Ok(answer),
        400 => Err((message(), Exit::Usage)),
        _ if request.target.ends_with("/save") => Err((message(), Exit::Files)),
        _ => Err((message(), Exit::Failed)),
    }
}

fn status(answer: &Value, lang: Lang) -> String {
    let [now, furthest] = ["now_ns", "furthest_ns"].map(|name| answer[name].as_u64().unwrap_or(0));
    let moment = |nanos: u64| number_format::moment(lang, SimTime::from_nanos(nanos));
    let speed = answer["speed"].as_str().unwrap_or_default().to_owned();
    let state = if answer["paused"] == true { Serve::IsPaused } else { Serve::Plays };
    let line = state.fill(lang, &[("now", moment(now)), ("speed", speed)]);
    if furthest <= now {
        return line;
    }
    format!("{line} · {}", Serve::InThePast.fill(lang, &[("furthest", moment(furthest))]))
}
