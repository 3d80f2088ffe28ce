//! The valid values of PostgreSQL's settings, and the versions that have each.
//!
//! Source: `pg_settings` of PostgreSQL 12 to 18; each range is the widest across these versions. Valid enum
//! values that are not listed there: postgres/postgres:src/backend/utils/misc/guc_tables.c
//! (`config_enum_entry`).
//! Simplified: a setting that was backported in minor releases is accepted by all versions.

/// A group of numeric settings: unit, (min, max), setting names.
pub(super) type NumericSettings = (&'static str, (f64, f64), &'static str);

/// `INT_MAX`, the upper bound of many integer settings.
const MAX: f64 = 2_147_483_647.0;

/// Pairs of allowed values and setting names. A leading `on/off` means that booleans are also accepted.
pub(super) const ENUM_SETTINGS: &[(&str, &str)] = &[
    ("base64 hex", "xmlbinary"),
    ("content document", "xmloption"),
    ("copy clone", "file_copy_method"),
    (
        "debug debug1 debug2 debug3 debug4 debug5 error info log notice warning",
        "client_min_messages",
    ),
    (
        "debug debug1 debug2 debug3 debug4 debug5 error fatal info log notice panic warning",
        "log_min_error_statement log_min_messages",
    ),
    ("default terse verbose", "log_error_verbosity"),
    ("escape hex", "bytea_output"),
    ("all ddl mod none", "log_statement"),
    ("all none pl", "track_functions"),
    ("archive hot_standby logical minimal replica", "wal_level"),
    ("auto force_custom_plan force_generic_plan", "plan_cache_mode"),
    ("cache none snapshot", "stats_fetch_consistency"),
    ("fdatasync fsync fsync_writethrough open_datasync open_sync", "wal_sync_method"),
    ("fsync syncfs", "recovery_init_sync_method"),
    ("io_uring sync worker", "io_method"),
    ("iso_8601 postgres postgres_verbose sql_standard", "intervalstyle"),
    ("local origin replica", "session_replication_role"),
    ("lz4 pglz", "default_toast_compression"),
    ("mmap posix sysv", "dynamic_shared_memory_type"),
    ("mmap sysv", "shared_memory_type"),
    ("on/off always", "archive_mode"),
    ("on/off auto regress", "compute_query_id"),
    ("on/off local remote_apply remote_write", "synchronous_commit"),
    ("on/off lz4 pglz zstd", "wal_compression"),
    ("on/off md5 scram-sha-256", "password_encryption"),
    ("on/off partition", "constraint_exclusion"),
    ("on/off regress", "debug_parallel_query force_parallel_mode"),
    ("on/off safe_encoding", "backslash_quote"),
    ("on/off try", "huge_pages recovery_prefetch"),
    ("pause promote shutdown", "recovery_target_action"),
    ("tlsv1 tlsv1.1 tlsv1.2 tlsv1.3", "ssl_min_protocol_version"),
];
/// Settings by the major version that added them.
pub(super) const ADDED_IN: &[(u32, &str)] = &[
    (
        13,
        "\
            autovacuum_vacuum_insert_scale_factor autovacuum_vacuum_insert_threshold \
            backtrace_functions enable_incremental_sort hash_mem_multiplier ignore_invalid_pages \
            log_min_duration_sample log_parameter_max_length log_parameter_max_length_on_error \
            log_statement_sample_rate logical_decoding_work_mem maintenance_io_concurrency \
            max_slot_wal_keep_size wal_keep_size wal_receiver_create_temp_slot wal_skip_threshold",
    ),
    (
        14,
        "\
            client_connection_check_interval compute_query_id debug_discard_caches \
            default_toast_compression enable_async_append enable_memoize huge_page_size \
            idle_session_timeout in_hot_standby log_recovery_conflict_waits \
            min_dynamic_shared_memory recovery_init_sync_method remove_temp_files_after_crash \
            ssl_crl_dir track_wal_io_timing vacuum_failsafe_age vacuum_multixact_failsafe_age",
    ),
    (
        15,
        "\
            archive_library log_startup_progress_interval recovery_prefetch \
            recursive_worktable_factor shared_memory_size shared_memory_size_in_huge_pages \
            stats_fetch_consistency wal_decode_buffer_size",
    ),
    (
        16,
        "\
            createrole_self_grant debug_io_direct debug_logical_replication_streaming \
            debug_parallel_query enable_presorted_aggregate file_extend_method \
            gss_accept_delegation icu_validation_level \
            max_parallel_apply_workers_per_subscription reserved_connections scram_iterations \
            send_abort_for_crash send_abort_for_kill vacuum_buffer_usage_limit",
    ),
    (
        17,
        "\
            allow_alter_system commit_timestamp_buffers enable_group_by_reordering event_triggers \
            huge_pages_status io_combine_limit max_notify_queue_pages multixact_member_buffers \
            multixact_offset_buffers notify_buffers serializable_buffers subtransaction_buffers \
            summarize_wal sync_replication_slots synchronized_standby_slots \
            trace_connection_negotiation transaction_buffers transaction_timeout \
            wal_summary_keep_time",
    ),
    (
        18,
        "\
            autovacuum_vacuum_max_threshold autovacuum_worker_slots enable_distinct_reordering \
            enable_self_join_elimination extension_control_path file_copy_method \
            idle_replication_slot_timeout io_max_combine_limit io_max_concurrency io_method \
            io_workers log_lock_failures max_active_replication_origins md5_password_warnings \
            num_os_semaphores oauth_validator_libraries ssl_groups ssl_tls13_ciphers \
            track_cost_delay_timing vacuum_max_eager_freeze_failure_rate vacuum_truncate",
    ),
];
/// Settings by the major version that removed them.
pub(super) const REMOVED_IN: &[(u32, &str)] = &[
    (13, "wal_keep_segments"),
    (14, "operator_precedence_warning vacuum_cleanup_index_scale_factor"),
    (15, "stats_temp_directory"),
    (16, "force_parallel_mode lc_collate lc_ctype promote_trigger_file vacuum_defer_cleanup_age"),
    (17, "db_user_namespace old_snapshot_threshold trace_recovery_messages"),
];
/// PostgreSQL exits if one of these is set.
pub(super) const READ_ONLY_SETTINGS: &str = "\
    block_size data_checksums data_directory_mode debug_assertions huge_pages_status \
    in_hot_standby integer_datetimes is_superuser lc_collate lc_ctype max_function_args \
    max_identifier_length max_index_keys num_os_semaphores segment_size server_encoding \
    server_version server_version_num shared_memory_size shared_memory_size_in_huge_pages \
    ssl_library wal_block_size wal_segment_size";
