//! The server for `:serve`. The dashboard advances the clock, and `prova clock` controls the dashboard.

use crate::course::incident_journal;
use crate::dashboard::app::App;
use crate::dashboard::page_model::Role;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::kubectl::KubectlPromptText;

use crate::cli::output::io_error_messages::describe_io_error;
use crate::cli::serving::real_time_pacing::{PacingClock, Speed};
use crate::cli::serving::{TimelineServer, kubeconfig_location};

/// The maximum number of servers in one directory, each with its own kubeconfig.
const MAX_KUBECONFIGS: u32 = 9;

/// The dashboard's server, if one runs.
#[derive(Debug, Default)]
pub(crate) struct DashboardServer {
    server: Option<TimelineServer>,
    /// Whether the last poll changed something, so that more work is likely.
    is_busy: bool,
}

impl DashboardServer {
    pub(crate) fn is_busy(&self) -> bool {
        self.is_busy
    }

    /// Starts listening on a free port and writes the kubeconfig. Any error is displayed in the dashboard.
    pub(crate) fn start(&mut self, app: &mut App) {
        match start_timeline_server(app) {
            Ok(server) => self.server = server,
            Err(error) => app.tell(Role::Bad, error),
        }
    }

    /// Closes the port and every connection.
    pub(crate) fn stop(&mut self, app: &mut App) {
        *self = DashboardServer::default();
        app.on_server_stopped();
    }

    /// Blocks until a request arrives or the clock must advance.
    pub(crate) fn wait(&mut self) {
        if let Some(server) = &mut self.server {
            server.wait();
        }
    }

    /// Handles client requests without blocking. Returns whether the screen changed.
    pub(crate) fn poll(&mut self, app: &mut App) -> bool {
        let Some(server) = &mut self.server else { return false };
        let Some((name, _)) = app.timeline() else {
            self.stop(app);
            return true;
        };
        server.is_incident = name.ends_with(incident_journal::FILE);
        let before = (!app.is_playing(), Speed::Times(app.speed()));
        (server.clock.is_paused, server.clock.speed) = before;
        self.is_busy = app.serve(|session, is_rewound| {
            if is_rewound {
                server.on_rewind(session.timeline());
            }
            server.poll(session)
        });
        let after = (server.clock.is_paused, server.clock.speed);
        if after.1 != before.1 {
            app.set_speed(if let Speed::Times(factor) = after.1 { factor } else { u32::MAX });
        }
        if after.0 != before.0 {
            app.set_playing(!after.0);
        }
        self.is_busy || after != before
    }
}

/// Starts the server. Returns `None` if no scenario is open.
///
/// Errors: a localized message.
fn start_timeline_server(app: &mut App) -> Result<Option<TimelineServer>, String> {
    let lang = app.look().lang;
    let Some((_, timeline)) = app.timeline() else { return Ok(None) };
    let mut file = kubeconfig_location::default_path();
    let mut path = kubeconfig_location::resolve_destination(&file, lang);
    for number in 2..=MAX_KUBECONFIGS {
        if path.is_err() {
            file = format!("{}-{number}", kubeconfig_location::default_path());
            path = kubeconfig_location::resolve_destination(&file, lang);
        }
    }
    let path = path?;
    let clock = PacingClock::new(Speed::Times(1), !app.is_playing());
    let (server, config) = TimelineServer::start(0, timeline, clock).map_err(|error| {
        KubectlPromptText::CannotListen.fill(lang, &[("reason", describe_io_error(&error, lang))])
    })?;
    kubeconfig_location::write(&path, &config, lang)?;
    app.on_server_started(&config.server, &file, kubeconfig_location::export_commands(&path));
    Ok(Some(server))
}
