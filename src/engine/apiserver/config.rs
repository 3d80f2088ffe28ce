//! The API server's configuration: each default once, named after the real flag.

use std::sync::Arc;

use crate::api::Str;
use crate::api::validation::ValidationGates;
use crate::kernel::{OrderedMap, Span};
use crate::setting;
use crate::wire::admission_webhook_messages::WebhookSaid;
use crate::wire::setting_definition::{Setting, read};

use super::audit::AuditPolicy;
use super::auth_flags::Access;
use super::encryption_at_rest::Encryption;
use super::flag_types::{Cidr, PluginNames, PortRange};

/// Everything about an API server that can be changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// Longest life of a call that is not a watch. Default: 60 s.
    pub request_timeout: Span,
    /// Shortest life of a watch; each lives a random time up to twice as long. Default: 30 min.
    pub min_request_timeout: Span,
    /// Reads that may be worked on at one time; with priority and fairness, reads and writes share the sum
    /// of both limits; without it, zero means no limit. Default: 400.
    pub max_requests_inflight: usize,
    /// Writes that may be worked on at one time. Default: 200.
    pub max_mutating_requests_inflight: usize,
    /// How long an Event is kept. Default: 1 h.
    pub event_ttl: Span,
    /// How long pods stay on a node that is not ready \[s\]. Default: 300.
    pub default_not_ready_toleration_seconds: i64,
    /// How long pods stay on a node that cannot be reached \[s\]. Default: 300.
    pub default_unreachable_toleration_seconds: i64,
    /// Between two compactions of etcd; zero for none. Default: 5 min.
    pub etcd_compaction_interval: Span,
    /// How long etcd may be silent before the server calls itself unhealthy. Default: 2 s.
    pub etcd_healthcheck_timeout: Span,
    /// Where the addresses of Services come from. Default: `10.96.0.0/12`, as kubeadm sets it.
    pub service_cluster_ip_range: Cidr,
    /// Where the node ports of Services come from. Default: `30000-32767`.
    pub service_node_port_range: PortRange,
    /// Whether the cluster came with a StorageClass for claims that name none. Default: yes.
    pub default_storage_class: bool,
    /// The newest version of the Pod Security Standards that the server knows, which is its own: the
    /// number behind `1.`. Default: 37.
    pub pod_security_version: u32,
    /// Whether the resources of a pod can change while it runs. Default: yes (since 1.33).
    pub in_place_resize: bool,
    /// Whether a pod that would become larger than its node is refused at once; otherwise the kubelet
    /// says so. Default: yes (since 1.35).
    pub pod_resize_validator: bool,
    /// Who may come in.
    pub access: Access,
    /// The feature gates that made rules milder. Default: all on.
    pub gates: ValidationGates,
    /// What is encrypted in etcd (`--encryption-provider-config`). Default: nothing.
    pub encryption: Encryption,
    /// Which calls are written into the audit trail. Default: none.
    pub audit: AuditPolicy,
    /// Admission plugins that are switched off. Default: none.
    pub disabled_plugins: PluginNames,
    /// What a read costs the server. Default: 300 µs.
    ///
    /// Simplified: the time depends on the size of the answer and on how busy the server is.
    pub read_cost: Span,
    /// What a write costs the server, without etcd. Default: 1 ms.
    ///
    /// Simplified: as `read_cost`.
    pub write_cost: Span,
    /// Whether webhooks and policies play a role, so that the server watches their registrations.
    /// Default: no.
    pub registrations: bool,
    /// What each object of a list costs the server besides. Default: nothing.
    ///
    /// Simplified: as `read_cost`; in life, some 20 µs.
    pub object_cost: Span,
    /// Whether each sort of caller has seats of its own. Otherwise reads and writes have their limits, and
    /// whoever finds no room is sent away. Default: yes (since 1.20).
    pub priority_and_fairness: bool,
    /// Whether somebody writes FlowSchemas or PriorityLevelConfigurations, so that the server makes and
    /// watches them. Default: no; the usual ones count.
    pub flow_control: bool,
    /// Whether the roles that every cluster has are objects, which the server makes where they are missing.
    /// Default: no; the usual ones count, as in a server without a cluster around it.
    pub stores_roles: bool,
    /// Whether the cluster was there before, with components and roles of its own making. Default: no.
    pub was_there: bool,
    /// The user names of its pods, if it has not shown all its roles and bindings: they may have more than is
    /// known here. Default: none.
    pub trusted: Arc<[Str]>,
    /// The addresses of all API servers, its own among them. Default: none, as without a cluster around it.
    pub servers: Arc<[Str]>,
    /// What webhooks answer, by name. Default: all of them let everything pass.
    pub webhooks: Arc<OrderedMap<Str, WebhookSaid>>,
}

