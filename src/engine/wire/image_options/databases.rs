//! The options that database servers accept.

/// What MySQL 8 and 9 and MariaDB 10.11 and 11.8 take alike.
/// Source: `mysqld --verbose --help`, `mariadbd --verbose --help`.
pub(super) const BOTH: &str = "\
    allow-suspicious-udfs ansi auto-increment-increment auto-increment-offset autocommit \
    automatic-sp-privileges back-log basedir big-tables bind-address binlog-cache-size \
    binlog-checksum binlog-direct-non-transactional-updates binlog-do-db \
    binlog-expire-logs-seconds binlog-format binlog-ignore-db binlog-row-event-max-size \
    binlog-row-image binlog-row-metadata binlog-stmt-cache-size block-encryption-mode \
    bulk-insert-buffer-size character-set-client-handshake character-set-filesystem \
    character-set-server character-sets-dir chroot collation-server completion-type \
    concurrent-insert connect-timeout console core-file datadir default-password-lifetime \
    default-storage-engine default-time-zone default-tmp-storage-engine default-week-format \
    defaults-extra-file defaults-file defaults-group-suffix delay-key-write delayed-insert-limit \
    delayed-insert-timeout delayed-queue-size disconnect-on-expired-password \
    div-precision-increment eq-range-index-dive-limit event-scheduler expire-logs-days \
    explicit-defaults-for-timestamp external-locking flush flush-time ft-boolean-syntax \
    ft-max-word-len ft-min-word-len ft-query-expansion-limit ft-stopword-file gdb general-log \
    general-log-file group-concat-max-len help host-cache-size init-connect init-file init-slave \
    innodb innodb-adaptive-flushing innodb-adaptive-flushing-lwm innodb-adaptive-hash-index \
    innodb-adaptive-hash-index-parts innodb-adaptive-max-sleep-delay innodb-autoextend-increment \
    innodb-autoinc-lock-mode innodb-buffer-pool-chunk-size innodb-buffer-pool-dump-at-shutdown \
    innodb-buffer-pool-dump-now innodb-buffer-pool-dump-pct innodb-buffer-pool-filename \
    innodb-buffer-pool-instances innodb-buffer-pool-load-abort innodb-buffer-pool-load-at-startup \
    innodb-buffer-pool-load-now innodb-buffer-pool-size innodb-change-buffer-max-size \
    innodb-change-buffering innodb-checksum-algorithm innodb-cmp-per-index-enabled \
    innodb-commit-concurrency innodb-compression-failure-threshold-pct innodb-compression-level \
    innodb-compression-pad-pct-max innodb-concurrency-tickets innodb-data-file-path \
    innodb-data-home-dir innodb-deadlock-detect innodb-default-row-format \
    innodb-disable-sort-file-cache innodb-doublewrite innodb-fast-shutdown innodb-file-per-table \
    innodb-fill-factor innodb-flush-log-at-timeout innodb-flush-log-at-trx-commit \
    innodb-flush-method innodb-flush-neighbors innodb-flush-sync innodb-flushing-avg-loops \
    innodb-force-load-corrupted innodb-force-recovery innodb-ft-aux-table innodb-ft-cache-size \
    innodb-ft-enable-diag-print innodb-ft-enable-stopword innodb-ft-max-token-size \
    innodb-ft-min-token-size innodb-ft-num-word-optimize innodb-ft-result-cache-limit \
    innodb-ft-server-stopword-table innodb-ft-sort-pll-degree innodb-ft-total-cache-size \
    innodb-ft-user-stopword-table innodb-idle-flush-pct innodb-io-capacity innodb-io-capacity-max \
    innodb-lock-wait-timeout innodb-log-buffer-size innodb-log-checksums \
    innodb-log-compressed-pages innodb-log-file-size innodb-log-files-in-group \
    innodb-log-group-home-dir innodb-log-write-ahead-size innodb-lru-scan-depth \
    innodb-max-dirty-pages-pct innodb-max-dirty-pages-pct-lwm innodb-max-purge-lag \
    innodb-max-purge-lag-delay innodb-max-undo-log-size innodb-monitor-disable \
    innodb-monitor-enable innodb-monitor-reset innodb-monitor-reset-all innodb-numa-interleave \
    innodb-old-blocks-pct innodb-old-blocks-time innodb-online-alter-log-max-size \
    innodb-open-files innodb-optimize-fulltext-only innodb-page-cleaners innodb-page-size \
    innodb-print-all-deadlocks innodb-purge-batch-size innodb-purge-rseg-truncate-frequency \
    innodb-purge-threads innodb-random-read-ahead innodb-read-ahead-threshold \
    innodb-read-io-threads innodb-read-only innodb-replication-delay innodb-rollback-on-timeout \
    innodb-rollback-segments innodb-sort-buffer-size innodb-spin-wait-delay \
    innodb-stats-auto-recalc innodb-stats-include-delete-marked innodb-stats-method \
    innodb-stats-on-metadata innodb-stats-persistent innodb-stats-persistent-sample-pages \
    innodb-stats-transient-sample-pages innodb-status-file innodb-status-output \
    innodb-status-output-locks innodb-strict-mode innodb-sync-array-size innodb-sync-spin-loops \
    innodb-table-locks innodb-temp-data-file-path innodb-thread-concurrency \
    innodb-thread-sleep-delay innodb-tmpdir innodb-undo-directory innodb-undo-log-truncate \
    innodb-undo-tablespaces innodb-use-native-aio innodb-write-io-threads interactive-timeout \
    join-buffer-size keep-files-on-create key-buffer-size key-cache-age-threshold \
    key-cache-block-size key-cache-division-limit language large-pages lc-messages lc-messages-dir \
    lc-time-names local-infile lock-wait-timeout log-bin log-bin-index \
    log-bin-trust-function-creators log-bin-use-v1-row-events log-error log-isam log-output \
    log-queries-not-using-indexes log-raw log-short-format log-slave-updates \
    log-slow-admin-statements log-slow-slave-statements log-tc log-tc-size \
    log-throttle-queries-not-using-indexes login-path long-query-time low-priority-updates \
    lower-case-table-names master-info-file master-info-repository master-retry-count \
    master-verify-checksum max-allowed-packet max-binlog-cache-size max-binlog-dump-events \
    max-binlog-size max-binlog-stmt-cache-size max-connect-errors max-connections \
    max-delayed-threads max-digest-length max-error-count max-heap-table-size max-join-size \
    max-length-for-sort-data max-prepared-stmt-count max-relay-log-size max-seeks-for-key \
    max-sort-length max-sp-recursion-depth max-user-connections max-write-lock-count memlock \
    min-examined-row-limit myisam-block-size myisam-data-pointer-size myisam-max-sort-file-size \
    myisam-mmap-size myisam-recover-options myisam-sort-buffer-size myisam-stats-method \
    myisam-use-mmap net-buffer-length net-read-timeout net-retry-count net-write-timeout \
    no-defaults no-login-paths old old-alter-table old-style-user-limits open-files-limit \
    optimizer-prune-level optimizer-search-depth optimizer-switch optimizer-trace \
    optimizer-trace-max-mem-size performance-schema performance-schema-accounts-size \
    performance-schema-consumer-events-stages-current \
    performance-schema-consumer-events-stages-history \
    performance-schema-consumer-events-stages-history-long \
    performance-schema-consumer-events-statements-current \
    performance-schema-consumer-events-statements-history \
    performance-schema-consumer-events-statements-history-long \
    performance-schema-consumer-events-transactions-current \
    performance-schema-consumer-events-transactions-history \
    performance-schema-consumer-events-transactions-history-long \
    performance-schema-consumer-events-waits-current \
    performance-schema-consumer-events-waits-history \
    performance-schema-consumer-events-waits-history-long \
    performance-schema-consumer-global-instrumentation \
    performance-schema-consumer-statements-digest \
    performance-schema-consumer-thread-instrumentation performance-schema-digests-size \
    performance-schema-events-stages-history-long-size \
    performance-schema-events-stages-history-size \
    performance-schema-events-statements-history-long-size \
    performance-schema-events-statements-history-size \
    performance-schema-events-transactions-history-long-size \
    performance-schema-events-transactions-history-size \
    performance-schema-events-waits-history-long-size performance-schema-events-waits-history-size \
    performance-schema-hosts-size performance-schema-instrument \
    performance-schema-max-cond-classes performance-schema-max-cond-instances \
    performance-schema-max-digest-length performance-schema-max-file-classes \
    performance-schema-max-file-handles performance-schema-max-file-instances \
    performance-schema-max-index-stat performance-schema-max-memory-classes \
    performance-schema-max-metadata-locks performance-schema-max-mutex-classes \
    performance-schema-max-mutex-instances performance-schema-max-prepared-statements-instances \
    performance-schema-max-program-instances performance-schema-max-rwlock-classes \
    performance-schema-max-rwlock-instances performance-schema-max-socket-classes \
    performance-schema-max-socket-instances performance-schema-max-sql-text-length \
    performance-schema-max-stage-classes performance-schema-max-statement-classes \
    performance-schema-max-statement-stack performance-schema-max-table-handles \
    performance-schema-max-table-instances performance-schema-max-table-lock-stat \
    performance-schema-max-thread-classes performance-schema-max-thread-instances \
    performance-schema-session-connect-attrs-size performance-schema-setup-actors-size \
    performance-schema-setup-objects-size performance-schema-users-size pid-file plugin-dir \
    plugin-load plugin-load-add port port-open-timeout preload-buffer-size print-defaults \
    profiling-history-size query-alloc-block-size query-prealloc-size range-alloc-block-size \
    read-buffer-size read-only read-rnd-buffer-size relay-log relay-log-index relay-log-info-file \
    relay-log-purge relay-log-recovery relay-log-space-limit replicate-do-db replicate-do-table \
    replicate-ignore-db replicate-ignore-table replicate-rewrite-db replicate-same-server-id \
    replicate-wild-do-table replicate-wild-ignore-table report-host report-password report-port \
    report-user require-secure-transport rpl-stop-slave-timeout safe-user-create secure-file-priv \
    server-id session-track-schema session-track-state-change session-track-system-variables \
    session-track-transaction-info show-slave-auth-info skip-grant-tables skip-host-cache \
    skip-name-resolve skip-networking skip-show-database skip-slave-start slave-allow-batching \
    slave-checkpoint-group slave-checkpoint-period slave-compressed-protocol slave-exec-mode \
    slave-load-tmpdir slave-max-allowed-packet slave-net-timeout slave-parallel-workers \
    slave-pending-jobs-size-max slave-rows-search-algorithms slave-skip-errors \
    slave-sql-verify-checksum slave-transaction-retries slave-type-conversions slow-launch-time \
    slow-query-log slow-query-log-file socket sort-buffer-size sql-mode ssl ssl-ca ssl-capath \
    ssl-cert ssl-cipher ssl-crl ssl-crlpath ssl-key standalone stored-program-cache symbolic-links \
    sync-binlog sync-master-info sync-relay-log sync-relay-log-info sysdate-is-now \
    table-definition-cache table-open-cache table-open-cache-instances tc-heuristic-recover \
    thread-cache-size thread-handling thread-stack tls-version tmp-table-size tmpdir \
    transaction-alloc-block-size transaction-isolation transaction-prealloc-size \
    transaction-read-only updatable-views-with-limit user verbose version wait-timeout";
