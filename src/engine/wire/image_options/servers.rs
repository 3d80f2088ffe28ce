//! The options of servers other than databases, and of Kubernetes helper programs.

/// Source: prometheus/alertmanager:cmd/alertmanager/main.go, 0.20 to 0.33.
pub(super) const ALERTMANAGER: &str = "\
    alerts.gc-interval alerts.per-alertname-limit auto-gomemlimit.ratio cluster.advertise-address \
    cluster.allow-insecure-public-advertise-address-discovery cluster.gossip-interval \
    cluster.label cluster.listen-address cluster.peer cluster.peer-name cluster.peer-timeout \
    cluster.peers-resolve-timeout cluster.probe-interval cluster.probe-timeout \
    cluster.pushpull-interval cluster.reconnect-interval cluster.reconnect-timeout \
    cluster.settle-timeout cluster.tcp-timeout cluster.tls-config config.file \
    data.maintenance-interval data.retention dispatch.maintenance-interval dispatch.start-delay \
    enable-feature log.format log.level log.silences silences.max-silence-size-bytes \
    silences.max-silences storage.path web.config.file web.external-url web.get-concurrency \
    web.listen-address web.route-prefix web.systemd-socket web.timeout web.ui-path";
/// Source: hashicorp/consul:agent/config/flags.go, command/agent/agent.go.
pub(super) const CONSUL: &str = "\
    advertise advertise-wan allow-write-http-from alt-domain auto-reload-config bind bootstrap \
    bootstrap-expect check_output_max_size client config-dir config-file config-format data-dir \
    datacenter default-query-time dev disable-host-node-id disable-keyring-file dns-port domain \
    enable-acl-replication enable-local-script-checks enable-script-checks encrypt grpc-port \
    grpc-tls-port hcl http-port https-port join join-wan log-file log-json log-level \
    log-rotate-bytes log-rotate-duration log-rotate-max-files max-query-time node node-id \
    node-meta non-voting-server pid-file primary-gateway protocol raft-protocol read-replica \
    recursor rejoin retry-interval retry-interval-wan retry-join retry-join-wan retry-max \
    retry-max-wan segment serf-lan-allowed-cidrs serf-lan-bind serf-lan-port \
    serf-wan-allowed-cidrs serf-wan-bind serf-wan-port server server-port syslog ui \
    ui-content-path ui-dir";
/// Source: etcd-io/etcd:server/etcdmain/config.go, server/embed/config.go, 3.3 to 3.6.
pub(super) const ETCD: &str = "\
    advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention \
    auto-tls backend-batch-interval backend-batch-limit backend-bbolt-freelist-type bcrypt-cost \
    bootstrap-defrag-threshold-megabytes ca-file cert-file cipher-suites \
    client-cert-allowed-hostname client-cert-auth client-cert-file client-crl-file client-key-file \
    compact-hash-check-time compaction-batch-limit compaction-sleep-interval config-file \
    corrupt-check-time cors data-dir debug discovery discovery-cacert discovery-cert \
    discovery-dial-timeout discovery-endpoints discovery-fallback \
    discovery-insecure-skip-tls-verify discovery-insecure-transport discovery-keepalive-time \
    discovery-keepalive-timeout discovery-key discovery-password discovery-proxy \
    discovery-request-timeout discovery-srv discovery-srv-name discovery-token discovery-user \
    distributed-tracing-address distributed-tracing-instance-id distributed-tracing-sampling-rate \
    distributed-tracing-service-name downgrade-check-time election-timeout \
    enable-distributed-tracing enable-grpc-gateway enable-log-rotation enable-pprof enable-v2 \
    experimental-backend-bbolt-freelist-type experimental-bootstrap-defrag-threshold-megabytes \
    experimental-compact-hash-check-enabled experimental-compact-hash-check-time \
    experimental-compaction-batch-limit experimental-compaction-sleep-interval \
    experimental-corrupt-check-time experimental-distributed-tracing-address \
    experimental-distributed-tracing-instance-id experimental-distributed-tracing-sampling-rate \
    experimental-distributed-tracing-service-name experimental-downgrade-check-time \
    experimental-enable-distributed-tracing experimental-enable-lease-checkpoint \
    experimental-enable-lease-checkpoint-persist experimental-enable-v2v3 \
    experimental-initial-corrupt-check experimental-memory-mlock \
    experimental-peer-skip-client-san-verification experimental-snapshot-catch-up-entries \
    experimental-snapshot-catchup-entries experimental-stop-grpc-service-on-defrag \
    experimental-txn-mode-write-with-shared-buffer experimental-warning-apply-duration \
    experimental-warning-unary-request-duration experimental-watch-progress-notify-interval \
    feature-gates force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time \
    grpc-keepalive-timeout h heartbeat-interval help host-whitelist initial-advertise-peer-urls \
    initial-cluster initial-cluster-state initial-cluster-token initial-election-tick-advance \
    key-file listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls \
    log-format log-level log-output log-outputs log-package-levels log-rotation-config-json logger \
    max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals \
    memory-mlock metrics name peer-auto-tls peer-ca-file peer-cert-allowed-cn \
    peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth peer-client-cert-file \
    peer-client-key-file peer-crl-file peer-key-file peer-skip-client-san-verification \
    peer-trusted-ca-file pre-vote proxy proxy-dial-timeout proxy-failure-wait proxy-read-timeout \
    proxy-refresh-interval proxy-write-timeout quota-backend-bytes raft-read-timeout \
    raft-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count \
    socket-reuse-address socket-reuse-port strict-reconfig-check tls-max-version tls-min-version \
    trusted-ca-file unsafe-no-fsync v2-deprecation version wal-dir warning-apply-duration \
    warning-unary-request-duration watch-progress-notify-interval";
