//! The public paths of release 0.1.0 in the simulated cluster's modules. Never remove a path from this list.

paths! {
    prova::api { CSINode Condition ConditionStatus Conditions ConfigMap Container ControllerRevision
        CronJob CustomKind DaemonSet Definition Deployment Describe DeviceTaintRule Effect
        EndpointSlice Event EventType Facts HorizontalPodAutoscaler IntOrString Job KeyRef Kind
        LabelSelector Labels Lease LimitRange Namespace Node Object ObjectKey ObjectMeta
        ObjectReference Operator OwnerReference PersistentVolume PersistentVolumeClaim Pod
        PodDisruptionBudget PodPhase PodSpec PodStatus PodTemplateSpec PriorityClass Progress
        Quantity ReplicaSet ReplicationController Requirement Resource ResourceList ResourceQuota
        Rest Secret Service ServiceAccount StatefulSet StorageClass Stored Str Taint TaintEffect
        Time Toleration Uid VolumeAttachment autoscaling cel certificates columns conditions
        controller_revision cron_job custom daemon_set declared_features device_taint_rule
        device_taints devices facts gateway ingress intstr job job_policy json kind labels
        limit_range meta misc monitoring names network_policy node node_selector object
        persistent_volume persistent_volume_claim pod pod_affinity pod_disruption_budget
        pod_handlers pod_placement pod_resize pod_resources pod_security pod_sources pod_status
        priority_class quantity quota rbac reasons replication_controller resource_quota schedule
        selector service service_account service_reach stateful_set storage_capacity storage_class
        time_zone toleration validation volume_attachment volume_source workload }
    prova::api::autoscaling { Behavior ContainerResourceMetric CrossVersionObjectReference
        HorizontalPodAutoscaler HorizontalPodAutoscalerSpec HorizontalPodAutoscalerStatus MetricSpec
        MetricTarget ResourceMetric ScalingPolicy ScalingRules }
    prova::api::cel { BUDGET CONDITIONS_BUDGET CelType Check Decision EXCEEDED Expression Fields
        Items Key Order Own RESERVED Sizes Special Type Url Value Variables has_format is_beyond
        pattern with_format }
    prova::api::certificates { BACKDATE KUBELET_SIGNER NODES end has_condition is_of_kubelet request
        sign_request signed user_of }
    prova::api::columns { Column Heading human selector }
    prova::api::conditions { Condition ConditionStatus Conditions }
    prova::api::controller_revision { ControllerRevision }
    prova::api::cron_job { ConcurrencyPolicy CronJob CronJobSpec CronJobStatus JobTemplateMeta
        JobTemplateSpec }
    prova::api::custom { check check_change has_status is_defined is_same_version settle }
    prova::api::daemon_set { ANNOTATION_TEMPLATE_GENERATION DaemonSet DaemonSetSpec DaemonSetStatus
        DaemonSetUpdateStrategy RollingUpdateDaemonSet }
    prova::api::declared_features { DECLARED required }
    prova::api::device_taint_rule { DeviceTaint DeviceTaintRule DeviceTaintRuleSpec
        DeviceTaintSelector }
    prova::api::device_taints { DeviceToleration NO_EXECUTE can_be_allocated taints_of }
    prova::api::devices { Allocated AllocatedDevice AllocatedDevices DeviceId EXTENDED_CLAIM Offer
        POD_CLAIM_NAME PodClaim allocated can_be_reserved is_extended_claim_of is_made_for named
        pod_claims reservation reserved_for with_status }
    prova::api::facts { Effect Facts }
    prova::api::gateway { Backend Fault Fit GATEWAY GATEWAY_CLASS GROUP GatewayRules Grant
        HTTP_ROUTE KINDS Listener Match Parent REFERENCE_GRANT Refusal Request RouteRules Rule
        accepts fault misread }
    prova::api::ingress { Backend IngressRules PathKind PathRule rule_for }
    prova::api::intstr { IntOrString }
    prova::api::job { COMPLETE CompletionMode FAILED FAILURE_TARGET Job JobSpec JobStatus
        LABEL_CONTROLLER_UID LABEL_JOB_NAME LEGACY_LABEL_CONTROLLER_UID LEGACY_LABEL_JOB_NAME
        PodReplacementPolicy SUCCESS_CRITERIA_MET SUSPENDED UncountedTerminatedPods }
    prova::api::job_policy { FailureAction OnExitCodes OnPodCondition PodFailurePolicy
        PodFailurePolicyRule SuccessPolicy SuccessPolicyRule }
    prova::api::json { read }
    prova::api::kind { CustomKind Kind }
    prova::api::labels { LabelSelector Labels Operator Requirement }
    prova::api::limit_range { LimitRange LimitRangeItem LimitRangeSpec }
    prova::api::meta { EPOCH_UNIX_SECS ObjectKey ObjectMeta OwnerReference Str Time Uid }
    prova::api::misc { ConfigMap Event EventSource EventType FINALIZER_KUBERNETES Lease LeaseSpec
        Namespace NamespacePhase NamespaceSpec NamespaceStatus ObjectReference Secret }
    prova::api::monitoring { ALERTMANAGER KINDS PROMETHEUS }
    prova::api::names { LABEL_LENGTH_MAX PORT_NAME_LENGTH_MAX SUBDOMAIN SUBDOMAIN_LENGTH_MAX
        config_key_faults dns1123_label_faults dns1123_subdomain_faults is_config_key
        is_dns1035_label is_dns1123_label is_dns1123_subdomain is_http_header_name is_label_value
        is_percent is_port_name is_port_number is_qualified_name is_user_id is_wildcard_subdomain
        label_key_faults port_name_faults without_last_dash }
    prova::api::network_policy { Direction End PolicyRules Port }
    prova::api::node { ContainerImage Node NodeAddress NodeSpec NodeStatus NodeSystemInfo Taint
        TaintEffect }
    prova::api::node_selector { FieldError RequiredNodeAffinity checked_requirement preferred_errors
        preferred_weight unsupported_operator }
    prova::api::object { Object Resource }
    prova::api::persistent_volume { AVAILABLE BOUND ClaimReference PENDING PROVISIONED_BY
        PersistentVolume PersistentVolumeSpec PersistentVolumeStatus RELEASED VolumeNodeAffinity
        best_match match_volumes }
    prova::api::persistent_volume_claim { BIND_COMPLETED OLD_CLASS PROVISIONER PersistentVolumeClaim
        PersistentVolumeClaimSpec PersistentVolumeClaimStatus SELECTED_NODE class_of_template }
    prova::api::pod { Affinity Container ContainerPort ContainerState ContainerStateRunning
        ContainerStateTerminated ContainerStateWaiting ContainerStatus DEFAULT_SCHEDULER
        NodeAffinity NodeSelector NodeSelectorTerm Pod PodPhase PodSchedulingGate PodSpec PodStatus
        PodTemplateSpec PreferredSchedulingTerm Probe QosClass ResourceRequirements RestartPolicy
        TERMINATION_GRACE_PERIOD_SECONDS TemplateMeta Toleration TopologySpreadConstraint }
    prova::api::pod_affinity { PodAffinity PodAffinityTerm WeightedPodAffinityTerm }
    prova::api::pod_disruption_budget { ALWAYS_ALLOW DISRUPTION_ALLOWED PodDisruptionBudget
        PodDisruptionBudgetSpec PodDisruptionBudgetStatus SYNC_FAILED }
    prova::api::pod_handlers { ExecAction GrpcAction HttpGetAction HttpHeader Lifecycle
        LifecycleHandler Probe SleepAction TcpSocketAction }
    prova::api::pod_placement { Affinity NodeAffinity NodeSelector NodeSelectorTerm
        PodSchedulingGate PreferredSchedulingTerm Toleration TopologySpreadConstraint }
    prova::api::pod_resize { DEFERRED INFEASIBLE Rare is_of_resize }
    prova::api::pod_resources { add }
    prova::api::pod_security { Level Policy Standard Violation changes_images fill_volumes
        violations warnings wrong_labels }
    prova::api::pod_sources { ConfigMapVolumeSource EmptyDirVolumeSource EnvFromSource EnvVar
        EnvVarSource EphemeralVolumeSource FieldSelector KeySelector KeyToPath
        PersistentVolumeClaimVolumeSource ProjectedVolumeSource ResourceFieldSelector
        SecretVolumeSource ServiceAccountTokenProjection SourceProjection SourceRef UNTOLD Volume
        VolumeMount VolumeProjection }
    prova::api::pod_status { ContainerState ContainerStateRunning ContainerStateTerminated
        ContainerStateWaiting ContainerStatus PodPhase PodStatus QosClass }
    prova::api::priority_class { HIGHEST_USER_DEFINABLE_PRIORITY PriorityClass SYSTEM_CLASSES
        SYSTEM_CRITICAL_PRIORITY }
    prova::api::quantity { Format Parts Quantity QuantityError ResourceList }
    prova::api::quota { is_used_by usage }
    prova::api::rbac { Binding Caller Policy PolicyRule Target is_controller is_usual of_kubeadm
        uncovered url_covers usual }
    prova::api::reasons { ANNOTATION_LAST_APPLIED ANNOTATION_REVISION AVAILABLE CONTAINERS_READY CPU
        DISK_PRESSURE DISRUPTION_TARGET EPHEMERAL_STORAGE FINALIZER_PVC_PROTECTION
        FINALIZER_PV_PROTECTION INITIALIZED LABEL_HOSTNAME LABEL_POD_TEMPLATE_HASH LABEL_REGION
        LABEL_ZONE MEMORY MEMORY_PRESSURE NS_DEFAULT NS_KUBE_NODE_LEASE NS_KUBE_PUBLIC
        NS_KUBE_SYSTEM PID_PRESSURE PODS POD_READY_TO_START_CONTAINERS POD_RESIZE_IN_PROGRESS
        POD_RESIZE_PENDING POD_SCHEDULED PROGRESSING READY REPLICA_FAILURE TAINT_CONTROL_PLANE
        TAINT_DISK_PRESSURE TAINT_MEMORY_PRESSURE TAINT_NOT_READY TAINT_OUT_OF_SERVICE
        TAINT_PID_PRESSURE TAINT_UNREACHABLE TAINT_UNSCHEDULABLE }
    prova::api::replication_controller { ReplicationController ReplicationControllerSpec }
    prova::api::resource_quota { ResourceQuota ResourceQuotaSpec ResourceQuotaStatus
        ScopeRequirement ScopeSelector }
    prova::api::schedule { Clock Schedule as_go_holds }
    prova::api::selector { RequirementError Selector SelectorError SelectorOp SelectorRequirement }
    prova::api::service { API_SERVER_PORT Endpoint EndpointConditions EndpointPort EndpointSlice
        SERVICE_NAME_LABEL Service ServicePort ServiceSpec ServiceType dns_service }
    prova::api::service_account { DEFAULT_SERVICE_ACCOUNT ServiceAccount user_name user_of_pods }
    prova::api::service_reach { EndpointHints Hints Place }
    prova::api::stateful_set { ClaimRetention ClaimRetentionPolicy PodManagementPolicy
        RollingUpdateStatefulSet StatefulSet StatefulSetOrdinals StatefulSetSpec StatefulSetStatus
        StatefulSetUpdateStrategy UpdateStrategyType }
    prova::api::storage_capacity { Capacity is_tracked wanted }
    prova::api::storage_class { DEFAULT_STORAGE_CLASS HOST_PATH IS_DEFAULT_CLASS LOCAL_PATH
        NO_PROVISIONER StorageClass TopologyRequirement TopologyTerm default_class }
    prova::api::time_zone { Offset Unix Zone date days weekday }
    prova::api::toleration { find_untolerated merged tolerated }
    prova::api::validation { APP_ARMOR ErrorType FieldError Gates create create_as older resize
        update }
    prova::api::volume_attachment { CSINode CSINodeDriver CSINodeSpec VolumeAttachment
        VolumeAttachmentSource VolumeAttachmentSpec VolumeAttachmentStatus VolumeNodeResources
        name_of }
    prova::api::volume_source { CsiPersistentVolumeSource HostPathVolumeSource LocalVolumeSource
        Medium NfsVolumeSource csi is_server }
    prova::api::workload { Deployment DeploymentSpec DeploymentStatus DeploymentStrategy ReplicaSet
        ReplicaSetSpec ReplicaSetStatus RollingUpdate StrategyType }
    prova::apiserver { ApiServer BALANCER_SETTINGS Balancer BalancerConfig Cidr Config Encryption
        EncryptionRule Network PluginNames PortRange SETTINGS WebhookService first_objects keys }
    prova::apiserver::keys { key pairs prefix }
    prova::autoscaler { Autoscaler Cloud Config Group NodeGroup SETTINGS }
    prova::client { Alarm ApiClient BackOff BackOffEntry CallOptions ClientConfig CorrelateConfig
        Delta Deltas EventRecorder EventsConfig EventsInput Feed Incoming IndexFn IndexId IndexKey
        Informer InformerId LeaderConfig LeaderElector LeaderInput Leadership Lister RetryLimit
        Signer Steps StepsConfig TokenBucket Told WorkQueue jitter requeue_delay }
    prova::cluster { Backup BuildError CHANGED CONTAINERD CRI_O Changed ClientPlace Cluster
        ClusterSpec Configs Counts DEFAULT_ZONE Directory Encryption EncryptionRule Group GroupSpec
        HOST_LINK ImageSpec Machine NodeSpec OUTSIDE_LINK OUTSIDE_ZONE PODS_MAX Role SYSTEM_PODS
        SettingError Snapshot TrafficSpec Version WallClock ZONE_LINK ZoneLink build kube_system
        settings }
    prova::controllers { Config ControllerManager Desk SETTINGS SIGNING_DURATION WallClock adoption
        attach_detach caches causes certificates claim claim_users cronjob daemonset deployment
        device_taint_eviction disruption endpoint_slice ephemeral_volume expectations
        garbage_collector gateway hpa ingress job longhorn_manager namespace node_lifecycle
        pod_counts pod_gc prometheus_operator pv_protection pvc_protection reconcile replicaset
        resource_claim resource_quota revisions root_ca_publisher runner service_account service_lb
        statefulset taint_eviction volume_binder volume_provisioner }
    prova::controllers::adoption { Claimed Claiming concerned creations deletions matters owner_of }
    prova::controllers::attach_detach { AttachDetachController MAX_WAIT_FOR_UNMOUNT WORK_TIME
        attachment needs_disks }
    prova::controllers::caches { Cached Caches Change Selects Sides }
    prova::controllers::causes { Causes }
    prova::controllers::certificates { CertificateApprover CertificateSigner }
    prova::controllers::claim { Claims claim owner_reference }
    prova::controllers::claim_users { claims }
    prova::controllers::cronjob { CronJobController Look by_start missed }
    prova::controllers::cronjob::missed { DELTA Missed Starts next starts }
    prova::controllers::daemonset { DaemonSetController Look eligibility plan }
    prova::controllers::daemonset::eligibility { Eligibility Mould Verdict target_node }
    prova::controllers::daemonset::plan { Changes Survey has_failed }
    prova::controllers::deployment { DeploymentController Look history recreate rolling scale status
        template util }
    prova::controllers::deployment::history { ANNOTATION_REVISION_HISTORY max_revision revision
        set_new_annotations superfluous }
    prova::controllers::deployment::recreate { old_pods_running scale_down_old }
    prova::controllers::deployment::rolling { cleanup_unhealthy reconcile_new reconcile_old
        scale_down_old step }
    prova::controllers::deployment::scale { Resize active_or_latest fraction is_saturated
        is_scaling_event proportion scale }
    prova::controllers::deployment::status { calculate condition has_progress_deadline is_complete
        is_progressing is_timed_out reason requeue_after rollout set_condition }
    prova::controllers::deployment::status::reason { FAILED_CREATE FOUND_NEW_REPLICA_SET
        MINIMUM_AVAILABLE MINIMUM_UNAVAILABLE NEW_REPLICA_SET NEW_REPLICA_SET_AVAILABLE PAUSED
        REPLICA_SET_UPDATED RESUMED TIMED_OUT }
    prova::controllers::deployment::template { compute_hash equal_ignore_hash find_new find_old hash
        safe_encode }
    prova::controllers::deployment::util { ANNOTATION_DESIRED_REPLICAS ANNOTATION_MAX_REPLICAS
        active actual_replica_count available_replica_count by_creation by_size_newer by_size_older
        is_rolling_update max_replicas max_surge max_unavailable min_available new_rs_new_replicas
        ready_replica_count replica_count replicas_annotations replicas_annotations_need_update
        resolve_fenceposts set_replicas_annotations }
    prova::controllers::device_taint_eviction { DeviceTaintEvictionController }
    prova::controllers::disruption { DisruptionController count }
    prova::controllers::disruption::count { Expected expected failed status }
    prova::controllers::endpoint_slice { EndpointSliceController Writing endpoints known packing
        topology tracker }
    prova::controllers::endpoint_slice::endpoints { EndpointId Group Selectors Wanted belongs differ
        endpoint id ports selects wanted }
    prova::controllers::endpoint_slice::known { Extent Known Sources }
    prova::controllers::endpoint_slice::packing { Changes MANAGED_BY MANAGED_BY_LABEL changes labels
        same_labels }
    prova::controllers::endpoint_slice::topology { Zones cpu_by_zone exchange share_out }
    prova::controllers::endpoint_slice::tracker { Shown Tracker }
    prova::controllers::ephemeral_volume { EphemeralVolumeController }
    prova::controllers::expectations { EXPECTATIONS_TIMEOUT Expectations }
    prova::controllers::garbage_collector { Doing FINALIZER_FOREGROUND FINALIZER_ORPHAN
        GarbageCollector Identity Work }
    prova::controllers::gateway { Everything GatewayController }
    prova::controllers::hpa { Config Doing HorizontalPodAutoscalerController behavior decide
        replica_calc stabilize }
    prova::controllers::hpa::behavior { Amount Directions Limited Policy Range Rules ScaleEvent
        ScaleEvents Select changed_within limit limit_plainly }
    prova::controllers::hpa::decide { ABLE_TO_SCALE AMBIGUOUS_SELECTOR Draft Memory SCALING_ACTIVE
        SCALING_LIMITED Target by_metrics share_pods without_metrics }
    prova::controllers::hpa::replica_calc { Failure Metrics PodMetric Proposal Scene Tolerances
        average resource utilized whole whole_per_pod }
    prova::controllers::hpa::stabilize { Recommendation SCALE_DOWN_STABILIZED SCALE_UP_STABILIZED
        Windows stabilize stabilize_down }
    prova::controllers::ingress { IngressController }
    prova::controllers::job { JobController Key Look backoff course indexes per_index policy ttl }
    prova::controllers::job::backoff { FIRST Failures LONGEST finished }
    prova::controllers::job::course { Course FINALIZER Known Outcome PODS_PER_LOOK_MAX Word Work
        done is_tracked }
    prova::controllers::job::indexes { COMPLETION_INDEX Indexes duplicates first_pending
        generate_name index_of valid_index }
    prova::controllers::job::per_index { FAILURE_COUNT IGNORED_COUNT remaining }
    prova::controllers::job::policy { Judgement is_failed is_success judge replaces_only_failed }
    prova::controllers::job::ttl { TtlAfterFinishedController }
    prova::controllers::longhorn_manager { LonghornManager own_labels }
    prova::controllers::namespace { Doing NAMESPACE_DELETION_GRACE_PERIOD NamespaceController }
    prova::controllers::node_lifecycle { Config Doing Key NodeLifecycleController health taints
        zone }
    prova::controllers::node_lifecycle::health { Health NODE_STATUS_NEVER_UPDATED
        NODE_STATUS_UNKNOWN not_ready unknown_conditions }
    prova::controllers::node_lifecycle::taints { NoExecute TaintChange cleared has no_execute
        no_schedule turn }
    prova::controllers::node_lifecycle::zone { Count LABEL_EXCLUDE_DISRUPTION TaintQueue Token Turn
        Zone ZoneState Zones }
    prova::controllers::pod_counts { Class PodCounts Selects shared_labels tells_apart }
    prova::controllers::pod_gc { Doing Doomed GC_CHECK_PERIOD PodGarbageCollector QUARANTINE_TIME
        Sweep }
    prova::controllers::prometheus_operator { PrometheusOperator operator_in set_of stateful_set
        unknown_fields }
    prova::controllers::pv_protection { PvProtectionController }
    prova::controllers::pvc_protection { PvcProtectionController }
    prova::controllers::reconcile { Answer CONTROLLERS Controller Next Plan Question Queue Said View
        Voice answered_object is_failure same_object }
    prova::controllers::replicaset { Look ReplicaSetController Replicated is_namespace_terminating
        pod_from_template ranking status }
    prova::controllers::replicaset::ranking { ANNOTATION_DELETION_COST Ranked Ranking deletion_cost
        is_active pods_to_delete }
    prova::controllers::replicaset::status { Counts FAILED_CREATE FAILED_DELETE available_in
        calculate is_available }
    prova::controllers::resource_claim { Key ResourceClaimController }
    prova::controllers::resource_quota { ResourceQuotaController }
    prova::controllers::revisions { Found History LABEL_HASH LABEL_REVISION Search Searched Seeking
        Subject Wanted delete hash_of sort }
    prova::controllers::root_ca_publisher { ROOT_CA RootCaPublisher root_ca }
    prova::controllers::runner { Desk Entry Place Run Runner }
    prova::controllers::service_account { SYSTEM_ACCOUNTS ServiceAccountController }
    prova::controllers::service_lb { Cloud ServiceLbController }
    prova::controllers::statefulset { Look StatefulSetController control identity retention status
        superfluous }
    prova::controllers::statefulset::control { Act BATCH_SIZE_MAX Deed Phases Situation
        max_unavailable next }
    prova::controllers::statefulset::identity { LABEL_POD_INDEX LABEL_POD_NAME Version
        identity_matches is_in_range is_member_of new_pod new_versioned_pod ordinal
        parent_and_ordinal revision_of storage_matches update_identity update_storage }
    prova::controllers::statefulset::retention { is_stale patches }
    prova::controllers::statefulset::status { calculate complete }
    prova::controllers::taint_eviction { Decision Notice Stay Step TaintEvictionController Timer
        no_execute shortest stay }
    prova::controllers::volume_binder { Doing Key SYNC_PERIOD VolumeBinderController }
    prova::controllers::volume_provisioner { Doing Key VolumeProvisioner WORK_TIME }
    prova::etcd { Disk EtcdConfig Member Members SETTINGS check lease route store watch }
    prova::etcd::check { RequestLimits }
    prova::etcd::lease { EXPIRED_LEASE_RETRY_INTERVAL LEASE_CHECK_INTERVAL LEASE_REVOKE_RATE Lease
        Lessor MAX_LEASE_TTL }
    prova::etcd::route { Route }
    prova::etcd::store { Applied FIRST_REVISION NEVER_COMPACTED Store StoreConfig Versions }
    prova::etcd::watch { Outgoing PROGRESS_REPORT_INTERVAL WATCH_BATCH_MAX_REVISIONS WatchHub }
    prova::hosts { ByHand Container Doing Hosts Known Line Script Seat Watch }
    prova::kernel { ActorId ActorState Chance Chunks Core CutId Cx Detail Digest Dist Equivalent
        Event EventId Few FixedMap Iter KernelNote LinkSpec Links LostWhy Members Message Noted
        Observer OrderedMap OrderedSet ParseSpanError Purpose Queue Quiet Shared SharedMap Sim
        SimTime SiteId Slot SortedMap Span Standstill Start Stream Ticket Timer World }
    prova::kubectl { Kubectl merge }
    prova::kubectl::merge { Strategy }
    prova::kubelet { About Config Known Kubelet LastRun NodeFacts Rejection Requests SETTINGS
        Thresholds admit container_name container_status has_started is_sidecar pod_phase pressure
        should_restart }
    prova::kubelet::pressure { Contender Demand Pressure Resource rank }
    prova::metrics { Config MetricsServer SETTINGS }
    prova::proxy { Config Learned NetworkPlugin Proxy SETTINGS }
    prova::raft { Body Bytes Config Data ELECTION_TICK Entries Entry Fact HEARTBEAT_TICK HardState
        Index MAX_INFLIGHT_MSGS MAX_SIZE_PER_MSG MAX_UNCOMMITTED_SIZE Message Node NodeId Payload
        Position Progress ProgressState ProposalDropped Proposed ReadContext ReadState Ready Role
        Snapshot Storage Tally Term VoteKind VoterSet Votes Write WriteNumber }
    prova::runtime { AppModels Config ImageModel ImageSpec Life Lookups Machine Routes Runtime
        SETTINGS Stock is_kube_proxy listens shell }
    prova::runtime::shell { Course End Files HERE Links Load NOT_STARTED Need Sight TERMINATED Term
        answers_health beside course course_among falters is_barred is_local is_namesake is_server
        is_set is_told_file opens_by_options ports refuses serves }
    prova::scheduler { Config SETTINGS Scheduler claims config cycle devices events followed
        framework images node_info node_order nominated plugin_list plugins preemption queue
        resource selectors snapshot spread_index topology verdict }
    prova::scheduler::claims { Choice Claims Obstacle Waiting Wishes claimed }
    prova::scheduler::config { Config CycleCost LEASE NAME SETTINGS USER }
    prova::scheduler::cycle { Algorithm MIN_FEASIBLE_NODES_PERCENTAGE_TO_FIND
        MIN_FEASIBLE_NODES_TO_FIND NO_NODES Outcome Work nodes_to_find }
    prova::scheduler::devices { Devices Wishes }
    prova::scheduler::events { ClusterEvent forbidding labels_of }
    prova::scheduler::followed { Followed }
    prova::scheduler::framework { Column FilterPlugin FilterStates MAX_NODE_SCORE PLUGINS
        PluginEntry PluginId PluginSet Point PreFiltered Profile ScorePlugin ScoreTable Weights
        default_normalize left_out }
    prova::scheduler::images { ImageState Images }
    prova::scheduler::node_info { HostPort NodeId NodeInfo PodInfo }
    prova::scheduler::node_order { NodeOrder }
    prova::scheduler::nominated { Nominated }
    prova::scheduler::plugin_list { PLUGINS PluginEntry PluginId PluginSet Point }
    prova::scheduler::plugins { default_binder dynamic_resources image_locality inter_pod_affinity
        node_affinity node_declared_features node_name node_ports node_resources_balanced_allocation
        node_resources_fit node_unschedulable node_volume_limits pod_topology_spread priority_sort
        resource_score taint_toleration volume_binding volume_restrictions volume_zone }
    prova::scheduler::plugins::default_binder { binding }
    prova::scheduler::plugins::dynamic_resources { DynamicResources }
    prova::scheduler::plugins::image_locality { ImageLocality State }
    prova::scheduler::plugins::inter_pod_affinity { InterPodAffinity Liking Neighbours has_likings
        keeps_others_away }
    prova::scheduler::plugins::node_affinity { CONFLICT NO_MATCH NO_MATCH_ENFORCED NodeAffinity }
    prova::scheduler::plugins::node_declared_features { NodeDeclaredFeatures }
    prova::scheduler::plugins::node_name { NodeName OTHER_NODE }
    prova::scheduler::plugins::node_ports { NO_FREE_PORTS NodePorts }
    prova::scheduler::plugins::node_resources_balanced_allocation {
        NodeResourcesBalancedAllocation }
    prova::scheduler::plugins::node_resources_fit { InsufficientResource NodeResourcesFit Strategy
        broken_linear }
    prova::scheduler::plugins::node_unschedulable { NodeUnschedulable UNSCHEDULABLE }
    prova::scheduler::plugins::node_volume_limits { NodeVolumeLimits }
    prova::scheduler::plugins::pod_topology_spread { Counts FilterState NO_LABEL NO_MATCH
        PodTopologySpread ScoreState }
    prova::scheduler::plugins::priority_sort { SortKey sort_key }
    prova::scheduler::plugins::resource_score { Asked ConfigError WeightedResource asked
        default_resources }
    prova::scheduler::plugins::taint_toleration { TaintToleration }
    prova::scheduler::plugins::volume_binding { VolumeBinding }
    prova::scheduler::plugins::volume_restrictions { VolumeRestrictions }
    prova::scheduler::plugins::volume_zone { VolumeZone }
    prova::scheduler::preemption { Candidate MIN_CANDIDATE_NODES_ABSOLUTE
        MIN_CANDIDATE_NODES_PERCENTAGE Rules best by_importance candidates candidates_to_find }
    prova::scheduler::queue { BACKOFF_FLUSH_PERIOD MAX_IN_UNSCHEDULABLE POD_INITIAL_BACKOFF
        POD_MAX_BACKOFF Queue QueueConfig QueueSizes UNSCHEDULABLE_FLUSH_PERIOD backoff_duration }
    prova::scheduler::resource { DEFAULT_MEMORY_REQUEST DEFAULT_MILLI_CPU_REQUEST PodRequests
        Resources is_extended is_scalar }
    prova::scheduler::selectors { Selectors }
    prova::scheduler::snapshot { Snapshot }
    prova::scheduler::spread_index { ClassId GroupId SpreadIndex }
    prova::scheduler::topology { KeyId Topology ValueId }
    prova::scheduler::verdict { FitError Reason Rejection Shortage }
    prova::traffic { Client Config Origin SETTINGS Stats Traffic }
    prova::wire { Cx FaultEffect Msg Note api apiserver audit authorizer autoscaler balancer cloud
        controllers cri dns etcd etcdctl gateway hop hosts image_facts image_name image_options
        image_user ingress kubectl kubelet login metrics network_policies node_use note pod_calls
        proxy restored routes runtime scheduler setting traffic webhook }
    prova::wire::api { ApiCall ApiOk ApiReply ApiRequest ApiResponse CallId ClientTimer
        DeleteOptions FieldSelector Pace Part Patch Propagation Retry Scope Spelling Status
        StatusReason Tally WatchChange WatchEvent WatchId WatchStart }
    prova::wire::apiserver { ApiServerIn ApiServerTimer Outside }
    prova::wire::audit { AuditEvent AuditLevel AuditStage }
    prova::wire::authorizer { AccessReview AuthorizerIn }
    prova::wire::autoscaler { AutoscalerIn }
    prova::wire::balancer { BalancerIn }
    prova::wire::cloud { CloudIn CloudTimer GroupShown MachineDid MachineNote MachineShown }
    prova::wire::controllers { ControllersIn ControllersTimer }
    prova::wire::cri { ContainerId ContainerIndex ContainerInfo CriCall HookKind ProbeKind
        ProbeOutcome PulledImage RunState RuntimeReply SandboxId SandboxInfo }
    prova::wire::dns { Answer Lookup Query Record name_of records }
    prova::wire::etcd { AlarmAction AlarmMember AlarmRequest AlarmResponse AlarmType Code Command
        CompactRequest Compare CompareOp CompareTarget DeleteRangeRequest DeleteRangeResponse
        EtcdError EtcdIn EtcdReply EtcdRequest EtcdResponse EtcdResult EtcdTimer Event EventType
        HashKvResponse Image Key KeyRange KeyValue LeaseGrantRequest LeaseGrantResponse LeaseId
        LeaseKeepAliveResponse LeaseLeasesResponse LeaseTimeToLiveRequest LeaseTimeToLiveResponse
        MemberChange MemberInfo MembersResponse Mutation NO_LEASE PROGRESS_WATCH_ID PeerMessage
        PutRequest PutResponse RangeEnd RangeFilter RangeRequest RangeResponse RequestOp
        ResponseHeader ResponseOp Revision Sealed SortOrder SortTarget StatusResponse StoreImage
        TxnRequest TxnResponse Value WatchCreate WatchFilters WatchId WatchRequest WatchResponse
        stored_bytes }
    prova::wire::etcdctl { Endpoints Etcdctl EtcdctlRequest }
    prova::wire::gateway { Course GatewayProgram GatewayTable StatusAddress }
    prova::wire::hop { Choice Chooser Hop Nearness }
    prova::wire::hosts { Address Hand HandNote HostsIn HostsTimer Listed SET_UP_AT Table }
    prova::wire::image_facts { Facts OPEN_TELEMETRY Server facts_of heap least_memory
        unbound_memory }
    prova::wire::image_name { EVER LATEST absent is_doubtful is_in repository tag unfetchable
        version }
    prova::wire::image_options { begins is_misnamed refused }
    prova::wire::image_user { ImageUser may_be_private official user_of }
    prova::wire::ingress { IngressTable Led Url controller_of }
    prova::wire::kubectl { Command DrainFlags Flood KubectlIn }
    prova::wire::kubelet { KubeletIn KubeletTimer }
    prova::wire::login { ActsAs CLUSTER_CA Certificate Claims Credential Login TokenRequest }
    prova::wire::metrics { ContainerSample Measured MetricsIn MetricsTimer PodPlace PodSample
        Usage }
    prova::wire::network_policies { Barred Caller Policies }
    prova::wire::node_use { ContainerUse NodeUse PodUse Share }
    prova::wire::note { AppliedRevision CallNote DecisionNote Denial FaultEffect NodeScore Note
        Notice PluginNote RaftNote RaftRole RequestLost RequestNote }
    prova::wire::pod_calls { COREDNS_USER Duty Listing PodCalls }
    prova::wire::proxy { Balancing IpvsScheduler ProxyIn ProxyMode }
    prova::wire::restored { Forgotten Lost Restored }
    prova::wire::routes { Routes }
    prova::wire::runtime { AppModel AppSaid Behaviour Dial Door Rules RuntimeFault RuntimeIn
        RuntimeTimer Serve ServiceRules Target }
    prova::wire::scheduler { SchedulerIn }
    prova::wire::setting { AT_LEAST Setting SettingValue read read_from }
    prova::wire::traffic { RateCurve TrafficIn TrafficTimer }
    prova::wire::webhook { LATENCY Review ReviewState WebhookSaid }
}
