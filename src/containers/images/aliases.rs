//! Compatibility wrappers that preserve the module paths and function signatures of release 0.1.0. They use
//! the built-in catalogue.

/// Preserves the `prova::runtime::shell` path from release 0.1.0.
pub mod shell {
    #[doc(hidden)]
    pub use self::{
        FileChanges as Files, LOCALHOST as HERE, ProcessEnd as End, ServiceDependency as Need,
        ServiceLinks as Links, SigtermResponse as Term, StressLoad as Load,
        is_bound_only_to_localhost as is_local, may_override_ports as is_set,
    };
    use crate::Catalog;
    use crate::api::pod_probes::Probe;
    use crate::api::{Container, ObjectMeta, PodSpec, Str};
    use crate::container_index::ContainerIndex;
    use crate::kernel::Span;
    use crate::probe_outcome::ProbeOutcome;

    pub use crate::commands::{
        CommandBehavior, CommandBehavior as Course, FileChanges, LOCALHOST, NESTING_MAX,
        NOT_STARTED, ProcessEnd, ServiceDependency, ServiceLinks, ServiceLookup,
        ServiceLookup as Sight, SigtermResponse, StressLoad, TERMINATED,
        is_bound_only_to_localhost, may_override_ports,
    };

    type ContainerRef<'s> = (&'s PodSpec, ContainerIndex);

    macro_rules! built_in {
        ($($name:ident = $function:ident($($argument:ident: $kind:ty),+) -> $result:ty;)+) => {$(
            pub fn $name($($argument: $kind),+) -> $result {
                crate::commands::$function(Catalog::built_in(), $($argument),+)
            }
        )+};
    }

    built_in! {
        answers_health = is_serving_health_checks(container: &Container, port: i32) -> Option<bool>;
        beside = predict_exec(container: ContainerRef<'_>, command: &[Str], files: FileChanges, sight: Sight<'_>)
            -> (Option<Span>, Option<i32>);
        course = predict_behavior(container: ContainerRef<'_>, meta: &ObjectMeta, sight: Sight<'_>) -> Option<CommandBehavior>;
        course_among = predict_behavior_with_links(container: ContainerRef<'_>, meta: &ObjectMeta, services: (Sight<'_>, Option<ServiceLinks<'_>>))
            -> Option<CommandBehavior>;
        falters = runtime_probe_failure(running: (&Container, Span), probe: &Probe, sight: Sight<'_>) -> Option<ProbeOutcome>;
        is_barred = is_non_executable_mount(container: ContainerRef<'_>, program: &str) -> bool;
        is_namesake = is_private_lookalike(container: &Container) -> bool;
        is_server = is_server(container: &Container) -> bool;
        is_told_file = first_arg_is_operand(container: &Container) -> bool;
        opens_by_options = is_port_opened_by_options(container: &Container, port: i32) -> Option<bool>;
        ports = known_ports(container: &Container) -> Option<Vec<i32>>;
        refuses = known_probe_failure(container: ContainerRef<'_>, probe: &Probe) -> Option<ProbeOutcome>;
        serves = is_long_running(container: &Container) -> bool;
    }

    impl FileChanges {
        #[doc(hidden)]
        pub fn unseen(spec: &PodSpec, index: ContainerIndex) -> Self {
            FileChanges::at_start(Catalog::built_in(), spec, index)
        }
    }
}

/// Preserves the `prova::runtime::listens` function from release 0.1.0.
pub fn listens(container: &crate::api::Container, port: i32) -> Option<bool> {
    crate::rules::is_listening_on(crate::Catalog::built_in(), container, port)
}

/// Preserves the `prova::wire::image_facts` path from release 0.1.0.
pub mod image_facts {
    use std::sync::LazyLock;

    use crate::Catalog;
    use crate::Program;
    use crate::kernel::OrderedMap;
    use crate::reference::repository;
    use crate::rules::resource_estimates::memory_for_version;

    /// The OpenTelemetry collectors.
    /// Source: open-telemetry/opentelemetry-collector-releases:distributions.
    pub const OPEN_TELEMETRY: &str = "\
        otel/opentelemetry-collector otel/opentelemetry-collector-contrib otel/opentelemetry-collector-k8s \
        open-telemetry/opentelemetry-collector-releases/opentelemetry-collector \
        open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-contrib \
        open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-k8s";

    #[derive(Clone, Copy, Debug)]
    pub struct Facts {
        program: &'static Program,
        pub starts: u64,
        pub memory: u64,
        pub health: &'static [i32],
        pub needs: Option<Server>,
    }

    #[derive(Clone, Copy, Debug)]
    pub struct Server {
        pub variables: &'static [&'static str],
        pub usual: &'static str,
        pub port: i32,
        pub port_variable: &'static str,
        pub unless: &'static [(&'static str, &'static str)],
        pub data: &'static str,
        pub ends: Option<i32>,
    }

    /// Built on the first call of [`facts_of`]; its slices live as long as the catalogue does.
    static FACTS: LazyLock<OrderedMap<String, Facts>> = LazyLock::new(|| {
        let files = crate::built_in_catalog_files::FILES.iter();
        let entries =
            files.filter_map(|(_, text)| crate::parse_catalog_entry::parse_program(text).ok());
        let names = entries.flat_map(|entry| entry.repositories);
        names
            .filter_map(|name| {
                facts(Catalog::built_in().program_for_repository(&name)).map(|spec| (name, spec))
            })
            .collect()
    });

    fn facts(program: &'static Program) -> Option<Facts> {
        let needs = program.depends_on.as_ref().map(|spec| Server {
            variables: Vec::from_iter(spec.variables.iter().map(String::as_str)).leak(),
            usual: &spec.host,
            port: spec.port.into(),
            port_variable: &spec.port_variable,
            unless: Vec::from_iter(spec.unless.iter().map(|(name, value)| (&**name, &**value)))
                .leak(),
            data: spec.data_mounts.join(" ").leak(),
            ends: spec.exit_code.map(i32::from),
        });
        let health = Vec::from_iter(program.health_ports.iter().copied().map(i32::from)).leak();
        let starts = program.startup_seconds.unwrap_or(0).into();
        let memory = program.memory.map_or(0, |spec| spec.mebibytes.into());
        let has_rules = program.settings.is_some() || !program.removed_options.is_empty();
        let is_known = has_rules || memory > 0 || needs.is_some() || !health.is_empty();
        is_known.then_some(Facts { program, starts, memory, health, needs })
    }

    pub fn facts_of(image: &str) -> Option<&'static Facts> {
        FACTS.get(repository(image))
    }

    pub fn least_memory(image: &str) -> u64 {
        memory_for_version(Catalog::built_in().program(image).memory, image)
    }

    pub fn unbound_memory(image: &str) -> u64 {
        memory_for_version(Catalog::built_in().program(image).default_heap, image)
    }

    pub fn heap<'a>(image: &str, explicit: impl Iterator<Item = &'a str>) -> Option<u64> {
        crate::rules::pretouched_heap_bytes(Catalog::built_in(), image, explicit)
    }

    impl Facts {
        pub fn refuses<'a>(
            &self,
            image: &str,
            variables: impl Iterator<Item = (&'a str, &'a str)>,
            options: impl Iterator<Item = &'a str>,
        ) -> bool {
            self.program.rejected_setting(image, variables, options).is_some()
        }

        pub fn lacks(&self, image: &str, program: &str) -> bool {
            self.program.is_executable_removed(image, program)
        }
    }
}

