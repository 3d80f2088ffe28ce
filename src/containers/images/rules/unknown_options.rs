//! Checks a program's options against the list in its catalogue entry.

use crate::Catalog;
use crate::ProgramModel;
use crate::catalog_rule_types::{OptionStyle, OptionsRule};
use crate::crash::{Crash, CrashKind};
use crate::kernel::Span;
use crate::models::traefik_known_settings;
use crate::reference::{is_typo_of, parse_tag_version, tag};
use crate::word_list::ContainsName as _;

/// Prefixes that MySQL allows before an option name.
/// Source: mysql/mysql-server:mysys/my_getopt.cc `special_opt_prefix`.
const MYSQL_OPTION_PREFIXES: [&str; 4] = ["skip-", "disable-", "enable-", "maximum-"];

/// The index at which the arguments of the image's main program start, or `None` if another program runs.
/// Without `name`, the image's entrypoint receives the arguments, starting with `first`.
pub(crate) fn main_args_offset(
    catalog: &Catalog,
    image: &str,
    name: Option<&str>,
    first: Option<&str>,
) -> Option<usize> {
    let program = catalog.program(image).options.as_ref();
    let is_named = |name: &str| program.is_some_and(|options| options.executables.has(name));
    match (name, first) {
        (Some(name), _) => is_named(name).then_some(0),
        (None, None) => Some(0),
        // The first argument is the program name, as in `traefik --ping`. The entrypoint would otherwise
        // prepend `traefik` itself.
        (None, Some(first)) if is_named(first) => Some(1),
        (None, Some(first)) => {
            // An empty argument is passed through to a program without subcommands.
            let is_empty_arg =
                |options: &OptionsRule| options.subcommands.is_empty() && first.is_empty();
            let is_subcommand = |options: &OptionsRule| {
                options.no_other_subcommands
                    || is_empty_arg(options)
                    || options.subcommands.has(first)
            };
            (first.starts_with('-') || program.is_some_and(is_subcommand)).then_some(0)
        }
    }
}

/// The crash if the image's main program rejects these arguments. `None` if they are accepted or the
/// result is unknown.
pub(crate) fn bad_option_failure(catalog: &Catalog, image: &str, words: &[&str]) -> Option<Crash> {
    let program = catalog.program(image).options.as_ref()?;
    let version = parse_tag_version(tag(image));
    let is_unknown = |word: &&&str| !word.starts_with('-') && !program.subcommands.has(word);
    let bad_subcommand =
        words.first().filter(|_| !program.subcommands.is_empty()).filter(is_unknown);
    // Another subcommand, such as `vault status`, has different options.
    if bad_subcommand.is_some() && !program.no_other_subcommands || version < program.versions.since
    {
        return None;
    }
    let word = bad_subcommand
        .or_else(|| words.iter().find(|word| program.is_unknown_option(version, word)))?;
    // The value is left out, because it may be a password.
    let reason = CrashKind::RejectedArgument.about(word.split('=').next()?);
    let is_final = !words.iter().any(|word| program.loads_more_options(word));
    is_final.then(|| reason.exits(program.exit_code.into(), Span::ZERO))
}

/// Whether the program exits because of an invalid environment variable name.
///
/// Source: traefik/paerser:env/env.go `FindPrefixedEnvVars`: variables that do not start with a top-level key
/// are ignored.
pub(crate) fn is_invalid_variable(catalog: &Catalog, image: &str, variable: &str) -> bool {
    let Some(name) = variable.strip_prefix("TRAEFIK_") else { return false };
    let name = name.to_ascii_lowercase().replace('_', ".");
    let version = parse_tag_version(tag(image));
    let first = name.split('.').next().unwrap_or_default();
    catalog.program(image).is(ProgramModel::Traefik)
        && version >= (2, 0)
        && traefik_known_settings::is_known_setting(version, first)
        && !traefik_known_settings::is_known_setting(version, &name)
}

impl OptionsRule {
    /// Whether an option loads further options from a file or a plugin.
    fn loads_more_options(&self, word: &str) -> bool {
        let word = word.trim_start_matches('-').to_ascii_lowercase().replace('_', "-");
        match self.style {
            OptionStyle::Mysql | OptionStyle::Mariadb => {
                word.starts_with("plugin-load") || word.starts_with("early-plugin-load")
            }
            // With a configuration file, Traefik ignores other options.
            OptionStyle::Traefik => word.starts_with("configfile"),
            OptionStyle::Whole | OptionStyle::Kingpin | OptionStyle::Pflag => false,
        }
    }

