//! The resources that CoreDNS and the ingress and Gateway controllers must list before they can
//! work, by image and options.
//!
//! Simplified: only the kinds that every version of the program requires are included. Configuration files
//! are not read.
//! Source: kubernetes/ingress-nginx:internal/ingress/controller/store/store.go (EndpointSlices since 1.4);
//! traefik/traefik:pkg/provider/kubernetes/{ingress,gateway}/client.go `WatchAll` (EndpointSlices since 3.1);
//! coredns/coredns:plugin/kubernetes/controller.go.

use crate::api::gateway::{GATEWAY, GATEWAY_CLASS, HTTP_ROUTE, REFERENCE_GRANT};
use crate::api::{Container, Kind, Pod, Str};
use crate::images::reference::{parse_tag_version, repository, tag};
use crate::wire::pod_api_calls::InformerGroup;

use super::network::dns_resolver::is_cluster_dns;

/// The image of ingress-nginx.
pub(super) const NGINX: &str = "ingress-nginx/controller";
/// The flag prefixes of Traefik's two providers, without dashes.
const INGRESS: &str = "providers.kubernetesingress";
const ROUTES: &str = "providers.kubernetesgateway";

/// How a program behaves until its initial lists succeed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UnsyncedBehavior {
    /// The program is unhealthy and does not listen on any port.
    /// Source: kubernetes/ingress-nginx:internal/ingress/controller/{nginx,checker}.go.
    Closed,
    /// Live but not ready, and resolves no names. Source: coredns/coredns:plugin/kubernetes/ready.go.
    Unready,
    /// Ready, but with no routes. Source: traefik/traefik:pkg/provider/aggregator/aggregator.go.
    Empty,
}

/// The resources that a program lists for one controller role.
#[derive(Clone, Debug)]
pub(super) struct WatchSpec {
    pub(super) role: InformerGroup,
    pub(super) unsynced: UnsyncedBehavior,
    pub(super) kinds: Vec<Kind>,
    /// The watched namespaces. Empty means all.
    pub(super) namespaces: Vec<Str>,
}

/// A program's flags, by lowercase name without dashes. A flag without a value is `true`.
struct CommandFlags(Vec<(String, String)>);

impl CommandFlags {
    fn parse(container: &Container) -> CommandFlags {
        let mut args = container.command.iter().chain(&container.args).peekable();
        let mut all = Vec::new();
        while let Some(arg) = args.next() {
            let Some(option) = arg.strip_prefix('-') else { continue };
            let (name, value) = option.split_once('=').unwrap_or_else(|| {
                (option, args.next_if(|next| !next.starts_with('-')).map_or("true", Str::as_str))
            });
            all.push((name.trim_start_matches('-').to_ascii_lowercase(), value.to_owned()));
        }
        CommandFlags(all)
    }

    fn value(&self, name: &str) -> Option<&str> {
        self.0.iter().rev().find(|(flag, _)| flag == name).map(|(_, value)| value.as_str())
    }

    /// Returns whether any flag name starts with `prefix`, unless the flag named exactly `prefix` is set to
    /// `false`.
    fn is_prefix_enabled(&self, prefix: &str) -> bool {
        self.0.iter().any(|(flag, _)| flag.starts_with(prefix))
            && self.value(prefix) != Some("false")
    }

    /// Returns the namespaces listed in a flag's value. A variable reference is assumed to expand to the
    /// pod's own namespace, as it does in all Helm charts.
    fn namespaces(&self, name: &str, pod: &Pod) -> Vec<Str> {
        let all = self
            .value(name)
            .into_iter()
            .flat_map(|value| value.split(','))
            .filter(|value| !value.is_empty());
        all.map(
            |value| {
                if value.starts_with("$(") { pod.metadata.namespace.clone() } else { value.into() }
            },
        )
        .collect()
    }
}

/// Returns an empty list for unrecognized programs.
pub(super) fn required_watches(pod: &Pod, container: &Container) -> Vec<WatchSpec> {
    let watch = |(role, unsynced), kinds: &[Kind], slices_since, namespaces| {
        let slices = (parse_tag_version(tag(&container.image)) >= slices_since)
            .then_some(Kind::EndpointSlice);
        let kinds = kinds.iter().copied().chain(slices).chain([Kind::Service]).collect();
        WatchSpec { role, unsynced, kinds, namespaces }
    };
    let watched = || CommandFlags::parse(container).namespaces("watch-namespace", pod);
    let closed = (InformerGroup::Ingresses, UnsyncedBehavior::Closed);
    match repository(&container.image) {
        NGINX => {
            vec![watch(closed, &[Kind::Ingress, Kind::Secret, Kind::ConfigMap], (1, 4), watched())]
        }
        "nginx/nginx-ingress" => {
            vec![watch(closed, &[Kind::Ingress, Kind::Secret], (3, 0), watched())]
        }
        "traefik" => {
            let options = CommandFlags::parse(container);
            let provider = |role, prefix: &str, kinds: &[Kind]| {
                let namespaces = options.namespaces(&format!("{prefix}.namespaces"), pod);
                watch((role, UnsyncedBehavior::Empty), kinds, (3, 1), namespaces)
            };
            let is_local = ["disableingressclasslookup", "disableclusterscoperesources"]
                .iter()
                .any(|name| options.is_prefix_enabled(&format!("{INGRESS}.{name}")));
            let kinds =
                &[Kind::Ingress, Kind::Secret, Kind::IngressClass][..if is_local { 2 } else { 3 }];
            // Without provider flags, the providers are configured in a file.
            let serves_ingress =
                options.is_prefix_enabled(INGRESS) || !options.is_prefix_enabled("providers.");
            let routes = [GATEWAY_CLASS, GATEWAY, HTTP_ROUTE, REFERENCE_GRANT, Kind::Secret];
            let ingresses =
                serves_ingress.then(|| provider(InformerGroup::Ingresses, INGRESS, kinds));
            let gateways = options
                .is_prefix_enabled(ROUTES)
                .then(|| provider(InformerGroup::Gateways, ROUTES, &routes));
            ingresses.into_iter().chain(gateways).collect()
        }
        name if name.ends_with("coredns") && is_cluster_dns(pod) => {
            vec![watch(
                (InformerGroup::Names, UnsyncedBehavior::Unready),
                &[Kind::Namespace],
                (1, 9),
                Vec::new(),
            )]
        }
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn describe_required_watches(image: &str, args: &str) -> Vec<String> {
        let args = args.split_whitespace().map(Str::from).collect();
        let container = Container { image: image.into(), args, ..Container::default() };
        let all = required_watches(&Pod::default(), &container);
        all.iter().map(|spec| format!("{:?} {}", spec.role, spec.namespaces.join("+"))).collect()
    }

    #[test]
    fn ingress_controller_flags_determine_watched_resources_and_namespaces() {
        assert_eq!(describe_required_watches("nginx", "--watch-namespace=a"), [""; 0]);
        assert_eq!(
            describe_required_watches(NGINX, "/controller --watch-namespace a --v=2"),
            ["Ingresses a"]
        );
        assert_eq!(describe_required_watches("traefik", "--providers.kubernetescrd"), [""; 0]);
        let both = "--providers.kubernetesIngress.namespaces=a,b --providers.kubernetesGateway";
        assert_eq!(describe_required_watches("traefik", both), ["Ingresses a+b", "Gateways "]);
        assert_eq!(
            describe_required_watches("traefik", &format!("{both}=false")),
            ["Ingresses a+b"]
        );
    }
}
