//! The runtime's configuration: latencies, image sizes and application behavior.

use std::sync::Arc;

use crate::api::{Str, Uid};
use crate::images::Catalog;
use crate::images::commands::TERMINATED;
use crate::kernel::{OrderedMap, Span, fnv};
use crate::setting;
use crate::wire::kube_proxy_messages::LoadBalancingConfig;
use crate::wire::node_machine_messages::{AppModel, AppModelOverrides};
use crate::wire::setting_definition::Setting;

/// The configuration of all machines.
///
/// Simplified: real latencies depend on the disk, network plugin and image. These are typical for containerd
/// on a cloud machine, where a small pod starts in about a second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The one-way latency of a read-only call. Default: 1 ms.
    pub call: Span,
    /// The RunPodSandbox latency (namespaces, pause container, network plugin). Default: 300 ms.
    pub run_sandbox: Span,
    /// The StopPodSandbox latency. Default: 100 ms.
    pub stop_sandbox: Span,
    /// The CreateContainer latency (image snapshot, OCI bundle). Default: 60 ms.
    pub create_container: Span,
    /// The StartContainer latency. Default: 40 ms.
    pub start_container: Span,
    /// The maximum time that a resolver caches a DNS answer. Default: 0 s, as with glibc; Java and NodeLocal
    /// DNSCache use 30 s.
    pub name_cache: Span,
    /// The TTL of cluster DNS records. Default: 30 s, as in kubeadm.
    pub dns_ttl: Span,
    /// Whether DNS queries are always simulated with their latency. Default: false (only while they could be
    /// delayed or lost).
    pub dns_queries: bool,
    /// kube-proxy's load-balancing setting.
    pub balancing: LoadBalancingConfig,
    /// Whether name resolution requires a ready cluster DNS pod. Default: false.
    pub asks_dns: bool,
    /// Image sizes and pull times.
    pub images: ImageModel,
    /// The application behavior models.
    pub apps: AppModels,
    /// The catalog of known images and their programs.
    pub catalog: Catalog,
}

/// Image sizes and pull times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageModel {
    /// The minimum size of an image with no configured size \[bytes\]. Default: 20 MB.
    pub size_min: u64,
    /// The maximum size of an image with no configured size \[bytes\]. Default: 200 MB.
    pub size_max: u64,
    /// The download and unpack rate, in bytes per second. Default: 50 MB/s.
    pub bandwidth: u64,
    /// The registry latency per image. Default: 400 ms.
    pub registry: Span,
    /// The time until a failing pull returns its error. Default: 1 s.
    pub failure: Span,
    /// Whether only images that exist in public registries can be pulled. Default: false.
    pub public: bool,
    /// Per-image overrides.
    pub by_name: OrderedMap<Str, ImageOverrides>,
}

/// The configured size and pull time of one image.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ImageOverrides {
    /// The size in bytes. If `None`, it is derived from the name.
    pub size: Option<u64>,
    /// The pull time. If `None`, it is derived from the size and bandwidth.
    pub pull: Option<Span>,
}

/// The application behavior models.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppModels {
    /// The model for long-running containers.
    pub server: Arc<AppModel>,
    /// The model for init containers other than sidecars.
    pub init: Arc<AppModel>,
    /// The model for pods whose `restartPolicy` is not `Always`, which exit on their own. Simplified: in
    /// reality this depends on the program.
    pub batch: Arc<AppModel>,
    /// Per-image overrides of the models above.
    pub by_image: OrderedMap<Str, AppModelOverrides>,
    /// Per-container overrides, keyed by the UID of the pod or its controller. They take precedence over
    /// `by_image`.
    pub by_owner: OrderedMap<(Uid, Str), AppModelOverrides>,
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
            balancing: LoadBalancingConfig::default(),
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
        // Few batch programs handle SIGTERM, so the signal makes them fail.
        let interrupted = AppModel { stop_code: TERMINATED, ..AppModel::default() };
        let init = AppModel { runs_for: Some(Span::secs(1)), ..interrupted.clone() };
        let batch = AppModel { runs_for: Some(Span::secs(30)), ..interrupted };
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
    /// The size of `image` in bytes, as configured or derived from its name.
    pub fn size(&self, image: &str) -> u64 {
        let configured = lookup_by_image(&self.by_name, image).and_then(|spec| spec.size);
        configured.unwrap_or_else(|| {
            let width = self.size_max.saturating_sub(self.size_min).saturating_add(1);
            self.size_min + fnv::hash_64(image) % width
        })
    }

    /// The time to fetch `image` and unpack it.
    pub fn pull_time(&self, image: &str) -> Span {
        let configured = lookup_by_image(&self.by_name, image).and_then(|spec| spec.pull);
        configured.unwrap_or_else(|| {
            self.registry + Span::secs(1).scaled(self.size(image), self.bandwidth.max(1))
        })
    }
}

/// Looks up the full image reference, then without the digest, then without the tag.
pub(super) fn lookup_by_image<'a, T>(
    overrides: &'a OrderedMap<Str, T>,
    image: &str,
) -> Option<&'a T> {
    let named = image.split('@').next().unwrap_or(image);
    let found = overrides.get(image).or_else(|| overrides.get(named)).or_else(|| {
        let (name, tag) = named.rsplit_once(':')?;
        // A colon before a slash belongs to a registry's port, not to a tag.
        if tag.contains('/') { None } else { overrides.get(name) }
    });
    found.or_else(|| {
        let familiar = crate::images::reference::familiar_name(image);
        (familiar != image).then(|| lookup_by_image(overrides, familiar))?
    })
}

/// The settings that a scenario can override.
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
    fn image_size_is_configured_or_derived_from_its_name() {
        let mut images = ImageModel::default();
        let (web, db) = (images.size("web:1"), images.size("db:1"));
        assert!(web != db && (20_000_000..=200_000_000).contains(&web));
        assert_eq!(web, ImageModel::default().size("web:1"));
        let overrides = ImageOverrides { size: Some(100_000_000), pull: None };
        images.by_name.insert("web:1".into(), overrides);
        assert_eq!(images.pull_time("web:1"), Span::millis(2400));
        for (name, image, matches) in [
            ("web", "web:1", true),
            ("web", "web@sha256:0", true),
            ("web", "web:1@sha256:0", true),
            ("web:1", "web:1@sha256:0", true),
            ("web:2", "web:1@sha256:0", false),
            ("host", "host:5000/web", false),
        ] {
            let overrides = OrderedMap::from([(Str::from(name), ())]);
            assert_eq!(lookup_by_image(&overrides, image).is_some(), matches, "{name}: {image}");
        }
    }

    #[test]
    fn image_overrides_keep_the_other_defaults() {
        let init = AppModels::default().init;
        let overrides = AppModelOverrides { exit_code: Some(3), ..AppModelOverrides::default() };
        let model = overrides.over(&init);
        assert_eq!((model.exit_code, model.runs_for), (3, Some(Span::secs(1))));
        let server = overrides.over(&AppModel::default());
        assert!(server.runs_for.is_some(), "an exit code implies exit");
        let overrides = AppModelOverrides {
            listens_after: Some(Span::secs(9)),
            ..AppModelOverrides::default()
        };
        assert_eq!(overrides.over(&init).ready_after, Span::secs(9));
    }

    #[test]
    fn settings_round_trip() {
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
        }
    }
}
