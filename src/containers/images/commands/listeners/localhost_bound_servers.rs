//! Servers that only their own pod can reach because they bind to `127.0.0.1`, by configuration or
//! by default. This works on a developer's machine, but connections in a cluster are refused.
//!
//! The rules read the arguments of one process. For a script, the shell reports each program's arguments.

use prova_shell::{Guess, GuessKind};

use crate::Catalog;
use crate::api::{Container, ObjectMeta, PodSpec};
use crate::commands::environment::Environment;
use crate::commands::filesystem::image_contents::ENTRYPOINT_SCRIPT;
use crate::reference::{contains_word, official_name, parse_tag_version, tag};

/// How a server's bind address is configured. The lists are separated by spaces.
struct BindOptions {
    /// The program, or the command that starts it.
    names: &'static str,
    /// The variables and options that take an address. If empty, any argument with a colon is an address.
    options: &'static str,
    default_port: i32,
    defaults_to_localhost: bool,
    /// Other options that set the address, a socket file or a configuration file.
    overrides: &'static str,
}

const fn open_by_default(
    names: &'static str,
    options: &'static str,
    default_port: i32,
) -> BindOptions {
    BindOptions { names, options, default_port, defaults_to_localhost: false, overrides: "" }
}

const fn local_by_default(server: BindOptions, overrides: &'static str) -> BindOptions {
    BindOptions { defaults_to_localhost: true, overrides, ..server }
}

const SERVERS: &[BindOptions] = &[
    // Gunicorn and Hypercorn may also read `bind` from a file in the working directory.
    // Source: docs.gunicorn.org/en/stable/settings.html,
    // hypercorn.readthedocs.io/en/latest/how_to_guides/configuring.html.
    local_by_default(
        open_by_default("gunicorn hypercorn", "--bind -b", 8000),
        "--config -c GUNICORN_CMD_ARGS PORT",
    ),
    // Source: docs.djangoproject.com/en/stable/ref/django-admin/#runserver. Flask-Script's version takes the
    // address as an option.
    local_by_default(open_by_default("runserver", "", 8000), "--host -h"),
    // Source: uvicorn.org/settings.
    local_by_default(open_by_default("uvicorn", "UVICORN_HOST --host", 8000), "--uds --fd"),
    // Source: pallets/flask:src/flask/cli.py `run_command`.
    local_by_default(open_by_default("flask", "FLASK_RUN_HOST --host -h", 5000), ""),
    // Source: `python3 -m http.server --help`.
    open_by_default("http.server", "--bind -b", 8000),
    // Source: redis/redis:redis.conf `bind`.
    open_by_default("redis-server", "--bind", 6379),
    open_by_default("postgres", "listen_addresses --listen_addresses --listen-addresses -h", 5432),
    open_by_default("mysqld mariadbd", "--bind-address --bind_address", 3306),
    // Source: docker-library/mongo:docker-entrypoint.sh, which adds `--bind_ip_all` unless an address is given.
    local_by_default(open_by_default("mongod", "--bind_ip", 27017), "--bind_ip_all --config -f"),
];

/// The options that are assumed to set the bind address of a program that is not in `SERVERS`.
const USUAL_OPTIONS: &str = "--bind --bind-address --host --listen --listen-addr --listen-address --web.listen-address -listen";

/// The words that can precede a server's name in a command that starts the server.
const COMMAND_PREFIXES: &str = "-- -m django-admin docker-entrypoint.sh manage.py run";

/// A program that accepts connections only from its own pod.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoopbackBind {
    pub port: Option<i32>,
    /// Whether the container listens only on loopback. If so, none of its ports is reachable from other pods.
    pub is_only_address: bool,
    /// The assumption behind this result, if the result is uncertain.
    pub guess: Option<Guess>,
}

impl LoopbackBind {
    /// Whether callers outside the pod cannot reach `port`.
    pub fn hides(&self, port: i32) -> bool {
        self.is_only_address || self.port == Some(port)
    }
}

