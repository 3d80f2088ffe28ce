//! Parses image references and determines whether an image can be pulled.
//!
//! Source: distribution/reference:reference.go.

mod popular_images;
mod validate_image_reference;

pub use popular_images::{is_unverified, nonexistent_image_error};
pub use validate_image_reference::validate_reference;

/// Why an image cannot be pulled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PullErrorKind {
    NoRepository,
    NoTag,
    NoHost,
    /// The registry is `localhost`, which is the node itself.
    LocalRegistry,
    WrongPlatform,
    ObsoleteFormat,
    /// An injected fault makes every pull fail, or every pull from certain repositories.
    RegistryDown,
    /// A fault makes the pulls of one tag fail.
    NotServed,
    /// The pull was failing when the cluster dump was taken.
    FailedInDump,
}

/// A failed pull, with containerd's error message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PullError {
    pub kind: PullErrorKind,
    pub message: String,
}

impl PullError {
    /// The pull error for an injected fault, which affects either one tag or a whole repository or registry.
    pub fn injected(is_one_tag: bool) -> PullError {
        if is_one_tag {
            PullErrorKind::NotServed.with_message("the registry does not serve this image")
        } else {
            PullErrorKind::RegistryDown.with_message("the registry does not answer")
        }
    }
}

impl PullErrorKind {
    pub fn with_message(self, message: impl Into<String>) -> PullError {
        PullError { kind: self, message: message.into() }
    }
}

/// The version of the `latest` tag, greater than all others.
pub const LATEST: (u32, u32) = (u32::MAX, u32::MAX);

/// Reserved domains that never resolve to a registry.
/// Source: RFC 2606, RFC 6761.
const RESERVED_DOMAINS: [&str; 6] =
    ["example", "invalid", "test", "example.com", "example.net", "example.org"];

/// Substrings that identify Windows-only images.
/// Source: learn.microsoft.com/virtualization/windowscontainers/manage-containers/container-base-images.
const WINDOWS_MARKERS: [&str; 5] =
    ["windowsservercore", "nanoserver", "windows/servercore", "microsoft/iis", "microsoft/aspnet"];

/// Substrings that identify placeholder image names.
const PLACEHOLDERS: [&str; 11] = [
    "<",
    "changeme",
    "does-not-exist",
    "my-registry",
    "myregistry",
    "non-existing",
    "nonexistent",
    "nonexisting",
    "placeholder",
    "your-",
    "your_",
];

/// Docker Official Images, which need no registry or owner. Includes deprecated images that are still
/// available.
/// Source: github.com/docker-library/official-images:library.
const OFFICIAL_IMAGES: &str = "adminer adoptopenjdk aerospike almalinux alpine alt amazoncorretto amazonlinux \
    api-firewall arangodb archlinux azul-zulu backdrop bash bonita buildpack-deps busybox caddy \
    cassandra celery centos chronograf cirros clearlinux clefos clickhouse clojure composer consul \
    convertigo couchbase couchdb crate crux dart debian django docker drupal eclipse-mosquitto \
    eclipse-temurin eggdrop elasticsearch elixir emqx erlang espocrm euleros express-gateway fedora \
    flink fluentd friendica fsharp gazebo gcc geonetwork ghost glassfish golang gradle groovy haproxy \
    haskell haxe hello-seattle hello-world hipache hitch hola-mundo httpd hylang ibm-semeru-runtimes \
    ibmjava influxdb iojs irssi java jenkins jetty jobber joomla jruby julia kaazing-gateway \
    kapacitor kibana known kong krakend lightstreamer liquibase logstash mageia mariadb matomo maven \
    mediawiki memcached mongo mongo-express monica mono mysql nats nats-streaming neo4j neurodebian \
    nextcloud nginx nim node notary nuxeo odoo open-liberty openjdk opensuse oraclelinux orientdb \
    owncloud percona perl photon php php-zendserver phpmyadmin piwik plone postfixadmin postgres pypy \
    python r-base rabbitmq rails rakudo-star rapidoid redis redmine registry rethinkdb rocket.chat \
    rockylinux ros ruby rust sapmachine satosa sentry silverpeas sl solr sonarqube sourcemage spark \
    spiped storm swarm swift swipl teamspeak telegraf thrift tomcat tomee traefik ubuntu unit varnish \
    vault websphere-liberty wordpress xwiki yourls znc zookeeper";
