//! What rustdoc shows under `prova::api` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::api { CSINode Condition ConditionStatus Conditions ConfigMap Container ControllerRevision CronJob CustomKind DaemonSet Definition
        Deployment Describe DeviceTaintRule Effect EndpointSlice Event EventType Facts HorizontalPodAutoscaler IntOrString Job KeyRef Kind
        LabelSelector Labels Lease LimitRange Namespace Node Object ObjectKey ObjectMeta ObjectReference Operator OwnerReference
        PersistentVolume PersistentVolumeClaim Pod PodDisruptionBudget PodPhase PodSpec PodStatus PodTemplateSpec PriorityClass Progress
        Quantity ReplicaSet ReplicationController Requirement Resource ResourceList ResourceQuota Rest Secret Service ServiceAccount
        StatefulSet StorageClass Stored Str Taint TaintEffect Time Toleration Uid VolumeAttachment autoscaling cel certificates columns
        conditions cron_job cron_schedule csr_approval_and_signing custom custom_resources declared_features device_taint_rule device_taints
        devices facts gateway horizontal_pod_autoscaler ingress intstr job job_policy json json_deserializer kind kind_metadata
        label_selector_parser labels limit_range meta misc monitoring name_syntax names network_policy node node_selector object
        persistent_volume persistent_volume_claim pod pod_affinity pod_disruption_budget pod_env_and_volumes pod_handlers pod_placement
        pod_probes pod_resize pod_resources pod_scheduling pod_security pod_sources pod_status printer_columns priority_class
        prometheus_and_alertmanager_kinds prometheus_operator quantity quota quota_usage rbac reasons resource_claims resource_quota
        schedule selector service service_account service_reach service_traffic small_core_kinds storage_capacity storage_class time_zone
        toleration validation volume_attachment volume_source well_known_constants workload }
    prova::api::autoscaling { Behavior ContainerResourceMetric CrossVersionObjectReference HorizontalPodAutoscaler
        HorizontalPodAutoscalerSpec HorizontalPodAutoscalerStatus MetricSpec MetricTarget ResourceMetric ScalingPolicy ScalingRules }
    prova::api::cel { BUDGET CONDITIONS_BUDGET CelType Check Decision EXCEEDED Expression Fields Items Key Order Own RESERVED Sizes Special
        Type Url Value Variables has_format is_beyond pattern with_format }
    prova::api::certificates { BACKDATE KUBELET_SIGNER NODES end has_condition is_of_kubelet request sign_request signed user_of }
    prova::api::columns { Column Heading human selector }
    prova::api::conditions { Condition ConditionStatus Conditions }
    prova::api::cron_job { ConcurrencyPolicy CronJob CronJobSpec CronJobStatus JobTemplateMeta JobTemplateSpec }
    prova::api::cron_schedule { Clock Schedule as_go_holds }
    prova::api::csr_approval_and_signing { BACKDATE KUBELET_SIGNER NODES end has_condition is_of_kubelet request sign_request signed user_of
        }
    prova::api::custom { check check_change has_status is_defined is_same_version settle }
    prova::api::custom_resources { check check_change has_status is_defined is_same_version settle }
    prova::api::declared_features { DECLARED required }
    prova::api::device_taint_rule { DeviceTaint DeviceTaintRule DeviceTaintRuleSpec DeviceTaintSelector }
    prova::api::device_taints { DeviceToleration NO_EXECUTE can_be_allocated taints_of }
    prova::api::devices { Allocated AllocatedDevice AllocatedDevices DeviceId EXTENDED_CLAIM Offer POD_CLAIM_NAME PodClaim allocated
        can_be_reserved is_extended_claim_of is_made_for named pod_claims reservation reserved_for with_status }
    prova::api::facts { Effect Facts }
    prova::api::gateway { Backend Fault Fit GATEWAY GATEWAY_CLASS GROUP GatewayRules Grant HTTP_ROUTE KINDS Listener Match Parent
        REFERENCE_GRANT Refusal Request RouteRules Rule accepts fault misread }
    prova::api::horizontal_pod_autoscaler { Behavior ContainerResourceMetric CrossVersionObjectReference HorizontalPodAutoscaler
        HorizontalPodAutoscalerSpec HorizontalPodAutoscalerStatus MetricSpec MetricTarget ResourceMetric ScalingPolicy ScalingRules }
    prova::api::ingress { Backend IngressRules PathKind PathRule rule_for }
    prova::api::intstr { IntOrString }
    prova::api::job { COMPLETE CompletionMode FAILED FAILURE_TARGET Job JobSpec JobStatus LABEL_CONTROLLER_UID LABEL_JOB_NAME
        LEGACY_LABEL_CONTROLLER_UID LEGACY_LABEL_JOB_NAME PodReplacementPolicy SUCCESS_CRITERIA_MET SUSPENDED UncountedTerminatedPods }
    prova::api::job_policy { FailureAction OnExitCodes OnPodCondition PodFailurePolicy PodFailurePolicyRule SuccessPolicy SuccessPolicyRule
        }
    prova::api::json { read }
    prova::api::json_deserializer { read }
    prova::api::kind { CustomKind Kind }
    prova::api::kind_metadata { Effect Facts }
    prova::api::label_selector_parser { RequirementError Selector SelectorError SelectorOp SelectorRequirement }
    prova::api::labels { LabelSelector Labels Operator Requirement }
    prova::api::limit_range { LimitRange LimitRangeItem LimitRangeSpec }
    prova::api::meta { EPOCH_UNIX_SECS ObjectKey ObjectMeta OwnerReference Str Time Uid }
    prova::api::misc { ConfigMap Event EventSource EventType FINALIZER_KUBERNETES Lease LeaseSpec Namespace NamespacePhase NamespaceSpec
        NamespaceStatus ObjectReference Secret }
    prova::api::monitoring { ALERTMANAGER KINDS PROMETHEUS }
    prova::api::name_syntax { LABEL_LENGTH_MAX PORT_NAME_LENGTH_MAX SUBDOMAIN SUBDOMAIN_LENGTH_MAX config_key_faults dns1123_label_faults
        dns1123_subdomain_faults is_config_key is_dns1035_label is_dns1123_label is_dns1123_subdomain is_http_header_name is_label_value
        is_percent is_port_name is_port_number is_qualified_name is_user_id is_wildcard_subdomain label_key_faults port_name_faults
        without_last_dash }
    prova::api::names { LABEL_LENGTH_MAX PORT_NAME_LENGTH_MAX SUBDOMAIN SUBDOMAIN_LENGTH_MAX config_key_faults dns1123_label_faults
        dns1123_subdomain_faults is_config_key is_dns1035_label is_dns1123_label is_dns1123_subdomain is_http_header_name is_label_value
        is_percent is_port_name is_port_number is_qualified_name is_user_id is_wildcard_subdomain label_key_faults port_name_faults
        without_last_dash }
    prova::api::network_policy { Direction End PolicyRules Port }
    prova::api::node { ContainerImage Node NodeAddress NodeSpec NodeStatus NodeSystemInfo Taint TaintEffect }
    prova::api::node_selector { FieldError RequiredNodeAffinity checked_requirement preferred_errors preferred_weight unsupported_operator }
    prova::api::object { Object Resource }
    prova::api::persistent_volume { AVAILABLE BOUND ClaimReference PENDING PROVISIONED_BY PersistentVolume PersistentVolumeSpec
        PersistentVolumeStatus RELEASED VolumeNodeAffinity best_match match_volumes }
    prova::api::persistent_volume_claim { BIND_COMPLETED OLD_CLASS PROVISIONER PersistentVolumeClaim PersistentVolumeClaimSpec
        PersistentVolumeClaimStatus SELECTED_NODE class_of_template }
    prova::api::pod { Affinity Container ContainerPort ContainerState ContainerStateRunning ContainerStateTerminated ContainerStateWaiting
        ContainerStatus DEFAULT_SCHEDULER NodeAffinity NodeSelector NodeSelectorTerm Pod PodPhase PodSchedulingGate PodSpec PodStatus
        PodTemplateSpec PreferredSchedulingTerm Probe QosClass ResourceRequirements RestartPolicy TERMINATION_GRACE_PERIOD_SECONDS
        TemplateMeta Toleration TopologySpreadConstraint }
    prova::api::pod_affinity { PodAffinity PodAffinityTerm WeightedPodAffinityTerm }
    prova::api::pod_disruption_budget { ALWAYS_ALLOW DISRUPTION_ALLOWED PodDisruptionBudget PodDisruptionBudgetSpec
        PodDisruptionBudgetStatus SYNC_FAILED }
    prova::api::pod_env_and_volumes { ConfigMapVolumeSource EmptyDirVolumeSource EnvFromSource EnvVar EnvVarSource EphemeralVolumeSource
        FieldSelector KeySelector KeyToPath PersistentVolumeClaimVolumeSource ProjectedVolumeSource ResourceFieldSelector SecretVolumeSource
        ServiceAccountTokenProjection SourceProjection SourceRef UNTOLD Volume VolumeMount VolumeProjection }
    prova::api::pod_handlers { ExecAction GrpcAction HttpGetAction HttpHeader Lifecycle LifecycleHandler Probe SleepAction TcpSocketAction }
    prova::api::pod_placement { Affinity NodeAffinity NodeSelector NodeSelectorTerm PodSchedulingGate PreferredSchedulingTerm Toleration
        TopologySpreadConstraint }
    prova::api::pod_probes { ExecAction GrpcAction HttpGetAction HttpHeader Lifecycle LifecycleHandler Probe SleepAction TcpSocketAction }
    prova::api::pod_resize { DEFERRED INFEASIBLE Rare is_of_resize }
    prova::api::pod_resources { add }
    prova::api::pod_scheduling { Affinity NodeAffinity NodeSelector NodeSelectorTerm PodSchedulingGate PreferredSchedulingTerm Toleration
        TopologySpreadConstraint }
    prova::api::pod_security { Level Policy Standard Violation changes_images fill_volumes violations warnings wrong_labels }
    prova::api::pod_sources { ConfigMapVolumeSource EmptyDirVolumeSource EnvFromSource EnvVar EnvVarSource EphemeralVolumeSource
        FieldSelector KeySelector KeyToPath PersistentVolumeClaimVolumeSource ProjectedVolumeSource ResourceFieldSelector SecretVolumeSource
        ServiceAccountTokenProjection SourceProjection SourceRef UNTOLD Volume VolumeMount VolumeProjection }
    prova::api::pod_status { ContainerState ContainerStateRunning ContainerStateTerminated ContainerStateWaiting ContainerStatus PodPhase
        PodStatus QosClass }
    prova::api::printer_columns { Column Heading human selector }
    prova::api::priority_class { HIGHEST_USER_DEFINABLE_PRIORITY PriorityClass SYSTEM_CLASSES SYSTEM_CRITICAL_PRIORITY }
    prova::api::prometheus_and_alertmanager_kinds { ALERTMANAGER KINDS PROMETHEUS }
    prova::api::prometheus_operator { ALERTMANAGER KINDS PROMETHEUS }
    prova::api::quantity { Format Parts Quantity QuantityError ResourceList }
    prova::api::quota { is_used_by usage }
    prova::api::quota_usage { is_used_by usage }
    prova::api::rbac { Binding Caller Policy PolicyRule Target is_controller is_usual of_kubeadm uncovered url_covers usual }
    prova::api::reasons { ANNOTATION_LAST_APPLIED ANNOTATION_REVISION AVAILABLE CONTAINERS_READY CPU DISK_PRESSURE DISRUPTION_TARGET
        EPHEMERAL_STORAGE FINALIZER_PVC_PROTECTION FINALIZER_PV_PROTECTION INITIALIZED LABEL_HOSTNAME LABEL_POD_TEMPLATE_HASH LABEL_REGION
        LABEL_ZONE MEMORY MEMORY_PRESSURE NS_DEFAULT NS_KUBE_NODE_LEASE NS_KUBE_PUBLIC NS_KUBE_SYSTEM PID_PRESSURE PODS
        POD_READY_TO_START_CONTAINERS POD_RESIZE_IN_PROGRESS POD_RESIZE_PENDING POD_SCHEDULED PROGRESSING READY REPLICA_FAILURE
        TAINT_CONTROL_PLANE TAINT_DISK_PRESSURE TAINT_MEMORY_PRESSURE TAINT_NOT_READY TAINT_OUT_OF_SERVICE TAINT_PID_PRESSURE
        TAINT_UNREACHABLE TAINT_UNSCHEDULABLE }
    prova::api::resource_claims { Allocated AllocatedDevice AllocatedDevices DeviceId EXTENDED_CLAIM Offer POD_CLAIM_NAME PodClaim allocated
        can_be_reserved is_extended_claim_of is_made_for named pod_claims reservation reserved_for with_status }
    prova::api::resource_quota { ResourceQuota ResourceQuotaSpec ResourceQuotaStatus ScopeRequirement ScopeSelector }
    prova::api::schedule { Clock Schedule as_go_holds }
    prova::api::selector { RequirementError Selector SelectorError SelectorOp SelectorRequirement }
    prova::api::service { API_SERVER_PORT Endpoint EndpointConditions EndpointPort EndpointSlice SERVICE_NAME_LABEL Service ServicePort
        ServiceSpec ServiceType dns_service }
    prova::api::service_account { DEFAULT_SERVICE_ACCOUNT ServiceAccount user_name user_of_pods }
    prova::api::service_reach { EndpointHints Hints Place }
    prova::api::service_traffic { EndpointHints Hints Place }
    prova::api::small_core_kinds { ConfigMap Event EventSource EventType FINALIZER_KUBERNETES Lease LeaseSpec Namespace NamespacePhase
        NamespaceSpec NamespaceStatus ObjectReference Secret }
    prova::api::storage_capacity { Capacity is_tracked wanted }
    prova::api::storage_class { DEFAULT_STORAGE_CLASS HOST_PATH IS_DEFAULT_CLASS LOCAL_PATH NO_PROVISIONER StorageClass TopologyRequirement
        TopologyTerm default_class }
    prova::api::time_zone { Offset Unix Zone date days weekday }
    prova::api::toleration { find_untolerated merged tolerated }
    prova::api::validation { APP_ARMOR ErrorType FieldError Gates create create_as older resize update }
    prova::api::volume_attachment { CSINode CSINodeDriver CSINodeSpec VolumeAttachment VolumeAttachmentSource VolumeAttachmentSpec
        VolumeAttachmentStatus VolumeNodeResources name_of }
    prova::api::volume_source { CsiPersistentVolumeSource HostPathVolumeSource LocalVolumeSource Medium NfsVolumeSource csi is_server }
    prova::api::well_known_constants { ANNOTATION_LAST_APPLIED ANNOTATION_REVISION AVAILABLE CONTAINERS_READY CPU DISK_PRESSURE
        DISRUPTION_TARGET EPHEMERAL_STORAGE FINALIZER_PVC_PROTECTION FINALIZER_PV_PROTECTION INITIALIZED LABEL_HOSTNAME
        LABEL_POD_TEMPLATE_HASH LABEL_REGION LABEL_ZONE MEMORY MEMORY_PRESSURE NS_DEFAULT NS_KUBE_NODE_LEASE NS_KUBE_PUBLIC NS_KUBE_SYSTEM
        PID_PRESSURE PODS POD_READY_TO_START_CONTAINERS POD_RESIZE_IN_PROGRESS POD_RESIZE_PENDING POD_SCHEDULED PROGRESSING READY
        REPLICA_FAILURE TAINT_CONTROL_PLANE TAINT_DISK_PRESSURE TAINT_MEMORY_PRESSURE TAINT_NOT_READY TAINT_OUT_OF_SERVICE
        TAINT_PID_PRESSURE TAINT_UNREACHABLE TAINT_UNSCHEDULABLE }
    prova::api::workload { Deployment DeploymentSpec DeploymentStatus DeploymentStrategy ReplicaSet ReplicaSetSpec ReplicaSetStatus
        RollingUpdate StrategyType }
}

