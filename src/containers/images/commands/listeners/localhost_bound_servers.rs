//! Servers that only their own pod can reach because they bind to `127.0.0.1`, by configuration or
//! by default. This works on a developer's machine, but connections in a cluster are refused.

use crate::api::Container;

/// How a server's bind address is configured.
struct BindOptions {
    /// The program, or the command that starts it.
    name: &'static str,
    /// Options that take an address. If empty, any argument with a colon is an address.
    options: &'static [&'static str],
    defaults_to_localhost: bool,
    /// Other variables and options that set the address or a socket file.
    overrides: &'static [&'static str],
}

const SERVERS: &[BindOptions] = &[
    // Gunicorn may also read `bind` from a configuration file in the working directory. See
    // docs.gunicorn.org/en/stable/settings.html.
    BindOptions {
        name: "gunicorn",
        options: &["--bind", "-b"],
        defaults_to_localhost: false,
        overrides: &[],
    },
    // Hypercorn's `bind` setting is documented at
    // hypercorn.readthedocs.io/en/latest/how_to_guides/configuring.html.
    BindOptions {
        name: "hypercorn",
        options: &["--bind", "-b"],
        defaults_to_localhost: false,
        overrides: &[],
    },
    // Django's `runserver` is documented at docs.djangoproject.com/en/stable/ref/django-admin/#runserver.
    // Flask-Script's version takes the address as an option.
    BindOptions {
        name: "runserver",
        options: &[],
        defaults_to_localhost: true,
        overrides: &["--host", "-h"],
    },
    // Uvicorn's `--host` option is documented at uvicorn.org/settings.
    BindOptions {
        name: "uvicorn",
        options: &["--host"],
        defaults_to_localhost: true,
        overrides: &["UVICORN_HOST", "--uds", "--fd"],
    },
];

/// Tokens after which a command starts.
const COMMAND_PREFIXES: [&str; 10] =
    ["&&", "||", "|", ";", "--", "-c", "-m", "exec", "manage.py", "run"];

/// Reverse proxies that may expose a server bound to localhost. The list includes `&`, because a background
/// command could start such a proxy.
const PROXY_COMMANDS: [&str; 9] =
    ["&", "apache2", "caddy", "envoy", "haproxy", "httpd", "nginx", "socat", "supervisord"];

fn basename(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

/// Whether the container's server is known to listen only on `127.0.0.1`.
pub fn is_bound_only_to_localhost(container: &Container) -> bool {
    let Container { command, args, env, env_from, .. } = container;
    let words =
        command.iter().chain(args).flat_map(|word| word.split([' ', '\n', '\t', '\'', '"']));
    let words: Vec<&str> = words.filter(|word| !word.is_empty()).collect();
    let is_proxy = |word: &&str| {
        PROXY_COMMANDS.contains(&basename(word)) || word.ends_with('&') && !word.ends_with("&&")
    };
    if words.iter().any(is_proxy) {
        return false;
    }
    let starts_command =
        |index: usize| index == 0 || COMMAND_PREFIXES.contains(&basename(words[index - 1]));
    let found = (0..words.len()).filter(|index| starts_command(*index)).find_map(|index| {
        let server = SERVERS.iter().find(|server| server.name == basename(words[index]))?;
        let arguments =
            words[index + 1..].split(|word| ["&&", "||", "|", ";"].contains(word)).next();
        Some((server, arguments.unwrap_or_default()))
    });
    let Some((server, arguments)) = found else { return false };
    let has_override = |name: &&str| {
        env.iter().any(|var| var.name == *name) || arguments.iter().any(|arg| arg.starts_with(name))
    };
    let may_be_open = |word: &&str| word.contains('$') || word.contains("0.0.0.0");
    let is_open = arguments.iter().any(may_be_open) || !env_from.is_empty();
    if is_open || server.overrides.iter().any(has_override) {
        return false;
    }
    let addresses = server.bind_addresses(arguments);
    let is_loopback =
        |address: &&str| address.starts_with("127.0.0.1") || address.starts_with("localhost");
    if addresses.is_empty() {
        server.defaults_to_localhost
    } else {
        addresses.iter().all(is_loopback)
    }
}

impl BindOptions {
    fn bind_addresses<'w>(&self, arguments: &[&'w str]) -> Vec<&'w str> {
        if self.options.is_empty() {
            // `runserver 8000` sets only the port.
            return arguments.iter().filter(|word| word.contains(':')).copied().collect();
        }
        let values = arguments.iter().enumerate().filter_map(|(index, word)| {
            let rest = self.options.iter().find_map(|option| word.strip_prefix(option))?;
            if rest.is_empty() { arguments.get(index + 1).copied() } else { rest.strip_prefix('=') }
        });
        values.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_servers_bound_to_localhost() {
        let local = |json: serde_json::Value| {
            is_bound_only_to_localhost(&serde_json::from_value(json).expect("a container"))
        };
        let runs = |words: &str| local(serde_json::json!({"command": ["sh", "-c", words]}));
        for (words, expected) in [
            ("gunicorn -b 127.0.0.1:8000 app:app", true),
            ("gunicorn --bind=0.0.0.0:8000 app:app", false),
            ("gunicorn -b 127.0.0.1:8000 -b 10.0.0.1:8000 app:app", false),
            ("gunicorn app:app", false),
            ("gunicorn -k uvicorn.workers.UvicornWorker -b :8000 app:app", false),
            ("python manage.py migrate && python manage.py runserver", true),
            ("python manage.py runserver 8000", true),
            ("python manage.py runserver 0.0.0.0:8000", false),
            ("python manage.py runserver --noreload 0:8000", false),
            ("python manage.py runserver -h 10.0.0.1 -p 5000", false),
            ("service nginx start && gunicorn -b 127.0.0.1:8000 app:app", false),
            ("uvicorn main:app & nginx -g 'daemon off;'", false),
            ("uvicorn main:app --port 8000", true),
            ("uvicorn main:app --host 0.0.0.0", false),
            ("uvicorn main:app --host $HOST", false),
            ("uvicorn main:app --uds /run/app.sock", false),
            ("pip install fastapi uvicorn && python main.py", false),
            ("pip install uvicorn && uvicorn main:app", true),
            ("node server.js", false),
        ] {
            assert_eq!(runs(words), expected, "{words}");
        }
        let host = serde_json::json!([{"name": "UVICORN_HOST", "value": "0.0.0.0"}]);
        assert!(!local(serde_json::json!({"args": ["uvicorn", "main:app"], "env": host})));
    }
}