/// Images of cluster components, which are preloaded on nodes.
const PRELOADED_IMAGES: [&str; 3] = ["coredns", "etcd", "pause"];
/// Substrings that mark an image as deliberately nonexistent.
const NONEXISTENT_MARKERS: [&str; 4] =
    ["does-not-exist", "non-existing", "nonexistent", "nonexisting"];
/// The last version of each image that was only pushed with a schema 1 manifest, which containerd 2.1 and
/// later cannot read. The registry is given where the name is ambiguous.
///
/// Source: containerd/containerd:RELEASES.md; kubernetes/registry.k8s.io issue 295, kubernetes/website
/// issues 46639, 47832 and 50363, kubernetes/examples issue 554, gruntwork-io/terratest issue 1564.
const SCHEMA1_IMAGES: &[(&str, &str, (u32, u32))] = &[
    ("", "bobrik/socat", LATEST),
    ("", "bprashanth/nginxhttps", LATEST),
    ("", "docker/whalesay", LATEST),
    ("", "nginx", (1, 7)),
    ("", "training/webapp", LATEST),
    ("k8s", "busybox", (1, 24)),
    ("k8s", "echoserver", (1, 4)),
    ("k8s", "guestbook", (3, LATEST.1)),
    ("k8s", "nginx-slim", (0, 8)),
];
/// Individual schema 1 tags in the Kubernetes registry. Later tags use a newer format.
///
/// Source: pulumi/pulumi-kubernetes pull request 3917, kubernetes/kubernetes issue 123146,
/// kubernetes/autoscaler pull request 7675, GoogleCloudPlatform/runtimes-common pull request 835.
const SCHEMA1_TAGS: &str = "pause:2.0 pause:3.0 redis:e2e redis:v1 stress:v1 ubuntu-slim:0.1";

const DOCKER_HUB_HOSTS: [&str; 4] = ["", "docker.io", "index.docker.io", "registry-1.docker.io"];
/// Docker Hub's error for a missing repository. It returns the same error for a private repository.
const ACCESS_DENIED: &str = "pull access denied, repository does not exist or may require authorization: \
    server message: insufficient_scope: authorization failed";

pub const WRONG_PLATFORM: &str = "no match for platform in manifest: not found";

/// Tags that most official images have.
const COMMON_TAGS: [&str; 5] = ["alpine", "bookworm", "latest", "slim", "stable"];
/// The minimum name length for typo detection. Shorter names are too similar to each other.
const MIN_TYPO_LENGTH: usize = 5;

/// Whether the first path component is a registry host rather than an owner.
fn is_registry_host(part: &str) -> bool {
    part.bytes().any(|byte| matches!(byte, b'.' | b':')) || part == "localhost"
}

/// Returns the registry, repository and tag (or the digest if there is no tag).
fn split_reference(image: &str) -> (&str, &str, &str) {
    // Names are short, so a byte scan is faster than setting up a string search.
    fn split_at_byte(text: &str, separator: u8) -> Option<(&str, &str)> {
        let index = text.bytes().position(|byte| byte == separator)?;
        Some((&text[..index], &text[index + 1..]))
    }

    let (name, digest) = split_at_byte(image, b'@').unwrap_or((image, "latest"));
    let (host, rest) =
        split_at_byte(name, b'/').filter(|(host, _)| is_registry_host(host)).unwrap_or(("", name));
    let (repository, tag) = split_at_byte(rest, b':').unwrap_or((rest, digest));
    (host, repository.strip_prefix("library/").unwrap_or(repository), tag)
}

/// Returns the short name of a Docker Hub image, such as `nginx:1.27` for `docker.io/library/nginx:1.27`.
pub fn familiar_name(image: &str) -> &str {
    let name = ["docker.io/", "index.docker.io/"].iter().find_map(|host| image.strip_prefix(host));
    let name = name.unwrap_or(image);
    name.strip_prefix("library/").unwrap_or(name)
}

/// Returns the repository of an image, such as `prom/prometheus`, without the registry, tag or digest.
pub fn repository(image: &str) -> &str {
    split_reference(image).1
}

/// The tag of an image, or its digest if it has no tag.
pub fn tag(image: &str) -> &str {
    split_reference(image).2
}