exhaustive_enums! {
    [] api::ConditionStatus { True {} False {} Unknown {} }
    [] api::Effect { Simulated {} Stored {} }
    [] api::EventType { Normal {} Warning {} }
    [] api::IntOrString { Int { 0: i32 } String { 0: api::Str } }
    [] api::Kind { Namespace {} Node {} Pod {} ReplicaSet {} Deployment {} Service {} EndpointSlice {} Lease {} Event {} ConfigMap {} Secret
        {} HorizontalPodAutoscaler {} ServiceAccount {} PriorityClass {} PersistentVolume {} PersistentVolumeClaim {} StatefulSet {}
        DaemonSet {} ControllerRevision {} Job {} CronJob {} ReplicationController {} LimitRange {} ResourceQuota {} PodDisruptionBudget {}
        StorageClass {} VolumeAttachment {} CSINode {} DeviceTaintRule {} PodTemplate {} Endpoints {} CSIDriver {} CSIStorageCapacity {}
        VolumeAttributesClass {} Ingress {} IngressClass {} NetworkPolicy {} IPAddress {} ServiceCIDR {} Role {} RoleBinding {} ClusterRole
        {} ClusterRoleBinding {} RuntimeClass {} FlowSchema {} PriorityLevelConfiguration {} MutatingWebhookConfiguration {}
        ValidatingWebhookConfiguration {} ValidatingAdmissionPolicy {} ValidatingAdmissionPolicyBinding {} MutatingAdmissionPolicy {}
        MutatingAdmissionPolicyBinding {} CertificateSigningRequest {} DeviceClass {} ResourceClaim {} ResourceClaimTemplate {}
        ResourceSlice {} CustomResourceDefinition {} APIService {} ClusterTrustBundle {} PodCertificateRequest {} StorageVersionMigration {}
        Custom { 0: api::CustomKind } }
    [] api::Object { Namespace { 0: Arc<api::Namespace> } Node { 0: Arc<api::Node> } Pod { 0: Arc<api::Pod> } ReplicaSet { 0:
        Arc<api::ReplicaSet> } Deployment { 0: Arc<api::Deployment> } Service { 0: Arc<api::Service> } EndpointSlice { 0:
        Arc<api::EndpointSlice> } Lease { 0: Arc<api::Lease> } Event { 0: Arc<api::Event> } ConfigMap { 0: Arc<api::ConfigMap> } Secret { 0:
        Arc<api::Secret> } HorizontalPodAutoscaler { 0: Arc<api::HorizontalPodAutoscaler> } ServiceAccount { 0: Arc<api::ServiceAccount> }
        PriorityClass { 0: Arc<api::PriorityClass> } PersistentVolume { 0: Arc<api::PersistentVolume> } PersistentVolumeClaim { 0:
        Arc<api::PersistentVolumeClaim> } StatefulSet { 0: Arc<api::StatefulSet> } DaemonSet { 0: Arc<api::DaemonSet> } ControllerRevision {
        0: Arc<api::ControllerRevision> } Job { 0: Arc<api::Job> } CronJob { 0: Arc<api::CronJob> } ReplicationController { 0:
        Arc<api::ReplicationController> } LimitRange { 0: Arc<api::LimitRange> } ResourceQuota { 0: Arc<api::ResourceQuota> }
        PodDisruptionBudget { 0: Arc<api::PodDisruptionBudget> } StorageClass { 0: Arc<api::StorageClass> } VolumeAttachment { 0:
        Arc<api::VolumeAttachment> } CSINode { 0: Arc<api::CSINode> } DeviceTaintRule { 0: Arc<api::DeviceTaintRule> } Stored { 0:
        Arc<api::Stored> } }
    [] api::Operator { In {} NotIn {} Exists {} DoesNotExist {} Gt {} Lt {} }
    [] api::PodPhase { Pending {} Running {} Succeeded {} Failed {} Unknown {} }
    [] api::TaintEffect { NoSchedule {} PreferNoSchedule {} NoExecute {} }
    [F] api::cel::CelType<F> { Dyn {} Plain { 0: &'static str } Type {} List { 0: Arc<api::cel::CelType<F>> } Map { 0:
        Arc<api::cel::CelType<F>>, 1: Arc<api::cel::CelType<F>> } Optional { 0: Arc<api::cel::CelType<F>> } Object { 0: F } Open { 0: usize
        } }
    [] api::cel::Key { Bool { 0: bool } Int { 0: i64 } Text { 0: Arc<str> } }
    [] api::cel::Order { Listed {} Set {} Keyed { 0: Arc<[api::cel::Key]> } }
    [] api::cel::Special { Timestamp { 0: i128, 1: i64 } Duration { 0: i128 } Url { 0: api::cel::Url } Ip { 0: std::net::IpAddr } Cidr { 0:
        std::net::IpAddr, 1: u32 } Semver { 0: _ } Check { 0: api::cel::Check } Decision { 0: api::cel::Decision } Format { 0: &'static str
        } }
    [] api::cel::Value { Null {} Bool { 0: bool } Int { 0: i64 } Uint { 0: u64 } Double { 0: f64 } Text { 0: Arc<str> } Bytes { 0: Arc<[u8]>
        } List { 0: Arc<api::cel::Items> } Map { 0: Arc<kernel::OrderedMap<api::cel::Key, api::cel::Value>> } Optional { 0:
        Option<Arc<api::cel::Value>> } Quantity { 0: api::Quantity } Type { 0: &'static str } Special { 0: Arc<api::cel::Special> } }
    [] api::cron_job::ConcurrencyPolicy { Allow {} Forbid {} Replace {} }
    [] api::cron_schedule::Schedule { Clock { 0: api::cron_schedule::Clock } Every { 0: i64 } }
    [] api::gateway::Fault { RefNotPermitted {} InvalidKind {} BackendNotFound {} UnsupportedProtocol {} }
    [] api::gateway::Refusal { NoMatchingParent {} NotAllowedByListeners {} NoMatchingListenerHostname {} }
    [] api::ingress::PathKind { Exact {} Prefix {} ImplementationSpecific {} }
    [] api::job::CompletionMode { NonIndexed {} Indexed {} }
    [] api::job::PodReplacementPolicy { TerminatingOrFailed {} Failed {} }
    [] api::job_policy::FailureAction { FailJob {} FailIndex {} Ignore {} Count {} }
    [] api::label_selector_parser::RequirementError { Invalid { 0: String } NotSupported { 0: String } }
    [] api::label_selector_parser::SelectorOp { In {} NotIn {} Equals {} DoubleEquals {} NotEquals {} Exists {} DoesNotExist {} GreaterThan
        {} LessThan {} }
    [] api::network_policy::Direction { Ingress {} Egress {} }
    ['a] api::network_policy::End<'a> { Pod { 0: &'a api::Pod, 1: &'a api::Labels } Address { 0: &'a str } }
    [] api::pod::QosClass { Guaranteed {} Burstable {} BestEffort {} }
    [] api::pod::RestartPolicy { Always {} OnFailure {} Never {} }
    [] api::pod_security::Level { Privileged {} Baseline {} Restricted {} }
    [] api::quantity::Format { DecimalSI {} BinarySI {} DecimalExponent {} }
    ['a] api::rbac::Target<'a> { Resource { group: &'a str, resource: &'a str, subresource: &'a str, name: &'a str } Url { 0: &'a str } }
    [] api::service::ServiceType { ClusterIP {} NodePort {} LoadBalancer {} ExternalName {} }
    [] api::small_core_kinds::NamespacePhase { Active {} Terminating {} }
    [] api::validation::ErrorType { Required {} Invalid {} NotSupported {} Duplicate {} NotFound {} Forbidden {} TooLong {} TooMany {} }
    [] api::volume_source::Medium { Machine { 0: api::Str } Server { 0: api::Str } Disk { driver: api::Str, handle: api::Str } }
    [] api::workload::StrategyType { RollingUpdate {} Recreate {} }
}

exhaustive_structs! {
    [] api::CSINode { metadata: api::ObjectMeta, spec: api::volume_attachment::CSINodeSpec }
    [] api::Condition { kind: api::Str, status: api::ConditionStatus, last_transition_time: Option<api::Time>, last_heartbeat_time:
        Option<api::Time>, reason: api::Str, message: api::Str }
    [] api::Conditions { 0: kernel::Few<api::Condition> }
    [] api::ConfigMap { metadata: api::ObjectMeta, data: api::Labels, binary_data: api::Labels }
    [] api::Container { name: api::Str, image: api::Str, image_pull_policy: api::Str, command: Vec<api::Str>, args: Vec<api::Str>, ports:
        Vec<api::pod::ContainerPort>, env_from: Vec<api::pod_env_and_volumes::EnvFromSource>, env: Vec<api::pod_env_and_volumes::EnvVar>,
        resources: api::pod::ResourceRequirements, volume_mounts: Vec<api::pod_env_and_volumes::VolumeMount>, readiness_probe:
        Option<api::pod::Probe>, liveness_probe: Option<api::pod::Probe>, startup_probe: Option<api::pod::Probe>, lifecycle:
        Option<Arc<api::pod_probes::Lifecycle>>, restart_policy: Option<api::pod::RestartPolicy> }
    [] api::ControllerRevision { metadata: api::ObjectMeta, data: Arc<serde_json::Value>, revision: i64 }
    [] api::CronJob { metadata: api::ObjectMeta, spec: api::cron_job::CronJobSpec, status: api::cron_job::CronJobStatus }
    [] api::DaemonSet { metadata: api::ObjectMeta, spec: api::daemon_set::DaemonSetSpec, status: api::daemon_set::DaemonSetStatus }
    [] api::Deployment { metadata: api::ObjectMeta, spec: api::workload::DeploymentSpec, status: api::workload::DeploymentStatus }
    [] api::DeviceTaintRule { metadata: api::ObjectMeta, spec: api::device_taint_rule::DeviceTaintRuleSpec }
    [] api::EndpointSlice { metadata: api::ObjectMeta, address_type: api::Str, endpoints: Vec<api::service::Endpoint>, ports:
        Vec<api::service::EndpointPort> }
    [] api::Event { metadata: api::ObjectMeta, involved_object: api::ObjectReference, reason: api::Str, message: api::Str, kind:
        api::EventType, count: i32, first_timestamp: Option<api::Time>, last_timestamp: Option<api::Time>, source:
        api::small_core_kinds::EventSource }
    [] api::Facts { name: &'static str, plural: &'static str, short: &'static [&'static str], api_version: &'static str, namespaced: bool,
        etcd: &'static str, counts_generations: bool, effect: api::Effect }
    [] api::HorizontalPodAutoscaler { metadata: api::ObjectMeta, spec: api::horizontal_pod_autoscaler::HorizontalPodAutoscalerSpec, status:
        api::horizontal_pod_autoscaler::HorizontalPodAutoscalerStatus }
    [] api::Job { metadata: api::ObjectMeta, spec: api::job::JobSpec, status: api::job::JobStatus }
    ['a] api::KeyRef<'a> { namespace: &'a str, name: &'a str }
    [] api::LabelSelector { match_labels: api::Labels, match_expressions: Vec<api::Requirement> }
    [] api::Lease { metadata: api::ObjectMeta, spec: api::small_core_kinds::LeaseSpec }
    [] api::LimitRange { metadata: api::ObjectMeta, spec: api::limit_range::LimitRangeSpec }
    [] api::Namespace { metadata: api::ObjectMeta, spec: api::small_core_kinds::NamespaceSpec, status:
        api::small_core_kinds::NamespaceStatus }
    [] api::Node { metadata: api::ObjectMeta, spec: api::node::NodeSpec, status: api::node::NodeStatus }
    [] api::ObjectKey { namespace: api::Str, name: api::Str }
    [] api::ObjectMeta { name: api::Str, generate_name: api::Str, namespace: api::Str, uid: api::Uid, resource_version: u64, generation:
        i64, creation_timestamp: Option<api::Time>, deletion_timestamp: Option<api::Time>, deletion_grace_period_seconds: Option<i64>,
        labels: api::Labels, annotations: api::Labels, owner_references: kernel::Few<api::OwnerReference>, finalizers:
        kernel::Few<api::Str>, rest: api::Rest }
    [] api::ObjectReference { kind: api::Kind, namespace: api::Str, name: api::Str, uid: api::Uid }
    [] api::OwnerReference { kind: api::Kind, name: api::Str, uid: api::Uid, controller: bool, block_owner_deletion: bool }
    [] api::PersistentVolume { metadata: api::ObjectMeta, spec: api::persistent_volume::PersistentVolumeSpec, status:
        api::persistent_volume::PersistentVolumeStatus }
    [] api::PersistentVolumeClaim { metadata: api::ObjectMeta, spec: api::persistent_volume_claim::PersistentVolumeClaimSpec, status:
        api::persistent_volume_claim::PersistentVolumeClaimStatus }
    [] api::Pod { metadata: api::ObjectMeta, spec: kernel::Shared<api::PodSpec>, status: api::PodStatus }
    [] api::PodDisruptionBudget { metadata: api::ObjectMeta, spec: api::pod_disruption_budget::PodDisruptionBudgetSpec, status:
        api::pod_disruption_budget::PodDisruptionBudgetStatus }
    [] api::PodSpec { init_containers: Arc<[api::Container]>, containers: Arc<[api::Container]>, restart_policy: api::pod::RestartPolicy,
        termination_grace_period_seconds: i64, active_deadline_seconds: Option<i64>, node_selector: api::Labels, node_name: api::Str,
        affinity: Option<Arc<api::pod::Affinity>>, tolerations: Arc<[api::Toleration]>, topology_spread_constraints:
        Arc<[api::pod::TopologySpreadConstraint]>, scheduler_name: api::Str, priority: i32, priority_class_name: api::Str, host_network:
        bool, overhead: api::ResourceList, volumes: Arc<[api::pod_env_and_volumes::Volume]>, service_account_name: api::Str,
        scheduling_gates: Vec<api::pod::PodSchedulingGate>, rest: api::Rest }
    [] api::PodStatus { phase: api::PodPhase, conditions: api::Conditions, reason: api::Str, message: api::Str, nominated_node_name:
        api::Str, host_ip: api::Str, pod_ip: api::Str, start_time: Option<api::Time>, qos_class: Option<api::pod::QosClass>,
        init_container_statuses: kernel::Few<api::pod::ContainerStatus>, container_statuses: kernel::Few<api::pod::ContainerStatus> }
    [] api::PodTemplateSpec { metadata: api::pod::TemplateMeta, spec: kernel::Shared<api::PodSpec> }
    [] api::PriorityClass { metadata: api::ObjectMeta, value: i32, global_default: bool, preemption_policy: api::Str }
    [] api::Progress { wanted: i32, have: i32, ready: i32, available: i32, updated: i32, rolled_out: bool }
    [] api::Quantity { nano: i128, format: api::quantity::Format }
    [] api::ReplicaSet { metadata: api::ObjectMeta, spec: api::workload::ReplicaSetSpec, status: api::workload::ReplicaSetStatus }
    [] api::ReplicationController { metadata: api::ObjectMeta, spec: api::replication_controller::ReplicationControllerSpec, status:
        api::workload::ReplicaSetStatus }
    [] api::Requirement { key: api::Str, operator: api::Operator, values: Vec<api::Str> }
    [] api::ResourceQuota { metadata: api::ObjectMeta, spec: api::resource_quota::ResourceQuotaSpec, status:
        api::resource_quota::ResourceQuotaStatus }
    [] api::Secret { metadata: api::ObjectMeta, kind: api::Str, data: api::Labels, string_data: api::Labels }
    [] api::Service { metadata: api::ObjectMeta, spec: api::service::ServiceSpec }
    [] api::ServiceAccount { metadata: api::ObjectMeta }
    [] api::StatefulSet { metadata: api::ObjectMeta, spec: api::stateful_set::StatefulSetSpec, status: api::stateful_set::StatefulSetStatus
        }
    [] api::StorageClass { metadata: api::ObjectMeta, provisioner: api::Str, reclaim_policy: api::Str, volume_binding_mode: api::Str,
        allow_volume_expansion: bool, allowed_topologies: Vec<api::storage_class::TopologyTerm> }
    [] api::Stored { kind: api::Kind, metadata: api::ObjectMeta }
    [] api::Taint { key: api::Str, value: api::Str, effect: api::TaintEffect, time_added: Option<api::Time> }
    [] api::Time { 0: kernel::SimTime }
    [] api::Toleration { key: api::Str, operator: api::Str, value: api::Str, effect: Option<api::TaintEffect>, toleration_seconds:
        Option<i64> }
    [] api::VolumeAttachment { metadata: api::ObjectMeta, spec: api::volume_attachment::VolumeAttachmentSpec, status:
        api::volume_attachment::VolumeAttachmentStatus }
    [] api::cel::Check { account: Option<(String, String)>, path: String, group: String, resource: String, subresource: String, namespace:
        String, name: String }
    [] api::cel::Decision { allowed: bool, reason: String }
    [] api::cron_job::CronJobSpec { schedule: api::Str, time_zone: Option<api::Str>, starting_deadline_seconds: Option<i64>,
        concurrency_policy: api::cron_job::ConcurrencyPolicy, suspend: bool, job_template: api::cron_job::JobTemplateSpec,
        successful_jobs_history_limit: i32, failed_jobs_history_limit: i32 }
    [] api::cron_job::CronJobStatus { active: Vec<api::ObjectReference>, last_schedule_time: Option<api::Time>, last_successful_time:
        Option<api::Time>, conditions: api::Conditions }
    [] api::cron_job::JobTemplateMeta { labels: api::Labels, annotations: api::Labels }
    [] api::cron_job::JobTemplateSpec { metadata: api::cron_job::JobTemplateMeta, spec: api::job::JobSpec }
    [] api::device_taint_rule::DeviceTaint { key: api::Str, value: api::Str, effect: api::Str, time_added: Option<api::Time> }
    [] api::device_taint_rule::DeviceTaintRuleSpec { device_selector: Option<api::device_taint_rule::DeviceTaintSelector>, taint:
        api::device_taint_rule::DeviceTaint }
    [] api::device_taint_rule::DeviceTaintSelector { driver: Option<api::Str>, pool: Option<api::Str>, device: Option<api::Str> }
    [] api::device_taints::DeviceToleration { key: api::Str, operator: api::Str, value: api::Str, effect: api::Str, toleration_seconds:
        Option<i64> }
    [] api::gateway::GatewayRules { key: api::ObjectKey, class: api::Str, listeners: Vec<api::gateway::Listener> }
    ['r] api::gateway::Request<'r> { host: &'r str, path: &'r str, headers: &'r [(api::Str, api::Str)] }
    [] api::gateway::RouteRules { key: api::ObjectKey, since: Option<api::Time>, parents: Vec<api::gateway::Parent>, hostnames:
        Vec<api::Str>, rules: Vec<api::gateway::Rule> }
    [] api::horizontal_pod_autoscaler::Behavior { scale_up: Option<api::horizontal_pod_autoscaler::ScalingRules>, scale_down:
        Option<api::horizontal_pod_autoscaler::ScalingRules> }
    [] api::horizontal_pod_autoscaler::ContainerResourceMetric { name: api::Str, container: api::Str, target:
        api::horizontal_pod_autoscaler::MetricTarget }
    [] api::horizontal_pod_autoscaler::CrossVersionObjectReference { kind: api::Kind, name: api::Str, api_version: api::Str }
    [] api::horizontal_pod_autoscaler::HorizontalPodAutoscalerSpec { scale_target_ref:
        api::horizontal_pod_autoscaler::CrossVersionObjectReference, min_replicas: i32, max_replicas: i32, metrics:
        Vec<api::horizontal_pod_autoscaler::MetricSpec>, behavior: Option<api::horizontal_pod_autoscaler::Behavior> }
    [] api::horizontal_pod_autoscaler::HorizontalPodAutoscalerStatus { last_scale_time: Option<api::Time>, current_replicas: i32,
        desired_replicas: i32, current_metrics: Vec<serde_json::Value>, conditions: api::Conditions }
    [] api::horizontal_pod_autoscaler::MetricSpec { kind: api::Str, resource: Option<api::horizontal_pod_autoscaler::ResourceMetric>,
        container_resource: Option<api::horizontal_pod_autoscaler::ContainerResourceMetric> }
    [] api::horizontal_pod_autoscaler::MetricTarget { kind: api::Str, average_utilization: Option<i32>, average_value: Option<api::Quantity>
        }
    [] api::horizontal_pod_autoscaler::ResourceMetric { name: api::Str, target: api::horizontal_pod_autoscaler::MetricTarget }
    [] api::horizontal_pod_autoscaler::ScalingPolicy { kind: api::Str, value: i32, period_seconds: i32 }
    [] api::horizontal_pod_autoscaler::ScalingRules { stabilization_window_seconds: Option<i32>, select_policy: api::Str, policies:
        Option<Vec<api::horizontal_pod_autoscaler::ScalingPolicy>>, tolerance: Option<api::Quantity> }
    [] api::ingress::Backend { service: api::ObjectKey, port: api::IntOrString }
    [] api::ingress::IngressRules { key: api::ObjectKey, class: Option<api::Str>, default: Option<api::ingress::Backend>, paths:
        Vec<api::ingress::PathRule> }
    [] api::ingress::PathRule { host: api::Str, path: api::Str, kind: api::ingress::PathKind, backend: api::ingress::Backend }
    [] api::job::JobSpec { parallelism: Option<i32>, completions: Option<i32>, active_deadline_seconds: Option<i64>, pod_failure_policy:
        Option<api::job_policy::PodFailurePolicy>, success_policy: Option<api::job_policy::SuccessPolicy>, backoff_limit: Option<i32>,
        backoff_limit_per_index: Option<i32>, max_failed_indexes: Option<i32>, selector: Option<api::LabelSelector>, manual_selector:
        Option<bool>, template: api::PodTemplateSpec, ttl_seconds_after_finished: Option<i32>, completion_mode: api::job::CompletionMode,
        suspend: bool, pod_replacement_policy: Option<api::job::PodReplacementPolicy>, managed_by: Option<api::Str> }
    [] api::job::JobStatus { conditions: api::Conditions, start_time: Option<api::Time>, completion_time: Option<api::Time>, active: i32,
        succeeded: i32, failed: i32, terminating: Option<i32>, completed_indexes: api::Str, failed_indexes: Option<api::Str>,
        uncounted_terminated_pods: Option<api::job::UncountedTerminatedPods>, ready: Option<i32> }
    [] api::job::UncountedTerminatedPods { succeeded: Vec<api::Uid>, failed: Vec<api::Uid> }
    [] api::job_policy::OnExitCodes { container_name: Option<api::Str>, operator: api::Str, values: Vec<i32> }
    [] api::job_policy::OnPodCondition { kind: api::Str, status: api::ConditionStatus }
    [] api::job_policy::PodFailurePolicy { rules: Vec<api::job_policy::PodFailurePolicyRule> }
    [] api::job_policy::PodFailurePolicyRule { action: api::job_policy::FailureAction, on_exit_codes: Option<api::job_policy::OnExitCodes>,
        on_pod_conditions: Vec<api::job_policy::OnPodCondition> }
    [] api::job_policy::SuccessPolicy { rules: Vec<api::job_policy::SuccessPolicyRule> }
    [] api::job_policy::SuccessPolicyRule { succeeded_indexes: Option<api::Str>, succeeded_count: Option<i32> }
    [] api::limit_range::LimitRangeItem { kind: api::Str, max: api::ResourceList, min: api::ResourceList, default: api::ResourceList,
        default_request: api::ResourceList, max_limit_request_ratio: api::ResourceList }
    [] api::limit_range::LimitRangeSpec { limits: Vec<api::limit_range::LimitRangeItem> }
    ['a] api::network_policy::Port<'a> { number: i32, protocol: &'a str, of: Option<&'a api::Pod> }
    [] api::node::ContainerImage { names: Vec<api::Str>, size_bytes: i64 }
    [] api::node::NodeAddress { kind: api::Str, address: api::Str }
    [] api::node::NodeSpec { pod_cidr: api::Str, unschedulable: bool, taints: Vec<api::Taint> }
    [] api::node::NodeStatus { capacity: api::ResourceList, allocatable: api::ResourceList, conditions: api::Conditions, addresses:
        Vec<api::node::NodeAddress>, images: Vec<api::node::ContainerImage>, node_info: api::node::NodeSystemInfo, declared_features:
        Arc<[api::Str]> }
    [] api::node::NodeSystemInfo { kubelet_version: api::Str, container_runtime_version: api::Str }
    [] api::node_selector::FieldError { field: String, kind: &'static str, detail: &'static str }
    [] api::persistent_volume::ClaimReference { namespace: api::Str, name: api::Str, uid: api::Uid }
    [] api::persistent_volume::PersistentVolumeSpec { capacity: api::ResourceList, access_modes: Vec<api::Str>, storage_class_name:
        api::Str, node_affinity: Option<api::persistent_volume::VolumeNodeAffinity>, claim_ref:
        Option<api::persistent_volume::ClaimReference>, persistent_volume_reclaim_policy: api::Str, volume_mode: api::Str, host_path:
        Option<api::volume_source::HostPathVolumeSource>, local: Option<api::volume_source::LocalVolumeSource>, nfs:
        Option<api::volume_source::NfsVolumeSource>, csi: Option<Arc<api::volume_source::CsiPersistentVolumeSource>> }
    [] api::persistent_volume::PersistentVolumeStatus { phase: api::Str, message: api::Str }
    [] api::persistent_volume::VolumeNodeAffinity { required: Option<api::pod::NodeSelector> }
    [] api::persistent_volume_claim::PersistentVolumeClaimSpec { access_modes: Vec<api::Str>, selector: Option<api::LabelSelector>,
        resources: api::pod::ResourceRequirements, volume_name: api::Str, storage_class_name: Option<api::Str>, volume_mode: api::Str }
    [] api::persistent_volume_claim::PersistentVolumeClaimStatus { phase: api::Str, access_modes: Vec<api::Str>, capacity: api::ResourceList
        }
    [] api::pod::Affinity { node_affinity: Option<api::pod::NodeAffinity>, pod_affinity: Option<api::pod_affinity::PodAffinity>,
        pod_anti_affinity: Option<api::pod_affinity::PodAffinity> }
    [] api::pod::ContainerPort { name: api::Str, container_port: i32, host_port: i32, host_ip: api::Str, protocol: api::Str }
    [] api::pod::ContainerState { waiting: Option<api::pod::ContainerStateWaiting>, running: Option<api::pod::ContainerStateRunning>,
        terminated: Option<Box<api::pod::ContainerStateTerminated>> }
    [] api::pod::ContainerStateRunning { started_at: api::Time }
    [] api::pod::ContainerStateTerminated { exit_code: i32, reason: api::Str, message: api::Str, started_at: api::Time, finished_at:
        api::Time }
    [] api::pod::ContainerStateWaiting { reason: api::Str, message: api::Str }
    [] api::pod::ContainerStatus { name: api::Str, state: api::pod::ContainerState, last_state: api::pod::ContainerState, ready: bool,
        started: Option<bool>, restart_count: i32, image: api::Str, container_id: api::Str, allocated_resources:
        api::pod_resize::Rare<api::ResourceList>, resources: api::pod_resize::Rare<api::pod::ResourceRequirements> }
    [] api::pod::NodeAffinity { required_during_scheduling_ignored_during_execution: Option<api::pod::NodeSelector>,
        preferred_during_scheduling_ignored_during_execution: Vec<api::pod::PreferredSchedulingTerm> }
    [] api::pod::NodeSelector { node_selector_terms: Vec<api::pod::NodeSelectorTerm> }
    [] api::pod::NodeSelectorTerm { match_expressions: Vec<api::Requirement>, match_fields: Vec<api::Requirement> }
    [] api::pod::PodSchedulingGate { name: api::Str }
    [] api::pod::PreferredSchedulingTerm { weight: i32, preference: api::pod::NodeSelectorTerm }
    [] api::pod::Probe { exec: Option<Arc<api::pod_probes::ExecAction>>, http_get: Option<Arc<api::pod_probes::HttpGetAction>>, tcp_socket:
        Option<Arc<api::pod_probes::TcpSocketAction>>, grpc: Option<Arc<api::pod_probes::GrpcAction>>, initial_delay_seconds: i32,
        period_seconds: i32, timeout_seconds: i32, success_threshold: i32, failure_threshold: i32, termination_grace_period_seconds:
        Option<i64> }
    [] api::pod::ResourceRequirements { requests: api::ResourceList, limits: api::ResourceList }
    [] api::pod::TemplateMeta { labels: api::Labels, annotations: api::Labels }
    [] api::pod::TopologySpreadConstraint { max_skew: i32, topology_key: api::Str, when_unsatisfiable: api::Str, label_selector:
        Option<api::LabelSelector>, min_domains: Option<i32>, node_affinity_policy: Option<api::Str>, node_taints_policy: Option<api::Str>,
        match_label_keys: Vec<api::Str> }
    [] api::pod_affinity::PodAffinity { required_during_scheduling_ignored_during_execution: Vec<api::pod_affinity::PodAffinityTerm>,
        preferred_during_scheduling_ignored_during_execution: Vec<api::pod_affinity::WeightedPodAffinityTerm> }
    [] api::pod_affinity::PodAffinityTerm { label_selector: Option<api::LabelSelector>, namespaces: Vec<api::Str>, namespace_selector:
        Option<api::LabelSelector>, topology_key: api::Str, match_label_keys: Vec<api::Str>, mismatch_label_keys: Vec<api::Str> }
    [] api::pod_affinity::WeightedPodAffinityTerm { weight: i32, pod_affinity_term: api::pod_affinity::PodAffinityTerm }
    [] api::pod_disruption_budget::PodDisruptionBudgetSpec { min_available: Option<api::IntOrString>, selector: Option<api::LabelSelector>,
        max_unavailable: Option<api::IntOrString>, unhealthy_pod_eviction_policy: Option<api::Str> }
    [] api::pod_disruption_budget::PodDisruptionBudgetStatus { observed_generation: i64, disrupted_pods: kernel::OrderedMap<api::Str,
        api::Time>, disruptions_allowed: i32, current_healthy: i32, desired_healthy: i32, expected_pods: i32, conditions: api::Conditions }
    [] api::pod_env_and_volumes::ConfigMapVolumeSource { name: api::Str, items: Vec<api::pod_env_and_volumes::KeyToPath>, default_mode:
        Option<i32>, optional: Option<bool> }
    [] api::pod_env_and_volumes::EmptyDirVolumeSource { medium: api::Str, size_limit: Option<api::Quantity> }
    [] api::pod_env_and_volumes::EnvFromSource { prefix: api::Str, config_map_ref: Option<api::pod_env_and_volumes::SourceRef>, secret_ref:
        Option<api::pod_env_and_volumes::SourceRef> }
    [] api::pod_env_and_volumes::EnvVar { name: api::Str, value: api::Str, value_from: Option<Arc<api::pod_env_and_volumes::EnvVarSource>> }
    [] api::pod_env_and_volumes::EnvVarSource { config_map_key_ref: Option<api::pod_env_and_volumes::KeySelector>, secret_key_ref:
        Option<api::pod_env_and_volumes::KeySelector>, field_ref: Option<api::pod_env_and_volumes::FieldSelector>, resource_field_ref:
        Option<api::pod_env_and_volumes::ResourceFieldSelector> }
    [] api::pod_env_and_volumes::EphemeralVolumeSource { volume_claim_template: serde_json::Value }
    [] api::pod_env_and_volumes::FieldSelector { api_version: api::Str, field_path: api::Str }
    [] api::pod_env_and_volumes::KeySelector { name: api::Str, key: api::Str, optional: Option<bool> }
    [] api::pod_env_and_volumes::KeyToPath { key: api::Str, path: api::Str, mode: Option<i32> }
    [] api::pod_env_and_volumes::PersistentVolumeClaimVolumeSource { claim_name: api::Str, read_only: bool }
    [] api::pod_env_and_volumes::ProjectedVolumeSource { sources: Vec<api::pod_env_and_volumes::VolumeProjection>, default_mode: Option<i32>
        }
    [] api::pod_env_and_volumes::ResourceFieldSelector { container_name: api::Str, resource: api::Str, divisor: Option<api::Quantity> }
    [] api::pod_env_and_volumes::SecretVolumeSource { secret_name: api::Str, items: Vec<api::pod_env_and_volumes::KeyToPath>, default_mode:
        Option<i32>, optional: Option<bool> }
    [] api::pod_env_and_volumes::ServiceAccountTokenProjection { audience: api::Str, expiration_seconds: Option<i64>, path: api::Str }
    [] api::pod_env_and_volumes::SourceProjection { name: api::Str, items: Vec<api::pod_env_and_volumes::KeyToPath>, optional: Option<bool>
        }
    [] api::pod_env_and_volumes::SourceRef { name: api::Str, optional: Option<bool> }
    [] api::pod_env_and_volumes::Volume { name: api::Str, empty_dir: Option<Arc<api::pod_env_and_volumes::EmptyDirVolumeSource>>, secret:
        Option<Arc<api::pod_env_and_volumes::SecretVolumeSource>>, config_map: Option<Arc<api::pod_env_and_volumes::ConfigMapVolumeSource>>,
        projected: Option<Arc<api::pod_env_and_volumes::ProjectedVolumeSource>>, persistent_volume_claim:
        Option<Arc<api::pod_env_and_volumes::PersistentVolumeClaimVolumeSource>>, ephemeral:
        api::pod_resize::Rare<api::pod_env_and_volumes::EphemeralVolumeSource> }
    [] api::pod_env_and_volumes::VolumeMount { name: api::Str, read_only: bool, mount_path: api::Str, sub_path: api::Str }
    [] api::pod_env_and_volumes::VolumeProjection { secret: Option<api::pod_env_and_volumes::SourceProjection>, config_map:
        Option<api::pod_env_and_volumes::SourceProjection>, service_account_token:
        Option<api::pod_env_and_volumes::ServiceAccountTokenProjection> }
    [] api::pod_probes::ExecAction { command: Vec<api::Str> }
    [] api::pod_probes::GrpcAction { port: i32, service: Option<api::Str> }
    [] api::pod_probes::HttpGetAction { path: api::Str, port: api::IntOrString, host: api::Str, scheme: api::Str, http_headers:
        Vec<api::pod_probes::HttpHeader> }
    [] api::pod_probes::HttpHeader { name: api::Str, value: api::Str }
    [] api::pod_probes::Lifecycle { post_start: Option<api::pod_probes::LifecycleHandler>, pre_stop:
        Option<api::pod_probes::LifecycleHandler>, stop_signal: Option<api::Str> }
    [] api::pod_probes::LifecycleHandler { exec: Option<api::pod_probes::ExecAction>, http_get: Option<api::pod_probes::HttpGetAction>,
        sleep: Option<api::pod_probes::SleepAction> }
    [] api::pod_probes::SleepAction { seconds: i64 }
    [] api::pod_probes::TcpSocketAction { port: api::IntOrString, host: api::Str }
    [] api::pod_security::Policy { enforce: api::pod_security::Standard, audit: api::pod_security::Standard, warn:
        api::pod_security::Standard }
    [] api::pod_security::Standard { level: api::pod_security::Level, version: Option<u32> }
    [] api::pod_security::Violation { check: &'static str, reason: &'static str, detail: String }
    [T] api::printer_columns::Column<T> { name: &'static str, wide: bool, cell: fn(&T, api::Time) -> String }
    [] api::printer_columns::Heading { name: &'static str, wide: bool }
    ['a] api::quantity::Parts<'a> { positive: bool, integer: &'a str, fraction: &'a str, suffix: &'a str }
    [] api::quantity::QuantityError {}
    ['a] api::rbac::Caller<'a> { name: &'a str, groups: &'a [api::Str] }
    [] api::rbac::PolicyRule { verbs: Vec<api::Str>, api_groups: Vec<api::Str>, resources: Vec<api::Str>, resource_names: Vec<api::Str>,
        non_resource_urls: Vec<api::Str> }
    [] api::resource_claims::Allocated { devices: api::resource_claims::AllocatedDevices, node_selector: Option<api::pod::NodeSelector> }
    [] api::resource_claims::AllocatedDevice { request: api::Str, id: api::resource_claims::DeviceId, admin_access: bool, tolerations:
        Vec<api::device_taints::DeviceToleration> }
    [] api::resource_claims::AllocatedDevices { results: Vec<api::resource_claims::AllocatedDevice> }
    [] api::resource_claims::DeviceId { driver: api::Str, pool: api::Str, device: api::Str }
    [] api::resource_claims::Offer { driver: api::Str, devices: Vec<serde_json::Value> }
    [] api::resource_claims::PodClaim { name: api::Str, resource_claim_name: api::Str, resource_claim_template_name: api::Str }
    [] api::resource_quota::ResourceQuotaSpec { hard: api::ResourceList, scopes: Vec<api::Str>, scope_selector:
        Option<api::resource_quota::ScopeSelector> }
    [] api::resource_quota::ResourceQuotaStatus { hard: api::ResourceList, used: api::ResourceList }
    [] api::resource_quota::ScopeRequirement { scope_name: api::Str, operator: api::Operator, values: Vec<api::Str> }
    [] api::resource_quota::ScopeSelector { match_expressions: Vec<api::resource_quota::ScopeRequirement> }
    [] api::service::Endpoint { addresses: Vec<api::Str>, conditions: api::service::EndpointConditions, hostname: api::Str, node_name:
        api::Str, zone: api::Str, target_ref: Option<api::ObjectReference>, hints: api::service_traffic::Hints }
    [] api::service::EndpointConditions { ready: bool, serving: bool, terminating: bool }
    [] api::service::EndpointPort { name: api::Str, port: i32, protocol: api::Str, app_protocol: api::Str }
    [] api::service::ServicePort { name: api::Str, protocol: api::Str, port: i32, target_port: Option<api::IntOrString>, node_port: i32 }
    [] api::service::ServiceSpec { kind: api::service::ServiceType, selector: api::Labels, ports: Vec<api::service::ServicePort>,
        cluster_ip: api::Str, publish_not_ready_addresses: bool, session_affinity: api::Str, external_name: api::Str }
    [] api::service_traffic::EndpointHints { for_zones: Vec<api::service_traffic::Place>, for_nodes: Vec<api::service_traffic::Place> }
    [] api::service_traffic::Place { name: api::Str }
    [] api::small_core_kinds::EventSource { component: api::Str, host: api::Str }
    [] api::small_core_kinds::LeaseSpec { holder_identity: api::Str, lease_duration_seconds: i32, acquire_time: Option<api::Time>,
        renew_time: Option<api::Time>, lease_transitions: i32 }
    [] api::small_core_kinds::NamespaceSpec { finalizers: Vec<api::Str> }
    [] api::small_core_kinds::NamespaceStatus { phase: api::small_core_kinds::NamespacePhase, conditions: api::Conditions }
    [] api::storage_class::TopologyRequirement { key: api::Str, values: Vec<api::Str> }
    [] api::storage_class::TopologyTerm { match_label_expressions: Vec<api::storage_class::TopologyRequirement> }
    [] api::time_zone::Offset { seconds: i32, from: api::time_zone::Unix, until: api::time_zone::Unix }
    [] api::validation::FieldError { path: String, kind: api::validation::ErrorType, value: String, detail: String }
    [] api::validation::Gates { relaxed_service_names: bool, scale_to_zero: bool, own_tolerance: bool, pod_level_resources: bool,
        restart_rules: bool, restart_all: bool, device_claims: bool, attributes_classes: bool, mutating_policies: bool, trust_bundles: bool,
        pod_certificates: bool }
    [] api::volume_attachment::CSINodeDriver { name: api::Str, allocatable: Option<api::volume_attachment::VolumeNodeResources> }
    [] api::volume_attachment::CSINodeSpec { drivers: Vec<api::volume_attachment::CSINodeDriver> }
    [] api::volume_attachment::VolumeAttachmentSource { persistent_volume_name: api::Str }
    [] api::volume_attachment::VolumeAttachmentSpec { attacher: api::Str, node_name: api::Str, source:
        api::volume_attachment::VolumeAttachmentSource }
    [] api::volume_attachment::VolumeAttachmentStatus { attached: bool }
    [] api::volume_attachment::VolumeNodeResources { count: Option<u32> }
    [] api::volume_source::CsiPersistentVolumeSource { driver: api::Str, volume_handle: api::Str }
    [] api::volume_source::HostPathVolumeSource { path: api::Str, kind: api::Str }
    [] api::volume_source::LocalVolumeSource { path: api::Str }
    [] api::volume_source::NfsVolumeSource { server: api::Str, path: api::Str }
    [] api::workload::DeploymentSpec { replicas: i32, selector: api::LabelSelector, template: api::PodTemplateSpec, strategy:
        api::workload::DeploymentStrategy, min_ready_seconds: i32, revision_history_limit: i32, paused: bool, progress_deadline_seconds: i32
        }
    [] api::workload::DeploymentStatus { observed_generation: i64, replicas: i32, updated_replicas: i32, ready_replicas: i32,
        available_replicas: i32, unavailable_replicas: i32, conditions: api::Conditions, collision_count: Option<i32> }
    [] api::workload::DeploymentStrategy { kind: api::workload::StrategyType, rolling_update: Option<api::workload::RollingUpdate> }
    [] api::workload::ReplicaSetSpec { replicas: i32, min_ready_seconds: i32, selector: api::LabelSelector, template: api::PodTemplateSpec }
    [] api::workload::ReplicaSetStatus { replicas: i32, fully_labeled_replicas: i32, ready_replicas: i32, available_replicas: i32,
        observed_generation: i64, conditions: api::Conditions }
    [] api::workload::RollingUpdate { max_unavailable: api::IntOrString, max_surge: api::IntOrString }
}

public_fields! {
    [] api::cel::Expression { text: api::Str }
    [] api::gateway::Listener { name: api::Str, hostname: api::Str, port: i32, protocol: api::Str }
    [] api::gateway::Rule { matches: Vec<api::gateway::Match>, backend_refs: Vec<api::gateway::Backend> }
    [] api::storage_capacity::Capacity { topology: Option<api::LabelSelector>, left: Option<i64> }
}

implements! {
    api::CSINode: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Condition: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ConditionStatus: Clone, Copy, Default, Eq, From<bool>, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::Conditions: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ConfigMap: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Container: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ControllerRevision: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::CronJob: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::CustomKind: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    api::DaemonSet: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Deployment: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::DeviceTaintRule: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Effect: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    api::EndpointSlice: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Event: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::EventType: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Facts: Clone, Copy, Send, Sync, Debug;
    api::HorizontalPodAutoscaler: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned,
        Debug, Hash;
    api::IntOrString: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Display, Hash;
    api::Job: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Kind: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Display, Hash,
        std::str::FromStr;
    api::LabelSelector: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Labels: Clone, Default, Eq, From<kernel::OrderedMap<arcstr::ArcStr, arcstr::ArcStr>>, Ord, PartialEq, PartialOrd, Send, Sync,
        Serialize, DeserializeOwned, Debug, Hash;
    api::Lease: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::LimitRange: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Namespace: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Node: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Object: Clone, Eq, From<api::CSINode>, From<api::ConfigMap>, From<api::ControllerRevision>, From<api::CronJob>,
        From<api::DaemonSet>, From<api::Deployment>, From<api::DeviceTaintRule>, From<api::EndpointSlice>, From<api::Event>,
        From<api::HorizontalPodAutoscaler>, From<api::Job>, From<api::Lease>, From<api::LimitRange>, From<api::Namespace>, From<api::Node>,
        From<api::PersistentVolume>, From<api::PersistentVolumeClaim>, From<api::Pod>, From<api::PodDisruptionBudget>,
        From<api::PriorityClass>, From<api::ReplicaSet>, From<api::ReplicationController>, From<api::ResourceQuota>, From<api::Secret>,
        From<api::Service>, From<api::ServiceAccount>, From<api::StatefulSet>, From<api::StorageClass>, From<api::VolumeAttachment>,
        From<Arc<api::CSINode>>, From<Arc<api::ConfigMap>>, From<Arc<api::ControllerRevision>>, From<Arc<api::CronJob>>,
        From<Arc<api::DaemonSet>>, From<Arc<api::Deployment>>, From<Arc<api::DeviceTaintRule>>, From<Arc<api::EndpointSlice>>,
        From<Arc<api::Event>>, From<Arc<api::HorizontalPodAutoscaler>>, From<Arc<api::Job>>, From<Arc<api::Lease>>,
        From<Arc<api::LimitRange>>, From<Arc<api::Namespace>>, From<Arc<api::Node>>, From<Arc<api::PersistentVolume>>,
        From<Arc<api::PersistentVolumeClaim>>, From<Arc<api::Pod>>, From<Arc<api::PodDisruptionBudget>>, From<Arc<api::PriorityClass>>,
        From<Arc<api::ReplicaSet>>, From<Arc<api::ReplicationController>>, From<Arc<api::ResourceQuota>>, From<Arc<api::Secret>>,
        From<Arc<api::Service>>, From<Arc<api::ServiceAccount>>, From<Arc<api::StatefulSet>>, From<Arc<api::StorageClass>>,
        From<Arc<api::VolumeAttachment>>, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ObjectKey: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display, Hash;
    api::ObjectMeta: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ObjectReference: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Operator: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::OwnerReference: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::PersistentVolume: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::PersistentVolumeClaim: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::Pod: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::PodDisruptionBudget: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::PodPhase: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::PodSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::PodStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::PodTemplateSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::PriorityClass: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Progress: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    api::Quantity: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Display, Hash,
        std::str::FromStr;
    api::ReplicaSet: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::ReplicationController: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::Requirement: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ResourceQuota: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Rest: Clone, Default, Eq, From<serde_json::Map<String, serde_json::Value>>, PartialEq, Send, Sync, Debug, Hash;
    api::Secret: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Service: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::ServiceAccount: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::StatefulSet: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::StorageClass: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug, Hash;
    api::Stored: Clone, Eq, PartialEq, Send, Sync, Debug, Hash;
    api::Taint: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::TaintEffect: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Time: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Toleration: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::Uid: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Display, Hash;
    api::VolumeAttachment: Clone, Default, Eq, PartialEq, Send, Sync, api::Describe, api::Resource, Serialize, DeserializeOwned, Debug,
        Hash;
    api::cel::Check: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    api::cel::Decision: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    api::cel::Expression: Clone, PartialEq, Send, Sync, Debug;
    api::cel::Items: Clone, PartialEq, Send, Sync, Debug, std::ops::Deref;
    api::cel::Key: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Display;
    api::cel::Order: Clone, Default, Send, Sync, Debug;
    api::cel::Special: Clone, PartialEq, Send, Sync, Debug, Display;
    api::cel::Url: Clone, Default, Eq, PartialEq, Send, Sync, Debug, Display;
    api::cel::Value: Clone, From<api::cel::Special>, PartialEq, Send, Sync, Debug, Display;
    api::cron_job::ConcurrencyPolicy: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::cron_job::CronJobSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::cron_job::CronJobStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::cron_job::JobTemplateMeta: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::cron_job::JobTemplateSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::cron_schedule::Clock: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::cron_schedule::Schedule: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::device_taint_rule::DeviceTaint: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::device_taint_rule::DeviceTaintRuleSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::device_taint_rule::DeviceTaintSelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::device_taints::DeviceToleration: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug;
    api::gateway::Backend: Clone, Send, Sync, DeserializeOwned, Debug;
    api::gateway::Fault: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    api::gateway::GatewayRules: Clone, Send, Sync, Debug;
    api::gateway::Grant: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::gateway::Listener: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::gateway::Match: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::gateway::Parent: Clone, Send, Sync, DeserializeOwned, Debug;
    api::gateway::Refusal: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    api::gateway::RouteRules: Clone, Send, Sync, Debug;
    api::gateway::Rule: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::horizontal_pod_autoscaler::Behavior: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::horizontal_pod_autoscaler::ContainerResourceMetric: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::horizontal_pod_autoscaler::CrossVersionObjectReference: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::horizontal_pod_autoscaler::HorizontalPodAutoscalerSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::horizontal_pod_autoscaler::HorizontalPodAutoscalerStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::horizontal_pod_autoscaler::MetricSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::horizontal_pod_autoscaler::MetricTarget: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::horizontal_pod_autoscaler::ResourceMetric: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::horizontal_pod_autoscaler::ScalingPolicy: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::horizontal_pod_autoscaler::ScalingRules: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::ingress::Backend: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::ingress::IngressRules: Clone, Send, Sync, Debug;
    api::ingress::PathKind: Clone, Copy, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    api::ingress::PathRule: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::job::CompletionMode: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job::JobSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job::JobStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job::PodReplacementPolicy: Clone, Copy, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job::UncountedTerminatedPods: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::FailureAction: Clone, Copy, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::OnExitCodes: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::OnPodCondition: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::PodFailurePolicy: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::PodFailurePolicyRule: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::SuccessPolicy: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::job_policy::SuccessPolicyRule: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::label_selector_parser::RequirementError: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::label_selector_parser::Selector: Clone, Default, Eq, PartialEq, Send, Sync, Debug, Display, std::str::FromStr;
    api::label_selector_parser::SelectorError: Clone, Eq, PartialEq, Send, Sync, Debug, Display;
    api::label_selector_parser::SelectorOp: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    api::label_selector_parser::SelectorRequirement: Clone, Eq, PartialEq, Send, Sync, Debug, Display;
    api::limit_range::LimitRangeItem: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::limit_range::LimitRangeSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::network_policy::Direction: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    api::network_policy::PolicyRules: Clone, Send, Sync, Debug;
    api::node::ContainerImage: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::node::NodeAddress: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::node::NodeSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::node::NodeStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::node::NodeSystemInfo: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::node_selector::FieldError: Clone, Eq, PartialEq, Send, Sync, Debug;
    api::node_selector::RequiredNodeAffinity: Clone, Default, Send, Sync, Debug;
    api::persistent_volume::ClaimReference: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::persistent_volume::PersistentVolumeSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::persistent_volume::PersistentVolumeStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::persistent_volume::VolumeNodeAffinity: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::persistent_volume_claim::PersistentVolumeClaimSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::persistent_volume_claim::PersistentVolumeClaimStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::pod::Affinity: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerPort: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerState: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerStateRunning: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerStateTerminated: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerStateWaiting: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ContainerStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::NodeAffinity: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::NodeSelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::NodeSelectorTerm: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::PodSchedulingGate: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::PreferredSchedulingTerm: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::Probe: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::QosClass: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::ResourceRequirements: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::RestartPolicy: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::TemplateMeta: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod::TopologySpreadConstraint: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_affinity::PodAffinity: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_affinity::PodAffinityTerm: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_affinity::WeightedPodAffinityTerm: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_disruption_budget::PodDisruptionBudgetSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::pod_disruption_budget::PodDisruptionBudgetStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::pod_env_and_volumes::ConfigMapVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::EmptyDirVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::EnvFromSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::EnvVar: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::EnvVarSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::EphemeralVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::FieldSelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::KeySelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::KeyToPath: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::PersistentVolumeClaimVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::pod_env_and_volumes::ProjectedVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::ResourceFieldSelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::SecretVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::ServiceAccountTokenProjection: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug,
        Hash;
    api::pod_env_and_volumes::SourceProjection: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::SourceRef: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::Volume: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::VolumeMount: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_env_and_volumes::VolumeProjection: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::ExecAction: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::GrpcAction: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::HttpGetAction: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::HttpHeader: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::Lifecycle: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::LifecycleHandler: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::SleepAction: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_probes::TcpSocketAction: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::pod_security::Level: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    api::pod_security::Policy: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug;
    api::pod_security::Standard: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Debug, Display;
    api::pod_security::Violation: Clone, Eq, PartialEq, Send, Sync, Debug, Display;
    api::printer_columns::Heading: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    api::quantity::Format: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    api::quantity::QuantityError: Clone, Copy, Eq, PartialEq, Send, Sync, Debug, Display;
    api::rbac::Binding: Clone, Send, Sync, Debug, Display;
    api::rbac::Policy: Clone, Send, Sync, Debug;
    api::rbac::PolicyRule: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Display;
    api::resource_claims::Allocated: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::resource_claims::AllocatedDevice: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::resource_claims::AllocatedDevices: Clone, Default, Send, Sync, DeserializeOwned, Debug;
    api::resource_claims::DeviceId: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Hash;
    api::resource_claims::Offer: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    api::resource_claims::PodClaim: Clone, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    api::resource_quota::ResourceQuotaSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::resource_quota::ResourceQuotaStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::resource_quota::ScopeRequirement: Clone, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::resource_quota::ScopeSelector: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::Endpoint: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::EndpointConditions: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::EndpointPort: Clone, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::ServicePort: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::ServiceSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service::ServiceType: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service_traffic::EndpointHints: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service_traffic::Hints: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::service_traffic::Place: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::small_core_kinds::EventSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::small_core_kinds::LeaseSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::small_core_kinds::NamespacePhase: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Serialize, DeserializeOwned,
        Debug, Hash;
    api::small_core_kinds::NamespaceSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::small_core_kinds::NamespaceStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::storage_capacity::Capacity: Clone, Send, Sync, Debug;
    api::storage_class::TopologyRequirement: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::storage_class::TopologyTerm: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::time_zone::Offset: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    api::time_zone::Zone: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    api::validation::ErrorType: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    api::validation::FieldError: Clone, Eq, PartialEq, Send, Sync, Debug, Display;
    api::validation::Gates: Clone, Copy, Eq, PartialEq, Send, Sync, Debug;
    api::volume_attachment::CSINodeDriver: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_attachment::CSINodeSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_attachment::VolumeAttachmentSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_attachment::VolumeAttachmentSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_attachment::VolumeAttachmentStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_attachment::VolumeNodeResources: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_source::CsiPersistentVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_source::HostPathVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_source::LocalVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::volume_source::Medium: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug, Hash;
    api::volume_source::NfsVolumeSource: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::DeploymentSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::DeploymentStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::DeploymentStrategy: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::ReplicaSetSpec: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::ReplicaSetStatus: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::RollingUpdate: Clone, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
    api::workload::StrategyType: Clone, Copy, Default, Eq, PartialEq, Send, Sync, Serialize, DeserializeOwned, Debug, Hash;
}

items! {
    fn check(a: api::Str, b: impl Into<api::ConditionStatus>, c: api::Str, d: api::Str) -> api::Condition { api::Condition::new(a, b, c, d)
        }
    fn check(a: &api::Conditions) -> bool { api::Conditions::is_empty(a) }
    fn check<'this>(a: &'this api::Conditions, b: &str) -> Option<&'this api::Condition> { api::Conditions::get(a, b) }
    fn check(a: &api::Conditions, b: &str) -> Option<api::ConditionStatus> { api::Conditions::status(a, b) }
    fn check(a: &api::Conditions, b: &str) -> bool { api::Conditions::is_true(a, b) }
    fn check(a: &mut api::Conditions, b: api::Condition, c: api::Time) -> bool { api::Conditions::set(a, b, c) }
    fn check(a: &mut api::Conditions, b: &api::Conditions) { api::Conditions::merge(a, b) }
    fn check(a: &mut api::Conditions, b: &str) -> bool { api::Conditions::remove(a, b) }
    fn check<'o>(a: &api::Container, b: &dyn Fn(api::Kind, &api::Str) -> Option<&'o api::Object>) -> api::Container {
        api::Container::with_values(a, b) }
    fn check(a: &api::Container) -> bool { api::Container::reads_sources(a) }
    fn check(a: &api::Container, b: &api::IntOrString) -> Option<i32> { api::Container::resolve_port(a, b) }
    fn check(a: &api::Container) -> Option<&api::pod_probes::LifecycleHandler> { api::Container::post_start(a) }
    fn check(a: &api::Container) -> Option<&api::pod_probes::LifecycleHandler> { api::Container::pre_stop(a) }
    fn check(a: &api::PodSpec, b: usize, c: &str) -> bool { api::Container::restarts_for(a, b, c) }
    fn check<'this>(a: &'this api::Container, b: &api::PodSpec) -> std::borrow::Cow<'this, api::Container> { api::Container::bounded_by(a,
        b) }
    fn check(a: &api::PodTemplateSpec) -> serde_json::Value { api::ControllerRevision::data_of(a) }
    fn check(a: &api::ControllerRevision) -> Option<api::PodTemplateSpec> { api::ControllerRevision::kept_template(a) }
    fn check(a: api::Facts) -> api::CustomKind { api::CustomKind::new(a) }
    const fn check(a: &'static api::Facts) -> api::CustomKind { api::CustomKind::known(a) }
    fn check(a: &str, b: &str) -> api::CustomKind { api::CustomKind::named(a, b) }
    fn check(a: &str, b: &str, c: &str, d: bool) -> api::CustomKind { api::CustomKind::defined(a, b, c, d) }
    fn check(a: &api::DaemonSet) -> Option<i64> { api::DaemonSet::template_generation(a) }
    fn check<'any>(a: &api::Definition<'any>, b: api::Kind) -> bool { <api::Definition<'any>>::is_of(a, b) }
    fn check<'any>(a: &api::Definition<'any>) -> api::Kind { <api::Definition<'any>>::kind(a) }
    fn check<'any>(a: &api::Definition<'any>) -> Vec<api::Kind> { <api::Definition<'any>>::served(a) }
    fn check<'any>(a: &api::Definition<'any>, b: &str) -> bool { <api::Definition<'any>>::serves(a, b) }
    fn check<This: api::Describe>() { let _: api::Facts = <This as api::Describe>::FACTS; }
    fn check<This: api::Describe>() { let _: &'static [api::printer_columns::Column<This>] = <This as api::Describe>::COLUMNS; }
    fn check<This: api::Describe>() { let _: usize = <This as api::Describe>::TYPICAL_SIZE; }
    fn check<This: api::Describe>(a: &This) -> Option<&api::Conditions> { <This as api::Describe>::conditions(a) }
    fn check<This: api::Describe>(a: &mut This) -> Option<&mut api::Conditions> { <This as api::Describe>::conditions_mut(a) }
    fn check<This: api::Describe>(a: &This) -> Option<&api::PodTemplateSpec> { <This as api::Describe>::template(a) }
    fn check<This: api::Describe>(a: &This) -> Option<(&'static [&'static str], &api::PodSpec)> { <This as api::Describe>::pod_spec(a) }
    fn check<This: api::Describe>(a: &mut This) -> Option<&mut api::PodSpec> { <This as api::Describe>::pod_spec_mut(a) }
    fn check<This: api::Describe>(a: &This) -> Option<i32> { <This as api::Describe>::replicas(a) }
    fn check<This: api::Describe>(a: &mut This, b: i32) -> bool { <This as api::Describe>::set_replicas(a, b) }
    fn check<This: api::Describe>(a: &This) -> Option<api::Progress> { <This as api::Describe>::progress(a) }
    fn check<This: api::Describe>(a: &mut This) { <This as api::Describe>::prepare_for_create(a) }
    fn check<This: api::Describe>(a: &mut This, b: &This) { <This as api::Describe>::prepare_for_update(a, b) }
    fn check<This: api::Describe>(a: &mut This, b: &This) { <This as api::Describe>::take_status(a, b) }
    fn check<This: api::Describe>(a: &This, b: &This) -> bool { <This as api::Describe>::same_spec(a, b) }
    fn check<This: api::Describe>(a: &mut Arc<This>) { <This as api::Describe>::complete(a) }
    fn check<This: api::Describe>(a: &This, b: &mut Vec<api::validation::FieldError>) { <This as api::Describe>::check(a, b) }
    fn check<This: api::Describe>(a: &This, b: &This, c: &mut Vec<api::validation::FieldError>) { <This as api::Describe>::check_update(a,
        b, c) }
    impl<This: api::Describe> api::Describe for MinimalTraitImpl<This> where Self: Clone + 'static { const FACTS: api::Facts = This::FACTS; }
    fn check(a: &api::DeviceTaintRule, b: &api::resource_claims::DeviceId) -> bool { api::DeviceTaintRule::means(a, b) }
    fn check(a: &api::Facts) -> &'static str { api::Facts::group(a) }
    fn check(a: &api::IntOrString, b: i32, c: bool) -> Result<i32, String> { api::IntOrString::scaled(a, b, c) }
    fn check(a: &api::Job) -> bool { api::Job::is_finished(a) }
    const fn check(a: &api::Job) -> &api::Labels { api::Job::pod_labels(a) }
    fn check<'a>(a: api::KeyRef<'a>, b: api::Kind) -> impl kernel::Equivalent<(api::Kind, api::ObjectKey)> + Hash + use<'a> {
        <api::KeyRef<'a>>::of(a, b) }
    fn check() { let _: [api::Kind; 62] = api::Kind::ALL; }
    const fn check(a: api::Kind) -> &'static api::Facts { api::Kind::facts(a) }
    fn check(a: api::Kind) -> Vec<api::printer_columns::Heading> { api::Kind::columns(a) }
    const fn check(a: api::Kind) -> usize { api::Kind::index(a) }
    const fn check(a: api::Kind) -> &'static str { api::Kind::name(a) }
    const fn check(a: api::Kind) -> &'static str { api::Kind::plural(a) }
    const fn check(a: api::Kind) -> &'static str { api::Kind::api_version(a) }
    fn check(a: api::Kind) -> &'static str { api::Kind::group(a) }
    const fn check(a: api::Kind) -> bool { api::Kind::is_namespaced(a) }
    fn check(a: &str, b: &str) -> api::Kind { api::Kind::in_version(a, b) }
    fn check(a: api::Labels) -> api::LabelSelector { api::LabelSelector::of(a) }
    fn check(a: &api::LabelSelector) -> bool { api::LabelSelector::is_empty(a) }
    fn check(a: &api::LabelSelector, b: &api::Labels) -> bool { api::LabelSelector::matches(a, b) }
    fn check() { let _: api::Labels = api::Labels::EMPTY; }
    fn check(a: &api::Labels) -> bool { api::Labels::is_empty(a) }
    fn check<'this>(a: &'this api::Labels, b: &str) -> Option<&'this api::Str> { api::Labels::get(a, b) }
    fn check(a: &api::Labels) -> impl Iterator<Item = (&api::Str, &api::Str)> { api::Labels::iter(a) }
    fn check(a: &api::Labels) -> usize { api::Labels::len(a) }
    fn check(a: &api::Labels, b: impl Into<api::Str>, c: impl Into<api::Str>) -> api::Labels { api::Labels::with(a, b, c) }
    fn check(a: &api::Labels, b: &str) -> api::Labels { api::Labels::without(a, b) }
    fn check(a: &api::Labels, b: &api::Labels) -> bool { api::Labels::contains_all(a, b) }
    fn check(a: &api::LimitRange, b: &mut Arc<api::Pod>) { api::LimitRange::complete_pod(a, b) }
    fn check(a: &api::LimitRange, b: &api::Object) -> Option<String> { api::LimitRange::refusal(a, b) }
    fn check(a: &api::Object) -> api::Kind { api::Object::kind(a) }
    fn check(a: api::Kind, b: serde_json::Value, c: &mut dyn FnMut(&str)) -> Result<api::Object, serde_json::Error> { api::Object::read(a,
        b, c) }
    fn check(a: api::Kind, b: serde_json::Value) -> Result<api::Object, serde_json::Error> { api::Object::from_json(a, b) }
    fn check(a: &api::Object) -> &api::ObjectMeta { api::Object::meta(a) }
    fn check(a: &mut api::Object) -> &mut api::ObjectMeta { api::Object::meta_mut(a) }
    fn check(a: &api::Object) -> api::ObjectKey { api::Object::key(a) }
    fn check<R: api::Resource>(a: &api::Object) -> Option<&Arc<R>> { api::Object::as_kind::<R>(a) }
    fn check(a: &api::Object) -> serde_json::Value { api::Object::to_json(a) }
    fn check(a: &api::Object, b: api::Time) -> Vec<String> { api::Object::cells(a, b) }
    fn check(a: &api::Object) -> usize { api::Object::typical_size(a) }
    fn check(a: &api::Object, b: &api::Object) -> bool { api::Object::same(a, b) }
    fn check(a: &api::Object) -> Option<&api::Conditions> { api::Object::conditions(a) }
    fn check(a: &mut api::Object) -> Option<&mut api::Conditions> { api::Object::conditions_mut(a) }
    fn check(a: &api::Object) -> Option<&api::PodTemplateSpec> { api::Object::template(a) }
    fn check(a: &api::Object) -> Option<&api::PodSpec> { api::Object::pod_spec(a) }
    fn check(a: &api::Object) -> Option<i32> { api::Object::replicas(a) }
    fn check(a: &mut api::Object, b: i32) -> bool { api::Object::set_replicas(a, b) }
    fn check(a: &api::Object) -> Option<api::Progress> { api::Object::progress(a) }
    fn check(a: &mut api::Object) { api::Object::prepare_for_create(a) }
    fn check(a: &mut api::Object, b: &api::Object) { api::Object::prepare_for_update(a, b) }
    fn check(a: &mut api::Object, b: &api::Object) { api::Object::take_status(a, b) }
    fn check(a: &api::Object, b: &api::Object) -> bool { api::Object::same_spec(a, b) }
    fn check(a: &mut api::Object) { api::Object::complete(a) }
    fn check(a: &api::Object, b: &str) -> Option<String> { api::Object::text_of(a, b) }
    fn check(a: &api::Object) -> Vec<String> { api::Object::texts(a) }
    fn check(a: impl Into<api::Str>, b: impl Into<api::Str>) -> api::ObjectKey { api::ObjectKey::new(a, b) }
    fn check(a: impl Into<api::Str>, b: impl Into<api::Str>) -> api::ObjectMeta { api::ObjectMeta::named(a, b) }
    fn check(a: &mut api::ObjectMeta, b: &api::Str, c: bool) { api::ObjectMeta::set_finalizer(a, b, c) }
    fn check(a: &api::ObjectMeta) -> api::ObjectKey { api::ObjectMeta::key(a) }
    fn check(a: &api::ObjectMeta) -> Option<&api::OwnerReference> { api::ObjectMeta::controller(a) }
    const fn check(a: &api::ObjectMeta) -> bool { api::ObjectMeta::is_terminating(a) }
    fn check(a: api::Kind, b: &api::ObjectMeta) -> api::ObjectReference { api::ObjectReference::to(a, b) }
    fn check(a: &api::ObjectReference) -> api::ObjectKey { api::ObjectReference::key(a) }
    fn check(a: &str) -> Option<api::Operator> { api::Operator::named(a) }
    fn check(a: &api::PersistentVolume, b: &api::PersistentVolumeClaim) -> bool { api::PersistentVolume::is_kept_for(a, b) }
    fn check(a: &api::PersistentVolume) -> &str { api::PersistentVolume::class(a) }
    fn check(a: &api::PersistentVolume) -> Option<api::ObjectKey> { api::PersistentVolume::claim(a) }
    fn check(a: &api::PersistentVolume, b: &api::PersistentVolumeClaim) -> Option<String> { api::PersistentVolume::mismatch(a, b) }
    fn check(a: &api::PersistentVolume, b: &api::PersistentVolumeClaim) -> bool { api::PersistentVolume::is_for_waiting(a, b) }
    fn check(a: &api::PersistentVolume, b: &str, c: &api::Labels) -> bool { api::PersistentVolume::is_near(a, b, c) }
    fn check(a: &api::PersistentVolume, b: &api::PersistentVolumeClaim) -> bool { api::PersistentVolume::fits(a, b) }
    fn check(a: &api::PersistentVolume) -> api::volume_source::Medium { api::PersistentVolume::medium(a) }
    fn check(a: &api::PersistentVolume) -> Option<api::Str> { api::PersistentVolume::attacher(a) }
    fn check(a: &api::PersistentVolumeClaim) -> bool { api::PersistentVolumeClaim::is_bound(a) }
    fn check(a: &api::PersistentVolumeClaim) -> bool { api::PersistentVolumeClaim::is_fully_bound(a) }
    fn check(a: &api::PersistentVolumeClaim) -> &str { api::PersistentVolumeClaim::class(a) }
    fn check(a: &api::PersistentVolumeClaim) -> bool { api::PersistentVolumeClaim::names_class(a) }
    fn check(a: &api::PersistentVolumeClaim) -> bool { api::PersistentVolumeClaim::is_shared(a) }
    fn check(a: &api::Pod) -> bool { api::Pod::has_critical_priority(a) }
    fn check(a: &api::Pod) -> bool { api::Pod::is_critical(a) }
    fn check(a: &api::Pod) -> impl Iterator<Item = api::Str> { api::Pod::claim_names(a) }
    fn check(a: &api::Pod, b: &api::PersistentVolumeClaim) -> bool { api::Pod::owns_claim(a, b) }
    fn check(a: &api::Pod, b: &str) -> String { api::Pod::foreign_claim(a, b) }
    fn check(a: &api::Pod) -> bool { api::Pod::tells_resources(a) }
    fn check(a: &api::Pod) -> std::borrow::Cow<'_, api::PodSpec> { api::Pod::counted_spec(a) }
    fn check(a: &mut api::Pod) { api::Pod::tell_resources(a) }
    const fn check(a: &api::Pod) -> bool { api::Pod::is_terminal(a) }
    fn check(a: &api::Pod) -> bool { api::Pod::is_ready(a) }
    fn check(a: &api::Pod) -> bool { api::Pod::is_well(a) }
    fn check(a: &api::Pod) -> Option<&'static str> { api::Pod::api_reference(a) }
    fn check(a: &api::Pod, b: api::Kind, c: &str) -> bool { api::Pod::uses(a, b, c) }
    fn check(a: &api::PodDisruptionBudget, b: &api::Pod) -> bool { api::PodDisruptionBudget::selects(a, b) }
    fn check(a: &mut api::PodDisruptionBudget, b: api::Time) { api::PodDisruptionBudget::tell_whether_allowed(a, b) }
    fn check(a: &api::PodSpec, b: usize, c: api::Container) -> api::PodSpec { api::PodSpec::with_container(a, b, c) }
    fn check(a: &api::PodSpec) -> api::pod::QosClass { api::PodSpec::qos_class(a) }
    fn check(a: &api::PodSpec, b: &api::IntOrString, c: &str) -> Option<i32> { api::PodSpec::resolve_port(a, b, c) }
    fn check(a: &api::PodSpec) -> impl Iterator<Item = &api::pod_env_and_volumes::Volume> { api::PodSpec::mounted_volumes(a) }
    fn check(a: &api::PodSpec, b: impl Fn(usize, &api::Container) -> Option<api::pod::ResourceRequirements>) -> api::PodSpec {
        api::PodSpec::with_resources(a, b) }
    fn check(a: &api::PodSpec) -> bool { api::PodSpec::states_resources(a) }
    fn check(a: &api::PodSpec) -> api::ResourceList { api::PodSpec::requests(a) }
    fn check(a: &api::PodSpec) -> api::ResourceList { api::PodSpec::limits(a) }
    fn check(a: &api::PodSpec) -> Option<api::Quantity> { api::PodSpec::memory_bound(a) }
    fn check(a: &api::PodSpec) -> i64 { api::PodSpec::unshared_memory(a) }
    fn check(a: i64) -> api::Quantity { api::Quantity::from_milli(a) }
    fn check(a: i64, b: api::quantity::Format) -> api::Quantity { api::Quantity::from_units(a, b) }
    fn check(a: &api::Quantity) -> i64 { api::Quantity::value(a) }
    fn check(a: &api::Quantity) -> i64 { api::Quantity::milli_value(a) }
    fn check(a: &api::Quantity, b: i32) -> i64 { api::Quantity::scaled_value(a, b) }
    fn check(a: &mut api::Quantity, b: i32) -> bool { api::Quantity::round_up(a, b) }
    fn check(a: api::Quantity, b: api::Quantity) -> api::Quantity { api::Quantity::plus(a, b) }
    fn check(a: api::Quantity, b: api::Quantity) -> api::Quantity { api::Quantity::minus(a, b) }
    fn check(a: &api::Requirement, b: &api::Labels) -> bool { api::Requirement::matches(a, b) }
    fn check(a: &api::Requirement, b: Option<&str>) -> bool { api::Requirement::matches_value(a, b) }
    fn check<This: api::Resource>() { let _: api::Kind = <This as api::Resource>::KIND; }
    fn check<This: api::Resource>(a: &This) -> &api::ObjectMeta { <This as api::Resource>::meta(a) }
    fn check<This: api::Resource>(a: &mut This) -> &mut api::ObjectMeta { <This as api::Resource>::meta_mut(a) }
    fn check<This: api::Resource>(a: &api::Object) -> Option<&Arc<This>> { <This as api::Resource>::of(a) }
    fn check<This: api::Resource>(a: api::Object) -> Option<Arc<This>> { <This as api::Resource>::out_of(a) }
    fn check<This: api::Resource>(a: Arc<This>) -> api::Object { <This as api::Resource>::into_object(a) }
    fn check<This: api::Resource>(a: &This) -> api::ObjectKey { <This as api::Resource>::key(a) }
    impl<This: api::Resource> api::Resource for MinimalTraitImpl<This> where Self: api::Describe + PartialEq + Hash + Debug + Serialize +
        DeserializeOwned + Send + Sync + 'static { const KIND: api::Kind = This::KIND; fn meta(&self) -> &api::ObjectMeta {
        unreachable!() } fn meta_mut(&mut self) -> &mut api::ObjectMeta { unreachable!() } fn of(_: &api::Object) ->
        Option<&Arc<Self>> { unreachable!() } fn out_of(_: api::Object) -> Option<Arc<Self>> { unreachable!() } fn into_object(self:
        Arc<Self>) -> api::Object { unreachable!() } }
    fn check(a: &mut api::ResourceList, b: kernel::OrderedMap<api::Str, api::Quantity>) { *a = b }
    fn check(a: &api::ResourceQuota, b: &api::Object) -> bool { api::ResourceQuota::counts(a, b) }
    fn check(a: &api::ResourceQuota, b: impl Iterator<Item = api::Object>, c: api::Time) -> api::ResourceList {
        api::ResourceQuota::used_by(a, b, c) }
    fn check(a: &api::ResourceQuota, b: &api::Object, c: Option<&api::Object>, d: api::Time) -> Result<Option<api::ResourceList>, String> {
        api::ResourceQuota::charge(a, b, c, d) }
    const fn check(a: &api::Rest) -> bool { api::Rest::is_empty(a) }
    fn check<'this>(a: &'this api::Rest, b: &str) -> Option<&'this serde_json::Value> { api::Rest::get(a, b) }
    fn check<'this>(a: &'this api::Rest, b: &str) -> Option<&'this serde_json::Value> { api::Rest::at(a, b) }
    fn check(a: &api::Rest) -> impl Iterator<Item = (&String, &serde_json::Value)> { api::Rest::fields(a) }
    fn check(a: &mut api::Rest, b: &str, c: Option<serde_json::Value>) { api::Rest::set(a, b, c) }
    fn check(a: &api::Rest, b: &mut serde_json::Value) { api::Rest::put_back(a, b) }
    fn check(a: &api::Service) -> bool { api::Service::keeps_outside_local(a) }
    fn check(a: &api::Service) -> bool { api::Service::keeps_inside_local(a) }
    fn check(a: &api::Service) -> Option<kernel::Span> { api::Service::affinity(a) }
    fn check(a: &api::Service) -> bool { api::Service::is_on_nodes(a) }
    fn check(a: &api::Service) -> Option<api::ObjectKey> { api::Service::alias_inside(a) }
    fn check(a: &api::Service) -> impl Iterator<Item = &str> { api::Service::ingress(a) }
    fn check(a: &mut api::Service, b: Option<&str>) { api::Service::set_ingress(a, b) }
    fn check(a: &api::Service) -> bool { api::Service::shares_out_by_zone(a) }
    fn check(a: &api::Service, b: &api::service::Endpoint) -> api::service_traffic::Hints { api::Service::hints_for(a, b) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::is_default(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::waits(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::provisions(a) }
    fn check(a: &api::StorageClass) -> api::Str { api::StorageClass::driver(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::is_gone(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::has_csi_driver(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::is_on_machines(a) }
    fn check(a: &api::StorageClass) -> bool { api::StorageClass::is_zonal(a) }
    fn check(a: &api::StorageClass, b: &api::Labels) -> bool { api::StorageClass::allows(a, b) }
    fn check(a: &api::Stored) -> Option<api::Definition<'_>> { api::Stored::definition(a) }
    fn check<'this>(a: &'this api::Stored, b: &str) -> Option<&'this serde_json::Value> { api::Stored::at(a, b) }
    fn check(a: &mut api::Str, b: arcstr::ArcStr) { *a = b }
    const fn check(a: api::TaintEffect) -> &'static str { api::TaintEffect::name(a) }
    const fn check(a: api::TaintEffect) -> bool { api::TaintEffect::forbids_placing(a) }
    fn check(a: api::Time) -> String { api::Time::rfc3339(a) }
    fn check(a: &str) -> Option<api::Time> { api::Time::parse(a) }
    fn check() { let _: u64 = api::Time::PAST; }
    const fn check(a: api::Time) -> bool { api::Time::is_past(a) }
    fn check(a: &str) -> Option<u64> { api::Time::unix_nanos(a) }
    fn check(a: &api::Toleration, b: &api::Taint, c: bool) -> bool { api::Toleration::tolerates(a, b, c) }
    const fn check(a: &api::Uid) -> bool { api::Uid::is_unset(a) }
    const fn check(a: u64) -> api::Uid { api::Uid::new(a) }
    const fn check(a: api::Uid) -> u64 { api::Uid::bits(a) }
    const _: u64 = api::cel::BUDGET;
    const _: u64 = api::cel::CONDITIONS_BUDGET;
    fn check<F: PartialEq>(a: api::cel::CelType<F>) -> api::cel::CelType<F> { <api::cel::CelType<F>>::listed(a) }
    fn check<F: PartialEq>(a: api::cel::CelType<F>) -> api::cel::CelType<F> { <api::cel::CelType<F>>::optional(a) }
    const _: &str = api::cel::EXCEEDED;
    fn check(a: &str) -> Result<api::cel::Expression, String> { api::cel::Expression::read(a) }
    fn check(a: &api::cel::Expression) -> Vec<String> { api::cel::Expression::lacks(a) }
    fn check(a: &api::cel::Expression, b: &[&str]) -> Option<String> { api::cel::Expression::undeclared(a, b) }
    fn check(a: &api::cel::Expression, b: &api::cel::Own) -> Option<String> { api::cel::Expression::mismatch(a, b) }
    fn check(a: &api::cel::Expression, b: &api::cel::Own) -> api::cel::Type { api::cel::Expression::result(a, b) }
    fn check<F: api::cel::Fields>(a: &api::cel::Expression, b: &[(&str, api::cel::CelType<F>)]) -> Result<api::cel::CelType<F>, String> {
        api::cel::Expression::typed::<F>(a, b) }
    fn check<S: api::cel::Sizes>(a: &api::cel::Expression, b: S) -> u64 { api::cel::Expression::least_cost::<S>(a, b) }
    fn check(a: &api::cel::Expression, b: &dyn api::cel::Variables) -> Result<api::cel::Value, String> { api::cel::Expression::evaluate(a,
        b) }
    fn check(a: &api::cel::Expression, b: &dyn api::cel::Variables) -> (Result<api::cel::Value, String>, u64) {
        api::cel::Expression::count(a, b) }
    fn check<This: api::cel::Fields>(a: This, b: &str) -> Option<api::cel::CelType<This>> { <This as api::cel::Fields>::field(a, b) }
    impl<This: api::cel::Fields> api::cel::Fields for MinimalTraitImpl<This> where Self: Copy + PartialEq { fn field(self, _: &str) ->
        Option<api::cel::CelType<Self>> { unreachable!() } }
    fn check(a: &mut api::cel::Own, b: kernel::OrderedMap<String, api::cel::Type>) { *a = b }
    const _: [&str; 21] = api::cel::RESERVED;
    fn check<This: api::cel::Sizes>(a: This, b: &str) -> Option<This> { <This as api::cel::Sizes>::field(a, b) }
    fn check<This: api::cel::Sizes>(a: This) -> Option<This> { <This as api::cel::Sizes>::items(a) }
    fn check<This: api::cel::Sizes>(a: This) -> bool { <This as api::cel::Sizes>::is_list(a) }
    fn check<This: api::cel::Sizes>(a: This) -> u64 { <This as api::cel::Sizes>::most(a) }
    impl<This: api::cel::Sizes> api::cel::Sizes for MinimalTraitImpl<This> where Self: Copy + PartialEq { fn field(self, _: &str) ->
        Option<Self> { unreachable!() } fn items(self) -> Option<Self> { unreachable!() } fn is_list(self) -> bool {
        unreachable!() } fn most(self) -> u64 { unreachable!() } }
    fn check(a: &mut api::cel::Type, b: Option<&'static str>) { *a = b }
    fn check(a: &str) -> api::cel::Value { api::cel::Value::text(a) }
    fn check(a: Vec<api::cel::Value>) -> api::cel::Value { api::cel::Value::list(a) }
    fn check(a: Vec<api::cel::Value>, b: api::cel::Order) -> api::cel::Value { api::cel::Value::ordered(a, b) }
    fn check(a: &api::cel::Value) -> Option<&str> { api::cel::Value::as_text(a) }
    const fn check(a: &api::cel::Value) -> Option<bool> { api::cel::Value::as_bool(a) }
    fn check(a: &api::cel::Value) -> serde_json::Value { api::cel::Value::to_json(a) }
    fn check(a: &api::cel::Value) -> &'static str { api::cel::Value::type_name(a) }
    fn check(a: &api::cel::Value) -> bool { api::cel::Value::is_zero(a) }
    fn check(a: &api::cel::Value, b: &api::cel::Value) -> Option<std::cmp::Ordering> { api::cel::Value::compare(a, b) }
    fn check<This: api::cel::Variables>(a: &This, b: &str) -> Option<Result<api::cel::Value, String>> { <This as
        api::cel::Variables>::get(a, b) }
    fn check<This: api::cel::Variables>(a: &This, b: &api::cel::Check, c: &str) -> api::cel::Decision { <This as
        api::cel::Variables>::decide(a, b, c) }
    impl<This: api::cel::Variables> api::cel::Variables for MinimalTraitImpl<This> { fn get(&self, _: &str) ->
        Option<Result<api::cel::Value, String>> { unreachable!() } }
    fn check(a: &str, b: &str) -> bool { api::cel::has_format(a, b) }
    fn check(a: &str) -> bool { api::cel::is_beyond(a) }
    fn check(a: &str) -> Result<regex_lite::Regex, String> { api::cel::pattern(a) }
    fn check(a: &str, b: &str) -> api::cel::Value { api::cel::with_format(a, b) }
    fn check(a: &api::cron_job::CronJobSpec) -> Result<api::cron_schedule::Schedule, String> { api::cron_job::CronJobSpec::times(a) }
    fn check(a: &str, b: api::time_zone::Zone) -> Result<api::cron_schedule::Schedule, String> { api::cron_schedule::Schedule::parse(a, b) }
    fn check(a: &api::cron_schedule::Schedule, b: api::time_zone::Unix) -> Option<api::time_zone::Unix> {
        api::cron_schedule::Schedule::next(a, b) }
    const fn check(a: i64) -> i64 { api::cron_schedule::as_go_holds(a) }
    const _: kernel::Span = api::csr_approval_and_signing::BACKDATE;
    const _: &str = api::csr_approval_and_signing::KUBELET_SIGNER;
    const _: api::Str = api::csr_approval_and_signing::NODES;
    fn check(a: &api::Stored) -> Option<api::Time> { api::csr_approval_and_signing::end(a) }
    fn check(a: &api::Stored, b: &str) -> bool { api::csr_approval_and_signing::has_condition(a, b) }
    fn check(a: &api::Stored) -> bool { api::csr_approval_and_signing::is_of_kubelet(a) }
    fn check(a: &str) -> Option<api::Object> { api::csr_approval_and_signing::request(a) }
    fn check(a: &mut Arc<api::Stored>, b: (&api::Str, &[api::Str])) { api::csr_approval_and_signing::sign_request(a, b) }
    fn check(a: &api::Stored, b: api::Time) -> String { api::csr_approval_and_signing::signed(a, b) }
    fn check(a: &str) -> api::Str { api::csr_approval_and_signing::user_of(a) }
    fn check(a: &api::Stored, b: &api::Object, c: Option<&api::Object>) -> Vec<api::validation::FieldError> {
        api::custom_resources::check(a, b, c) }
    fn check(a: &api::Stored, b: &api::Stored, c: &mut Vec<api::validation::FieldError>) { api::custom_resources::check_change(a, b, c) }
    fn check(a: &api::Stored, b: &api::Object) -> bool { api::custom_resources::has_status(a, b) }
    fn check(a: api::Kind) -> bool { api::custom_resources::is_defined(a) }
    fn check(a: api::Kind, b: api::Kind) -> bool { api::custom_resources::is_same_version(a, b) }
    fn check(a: &api::Stored, b: &mut api::Object) -> Vec<String> { api::custom_resources::settle(a, b) }
    const _: [api::Str; 4] = api::declared_features::DECLARED;
    fn check(a: &api::PodSpec) -> Vec<api::Str> { api::declared_features::required(a) }
    fn check(a: &serde_json::Value) -> Vec<api::device_taints::DeviceToleration> { api::device_taints::DeviceToleration::of(a) }
    fn check(a: &api::device_taints::DeviceToleration, b: &api::device_taint_rule::DeviceTaint) -> bool {
        api::device_taints::DeviceToleration::tolerates(a, b) }
    const _: &str = api::device_taints::NO_EXECUTE;
    fn check(a: &[api::device_taint_rule::DeviceTaint], b: &[api::device_taints::DeviceToleration]) -> bool {
        api::device_taints::can_be_allocated(a, b) }
    fn check(a: &api::resource_claims::DeviceId, b: &serde_json::Value, c: &[&api::Object]) -> Vec<api::device_taint_rule::DeviceTaint> {
        api::device_taints::taints_of(a, b, c) }
    fn check(a: &api::gateway::Backend, b: &api::Str) -> api::ObjectKey { api::gateway::Backend::service(a, b) }
    fn check(a: &api::gateway::Backend) -> bool { api::gateway::Backend::is_service(a) }
    fn check(a: &api::gateway::Backend) -> i32 { api::gateway::Backend::port(a) }
    const fn check(a: api::gateway::Fault) -> &'static str { api::gateway::Fault::reason(a) }
    fn check(a: &mut api::gateway::Fit, b: ((usize, usize), (u8, usize, bool, usize))) { *a = b }
    const _: api::Kind = api::gateway::GATEWAY;
    const _: api::Kind = api::gateway::GATEWAY_CLASS;
    const _: &str = api::gateway::GROUP;
    fn check(a: &api::Stored) -> Option<api::gateway::GatewayRules> { api::gateway::GatewayRules::of(a) }
    fn check(a: &api::Stored) -> Option<api::gateway::Grant> { api::gateway::Grant::of(a) }
    fn check(a: &api::gateway::Grant, b: &str, c: &str) -> bool { api::gateway::Grant::allows(a, b, c) }
    const _: api::Kind = api::gateway::HTTP_ROUTE;
    const _: [api::Kind; 4] = api::gateway::KINDS;
    fn check(a: &api::gateway::Parent, b: &api::Str) -> Option<api::ObjectKey> { api::gateway::Parent::gateway(a, b) }
    const _: api::Kind = api::gateway::REFERENCE_GRANT;
    const fn check(a: api::gateway::Refusal) -> &'static str { api::gateway::Refusal::reason(a) }
    fn check(a: &api::gateway::RouteRules, b: &str) -> bool { api::gateway::RouteRules::is_for(a, b) }
    fn check(a: &api::Stored) -> Option<api::gateway::RouteRules> { api::gateway::RouteRules::of(a) }
    fn check(a: &api::gateway::Rule, b: &[api::Str], c: &api::gateway::Request<'_>) -> Option<api::gateway::Fit> {
        api::gateway::Rule::fits(a, b, c) }
    fn check(a: &api::gateway::Rule) -> &str { api::gateway::Rule::path(a) }
    fn check(a: &api::gateway::Rule) -> bool { api::gateway::Rule::redirects(a) }
    fn check(a: &api::gateway::Rule, b: u64) -> Option<&api::gateway::Backend> { api::gateway::Rule::backend_at(a, b) }
    fn check(a: &api::gateway::Rule) -> impl Iterator<Item = &api::gateway::Backend> { api::gateway::Rule::leads_to(a) }
    fn check(a: &api::gateway::Rule, b: impl Fn(&api::gateway::Backend) -> bool) -> Option<u64> { api::gateway::Rule::place_of(a, b) }
    fn check(a: &api::gateway::Rule) -> u64 { api::gateway::Rule::weight(a) }
    fn check(a: (&str, &api::gateway::Listener), b: (&api::gateway::RouteRules, &api::gateway::Parent), c: &api::Labels) ->
        Result<Vec<api::Str>, api::gateway::Refusal> { api::gateway::accepts(a, b, c) }
    fn check(a: (&api::Str, &api::gateway::Backend), b: impl FnOnce(&api::ObjectKey) -> bool, c: Option<&api::Service>) ->
        Option<api::gateway::Fault> { api::gateway::fault(a, b, c) }
    fn check(a: &api::Stored) -> Option<String> { api::gateway::misread(a) }
    fn check(a: &api::horizontal_pod_autoscaler::CrossVersionObjectReference) -> bool {
        api::horizontal_pod_autoscaler::CrossVersionObjectReference::is_of_no_kind(a) }
    fn check(a: &api::horizontal_pod_autoscaler::HorizontalPodAutoscalerSpec) -> bool {
        api::horizontal_pod_autoscaler::HorizontalPodAutoscalerSpec::measures_without_pods(a) }
    fn check(a: &api::horizontal_pod_autoscaler::HorizontalPodAutoscalerStatus) -> Option<i32> {
        api::horizontal_pod_autoscaler::HorizontalPodAutoscalerStatus::utilization(a) }
    fn check(a: &api::ingress::Backend, b: &api::Service) -> Option<i32> { api::ingress::Backend::port_of(a, b) }
    fn check(a: &api::Stored) -> Option<api::ingress::IngressRules> { api::ingress::IngressRules::of(a) }
    fn check(a: &api::ingress::IngressRules) -> impl Iterator<Item = &api::ingress::Backend> { api::ingress::IngressRules::backends(a) }
    fn check(a: &api::ingress::PathRule, b: &str, c: &str) -> Option<(u8, bool, usize)> { api::ingress::PathRule::fits(a, b, c) }
    fn check<'r>(a: impl Iterator<Item = &'r api::ingress::IngressRules> + Clone, b: (&str, &str)) -> Option<(&'r
        api::ingress::IngressRules, Option<&'r api::ingress::PathRule>, &'r api::ingress::Backend)> { api::ingress::rule_for(a, b) }
    const _: api::Str = api::job::COMPLETE;
    const _: api::Str = api::job::FAILED;
    const _: api::Str = api::job::FAILURE_TARGET;
    const _: api::Str = api::job::LABEL_CONTROLLER_UID;
    const _: api::Str = api::job::LABEL_JOB_NAME;
    const _: api::Str = api::job::LEGACY_LABEL_CONTROLLER_UID;
    const _: api::Str = api::job::LEGACY_LABEL_JOB_NAME;
    const _: api::Str = api::job::SUCCESS_CRITERIA_MET;
    const _: api::Str = api::job::SUSPENDED;
    fn check<'j, T: serde::Deserialize<'j>>(a: &'j serde_json::Value) -> Result<T, serde_json::Error> { api::json_deserializer::read::<T>(a)
        }
    fn check(a: Vec<api::label_selector_parser::SelectorRequirement>) -> api::label_selector_parser::Selector {
        api::label_selector_parser::Selector::of(a) }
    fn check(a: &api::label_selector_parser::Selector) -> &[api::label_selector_parser::SelectorRequirement] {
        api::label_selector_parser::Selector::requirements(a) }
    fn check(a: &api::label_selector_parser::Selector, b: &api::Labels) -> bool { api::label_selector_parser::Selector::matches(a, b) }
    fn check(a: &str) -> Option<api::label_selector_parser::SelectorOp> { api::label_selector_parser::SelectorOp::named(a) }
    fn check(a: api::label_selector_parser::SelectorOp) -> &'static str { api::label_selector_parser::SelectorOp::name(a) }
    fn check(a: &str, b: &str, c: &[api::Str]) -> Result<api::label_selector_parser::SelectorRequirement,
        api::label_selector_parser::RequirementError> { api::label_selector_parser::SelectorRequirement::new(a, b, c) }
    fn check(a: &api::label_selector_parser::SelectorRequirement) -> &str { api::label_selector_parser::SelectorRequirement::key(a) }
    fn check(a: &api::label_selector_parser::SelectorRequirement) -> api::label_selector_parser::SelectorOp {
        api::label_selector_parser::SelectorRequirement::op(a) }
    fn check(a: &api::label_selector_parser::SelectorRequirement) -> impl Iterator<Item = &api::Str> {
        api::label_selector_parser::SelectorRequirement::values(a) }
    fn check(a: &api::label_selector_parser::SelectorRequirement, b: &api::Labels) -> bool {
        api::label_selector_parser::SelectorRequirement::matches(a, b) }
    const _: u64 = api::meta::EPOCH_UNIX_SECS;
    const _: usize = api::name_syntax::LABEL_LENGTH_MAX;
    const _: usize = api::name_syntax::PORT_NAME_LENGTH_MAX;
    const _: &str = api::name_syntax::SUBDOMAIN;
    const _: usize = api::name_syntax::SUBDOMAIN_LENGTH_MAX;
    fn check(a: &str) -> Vec<String> { api::name_syntax::config_key_faults(a) }
    fn check(a: &str) -> Vec<String> { api::name_syntax::dns1123_label_faults(a) }
    fn check(a: &str) -> Vec<String> { api::name_syntax::dns1123_subdomain_faults(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_config_key(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_dns1035_label(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_dns1123_label(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_dns1123_subdomain(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_http_header_name(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_label_value(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_percent(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_port_name(a) }
    fn check(a: i64) -> bool { api::name_syntax::is_port_number(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_qualified_name(a) }
    fn check(a: i64) -> bool { api::name_syntax::is_user_id(a) }
    fn check(a: &str) -> bool { api::name_syntax::is_wildcard_subdomain(a) }
    fn check(a: &str) -> Vec<String> { api::name_syntax::label_key_faults(a) }
    fn check(a: &str) -> Vec<String> { api::name_syntax::port_name_faults(a) }
    fn check(a: &str) -> std::borrow::Cow<'_, str> { api::name_syntax::without_last_dash(a) }
    fn check(a: &api::Stored) -> Option<api::network_policy::PolicyRules> { api::network_policy::PolicyRules::of(a) }
    fn check(a: &api::network_policy::PolicyRules, b: api::network_policy::Direction, c: &api::Labels) -> bool {
        api::network_policy::PolicyRules::isolates(a, b, c) }
    fn check(a: &api::network_policy::PolicyRules, b: api::network_policy::Direction, c: &api::network_policy::End<'_>, d:
        &api::network_policy::Port<'_>) -> bool { api::network_policy::PolicyRules::lets(a, b, c, d) }
    fn check(a: &api::network_policy::PolicyRules, b: api::network_policy::Direction) -> bool {
        api::network_policy::PolicyRules::asks_who(a, b) }
    fn check(a: &api::PodSpec) -> api::node_selector::RequiredNodeAffinity { api::node_selector::RequiredNodeAffinity::of(a) }
    fn check(a: &api::node_selector::RequiredNodeAffinity) -> bool { api::node_selector::RequiredNodeAffinity::allows_all(a) }
    fn check(a: &api::node_selector::RequiredNodeAffinity, b: &str, c: &api::Labels) -> bool {
        api::node_selector::RequiredNodeAffinity::matches(a, b, c) }
    fn check(a: &api::node_selector::RequiredNodeAffinity) -> Option<Vec<api::Str>> {
        api::node_selector::RequiredNodeAffinity::named_nodes(a) }
    fn check(a: &api::Requirement, b: &str) -> Result<api::label_selector_parser::SelectorRequirement, api::node_selector::FieldError> {
        api::node_selector::checked_requirement(a, b) }
    fn check(a: &[api::pod::PreferredSchedulingTerm]) -> Vec<api::node_selector::FieldError> { api::node_selector::preferred_errors(a) }
    fn check(a: &[api::pod::PreferredSchedulingTerm], b: &str, c: &api::Labels) -> i64 { api::node_selector::preferred_weight(a, b, c) }
    fn check(a: &str) -> api::node_selector::FieldError { api::node_selector::unsupported_operator(a) }
    const _: api::Str = api::persistent_volume::AVAILABLE;
    const _: api::Str = api::persistent_volume::BOUND;
    const _: api::Str = api::persistent_volume::PENDING;
    const _: api::Str = api::persistent_volume::PROVISIONED_BY;
    const _: api::Str = api::persistent_volume::RELEASED;
    fn check<'v>(a: &api::PersistentVolumeClaim, b: impl Iterator<Item = &'v Arc<api::PersistentVolume>>, c: bool) -> Option<&'v
        Arc<api::PersistentVolume>> { api::persistent_volume::best_match(a, b, c) }
    fn check<'v>(a: &[&api::PersistentVolumeClaim], b: &[&'v api::PersistentVolume]) -> Vec<Option<&'v api::PersistentVolume>> {
        api::persistent_volume::match_volumes(a, b) }
    const _: api::Str = api::persistent_volume_claim::BIND_COMPLETED;
    const _: api::Str = api::persistent_volume_claim::OLD_CLASS;
    const _: api::Str = api::persistent_volume_claim::PROVISIONER;
    const _: api::Str = api::persistent_volume_claim::SELECTED_NODE;
    fn check(a: &serde_json::Value) -> Option<&str> { api::persistent_volume_claim::class_of_template(a) }
    const fn check(a: &api::pod::ContainerState) -> bool { api::pod::ContainerState::is_unset(a) }
    const _: api::Str = api::pod::DEFAULT_SCHEDULER;
    fn check(a: &api::pod::NodeSelector, b: &str, c: &api::Labels) -> bool { api::pod::NodeSelector::matches(a, b, c) }
    fn check(a: &api::pod::NodeSelector) -> Vec<api::node_selector::FieldError> { api::pod::NodeSelector::errors(a) }
    fn check(a: &api::pod::NodeSelectorTerm) -> bool { api::pod::NodeSelectorTerm::is_empty(a) }
    fn check(a: &api::pod::NodeSelectorTerm, b: &str, c: &api::Labels) -> bool { api::pod::NodeSelectorTerm::matches(a, b, c) }
    fn check(a: &api::pod::NodeSelectorTerm, b: &str) -> Vec<api::node_selector::FieldError> { api::pod::NodeSelectorTerm::errors(a, b) }
    fn check(a: &api::pod::PreferredSchedulingTerm) -> bool { api::pod::PreferredSchedulingTerm::counts(a) }
    const _: i64 = api::pod::TERMINATION_GRACE_PERIOD_SECONDS;
    fn check(a: &api::pod_affinity::PodAffinity) -> bool { api::pod_affinity::PodAffinity::crosses_namespaces(a) }
    fn check(a: &api::pod_affinity::PodAffinityTerm, b: &api::Pod, c: &api::Pod, d: impl FnOnce(&api::LabelSelector) -> bool) -> bool {
        api::pod_affinity::PodAffinityTerm::matches(a, b, c, d) }
    const _: &str = api::pod_disruption_budget::ALWAYS_ALLOW;
    const _: api::Str = api::pod_disruption_budget::DISRUPTION_ALLOWED;
    const _: api::Str = api::pod_disruption_budget::SYNC_FAILED;
    const _: &str = api::pod_env_and_volumes::UNTOLD;
    fn check(a: &api::pod_env_and_volumes::Volume, b: &str) -> Option<api::Str> { api::pod_env_and_volumes::Volume::claim_of(a, b) }
    const _: api::Str = api::pod_resize::DEFERRED;
    const _: api::Str = api::pod_resize::INFEASIBLE;
    const fn check<T>(a: &api::pod_resize::Rare<T>) -> bool { <api::pod_resize::Rare<T>>::is_none(a) }
    fn check<T>(a: &api::pod_resize::Rare<T>) -> Option<&T> { <api::pod_resize::Rare<T>>::get(a) }
    fn check(a: &str) -> bool { api::pod_resize::is_of_resize(a) }
    fn check(a: &mut api::ResourceList, b: &api::ResourceList) { api::pod_resources::add(a, b) }
    fn check(a: &api::Labels) -> (api::pod_security::Policy, Vec<api::validation::FieldError>) { api::pod_security::Policy::read(a) }
    fn check(a: &api::pod_security::Policy, b: &api::pod_security::Policy) -> bool { api::pod_security::Policy::is_stricter_than(a, b) }
    fn check(a: &api::Pod, b: &api::Pod) -> bool { api::pod_security::changes_images(a, b) }
    fn check(a: &mut serde_json::Value) { api::pod_security::fill_volumes(a) }
    fn check(a: &serde_json::Value, b: api::pod_security::Standard, c: u32) -> Vec<api::pod_security::Violation> {
        api::pod_security::violations(a, b, c) }
    fn check(a: (&str, api::pod_security::Standard), b: &[&api::Pod], c: usize, d: impl Fn(&api::Pod) -> String) -> Vec<String> {
        api::pod_security::warnings(a, b, c, d) }
    fn check(a: &api::Labels, b: Option<&api::Labels>) -> Vec<api::validation::FieldError> { api::pod_security::wrong_labels(a, b) }
    fn check(a: kernel::Span) -> String { api::printer_columns::human(a) }
    fn check(a: &api::LabelSelector) -> String { api::printer_columns::selector(a) }
    const _: i32 = api::priority_class::HIGHEST_USER_DEFINABLE_PRIORITY;
    const _: [(api::Str, i32); 2] = api::priority_class::SYSTEM_CLASSES;
    const _: i32 = api::priority_class::SYSTEM_CRITICAL_PRIORITY;
    const _: api::Kind = api::prometheus_and_alertmanager_kinds::ALERTMANAGER;
    const _: [api::Kind; 2] = api::prometheus_and_alertmanager_kinds::KINDS;
    const _: api::Kind = api::prometheus_and_alertmanager_kinds::PROMETHEUS;
    fn check<'a>(a: &'a str) -> Result<api::quantity::Parts<'a>, api::quantity::QuantityError> { <api::quantity::Parts<'a>>::split(a) }
    fn check(a: &str, b: api::Kind) -> bool { api::quota_usage::is_used_by(a, b) }
    fn check(a: &api::Object, b: api::Time) -> api::ResourceList { api::quota_usage::usage(a, b) }
    fn check(a: &api::rbac::Binding) -> bool { api::rbac::Binding::is_usual(a) }
    fn check(a: &api::rbac::Binding, b: api::rbac::Caller<'_>) -> String { api::rbac::Binding::given_to(a, b) }
    fn check<'o>(a: impl IntoIterator<Item = &'o api::Object>) -> api::rbac::Policy { api::rbac::Policy::of(a) }
    fn check() -> &'static api::rbac::Policy { api::rbac::Policy::usual() }
    fn check<'o>(a: impl IntoIterator<Item = &'o api::Object>) -> api::rbac::Policy { api::rbac::Policy::stored(a) }
    fn check(a: &mut api::rbac::Policy, b: api::Kind, c: &api::ObjectKey, d: Option<&api::Object>) { api::rbac::Policy::follow(a, b, c, d) }
    fn check<'p, 'c>(a: &'p api::rbac::Policy, b: api::rbac::Caller<'c>, c: &'c str) -> impl Iterator<Item = (&'p api::rbac::Binding, &'p
        api::rbac::PolicyRule)> + use<'p, 'c> { api::rbac::Policy::rules(a, b, c) }
    fn check(a: &api::rbac::Policy, b: api::rbac::Caller<'_>, c: &str) -> Vec<String> { api::rbac::Policy::missing_roles(a, b, c) }
    fn check<'this>(a: &'this api::rbac::Policy, b: api::rbac::Caller<'_>, c: &str, d: (&str, api::rbac::Target<'_>)) -> Option<&'this
        api::rbac::Binding> { api::rbac::Policy::allows(a, b, c, d) }
    fn check<'this>(a: &'this api::rbac::Policy, b: &str, c: (&str, api::rbac::Target<'_>)) -> Vec<(String, &'this api::rbac::Binding)> {
        api::rbac::Policy::who_can(a, b, c) }
    fn check<'this>(a: &'this api::rbac::Policy, b: &str, c: (&str, api::rbac::Target<'_>)) -> Vec<(String, &'this api::rbac::Binding)> {
        api::rbac::Policy::who_else_can(a, b, c) }
    fn check(a: &api::rbac::Policy, b: &api::rbac::Policy) -> bool { api::rbac::Policy::keeps_components(a, b) }
    fn check(a: &api::rbac::Policy, b: &api::Object) -> Option<(api::Kind, api::Str, Vec<api::rbac::PolicyRule>)> {
        api::rbac::Policy::given(a, b) }
    fn check(a: &api::rbac::Policy, b: &api::Object) -> Vec<api::rbac::PolicyRule> { api::rbac::Policy::written(a, b) }
    fn check(a: &api::rbac::PolicyRule, b: &str, c: api::rbac::Target<'_>) -> bool { api::rbac::PolicyRule::allows(a, b, c) }
    fn check(a: &str) -> bool { api::rbac::is_controller(a) }
    fn check(a: api::Kind, b: &api::ObjectKey) -> bool { api::rbac::is_usual(a, b) }
    fn check() -> &'static [api::Object] { api::rbac::of_kubeadm() }
    fn check(a: &[api::rbac::PolicyRule], b: &[api::rbac::PolicyRule]) -> Vec<api::rbac::PolicyRule> { api::rbac::uncovered(a, b) }
    fn check(a: &str, b: &str) -> bool { api::rbac::url_covers(a, b) }
    fn check() -> &'static [api::Object] { api::rbac::usual() }
    const _: api::Str = api::resource_claims::EXTENDED_CLAIM;
    fn check(a: &api::resource_claims::Offer, b: &str) -> Option<api::Object> { api::resource_claims::Offer::slice(a, b) }
    const _: api::Str = api::resource_claims::POD_CLAIM_NAME;
    fn check(a: &api::Object) -> Option<api::resource_claims::Allocated> { api::resource_claims::allocated(a) }
    fn check(a: &api::Object) -> bool { api::resource_claims::can_be_reserved(a) }
    fn check(a: &api::Object, b: &api::Pod) -> bool { api::resource_claims::is_extended_claim_of(a, b) }
    fn check(a: &api::Object, b: &api::Pod, c: &api::resource_claims::PodClaim) -> bool { api::resource_claims::is_made_for(a, b, c) }
    fn check(a: &api::Pod, b: &api::resource_claims::PodClaim) -> Option<api::ObjectKey> { api::resource_claims::named(a, b) }
    fn check(a: &api::Pod) -> Vec<api::resource_claims::PodClaim> { api::resource_claims::pod_claims(a) }
    fn check(a: &api::Pod) -> serde_json::Value { api::resource_claims::reservation(a) }
    fn check(a: &api::Object) -> Vec<api::Uid> { api::resource_claims::reserved_for(a) }
    fn check(a: &api::Object, b: Option<serde_json::Value>) -> api::Object { api::resource_claims::with_status(a, b) }
    const _: i32 = api::service::API_SERVER_PORT;
    const _: api::Str = api::service::SERVICE_NAME_LABEL;
    fn check() { let _: &'static str = api::service::ServiceSpec::HEADLESS; }
    fn check(a: &api::service::ServiceSpec) -> bool { api::service::ServiceSpec::is_headless(a) }
    fn check() -> api::ObjectKey { api::service::dns_service() }
    const _: api::Str = api::service_account::DEFAULT_SERVICE_ACCOUNT;
    fn check(a: &str, b: &str) -> api::Str { api::service_account::user_name(a, b) }
    fn check(a: &str, b: &api::PodSpec) -> api::Str { api::service_account::user_of_pods(a, b) }
    fn check(a: &api::Str) -> api::service_traffic::Hints { api::service_traffic::Hints::for_zone(a) }
    fn check(a: &api::service_traffic::Hints) -> &[api::service_traffic::Place] { api::service_traffic::Hints::zones(a) }
    fn check(a: &api::service_traffic::Hints) -> &[api::service_traffic::Place] { api::service_traffic::Hints::nodes(a) }
    const fn check(a: &api::service_traffic::Hints) -> bool { api::service_traffic::Hints::is_empty(a) }
    fn check(a: &api::service_traffic::Hints, b: &str) -> Option<bool> { api::service_traffic::Hints::is_for_node(a, b) }
    fn check(a: &api::service_traffic::Hints, b: &str) -> Option<bool> { api::service_traffic::Hints::is_for_zone(a, b) }
    const _: api::Str = api::small_core_kinds::FINALIZER_KUBERNETES;
    fn check(a: &api::Object, b: &str) -> Option<api::storage_capacity::Capacity> { api::storage_capacity::Capacity::of(a, b) }
    fn check(a: &api::storage_capacity::Capacity, b: &api::Labels) -> bool { api::storage_capacity::Capacity::is_near(a, b) }
    fn check(a: &api::storage_capacity::Capacity, b: i64) -> bool { api::storage_capacity::Capacity::offers(a, b) }
    fn check(a: &api::storage_capacity::Capacity, b: i64) -> bool { api::storage_capacity::Capacity::holds(a, b) }
    fn check(a: &api::storage_capacity::Capacity, b: i64) -> api::Object { api::storage_capacity::Capacity::changed_by(a, b) }
    fn check(a: &api::Object) -> bool { api::storage_capacity::is_tracked(a) }
    fn check(a: &api::PersistentVolumeClaim) -> i64 { api::storage_capacity::wanted(a) }
    const _: api::Str = api::storage_class::DEFAULT_STORAGE_CLASS;
    const _: api::Str = api::storage_class::HOST_PATH;
    const _: api::Str = api::storage_class::IS_DEFAULT_CLASS;
    const _: api::Str = api::storage_class::LOCAL_PATH;
    const _: &str = api::storage_class::NO_PROVISIONER;
    fn check<'c>(a: impl Iterator<Item = &'c Arc<api::StorageClass>>) -> Option<&'c Arc<api::StorageClass>> {
        api::storage_class::default_class(a) }
    fn check(a: &mut api::time_zone::Unix, b: i64) { *a = b }
    fn check(a: &str) -> Option<api::time_zone::Zone> { api::time_zone::Zone::named(a) }
    fn check(a: &api::time_zone::Zone, b: api::time_zone::Unix) -> api::time_zone::Offset { api::time_zone::Zone::at(a, b) }
    fn check(a: &api::time_zone::Zone, b: api::time_zone::Unix) -> i64 { api::time_zone::Zone::local(a, b) }
    fn check(a: &api::time_zone::Zone, b: i64) -> api::time_zone::Unix { api::time_zone::Zone::moment(a, b) }
    fn check(a: i64) -> (i64, i64, i64) { api::time_zone::date(a) }
    fn check(a: i64, b: i64, c: i64) -> i64 { api::time_zone::days(a, b, c) }
    const fn check(a: i64) -> i64 { api::time_zone::weekday(a) }
    fn check<'t>(a: &'t [api::Taint], b: &[api::Toleration], c: bool, d: impl Fn(&api::Taint) -> bool) -> Option<&'t api::Taint> {
        api::toleration::find_untolerated(a, b, c, d) }
    fn check(a: &[api::Toleration], b: &[api::Toleration]) -> Vec<api::Toleration> { api::toleration::merged(a, b) }
    fn check(a: &api::Taint, b: &[api::Toleration], c: bool) -> bool { api::toleration::tolerated(a, b, c) }
    const _: &str = api::validation::APP_ARMOR;
    fn check(a: impl Into<String>, b: &str) -> api::validation::FieldError { api::validation::FieldError::required(a, b) }
    fn check(a: impl Into<String>, b: impl Into<String>, c: &str) -> api::validation::FieldError { api::validation::FieldError::invalid(a,
        b, c) }
    fn check(a: impl Into<String>, b: &impl Serialize, c: &str) -> api::validation::FieldError {
        api::validation::FieldError::invalid_json(a, b, c) }
    fn check(a: impl Into<String>, b: &str, c: &str) -> api::validation::FieldError { api::validation::FieldError::invalid_text(a, b, c) }
    fn check(a: impl Into<String>, b: &str, c: &[&str]) -> api::validation::FieldError { api::validation::FieldError::not_supported(a, b, c)
        }
    fn check(a: impl Into<String>, b: &str) -> api::validation::FieldError { api::validation::FieldError::duplicate(a, b) }
    fn check(a: impl Into<String>, b: &str) -> api::validation::FieldError { api::validation::FieldError::not_found(a, b) }
    fn check(a: impl Into<String>, b: usize) -> api::validation::FieldError { api::validation::FieldError::too_long(a, b) }
    fn check(a: impl Into<String>, b: usize, c: usize) -> api::validation::FieldError { api::validation::FieldError::too_many(a, b, c) }
    fn check(a: impl Into<String>, b: &str) -> api::validation::FieldError { api::validation::FieldError::forbidden(a, b) }
    const fn check(a: bool) -> api::validation::Gates { api::validation::Gates::all(a) }
    fn check(a: api::validation::Gates, b: api::Kind) -> bool { api::validation::Gates::serve(a, b) }
    fn check(a: api::validation::Gates, b: &mut api::Object) { api::validation::Gates::drop_disabled(a, b) }
    fn check(a: &api::Object) -> Vec<api::validation::FieldError> { api::validation::create(a) }
    fn check(a: &api::Object, b: &str) -> Vec<api::validation::FieldError> { api::validation::create_as(a, b) }
    fn check(a: &api::Object, b: api::validation::Gates) -> Vec<api::validation::FieldError> { api::validation::older(a, b) }
    fn check(a: &api::Object, b: &api::Object) -> Vec<api::validation::FieldError> { api::validation::resize(a, b) }
    fn check(a: &api::Object, b: &api::Object) -> Vec<api::validation::FieldError> { api::validation::update(a, b) }
    fn check(a: &str, b: &str) -> api::Str { api::volume_attachment::name_of(a, b) }
    fn check(a: api::Str, b: api::Str) -> Option<Arc<api::volume_source::CsiPersistentVolumeSource>> { api::volume_source::csi(a, b) }
    fn check(a: &str) -> bool { api::volume_source::is_server(a) }
    const _: api::Str = api::well_known_constants::ANNOTATION_LAST_APPLIED;
    const _: api::Str = api::well_known_constants::ANNOTATION_REVISION;
    const _: api::Str = api::well_known_constants::AVAILABLE;
    const _: api::Str = api::well_known_constants::CONTAINERS_READY;
    const _: api::Str = api::well_known_constants::CPU;
    const _: api::Str = api::well_known_constants::DISK_PRESSURE;
    const _: api::Str = api::well_known_constants::DISRUPTION_TARGET;
    const _: api::Str = api::well_known_constants::EPHEMERAL_STORAGE;
    const _: api::Str = api::well_known_constants::FINALIZER_PVC_PROTECTION;
    const _: api::Str = api::well_known_constants::FINALIZER_PV_PROTECTION;
    const _: api::Str = api::well_known_constants::INITIALIZED;
    const _: api::Str = api::well_known_constants::LABEL_HOSTNAME;
    const _: api::Str = api::well_known_constants::LABEL_POD_TEMPLATE_HASH;
    const _: api::Str = api::well_known_constants::LABEL_REGION;
    const _: api::Str = api::well_known_constants::LABEL_ZONE;
    const _: api::Str = api::well_known_constants::MEMORY;
    const _: api::Str = api::well_known_constants::MEMORY_PRESSURE;
    const _: api::Str = api::well_known_constants::NS_DEFAULT;
    const _: api::Str = api::well_known_constants::NS_KUBE_NODE_LEASE;
    const _: api::Str = api::well_known_constants::NS_KUBE_PUBLIC;
    const _: api::Str = api::well_known_constants::NS_KUBE_SYSTEM;
    const _: api::Str = api::well_known_constants::PID_PRESSURE;
    const _: api::Str = api::well_known_constants::PODS;
    const _: api::Str = api::well_known_constants::POD_READY_TO_START_CONTAINERS;
    const _: api::Str = api::well_known_constants::POD_RESIZE_IN_PROGRESS;
    const _: api::Str = api::well_known_constants::POD_RESIZE_PENDING;
    const _: api::Str = api::well_known_constants::POD_SCHEDULED;
    const _: api::Str = api::well_known_constants::PROGRESSING;
    const _: api::Str = api::well_known_constants::READY;
    const _: api::Str = api::well_known_constants::REPLICA_FAILURE;
    const _: api::Str = api::well_known_constants::TAINT_CONTROL_PLANE;
    const _: api::Str = api::well_known_constants::TAINT_DISK_PRESSURE;
    const _: api::Str = api::well_known_constants::TAINT_MEMORY_PRESSURE;
    const _: api::Str = api::well_known_constants::TAINT_NOT_READY;
    const _: api::Str = api::well_known_constants::TAINT_OUT_OF_SERVICE;
    const _: api::Str = api::well_known_constants::TAINT_PID_PRESSURE;
    const _: api::Str = api::well_known_constants::TAINT_UNREACHABLE;
    const _: api::Str = api::well_known_constants::TAINT_UNSCHEDULABLE;
}
