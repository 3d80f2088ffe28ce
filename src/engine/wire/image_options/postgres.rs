//! PostgreSQL's settings as given on its command line.

use super::super::image_name::{is_in, is_slip, version};
use super::postgres_settings::{BROKEN, FIXED, GONE, Row, SINCE, SWITCHES, WHOLE, WORDS};

/// The settings of PostgreSQL, in all its versions since 12.
/// Source: postgres/postgres:src/backend/utils/misc/guc_tables.c; `pg_settings` of each version.
pub(in crate::wire) const POSTGRES: &str = "\
    allow_alter_system allow_in_place_tablespaces allow_system_table_mods application_name \
    archive_cleanup_command archive_command archive_library archive_mode archive_timeout \
    array_nulls authentication_timeout autovacuum autovacuum_analyze_scale_factor \
    autovacuum_analyze_threshold autovacuum_freeze_max_age autovacuum_max_workers \
    autovacuum_multixact_freeze_max_age autovacuum_naptime autovacuum_vacuum_cost_delay \
    autovacuum_vacuum_cost_limit autovacuum_vacuum_insert_scale_factor \
    autovacuum_vacuum_insert_threshold autovacuum_vacuum_max_threshold \
    autovacuum_vacuum_scale_factor autovacuum_vacuum_threshold autovacuum_work_mem \
    autovacuum_worker_slots backend_flush_after backslash_quote backtrace_functions bgwriter_delay \
    bgwriter_flush_after bgwriter_lru_maxpages bgwriter_lru_multiplier block_size bonjour \
    bonjour_name bytea_output check_function_bodies checkpoint_completion_target \
    checkpoint_flush_after checkpoint_timeout checkpoint_warning client_connection_check_interval \
    client_encoding client_min_messages cluster_name commit_delay commit_siblings \
    commit_timestamp_buffers compute_query_id config_file constraint_exclusion \
    cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost createrole_self_grant \
    cursor_tuple_fraction data_checksums data_directory data_directory_mode data_sync_retry \
    datestyle db_user_namespace deadlock_timeout debug_assertions debug_discard_caches \
    debug_io_direct debug_logical_replication_streaming debug_parallel_query debug_pretty_print \
    debug_print_parse debug_print_plan debug_print_rewritten default_statistics_target \
    default_table_access_method default_tablespace default_text_search_config \
    default_toast_compression default_transaction_deferrable default_transaction_isolation \
    default_transaction_read_only default_with_oids dynamic_library_path \
    dynamic_shared_memory_type effective_cache_size effective_io_concurrency enable_async_append \
    enable_bitmapscan enable_distinct_reordering enable_gathermerge enable_group_by_reordering \
    enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan enable_indexscan \
    enable_material enable_memoize enable_mergejoin enable_nestloop enable_parallel_append \
    enable_parallel_hash enable_partition_pruning enable_partitionwise_aggregate \
    enable_partitionwise_join enable_presorted_aggregate enable_self_join_elimination \
    enable_seqscan enable_sort enable_tidscan escape_string_warning event_source event_triggers \
    exit_on_error extension_control_path extension_destdir external_pid_file extra_float_digits \
    file_copy_method file_extend_method force_parallel_mode from_collapse_limit fsync \
    full_page_writes geqo geqo_effort geqo_generations geqo_pool_size geqo_seed \
    geqo_selection_bias geqo_threshold gin_fuzzy_search_limit gin_pending_list_limit \
    gss_accept_delegation hash_mem_multiplier hba_file hot_standby hot_standby_feedback \
    huge_page_size huge_pages huge_pages_status icu_validation_level ident_file \
    idle_in_transaction_session_timeout idle_replication_slot_timeout idle_session_timeout \
    ignore_checksum_failure ignore_invalid_pages ignore_system_indexes in_hot_standby \
    integer_datetimes intervalstyle io_combine_limit io_max_combine_limit io_max_concurrency \
    io_method io_workers is_superuser jit jit_above_cost jit_debugging_support jit_dump_bitcode \
    jit_expressions jit_inline_above_cost jit_optimize_above_cost jit_profiling_support \
    jit_provider jit_tuple_deforming join_collapse_limit krb_caseins_users krb_server_keyfile \
    lc_collate lc_ctype lc_messages lc_monetary lc_numeric lc_time listen_addresses \
    lo_compat_privileges local_preload_libraries lock_timeout log_autovacuum_min_duration \
    log_checkpoints log_connections log_destination log_directory log_disconnections log_duration \
    log_error_verbosity log_executor_stats log_file_mode log_filename log_hostname log_line_prefix \
    log_lock_failures log_lock_waits log_min_duration_sample log_min_duration_statement \
    log_min_error_statement log_min_messages log_parameter_max_length \
    log_parameter_max_length_on_error log_parser_stats log_planner_stats \
    log_recovery_conflict_waits log_replication_commands log_rotation_age log_rotation_size \
    log_startup_progress_interval log_statement log_statement_sample_rate log_statement_stats \
    log_temp_files log_timezone log_transaction_sample_rate log_truncate_on_rotation \
    logging_collector logical_decoding_work_mem maintenance_io_concurrency maintenance_work_mem \
    max_active_replication_origins max_connections max_files_per_process max_function_args \
    max_identifier_length max_index_keys max_locks_per_transaction max_logical_replication_workers \
    max_notify_queue_pages max_parallel_apply_workers_per_subscription \
    max_parallel_maintenance_workers max_parallel_workers max_parallel_workers_per_gather \
    max_pred_locks_per_page max_pred_locks_per_relation max_pred_locks_per_transaction \
    max_prepared_transactions max_replication_slots max_slot_wal_keep_size max_stack_depth \
    max_standby_archive_delay max_standby_streaming_delay max_sync_workers_per_subscription \
    max_wal_senders max_wal_size max_worker_processes md5_password_warnings \
    min_dynamic_shared_memory min_parallel_index_scan_size min_parallel_table_scan_size \
    min_wal_size multixact_member_buffers multixact_offset_buffers notify_buffers \
    num_os_semaphores oauth_validator_libraries old_snapshot_threshold operator_precedence_warning \
    output_plugin_libraries parallel_leader_participation parallel_setup_cost parallel_tuple_cost \
    password_encryption plan_cache_mode port post_auth_delay pre_auth_delay primary_conninfo \
    primary_slot_name promote_trigger_file quote_all_identifiers random_page_cost \
    recovery_end_command recovery_init_sync_method recovery_min_apply_delay recovery_prefetch \
    recovery_target recovery_target_action recovery_target_inclusive recovery_target_lsn \
    recovery_target_name recovery_target_time recovery_target_timeline recovery_target_xid \
    recursive_worktable_factor remove_temp_files_after_crash reserved_connections \
    restart_after_crash restore_command restrict_nonsystem_relation_kind role row_security \
    scram_iterations search_path seed segment_size send_abort_for_crash send_abort_for_kill \
    seq_page_cost serializable_buffers server_encoding server_version server_version_num \
    session_authorization session_preload_libraries session_replication_role shared_buffers \
    shared_memory_size shared_memory_size_in_huge_pages shared_memory_type \
    shared_preload_libraries ssl ssl_ca_file ssl_cert_file ssl_ciphers ssl_crl_dir ssl_crl_file \
    ssl_dh_params_file ssl_ecdh_curve ssl_groups ssl_key_file ssl_library ssl_max_protocol_version \
    ssl_min_protocol_version ssl_passphrase_command ssl_passphrase_command_supports_reload \
    ssl_prefer_server_ciphers ssl_renegotiation_limit ssl_tls13_ciphers \
    standard_conforming_strings statement_timeout stats_fetch_consistency stats_temp_directory \
    subtransaction_buffers summarize_wal superuser_reserved_connections sync_replication_slots \
    synchronize_seqscans synchronized_standby_slots synchronous_commit synchronous_standby_names \
    syslog_facility syslog_ident syslog_sequence_numbers syslog_split_messages \
    tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval tcp_user_timeout temp_buffers \
    temp_file_limit temp_tablespaces timezone timezone_abbreviations trace_connection_negotiation \
    trace_notify trace_recovery_messages trace_sort track_activities track_activity_query_size \
    track_commit_timestamp track_cost_delay_timing track_counts track_functions track_io_timing \
    track_wal_io_timing transaction_buffers transaction_deferrable transaction_isolation \
    transaction_read_only transaction_timeout transform_null_equals unix_socket_directories \
    unix_socket_group unix_socket_permissions update_process_title vacuum_buffer_usage_limit \
    vacuum_cleanup_index_scale_factor vacuum_cost_delay vacuum_cost_limit vacuum_cost_page_dirty \
    vacuum_cost_page_hit vacuum_cost_page_miss vacuum_defer_cleanup_age vacuum_failsafe_age \
    vacuum_freeze_min_age vacuum_freeze_table_age vacuum_max_eager_freeze_failure_rate \
    vacuum_multixact_failsafe_age vacuum_multixact_freeze_min_age \
    vacuum_multixact_freeze_table_age vacuum_truncate wal_block_size wal_buffers wal_compression \
    wal_consistency_checking wal_decode_buffer_size wal_init_zero wal_keep_segments wal_keep_size \
    wal_level wal_log_hints wal_receiver_create_temp_slot wal_receiver_status_interval \
    wal_receiver_timeout wal_recycle wal_retrieve_retry_interval wal_segment_size \
    wal_sender_timeout wal_skip_threshold wal_summary_keep_time wal_sync_method wal_writer_delay \
    wal_writer_flush_after work_mem xmlbinary xmloption zero_damaged_pages";