/// Preserves the `prova::wire::image_options` path from release 0.1.0.
pub mod image_options {
    use crate::Catalog;
    use crate::rules::unknown_options;

    pub fn begins(image: &str, name: Option<&str>, first: Option<&str>) -> Option<usize> {
        unknown_options::main_args_offset(Catalog::built_in(), image, name, first)
    }

    pub fn refused(image: &str, words: &[&str]) -> Option<i32> {
        unknown_options::bad_option_failure(Catalog::built_in(), image, words)
            .map(|crash| crash.code)
    }

    pub fn is_misnamed(image: &str, variable: &str) -> bool {
        unknown_options::is_invalid_variable(Catalog::built_in(), image, variable)
    }
}

/// Preserves the `prova::wire::image_user` path from release 0.1.0.
pub mod image_user {
    #[doc(hidden)]
    pub use self::official_name as official;
    use crate::Catalog;
    use crate::ImageUserSpec;

    pub use crate::reference::{may_be_private, official_name};

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum ImageUser {
        Root,
        Named(&'static str),
        Number(u32),
    }

    pub fn user_of(image: &str) -> Option<ImageUser> {
        crate::rules::default_user(Catalog::built_in(), image).map(|user| match user {
            ImageUserSpec::Root => ImageUser::Root,
            ImageUserSpec::Name(name) => ImageUser::Named(name),
            ImageUserSpec::Uid(number) => ImageUser::Number(*number),
        })
    }
}

pub(crate) mod reference {
    pub use crate::reference::parse_tag_version as version;
    pub use crate::reference::{
        ALL_VERSIONS as EVER, contains_word as is_in, is_suspicious_image_name as is_doubtful,
    };

    pub fn unfetchable(image: &str) -> Option<String> {
        crate::reference::permanent_pull_error(image).map(|error| error.message)
    }

    pub fn absent(image: &str) -> Option<String> {
        crate::reference::public_pull_error(image).map(|error| error.message)
    }
}
