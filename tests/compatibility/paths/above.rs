//! The public paths of release 0.1.0 in the layers above the simulated cluster. Never remove a path from this
//! list.

paths! {
    prova { api apiserver autoscaler client cluster controllers course dashboard etcd hosts kernel
        kubectl kubelet lab metrics observe proxy raft runtime scenario scheduler tell texts traffic
        wire }
    prova::course { Attempt Chapter Exercise Line Progress Record State Stretch Verdict Work answer
        attempt chapter correction english exercise judge more_seeds program progress questions quiz
        read row salvage scenario_texts shelf variants verify work }
    prova::course::answer { Answer Answers load }
    prova::course::attempt { Attempt FIRST_SEED MORE_SEEDS Stretch attempt class_seeds first_seed
        on_seed }
    prova::course::chapter { Chapter Head Moment Passage ProseBlock chapter parse }
    prova::course::correction { Correction Verdict parse }
    prova::course::english { English english }
    prova::course::exercise { Both Case CheckLine Counted Debrief Exercise First Kind Misconception
        Ordered Part Question Tolerance Truth When Worded exercise parse spoken }
    prova::course::judge { Line Verdict Work judge moment more_seeds shelved work }
    prova::course::program { Ask Coming Controller Part Scorer play }
    prova::course::progress { Progress Record State VERSION fingerprint parse }
    prova::course::questions { offered }
    prova::course::quiz { Choice Number Opt Quiz QuizKind of_chapter parse spoken }
    prova::course::read { errors }
    prova::course::row { Row parse }
    prova::course::salvage { Salvage salvage }
    prova::course::scenario_texts { Texts bookmark_names }
    prova::course::shelf { DESK Desk PLACES Shelf add_own chapters exercise_ids is_own path_of
        quizzes scenarios text }
    prova::course::variants { Variant }
    prova::course::verify { own_lessons verify }
    prova::dashboard { app bindings cells diagram frame inks keyfile keymap keys lesson model
        notable picture plain scene screen speak stops task theme views }
    prova::dashboard::app { App Effect Focus Look News Opened }
    prova::dashboard::bindings { BINDINGS Binding Command binding_of row_named row_names }
    prova::dashboard::cells { Hit What draw }
    prova::dashboard::diagram { Diagram Passing Station }
    prova::dashboard::frame { ansi cells svg text }
    prova::dashboard::inks { Inks Tint }
    prova::dashboard::keyfile { VERSION parse }
    prova::dashboard::keymap { Keymap Words view_of }
    prova::dashboard::keys { Key Press line_of_keys named names }
    prova::dashboard::lesson { Question Reading notes_page paragraphs retold }
    prova::dashboard::model { Arrow Bar Block Cell Column Group Lanes Link Machine Map Page Passage
        Piece Role Row Series Table Target Text Tier }
    prova::dashboard::notable { interesting matters }
    prova::dashboard::picture { Ailing Ballot Belief CARDS_MAX Cluster Customers Entry Fault Futures
        Gain Gap Headline Held Knows LATE Lack Member Node Office Person Picture Pod PodLook Rollout
        Row Scaler Seat Short Shut Side Standing Strain Ticket Waiting Word Zone said }
    prova::dashboard::picture::said { sentences }
    prova::dashboard::plain { choice keys numbered sentences }
    prova::dashboard::scene { Filter Scene }
    prova::dashboard::screen { Hint Motion Over Panel Screen Strip StripMark Tab of_width page_tier
        panels tier }
    prova::dashboard::speak { Spoken speak spoken }
    prova::dashboard::stops { Stop first_stop paragraph stops }
    prova::dashboard::task { Place Seeds Standing Task hints next_after word }
    prova::dashboard::theme { THEMES Theme rgb }
    prova::dashboard::views { VIEWS View ballot compare_page election futures_page known_beside
        last_events last_happened view_named why }
    prova::lab { Aboard CHECKPOINT_EVERY Change Checkpoint Difference Distribution Failure Fallen
        FieldDifference Finding Found Goal Halt Judge Kept MEASURES Mark MarkKind Measure Missing
        Moment ObjectDifference Options Outcome Recording Report Run RunsBySeed Sample Scout Search
        SeedLine Sweep Timeline UserAction UserActions Why aboard can checkpoint compare
        differing_fields down each event_fits failed fallen first_difference halt holds measure
        policy_of quantiles record rule_target shrink stage sweep unanswered }
    prova::observe { Alike Answers Asked Backlog Call Change ClientWays Delivery Disks Fact FactId
        Facts Flow Folder Folders Health History Invariants Latency Metrics Model Observation
        Operation PodState Reason RequestCounts TRACE_SCHEMA Tally Tape Told Upkeep Violation Way
        Ways What audit_json chain columns explain explain_held is_of_system lost_name role_name
        tell trace_lines used }
    prova::scenario { Besides Loaded Overrides Plan action action_now action_with_objects bare check
        cut diagnostic doubt dump expect faults file findings hands load manifest manifests plan
        render ron settings source splice steps suggest target template tree values written yaml }
    prova::scenario::bare { is_well wants_pods }
    prova::scenario::check { Check Names Now }
    prova::scenario::cut { without_entry without_step without_the_late }
    prova::scenario::diagnostic { Arg Diagnostic Diagnostics Related Severity }
    prova::scenario::doubt { Doubt Turn }
    prova::scenario::dump { Standing }
    prova::scenario::expect { Demand EXPECTATIONS Expectation before count event path predicate
        requests sometime throughout upkeep }
    prova::scenario::expect::before { Before }
    prova::scenario::expect::count { Count Events }
    prova::scenario::expect::event { EventFilter }
    prova::scenario::expect::path { FieldPath Step }
    prova::scenario::expect::predicate { Access Answer Audited Data Endpoints Field HasCondition
        Linearizable Pods Predicate Replicas Tainted WhoCan Whose }
    prova::scenario::expect::requests { Requests }
    prova::scenario::expect::sometime { Sometime }
    prova::scenario::expect::throughout { Throughout }
    prova::scenario::expect::upkeep { Upkeep }
    prova::scenario::faults { Fault Targets container_crash crash draw fill_disk fill_inodes hang
        heal image_pull_failure lose_disk memory_leak not_ready partition pause process_leak recover
        resume shut_down slow_app slow_disk slow_link }
    prova::scenario::faults::container_crash { ContainerCrash }
    prova::scenario::faults::crash { Crash }
    prova::scenario::faults::draw { Targets arg call half lasting quoted shorter }
    prova::scenario::faults::fill_disk { FillDisk }
    prova::scenario::faults::fill_inodes { FillInodes }
    prova::scenario::faults::hang { Hang }
    prova::scenario::faults::heal { Heal }
    prova::scenario::faults::image_pull_failure { ImagePullFailure }
    prova::scenario::faults::lose_disk { LoseDisk }
    prova::scenario::faults::memory_leak { MemoryLeak }
    prova::scenario::faults::not_ready { NotReady }
    prova::scenario::faults::partition { Partition }
    prova::scenario::faults::pause { Pause }
    prova::scenario::faults::process_leak { ProcessLeak }
    prova::scenario::faults::recover { Recover }
    prova::scenario::faults::resume { Resume }
    prova::scenario::faults::shut_down { ShutDown }
    prova::scenario::faults::slow_app { SlowApp }
    prova::scenario::faults::slow_disk { SlowDisk }
    prova::scenario::faults::slow_link { SlowLink }
    prova::scenario::file { Addon Apply Autoscale BeforeKubernetes Bookmark Cluster Cycle Devices
        Dump HandRun HandScript Image LANGUAGE_VERSION Link Many Night NodeGroup Ramp Rate RatePoint
        RuntimeName Scalar Scenario Step Traffic Webhook }
    prova::scenario::hands { ActiveFaults Ending Hands Later }
    prova::scenario::load { Besides KUSTOMIZED Loaded Overrides action action_now
        action_with_objects findings is_manifest load manifests predicate }
    prova::scenario::manifest { Manifest ManifestObject read rules selects }
    prova::scenario::manifest::rules { check is_dns_subdomain is_label_key is_label_value }
    prova::scenario::plan { APPLY_AT ClusterPlan Entry GroupPlan NodePlan Plan PlannedStep }
    prova::scenario::render { all_to_text in_one_line summary to_json to_text }
    prova::scenario::ron { read }
    prova::scenario::settings { Setting SettingError all expected_kind expected_words find }
    prova::scenario::source { FileId Files Place Position ReadError SourceFile Sources Span Texts
        join }
    prova::scenario::splice { has_comment moved reads with_entries with_entry with_field with_nodes
        with_setting }
    prova::scenario::steps { Act Action Chosen Effect Offer Telling apply authorization_webhook
        cordon create_job create_token delete drain encryption_config etcdctl flood load_change
        name_of pause_rollout put_manifest remove_manifest renew_certificates replace resize restart
        resume_rollout rollback scale set_image set_metric snapshot_restore snapshot_save taint
        telling uncordon untaint use_context write }
    prova::scenario::steps::apply { ApplyManifest }
    prova::scenario::steps::authorization_webhook { AuthorizationWebhook }
    prova::scenario::steps::cordon { Cordon }
    prova::scenario::steps::create_job { CreateJob }
    prova::scenario::steps::create_token { CreateToken }
    prova::scenario::steps::delete { Delete }
    prova::scenario::steps::drain { Drain }
    prova::scenario::steps::encryption_config { EncryptionConfig Provider }
    prova::scenario::steps::etcdctl { Etcdctl }
    prova::scenario::steps::flood { Flood }
    prova::scenario::steps::load_change { LoadChange }
    prova::scenario::steps::pause_rollout { PauseRollout }
    prova::scenario::steps::put_manifest { PutManifest }
    prova::scenario::steps::remove_manifest { RemoveManifest }
    prova::scenario::steps::renew_certificates { RenewCertificates }
    prova::scenario::steps::replace { Replace }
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
    prova::scenario::suggest { nearest }
    prova::scenario::target { Election Target }
    prova::scenario::tree { Entry Name Node Value de path spanned }
    prova::scenario::tree::de { Cx Rules read }
    prova::scenario::tree::path { Path }
    prova::scenario::tree::spanned { Spanned }
    prova::scenario::values { Cpu Duration ObjectRef Ratio Rps Size }
    prova::scenario::written { Written written }
    prova::scenario::yaml { Document read }
    prova::tell { Tone cause demands drain form keys sentence sights state way }
    prova::tell::cause { nearest_cause sentence }
    prova::tell::demands { object_of sentence service_of title }
    prova::tell::drain { Drain Why drains }
    prova::tell::form { cores count moment number percent rate rough short span stamp tenths }
    prova::tell::keys { Leaf Line inside tree }
    prova::tell::sentence { barred_words field lost_words object one_sentence target_words why_lost
        workload_of }
    prova::tell::sights { sentence }
    prova::tell::state { name rows why_not_ready }
    prova::tell::way { Section record sections }
    prova::texts { Key Lang Pair assert_complete assert_pair book cli course dashboard decimal
        diagnostics fill fold holes learn narration program verdict way }
    prova::texts::book { BookTalk }
    prova::texts::cli { Help Keys Refusal Talk Trail }
    prova::texts::course { Course }
    prova::texts::dashboard { keys screen speech task views }
    prova::texts::dashboard::keys { AGAIN AGAIN_BAR ANSWER_BAR ASCII BACK BEGIN BRANCHES COMPARE
        COMPARE_BAR DETAILS DOWN EARLIER EDIT EDIT_BAR END EXERCISES EXERCISES_BAR FACT_BAR FASTER
        FILTER FILTER_BAR FORK FORK_BAR FORWARD GOTO GOTO_BAR HELP HINT HINT_BAR IN IN_BAR LANGUAGE
        LAST_VIEW LATER LESSONS LESSON_PANEL_BAR LIST LIST_BAR MARK MARKS MARKS_BAR MENU MENU_BAR
        MORE_BAR MOTION NEXT_BAR NEXT_FACT NEXT_MATCH OUT OUT_BAR PALETTE PALETTE_BAR PANEL
        PANEL_BAR PAUSE_BAR PLAY PLAY_BAR PREVIOUS_FACT PREVIOUS_MATCH PROJECTOR PROJECTOR_BAR QUIT
        QUIT_BAR RAW SAVE SEEDS SKIP SLOWER SOLUTION SOLUTION_BAR STEP_BAR TASK_PANEL_BAR THEME UP
        VIEW_PANEL_BAR VIOLATION_BAR WHY WHY_BAR }
    prova::texts::dashboard::screen { Say }
    prova::texts::dashboard::speech { Speech }
    prova::texts::dashboard::task { Task }
    prova::texts::dashboard::views { compare controllers diagram etcd events fields map messages
        metrics net objects picture raft request scheduler step why }
    prova::texts::dashboard::views::compare { CompareWords Fate NAME Turn }
    prova::texts::dashboard::views::controllers { ControllerWords HINT NAME }
    prova::texts::dashboard::views::diagram { Guards Loop Path Sheet Store }
    prova::texts::dashboard::views::etcd { EtcdWords HINT NAME }
    prova::texts::dashboard::views::events { HINT LogWords NAME }
    prova::texts::dashboard::views::fields { FieldWords }
    prova::texts::dashboard::views::map { HINT HandWords MapWords NAME }
    prova::texts::dashboard::views::messages { HINT MessageWords NAME }
    prova::texts::dashboard::views::metrics { FigureWords HINT NAME }
    prova::texts::dashboard::views::net { HINT NAME NetWords }
    prova::texts::dashboard::views::objects { HINT NAME ObjectWords }
    prova::texts::dashboard::views::picture { ByHand Headline Label Large Log Spoken }
    prova::texts::dashboard::views::raft { HINT NAME RaftWords }
    prova::texts::dashboard::views::request { HINT NAME RequestWords }
    prova::texts::dashboard::views::scheduler { HINT NAME SchedulerWords }
    prova::texts::dashboard::views::step { Step Who }
    prova::texts::dashboard::views::why { NAME WhyWords }
    prova::texts::diagnostics { CodeText Frame Label all course dump files find keys kubernetes
        names page physics ron settings shape webhooks yaml }
    prova::texts::diagnostics::course { ALL BAD_MOMENT BAD_PROGRESS NO_HEAD }
    prova::texts::diagnostics::dump { ALL ASSUMED_THERE NOT_A_DUMP OBJECT_LEFT_OUT VALUES_DROPPED }
    prova::texts::diagnostics::files { ALL FILE_EMPTY FILE_NOT_FOUND FILE_NOT_UTF8 FILE_UNREADABLE
        SEVERAL_SCENARIOS UNKNOWN_FILE_KIND }
    prova::texts::diagnostics::keys { ALL KEYS_VERSION KEY_STAYS KEY_TAKEN NO_KEY_LEFT
        NO_SUCH_COMMAND NO_SUCH_KEY TERMINAL_KEEPS_KEY VIEW_KEEPS_DIGIT }
    prova::texts::diagnostics::kubernetes { ALL BAD_BASE64 BAD_DATA_KEY BAD_LABEL_KEY
        BAD_LABEL_VALUE BAD_NAME BAD_PERCENT BAD_PORT_NAME BAD_QUANTITY BAD_SCHEDULE
        BUDGET_WITH_BOTH DUPLICATE_CONTAINER DUPLICATE_OBJECT DUPLICATE_PORT_NAME DUPLICATE_VOLUME
        EMPTY_SELECTOR EXTERNAL_NAME_MISSING HOST_PORT_DIFFERS INIT_CONTAINER_ENDS
        JOB_RESTART_POLICY LEFT_IN_FOLDER MIN_OVER_MAX NAMESPACE_MISSING NODE_PORT_RANGE
        PORT_NEEDS_NAME PRIVILEGED_ESCALATES PROBE_WITHOUT_HANDLER PROBE_WITH_TWO_HANDLERS REFUSED
        REQUEST_OVER_LIMIT RESTART_POLICY ROLLING_UPDATE_STUCK SCALE_TARGET_MISSING SECRET_LACKS
        SELECTOR_MISMATCH SERVICE_SELECTS_NOTHING SERVICE_WITHOUT_PORTS TOO_LARGE_TO_APPLY
        UNKNOWN_VOLUME }
    prova::texts::diagnostics::names { ALL BAD_URL CLIENT_PLACE CONTROL_PLANES DUPLICATE_NAME
        ETCD_EVEN ETCD_IMPATIENT ETCD_MEMBERS GROUP_SIZES KUBERNETES_VERSION LANGUAGE_VERSION
        NOT_THERE NO_GROUP NO_SUCH_MEMBER UNKNOWN_CONTAINER UNKNOWN_FAULT UNKNOWN_IMAGE UNKNOWN_NODE
        UNKNOWN_OBJECT UNKNOWN_PATH UNKNOWN_PORT UNKNOWN_REASON UNKNOWN_RESOURCE UNKNOWN_SERVICE
        UNKNOWN_SNAPSHOT UNKNOWN_TRAFFIC UNKNOWN_ZONE WRONG_KIND }
    prova::texts::diagnostics::physics { ALL ALREADY_BEGUN BAD_ETCDCTL BOOKMARK_MOMENT BOTH_SIDES
        BOUNDS_EMPTY CURVE_EMPTY CURVE_ORDER DOES_NOTHING EMPTY_SIDE HAND_COUNT MANY_IN_MANY
        MANY_NODES NEVER_BEGUN NOT_A_MEMBER NOT_A_PROGRAM NO_BOUND NO_DISK NO_KUBERNETES
        NO_SUCH_PART NO_TIME OVER_CAPACITY Resource STEP_AFTER_END STEP_TOO_EARLY TOO_MANY_COPIES
        TOO_MANY_NODES WINDOW_AFTER_END WINDOW_EMPTY WINDOW_PAST_END Whom }
    prova::texts::diagnostics::ron { ALL BAD_CPU BAD_DURATION BAD_OBJECT_REF BAD_RATE BAD_RATIO
        BAD_SIZE RON_CHARACTER RON_COLON RON_COMMA RON_COMMENT RON_DUPLICATE RON_ESCAPE RON_MISMATCH
        RON_MIXED RON_NUMBER RON_SINGLE_QUOTES RON_STRING RON_TOO_DEEP RON_TRAILING RON_UNCLOSED
        RON_UNEXPECTED RON_UNIT Token }
    prova::texts::diagnostics::settings { ALL AMBIGUOUS_SETTING BAD_SETTING Kind NO_TRAIL
        ROLES_ALONE SMALL_SETTING UNKNOWN_SETTING }
    prova::texts::diagnostics::shape { ALL BAD_TIME BAD_VALUE COMPOSE_FILE CUSTOM_KIND
        FIELDS_NOT_SIMULATED KUSTOMIZATION MISSING_FIELD NEEDS_QUOTES NOT_AN_OBJECT ONLY_STORED
        OUT_OF_RANGE TypeWord UNKNOWN_FIELD UNKNOWN_KIND UNKNOWN_VARIANT WRONG_API_VERSION
        WRONG_COUNT WRONG_TYPE }
    prova::texts::diagnostics::webhooks { ALL UNKNOWN_WEBHOOK WEBHOOK_BELIEVED WEBHOOK_PATCH
        WEBHOOK_WHEN }
    prova::texts::diagnostics::yaml { ALL YAML_BRACKET YAML_DUPLICATE_KEY YAML_FENCE YAML_INDENT
        YAML_KEY_KIND YAML_NO_BREAK_SPACE YAML_NUMBER YAML_QUOTE YAML_SYNTAX YAML_TAB YAML_TAB_VALUE
        YAML_TAG YAML_TEMPLATE YAML_TOO_BIG YAML_UNKNOWN_ANCHOR YAML_VALUE_HERE }
    prova::texts::learn { Learn }
    prova::texts::narration { Faults Mood Narration Restored }
    prova::texts::program { Program }
    prova::texts::verdict { Compares Demands Explains Links Replays Sights Sweeps Verdict }
    prova::texts::way { WayWords }
}

