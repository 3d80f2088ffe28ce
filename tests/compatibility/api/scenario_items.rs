//! What rustdoc shows under `prova::scenario` in release 0.2.0. Generated once; never edit it.

use super::*;

paths! {
    prova::scenario { Besides Loaded Overrides Plan action action_now action_with_objects caveats check context
        default_scenario_and_overrides diagnostic did_you_mean dump expect faults findings insert_source_entry load manifest manifests plan
        remove_source_entry render_diagnostics ron scalar_types schema settings source source_from_arguments steps syntax_tree target
        template yaml }
    prova::scenario::caveats { Caveat Turn }
    prova::scenario::check { Check Names Now }
    prova::scenario::context { ActiveFaults Ending Later StepContext }
    prova::scenario::default_scenario_and_overrides { is_well wants_pods }
    prova::scenario::diagnostic { Arg Diagnostic Diagnostics Related Severity }
    prova::scenario::did_you_mean { nearest }
    prova::scenario::dump { Standing }
    prova::scenario::expect { Demand EXPECTATIONS Expectation before count event_filter field_path guarantee predicate requests sometime
        throughout upkeep }
    prova::scenario::expect::before { Before }
    prova::scenario::expect::count { Count Events }
    prova::scenario::expect::event_filter { EventFilter }
    prova::scenario::expect::field_path { FieldPath Step }
    prova::scenario::expect::guarantee { Guarantee }
    prova::scenario::expect::predicate { Access Answer Audited Data Endpoints EtcdState Field HasCondition Holds Linearizable Pods Predicate
        Replicas Tainted WhoCan Whose }
    prova::scenario::expect::requests { Requests }
    prova::scenario::expect::sometime { Sometime }
    prova::scenario::expect::throughout { Throughout }
    prova::scenario::expect::upkeep { Upkeep }
    prova::scenario::faults { Fault Targets clock_drift clock_jump container_crash corrupt_disk crash duplicate_messages fill_disk
        fill_inodes full_etcd_disk hang heal image_pull_failure lose_disk memory_leak not_ready old_disk partition pause process_leak
        random_fault_helpers recover reorder_messages resume shut_down slow_app slow_disk slow_link stop_member torn_write }
    prova::scenario::faults::clock_drift { ClockDrift }
    prova::scenario::faults::clock_jump { ClockJump }
    prova::scenario::faults::container_crash { ContainerCrash }
    prova::scenario::faults::corrupt_disk { CorruptDisk }
    prova::scenario::faults::crash { Crash }
    prova::scenario::faults::duplicate_messages { DuplicateMessages }
    prova::scenario::faults::fill_disk { FillDisk }
    prova::scenario::faults::fill_inodes { FillInodes }
    prova::scenario::faults::full_etcd_disk { FullEtcdDisk }
    prova::scenario::faults::hang { Hang }
    prova::scenario::faults::heal { Heal }
    prova::scenario::faults::image_pull_failure { ImagePullFailure }
    prova::scenario::faults::lose_disk { LoseDisk }
    prova::scenario::faults::memory_leak { MemoryLeak }
    prova::scenario::faults::not_ready { NotReady }
    prova::scenario::faults::old_disk { OldDisk }
    prova::scenario::faults::partition { Partition }
    prova::scenario::faults::pause { Pause }
    prova::scenario::faults::process_leak { ProcessLeak }
    prova::scenario::faults::random_fault_helpers { Targets arg call half lasting quoted shorter }
    prova::scenario::faults::recover { Recover }
    prova::scenario::faults::reorder_messages { ReorderMessages }
    prova::scenario::faults::resume { Resume }
    prova::scenario::faults::shut_down { ShutDown }
    prova::scenario::faults::slow_app { SlowApp }
    prova::scenario::faults::slow_disk { SlowDisk }
    prova::scenario::faults::slow_link { SlowLink }
    prova::scenario::faults::stop_member { StopMember }
    prova::scenario::faults::torn_write { TornWrite }
    prova::scenario::insert_source_entry { has_comment moved reads with_entries with_entry with_field with_nodes with_setting }
    prova::scenario::load { Besides KUSTOMIZED Loaded Overrides action action_now action_with_objects findings is_manifest load manifests
        predicate }
    prova::scenario::manifest { Manifest ManifestObject read rules selects }
    prova::scenario::manifest::rules { check is_dns_subdomain is_label_key is_label_value }
    prova::scenario::plan { APPLY_AT ClusterPlan Entry GroupPlan NodePlan Plan PlannedStep }
    prova::scenario::remove_source_entry { without_entry without_step without_the_late }
    prova::scenario::render_diagnostics { all_to_text in_one_line summary to_json to_text }
    prova::scenario::ron { read }
    prova::scenario::scalar_types { Cpu Duration ObjectRef Ratio Rps Size }
    prova::scenario::schema { Addon Apply Autoscale BeforeKubernetes Bookmark Cluster Cycle Devices Dump HandRun HandScript Image
        LANGUAGE_VERSION Link Many Night NodeGroup Ramp Rate RatePoint RuntimeName Scalar Scenario Step Traffic Webhook }
    prova::scenario::settings { Setting SettingError all expected_kind expected_words find }
    prova::scenario::source { FileId Files Place Position ReadError SourceFile Sources Span Texts join }
    prova::scenario::source_from_arguments { Written written }
    prova::scenario::steps { Act Action Chosen Effect Offer Telling apply authorization_webhook cordon create_job create_token delete drain
        election_trial encryption_config etcd_load etcdctl flood kubectl load_change name_of pause_rollout put_manifest remove_manifest
        renew_certificates replace request resize restart resume_rollout rollback scale set_image set_metric snapshot_restore snapshot_save
        taint telling uncordon untaint use_context write }
    prova::scenario::steps::apply { ApplyManifest }
    prova::scenario::steps::authorization_webhook { AuthorizationWebhook }
    prova::scenario::steps::cordon { Cordon }
    prova::scenario::steps::create_job { CreateJob }
    prova::scenario::steps::create_token { CreateToken }
    prova::scenario::steps::delete { Delete }
    prova::scenario::steps::drain { Drain }
    prova::scenario::steps::election_trial { ElectionTrial }
    prova::scenario::steps::encryption_config { EncryptionConfig Provider }
    prova::scenario::steps::etcd_load { EtcdLoad Mix }
    prova::scenario::steps::etcdctl { Etcdctl }
    prova::scenario::steps::flood { Flood }
    prova::scenario::steps::kubectl { RunKubectl }
    prova::scenario::steps::load_change { LoadChange }
    prova::scenario::steps::pause_rollout { PauseRollout }
    prova::scenario::steps::put_manifest { PutManifest }
    prova::scenario::steps::remove_manifest { RemoveManifest }
    prova::scenario::steps::renew_certificates { RenewCertificates }
    prova::scenario::steps::replace { Replace }
    prova::scenario::steps::request { SendRequest }
    prova::scenario::steps::resize { Resize }
    prova::scenario::steps::restart { Restart }
    prova::scenario::steps::resume_rollout { ResumeRollout }
    prova::scenario::steps::rollback { Rollback }
    prova::scenario::steps::scale { Scale }
    prova::scenario::steps::set_image { SetImage }
    prova::scenario::steps::set_metric { SetMetric }
    prova::scenario::steps::snapshot_restore { SnapshotRestore }
    prova::scenario::steps::snapshot_save { SnapshotSave }
    prova::scenario::steps::taint { TaintNode }
    prova::scenario::steps::uncordon { Uncordon }
    prova::scenario::steps::untaint { Untaint }
    prova::scenario::steps::use_context { CertificateProof OidcProof Proof TokenProof UseContext }
    prova::scenario::steps::write { Write }
    prova::scenario::syntax_tree { Entry Name Node Value deserializer spanned value_path }
    prova::scenario::syntax_tree::deserializer { Cx Rules read }
    prova::scenario::syntax_tree::spanned { Spanned }
    prova::scenario::syntax_tree::value_path { Path }
    prova::scenario::target { Election Target }
    prova::scenario::yaml { Document read }
}