/// Whether a host, with or without a port, is a loopback address.
pub fn is_loopback(address: &str) -> bool {
    let address = address.rsplit("//").next().unwrap_or(address).trim_start_matches('-');
    let host = address.split(':').next().unwrap_or_default();
    host == "localhost"
        || host.starts_with("127.")
        || address == "::1"
        || address.starts_with("[::1]")
}

fn basename(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

/// The values of the environment variables listed in `names`, followed by the values of the options listed
/// there. An unknown value is returned as an empty string.
pub(crate) fn option_values<'w>(
    container: &'w Container,
    arguments: &'w [String],
    names: &str,
) -> Vec<&'w str> {
    let variables = container.env.iter().filter(|var| contains_word(names, &var.name));
    let options = arguments.iter().enumerate().filter_map(|(index, word)| {
        let next = || (word.as_str(), arguments.get(index + 1).map_or("", String::as_str));
        let (name, value) = word.split_once(['=', ' ']).unwrap_or_else(next);
        contains_word(names, name).then_some(value)
    });
    variables.map(|var| var.value.as_str()).chain(options).collect()
}

/// The container's command line, including the server name that an official image's entrypoint prepends.
pub(crate) fn command_line(container: &Container) -> Vec<String> {
    let given: Vec<_> = container.command.iter().chain(&container.args).cloned().collect();
    let owner = (&ObjectMeta::default(), &PodSpec::default());
    let environment = Environment::for_container(Catalog::built_in(), container, owner, None);
    let mut words: Vec<String> =
        environment.expand_command(&given).into_iter().map(Option::unwrap_or_default).collect();
    let skips_entrypoint =
        container.command.first().is_some_and(|path| basename(path) != ENTRYPOINT_SCRIPT);
    words.drain(..usize::from(!skips_entrypoint && !container.command.is_empty()));
    let server = match official_name(&container.image) {
        Some("redis") => "redis-server",
        Some("mysql" | "mariadb") => "mysqld",
        Some("mongo") => "mongod",
        name => name.unwrap_or_default(),
    };
    if !skips_entrypoint
        && words.first().is_none_or(|first| first.starts_with('-') || first.ends_with(".conf"))
    {
        words.insert(0, server.to_owned());
    }
    words
}

/// Finds out whether the program of `container` binds to loopback. `words` is its command line.
pub(crate) fn loopback_bind(container: &Container, words: &[String]) -> Option<LoopbackBind> {
    let starts_command =
        |index: &usize| *index == 0 || contains_word(COMMAND_PREFIXES, basename(&words[index - 1]));
    let found = (0..words.len()).filter(starts_command).find_map(|index| {
        let server =
            SERVERS.iter().find(|server| contains_word(server.names, basename(&words[index])))?;
        Some((server, &words[index + 1..]))
    });
    let port_of = |address: &str| {
        address.rsplit(':').next()?.parse().ok().filter(|_| !address.ends_with("::1"))
    };
    let Some((server, arguments)) = found else {
        let addresses = option_values(container, words, USUAL_OPTIONS);
        let address =
            *addresses.first().filter(|_| addresses.iter().all(|text| is_loopback(text)))?;
        let is_server = !container.ports.is_empty()
            || container.readiness_probe.is_some()
            || container.liveness_probe.is_some();
        let (port, guess) = (port_of(address), Some(Guess::new(GuessKind::BindAddress, address)));
        return (is_server || port.is_some()).then_some(LoopbackBind {
            port,
            is_only_address: port.is_none(),
            guess,
        });
    };
    let addresses = server.addresses(container, arguments);
    let is_local = if addresses.is_empty() {
        server.is_local_by_default(container, arguments)
    } else {
        addresses.iter().all(|text| is_loopback(text))
    };
    if !is_local || !option_values(container, arguments, server.overrides).is_empty() {
        return None;
    }
    let by_option = option_values(container, arguments, "--port -p port").pop();
    let operand = arguments
        .iter()
        .map(String::as_str)
        .filter(|_| contains_word("http.server runserver", server.names));
    let port = addresses.iter().copied().chain(by_option).chain(operand).find_map(port_of);
    // Images of Flask and Gunicorn applications often set the address themselves.
    let guess = match server.names {
        _ if !addresses.is_empty() => None,
        "flask" => Some(Guess::new(GuessKind::Variable, "FLASK_RUN_HOST")),
        "gunicorn hypercorn" => Some(Guess::new(GuessKind::BindAddress, "127.0.0.1:8000")),
        _ => None,
    };
    Some(LoopbackBind { port: port.or(Some(server.default_port)), is_only_address: true, guess })
}

