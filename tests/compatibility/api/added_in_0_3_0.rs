//! What rustdoc shows in release 0.3.0 beyond release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::api { CrdSummary KindMetadata KindSupport LabelRequirement RawFields Unstructured WorkloadProgress certificate_signing_request
        pod_env pod_volumes }
    prova::api::cel { AuthorizerCheck AuthorizerDecision FieldTypes InferredType ListSemantics ListValue MapKey OpaqueValue SchemaSizes
        VariableResolver VariableTypes compile_regex is_unsimulated_regex_error parse_formatted_string }
    prova::api::certificate_signing_request { BACKDATE KUBELET_SIGNER NODES certificate_expiry has_condition is_self_node_client_csr
        issue_certificate kubelet_client_csr node_user_name set_requester }
    prova::api::cron_schedule { CronFields wrap_like_go_duration }
    prova::api::custom_resources { has_status_subresource is_defined_by_crd prune_and_default }
    prova::api::declared_features { required_features }
    prova::api::device_taints { collect_device_taints }
    prova::api::gateway { AttachmentError BackendRefError HttpBackendRef HttpRouteMatch HttpRouteRule MatchScore ReferenceGrantSpec
        RouteRequest accepted_hostnames backend_ref_error spec_parse_error }
    prova::api::horizontal_pod_autoscaler { ScalingBehavior }
    prova::api::ingress { IngressBackend PathType find_best_rule }
    prova::api::kind_metadata { KindMetadata KindSupport }
    prova::api::labels { LabelRequirement }
    prova::api::name_syntax { config_key_errors dns1123_label_errors dns1123_subdomain_errors label_key_errors mask_trailing_dash
        port_name_errors }
    prova::api::network_policy { ConnectionEnd DestinationPort PolicyDirection }
    prova::api::node_selector { NodeSelectorError sum_matching_term_weights try_convert_requirement unsupported_operator_error
        validate_preferred_terms }
    prova::api::persistent_volume { find_best_volume match_claims_to_volumes }
    prova::api::persistent_volume_claim { BETA_CLASS_ANNOTATION template_storage_class }
    prova::api::pod_env { EnvFromSource EnvVar EnvVarSource KeySelector ObjectFieldSelector REDACTED_VALUE ResourceFieldSelector SourceRef }
    prova::api::pod_resize { OptionalBox is_resize_condition }
    prova::api::pod_resources { add_resources }
    prova::api::pod_security { NamespacePolicy PodSecurityStandard PodSecurityViolation SecurityLevel apply_volume_source_defaults
        existing_pod_warnings has_image_changes label_errors }
    prova::api::pod_volumes { ConfigMapVolumeSource EmptyDirVolumeSource EphemeralVolumeSource KeyToPath PersistentVolumeClaimVolumeSource
        ProjectedVolumeSource SecretVolumeSource ServiceAccountTokenProjection SourceProjection Volume VolumeMount VolumeProjection }
    prova::api::printer_columns { ColumnHeading human_duration }
    prova::api::quantity { QuantityFormat QuantityParts }
    prova::api::quota_usage { is_resource_consumed_by object_quota_usage }
    prova::api::rbac { RbacPolicy RbacUser RequestTarget RoleBinding bootstrap_objects is_controller_account is_default_object
        kubeadm_objects uncovered_rules }
    prova::api::resource_claims { AllocationResult DriverDevices build_reservation_entry claim_allocation is_generated_for
        referenced_claim_key reserved_pod_uids }
    prova::api::service { dns_service_key }
    prova::api::service_account { pod_user_name }
    prova::api::service_traffic { HintTarget OptionalEndpointHints }
    prova::api::storage_capacity { CsiStorageCapacity is_capacity_tracking_enabled requested_bytes }
    prova::api::time_zone { TimeZone UnixSeconds UtcOffsetPeriod date_from_days days_since_epoch weekday_from_days }
    prova::api::toleration { find_untolerated_taint is_tolerated merge_tolerations }
    prova::api::validation { ValidationGates validate_create validate_create_as validate_for_older_version validate_resize validate_update }
    prova::api::volume_attachment { attachment_name }
    prova::api::volume_source { StorageMedium csi_source is_file_server_driver }
    prova::kernel { ChunkedList DropReason DurationDistribution EngineState LinkFaultId Livelock NoopObserver NoteDetailLevel NoteRecord
        RandomStreams SetIter SharedList StartReason TimerToken }
    prova::lab { CommandFailure ControlPlaneOutage DigestDivergence DigestRecording DistributionSummary ExpectationEvaluator
        ExpectationFailure ExpectationOutcome ForkChange MissingReference MultiSeedEvaluation PredicateSearch RunOptions RunReport
        SearchStatus SeedPredicateIntervals SeekTarget SweepMeasure SweepResult TimeMarker TimelinePosition TimelinePreview UnhealthyReason
        Untested VerdictCause VerdictReason VerdictStatus build_cluster_spec build_rbac_policy check_access control_plane_outage
        event_matches failed_commands failing_clients find_measure_by_name host_containers host_failures parse_rbac_target
        summarize_distribution unhealthy_objects }
    prova::observe { CausalChainEntry ClientRequestPaths CommittedState EtcdctlHistory EtcdctlOperation FactKind FactStore
        InvariantViolation LatencyHistogram LoggedCall ObjectChange OperatingCostTracker PodCountsByNode PodHealth PodStateGroup
        PrefixCounts PrefixStats PropertyViolation RequestPath RequestPaths RequestTotals RequestsPerSecond ResponseCounts
        UnsettledWorkloads WrittenFileStore audit_event_to_json build_causal_chain describe_fact explain_with_blocker format_quota_usage
        format_trace_lines is_system_pod loss_reason_name status_columns }
    prova::raft { ConfChangeTransition ElectionTimerResetPolicy InjectedRaftBug LogCommand MembershipChange MessageBody NodeStateChange
        ProposalOutcome ReadConfirmationMode }
    prova::scenario { LoadOutcome ScenarioExtras check_with_extras default_scenario load_manifests parse_action parse_action_with_objects
        parse_live_action }
    prova::scenario::caveats { CaveatKind }
    prova::scenario::check { DeclaredNames LiveClusterState ScenarioChecker }
    prova::scenario::context { DeferredAction FaultEnding }
    prova::scenario::default_scenario { is_healthy should_have_pods }
    prova::scenario::diagnostic { PlaceholderValue RelatedLocation }
    prova::scenario::did_you_mean { find_similar_words }
    prova::scenario::dump { ClusterDump }
    prova::scenario::expect { ExpectationSpec }
    prova::scenario::expect::field_path { FieldPathSegment }
    prova::scenario::expect::predicate { AccessCheck CommandOutputPredicate EndpointsPredicate FieldPredicate FileContentPredicate ObjectArg
        PodsPredicate }
    prova::scenario::faults { FaultTargets }
    prova::scenario::faults::random_fault_helpers { FaultTargets format_arg format_call format_quoted_arg halve_amount halve_duration
        random_duration }
    prova::scenario::insert_source_entry { append_list_entries append_list_entry is_valid_ron rebase_paths }
    prova::scenario::load { LoadOutcome ScenarioExtras check_with_extras classify_manifest_name load_manifests parse_action
        parse_action_with_objects parse_live_action parse_predicate }
    prova::scenario::manifest { is_selected_by_service parse_and_diagnose_manifest }
    prova::scenario::plan { ExternalEntryPoint }
    prova::scenario::remove_source_entry { without_entries_after_end }
    prova::scenario::render_diagnostics { render_all_with_summary render_diagnostic render_single_line }
    prova::scenario::ron { parse_ron_file }
    prova::scenario::schema { ManifestSource ManualContainers RestartScriptSpec }
    prova::scenario::settings { SettingInfo SettingLookupError describe_expected }
    prova::scenario::source { InMemorySources SourceFiles SourceLocation resolve_relative_path }
    prova::scenario::source_from_arguments { ScenarioSource scenario_source }
    prova::scenario::steps { FaultDescription OfferedAction SelectedTarget StepAction StepEffect action_label fault_description }
    prova::scenario::steps::drain { DrainNode }
    prova::scenario::steps::etcdctl { RunEtcdctl }
    prova::scenario::steps::flood { FloodApiServer }
    prova::scenario::steps::resize { ResizePod }
    prova::scenario::steps::scale { ScaleWorkload }
    prova::scenario::steps::use_context { ClientCertificateSpec CredentialSpec OidcTokenSpec StaticTokenSpec }
    prova::scenario::steps::write { WriteFile }
    prova::scenario::syntax_tree { Identifier MapEntry SyntaxNode }
    prova::scenario::syntax_tree::deserializer { DeserializeContext StructValidator deserialize_node }
    prova::scenario::syntax_tree::value_path { ValuePath }
    prova::scenario::target { FaultTarget }
    prova::scenario::yaml { YamlDocument parse_yaml_documents }
}

