//! Checks the arguments of well-known programs: unknown arguments and missing required settings.
//!
//! Simplified: a volume that another program has filled before may say some of it, too.

use crate::Model;
use crate::catalog_rule_types::{Password, Requirement};
use crate::kernel::OrderedMap;
use crate::rules::unknown_options;
use crate::word_list::Names as _;

use super::command_duration_models::{Argument, is_in};
use super::container_filesystem::Inside;
use super::service_env_conflicts;

/// What a program is told.
#[derive(Clone, Copy)]
pub(super) struct Told<'t> {
    /// Its name; none for the image's own, which an entry point of the image starts.
    pub(super) name: Option<&'t str>,
    pub(super) words: &'t [Argument],
    pub(super) variables: &'t OrderedMap<String, Argument>,
    /// Others may have been brought.
    pub(super) has_more: bool,
}

/// Options without a value, of the programs that must be told a word.
const SWITCHES: &str = "--anonymous --json --quiet";

/// How a program ends because of what it is told; the second is false when that hangs on a value that
/// nobody knows. None: it begins its work.
pub(super) fn refused(inside: Inside<'_>, told: Told<'_>) -> Option<(i32, bool)> {
    if let Some(code) = service_env_conflicts::ended(inside, &told) {
        return Some((code, true));
    }
    let image = inside.container.image.as_str();
    let first = match told.words.first() {
        None => None,
        Some(first) => Some(first.as_deref()?),
    };
    let skips = unknown_options::begins(inside.catalog, image, told.name, first)?;
    let told = Told { words: &told.words[skips..], ..told };
    let words: Vec<&str> = told.words.iter().flatten().map(String::as_str).collect();
    // With a file of its own it reads nothing else.
    let reads_file = inside.program().is(Model::Traefik) && inside.is_mounted("/etc/traefik");
    let code = unknown_options::refused(inside.catalog, image, &words).filter(|_| !reads_file);
    if code.is_some() {
        return code.map(|code| (code, true));
    }
    if let Some(code) = told.spurned(inside) {
        return Some((code, true));
    }
    let mut names = told.variables.keys();
    let is_read = !reads_file && !words.iter().any(|own| own.starts_with('-'));
    let is_wrong = is_read
        && names.any(|own| unknown_options::is_misnamed(inside.catalog, image, own))
        || told.name.is_none() && inside.program().file_variables && told.says_twice();
    if is_wrong { Some((1, true)) } else { told.lacks(inside) }
}

