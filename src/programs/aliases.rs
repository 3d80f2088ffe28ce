//! The paths and signatures of release 0.1.0. They answer from the built-in catalogue.

/// `prova::runtime::shell`.
pub mod shell {
    use crate::Catalog;
    use crate::api::pod_probes::Probe;
    use crate::api::{Container, ObjectMeta, PodSpec, Str};
    use crate::container_index::ContainerIndex;
    use crate::kernel::Span;
    use crate::probe_outcome::ProbeOutcome;

    pub use crate::shell::{
        Behavior, Behavior as Course, End, Files, HERE, Links, Load, NESTING_MAX, NOT_STARTED,
        Need, ServiceLookup, ServiceLookup as Sight, TERMINATED, Term, is_local, is_set,
    };

    type Place<'s> = (&'s PodSpec, ContainerIndex);

    macro_rules! built_in {
        ($($name:ident($($argument:ident: $kind:ty),+) -> $result:ty;)+) => {$(
            #[must_use]
            pub fn $name($($argument: $kind),+) -> $result {
                crate::shell::$name(Catalog::built_in(), $($argument),+)
            }
        )+};
    }

    built_in! {
        answers_health(container: &Container, port: i32) -> Option<bool>;
        beside(place: Place<'_>, command: &[Str], files: Files, sight: Sight<'_>)
            -> (Option<Span>, Option<i32>);
        course(place: Place<'_>, meta: &ObjectMeta, sight: Sight<'_>) -> Option<Behavior>;
        course_among(place: Place<'_>, meta: &ObjectMeta, services: (Sight<'_>, Option<Links<'_>>))
            -> Option<Behavior>;
        falters(running: (&Container, Span), probe: &Probe, sight: Sight<'_>) -> Option<ProbeOutcome>;
        is_barred(place: Place<'_>, program: &str) -> bool;
        is_namesake(container: &Container) -> bool;
        is_server(container: &Container) -> bool;
        is_told_file(container: &Container) -> bool;
        opens_by_options(container: &Container, port: i32) -> Option<bool>;
        ports(container: &Container) -> Option<Vec<i32>>;
        refuses(place: Place<'_>, probe: &Probe) -> Option<ProbeOutcome>;
        serves(container: &Container) -> bool;
    }

    impl Files {
        #[doc(hidden)]
        #[must_use]
        pub fn unseen(spec: &PodSpec, index: ContainerIndex) -> Self {
            Files::at_start(Catalog::built_in(), spec, index)
        }
    }
}

/// `prova::runtime::is_listening`.
#[must_use]
pub fn listens(container: &crate::api::Container, port: i32) -> Option<bool> {
    crate::rules::listens(crate::Catalog::built_in(), container, port)
}

/// `prova::wire::image_facts`.
pub mod image_facts {
    use std::sync::LazyLock;

    use crate::Catalog;
    use crate::Program;
    use crate::kernel::OrderedMap;
    use crate::reference::repository;
    use crate::rules::resource_estimates::bytes;

    /// The collectors of OpenTelemetry.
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
        let entries = files.filter_map(|(_, text)| crate::parse_catalog_entry::program(text).ok());
        let names = entries.flat_map(|entry| entry.repositories);
        names
            .filter_map(|name| facts(Catalog::built_in().named(&name)).map(|own| (name, own)))
            .collect()
    });

    fn facts(program: &'static Program) -> Option<Facts> {
        let needs = program.depends_on.as_ref().map(|own| Server {
            variables: Vec::from_iter(own.variables.iter().map(String::as_str)).leak(),
            usual: &own.host,
            port: own.port.into(),
            port_variable: &own.port_variable,
            unless: Vec::from_iter(own.unless.iter().map(|(name, value)| (&**name, &**value)))
                .leak(),
            data: own.data_mounts.join(" ").leak(),
            ends: own.exit_code.map(i32::from),
        });
        let health = Vec::from_iter(program.health_ports.iter().copied().map(i32::from)).leak();
        let starts = program.startup_seconds.unwrap_or(0).into();
        let memory = program.memory.map_or(0, |own| own.mebibytes.into());
        let has_rules = program.settings.is_some() || !program.removed_options.is_empty();
        let is_known = has_rules || memory > 0 || needs.is_some() || !health.is_empty();
        is_known.then_some(Facts { program, starts, memory, health, needs })
    }

    #[must_use]
    pub fn facts_of(image: &str) -> Option<&'static Facts> {
        FACTS.get(repository(image))
    }

    #[must_use]
    pub fn least_memory(image: &str) -> u64 {
        bytes(Catalog::built_in().program(image).memory, image)
    }

    #[must_use]
    pub fn unbound_memory(image: &str) -> u64 {
        bytes(Catalog::built_in().program(image).default_heap, image)
    }

    #[must_use]
    pub fn heap<'a>(image: &str, told: impl Iterator<Item = &'a str>) -> Option<u64> {
        crate::rules::heap(Catalog::built_in(), image, told)
    }

    impl Facts {
        pub fn refuses<'a>(
            &self,
            image: &str,
            variables: impl Iterator<Item = (&'a str, &'a str)>,
            options: impl Iterator<Item = &'a str>,
        ) -> bool {
            self.program.refuses(image, variables, options)
        }

        #[must_use]
        pub fn lacks(&self, image: &str, program: &str) -> bool {
            self.program.lacks(image, program)
        }
    }
}

/// `prova::wire::image_options`.
pub mod image_options {
    use crate::Catalog;
    use crate::rules::unknown_options;

    #[must_use]
    pub fn begins(image: &str, name: Option<&str>, first: Option<&str>) -> Option<usize> {
        unknown_options::begins(Catalog::built_in(), image, name, first)
    }

    #[must_use]
    pub fn refused(image: &str, words: &[&str]) -> Option<i32> {
        unknown_options::refused(Catalog::built_in(), image, words)
    }

    #[must_use]
    pub fn is_misnamed(image: &str, variable: &str) -> bool {
        unknown_options::is_misnamed(Catalog::built_in(), image, variable)
    }
}

/// `prova::wire::image_user`.
pub mod image_user {
    use crate::Catalog;
    use crate::User;

    pub use crate::reference::{may_be_private, official};

    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum ImageUser {
        Root,
        Named(&'static str),
        Number(u32),
    }

    #[must_use]
    pub fn user_of(image: &str) -> Option<ImageUser> {
        crate::rules::user_of(Catalog::built_in(), image).map(|user| match user {
            User::Root => ImageUser::Root,
            User::Name(name) => ImageUser::Named(name),
            User::Uid(number) => ImageUser::Number(*number),
        })
    }
}
