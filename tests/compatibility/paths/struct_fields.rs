//! The public fields of the structs that were public in 0.1.0 and have been hidden since 0.2.0, including the
//! fields that releases up to 0.5.0 added.
//! Never change an entry of these lists: put new data into a new type.

fn any_value<T>() -> T {
    unreachable!("the literals are only compiled")
}

/// Writes a literal of each struct, which fails to compile if the struct has lost or gained a field.
macro_rules! exact_fields {
    ($($($name:ident)::+ $(<$($argument:ty),+>)? { $($field:tt)+ })+) => {
        $(const _: fn() = || {
            let _ = $($name)::+ $(::<$($argument),+>)? { $($field: any_value()),+ };
        };)+
    };
}

/// Fails to compile if a struct no longer has one of the listed public fields.
macro_rules! public_fields {
    ($($($name:ident)::+ { $($field:ident)+ })+) => {
        $(const _: fn(&$($name)::+) = |value| { $(let _ = &value.$field;)+ };)+
    };
}

exact_fields! {
    prova::api::daemon_set::DaemonSetSpec { selector template update_strategy min_ready_seconds
        revision_history_limit }
    prova::api::daemon_set::DaemonSetStatus { current_number_scheduled number_misscheduled
        desired_number_scheduled number_ready observed_generation updated_number_scheduled
        number_available number_unavailable collision_count conditions }
    prova::api::daemon_set::DaemonSetUpdateStrategy { kind rolling_update }
    prova::api::daemon_set::RollingUpdateDaemonSet { max_unavailable max_surge }
    prova::api::replication_controller::ReplicationControllerSpec { replicas min_ready_seconds selector
        template }
    prova::api::stateful_set::ClaimRetentionPolicy { when_deleted when_scaled }
    prova::api::stateful_set::RollingUpdateStatefulSet { partition max_unavailable }
    prova::api::stateful_set::StatefulSetOrdinals { start }
    prova::api::stateful_set::StatefulSetSpec { replicas selector template volume_claim_templates
        service_name pod_management_policy update_strategy revision_history_limit min_ready_seconds
        persistent_volume_claim_retention_policy ordinals }
    prova::api::stateful_set::StatefulSetStatus { observed_generation replicas ready_replicas
        current_replicas updated_replicas current_revision update_revision collision_count
        available_replicas conditions }
    prova::api::stateful_set::StatefulSetUpdateStrategy { kind rolling_update }
    prova::apiserver::BalancerConfig { check_interval fall rise }
    prova::apiserver::Cidr { base bits }
    prova::apiserver::Config { request_timeout min_request_timeout max_requests_inflight
        max_mutating_requests_inflight event_ttl default_not_ready_toleration_seconds
        default_unreachable_toleration_seconds etcd_compaction_interval etcd_healthcheck_timeout
        service_cluster_ip_range service_node_port_range default_storage_class pod_security_version
        in_place_resize pod_resize_validator access gates encryption audit disabled_plugins read_cost
        write_cost registrations object_cost priority_and_fairness flow_control stores_roles was_there
        trusted servers webhooks legacy_templates observed_mutations }
    prova::apiserver::EncryptionRule { resources providers }
    prova::apiserver::Network { routes address authorizer }
    prova::apiserver::PortRange { first last }
    prova::autoscaler::Config { scan_interval max_node_provision_time
        initial_node_group_backoff_duration max_node_group_backoff_duration scale_down_enabled
        scale_down_delay_after_add scale_down_delay_after_failure scale_down_unneeded_time
        scale_down_unready_time scale_down_utilization_threshold unremovable_node_recheck_timeout
        node_delete_delay_after_taint max_pod_eviction_time blocking_system_pod_disruption_timeout }
    prova::autoscaler::Group { name min max template }
    prova::autoscaler::NodeGroup { name boots_in available machines }
    prova::book::Fault { file line what }
    prova::book::directive::Directive { word args body line }
    prova::book::drawing::Drawing { id title run at shows says }
    prova::book::drawing::Machines { named processes }
    prova::book::figure::View { name list columns last }
    prova::book::input::Input { name run of }
    prova::book::input::Two { first second }
    prova::book::playbill::Played { numbers inputs stages dials drawings moments figures distributions
        transcripts lang recorded }
    prova::book::scene::Scene { looks lanes says bookmarks }
    prova::book::scene::Sight { say tone size }
    prova::book::scene::Stretch { from looks sight }
    prova::book::shelf::Appendix { file text }
    prova::book::shelf::Chapter { file front text }
    prova::book::shelf::Disk { 0 }
    prova::book::shelf::Findings { faults proven finished uncovered }
    prova::book::shelf::Shelf { root chapters appendices corrections rows questions stages stage_texts
        played faults lang only runs }
    prova::book::stage::Dial { id title run setting values start seeds shows }
    prova::book::stage::Lane { name shows }
    prova::book::stage::Messages { from to about }
    prova::book::stage::Number { name run set of from since until seeds least members }
    prova::book::stage::Rules { node service }
    prova::book::stage::Say { at when say }
    prova::book::stage::Stage { id title run from until step still lanes says outcome }
    prova::book::stage::Stages { numbers inputs stages dials drawings figures distributions }
    prova::book::stage::State { when say tone }
    prova::book::stage::Whole { of path }
    prova::book::talk::Arrow { from to word about say }
    prova::book::talk::Party { process name }
    prova::book::talk::Talk { from between arrows }
    prova::client::CallOptions { timeout unlimited }
    prova::client::ClientConfig { user login qps burst timeout read_idle ping_timeout dial_timeout
        redial relist }
    prova::client::CorrelateConfig { entries_max similar_within burst refill }
    prova::client::Delta<()> { old new }
    prova::client::EventsConfig { source signer qps burst in_flight_max queue_max tries_max retry_pause
        correlate }
    prova::client::IndexId { 0 }
    prova::client::InformerId { 0 }
    prova::client::LeaderConfig { lease identity lease_duration renew_deadline retry_period }
    prova::client::RetryLimit { base max qps burst }
    prova::client::Signer { user login }
    prova::client::StepsConfig { initial factor cap jitter_permille reset }
    prova::client::Told { kind reason message is_addition }
    prova::cluster::Changed { since setting before source }
    prova::cluster::ClusterSpec { kubernetes control_planes etcd_members external_etcd
        control_plane_zones control_plane_nodes nodes snapshot node_groups links images traffic settings
        by_hand webhooks registrations network_policies ingresses gateways flow_control metrics_server
        default_storage_class catalog }
    prova::cluster::Counts { control_planes etcd_members nodes clients clouds authorizers }
    prova::cluster::GroupSpec { name min max boots_in available machines }
    prova::cluster::ImageSpec { size pull app }
    prova::cluster::Machine { name site zone slots }
    prova::cluster::NodeSpec { name cpu_milli memory pods ephemeral_storage extended devices zone
        tells_zone labels taints known registers joins_later runtime is_spare }
    prova::cluster::Snapshot { objects habits lost_images stuck_pods mutations dumped_kinds
        external_checks }
    prova::cluster::TrafficSpec { name service url port from sources through curve timeout start until }
    prova::cluster::ZoneLink { a b link }
    prova::controllers::Config { kube_api_qps kube_api_burst leader_elect leader_elect_lease_duration
        leader_elect_renew_deadline leader_elect_retry_period concurrent_deployment_syncs
        concurrent_replicaset_syncs concurrent_statefulset_syncs concurrent_daemonset_syncs
        concurrent_job_syncs concurrent_cron_job_syncs concurrent_ttl_after_finished_syncs
        concurrent_rc_syncs wall_clock max_unavailable_stateful_set concurrent_resource_quota_syncs
        resource_quota_sync_period concurrent_gc_syncs concurrent_namespace_syncs
        terminated_pod_gc_threshold concurrent_service_endpoint_syncs max_endpoints_per_slice
        endpointslice_updates_batch_period cluster_signing_duration hpa node_lifecycle cloud
        legacy_templates pvclaimbinder_sync_period }
    prova::controllers::Desk { waiting working delayed last }
    prova::controllers::WallClock { 0 }
    prova::controllers::caches::Change { old new }
    prova::controllers::claim::Claims<()> { owned adopt release finalizer }
    prova::controllers::cronjob::missed::Starts { earliest recent missed }
    prova::controllers::daemonset::eligibility::Verdict { run keep }
    prova::controllers::daemonset::plan::Changes { create delete ended hold }
    prova::controllers::deployment::scale::Resize { uid from to }
    prova::controllers::disruption::count::Expected { pods healthy unmanaged }
    prova::controllers::endpoint_slice::endpoints::Wanted { groups misses_node }
    prova::controllers::endpoint_slice::known::Sources { service nodes }
    prova::controllers::endpoint_slice::packing::Changes { create update delete }
    prova::controllers::hpa::Config { sync_period tolerance downscale_stabilization
        cpu_initialization_period initial_readiness_delay concurrent_syncs }
    prova::controllers::hpa::behavior::Directions { up down }
    prova::controllers::hpa::behavior::Limited { replicas reason message }
    prova::controllers::hpa::behavior::Policy { amount period }
    prova::controllers::hpa::behavior::Range { min max }
    prova::controllers::hpa::behavior::Rules { select policies window }
    prova::controllers::hpa::behavior::ScaleEvent { change at outdated }
    prova::controllers::hpa::behavior::ScaleEvents { up down }
    prova::controllers::hpa::decide::Draft { scaler events current desired rescale }
    prova::controllers::hpa::decide::Memory { recommendations events }
    prova::controllers::hpa::decide::Target { scene existing usage }
    prova::controllers::hpa::replica_calc::PodMetric { at window value }
    prova::controllers::hpa::replica_calc::Proposal { replicas usage raw }
    prova::controllers::hpa::replica_calc::Scene { now config pods current tolerances }
    prova::controllers::hpa::replica_calc::Tolerances { down up }
    prova::controllers::hpa::stabilize::Recommendation { replicas at }
    prova::controllers::hpa::stabilize::Windows { up down }
    prova::controllers::job::backoff::Failures { count last }
    prova::controllers::job::course::Known { job pods handled seen failures now }
    prova::controllers::job::course::Outcome { made deleted deleted_ready }
    prova::controllers::job::policy::Judgement { fails_job counts action }
    prova::controllers::node_lifecycle::Config { monitor_period monitor_grace_period
        startup_grace_period eviction_rate secondary_eviction_rate unhealthy_zone_threshold
        large_cluster_size_threshold }
    prova::controllers::node_lifecycle::taints::TaintChange { add remove }
    prova::controllers::node_lifecycle::zone::Count { ready not_ready }
    prova::controllers::node_lifecycle::zone::Zone { region zone }
    prova::controllers::pod_counts::Class { labels active ready }
    prova::controllers::reconcile::Plan<()> { calls events next reason }
    prova::controllers::reconcile::Question { id pods }
    prova::controllers::reconcile::Said { about kind reason message is_addition }
    prova::controllers::reconcile::View { now event caches config }
    prova::controllers::replicaset::ranking::Ranking { now deletion_cost logarithmic }
    prova::controllers::replicaset::status::Counts { replicas fully_labeled ready available }
    prova::controllers::revisions::History { revisions present collisions }
    prova::controllers::revisions::Subject { kind meta selector template collisions releases }
    prova::controllers::runner::Entry { name account make }
    prova::controllers::runner::Place { worker call }
    prova::controllers::service_lb::Cloud { is_there balancer_takes }
    prova::controllers::statefulset::control::Deed { pod claims act }
    prova::controllers::statefulset::control::Situation { set versions pods claim now max_unavailable }
    prova::controllers::statefulset::identity::Version { revision template }
    prova::controllers::taint_eviction::Timer { since due }
    prova::course::Attempt { work verdict runs }
    prova::course::Chapter { head passages }
    prova::course::Exercise { id chapter title kind minutes hints keep shrink_to cases checks program
        scenario questions misconceptions almost also_right debrief lang other_words english_names start
        files given incident rules waives }
    prova::course::Line { name demand held at seen object cause fact case sides }
    prova::course::Progress { exercises rest }
    prova::course::Record { state attempts hint first prediction seeds solved_by rest }
    prova::course::Stretch { case file plan }
    prova::course::chapter::Head { id title en minutes scenarios needs exercises draft }
    prova::course::chapter::Moment { scenario bookmark }
    prova::course::chapter::Passage { moment blocks kind marks is_answer }
    prova::course::correction::Correction { id source claim verdict truth natural reference scenario }
    prova::course::english::English { title hints names asks checks notes words start }
    prova::course::exercise::Both { tr en }
    prova::course::exercise::Case { name steps edits each checks watch }
    prova::course::exercise::CheckLine { name case that meanwhile }
    prova::course::exercise::Counted { of from until }
    prova::course::exercise::Debrief { why real did }
    prova::course::exercise::First { that from since }
    prova::course::exercise::Misconception { name sample note when }
    prova::course::exercise::Ordered { is proof }
    prova::course::exercise::Question { name ask unit is tolerance }
    prova::course::exercise::When { failed answer setting text from to that }
    prova::course::exercise::Worded { is proof }
    prova::course::judge::Verdict { open lines note did }
    prova::course::program::Coming { at name cpu memory }
    prova::course::program::Controller { pods wanted path pod from }
    prova::course::program::Scorer { pod pods }
    prova::course::quiz::Choice { options }
    prova::course::quiz::Number { is tolerance unit }
    prova::course::quiz::Opt { text right note }
    prova::course::quiz::Quiz { id ask kind why }
    prova::course::row::Row { id name says scenario shows }
    prova::course::salvage::Salvage { progress lost }
    prova::course::shelf::Desk { disk }
    prova::course::variants::Variant { from to name edits start file text of fails }
    prova::dashboard::app::Look { lang ascii still projector theme size }
    prova::dashboard::app::Opened { name text plan lesson }
    prova::dashboard::bindings::Binding { command keys name help bar }
    prova::dashboard::cells::Hit { area what }
    prova::dashboard::diagram::Diagram { target says stations }
    prova::dashboard::diagram::Station { name passing word more }
    prova::dashboard::keymap::Words { lang keys }
    prova::dashboard::keys::Press { key shift ctrl }
    prova::dashboard::lesson::Question { since name }
    prova::dashboard::lesson::Reading { lesson scenario bookmarks marks original now reached secret bets
        words }
    prova::dashboard::model::Arrow { target at from to label took lost lit }
    prova::dashboard::model::Bar { name used of words }
    prova::dashboard::model::Cell { target role name word }
    prova::dashboard::model::Column { head from least share right }
    prova::dashboard::model::Group { title machines }
    prova::dashboard::model::Lanes { lanes arrows }
    prova::dashboard::model::Link { target depth at text }
    prova::dashboard::model::Machine { target title notes bars cells }
    prova::dashboard::model::Map { groups }
    prova::dashboard::model::Page { title blocks }
    prova::dashboard::model::Passage { target at now lines }
    prova::dashboard::model::Piece { text role }
    prova::dashboard::model::Row { target cells now }
    prova::dashboard::model::Series { name role values last about }
    prova::dashboard::model::Table { columns rows empty }
    prova::dashboard::model::Text { 0 }
    prova::dashboard::picture::Ailing { target name word among }
    prova::dashboard::picture::Ballot { head seats majority first events messages columns rows is_recent
        is_takeover lease waiting }
    prova::dashboard::picture::Cluster { head person etcd shut idle strains loss zones waiting queue
        missing short held ailing rollout scaler customers seconds log news client_label routes
        countdowns layer }
    prova::dashboard::picture::Customers { rate late lost }
    prova::dashboard::picture::Entry { target at text }
    prova::dashboard::picture::Futures { head sides gain why marks now end known }
    prova::dashboard::picture::Gain { moments text }
    prova::dashboard::picture::Gap { from until works wanted }
    prova::dashboard::picture::Headline { says more step }
    prova::dashboard::picture::Held { node budget }
    prova::dashboard::picture::Knows { saw is_wrong ago brief stale }
    prova::dashboard::picture::Member { target name standing is_cut is_slow votes is_deposed }
    prova::dashboard::picture::Node { target name place belief beat grace fault was_shut_down cordoned
        pressure pods cpu taken answers is_monitored }
    prova::dashboard::picture::Person { sleeps does sum knows }
    prova::dashboard::picture::Pod { target name version new look word cpu lags replaced }
    prova::dashboard::picture::Rollout { name versions ready coming wanted }
    prova::dashboard::picture::Row { name gaps }
    prova::dashboard::picture::Scaler { name pods next }
    prova::dashboard::picture::Seat { target name standing is_cut led asks_first term patience votes
        voted log commit role timer ballots note column_terms last log_note }
    prova::dashboard::picture::Short { target name have wanted quota }
    prova::dashboard::picture::Side { name note rows seconds lost marks }
    prova::dashboard::picture::Strain { target word said }
    prova::dashboard::picture::Ticket { from to word way lost }
    prova::dashboard::picture::Waiting { target name lack cpu }
    prova::dashboard::picture::Zone { target name nodes room }
    prova::dashboard::scene::Filter { text }
    prova::dashboard::scene::Scene { run seen known lang ascii tier chosen inside raw filter asks
        hides_answers }
    prova::dashboard::screen::Hint { key said word }
    prova::dashboard::screen::Motion { plays fast moves stepped frame beats orders }
    prova::dashboard::screen::Over { title input page chosen low }
    prova::dashboard::screen::Panel { focus title page spare chosen active moved }
    prova::dashboard::screen::Screen { lang ascii projector size top title motion tabs panels strip bar
        more overlay notice headline requests console lesson }
    prova::dashboard::screen::Strip { now known end marks }
    prova::dashboard::screen::StripMark { at kind name }
    prova::dashboard::screen::Tab { key view name here }
    prova::dashboard::speak::Spoken { text stop }
    prova::dashboard::task::Seeds { passed played broken }
    prova::dashboard::task::Task { exercise record standing seeds skipped next words ascii }
    prova::etcd::EtcdConfig { heartbeat_interval election_timeout pre_vote check_quorum
        initial_election_tick_advance wait_cluster_ready_timeout read_index_retry snapshot_count
        snapshot_catch_up_entries apply_gap_max snapshot_timeout fsync store limits raft bug }
    prova::etcd::check::RequestLimits { max_txn_ops max_request_bytes }
    prova::etcd::store::StoreConfig { quota_bytes min_lease_ttl }
    prova::hosts::ByHand { containers doors looks_every task_takes asleep script }
    prova::hosts::Container { name service image machine restarts at }
    prova::hosts::Known { machine looked silent up of }
    prova::hosts::Line { service said is_there }
    prova::hosts::Script { every starts }
    prova::hosts::Watch { asleep_until doing waiting machines }
    prova::kubectl::merge::Strategy { keys sets retained }
    prova::kubelet::About { deleting has_init }
    prova::kubelet::Config { node_status_update_frequency node_status_report_frequency
        node_lease_duration kube_api_qps kube_api_burst event_qps event_burst serialize_image_pulls
        max_pods reserved_cpu_milli reserved_memory eviction_hard_memory eviction_soft_memory
        eviction_soft_memory_grace eviction_max_pod_grace_period eviction_hard_nodefs
        eviction_hard_imagefs eviction_hard_inodes eviction_hard_pids
        eviction_pressure_transition_period shutdown_grace_period shutdown_grace_period_critical_pods
        pleg_relist_period crash_back_off_initial crash_back_off_max image_back_off_initial
        image_back_off_max status_sync_period change_container_status_on_restart node_declared_features
        runtime_grace rotate_certificates certificate_life start_spread catalog }
    prova::kubelet::Known { newest attempt id before held_back last_words }
    prova::kubelet::NodeFacts { name labels taints capacity address pod_cidr runtime runtime_version
        kubelet_version known registers devices stands awaits_agent dump }
    prova::kubelet::Rejection { reason message }
    prova::kubelet::Requests { cpu_milli memory pods }
    prova::kubelet::pressure::Contender { pod priority used requested }
    prova::lab::Aboard { is_off planned down }
    prova::lab::Kept { downtime lost served actions set_up databases most }
    prova::metrics::Config { metric_resolution kubelet_request_timeout }
    prova::observe::Told { what object fields }
    prova::proxy::Config { balancing min_sync_period sync_burst api_qps api_burst restore_base
        restore_per_endpoint network_plugin start_spread }
    prova::runtime::AppModels { server init batch by_image by_owner }
    prova::runtime::Config { call run_sandbox stop_sandbox create_container start_container name_cache
        dns_ttl dns_queries balancing asks_dns images apps catalog }
    prova::runtime::ImageModel { size_min size_max bandwidth registry failure public by_name }
    prova::runtime::ImageSpec { size pull }
    prova::runtime::Machine { node zone kubelet proxy proxy_is_pod address pod_prefix cpu_milli stock
        routes }
    prova::runtime::Stock { memory memory_watched disk disk_watched }
    prova::runtime::shell::Course { starts end is_sure hangs_on term serves ports load in_vain asks
        heard files last_words crash }
    prova::runtime::shell::Load { memory cpu_milli }
    prova::runtime::shell::Need { pod service namespace port answers }
    prova::scheduler::Config { percentage_of_nodes_to_score pod_initial_backoff_seconds
        pod_max_backoff_seconds pod_max_in_unschedulable pop_from_backoff extended_resources_by_class
        node_declared_features kube_api_qps kube_api_burst leader_elect_lease_duration
        leader_elect_renew_deadline leader_elect_retry_period scoring_strategy weights
        hard_pod_affinity_weight profiles cost }
    prova::scheduler::claims::Wishes { bound misses_volume waiting }
    prova::scheduler::config::CycleCost { base filtered scored counted }
    prova::scheduler::cycle::Work { filtered scored counted }
    prova::scheduler::framework::Column { plugin scores }
    prova::scheduler::framework::Profile { node_unschedulable node_name taint_toleration node_affinity
        node_ports node_resources_fit volume_restrictions node_volume_limits volume_binding volume_zone
        pod_topology_spread inter_pod_affinity dynamic_resources node_declared_features
        node_resources_balanced_allocation image_locality weights disabled }
    prova::scheduler::framework::Weights { taint_toleration node_affinity node_resources_fit
        volume_binding dynamic_resources pod_topology_spread inter_pod_affinity
        node_resources_balanced_allocation image_locality }
    prova::scheduler::node_info::HostPort { address protocol port }
    prova::scheduler::node_info::NodeId { 0 }
    prova::scheduler::node_info::PodInfo { pod requests ports }
    prova::scheduler::plugin_list::PluginEntry { id name weight points }
    prova::scheduler::plugins::inter_pod_affinity::InterPodAffinity { hard_pod_affinity_weight }
    prova::scheduler::plugins::node_affinity::NodeAffinity { added }
    prova::scheduler::plugins::node_resources_balanced_allocation::NodeResourcesBalancedAllocation {
        resources }
    prova::scheduler::plugins::node_resources_fit::InsufficientResource { name requested used capacity }
    prova::scheduler::plugins::node_resources_fit::NodeResourcesFit { ignored_resources
        ignored_resource_groups strategy resources }
    prova::scheduler::plugins::pod_topology_spread::PodTopologySpread { default_constraints
        system_defaulted }
    prova::scheduler::plugins::resource_score::ConfigError { field kind }
    prova::scheduler::plugins::resource_score::WeightedResource { name weight }
    prova::scheduler::plugins::taint_toleration::TaintToleration { comparison_operators }
    prova::scheduler::preemption::Candidate { node victims violations }
    prova::scheduler::preemption::Rules<(), ()> { may_go order }
    prova::scheduler::queue::QueueConfig { initial_backoff max_backoff max_in_unschedulable
        pop_from_backoff }
    prova::scheduler::queue::QueueSizes { active backoff unschedulable in_flight }
    prova::scheduler::resource::PodRequests { requested non_zero_milli_cpu non_zero_memory }
    prova::scheduler::resource::Resources { milli_cpu memory ephemeral_storage scalar }
    prova::scheduler::verdict::FitError { nodes pre_filter reasons post_filter pre_filter_cause }
    prova::scheduler::verdict::Rejection { plugin resolvable reason cause }
    prova::scheduler::verdict::Shortage { pods cpu memory ephemeral_storage scalar }
    prova::tell::drain::Drain { node why }
    prova::tell::keys::Line { depth name path what }
    prova::texts::Pair { tr en }
    prova::texts::diagnostics::CodeText { code message help page }
    prova::traffic::Client { name service port url through curve origin door sources }
    prova::traffic::Config { request_timeout health_check_interval health_check_threshold }
    prova::wire::api::ApiRequest { id user login call spelled }
    prova::wire::api::ApiResponse { id result retry }
    prova::wire::api::DeleteOptions { grace_period_seconds uid propagation }
    prova::wire::api::Pace { period burst }
    prova::wire::api::Retry { after request }
    prova::wire::api::Scope { namespace labels field }
    prova::wire::api::Status { reason message cause denial }
    prova::wire::api::Tally { received sent }
    prova::wire::api::WatchEvent { watch place change }
    prova::wire::api::WatchStart { watch user login kind scope from pace }
    prova::wire::audit::AuditEvent { id level stage user groups acts_as verb kind part key received code
        refused allowed_by annotations request response }
    prova::wire::authorizer::AccessReview { user groups verb group resource subresource namespace name }
    prova::wire::cloud::GroupShown { target machines failed }
    prova::wire::cloud::MachineNote { what group machine pod }
    prova::wire::cloud::MachineShown { name since }
    prova::wire::cri::ContainerId { 0 }
    prova::wire::cri::ContainerIndex { 0 }
    prova::wire::cri::ContainerInfo { id index attempt state }
    prova::wire::cri::PulledImage { size took }
    prova::wire::cri::SandboxId { 0 }
    prova::wire::cri::SandboxInfo { id pod ip ready containers spec }
    prova::wire::dns::Lookup { answer ttl is_cached server }
    prova::wire::dns::Query { dial asker server answer has_waited }
    prova::wire::dns::Record { name kind data }
    prova::wire::etcd::AlarmMember { member_id alarm }
    prova::wire::etcd::AlarmRequest { action member_id alarm }
    prova::wire::etcd::AlarmResponse { header alarms }
    prova::wire::etcd::CompactRequest { revision physical }
    prova::wire::etcd::Compare { range op target }
    prova::wire::etcd::DeleteRangeRequest { range prev_kv }
    prova::wire::etcd::DeleteRangeResponse { header deleted prev_kvs }
    prova::wire::etcd::Event { kv prev_kv }
    prova::wire::etcd::HashKvResponse { header hash compact_revision }
    prova::wire::etcd::KeyRange { key end }
    prova::wire::etcd::KeyValue { key value create_revision mod_revision version lease }
    prova::wire::etcd::LeaseGrantRequest { ttl id }
    prova::wire::etcd::LeaseGrantResponse { header id ttl }
    prova::wire::etcd::LeaseKeepAliveResponse { header id ttl }
    prova::wire::etcd::LeaseLeasesResponse { header leases }
    prova::wire::etcd::LeaseTimeToLiveRequest { id keys }
    prova::wire::etcd::LeaseTimeToLiveResponse { header id ttl granted_ttl keys }
    prova::wire::etcd::MemberInfo { id learner started }
    prova::wire::etcd::MembersResponse { header members }
    prova::wire::etcd::PutRequest { key value lease prev_kv ignore_value ignore_lease }
    prova::wire::etcd::PutResponse { header prev_kv }
    prova::wire::etcd::RangeFilter { min_mod_revision max_mod_revision min_create_revision
        max_create_revision }
    prova::wire::etcd::RangeRequest { range revision limit sort_order sort_target serializable keys_only
        count_only filter }
    prova::wire::etcd::RangeResponse { header kvs more count }
    prova::wire::etcd::ResponseHeader { revision member_id raft_term }
    prova::wire::etcd::Sealed { by object }
    prova::wire::etcd::StatusResponse { header db_size db_size_in_use leader raft_index
        raft_applied_index errors }
    prova::wire::etcd::StoreImage { applied revision compacted versions history leases alarms members
        file_bytes }
    prova::wire::etcd::TxnRequest { compare success failure }
    prova::wire::etcd::TxnResponse { header succeeded responses }
    prova::wire::etcd::WatchCreate { watch_id range start_revision prev_kv filters progress_notify
        require_leader }
    prova::wire::etcd::WatchFilters { no_put no_delete }
    prova::wire::etcd::WatchResponse { watch_id place revision created canceled compact_revision
        cancel_reason events }
    prova::wire::etcdctl::Etcdctl { text endpoints request }
    prova::wire::hop::Choice { by among reach target node }
    prova::wire::hop::Hop { request node called port door lookup service choice }
    prova::wire::hosts::Address { container machine address }
    prova::wire::hosts::HandNote { what machine container count }
    prova::wire::hosts::Listed { container address }
    prova::wire::image_facts::Server { variables usual port port_variable unless data ends }
    prova::wire::ingress::Led { kind by rule service }
    prova::wire::ingress::Url { host path headers }
    prova::wire::kubectl::DrainFlags { ignore_daemonsets force delete_emptydir_data disable_eviction
        grace_period_seconds timeout }
    prova::wire::kubectl::Flood { user kind at_once lasting }
    prova::wire::login::ActsAs { user groups }
    prova::wire::login::Certificate { user groups issuer not_after }
    prova::wire::login::Claims { issuer subject audiences expires account pod others }
    prova::wire::login::Login { credential acts_as }
    prova::wire::login::TokenRequest { audiences lifetime pod }
    prova::wire::metrics::ContainerSample { name cpu_milli memory_bytes }
    prova::wire::metrics::Measured { at sample }
    prova::wire::metrics::PodPlace { pod node }
    prova::wire::metrics::PodSample { pod cpu_milli memory_bytes window containers }
    prova::wire::metrics::Usage { id samples served }
    prova::wire::network_policies::Barred { policy direction by_name }
    prova::wire::node_use::ContainerUse { index memory disk inodes processes }
    prova::wire::node_use::NodeUse { memory disk inodes processes pods }
    prova::wire::node_use::PodUse { pod containers volumes }
    prova::wire::node_use::Share { capacity used }
    prova::wire::note::AppliedRevision { member revision changes }
    prova::wire::note::CallNote { user verb kind part key request version took stages admitted change
        refused denial }
    prova::wire::note::DecisionNote { pod node filtered scored message rejections pre_filter victims }
    prova::wire::note::Denial { user reason object log by_password asked rules enough needed }
    prova::wire::note::NodeScore { node plugins total }
    prova::wire::note::PluginNote { plugin did notices refused }
    prova::wire::note::RequestNote { client number service beyond pod asked name_server took lost led
        barred keeps failure }
    prova::wire::pod_calls::PodCalls { container duty user calls }
    prova::wire::proxy::Balancing { mode ipvs_scheduler }
    prova::wire::restored::Forgotten { made deleted changed }
    prova::wire::restored::Lost { kind key is_own }
    prova::wire::restored::Restored { saved revision pairs forgotten }
    prova::wire::runtime::AppModel { listens_after ready_after stops_after stop_code cpu_per_request
        wait_per_request idle_cpu_milli memory ports runs_for exit_code ignores_sigterm }
    prova::wire::runtime::AppSaid { listens_after ready_after stops_after cpu_per_request
        wait_per_request memory ports runs_for exit_code ignores_sigterm idle_cpu_milli }
    prova::wire::runtime::Dial { client request service port door source pod url }
    prova::wire::runtime::Serve { client request target from url }
    prova::wire::runtime::ServiceRules { service slices endpoints ready }
    prova::wire::runtime::Target { address port protocol pod }
    prova::wire::setting::Setting<()> { name source set get }
    prova::wire::traffic::RateCurve { points repeats_every even }
    prova::wire::webhook::Review { server from call since place target latency state }
    prova::wire::webhook::WebhookSaid { latency when deny patch }
}

