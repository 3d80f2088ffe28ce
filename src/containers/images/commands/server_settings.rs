//! Interprets a server's arguments and mounted configuration files.
//!
//! The files of MySQL, MariaDB, Redis and PostgreSQL are translated to options, and checked as the arguments
//! are. The check covers setting names but few values, and skips included files. A server's acceptance of its
//! mounted configuration is therefore always reported as an assumption.

use prova_shell::files::absolute_path;
use prova_shell::{Files, Guess, GuessKind};

use crate::ProgramModel;
use crate::api::pod_volumes::VolumeMount;
use crate::crash::{Crash, CrashKind};
use crate::kernel::{OrderedMap, Span};
use crate::reference::{contains_word, official_name};
use crate::rules::unknown_options::bad_option_failure;
use crate::servers::document_root;

use super::filesystem::container_filesystem::{ContainerFs, is_within_dir};
use super::filesystem::container_image::ContainerImage;
use super::image_defaults::{is_private_lookalike, is_server};
use super::listeners::localhost_bound_servers::{
    LoopbackBind, command_line, loopback_bind, option_values,
};

const POSTGRES_PORT: &str = "PGPORT";

const TIME_TO_EXIT: Span = Span::secs(1);

#[derive(Clone, Debug, Default)]
pub struct ServerSettings {
    pub crash: Option<Crash>,
    pub loopback: Option<LoopbackBind>,
    /// The assumptions about the mounted configuration.
    pub unread: Vec<Guess>,
    /// The open ports, if a setting replaces the default port.
    pub ports: Option<Vec<i32>>,
    /// Whether Redis requires a password.
    pub has_password: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Format {
    Mysql,
    Mariadb,
    Redis,
    Postgres,
}

/// Whether PostgreSQL reads a value without quotes: a word, an integer with a unit, or a real number.
/// `0.0.0.0` and `/tmp` are none of these, and `a.b` is the name of a setting.
///
/// Source: postgres/postgres:src/backend/utils/misc/guc-file.l; PostgreSQL 15.
fn is_postgres_token(value: &str) -> bool {
    let is_letter = |ch: char| ch.is_ascii_alphabetic() || ch == '_' || !ch.is_ascii();
    let is_word = |text: &str, others: &str| {
        text.starts_with(is_letter)
            && text.chars().all(|ch| is_letter(ch) || ch.is_ascii_digit() || others.contains(ch))
    };
    let is_name =
        value.split_once('.').is_some_and(|(left, right)| is_word(left, "") && is_word(right, ""));
    let number = value.strip_prefix(['+', '-']).unwrap_or(value);
    let unit = number.trim_start_matches(|ch: char| ch.is_ascii_digit());
    let is_integer = number.starts_with("0x")
        || unit != number && unit.chars().all(|ch| ch.is_ascii_alphabetic());
    let is_real = number.contains('.') && number.parse::<f64>().is_ok();
    is_word(value, "-._:/") && !is_name || is_integer || is_real
}

impl Format {
    /// The paths that a server with these arguments reads, in order.
    ///
    /// Source: docker-library/mysql:8.4/Dockerfile.oracle, MariaDB/mariadb-docker:11.4/Dockerfile,
    /// docker-library/docs:postgres/content.md.
    fn paths(self, arguments: &[String], files: &Files<'_>) -> Vec<String> {
        let option = |names: &str| {
            let mut pairs = arguments.iter().filter_map(|word| word.split_once('='));
            pairs.rfind(|(name, _)| contains_word(names, name)).map(|(_, path)| path.to_owned())
        };
        let directories = match self {
            Self::Redis => {
                return arguments
                    .first()
                    .filter(|_| arguments.iter().all(|word| word != "--sentinel"))
                    .cloned()
                    .into_iter()
                    .collect();
            }
            Self::Postgres => {
                return option("config_file --config_file --config-file").into_iter().collect();
            }
            Self::Mysql => "/etc/mysql/conf.d",
            Self::Mariadb => "/etc/mysql/mariadb.conf.d /etc/mysql/conf.d",
        };
        let included = directories.split(' ').flat_map(|directory| {
            let names =
                files.known_names(directory).into_iter().filter(|name| name.ends_with(".cnf"));
            names.map(move |name| format!("{directory}/{name}"))
        });
        let usual =
            ["/etc/my.cnf", "/etc/mysql/my.cnf"].map(str::to_owned).into_iter().chain(included);
        let mut paths = option("--defaults-file").map_or_else(
            || usual.chain(option("--defaults-extra-file")).collect(),
            |path| vec![path],
        );
        // The server ignores world-writable files.
        // Source: mysql/mysql-server:mysys/my_default.cc `check_file_permissions`.
        paths.retain(|path| files.stat(path).is_ok_and(|inode| inode.mode & 0o002 == 0));
        paths
    }