/// What only MySQL takes.
pub(super) const MYSQL: &str = "\
    abort-slave-event-count activate-all-roles-on-login activate-mandatory-roles admin-address \
    admin-port admin-ssl admin-ssl-ca admin-ssl-capath admin-ssl-cert admin-ssl-cipher \
    admin-ssl-crl admin-ssl-crlpath admin-ssl-key admin-tls-ciphersuites admin-tls-version archive \
    authentication-policy auto-generate-certs avoid-temporal-upgrade binlog-encryption \
    binlog-error-action binlog-expire-logs-auto-purge binlog-group-commit-sync-delay \
    binlog-group-commit-sync-no-delay-count binlog-gtid-simple-recovery \
    binlog-max-flush-queue-time binlog-order-commits \
    binlog-rotate-encryption-master-key-at-startup binlog-row-value-options \
    binlog-rows-query-log-events binlog-transaction-compression \
    binlog-transaction-compression-level-zstd binlog-transaction-dependency-history-size \
    binlog-transaction-dependency-tracking blackhole caching-sha2-password-auto-generate-rsa-keys \
    caching-sha2-password-digest-rounds caching-sha2-password-private-key-path \
    caching-sha2-password-proxy-users caching-sha2-password-public-key-path check-proxy-users \
    check-table-functions connection-memory-chunk-size connection-memory-limit \
    connection-memory-status-limit container-aware create-admin-listener-thread \
    cte-max-recursion-depth daemonize default-authentication-plugin default-table-encryption \
    disabled-storage-engines disconnect-slave-event-count early-plugin-load \
    enable-secondary-engine-statistics end-markers-in-json enforce-gtid-consistency exit-info \
    explain-format explain-json-format-version external-table-secondary-storage-engine \
    external-table-storage-engine federated generated-random-password-length \
    global-connection-memory-limit global-connection-memory-status-limit \
    global-connection-memory-tracking group-replication-consistency \
    gtid-executed-compression-period gtid-mode histogram-generation-max-mem-size \
    information-schema-stats-expiry init-replica initialize initialize-insecure \
    innodb-api-bk-commit-interval innodb-api-disable-rowlock innodb-api-enable-binlog \
    innodb-api-enable-mdl innodb-api-trx-level innodb-buffer-pool-in-core-file \
    innodb-ddl-buffer-size innodb-ddl-threads innodb-dedicated-server innodb-directories \
    innodb-doublewrite-batch-size innodb-doublewrite-dir innodb-doublewrite-files \
    innodb-doublewrite-pages innodb-extend-and-initialize innodb-fsync-threshold \
    innodb-log-spin-cpu-abs-lwm innodb-log-spin-cpu-pct-hwm innodb-log-wait-for-flush-spin-hwm \
    innodb-log-writer-threads innodb-native-foreign-keys innodb-parallel-read-threads \
    innodb-print-ddl-logs innodb-redo-log-archive-dirs innodb-redo-log-capacity \
    innodb-redo-log-encrypt innodb-segment-reserve-factor innodb-spin-wait-pause-multiplier \
    innodb-temp-tablespaces-dir innodb-undo-log-encrypt innodb-use-fdatasync \
    innodb-validate-tablespace-paths internal-tmp-mem-storage-engine keyring-migration-destination \
    keyring-migration-from-component keyring-migration-host keyring-migration-password \
    keyring-migration-port keyring-migration-socket keyring-migration-source \
    keyring-migration-to-component keyring-migration-user log-error-services \
    log-error-suppression-list log-error-verbosity log-replica-updates log-slow-extra \
    log-slow-replica-statements log-statements-unsafe-for-binlog log-timestamps mandatory-roles \
    max-execution-time max-points-in-geometry mysql-native-password \
    mysql-native-password-proxy-users mysqlx mysqlx-bind-address mysqlx-cache-cleaner \
    mysqlx-compression-algorithms mysqlx-connect-timeout mysqlx-deflate-default-compression-level \
    mysqlx-deflate-max-client-compression-level mysqlx-document-id-unique-prefix \
    mysqlx-enable-hello-notice mysqlx-idle-worker-thread-timeout mysqlx-interactive-timeout \
    mysqlx-lz4-default-compression-level mysqlx-lz4-max-client-compression-level \
    mysqlx-max-allowed-packet mysqlx-max-connections mysqlx-min-worker-threads mysqlx-port \
    mysqlx-port-open-timeout mysqlx-read-timeout mysqlx-socket mysqlx-ssl-ca mysqlx-ssl-capath \
    mysqlx-ssl-cert mysqlx-ssl-cipher mysqlx-ssl-crl mysqlx-ssl-crlpath mysqlx-ssl-key \
    mysqlx-wait-timeout mysqlx-write-timeout mysqlx-zstd-default-compression-level \
    mysqlx-zstd-max-client-compression-level ndb-allow-copying-alter-table \
    ndb-applier-allow-skip-epoch ndb-applier-conflict-role ndb-autoincrement-prefetch-sz \
    ndb-batch-size ndb-blob-read-batch-bytes ndb-blob-write-batch-bytes ndb-clear-apply-status \
    ndb-cluster-connection-pool ndb-cluster-connection-pool-nodeids ndb-connectstring \
    ndb-data-node-neighbour ndb-default-column-format ndb-deferred-constraints ndb-distribution \
    ndb-eventbuffer-free-percent ndb-eventbuffer-max-alloc ndb-extra-logging ndb-force-send \
    ndb-fully-replicated ndb-index-stat-enable ndb-index-stat-option ndb-join-pushdown \
    ndb-log-apply-status ndb-log-bin ndb-log-binlog-index ndb-log-cache-size ndb-log-empty-epochs \
    ndb-log-empty-update ndb-log-exclusive-reads ndb-log-fail-terminate ndb-log-orig \
    ndb-log-purge-rate ndb-log-row-slice-count ndb-log-row-slice-id \
    ndb-log-transaction-compression ndb-log-transaction-compression-level-zstd \
    ndb-log-transaction-dependency ndb-log-transaction-id ndb-log-update-as-write \
    ndb-log-update-minimal ndb-log-updated-only ndb-metadata-check ndb-metadata-check-interval \
    ndb-metadata-sync ndb-mgm-tls ndb-mgmd-host ndb-nodeid ndb-optimization-delay \
    ndb-optimized-node-selection ndb-read-backup ndb-recv-thread-activation-threshold \
    ndb-recv-thread-cpu-mask ndb-replica-batch-size ndb-replica-blob-write-batch-bytes \
    ndb-report-thresh-binlog-epoch-slip ndb-report-thresh-binlog-mem-usage ndb-row-checksum \
    ndb-schema-dist-lock-wait-timeout ndb-schema-dist-timeout ndb-schema-dist-upgrade-allowed \
    ndb-show-foreign-key-mock-tables ndb-slave-conflict-role ndb-table-no-logging \
    ndb-table-temporary ndb-tls-search-path ndb-transid-mysql-connection-map \
    ndb-use-copying-alter-table ndb-use-exact-count ndb-use-transactions ndb-wait-connected \
    ndb-wait-setup ndbcluster ndbinfo ndbinfo-max-bytes ndbinfo-max-rows ndbinfo-show-hidden new \
    ngram ngram-token-size no-dd-upgrade offline-mode optimizer-max-subgraph-pairs \
    optimizer-trace-features optimizer-trace-limit optimizer-trace-offset parser-max-mem-size \
    partial-revokes password-history password-require-current password-reuse-interval \
    performance-schema-consumer-events-statements-cpu performance-schema-error-size \
    performance-schema-logger performance-schema-max-digest-sample-age \
    performance-schema-max-logger-classes performance-schema-max-meter-classes \
    performance-schema-max-metric-classes performance-schema-meter \
    performance-schema-show-processlist persist-only-admin-x509-subject \
    persist-sensitive-variables-in-plaintext persisted-globals-load print-identified-with-as-hex \
    protocol-compression-algorithms range-optimizer-max-mem-size regexp-stack-limit \
    regexp-time-limit relay-log-info-repository replica-allow-batching replica-checkpoint-group \
    replica-checkpoint-period replica-compressed-protocol replica-exec-mode replica-load-tmpdir \
    replica-max-allowed-packet replica-net-timeout replica-parallel-type replica-parallel-workers \
    replica-pending-jobs-size-max replica-preserve-commit-order replica-skip-errors \
    replica-sql-verify-checksum replica-transaction-retries replica-type-conversions \
    replication-optimize-for-static-plugin-config replication-sender-observe-commit-only \
    restrict-fk-on-non-standard-key rpl-read-size rpl-stop-replica-timeout schema-definition-cache \
    secondary-engine-cost-threshold select-into-buffer-size select-into-disk-sync \
    select-into-disk-sync-delay server-id-bits server-memory session-track-gtids \
    set-operations-buffer-size sha256-password-auto-generate-rsa-keys \
    sha256-password-private-key-path sha256-password-proxy-users sha256-password-public-key-path \
    show-create-table-verbosity show-gipk-in-create-table-and-information-schema \
    show-old-temporals show-replica-auth-info skip-new skip-replica-start skip-stack-trace \
    slave-parallel-type slave-preserve-commit-order source-verify-checksum \
    sporadic-binlog-dump-fail sql-generate-invisible-primary-key sql-require-primary-key \
    ssl-fips-mode ssl-session-cache-mode ssl-session-cache-timeout stored-program-definition-cache \
    super-large-pages super-read-only sync-source-info table-encryption-privilege-check \
    table-open-cache-triggers tablespace-definition-cache temptable-max-mmap temptable-max-ram \
    temptable-use-mmap terminology-use-previous tls-certificates-enforced-validation \
    tls-ciphersuites transaction-write-set-extraction upgrade validate-config \
    validate-user-plugins windowing-use-high-precision xa-detach-on-prepare";
