//! Parses an image reference: its repository, and whether any registry can have it.
//!
//! Source: distribution/reference:reference.go.

mod validate_image_reference;

pub use validate_image_reference::check;

/// The version of `latest`: it is after all others.
pub const LATEST: (u32, u32) = (u32::MAX, u32::MAX);
/// All versions: the first and the last.
pub const EVER: ((u32, u32), (u32, u32)) = ((0, 0), LATEST);

/// Names that no server has, and places for examples.
/// Source: RFC 2606, RFC 6761.
const RESERVED: [&str; 6] =
    ["example", "invalid", "test", "example.com", "example.net", "example.org"];

/// What stands in the names of images that are for Windows only.
/// Source: learn.microsoft.com/virtualization/windowscontainers/manage-containers/container-base-images.
const WINDOWS: [&str; 5] =
    ["windowsservercore", "nanoserver", "windows/servercore", "microsoft/iis", "microsoft/aspnet"];

/// What people write where the name of their own image belongs.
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

/// Official images, which need no registry and no owner in their names, with those that are not cared
/// for any more and still there.
/// Source: github.com/docker-library/official-images:library.
const OFFICIAL: &str = "adminer adoptopenjdk aerospike almalinux alpine alt amazoncorretto amazonlinux \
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
/// Programs of the cluster itself: machines have their images before anybody asks a registry.
const OF_CLUSTERS: [&str; 3] = ["coredns", "etcd", "pause"];
/// Names in which somebody says that there is no such image.
const NOWHERE: [&str; 4] = ["does-not-exist", "non-existing", "nonexistent", "nonexisting"];
/// The last versions that were only pushed in the first format of manifests, which containerd does not
/// read since 2.1; with the registry, where others have such names, too.
///
/// Source: containerd/containerd:RELEASES.md; kubernetes/registry.k8s.io issue 295, kubernetes/website
/// issues 46639, 47832 and 50363, kubernetes/examples issue 554, gruntwork-io/terratest issue 1564.
const FIRST_FORMAT: &[(&str, &str, (u32, u32))] = &[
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
/// The same for single tags of images in Kubernetes' own registry; later tags of them have a newer format.
///
/// Source: pulumi/pulumi-kubernetes pull request 3917, kubernetes/kubernetes issue 123146,
/// kubernetes/autoscaler pull request 7675, GoogleCloudPlatform/runtimes-common pull request 835.
const OLD_VERSIONS: &str = "pause:2.0 pause:3.0 redis:e2e redis:v1 stress:v1 ubuntu-slim:0.1";

/// Tags that most of them have.
const TAGS: [&str; 5] = ["alpine", "bookworm", "latest", "slim", "stable"];
/// Shorter names are too much alike to tell a slip.
const SLIP_LENGTH_MIN: usize = 5;

/// Whether the first part of a name is a registry, and no owner.
fn is_host(part: &str) -> bool {
    part.bytes().any(|byte| matches!(byte, b'.' | b':')) || part == "localhost"
}

/// The parts of a name: registry, repository, tag; its digest if it has only that.
fn parts(image: &str) -> (&str, &str, &str) {
    // Names are short: looking at each byte is sooner done than a search is set up.
    fn cut(text: &str, mark: u8) -> Option<(&str, &str)> {
        let place = text.bytes().position(|byte| byte == mark)?;
        Some((&text[..place], &text[place + 1..]))
    }

    let (name, digest) = cut(image, b'@').unwrap_or((image, "latest"));
    let (host, rest) = cut(name, b'/').filter(|(host, _)| is_host(host)).unwrap_or(("", name));
    let (repository, tag) = cut(rest, b':').unwrap_or((rest, digest));
    (host, repository.strip_prefix("library/").unwrap_or(repository), tag)
}

/// An image without registry, tag and digest: `prom/prometheus`.
#[must_use]
pub fn repository(image: &str) -> &str {
    parts(image).1
}

/// The tag of an image; its digest if it has only that.
#[must_use]
pub fn tag(image: &str) -> &str {
    parts(image).2
}

/// The name of an image without registry, tag and digest, if it is an official one: `nginx` for
/// `docker.io/library/nginx:1.27`.
#[must_use]
pub fn official(image: &str) -> Option<&str> {
    let name = image.split('@').next()?;
    let (place, last) = name.rsplit_once('/').unwrap_or(("", name));
    let own = last.split(':').next()?;
    let rest = place.split('/').skip_while(|part| is_host(part));
    let mut rest = rest.filter(|part| !part.is_empty());
    let owners = (rest.next(), rest.next(), rest.next());
    matches!(owners, (None | Some("library"), None, _) | (Some("docker"), Some("library"), None))
        .then_some(own)
}

/// Registries in which an image without an owner is surely the official one, or a copy of it.
const PUBLIC: &str =
    "docker.io index.docker.io k8s.gcr.io mirror.gcr.io registry-1.docker.io registry.k8s.io";

/// Whether an image that is called like an official one may as well be somebody's own: `registry.shop.io/nginx`.
#[must_use]
pub fn may_be_private(image: &str) -> bool {
    let place = image.split('@').next().and_then(|name| name.rsplit_once('/'));
    official(image).is_some()
        && place.is_some_and(|(place, _)| !place.ends_with("library") && !is_in(PUBLIC, place))
}

/// Why no Linux machine can fetch an image, in containerd's words; none when one perhaps can.
#[must_use]
pub fn unfetchable(image: &str) -> Option<String> {
    let (host, repository, tag) = parts(image);
    let server = host.split(':').next().unwrap_or(host);
    let is_reserved = |own: &&str| {
        server == *own || server.strip_suffix(*own).is_some_and(|rest| rest.ends_with('.'))
    };
    let whole = format!("{repository}:{tag}");
    if !server.is_empty() && RESERVED.iter().any(is_reserved) {
        let asked = format!("https://{host}/v2/{repository}/manifests/{tag}");
        return Some(format!(
            "failed to do request: Head \"{asked}\": dial tcp: lookup {server}: no such host"
        ));
    }
    let is_windows = host == "mcr.microsoft.com" && repository.starts_with("windows")
        || WINDOWS.iter().any(|own| whole.contains(own));
    is_windows.then(|| "no match for platform in manifest: not found".to_owned())
}

/// The first two numbers of a tag, to compare versions: `latest` is after all of them, as is the last
/// `8.…` for `8`.
#[must_use]
pub fn version(tag: &str) -> (u32, u32) {
    let mut numbers = tag.trim_start_matches('v').split(['.', '-']).map(str::parse::<u32>);
    let mut next = || numbers.next().and_then(Result::ok).unwrap_or(u32::MAX);
    let first = next();
    if first == u32::MAX { LATEST } else { (first, next()) }
}

/// Why the public registries do not have an image, in containerd's words; none when they perhaps do.
///
/// Simplified: nobody has loaded it into the machines by hand.
#[must_use]
pub fn absent(image: &str) -> Option<String> {
    let (host, repository, tag) = parts(image);
    let (server, port) = host.split_once(':').unwrap_or((host, "80"));
    if ["localhost", "127.0.0.1"].contains(&server) {
        // The machine means itself.
        let asked = format!("http://{host}/v2/{repository}/manifests/{tag}");
        return Some(format!(
            "failed to do request: Head \"{asked}\": dial tcp 127.0.0.1:{port}: connect: connection refused"
        ));
    }
    if is_in_first_format(host, repository, tag) {
        return Some(
            "media type \"application/vnd.docker.distribution.manifest.v1+prettyjws\" is no longer \
             supported since containerd v2.1, please rebuild the image as \
             \"application/vnd.docker.distribution.manifest.v2+json\" or \
             \"application/vnd.oci.image.manifest.v1+json\""
                .to_owned(),
        );
    }
    let is_hub = ["", "docker.io", "index.docker.io", "registry-1.docker.io"].contains(&host);
    // Versions of these images were taken away in 2025 (bitnami/containers issue 83267).
    let is_gone = repository.starts_with("bitnami/") && tag != "latest" && !tag.contains(':');
    let is_slip = || tag.len() >= SLIP_LENGTH_MIN && TAGS.iter().any(|own| is_slip(tag, own));
    let is_official = is_in(OFFICIAL, repository);
    if is_hub && (is_gone || is_official && is_slip()) {
        return Some(format!("docker.io/{}:{tag}: not found", with_owner(repository)));
    }
    // Others without an owner may have been loaded into the machines; not those that are called almost
    // like an official one.
    let is_near = || {
        let mut official = OFFICIAL.split_whitespace();
        repository.len() >= SLIP_LENGTH_MIN && official.any(|own| self::is_slip(repository, own))
    };
    let is_of_cluster = repository.starts_with("kube-") || OF_CLUSTERS.contains(&repository);
    let is_nobodys = !repository.contains('/') && !is_official && !is_of_cluster && is_near();
    let is_said = NOWHERE.iter().any(|own| repository.contains(own));
    (is_said || is_hub && is_nobodys).then(|| {
        "pull access denied, repository does not exist or may require authorization: server message: \
         insufficient_scope: authorization failed"
            .to_owned()
    })
}

/// The owner of official images is left out.
fn with_owner(repository: &str) -> String {
    let owner = if repository.contains('/') { "" } else { "library/" };
    format!("{owner}{repository}")
}

fn is_in_first_format(host: &str, repository: &str, tag: &str) -> bool {
    let is_clusters = ["k8s.gcr.io", "registry.k8s.io"].contains(&host)
        || host.ends_with("gcr.io")
            && ["google-containers/", "google_containers/"]
                .iter()
                .any(|own| repository.starts_with(own));
    let last_part = repository.rsplit('/').next().unwrap_or(repository);
    let whole = format!("{last_part}:{tag}");
    if is_clusters && is_in(OLD_VERSIONS, &whole) {
        return true;
    }
    FIRST_FORMAT.iter().any(|(place, name, until)| {
        // Where the cluster's own registry has such a name, no tag means an old one.
        let is_it = if place.is_empty() {
            // Whoever has a registry of their own may call an image of theirs the same.
            repository == *name && (host.is_empty() || host.ends_with("docker.io"))
        } else {
            is_clusters && last_part == *name
        };
        is_it && (version(tag) <= *until || is_clusters && tag == "latest")
    })
}

/// Whether a name is most probably a slip or stands for another one, and yet there may be such an image.
#[must_use]
pub fn is_doubtful(image: &str) -> bool {
    let (host, repository, tag) = parts(image);
    if absent(image).is_some() {
        return false;
    }
    let lower = image.to_ascii_lowercase();
    // Whether somebody answers to such a name is a matter of the network (RFC 6762).
    let is_near = host.split(':').next().is_some_and(|server| server.ends_with(".local"));
    is_near || is_too_old(repository, tag) || PLACEHOLDERS.iter().any(|own| lower.contains(own))
}

/// Whether an image was pushed in a format that containerd 2.1 does not read any more.
///
/// Source: kubernetes/registry.k8s.io issue 295; containerd/containerd:RELEASES.md.
fn is_too_old(repository: &str, tag: &str) -> bool {
    let mut numbers = tag.split(['.', '-']).map(|own| own.parse::<u32>().unwrap_or(u32::MAX));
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
#[must_use]
pub fn is_in(names: &str, name: &str) -> bool {
    // Most names are in no list, and a text is searched faster than it is split.
    names.contains(name) && names.split_whitespace().any(|own| own == name)
}

/// Whether one letter was left out, put in, changed, or changed places with its neighbour.
pub(crate) fn is_slip(text: &str, meant: &str) -> bool {
    let (text, meant): (Vec<char>, Vec<char>) = (text.chars().collect(), meant.chars().collect());
    let same = text.iter().zip(&meant).take_while(|(one, two)| one == two).count();
    let (text, meant) = (&text[same..], &meant[same..]);
    match (text, meant) {
        ([], []) => false,
        ([_, rest @ ..], _) if rest == meant => true,
        (_, [_, rest @ ..]) if rest == text => true,
        ([_, one @ ..], [_, two @ ..]) if one == two => true,
        ([a, b, one @ ..], [c, d, two @ ..]) => (a, b, one) == (d, c, two),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_have_parts() {
        let rows = [
            ("nginx", "nginx", "latest"),
            ("docker.io/library/nginx:1.27@sha256:0", "nginx", "1.27"),
            ("localhost:5000/shop/web:2", "shop/web", "2"),
            ("prom/prometheus:v3", "prom/prometheus", "v3"),
            ("localhost:5000/web@sha256:0", "web", "sha256:0"),
        ];
        for (image, name, own) in rows {
            assert_eq!((repository(image), tag(image)), (name, own), "{image}");
        }
    }

    #[test]
    fn some_images_nobody_can_fetch() {
        for image in [
            "registry.example.com/team/app:1.0",
            "registry.invalid/a",
            "mcr.microsoft.com/windows/servercore:ltsc2022",
            "microsoft/iis",
        ] {
            assert!(unfetchable(image).is_some(), "{image}");
        }
        for image in ["nginx", "shop/web", "quay.io/example/app", "localhost:5000/a", "a.b.c/web"] {
            assert_eq!(unfetchable(image), None, "{image}");
        }
    }

    #[test]
    fn some_images_are_in_no_public_registry() {
        for (image, why) in [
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
            let found = absent(image).unwrap_or_default();
            assert!(found.contains(why), "{image}: {found}");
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
            assert_eq!(absent(image), None, "{image}");
        }
    }

    #[test]
    fn versions_are_compared() {
        assert!(version("8.4.2") < version("9") && version("9.1") < version("latest"));
        assert!(version("8.4-oracle") == (8, 4) && version("8") > (8, 4));
        assert!(version("v1.30") == (1, 30));
    }

    #[test]
    fn some_names_are_doubtful() {
        for image in ["harbor.local/a", "your-name/image", "redis:2.6", "my-registry.io/a/b"] {
            assert!(is_doubtful(image), "{image}");
        }
        for image in
            ["nginx", "shop/ngnix", "node", "web:1", "nginx:1.27", "quay.io/ngnix/a:1", "redis:7"]
        {
            assert!(!is_doubtful(image), "{image}");
        }
    }
}