pub(super) const BOOL_SETTINGS: &str = "\
    allow_alter_system allow_in_place_tablespaces allow_system_table_mods array_nulls autovacuum \
    bonjour check_function_bodies data_sync_retry db_user_namespace debug_pretty_print \
    debug_print_parse debug_print_plan debug_print_rewritten default_transaction_deferrable \
    default_transaction_read_only enable_async_append enable_bitmapscan \
    enable_distinct_reordering enable_gathermerge enable_group_by_reordering enable_hashagg \
    enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan enable_material \
    enable_memoize enable_mergejoin enable_nestloop enable_parallel_append enable_parallel_hash \
    enable_partition_pruning enable_partitionwise_aggregate enable_partitionwise_join \
    enable_presorted_aggregate enable_self_join_elimination enable_seqscan enable_sort \
    enable_tidscan escape_string_warning event_triggers exit_on_error fsync full_page_writes geqo \
    gss_accept_delegation hot_standby hot_standby_feedback ignore_checksum_failure \
    ignore_invalid_pages ignore_system_indexes jit jit_debugging_support jit_dump_bitcode \
    jit_expressions jit_profiling_support jit_tuple_deforming krb_caseins_users \
    lo_compat_privileges log_checkpoints log_disconnections log_duration log_executor_stats \
    log_hostname log_lock_failures log_lock_waits log_parser_stats log_planner_stats \
    log_recovery_conflict_waits log_replication_commands log_statement_stats \
    log_truncate_on_rotation logging_collector md5_password_warnings operator_precedence_warning \
    parallel_leader_participation quote_all_identifiers recovery_target_inclusive \
    remove_temp_files_after_crash restart_after_crash row_security send_abort_for_crash \
    send_abort_for_kill ssl ssl_passphrase_command_supports_reload ssl_prefer_server_ciphers \
    standard_conforming_strings summarize_wal sync_replication_slots synchronize_seqscans \
    syslog_sequence_numbers syslog_split_messages trace_connection_negotiation trace_notify \
    trace_sort track_activities track_commit_timestamp track_cost_delay_timing track_counts \
    track_io_timing track_wal_io_timing transaction_deferrable transaction_read_only \
    transform_null_equals update_process_title vacuum_truncate wal_init_zero wal_log_hints \
    wal_receiver_create_temp_slot wal_recycle zero_damaged_pages";
