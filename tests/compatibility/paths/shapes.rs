//! The number of parameters of the functions that were public in 0.1.0 and have been hidden since 0.2.0.
//! Never remove an entry from this list.

/// Fails to compile if a function cannot be cast to a function pointer with the listed number of parameters.
macro_rules! functions {
    ($($($module:ident)::+ { $($name:ident($($parameter:tt)*))+ })+) => {
        $(const _: () = {
            use $($module)::+ as module;
            $(let _: fn($($parameter),*) -> _ = module::$name;)+
        };)+
    };
}

functions! {
    prova::course { more_seeds(_ _ _) work(_ _ _) }
    prova::course::answer { load(_ _) }
    prova::course::attempt { attempt(_ _ _) class_seeds(_ _) first_seed(_) on_seed(_ _ _ _) }
    prova::course::chapter { chapter(_) parse(_ _) }
    prova::course::correction { parse(_ _) }
    prova::course::english { english(_) }
    prova::course::exercise { exercise(_) parse(_ _) spoken(_ _) }
    prova::course::judge { judge(_ _ _ _) moment(_ _) shelved(_ _) }
    prova::course::program { play(_ _ _ _) }
    prova::course::progress { fingerprint(_) parse(_ _) }
    prova::course::questions { offered(_) }
    prova::course::quiz { of_chapter(_) parse(_ _) spoken(_ _) }
    prova::course::row { parse(_ _) }
    prova::course::salvage { salvage(_ _) }
    prova::course::scenario_texts { bookmark_names() }
    prova::course::shelf { add_own(_) chapters() exercise_ids() is_own(_) path_of(_ _) quizzes()
        scenarios() text(_) }
    prova::course::verify { own_lessons(_) verify(_ _ _) }
    prova::dashboard::bindings { binding_of(_) row_named(_) row_names() }
    prova::dashboard::cells { draw(_ _ _) }
    prova::dashboard::frame { ansi(_) svg(_ _) text(_) }
    prova::dashboard::keyfile { parse(_ _) }
    prova::dashboard::keymap { view_of(_) }
    prova::dashboard::keys { line_of_keys(_) named(_) names() }
    prova::dashboard::lesson { notes_page(_ _ _ _) paragraphs(_ _) retold(_ _ _) }
    prova::dashboard::notable { interesting(_ _ _) matters(_) }
    prova::dashboard::picture::said { sentences(_ _) }
    prova::dashboard::plain { choice(_ _) numbered(_) sentences(_) }
    prova::dashboard::screen { of_width(_) page_tier(_) panels(_) tier(_) }
    prova::dashboard::speak { speak(_ _) spoken(_ _) }
    prova::dashboard::stops { first_stop(_) paragraph(_ _) stops(_) }
    prova::dashboard::task { hints(_ _ _) word(_) }
    prova::dashboard::theme { rgb(_) }
    prova::dashboard::views { ballot(_) compare_page(_ _ _) election(_) futures_page(_ _ _)
        known_beside(_ _) last_events(_) last_happened(_) view_named(_) }
    prova::tell::cause { nearest_cause(_ _ _) sentence(_ _ _) }
    prova::tell::demands { object_of(_) sentence(_ _) service_of(_) title(_ _) }
    prova::tell::drain { drains(_) }
    prova::tell::form { cores(_ _) count(_ _) moment(_ _) number(_ _) percent(_ _) rate(_ _)
        rough(_ _) short(_ _) span(_ _) stamp(_ _) tenths(_ _) }
    prova::tell::keys { inside(_ _) tree(_ _ _) }
    prova::tell::sentence { barred_words(_ _) field(_ _) lost_words(_ _) object(_ _)
        one_sentence(_ _) target_words(_ _) why_lost(_ _) workload_of(_ _ _ _) }
    prova::tell::sights { sentence(_ _) }
    prova::tell::state { name(_ _) rows(_ _ _) why_not_ready(_ _) }
    prova::tell::way { record(_ _) sections(_ _ _) }
    prova::book::claim { prove(_ _ _ _) prove_all(_ _ _ _) }
    prova::book::coverage { carried(_) uncovered(_) unshown(_ _) untaught(_ _ _) }
    prova::book::directive { directives(_) parts(_) words(_) }
    prova::book::drawing { draw(_ _) }
    prova::book::finish { sections(_) with_headings(_) with_voices(_) }
    prova::book::input { value(_ _ _) }
    prova::book::lean { lean(_) }
    prova::book::model { unfinished(_) }
    prova::book::number { renewed(_ _ _) spoken(_) write(_ _) }
    prova::book::page { carried_out(_ _) escape(_) page(_ _) with_places(_) }
    prova::book::play { measure(_ _) plan(_ _ _) }
    prova::book::question { question(_) }
    prova::book::scene { act(_ _) time_of(_ _) }
    prova::book::search { find(_ _) fits(_ _) index(_) words(_) }
    prova::book::sheet { sheets(_) }
    prova::book::shelf { scenario_file(_) }
    prova::book::show { bet(_ _) dial(_ _) filled(_ _) inline(_) }
    prova::book::stage { parse(_ _) }
    prova::book::typed { typed(_) }
    prova::cli { main() }
    prova::book::build { build(_ _ _) }
    prova::book::serve { serve(_ _) }
    prova::apiserver::keys { key(_ _) pairs(_) prefix(_) }
    prova::client { jitter(_ _ _) requeue_delay(_ _ _) }
    prova::cluster { kube_system(_) }
    prova::controllers::adoption { creations(_ _) deletions(_ _ _ _) matters(_ _) }
    prova::controllers::attach_detach { attachment(_ _ _) needs_disks(_) }
    prova::controllers::claim { owner_reference(_ _) }
    prova::controllers::claim_users { claims(_) }
    prova::controllers::cronjob { by_start(_ _) }
    prova::controllers::cronjob::missed { next(_ _ _) starts(_ _ _ _) }
    prova::controllers::daemonset::eligibility { target_node(_) }
    prova::controllers::daemonset::plan { has_failed(_) }
    prova::controllers::deployment::history { max_revision(_) revision(_)
        set_new_annotations(_ _ _ _) superfluous(_ _) }
    prova::controllers::deployment::recreate { scale_down_old(_) }
    prova::controllers::deployment::rolling { cleanup_unhealthy(_ _) reconcile_new(_ _ _)
        reconcile_old(_ _ _ _) scale_down_old(_ _ _) step(_ _ _) }
    prova::controllers::deployment::scale { active_or_latest(_ _) fraction(_ _) is_saturated(_ _)
        is_scaling_event(_ _) proportion(_ _ _ _) scale(_ _ _) }
    prova::controllers::deployment::status { calculate(_ _ _ _) condition(_ _ _ _)
        has_progress_deadline(_) is_complete(_ _) is_progressing(_ _) is_timed_out(_ _ _)
        requeue_after(_ _) rollout(_ _ _ _) set_condition(_ _) }
    prova::controllers::deployment::template { compute_hash(_ _) equal_ignore_hash(_ _)
        find_new(_ _) find_old(_ _) hash(_ _) safe_encode(_) }
    prova::controllers::deployment::util { active(_) actual_replica_count(_)
        available_replica_count(_) by_creation(_ _) by_size_newer(_ _) by_size_older(_ _)
        is_rolling_update(_) max_replicas(_) max_surge(_) max_unavailable(_) min_available(_)
        new_rs_new_replicas(_ _ _) ready_replica_count(_) replica_count(_) replicas_annotations(_)
        replicas_annotations_need_update(_ _ _) resolve_fenceposts(_ _ _)
        set_replicas_annotations(_ _ _) }
    prova::controllers::disruption::count { failed(_ _ _) status(_ _ _ _) }
    prova::controllers::endpoint_slice::endpoints { belongs(_) differ(_ _) endpoint(_ _ _) id(_)
        ports(_ _) selects(_) }
    prova::controllers::endpoint_slice::packing { changes(_ _ _ _) labels(_) same_labels(_ _) }
    prova::controllers::endpoint_slice::topology { exchange(_ _ _) share_out(_ _ _) }
    prova::controllers::hpa::behavior { changed_within(_ _ _) limit(_ _ _ _) limit_plainly(_ _ _) }
    prova::controllers::hpa::decide { by_metrics(_ _ _) share_pods(_ _ _) without_metrics(_ _) }
    prova::controllers::hpa::replica_calc { average(_ _ _ _) resource(_ _ _ _) utilized(_ _ _ _)
        whole(_ _ _) whole_per_pod(_ _ _ _) }
    prova::controllers::hpa::stabilize { stabilize(_ _ _ _) stabilize_down(_ _ _ _) }
    prova::controllers::job::backoff { finished(_) }
    prova::controllers::job::course { done(_ _) is_tracked(_) }
    prova::controllers::job::indexes { duplicates(_ _ _) first_pending(_ _ _ _) generate_name(_ _)
        index_of(_) valid_index(_ _) }
    prova::controllers::job::per_index { remaining(_ _ _) }
    prova::controllers::job::policy { is_failed(_ _) is_success(_ _ _) judge(_ _)
        replaces_only_failed(_) }
    prova::controllers::longhorn_manager { own_labels(_) }
    prova::controllers::node_lifecycle::health { not_ready(_ _) unknown_conditions(_ _) }
    prova::controllers::node_lifecycle::taints { cleared(_) has(_ _ _) no_execute(_ _ _)
        no_schedule(_ _) turn(_ _) }
    prova::controllers::pod_counts { shared_labels(_) }
    prova::controllers::prometheus_operator { operator_in(_) unknown_fields(_) }
    prova::controllers::reconcile { answered_object(_) is_failure(_) }
    prova::controllers::replicaset { is_namespace_terminating(_) pod_from_template(_ _) }
    prova::controllers::replicaset::ranking { deletion_cost(_) is_active(_) }
    prova::controllers::replicaset::status { available_in(_ _ _) calculate(_ _ _ _)
        is_available(_ _ _) }
    prova::controllers::revisions { delete(_) hash_of(_) sort(_) }
    prova::controllers::root_ca_publisher { root_ca(_) }
    prova::controllers::statefulset { superfluous(_ _ _ _) }
    prova::controllers::statefulset::control { max_unavailable(_ _) next(_) }
    prova::controllers::statefulset::identity { identity_matches(_ _) is_in_range(_ _)
        is_member_of(_ _) new_pod(_ _ _) new_versioned_pod(_ _ _) ordinal(_) parent_and_ordinal(_)
        revision_of(_) storage_matches(_ _) update_identity(_ _) update_storage(_ _) }
    prova::controllers::statefulset::retention { is_stale(_ _ _) patches(_ _ _) }
    prova::controllers::statefulset::status { calculate(_ _ _ _) complete(_ _) }
    prova::controllers::taint_eviction { no_execute(_) shortest(_) stay(_ _) }
    prova::kubelet { admit(_ _ _) container_name(_ _) has_started(_) is_sidecar(_)
        pod_phase(_ _ _ _) should_restart(_ _ _) }
    prova::kubelet::pressure { rank(_) }
    prova::runtime { is_kube_proxy(_) listens(_ _) }
    prova::runtime::shell { beside(_ _ _ _) course(_ _ _) course_among(_ _ _) falters(_ _ _)
        is_barred(_ _) is_local(_) is_namesake(_) is_server(_) is_set(_) is_told_file(_)
        opens_by_options(_ _) ports(_) refuses(_ _) serves(_) }
    prova::scheduler::claims { claimed(_) }
    prova::scheduler::cycle { nodes_to_find(_ _) }
    prova::scheduler::events { forbidding(_) labels_of(_) }
    prova::scheduler::framework { default_normalize(_ _) left_out(_) }
    prova::scheduler::plugins::default_binder { binding(_ _) }
    prova::scheduler::plugins::inter_pod_affinity { has_likings(_) keeps_others_away(_) }
    prova::scheduler::plugins::node_resources_fit { broken_linear(_ _ _) }
    prova::scheduler::plugins::priority_sort { sort_key(_ _ _) }
    prova::scheduler::plugins::resource_score { asked(_ _ _) default_resources() }
    prova::scheduler::preemption { best(_) by_importance(_ _) candidates_to_find(_ _ _) }
    prova::scheduler::queue { backoff_duration(_ _ _) }
    prova::scheduler::resource { is_extended(_) is_scalar(_) }
    prova::wire::dns { name_of(_) }
    prova::wire::etcd { stored_bytes(_) }
    prova::wire::image_facts { facts_of(_) least_memory(_) unbound_memory(_) }
    prova::wire::image_name { absent(_) is_doubtful(_) is_in(_ _) repository(_) tag(_)
        unfetchable(_) version(_) }
    prova::wire::image_options { begins(_ _ _) is_misnamed(_ _) refused(_ _) }
    prova::wire::image_user { may_be_private(_) official(_) user_of(_) }
    prova::wire::ingress { controller_of(_) }
}
