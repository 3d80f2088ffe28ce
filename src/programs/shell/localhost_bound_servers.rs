//! Servers that only their own pod can reach because they bind to `127.0.0.1`, by configuration or
//! by default. This works on a developer's machine, but connections in a cluster are refused.

use crate::api::Container;

/// How such a server is told its address.
struct Server {
    /// The program, or the command that starts it.
    name: &'static str,
    /// Options whose value is an address; none: a word with a colon is.
    options: &'static [&'static str],
    /// Whether it takes `127.0.0.1` when it is told nothing.
    by_itself: bool,
    /// Variables and options that tell it an address, too, or a file with one.
    others: &'static [&'static str],
}

const SERVERS: &[Server] = &[
    // docs.gunicorn.org/en/stable/settings.html (`bind`): it may have a file of settings in its folder.
    Server { name: "gunicorn", options: &["--bind", "-b"], by_itself: false, others: &[] },
    // hypercorn.readthedocs.io/en/latest/how_to_guides/configuring.html (`bind`)
    Server { name: "hypercorn", options: &["--bind", "-b"], by_itself: false, others: &[] },
    // docs.djangoproject.com/en/stable/ref/django-admin/#runserver; Flask-Script has options for it
    Server { name: "runserver", options: &[], by_itself: true, others: &["--host", "-h"] },
    // uvicorn.org/settings (`--host`)
    Server {
        name: "uvicorn",
        options: &["--host"],
        by_itself: true,
        others: &["UVICORN_HOST", "--uds", "--fd"],
    },
];

/// What stands before a command, or ends the one before.
const BEFORE: [&str; 10] = ["&&", "||", "|", ";", "--", "-c", "-m", "exec", "manage.py", "run"];

/// Programs that listen for such a server when they run beside it, and `&`, which lets anything do so.
const BESIDE: [&str; 9] =
    ["&", "apache2", "caddy", "envoy", "haproxy", "httpd", "nginx", "socat", "supervisord"];

/// The name of a program without its folder.
fn name_of(word: &str) -> &str {
    word.rsplit('/').next().unwrap_or(word)
}

/// Whether the server of a container surely listens on `127.0.0.1` only.
#[must_use]
pub fn is_local(container: &Container) -> bool {
    let Container { command, args, env, env_from, .. } = container;
    let words = command.iter().chain(args).flat_map(|own| own.split([' ', '\n', '\t', '\'', '"']));
    let words: Vec<&str> = words.filter(|own| !own.is_empty()).collect();
    let is_beside =
        |own: &&str| BESIDE.contains(&name_of(own)) || own.ends_with('&') && !own.ends_with("&&");
    if words.iter().any(is_beside) {
        return false;
    }
    let begins = |place: usize| place == 0 || BEFORE.contains(&name_of(words[place - 1]));
    let found = (0..words.len()).filter(|place| begins(*place)).find_map(|place| {
        let server = SERVERS.iter().find(|own| own.name == name_of(words[place]))?;
        let told = words[place + 1..].split(|own| ["&&", "||", "|", ";"].contains(own)).next();
        Some((server, told.unwrap_or_default()))
    });
    let Some((server, told)) = found else { return false };
    let is_other = |own: &&str| {
        env.iter().any(|it| it.name == *own) || told.iter().any(|it| it.starts_with(own))
    };
    let may_be_open = |own: &&str| own.contains('$') || own.contains("0.0.0.0");
    let is_open = told.iter().any(may_be_open) || !env_from.is_empty();
    if is_open || server.others.iter().any(is_other) {
        return false;
    }
    let addresses = server.addresses(told);
    let is_here = |own: &&str| own.starts_with("127.0.0.1") || own.starts_with("localhost");
    if addresses.is_empty() { server.by_itself } else { addresses.iter().all(is_here) }
}

impl Server {
    /// The addresses that stand in what it is told.
    fn addresses<'w>(&self, told: &[&'w str]) -> Vec<&'w str> {
        if self.options.is_empty() {
            // `runserver 8000` names a port alone.
            return told.iter().filter(|own| own.contains(':')).copied().collect();
        }
        let named = told.iter().enumerate().filter_map(|(place, word)| {
            let rest = self.options.iter().find_map(|own| word.strip_prefix(own))?;
            if rest.is_empty() { told.get(place + 1).copied() } else { rest.strip_prefix('=') }
        });
        named.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_listens_on_the_own_machine_only_is_closed_to_the_cluster() {
        let local =
            |json: serde_json::Value| is_local(&serde_json::from_value(json).expect("a container"));
        let runs = |words: &str| local(serde_json::json!({"command": ["sh", "-c", words]}));
        for (words, wanted) in [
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
            assert_eq!(runs(words), wanted, "{words}");
        }
        let host = serde_json::json!([{"name": "UVICORN_HOST", "value": "0.0.0.0"}]);
        assert!(!local(serde_json::json!({"args": ["uvicorn", "main:app"], "env": host})));
    }
}
