//! Checks the arguments of well-known programs: unknown arguments and missing required settings.
//!
//! Simplified: in reality, an already initialized volume may also supply settings.

use crate::ProgramModel;
use crate::catalog_rule_types::{Password, RequirementRule};
use crate::crash::{Crash, CrashKind, CrashReason};
use crate::kernel::{OrderedMap, Span};
use crate::rules::unknown_options;
use crate::word_list::ContainsName as _;

use super::service_env_conflicts;
use crate::commands::command_duration_models::{Argument, contains_word};
use crate::commands::filesystem::container_filesystem::ContainerFs;

/// The arguments and environment of a program.
#[derive(Clone, Copy)]
pub(crate) struct ProgramInvocation<'t> {
    /// The program name, or `None` if the image's entrypoint starts it.
    pub(crate) name: Option<&'t str>,
    pub(crate) words: &'t [Argument],
    pub(crate) variables: &'t OrderedMap<String, Argument>,
    /// Whether environment variables other than the known ones may be set.
    pub(crate) has_more: bool,
}

/// Options that take no value, for programs that require an operand.
const BOOLEAN_FLAGS: &str = "--anonymous --json --quiet";

/// Returns the immediate crash that bad settings cause, or `None` if the program starts.
pub(crate) fn argument_failure(
    fs: ContainerFs<'_>,
    invocation: ProgramInvocation<'_>,
) -> Option<Crash> {
    if let Some(crash) = service_env_conflicts::conflict_failure(fs, &invocation) {
        return Some(crash);
    }
    let image = fs.container.image.as_str();
    let first = match invocation.words.first() {
        None => None,
        Some(first) => Some(first.as_deref()?),
    };
    let offset = unknown_options::main_args_offset(fs.catalog, image, invocation.name, first)?;
    let invocation = ProgramInvocation { words: &invocation.words[offset..], ..invocation };
    let words: Vec<&str> = invocation.words.iter().flatten().map(String::as_str).collect();
    // With a configuration file, Traefik ignores options and variables.
    let reads_file = fs.program().is(ProgramModel::Traefik) && fs.is_mounted("/etc/traefik");
    let reads_env = !reads_file && !words.iter().any(|arg| arg.starts_with('-'));
    let bad_variable = || {
        let mut names = invocation.variables.keys();
        let invalid = names
            .find(|key| reads_env && unknown_options::is_invalid_variable(fs.catalog, image, key));
        let reads_files = invocation.name.is_none() && fs.program().file_variables;
        let conflict = || reads_files.then(|| invocation.file_variable_conflict())?;
        let reason =
            invalid.map(|name| CrashKind::RejectedVariable.about(name)).or_else(conflict)?;
        Some(reason.exits(1, Span::ZERO))
    };
    unknown_options::bad_option_failure(fs.catalog, image, &words)
        .filter(|_| !reads_file)
        .or_else(|| invocation.weak_password_failure(fs))
        .or_else(bad_variable)
        .or_else(|| invocation.trailing_newline_failure(fs))
        .or_else(|| invocation.missing_setting_failure(fs))
}

