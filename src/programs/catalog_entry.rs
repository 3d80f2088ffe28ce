//! The fields of a catalogue entry. `book/manual/catalog.md` is their reference.

use serde::Deserialize;

use crate::catalog_rule_types::{
    ArgumentPrefix, Capabilities, ConfigFile, Configuration, Contents, DataDirectory, Dependency,
    DirectStart, EmptyDirectory, Entrypoint, HealthSwitch, Memory, Options, Pages, Password,
    PortSwitch, Removed, Requirement, Runs, ServiceConflict, Setup, TagPorts, UserRule, Writes,
};
use crate::version_range::Versions;
use crate::word_list::{Names as _, Words};

/// How the field of a variant joins that of its entry: a list grows, any other value is replaced.
trait Join {
    fn join(&mut self, variant: &Self);
}

impl<T: Clone> Join for Vec<T> {
    fn join(&mut self, variant: &Self) {
        self.extend_from_slice(variant);
    }
}

impl<T: Clone> Join for Option<T> {
    fn join(&mut self, variant: &Self) {
        if variant.is_some() {
            self.clone_from(variant);
        }
    }
}

impl Join for bool {
    fn join(&mut self, variant: &Self) {
        *self |= variant;
    }
}

/// Declares [`Program`] so that no field can be left out of `join`.
macro_rules! program {
    ($($(#[$doc:meta])* $visibility:vis $name:ident: $kind:ty,)+) => {
        /// What is known of the program of an image. The default knows nothing.
        #[derive(Clone, Debug, Default, Deserialize)]
        #[serde(default, deny_unknown_fields)]
        pub struct Program {
            /// The repositories of its images; `*` at either end stands for any text.
            pub(crate) repositories: Vec<String>,
            /// What holds for some of these repositories only.
            pub(crate) variants: Vec<Program>,
            $($(#[$doc])* $visibility $name: $kind,)+
        }

        impl Program {
            pub(crate) fn join(&mut self, variant: &Program) {
                $(Join::join(&mut self.$name, &variant.$name);)+
            }
        }
    };
}

program! {
    /// Behavior that is written in Rust.
    pub(crate) models: Vec<Model>,
    /// The image's `USER`; the first rule that applies counts.
    pub(crate) users: Vec<UserRule>,
    /// What it does without a command.
    pub(crate) runs: Option<Runs>,
    /// It runs a server instead when its tag contains one of these.
    pub(crate) server_tags: Vec<String>,
    /// Without arguments it exits at once, with this code.
    pub(crate) exit_code: Option<u8>,
    pub(crate) entrypoint: Option<Entrypoint>,
    pub(crate) argument_prefixes: Vec<ArgumentPrefix>,
    pub(crate) direct_start: Option<DirectStart>,
    /// How much longer than usual it takes until it listens.
    pub(crate) startup_seconds: Option<u16>,
    /// What it holds as soon as it has started.
    pub(crate) memory: Option<Memory>,
    /// What it holds at least when nobody sets the size of its heap.
    pub(crate) default_heap: Option<Memory>,
    /// It touches its whole heap at once.
    pub(crate) touches_heap: bool,
    /// It starts only on a node with a raised `vm.max_map_count`.
    pub needs_max_map_count: bool,
    /// It sets up the pod network of its node.
    pub network_agent: bool,
    /// Where it listens when nobody says otherwise.
    pub(crate) ports: Vec<u16>,
    pub(crate) tag_ports: Vec<TagPorts>,
    pub(crate) port_switches: Vec<PortSwitch>,
    /// Its settings and plugins open further ports without naming them.
    pub opens_more_ports: bool,
    /// Where it answers health checks, which manifests probe and seldom list among the ports.
    pub(crate) health_ports: Vec<u16>,
    pub(crate) health_switch: Option<HealthSwitch>,
    /// It speaks neither TLS nor gRPC until it is told to.
    pub(crate) no_tls: bool,
    /// It speaks no HTTP at all.
    pub(crate) no_http: bool,
    pub(crate) pages: Option<Pages>,
    pub(crate) depends_on: Option<Dependency>,
    pub(crate) options: Option<Options>,
    /// The names of its settings, for its model.
    pub(crate) settings: Option<Words>,
    pub(crate) removed_options: Vec<Removed>,
    /// Variables with which it exits, whatever their value.
    pub(crate) removed_variables: Vec<String>,
    /// Variables and the values with which it exits.
    pub(crate) rejected_values: Vec<(String, String)>,
    /// It takes a value from `NAME` or from the file that `NAME_FILE` names, but not both.
    pub(crate) file_variables: bool,
    pub(crate) setup: Option<Setup>,
    pub(crate) requires: Vec<Requirement>,
    pub(crate) passwords: Vec<Password>,
    pub(crate) service_conflicts: Vec<ServiceConflict>,
    pub(crate) contents: Option<Contents>,
    pub(crate) removed_executables: Vec<Removed>,
    /// The image has nothing but its own program, unless its tag contains `alpine`.
    pub(crate) no_shell: bool,
    /// The image sets no variables but `PATH`.
    pub(crate) no_variables: bool,
    /// The image's `WORKDIR`.
    pub(crate) working_directory: Option<String>,
    /// Files of the image where people mount their own.
    pub files: Vec<String>,
    /// Directories of the image where people mount their own.
    pub directories: Vec<String>,
    /// The file that a volume must not hide.
    pub configuration: Option<Configuration>,
    pub(crate) reads: Option<ConfigFile>,
    pub(crate) writes: Option<Writes>,
    pub(crate) data_directory: Option<DataDirectory>,
    pub(crate) empty_directory: Option<EmptyDirectory>,
    pub(crate) capabilities: Option<Capabilities>,
    /// The versions whose executable does not run without `NET_BIND_SERVICE`.
    pub(crate) needs_net_bind_service: Option<Versions>,
}

/// Behavior that cannot be data. Each variant names the code that an entry turns on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Model {
    /// With the argument `liveness` it is [`Model::Liveness`].
    Agnhost,
    /// Copies under any owner on Docker Hub have the same ports.
    AnyOwner,
    /// It issues the Secrets of Certificates.
    CertManager,
    /// No shell without the tag `debug`, no program in the base images, a user with the tag `nonroot`.
    Distroless,
    /// It needs a database of its own since version 5.
    Ghost,
    /// Where it answers health checks, by version and options.
    Keycloak,
    /// Its HTTP probes fail after ten seconds.
    Liveness,
    /// Which ports its options open.
    Minio,
    /// Options and files that make it smaller, or make it ignore `lost+found`.
    Mysql,
    /// Whether its options open the monitoring port.
    Nats,
    /// Its configuration files are parsed and checked.
    Nginx,
    /// The entrypoint runs `node` with an argument that is no command.
    Node,
    /// The official image's rules for its data directory.
    PostgresImage,
    /// The versions, units and ranges of the `settings`.
    PostgresSettings,
    /// `python -m` fails for a server that is not installed.
    Python,
    /// Its options are the `settings`; sizes have units.
    Redis,
    /// Its arguments say how much CPU and memory it takes.
    Stress,
    /// Its settings as variables and in a file, its inner port and its ping.
    Traefik,
    /// It starts sealed.
    Vault,
}

impl Program {
    /// Whether the entry names a model.
    #[must_use]
    pub fn is(&self, model: Model) -> bool {
        self.models.contains(&model)
    }

    /// Whether it answers health checks on `port`, at least when it is told to.
    #[must_use]
    pub fn has_health_port(&self, port: i32) -> bool {
        self.health_ports.iter().any(|own| i32::from(*own) == port)
    }

    /// The word among its settings that opens `port`.
    #[must_use]
    pub fn switch_of(&self, port: i32) -> Option<&str> {
        let switch = self.port_switches.iter().find(|own| i32::from(own.port) == port)?;
        Some(&switch.word)
    }

    /// Whether an executable is not in this version of the image any more.
    pub(crate) fn lacks(&self, image: &str, executable: &str) -> bool {
        let mut removed = self.removed_executables.iter();
        removed.any(|own| own.versions.has_tag_of(image) && own.names.has(executable))
    }
}