    /// Whether the server is known to reject the text after a setting's name.
    fn is_syntax_error(self, name: &str, value: &str) -> bool {
        match self {
            // Redis has no comments after a value: `#` begins one more argument. Few directives take any
            // word there, and an ACL rule takes a SHA-256 hash.
            // Source: redis-server 7.4.7.
            Self::Redis => {
                let name = name.to_ascii_lowercase();
                let mut words =
                    value.split_whitespace().skip(1).filter(|word| word.starts_with('#'));
                !value.contains(['"', '\''])
                    && !contains_word("loadmodule rename-command sentinel", &name)
                    && words.any(|word| name != "user" || word.len() != 65)
            }
            Self::Postgres => {
                let bare = value.split('#').next().unwrap_or_default().trim();
                !value.starts_with('\'') && !is_postgres_token(bare)
            }
            Self::Mysql | Self::Mariadb => false,
        }
    }

    /// Translates a configuration file to command-line options. The error is the name of a setting that is
    /// malformed, or that precedes the first group header in a MySQL or MariaDB file.
    fn options(self, text: &str) -> Result<Vec<String>, String> {
        let lines = text
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty() && !line.starts_with(['#', ';', '!']));
        let unquote = |value: &str| {
            let quoted = ['\'', '"']
                .into_iter()
                .find_map(|quote| value.strip_prefix(quote)?.split(quote).next());
            let mut parts = value.split(|ch| ch == '#' && self != Self::Redis);
            quoted.or(parts.next().map(str::trim)).unwrap_or_default().to_owned()
        };
        let is_separator = |ch: char| ch.is_whitespace() || ch == '=' && self != Self::Redis;
        let (mut group, mut options, mut settings) = (None, Vec::new(), OrderedMap::new());
        for line in lines {
            let (name, value) = line.split_once(is_separator).unwrap_or((line, ""));
            let value = value.trim_start_matches(is_separator);
            if self.is_syntax_error(name, value) {
                return Err(name.to_owned());
            }
            let value = unquote(value);
            match (self, group) {
                (Self::Redis, _) => {
                    options.push(format!("--{} {value}", name.to_ascii_lowercase()))
                }
                // Only the last value of a setting is checked.
                (Self::Postgres, _) => drop(settings.insert(name.to_ascii_lowercase(), value)),
                _ if line.starts_with('[') => group = line[1..].split(']').next().map(str::trim),
                (_, None) => return Err(name.to_owned()),
                (_, Some(group)) => {
                    let groups = if self == Self::Mysql {
                        "mysqld server"
                    } else {
                        "mysqld server mariadb mariadbd"
                    };
                    let name = name.split('#').next().unwrap_or_default();
                    options.extend(
                        contains_word(groups, &group.to_ascii_lowercase())
                            .then(|| format!("--{name}={value}")),
                    );
                }
            }
        }
        if self == Self::Postgres {
            // This file replaces the image's own, which sets `listen_addresses = '*'`. The default is
            // therefore `localhost`, unless an included file may change it.
            let count = settings.len();
            settings.retain(|name, _| !name.starts_with("include"));
            options.extend(
                (count == settings.len()).then(|| "--listen_addresses=localhost".to_owned()),
            );
            options.extend(settings.iter().map(|(name, value)| format!("--{name}={value}")));
        }
        Ok(options)
    }
}