exhaustive_enums! {
    [] scenario::caveats::Turn { Waits {} Ends {} Fails {} Forbidden {} Unready {} Closed {} Evicts {} Blocks {} Brings {} Vetoes {} Answers
        {} Opens {} Asks {} }
    [] scenario::context::Ending { Start { 0: Vec<kernel::Slot> } Resume { 0: Vec<kernel::Slot> } Heal { 0: kernel::CutId } Disk { 0: u32,
        1: kernel::Dist } Runtime { 0: kernel::Slot, 1: wire::node_machine_messages::RuntimeFault } More { 0: kernel::EventId, 1:
        kernel::Slot, 2: wire::node_machine_messages::RuntimeFault } PowerOff { 0: _ } Member { 0: scenario::context::MemberEnding } }
    [] scenario::context::Later { End { 0: &'static scenario::steps::Telling, 1: scenario::context::Ending } Act { 0:
        Box<scenario::steps::Action> } }
    [] scenario::diagnostic::Arg { Text { 0: String } Words { 0: texts::Pair } }
    [] scenario::diagnostic::Severity { Error {} Warning {} Note {} }
    [] scenario::expect::Expectation { Always { 0: scenario::expect::throughout::Throughout } Before { 0: scenario::expect::before::Before }
        Count { 0: scenario::expect::count::Count } Eventually { 0: scenario::expect::sometime::Sometime } Guarantee { 0:
        scenario::expect::guarantee::Guarantee } Never { 0: scenario::expect::throughout::Throughout } Requests { 0:
        scenario::expect::requests::Requests } Settles { 0: scenario::expect::sometime::Sometime } Upkeep { 0:
        scenario::expect::upkeep::Upkeep } }
    [] scenario::expect::count::Events { Event { 0: scenario::expect::event_filter::EventFilter } }
    [] scenario::expect::field_path::Step { Key { 0: String } Item { 0: usize } }
    [] scenario::expect::predicate::EtcdState { Converged {} Serving {} }
    [] scenario::expect::predicate::Predicate { Ready { 0: scenario::expect::predicate::Replicas } Available { 0:
        scenario::expect::predicate::Replicas } RolledOut { 0: scenario::expect::predicate::Whose } Pods { 0:
        scenario::expect::predicate::Pods } Condition { 0: scenario::expect::predicate::HasCondition } Exists { 0:
        scenario::expect::predicate::Whose } Encrypted { 0: scenario::expect::predicate::Whose } Endpoints { 0:
        scenario::expect::predicate::Endpoints } Leader { 0: scenario::target::Election } Tainted { 0: scenario::expect::predicate::Tainted
        } Cordoned { 0: scenario::syntax_tree::spanned::Spanned<String> } Event { 0: scenario::expect::event_filter::EventFilter } Field {
        0: scenario::expect::predicate::Field } Can { 0: scenario::expect::predicate::Access } WhoCan { 0:
        scenario::expect::predicate::WhoCan } Data { 0: scenario::expect::predicate::Data } Audited { 0:
        scenario::expect::predicate::Audited } Answer { 0: scenario::expect::predicate::Answer } Linearizable { 0:
        scenario::expect::predicate::Linearizable } Holds { 0: scenario::expect::predicate::Holds } Etcd { 0:
        scenario::expect::predicate::EtcdState } All { 0: Vec<scenario::expect::predicate::Predicate> } Any { 0:
        Vec<scenario::expect::predicate::Predicate> } Not { 0: Box<scenario::expect::predicate::Predicate> } }
    [] scenario::schema::Addon { MetricsServer {} ClusterAutoscaler {} }
    [] scenario::schema::Apply { File { 0: String } Inline { 0: String } Many { 0: scenario::schema::Many } }
    [] scenario::schema::Rate { Constant { 0: scenario::scalar_types::Rps } Ramp { 0: scenario::schema::Ramp } Curve { 0:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::schema::RatePoint>> } Cycle { 0: scenario::schema::Cycle } }
    [] scenario::schema::RuntimeName { Containerd {} CriO {} }
    [] scenario::settings::SettingError { Unknown { 0: Vec<String> } Ambiguous { 0: Vec<String> } }
    [] scenario::source::ReadError { NotFound {} NotUtf8 {} Other { 0: String } }
    [] scenario::steps::Action { Crash { 0: scenario::faults::crash::Crash } Pause { 0: scenario::faults::pause::Pause } Partition { 0:
        scenario::faults::partition::Partition } SlowLink { 0: scenario::faults::slow_link::SlowLink } SlowDisk { 0:
        scenario::faults::slow_disk::SlowDisk } ImagePullFailure { 0: scenario::faults::image_pull_failure::ImagePullFailure }
        ContainerCrash { 0: scenario::faults::container_crash::ContainerCrash } Hang { 0: scenario::faults::hang::Hang } SlowApp { 0:
        scenario::faults::slow_app::SlowApp } NotReady { 0: scenario::faults::not_ready::NotReady } MemoryLeak { 0:
        scenario::faults::memory_leak::MemoryLeak } ProcessLeak { 0: scenario::faults::process_leak::ProcessLeak } FillDisk { 0:
        scenario::faults::fill_disk::FillDisk } FillInodes { 0: scenario::faults::fill_inodes::FillInodes } ShutDown { 0:
        scenario::faults::shut_down::ShutDown } LoseDisk { 0: scenario::faults::lose_disk::LoseDisk } ClockDrift { 0:
        scenario::faults::clock_drift::ClockDrift } ClockJump { 0: scenario::faults::clock_jump::ClockJump } TornWrite { 0:
        scenario::faults::torn_write::TornWrite } CorruptDisk { 0: scenario::faults::corrupt_disk::CorruptDisk } FullEtcdDisk { 0:
        scenario::faults::full_etcd_disk::FullEtcdDisk } OldDisk { 0: scenario::faults::old_disk::OldDisk } DuplicateMessages { 0:
        scenario::faults::duplicate_messages::DuplicateMessages } ReorderMessages { 0: scenario::faults::reorder_messages::ReorderMessages }
        StopMember { 0: scenario::faults::stop_member::StopMember } Recover { 0: scenario::faults::recover::Recover } Resume { 0:
        scenario::faults::resume::Resume } Heal { 0: scenario::faults::heal::Heal } Apply { 0: scenario::steps::apply::ApplyManifest }
        Delete { 0: scenario::steps::delete::Delete } CreateJob { 0: scenario::steps::create_job::CreateJob } Scale { 0:
        scenario::steps::scale::Scale } SetImage { 0: scenario::steps::set_image::SetImage } Resize { 0: scenario::steps::resize::Resize }
        Rollback { 0: scenario::steps::rollback::Rollback } Restart { 0: scenario::steps::restart::Restart } PauseRollout { 0:
        scenario::steps::pause_rollout::PauseRollout } ResumeRollout { 0: scenario::steps::resume_rollout::ResumeRollout } Cordon { 0:
        scenario::steps::cordon::Cordon } Uncordon { 0: scenario::steps::uncordon::Uncordon } Drain { 0: scenario::steps::drain::Drain }
        Taint { 0: scenario::steps::taint::TaintNode } Untaint { 0: scenario::steps::untaint::Untaint } LoadChange { 0:
        scenario::steps::load_change::LoadChange } SetMetric { 0: scenario::steps::set_metric::SetMetric } UseContext { 0:
        scenario::steps::use_context::UseContext } CreateToken { 0: scenario::steps::create_token::CreateToken } RenewCertificates { 0:
        scenario::steps::renew_certificates::RenewCertificates } Flood { 0: scenario::steps::flood::Flood } AuthorizationWebhook { 0:
        scenario::steps::authorization_webhook::AuthorizationWebhook } Write { 0: scenario::steps::write::Write } SnapshotSave { 0:
        scenario::steps::snapshot_save::SnapshotSave } SnapshotRestore { 0: scenario::steps::snapshot_restore::SnapshotRestore }
        EncryptionConfig { 0: scenario::steps::encryption_config::EncryptionConfig } Replace { 0: scenario::steps::replace::Replace }
        Etcdctl { 0: scenario::steps::etcdctl::Etcdctl } EtcdLoad { 0: scenario::steps::etcd_load::EtcdLoad } ElectionTrial { 0:
        scenario::steps::election_trial::ElectionTrial } PutManifest { 0: scenario::steps::put_manifest::PutManifest } RemoveManifest { 0:
        scenario::steps::remove_manifest::RemoveManifest } Kubectl { 0: scenario::steps::kubectl::RunKubectl } Request { 0:
        scenario::steps::request::SendRequest } }
    [] scenario::steps::Chosen { Node { name: String, state: kernel::ActorState, cordoned: bool } Process { target: String, state:
        kernel::ActorState } Member { number: u32, of: u32, state: kernel::ActorState } Pod { object: String, node: Option<String> }
        Deployment { object: String, replicas: i32, image: String } Object { 0: String } }
    [] scenario::steps::Effect { Once {} Begins { what: &'static str, whom: String, lasting: Option<scenario::scalar_types::Duration> } Ends
        { what: &'static str, whom: String } }
    [] scenario::steps::encryption_config::Provider { Identity {} Aescbc { 0: String } Aesgcm { 0: String } Secretbox { 0: String } Kms { 0:
        String } }
    [] scenario::steps::use_context::Proof { Certificate { 0: scenario::steps::use_context::CertificateProof } Token { 0:
        scenario::steps::use_context::TokenProof } Oidc { 0: scenario::steps::use_context::OidcProof } Password {} Nothing {} }
    [] scenario::syntax_tree::Value { Null {} Bool { 0: bool } Int { 0: i128 } Float { 0: f64 } Str { 0: String } Seq { 0:
        Vec<scenario::syntax_tree::Node> } Map { 0: Vec<scenario::syntax_tree::Entry> } Word { 0: String } Tuple { 0:
        Option<scenario::syntax_tree::Name>, 1: Vec<scenario::syntax_tree::Node> } Fields { 0: Option<scenario::syntax_tree::Name>, 1:
        Vec<scenario::syntax_tree::Entry> } }
    ['a] scenario::syntax_tree::value_path::Path<'a> { Root { 0: &'a str } Key { 0: &'a scenario::syntax_tree::value_path::Path<'a>, 1: &'a
        str } Index { 0: &'a scenario::syntax_tree::value_path::Path<'a>, 1: usize } }
    [] scenario::target::Election { Etcd {} Scheduler {} ControllerManager {} }
    [] scenario::target::Target { Node { 0: scenario::syntax_tree::spanned::Spanned<String> } Zone { 0:
        scenario::syntax_tree::spanned::Spanned<String> } Outside {} ControlPlane { 0: scenario::syntax_tree::spanned::Spanned<u32> } Etcd {
        0: scenario::syntax_tree::spanned::Spanned<u32> } Apiserver { 0: scenario::syntax_tree::spanned::Spanned<u32> } Scheduler { 0:
        scenario::syntax_tree::spanned::Spanned<u32> } ControllerManager { 0: scenario::syntax_tree::spanned::Spanned<u32> } Kubelet { 0:
        scenario::syntax_tree::spanned::Spanned<String> } Runtime { 0: scenario::syntax_tree::spanned::Spanned<String> } Proxy { 0:
        scenario::syntax_tree::spanned::Spanned<String> } Leader { 0: scenario::target::Election } HostOf { 0:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> } }
}

exhaustive_structs! {
    ['a] scenario::Besides<'a> { steps: &'a [scenario::schema::Step], expect: &'a [scenario::expect::Expectation] }
    [T] scenario::Loaded<T> { value: Option<T>, files: scenario::source::Files, diagnostics: Vec<scenario::diagnostic::Diagnostic> }
    [] scenario::Overrides { seed: Option<u64>, until: Option<String>, nodes: Option<u32>, settings: Vec<String>, namespaces: bool, folders:
        Vec<String> }
    [] scenario::Plan { title: String, notes: String, seed: u64, until: kernel::SimTime, cluster: scenario::plan::ClusterPlan, by_hand:
        Option<hosts::ByHand>, objects: Vec<api::Object>, further: Vec<usize>, is_bare: bool, doubts: Vec<scenario::caveats::Caveat>,
        traffic: Vec<scenario::schema::Traffic>, steps: Vec<scenario::plan::PlannedStep>, expect:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::expect::Expectation>>, bookmarks: Vec<scenario::schema::Bookmark> }
    [] scenario::check::Names { faults: kernel::OrderedSet<String>, images: kernel::OrderedSet<String>, snapshots:
        kernel::OrderedSet<String>, folders: kernel::OrderedSet<String> }
    ['r] scenario::check::Now<'r> { plan: &'r scenario::Plan, done: Vec<&'r scenario::steps::Action>, cluster: &'r cluster::Cluster }
    [] scenario::diagnostic::Diagnostic { code: &'static texts::diagnostics::CodeText, severity: scenario::diagnostic::Severity, place:
        scenario::source::Place, args: Vec<(&'static str, scenario::diagnostic::Arg)>, suggestions: Vec<String>, related:
        Vec<scenario::diagnostic::Related> }
    [] scenario::diagnostic::Related { place: scenario::source::Place, label: texts::diagnostics::Label }
    [] scenario::dump::Standing { snapshot: Arc<cluster::Snapshot>, control_plane: Vec<cluster::NodeSpec>, etcd: u32, nodes:
        Vec<cluster::NodeSpec>, version: String, settings: kernel::OrderedMap<String, String> }
    [] scenario::expect::before::Before { first: scenario::expect::predicate::Predicate, then: scenario::expect::predicate::Predicate, note:
        String }
    [] scenario::expect::count::Count { of: scenario::expect::count::Events, at_least: Option<u64>, at_most: Option<u64>, exactly:
        Option<u64>, from: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::expect::event_filter::EventFilter { reason: Option<scenario::syntax_tree::spanned::Spanned<String>>, about:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>>, kind: Option<api::EventType>, contains:
        Option<String> }
    [] scenario::expect::predicate::Access { user: String, verb: String, resource: String, namespace: String, groups: Vec<String>, name:
        String }
    [] scenario::expect::predicate::Answer { to: String, says: Option<String>, failed: Option<bool> }
    [] scenario::expect::predicate::Audited { user: Option<String>, verb: Option<String>, of:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>>, code: Option<u16> }
    [] scenario::expect::predicate::Data { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, path: String, is:
        Option<scenario::schema::Scalar>, container: Option<String> }
    [] scenario::expect::predicate::Endpoints { service: scenario::syntax_tree::spanned::Spanned<String>, at_least: Option<u64>, at_most:
        Option<u64>, exactly: Option<u64> }
    [] scenario::expect::predicate::Field { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, path:
        scenario::syntax_tree::spanned::Spanned<scenario::expect::field_path::FieldPath>, is: scenario::schema::Scalar }
    [] scenario::expect::predicate::HasCondition { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, kind:
        String, is: api::ConditionStatus, reason: Option<String> }
    [] scenario::expect::predicate::Linearizable { key: String, without: Option<String> }
    [] scenario::expect::predicate::Pods { of: Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>>, phase:
        Option<api::PodPhase>, ready: Option<bool>, on: Option<scenario::syntax_tree::spanned::Spanned<String>>, at_least: Option<u64>,
        at_most: Option<u64>, exactly: Option<u64> }
    [] scenario::expect::predicate::Replicas { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, replicas:
        Option<u32> }
    [] scenario::expect::predicate::Tainted { node: scenario::syntax_tree::spanned::Spanned<String>, key: String, effect:
        Option<api::TaintEffect> }
    [] scenario::expect::predicate::WhoCan { verb: String, resource: String, namespace: String, are: Vec<String> }
    [] scenario::expect::predicate::Whose { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::expect::requests::Requests { traffic: Option<scenario::syntax_tree::spanned::Spanned<String>>, lost_at_most: Option<u64>,
        lost_at_least: Option<u64>, availability_at_least: Option<scenario::scalar_types::Ratio>, pods_at_most: Option<u64>, pods_at_least:
        Option<u64>, near_at_least: Option<scenario::scalar_types::Ratio>, p99_at_most: Option<scenario::scalar_types::Duration>, from:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::expect::sometime::Sometime { that: scenario::expect::predicate::Predicate, from:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, within:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::expect::throughout::Throughout { that: scenario::expect::predicate::Predicate, from:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::expect::upkeep::Upkeep { actions_at_most: Option<u64>, actions_at_least: Option<u64>, downtime_at_most:
        Option<scenario::scalar_types::Duration>, downtime_at_least: Option<scenario::scalar_types::Duration>, databases: Option<u64>,
        until: Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::faults::container_crash::ContainerCrash { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>,
        container: Option<String>, times: u32, oom: bool, exit_code: Option<i32>, pods: Option<u32> }
    [] scenario::faults::crash::Crash { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::faults::fill_disk::FillDisk { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, by:
        scenario::scalar_types::Size, volume: Option<String>, over: Option<scenario::scalar_types::Duration>, pods: Option<u32> }
    [] scenario::faults::fill_inodes::FillInodes { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, by: u32,
        over: Option<scenario::scalar_types::Duration>, pods: Option<u32> }
    [] scenario::faults::hang::Hang { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, pods: Option<u32>,
        lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::heal::Heal { name: Option<scenario::syntax_tree::spanned::Spanned<String>> }
    [] scenario::faults::image_pull_failure::ImagePullFailure { image: scenario::syntax_tree::spanned::Spanned<String>, node:
        Option<scenario::syntax_tree::spanned::Spanned<String>>, lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::lose_disk::LoseDisk { target: Option<scenario::syntax_tree::spanned::Spanned<scenario::target::Target>> }
    [] scenario::faults::memory_leak::MemoryLeak { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, by:
        scenario::scalar_types::Size, over: Option<scenario::scalar_types::Duration>, pods: Option<u32> }
    [] scenario::faults::not_ready::NotReady { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, pods:
        Option<u32>, lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::partition::Partition { a: Vec<scenario::syntax_tree::spanned::Spanned<scenario::target::Target>>, b:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::target::Target>>, one_way: bool, name:
        Option<scenario::syntax_tree::spanned::Spanned<String>>, lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::pause::Pause { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::faults::process_leak::ProcessLeak { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, by:
        u32, over: Option<scenario::scalar_types::Duration>, pods: Option<u32> }
    [] scenario::faults::recover::Recover { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target> }
    [] scenario::faults::resume::Resume { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target> }
    [] scenario::faults::shut_down::ShutDown { node: scenario::syntax_tree::spanned::Spanned<String>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::faults::slow_app::SlowApp { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, by:
        scenario::scalar_types::Duration, pods: Option<u32>, lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::slow_disk::SlowDisk { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, fsync:
        scenario::scalar_types::Duration, lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::slow_link::SlowLink { a: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, b:
        scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, latency: scenario::scalar_types::Duration, jitter:
        scenario::scalar_types::Duration, loss: scenario::scalar_types::Ratio, duplicate: scenario::scalar_types::Ratio, reorder:
        scenario::scalar_types::Ratio, name: Option<scenario::syntax_tree::spanned::Spanned<String>>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::manifest::ManifestObject { object: api::Object, place: scenario::source::Place, node: scenario::syntax_tree::Node }
    [] scenario::plan::ClusterPlan { kubernetes: cluster::Version, control_planes: u32, etcd: u32, external_etcd: bool, control_plane:
        Vec<cluster::NodeSpec>, snapshot: Option<Arc<cluster::Snapshot>>, dumps: Vec<String>, control_plane_zones: Vec<String>, nodes:
        Vec<scenario::plan::NodePlan>, groups: Vec<scenario::plan::GroupPlan>, links: Vec<scenario::schema::Link>, addons:
        Vec<scenario::schema::Addon>, images: kernel::OrderedMap<String, scenario::schema::Image>, catalog: programs::Catalog, webhooks:
        kernel::OrderedMap<String, scenario::schema::Webhook>, settings: kernel::OrderedMap<String, String> }
    [] scenario::plan::Entry { service: api::ObjectKey, url: wire::ingress_routing_table::Url }
    [] scenario::plan::GroupPlan { name: String, sizes: scenario::schema::Autoscale, there: Vec<String>, spares:
        Vec<scenario::plan::NodePlan> }
    [] scenario::plan::NodePlan { name: String, cpu_milli: u64, memory: u64, storage: u64, pods: u32, zone: Option<String>, labels:
        Arc<kernel::OrderedMap<String, String>>, taints: Arc<[api::Taint]>, devices: Arc<[api::resource_claims::Offer]>, runtime:
        scenario::schema::RuntimeName, known: Option<Arc<cluster::NodeSpec>> }
    [] scenario::plan::PlannedStep { at: kernel::SimTime, action: scenario::syntax_tree::spanned::Spanned<scenario::steps::Action>, objects:
        Vec<api::Object>, note: String }
    [] scenario::scalar_types::Cpu { 0: u64 }
    [] scenario::scalar_types::Duration { 0: kernel::Span }
    [] scenario::scalar_types::ObjectRef { kind: api::Kind, namespace: String, name: String }
    [] scenario::scalar_types::Ratio { 0: u32 }
    [] scenario::scalar_types::Rps { 0: u64 }
    [] scenario::scalar_types::Size { 0: u64 }
    [] scenario::schema::Autoscale { min: u32, max: scenario::syntax_tree::spanned::Spanned<u32>, boot: scenario::scalar_types::Duration,
        available: Option<u32> }
    [] scenario::schema::BeforeKubernetes { containers: Vec<scenario::schema::HandRun>, looks_every: scenario::scalar_types::Duration,
        task_takes: scenario::scalar_types::Duration, asleep: Vec<scenario::schema::Night>, script: Option<scenario::schema::HandScript> }
    [] scenario::schema::Bookmark { name: scenario::syntax_tree::spanned::Spanned<String>, at:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, first:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::expect::predicate::Predicate>>, note: String, alias: String }
    [] scenario::schema::Cluster { from: Option<scenario::syntax_tree::spanned::Spanned<scenario::schema::Dump>>, kubernetes:
        scenario::syntax_tree::spanned::Spanned<String>, control_planes: scenario::syntax_tree::spanned::Spanned<u32>, etcd:
        scenario::syntax_tree::spanned::Spanned<u32>, external_etcd: bool, control_plane_zones:
        Vec<scenario::syntax_tree::spanned::Spanned<String>>, nodes: Vec<scenario::schema::NodeGroup>, links: Vec<scenario::schema::Link>,
        addons: Vec<scenario::syntax_tree::spanned::Spanned<scenario::schema::Addon>>, images:
        kernel::OrderedMap<scenario::syntax_tree::spanned::Spanned<String>, scenario::schema::Image>, webhooks:
        kernel::OrderedMap<scenario::syntax_tree::spanned::Spanned<String>, scenario::schema::Webhook>, settings:
        kernel::OrderedMap<scenario::syntax_tree::spanned::Spanned<String>,
        scenario::syntax_tree::spanned::Spanned<scenario::schema::Scalar>> }
    [] scenario::schema::Cycle { every: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, points:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::schema::RatePoint>> }
    [] scenario::schema::Devices { driver: String, count: u8, attributes: kernel::OrderedMap<String, scenario::schema::Scalar>, capacity:
        kernel::OrderedMap<String, scenario::schema::Scalar> }
    [] scenario::schema::Dump { 0: Vec<scenario::schema::Apply> }
    [] scenario::schema::HandRun { name: scenario::syntax_tree::spanned::Spanned<String>, image: String, on:
        Vec<scenario::syntax_tree::spanned::Spanned<String>>, copies: u32, restart: bool, at:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>> }
    [] scenario::schema::HandScript { every: scenario::scalar_types::Duration, starts: Vec<scenario::syntax_tree::spanned::Spanned<String>>
        }
    [] scenario::schema::Image { size: Option<scenario::scalar_types::Size>, pull: Option<scenario::scalar_types::Duration>, start:
        Option<scenario::scalar_types::Duration>, ready: Option<scenario::scalar_types::Duration>, stop:
        Option<scenario::scalar_types::Duration>, request_cpu: Option<scenario::scalar_types::Duration>, request_wait:
        Option<scenario::scalar_types::Duration>, memory: Option<scenario::scalar_types::Size>, ports: Option<Vec<u16>>, runs_for:
        Option<scenario::scalar_types::Duration>, exit_code: Option<u8>, ignores_sigterm: Option<bool> }
    [] scenario::schema::Link { between: (scenario::syntax_tree::spanned::Spanned<String>, scenario::syntax_tree::spanned::Spanned<String>),
        latency: Option<scenario::scalar_types::Duration>, jitter: Option<scenario::scalar_types::Duration>, loss:
        Option<scenario::scalar_types::Ratio>, duplicate: Option<scenario::scalar_types::Ratio>, reorder:
        Option<scenario::scalar_types::Ratio> }
    [] scenario::schema::Many { manifest: Box<scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply>>, numbers:
        kernel::OrderedMap<scenario::syntax_tree::spanned::Spanned<String>, scenario::syntax_tree::spanned::Spanned<u32>> }
    [] scenario::schema::Night { from: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration> }
    [] scenario::schema::NodeGroup { name: scenario::syntax_tree::spanned::Spanned<String>, count:
        Option<scenario::syntax_tree::spanned::Spanned<u32>>, cpu: scenario::scalar_types::Cpu, memory: scenario::scalar_types::Size,
        storage: scenario::scalar_types::Size, pods: u32, zone: Option<scenario::syntax_tree::spanned::Spanned<String>>, labels:
        kernel::OrderedMap<scenario::syntax_tree::spanned::Spanned<String>, scenario::syntax_tree::spanned::Spanned<String>>, taints:
        Vec<scenario::syntax_tree::spanned::Spanned<api::Taint>>, devices: Vec<scenario::schema::Devices>, runtime:
        scenario::schema::RuntimeName, autoscale: Option<scenario::schema::Autoscale> }
    [] scenario::schema::Ramp { from: scenario::scalar_types::Rps, to: scenario::scalar_types::Rps, over: scenario::scalar_types::Duration }
    [] scenario::schema::RatePoint { at: scenario::scalar_types::Duration, rps: scenario::scalar_types::Rps }
    [] scenario::schema::Scalar { 0: String }
    [] scenario::schema::Scenario { title: String, notes: String, version: scenario::syntax_tree::spanned::Spanned<u32>, seed: u64, until:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, cluster: scenario::schema::Cluster, programs:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply>>, before_kubernetes:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::schema::BeforeKubernetes>>, apply:
        Vec<scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply>>, traffic: Vec<scenario::schema::Traffic>, steps:
        Vec<scenario::schema::Step>, expect: Vec<scenario::syntax_tree::spanned::Spanned<scenario::expect::Expectation>>, bookmarks:
        Vec<scenario::schema::Bookmark> }
    [] scenario::schema::Step { at: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, action:
        scenario::syntax_tree::spanned::Spanned<scenario::steps::Action>, note: String }
    [] scenario::schema::Traffic { name: scenario::syntax_tree::spanned::Spanned<String>, service:
        scenario::syntax_tree::spanned::Spanned<String>, url: Option<scenario::syntax_tree::spanned::Spanned<String>>, headers:
        kernel::OrderedMap<String, String>, port: Option<scenario::syntax_tree::spanned::Spanned<u16>>, from:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::target::Target>>, via:
        Option<scenario::syntax_tree::spanned::Spanned<String>>, sources: Option<scenario::syntax_tree::spanned::Spanned<u32>>, through:
        Vec<scenario::syntax_tree::spanned::Spanned<String>>, rate: scenario::syntax_tree::spanned::Spanned<scenario::schema::Rate>,
        timeout: scenario::scalar_types::Duration, start: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, even: bool }
    [] scenario::schema::Webhook { latency: Option<scenario::scalar_types::Duration>, when:
        Option<scenario::syntax_tree::spanned::Spanned<String>>, deny: Option<String>, patch:
        Option<scenario::syntax_tree::spanned::Spanned<String>> }
    [] scenario::settings::Setting { component: &'static str, flag: &'static str, source: &'static str, default: String }
    [] scenario::source::FileId { 0: usize }
    [] scenario::source::Place { file: scenario::source::FileId, span: scenario::source::Span }
    [] scenario::source::Position { line: usize, column: usize }
    [] scenario::source::Span { start: usize, end: usize }
    [] scenario::source_from_arguments::Written { name: String, text: String }
    [] scenario::steps::Offer { text: texts::Pair, words: String, open: bool }
    [] scenario::steps::Telling { name: &'static str, effect: wire::FaultEffect, text: texts::Pair }
    [] scenario::steps::apply::ApplyManifest { manifest: scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply> }
    [] scenario::steps::authorization_webhook::AuthorizationWebhook { latency: Option<scenario::scalar_types::Duration> }
    [] scenario::steps::cordon::Cordon { node: scenario::syntax_tree::spanned::Spanned<String> }
    [] scenario::steps::create_job::CreateJob { from: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::create_token::CreateToken { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>,
        duration: Option<scenario::scalar_types::Duration>, audience: Vec<String>, pod: Option<String> }
    [] scenario::steps::delete::Delete { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, grace:
        Option<scenario::scalar_types::Duration> }
    [] scenario::steps::drain::Drain { node: scenario::syntax_tree::spanned::Spanned<String>, ignore_daemonsets: bool, force: bool,
        delete_emptydir_data: bool, disable_eviction: bool, grace: Option<scenario::scalar_types::Duration>, timeout:
        Option<scenario::scalar_types::Duration> }
    [] scenario::steps::encryption_config::EncryptionConfig { resources: Vec<scenario::syntax_tree::spanned::Spanned<String>>, providers:
        Vec<scenario::steps::encryption_config::Provider> }
    [] scenario::steps::etcdctl::Etcdctl { command: scenario::syntax_tree::spanned::Spanned<String> }
    [] scenario::steps::flood::Flood { by: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, list:
        scenario::syntax_tree::spanned::Spanned<String>, at_once: u16, duration: scenario::scalar_types::Duration }
    [] scenario::steps::load_change::LoadChange { traffic: scenario::syntax_tree::spanned::Spanned<String>, rate:
        scenario::syntax_tree::spanned::Spanned<scenario::schema::Rate> }
    [] scenario::steps::pause_rollout::PauseRollout { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::put_manifest::PutManifest { node: scenario::syntax_tree::spanned::Spanned<String>, manifest:
        scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply> }
    [] scenario::steps::remove_manifest::RemoveManifest { node: scenario::syntax_tree::spanned::Spanned<String>, pod:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::renew_certificates::RenewCertificates {}
    [] scenario::steps::replace::Replace { object: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::resize::Resize { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, requests:
        kernel::OrderedMap<String, api::Quantity>, limits: kernel::OrderedMap<String, api::Quantity>, container:
        Option<scenario::syntax_tree::spanned::Spanned<String>>, whole_pod: bool }
    [] scenario::steps::restart::Restart { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::resume_rollout::ResumeRollout { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef> }
    [] scenario::steps::rollback::Rollback { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, revision:
        Option<u32> }
    [] scenario::steps::scale::Scale { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, replicas: u32 }
    [] scenario::steps::set_image::SetImage { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, image: String,
        container: Option<scenario::syntax_tree::spanned::Spanned<String>> }
    [] scenario::steps::set_metric::SetMetric { name: scenario::syntax_tree::spanned::Spanned<String>, value: u32 }
    [] scenario::steps::snapshot_restore::SnapshotRestore { name: scenario::syntax_tree::spanned::Spanned<String>, bump_revision: u32 }
    [] scenario::steps::snapshot_save::SnapshotSave { name: scenario::syntax_tree::spanned::Spanned<String> }
    [] scenario::steps::taint::TaintNode { node: scenario::syntax_tree::spanned::Spanned<String>, key:
        scenario::syntax_tree::spanned::Spanned<String>, value: String, effect: api::TaintEffect }
    [] scenario::steps::uncordon::Uncordon { node: scenario::syntax_tree::spanned::Spanned<String> }
    [] scenario::steps::untaint::Untaint { node: scenario::syntax_tree::spanned::Spanned<String>, key:
        scenario::syntax_tree::spanned::Spanned<String> }
    [] scenario::steps::use_context::CertificateProof { expires: Option<scenario::scalar_types::Duration>, ca: Option<String> }
    [] scenario::steps::use_context::OidcProof { issuer: String, audience: String, expires: Option<scenario::scalar_types::Duration>,
        claims: kernel::OrderedMap<String, String> }
    [] scenario::steps::use_context::TokenProof { text: String }
    [] scenario::steps::use_context::UseContext { user: String, groups: Vec<String>, with: Option<scenario::steps::use_context::Proof>,
        acts_as: Option<String>, as_group: Vec<String> }
    [] scenario::steps::write::Write { of: scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, path: String, text:
        scenario::schema::Scalar, container: Option<String> }
    [] scenario::syntax_tree::Entry { key: String, key_span: scenario::source::Span, value: scenario::syntax_tree::Node }
    [] scenario::syntax_tree::Name { text: String, span: scenario::source::Span }
    [] scenario::syntax_tree::Node { id: u32, span: scenario::source::Span, value: scenario::syntax_tree::Value }
    [T] scenario::syntax_tree::spanned::Spanned<T> { value: T, span: scenario::source::Span }
    [] scenario::yaml::Document { root: scenario::syntax_tree::Node }
}

public_fields! {
    [] scenario::caveats::Caveat { object: String, field: String, turn: scenario::caveats::Turn }
    [] scenario::expect::guarantee::Guarantee { name: scenario::syntax_tree::spanned::Spanned<String>, from:
        scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, until:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>>, note: String }
    [] scenario::expect::predicate::Holds { property: Option<scenario::syntax_tree::spanned::Spanned<String>> }
    [] scenario::faults::clock_drift::ClockDrift { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, faster:
        scenario::scalar_types::Ratio, slower: scenario::scalar_types::Ratio, name: Option<scenario::syntax_tree::spanned::Spanned<String>>,
        lasting: Option<scenario::scalar_types::Duration> }
    [] scenario::faults::clock_jump::ClockJump { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, by:
        scenario::scalar_types::Duration, back: bool, monotonic: bool }
    [] scenario::faults::corrupt_disk::CorruptDisk { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target> }
    [] scenario::faults::full_etcd_disk::FullEtcdDisk { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::faults::old_disk::OldDisk { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, after:
        scenario::scalar_types::Duration }
    [] scenario::faults::stop_member::StopMember { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::faults::torn_write::TornWrite { target: scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, lasting:
        Option<scenario::scalar_types::Duration> }
    [] scenario::manifest::Manifest { objects: Vec<scenario::manifest::ManifestObject> }
    [] scenario::source::SourceFile { name: String, text: String }
    [] scenario::steps::election_trial::ElectionTrial { uneven_logs: bool, crash_after: Option<scenario::scalar_types::Duration>, freeze:
        bool }
    [] scenario::steps::etcd_load::EtcdLoad { duration: scenario::scalar_types::Duration, clients:
        Option<scenario::syntax_tree::spanned::Spanned<u32>>, rate:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Rps>>, keys:
        Option<scenario::syntax_tree::spanned::Spanned<u32>>, watchers: Option<scenario::syntax_tree::spanned::Spanned<u32>>, timeout:
        Option<scenario::scalar_types::Duration>, mix: Option<scenario::syntax_tree::spanned::Spanned<scenario::steps::etcd_load::Mix>> }
    [] scenario::steps::etcd_load::Mix { put: u32, get: u32, serializable_get: u32, delete: u32, txn: u32, lock: u32, compact: u32 }
    [] scenario::steps::kubectl::RunKubectl { command: scenario::syntax_tree::spanned::Spanned<String>, manifest:
        Option<scenario::syntax_tree::spanned::Spanned<scenario::schema::Apply>> }
    [] scenario::steps::request::SendRequest { method: scenario::syntax_tree::spanned::Spanned<String>, path:
        scenario::syntax_tree::spanned::Spanned<String>, body: Option<scenario::syntax_tree::spanned::Spanned<String>>, content_type:
        Option<String>, user: Option<String>, token: Option<String>, acts_as: Option<String>, as_group: Vec<String> }
    ['t] scenario::syntax_tree::deserializer::Cx<'t> { file: &'t scenario::source::SourceFile, id: scenario::source::FileId, found:
        scenario::diagnostic::Diagnostics, yaml: bool, rules: Option<scenario::syntax_tree::deserializer::Rules> }
}

implements! {
    scenario::Overrides: Clone, Default, Eq, PartialEq, Send, Sync, Debug;
    scenario::Plan: Clone, Send, Sync, Debug;
    scenario::caveats::Caveat: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::caveats::Turn: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::check::Names: Clone, Default, Send, Sync, Debug;
    scenario::context::ActiveFaults: Clone, Default, Send, Sync, Debug;
    scenario::context::Ending: Clone, Send, Sync, Debug;
    scenario::context::Later: Clone, Send, Sync, Debug;
    scenario::diagnostic::Arg: Clone, Eq, From<String>, PartialEq, Send, Sync, Debug;
    scenario::diagnostic::Diagnostic: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::diagnostic::Diagnostics: Clone, Default, Eq, IntoIterator, PartialEq, Send, Sync, Debug;
    scenario::diagnostic::Related: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::diagnostic::Severity: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::dump::Standing: Clone, Default, Send, Sync, Debug;
    scenario::expect::Expectation: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::before::Before: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::count::Count: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::count::Events: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::event_filter::EventFilter: Clone, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::field_path::FieldPath: Clone, Eq, From<String>, PartialEq, Send, Sync, DeserializeOwned, Debug, Display;
    scenario::expect::field_path::Step: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::expect::guarantee::Guarantee: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::predicate::Access: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Answer: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Audited: Clone, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Data: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Endpoints: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::EtcdState: Clone, Copy, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Field: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::HasCondition: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Holds: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Linearizable: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Pods: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Predicate: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Replicas: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Tainted: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::WhoCan: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::predicate::Whose: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::expect::requests::Requests: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::sometime::Sometime: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::throughout::Throughout: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::expect::upkeep::Upkeep: Clone, PartialEq, Send, Sync, scenario::expect::Demand, DeserializeOwned, Debug;
    scenario::faults::Targets: Clone, Default, Send, Sync, Debug;
    scenario::faults::clock_drift::ClockDrift: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::clock_jump::ClockJump: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::container_crash::ContainerCrash: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::corrupt_disk::CorruptDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::crash::Crash: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::fill_disk::FillDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::fill_inodes::FillInodes: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::full_etcd_disk::FullEtcdDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::hang::Hang: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::heal::Heal: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::image_pull_failure::ImagePullFailure: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::lose_disk::LoseDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::memory_leak::MemoryLeak: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::not_ready::NotReady: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::old_disk::OldDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::partition::Partition: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::pause::Pause: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::process_leak::ProcessLeak: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::recover::Recover: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::resume::Resume: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::faults::shut_down::ShutDown: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::slow_app::SlowApp: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::slow_disk::SlowDisk: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::slow_link::SlowLink: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::faults::stop_member::StopMember: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act,
        DeserializeOwned, Debug;
    scenario::faults::torn_write::TornWrite: Clone, PartialEq, Send, Sync, scenario::faults::Fault, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::manifest::Manifest: Clone, Default, Send, Sync, Debug;
    scenario::manifest::ManifestObject: Clone, Send, Sync, Debug;
    scenario::plan::ClusterPlan: Clone, Send, Sync, Debug;
    scenario::plan::Entry: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::plan::GroupPlan: Clone, PartialEq, Send, Sync, Debug;
    scenario::plan::NodePlan: Clone, PartialEq, Send, Sync, Debug;
    scenario::plan::PlannedStep: Clone, Send, Sync, Debug;
    scenario::scalar_types::Cpu: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug,
        std::str::FromStr;
    scenario::scalar_types::Duration: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Display,
        std::str::FromStr;
    scenario::scalar_types::ObjectRef: Clone, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Display,
        std::str::FromStr;
    scenario::scalar_types::Ratio: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Display,
        std::str::FromStr;
    scenario::scalar_types::Rps: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug,
        std::str::FromStr;
    scenario::scalar_types::Size: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Display,
        std::str::FromStr;
    scenario::schema::Addon: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Apply: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Autoscale: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::BeforeKubernetes: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Bookmark: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Cluster: Clone, Default, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Cycle: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Devices: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Dump: Clone, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::HandRun: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::HandScript: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Image: Clone, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Link: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Many: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Night: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::NodeGroup: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Ramp: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Rate: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::RatePoint: Clone, Copy, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::RuntimeName: Clone, Copy, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Scalar: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Scenario: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Step: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Traffic: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::schema::Webhook: Clone, Default, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::settings::Setting: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::settings::SettingError: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::source::FileId: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::source::Files: Clone, Default, Send, Sync, Debug;
    scenario::source::Place: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::source::Position: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::source::ReadError: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::source::SourceFile: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::source::Span: Clone, Copy, Default, Eq, Ord, PartialEq, PartialOrd, Send, Sync, Debug;
    scenario::source::Texts: Clone, Default, Send, Sync, scenario::source::Sources, Debug;
    scenario::source_from_arguments::Written: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::steps::Action: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::Chosen: Clone, Send, Sync, Debug;
    scenario::steps::Effect: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::steps::Offer: Clone, Eq, PartialEq, Send, Sync, Debug;
    scenario::steps::Telling: Send, Sync, Debug;
    scenario::steps::apply::ApplyManifest: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::authorization_webhook::AuthorizationWebhook: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::steps::cordon::Cordon: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::create_job::CreateJob: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::create_token::CreateToken: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::delete::Delete: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::drain::Drain: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::election_trial::ElectionTrial: Clone, Copy, Default, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned,
        Debug;
    scenario::steps::encryption_config::EncryptionConfig: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::encryption_config::Provider: Clone, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::etcd_load::EtcdLoad: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::etcd_load::Mix: Clone, Copy, Default, Eq, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::etcdctl::Etcdctl: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::flood::Flood: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::kubectl::RunKubectl: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::load_change::LoadChange: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::pause_rollout::PauseRollout: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::put_manifest::PutManifest: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::remove_manifest::RemoveManifest: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::renew_certificates::RenewCertificates: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::replace::Replace: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::request::SendRequest: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::resize::Resize: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::restart::Restart: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::resume_rollout::ResumeRollout: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::rollback::Rollback: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::scale::Scale: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::set_image::SetImage: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::set_metric::SetMetric: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::snapshot_restore::SnapshotRestore: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::snapshot_save::SnapshotSave: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::taint::TaintNode: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::uncordon::Uncordon: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::untaint::Untaint: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::use_context::CertificateProof: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::use_context::OidcProof: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::use_context::Proof: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::use_context::TokenProof: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug;
    scenario::steps::use_context::UseContext: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::steps::write::Write: Clone, PartialEq, Send, Sync, scenario::steps::Act, DeserializeOwned, Debug;
    scenario::syntax_tree::Entry: Clone, PartialEq, Send, Sync, Debug;
    scenario::syntax_tree::Name: Clone, PartialEq, Send, Sync, Debug;
    scenario::syntax_tree::Node: Clone, PartialEq, Send, Sync, Debug;
    scenario::syntax_tree::Value: Clone, PartialEq, Send, Sync, Debug;
    scenario::target::Election: Clone, Copy, Eq, Ord, PartialEq, PartialOrd, Send, Sync, DeserializeOwned, Debug, Display;
    scenario::target::Target: Clone, PartialEq, Send, Sync, DeserializeOwned, Debug, Display;
    scenario::yaml::Document: Clone, PartialEq, Send, Sync, Debug;
}

items! {
    fn check<T>(a: &scenario::Loaded<T>) -> bool { <scenario::Loaded<T>>::has_errors(a) }
    fn check(a: &scenario::Plan, b: &scenario::schema::Traffic) -> Option<scenario::plan::Entry> { scenario::Plan::entry(a, b) }
    fn check(a: &scenario::Plan) -> impl Iterator<Item = &[api::Object]> { scenario::Plan::applies(a) }
    fn check(a: &scenario::Plan) -> bool { scenario::Plan::is_etcd_alone(a) }
    fn check(a: &scenario::Plan) -> impl Iterator<Item = &scenario::schema::Traffic> { scenario::Plan::clients_inside(a) }
    fn check(a: &scenario::Plan, b: &scenario::expect::Expectation, c: bool) -> bool { scenario::Plan::is_open(a, b, c) }
    fn check(a: &str, b: texts::Lang) -> Result<scenario::steps::Action, String> { scenario::action(a, b) }
    fn check(a: &str, b: &scenario::check::Now<'_>, c: texts::Lang) -> Result<scenario::steps::Action, String> { scenario::action_now(a, b,
        c) }
    fn check(a: &str, b: &str, c: &dyn scenario::source::Sources, d: texts::Lang) -> Result<(scenario::steps::Action, Vec<api::Object>),
        String> { scenario::action_with_objects(a, b, c, d) }
    fn check(a: &scenario::caveats::Caveat, b: &scenario::expect::Expectation, c: bool) -> bool { scenario::caveats::Caveat::turns(a, b, c)
        }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::snapshot(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::resource(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::kind(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::etcdctl(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::target::Target>) {
        <scenario::check::Check<'any>>::is_a_member(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::node(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::zone(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::target::Target>) {
        <scenario::check::Check<'any>>::target(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::target::Target>) {
        <scenario::check::Check<'any>>::is_a_program(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::target::Target>) {
        <scenario::check::Check<'any>>::has_a_disk(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::object(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, c:
        &scenario::syntax_tree::spanned::Spanned<scenario::expect::field_path::FieldPath>) { <scenario::check::Check<'any>>::field(a, b, c)
        }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::scalable(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::deployment(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::service_account(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::rolling(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>) {
        <scenario::check::Check<'any>>::pod_owner(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>, c:
        &scenario::syntax_tree::spanned::Spanned<String>) { <scenario::check::Check<'any>>::container(a, b, c) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::service(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::traffic(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::fault_name(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::image(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::reason(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<String>) {
        <scenario::check::Check<'any>>::label_key(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::schema::Rate>) {
        <scenario::check::Check<'any>>::rate(a, b) }
    fn check<'any>(a: &scenario::check::Check<'any>, b: &scenario::target::Target) -> scenario::target::Target {
        <scenario::check::Check<'any>>::machine_of(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::target::Target>, c:
        scenario::source::Span) { <scenario::check::Check<'any>>::on_both_sides(a, b, c) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, c:
        Option<(&scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::Duration>, bool)>) {
        <scenario::check::Check<'any>>::window(a, b, c) }
    fn check<'any>(a: &mut scenario::check::Check<'any>) { <scenario::check::Check<'any>>::roles_alone(a) }
    fn check<'any>(a: &mut scenario::check::Check<'any>) { <scenario::check::Check<'any>>::trail(a) }
    fn check<'any, const N: usize>(a: &mut scenario::check::Check<'any>, b: [Option<u64>; N]) {
        <scenario::check::Check<'any>>::bounds::<N>(a, b) }
    fn check<'any>(a: &mut scenario::check::Check<'any>) { <scenario::check::Check<'any>>::empty_side(a) }
    fn check<'any>(a: &mut scenario::check::Check<'any>, b: &str) { <scenario::check::Check<'any>>::does_nothing(a, b) }
    fn check<'any>(a: &mut scenario::context::StepContext<'any>, b: &str) -> bool { <scenario::context::StepContext<'any>>::save_snapshot(a,
        b) }
    fn check<'any>(a: &scenario::context::StepContext<'any>, b: kernel::Slot) -> bool { <scenario::context::StepContext<'any>>::serves(a, b)
        }
    fn check<'any>(a: &scenario::context::StepContext<'any>, b: kernel::Slot) -> bool {
        <scenario::context::StepContext<'any>>::is_shut_out(a, b) }
    fn check<'any>(a: &mut scenario::context::StepContext<'any>, b: kernel::Slot) { <scenario::context::StepContext<'any>>::lose_disk(a, b)
        }
    fn check<'any>(a: &scenario::context::StepContext<'any>, b: &str) -> Option<kernel::OrderedSet<api::Str>> {
        <scenario::context::StepContext<'any>>::lacks_keys_of(a, b) }
    fn check<'any>(a: &mut scenario::context::StepContext<'any>, b: &scenario::steps::Telling, c: &str, d: wire::etcd::Revision) -> (usize,
        usize) { <scenario::context::StepContext<'any>>::restore_snapshot(a, b, c, d) }
    fn check<'any>(a: &mut scenario::context::StepContext<'any>, b: &scenario::steps::Telling, c: String, d: &apiserver::Encryption) ->
        Result<(), kernel::OrderedSet<api::Str>> { <scenario::context::StepContext<'any>>::encrypt(a, b, c, d) }
    fn check<'any>(a: &scenario::context::StepContext<'any>, b: fn(cluster::Role) -> bool) -> Vec<kernel::Slot> {
        <scenario::context::StepContext<'any>>::of_role(a, b) }
    fn check<'r>(a: &'r mut kernel::Sim<cluster::Cluster>, b: &'r mut scenario::context::ActiveFaults, c: &'r [api::Object]) ->
        scenario::context::StepContext<'r> { <scenario::context::StepContext<'r>>::new(a, b, c) }
    fn check<'r>(a: scenario::context::StepContext<'r>, b: &scenario::steps::Action) -> Vec<(kernel::Span, scenario::context::Later)> {
        <scenario::context::StepContext<'r>>::act(a, b) }
    fn check<'r>(a: scenario::context::StepContext<'r>, b: scenario::context::Later) -> Vec<(kernel::Span, scenario::context::Later)> {
        <scenario::context::StepContext<'r>>::go_on(a, b) }
    fn check<'this, 'r>(a: &'this scenario::context::StepContext<'r>) -> &'this cluster::Cluster {
        <scenario::context::StepContext<'r>>::world(a) }
    fn check<'r>(a: &scenario::context::StepContext<'r>, b: &scenario::target::Target) -> Vec<kernel::Slot> {
        <scenario::context::StepContext<'r>>::processes(a, b) }
    fn check<'r>(a: &scenario::context::StepContext<'r>, b: &scenario::target::Target) -> Vec<kernel::SiteId> {
        <scenario::context::StepContext<'r>>::sites(a, b) }
    fn check<'r>(a: &scenario::context::StepContext<'r>, b: &scenario::scalar_types::ObjectRef, c: Option<u32>) -> Vec<Arc<api::Pod>> {
        <scenario::context::StepContext<'r>>::pods(a, b, c) }
    fn check<'r>(a: &scenario::context::StepContext<'r>, b: &scenario::scalar_types::ObjectRef) -> Vec<api::Object> {
        <scenario::context::StepContext<'r>>::objects(a, b) }
    fn check<'r>(a: &scenario::context::StepContext<'r>) -> Vec<api::Object> { <scenario::context::StepContext<'r>>::brought(a) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::steps::Telling, c: &scenario::target::Target) ->
        Vec<kernel::Slot> { <scenario::context::StepContext<'r>>::strike(a, b, c) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::steps::Telling, c: String, d: &[kernel::Slot]) -> kernel::EventId
        { <scenario::context::StepContext<'r>>::tell(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::steps::Telling, c: String, d: Vec<api::ObjectKey>) ->
        kernel::EventId { <scenario::context::StepContext<'r>>::tell_of_pods(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::Slot) { <scenario::context::StepContext<'r>>::crash(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::Slot) { <scenario::context::StepContext<'r>>::start(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::Slot) { <scenario::context::StepContext<'r>>::pause(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::Slot) { <scenario::context::StepContext<'r>>::resume(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: (&[kernel::SiteId], &[kernel::SiteId]), c: bool, d: (Option<&str>, String))
        -> kernel::CutId { <scenario::context::StepContext<'r>>::cut(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: (&[kernel::SiteId], &[kernel::SiteId]), c: kernel::LinkSpec, d:
        (Option<&str>, String)) -> kernel::CutId { <scenario::context::StepContext<'r>>::slow(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: Option<&str>) { <scenario::context::StepContext<'r>>::heal(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: u32, c: kernel::Dist) -> Option<kernel::Dist> {
        <scenario::context::StepContext<'r>>::set_fsync(a, b, c) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::steps::Telling, c: &str, d: impl FnOnce(&mut cluster::Cluster) ->
        Option<kernel::Slot>) { <scenario::context::StepContext<'r>>::change_manifests(a, b, c, d) }
    fn check<'r>(a: &scenario::context::StepContext<'r>, b: &str) -> Option<kernel::Slot> {
        <scenario::context::StepContext<'r>>::runtime_of(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::EventId, c: kernel::Slot, d:
        wire::node_machine_messages::RuntimeFault) { <scenario::context::StepContext<'r>>::misbehave(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::steps::Telling, c: (&scenario::scalar_types::ObjectRef,
        Option<u32>), d: Option<scenario::scalar_types::Duration>, e: (wire::node_machine_messages::Behaviour,
        wire::node_machine_messages::Behaviour)) { <scenario::context::StepContext<'r>>::behave(a, b, c, d, e) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &'static scenario::steps::Telling, c: (&scenario::scalar_types::ObjectRef,
        Option<u32>), d: (u64, kernel::Span), e: impl Fn(api::ObjectKey, u64) -> wire::node_machine_messages::RuntimeFault) {
        <scenario::context::StepContext<'r>>::grows(a, b, c, d, e) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &'static scenario::steps::Telling, c: (&str, Vec<kernel::Slot>), d:
        Option<scenario::scalar_types::Duration>, e: kernel::EventId) { <scenario::context::StepContext<'r>>::shut_down(a, b, c, d, e) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::EventId, c: &str, d: wire::traffic_client_messages::RateCurve) {
        <scenario::context::StepContext<'r>>::set_rate(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::EventId, c: &str, d: i64) {
        <scenario::context::StepContext<'r>>::set_metric(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: wire::apiserver_messages::Outside) {
        <scenario::context::StepContext<'r>>::tell_api_servers(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: Option<kernel::Span>) {
        <scenario::context::StepContext<'r>>::set_authorizer(a, b) }
    fn check<'r>(a: &scenario::context::StepContext<'r>) -> kernel::SimTime { <scenario::context::StepContext<'r>>::now(a) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: wire::kubectl_messages::Command) {
        <scenario::context::StepContext<'r>>::types(a, b) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: &scenario::scalar_types::ObjectRef, c: impl Fn(api::Kind, api::ObjectKey) ->
        wire::kubectl_messages::Command) { <scenario::context::StepContext<'r>>::type_for_each(a, b, c) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: Option<scenario::scalar_types::Duration>, c: &'static
        scenario::steps::Telling, d: scenario::context::Ending) { <scenario::context::StepContext<'r>>::ends(a, b, c, d) }
    fn check<'r>(a: &mut scenario::context::StepContext<'r>, b: kernel::Span, c: scenario::steps::Action) {
        <scenario::context::StepContext<'r>>::later(a, b, c) }
    fn check(a: &api::Object) -> bool { scenario::default_scenario_and_overrides::is_well(a) }
    fn check(a: &api::Object) -> bool { scenario::default_scenario_and_overrides::wants_pods(a) }
    fn check(a: &'static texts::diagnostics::CodeText, b: scenario::source::Place) -> scenario::diagnostic::Diagnostic {
        scenario::diagnostic::Diagnostic::error(a, b) }
    fn check(a: &'static texts::diagnostics::CodeText, b: scenario::source::Place) -> scenario::diagnostic::Diagnostic {
        scenario::diagnostic::Diagnostic::warning(a, b) }
    fn check(a: &'static texts::diagnostics::CodeText, b: scenario::source::Place) -> scenario::diagnostic::Diagnostic {
        scenario::diagnostic::Diagnostic::note(a, b) }
    fn check(a: scenario::diagnostic::Diagnostic, b: &'static str, c: impl Into<scenario::diagnostic::Arg>) ->
        scenario::diagnostic::Diagnostic { scenario::diagnostic::Diagnostic::arg(a, b, c) }
    fn check(a: &scenario::diagnostic::Diagnostic, b: texts::Lang) -> Vec<(&'static str, String)> {
        scenario::diagnostic::Diagnostic::words(a, b) }
    fn check(a: &scenario::diagnostic::Diagnostic, b: texts::Lang) -> String { scenario::diagnostic::Diagnostic::message(a, b) }
    fn check(a: scenario::diagnostic::Diagnostic, b: impl IntoIterator<Item = String>) -> scenario::diagnostic::Diagnostic {
        scenario::diagnostic::Diagnostic::suggest(a, b) }
    fn check(a: scenario::diagnostic::Diagnostic, b: scenario::source::Place, c: texts::diagnostics::Label) ->
        scenario::diagnostic::Diagnostic { scenario::diagnostic::Diagnostic::also(a, b, c) }
    fn check(a: scenario::diagnostic::Diagnostic, b: scenario::source::Place, c: texts::diagnostics::Label) ->
        scenario::diagnostic::Diagnostic { scenario::diagnostic::Diagnostic::also_if(a, b, c) }
    fn check() -> scenario::diagnostic::Diagnostics { scenario::diagnostic::Diagnostics::new() }
    fn check(a: &mut scenario::diagnostic::Diagnostics, b: scenario::diagnostic::Diagnostic) { scenario::diagnostic::Diagnostics::push(a, b)
        }
    fn check(a: &mut scenario::diagnostic::Diagnostics, b: impl IntoIterator<Item = scenario::diagnostic::Diagnostic>) {
        scenario::diagnostic::Diagnostics::extend(a, b) }
    fn check(a: &scenario::diagnostic::Diagnostics) -> bool { scenario::diagnostic::Diagnostics::has_errors(a) }
    fn check(a: &scenario::diagnostic::Diagnostics, b: scenario::diagnostic::Severity) -> usize {
        scenario::diagnostic::Diagnostics::count(a, b) }
    fn check(a: &scenario::diagnostic::Diagnostics) -> impl Iterator<Item = &scenario::diagnostic::Diagnostic> {
        scenario::diagnostic::Diagnostics::iter(a) }
    fn check(a: scenario::diagnostic::Diagnostics) -> Vec<scenario::diagnostic::Diagnostic> {
        scenario::diagnostic::Diagnostics::into_sorted(a) }
    fn check<'a>(a: &str, b: impl IntoIterator<Item = &'a str>) -> Vec<String> { scenario::did_you_mean::nearest(a, b) }
    fn check<This: scenario::expect::Demand>(a: &This, b: &mut scenario::check::Check<'_>) { <This as scenario::expect::Demand>::check(a, b)
        }
    fn check<This: scenario::expect::Demand>(a: &This) -> &str { <This as scenario::expect::Demand>::note(a) }
    fn check<This: scenario::expect::Demand>(a: &This) -> scenario::scalar_types::Duration { <This as scenario::expect::Demand>::begins(a) }
    impl<This: scenario::expect::Demand> scenario::expect::Demand for MinimalTraitImpl<This> { fn check(&self, _: &mut
        scenario::check::Check<'_>) { unreachable!() } fn note(&self) -> &str { unreachable!() } }
    const _: &[&str] = scenario::expect::EXPECTATIONS;
    fn check(a: &scenario::expect::Expectation) -> &'static str { scenario::expect::Expectation::word(a) }
    fn check(a: &mut scenario::expect::Expectation) -> &mut String { scenario::expect::Expectation::note_mut(a) }
    fn check<'v>(a: &scenario::expect::field_path::FieldPath, b: &'v serde_json::Value) -> &'v serde_json::Value {
        scenario::expect::field_path::FieldPath::find(a, b) }
    fn check<This: scenario::faults::Fault>(a: &mut kernel::Stream, b: &scenario::faults::Targets) -> Option<This> { <This as
        scenario::faults::Fault>::draw(a, b) }
    fn check<This: scenario::faults::Fault>(a: &This) -> Vec<This> { <This as scenario::faults::Fault>::simpler(a) }
    fn check<This: scenario::faults::Fault>(a: &This) -> String { <This as scenario::faults::Fault>::written(a) }
    impl<This: scenario::faults::Fault> scenario::faults::Fault for MinimalTraitImpl<This> where Self: scenario::steps::Act + Sized { fn draw(_:
        &mut kernel::Stream, _: &scenario::faults::Targets) -> Option<Self> { unreachable!() } fn simpler(&self) -> Vec<Self> {
        unreachable!() } fn written(&self) -> String { unreachable!() } }
    fn check(a: &scenario::Plan) -> scenario::faults::Targets { scenario::faults::Targets::of(a) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) ->
        Option<scenario::syntax_tree::spanned::Spanned<scenario::target::Target>> { scenario::faults::Targets::program(a, b) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) -> Option<scenario::syntax_tree::spanned::Spanned<String>> {
        scenario::faults::Targets::node(a, b) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) -> scenario::syntax_tree::spanned::Spanned<scenario::target::Target> {
        scenario::faults::Targets::member(a, b) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) ->
        Option<(scenario::syntax_tree::spanned::Spanned<scenario::target::Target>,
        scenario::syntax_tree::spanned::Spanned<scenario::target::Target>)> { scenario::faults::Targets::two_places(a, b) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) ->
        Option<scenario::syntax_tree::spanned::Spanned<scenario::scalar_types::ObjectRef>> { scenario::faults::Targets::workload(a, b) }
    fn check(a: &scenario::faults::Targets, b: &mut kernel::Stream) -> Option<scenario::syntax_tree::spanned::Spanned<String>> {
        scenario::faults::Targets::image(a, b) }
    fn check(a: &mut scenario::faults::duplicate_messages::DuplicateMessages, b:
        scenario::faults::message_fault::MessageFault<scenario::faults::duplicate_messages::Duplicate>) { *a = b }
    fn check(a: &str, b: impl Display) -> Option<String> { scenario::faults::random_fault_helpers::arg(a, b) }
    fn check(a: &str, b: impl IntoIterator<Item = Option<String>>) -> String { scenario::faults::random_fault_helpers::call(a, b) }
    fn check(a: u64, b: u64) -> Option<u64> { scenario::faults::random_fault_helpers::half(a, b) }
    fn check(a: &mut kernel::Stream) -> Option<scenario::scalar_types::Duration> { scenario::faults::random_fault_helpers::lasting(a) }
    fn check(a: &str, b: Option<impl Display>) -> Option<String> { scenario::faults::random_fault_helpers::quoted(a, b) }
    fn check(a: Option<scenario::scalar_types::Duration>) -> Option<scenario::scalar_types::Duration> {
        scenario::faults::random_fault_helpers::shorter(a) }
    fn check(a: &mut scenario::faults::reorder_messages::ReorderMessages, b:
        scenario::faults::message_fault::MessageFault<scenario::faults::reorder_messages::Reorder>) { *a = b }
    fn check(a: &str, b: scenario::Besides<'_>, c: &dyn scenario::source::Sources) -> Vec<scenario::diagnostic::Diagnostic> {
        scenario::findings(a, b, c) }
    fn check(a: &str) -> bool { scenario::insert_source_entry::has_comment(a) }
    fn check(a: &str, b: &str, c: &str) -> Option<String> { scenario::insert_source_entry::moved(a, b, c) }
    fn check(a: &str) -> bool { scenario::insert_source_entry::reads(a) }
    fn check(a: &str, b: &str, c: impl IntoIterator<Item = String>) -> Option<String> { scenario::insert_source_entry::with_entries(a, b, c)
        }
    fn check(a: &str, b: &str, c: &str) -> Option<String> { scenario::insert_source_entry::with_entry(a, b, c) }
    fn check(a: &str, b: &[&str], c: &str) -> Option<String> { scenario::insert_source_entry::with_field(a, b, c) }
    fn check(a: &str, b: u32) -> Option<String> { scenario::insert_source_entry::with_nodes(a, b) }
    fn check(a: &str, b: &str, c: &str) -> Option<String> { scenario::insert_source_entry::with_setting(a, b, c) }
    fn check(a: &[&str], b: &scenario::Overrides, c: &dyn scenario::source::Sources) -> scenario::Loaded<scenario::Plan> { scenario::load(a,
        b, c) }
    const _: &str = scenario::load::KUSTOMIZED;
    fn check(a: &str) -> Option<bool> { scenario::load::is_manifest(a) }
    fn check(a: &str, b: texts::Lang) -> Result<scenario::expect::predicate::Predicate, String> { scenario::load::predicate(a, b) }
    fn check(a: &scenario::source::Files, b: (scenario::source::FileId, Option<scenario::source::Span>), c: &mut
        scenario::diagnostic::Diagnostics) -> scenario::manifest::Manifest { scenario::manifest::read(a, b, c) }
    fn check(a: &str, b: &scenario::syntax_tree::Node, c: &scenario::syntax_tree::value_path::Path<'_>, d: &mut
        scenario::syntax_tree::deserializer::Cx<'_>) { scenario::manifest::rules::check(a, b, c, d) }
    fn check(a: &api::Service, b: &api::Object) -> bool { scenario::manifest::selects(a, b) }
    fn check(a: &[&str], b: &dyn scenario::source::Sources) -> scenario::Loaded<Vec<scenario::manifest::Manifest>> { scenario::manifests(a,
        b) }
    const _: kernel::SimTime = scenario::plan::APPLY_AT;
    fn check(a: &scenario::plan::PlannedStep) -> bool { scenario::plan::PlannedStep::strikes(a) }
    fn check(a: &str, b: &str, c: usize) -> Option<String> { scenario::remove_source_entry::without_entry(a, b, c) }
    fn check(a: &str, b: usize) -> Option<String> { scenario::remove_source_entry::without_step(a, b) }
    fn check(a: &str) -> Option<String> { scenario::remove_source_entry::without_the_late(a) }
    fn check(a: &[scenario::diagnostic::Diagnostic], b: &scenario::source::Files, c: texts::Lang) -> String {
        scenario::render_diagnostics::all_to_text(a, b, c) }
    fn check(a: &scenario::diagnostic::Diagnostic, b: &scenario::source::Files, c: texts::Lang) -> String {
        scenario::render_diagnostics::in_one_line(a, b, c) }
    fn check(a: &[scenario::diagnostic::Diagnostic], b: texts::Lang) -> String { scenario::render_diagnostics::summary(a, b) }
    fn check(a: &scenario::diagnostic::Diagnostic, b: &scenario::source::Files, c: texts::Lang) -> serde_json::Value {
        scenario::render_diagnostics::to_json(a, b, c) }
    fn check(a: &scenario::diagnostic::Diagnostic, b: &scenario::source::Files, c: texts::Lang) -> String {
        scenario::render_diagnostics::to_text(a, b, c) }
    fn check(a: &scenario::source::SourceFile, b: scenario::source::FileId, c: &mut scenario::diagnostic::Diagnostics) ->
        Option<scenario::syntax_tree::Node> { scenario::ron::read(a, b, c) }
    fn check(a: &scenario::scalar_types::ObjectRef) -> bool { scenario::scalar_types::ObjectRef::is_pattern(a) }
    fn check(a: &scenario::scalar_types::ObjectRef, b: api::Kind, c: &str, d: &str) -> bool { scenario::scalar_types::ObjectRef::matches(a,
        b, c, d) }
    fn check(a: &scenario::schema::BeforeKubernetes, b: usize) -> usize { scenario::schema::BeforeKubernetes::count(a, b) }
    fn check(a: &scenario::schema::BeforeKubernetes, b: &[String]) -> hosts::ByHand { scenario::schema::BeforeKubernetes::plan(a, b) }
    fn check(a: &scenario::schema::Bookmark, b: &str) -> bool { scenario::schema::Bookmark::is_called(a, b) }
    const _: u32 = scenario::schema::LANGUAGE_VERSION;
    fn check(a: &scenario::schema::Rate, b: bool) -> wire::traffic_client_messages::RateCurve { scenario::schema::Rate::curve(a, b) }
    fn check(a: &scenario::settings::Setting) -> String { scenario::settings::Setting::full_name(a) }
    fn check(a: &scenario::settings::Setting, b: &str) -> String { scenario::settings::Setting::as_read(a, b) }
    fn check(a: &scenario::settings::Setting, b: &str) -> Result<(), &'static str> { scenario::settings::Setting::accepts(a, b) }
    fn check() -> Vec<scenario::settings::Setting> { scenario::settings::all() }
    fn check(a: &str) -> Option<texts::diagnostics::component_flags::Kind> { scenario::settings::expected_kind(a) }
    fn check(a: &'static str, b: texts::Lang) -> String { scenario::settings::expected_words(a, b) }
    fn check(a: &str) -> Result<scenario::settings::Setting, scenario::settings::SettingError> { scenario::settings::find(a) }
    fn check() -> scenario::source::Files { scenario::source::Files::new() }
    fn check(a: &mut scenario::source::Files, b: impl Into<String>, c: impl Into<String>) -> scenario::source::FileId {
        scenario::source::Files::add(a, b, c) }
    fn check(a: &mut scenario::source::Files, b: scenario::source::FileId, c: impl Into<String>) { scenario::source::Files::replace(a, b, c)
        }
    fn check(a: &scenario::source::Files, b: scenario::source::FileId) -> Option<&Arc<scenario::source::SourceFile>> {
        scenario::source::Files::get(a, b) }
    fn check(a: &scenario::source::Files) -> impl Iterator<Item = &Arc<scenario::source::SourceFile>> { scenario::source::Files::iter(a) }
    fn check(a: impl Into<String>, b: impl Into<String>) -> scenario::source::SourceFile { scenario::source::SourceFile::new(a, b) }
    fn check(a: &scenario::source::SourceFile, b: usize) -> scenario::source::Position { scenario::source::SourceFile::position(a, b) }
    fn check(a: &scenario::source::SourceFile, b: usize) -> &str { scenario::source::SourceFile::line(a, b) }
    fn check(a: &scenario::source::SourceFile, b: usize) -> usize { scenario::source::SourceFile::line_start(a, b) }
    fn check(a: &scenario::source::SourceFile) -> scenario::source::Span { scenario::source::SourceFile::whole(a) }
    fn check(a: &scenario::source::SourceFile, b: scenario::source::Span) -> &str { scenario::source::SourceFile::slice(a, b) }
    fn check<This: scenario::source::Sources>(a: &This, b: &str) -> Result<String, scenario::source::ReadError> { <This as
        scenario::source::Sources>::read(a, b) }
    fn check<This: scenario::source::Sources>(a: &This) -> Vec<String> { <This as scenario::source::Sources>::catalog_files(a) }
    fn check<This: scenario::source::Sources>(a: &This, b: &str, c: &str) { <This as scenario::source::Sources>::keep_instead(a, b, c) }
    fn check<This: scenario::source::Sources>(a: &This, b: &str) -> Option<&'static str> { <This as
        scenario::source::Sources>::guessed_encoding(a, b) }
    impl<This: scenario::source::Sources> scenario::source::Sources for MinimalTraitImpl<This> { fn read(&self, _: &str) -> Result<String,
        scenario::source::ReadError> { unreachable!() } }
    fn check(a: usize, b: usize) -> scenario::source::Span { scenario::source::Span::new(a, b) }
    fn check(a: scenario::source::Span, b: scenario::source::Span) -> scenario::source::Span { scenario::source::Span::to(a, b) }
    fn check() -> scenario::source::Texts { scenario::source::Texts::new() }
    fn check(a: scenario::source::Texts, b: impl Into<String>, c: impl Into<String>) -> scenario::source::Texts {
        scenario::source::Texts::with(a, b, c) }
    fn check(a: &str, b: &str) -> String { scenario::source::join(a, b) }
    fn check(a: &[&str], b: &scenario::Overrides, c: &scenario::Plan, d: &dyn scenario::source::Sources) ->
        Option<scenario::source_from_arguments::Written> { scenario::source_from_arguments::written(a, b, c, d) }
    fn check<This: scenario::steps::Act>() { let _: texts::Pair = <This as scenario::steps::Act>::NAME; }
    fn check<This: scenario::steps::Act>() { let _: &'static [scenario::steps::Telling] = <This as scenario::steps::Act>::TOLD; }
    fn check<This: scenario::steps::Act>() { let _: bool = <This as scenario::steps::Act>::OF_OBJECTS; }
    fn check<This: scenario::steps::Act>() { let _: bool = <This as scenario::steps::Act>::ON_PLAIN_MACHINES; }
    fn check<This: scenario::steps::Act>(a: &This, b: &mut scenario::check::Check<'_>) { <This as scenario::steps::Act>::check(a, b) }
    fn check<This: scenario::steps::Act>(a: &This) -> scenario::steps::Effect { <This as scenario::steps::Act>::effect(a) }
    fn check<This: scenario::steps::Act>(a: &This) -> String { <This as scenario::steps::Act>::whom(a) }
    fn check<This: scenario::steps::Act>(a: &This, b: &mut scenario::check::Names) { <This as scenario::steps::Act>::names(a, b) }
    fn check<This: scenario::steps::Act>(a: &This, b: &mut scenario::context::StepContext<'_>) { <This as
        scenario::steps::Act>::carry_out(a, b) }
    fn check<This: scenario::steps::Act>(a: &scenario::steps::Chosen) -> Vec<scenario::steps::Offer> { <This as
        scenario::steps::Act>::offers(a) }
    impl<This: scenario::steps::Act> scenario::steps::Act for MinimalTraitImpl<This> { const NAME: texts::Pair = This::NAME; fn check(&self, _: &mut scenario::check::Check<'_>) { unreachable!() } fn carry_out(&self, _: &mut scenario::context::StepContext<'_>)
        { unreachable!() } }
    fn check() { let _: &[&str] = scenario::steps::Action::WORDS; }
    fn check() { let _: &[fn(&mut kernel::Stream, &scenario::faults::Targets) -> Option<scenario::steps::Action>] =
        scenario::steps::Action::FAULTS; }
    fn check(a: &scenario::steps::Action) -> &'static str { scenario::steps::Action::word(a) }
    fn check(a: &scenario::steps::Action) -> String { scenario::steps::Action::whom(a) }
    fn check(a: &scenario::steps::Action) -> Vec<scenario::steps::Action> { scenario::steps::Action::simpler(a) }
    fn check(a: &scenario::steps::Action) -> Option<String> { scenario::steps::Action::written(a) }
    fn check(a: &scenario::steps::Chosen) -> Vec<scenario::steps::Offer> { scenario::steps::Action::offers(a) }
    fn check(a: &scenario::steps::Chosen) -> Option<(String, kernel::ActorState)> { scenario::steps::Chosen::target(a) }
    fn check(a: &scenario::steps::Chosen, b: kernel::ActorState) -> Option<String> { scenario::steps::Chosen::target_in(a, b) }
    fn check(a: &scenario::steps::Chosen) -> Option<&str> { scenario::steps::Chosen::object(a) }
    fn check(a: &'static str, b: &'static str, c: String) -> scenario::steps::Offer { scenario::steps::Offer::new(a, b, c) }
    fn check(a: &'static str, b: &'static str, c: String) -> scenario::steps::Offer { scenario::steps::Offer::open(a, b, c) }
    fn check(a: &str, b: texts::Lang) -> &str { scenario::steps::name_of(a, b) }
    fn check(a: &str) -> Option<&'static scenario::steps::Telling> { scenario::steps::telling(a) }
    fn check() { let _: u32 = scenario::syntax_tree::Node::BROKEN; }
    fn check(a: &scenario::syntax_tree::Node) -> &[scenario::syntax_tree::Entry] { scenario::syntax_tree::Node::entries(a) }
    fn check(a: &scenario::syntax_tree::Node) -> &[scenario::syntax_tree::Node] { scenario::syntax_tree::Node::items(a) }
    fn check<'this>(a: &'this scenario::syntax_tree::Node, b: &str) -> Option<&'this scenario::syntax_tree::Entry> {
        scenario::syntax_tree::Node::entry(a, b) }
    fn check<'this>(a: &'this scenario::syntax_tree::Node, b: &str) -> Option<&'this scenario::syntax_tree::Node> {
        scenario::syntax_tree::Node::get(a, b) }
    fn check<'this>(a: &'this scenario::syntax_tree::Node, b: &[&str]) -> Option<&'this scenario::syntax_tree::Node> {
        scenario::syntax_tree::Node::at(a, b) }
    fn check(a: &scenario::syntax_tree::Node) -> Option<&str> { scenario::syntax_tree::Node::text(a) }
    fn check(a: &scenario::syntax_tree::Node) -> Option<i128> { scenario::syntax_tree::Node::int(a) }
    fn check(a: &scenario::syntax_tree::Node) -> serde_json::Value { scenario::syntax_tree::Node::json(a) }
    fn check(a: &scenario::syntax_tree::Node) -> texts::diagnostics::schema_mismatch::TypeWord { scenario::syntax_tree::Node::type_word(a) }
    fn check<'t>(a: &'t scenario::source::SourceFile, b: scenario::source::FileId) -> scenario::syntax_tree::deserializer::Cx<'t> {
        <scenario::syntax_tree::deserializer::Cx<'t>>::new(a, b) }
    fn check<'t>(a: &scenario::syntax_tree::deserializer::Cx<'t>, b: scenario::source::Span) -> scenario::source::Place {
        <scenario::syntax_tree::deserializer::Cx<'t>>::place(a, b) }
    fn check<'t>(a: &scenario::syntax_tree::deserializer::Cx<'t>, b: &scenario::syntax_tree::Node) -> bool {
        <scenario::syntax_tree::deserializer::Cx<'t>>::is_spoiled(a, b) }
    fn check<'t>(a: &mut scenario::syntax_tree::deserializer::Cx<'t>, b: &scenario::syntax_tree::Node) {
        <scenario::syntax_tree::deserializer::Cx<'t>>::spoil(a, b) }
    fn check(a: &mut scenario::syntax_tree::deserializer::Rules, b: fn(&str, &scenario::syntax_tree::Node,
        &scenario::syntax_tree::value_path::Path<'_>, &mut scenario::syntax_tree::deserializer::Cx<'_>)) { *a = b }
    fn check<T: DeserializeOwned>(a: &scenario::syntax_tree::Node, b: &str, c: &mut scenario::syntax_tree::deserializer::Cx<'_>) ->
        Option<T> { scenario::syntax_tree::deserializer::read::<T>(a, b, c) }
    fn check<T>(a: T) -> scenario::syntax_tree::spanned::Spanned<T> { <scenario::syntax_tree::spanned::Spanned<T>>::bare(a) }
    fn check<'a>(a: &'a scenario::syntax_tree::value_path::Path<'a>, b: &'a str) -> scenario::syntax_tree::value_path::Path<'a> {
        <scenario::syntax_tree::value_path::Path<'a>>::key(a, b) }
    fn check<'a>(a: &'a scenario::syntax_tree::value_path::Path<'a>, b: usize) -> scenario::syntax_tree::value_path::Path<'a> {
        <scenario::syntax_tree::value_path::Path<'a>>::index(a, b) }
    fn check(a: &scenario::target::Target) -> Option<scenario::target::Target> { scenario::target::Target::simpler(a) }
    fn check(a: &scenario::target::Target) -> bool { scenario::target::Target::is_of_machines(a) }
    fn check(a: &scenario::target::Target) -> bool { scenario::target::Target::is_late(a) }
    const fn check(a: texts::Lang) -> &'static str { scenario::template(a) }
    fn check(a: &scenario::source::SourceFile, b: (scenario::source::FileId, scenario::source::Span), c: &mut
        scenario::diagnostic::Diagnostics) -> Vec<scenario::yaml::Document> { scenario::yaml::read(a, b, c) }
}