impl Default for Config {
    /// Source: kubernetes/apiserver:pkg/server/config.go, pkg/server/options;
    /// kubernetes/kubernetes:pkg/controlplane/apiserver/options.
    fn default() -> Self {
        Config {
            request_timeout: Span::secs(60),
            min_request_timeout: Span::secs(1800),
            max_requests_inflight: 400,
            max_mutating_requests_inflight: 200,
            event_ttl: Span::hours(1),
            default_not_ready_toleration_seconds: 300,
            default_unreachable_toleration_seconds: 300,
            etcd_compaction_interval: Span::mins(5),
            etcd_healthcheck_timeout: Span::secs(2),
            service_cluster_ip_range: Cidr { base: 0x0a60_0000, bits: 12 },
            service_node_port_range: PortRange { first: 30_000, last: 32_767 },
            default_storage_class: true,
            pod_security_version: 37,
            in_place_resize: true,
            pod_resize_validator: true,
            access: Access::default(),
            gates: ValidationGates::all(true),
            encryption: Encryption::default(),
            audit: AuditPolicy::default(),
            disabled_plugins: PluginNames::default(),
            read_cost: Span::micros(300),
            write_cost: Span::millis(1),
            registrations: false,
            object_cost: Span::ZERO,
            priority_and_fairness: true,
            flow_control: false,
            stores_roles: false,
            was_there: false,
            trusted: Arc::default(),
            servers: Arc::default(),
            webhooks: Arc::default(),
        }
    }
}

impl Config {
    /// How many calls are worked on at one time, where priority and fairness divides them.
    pub(super) const fn seats(&self) -> usize {
        self.max_requests_inflight + self.max_mutating_requests_inflight
    }
}

/// The admission plugin that keeps a kubelet to its own node and pods.
const NODE_RESTRICTION: &str = "NodeRestriction";

/// Where the feature gates stand.
const GATES: &str = "kubernetes/kubernetes:pkg/features/kube_features.go";