impl Told<'_> {
    /// How the program ends because it is not told enough.
    fn lacks(&self, inside: Inside<'_>) -> Option<(i32, bool)> {
        // `--hostname=$(HOST)`: nobody knows the word, and yet it says something.
        let is_open = self.words.iter().any(Option::is_none);
        let may_say = |own: &str| is_open && own.starts_with(['-', '*']);
        let unmet = inside.program().requires.iter().filter(|own| {
            own.versions.has_tag_of(&inside.container.image)
                && (!own.by_entrypoint || self.name.is_none())
                && (own.unless_mounted.is_empty() || !inside.is_mounted(&own.unless_mounted))
                && own.when.iter().all(|it| self.says_except(it, &own.except) == Some(true))
                && !own.one_of.iter().any(|it| may_say(it) || self.says(it) == Some(true))
        });
        let is_sure = |own: &Requirement| self.meets((&[], &own.one_of));
        unmet.map(|own| (own.exit_code.into(), is_sure(own))).max_by_key(|(_, is_sure)| *is_sure)
    }

    /// Whether surely all conditions of `when` hold, and surely none of `unless`.
    pub(super) fn meets(&self, (when, unless): (&[String], &[String])) -> bool {
        when.iter().all(|own| self.says(own) == Some(true))
            && unless.iter().all(|own| self.says(own) == Some(false))
    }

    /// Whether something is said; none when nobody can tell.
    fn says(&self, what: &str) -> Option<bool> {
        self.says_except(what, &[])
    }

    /// The same, where a `NAME_*` does not mean the variables in `except`.
    fn says_except(&self, what: &str, except: &[String]) -> Option<bool> {
        let (name, wanted) = what.split_once('=').map_or((what, None), |(a, b)| (a, Some(b)));
        if name.starts_with('-') {
            return self.has_option(name.trim_start_matches('-'), wanted);
        }
        if !name.starts_with(|letter: char| letter.is_ascii_uppercase()) {
            return self.has_word(name);
        }
        if let Some(start) = name.strip_suffix('*') {
            let is_setting = |own: &String| own.starts_with(start) && !except.has(own);
            let is_said = self.variables.keys().any(is_setting);
            return (is_said || !self.has_more).then_some(is_said);
        }
        match self.variables.get(name) {
            Some(Some(value)) => {
                Some(wanted.map_or(!value.is_empty(), |own| own.eq_ignore_ascii_case(value)))
            }
            Some(None) => wanted.is_none().then_some(true),
            None => (!self.has_more).then_some(false),
        }
    }

    fn has_option(&self, name: &str, wanted: Option<&str>) -> Option<bool> {
        for (place, word) in self.words.iter().enumerate() {
            let word = word.as_deref()?;
            let Some(option) = word.strip_prefix('-') else { continue };
            let option = option.strip_prefix('-').unwrap_or(option);
            let (own, value) = option.split_once('=').map_or((option, None), |(a, b)| (a, Some(b)));
            if own != name {
                continue;
            }
            let Some(wanted) = wanted else { return Some(true) };
            let next = self.words.get(place + 1).and_then(|own| own.as_deref());
            let value = value.or(next).unwrap_or_default();
            return Some(value.eq_ignore_ascii_case(wanted));
        }
        Some(false)
    }

    /// Whether a word is there that is neither an option nor its value; `*` is any but the first.
    fn has_word(&self, wanted: &str) -> Option<bool> {
        let mut is_value = false;
        let mut count = 0;
        for word in self.words {
            let word = word.as_deref()?;
            if word.starts_with('-') {
                is_value = !word.contains('=') && !is_in(SWITCHES, word);
            } else if !std::mem::take(&mut is_value) {
                count += 1;
                if word == wanted || wanted == "*" && count > 1 && word != "server" {
                    return Some(true);
                }
            }
        }
        Some(false)
    }

    /// How the program ends because of a password that it does not take.
    fn spurned(&self, inside: Inside<'_>) -> Option<i32> {
        let mut own = inside.program().passwords.iter().filter(|own| {
            own.versions.has_tag_of(&inside.container.image)
                && !own.unless_mounted.iter().any(|it| inside.is_mounted(it))
                && self.meets((&own.when, &own.unless))
        });
        own.find(|own| self.is_weak(own)).map(|own| own.exit_code.into())
    }

    /// Whether a password is too short or too plain.
    fn is_weak(&self, own: &Password) -> bool {
        let Some(Some(value)) = self.variables.get(&own.variable) else { return false };
        // `neo4j/secret`; `none` means that it needs no password.
        let value = if own.after_slash {
            value.split('/').nth(1).unwrap_or_default()
        } else {
            value.as_str()
        };
        let is_there = |kind: fn(&char) -> bool| usize::from(value.chars().any(|own| kind(&own)));
        let plain = is_there(char::is_ascii_lowercase)
            + is_there(char::is_ascii_uppercase)
            + is_there(char::is_ascii_digit);
        let all = plain + is_there(|own| !own.is_ascii_alphanumeric());
        let is_short = value.chars().count() < own.min_length;
        !value.is_empty() && (is_short || plain < own.min_kinds.0 || all < own.min_kinds.1)
    }

    /// Whether a value is given twice: as it is, and as the name of a file that has it.
    fn says_twice(&self) -> bool {
        let is_set =
            |name: &str| self.variables.get(name).is_some_and(|value| value.as_deref() != Some(""));
        let mut files = self.variables.keys().filter_map(|own| own.strip_suffix("_FILE"));
        files.any(|own| is_set(own) && is_set(&format!("{own}_FILE")))
    }
}

#[cfg(test)]
mod tests {
    use crate::aliases::shell::{End, course};
    use crate::api::{ObjectMeta, PodSpec};
    use crate::container_index::ContainerIndex;
    use crate::shell::tests::ends;

    #[test]
    fn programs_are_told_all_that_they_need() {
        let keycloak = "quay.io/keycloak/keycloak:26.0";
        let kafka = "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:9092";
        let deaf = "KAFKA_PROCESS_ROLES=controller KAFKA_NODE_ID=1 CLUSTER_ID=a \
            KAFKA_CONTROLLER_LISTENER_NAMES=C KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093";
        let controller = format!("{deaf} KAFKA_LISTENERS=C://:9093");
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
            ("apache/kafka:3.8.0", ["", "", deaf], Some(1)),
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
        for (image, told, code) in rows {
            assert_eq!(ends(image, told, None), code, "{image} {told:?}");
        }
    }

    #[test]
    fn some_passwords_are_too_plain() {
        let sql = "mcr.microsoft.com/mssql/server:2022-latest";
        let search = "opensearchproject/opensearch:2";
        let lax = "NEO4J_AUTH=neo4j/test NEO4J_dbms_security_auth__minimum__password__length=4";
        let off = "OPENSEARCH_INITIAL_ADMIN_PASSWORD=admin DISABLE_SECURITY_PLUGIN=true";
        let influx = |password: &str| {
            let all = "MODE=setup USERNAME=a ORG=b BUCKET=c PASSWORD=";
            format!("{all}{password}")
                .split(' ')
                .fold(String::new(), |all, own| format!("{all} DOCKER_INFLUXDB_INIT_{own}"))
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
            // It starts, and nobody can log in.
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
            assert_eq!(ends(image, ["", "", env], None), code, "{image} {env}");
        }
    }

    #[test]
    fn scripts_tell_programs_as_well() {
        let spec = serde_json::json!({"containers": [{
            "image": "mongo:7", "command": ["sh", "-c", "exec mongod --replset rs0"],
        }]});
        let spec: PodSpec = serde_json::from_value(spec).expect("a pod's spec");
        let course = course((&spec, ContainerIndex(0)), &ObjectMeta::default(), &|_| None);
        assert!(matches!(course.map(|own| own.end), Some(End::Exits(_, 2))));
    }
}
