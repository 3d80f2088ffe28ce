//! `prova clock`: drives the clock of a running `prova serve`.

use clap::ArgMatches;
use prova_apimachinery::message::{JSON, Request};
use prova_http_server::LoopbackClient;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::kernel::SimTime;
use crate::ui_texts::cli::{CliMessage, HelpText};
use crate::ui_texts::serve::ServeCommandText;
use crate::ui_texts::{Key as _, Lang};

use super::SubcommandSpec;
use super::serve::{kubeconfig_arg, speed_arg};
use crate::cli::clap_command_tree::{flag, positional_arg, possible_values, subcommand};
use crate::cli::exit_codes::CliExit;
use crate::cli::output::console::CliScreen;
use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::serving::boot_served_cluster::report_failure;
use crate::cli::serving::clock_endpoints::CLOCK_PATH;
use crate::cli::serving::kubeconfig_location;
use crate::cli::serving::real_time_pacing::Speed;
use crate::cli::serving::save_as_scenario::SavedScenarioFile;
use crate::cli::{number_format, shared_options};

pub(super) const VERB: SubcommandSpec =
    SubcommandSpec { name: "clock", alias: "saat", define, run };

/// A subcommand of `prova clock`. Its name is also the last path segment of its HTTP endpoint.
struct ClockSubcommand {
    name: &'static str,
    alias: &'static str,
    /// The request body field for the command's argument, and an example value.
    value: Option<(&'static str, &'static str)>,
}

const COMMANDS: [ClockSubcommand; 8] = [
    ClockSubcommand { name: "status", alias: "durum", value: None },
    ClockSubcommand { name: "pause", alias: "duraklat", value: None },
    ClockSubcommand { name: "play", alias: "oynat", value: None },
    ClockSubcommand { name: "back", alias: "geri", value: Some(("duration", "30s")) },
    ClockSubcommand { name: "forward", alias: "ileri", value: Some(("duration", "30s")) },
    ClockSubcommand { name: "goto", alias: "git", value: Some(("time", "2m")) },
    ClockSubcommand { name: "do", alias: "yap", value: Some(("step", "'crash(node(\"n2\"))'")) },
    ClockSubcommand { name: "save", alias: "kaydet", value: Some(("file", "session.ron")) },
];

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let commands = possible_values(
        lang,
        &COMMANDS.map(|command| command.name),
        &COMMANDS.map(|command| command.alias),
    );
    let command = positional_arg(lang, "command", "KOMUT", ServeCommandText::ClockCommand);
    subcommand(
        lang,
        names,
        ServeCommandText::ClockAbout,
        "[status|pause|play|back 30s|forward 30s|goto 2m|do …|save DOSYA]",
    )
    .arg(command.value_parser(commands).hide_possible_values(true))
    .arg(positional_arg(lang, "value", "…", ServeCommandText::ClockValue))
    .arg(speed_arg(lang))
    .arg(kubeconfig_arg(lang, ServeCommandText::KubeconfigToRead))
    .arg(flag(lang, "json", None, HelpText::Json))
}

fn run(matches: &ArgMatches, screen: &mut CliScreen) -> CliExit {
    let lang = screen.lang;
    let reply = build_request(matches, lang).map_err(|error| (error, CliExit::Usage));
    match reply.and_then(|request| send_request(&request, matches, lang)) {
        Ok(reply) if matches.get_flag("json") => screen.write_line(&reply.to_string()),
        Ok(reply) => match reply.get("files").map(Vec::<SavedScenarioFile>::deserialize) {
            Some(saved) => {
                saved.iter().flatten().for_each(|saved| screen.write_line(&saved.text(lang)))
            }
            None => {
                screen.write(reply["output"].as_str().unwrap_or_default());
                screen.write_line(&format_status(&reply, lang));
            }
        },
        Err((error, exit)) => return report_failure(screen, &error, exit),
    }
    CliExit::Success
}