/// What a scenario can change of an API server, by the real flags' names.
pub const SETTINGS: &[Setting<Config>] = &[
    setting!(
        Config,
        request_timeout,
        "request-timeout",
        "kubernetes/apiserver:pkg/server/options/server_run_options.go",
        "1s"
    ),
    setting!(
        Config,
        min_request_timeout,
        "min-request-timeout",
        "kubernetes/apiserver:pkg/server/options/server_run_options.go (there in whole seconds)",
        "10s"
    ),
    setting!(
        Config,
        max_requests_inflight,
        "max-requests-inflight",
        "kubernetes/apiserver:pkg/server/options/server_run_options.go",
        "0"
    ),
    setting!(
        Config,
        max_mutating_requests_inflight,
        "max-mutating-requests-inflight",
        "kubernetes/apiserver:pkg/server/options/server_run_options.go",
        "0"
    ),
    setting!(
        Config,
        event_ttl,
        "event-ttl",
        "kubernetes/kubernetes:pkg/controlplane/apiserver/options/options.go",
        "1s"
    ),
    setting!(
        Config,
        default_not_ready_toleration_seconds,
        "default-not-ready-toleration-seconds",
        "kubernetes/kubernetes:plugin/pkg/admission/defaulttolerationseconds/admission.go",
        "0"
    ),
    setting!(
        Config,
        default_unreachable_toleration_seconds,
        "default-unreachable-toleration-seconds",
        "kubernetes/kubernetes:plugin/pkg/admission/defaulttolerationseconds/admission.go",
        "0"
    ),
    setting!(
        Config,
        etcd_compaction_interval,
        "etcd-compaction-interval",
        "kubernetes/apiserver:pkg/server/options/etcd.go",
        "1s" | "0s"
    ),
    setting!(
        Config,
        etcd_healthcheck_timeout,
        "etcd-healthcheck-timeout",
        "kubernetes/apiserver:pkg/server/options/etcd.go",
        "10ms"
    ),
    setting!(
        Config,
        service_cluster_ip_range,
        "service-cluster-ip-range",
        "kubernetes/kubeadm: networking.serviceSubnet"
    ),
    setting!(
        Config,
        service_node_port_range,
        "service-node-port-range",
        "kubernetes/kubernetes:pkg/controlplane/apiserver/options"
    ),
    setting!(
        Config,
        pod_security_version,
        "pod-security-version",
        "no flag: kubernetes/pod-security-admission:policy/registry.go `NewEvaluator`",
        "0"
    ),
    setting!(
        Config,
        in_place_resize,
        "InPlacePodVerticalScaling",
        "kubernetes/kubernetes:pkg/features/kube_features.go"
    ),
    setting!(
        Config,
        pod_resize_validator,
        "PodResizeValidator",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/plugins.go (among `--enable-admission-plugins`)"
    ),
    setting!(Config, gates.relaxed_service_names, "RelaxedServiceNameValidation", GATES),
    setting!(Config, gates.scale_to_zero, "HPAScaleToZero", GATES),
    setting!(Config, gates.own_tolerance, "HPAConfigurableTolerance", GATES),
    setting!(Config, gates.pod_level_resources, "PodLevelResources", GATES),
    setting!(Config, gates.restart_rules, "ContainerRestartRules", GATES),
    setting!(Config, gates.restart_all, "RestartAllContainersOnContainerExits", GATES),
    setting!(Config, gates.device_claims, "DynamicResourceAllocation", GATES),
    setting!(Config, gates.attributes_classes, "VolumeAttributesClass", GATES),
    setting!(Config, gates.mutating_policies, "MutatingAdmissionPolicy", GATES),
    setting!(Config, gates.trust_bundles, "ClusterTrustBundle", GATES),
    setting!(Config, gates.pod_certificates, "PodCertificateRequest", GATES),
    setting!(
        Config,
        access.anonymous,
        "anonymous-auth",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.client_cas,
        "client-ca-file",
        "kubernetes/apiserver:pkg/server/options/authentication.go (there a file)"
    ),
    setting!(
        Config,
        access.tokens,
        "token-auth-file",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go (there a file)"
    ),
    setting!(
        Config,
        access.service_account_issuer,
        "service-account-issuer",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.certificate_validity,
        "certificateValidityPeriod",
        "kubernetes/kubernetes:cmd/kubeadm/app/apis/kubeadm/v1beta4/types.go `ClusterConfiguration`",
        "1m"
    ),
    setting!(
        Config,
        access.oidc.issuer,
        "oidc-issuer-url",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.oidc.client_id,
        "oidc-client-id",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.oidc.username_claim,
        "oidc-username-claim",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.oidc.username_prefix,
        "oidc-username-prefix",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.oidc.groups_claim,
        "oidc-groups-claim",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.oidc.groups_prefix,
        "oidc-groups-prefix",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authentication.go"
    ),
    setting!(
        Config,
        access.authorization_mode,
        "authorization-mode",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go"
    ),
    setting!(
        Config,
        access.policy_file,
        "authorization-policy-file",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go (there a file)"
    ),
    setting!(
        Config,
        access.webhook_policy,
        "authorization-webhook-config-file",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go (there the way to the service, here what it allows)"
    ),
    setting!(
        Config,
        access.webhook_allowed_ttl,
        "authorization-webhook-cache-authorized-ttl",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go",
        "0s"
    ),
    setting!(
        Config,
        access.webhook_denied_ttl,
        "authorization-webhook-cache-unauthorized-ttl",
        "kubernetes/kubernetes:pkg/kubeapiserver/options/authorization.go",
        "0s"
    ),
    setting!(
        Config,
        audit,
        "audit-policy-file",
        "kubernetes/apiserver:pkg/server/options/audit.go (there a file)"
    ),
    setting!(
        Config,
        disabled_plugins,
        "disable-admission-plugins",
        "kubernetes/apiserver:pkg/server/options/admission.go"
    ),
    // Every other simulated plugin is on by default. kubeadm enables this one, and a list replaces kubeadm's.
    Setting {
        name: "enable-admission-plugins",
        source: "kubernetes/kubernetes:cmd/kubeadm/app/phases/controlplane/manifests.go",
        set: |config, text| {
            let enabled: PluginNames = read(text)?;
            config.pod_resize_validator |= enabled.contains("PodResizeValidator");
            if !enabled.contains(NODE_RESTRICTION) {
                config.disabled_plugins.insert(NODE_RESTRICTION);
            }
            Ok(())
        },
        get: |config| {
            let is_off = config.disabled_plugins.contains(NODE_RESTRICTION);
            if is_off { String::new() } else { NODE_RESTRICTION.to_owned() }
        },
    },
    setting!(
        Config,
        priority_and_fairness,
        "enable-priority-and-fairness",
        "kubernetes/apiserver:pkg/server/options/feature.go"
    ),
    setting!(
        Config,
        object_cost,
        "apiserver-object-cost",
        "no flag: a model of the server's own work",
        "0s"
    ),
    setting!(
        Config,
        read_cost,
        "apiserver-read-cost",
        "no flag: a model of the server's own work",
        "0s"
    ),
    setting!(
        Config,
        write_cost,
        "apiserver-write-cost",
        "no flag: a model of the server's own work",
        "0s"
    ),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_reads_back_what_it_writes() {
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
            assert!((setting.set)(&mut config, "§").is_err(), "{}", setting.name);
        }
    }

    #[test]
    fn addresses_lie_inside_their_range() {
        let range = Config::default().service_cluster_ip_range;
        assert_eq!(range.address(1), "10.96.0.1");
        assert!(range.contains("10.111.255.254") && !range.contains("10.111.255.255"));
        assert!(!range.contains("10.96.0.0") && !range.contains("10.112.0.1"));
        for bad in ["web", "10.96.0", "10.96.0.0.1", "10.96.00.1", "10.96.0.256"] {
            assert!(!range.contains(bad), "{bad}");
        }
    }
}