impl ProgramInvocation<'_> {
    fn missing_setting_failure(&self, fs: ContainerFs<'_>) -> Option<Crash> {
        // An unknown argument, such as `--hostname=$(HOST)`, may supply the setting.
        let has_unknown_arg = self.words.iter().any(Option::is_none);
        let may_be_set = |setting: &str| has_unknown_arg && setting.starts_with(['-', '*']);
        let unmet = fs.program().requires.iter().filter(|rule| {
            rule.versions.matches_image(&fs.container.image)
                && (!rule.by_entrypoint || self.name.is_none())
                && (rule.unless_mounted.is_empty() || !fs.is_mounted(&rule.unless_mounted))
                && rule
                    .when
                    .iter()
                    .all(|setting| self.has_setting_except(setting, &rule.except) == Some(true))
                && !rule
                    .one_of
                    .iter()
                    .any(|setting| may_be_set(setting) || self.has_setting(setting) == Some(true))
        });
        let is_sure = |rule: &RequirementRule| self.meets_conditions((&[], &rule.one_of));
        let rule = unmet.max_by_key(|rule| is_sure(rule))?;
        let kind = if rule.when.is_empty() {
            CrashKind::MissingSetting
        } else {
            CrashKind::MissingCompanion
        };
        // `*` stands for any further argument.
        let names = rule.one_of.iter().map(|name| if name == "*" { "<argument>" } else { name });
        let reason =
            kind.about(names.collect::<Vec<_>>().join(" | ")).with_value(rule.when.join(", "));
        Some(reason.exits(rule.exit_code.into(), Span::ZERO).possible_if(!is_sure(rule)))
    }

    /// Whether all of `when` are known to be true and all of `unless` are known to be false.
    pub(crate) fn meets_conditions(&self, (when, unless): (&[String], &[String])) -> bool {
        when.iter().all(|setting| self.has_setting(setting) == Some(true))
            && unless.iter().all(|setting| self.has_setting(setting) == Some(false))
    }

    /// Whether an option, operand or variable is set, if known.
    fn has_setting(&self, setting: &str) -> Option<bool> {
        self.has_setting_except(setting, &[])
    }

    /// Like `has_setting`, but `NAME_*` does not match the variables in `except`.
    fn has_setting_except(&self, setting: &str, except: &[String]) -> Option<bool> {
        let (name, expected) =
            setting.split_once('=').map_or((setting, None), |(a, b)| (a, Some(b)));
        if name.starts_with('-') {
            return self.has_option(name.trim_start_matches('-'), expected);
        }
        if !name.starts_with(|ch: char| ch.is_ascii_uppercase()) {
            return self.has_operand(name);
        }
        if let Some(start) = name.strip_suffix('*') {
            let is_setting = |key: &String| key.starts_with(start) && !except.has(key);
            let is_set = self.variables.keys().any(is_setting);
            return (is_set || !self.has_more).then_some(is_set);
        }
        match self.variables.get(name) {
            Some(Some(value)) => Some(
                expected.map_or(!value.is_empty(), |expected| expected.eq_ignore_ascii_case(value)),
            ),
            Some(None) => expected.is_none().then_some(true),
            None => (!self.has_more).then_some(false),
        }
    }

    fn has_option(&self, name: &str, expected: Option<&str>) -> Option<bool> {
        for (index, word) in self.words.iter().enumerate() {
            let word = word.as_deref()?;
            let Some(option) = word.strip_prefix('-') else { continue };
            let option = option.strip_prefix('-').unwrap_or(option);
            let (key, value) = option.split_once('=').map_or((option, None), |(a, b)| (a, Some(b)));
            if key != name {
                continue;
            }
            let Some(expected) = expected else { return Some(true) };
            let next = self.words.get(index + 1).and_then(|arg| arg.as_deref());
            let value = value.or(next).unwrap_or_default();
            return Some(value.eq_ignore_ascii_case(expected));
        }
        Some(false)
    }

    /// Whether the given positional argument is present. The wildcard `*` matches any positional argument
    /// after the first.
    fn has_operand(&self, expected: &str) -> Option<bool> {
        let mut is_value = false;
        let mut count = 0;
        for word in self.words {
            let word = word.as_deref()?;
            if word.starts_with('-') {
                is_value = !word.contains('=') && !contains_word(BOOLEAN_FLAGS, word);
            } else if !std::mem::take(&mut is_value) {
                count += 1;
                if word == expected || expected == "*" && count > 1 && word != "server" {
                    return Some(true);
                }
            }
        }
        Some(false)
    }

    fn trailing_newline_failure(&self, fs: ContainerFs<'_>) -> Option<Crash> {
        let has_newline = |name: &&String| {
            self.variables
                .get(*name)
                .and_then(Option::as_ref)
                .is_some_and(|value| value.ends_with('\n'))
        };
        let name = fs
            .program()
            .single_line_variables
            .iter()
            .find(has_newline)
            .filter(|_| self.name.is_none())?;
        Some(CrashKind::TrailingNewline.about(name).exits(1, Span::ZERO))
    }

    fn weak_password_failure(&self, fs: ContainerFs<'_>) -> Option<Crash> {
        let mut rules = fs.program().passwords.iter().filter(|rule| {
            rule.versions.matches_image(&fs.container.image)
                && !rule.unless_mounted.iter().any(|path| fs.is_mounted(path))
                && self.meets_conditions((&rule.when, &rule.unless))
        });
        rules.find_map(|rule| {
            Some(self.password_weakness(rule)?.exits(rule.exit_code.into(), Span::ZERO))
        })
    }

    /// Reports a password that is too short or has too few character classes.
    fn password_weakness(&self, rule: &Password) -> Option<CrashReason> {
        let value = self.variables.get(&rule.variable)?.as_ref()?;
        // The format is `neo4j/secret`, or `none` to disable authentication.
        let value = if rule.after_slash {
            value.split('/').nth(1).unwrap_or_default()
        } else {
            value.as_str()
        };
        let has_class = |kind: fn(&char) -> bool| usize::from(value.chars().any(|ch| kind(&ch)));
        let plain = has_class(char::is_ascii_lowercase)
            + has_class(char::is_ascii_uppercase)
            + has_class(char::is_ascii_digit);
        let all = plain + has_class(|ch| !ch.is_ascii_alphanumeric());
        let (kind, minimum) = match rule.min_kinds {
            _ if value.is_empty() => return None,
            _ if value.chars().count() < rule.min_length => {
                (CrashKind::ShortPassword, rule.min_length)
            }
            (minimum, _) if plain < minimum => (CrashKind::PlainPassword, minimum),
            (_, minimum) if all < minimum => (CrashKind::SimplePassword, minimum),
            _ => return None,
        };
        Some(kind.about(&rule.variable).with_value(minimum))
    }

    /// Reports that both `NAME` and `NAME_FILE` are set.
    fn file_variable_conflict(&self) -> Option<CrashReason> {
        let is_set =
            |name: &str| self.variables.get(name).is_some_and(|value| value.as_deref() != Some(""));
        let mut files = self.variables.keys().filter_map(|key| key.strip_suffix("_FILE"));
        files
            .find(|key| is_set(key) && is_set(&format!("{key}_FILE")))
            .map(|key| CrashKind::VariableAndFile.about(key))
    }
}

