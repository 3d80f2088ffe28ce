//! The API server's settings and their defaults, named after the real flags.

use std::sync::Arc;

use crate::api::Str;
use crate::api::validation::ValidationGates;
use crate::kernel::{OrderedMap, Span};
use crate::setting;
use crate::wire::admission_webhook_messages::WebhookResponseSpec;
use crate::wire::setting_definition::{Setting, read};

use super::audit::AuditPolicy;
use super::auth::auth_flags::AuthFlags;
use super::flag_types::{Cidr, NodePortRange, PluginNames};
use super::storage::encryption_at_rest::EncryptionConfiguration;

/// The configuration of an API server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The timeout for requests other than watches. Default: 60 s.
    pub request_timeout: Span,
    /// The minimum watch timeout. Each watch gets a random timeout of up to twice this value. Default: 30
    /// min.
    pub min_request_timeout: Span,
    /// The maximum number of concurrent reads. With priority and fairness, reads and writes share the sum of
    /// both limits. Without it, zero means no limit. Default: 400.
    pub max_requests_inflight: usize,
    /// The maximum number of concurrent writes. Default: 200.
    pub max_mutating_requests_inflight: usize,
    /// How long an Event is kept. Default: 1 h.
    pub event_ttl: Span,
    /// The default toleration for a not-ready node, in seconds. Default: 300.
    pub default_not_ready_toleration_seconds: i64,
    /// Whether pod templates are defaulted and compared as in Prova 0.2.0. This affects template hashes, and
    /// therefore pod names.
    pub legacy_templates: bool,
    /// The default toleration for an unreachable node, in seconds. Default: 300.
    pub default_unreachable_toleration_seconds: i64,
    /// The interval between etcd compactions. Zero disables them. Default: 5 min.
    pub etcd_compaction_interval: Span,
    /// The timeout of the etcd health check. Default: 2 s.
    pub etcd_healthcheck_timeout: Span,
    /// The range of Service cluster IPs. Default: `10.96.0.0/12`, as in kubeadm.
    pub service_cluster_ip_range: Cidr,
    /// The range of Service node ports. Default: `30000-32767`.
    pub service_node_port_range: NodePortRange,
    /// Whether the cluster has a default StorageClass. Default: yes.
    pub default_storage_class: bool,
    /// The latest Pod Security Standards version, equal to the server's minor version. Default: 37.
    pub pod_security_version: u32,
    /// Whether the resources of a pod can change while it runs. Default: yes (since 1.33).
    pub in_place_resize: bool,
    /// Whether admission rejects a pod resize that exceeds the node's capacity. If not, the kubelet reports
    /// the problem. Default: yes (since 1.35).
    pub pod_resize_validator: bool,
    /// The authentication and authorization settings.
    pub access: AuthFlags,
    /// The feature gates that relax validation. Default: all on.
    pub gates: ValidationGates,
    /// Encryption at rest (`--encryption-provider-config`). Default: none.
    pub encryption: EncryptionConfiguration,
    /// The audit policy. Default: no audit logging.
    pub audit: AuditPolicy,
    /// The disabled admission plugins. Default: none.
    pub disabled_plugins: PluginNames,
    /// The processing time of a read. Default: 300 µs.
    ///
    /// Simplified: the real time depends on the response size and the server's load.
    pub read_cost: Span,
    /// The processing time of a write, excluding etcd. Default: 1 ms.
    ///
    /// Simplified: as with `read_cost`, the real time depends on the response size and the server's load.
    pub write_cost: Span,
    /// Whether the server watches admission webhook configurations and policies. Default: no.
    pub registrations: bool,
    /// The extra processing time per listed object. Default: zero.
    ///
    /// Simplified: like `read_cost`, this is a fixed value. A real server takes about 20 µs per object.
    pub object_cost: Span,
    /// Whether API Priority and Fairness is enabled. Otherwise requests over the read or write limit are
    /// rejected. Default: yes (since 1.20).
    pub priority_and_fairness: bool,
    /// Whether the server creates and watches FlowSchemas and PriorityLevelConfigurations. Default: no; the
    /// built-in defaults apply.
    pub flow_control: bool,
    /// Whether the server stores the bootstrap RBAC roles as objects, creating any that are missing. Default:
    /// no; the built-in roles apply, as in a standalone server.
    pub stores_roles: bool,
    /// Whether the metrics server's ClusterRole applies although it is not stored. Storing it would shift every
    /// `resourceVersion`, which saved sessions contain. Default: no.
    pub implies_metrics_reader: bool,
    /// Whether the cluster existed before the run, with its own components and roles. Default: no.
    pub was_there: bool,
    /// The user names of the pods in a pre-existing cluster whose RBAC objects are incomplete. These users
    /// may have permissions that the simulator does not know about. Default: none.
    pub trusted: Arc<[Str]>,
    /// The addresses of all API servers, including this one. Default: none, as in a standalone server.
    pub servers: Arc<[Str]>,
    /// The simulated responses of admission webhooks, by name. Default: all webhooks allow everything.
    pub webhooks: Arc<OrderedMap<Str, WebhookResponseSpec>>,
    /// The admission mutations that were inferred from the pods of the cluster dump. Default: none.
    pub observed_mutations: Option<Arc<super::ObservedMutations>>,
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
            legacy_templates: false,
            default_unreachable_toleration_seconds: 300,
            etcd_compaction_interval: Span::mins(5),
            etcd_healthcheck_timeout: Span::secs(2),
            service_cluster_ip_range: Cidr { base: 0x0a60_0000, bits: 12 },
            service_node_port_range: NodePortRange { first: 30_000, last: 32_767 },
            default_storage_class: true,
            pod_security_version: 37,
            in_place_resize: true,
            pod_resize_validator: true,
            access: AuthFlags::default(),
            gates: ValidationGates::all(true),
            encryption: EncryptionConfiguration::default(),
            audit: AuditPolicy::default(),
            disabled_plugins: PluginNames::default(),
            read_cost: Span::micros(300),
            write_cost: Span::millis(1),
            registrations: false,
            object_cost: Span::ZERO,
            priority_and_fairness: true,
            flow_control: false,
            stores_roles: false,
            implies_metrics_reader: false,
            was_there: false,
            trusted: Arc::default(),
            servers: Arc::default(),
            webhooks: Arc::default(),
            observed_mutations: None,
        }
    }
}