/// What only MariaDB takes, with what it still reads and does not heed any more.
pub(super) const MARIADB: &str = "\
    alter-algorithm analyze-max-length analyze-sample-percentage aria-block-size \
    aria-checkpoint-interval aria-checkpoint-log-activity aria-encrypt-tables \
    aria-force-start-after-recovery-failures aria-group-commit aria-group-commit-interval \
    aria-log-dir-path aria-log-file-size aria-log-purge-type aria-max-sort-file-size \
    aria-page-checksum aria-pagecache-age-threshold aria-pagecache-buffer-size \
    aria-pagecache-division-limit aria-pagecache-file-hash-size aria-pagecache-segments \
    aria-recover-options aria-repair-threads aria-sort-buffer-size aria-stats-method \
    aria-sync-log-dir binlog-alter-two-phase binlog-annotate-row-events binlog-commit-wait-count \
    binlog-commit-wait-usec binlog-file-cache-size binlog-gtid-index binlog-gtid-index-page-size \
    binlog-gtid-index-span-min binlog-large-commit-threshold binlog-legacy-event-pos \
    binlog-optimize-thread-scheduling binlog-space-limit bootstrap character-set-collations \
    column-compression-threshold column-compression-zlib-level column-compression-zlib-strategy \
    column-compression-zlib-wrap create-tmp-table-binlog-formats date-format datetime-format \
    deadlock-search-depth-long deadlock-search-depth-short deadlock-timeout-long \
    deadlock-timeout-short debug debug-abort-slave-event-count debug-disconnect-slave-event-count \
    debug-exit-info debug-gdb debug-max-binlog-dump-events debug-no-sync debug-no-thread-alarm \
    debug-sporadic-binlog-dump-fail default-regex-flags des-key-file encrypt-binlog \
    encrypt-tmp-disk-tables encrypt-tmp-files enforce-storage-engine expensive-subquery-limit \
    extra-max-connections extra-port feedback feedback-http-proxy feedback-send-retry-wait \
    feedback-send-timeout feedback-url feedback-user-info flashback getopt-prefix-matching \
    gtid-cleanup-batch-size gtid-domain-id gtid-ignore-duplicates gtid-pos-auto-engines \
    gtid-strict-mode histogram-size histogram-type idle-readonly-transaction-timeout \
    idle-transaction-timeout idle-write-transaction-timeout ignore-builtin-innodb ignore-db-dirs \
    in-predicate-conversion-threshold init-rpl-role innodb-adaptive-hash-index-cells \
    innodb-alter-copy-bulk innodb-background-scrub-data-check-interval \
    innodb-background-scrub-data-compressed innodb-background-scrub-data-interval \
    innodb-background-scrub-data-uncompressed innodb-buf-dump-status-frequency innodb-buffer-page \
    innodb-buffer-page-lru innodb-buffer-pool-in-core-dump innodb-buffer-pool-size-auto-min \
    innodb-buffer-pool-size-max innodb-buffer-pool-stats innodb-cmp innodb-cmp-per-index \
    innodb-cmp-per-index-reset innodb-cmp-reset innodb-cmpmem innodb-cmpmem-reset \
    innodb-compression-algorithm innodb-compression-default innodb-data-file-buffering \
    innodb-data-file-write-through innodb-deadlock-report innodb-default-encryption-key-id \
    innodb-defragment innodb-defragment-fill-factor innodb-defragment-fill-factor-n-recs \
    innodb-defragment-frequency innodb-defragment-n-pages innodb-defragment-stats-accuracy \
    innodb-encrypt-log innodb-encrypt-tables innodb-encrypt-temporary-tables \
    innodb-encryption-rotate-key-age innodb-encryption-rotation-iops innodb-encryption-threads \
    innodb-fatal-semaphore-wait-threshold innodb-file-format innodb-force-primary-key \
    innodb-ft-being-deleted innodb-ft-config innodb-ft-default-stopword innodb-ft-deleted \
    innodb-ft-index-cache innodb-ft-index-table innodb-immediate-scrub-data-uncompressed \
    innodb-index-shrink innodb-instant-alter-column-allowed innodb-large-prefix innodb-linux-aio \
    innodb-lock-schedule-algorithm innodb-lock-waits innodb-locks innodb-locks-unsafe-for-binlog \
    innodb-log-checkpoint-now innodb-log-file-buffering innodb-log-file-mmap \
    innodb-log-file-write-through innodb-log-optimize-ddl innodb-log-spin-wait-delay \
    innodb-lru-flush-size innodb-max-purge-lag-wait innodb-metrics \
    innodb-prefix-index-cluster-optimization innodb-read-only-compressed innodb-scrub-log \
    innodb-scrub-log-speed innodb-snapshot-isolation innodb-stats-modified-counter \
    innodb-stats-sample-pages innodb-stats-traditional innodb-sys-columns innodb-sys-fields \
    innodb-sys-foreign innodb-sys-foreign-cols innodb-sys-indexes innodb-sys-tables \
    innodb-sys-tablespaces innodb-sys-tablestats innodb-sys-virtual innodb-tablespaces-encryption \
    innodb-truncate-temporary-tablespace-now innodb-trx innodb-undo-logs innodb-use-atomic-writes \
    join-buffer-space-limit join-cache-level key-cache-file-hash-size key-cache-segments \
    large-files-support log-basename log-bin-compress log-bin-compress-min-len log-ddl-recovery \
    log-disabled-statements log-slow-always-query-time log-slow-disabled-statements \
    log-slow-filter log-slow-max-warnings log-slow-min-examined-row-limit log-slow-query \
    log-slow-query-file log-slow-query-time log-slow-rate-limit log-slow-verbosity log-warnings \
    lower-case-file-system max-binlog-total-size max-long-data-size max-open-cursors \
    max-password-errors max-recursive-iterations max-rowid-filter-size max-session-mem-used \
    max-statement-time max-tmp-session-space-usage max-tmp-tables max-tmp-total-space-usage \
    metadata-locks-cache-size metadata-locks-hash-instances mhnsw-default-distance mhnsw-default-m \
    mhnsw-ef-search mhnsw-max-cache-size mrr-buffer-size multi-range-count myisam-repair-threads \
    mysql56-temporal-format new-mode note-verbosity old-mode old-passwords \
    optimizer-adjust-secondary-key-costs optimizer-disk-read-cost optimizer-disk-read-ratio \
    optimizer-extra-pruning-depth optimizer-index-block-copy-cost optimizer-join-limit-pref-ratio \
    optimizer-key-compare-cost optimizer-key-copy-cost optimizer-key-lookup-cost \
    optimizer-key-next-find-cost optimizer-max-sel-arg-weight optimizer-max-sel-args \
    optimizer-record-context optimizer-row-copy-cost optimizer-row-lookup-cost \
    optimizer-row-next-find-cost optimizer-rowid-compare-cost optimizer-rowid-copy-cost \
    optimizer-scan-setup-cost optimizer-selectivity-sampling-limit \
    optimizer-use-condition-selectivity optimizer-where-cost partition plugin-maturity \
    progress-report-time protocol-version proxy-protocol-networks query-cache-limit \
    query-cache-min-res-unit query-cache-size query-cache-strip-comments query-cache-type \
    query-cache-wlock-invalidate read-binlog-speed-limit redirect-url \
    replicate-annotate-row-events replicate-events-marked-for-skip rowid-merge-buff-size \
    rpl-semi-sync-master-enabled rpl-semi-sync-master-timeout rpl-semi-sync-master-trace-level \
    rpl-semi-sync-master-wait-no-slave rpl-semi-sync-master-wait-point \
    rpl-semi-sync-slave-delay-master rpl-semi-sync-slave-enabled \
    rpl-semi-sync-slave-kill-conn-timeout rpl-semi-sync-slave-trace-level safe-mode secure-auth \
    secure-timestamp sequence server-uid show-compatibility-56 silent-startup skip-bdb \
    skip-external-locking slave-abort-blocking-timeout slave-connections-needed-for-purge \
    slave-ddl-exec-mode slave-domain-parallel-threads slave-max-statement-time \
    slave-parallel-max-queued slave-parallel-mode slave-parallel-threads \
    slave-run-triggers-for-rbr slave-transaction-retry-errors slave-transaction-retry-interval \
    sql-safe-updates stack-trace standard-compliant-cte strict-password-validation sync-frm \
    system-time-zone system-versioning-alter-history system-versioning-insert-history table-cache \
    tcp-keepalive-interval tcp-keepalive-probes tcp-keepalive-time tcp-nodelay temp-pool \
    thread-pool-dedicated-listener thread-pool-exact-stats thread-pool-groups \
    thread-pool-idle-timeout thread-pool-max-threads thread-pool-oversubscribe \
    thread-pool-prio-kickup-timer thread-pool-priority thread-pool-queues thread-pool-size \
    thread-pool-stall-limit thread-pool-stats thread-pool-waits time-format timed-mutexes \
    tmp-disk-table-size tmp-memory-table-size unix-socket use-stat-tables user-variables userstat \
    version-comment version-compile-machine version-compile-os version-malloc-library \
    version-source-revision version-ssl-library wsrep-allowlist wsrep-auto-increment-control \
    wsrep-causal-reads wsrep-certification-rules wsrep-certify-nonpk wsrep-cluster-address \
    wsrep-cluster-name wsrep-convert-lock-to-trx wsrep-data-home-dir wsrep-dbug-option wsrep-debug \
    wsrep-desync wsrep-dirty-reads wsrep-drupal-282555-workaround wsrep-forced-binlog-format \
    wsrep-gtid-domain-id wsrep-gtid-mode wsrep-ignore-apply-errors wsrep-load-data-splitting \
    wsrep-log-conflicts wsrep-max-ws-rows wsrep-max-ws-size wsrep-mode \
    wsrep-mysql-replication-bundle wsrep-new-cluster wsrep-node-address \
    wsrep-node-incoming-address wsrep-node-name wsrep-notify-cmd wsrep-on wsrep-osu-method \
    wsrep-patch-version wsrep-provider wsrep-provider-options wsrep-recover wsrep-reject-queries \
    wsrep-restart-slave wsrep-retry-autocommit wsrep-slave-fk-checks wsrep-slave-threads \
    wsrep-slave-uk-checks wsrep-sr-store wsrep-sst-auth wsrep-sst-donor \
    wsrep-sst-donor-rejects-queries wsrep-sst-method wsrep-sst-receive-address \
    wsrep-start-position wsrep-status-file wsrep-sync-wait wsrep-trx-fragment-size \
    wsrep-trx-fragment-unit";