/// Builds the HTTP request for a clock command. Returns a usage message if the arguments are invalid.
fn build_request(matches: &ArgMatches, lang: Lang) -> Result<Request, String> {
    let input = shared_options::string_value(matches, "command").unwrap_or_default();
    let command = COMMANDS.iter().find(|command| command.name == input || command.alias == input);
    let ClockSubcommand { name, value, .. } = command.unwrap_or(&COMMANDS[0]);
    let speed = matches.get_one::<Speed>("speed").map(Speed::to_string);
    if speed.is_some() && *name != "play" {
        return Err(CliMessage::Conflict.fill(lang, &[("word", "--speed"), ("other", *name)]));
    }
    let mut body = json!({"lang": if lang == Lang::En { "en" } else { "tr" }, "speed": speed});
    match (value, shared_options::string_value(matches, "value")) {
        // The server may have a different working directory than this process.
        (Some(("file", _)), Some(file)) => {
            let path = std::path::absolute(&file).unwrap_or_else(|_| file.into());
            body["file"] = path.to_string_lossy().into();
        }
        (Some((field, _)), Some(value)) => body[*field] = value.into(),
        (None, None) => {}
        (_, Some(_) | None) => {
            let example = format!("{name} {}", value.map_or("", |(_, example)| example));
            return Err(ServeCommandText::ClockUsage.fill(lang, &[("example", example.trim_end())]));
        }
    }
    Ok(match *name {
        "status" => Request::new("GET", CLOCK_PATH),
        _ => Request::new("POST", format!("{CLOCK_PATH}/{name}")).with_body(JSON, &body),
    })
}

/// Sends the request and returns the response body.
///
/// Errors: a message and the exit code.
fn send_request(
    request: &Request,
    matches: &ArgMatches,
    lang: Lang,
) -> Result<Value, (String, CliExit)> {
    let config = kubeconfig_location::find_kubeconfig(
        shared_options::string_value(matches, "kubeconfig").as_deref(),
    );
    let config = config
        .ok_or_else(|| (ServeCommandText::NoKubeconfig.text(lang).to_owned(), CliExit::Io))?;
    let unreachable = |key: ServeCommandText, error: std::io::Error| {
        let args = [("server", config.clock.clone()), ("reason", describe_io_error(&error, lang))];
        (key.fill(lang, &args), CliExit::Io)
    };
    let mut client = LoopbackClient::for_control_port(&config).map_err(|error| {
        let is_remote = error.kind() == std::io::ErrorKind::InvalidInput;
        unreachable(
            if is_remote { ServeCommandText::NotLoopback } else { ServeCommandText::Unreachable },
            error,
        )
    })?;
    // Disable the timeout, because advancing the clock can take arbitrarily long.
    client.timeout = None;
    let response =
        client.send(request).map_err(|error| unreachable(ServeCommandText::Unreachable, error))?;
    let reply: Value = serde_json::from_slice(&response.body)
        .map_err(|error| unreachable(ServeCommandText::Unreachable, error.into()))?;
    let message = || reply["message"].as_str().unwrap_or_default().to_owned();
    match response.status {
        200 => Ok(reply),
        400 => Err((message(), CliExit::Usage)),
        _ if request.target.ends_with("/save") => Err((message(), CliExit::Io)),
        _ => Err((message(), CliExit::Failed)),
    }
}

fn format_status(reply: &Value, lang: Lang) -> String {
    let [now, furthest] = ["now_ns", "furthest_ns"].map(|name| reply[name].as_u64().unwrap_or(0));
    let moment = |nanos: u64| number_format::format_timestamp(lang, SimTime::from_nanos(nanos));
    let speed = reply["speed"].as_str().unwrap_or_default().to_owned();
    let state =
        if reply["paused"] == true { ServeCommandText::IsPaused } else { ServeCommandText::Plays };
    let line = state.fill(lang, &[("now", moment(now)), ("speed", speed)]);
    if furthest <= now {
        return line;
    }
    format!(
        "{line} · {}",
        ServeCommandText::InThePast.fill(lang, &[("furthest", moment(furthest))])
    )
}
