//! Images that exit when the manifest specifies no command, either immediately or because configuration is
//! missing.

use crate::ProgramModel;
use crate::api::Container;
use crate::crash::{Crash, CrashCertainty, CrashKind};
use crate::kernel::Span;
use crate::reference::{LATEST, official_name, tag};
use crate::version_range::database_version;

use super::command_duration_models::{Argument, contains_word};
use super::environment::Environment;
use super::failures::program_argument_checks::{ProgramInvocation, argument_failure};
use super::filesystem::container_filesystem::ContainerFs;
use super::filesystem::image_contents::ENTRYPOINT_SCRIPT;
use super::image_defaults::is_server;
use super::{CommandBehavior, FileChanges, ProcessEnd, SigtermResponse, StressLoad};

/// Source: docker-library/postgres:docker-entrypoint.sh `docker_error_old_databases`.
const POSTGRES_DATA_DIR_ERROR: &str =
    "Error: in 18+, these Docker images are configured to store database data in a";

const LEGACY_POSTGRES_DIR: &str = "/var/lib/postgresql/data";
const GHOST_SETTINGS: [&str; 4] =
    ["database__connection__host", "database__client", "url__database", "NODE_ENV"];

/// Servers whose options are also checked in unofficial images.
const KNOWN_SERVERS: [&str; 2] = ["postgres", "prometheus"];
/// The time until a misconfigured program exits. Simplified: one typical value is used for all programs.
const TIME_TO_EXIT: Span = Span::secs(1);

/// Predicts how a server fails when one of its settings is invalid or missing.
pub(super) fn invalid_settings_failure(fs: ContainerFs<'_>, env: &Environment) -> Option<Crash> {
    let container = fs.container;
    let variables = env.variables.iter();
    let variables = variables.filter_map(|(name, value)| Some((name.as_str(), value.as_deref()?)));
    let options = container.command.iter().chain(&container.args).map(|arg| arg.as_str());
    let first = container.command.iter().chain(&container.args).next();
    // Without an entrypoint script, all options go directly to the program.
    let passes_options = official_name(&container.image).is_none()
        && first.is_some_and(|arg| {
            arg.starts_with('-')
                || KNOWN_SERVERS.contains(&arg.rsplit('/').next().unwrap_or_default())
        });
    if (is_server(fs.catalog, container) || passes_options)
        && let Some(reason) = fs.program().rejected_setting(&container.image, variables, options)
    {
        return Some(reason.exits(1, TIME_TO_EXIT));
    }
    let command = env.expand_command(&container.command);
    let program = command.first().map(|arg| arg.as_deref().unwrap_or_default());
    let name = program.map(|arg| arg.rsplit('/').next().unwrap_or(arg));
    let name = name.filter(|arg| *arg != ENTRYPOINT_SCRIPT);
    let mut words: Vec<Argument> = command.iter().skip(1).cloned().collect();
    words.extend(env.expand_command(&container.args));
    let (variables, has_more) = (&env.variables, env.has_more);
    let crash =
        argument_failure(fs, ProgramInvocation { name, words: &words, variables, has_more })?;
    Some(Crash { after: TIME_TO_EXIT, ..crash })
}