pub(super) const INTEGER_SETTINGS: &[NumericSettings] = &[
    ("", (-MAX, MAX), "max_pred_locks_per_relation"),
    ("", (-15.0, 3.0), "extra_float_digits"),
    ("", (-1.0, 1_024.0), "io_max_concurrency"),
    ("", (-1.0, 10_000.0), "autovacuum_vacuum_cost_limit"),
    ("", (-1.0, MAX), "autovacuum_vacuum_insert_threshold autovacuum_vacuum_max_threshold"),
    ("", (0.0, 0.0), "debug_discard_caches"),
    ("", (0.0, 511.0), "log_file_mode unix_socket_permissions"),
    ("", (0.0, 1_000.0), "commit_siblings effective_io_concurrency maintenance_io_concurrency"),
    (
        "",
        (0.0, 1_024.0),
        "\
            max_parallel_apply_workers_per_subscription max_parallel_maintenance_workers \
            max_parallel_workers max_parallel_workers_per_gather",
    ),
    ("", (0.0, 10_000.0), "vacuum_cost_page_dirty vacuum_cost_page_hit vacuum_cost_page_miss"),
    ("", (0.0, 100_000.0), "commit_delay"),
    (
        "",
        (0.0, 262_143.0),
        "\
            max_active_replication_origins max_logical_replication_workers \
            max_prepared_transactions max_replication_slots max_sync_workers_per_subscription \
            max_wal_senders max_worker_processes reserved_connections \
            superuser_reserved_connections",
    ),
    ("", (0.0, 1_000_000.0), "vacuum_defer_cleanup_age"),
    ("", (0.0, 1_000_000_000.0), "vacuum_freeze_min_age vacuum_multixact_freeze_min_age"),
    ("", (0.0, 1_073_741_823.0), "bgwriter_lru_maxpages"),
    ("", (0.0, 2_000_000_000.0), "vacuum_freeze_table_age vacuum_multixact_freeze_table_age"),
    ("", (0.0, 2_100_000_000.0), "vacuum_failsafe_age vacuum_multixact_failsafe_age"),
    (
        "",
        (0.0, MAX),
        "\
            autovacuum_analyze_threshold autovacuum_vacuum_threshold geqo_generations \
            geqo_pool_size gin_fuzzy_search_limit max_pred_locks_per_page tcp_keepalives_count \
            wal_keep_segments",
    ),
    ("", (1.0, 10.0), "geqo_effort"),
    ("", (1.0, 32.0), "io_workers"),
    ("", (1.0, 10_000.0), "default_statistics_target vacuum_cost_limit"),
    ("", (1.0, 65_535.0), "port"),
    ("", (1.0, 262_143.0), "autovacuum_max_workers autovacuum_worker_slots max_connections"),
    ("", (1.0, MAX), "from_collapse_limit join_collapse_limit scram_iterations"),
    ("", (2.0, MAX), "geqo_threshold"),
    ("", (10.0, MAX), "max_locks_per_transaction max_pred_locks_per_transaction"),
    ("", (25.0, MAX), "max_files_per_process"),
    ("", (64.0, MAX), "max_notify_queue_pages"),
    ("", (10_000.0, 2_000_000_000.0), "autovacuum_multixact_freeze_max_age"),
    ("", (100_000.0, 2_000_000_000.0), "autovacuum_freeze_max_age"),
    ("8kB", (-1.0, 262_143.0), "wal_buffers"),
    ("8kB", (0.0, 256.0), "backend_flush_after bgwriter_flush_after checkpoint_flush_after"),
    (
        "8kB",
        (0.0, 131_072.0),
        "commit_timestamp_buffers subtransaction_buffers transaction_buffers",
    ),
    ("8kB", (0.0, 715_827_882.0), "min_parallel_index_scan_size min_parallel_table_scan_size"),
    ("8kB", (0.0, MAX), "wal_writer_flush_after"),
    ("8kB", (1.0, 128.0), "io_combine_limit io_max_combine_limit"),
    ("8kB", (1.0, MAX), "effective_cache_size"),
    (
        "8kB",
        (16.0, 131_072.0),
        "multixact_member_buffers multixact_offset_buffers notify_buffers serializable_buffers",
    ),
    ("8kB", (16.0, 1_073_741_823.0), "shared_buffers"),
    ("8kB", (100.0, 1_073_741_823.0), "temp_buffers"),
    ("B", (-1.0, 1_073_741_823.0), "log_parameter_max_length log_parameter_max_length_on_error"),
    ("B", (100.0, 1_048_576.0), "track_activity_query_size"),
    ("B", (65_536.0, 1_073_741_823.0), "wal_decode_buffer_size"),
    ("MB", (-1.0, MAX), "max_slot_wal_keep_size"),
    ("MB", (0.0, MAX), "min_dynamic_shared_memory wal_keep_size"),
    ("MB", (2.0, MAX), "max_wal_size min_wal_size"),
    ("kB", (-1.0, MAX), "autovacuum_work_mem log_temp_files temp_file_limit"),
    ("kB", (0.0, 16_777_216.0), "vacuum_buffer_usage_limit"),
    ("kB", (0.0, MAX), "huge_page_size log_rotation_size wal_skip_threshold"),
    (
        "kB",
        (64.0, MAX),
        "gin_pending_list_limit logical_decoding_work_mem maintenance_work_mem work_mem",
    ),
    ("kB", (100.0, MAX), "max_stack_depth"),
    ("min", (-1.0, 86_400.0), "old_snapshot_threshold"),
    ("min", (0.0, 35_791_394.0), "log_rotation_age wal_summary_keep_time"),
    (
        "ms",
        (-1.0, MAX),
        "\
            log_autovacuum_min_duration log_min_duration_sample log_min_duration_statement \
            max_standby_archive_delay max_standby_streaming_delay",
    ),
    (
        "ms",
        (0.0, MAX),
        "\
            client_connection_check_interval idle_in_transaction_session_timeout \
            idle_session_timeout lock_timeout log_startup_progress_interval \
            recovery_min_apply_delay statement_timeout tcp_user_timeout transaction_timeout \
            wal_receiver_timeout wal_sender_timeout",
    ),
    ("ms", (1.0, 10_000.0), "wal_writer_delay"),
    ("ms", (1.0, MAX), "deadlock_timeout wal_retrieve_retry_interval"),
    ("ms", (10.0, 10_000.0), "bgwriter_delay"),
    ("s", (0.0, 60.0), "pre_auth_delay"),
    ("s", (0.0, 2_147.0), "post_auth_delay"),
    ("s", (0.0, 2_147_483.0), "wal_receiver_status_interval"),
    ("s", (0.0, 1_073_741_823.0), "archive_timeout"),
    (
        "s",
        (0.0, MAX),
        "\
            checkpoint_warning idle_replication_slot_timeout tcp_keepalives_idle \
            tcp_keepalives_interval",
    ),
    ("s", (1.0, 600.0), "authentication_timeout"),
    ("s", (1.0, 2_147_483.0), "autovacuum_naptime"),
    ("s", (30.0, 86_400.0), "checkpoint_timeout"),
];
pub(super) const REAL_SETTINGS: &[NumericSettings] = &[
    ("", (-1.0, f64::MAX), "jit_above_cost jit_inline_above_cost jit_optimize_above_cost"),
    (
        "",
        (0.0, 1.0),
        "\
            checkpoint_completion_target cursor_tuple_fraction geqo_seed \
            log_statement_sample_rate log_transaction_sample_rate \
            vacuum_max_eager_freeze_failure_rate",
    ),
    ("", (0.0, 10.0), "bgwriter_lru_multiplier"),
    (
        "",
        (0.0, 100.0),
        "\
            autovacuum_analyze_scale_factor autovacuum_vacuum_insert_scale_factor \
            autovacuum_vacuum_scale_factor",
    ),
    ("", (0.0, 10_000_000_000.0), "vacuum_cleanup_index_scale_factor"),
    (
        "",
        (0.0, f64::MAX),
        "\
            cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost parallel_setup_cost \
            parallel_tuple_cost random_page_cost seq_page_cost",
    ),
    ("", (0.001, 1_000_000.0), "recursive_worktable_factor"),
    ("", (1.0, 1_000.0), "hash_mem_multiplier"),
    ("", (1.5, 2.0), "geqo_selection_bias"),
    ("ms", (-1.0, 100.0), "autovacuum_vacuum_cost_delay"),
    ("ms", (0.0, 100.0), "vacuum_cost_delay"),
];