/// The first version of PostgreSQL whose settings are all among them.
const FIRST: u32 = 12;
/// The first version that may have settings which are not in the list. From there on an unknown name is
/// refused only when it is one letter away from a known one: then it is a typing mistake.
const NEXT: u32 = 19;
/// Older names that it still takes.
/// Source: postgres/postgres:src/backend/utils/misc/guc.c `map_old_guc_names`.
const ALIASES: &str = "sort_mem vacuum_mem";
/// Settings that have an option of one letter.
/// Source: postgres/postgres:src/backend/postmaster/postmaster.c `PostmasterMain`.
const LETTERS: [(&str, &str); 4] =
    [("-B", "shared_buffers"), ("-N", "max_connections"), ("-S", "work_mem"), ("-p", "port")];
/// What may follow two dashes and is no setting.
/// Source: postgres/postgres:src/backend/main/main.c.
const TASKS: &str = "boot check describe-config help single version";
/// What stands for on and off.
/// Source: postgres/postgres:src/backend/utils/adt/bool.c `parse_bool_with_len`.
const ON_OFF: &str = "true yes on 1 false no off 0";
/// Its units of memory \[bytes\] and of time \[µs\]: Kubernetes has others.
/// Source: postgres/postgres:src/backend/utils/misc/guc.c `memory_unit_conversion_table`,
/// `time_unit_conversion_table`.
const UNITS: [&[(&str, f64)]; 2] = [
    &[
        ("B", 1.0),
        ("kB", 1_024.0),
        ("8kB", 8_192.0),
        ("MB", 1_048_576.0),
        ("GB", 1_073_741_824.0),
        ("TB", 1_099_511_627_776.0),
    ],
    &[("us", 1.0), ("ms", 1e3), ("s", 1e6), ("min", 6e7), ("h", 3.6e9), ("d", 8.64e10)],
];