/// Source: kubernetes/ingress-nginx:docs/user-guide/cli-arguments.md, since 1.0.
pub(super) const INGRESS_NGINX: &str = "\
    annotations-prefix apiserver-host bucket-factor certificate-authority configmap \
    controller-class deep-inspect default-backend-service default-server-port \
    default-ssl-certificate disable-catch-all disable-full-test disable-leader-election \
    disable-svc-external-name disable-sync-events dynamic-configuration-retries election-id \
    election-ttl enable-annotation-validation enable-metrics enable-ssl-chain-completion \
    enable-ssl-passthrough enable-topology-aware-routing exclude-socket-metrics health-check-path \
    health-check-timeout healthz-host healthz-port http-port https-port ingress-class \
    ingress-class-by-name internal-logger-address kubeconfig length-buckets max-buckets \
    maxmind-edition-ids maxmind-license-key maxmind-mirror maxmind-retries-count \
    maxmind-retries-timeout metrics-per-host metrics-per-undefined-host monitor-max-batch-size \
    post-shutdown-grace-period profiler-address profiler-port profiling publish-service \
    publish-status-address report-node-internal-ip-address report-status-classes \
    shutdown-grace-period size-buckets ssl-passthrough-proxy-port status-port \
    status-update-interval stream-port sync-period sync-rate-limit tcp-services-configmap \
    time-buckets udp-services-configmap update-status update-status-on-shutdown validating-webhook \
    validating-webhook-certificate validating-webhook-key version watch-ingress-without-class \
    watch-namespace watch-namespace-selector";
/// What all programs with Kubernetes' own log take.
/// Source: kubernetes/klog:klog.go `InitFlags`.
pub(super) const KLOG: &str = "\
    add-dir-header alsologtostderr alsologtostderrthreshold legacy-stderr-threshold-behavior \
    log-backtrace-at log-dir log-file log-file-max-size logtostderr one-output skip-headers \
    skip-log-headers stderrthreshold v vmodule";
/// Source: kubernetes/kube-state-metrics:docs/developer/cli-arguments.md, since 2.0.
pub(super) const KUBE_STATE_METRICS: &str = "\
    apiserver auth-filter auto-gomemlimit auto-gomemlimit-ratio config continue-without-config \
    continue-without-custom-resource-state-config-file custom-resource-state-config \
    custom-resource-state-config-file custom-resource-state-only enable-gzip-encoding help host \
    kubeconfig metric-allowlist metric-annotations-allowlist metric-denylist \
    metric-labels-allowlist metric-opt-in-list namespaces namespaces-denylist node object-limit \
    pod pod-namespace port resources server-idle-timeout server-read-header-timeout \
    server-read-timeout server-write-timeout shard telemetry-host telemetry-port tls-config \
    total-shards track-unscheduled-pods use-apiserver-cache version";
