//! `prova serve`: serves a simulated cluster to kubectl and other clients until it is interrupted.

use std::path::Path;
use std::sync::atomic::Ordering;

use clap::{Arg, ArgMatches, value_parser};
use prova_http::Kubeconfig;
use serde_json::json;

use crate::lab::Timeline;
use crate::texts::serve::Serve;
use crate::texts::{Key as _, Lang};

use super::Verb;
use crate::cli::clap_command_tree::{flag, option, place, positional, sub};
use crate::cli::exit_codes::Exit;
use crate::cli::output::console::Screen;
use crate::cli::output::io_error_messages::reason;
use crate::cli::serving::boot_served_cluster::{self, fail};
use crate::cli::serving::real_time_pacing::{Clock, Speed};
use crate::cli::serving::save_as_scenario::Session;
use crate::cli::serving::shutdown_signals::catch_signals;
use crate::cli::serving::{Serving, kubeconfig_location};
use crate::cli::shared_options;

pub(super) const VERB: Verb = Verb { name: "serve", alias: "sun", define, run };

fn define(lang: Lang, names: (&'static str, &'static str)) -> clap::Command {
    let port = Arg::new("port").long("port").value_name("N").value_parser(value_parser!(u16));
    sub(lang, names, Serve::About, "[DOSYA…]")
        .arg(positional(lang, "files", "DOSYA", Serve::Files).num_args(1..))
        .args(boot_served_cluster::scenario_args(lang))
        .arg(speed_arg(lang))
        .arg(flag(lang, "paused", Some("duraklat"), Serve::Paused))
        .arg(port.help(Serve::Port.text(lang)))
        .arg(kubeconfig_arg(lang, Serve::KubeconfigToWrite))
        .arg(option(lang, ("save", "kaydet"), "DOSYA", Serve::Save))
        .arg(flag(lang, "json", None, Serve::Json))
}

pub(super) fn speed_arg(lang: Lang) -> Arg {
    option(lang, ("speed", "hiz"), "1|10|max", Serve::Speed).value_parser(str::parse::<Speed>)
}

pub(super) fn kubeconfig_arg(lang: Lang, help: Serve) -> Arg {
    Arg::new("kubeconfig").long("kubeconfig").value_name(place(lang, "DOSYA")).help(help.text(lang))
}

fn run(matches: &ArgMatches, screen: &mut Screen) -> Exit {
    serve(matches, screen).unwrap_or_else(|exit| exit)
}

fn serve(matches: &ArgMatches, screen: &mut Screen) -> Result<Exit, Exit> {
    let lang = screen.lang;
    let name = shared_options::text(matches, "kubeconfig");
    let path = kubeconfig_location::destination(
        name.as_deref().unwrap_or(kubeconfig_location::DEFAULT),
        lang,
    )
    .map_err(|why| fail(screen, &why, Exit::Files))?;
    let (prepared, mut timeline) = boot_served_cluster::open(matches, screen)?;
    let (session, save) = (Session::new(&prepared), shared_options::text(matches, "save"));
    match session.check(&timeline, &save.clone().unwrap_or_else(|| session.free_name()), lang) {
        Err(why) if save.is_some() => return Err(fail(screen, &why, Exit::Files)),
        Err(why) => screen.talk(&why),
        Ok(()) => {}
    }
    prepared.remarks.iter().for_each(|remark| screen.talk(remark));
    boot_served_cluster::boot(&mut timeline);

    let speed = matches.get_one::<Speed>("speed").copied().unwrap_or(Speed::Times(1));
    let clock = Clock::new(speed, matches.get_flag("paused"));
    let port = matches.get_one::<u16>("port").copied().unwrap_or(0);
    let (mut serving, config) = Serving::start(port, &timeline, clock, session).map_err(|why| {
        let args = [("port", port.to_string()), ("reason", reason(&why, lang))];
        fail(screen, &Serve::CannotListen.fill(lang, &args), Exit::Files)
    })?;
    let is_asked_to_end = catch_signals();
    kubeconfig_location::write(&path, &config, lang)
        .map_err(|why| fail(screen, &why, Exit::Files))?;
    let json = matches.get_flag("json");
    announce(&config, &path, json, screen);

    while !is_asked_to_end.load(Ordering::SeqCst) {
        serving.wait();
        serving.clock.play(&mut timeline);
        serving.pump(&mut timeline);
    }
    let exit = close(&serving.into_session(), &timeline, save, screen);
    // The program ends now; freeing a large cluster piece by piece would take seconds.
    std::mem::forget(timeline);
    Ok(exit)
}

fn announce(config: &Kubeconfig, path: &Path, json: bool, screen: &mut Screen) {
    if json {
        let contexts: Vec<&String> = config.users.iter().map(|(user, _)| user).collect();
        let ready = json!({
            "schema": "prova.serve/1",
            "server": config.server,
            "clock": config.clock,
            "kubeconfig": path.to_string_lossy(),
            "contexts": contexts,
        });
        screen.line(&ready.to_string());
    } else {
        screen.talk(&Serve::Ready.fill(screen.lang, &[("server", &config.server)]));
        kubeconfig_location::lines_to_paste(path).iter().for_each(|line| screen.line(line));
        screen.talk(Serve::Hints.text(screen.lang));
    }
    screen.flush();
}

/// Saves the session if that was asked for or anything was written, and reports it on stderr.
fn close(
    session: &Session,
    timeline: &Timeline,
    save: Option<String>,
    screen: &mut Screen,
) -> Exit {
    if save.is_none() && !session.is_changed(timeline) {
        return Exit::Fine;
    }
    let (lang, mut exit) = (screen.lang, Exit::Fine);
    // When the named file cannot be written after all, the session still goes to the default place.
    for file in save.into_iter().chain([session.free_name()]) {
        match session.save(timeline, &file, lang) {
            Ok(saved) => {
                saved.iter().for_each(|saved| screen.talk(&saved.text(lang)));
                break;
            }
            Err(why) => exit = fail(screen, &why, Exit::Files),
        }
    }
    exit
}