#[cfg(test)]
mod tests {
    use crate::api::{ObjectMeta, PodSpec};
    use crate::commands::tests::exit_code;
    use crate::commands::{ProcessEnd, predict_behavior};
    use crate::container_index::ContainerIndex;

    #[test]
    fn programs_exit_without_required_settings() {
        let keycloak = "quay.io/keycloak/keycloak:26.0";
        let kafka = "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:9092";
        let no_listeners = "KAFKA_PROCESS_ROLES=controller KAFKA_NODE_ID=1 CLUSTER_ID=a \
            KAFKA_CONTROLLER_LISTENER_NAMES=C KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093";
        let controller = format!("{no_listeners} KAFKA_LISTENERS=C://:9093");
        let root = "MONGO_INITDB_ROOT_USERNAME=a MONGO_INITDB_ROOT_PASSWORD=b";
        let rows = [
            (keycloak, ["", "start", ""], Some(1)),
            (keycloak, ["", "start --http-enabled=true", ""], Some(1)),
            (keycloak, ["", "start --hostname a.b", ""], Some(1)),
            (keycloak, ["", "start --hostname a.b", "KC_HTTP_ENABLED=true"], None),
            (keycloak, ["", "start --hostname-strict false --http-enabled true", ""], None),
            (keycloak, ["", "start-dev", ""], None),
            (keycloak, ["/opt/keycloak/bin/kc.sh", "start", ""], Some(1)),
            ("minio/minio", ["", "server", ""], Some(1)),
            ("minio/minio", ["", "server --console-address :9001", ""], Some(1)),
            ("minio/minio", ["", "server --console-address :9001 /data", ""], None),
            ("minio/minio", ["minio", "server /data", ""], None),
            ("minio/minio", ["minio", "server /data", "MINIO_ROOT_PASSWORD=longenough"], Some(1)),
            ("hashicorp/vault:1.17", ["", "server", ""], Some(1)),
            ("hashicorp/vault:1.17", ["", "server -dev", ""], None),
            ("apache/kafka:3.8.0", ["", "", ""], None),
            ("apache/kafka:3.8.0", ["", "", kafka], Some(1)),
            ("apache/kafka:3.8.0", ["", "", "KAFKA_NODE_ID=1"], Some(1)),
            ("apache/kafka:3.8.0", ["", "", "KAFKA_HEAP_OPTS=-Xmx512m"], None),
            ("apache/kafka:3.8.0", ["", "", no_listeners], Some(1)),
            ("confluentinc/cp-kafka:7.6.0", ["", "", controller.as_str()], None),
            ("bitnami/mongodb", ["", "", ""], None),
            ("bitnamilegacy/mongodb:7.0", ["", "", "MONGODB_USERNAME=a"], Some(1)),
            ("bitnami/mongodb", ["", "", "MONGODB_USERNAME=a ALLOW_EMPTY_PASSWORD=yes"], None),
            ("bitnami/mongodb", ["", "", "MONGODB_REPLICA_SET_MODE=primary"], Some(1)),
            ("influxdb:2.7", ["", "", "DOCKER_INFLUXDB_INIT_MODE=setup"], Some(1)),
            ("influxdb:3-core", ["", "", "DOCKER_INFLUXDB_INIT_MODE=setup"], None),
            ("opensearchproject/opensearch:2.11.1", ["", "", ""], None),
            ("opensearchproject/opensearch:2.12.0", ["", "", ""], Some(1)),
            ("mongo:7", ["", "--replSet rs0", ""], None),
            ("mongo:7", ["", "--replSet rs0", root], Some(2)),
            ("mongo:7", ["", "--replSet rs0 --keyFile /k", root], None),
            ("mongo:7", ["mongod", "--replSet rs0", root], None),
            ("mongo:7", ["", "", "MONGO_INITDB_ROOT_USERNAME=a"], Some(1)),
            ("registry:2", ["", "", "REGISTRY_AUTH=htpasswd"], Some(2)),
            ("hashicorp/http-echo", ["", "", ""], Some(127)),
            ("hashicorp/http-echo", ["", "-text=hi", ""], None),
            (
                "quay.io/coreos/etcd:v3.5.9",
                ["etcd", "--listen-client-urls=http://0.0.0.0:2379", ""],
                Some(1),
            ),
        ];
        for (image, invocation, code) in rows {
            assert_eq!(exit_code(image, invocation, None), code, "{image} {invocation:?}");
        }
    }