/// Source: memcached/memcached:memcached.c `longopts`.
pub(super) const MEMCACHED: &str = "\
    auth-file conn-limit daemon disable-cas disable-dumping disable-evictions disable-flush-all \
    disable-watch enable-coredumps enable-largepages enable-sasl enable-shutdown enable-ssl \
    extended license listen listen-backlog lock-memory max-item-size max-reqs-per-event \
    memory-file memory-limit napi-ids pidfile port protocol slab-growth-factor slab-min-size \
    threads udp-port unix-mask unix-socket user verbose";
/// Source: kubernetes-sigs/metrics-server:docs/command-line-flags.txt, since 0.6.
pub(super) const METRICS_SERVER: &str = "\
    advertise-address audit-log-batch-buffer-size audit-log-batch-max-size \
    audit-log-batch-max-wait audit-log-batch-throttle-burst audit-log-batch-throttle-enable \
    audit-log-batch-throttle-qps audit-log-compress audit-log-format audit-log-maxage \
    audit-log-maxbackup audit-log-maxsize audit-log-mode audit-log-path audit-log-truncate-enabled \
    audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version \
    audit-policy-file audit-webhook-batch-buffer-size audit-webhook-batch-max-size \
    audit-webhook-batch-max-wait audit-webhook-batch-throttle-burst \
    audit-webhook-batch-throttle-enable audit-webhook-batch-throttle-qps audit-webhook-config-file \
    audit-webhook-initial-backoff audit-webhook-mode audit-webhook-truncate-enabled \
    audit-webhook-truncate-max-batch-size audit-webhook-truncate-max-event-size \
    audit-webhook-version authentication-kubeconfig authentication-skip-lookup \
    authentication-token-webhook-cache-ttl authentication-tolerate-lookup-failure \
    authorization-always-allow-paths authorization-kubeconfig \
    authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl \
    bind-address cert-dir client-ca-file contention-profiling cors-allowed-origins \
    debug-socket-path deprecated-kubelet-completely-insecure disable-http2-serving \
    emulated-version emulation-forward-compatible enable-priority-and-fairness external-hostname \
    feature-gates goaway-chance http2-max-streams-per-connection kubeconfig \
    kubelet-certificate-authority kubelet-client-certificate kubelet-client-key \
    kubelet-insecure-tls kubelet-port kubelet-preferred-address-types kubelet-request-timeout \
    kubelet-use-node-status-port livez-grace-period log-flush-frequency log-json-info-buffer-size \
    log-json-split-stream log-text-info-buffer-size log-text-split-stream logging-format \
    max-mutating-requests-inflight max-requests-inflight metric-resolution \
    min-compatibility-version min-request-timeout node-selector permit-address-sharing \
    permit-port-sharing profiling request-timeout requestheader-allowed-names \
    requestheader-client-ca-file requestheader-extra-headers-prefix requestheader-group-headers \
    requestheader-uid-headers requestheader-username-headers runtime-config \
    runtime-config-emulation-forward-compatible secure-port shutdown-delay-duration \
    shutdown-send-retry-after shutdown-watch-termination-grace-period \
    storage-initialization-timeout strict-transport-security-directives tls-cert-file \
    tls-cipher-suites tls-curve-preferences tls-min-version tls-private-key-file tls-sni-cert-key \
    version";
/// Source: minio/minio:cmd/server-main.go `ServerFlags`, cmd/main.go `GlobalFlags`.
pub(super) const MINIO: &str = "\
    C S address anonymous certs-dir compat config config-dir conn-client-read-deadline \
    conn-client-write-deadline conn-read-deadline conn-user-timeout conn-write-deadline \
    console-address crossdomain-xml dns-cache-ttl ftp h help idle-timeout interface json listeners \
    log-compress log-dir log-prefix log-size max-idle-conns-per-host memlimit no-compat quiet \
    read-header-timeout recv-buf-size send-buf-size sftp shutdown-timeout user-timeout v version";
/// Source: nats-io/nats-server:server/opts.go `ConfigureOptions`, since 2.2.
pub(super) const NATS: &str = "\
    D DV DVV P T V VV a addr auth c client_advertise cluster cluster_advertise cluster_listen \
    cluster_name config connect_retries debug h help help_tls http_port https_port jetstream js l \
    log log_size_limit logtime logtime_utc m max_traced_msg_len ms n name net no_advertise p pass \
    pid port ports_file_dir profile r remote_syslog routes s sd server_name signal sl store_dir \
    syslog t tls tlscacert tlscert tlskey tlsverify trace user v version";