/// Whether a server is told a setting that its version does not have, or a value that the setting does
/// not take: `-c NAME=VALUE`, `--NAME=VALUE`. The list `settings` has all names.
pub(in crate::wire) fn has_bad_setting(settings: &str, tag: &str, words: &[&str]) -> bool {
    let version = major(tag);
    if version.is_some_and(|own| own < FIRST) {
        return false;
    }
    let is_bad = |setting: &str| match setting.split_once('=') {
        _ if setting.contains('$') => false,
        Some((name, value)) => is_refused(settings, version, (name, value)),
        None => true,
    };
    let mut words = words.iter();
    while let Some(word) = words.next() {
        let letter = LETTERS.iter().find(|(own, _)| own == word);
        let is_wrong = if let Some((_, name)) = letter {
            words.next().is_some_and(|value| is_bad(&format!("{name}={value}")))
        } else if *word == "-c" {
            words.next().is_some_and(|own| is_bad(own))
        } else if let Some(close) = word.strip_prefix("-c") {
            // `"-c fsync=off"` as one word: the space belongs to the name, and no setting has such a name.
            is_bad(close)
        } else {
            let long = word.strip_prefix("--").filter(|own| !own.is_empty() && !is_in(TASKS, own));
            long.is_some_and(is_bad)
        };
        if is_wrong {
            return true;
        }
    }
    false
}

/// The version of PostgreSQL in an image: `16`, `16-3.4`, `2.14.2-pg16`; the largest number for
/// `latest`, none where the tag does not tell.
fn major(tag: &str) -> Option<u32> {
    let mut parts = tag.split(['-', '.']);
    let told = parts.find_map(|own| own.strip_prefix("pg")?.parse::<u32>().ok());
    // A digest.
    told.or_else(|| (!tag.contains(':')).then(|| version(tag).0))
}