    #[test]
    fn weak_passwords_are_rejected() {
        let sql = "mcr.microsoft.com/mssql/server:2022-latest";
        let search = "opensearchproject/opensearch:2";
        let lax = "NEO4J_AUTH=neo4j/test NEO4J_dbms_security_auth__minimum__password__length=4";
        let off = "OPENSEARCH_INITIAL_ADMIN_PASSWORD=admin DISABLE_SECURITY_PLUGIN=true";
        let influx = |password: &str| {
            let all = "MODE=setup USERNAME=a ORG=b BUCKET=c PASSWORD=";
            format!("{all}{password}")
                .split(' ')
                .fold(String::new(), |all, setting| format!("{all} DOCKER_INFLUXDB_INIT_{setting}"))
        };
        let (short, long) = (influx("short"), influx("long-enough"));
        for (image, env, code) in [
            ("neo4j:5", "NEO4J_AUTH=neo4j/test", Some(70)),
            ("neo4j:5", lax, None),
            ("neo4j:5", "NEO4J_AUTH=neo4j/testtest", None),
            ("neo4j:5", "NEO4J_AUTH=none", None),
            ("neo4j:4.4", "NEO4J_AUTH=neo4j/test", None),
            (sql, "ACCEPT_EULA=Y MSSQL_SA_PASSWORD=secretsecret", Some(1)),
            (sql, "ACCEPT_EULA=Y MSSQL_SA_PASSWORD=Secret-123", None),
            // The server starts, although logins fail.
            (sql, "ACCEPT_EULA=Y", None),
            (search, "OPENSEARCH_INITIAL_ADMIN_PASSWORD=admin-admin1", Some(1)),
            (search, "OPENSEARCH_INITIAL_ADMIN_PASSWORD=LongHorseBattery7", None),
            (search, off, None),
            ("influxdb:2", "DOCKER_INFLUXDB_INIT_PASSWORD=short", None),
            ("influxdb:2.7", short.as_str(), Some(1)),
            ("influxdb:2.7", long.as_str(), None),
            ("postgres:16", "POSTGRES_PASSWORD=a POSTGRES_PASSWORD_FILE=/b", Some(1)),
            ("postgres:16", "POSTGRES_PASSWORD=a", None),
        ] {
            assert_eq!(exit_code(image, ["", "", env], None), code, "{image} {env}");
        }
    }

    #[test]
    fn arguments_in_scripts_are_checked() {
        let spec = serde_json::json!({"containers": [{
            "image": "mongo:7", "command": ["sh", "-c", "exec mongod --replset rs0"],
        }]});
        let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
        let behavior = predict_behavior(
            crate::Catalog::built_in(),
            (&spec, ContainerIndex(0)),
            &ObjectMeta::default(),
            &|_| None,
        );
        assert!(matches!(behavior.map(|behavior| behavior.end), Some(ProcessEnd::Exits(_, 2))));
    }
}