/// The name of an image without registry, tag and digest, if it is an official one: `nginx` for
/// `docker.io/library/nginx:1.27`.
pub fn official_name(image: &str) -> Option<&str> {
    let name = image.split('@').next()?;
    let (prefix, last) = name.rsplit_once('/').unwrap_or(("", name));
    let base_name = last.split(':').next()?;
    let rest = prefix.split('/').skip_while(|part| is_registry_host(part));
    let mut rest = rest.filter(|part| !part.is_empty());
    let owners = (rest.next(), rest.next(), rest.next());
    matches!(owners, (None | Some("library"), None, _) | (Some("docker"), Some("library"), None))
        .then_some(base_name)
}

/// Registries in which an image without an owner is the official image or a mirror of it.
const PUBLIC_REGISTRIES: &str =
    "docker.io index.docker.io k8s.gcr.io mirror.gcr.io registry-1.docker.io registry.k8s.io";

/// Whether an image with an official name could be a private image, such as `registry.shop.io/nginx`.
pub fn may_be_private(image: &str) -> bool {
    let prefix = image.split('@').next().and_then(|name| name.rsplit_once('/'));
    official_name(image).is_some()
        && prefix.is_some_and(|(prefix, _)| {
            !prefix.ends_with("library") && !contains_word(PUBLIC_REGISTRIES, prefix)
        })
}

/// Returns the error if no Linux node can ever pull the image.
pub fn permanent_pull_error(image: &str) -> Option<PullError> {
    let (host, repository, tag) = split_reference(image);
    let server = host.split(':').next().unwrap_or(host);
    let is_reserved = |domain: &&str| {
        server == *domain || server.strip_suffix(*domain).is_some_and(|rest| rest.ends_with('.'))
    };
    let tagged_name = format!("{repository}:{tag}");
    if !server.is_empty() && RESERVED_DOMAINS.iter().any(is_reserved) {
        let url = format!("https://{host}/v2/{repository}/manifests/{tag}");
        return Some(PullErrorKind::NoHost.with_message(format!(
            "failed to do request: Head \"{url}\": dial tcp: lookup {server}: no such host"
        )));
    }
    let is_windows = host == "mcr.microsoft.com" && repository.starts_with("windows")
        || WINDOWS_MARKERS.iter().any(|marker| tagged_name.contains(marker));
    is_windows.then(|| PullErrorKind::WrongPlatform.with_message(WRONG_PLATFORM))
}

/// Parses a tag into (major, minor). `latest` sorts after all versions, and `8` after every `8.x`.
pub fn parse_tag_version(tag: &str) -> (u32, u32) {
    let mut numbers = tag.trim_start_matches('v').split(['.', '-']).map(str::parse::<u32>);
    let mut next = || numbers.next().and_then(Result::ok).unwrap_or(u32::MAX);
    let first = next();
    if first == u32::MAX { LATEST } else { (first, next()) }
}

/// Returns the error if the image is known to be unavailable from public registries.
///
/// Simplified: assumes that the image was not manually loaded onto the nodes.
pub fn public_pull_error(image: &str) -> Option<PullError> {
    let (host, repository, tag) = split_reference(image);
    let (server, port) = host.split_once(':').unwrap_or((host, "80"));
    if ["localhost", "127.0.0.1"].contains(&server) {
        // `localhost` resolves to the node itself.
        let url = format!("http://{host}/v2/{repository}/manifests/{tag}");
        return Some(PullErrorKind::LocalRegistry.with_message(format!(
            "failed to do request: Head \"{url}\": dial tcp 127.0.0.1:{port}: connect: connection refused"
        )));
    }
    if has_schema1_manifest(host, repository, tag) {
        return Some(PullErrorKind::ObsoleteFormat.with_message(
            "media type \"application/vnd.docker.distribution.manifest.v1+prettyjws\" is no longer \
             supported since containerd v2.1, please rebuild the image as \
             \"application/vnd.docker.distribution.manifest.v2+json\" or \
             \"application/vnd.oci.image.manifest.v1+json\"",
        ));
    }
    let is_docker_hub = DOCKER_HUB_HOSTS.contains(&host);
    // Versioned tags of these images were removed in 2025 (bitnami/containers issue 83267).
    let is_removed = repository.starts_with("bitnami/") && tag != "latest" && !tag.contains(':');
    let has_tag_typo =
        || tag.len() >= MIN_TYPO_LENGTH && COMMON_TAGS.iter().any(|common| is_typo_of(tag, common));
    let is_official = contains_word(OFFICIAL_IMAGES, repository);
    if is_docker_hub && (is_removed || is_official && has_tag_typo()) {
        return Some(PullErrorKind::NoTag.with_message(format!(
            "docker.io/{}:{tag}: not found",
            qualify_with_library_owner(repository)
        )));
    }
    // Other images without an owner may be preloaded on the nodes, unless the name is a typo of an official
    // image.
    let has_name_typo = || {
        let mut official = OFFICIAL_IMAGES.split_whitespace();
        repository.len() >= MIN_TYPO_LENGTH
            && official.any(|name| self::is_typo_of(repository, name))
    };
    let is_preloaded = repository.starts_with("kube-") || PRELOADED_IMAGES.contains(&repository);
    let is_misspelled =
        !repository.contains('/') && !is_official && !is_preloaded && has_name_typo();
    let is_marked_nonexistent =
        NONEXISTENT_MARKERS.iter().any(|marker| repository.contains(marker));
    (is_marked_nonexistent || is_docker_hub && is_misspelled)
        .then(|| PullErrorKind::NoRepository.with_message(ACCESS_DENIED))
}

