//! The methods and constants of every type and trait that was public in 0.1.0, with the number of their parameters.
//! A generic parameter is given a type that the release accepted. Never remove an entry from these lists.

use prova::api::Pod;
use prova::wire::{Msg, Note};

/// The payload of a Raft entry.
#[derive(Clone, Debug)]
struct Command;

impl prova::raft::Data for Command {
    fn size(&self) -> u64 {
        0
    }
}

macro_rules! member {
    ($owner:ty, $name:ident) => {
        let _ = <$owner>::$name;
    };
    ($owner:ty, $name:ident $(<$argument:ty>)? ($($parameter:ty),*)) => {
        let _: fn($($parameter),*) -> _ = <$owner>::$name$(::<$argument>)?;
    };
}

/// Fails to compile if a type has lost a member, or if a method takes another number of parameters.
macro_rules! methods {
    ($($type:path { $($name:ident $(<$argument:ty>)? $(($($parameter:ty),*))?)+ })+) => {
        $(const _: fn() = || {
            $(member!($type, $name $(<$argument>)? $(($($parameter),*))?);)+
        };)+
    };
}

/// Like `methods`, for the members of traits.
macro_rules! trait_methods {
    ($($bound:path { $($name:ident $(($($parameter:ty),*))?)+ })+) => {
        $(const _: () = {
            fn _check<T: $bound>() {
                $(member!(T, $name $(($($parameter),*))?);)+
            }
        };)+
    };
}

/// No public type implements these traits, so their users are checked with type parameters.
fn _cel<F: prova::api::cel::Fields, S: prova::api::cel::Sizes>() {
    member!(prova::api::cel::Expression, typed<F>(_, _));
    member!(prova::api::cel::Expression, least_cost<S>(_, _));
}