/// Source: prometheus/node_exporter:node_exporter.go, collector, since 1.0.
pub(super) const NODE_EXPORTER: &str = "\
    collector.arp collector.arp.device-exclude collector.arp.device-include collector.arp.netlink \
    collector.bcache collector.bcache.priority collector.bcache.priorityStats collector.bonding \
    collector.boottime collector.btrfs collector.buddyinfo collector.cgroups collector.conntrack \
    collector.cpu collector.cpu.guest collector.cpu.info collector.cpu.info.bugs-include \
    collector.cpu.info.flags-include collector.cpu_vulnerabilities collector.cpufreq \
    collector.devstat collector.disable-defaults collector.diskstats \
    collector.diskstats.device-exclude collector.diskstats.device-include \
    collector.diskstats.ignored-devices collector.dmi collector.dmmultipath collector.drbd \
    collector.drm collector.edac collector.entropy collector.ethtool \
    collector.ethtool.device-exclude collector.ethtool.device-include \
    collector.ethtool.metrics-include collector.exec collector.fibrechannel collector.filefd \
    collector.filesystem collector.filesystem.fs-types-exclude \
    collector.filesystem.fs-types-include collector.filesystem.ignored-fs-types \
    collector.filesystem.ignored-mount-points collector.filesystem.mount-points-exclude \
    collector.filesystem.mount-points-include collector.filesystem.mount-timeout \
    collector.filesystem.stat-workers collector.hwmon collector.hwmon.chip-exclude \
    collector.hwmon.chip-include collector.hwmon.sensor-exclude collector.hwmon.sensor-include \
    collector.infiniband collector.infiniband.device-exclude collector.infiniband.device-include \
    collector.interrupts collector.interrupts.include-zeros collector.interrupts.name-exclude \
    collector.interrupts.name-include collector.ipvs collector.ipvs.backend-labels \
    collector.kernel_hung collector.ksmd collector.lnstat collector.loadavg collector.logind \
    collector.mdadm collector.meminfo collector.meminfo_numa collector.mountstats \
    collector.netclass collector.netclass.ignore-invalid-speed collector.netclass.ignored-devices \
    collector.netclass.netlink collector.netclass_rtnl.with-stats collector.netdev \
    collector.netdev.address-info collector.netdev.device-blacklist \
    collector.netdev.device-exclude collector.netdev.device-include \
    collector.netdev.device-whitelist collector.netdev.enable-detailed-metrics \
    collector.netdev.label-ifalias collector.netdev.netlink collector.netinterface \
    collector.netisr collector.netstat collector.netstat.fields collector.network_route \
    collector.nfs collector.nfsd collector.ntp collector.ntp.ip-ttl \
    collector.ntp.local-offset-tolerance collector.ntp.max-distance collector.ntp.protocol-version \
    collector.ntp.server collector.ntp.server-is-local collector.ntp.server-port collector.nvme \
    collector.nvmesubsystem collector.os collector.partition collector.pcidevice \
    collector.pcidevice.idsfile collector.pcidevice.names collector.perf \
    collector.perf.cache-profilers collector.perf.cpus collector.perf.disable-cache-profilers \
    collector.perf.disable-hardware-profilers collector.perf.disable-software-profilers \
    collector.perf.hardware-profilers collector.perf.software-profilers collector.perf.tracepoint \
    collector.powersupply.ignored-supplies collector.powersupplyclass collector.pressure \
    collector.processes collector.qdisc collector.qdisc.device-exclude \
    collector.qdisc.device-include collector.qdisk.device-exclude collector.qdisk.device-include \
    collector.rapl collector.rapl.enable-zone-label collector.runit collector.runit.servicedir \
    collector.schedstat collector.selinux collector.slabinfo collector.slabinfo.slabs-exclude \
    collector.slabinfo.slabs-include collector.sockstat collector.softirqs collector.softnet \
    collector.stat collector.stat.softirq collector.supervisord collector.supervisord.url \
    collector.swap collector.sysctl collector.sysctl.include collector.sysctl.include-info \
    collector.systemd collector.systemd.enable-restarts-metrics \
    collector.systemd.enable-start-time-metrics collector.systemd.enable-task-metrics \
    collector.systemd.private collector.systemd.unit-blacklist collector.systemd.unit-exclude \
    collector.systemd.unit-include collector.systemd.unit-whitelist collector.tapestats \
    collector.tapestats.ignored-devices collector.tcpstat collector.textfile \
    collector.textfile.directory collector.thermal_zone collector.time collector.timex \
    collector.udp_queues collector.uname collector.vmstat collector.vmstat.fields \
    collector.watchdog collector.wifi collector.xfrm collector.xfs collector.zfs \
    collector.zoneinfo log.format log.level path.procfs path.rootfs path.sysfs path.udev.data \
    runtime.gomaxprocs web.config web.config.file web.disable-exporter-metrics web.listen-address \
    web.max-requests web.systemd-socket web.telemetry-path";
