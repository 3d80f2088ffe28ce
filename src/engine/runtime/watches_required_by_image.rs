//! The resources that CoreDNS and the ingress and Gateway controllers must list before they can
//! work, by image and options.
//!
//! Simplified: only the kinds count without which no version of the program works. Options in files are not read.
//! Source: kubernetes/ingress-nginx:internal/ingress/controller/store/store.go (EndpointSlices since 1.4);
//! traefik/traefik:pkg/provider/kubernetes/{ingress,gateway}/client.go `WatchAll` (EndpointSlices since 3.1);
//! coredns/coredns:plugin/kubernetes/controller.go.

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::{Container, Kind, Pod, Str};
use crate::programs::reference::{repository, tag, version};
use crate::wire::pod_api_calls::Duty;

use super::dns_resolver::is_cluster_dns;

/// The image of ingress-nginx.
pub(super) const NGINX: &str = "ingress-nginx/controller";
/// How the options of Traefik's two providers begin, without their dashes.
const INGRESS: &str = "providers.kubernetesingress";
const ROUTES: &str = "providers.kubernetesgateway";

/// What a program does until its first lists are there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unsynced {
    /// It opens no port, and is not healthy.
    /// Source: kubernetes/ingress-nginx:internal/ingress/controller/{nginx,checker}.go.
    Closed,
    /// It lives, is not ready, and finds no name. Source: coredns/coredns:plugin/kubernetes/ready.go.
    Unready,
    /// It is ready, and has no rule. Source: traefik/traefik:pkg/provider/aggregator/aggregator.go.
    Empty,
}

/// What a program lists for one part of its work.
#[derive(Clone, Debug)]
pub(super) struct Reading {
    pub(super) duty: Duty,
    pub(super) unsynced: Unsynced,
    pub(super) kinds: Vec<Kind>,
    /// The only namespaces that it looks at; none: all.
    pub(super) namespaces: Vec<Str>,
}

/// The options of a program by their names in lower case, without dashes; a bare one is `true`.
struct Options(Vec<(String, String)>);

impl Options {
    fn of(container: &Container) -> Options {
        let mut words = container.command.iter().chain(&container.args).peekable();
        let mut all = Vec::new();
        while let Some(word) = words.next() {
            let Some(option) = word.strip_prefix('-') else { continue };
            let (name, value) = option.split_once('=').unwrap_or_else(|| {
                (option, words.next_if(|own| !own.starts_with('-')).map_or("true", Str::as_str))
            });
            all.push((name.trim_start_matches('-').to_ascii_lowercase(), value.to_owned()));
        }
        Options(all)
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.0.iter().rev().find(|(own, _)| own == name).map(|(_, value)| value.as_str())
    }

    /// Whether an option with this beginning is given, and the whole of it is not switched off.
    fn has(&self, start: &str) -> bool {
        self.0.iter().any(|(own, _)| own.starts_with(start)) && self.value(start) != Some("false")
    }

    /// The namespaces that an option names. A variable there is the pod's own in every chart.
    fn namespaces(&self, name: &str, pod: &Pod) -> Vec<Str> {
        let all = self
            .value(name)
            .into_iter()
            .flat_map(|own| own.split(','))
            .filter(|own| !own.is_empty());
        all.map(
            |own| if own.starts_with("$(") { pod.metadata.namespace.clone() } else { own.into() },
        )
        .collect()
    }
}

/// What the program of a container reads; nothing for all other programs.
pub(super) fn readings(pod: &Pod, own: &Container) -> Vec<Reading> {
    let reads = |(duty, unsynced), kinds: &[Kind], slices_since, namespaces| {
        let slices = (version(tag(&own.image)) >= slices_since).then_some(Kind::EndpointSlice);
        let kinds = kinds.iter().copied().chain(slices).chain([Kind::Service]).collect();
        Reading { duty, unsynced, kinds, namespaces }
    };
    let watched = || Options::of(own).namespaces("watch-namespace", pod);
    let closed = (Duty::Ingresses, Unsynced::Closed);
    match repository(&own.image) {
        NGINX => {
            vec![reads(closed, &[Kind::Ingress, Kind::Secret, Kind::ConfigMap], (1, 4), watched())]
        }
        "nginx/nginx-ingress" => {
            vec![reads(closed, &[Kind::Ingress, Kind::Secret], (3, 0), watched())]
        }
        "traefik" => {
            let options = Options::of(own);
            let provider = |duty, start: &str, kinds: &[Kind]| {
                let namespaces = options.namespaces(&format!("{start}.namespaces"), pod);
                reads((duty, Unsynced::Empty), kinds, (3, 1), namespaces)
            };
            let is_local = ["disableingressclasslookup", "disableclusterscoperesources"]
                .iter()
                .any(|name| options.has(&format!("{INGRESS}.{name}")));
            let kinds =
                &[Kind::Ingress, Kind::Secret, Kind::IngressClass][..if is_local { 2 } else { 3 }];
            // Without any such option its providers stand in a file.
            let leads = options.has(INGRESS) || !options.has("providers.");
            let routes = [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT, Kind::Secret];
            let ingresses = leads.then(|| provider(Duty::Ingresses, INGRESS, kinds));
            let gateways = options.has(ROUTES).then(|| provider(Duty::Gateways, ROUTES, &routes));
            ingresses.into_iter().chain(gateways).collect()
        }
        name if name.ends_with("coredns") && is_cluster_dns(pod) => {
            vec![reads((Duty::Names, Unsynced::Unready), &[Kind::Namespace], (1, 9), Vec::new())]
        }
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(image: &str, args: &str) -> Vec<String> {
        let args = args.split_whitespace().map(Str::from).collect();
        let own = Container { image: image.into(), args, ..Container::default() };
        let all = readings(&Pod::default(), &own);
        all.iter().map(|it| format!("{:?} {}", it.duty, it.namespaces.join("+"))).collect()
    }

    #[test]
    fn options_say_what_is_read_and_where() {
        assert_eq!(read("nginx", "--watch-namespace=a"), [""; 0]);
        assert_eq!(read(NGINX, "/controller --watch-namespace a --v=2"), ["Ingresses a"]);
        assert_eq!(read("traefik", "--providers.kubernetescrd"), [""; 0]);
        let both = "--providers.kubernetesIngress.namespaces=a,b --providers.kubernetesGateway";
        assert_eq!(read("traefik", both), ["Ingresses a+b", "Gateways "]);
        assert_eq!(read("traefik", &format!("{both}=false")), ["Ingresses a+b"]);
    }
}