methods! {
    prova::api::Condition { new(_, bool, _, _) }
    prova::api::Conditions { is_empty(_) get(_, _) status(_, _) is_true(_, _) set(_, _, _)
        merge(_, _) remove(_, _) }
    prova::api::Container { with_values(_, _) resolve_port(_, _) post_start(_) pre_stop(_)
        restarts_for(_, _, _) bounded_by(_, _) reads_sources(_) }
    prova::api::ControllerRevision { data_of(_) kept_template(_) }
    prova::api::CustomKind { new(_) known(_) named(_, _) defined(_, _, _, _) }
    prova::api::DaemonSet { template_generation(_) }
    prova::api::Definition { is_of(_, _) kind(_) served(_) serves(_, _) }
    prova::api::DeviceTaintRule { means(_, _) }
    prova::api::Facts { group(_) }
    prova::api::IntOrString { scaled(_, _, _) }
    prova::api::Job { is_finished(_) pod_labels(_) }
    prova::api::KeyRef { of(_, _) }
    prova::api::Kind { ALL facts(_) columns(_) index(_) name(_) plural(_) api_version(_) group(_)
        is_namespaced(_) in_version(_, _) }
    prova::api::LabelSelector { of(_) is_empty(_) matches(_, _) }
    prova::api::Labels { EMPTY is_empty(_) get(_, _) iter(_) len(_) with(_, String, String)
        without(_, _) contains_all(_, _) }
    prova::api::LimitRange { complete_pod(_, _) refusal(_, _) }
    prova::api::Object { text_of(_, _) texts(_) kind(_) read(_, _, _) from_json(_, _) meta(_)
        meta_mut(_) key(_) as_kind<Pod>(_) to_json(_) cells(_, _) typical_size(_) same(_, _)
        conditions(_) conditions_mut(_) template(_) pod_spec(_) replicas(_) set_replicas(_, _)
        progress(_) prepare_for_create(_) prepare_for_update(_, _) take_status(_, _) same_spec(_, _)
        complete(_) }
    prova::api::ObjectKey { new(String, String) }
    prova::api::ObjectMeta { named(String, String) set_finalizer(_, _, _) key(_) controller(_)
        is_terminating(_) }
    prova::api::ObjectReference { to(_, _) key(_) }
    prova::api::Operator { named(_) }
    prova::api::PersistentVolume { is_kept_for(_, _) class(_) claim(_) mismatch(_, _)
        is_for_waiting(_, _) is_near(_, _, _) fits(_, _) medium(_) attacher(_) }
    prova::api::PersistentVolumeClaim { is_bound(_) is_fully_bound(_) class(_) names_class(_)
        is_shared(_) }
    prova::api::Pod { api_reference(_) uses(_, _, _) tells_resources(_) counted_spec(_)
        tell_resources(_) claim_names(_) owns_claim(_, _) foreign_claim(_, _) is_terminal(_)
        is_ready(_) is_well(_) has_critical_priority(_) is_critical(_) }
    prova::api::PodDisruptionBudget { selects(_, _) tell_whether_allowed(_, _) }
    prova::api::PodSpec { with_container(_, _, _) qos_class(_) resolve_port(_, _, _)
        with_resources(_, fn(_, &_) -> _) states_resources(_) requests(_) limits(_) memory_bound(_)
        unshared_memory(_) mounted_volumes(_) }
    prova::api::Quantity { from_milli(_) from_units(_, _) value(_) milli_value(_) scaled_value(_, _)
        round_up(_, _) plus(_, _) minus(_, _) }
    prova::api::Requirement { matches(_, _) matches_value(_, _) }
    prova::api::ResourceQuota { counts(_, _) used_by(_, std::vec::IntoIter<_>, _)
        charge(_, _, _, _) }
    prova::api::Rest { is_empty(_) get(_, _) at(_, _) fields(_) set(_, _, _) put_back(_, _) }
    prova::api::Service { keeps_outside_local(_) keeps_inside_local(_) affinity(_) is_on_nodes(_)
        alias_inside(_) ingress(_) set_ingress(_, _) shares_out_by_zone(_) hints_for(_, _) }
    prova::api::StorageClass { is_default(_) waits(_) provisions(_) driver(_) is_gone(_)
        has_csi_driver(_) is_on_machines(_) is_zonal(_) allows(_, _) }
    prova::api::Stored { definition(_) at(_, _) }
    prova::api::TaintEffect { name(_) forbids_placing(_) }
    prova::api::Time { rfc3339(_) parse(_) PAST is_past(_) unix_nanos(_) }
    prova::api::Toleration { tolerates(_, _, _) }
    prova::api::Uid { is_unset(_) new(_) bits(_) }
    prova::api::autoscaling::CrossVersionObjectReference { is_of_no_kind(_) }
    prova::api::autoscaling::HorizontalPodAutoscalerSpec { measures_without_pods(_) }
    prova::api::autoscaling::HorizontalPodAutoscalerStatus { utilization(_) }
    prova::api::cel::CelType<u8> { listed(_) optional(_) }
    prova::api::cel::Expression { read(_) lacks(_) undeclared(_, _) mismatch(_, _) result(_, _)
        evaluate(_, _) count(_, _) }
    prova::api::cel::Value { text(_) list(_) ordered(_, _) as_text(_) as_bool(_) to_json(_)
        type_name(_) is_zero(_) compare(_, _) }
    prova::api::cron_job::CronJobSpec { times(_) }
    prova::api::device_taints::DeviceToleration { of(_) tolerates(_, _) }
    prova::api::devices::Offer { slice(_, _) }
    prova::api::gateway::Backend { service(_, _) is_service(_) port(_) }
    prova::api::gateway::Fault { reason(_) }
    prova::api::gateway::GatewayRules { of(_) }
    prova::api::gateway::Grant { of(_) allows(_, _, _) }
    prova::api::gateway::Parent { gateway(_, _) }
    prova::api::gateway::Refusal { reason(_) }
    prova::api::gateway::RouteRules { is_for(_, _) of(_) }
    prova::api::gateway::Rule { fits(_, _, _) path(_) redirects(_) backend_at(_, _) leads_to(_)
        place_of(_, fn(&_) -> _) weight(_) }
    prova::api::ingress::Backend { port_of(_, _) }
    prova::api::ingress::IngressRules { of(_) backends(_) }
    prova::api::ingress::PathRule { fits(_, _, _) }
    prova::api::network_policy::PolicyRules { of(_) isolates(_, _, _) lets(_, _, _, _)
        asks_who(_, _) }
    prova::api::node_selector::RequiredNodeAffinity { of(_) allows_all(_) matches(_, _, _)
        named_nodes(_) }
    prova::api::pod::ContainerState { is_unset(_) }
    prova::api::pod::NodeSelector { matches(_, _, _) errors(_) }
    prova::api::pod::NodeSelectorTerm { is_empty(_) matches(_, _, _) errors(_, _) }
    prova::api::pod::PreferredSchedulingTerm { counts(_) }
    prova::api::pod_affinity::PodAffinity { crosses_namespaces(_) }
    prova::api::pod_affinity::PodAffinityTerm { matches(_, _, _, fn(&_) -> _) }
    prova::api::pod_resize::Rare<u8> { is_none(_) get(_) }
    prova::api::pod_security::Policy { read(_) is_stricter_than(_, _) }
    prova::api::pod_sources::Volume { claim_of(_, _) }
    prova::api::quantity::Parts { split(_) }
    prova::api::rbac::Binding { is_usual(_) given_to(_, _) }
    prova::api::rbac::Policy { of(Vec<_>) usual() stored(Vec<_>) follow(_, _, _, _) rules(_, _, _)
        missing_roles(_, _, _) allows(_, _, _, _) who_can(_, _, _) who_else_can(_, _, _)
        keeps_components(_, _) given(_, _) written(_, _) }
    prova::api::rbac::PolicyRule { allows(_, _, _) }
    prova::api::schedule::Schedule { parse(_, _) next(_, _) }
    prova::api::selector::Selector { of(_) requirements(_) matches(_, _) }
    prova::api::selector::SelectorOp { named(_) name(_) }
    prova::api::selector::SelectorRequirement { new(_, _, _) key(_) op(_) values(_) matches(_, _) }
    prova::api::service::ServiceSpec { HEADLESS is_headless(_) }
    prova::api::service_reach::Hints { for_zone(_) zones(_) nodes(_) is_empty(_) is_for_node(_, _)
        is_for_zone(_, _) }
    prova::api::stateful_set::StatefulSetSpec { start(_) }
    prova::api::storage_capacity::Capacity { of(_, _) is_near(_, _) offers(_, _) holds(_, _)
        changed_by(_, _) }
    prova::api::time_zone::Zone { named(_) at(_, _) local(_, _) moment(_, _) }
    prova::api::validation::FieldError { required(String, _) invalid(String, String, _)
        invalid_json(String, &String, _) invalid_text(String, _, _) not_supported(String, _, _)
        duplicate(String, _) not_found(String, _) too_long(String, _) too_many(String, _, _)
        forbidden(String, _) }
    prova::api::validation::Gates { all(_) serve(_, _) drop_disabled(_, _) }
    prova::apiserver::ApiServer { misses_roles(_) new(_, _) in_network(_, _) start(_, _, _) crash(_)
        set_encryption(_, _) encryption(_) is_ready(_) handle(_, _, _, _) watch_flow_control(_)
        watch_registrations(_) }
    prova::apiserver::Balancer { new(_, _) start(_, _, _) crash(_) handle(_, _, _, _) healthy(_) }
    prova::apiserver::Cidr { size(_) address(_, _) contains(_, _) }
    prova::apiserver::Encryption { new(_) seal(_, _) opens(_, _, _) }
    prova::apiserver::PluginNames { contains(_, _) }
    prova::apiserver::WebhookService { of(_) handle(_, _, _, _) }
    prova::autoscaler::Autoscaler { new(_, _, _) start(_, _, _) crash(_) handle(_, _, _, _)
        unneeded(_) }
    prova::autoscaler::Cloud { new(_, _, _) is_off(_, _) booting(_) is_fresh(_, _, _) start(_, _, _)
        crash(_) handle(_, _, _, _) }
    prova::book::playbill::Played { phrase(_, _, _) }
    prova::book::shelf::Chapter { number(_) }
    prova::book::shelf::Shelf { play(_) read(_) check(_) check_numbers(_) }
    prova::client::Alarm { set(_, _, _, fn(_) -> _) set_if(_, _, _, fn(_) -> _) rings(_, _) armed(_)
        stop(_) }
    prova::client::ApiClient<u8> { call_for(_, _, _, _) new(_, _, _) start(_, _) crash(_)
        inform<Pod>(_, _, _) inform_at<Pod>(_, _, _, _) follow(_, _, _, _) call(_, _, _, _)
        call_with(_, _, _, _, _) reconnect(_, _) sign_as(_, _, _) login(_) server(_) in_flight(_)
        user(_) next(_) handle(_, _, _, _) timer(_, _, _) }
    prova::client::BackOff<String> { new(_, _) get(_, _) next(_, _, _, _)
        is_in_back_off_since(_, _, _, _) is_in_back_off_since_update(_, _, _) reset(_, _) gc(_, _)
        contains(_, _) clear(_) }
    prova::client::BackOffEntry { delay(_) next(_, _, _, _) is_expired(_, _, _) holds(_, _, _, _) }
    prova::client::CallOptions { heartbeat(_) }
    prova::client::ClientConfig { new(String) of_account(_) limited_to(_, _, _) }
    prova::client::Delta<Pod> { object(_) key(_) is_deletion(_) }
    prova::client::EventRecorder { new(_) in_lane(_, _) record<u8>(_, _, _, _, _)
        handle<u8>(_, _, _, _) dropped(_) pending(_) crash(_) }
    prova::client::EventsConfig { new(String, String) limited_to(_, _, _, _) }
    prova::client::EventsInput { lane(_) }
    prova::client::Informer<Pod> { new(_) within(_, _) index(_, _) resync(_, _) id(_) scope(_)
        has_synced(_) lister(_) get(_, _) apply(_, _) crash(_) }
    prova::client::LeaderConfig { new(_, String) }
    prova::client::LeaderElector { new(_) start<u8>(_, _, _) handle<u8>(_, _, _, _) is_leader(_)
        leader(_) identity(_) crash(_) }
    prova::client::Lister<Pod> { get(_, _) len(_) is_empty(_) iter(_) in_namespace(_, _) by(_, _, _)
        count(_, _, _) keys_of(_, _) }
    prova::client::Signer { issued(_) of_system(_) }
    prova::client::Steps { new(_) next(_, _, _) reset(_) }
    prova::client::TokenBucket { new(_, _) every(_, _) try_take(_, _) reserve(_, _) wait(_, _) }
    prova::client::Told { normal(String, String) warning(String, String) }
    prova::client::WorkQueue<String> { new(_) add(_, _) add_after(_, _, _, _)
        add_rate_limited(_, _, _) forget(_, _) num_requeues(_, _) get(_, _) done(_, _) next_due(_)
        is_delayed(_, _) waiting(_) delayed(_) len(_) is_empty(_) is_idle(_) crash(_) wake(_, _) }
    prova::cluster::ClientPlace { node(_) }
    prova::cluster::Cluster { leader(_, _, fn(_) -> _) stored(_, _) everything(_) find(_, _, _)
        runtime_of(_, _) runtime(_, _) lets_go(_, _) shutdown_grace_period(_) rules_on(_, _, _)
        listens(_, _, _, _) dns_ttl(_) aboard(_, _, _) hosts(_) clients(_) silence_allowed(_)
        next_scaling(_, _) scheduler_queue(_, _) controller_loads(_, _) controller_desks(_, _, _)
        etcd_member(_, _) put_manifest(_, _, _) remove_manifest(_, _, _) etcd_member_mut(_, _)
        etcd(_) node_names(_) kubectl_busy(_) booting(_) has_no_machine(_, _) directory(_)
        watch_registrations(_) watch_flow_control(_) save_snapshot(_, _, _)
        restore_snapshot(_, _, _) lacks_keys_of(_, _) stored_pairs(_, _) etcd_revision(_)
        set_encryption(_, _) has_lost_its_disk(_, _) is_shut_out(_, _) join_etcd(_, _)
        is_awaited(_, _) misses_roles(_) assumes_dns(_) }
    prova::cluster::ClusterSpec { with_workers(_) zones(_) control_plane_zone(_, _) }
    prova::cluster::Configs { set(_, _, _) of(_) }
    prova::cluster::Counts { total(_) slot(_, _) role(_, _) }
    prova::cluster::Directory { counts(_) slot(_, _) role(_, _) name(_, _) find(_, _) names(_)
        machine_of(_, _) machine(_, _) machines(_) zone(_, _) zones(_) }
    prova::cluster::NodeSpec { named(String) }
    prova::cluster::Snapshot { silent(_) }
    prova::cluster::Version { OLDEST NEWEST known() older_defaults(_) }
    prova::controllers::ControllerManager { new(_, _, _) with_metrics(_, _) start(_, _, _) crash(_)
        handle(_, _, _, _) is_leader(_) works(_) caches(_) loads(_) desks(_, _) next_look(_, _, _)
        config(_) }
    prova::controllers::adoption::Claiming<Pod> { begin(_, _) answered(_, _, _) }
    prova::controllers::caches::Caches { all<Pod>(_) get<Pod>(_, _) in_namespace<Pod>(_, _)
        controlled_by<Pod>(_, _) count_controlled_by<Pod>(_, _) orphans<Pod>(_, _) pods_on(_, _)
        nodes_with_pods(_) ended_pods(_) terminating_pods(_) pods_with_claim(_, _)
        attachments_of(_, _) pod_counts(_, _) pods_with(_, _, &'static prova::api::LabelSelector)
        count_pods_with(_, _, &prova::api::LabelSelector) new() inform<u8>(_, _, _) have_synced(_)
        apply(_, _, _, _) each(_, _) object(_, _, _) objects_in(_, _, _) find(_, _, _)
        dependents(_, _) count_dependents(_, _) follow_found<u8>(_, _, _) defined_by(_, _)
        all_stored(_, _) custom_kinds(_) served(_, _) crash(_) }
    prova::controllers::caches::Change { object(_) kind(_) key(_) of<Pod>(_) }
    prova::controllers::claim::Claims<Pod> { is_settled(_) recheck(_, _, _) may_adopt(_, _)
        patches(_, _, _) }
    prova::controllers::daemonset::eligibility::Eligibility { of(_) verdict(_, _)
        is_affected(_, _, _) }
    prova::controllers::daemonset::eligibility::Mould { new(_, _) pod_for(_, _) }
    prova::controllers::daemonset::plan::Survey {
        new(_, _, std::vec::IntoIter<_>, std::vec::IntoIter<_>, _) manage(_) update(_)
        status(_, _, _) }
    prova::controllers::deployment::scale::Resize { of(_, _) apply(_, _) }
    prova::controllers::endpoint_slice::endpoints::Selectors { change(_, _, _) selecting(_, _, _) }
    prova::controllers::endpoint_slice::known::Extent { has_slice(_, _) has(_, _) }
    prova::controllers::endpoint_slice::known::Known { pod_changed(_, _) slice_changed(_, _, _)
        look(_, _, _, _) doubt(_) }
    prova::controllers::endpoint_slice::tracker::Tracker { wrote(_, _, _) deleted(_, _, _)
        compare(_, _, std::vec::IntoIter<_>) surprises(_, _, _) gone(_, _, _) forget(_, _) }
    prova::controllers::expectations::Expectations { expect_creations(_, _, _, _)
        expect_deletions(_, _, Vec<_>, _) expect(_, _, _, Vec<_>, _) creation_observed(_, _)
        creations_observed(_, _, _) deletion_observed(_, _, _) satisfied(_, _, _) forget(_, _) }
    prova::controllers::hpa::behavior::Directions { of(_) windows(_, _) }
    prova::controllers::hpa::behavior::Rules { default_up() default_down() }
    prova::controllers::hpa::behavior::ScaleEvents { store(_, _, _, _) }
    prova::controllers::hpa::decide::Draft { new(_, _) set(_, _, _, _, _) note_zero(_, _)
        tell(_, _, String) warn(_, _, String) }
    prova::controllers::hpa::replica_calc::Tolerances { of(_, _) }
    prova::controllers::job::backoff::Failures { after(_, _, _) after_times(_, _, _)
        remaining(_, _, _) }
    prova::controllers::job::course::Course { count(_) counted(_, _) begin(_) worked(_, _, _) }
    prova::controllers::job::indexes::Indexes { parse(_, _) with(_, Vec<_>) total(_) has(_, _)
        intervals(_) common(_, _) }
    prova::controllers::node_lifecycle::NodeLifecycleController { zones(_) }
    prova::controllers::node_lifecycle::health::Health { look(_, _, _, _) is_silent(_, _, _)
        restart(_, _) }
    prova::controllers::node_lifecycle::taints::TaintChange { is_empty(_) patch(_) }
    prova::controllers::node_lifecycle::zone::Count { add(_, _) state(_, _) }
    prova::controllers::node_lifecycle::zone::TaintQueue { new(_) add(_, _) lacks_taint(_, _)
        remove(_, _) head(_) done(_) again(_, _) take(_, _) }
    prova::controllers::node_lifecycle::zone::Zone { of(_) }
    prova::controllers::node_lifecycle::zone::Zones { ensure(_, _, _) queue(_, _) state(_, _)
        states(_) judge(_, _, _, _) }
    prova::controllers::pod_counts::PodCounts { of(_, _) change(_, _, _) }
    prova::controllers::reconcile::Plan<u8> { done() done_until(_) retry() last(_) then(_, _)
        saying(_, _) }
    prova::controllers::reconcile::Queue<String> { add(_, _) add_after(_, _, _) }
    prova::controllers::reconcile::Said { normal(_, _, String) warning(_, _, String) }
    prova::controllers::reconcile::Voice { about(_, _) say(_, String, String)
        warn(_, String, String) take(_) }
    prova::controllers::replicaset::ranking::Ranking { at(_) compare(_, _, _) }
    prova::controllers::replicaset::status::Counts { of(_, _, _) kept(_, _) }
    prova::controllers::revisions::Search { begin(_, _) answered(_, _, _) }
    prova::controllers::revisions::Seeking { answered(_, _) }
    prova::controllers::revisions::Wanted { new(_, _, _) find(_, _) object(_) }
    prova::controllers::runner::Runner<prova::controllers::job::JobController> { ENTRY new(_) }
    prova::controllers::taint_eviction::Notice { about(_, _) }
    prova::controllers::taint_eviction::Timer { decide(_, _, _) }
    prova::course::Attempt { wants_seeds(_) }
    prova::course::Exercise { shown_name(_, _) name_in(_, _, _) with_own_names(_, _)
        check_name(_, _) desk_file(_) blocks(_) text(_) start_text(_) worded(_, _) }
    prova::course::Progress { of(_, _) take_better(_, _, _) take_rest(_, _) tried(_, _, _, _)
        solved(_, _, _, _) next_hint(_, _, _) state(_, _) to_text(_) }
    prova::course::Record { take_what_it_lacks(_, _) }
    prova::course::State { word(_) }
    prova::course::Verdict { passed(_) }
    prova::course::answer::Answer { shown(_) is(_, _) }
    prova::course::chapter::Head { name(_, _) }
    prova::course::exercise::Both { text(_, _) }
    prova::course::exercise::Kind { answers(_) file(_) }
    prova::course::exercise::Part { word(_) }
    prova::course::exercise::Tolerance { room(_, _) }
    prova::course::quiz::QuizKind { is_right(_, _) }
    prova::course::scenario_texts::Texts { of(_) said(_, _) put_into(_, _) }
    prova::dashboard::app::App { apply(_, _, _) command(_, _) keys(_) set_keys(_, _) words(_)
        question_in(_, _, _) sit(_, _) news(_, _) progress(_) screen(_) new(_, _) open(_, _)
        go(_, _) look(_) resize(_, _, _) wants(_) effects(_) tell(_, _, String) done(_) saved(_)
        is_playing(_) digest(_) hush(_) is_busy(_) is_chasing(_) session(_, _) is_behind(_)
        tick(_, _) press(_, _) paste(_, _) stand(_, _, _) point(_, _, _) scrub(_, _) }
    prova::dashboard::cells::Hit { holds(_, _, _) }
    prova::dashboard::diagram::Passing { look(_) }
    prova::dashboard::diagram::Station { new(_, _, _) and(_, _) said(_) }
    prova::dashboard::inks::Inks { colour(_, _) lower(_, _) }
    prova::dashboard::keymap::Keymap { with(_, _, _) keys(_, _) command_of(_, _) shown(_, _)
        first(_, _, _) on_bar(_, _, _) }
    prova::dashboard::keymap::Words { text(_, prova::texts::cli::Talk)
        fill(_, prova::texts::cli::Talk, &[(_, String)]) of(_, _) key(_, _) }
    prova::dashboard::keys::Press { of(_) letter(_) shift(_) ctrl(_) plain(_) typed(_) }
    prova::dashboard::lesson::Question { text(_, _) }
    prova::dashboard::lesson::Reading { question(_) in_short(_) page(_) came(_) }
    prova::dashboard::model::Page { picture(_) targets(_) }
    prova::dashboard::model::Role { sign(_, _) }
    prova::dashboard::model::Text { plain(String) new(_, String) state(_, String, _)
        and(_, _, String) letters(_) }
    prova::dashboard::picture::Cluster { nodes(_) room(_) is_crowded(_) targets(_) }
    prova::dashboard::picture::Fault { label(_) }
    prova::dashboard::picture::Gap { long(_, _) }
    prova::dashboard::picture::Member { voters(_) }
    prova::dashboard::picture::Node { label(_) is_late(_) left(_) }
    prova::dashboard::picture::Picture { head(_) targets(_) focus(_) }
    prova::dashboard::picture::Row { long(_, _) is_whole(_) }
    prova::dashboard::picture::Standing { is_down(_) }
    prova::dashboard::picture::Zone { places(_) }
    prova::dashboard::scene::Filter { is_empty(_) lets_through(_, _) }
    prova::dashboard::scene::Scene { hides(_, _) }
    prova::dashboard::screen::Motion { climbed(_, _) descended(_, _) }
    prova::dashboard::screen::Strip { end_words(_, _) }
    prova::dashboard::screen::Tab { words(_) }
    prova::dashboard::stops::Stop { target(_) of(_, _, _) }
    prova::dashboard::task::Place { target(_) of(_) }
    prova::dashboard::task::Seeds { all() is_done(_) }
    prova::dashboard::task::Task { page(_) }
    prova::dashboard::theme::Theme { named(_) projected() basic() monochrome() next(_)
        has_colours(_) ground(_) style(_, _) chosen(_, _) }
    prova::dashboard::views::View { shown_key(_) keys(_) page(_, _) }
    prova::etcd::Disk { log(_) consistent_index(_) set_fsync(_, _) fsync(_) lose(_) is_lost(_)
        is_busy(_) }
    prova::etcd::EtcdConfig { request_timeout(_) election_ticks(_) raft(_, _) }
    prova::etcd::Member { is_removed(_) new(_, _, _) start(_, _, _) crash(_) handle(_, _, _, _)
        id(_) node(_) store(_) disk(_) disk_mut(_) config(_) waiting(_) }
    prova::etcd::Members { new(_) restored(_, _) snapshot(_, _) begin_anew(_, _) await_member(_, _)
        join(_, _) iter(_) len(_) is_empty(_) get(_, _) get_mut(_, _) newest(_)
        with(_, _, fn(&mut _) -> _) }
    prova::etcd::check::RequestLimits { check(_, _) check_size(_, _) }
    prova::etcd::lease::Lease { ttl(_) remaining(_, _) is_expired(_, _) }
    prova::etcd::lease::Lessor { new(_) is_primary(_) contains(_, _) get(_, _) len(_) is_empty(_)
        by_expiry(_) renew(_, _, _) promote(_, _, _) demote(_) take_expired(_, _, _)
        next_expiry(_) }
    prova::etcd::route::Route { of(_, fn() -> _) }
    prova::etcd::store::Applied { result(_) is_first(_) has_no_space(_) events(_) }
    prova::etcd::store::Store { answer(_, _, _) lease_time_to_live(_, _, _) lease_leases(_)
        alarms(_) has_alarm(_, _) hash_kv(_, _) db_size(_) db_size_in_use(_) defragment(_)
        beginning(Vec<_>) for_new_cluster(_, _) image(_) from_image(_, _) restore(_, _)
        know_members(_, Vec<_>) members(_) member(_, _) was_removed(_, _) voters(_) member_list(_)
        range(_, _) txn_read(_, _) new(_) apply(_, _, _) fits(_, _) revision(_) compacted(_)
        get(_, _) applied(_) versions(_) known_keys(_) lessor(_) lessor_mut(_)
        events_since(_, _, _) }
    prova::etcd::store::Versions { newest(_, _) }
    prova::etcd::watch::WatchHub<u8> { create(_, _, _, _) cancel(_, _, _, _) close(_, _)
        next_place(_, _) progress(_, _, _) report_progress(_, _) notify(_, _, _) resync(_, _) len(_)
        is_empty(_) }
    prova::hosts::ByHand { sleeps_until(_, _) needs_table(_, _) is_far(_, _, _) }
    prova::hosts::Hosts { new(_, _, _) start_person(_, _, _) start_machine(_, _, _, _)
        crash_person(_) crash_machine(_, _) watch(_, _) table(_, _) tell_person(_, _, _, _)
        tell_machine(_, _, _, _) answer_machine(_, _, _, _) }
    prova::kernel::Chance { new(_) seed(_) stream(_, _, _) }
    prova::kernel::Chunks<u8, 8> { len(_) is_empty(_) push(_, _) get(_, _) get_mut(_, _) first(_)
        drop_first(_) iter(_) from(_, _) partition_point(_, fn(&_) -> _) set(_, _, _, _) }
    prova::kernel::Cx<Msg, Note> { now(_) me(_) event(_) event_in_detail(_) send(_, _, Msg)
        stream(_, _, Msg) after(_, _, Msg) hand_over(_, _, _, Msg) chance(_, _) note(_, fn() -> _)
        note_in_detail(_, fn() -> _) tells_details(_) switch(_, _, _) is_up(_, _) is_near(_, _, _) }
    prova::kernel::Digest { fold(_, _) fold_str(_, _) fold_content(_, &String) value(_) }
    prova::kernel::Dist { draw(_, _) median(_) }
    prova::kernel::EventId { NONE }
    prova::kernel::FixedMap<String, u8> { get(_, &String) get_mut(_, &String) contains(_, &String)
        insert(_, _, _) remove(_, &String) entry_or_insert_with(_, _, fn() -> _) len(_) is_empty(_)
        clear(_) }
    prova::kernel::LinkSpec { clean(_, _) }
    prova::kernel::Links { add_site(_, _) join(_, _, _, _) parent(_, _) place(_, _, _) site_of(_, _)
        cut(_, _, _, _) slow(_, _, _, _) heal(_, _) heal_all(_) is_cut(_, _, _) severs(_, _, _) }
    prova::kernel::OrderedMap<String, u8> { new() len(_) is_empty(_) clear(_) iter(_) iter_mut(_)
        keys(_) values(_) values_mut(_) into_keys(_) into_values(_) first_key_value(_)
        last_key_value(_) pop_first(_) retain(_, fn(&_, &mut _) -> _) get(_, &String)
        get_mut(_, &String) contains_key(_, &String) insert(_, _, _) remove(_, &String) entry(_, _)
        range(_, std::ops::Range<String>) range_mut(_, std::ops::Range<String>)
        split_off(_, &String) }
    prova::kernel::OrderedSet<String> { new() len(_) is_empty(_) clear(_) iter(_) first(_) last(_)
        pop_first(_) retain(_, fn(&_) -> _) contains(_, &String) insert(_, _) remove(_, &String)
        range(_, std::ops::Range<String>) difference(_, _) is_subset(_, _) }
    prova::kernel::Purpose { LINK named(_) }
    prova::kernel::Queue<u8> { new() len(_) is_empty(_) push(_, _, _) pop(_) next_at(_) }
    prova::kernel::Shared<u8> { new(_) is(_, _) into_inner(_) }
    prova::kernel::SharedMap<String, u8> { get(_, &String) get_mut(_, &String) insert(_, _, _)
        get_or_default(_, _) remove(_, &String) len(_) is_empty(_) clear(_) }
    prova::kernel::Sim<prova::cluster::Cluster> { new(_, _, _, _) now(_) world(_) world_mut(_)
        links_mut(_) links(_) digest(_) delivered(_) pending(_) seed(_) next_at(_) last_event(_)
        observe(_, _) state(_, _) leave_out(_, _) boot(_) step(_, &mut prova::kernel::Quiet)
        standstill(_) run_until(_, _, &mut prova::kernel::Quiet) advance_to(_, _) inject(_, _, Msg)
        inject_because(_, _, _, Msg) crash(_, _) restart(_, _) pause(_, _) resume(_, _)
        intervene(_, _, _) note(_, _, _) flush(_, &mut prova::kernel::Quiet) run_for(_, _) }
    prova::kernel::SimTime { ZERO MAX from_nanos(_) from_secs(_) as_nanos(_) as_secs(_)
        as_secs_f64(_) since(_, _) saturating_sub(_, _) }
    prova::kernel::Slot { OUTSIDE index(_) }
    prova::kernel::SortedMap<String, u8> { len(_) is_empty(_) get(_, &String) add(_, _, _)
        get_mut(_, &String) pop_first(_) insert(_, _, _) remove(_, &String) iter(_) keys(_)
        into_keys(_) from(_, &String) }
    prova::kernel::Span { ZERO MAX nanos(_) micros(_) millis(_) secs(_) mins(_) hours(_) as_nanos(_)
        as_millis(_) as_secs(_) as_secs_f64(_) is_zero(_) saturating_sub(_, _) saturating_mul(_, _)
        scaled(_, _, _) }
    prova::kernel::Stream { new(_, _, _) bits(_) below(_, _) index(_, _) between(_, _, _)
        happens(_, _) }
    prova::kernel::Timer { arm(_, &mut prova::kernel::Cx<Msg, Note>, _, fn(_) -> Msg) stop(_)
        armed(_) rings(_, _) }
    prova::kubectl::Kubectl { new(_) start(_, _, _) crash(_) busy(_) handle(_, _, _, _)
        hear_etcd(_, _, _) }
    prova::kubectl::merge::Strategy { TYPED CUSTOM merged(_, _, _, _) }
    prova::kubelet::Config { lease_renew_interval(_) memory_for_pods(_, _) memory_kept_free(_)
        disk_kept_free(_, _) allocatable(_, _) }
    prova::kubelet::Kubelet { lets_go(_) shutdown_grace_period(_) put_manifest(_, _)
        remove_manifest(_, _) new(_, _, _) start(_, _, _) handle(_, _, _, _) crash(_) registers(_)
        wipe(_) fresh_node(_) facts(_) node(_) }
    prova::kubelet::NodeFacts { new(_, _, _, _) in_zone(_, String, String) numbered(_, _)
        as_known(_, _) pod_prefix(_) }
    prova::kubelet::Requests { of(_) plus(_, _) }
    prova::kubelet::Thresholds { initial(_) result(_, _) observe(_, _, _, _) }
    prova::kubelet::pressure::Contender { of(_, _, _, _) }
    prova::kubelet::pressure::Pressure { observe(_, _, _, _) }
    prova::lab::Change { begins_anew(_) }
    prova::lab::Judge { new(Vec<_>) is_due(_, _, _) look(_, _, _) verdict(_, _, _) }
    prova::lab::Kept { of(_, _) }
    prova::lab::Mark { is_called(_, _) }
    prova::lab::Measure { of(_, _) }
    prova::lab::Outcome { is_broken(_) }
    prova::lab::Report { passed(_) }
    prova::lab::Run { new(_, _) plan(_) actions(_) sim(_) is_large(_) seen(_) now(_) is_over(_)
        step(_) play_until(_, _) play_on(_, _) finish(_) report(_) steps(_) bookmarks(_)
        disturb(_) }
    prova::lab::RunsBySeed { begin(_, _, _) go_on(_, _) }
    prova::lab::Sample { failed(_) }
    prova::lab::Scout { go_on(_, _) run(_) }
    prova::lab::Sweep { values(_, _) failed(_) }
    prova::lab::Timeline { fork(_, _) fork_off(_, _) go_on(_, _, _) go_to_frontier(_)
        begin_search(_, _, _) search_on(_, _, _) scout(_, _) new(_, _) run(_) known(_) cursor(_)
        frontier(_) checkpoints(_) end(_) is_explored(_) explore(_, _) explore_all(_) seek(_, _)
        seek_step(_, _) forward(_) back(_) next_fact(_, fn(_, &_) -> _)
        previous_fact(_, fn(_, &_) -> _) first(_, _) last(_, _) marks(_) set_bookmark(_, String)
        take_bookmarks_of(_, _) act(_, _) actions(_) }
    prova::lab::UserAction { new(_, String) }
    prova::lab::UserActions { len(_) is_empty(_) iter(_) written_into(_, _) }
    prova::lab::Why { is_fault(_) }
    prova::metrics::MetricsServer { new(_, _) start(_, _, _) crash(_) handle(_, _, _, _)
        usage(_, _, _, _) }
    prova::observe::Alike { asked(_) }
    prova::observe::Answers { all(_) }
    prova::observe::Asked { of(_) and(_, _) }
    prova::observe::Backlog { waiting(_) failing(_) rolling(_) bare_sets(_) }
    prova::observe::Change { either(_) }
    prova::observe::Delivery { is_timer(_) }
    prova::observe::Disks { databases(_) orders_by_hand(_, _) read(_, _, _, _) }
    prova::observe::Fact { is_about(_, _, _) }
    prova::observe::Facts { new(_) len(_) is_empty(_) get(_, _) iter(_) causes(_, _)
        consequences(_, _) newest(_, _, _) fault_on(_, _) behind(_, _) first_fault(_)
        is_beginning(_, _) }
    prova::observe::Flow { seconds(_) of_late(_, _) sum_of_late(_, _) }
    prova::observe::Folders { whole(_, _) inside(_, _) keys_in(_, _) }
    prova::observe::History { operations(_) }
    prova::observe::Invariants { violations(_) }
    prova::observe::Latency { add(_, _) count(_) percentile(_, _) }
    prova::observe::Metrics { new(_) write_gap(_) leaderless_until(_, _) last_unready_end(_)
        all_requests(_) requests_of(_, _) near_of(_, _) pods_since(_, _, _) latency(_, _, _)
        events_between(_, _, _, fn(&_) -> _) event_beyond(_, _, _, fn(&_) -> _) raft_leader_known(_)
        lease_leader(_, _) holder_lost(_, _, _) leader_lost(_, _, _) }
    prova::observe::Model { new(_) revision(_) writes(_) apply(_, _, _) in_phase(_, _) seal(_, _, _)
        keep_order(_) get(_, _, _) named(_, _, _) changed(_, _, _) all(_, _) keys(_, _)
        in_namespace(_, _, _) of<Pod>(_) everything(_) records(_, _) slices_of(_, _)
        ready_endpoints(_, _) count(_, _) backlog(_) tally(_) pods_on(_, _) pods_of(_, _, _)
        count_pods_of(_, _, fn(_, _) -> _) }
    prova::observe::Observation { new(_, _) know(_, _) count_keys(_, _) changes(_)
        watch_step(_, _) }
    prova::observe::PodState { of(_) }
    prova::observe::RequestCounts { lost(_) lately(_) availability(_) }
    prova::observe::Tally { nodes(_) on(_, _) keys_on(_, _) }
    prova::observe::Tape { new(_) deliveries(_) calls(_) delivery(_, _) call(_, _) sent_at(_, _) }
    prova::observe::Told { field(_, _) }
    prova::observe::Upkeep { downtime(_, _) }
    prova::observe::Ways { of(_, _) }
    prova::proxy::NetworkPlugin { enforces(_) }
    prova::proxy::Proxy { new(_, _, _) with_policies(_, _) with_ingresses(_, _) with_gateways(_, _)
        start(_, _, _) handle(_, _, _, _) crash(_) }
    prova::raft::Body<Command, u8> { name(_) }
    prova::raft::Config { new(_) validate(_) }
    prova::raft::Entry<Command> { size(_) position(_) data(_) }
    prova::raft::Node<Command, u8> { campaign(_) forget_leader(_) reconfigure(_, _) has_ready(_)
        ready(_) persisted(_, _) applied(_, _) create_snapshot(_, _, _) forget_content(_, _, _)
        compact(_, _) read_index(_, _) report_unreachable(_, _) report_snapshot(_, _, _) id(_)
        config(_) voters(_) term(_) vote(_) role(_) leader(_) commit(_) applied_index(_)
        stable_index(_) first_index(_) last(_) term_at(_, _) entries(_) snapshot(_) hard_state(_)
        progress(_) votes(_) transferee(_) election_elapsed(_) election_timeout(_)
        transfer_leader(_, _) start(_, _) restart(_, _, _) tick(_, fn(_) -> _) step(_, _)
        propose(_, _) }
    prova::raft::Progress { inflight(_) is_inflight_full(_) is_paused(_) }
    prova::raft::ProgressState { name(_) }
    prova::raft::Role { name(_) }
    prova::raft::Storage<Command, u8> { new(_) hard_state(_) snapshot(_) entries(_) voters(_)
        last_index(_) save(_, _) save_snapshot(_, _) forget_content(_, _, _) compact(_, _) }
    prova::raft::VoterSet { new(Vec<_>) with_learners(_, Vec<_>) learners(_) everybody(_)
        is_member(_, _) ids(_) contains(_, _) is_only(_, _) majority(_) committed(_, fn(_) -> _)
        tally(_, fn(_) -> _) }
    prova::raft::Votes { record(_, _, _) get(_, _) answers(_) }
    prova::runtime::ImageModel { size(_, _) pull_time(_, _) }
    prova::runtime::Routes { to(Vec<_>) machine_of(_, _) }
    prova::runtime::Runtime { aboard(_, _) dial(_, _, _, _) name_servers(_, _) always_asks(_)
        answers_at_once(_, _, _) take_over(_, _) keep_image(_, _) miss_image(_, _)
        listens_at(_, _, _) new(_, _) start(_, _, _) handle(_, _, _, _) crash(_) wipe(_)
        daemon_up(_) running(_) rules(_, _) dns_ttl(_) }
    prova::runtime::shell::Files { unseen(_, _) and_others(_, _) after(_, _) }
    prova::scenario::Loaded<u8> { has_errors(_) }
    prova::scenario::Plan { entry(_, _) applies(_) clients_inside(_) is_open(_, _, _) }
    prova::scenario::check::Check { snapshot(_, _) resource(_, _) kind(_, _) etcdctl(_, _)
        is_a_member(_, _) node(_, _) zone(_, _) target(_, _) is_a_program(_, _) has_a_disk(_, _)
        object(_, _) field(_, _, _) scalable(_, _) deployment(_, _) service_account(_, _)
        rolling(_, _) pod_owner(_, _) container(_, _, _) service(_, _) traffic(_, _)
        fault_name(_, _) image(_, _) reason(_, _) label_key(_, _) rate(_, _) machine_of(_, _)
        on_both_sides(_, _, _) window(_, _, _) roles_alone(_) trail(_) bounds(_, [_; 1])
        empty_side(_) does_nothing(_, _) }
    prova::scenario::diagnostic::Diagnostic { error(_, _) warning(_, _) note(_, _) arg(_, _, String)
        words(_, _) message(_, _) suggest(_, Vec<_>) also(_, _, _) also_if(_, _, _) }
    prova::scenario::diagnostic::Diagnostics { new() push(_, _) extend(_, Vec<_>) has_errors(_)
        count(_, _) iter(_) into_sorted(_) }
    prova::scenario::doubt::Doubt { turns(_, _, _) }
    prova::scenario::expect::Expectation { word(_) note_mut(_) }
    prova::scenario::expect::path::FieldPath { find(_, _) }
    prova::scenario::faults::Targets { of(_) program(_, _) node(_, _) member(_, _) two_places(_, _)
        workload(_, _) image(_, _) }
    prova::scenario::file::BeforeKubernetes { count(_, _) plan(_, _) }
    prova::scenario::file::Bookmark { is_called(_, _) }
    prova::scenario::file::Rate { curve(_, _) }
    prova::scenario::hands::Hands { save_snapshot(_, _) serves(_, _) is_shut_out(_, _)
        lose_disk(_, _) lacks_keys_of(_, _) restore_snapshot(_, _, _, _) encrypt(_, _, _, _)
        of_role(_, _) new(_, _, _) act(_, _) go_on(_, _) world(_) processes(_, _) sites(_, _)
        pods(_, _, _) objects(_, _) brought(_) strike(_, _, _) tell(_, _, _, _)
        tell_of_pods(_, _, _, _) crash(_, _) start(_, _) pause(_, _) resume(_, _) cut(_, _, _, _)
        slow(_, _, _, _) heal(_, _) set_fsync(_, _, _) change_manifests(_, _, _, fn(&mut _) -> _)
        runtime_of(_, _) misbehave(_, _, _, _) behave(_, _, _, _, _)
        grows(_, _, _, _, fn(_, _) -> _) shut_down(_, _, _, _, _) set_rate(_, _, _, _)
        set_metric(_, _, _, _) tell_api_servers(_, _) set_authorizer(_, _) now(_) types(_, _)
        type_for_each(_, _, fn(_, _) -> _) ends(_, _, _, _) later(_, _, _) }
    prova::scenario::plan::PlannedStep { strikes(_) }
    prova::scenario::settings::Setting { full_name(_) as_read(_, _) accepts(_, _) }
    prova::scenario::source::Files { new() add(_, String, String) replace(_, _, String) get(_, _)
        iter(_) }
    prova::scenario::source::SourceFile { new(String, String) position(_, _) line(_, _)
        line_start(_, _) whole(_) slice(_, _) }
    prova::scenario::source::Span { new(_, _) to(_, _) }
    prova::scenario::source::Texts { new() with(_, String, String) }
    prova::scenario::steps::Action { WORDS FAULTS word(_) whom(_) simpler(_) written(_) offers(_) }
    prova::scenario::steps::Chosen { target(_) target_in(_, _) object(_) }
    prova::scenario::steps::Offer { new(_, _, _) open(_, _, _) }
    prova::scenario::target::Target { simpler(_) is_of_machines(_) is_late(_) }
    prova::scenario::tree::Node { BROKEN entries(_) items(_) entry(_, _) get(_, _) at(_, _) text(_)
        int(_) json(_) type_word(_) }
    prova::scenario::tree::de::Cx { new(_, _) place(_, _) is_spoiled(_, _) spoil(_, _) }
    prova::scenario::tree::path::Path<'static> { key(_, _) index(_, _) }
    prova::scenario::tree::spanned::Spanned<u8> { bare(_) }
    prova::scenario::values::ObjectRef { is_pattern(_) matches(_, _, _, _) }
    prova::scheduler::Config { client(_) leader(_, _) queue(_) profile(_) }
    prova::scheduler::Scheduler { new(_, _, String) start(_, _, _) crash(_) handle(_, _, _, _)
        is_leader(_) queue(_) snapshot(_) }
    prova::scheduler::claims::Claims { set_claim(_, _, _) set_volume(_, _, _) set_class(_, _, _)
        set_drivers(_, _, _) drivers(_) get(_, _, _) provisioner(_, _) volumes_of(_, _) wishes(_, _)
        assume(_, _, _, _) }
    prova::scheduler::claims::Wishes { are_near(_, _, _) choose(_, _, _) have_room(_, _, _)
        can_be_weighed(_) use_by_class(_, _, _) }
    prova::scheduler::config::CycleCost { of(_, _) }
    prova::scheduler::cycle::Algorithm { new(_) schedule(_, _, _, _, fn() -> _)
        suits_nominated(_, _, _, _, _) suitable(_) refused(_) table(_) work(_) }
    prova::scheduler::devices::Devices { served_by_classes(_, _) claim(_, _) wishes(_, _) }
    prova::scheduler::devices::Wishes { are_near(_, _, _) choose(_, _) on(_, _, _)
        have_alternatives(_) rank(_, _) reserved(_, _, _, _) }
    prova::scheduler::events::ClusterEvent { of_node_update(_, _) concerns(_) }
    prova::scheduler::followed::Followed { set(_, _, _, _) replace(_, _, _) has_listed(_, _)
        get(_, _, _) all(_, _) }
    prova::scheduler::framework::FilterStates { counts_nodes(_) }
    prova::scheduler::framework::PluginId { entry(_) name(_) }
    prova::scheduler::framework::PluginSet { insert(_, _) contains(_, _) is_empty(_) is_within(_, _)
        meets(_, _) iter(_) }
    prova::scheduler::framework::Profile { pre_filter(_, _, _) filter(_, _, _, _) hint(_, _, _, _) }
    prova::scheduler::framework::ScoreTable { columns(_) }
    prova::scheduler::images::ImageState { is_on(_, _) }
    prova::scheduler::images::Images { get(_, _) }
    prova::scheduler::node_info::HostPort { conflicts(_, _) }
    prova::scheduler::node_info::NodeId { index(_) }
    prova::scheduler::node_info::NodeInfo { named(_, _) set_node(_, _) labels(_) taints(_)
        pod_count(_) value(_, _) values(_) has_free(_, _) add_pod(_, _) remove_pod(_, _) }
    prova::scheduler::node_info::PodInfo { of(_) differs_only_in_status(_, _) renewed(_, _) }
    prova::scheduler::node_order::NodeOrder { list(_) }
    prova::scheduler::nominated::Nominated { insert(_, _, _) remove(_, _) node_of(_, _)
        below(_, _, _) respected<u8>(_, _, _, fn(&mut _) -> _) }
    prova::scheduler::plugins::node_affinity::NodeAffinity { node_change_helps(_, _, _, _) }
    prova::scheduler::plugins::node_resources_balanced_allocation::NodeResourcesBalancedAllocation {
        config_errors(_) state_of(_, _) }
    prova::scheduler::plugins::node_resources_fit::NodeResourcesFit { config_errors(_)
        insufficient(_, _, _) }
    prova::scheduler::plugins::pod_topology_spread::FilterState { counts(_, _) }
    prova::scheduler::plugins::resource_score::Asked { is_some(_) on(_, _, _) }
    prova::scheduler::queue::Queue { hold_back(_, _, _) wake(_, _, _) new(_) sizes(_) contains(_, _)
        add(_, _, _) remove(_, _) pop(_) is_ready(_) decided(_, _) give_back(_, _, _, _, _)
        on_event(_, _, _, _) flush(_, _) next_flush(_, _) }
    prova::scheduler::resource::PodRequests { of(_) takes_less_than(_, _) }
    prova::scheduler::resource::Resources { of(_) scalar(_, _) amount(_, _) add(_, _)
        subtract(_, _) }
    prova::scheduler::selectors::Selectors { set_service(_, _, _) set_replica_set(_, _, _)
        set_owner(_, _, _, _) default_selector(_, _) }
    prova::scheduler::snapshot::Snapshot { set_node(_, _) has_seen_mild_taints(_) remove_node(_, _)
        set_pod(_, _) assume(_, _, _) is_assumed(_, _) remove_pod(_, _) order(_) listed(_)
        node(_, _) changes_of(_, _) places(_) find(_, _) present(_) pod(_, _) keeping_away(_)
        with_likings(_) present_node_of(_, _) value_of(_, _, _) set_namespace(_, _, _)
        namespace_labels(_, _) node_of(_, _) has_pods_below(_, _) pod_count(_) images(_) topology(_)
        spread(_) topology_key(_, _) spread_group(_, _, _) spread_by_value(_, _, _) }
    prova::scheduler::spread_index::SpreadIndex { on_node(_, _, _) by_node(_, _) }
    prova::scheduler::topology::KeyId { index(_) }
    prova::scheduler::topology::Topology { key(_, _) len(_) is_empty(_) value_on(_, _, _)
        values_by_node(_, _) nodes_by_value(_, _) is_everywhere(_, _) value_name(_, _, _) }
    prova::scheduler::topology::ValueId { MISSING index(_) }
    prova::scheduler::verdict::FitError { count(_, _, _) }
    prova::scheduler::verdict::Reason { texts(_) }
    prova::scheduler::verdict::Rejection { unschedulable(_, _) unresolvable(_, _) code(_) }
    prova::scheduler::verdict::Shortage { is_none(_) }
    prova::tell::Tone { sign(_) is_trouble(_) word(_, _) }
    prova::tell::drain::Drain { text(_, _) }
    prova::texts::Lang { from_code(_) code(_) }
    prova::texts::Pair { template(_, _) fill(_, _, &[(_, String)]) }
    prova::texts::dashboard::views::compare::Turn { of_flag(_) }
    prova::traffic::Stats { lost(_) latency(_, _) }
    prova::traffic::Traffic { new(_, _) start(_, _, _) handle(_, _, _, _) crash(_) stats(_) rate(_)
        under_way(_) client(_) }
    prova::wire::Msg { label(_) }
    prova::wire::api::ApiCall { verb(_) kind(_) key(_) digest(_, _) is_mutating(_) shows_object(_)
        subresource(_) }
    prova::wire::api::ApiReply { label(_) digest(_, _) }
    prova::wire::api::ApiRequest { spelling(_) }
    prova::wire::api::ClientTimer { digest(_, _) }
    prova::wire::api::Patch { part(_) }
    prova::wire::api::Status { new(_, String) }
    prova::wire::api::StatusReason { code(_) }
    prova::wire::api::WatchChange { object(_) version(_) }
    prova::wire::apiserver::ApiServerIn { label(_) digest(_, _) }
    prova::wire::authorizer::AuthorizerIn { label(_) digest(_, _) }
    prova::wire::autoscaler::AutoscalerIn { label(_) digest(_, _) }
    prova::wire::balancer::BalancerIn { label(_) digest(_, _) }
    prova::wire::cloud::CloudIn { label(_) digest(_, _) }
    prova::wire::controllers::ControllersIn { label(_) digest(_, _) }
    prova::wire::cri::ContainerIndex { of(_, _) must_not_be_root(_, _) secured(_, _, _)
        is_init(_, _) }
    prova::wire::cri::CriCall { label(_) digest(_, _) }
    prova::wire::cri::RuntimeReply { label(_) digest(_, _) }
    prova::wire::etcd::Code { name(_) }
    prova::wire::etcd::Command { new(_, _) size(_) }
    prova::wire::etcd::Compare { new(String, _, _) }
    prova::wire::etcd::DeleteRangeRequest { new(_) }
    prova::wire::etcd::EtcdError { code(_) is_of_the_cluster(_) }
    prova::wire::etcd::EtcdIn { label(_) digest(_, _) }
    prova::wire::etcd::EtcdReply { digest(_, _) }
    prova::wire::etcd::EtcdResponse { header(_) header_mut(_) }
    prova::wire::etcd::Event { kind(_) is_create(_) }
    prova::wire::etcd::KeyRange { single(String) prefix(String) from_key(String)
        until(String, String) all() from_wire(String, _) is_single(_) contains(_, _) is_void(_)
        lacks_key(_) end_size(_) }
    prova::wire::etcd::KeyValue { tombstone(_, _) is_tombstone(_) }
    prova::wire::etcd::Mutation { wire_size(_) }
    prova::wire::etcd::PutRequest { new(String, String) }
    prova::wire::etcd::RangeFilter { is_none(_) }
    prova::wire::etcd::RangeRequest { new(_) }
    prova::wire::etcd::ResponseHeader { at(_) }
    prova::wire::etcd::TxnRequest { is_read_only(_) is_serializable(_) }
    prova::wire::etcd::Value { empty() size(_) written_at(_, _) object_at(_, _) is_empty(_)
        as_text(_) as_object(_) seal(_) feed(_, _) }
    prova::wire::etcd::WatchCreate { new(_) }
    prova::wire::etcd::WatchResponse { is_progress(_) }
    prova::wire::gateway::GatewayProgram { of(_) refuses(_, _) }
    prova::wire::gateway::GatewayTable { is_empty(_) set(_, _, _, _) set_namespace(_, _, _)
        classes_of(_, _) gateways_of(_, _) routes(_) parent(_, _, _) attach(_, _, _, _)
        fault(_, _, _, _) lead(_, _, _, fn(_) -> _) hosts(_, _, _) }
    prova::wire::hosts::Hand { is_human_action(_) is_set_up(_) }
    prova::wire::hosts::HostsIn { label(_) digest(_, _) }
    prova::wire::image_facts::Facts { refuses(_, _, std::vec::IntoIter<_>, std::vec::IntoIter<_>)
        lacks(_, _, _) }
    prova::wire::ingress::IngressTable { set_ingress(_, _, _) set_class(_, _, _) belongs(_, _, _)
        lead(_, _, _) }
    prova::wire::ingress::Url { read(_) }
    prova::wire::kubectl::KubectlIn { label(_) digest(_, _) }
    prova::wire::kubelet::KubeletIn { label(_) digest(_, _) }
    prova::wire::login::Login { issued() }
    prova::wire::metrics::MetricsIn { label(_) digest(_, _) }
    prova::wire::network_policies::Policies { set_rules(_, _, _) set_pod(_, _, _)
        set_namespace(_, _, _) pod(_, _) bars_leaving(_, _, _) bars_entering(_, _, _, _)
        bars_names(_, _) }
    prova::wire::node_use::PodUse { memory(_) disk(_) }
    prova::wire::node_use::Share { available(_) }
    prova::wire::note::RequestNote { told_of(_) }
    prova::wire::proxy::Balancing { scheduler(_) }
    prova::wire::proxy::ProxyIn { label(_) digest(_, _) }
    prova::wire::restored::Lost { of(_) }
    prova::wire::runtime::AppSaid { over(_, _) }
    prova::wire::runtime::Rules { get(_, _) shared(_, _) set(_, _, _) policies(_) set_policies(_, _)
        ingress_rules(_) set_ingress_rules(_, _) gateways(_) set_gateways(_, _) endpoints(_) mark(_)
        set_mark(_, _) }
    prova::wire::runtime::RuntimeIn { label(_) digest(_, _) }
    prova::wire::runtime::ServiceRules { new(_, _) }
    prova::wire::scheduler::SchedulerIn { label(_) digest(_, _) }
    prova::wire::traffic::RateCurve { constant(_) between(_, _, _) at(_, _) }
    prova::wire::traffic::TrafficIn { label(_) digest(_, _) }
    prova::wire::webhook::Review { digest(_, _) }
}

trait_methods! {
    prova::api::Describe { FACTS COLUMNS TYPICAL_SIZE conditions(_) conditions_mut(_) template(_)
        pod_spec(_) pod_spec_mut(_) replicas(_) set_replicas(_, _) progress(_) prepare_for_create(_)
        prepare_for_update(_, _) take_status(_, _) same_spec(_, _) complete(_) check(_, _)
        check_update(_, _, _) }
    prova::api::Resource { KIND meta(_) meta_mut(_) of(_) out_of(_) into_object(_) key(_) }
    prova::api::cel::Fields { field(_, _) }
    prova::api::cel::Sizes { field(_, _) items(_) is_list(_) most(_) }
    prova::api::cel::Variables { get(_, _) decide(_, _, _) }
    prova::controllers::caches::Cached { cache(_) }
    prova::controllers::caches::Selects { selects(_, _) names(_, _) }
    prova::controllers::reconcile::Controller { NAME EVENT_SOURCE ACCOUNT KINDS MAX_RETRIES
        LOOK_TIME new(_) workers(_) caller(_, _) spelled(_) retry_limit() period(_) hears_of(_)
        observe(_, _, _, _) tick(_, _, _) looks_through(_, _, _) reconcile(_, _, _)
        resume(_, _, _, _, _) questions(_) told(_, _, _, _) }
    prova::controllers::replicaset::Replicated { CONTROLLER EVENT_SOURCE workers(_) as_set(_)
        of_set(_) }
    prova::controllers::runner::Run { boxed(_) name(_) event_source(_) period(_, _) observe(_, _, _)
        hears_of(_, _) tick(_, _) take(_, _) cause(_, _) work(_, _, _) answer(_, _, _, _)
        questions(_) told(_, _, _, _) send(_, _) in_life(_, _) next_due(_, _) load(_) desk(_, _) }
    prova::kernel::Message { digest(_, _) }
    prova::kernel::Observer<prova::cluster::Cluster> { before(_, _) after(_, _, _) }
    prova::kernel::World { deliver(_, _, _) start(_, _, _, _) crash(_, _) refused(_, _, _) }
    prova::raft::Data { size(_) changes_members(_) }
    prova::scenario::expect::Demand { check(_, _) note(_) begins(_) }
    prova::scenario::faults::Fault { draw(_, _) simpler(_) written(_) }
    prova::scenario::source::Sources { read(_, _) keep_instead(_, _, _) }
    prova::scenario::steps::Act { NAME TOLD OF_OBJECTS ON_PLAIN_MACHINES check(_, _) effect(_)
        whom(_) names(_, _) carry_out(_, _) offers(_) }
    prova::scheduler::framework::FilterPlugin { pre_filter(_, _, _) filter(_, _, _, _)
        hint(_, _, _) }
    prova::scheduler::framework::ScorePlugin { pre_score(_, _, _, _) score(_, _, _, _) OF_ONE_NODE
        same_for_all(_, _, _) score_all(_, _, _, _, _) normalize(_, _, _) }
    prova::texts::Key { ALL pair(_) name(_) text(_, _) fill(_, _, &[(_, String)]) }
    prova::wire::setting::SettingValue { EXPECTED IS_QUANTITY read(_) write(_) }
}
