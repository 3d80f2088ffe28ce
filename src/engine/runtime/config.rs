//! The runtime's configuration: latencies, image sizes and application behavior.

use std::sync::Arc;

use crate::api::{Str, Uid};
use crate::kernel::{OrderedMap, Span, fnv};
use crate::programs::Catalog;
use crate::programs::shell::TERMINATED;
use crate::setting;
use crate::wire::kube_proxy_messages::Balancing;
use crate::wire::node_machine_messages::{AppModel, AppSaid};
use crate::wire::setting_definition::Setting;

/// The configuration of all machines.
///
/// Simplified: the real times depend on disk, network plug-in and image; these are typical ones
/// of containerd on a cloud machine, so that a small pod starts in about a second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// A call that changes nothing, there or back. Default: 1 ms.
    pub call: Span,
    /// RunPodSandbox: namespaces, pause container, network plug-in. Default: 300 ms.
    pub run_sandbox: Span,
    /// StopPodSandbox. Default: 100 ms.
    pub stop_sandbox: Span,
    /// CreateContainer: snapshot of the image, OCI bundle. Default: 60 ms.
    pub create_container: Span,
    /// StartContainer. Default: 40 ms.
    pub start_container: Span,
    /// The longest that a resolver keeps what DNS told it of a name. Default: 0 s, as with glibc; a Java
    /// program or NodeLocal DNSCache keeps it for 30 s.
    pub name_cache: Span,
    /// How long the records of the cluster's DNS may be kept. Default: 30 s, as kubeadm sets it.
    pub dns_ttl: Span,
    /// Whether questions for names always travel to a pod of DNS and back, so that they take time.
    /// Default: no, only while one could be late or get lost.
    pub dns_queries: bool,
    /// How the rules of kube-proxy choose a pod; it is kube-proxy's setting.
    pub balancing: Balancing,
    /// Whether names are known only while a pod of the cluster's DNS is ready. Default: no; without
    /// such pods every name is known.
    pub asks_dns: bool,
    /// Sizes of images and the time to fetch them.
    pub images: ImageModel,
    /// Behaviour of applications.
    pub apps: AppModels,
    /// What is known of the programs of images.
    pub catalog: Catalog,
}

/// Sizes of images and the time to fetch them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageModel {
    /// Smallest image, where nothing is said of it \[bytes\]. Default: 20 MB.
    pub size_min: u64,
    /// Greatest image, where nothing is said of it \[bytes\]. Default: 200 MB.
    pub size_max: u64,
    /// Fetching and unpacking [bytes per second]. Default: 50 MB/s.
    pub bandwidth: u64,
    /// Asking the registry, per image. Default: 400 ms.
    pub registry: Span,
    /// How long a registry that fails takes to fail. Default: 1 s.
    pub failure: Span,
    /// Whether images come from the public registries alone, so that a name that is not there cannot be
    /// fetched. Default: no, the images of a scenario are of its own world.
    pub public: bool,
    /// What is said of single images.
    pub by_name: OrderedMap<Str, ImageSpec>,
}

/// What is said of one image.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImageSpec {
    /// Bytes; none means derived from the name.
    pub size: Option<u64>,
    /// Time to fetch it; none means by size and bandwidth.
    pub pull: Option<Span>,
}

/// Behaviour of applications.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppModels {
    /// Of what runs for ever.
    pub server: Arc<AppModel>,
    /// Of init containers that are no sidecars.
    pub init: Arc<AppModel>,
    /// Of containers in pods that do not always restart (`restartPolicy`): they end by
    /// themselves. Simplified: the real program decides.
    pub batch: Arc<AppModel>,
    /// What is said of images, in place of the above.
    pub by_image: OrderedMap<Str, AppSaid>,
    /// What is known of single containers, by the identity of their pod or of its controller; it
    /// counts more than what is said of their image.
    pub by_owner: OrderedMap<(Uid, Str), AppSaid>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            call: Span::millis(1),
            run_sandbox: Span::millis(300),
            stop_sandbox: Span::millis(100),
            create_container: Span::millis(60),
            start_container: Span::millis(40),
            name_cache: Span::ZERO,
            dns_ttl: Span::secs(30),
            dns_queries: false,
            balancing: Balancing::default(),
            asks_dns: false,
            images: ImageModel::default(),
            apps: AppModels::default(),
            catalog: Catalog::default(),
        }
    }
}

impl Default for ImageModel {
    fn default() -> Self {
        ImageModel {
            size_min: 20_000_000,
            size_max: 200_000_000,
            bandwidth: 50_000_000,
            registry: Span::millis(400),
            failure: Span::secs(1),
            public: false,
            by_name: OrderedMap::new(),
        }
    }
}