fn is_refused(settings: &str, major: Option<u32>, (name, value): (&str, &str)) -> bool {
    let name = name.replace('-', "_").to_ascii_lowercase();
    // One with a dot belongs to an extension.
    if name.contains('.') || is_in(ALIASES, &name) {
        return false;
    }
    let is_newer = major.is_none_or(|own| own >= NEXT);
    if !is_in(settings, &name) {
        return !is_newer || settings.split(' ').any(|own| is_slip(&name, own));
    }
    let in_row = |table: &[(u32, &str)], is_it: &dyn Fn(u32) -> bool| {
        table.iter().any(|(first, names)| is_it(*first) && is_in(names, &name))
    };
    in_row(SINCE, &|first| major.is_some_and(|own| own < first))
        || in_row(GONE, &|first| major.is_some_and(|own| own >= first))
        || is_in(FIXED, &name)
        || !takes(&name, value, is_newer)
}

/// Whether a setting takes a value; settings that are free text take any.
fn takes(name: &str, value: &str, is_newer: bool) -> bool {
    let small = value.to_ascii_lowercase();
    if is_in(SWITCHES, name) {
        // `t` and `tr` are enough, `o` is not.
        let is_begun = |own: &str| own.starts_with(&small) && small != "o";
        return !small.is_empty() && ON_OFF.split(' ').any(is_begun);
    }
    if let Some((words, _)) = WORDS.iter().find(|(_, names)| is_in(names, name)) {
        let is_switch = words.starts_with("on/off ") && is_in(ON_OFF, &small);
        return is_newer || is_switch || is_in(words, &small);
    }
    let row_in = |table: &'static [Row]| table.iter().find(|(.., names)| is_in(names, name));
    // Where a whole number is wanted, a fraction is rounded: 0.6 is 1.
    let whole = row_in(WHOLE).map(|own| (own, 0.5));
    let Some(((unit, (least, most), _), off)) = whole.or_else(|| Some((row_in(BROKEN)?, 0.0)))
    else {
        return true;
    };
    let Some(own) = counted(value, unit) else { return false };
    is_newer || (least - off..=most + off).contains(&own)
}

/// A value in the unit of its setting; none when it is no number, or has a unit that it cannot have.
fn counted(value: &str, unit: &str) -> Option<f64> {
    let (number, rest) = number(value.trim_start())?;
    let own = rest.trim();
    if own.is_empty() {
        return Some(number);
    }
    let size_of = |name: &str, units: &[(&str, f64)]| {
        units.iter().find(|(known, _)| *known == name).map(|(_, size)| *size)
    };
    UNITS.iter().find_map(|units| Some(number * size_of(own, units)? / size_of(unit, units)?))
}

