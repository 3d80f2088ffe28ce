//! Checks a program's options against the list of its entry.

use crate::Catalog;
use crate::Model;
use crate::catalog_rule_types::{Options, Style};
use crate::models::traefik_known_settings;
use crate::reference::{is_slip, tag, version};
use crate::word_list::Names as _;

/// What stands before the names of MySQL's options.
/// Source: mysql/mysql-server:mysys/my_getopt.cc `special_opt_prefix`.
const PREFIXES: [&str; 4] = ["skip-", "disable-", "enable-", "maximum-"];

/// How many words stand before those that the own program of an image gets; none when another program
/// runs. Without a `name` an entry point of the image gets the words, of which this is the `first`.
pub(crate) fn begins(
    catalog: &Catalog,
    image: &str,
    name: Option<&str>,
    first: Option<&str>,
) -> Option<usize> {
    let program = catalog.program(image).options.as_ref();
    let is_named = |name: &str| program.is_some_and(|own| own.executables.has(name));
    match (name, first) {
        (Some(name), _) => is_named(name).then_some(0),
        (None, None) => Some(0),
        // `traefik --ping`, where the image would have said `traefik` itself.
        (None, Some(first)) if is_named(first) => Some(1),
        (None, Some(first)) => {
            // An empty word is passed on to a program that has no verbs.
            let needs_none = |own: &Options| own.subcommands.is_empty() && first.is_empty();
            let is_verb = |own: &Options| {
                own.no_other_subcommands || needs_none(own) || own.subcommands.has(first)
            };
            (first.starts_with('-') || program.is_some_and(is_verb)).then_some(0)
        }
    }
}

/// How the own program of an image ends because of the words that it gets; none when it takes them, or
/// nobody can tell.
pub(crate) fn refused(catalog: &Catalog, image: &str, words: &[&str]) -> Option<i32> {
    let program = catalog.program(image).options.as_ref()?;
    let version = version(tag(image));
    let is_strange = |word: &&&str| !word.starts_with('-') && !program.subcommands.has(word);
    let has_no_verb = !program.subcommands.is_empty() && words.first().filter(is_strange).is_some();
    // `vault status`: another task, with options of its own.
    if has_no_verb && !program.no_other_subcommands {
        return None;
    }
    let refuses = version >= program.versions.since
        && (has_no_verb || words.iter().any(|word| program.refuses(version, word)))
        && !words.iter().any(|word| program.reads_more(word));
    refuses.then_some(program.exit_code.into())
}

/// Whether the program of an image ends because of the name of a variable.
///
/// Source: traefik/paerser:env/env.go `FindPrefixedEnvVars`: what begins with none of its parts belongs
/// to somebody else.
pub(crate) fn is_misnamed(catalog: &Catalog, image: &str, variable: &str) -> bool {
    let Some(name) = variable.strip_prefix("TRAEFIK_") else { return false };
    let name = name.to_ascii_lowercase().replace('_', ".");
    let version = version(tag(image));
    let first = name.split('.').next().unwrap_or_default();
    catalog.program(image).is(Model::Traefik)
        && version >= (2, 0)
        && traefik_known_settings::is_known(version, first)
        && !traefik_known_settings::is_known(version, &name)
}

impl Options {
    /// Whether an option brings others, from a file or a library.
    fn reads_more(&self, word: &str) -> bool {
        let word = word.trim_start_matches('-').to_ascii_lowercase().replace('_', "-");
        match self.style {
            Style::Mysql | Style::Mariadb => {
                word.starts_with("plugin-load") || word.starts_with("early-plugin-load")
            }
            // With a file it reads nothing else.
            Style::Traefik => word.starts_with("configfile"),
            Style::Whole | Style::Kingpin | Style::Pflag => false,
        }
    }