/// Adds the implicit `library/` owner to official images.
fn qualify_with_library_owner(repository: &str) -> String {
    let owner = if repository.contains('/') { "" } else { "library/" };
    format!("{owner}{repository}")
}

fn has_schema1_manifest(host: &str, repository: &str, tag: &str) -> bool {
    let is_k8s_registry = ["k8s.gcr.io", "registry.k8s.io"].contains(&host)
        || host.ends_with("gcr.io")
            && ["google-containers/", "google_containers/"]
                .iter()
                .any(|prefix| repository.starts_with(prefix));
    let last_part = repository.rsplit('/').next().unwrap_or(repository);
    let tagged_name = format!("{last_part}:{tag}");
    if is_k8s_registry && contains_word(SCHEMA1_TAGS, &tagged_name) {
        return true;
    }
    SCHEMA1_IMAGES.iter().any(|(registry, name, until)| {
        // In the Kubernetes registry, the default tag of these images is an old version.
        let name_matches = if registry.is_empty() {
            // A private registry may have a different image with the same name.
            repository == *name && (host.is_empty() || host.ends_with("docker.io"))
        } else {
            is_k8s_registry && last_part == *name
        };
        name_matches && (parse_tag_version(tag) <= *until || is_k8s_registry && tag == "latest")
    })
}

/// Whether the name is probably a mistake or a placeholder, although the image could exist.
pub fn is_suspicious_image_name(image: &str) -> bool {
    let (host, repository, tag) = split_reference(image);
    if public_pull_error(image).is_some() {
        return false;
    }
    let lower = image.to_ascii_lowercase();
    // Whether a `.local` name resolves depends on the network (RFC 6762).
    let is_mdns = host.split(':').next().is_some_and(|server| server.ends_with(".local"));
    is_mdns
        || uses_obsolete_image_format(repository, tag)
        || PLACEHOLDERS.iter().any(|marker| lower.contains(marker))
}

/// Whether an image was pushed in a format that containerd 2.1 does not read any more.
///
/// Source: kubernetes/registry.k8s.io issue 295; containerd/containerd:RELEASES.md.
fn uses_obsolete_image_format(repository: &str, tag: &str) -> bool {
    let mut numbers = tag.split(['.', '-']).map(|part| part.parse::<u32>().unwrap_or(u32::MAX));
    let version = (numbers.next().unwrap_or(u32::MAX), numbers.next().unwrap_or(u32::MAX));
    let last = match repository {
        "nginx" => (1, 9),
        "busybox" => (1, 23),
        "redis" => (2, 8),
        "node" => (0, 99),
        _ => return false,
    };
    version <= last
}

/// Whether `name` is one of the words in `names`.
pub fn contains_word(names: &str, name: &str) -> bool {
    // Most names do not match, and a substring search is faster than splitting.
    names.contains(name) && names.split_ascii_whitespace().any(|word| word == name)
}

