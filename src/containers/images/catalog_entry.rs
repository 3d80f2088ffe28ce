//! Defines the fields of a catalogue entry. They are documented in `book/manual/catalog.md`.

use serde::Deserialize;

use crate::catalog_rule_types::{
    ArgumentPrefix, Capabilities, ConfigFile, Configuration, DataDirectory, DefaultBehavior,
    Dependency, DirectStart, EmptyDirectory, Entrypoint, HealthSwitch, ImageContents, ImageVolume,
    MemoryRule, OptionsRule, Pages, Password, PortSwitch, RemovedNames, RequirementRule,
    ServiceConflict, SetupRule, StartupWrites, StopSignalRule, TagPorts, TagStopSignal, Tools,
    UserRule,
};
use crate::custom_resource_effects::CustomResourceRule;
use crate::servers::Server;
use crate::version_range::ImageVersionRange;
use crate::word_list::{ContainsName as _, WordList};

/// Merges a field of a variant into the same field of its parent entry. Lists are extended, and other values
/// are replaced.
trait MergeVariant {
    fn join(&mut self, variant: &Self);
}

impl<T: Clone> MergeVariant for Vec<T> {
    fn join(&mut self, variant: &Self) {
        self.extend_from_slice(variant);
    }
}

impl<T: Clone> MergeVariant for Option<T> {
    fn join(&mut self, variant: &Self) {
        if variant.is_some() {
            self.clone_from(variant);
        }
    }
}

impl MergeVariant for bool {
    fn join(&mut self, variant: &Self) {
        *self |= variant;
    }
}