    /// Whether a word is an option that the program does not know.
    fn refuses(&self, version: (u32, u32), word: &str) -> bool {
        let Some(rest) = word.strip_prefix('-') else { return false };
        let long = rest.strip_prefix('-');
        let name = long.unwrap_or(rest).split('=').next().unwrap_or_default();
        let is_newer = version >= self.versions.end();
        let all = || self.names.iter();
        let may_be_new = |name: &str| is_newer && !all().any(|known| is_slip(name, known));
        let is_listed = |name: &str| all().any(|known| known == name) || may_be_new(name);
        let is_listed_nowhere = self.names.is_empty() && self.style != Style::Traefik;
        if ["", "help", "version"].contains(&name) || is_listed_nowhere {
            return false;
        }
        match self.style {
            // `-f`, `-vvv`, and a negative number as the value of another one.
            Style::Whole => {
                let is_letter = name.bytes().all(|own| name.starts_with(char::from(own)));
                let is_number = name.starts_with(|own: char| own.is_ascii_digit());
                !is_letter && !is_number && !is_listed(name)
            }
            Style::Kingpin => match long {
                None => name != "h",
                Some(_) => !is_listed(name) && !is_listed(name.trim_start_matches("no-")),
            },
            Style::Pflag => long.is_some() && !is_listed(&name.replace('_', "-")),
            Style::Mysql => long.is_some() && !is_of_mysql(&name.replace('_', "-"), &is_listed),
            Style::Mariadb => {
                let begins =
                    |own: &str| all().any(|known| known.starts_with(own)) || may_be_new(own);
                let name = name.to_ascii_lowercase().replace('_', "-");
                long.is_some() && !is_of_mysql(&name, &begins)
            }
            Style::Traefik => {
                name != "h"
                    && !traefik_known_settings::is_known(version, &name.to_ascii_lowercase())
            }
        }
    }
}