/// The number with which a text begins, as C reads it, and the rest.
fn number(text: &str) -> Option<(f64, &str)> {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let sign = if text.starts_with('-') { -1.0 } else { 1.0 };
    let cut = |text: &str, is_digit: fn(char) -> bool| {
        text.find(|letter| !is_digit(letter)).unwrap_or(text.len())
    };
    if let Some(hex) = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X")) {
        let (own, rest) = hex.split_at(cut(hex, |own| own.is_ascii_hexdigit()));
        return Some((sign * f64::from(u32::from_str_radix(own, 16).ok()?), rest));
    }
    let (own, rest) = digits.split_at(cut(digits, |own| own.is_ascii_digit()));
    if own.len() > 1 && own.starts_with('0') && !rest.starts_with(['.', 'e', 'E']) {
        return Some((sign * f64::from(u32::from_str_radix(own, 8).ok()?), rest));
    }
    let mut end = cut(digits, |own| own.is_ascii_digit() || own == '.');
    if let Some(power) = digits[end..].strip_prefix(['e', 'E']) {
        let signed = power.strip_prefix(['-', '+']).unwrap_or(power);
        let count = cut(signed, |own| own.is_ascii_digit());
        end = if count == 0 { end } else { digits.len() - signed.len() + count };
    }
    Some((sign * digits[..end].parse::<f64>().ok()?, &digits[end..]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a server of this version is told, and whether it ends because of it, as PostgreSQL 12 to 18
    /// themselves did.
    const ROWS: &[(&str, &[&str], bool)] = &[
        ("17", &["-c", "max_connections=5"], false),
        ("17", &["-c", "max_conections=5"], true),
        ("17", &["-cmax_conections=5"], true),
        ("17", &["-cmax_connections=5"], false),
        ("17", &["-c max_connections=5"], true),
        ("latest", &["-c max_connections=5"], true),
        ("17", &["-c", "max_connections"], true),
        ("17", &["--Shared-Buffers=1GB"], false),
        ("17", &["--shared_buffer=1GB"], true),
        ("17", &["--shared-buffers 1GB"], true),
        ("17", &["-c", "shared_buffers=256Mi"], true),
        ("17", &["-c", "shared_buffers=256 MB"], false),
        ("17", &["-c", "shared_buffers = 256 MB"], true),
        ("17", &["-c", "shared_buffers=12XB"], true),
        ("17", &["-c", "shared_buffers=25%"], true),
        ("17", &["-c", "shared_buffers='1GB'"], true),
        ("17", &["-c", "shared_buffers=$(SIZE)"], false),
        ("17", &["-B", "12XB"], true),
        ("17", &["-N", "100", "-p", "5433"], false),
        ("17", &["-c", "pg_stat_statements.track=all"], false),
        ("17", &["-c", "max_connections=abc"], true),
        ("17", &["-c", "max_connections="], true),
        ("17", &["-c", "max_connections=1e2"], false),
        ("17", &["-c", "max_connections=0x10"], false),
        ("17", &["-c", "max_connections=.9"], false),
        ("17", &["-c", "max_connections=0.4"], true),
        ("17", &["-c", "max_connections=5kB"], true),
        ("17", &["-c", "unix_socket_permissions=0777"], false),
        ("17", &["-c", "work_mem=10"], true),
        ("17", &["-c", "work_mem=4mb"], true),
        ("17", &["-c", "work_mem=1 MB x"], true),
        ("17", &["-c", "port=70000"], true),
        ("17", &["-c", "checkpoint_timeout=10s"], true),
        ("17", &["-c", "checkpoint_timeout=10min"], false),
        ("17", &["-c", "statement_timeout=5sec"], true),
        ("17", &["-c", "wal_buffers=-1"], false),
        ("17", &["-c", "random_page_cost=1.1"], false),
        ("17", &["-c", "random_page_cost=1,1"], true),
        ("17", &["-c", "random_page_cost=-1"], true),
        ("17", &["-c", "vacuum_cost_delay=2ms"], false),
        ("17", &["-c", "fsync=TRU"], false),
        ("17", &["-c", "fsync=o"], true),
        ("17", &["-c", "fsync=disabled"], true),
        ("17", &["-c", "wal_level=LOGICAL"], false),
        ("17", &["-c", "wal_level=hot_standby"], false),
        ("17", &["-c", "wal_level=full"], true),
        ("17", &["-c", "synchronous_commit=0"], false),
        ("17", &["-c", "block_size=8192"], true),
        ("17", &["-c", "io_method=worker"], true),
        ("18", &["-c", "io_method=worker"], false),
        ("latest", &["-c", "io_method=worker"], false),
        ("2.17.2-pg17", &["-c", "io_method=worker"], true),
        ("16", &["-c", "old_snapshot_threshold=1"], false),
        ("17", &["-c", "old_snapshot_threshold=1"], true),
        ("alpine", &["-c", "old_snapshot_threshold=1"], true),
        ("sha256:0", &["-c", "old_snapshot_threshold=1"], false),
        ("12", &["-c", "wal_keep_segments=1"], false),
        ("13", &["-c", "wal_keep_segments=1"], true),
        ("17", &["-c", "sort_mem=1MB"], false),
        ("19", &["-c", "of_tomorrow=1"], false),
        ("9.6", &["-c", "checkpoint_segments=3"], false),
    ];

    #[test]
    fn postgres_knows_its_settings_and_what_they_take() {
        for (tag, words, bad) in ROWS {
            assert_eq!(has_bad_setting(POSTGRES, tag, words), *bad, "{tag} {words:?}");
        }
    }

    #[test]
    fn every_setting_of_the_tables_is_one() {
        let rows = WHOLE.iter().chain(BROKEN).map(|(.., names)| *names);
        let versions = SINCE.iter().chain(GONE).map(|(_, names)| *names);
        let words = WORDS.iter().map(|(_, names)| *names);
        let all = rows.chain(versions).chain(words).chain([FIXED, SWITCHES]);
        for name in all.flat_map(|names| names.split(' ')) {
            assert!(is_in(POSTGRES, name), "{name}");
        }
    }
}