/// What MongoDB takes, in its versions 4.2 to 8.
/// Source: `mongod --help`, and mongodb.com/docs/manual/reference/program/mongod.
pub(super) const MONGO: &str = "\
    auth awsIamSessionToken bind_ip bind_ip_all clusterAuthMode clusterIpSourceAllowlist \
    clusterIpSourceWhitelist config configExpand configsvr cpu dbpath defaultSlowInProgMS \
    directoryperdb enableExperimentalStorageDetailsCmd enableFreeMonitoring \
    enableMajorityReadConcern extensionsSignaturePublicKeyPath filePermissions fork \
    freeMonitoringTag grpcPort grpcServerMaxThreads help ipv6 journal journalCommitInterval \
    keyFile listenBacklog loadExtensions logappend logpath logRotate maintenanceMode master \
    maxConns mobileCacheSizeKB mobileDurabilityLevel mobileJournalSizeLimitKB mobileMmapSizeKB \
    mobileVacuumCheckIntervalMinutes mobileVacuumFreePageRatio mobileVacuumFreeSizeMB \
    networkMessageCompressors noauth nodur noIndexBuildRetry nojournal noMoveParanoia noobjcheck \
    noscripting notablescan nounixsocket oplogMinRetentionHours oplogSize outputConfig pidfilepath \
    port priorityPort profile profileFilter proxyPort proxyUnixSocketFileGroupId \
    proxyUnixSocketPrefix quiet repair replicaSetConfigShardMaintenanceMode replSet replSetName \
    restore secondaryPort serverless serviceExecutor setParameter shardsvr shutdown slave slowms \
    slowOpSampleRate slowTaskWaitTimeProfilingMs sslAllowConnectionsWithoutCertificates \
    sslAllowInvalidCertificates sslAllowInvalidHostnames sslCAFile sslCipherConfig \
    sslClusterCAFile sslClusterFile sslClusterPassword sslCRLFile sslDisabledProtocols sslFIPSMode \
    sslMode sslOnNormalPorts sslPEMKeyFile sslPEMKeyPassword sslWeakCertificateValidation \
    storageEngine syncdelay sysinfo syslog syslogFacility timeStampFormat timeZoneInfo \
    tlsAllowConnectionsWithoutCertificates tlsAllowInvalidCertificates tlsAllowInvalidHostnames \
    tlsCAFile tlsCertificateKeyFile tlsCertificateKeyFilePassword tlsCipherConfig \
    tlsClusterAuthX509Attributes tlsClusterAuthX509ExtensionValue tlsClusterCAFile tlsClusterFile \
    tlsClusterPassword tlsCRLFile tlsDisabledProtocols tlsFIPSMode tlsLogVersions tlsMode \
    tlsOnNormalPorts tlsWeakCertificateValidation traceExceptions transitionToAuth \
    unixSocketPrefix upgrade validate verbose version wiredTigerCacheSizeGB wiredTigerCacheSizePct \
    wiredTigerCollectionBlockCompressor wiredTigerCollectionConfigString \
    wiredTigerDirectoryForIndexes wiredTigerEngineConfigString wiredTigerIndexConfigString \
    wiredTigerIndexPrefixCompression wiredTigerJournalCompressor wiredTigerLiveRestoreReadSizeMB \
    wiredTigerLiveRestoreSource wiredTigerLiveRestoreThreads wiredTigerMaxCacheOverflowFileSizeGB \
    wiredTigerStatisticsLogDelaySecs wiredTigerStatisticsSetting zstdDefaultCompressionLevel";