variants! {
    [] lab::Assumption { NoSidecarIsInjected { requests: Vec<String> } LegacyTemplates {} }
    [] lab::VerdictCause { Untested { 0: lab::Untested } }
}

public_fields! {
    [] lab::Untested { code: &'static str, expectation: Option<usize>, span: Option<scenario::source::Span>, suggestion: Option<String> }
}

implements! {
    lab::Untested: Clone, Eq, PartialEq, Send, Sync, Debug;
}

items! {
    fn check<R: api::Resource>(a: &api::Object) -> Option<&Arc<R>> { api::Object::as_kind(a) }
    fn check<F: api::cel::FieldTypes>(a: &api::cel::Expression, b: &[(&str, api::cel::CelType<F>)]) -> Result<api::cel::CelType<F>, String>
        { api::cel::Expression::typed(a, b) }
    fn check<S: api::cel::SchemaSizes>(a: &api::cel::Expression, b: S) -> u64 { api::cel::Expression::least_cost(a, b) }
    fn check<M: kernel::Message, N: From<kernel::KernelNote>>(a: &mut kernel::Timer, b: &mut kernel::Cx<'_, M, N>, c: kernel::Span, d: impl
        FnOnce(kernel::TimerToken) -> M) { kernel::Timer::arm(a, b, c, d) }
    fn check(a: &lab::Untested, b: &str) -> Option<usize> { lab::Untested::offset_in(a, b) }
    fn check(a: &lab::Untested, b: texts::Lang) -> String { lab::Untested::text(a, b) }
    fn check(a: &lab::Verdict) -> impl Iterator<Item = &lab::Untested> { lab::Verdict::untested(a) }
    fn check<T: Send, R: Send>(a: Vec<T>, b: impl Fn(T) -> R + Send + Sync) -> Vec<R> { lab::each(a, b) }
    fn check<R: api::Resource>(a: &observe::CommittedState) -> impl Iterator<Item = &R> { observe::CommittedState::of(a) }
    fn check<T: DeserializeOwned>(a: &scenario::syntax_tree::SyntaxNode, b: &str, c: &mut
        scenario::syntax_tree::deserializer::DeserializeContext<'_>) -> Option<T> { scenario::syntax_tree::deserializer::deserialize_node(a,
        b, c) }
}