/// Whether MySQL knows an option, perhaps with a word before its name.
///
/// Simplified: no component is there that would know others, as in a new database.
fn is_of_mysql(name: &str, is_listed: &dyn Fn(&str) -> bool) -> bool {
    let mut prefixes = PREFIXES.iter().filter_map(|own| name.strip_prefix(own));
    name.starts_with("loose-") || is_listed(name) || prefixes.any(is_listed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_refuse_options_that_they_do_not_know() {
        let rows: &[(&str, &[&str], Option<i32>)] = &[
            ("mysql:8.4", &["--max-connections=5", "--skip_name_resolve", "--loose-x"], None),
            ("mysql:8.4", &["--max-conections=5"], Some(1)),
            ("mysql:8.4", &["--max-conn=5"], Some(1)),
            ("mysql:8.4", &["--max-connections 5"], Some(1)),
            ("mysql:8.4", &["--validate_password.policy=LOW"], Some(1)),
            ("mysql:8.4", &["--plugin-load-add=x.so", "--x-y=1"], None),
            ("mysql:5.7", &["--sync-frm=1"], None),
            ("mariadb:11", &["--Max-Conn=5"], None),
            ("mariadb:11", &["mariadbd", "--max-conections=5"], Some(1)),
            ("mongo:7", &["--bind_ip_all", "-vvv", "--replSet", "rs0"], None),
            ("mongo:7", &["-bind_ip_all"], None),
            ("mongo:7", &["--bindip", "all"], Some(2)),
            ("mongo:7", &["--replset", "rs0"], Some(2)),
            ("mongo:7", &["mongod", "--replset=rs0"], Some(2)),
            ("prom/prometheus", &["--config.file=/x", "--no-web.enable-lifecycle", "-h"], None),
            ("prom/prometheus:v2.55.0", &["--storage.path=/x"], Some(1)),
            ("prom/prometheus", &["-config.file=/x"], Some(1)),
            ("quay.io/prometheus/alertmanager", &["--storage.path=/x"], None),
            ("prom/alertmanager", &["--storage.pat=/x"], Some(1)),
            ("prom/node-exporter", &["--path.rootfs=/h", "--no-collector.wifi"], None),
            ("prom/node-exporter", &["--collectors.wifi"], Some(1)),
            ("traefik:v3.1", &["--entryPoints.web.address=:80", "--api", "--ping=true"], None),
            ("traefik:v3.1", &["--entrypoints.web.adress=:80"], Some(1)),
            ("traefik:v3.1", &["--providers.kubernetscrd"], Some(1)),
            ("traefik:v3.1", &["--entrypoints.a.http.tls.domains[0].main=x"], None),
            ("traefik:v3.1", &["--configFile=/x", "--whatever"], None),
            ("traefik", &["--pilot.token=x"], Some(1)),
            ("traefik", &["--tracing.jaeger.samplingtype=const"], Some(1)),
            ("traefik:v2.11", &["--pilot.token=x"], None),
            ("traefik:1.7", &["--kubernetes"], None),
            ("traefik:v2.11", &["--kubernetes"], Some(1)),
            ("quay.io/coreos/etcd:v3.5.9", &["--data-dir=/x", "-name", "a"], None),
            ("quay.io/coreos/etcd:v3.5.9", &["--data-di=/x"], Some(2)),
            ("nats:2.10", &["-js", "-sd", "/data", "--cluster_name=a", "-DV"], None),
            ("nats:2.10", &["--jetstrem"], Some(0)),
            ("memcached:1.6", &["-m", "64", "--max-item-size=2m"], None),
            ("memcached:1.6", &["--memry-limit=64"], Some(1)),
            ("minio/minio", &["server", "/data", "--console-address", ":9001"], None),
            ("minio/minio", &["minio", "server", "/data"], None),
            ("minio/minio", &["serve", "/data"], Some(1)),
            ("minio/minio", &["server", "/data", "--consol-address=:1"], Some(1)),
            ("hashicorp/vault", &["server", "-dev"], None),
            ("hashicorp/vault", &["server", "-devv"], Some(1)),
            ("hashicorp/vault", &["vault", "status", "-whatever"], None),
            ("hashicorp/consul", &["agent", "-server", "-bootstrap-expct=1"], Some(1)),
            ("quay.io/keycloak/keycloak:26.0", &["start", "--whatever"], None),
            ("quay.io/keycloak/keycloak:26.0", &["startdev"], Some(2)),
            (
                "registry.k8s.io/metrics-server/metrics-server:v0.7.2",
                &["--kubelet_insecure_tls", "--v=2", "--cert-dir=/tmp"],
                None,
            ),
            (
                "registry.k8s.io/metrics-server/metrics-server:v0.7.2",
                &["--kubelet-insecure-tl"],
                Some(2),
            ),
            ("shop/traefik", &["--x"], None),
        ];
        for (image, words, code) in rows {
            let skips = begins(Catalog::built_in(), image, None, words.first().copied())
                .expect("its own program");
            assert_eq!(
                refused(Catalog::built_in(), image, &words[skips..]),
                *code,
                "{image} {words:?}"
            );
        }
    }

    #[test]
    fn newer_versions_may_know_more_but_a_slip_stays_one() {
        for (image, word, code) in [
            ("prom/prometheus", "--config.auto-reload", None),
            ("prom/prometheus", "--of.tomorrow", None),
            ("prom/prometheus", "--storage.tsdb.pth=/x", Some(1)),
            ("mariadb:12.1", "--caching-sha2-password-digest-rounds=5000", None),
            ("mariadb:12.1", "--max-conections=5", Some(1)),
            ("ingress-nginx/controller:v1.11.2", "--profiler-address=0.0.0.0", None),
        ] {
            assert_eq!(refused(Catalog::built_in(), image, &[word]), code, "{image} {word}");
        }
    }

    #[test]
    fn an_image_runs_its_own_program_or_another() {
        for (image, name, first, skips) in [
            ("mongo:7", Some("mongod"), Some("--auth"), Some(0)),
            ("mongo:7", Some("mongosh"), Some("--quiet"), None),
            ("mongo:7", None, Some("mongod"), Some(1)),
            ("mongo:7", None, Some("bash"), None),
            ("minio/minio", None, Some("serve"), Some(0)),
            ("hashicorp/vault", None, Some("server"), Some(0)),
            ("hashicorp/vault", None, Some("sh"), None),
            ("shop/web", None, None, Some(0)),
            ("shop/web", Some("web"), None, None),
        ] {
            assert_eq!(
                begins(Catalog::built_in(), image, name, first),
                skips,
                "{image} {name:?} {first:?}"
            );
        }
    }

    #[test]
    fn variables_of_traefik_are_its_settings() {
        for (image, variable, bad) in [
            ("traefik:v3.1", "TRAEFIK_API_INSECURE", false),
            ("traefik:v3.1", "TRAEFIK_API_INSECUR", true),
            ("traefik:v3.1", "TRAEFIK_ENTRYPOINTS_WEB_ADRESS", true),
            ("traefik:v3.1", "TRAEFIK_SERVICE_HOST", false),
            ("traefik:1.7", "TRAEFIK_API_INSECUR", false),
            ("nginx", "TRAEFIK_API_INSECUR", false),
        ] {
            assert_eq!(
                is_misnamed(Catalog::built_in(), image, variable),
                bad,
                "{image} {variable}"
            );
        }
    }
}