impl Config {
    /// Returns the total concurrency limit, which API Priority and Fairness divides among the priority
    /// levels.
    pub(super) const fn total_seats(&self) -> usize {
        self.max_requests_inflight + self.max_mutating_requests_inflight
    }
}

const NODE_RESTRICTION: &str = "NodeRestriction";

/// The upstream file that defines the feature gates.
const GATES_SOURCE: &str = "kubernetes/kubernetes:pkg/features/kube_features.go";

/// The API server settings that a scenario can change, named after the real flags.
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
        legacy_templates,
        "legacy-templates",
        "Prova: whether pod templates are defaulted and compared as in release 0.2.0"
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
    setting!(Config, gates.relaxed_service_names, "RelaxedServiceNameValidation", GATES_SOURCE),
    setting!(Config, gates.scale_to_zero, "HPAScaleToZero", GATES_SOURCE),
    setting!(Config, gates.own_tolerance, "HPAConfigurableTolerance", GATES_SOURCE),
    setting!(Config, gates.pod_level_resources, "PodLevelResources", GATES_SOURCE),
    setting!(Config, gates.restart_rules, "ContainerRestartRules", GATES_SOURCE),
    setting!(Config, gates.restart_all, "RestartAllContainersOnContainerExits", GATES_SOURCE),
    setting!(Config, gates.device_claims, "DynamicResourceAllocation", GATES_SOURCE),
    setting!(Config, gates.attributes_classes, "VolumeAttributesClass", GATES_SOURCE),
    setting!(Config, gates.mutating_policies, "MutatingAdmissionPolicy", GATES_SOURCE),
    setting!(Config, gates.trust_bundles, "ClusterTrustBundle", GATES_SOURCE),
    setting!(Config, gates.pod_certificates, "PodCertificateRequest", GATES_SOURCE),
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
    // kubeadm enables `NodeRestriction` with this flag, and an explicit list replaces kubeadm's list. All
    // other simulated plugins are enabled by default.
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
    fn every_setting_round_trips() {
        for setting in SETTINGS {
            let mut config = Config::default();
            let text = (setting.get)(&config);
            assert_eq!((setting.set)(&mut config, &text), Ok(()), "{}", setting.name);
            assert_eq!(config, Config::default(), "{}", setting.name);
            assert!((setting.set)(&mut config, "§").is_err(), "{}", setting.name);
        }
    }

    #[test]
    fn service_cidr_contains_only_valid_host_addresses() {
        let range = Config::default().service_cluster_ip_range;
        assert_eq!(range.address(1), "10.96.0.1");
        assert!(range.contains("10.111.255.254") && !range.contains("10.111.255.255"));
        assert!(!range.contains("10.96.0.0") && !range.contains("10.112.0.1"));
        for bad in ["web", "10.96.0", "10.96.0.0.1", "10.96.00.1", "10.96.0.256"] {
            assert!(!range.contains(bad), "{bad}");
        }
    }
}