/// Whether the strings differ by one deletion, insertion, substitution or adjacent transposition.
pub(crate) fn is_typo_of(text: &str, intended: &str) -> bool {
    let (text, intended): (Vec<char>, Vec<char>) =
        (text.chars().collect(), intended.chars().collect());
    let prefix_len = text.iter().zip(&intended).take_while(|(left, right)| left == right).count();
    let (text, intended) = (&text[prefix_len..], &intended[prefix_len..]);
    match (text, intended) {
        ([], []) => false,
        ([_, rest @ ..], _) if rest == intended => true,
        (_, [_, rest @ ..]) if rest == text => true,
        ([_, left @ ..], [_, right @ ..]) if left == right => true,
        ([a, b, left @ ..], [c, d, right @ ..]) => (a, b, left) == (d, c, right),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn splits_reference_into_repository_and_tag() {
        let rows = [
            ("nginx", "nginx", "latest"),
            ("docker.io/library/nginx:1.27@sha256:0", "nginx", "1.27"),
            ("localhost:5000/shop/web:2", "shop/web", "2"),
            ("prom/prometheus:v3", "prom/prometheus", "v3"),
            ("localhost:5000/web@sha256:0", "web", "sha256:0"),
        ];
        for (image, name, expected_tag) in rows {
            assert_eq!((repository(image), tag(image)), (name, expected_tag), "{image}");
        }
    }

    #[test]
    fn reserved_domains_and_windows_images_cannot_be_pulled() {
        for image in [
            "registry.example.com/team/app:1.0",
            "registry.invalid/a",
            "mcr.microsoft.com/windows/servercore:ltsc2022",
            "microsoft/iis",
        ] {
            assert!(permanent_pull_error(image).is_some(), "{image}");
        }
        for image in ["nginx", "shop/web", "quay.io/example/app", "localhost:5000/a", "a.b.c/web"] {
            assert_eq!(permanent_pull_error(image), None, "{image}");
        }
    }

    #[test]
    fn images_missing_from_public_registries_have_a_pull_error() {
        for (image, expected) in [
            ("ngnix", "pull access denied"),
            ("non-existing-repo/non-existing-image:example", "pull access denied"),
            ("nginx:latests", "docker.io/library/nginx:latests: not found"),
            ("bitnami/postgresql:16.3.0", "docker.io/bitnami/postgresql:16.3.0: not found"),
            ("localhost:5000/app:1", "dial tcp 127.0.0.1:5000: connect: connection refused"),
            ("nginx:1.7.9", "no longer supported since containerd v2.1"),
            ("registry.k8s.io/busybox", "no longer supported"),
            ("gcr.io/google_containers/echoserver:1.4", "no longer supported"),
            ("registry.k8s.io/redis:e2e", "no longer supported"),
            ("gcr.io/google_containers/redis:e2e", "no longer supported"),
        ] {
            let error = public_pull_error(image).map(|error| error.message).unwrap_or_default();
            assert!(error.contains(expected), "{image}: {error}");
        }
        for image in [
            "bitnami/kubectl:latest",
            "bitnamilegacy/redis:7.2",
            "docker.io/busybox:1.36",
            "kube-proxy:v1.33.4",
            "nginx",
            "nginx:1.27",
            "quay.io/web:1",
            "bitnami/redis@sha256:0123456789abcdef",
            "registry.k8s.io/busybox:1.27.2",
            "registry.k8s.io/busybox@sha256:0123456789abcdef",
            "registry.k8s.io/nginx-slim:0.21",
            "registry.k8s.io/pause",
            "registry.k8s.io/redis",
            "shop/redis:e2e",
            "shop/guestbook:v3",
            "shop/ngnix",
        ] {
            assert_eq!(public_pull_error(image), None, "{image}");
        }
    }

    #[test]
    fn tags_are_ordered_by_version() {
        assert!(
            parse_tag_version("8.4.2") < parse_tag_version("9")
                && parse_tag_version("9.1") < parse_tag_version("latest")
        );
        assert!(parse_tag_version("8.4-oracle") == (8, 4) && parse_tag_version("8") > (8, 4));
        assert!(parse_tag_version("v1.30") == (1, 30));
    }

    #[test]
    fn is_suspicious_flags_placeholder_local_and_outdated_images() {
        for image in ["harbor.local/a", "your-name/image", "redis:2.6", "my-registry.io/a/b"] {
            assert!(is_suspicious_image_name(image), "{image}");
        }
        for image in
            ["nginx", "shop/ngnix", "node", "web:1", "nginx:1.27", "quay.io/ngnix/a:1", "redis:7"]
        {
            assert!(!is_suspicious_image_name(image), "{image}");
        }
    }
}