/// The exit of a container that runs its image's default command, if that command is known to exit.
///
/// Simplified: in reality, an already initialized database volume needs no password.
pub(super) fn default_command_exit(fs: ContainerFs<'_>, env: &Environment) -> Option<Crash> {
    let (container, program) = (fs.container, fs.program());
    // Arguments such as `server /data` or `start-dev` override the default behavior.
    let has_no_args = container.args.is_empty();
    if let Some(code) = program.exit_code.filter(|_| has_no_args) {
        return Some(CrashKind::NoArguments.about(&container.image).exits(code.into(), Span::ZERO));
    }
    let is_set = |variable: &str| {
        env.variables.get(variable).is_some_and(|value| value.as_deref() != Some(""))
    };
    if program.is(ProgramModel::Ghost) && is_ghost_database_missing(container, &is_set) {
        let crash =
            CrashKind::MissingSetting.about(GHOST_SETTINGS.join(" | ")).exits(2, TIME_TO_EXIT);
        let certainty = if env.has_more { CrashCertainty::Likely } else { CrashCertainty::Certain };
        return Some(Crash { certainty, ..crash });
    }
    if program.is(ProgramModel::PostgresSettings)
        && mounts_legacy_postgres_dir(container, program.is(ProgramModel::PostgresImage))
        && !is_set("PGDATA")
    {
        let reason = CrashKind::OldDataDirectory
            .about(LEGACY_POSTGRES_DIR)
            .with_value("/var/lib/postgresql");
        return Some(reason.exits(1, TIME_TO_EXIT).printing(POSTGRES_DATA_DIR_ERROR));
    }
    let setup =
        program.setup.as_ref().filter(|setup| setup.versions.matches_image(&container.image))?;
    if !setup.unless_mounted.is_empty() && fs.has_files_at(&setup.unless_mounted) {
        return None;
    }
    // The options may point to another file, which `required_startup_files` checks.
    let lacks_file =
        has_no_args && !setup.directory.is_empty() && !fs.has_files_at(&setup.directory);
    if lacks_file {
        return Some(
            CrashKind::MissingConfiguration.about(&setup.directory).exits(1, TIME_TO_EXIT),
        );
    }
    let unset = setup.variables.iter().find(|any| !any.iter().any(|name| is_set(name)))?;
    let crash = CrashKind::MissingSetting.about(unset.join(" | ")).exits(1, TIME_TO_EXIT);
    Some(crash.printing(&setup.message).possible_if(env.has_more))
}

/// Since version 5, Ghost requires an external database unless it runs in development mode.
fn is_ghost_database_missing(container: &Container, is_set: &dyn Fn(&str) -> bool) -> bool {
    let first = tag(&container.image).split(['.', '-']).next().unwrap_or_default();
    !contains_word("1 2 3 4", first) && !GHOST_SETTINGS.into_iter().any(is_set)
}

/// PostgreSQL 18 moved its data directory, and exits if a volume is mounted at the old path.
///
/// Source: docker-library/postgres:docker-entrypoint.sh `docker_error_old_databases`.
fn mounts_legacy_postgres_dir(container: &Container, is_official: bool) -> bool {
    let tag = tag(&container.image);
    let version = database_version(tag);
    // A digest-only reference is assumed to be the latest version. A derived image may lag behind it.
    let is_newest = is_official && (["latest", "alpine"].contains(&tag) || tag.contains(':'));
    let is_new = if version == LATEST { is_newest } else { version >= (18, 0) };
    let mut mounts = container.volume_mounts.iter();
    is_new && mounts.any(|mount| mount.mount_path.trim_end_matches('/') == LEGACY_POSTGRES_DIR)
}

impl Crash {
    /// The program's own error message, if `terminationMessagePolicy` makes the kubelet read the log.
    pub(super) fn termination_message(&self, fs: ContainerFs<'_>) -> Option<&str> {
        let is_read = self.is_certain() && !self.message.is_empty() && fs.reads_message_from_log();
        is_read.then_some(&self.message)
    }

    pub(super) fn into_behavior(self, fs: ContainerFs<'_>) -> CommandBehavior {
        let (is_sure, is_open) = (self.is_certain(), self.certainty == CrashCertainty::Possible);
        CommandBehavior {
            end: if is_open {
                ProcessEnd::Unknown(Span::ZERO)
            } else {
                ProcessEnd::Exits(self.after, self.code)
            },
            is_sure,
            serves: (!is_sure).then_some(Span::ZERO),
            last_words: self.termination_message(fs).map(|line| format!("{line}\n…").into()),
            crash: (!is_open).then_some(self),
            ..endless_behavior()
        }
    }
}