impl ContainerFs<'_> {
    /// The mounts of ConfigMaps and Secrets that may configure a server of the catalogue.
    pub(crate) fn configuration_mounts(&self) -> impl Iterator<Item = &VolumeMount> {
        let (program, image) = (self.program_or_mirror(), &self.container.image);
        let is_known = !self.container.volume_mounts.is_empty()
            && (!program.ports.is_empty()
                || program.reads.is_some()
                || is_server(self.catalog, self.container))
            && !is_private_lookalike(self.catalog, self.container);
        self.container.volume_mounts.iter().filter(move |mount| {
            let path = mount.mount_path.as_str();
            let holds_settings = self
                .spec
                .volumes
                .iter()
                .filter(|volume| is_known && volume.name == mount.name)
                .any(|volume| {
                    let is_secret = volume.secret.is_some() || volume.projected.is_some();
                    volume.config_map.is_some()
                        || is_secret && (path.starts_with("/etc") || path.contains("conf"))
                });
            holds_settings
                && document_root(self.catalog, image)
                    .is_none_or(|(root, _)| !is_within_dir(path, root))
        })
    }

    fn configuration_format(&self, name: &str) -> Option<Format> {
        let program = self.program();
        Some(match name.rsplit('/').next()? {
            "mysqld" if program.is(ProgramModel::Mysql) => Format::Mysql,
            "mysqld" | "mariadbd" if official_name(&self.container.image) == Some("mariadb") => {
                Format::Mariadb
            }
            "redis-server" if program.is(ProgramModel::Redis) => Format::Redis,
            "postgres" if program.is(ProgramModel::PostgresSettings) => Format::Postgres,
            _ => return None,
        })
    }

    /// The rejected setting that makes the server exit, if any.
    fn rejected_option(&self, options: &[String]) -> Option<String> {
        let (image, words) =
            (&self.container.image, options.iter().map(String::as_str).collect::<Vec<_>>());
        // A Redis module defines further settings, so an unknown name may be valid.
        if words.iter().any(|word| word.starts_with("--loadmodule")) {
            return None;
        }
        let rejected =
            self.program().rejected_setting(image, std::iter::empty(), words.iter().copied());
        let reason =
            rejected.or_else(|| Some(bad_option_failure(self.catalog, image, &words)?.reason))?;
        Some(reason.subject.trim_start_matches('-').to_owned())
    }

    /// The open ports of a database whose options replace its default port. Other declared ports stay open.
    ///
    /// Source: postgres/postgres:doc/src/sgml/ref/postgres-ref.sgml: `-p` defaults to `PGPORT`.
    fn moved_ports(&self, words: &[String]) -> Option<Vec<i32>> {
        let format = self.configuration_format(words.first()?)?;
        let (default, options) = match format {
            Format::Mysql | Format::Mariadb => (3306, "--port -P"),
            Format::Redis => (6379, "--port"),
            Format::Postgres => (5432, "--port -p port"),
        };
        let variable = self.container.env.iter().rfind(|variable| variable.name == POSTGRES_PORT);
        let variable = variable.filter(|_| format == Format::Postgres);
        let port = match option_values(self.container, words, options).pop() {
            Some(value) => value.parse::<u16>().ok()?,
            None => variable?.value.parse::<u16>().ok()?,
        };
        let declared = self.container.ports.iter().map(|declared| declared.container_port);
        let ports = declared.filter(|declared| *declared != default).chain([port.into()]);
        (port != 0 && i32::from(port) != default).then(|| ports.collect())
    }

    /// Checks the settings of the container's program. Without `files`, no configuration file is read.
    pub(crate) fn server_settings(&self, files: Option<&Files<'_>>) -> ServerSettings {
        let (mut words, mut read, mut crash) = (command_line(self.container), Vec::new(), None);
        if let Some((format, files)) =
            words.first().and_then(|name| self.configuration_format(name)).zip(files)
        {
            let mut options = Vec::new();
            for path in format.paths(&words[1..], files) {
                let path = absolute_path(&self.working_dir().unwrap_or_default(), &path);
                let Ok(bytes) = files.read(&path) else { continue };
                let text = String::from_utf8_lossy(&bytes);
                if prova_shell::is_unknown(&text) {
                    continue;
                }
                let rejected = format.options(&text).map_or_else(Some, |more| {
                    options.extend(more);
                    self.rejected_option(&options)
                });
                let reason =
                    rejected.map(|name| CrashKind::RejectedSetting.about(name).with_value(&path));
                crash = crash.or(reason.map(|reason| reason.exits(1, TIME_TO_EXIT)));
                read.push(path);
            }
            // The arguments override the files.
            words.splice(1..1, options);
            if words
                .iter()
                .rfind(|word| word.starts_with("--daemonize"))
                .is_some_and(|word| word == "--daemonize yes")
            {
                crash = crash.or(read
                    .first()
                    .map(|path| CrashKind::Daemonizes.about(path).exits(0, TIME_TO_EXIT)));
            }
        }
        let mounts = self.configuration_mounts().filter(|_| !self.is_nginx() && crash.is_none());
        let unread =
            mounts.map(|mount| Guess::new(GuessKind::Configuration, &mount.mount_path)).collect();
        let has_password =
            words.iter().any(|word| word.starts_with("--requirepass") && word != "--requirepass ");
        ServerSettings {
            crash,
            loopback: loopback_bind(self.container, &words),
            unread,
            ports: self.moved_ports(&words),
            has_password,
        }
    }
}

/// Whether the container sets `PGPORT`, which changes the port on which PostgreSQL listens.
pub fn has_port_variable(container: &crate::api::Container) -> bool {
    container.env.iter().any(|variable| variable.name == POSTGRES_PORT)
}

impl ContainerImage<'_> {
    /// Whether the container's program reads mounted files that [`Self::server_settings`] can check.
    pub fn reads_configuration(&self) -> bool {
        let is_filled = |mount: &VolumeMount| {
            mount.mount_path.contains("conf") || mount.mount_path.starts_with("/etc")
        };
        let may_read = self.fs.configuration_mounts().next().is_some()
            || self.container().volume_mounts.iter().any(is_filled);
        may_read
            && command_line(self.container())
                .first()
                .is_some_and(|name| self.fs.configuration_format(name).is_some())
    }

    /// Checks the settings of a container whose command is not a script.
    pub fn server_settings(&self, files: Option<&Files<'_>>) -> ServerSettings {
        let Self { fs, .. } = self;
        let has_settings = !fs.container.command.is_empty()
            || !fs.container.args.is_empty()
            || !fs.container.volume_mounts.is_empty()
            || has_port_variable(fs.container);
        if has_settings { fs.server_settings(files) } else { ServerSettings::default() }
    }
}
