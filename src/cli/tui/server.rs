//! The server behind `:serve`. The dashboard moves the clock, and `prova clock` moves the dashboard.

use crate::dashboard::app::App;
use crate::dashboard::page_model::Role;
use crate::texts::Key as _;
use crate::texts::dashboard::kubectl::Kubectl;

use crate::cli::output::io_error_messages::reason;
use crate::cli::serving::real_time_pacing::{Clock, Speed};
use crate::cli::serving::save_as_scenario::session;
use crate::cli::serving::{Serving, kubeconfig_location};

/// So many servers can run in one folder, each with its own kubeconfig.
const KUBECONFIGS_MAX: u32 = 9;

/// The dashboard's server, if one runs.
#[derive(Debug, Default)]
pub(in crate::cli) struct Server {
    serving: Option<Serving>,
    /// The last pump changed something, so more work is likely to follow at once.
    is_busy: bool,
}

impl Server {
    pub(in crate::cli) fn is_busy(&self) -> bool {
        self.is_busy
    }

    /// Listens on a free port and writes the kubeconfig; a failure is shown.
    pub(in crate::cli) fn start(&mut self, app: &mut App) {
        match listen(app) {
            Ok(serving) => self.serving = serving,
            Err(why) => app.tell(Role::Bad, why),
        }
    }

    /// Closes the port and every connection.
    pub(in crate::cli) fn stop(&mut self, app: &mut App) {
        *self = Server::default();
        app.serving_ended();
    }

    /// Sleeps until a client wants something or the clock must move on.
    pub(in crate::cli) fn wait(&mut self) {
        if let Some(serving) = &mut self.serving {
            serving.wait();
        }
    }

    /// Answers the clients, without waiting. True when the screen changed.
    pub(in crate::cli) fn pump(&mut self, app: &mut App) -> bool {
        let Some(serving) = &mut self.serving else { return false };
        if app.timeline().is_none() {
            self.stop(app);
            return true;
        }
        let before = (!app.is_playing(), Speed::Times(app.speed()));
        (serving.clock.is_paused, serving.clock.speed) = before;
        self.is_busy = app.serve(|timeline, is_rewound| {
            if is_rewound {
                serving.rewound(timeline);
            }
            serving.pump(timeline);
        });
        let after = (serving.clock.is_paused, serving.clock.speed);
        if after.1 != before.1 {
            app.set_speed(if let Speed::Times(factor) = after.1 { factor } else { u32::MAX });
        }
        if after.0 != before.0 {
            app.set_playing(!after.0);
        }
        self.is_busy || after != before
    }
}

/// None when no scenario is open.
///
/// Errors: a sentence.
fn listen(app: &mut App) -> Result<Option<Serving>, String> {
    let lang = app.look().lang;
    let Some((name, timeline)) = app.timeline() else { return Ok(None) };
    let mut file = kubeconfig_location::DEFAULT.to_owned();
    let mut path = kubeconfig_location::destination(&file, lang);
    for number in 2..=KUBECONFIGS_MAX {
        if path.is_err() {
            file = format!("{}-{number}", kubeconfig_location::DEFAULT);
            path = kubeconfig_location::destination(&file, lang);
        }
    }
    let path = path?;
    let clock = Clock::new(Speed::Times(1), !app.is_playing());
    let (serving, config) = Serving::start(0, timeline, clock, session(name, timeline))
        .map_err(|why| Kubectl::CannotListen.fill(lang, &[("reason", reason(&why, lang))]))?;
    kubeconfig_location::write(&path, &config, lang)?;
    app.serving_began(&config.server, &file, kubeconfig_location::lines_to_paste(&path));
    Ok(Some(serving))
}