/// The behavior of a process that never exits and listens on no port.
pub(super) fn endless_behavior() -> CommandBehavior {
    CommandBehavior {
        starts: true,
        ports: None,
        end: ProcessEnd::Never,
        is_sure: true,
        hangs_on: None,
        term: SigtermResponse::Unknown,
        serves: None,
        load: StressLoad::default(),
        in_vain: None,
        asks: None,
        files: FileChanges::default(),
        last_words: None,
        crash: None,
    }
}

#[cfg(test)]
mod tests {
    use crate::api::{ObjectMeta, PodSpec};
    use crate::commands::{ProcessEnd, predict_behavior};
    use crate::container_index::ContainerIndex;

    #[test]
    fn images_exit_without_required_configuration() {
        let code = |container: serde_json::Value| {
            let spec: PodSpec =
                serde_json::from_value(serde_json::json!({"containers": [container]}))
                    .expect("a pod's spec");
            let behavior = predict_behavior(
                crate::Catalog::built_in(),
                (&spec, ContainerIndex(0)),
                &ObjectMeta::default(),
                &|_| None,
            );
            behavior.and_then(|behavior| match behavior.end {
                ProcessEnd::Exits(_, code) => Some(code),
                ProcessEnd::Never | ProcessEnd::Unknown(_) => None,
            })
        };
        for (image, expected) in [
            ("hello-world", Some(0)),
            ("curlimages/curl:8.10.1", Some(2)),
            ("quay.io/minio/minio", Some(0)),
            ("haproxy:3", Some(1)),
            ("mcr.microsoft.com/mssql/server:2022-latest", Some(1)),
            ("confluentinc/cp-kafka:7.6.0", Some(1)),
            ("couchdb:3", Some(1)),
            ("couchdb:2.3.1", None),
            ("bitnamilegacy/postgresql:16", Some(1)),
            ("ghost:5-alpine", Some(2)),
            ("ghost:4", None),
            ("redis:7", None),
            ("mongo", None),
            ("registry.k8s.io/pause:3.10", None),
            ("shop/mysql", None),
        ] {
            assert_eq!(code(serde_json::json!({"image": image})), expected, "{image}");
        }
        let env = serde_json::json!([
            {"name": "CLUSTER_ID", "value": "MkU3OEVBNTcwNTJENDM2Qk"},
            {"name": "KAFKA_ADVERTISED_LISTENERS", "value": "PLAINTEXT://a:9092"},
            {"name": "KAFKA_CONTROLLER_LISTENER_NAMES", "value": "CONTROLLER"},
            {"name": "KAFKA_CONTROLLER_QUORUM_VOTERS", "value": "1@a:9093"},
            {"name": "KAFKA_NODE_ID", "value": "1"},
            {"name": "KAFKA_PROCESS_ROLES", "value": "broker"},
        ]);
        let kafka = serde_json::json!({"image": "confluentinc/cp-kafka", "env": env});
        assert_eq!(code(kafka), None);
        let args = serde_json::json!({"image": "minio/minio", "args": ["server", "/data"]});
        assert_eq!(code(args), None);
        let with_mount = |image: &str, path: &str, args: &[&str]| {
            let mounts = [serde_json::json!({"name": "v", "mountPath": path})];
            code(serde_json::json!({"image": image, "args": args, "volumeMounts": mounts}))
        };
        assert_eq!(with_mount("haproxy:2.9", "/c", &["-f", "/c/haproxy.cfg"]), None);
        assert_eq!(with_mount("haproxy:2.9", "/c", &["-f", "/d/haproxy.cfg"]), Some(1));
        assert_eq!(with_mount("haproxy:2.9", "/c", &[]), Some(1));
        assert_eq!(with_mount("couchdb:3.3", "/opt/couchdb/etc/local.d", &[]), None);
        assert_eq!(with_mount("couchdb:3.3", "/opt/couchdb/data", &[]), Some(1));
    }
}