impl Default for AppModels {
    fn default() -> Self {
        let server = AppModel::default();
        // Work is not done when a signal ends it, and few programs of this sort handle one.
        let cut_off = AppModel { stop_code: TERMINATED, ..AppModel::default() };
        let init = AppModel { runs_for: Some(Span::secs(1)), ..cut_off.clone() };
        let batch = AppModel { runs_for: Some(Span::secs(30)), ..cut_off };
        AppModels {
            server: Arc::new(server),
            init: Arc::new(init),
            batch: Arc::new(batch),
            by_image: OrderedMap::new(),
            by_owner: OrderedMap::new(),
        }
    }
}

impl ImageModel {
    /// Bytes of `image`: as said, or else a number that only its name decides.
    #[must_use]
    pub fn size(&self, image: &str) -> u64 {
        let said = said_of(&self.by_name, image).and_then(|spec| spec.size);
        said.unwrap_or_else(|| {
            let width = self.size_max.saturating_sub(self.size_min).saturating_add(1);
            self.size_min + fnv::hash_64(image) % width
        })
    }

    /// The time to fetch `image` and unpack it.
    #[must_use]
    pub fn pull_time(&self, image: &str) -> Span {
        let said = said_of(&self.by_name, image).and_then(|spec| spec.pull);
        said.unwrap_or_else(|| {
            self.registry + Span::secs(1).scaled(self.size(image), self.bandwidth.max(1))
        })
    }
}

/// What is said of an image: of exactly this one, or of its name without digest and tag, which means
/// every one.
pub(super) fn said_of<'a, T>(said: &'a OrderedMap<Str, T>, image: &str) -> Option<&'a T> {
    let named = image.split('@').next().unwrap_or(image);
    said.get(image).or_else(|| said.get(named)).or_else(|| {
        let (name, tag) = named.rsplit_once(':')?;
        // A colon before a slash belongs to a registry's port, not to a tag.
        if tag.contains('/') { None } else { said.get(name) }
    })
}

/// What a scenario can change by name.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        run_sandbox,
        "runtime-run-sandbox",
        "Simplified: containerd and CNI, typical",
        "0s"
    ),
    setting!(Config, stop_sandbox, "runtime-stop-sandbox", "Simplified: containerd, typical", "0s"),
    setting!(
        Config,
        create_container,
        "runtime-create-container",
        "Simplified: containerd, typical",
        "0s"
    ),
    setting!(
        Config,
        start_container,
        "runtime-start-container",
        "Simplified: containerd, typical",
        "0s"
    ),
    setting!(
        Config,
        name_cache,
        "dns-cache",
        "Prova: the longest that a resolver keeps an answer",
        "0s"
    ),
    setting!(
        Config,
        dns_ttl,
        "dns-ttl",
        "kubernetes/kubernetes:cmd/kubeadm/app/phases/addons/dns/manifests.go",
        "0s"
    ),
    setting!(Config, dns_queries, "dns-queries", "Prova: whether names always take time"),
    setting!(
        Config,
        images.size_min,
        "image-size-min",
        "Simplified: by the name of the image",
        "0"
    ),
    setting!(
        Config,
        images.size_max,
        "image-size-max",
        "Simplified: by the name of the image",
        "0"
    ),
    setting!(
        Config,
        images.bandwidth,
        "image-pull-bandwidth",
        "Simplified: network and unpacking",
        "1"
    ),
    setting!(
        Config,
        images.registry,
        "image-registry-latency",
        "Simplified: resolving a tag",
        "0s"
    ),
    setting!(Config, images.public, "image-registry-public", "Simplified: by the names of images"),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_is_as_big_as_said_or_as_its_name_decides() {
        let mut images = ImageModel::default();
        let (web, db) = (images.size("web:1"), images.size("db:1"));
        assert!(web != db && (20_000_000..=200_000_000).contains(&web));
        assert_eq!(web, ImageModel::default().size("web:1"));
        let said = ImageSpec { size: Some(100_000_000), pull: None };
        images.by_name.insert("web:1".into(), said);
        assert_eq!(images.pull_time("web:1"), Span::millis(2400));
        for (name, image, is_it) in [
            ("web", "web:1", true),
            ("web", "web@sha256:0", true),
            ("web", "web:1@sha256:0", true),
            ("web:1", "web:1@sha256:0", true),
            ("web:2", "web:1@sha256:0", false),
            ("host", "host:5000/web", false),
        ] {
            let said = OrderedMap::from([(Str::from(name), ())]);
            assert_eq!(said_of(&said, image).is_some(), is_it, "{name}: {image}");
        }
    }

    #[test]
    fn what_is_said_of_an_image_leaves_the_rest_as_usual() {
        let init = AppModels::default().init;
        let said = AppSaid { exit_code: Some(3), ..AppSaid::default() };
        let model = said.over(&init);
        assert_eq!((model.exit_code, model.runs_for), (3, Some(Span::secs(1))));
        let server = said.over(&AppModel::default());
        assert!(server.runs_for.is_some(), "who has an exit code ends");
        let said = AppSaid { listens_after: Some(Span::secs(9)), ..AppSaid::default() };
        assert_eq!(said.over(&init).ready_after, Span::secs(9));
    }

    #[test]
    fn settings_read_what_they_write() {
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
        }
    }
}
