//! The variants of every enum that was public in 0.1.0, with their fields.
//! Never remove an entry from this list.

/// Fails to compile if an enum has lost a variant, or a variant one of its fields.
macro_rules! variants {
    ($($type:path { $($variant:ident $(($($field:tt)+))?)+ })+) => {
        $(const _: fn() = || {
            type Released = $type;
            $(let _ = |value: &Released| matches!(value, Released::$variant { $($($field: _,)+)? .. });)+
        };)+
    };
}

variants! {
    prova::api::ConditionStatus { True False Unknown }
    prova::api::Effect { Simulated Stored }
    prova::api::EventType { Normal Warning }
    prova::api::IntOrString { Int(0) String(0) }
    prova::api::Kind { Namespace Node Pod ReplicaSet Deployment Service EndpointSlice Lease Event
        ConfigMap Secret HorizontalPodAutoscaler ServiceAccount PriorityClass PersistentVolume
        PersistentVolumeClaim StatefulSet DaemonSet ControllerRevision Job CronJob
        ReplicationController LimitRange ResourceQuota PodDisruptionBudget StorageClass
        VolumeAttachment CSINode DeviceTaintRule PodTemplate Endpoints CSIDriver CSIStorageCapacity
        VolumeAttributesClass Ingress IngressClass NetworkPolicy IPAddress ServiceCIDR Role
        RoleBinding ClusterRole ClusterRoleBinding RuntimeClass FlowSchema
        PriorityLevelConfiguration MutatingWebhookConfiguration ValidatingWebhookConfiguration
        ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding MutatingAdmissionPolicy
        MutatingAdmissionPolicyBinding CertificateSigningRequest DeviceClass ResourceClaim
        ResourceClaimTemplate ResourceSlice CustomResourceDefinition APIService ClusterTrustBundle
        PodCertificateRequest StorageVersionMigration Custom(0) }
    prova::api::Object { Namespace(0) Node(0) Pod(0) ReplicaSet(0) Deployment(0) Service(0)
        EndpointSlice(0) Lease(0) Event(0) ConfigMap(0) Secret(0) HorizontalPodAutoscaler(0)
        ServiceAccount(0) PriorityClass(0) PersistentVolume(0) PersistentVolumeClaim(0)
        StatefulSet(0) DaemonSet(0) ControllerRevision(0) Job(0) CronJob(0) ReplicationController(0)
        LimitRange(0) ResourceQuota(0) PodDisruptionBudget(0) StorageClass(0) VolumeAttachment(0)
        CSINode(0) DeviceTaintRule(0) Stored(0) }
    prova::api::Operator { In NotIn Exists DoesNotExist Gt Lt }
    prova::api::PodPhase { Pending Running Succeeded Failed Unknown }
    prova::api::TaintEffect { NoSchedule PreferNoSchedule NoExecute }
    prova::api::cel::CelType<u8> { Dyn Plain(0) Type List(0) Map(0 1) Optional(0) Object(0)
        Open(0) }
    prova::api::cel::Key { Bool(0) Int(0) Text(0) }
    prova::api::cel::Order { Listed Set Keyed(0) }
    prova::api::cel::Special { Timestamp(0 1) Duration(0) Url(0) Ip(0) Cidr(0 1) Semver(0) Check(0)
        Decision(0) Format(0) }
    prova::api::cel::Value { Null Bool(0) Int(0) Uint(0) Double(0) Text(0) Bytes(0) List(0) Map(0)
        Optional(0) Quantity(0) Type(0) Special(0) }
    prova::api::cron_job::ConcurrencyPolicy { Allow Forbid Replace }
    prova::api::gateway::Fault { RefNotPermitted InvalidKind BackendNotFound UnsupportedProtocol }
    prova::api::gateway::Refusal { NoMatchingParent NotAllowedByListeners
        NoMatchingListenerHostname }
    prova::api::ingress::PathKind { Exact Prefix ImplementationSpecific }
    prova::api::job::CompletionMode { NonIndexed Indexed }
    prova::api::job::PodReplacementPolicy { TerminatingOrFailed Failed }
    prova::api::job_policy::FailureAction { FailJob FailIndex Ignore Count }
    prova::api::misc::NamespacePhase { Active Terminating }
    prova::api::network_policy::Direction { Ingress Egress }
    prova::api::network_policy::End<'static> { Pod(0 1) Address(0) }
    prova::api::pod::QosClass { Guaranteed Burstable BestEffort }
    prova::api::pod::RestartPolicy { Always OnFailure Never }
    prova::api::pod_security::Level { Privileged Baseline Restricted }
    prova::api::quantity::Format { DecimalSI BinarySI DecimalExponent }
    prova::api::rbac::Target<'static> { Resource(group resource subresource name) Url(0) }
    prova::api::schedule::Schedule { Clock(0) Every(0) }
    prova::api::selector::RequirementError { Invalid(0) NotSupported(0) }
    prova::api::selector::SelectorOp { In NotIn Equals DoubleEquals NotEquals Exists DoesNotExist
        GreaterThan LessThan }
    prova::api::service::ServiceType { ClusterIP NodePort LoadBalancer ExternalName }
    prova::api::stateful_set::ClaimRetention { Retain Delete }
    prova::api::stateful_set::PodManagementPolicy { OrderedReady Parallel }
    prova::api::stateful_set::UpdateStrategyType { RollingUpdate OnDelete }
    prova::api::validation::ErrorType { Required Invalid NotSupported Duplicate NotFound Forbidden
        TooLong TooMany }
    prova::api::volume_source::Medium { Machine(0) Server(0) Disk(driver handle) }
    prova::api::workload::StrategyType { RollingUpdate Recreate }
    prova::book::claim::Proof { Holds Fails(0) Unreadable(0) }
    prova::book::directive::Part<'static> { Text(0) Directive(0) }
    prova::book::drawing::Drawn { Machines(0) Talk(0) Keys(0) View(0) }
    prova::book::input::Given { Setting(0) LeaseRenewal Machines Scenario(0) Here(0) Difference(0)
        Ratio(0) }
    prova::book::stage::Quantity { First(0) FirstLost(0) Lost(0) Asked(0) LostShare(0) Event(0)
        Files(0) Writes(0) Pods(0) Field(0) }
    prova::book::stage::Shows { States(0) Pods(0) Field(0) Requests(0) Load(0) Process(0) Member(0)
        Disk(0) Messages(0) Files(0) Rules(0) }
    prova::book::stage::Tone { Good Waiting Bad Off }
    prova::client::EventsInput { Answer(0 1) Timer(0) }
    prova::client::Feed { Replace(items version) Change(0) Resync }
    prova::client::Incoming<u8> { Answer(tag result) Feed(0 1) Leader(0) Events(0) }
    prova::client::IndexKey { Name(0) Uid(0) Object(0) }
    prova::client::LeaderInput { Answer(0) Timer(0) }
    prova::client::Leadership { Unchanged Won Lost }
    prova::cluster::BuildError { Setting(0) NoSuchNode(0) }
    prova::cluster::ClientPlace { Anywhere Outside OutsideAt(0) Node(0) }
    prova::cluster::Group { Etcd Scheduler Controllers }
    prova::cluster::Role { Kubectl Balancer Metrics ApiServer(0) Etcd(0) Scheduler(0) Controllers(0)
        Kubelet(0) Runtime(0) Proxy(0) Traffic(0) Autoscaler Cloud Authorizer }
    prova::cluster::SettingError { Unknown(0) Ambiguous(0 1) Value(0 1 2) }
    prova::controllers::adoption::Claimed<prova::api::Pod> { Owned(0) Asks(0 1) Failed }
    prova::controllers::adoption::Claiming<prova::api::Pod> { Recheck(0) Write(0) }
    prova::controllers::cronjob::missed::Missed { None Few Many }
    prova::controllers::endpoint_slice::known::Extent { All Changed(pods slices) }
    prova::controllers::endpoint_slice::tracker::Shown { Stale Own Foreign }
    prova::controllers::garbage_collector::Doing { Fresh Owners(latest asked absent) Orphaning
        Unblocking(0) }
    prova::controllers::garbage_collector::Work { Delete(0) Orphan(0) Remove(0) }
    prova::controllers::hpa::Doing { Scale(0) Report }
    prova::controllers::hpa::behavior::Amount { Pods(0) Percent(0) }
    prova::controllers::hpa::behavior::Select { Max Min Disabled }
    prova::controllers::job::Key { Job(0) Orphan(0) }
    prova::controllers::job::course::Work { Nothing End(0) Shrink(0) Grow(0) }
    prova::controllers::namespace::Doing { Fresh List(0) Delete(0) Count(0) }
    prova::controllers::node_lifecycle::Doing { Write(0) Mark(pods first) Taint(0) }
    prova::controllers::node_lifecycle::Key { Health(0) NoSchedule(0) Turn(0) Pod(0) }
    prova::controllers::node_lifecycle::taints::NoExecute { Now(0) Wait Done }
    prova::controllers::node_lifecycle::zone::Token { Taken In(0) Never }
    prova::controllers::node_lifecycle::zone::Turn { None AllDown Recovered }
    prova::controllers::node_lifecycle::zone::ZoneState { Initial Normal PartialDisruption
        FullDisruption }
    prova::controllers::pod_gc::Doing { Ask(0) Mark(marked ended) }
    prova::controllers::reconcile::Next<u8> { Resume(0) Done(after) Retry }
    prova::controllers::resource_claim::Key { Pod(0) Claim(0) }
    prova::controllers::revisions::Found { There(0 1) Asks(0 1) Failed }
    prova::controllers::revisions::Search { Claim(0) Seek(0 1) }
    prova::controllers::revisions::Searched { There(0) Asks(0 1) Failed }
    prova::controllers::revisions::Seeking { Renumber(0) Create(0) Compare(0) }
    prova::controllers::statefulset::control::Act { Nothing Create Delete(0) Update(0) }
    prova::controllers::taint_eviction::Decision { Keep Stay Go Start(0) }
    prova::controllers::taint_eviction::Notice { Marked Cancelled }
    prova::controllers::taint_eviction::Stay { No For(0) Forever }
    prova::controllers::taint_eviction::Step { Mark Delete }
    prova::controllers::volume_binder::Doing { Join(0 1) Ask(0) End }
    prova::controllers::volume_binder::Key { Claim(0) Volume(0) }
    prova::controllers::volume_provisioner::Doing { Room(0 1) Volume(0) }
    prova::controllers::volume_provisioner::Key { Claim(0) Volume(0) }
    prova::course::State { New Tried Done Skipped }
    prova::course::Work { Scenario(0) Answers(0) }
    prova::course::answer::Answer { Hole Number(0) Text(0) List(0) }
    prova::course::chapter::ProseBlock { Heading(0 1) Text(0) Item(0) Quote(0) Code(0) Row(0)
        Exercise(0) Quiz(0) }
    prova::course::correction::Verdict { Wrong Outdated Imprecise Missing Right }
    prova::course::exercise::Kind { T B O Y K }
    prova::course::exercise::Part { Steps Apply Traffic Nodes Images Links Webhooks Settings
        ControlPlanes Etcd Until Seed }
    prova::course::exercise::Tolerance { Exact Within(0) Percent(0) Number(0) }
    prova::course::exercise::Truth { First(0) Measure(0) Count(0) Near(0) Text(0) Order(0) }
    prova::course::program::Part { Controller(0) Scorer(0) }
    prova::course::quiz::QuizKind { Choice(0) Order(0) Number(0) Short(0) }
    prova::dashboard::app::Effect { Quit Sit(0) Again Edit(0) Progress(0) Answer(file name value)
        Write(file text) Apply(0) Save(name text) }
    prova::dashboard::app::Focus { Main Lesson Why Task }
    prova::dashboard::app::News { Judging Wrong(0) Judged(text attempt saved) Seed(seed lines) }
    prova::dashboard::bindings::Command { Play Forward Back NextFact PreviousFact Later Earlier
        Begin End Faster Slower Goto Up Down In Out View(0) LastView List Panel Palette Filter
        NextMatch PreviousMatch Mark Marks Why Compare Fork Branches Details Raw Menu Hint Help
        Exercises Edit Again Solution Skip Lessons Seeds Save Theme Ascii Motion Projector Language
        Quit }
    prova::dashboard::cells::What { Stop(0 1) Strip Tab(0) }
    prova::dashboard::diagram::Passing { Plain Passes Holds Stops Skipped Unreached }
    prova::dashboard::inks::Tint { Rest Quiet Text Loud Live Wait Lost Band Node Pod New Held OnHeld
        Lit Gone }
    prova::dashboard::keys::Key { Letter(0) Enter Esc Tab Backspace Delete Up Down Left Right PageUp
        PageDown Home End }
    prova::dashboard::model::Block { Heading(0) Prose(0) Pairs(0) Table(0) Map(0) Picture(0)
        Diagram(0) Lanes(0) Series(0) Chain(0) Passages(0) }
    prova::dashboard::model::Role { Plain Faint Strong Title Key Accent Good Waiting Starting Bad
        Warning Leader Candidate Follower Unknown Act Mark Added Removed Changed }
    prova::dashboard::model::Target { Object(0 1) Fact(0) Process(0) Message(0) Call(0) Moment(0)
        Named(0) }
    prova::dashboard::model::Tier { Small Normal Wide Huge }
    prova::dashboard::picture::Belief { Ready NotReady Unknown Nothing Deleted }
    prova::dashboard::picture::Fault { Dead Frozen Cut KubeletFrozen KubeletDead RuntimeDead
        ProxyDead }
    prova::dashboard::picture::Lack { Look Cpu Memory Match }
    prova::dashboard::picture::Office { Scheduler Controllers }
    prova::dashboard::picture::Picture { Cluster(0) Ballot(0) Futures(0) }
    prova::dashboard::picture::PodLook { Works Starts(0) Full Broken Ends Gone }
    prova::dashboard::picture::Shut { NoLeader NoMajority NoApi NoSpace }
    prova::dashboard::picture::Standing { Leader Follower Learner Removed Candidate Dead Frozen }
    prova::dashboard::picture::Word { WouldYou Vote Yes No Lead Write Have Other }
    prova::dashboard::stops::Stop { On(0) Line(0 1) }
    prova::dashboard::task::Place { Line(0) Seed(0) Question(0) Exercise(0) }
    prova::dashboard::task::Standing { Judging Wrong(0) Judged(0) }
    prova::etcd::route::Route { Log(0) Linearizable(0) Local(0) Leader(0) Member(0) }
    prova::hosts::Doing { Starts(0) Copies(0) }
    prova::kernel::ActorState { Running Paused Crashed }
    prova::kernel::Detail { Nothing Brief Full }
    prova::kernel::Dist { Constant(0) Uniform(low high) Exponential(mean)
        LogNormal(median spread_percent) }
    prova::kernel::KernelNote { Lost(event from to why) Held(event to) Crashed(0) Restarted(0)
        Paused(0) Resumed(0) }
    prova::kernel::LostWhy { Dead Cut Lossy }
    prova::kernel::ParseSpanError { Empty Number Unit TooLong }
    prova::kernel::Start { Boot Restart }
    prova::kubelet::LastRun { Never Unknown Known(0) }
    prova::kubelet::pressure::Resource { Memory Disk Inodes Pids }
    prova::lab::Change { Nothing Setting(0 1) Seed(0) WithoutStep(0) WithoutAction(0) Act(0) }
    prova::lab::Failure { Answer(0) Step(0) }
    prova::lab::Fallen { Containers(machine is_off down) Client(name lost of) }
    prova::lab::FieldDifference { Added Removed Changed(0) }
    prova::lab::Found { NotYet At(0) Nothing }
    prova::lab::Goal { Time(0) Step(0) Fact(0) Back(0) }
    prova::lab::Halt { Writes Controllers Scheduler }
    prova::lab::MarkKind { Step Bookmark Own Action }
    prova::lab::Outcome { Held(0) Broken(0) }
    prova::lab::Why { Pod(0) Again(0) Unnoticed(0) Unheeded TooFew(ready wanted) GaveUp(0) Nobody
        Closed(0) NoNode NoTarget(0) NotScaling(0) NeverScaling(0) NoBackend(service alone)
        NoPort(0 1) NotServed(0) Unbound(why alone) Stuck(0) }
    prova::observe::Health { Good Starting Waiting Bad Unknown }
    prova::observe::What { Changed(0) Noted(0) }
    prova::proxy::NetworkPlugin { Calico Flannel }
    prova::raft::Body<u8, u8> { Append(prev entries commit) AppendAccepted(index)
        AppendRejected(rejected hint) Heartbeat(commit context) HeartbeatResponse(context)
        Vote(kind last transfer) VoteResponse(kind granted) Snapshot(0) TimeoutNow
        TransferLeader(to) Propose(data) ReadIndex(context) ReadIndexResponse(context index) }
    prova::raft::Fact { BecameRole(role term) LeaderChanged(leader term) Voted(candidate term)
        Appended(first last term) Truncated(from) Restored(index term) Committed(to) }
    prova::raft::Payload<u8> { Empty Normal(0) }
    prova::raft::ProgressState { Probe Replicate Snapshot(pending) }
    prova::raft::ProposalDropped { NoLeader TransferInProgress UncommittedLimit }
    prova::raft::Proposed { Appended(index term) Forwarded(to) }
    prova::raft::Role { Follower PreCandidate Candidate Leader }
    prova::raft::Tally { Won Lost Pending }
    prova::raft::VoteKind { PreVote Vote }
    prova::runtime::Life { Fetches(0) Starts(0) Works(0) Lags Hangs Ends Rests }
    prova::runtime::Lookups { Travel AreAnswered }
    prova::runtime::shell::End { Exits(0 1) Never Unknown(0) }
    prova::runtime::shell::Term { Unknown Nothing Ends(0 1) }
    prova::scenario::diagnostic::Arg { Text(0) Words(0) }
    prova::scenario::diagnostic::Severity { Error Warning Note }
    prova::scenario::doubt::Turn { Waits Ends Fails Forbidden Unready Closed Evicts Blocks Brings
        Vetoes Answers Opens Asks }
    prova::scenario::expect::Expectation { Always(0) Before(0) Count(0) Eventually(0) Never(0)
        Requests(0) Settles(0) Upkeep(0) }
    prova::scenario::expect::count::Events { Event(0) }
    prova::scenario::expect::path::Step { Key(0) Item(0) }
    prova::scenario::expect::predicate::Predicate { Ready(0) Available(0) RolledOut(0) Pods(0)
        Condition(0) Exists(0) Encrypted(0) Endpoints(0) Leader(0) Tainted(0) Cordoned(0) Event(0)
        Field(0) Can(0) WhoCan(0) Data(0) Audited(0) Answer(0) Linearizable(0) All(0) Any(0)
        Not(0) }
    prova::scenario::file::Addon { MetricsServer ClusterAutoscaler }
    prova::scenario::file::Apply { File(0) Inline(0) Many(0) }
    prova::scenario::file::Rate { Constant(0) Ramp(0) Curve(0) Cycle(0) }
    prova::scenario::file::RuntimeName { Containerd CriO }
    prova::scenario::hands::Ending { Start(0) Resume(0) Heal(0) Disk(0 1) Runtime(0 1) More(0 1 2)
        PowerOff(0) }
    prova::scenario::hands::Later { End(0 1) Act(0) }
    prova::scenario::settings::SettingError { Unknown(0) Ambiguous(0) }
    prova::scenario::source::ReadError { NotFound NotUtf8 Other(0) }
    prova::scenario::steps::Action { Crash(0) Pause(0) Partition(0) SlowLink(0) SlowDisk(0)
        ImagePullFailure(0) ContainerCrash(0) Hang(0) SlowApp(0) NotReady(0) MemoryLeak(0)
        ProcessLeak(0) FillDisk(0) FillInodes(0) ShutDown(0) LoseDisk(0) Recover(0) Resume(0)
        Heal(0) Apply(0) Delete(0) CreateJob(0) Scale(0) SetImage(0) Resize(0) Rollback(0)
        Restart(0) PauseRollout(0) ResumeRollout(0) Cordon(0) Uncordon(0) Drain(0) Taint(0)
        Untaint(0) LoadChange(0) SetMetric(0) UseContext(0) CreateToken(0) RenewCertificates(0)
        Flood(0) AuthorizationWebhook(0) Write(0) SnapshotSave(0) SnapshotRestore(0)
        EncryptionConfig(0) Replace(0) Etcdctl(0) PutManifest(0) RemoveManifest(0) }
    prova::scenario::steps::Chosen { Node(name state cordoned) Process(target state)
        Member(number of state) Pod(object node) Deployment(object replicas image) Object(0) }
    prova::scenario::steps::Effect { Once Begins(what whom lasting) Ends(what whom) }
    prova::scenario::steps::encryption_config::Provider { Identity Aescbc(0) Aesgcm(0) Secretbox(0)
        Kms(0) }
    prova::scenario::steps::use_context::Proof { Certificate(0) Token(0) Oidc(0) Password Nothing }
    prova::scenario::target::Election { Etcd Scheduler ControllerManager }
    prova::scenario::target::Target { Node(0) Zone(0) Outside ControlPlane(0) Etcd(0) Apiserver(0)
        Scheduler(0) ControllerManager(0) Kubelet(0) Runtime(0) Proxy(0) Leader(0) HostOf(0) }
    prova::scenario::tree::Value { Null Bool(0) Int(0) Float(0) Str(0) Seq(0) Map(0) Word(0)
        Tuple(0 1) Fields(0 1) }
    prova::scenario::tree::path::Path<'static> { Root(0) Key(0 1) Index(0 1) }
    prova::scheduler::claims::Choice { Volume(0) Provision }
    prova::scheduler::claims::Obstacle { Missing(0) Awaited(0) Foreign(0) Leaving(0) Lost(0 1)
        Unbound }
    prova::scheduler::cycle::Outcome { Node(0) NoNodes Unschedulable(error refused_by) }
    prova::scheduler::events::ClusterEvent { Node(old new) NodeDeleted(0) PodAdded(0)
        PodChanged(old new) PodDeleted(0) PodScaledDown Storage(0) Devices }
    prova::scheduler::framework::PluginId { PrioritySort NodeUnschedulable NodeName TaintToleration
        NodeAffinity NodePorts NodeResourcesFit VolumeRestrictions NodeVolumeLimits VolumeBinding
        VolumeZone PodTopologySpread InterPodAffinity DynamicResources
        NodeResourcesBalancedAllocation ImageLocality DefaultBinder NodeDeclaredFeatures }
    prova::scheduler::framework::Point { QueueSort PreFilter Filter PreScore Score NormalizeScore
        Bind }
    prova::scheduler::framework::PreFiltered<u8> { Skip Ready(0) Only(0 1) Rejected(0) }
    prova::scheduler::plugins::node_resources_fit::Strategy { LeastAllocated MostAllocated
        RequestedToCapacityRatio(0) }
    prova::scheduler::verdict::Reason { Plain(0) Several(0) Text(0) Untolerated(key value)
        Insufficient(0) }
    prova::tell::Tone { Good Neutral Faint Warning Bad Act Mark Lead }
    prova::tell::drain::Why { Held(0) Waits Failed(0) }
    prova::tell::keys::Leaf<'static> { Folder(pairs is_open) Key(0) }
    prova::texts::Lang { Tr En }
    prova::texts::book::BookTalk { NoBook Checked Taught Shown Uncovered Built Serving NeedsFeature
        Help Task Port }
    prova::texts::cli::Help { About Usage Commands Options Arguments Command OptionsWord Examples
        Run Replay Sweep Compare Explain Dashboard DashboardFiles Theme Ascii Mouse Lesson Frame
        FrameAt FrameSize FrameView FrameKeys FrameForm New NewFile FromScenario FromSession
        FromCluster Learn LearnId LearnList LearnHint LearnSolution LearnReset LearnSkip LearnLine
        LearnOnce LearnJson LearnClass Course Bug Shrink LearnRepair LearnVerify LearnSeeds Quiz
        QuizChapter Check Completions Alias Files Recording ExplainWhat ExplainObject Shell Seed
        Seeds Nodes Kustomize CreateNamespace Until Set Trace Record Json Csv Quiet Verbose Plain
        Measure Measures Threads At Lang Color ShowHelp ShowVersion }
    prova::texts::cli::Keys { Title Nothing Count Revision Numbers Lease Bytes }
    prova::texts::cli::Refusal { NotFound Denied There Folder NoFolder Full ReadOnly TooLarge
        BadName NotUtf8 Closed Interrupted Late }
    prova::texts::cli::Talk { Error SeeHelp DidYouMean UnknownArgument UnknownCommand RunFile
        BadValue Missing Conflict BadUsage Twice FileNotFound FileUnreadable FileUnwritable
        FileThere NoFolderAbove EmptyFolder Address KustomizeFailed NoKustomize BadSeeds
        TooManySeeds UnknownMeasure UnknownCode UnknownObject BadObject BadMoment AfterEnd
        NoRecording NewerRecording NoHeader BadLine NoCheckpoints CannotBuild BugTitle DefaultKeys
        BugHint BugReport CheckedScenario MoreFiles FromInside OneByOne Remarks NoTerminal NoTheme
        BadSize SessionKept NoSession NoDump RunIt PlainHow NoChoice StaysAsItIs Wrote Took
        Progress }
    prova::texts::cli::Trail { Title Nothing NoPolicy }
    prova::texts::course::Course { Kept Changed Sides Right NotYet TooLow TooHigh NoDebrief
        NoneStarts Several Open NoExercise SameChecks WrongId FourHints LongText NoEnglish NoChecks
        UnknownCase StartPasses SolutionFails SeedFails DifficultyGone NoNote NoVariants
        AlmostPasses AlsoRightFails NoVariant ChangesNothing Lax OnlyFewer FewSteps StepsLeft
        NoCourse ListHead NoExercises New Tried Done Skipped Minutes Head Edit NotPassed Passed
        PassedSeeds BrokenSeed Seen SeenPlain About Cause Note Hint HintHow SolutionLater WasReset
        WasSkipped GoThere Watching AllDone SetAside Verified NotVerified NoQuiz QuizList QuizCount
        QuizHow QuizHead QuizOne QuizSeveral QuizOrder QuizNumber QuizWord QuizAgain QuizRight
        QuizWrong QuizAnswer QuizWhy QuizEnded QuizScore NotInScenario Broken }
    prova::texts::dashboard::screen::Say { UnknownKey ProjectorOn ProjectorOff ThemeIs NoList
        MotionOn MotionOff OpenFirst Unsaved LeaveHow NothingChosen NoObject NoMoreFacts AtTheEnd
        FilterFirst NoMatch NothingFits NoSuchCommand StateStands StatePlays StateChasing PaceFacts
        TopTime TopStep TopSeed LessonName Filtered BarTake BarDone BarBack BarRead BarClose
        LessonOther NoCommentHere NoFolderAbove NoValue DefaultIs BarChoose SpokenStrip SpokenHere
        SpokenAhead SpokenViews SpokenKeys SpokenMark FilterTitle FilterLabel FilterHow GotoTitle
        GotoLabel GotoHow MarkTitle MarkLabel MarkSet MarksTitle NoMarks NarrowLabel NoPlace
        NoPredicate NoObjectForCondition NeverHolds StoppedHere NowAt SaveTitle SaveLabel
        NothingToSave NoScenarioText SeedsTitle SeedsLabel SeedsHow SeedHeld TooLargeForSeeds
        PaletteTitle PaletteLabel PaletteHow HelpTitle ForkTitle ForkHow ForkSetting ForkSettingHow
        ForkAct ForkActHow ForkWithout ForkSeed ForkSeedHow ForkSame ForkHere SettingTitle
        SettingHow ValueLabel NoSetting BadValue SeedTitle SeedLabel NoSeed BranchSeed Forked
        FirstBranch BranchNumber BranchName BranchHere BranchesTitle OnBranch CompareTitle
        CompareHow CompareSameTime TheBeginning MenuTitle MenuOf MenuHow MenuNothing ActionTitle
        ActionLabel ActionHow Did AnyAction AnyActionHow HomeTop HomePanel HomeIntro HomeLessons
        HomeScenarios HomeLesson HomeScenario HomeExercises HomeMinutes HomeName HomeTitle
        HomeDrafts NotReached ExerciseHere QuizHere LessonBegins LessonAfter LessonGoesOn NotesGoOn
        BetHead BetHow BetKeys BetOr BetLabel BetWrong BetCame Took BranchMoment BranchTook
        LessonMore NoNotes WhyEmpty HintTitle HintHome HintLesson HintWhy HintOutcome HintCompare }
    prova::texts::dashboard::speech::Speech { Sent Local Lost Series Fact Because Passage PassageNow
        NothingHere }
    prova::texts::dashboard::task::Task { Name Head File Progress Result Judging Wrong Broken
        Predict Answers NoAnswer Given Held HeldFirst NotHeld At Seen SeenPlain About InCase Cause
        MistakeNote SeedsRun SeedsAll SeedsNone SeedsSome SeedsFirst SeedBroken Done WhyItWorked
        InRealClusters FirstGuess SavedHeld SavedFailed SavedOpen SavedWrong AtLine SolvedNow
        AllSolved WriteTitle WriteYes WriteNo Offered NoScreenToLend Next HintOf HintHow HintTitle
        HintLast RunTitle NoRunYet WantsNumber WantsWords NothingBroken Gone NoRun ListTitle
        ListItem New Tried Solved Skipped Missing SolutionTitle SolutionLater AgainTitle AgainYes
        AgainYesHow AgainNo WasSkipped WasReset NoExercise AnswerTitle AnswerLabel AnswerOrder
        AnswerNumber AnswerCount AnswerWord AnswerUnwritable NoEditor EditorFailed NoViolation
        WentTo NoRunNow SeedsWait OneSeed NoPassing SeedBranch Mark }
    prova::texts::dashboard::views::compare::CompareWords { Between Added Removed Changed Same
        Object Field Old New Because }
    prova::texts::dashboard::views::compare::Fate { Sooner Later Shorter Longer Recovers NeverBack
        Spared Struck FewerLost MoreLost SameLost LostInstead NoneLost Same WritesSooner WritesLater
        Writes Earlier After WhyLost WhyNoticed BackAt NeverShort StaysShort LostRequests NoPods
        SoFar Missing MissingOn Whole LostOf At Both Fields Together Branches Outcome }
    prova::texts::dashboard::views::compare::Turn { Unreachable NotReady Grace Election Flag Seed
        SeedNote Without With Nothing }
    prova::texts::dashboard::views::controllers::ControllerWords { Name Waiting Working Last When
        Never Failed Nobody Nothing Key State IsWorking IsWaiting Later Idle }
    prova::texts::dashboard::views::diagram::Guards { Caller Nobody Who May Known Anonymous NotKnown
        Allowed NotAllowed Changed MoreFields Written Read Revision SaysWho SaysMay SaysAdmission
        SaysQueue SaysInvalid SaysFailed SaysRead SaysPassed SaysWritten SaysChanged SentFor }
    prova::texts::dashboard::views::diagram::Loop { Watch Watches Tells Queue Empty Later Workers
        Idle Last Done Failed Ago Everything Zone Nodes SaysBusy SaysFailed SaysIdle WhyLast
        WhyStory WhyNever }
    prova::texts::dashboard::views::diagram::Path { Client Via Router Container NotCome Cached Found
        NoName Outward Silent Open Shut NoAddress Among NoEnd Dropped Refuses Reached SaysName
        SaysDoor SaysRule SaysPolicy SaysPod SaysServed NoneLost Answerer }
    prova::texts::dashboard::views::diagram::Sheet { Machine Seeks Table Typed There Nobody
        SaysStale SaysFresh WhyOff WhyDown WhyRuns Happened }
    prova::texts::dashboard::views::diagram::Store { Server Encryption Without Encrypts Disk
        Readable Unreadable SaysTree SaysSecrets SaysPlain SaysSealed WhyNewest WhyWritten
        WhyRoutine WhyMany }
    prova::texts::dashboard::views::etcd::EtcdWords { Title Key Revision Version Disk Count
        SealedSome Sealed Nothing Many Created Changed Lease OnDisk }
    prova::texts::dashboard::views::events::LogWords { Shown Times Time What Empty NothingFits At
        Actor Outside About Event Causes Consequences NoConsequences Unknown }
    prova::texts::dashboard::views::fields::FieldWords { Answer Available Client Command Cordoned
        Count Endpoints Error Filtered From Grace Holder Identity Images Leader Leads Lease Member
        Message Name Node Owner Pod Process Ready Reason Restarts Role Scored Service Source Status
        Taints Target Term To Type Updated Wanted Yes No RaftLeader RaftFollower RaftCandidate
        RaftPreCandidate }
    prova::texts::dashboard::views::map::HandWords { Summary Machine Runs Down Off Container State
        Image IsUp IsDown Sheet Service Address Leads ToNobody }
    prova::texts::dashboard::views::map::MapWords { Summary ControlPlane Nodes Zone Waiting
        WithoutNode Cordoned Off Frozen ProcessDown ProcessPaused NotRegistered Works Crashed Paused
        Leader Follower Candidate Standby Term FirstOf NodeCount NodesIn Process Machine State Pods
        NoPods Nothing }
    prova::texts::dashboard::views::messages::MessageWords { HowToRead Shown Hidden Nothing Brief
        NothingFits LocalOne Locals Message Lost From To Word About Sent Arrived LostAt Took State
        Delivered Local Dead Cut Lossy Event Causes NoCause Consequences NoConsequences Gone ItsCall
        At Route }
    prova::texts::dashboard::views::metrics::FigureWords { Workloads Workload Desired Present Ready
        Available NoWorkloads Requests Client Served Lost Availability NoRequests All Figures
        RaftLeader Leaderless LeaderlessText NoLeaderSince Elections Pending Unready Refused
        RefusedTimes Writes WriteGap Commands SchedulerQueue SchedulerQueueText ControllerQueue
        ControllerQueueText Queue Percentiles None History ReadyPods DesiredOf ReadyOf HpaOf
        LostRequests AboutPods AboutRequests }
    prova::texts::dashboard::views::net::NetWords { Service ReadyEnds Rules Won Lost NoServices
        Endpoints NoEndpoints Pod Address EveryOther Node State RulesOf LeadsTo Fresh Stale Behind
        None Off AllFresh Cells StaleEnd More WhenOpened Requests Client Share Why NoRequests
        OpenOne }
    prova::texts::dashboard::views::objects::ObjectWords { Kind Count Summary Name Ready Status
        Restarts Age OwnAge Address Node UpToDate Available Desired Current Type ClusterIp Ports
        Endpoints Roles Version Reference Targets Least Most Replicas Holder Renewed Data LastSeen
        Reason Object Message More Sifted Empty NoObjects Gone Labels Owner Owned Revision
        Generation Uid LastChange Conditions Condition Since Ago Events Others NoEvents Raw Times
        Minutes }
    prova::texts::dashboard::views::picture::ByHand { Building BuildingMore Sleeps Starts Copies
        Queue Rests SetsUp Saw SawNone Never Ago Sum Stale Down MachineOff MachinesOff
        ContainersDown ManyDown NobodyLooks NotSeen OneByOne StaleMore Drifts }
    prova::texts::dashboard::views::picture::Headline { Building BuildingMore BuildingNodes
        NotAllReady Calm CalmMore CalmEmpty CalmServed Starting Ending Slowed SlowedMore ServersDown
        ServersDownMore SlowDisks SlowDisksMore Throttled ThrottledMore Missing NoRole NoRoleMore
        StartingMore Unheard UnheardMore UnheardLost Heard Off HeardMore HeardStays HeardNowhere
        HeardEmpty ManyDead ManyDeadMore ManyUnheard MachineFrozen ZoneCut NodeCut ManyCut CutMore
        CutKnown KubeletFrozen KubeletDead KubeletMore NodeDeleted NodeDeletedMore NoKubernetes
        KubeletLacks KubeletKnown RuntimeDead RuntimeMore ProxyDead ProxyMore NoSpace MemberCut
        MemberCutMore Expired Unready Pressed ManyPressed PressedMore DnsAssumed Returned
        ReturnedMore MembersDown MembersDownMore NoLeader NoLeaderMore NoMajority NoMember
        NoMajorityMore NoApi NoApiMore NoScheduler IdleScheduler IdleControllers IdleMore NoRoom
        NoRoomMore NoMemory NoMatch Placing Overload OverloadMore OverloadScaler Losing LosingMore
        Broken AilingAmong AilingMore RolloutStuck Asks Probes AsksMore Leads LeadsMore Leaderless
        ShortQuota Short ShortMore Held HeldMore Rollout RolloutMore }
    prova::texts::dashboard::views::picture::Label { Believed Person Known True Customers Rate Lost
        Answered AnsweredRate LostRate Cpu CpuFree CoresFree Core LostRow Leader Follower Candidate
        Dead Frozen OldLeader NoWrites NoLeader NoMajority NoApi Silent Cut Deleted Learner Removed
        Boots MachineOff ShutDown SlowDisk SlowOf Servers Unauthorized Forbidden Throttled
        KubeletFrozen KubeletDead RuntimeDead ProxyDead NoSpace NoFit NoMatch NotPlaced Full FullOf
        Cordoned NoScheduler NoControllers Scaler ScalerWants ScalerNext GivenUp Minutes MorePods
        Patience Votes Log Term VotedFor AskVote AskWould SayYes SayNo SayLead SayWrite SayHave
        Paused Rule1 Rule2 }
    prova::texts::dashboard::views::picture::Large { Ready Dead Frozen Cut Silent Broken Waits Off
        Fails Busy Pressed }
    prova::texts::dashboard::views::picture::Log { Lost LostAt Fault Failed Elected Stands NodeReady
        NodeNotReady GivenUp AllReady NoPlace Evicted }
    prova::texts::dashboard::views::picture::Spoken { Beat GivesUp LostHere Works Starts Ends Gone }
    prova::texts::dashboard::views::raft::RaftWords { HowToRead Title NoLeader LeaderlessFor Member
        State Term Vote Clock Last Commit Applied Stable Leader OldLeader Candidate PreCandidate
        Learner Removed Follower Crashed Paused PausedLeader TicksShort Ticks LastText NoMembers
        Progress Mode Match Next Behind Inflight Heard Active Silent Itself Log Index EntryApplied
        EntryCommitted EntryStable EntryVolatile EntryOther EntryMissing EntryCompacted NoEntries
        Votes PreVotes Answer Granted Refused Awaited Elections LeaderlessTotal LeaderlessText
        Majority MajorityText MajorityLost }
    prova::texts::dashboard::views::request::RequestWords { HowToRead Shown Folded Time User Verb
        Kind Object All Outcome Took Fine Refused NoCalls NothingFits Gone Server Arrived Answered
        Version Said Log Asked Searched Rule Enough Stages Stage Does Verdict Passed RefusedHere
        NotReached NotNeeded FromCache Authenticate AuthenticateDoes Authorize AuthorizeDoes Queue
        QueueDoes Admission Plugins Plugin Did AdmissionDoes Validation ValidationDoes Storage
        StorageDoes Change Field Sent Stored Before After Ticks Further ItsMessage }
    prova::texts::dashboard::views::scheduler::SchedulerWords { HowToRead Queue QueueText Leads
        NoLeader Decisions Time Pod Outcome Filtered Scored NoPlace NoDecisions NothingFits
        DecisionOn Node Verdict Chosen Suitable Out Total Why Scores OnlyOne More NoNodes }
    prova::texts::dashboard::views::step::Step { Heartbeat Read List Create Update Delete Watch
        Unwatch Hello Goodbye Welcome Alive Healthy WhichServer ThisServer Answer Done Refuse
        TurnedDown ToldNew ToldChange ToldGone ToldSeveral ToldNothing ToldLate ToldClosed EtcdAsk
        EtcdAnswer EtcdWatch EtcdTold EtcdForward EtcdForwarded Append Appended AppendNo Remind
        Reminded Snapshot Succeed HandOver Propose ReadIndex ReadIndexIs Would WouldYes WouldNo Vote
        VoteYes VoteNo Sandbox SandboxReady SandboxStop SandboxStopped SandboxRemove SandboxList
        SandboxListed ImageAsk ImageTold Pull Pulled Make Made Start Started Stop Changed Remove
        Probe Probed Hook Hooked UseAsk UseTold RoomAsk RoomTold Scarce NoRuntime RuntimeBack
        PowerOff Struck GroupsAsk GroupsTold GroupGrows GroupShrinks NodeLeaves NodeStays
        ProxyStarted ProxyEnded Rules PodCalls Listed Dial DnsQuery DnsAnswer Resolving Review
        Reviewed AccessReview AccessReviewed OnWebhooks Routed Serve Served CallRefused Rate Leads
        LeadsNoMore Recorded NotReady NoAnswer Command Other Lost OnSend OnConnection OnConnect
        OnRelist OnResync OnLead OnEvent OnProceed OnCalls OnWatches OnEtcd OnRenewEndpoint
        OnCompact OnGathered OnServers OnWork OnLook OnWake OnRestart OnTick OnSynced OnRequests
        OnLeases OnProgress OnServe OnSnapshot OnCommand OnRenew OnReport OnRegister OnContainers
        OnPod OnProbe OnStatuses OnRoom OnCertificate OnShutDown OnScrape OnRules OnExit OnServed
        OnPulled OnCycle OnFlush OnCall OnGiveUp OnNodes OnTimer }
    prova::texts::dashboard::views::step::Who { ApiServer Scheduler Controllers Kubelet Proxy
        Machine Customer Balancer Metrics Autoscaler Authorizer Cloud Person ToApiServer ToScheduler
        ToControllers ToKubelet ToProxy ToMachine ToCustomer ToBalancer ToMetrics ToAutoscaler
        ToAuthorizer ToCloud ToPerson ToMember }
    prova::texts::dashboard::views::why::WhyWords { Nothing Recent Chosen Machines Happened Events
        Silence Alone HowToRead }
    prova::texts::diagnostics::Frame { Error Warning Note Help Suggestion OneError OneWarning
        OneNote Errors Warnings Notes }
    prova::texts::diagnostics::Label { FirstHere OpenedHere SelectorHere LabelsHere OtherHere
        LimitHere UntilHere DefinedHere MeantHere }
    prova::texts::diagnostics::physics::Resource { Cpu Memory Pods }
    prova::texts::diagnostics::physics::Whom { NetworkFaults }
    prova::texts::diagnostics::ron::Token { Value Key Field CommaOrBracket Text Number End }
    prova::texts::diagnostics::settings::Kind { Duration Count Number Moment Switch Addresses Ports
        ProxyMode IpvsScheduler AtLeast Word Words Modes Tokens Policies AuditPolicy Profiles
        Plugins Network Strategy }
    prova::texts::diagnostics::shape::TypeWord { Text Integer Number Boolean List Object Map Nothing
        Word Value Tuple Duration Size Cpu Ratio Rate ObjectRef Manifest IntOrPercent }
    prova::texts::learn::Learn { HintWord HintHelp TaskWord TaskHelp VerdictWord VerdictHelp
        NextWord NextHelp ListWord ListHelp SolutionWord SolutionHelp ResetWord ResetHelp HelpWord
        HelpHelp QuitWord QuitHelp NotKnown Sure NextOffer NoOther HintHere Aside FromAside
        FromSolved FromTried Lost Restored NothingToRestore }
    prova::texts::narration::Faults { WholeNetwork Node Zone ControlPlane Etcd AllMembers Apiserver
        Scheduler Controllers Kubelet Runtime Proxy Leader HostOf Outside }
    prova::texts::narration::Mood { Good Neutral Warning Bad Act Mark Lead }
    prova::texts::narration::Narration { Bookmark Booted NodesReady NodeReady NodeNotReady NodeShort
        NodeRelieved NodeTainted NodeUntainted NodeCordoned NodeUncordoned SetUpByHand HandSetUp
        HandFirstTable HandStarted HandCopied HandFoundDown HandFoundMany HandFoundSilent
        HandFoundMoved HandSlept HandWoke HandScript HandForgotten Command Answer CommandFailed
        Candidate Elected RaftRole Follower PreCandidate Leading LeadingLost PodsCreated PodsReady
        LastAt PodsUnready PodsTerminating PodsDeleted PodsRestarted PodsFiles PodsWait PodsFailed
        PodsUnschedulable Scaled NewTemplate Rollout EndpointsChanged WithRules ProxyRules
        RequestsLost RequestsLostAgain RequestsStillLost Evicted RequestsServed EventTold EventMany
        PodBound PodPhase PodFailed PodReady PodUnready PodUnschedulable PodRestarted PodFiles
        PodWaits PodBarred Barred BarredName MachineOrdered MachineBooted MachineReturned
        MachineExhausted PodHeld DeniedUnknown Warned DeniedPassword DeniedRights BudgetCounted
        QuotaUsed Created CreatedBy Changed Columns Deleted Terminating LeaseHolder Decided
        Undecided Rules RequestLost RequestLostNode RequestLostPod ProcessCrashed ProcessStarted
        ProcessPaused ProcessResumed TimedOut Refused NoEndpoint Closed PendingAddress NoName Leaves
        NoRule Unavailable BadBackend NoDns AllWorkloads AndMore NoNode Unknown }
    prova::texts::narration::Restored { Same Lacks Gone Back Old }
    prova::texts::program::Program { Builds NotBuilt NoCargo Silent Ended NotAnAnswer NotAScore
        Wrote InTerminal Edit }
    prova::texts::verdict::Compares { Downtime Lost Actions Served SetUp Databases Missing Nodes
        Hours Minutes Seconds Same Differs Machines Images Traffic Faults Length Seed }
    prova::texts::verdict::Demands { Always Never Eventually Settles Before Count Requests
        RequestsOf From Until Between Ready ReadyCount Available AvailableCount RolledOut Pods
        PodsAll Condition Exists Encrypted Endpoints Leader Tainted Cordoned Can WhoCan Nobody
        CanAnywhere Event AnyEvent Field Data File Answer Answered Refused Linearizable Audited Not
        And Or AtLeast AtMost Exactly ActionsAtMost ActionsAtLeast DowntimeAtMost DowntimeAtLeast
        Databases LostAtMost LostAtLeast PodsAtMost PodsAtLeast AvailabilityAtLeast NearAtLeast
        Latency Any }
    prova::texts::verdict::Explains { WhoCan Nobody State Why Because Beside NoCause Others Gone
        Columns Phase Node Conditions Containers Restarts LastRun Replicas ReplicasText Budget
        BudgetText Used Taints Endpoints DeletionMark None Waiting Storage Running Ended }
    prova::texts::verdict::Links { Bound Missing Lost Named NoClass UnknownClass ByHand Waits Made
        Elsewhere Comes OutOfReach }
    prova::texts::verdict::Replays { Same Differs Between Recorded Found Checkpoint FirstLine
        Missing OtherVersion }
    prova::texts::verdict::Sights { Seen NotSeen Missing Exists Readable Ready Available Endpoints
        NoTaints Taints Pods Events NoLeader Leader Order NeverCame Requests Answered Near }
    prova::texts::verdict::Sweeps { Title AllHeld BrokenSeeds BrokenOne Violations Seeds Look Shrunk
        ShrunkToNothing StillBroken NoValues Median Mean Count Smallest Greatest MeasureLeaderless
        MeasureWriteGap MeasureRecovery MeasureLost MeasureDowntime MeasureActions MeasureServed
        MeasurePending MeasureCreated MeasureElections MeasureEvents }
    prova::texts::verdict::Verdict { Scenario PlainStage Stage Passed Failed Nothing Down
        NothingByHand DownByHand MachineOff NotRunning Unanswered Untold Waits Ends Fails Forbidden
        Blocks Opens Brings Accepted Asks Vetoes Up StartsAgain Unnoticed Stale Unheeded
        NoControllers NoScheduler NobodyListens GaveUp NoNode NoTarget NotServed NotScaling Unbound
        NoBackend DnsAssumed NoPort Closed Evicts Unready Stuck Refused DrainHeld DrainWaits
        DrainFailed Drained Broken Held NotHeld Expected Seen SeenAt Cause CauseAt AskWhy Counts
        VirtualTime Delivered Pods PodsText SystemPods SystemPodsText Writes WritesText Requests
        RequestsText Percent Bookmarks NotReached Digest Again NotReady }
    prova::texts::way::WayWords { Served Lost Pods Others NoRequests Clients Name Door Rule Pod
        Policy Answer Fresh FromServer FromCache NoServer Awaited Balancer NodePort Outside Silent
        NoRule NoPod Random ByHand InTurn ByAddress AsBefore ByClient ByController Everywhere Local
        ForNode ForZone Barred Came Failed Records NoRecords }
    prova::traffic::Origin { Machine(0) Outside(0) }
    prova::wire::FaultEffect { Silences Cuts Harms Mends Heals Changes Fails }
    prova::wire::Msg { Api(0) ApiServer(0) Authorizer(0) Autoscaler(0) Balancer(0) Cloud(0)
        Controllers(0) Etcd(0) Hosts(0) Kubelet(0) Metrics(0) Kubectl(0) Proxy(0) Runtime(0)
        Scheduler(0) Traffic(0) }
    prova::wire::Note { Kernel(0) Raft(0) Applied(0) Call(0) Decision(0)
        Leading(lease identity leads) Rules(node service endpoints) Files(pod volume source)
        Wrote(pod container path text) Waits(pod container service barred) Hop(0) Request(0)
        Kubectl(command outcome) Denied(0) Warned(0) Audited(0) Hand(0) Machine(0)
        EvictionRefused(pod why) Fault(name effect target actors machines pods) Restored(0)
        Bookmark(0) Because(0) }
    prova::wire::api::ApiCall { Get(kind key) List(kind scope) Create(object) Update(object part)
        Patch(kind key patch) Delete(kind key options) Bind(pod uid node) Evict(pod options)
        Token(account request) }
    prova::wire::api::ApiOk { Object(0) List(items version) Token(0) Done }
    prova::wire::api::ApiReply { Response(0) Watch(0) Opened Pong(0) Connected(0) Refused(0) }
    prova::wire::api::ClientTimer { Send(0) Health(0) Connect(0) Relist(0 1) Resync(0 1) Leader(0)
        Events(0) Again(0) }
    prova::wire::api::FieldSelector { Name(0) NodeName(0) }
    prova::wire::api::Part { Main Status Scale Finalize Resize }
    prova::wire::api::Patch { Merge(0) Status(0) Conditions(0) Unscheduled(conditions nominated)
        Taints(add remove) Labels(0) Annotations(0) Scale(0) Unschedulable(0)
        Owner(owner adopt uid finalizer) RemoveFinalizers(0) Resize(container requests limits) }
    prova::wire::api::Propagation { Background Foreground Orphan }
    prova::wire::api::StatusReason { BadRequest Unauthorized Forbidden NotFound AlreadyExists
        Conflict Expired Invalid TooManyRequests InternalError ServiceUnavailable Timeout
        ConnectionLost }
    prova::wire::api::WatchChange { Added(0) Modified(0) Deleted(0) Several(0) Bookmark(0) Expired
        Closed }
    prova::wire::apiserver::ApiServerIn { Open Close Request(0) Watch(0) StopWatch(0) Ping Healthz
        Refused(0) Etcd(0) Reviewed(0) AccessReviewed(number allowed) Outside(0) Timer(0) }
    prova::wire::apiserver::ApiServerTimer { Proceed(0) GiveUp(0) WebhookDeadline(0)
        AuthorizerDeadline(0) EtcdDeadline Housekeeping Retry(0) Compact RenewEndpoint Gathered(0) }
    prova::wire::apiserver::Outside { CertificatesRenewed }
    prova::wire::audit::AuditLevel { None Metadata Request RequestResponse }
    prova::wire::audit::AuditStage { RequestReceived ResponseStarted ResponseComplete Panic }
    prova::wire::authorizer::AuthorizerIn { Review(number question) Decided(server number allowed)
        SetLatency(0) }
    prova::wire::autoscaler::AutoscalerIn { Api(0) Client(0) Groups(0) Scan(0) Removal(0) }
    prova::wire::balancer::BalancerIn { Connect CheckHealth Healthy Refused(0) }
    prova::wire::cloud::CloudIn { Api(0) Client(0) Describe Increase(group by pod)
        Delete(group machine) Timer(0) }
    prova::wire::cloud::CloudTimer { Booted(group machine ticket) Look(0) }
    prova::wire::cloud::MachineDid { Ordered Booted Returned Exhausted }
    prova::wire::controllers::ControllersIn { Api(0) Client(0) Metrics(0) Timer(0) }
    prova::wire::controllers::ControllersTimer { Work(controller worker) Tick(controller ticket)
        Wake(0) Restart(0) }
    prova::wire::cri::CriCall { RunPodSandbox(0) StopPodSandbox(0) RemovePodSandbox(0)
        ImageStatus(pod index image) PullImage(pod index image)
        CreateContainer(sandbox index attempt given) StartContainer(0)
        StopContainer(container timeout) RemoveContainer(0)
        UpdateContainerResources(sandbox spec now) Probe(container probe timeout)
        RunHook(container hook timeout) ListPodSandbox ListPodSandboxStats NodeUse(clean) }
    prova::wire::cri::HookKind { PostStart PreStop }
    prova::wire::cri::ProbeKind { Startup Readiness Liveness }
    prova::wire::cri::ProbeOutcome { Success Refused Unhealthy TimedOut NotFound Misunderstood
        Errored }
    prova::wire::cri::RunState { Created Running(since) Exited(since at code oom) }
    prova::wire::cri::RuntimeReply { Sandbox(pod sandbox ip) SandboxStopped(pod sandbox)
        Image(pod index present) Pulled(pod index result) Created(pod index container)
        Started(pod container error) Changed(pod container state)
        LastWords(pod container code words) Resized(pod error) Probed(pod container probe outcome)
        HookEnded(pod container hook outcome) List(0) Stats(0) Scarce NodeUse(0) Unavailable
        Available }
    prova::wire::dns::Answer { Found(0) NoName NoServer Awaited }
    prova::wire::etcd::AlarmAction { Get Activate Deactivate }
    prova::wire::etcd::AlarmType { NoSpace Corrupt }
    prova::wire::etcd::Code { InvalidArgument OutOfRange NotFound ResourceExhausted
        FailedPrecondition Unavailable Canceled DeadlineExceeded DataLoss Unknown }
    prova::wire::etcd::CompareOp { Equal Greater Less NotEqual }
    prova::wire::etcd::CompareTarget { Version(0) Create(0) Mod(0) Value(0) Lease(0) }
    prova::wire::etcd::EtcdError { EmptyKey KeyNotFound ValueProvided LeaseProvided TooManyOps
        DuplicateKey InvalidSortOption Compacted FutureRev NoSpace LeaseNotFound LeaseExists
        LeaseTtlTooLarge RequestTooLarge TooManyRequests NoLeader NotLeader LeaderChanged Stopped
        Timeout TimeoutDueToLeaderFail TimeoutDueToConnectionLost DeadlineExceeded Unhealthy
        MemberNotFound PeerUrlExists NotEnoughStarted NotLearner LearnerNotReady TooManyLearners
        Corrupt NotSupportedForLearner BadLeaderTransferee ProposalDropped EmptyWatcherRange
        DuplicateWatchId }
    prova::wire::etcd::EtcdIn { Client(id request) Watch(0) Peer(0) Forward(id request)
        Forwarded(id result) PeerRefused Removed Timer(0) }
    prova::wire::etcd::EtcdReply { Response(id result) Watch(0) Refused }
    prova::wire::etcd::EtcdRequest { Range(0) Put(0) DeleteRange(0) Txn(0) Compact(0) LeaseGrant(0)
        LeaseRevoke(0) LeaseKeepAlive(0) LeaseTimeToLive(0) LeaseLeases Alarm(0) HashKv(0) Status
        Defragment MoveLeader(0) MemberList Member(0) }
    prova::wire::etcd::EtcdResponse { Range(0) Put(0) DeleteRange(0) Txn(0) Compact(0) LeaseGrant(0)
        LeaseRevoke(0) LeaseKeepAlive(0) LeaseTimeToLive(0) LeaseLeases(0) Alarm(0) HashKv(0)
        Status(0) Defragment(0) MoveLeader(0) Members(0) }
    prova::wire::etcd::EtcdTimer { Tick Synced Requests ReadRetry(0) Leases WatchProgress
        ServeAnyway Defragmented Snapshot(0) }
    prova::wire::etcd::EventType { Put Delete }
    prova::wire::etcd::MemberChange { Add(id learner) Remove(0) Promote(0) Publish(0) }
    prova::wire::etcd::Mutation { Put(0) DeleteRange(0) Txn(0) Compact(0) LeaseGrant(id ttl)
        LeaseRevoke(0) Alarm(0) Member(0) }
    prova::wire::etcd::RangeEnd { Single Until(0) Prefix FromKey }
    prova::wire::etcd::RequestOp { Range(0) Put(0) DeleteRange(0) Txn(0) }
    prova::wire::etcd::ResponseOp { Range(0) Put(0) DeleteRange(0) Txn(0) }
    prova::wire::etcd::SortOrder { None Ascend Descend }
    prova::wire::etcd::SortTarget { Key Version Create Mod Value }
    prova::wire::etcd::Value { Text(0) Object(0) Sealed(0) }
    prova::wire::etcd::WatchRequest { Create(0) Cancel(0) Progress CloseStream }
    prova::wire::etcdctl::Endpoints { First Members(0) All }
    prova::wire::etcdctl::EtcdctlRequest { Plain(0) CompactAll }
    prova::wire::gateway::Course<'static> { To(0 1) Elsewhere Nowhere }
    prova::wire::gateway::StatusAddress { Stated(0 1) OfService(0) }
    prova::wire::hop::Chooser { Rules(0) Affinity Client Controller }
    prova::wire::hop::Nearness { Everywhere Local Node Zone }
    prova::wire::hosts::Hand { SetUp FirstTable Started Copied FoundDown FoundSilent FoundMoved
        Slept Woke Script Forgotten }
    prova::wire::hosts::HostsIn { Start(0 1) Table(0) List Listed(0) Timer(0) }
    prova::wire::hosts::HostsTimer { SetUp(0) Look(0) Missed Done(0) Planned(0) Script(0) }
    prova::wire::image_user::ImageUser { Root Named(0) Number(0) }
    prova::wire::kubectl::Command { Apply(0) Delete(kind key grace_period_seconds)
        Scale(kind key replicas) SetImage(of container image) RolloutUndo(deployment revision)
        RolloutPause(deployment paused) RolloutRestart(of) CreateJob(from)
        Cordon(node unschedulable) Drain(node flags) Taint(node taint on)
        Label(kind key label value) UseContext(user groups)
        Resize(pod container is_sidecar requests limits) SignIn(user groups login)
        CreateToken(account request) Replace(kind key) Etcdctl(text to request) Flood(0) }
    prova::wire::kubectl::KubectlIn { Api(0) Client(0) Do(0) Retry(0) GiveUp(0) }
    prova::wire::kubelet::KubeletIn { Api(0) Client(0) Runtime(0) Scrape Manifests ShutDown
        Timer(0) }
    prova::wire::kubelet::KubeletTimer { Lease(0) NodeStatus(0) Register(0) Relist Pod(0 1)
        Probe(0 1 2) SyncStatuses(0) Eviction(0) ShutDown(0) Certificate(0) }
    prova::wire::login::Credential { Own Issued Certificate(0) Token(0) Signed(0) Password(0)
        Nothing }
    prova::wire::metrics::MetricsIn { Api(0) Client(0) Samples(node samples) Query(id pods)
        Set(name milli) Timer(0) }
    prova::wire::metrics::MetricsTimer { Scrape(0) }
    prova::wire::network_policies::Caller { Somebody Pod(0) Address(0) }
    prova::wire::note::Notice { Warning(0) Audit(0 1) }
    prova::wire::note::RaftNote { Role(member term role leader) Voted(member term candidate)
        Appended(member entries truncated_from) Persisted(member index term)
        Committed(member index term) AppliedEntry(member index term) Restored(member index term) }
    prova::wire::note::RaftRole { Follower PreCandidate Candidate Leader }
    prova::wire::note::RequestLost { NoEndpoint Refused TimedOut Closed Pending NoName Leaves NoRule
        Unavailable BadBackend NoDns }
    prova::wire::pod_calls::Duty { Names Ingresses Gateways }
    prova::wire::pod_calls::Listing { Whole Failed NoPod }
    prova::wire::proxy::IpvsScheduler { RoundRobin SourceHashing }
    prova::wire::proxy::ProxyIn { Api(0) Client(0) Sync(0) Guard Lead Route Carry(0) Process(runs) }
    prova::wire::proxy::ProxyMode { Iptables Nftables Ipvs }
    prova::wire::runtime::Behaviour { Slow(0) NotReady(0) Hang(0) CpuLoad(0) Memory(0) MoreMemory(0)
        MoreFiles(0) MoreProcesses(0) }
    prova::wire::runtime::Door { Inside Any Outside NodePort }
    prova::wire::runtime::RuntimeFault { CrashContainer(pod container code oom)
        PullFails(image fails) Behave(pod change) Fill(pod volume bytes) SetModel(image model)
        Write(pod container path text) Daemon(up) }
    prova::wire::runtime::RuntimeIn { Cri(0) Rules(0) Dial(0) Query(0) Resolved(0) Review(0)
        Serve(0) CheckHealth(0) Listed(0 1 2) Fault(0) Timer(0) }
    prova::wire::runtime::RuntimeTimer { Exit(0 1) Done(0 1) Pulled(0) Relist(0 1 2) }
    prova::wire::scheduler::SchedulerIn { Api(0) Client(0) Cycle(0) Flush(0) }
    prova::wire::traffic::TrafficIn { Routed(request pod) Served(request) Refused(request why led)
        Barred(request by) Resolving(request server) Led(request way) Healthy(balanced)
        Leaves(machine leaves) SetRate(0) Timer(0) }
    prova::wire::traffic::TrafficTimer { Arrival(0) Timeout(0) CheckHealth(0) }
    prova::wire::webhook::ReviewState { Sent Taken(0) Answered Refused Broken }
}