    fn is_unknown_option(&self, version: (u32, u32), word: &str) -> bool {
        let Some(rest) = word.strip_prefix('-') else { return false };
        let long = rest.strip_prefix('-');
        let name = long.unwrap_or(rest).split('=').next().unwrap_or_default();
        let is_newer = version >= self.versions.end();
        let all = || self.names.iter();
        let may_be_new =
            |name: &str| is_newer && !all().any(|candidate| is_typo_of(name, candidate));
        let is_listed = |name: &str| all().any(|candidate| candidate == name) || may_be_new(name);
        let has_no_list = self.names.is_empty() && self.style != OptionStyle::Traefik;
        if ["", "help", "version"].contains(&name) || has_no_list {
            return false;
        }
        match self.style {
            // Allow `-f`, `-vvv`, and negative numbers as option values.
            OptionStyle::Whole => {
                let is_short = name.bytes().all(|ch| name.starts_with(char::from(ch)));
                let is_number = name.starts_with(|ch: char| ch.is_ascii_digit());
                !is_short && !is_number && !is_listed(name)
            }
            OptionStyle::Kingpin => match long {
                None => name != "h",
                Some(_) => !is_listed(name) && !is_listed(name.trim_start_matches("no-")),
            },
            OptionStyle::Pflag => long.is_some() && !is_listed(&name.replace('_', "-")),
            OptionStyle::Mysql => {
                long.is_some() && !is_mysql_option(&name.replace('_', "-"), &is_listed)
            }
            OptionStyle::Mariadb => {
                let is_prefix = |prefix: &str| {
                    all().any(|candidate| candidate.starts_with(prefix)) || may_be_new(prefix)
                };
                let name = name.to_ascii_lowercase().replace('_', "-");
                long.is_some() && !is_mysql_option(&name, &is_prefix)
            }
            OptionStyle::Traefik => {
                name != "h"
                    && !traefik_known_settings::is_known_setting(
                        version,
                        &name.to_ascii_lowercase(),
                    )
            }
        }
    }
}

/// Whether MySQL accepts an option, with or without a prefix.
///
/// Simplified: assumes a new database, with no components that add options.
fn is_mysql_option(name: &str, is_listed: &dyn Fn(&str) -> bool) -> bool {
    let mut prefixes = MYSQL_OPTION_PREFIXES.iter().filter_map(|prefix| name.strip_prefix(prefix));
    name.starts_with("loose-") || is_listed(name) || prefixes.any(is_listed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_reject_unknown_options() {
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
            let offset = main_args_offset(Catalog::built_in(), image, None, words.first().copied())
                .expect("its own program");
            assert_eq!(
                bad_option_failure(Catalog::built_in(), image, &words[offset..])
                    .map(|crash| crash.code),
                *code,
                "{image} {words:?}"
            );
        }
    }

    #[test]
    fn newer_images_allow_unknown_flags_but_reject_misspelled_known_flags() {
        for (image, word, code) in [
            ("prom/prometheus", "--config.auto-reload", None),
            ("prom/prometheus", "--of.tomorrow", None),
            ("prom/prometheus", "--storage.tsdb.pth=/x", Some(1)),
            ("mariadb:12.1", "--caching-sha2-password-digest-rounds=5000", None),
            ("mariadb:12.1", "--max-conections=5", Some(1)),
            ("ingress-nginx/controller:v1.11.2", "--profiler-address=0.0.0.0", None),
        ] {
            assert_eq!(
                bad_option_failure(Catalog::built_in(), image, &[word]).map(|crash| crash.code),
                code,
                "{image} {word}"
            );
        }
    }

    #[test]
    fn main_args_offset_is_none_for_other_executables() {
        for (image, name, first, offset) in [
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
                main_args_offset(Catalog::built_in(), image, name, first),
                offset,
                "{image} {name:?} {first:?}"
            );
        }
    }

    #[test]
    fn traefik_variables_are_validated_as_settings() {
        for (image, variable, bad) in [
            ("traefik:v3.1", "TRAEFIK_API_INSECURE", false),
            ("traefik:v3.1", "TRAEFIK_API_INSECUR", true),
            ("traefik:v3.1", "TRAEFIK_ENTRYPOINTS_WEB_ADRESS", true),
            ("traefik:v3.1", "TRAEFIK_SERVICE_HOST", false),
            ("traefik:1.7", "TRAEFIK_API_INSECUR", false),
            ("nginx", "TRAEFIK_API_INSECUR", false),
        ] {
            assert_eq!(
                is_invalid_variable(Catalog::built_in(), image, variable),
                bad,
                "{image} {variable}"
            );
        }
    }
}