/// Declares [`Program`] so that no field can be left out of `join`.
macro_rules! program {
    ($($(#[$doc:meta])* $visibility:vis $name:ident: $kind:ty,)+) => {
        /// The known behavior of an image's program. The default describes an unknown program.
        #[derive(Clone, Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct Program {
            /// The image repositories. A leading or trailing `*` is a wildcard.
            pub(crate) repositories: Vec<String>,
            /// Overrides that apply to only some of these repositories.
            pub(crate) variants: Vec<Program>,
            /// The rules that describe what the controllers of custom resources do. They apply regardless of
            /// the image.
            pub(crate) custom_resources: Vec<CustomResourceRule>,
            $($(#[$doc])* $visibility $name: $kind,)+
        }

        impl Program {
            pub(crate) fn join(&mut self, variant: &Program) {
                $(MergeVariant::join(&mut self.$name, &variant.$name);)+
            }
        }
    };
}

program! {
    /// The Rust-coded behavior models that apply to this program.
    pub(crate) models: Vec<ProgramModel>,
    /// The image's `USER`. The first matching rule wins.
    pub(crate) users: Vec<UserRule>,
    /// The behavior when no command is given.
    pub(crate) runs: Option<DefaultBehavior>,
    /// Whether the image's interactive prompt is a language interpreter rather than a shell.
    pub(crate) interpreter: bool,
    /// If the image tag contains one of these substrings, the image runs a server instead of its default
    /// behavior.
    pub(crate) server_tags: Vec<String>,
    /// The exit code, if the program exits immediately without arguments.
    pub(crate) exit_code: Option<u8>,
    pub(crate) entrypoint: Option<Entrypoint>,
    pub(crate) argument_prefixes: Vec<ArgumentPrefix>,
    pub(crate) direct_start: Option<DirectStart>,
    /// The extra startup time before the program listens.
    pub(crate) startup_seconds: Option<u16>,
    /// The signal that stops the container in place of SIGTERM.
    pub(crate) stop_signal: Option<StopSignalRule>,
    pub(crate) tag_stop_signals: Vec<TagStopSignal>,
    /// Whether the image's default command has no handler for SIGTERM.
    pub(crate) ignores_sigterm: bool,
    /// The memory in use right after startup.
    pub(crate) memory: Option<MemoryRule>,
    /// The memory usage of the idle program in MiB, regardless of the container's request.
    pub(crate) idle_mebibytes: Option<u16>,
    /// The minimum memory use when no heap size is configured.
    pub(crate) default_heap: Option<MemoryRule>,
    /// Whether the program touches its whole heap at startup.
    pub(crate) touches_heap: bool,
    /// Whether the program requires a raised `vm.max_map_count`.
    pub needs_max_map_count: bool,
    /// Whether the program sets up its node's pod network.
    pub network_agent: bool,
    /// The default listening ports.
    pub(crate) ports: Vec<u16>,
    pub(crate) tag_ports: Vec<TagPorts>,
    pub(crate) port_switches: Vec<PortSwitch>,
    /// Whether settings or plugins can open additional ports without mentioning the port numbers.
    pub opens_more_ports: bool,
    /// Health check ports, which manifests often probe without declaring them.
    pub(crate) health_ports: Vec<u16>,
    pub(crate) health_switch: Option<HealthSwitch>,
    /// Whether TLS and gRPC are off unless configured.
    pub(crate) no_tls: bool,
    /// Whether the program does not serve HTTP.
    pub(crate) no_http: bool,
    pub(crate) pages: Option<Pages>,
    /// Whether `ports` is fixed, that is, no argument, mount or variable except `port_variable` can change it.
    pub(crate) fixed_ports: bool,
    /// The environment variable whose value replaces `ports`.
    pub(crate) port_variable: Option<String>,
    /// The complete list of HTTP paths that the program serves on `ports`. Empty if unknown.
    pub(crate) http_paths: Vec<String>,
    /// The responses and log lines of the image's servers. If the container's command starts several, the
    /// last one applies.
    pub(crate) servers: Vec<Server>,
    pub(crate) depends_on: Option<Dependency>,
    pub(crate) options: Option<OptionsRule>,
    /// The names of the settings that the program accepts. The Redis and PostgreSQL models use them for
    /// validation.
    pub(crate) settings: Option<WordList>,
    pub(crate) removed_options: Vec<RemovedNames>,
    /// Environment variables that make the program exit, regardless of their value.
    pub(crate) removed_variables: Vec<String>,
    /// Variable and value pairs that make the program exit.
    pub(crate) rejected_values: Vec<(String, String)>,
    /// Whether a value can be set by `NAME` or `NAME_FILE`, but not both.
    pub(crate) file_variables: bool,
    pub(crate) setup: Option<SetupRule>,
    pub(crate) requires: Vec<RequirementRule>,
    pub(crate) passwords: Vec<Password>,
    /// The variables that make the entrypoint exit if their value ends in a newline.
    pub(crate) single_line_variables: Vec<String>,
    pub(crate) service_conflicts: Vec<ServiceConflict>,
    pub(crate) contents: Option<ImageContents>,
    pub(crate) removed_executables: Vec<RemovedNames>,
    /// Programs that the image has or lacks. The first applicable rule that lists a program is used.
    pub(crate) tools: Vec<Tools>,
    /// Whether the image contains only its program, unless the tag contains `alpine`.
    pub(crate) no_shell: bool,
    /// Whether the image sets no environment variables except `PATH`.
    pub(crate) no_variables: bool,
    /// The image's `WORKDIR`.
    pub(crate) working_directory: Option<String>,
    /// Files in the image that users commonly mount over.
    pub files: Vec<String>,
    /// Directories in the image that users commonly mount over.
    pub directories: Vec<String>,
    /// The configuration file, which a volume mount must not hide.
    pub configuration: Option<Configuration>,
    pub(crate) reads: Option<ConfigFile>,
    pub(crate) writes: Option<StartupWrites>,
    /// The image's `VOLUME`s.
    pub(crate) volumes: Vec<ImageVolume>,
    pub(crate) data_directory: Option<DataDirectory>,
    pub(crate) empty_directory: Option<EmptyDirectory>,
    pub(crate) capabilities: Option<Capabilities>,
    /// The versions whose executable does not run without `NET_BIND_SERVICE`.
    pub(crate) needs_net_bind_service: Option<ImageVersionRange>,
}

/// Behavior that cannot be expressed as data. Each variant enables a model written in Rust.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Model")]
pub enum ProgramModel {
    /// Behaves like [`ProgramModel::Liveness`] with the argument `liveness`.
    Agnhost,
    /// Docker Hub images with this name have the same ports, regardless of owner.
    AnyOwner,
    /// Issues the Secrets for Certificates.
    CertManager,
    /// The entrypoint runs its arguments if they are a command. Otherwise it passes them to `curl`.
    Curl,
    /// Models distroless images: only `debug` tags include a shell, base images contain no program, and
    /// `nonroot` tags set a non-root user.
    Distroless,
    /// Models Ghost, which requires a separate database from version 5 onward.
    Ghost,
    /// The health endpoint depends on the version and options.
    Keycloak,
    /// HTTP probes fail after ten seconds.
    Liveness,
    /// Models MinIO, whose listening ports depend on its command-line options.
    Minio,
    /// Models MySQL, where options and configuration files can reduce memory use or make the server ignore
    /// `lost+found`.
    Mysql,
    /// Models NATS, whose monitoring port can be opened by command-line options.
    Nats,
    /// The configuration files are parsed and validated.
    Nginx,
    /// Models the Node.js entrypoint, which passes the first argument to `node` if that argument is not a
    /// command.
    Node,
    /// Applies the official PostgreSQL image's requirements for its data directory.
    PostgresImage,
    /// Validates PostgreSQL settings against their supported versions, units and ranges.
    PostgresSettings,
    /// `python -m` fails for a server that is not installed.
    Python,
    /// Validates Redis options against `settings` and checks the units of size values.
    Redis,
    /// The arguments determine CPU and memory use.
    Stress,
    /// Models Traefik's settings from environment variables and files, its internal port and its `/ping`
    /// endpoint.
    Traefik,
    /// Models Vault, whose server starts in the sealed state.
    Vault,
}

impl Program {
    /// The groups of environment variables that the program needs to start. One of each group must be set.
    pub fn required_variables(&self) -> &[Vec<String>] {
        self.setup.as_ref().map_or(&[], |setup| &setup.variables)
    }

    /// Whether the entry enables `model`.
    pub fn is(&self, model: ProgramModel) -> bool {
        self.models.contains(&model)
    }

    /// Whether the program can serve health checks on `port`.
    pub fn has_health_port(&self, port: i32) -> bool {
        self.health_ports.iter().any(|health| i32::from(*health) == port)
    }

    /// The setting that opens `port`.
    pub fn switch_of(&self, port: i32) -> Option<&str> {
        let switch = self.port_switches.iter().find(|switch| i32::from(switch.port) == port)?;
        Some(&switch.word)
    }

    /// Whether this version of the image no longer contains `executable`.
    pub(crate) fn is_executable_removed(&self, image: &str, executable: &str) -> bool {
        let mut removed = self.removed_executables.iter();
        removed.any(|rule| rule.versions.matches_image(image) && rule.names.has(executable))
    }
}