/// Whether the container's own command is known to listen only on `127.0.0.1`.
pub fn is_bound_only_to_localhost(container: &Container) -> bool {
    loopback_bind(container, &command_line(container)).is_some_and(|bind| bind.guess.is_none())
}

impl BindOptions {
    fn addresses<'w>(&self, container: &'w Container, arguments: &'w [String]) -> Vec<&'w str> {
        let mut given = option_values(container, arguments, self.options);
        let last = &arguments
            [arguments.iter().rposition(|word| word.starts_with("--bind")).unwrap_or(0)..];
        match self.names {
            // `runserver 8000` sets only the port.
            "runserver" => {
                return arguments
                    .iter()
                    .map(String::as_str)
                    .filter(|word| word.contains(':') || word.is_empty())
                    .collect();
            }
            "gunicorn hypercorn" => return given,
            // Redis takes each further argument as one more address.
            "redis-server" if last.first().is_some_and(|word| word == "--bind") => {
                given = last[1..]
                    .iter()
                    .map(String::as_str)
                    .take_while(|word| !word.starts_with("--"))
                    .collect();
            }
            _ => drop(given.drain(..given.len().saturating_sub(1))),
        }
        given
            .into_iter()
            .flat_map(|list| list.split(',').flat_map(|item| item.trim().split(' ')))
            .collect()
    }

    fn is_local_by_default(&self, container: &Container, arguments: &[String]) -> bool {
        let applies = match self.names {
            "flask" => arguments.iter().any(|word| word == "run"),
            "mongod" => {
                container.command.first().is_some_and(|path| basename(path) == "mongod")
                    && official_name(&container.image) == Some("mongo")
                    && parse_tag_version(tag(&container.image)) >= (3, 6)
            }
            _ => true,
        };
        self.defaults_to_localhost && applies && container.env_from.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_servers_bound_to_localhost() {
        for (image, field, words, port) in [
            ("a", "command", "gunicorn -b 127.0.0.1:81 app:app", Some(81)),
            ("a", "command", "gunicorn -b 127.0.0.1:8000 -b 10.0.0.1:8000 app:app", None),
            ("a", "command", "gunicorn -k uvicorn.workers.UvicornWorker app:app", Some(8000)),
            ("a", "command", "gunicorn -c conf.py app:app", None),
            ("a", "command", "python manage.py runserver 82", Some(82)),
            ("a", "command", "python manage.py runserver --noreload 0:8000", None),
            ("a", "command", "python manage.py runserver -h 10.0.0.1 -p 5000", None),
            ("a", "args", "uvicorn main:app --port 83", Some(83)),
            ("a", "command", "uvicorn main:app --host $(HOST)", None),
            ("a", "command", "uvicorn main:app --uds /run/app.sock", None),
            ("a", "command", "pip install uvicorn", None),
            ("a", "command", "flask run --host=0.0.0.0", None),
            ("a", "command", "app --listen=localhost:84", Some(84)),
            ("redis", "args", "--bind 127.0.0.1 -::1 --port 85", Some(85)),
            ("redis", "args", "--bind 127.0.0.1 0.0.0.0", None),
            ("postgres", "args", "-c listen_addresses=localhost", Some(5432)),
            ("mongo:7", "command", "mongod", Some(27017)),
            ("mongo:7", "args", "mongod", None),
            ("mongo:7", "command", "mongod --bind_ip_all", None),
        ] {
            let json =
                serde_json::json!({"image": image, field: words.split(' ').collect::<Vec<_>>()});
            let container = serde_json::from_value(json).expect("a container");
            let bind = loopback_bind(&container, &command_line(&container));
            assert_eq!(bind.and_then(|bind| bind.port), port, "{words}");
        }
    }
}