#[cfg(feature = "terminal")]
paths! {
    prova { book cli }
    prova::book { Fault claim coverage directive drawing figure finish input lean model number page
        play playbill question scene search sheet shelf show stage talk typed }
    prova::book::claim { Proof prove prove_all }
    prova::book::coverage { ROWS carried uncovered unshown untaught }
    prova::book::directive { Directive Part directives parts words }
    prova::book::drawing { Drawing Drawn Machines draw }
    prova::book::figure { View }
    prova::book::finish { sections with_headings with_voices }
    prova::book::input { Given Input Two value }
    prova::book::lean { lean }
    prova::book::model { IDEA_MAX unfinished }
    prova::book::number { renewed spoken write }
    prova::book::page { carried_out escape page with_places }
    prova::book::play { WHOLE measure plan }
    prova::book::playbill { Played }
    prova::book::question { question }
    prova::book::scene { Scene Sight Stretch act time_of }
    prova::book::search { STEM find fits index words }
    prova::book::sheet { sheets }
    prova::book::shelf { Appendix Chapter Disk Findings Shelf scenario_file }
    prova::book::show { bet dial filled inline stage }
    prova::book::stage { Dial Lane Messages Number Quantity Rules Say Shows Stage Stages State Tone
        Whole parse }
    prova::book::talk { Arrow Party Talk }
    prova::book::typed { REASONS typed }
    prova::cli { main }
}

#[cfg(feature = "book")]
paths! {
    prova::book { build serve }
    prova::book::build { build }
    prova::book::serve { serve }
}