// These structs have private fields, so no caller can write a literal.
public_fields! {
    prova::dashboard::inks::Inks { frames }
    prova::dashboard::theme::Theme { id name inks promises }
    prova::dashboard::views::View { id name key hint lights_choice list }
    prova::cluster::Backup { at }
    prova::controllers::job::course::Course { job failures after }
    prova::controllers::node_lifecycle::health::Health { probe ready_transition }
    prova::controllers::reconcile::Voice { said }
    prova::kubelet::pressure::Demand { resource }
    prova::scheduler::claims::Waiting { claim }
    prova::scheduler::devices::Devices { objects }
    prova::scheduler::framework::ScoreTable { totals }
    prova::scheduler::images::ImageState { size nodes }
    prova::scheduler::node_info::NodeInfo { id node name unschedulable has_barring_taints
        has_mild_taints allocatable allowed_pods requested non_zero_milli_cpu non_zero_memory pods ports
        claims }
    prova::scheduler::plugins::resource_score::Asked { weight }
    prova::scheduler::snapshot::Snapshot { selectors claims devices }
    prova::traffic::Stats { sent served no_endpoint refused timed_out no_way }
    prova::wire::etcd::Command { id mutation }
    prova::wire::gateway::GatewayProgram { controller address }
    prova::wire::image_facts::Facts { starts memory health needs }
}