/// What may follow two dashes of Prometheus, in all its versions since 2.
/// Source: prometheus/prometheus:docs/command-line/prometheus.md, cmd/prometheus/main.go.
pub(super) const PROMETHEUS: &str = "\
    agent alertmanager.drain-notification-queue-on-shutdown alertmanager.notification-batch-size \
    alertmanager.notification-queue-capacity alertmanager.timeout auto-gomaxprocs auto-gomemlimit \
    auto-gomemlimit.ratio auto-gomemlimit.refresh-interval config.auto-reload \
    config.auto-reload-interval config.file enable-feature help help-long help-man log.format \
    log.level query.lookback-delta query.max-concurrency query.max-samples query.timeout \
    rules.alert.for-grace-period rules.alert.for-outage-tolerance rules.alert.resend-delay \
    rules.max-concurrent-evals scrape.adjust-timestamps scrape.discovery-reload-interval \
    scrape.name-escaping-scheme scrape.timestamp-tolerance storage.agent.checkpoint-batch-size \
    storage.agent.checkpoint-from-in-memory-series storage.agent.no-lockfile storage.agent.path \
    storage.agent.retention.max-time storage.agent.retention.min-time \
    storage.agent.wal-compression storage.agent.wal-compression-type \
    storage.agent.wal-segment-size storage.agent.wal-truncate-frequency \
    storage.remote.flush-deadline storage.remote.read-concurrent-limit \
    storage.remote.read-max-bytes-in-frame storage.remote.read-sample-limit \
    storage.tsdb.allow-overlapping-blocks storage.tsdb.allow-overlapping-compaction \
    storage.tsdb.block-reload-interval storage.tsdb.delay-compact-file.path \
    storage.tsdb.delayed-compaction.max-percent storage.tsdb.head-chunks-write-queue-size \
    storage.tsdb.max-block-chunk-segment-size storage.tsdb.max-block-duration \
    storage.tsdb.min-block-duration storage.tsdb.no-lockfile storage.tsdb.path \
    storage.tsdb.retention storage.tsdb.retention.size storage.tsdb.retention.time \
    storage.tsdb.samples-per-chunk storage.tsdb.wal-compression storage.tsdb.wal-compression-type \
    storage.tsdb.wal-segment-size version web.config.file web.console.libraries \
    web.console.templates web.cors.origin web.enable-admin-api web.enable-lifecycle \
    web.enable-otlp-receiver web.enable-remote-write-receiver web.external-url web.listen-address \
    web.max-connections web.max-notifications-subscribers web.page-title web.read-timeout \
    web.remote-write-receiver.accepted-protobuf-messages web.route-prefix web.search.max-limit \
    web.user-assets write-documentation";
/// Source: hashicorp/vault:command/server.go `Flags`.
pub(super) const VAULT: &str = "\
    address agent-address ca-cert ca-path client-cert client-key combine-logs config detailed dev \
    dev-auto-seal dev-cluster-json dev-consul dev-four-cluster dev-ha dev-kv-v1 dev-latency \
    dev-latency-jitter dev-leased-kv dev-listen-address dev-no-kv dev-no-store-token \
    dev-plugin-dir dev-plugin-init dev-root-token-id dev-skip-init dev-three-node dev-tls \
    dev-tls-cert-dir dev-tls-san dev-transactional disable-mlock disable-redirects \
    exit-on-core-shutdown experiment field format h header help log-file log-format log-level \
    log-rotate-bytes log-rotate-duration log-rotate-max-files mfa namespace non-interactive \
    output-curl-string output-policy policy-override pprof-dump-dir pprof-dump-interval recovery \
    test-server-config test-verify-only tls-server-name tls-skip-verify unlock-key v version \
    wrap-ttl";
