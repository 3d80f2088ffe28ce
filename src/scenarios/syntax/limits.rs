//! Limits on the size, nesting, count, rate and duration of user input.
//!
//! Each limit exceeds what real clusters and scenarios need, and keeps a typo or a wrong file from exhausting
//! the memory. `book/manual/limits.md` lists them; a test compares it with [`ALL`]. Kubernetes' own limits
//! are defined with its validation rules.

use crate::images::commands::limits as shell_limits;

/// Declares the limits and [`ALL`], the list of them.
macro_rules! limits {
    ($($(#[$doc:meta])+ $name:ident: $type:ty = $value:expr;)+) => {
        $($(#[$doc])+ pub const $name: $type = $value;)+
        /// The name and the value of every limit.
        pub const ALL: &[(&str, u128)] = &[$((stringify!($name), $name as u128)),+];
    };
}

const MIB: usize = 1 << 20;

limits! {
    /// The maximum size in bytes of a file or pipe. `kubectl get -o json` prints 1.3 GB for 150,000 pods.
    FILE_BYTES: usize = 2048 * MIB;
    /// The maximum number of documents in a manifest file. A `List` counts as one.
    DOCUMENTS: usize = 250_000;
    /// The maximum size in bytes of an object after alias expansion. Each item of a `List` counts separately.
    OBJECT_BYTES: usize = 16 * MIB;
    /// The maximum number of keys and values in an object after alias expansion.
    OBJECT_VALUES: usize = 500_000;
    /// The maximum size in bytes of a key or value. The API server accepts requests of up to 3 MiB.
    SCALAR_BYTES: usize = 4 * MIB;
    /// The maximum number of bytes that expanding a file's anchors and aliases may copy, in addition to the
    /// size of the file.
    ALIAS_BYTES: usize = 256 * MIB;
    /// The maximum nesting depth in YAML, JSON and RON.
    DEPTH: usize = 100;
    /// The maximum number of tokens in a RON file. The longest session that Prova saves has fewer.
    RON_TOKENS: usize = 8_000_000;
    /// The maximum number of repetitions in the `again` fields of a scenario or a journal.
    REPEATED_REQUESTS: u64 = 1_000_000;
    /// The maximum sum of the `times` fields of a scenario's steps.
    REPEATED_STEPS: u64 = 10_000;
    /// The maximum nesting depth of a container's shell script. Code that is nested more deeply is not
    /// interpreted.
    SHELL_DEPTH: u32 = crate::images::commands::limits::MAX_SYNTAX_DEPTH;
    // These are defined and documented in `prova-shell`.
    #[doc(hidden)] SHELL_FILE_BYTES: usize = shell_limits::MAX_FILE_BYTES;
    #[doc(hidden)] SHELL_VOLUME_BYTES: usize = shell_limits::MAX_VOLUME_BYTES;
    #[doc(hidden)] SHELL_VOLUME_FILES: usize = shell_limits::MAX_VOLUME_FILES;
    #[doc(hidden)] SHELL_PATH_BYTES: usize = shell_limits::MAX_PATH_BYTES;
    #[doc(hidden)] SHELL_BUFFER_BYTES: usize = shell_limits::MAX_BUFFER_BYTES;
    #[doc(hidden)] SHELL_OUTPUT_BYTES: usize = shell_limits::MAX_OUTPUT_BYTES;
    #[doc(hidden)] SHELL_VARIABLE_BYTES: usize = shell_limits::MAX_VARIABLE_BYTES;
    #[doc(hidden)] SHELL_STEP_WORK_BYTES: usize = shell_limits::MAX_STEP_WORK_BYTES;
    #[doc(hidden)] SHELL_DEFINITIONS: usize = shell_limits::MAX_DEFINITIONS;
    #[doc(hidden)] SHELL_STACK_FRAMES: usize = shell_limits::MAX_STACK_FRAMES;
    #[doc(hidden)] SHELL_PROCESSES: usize = shell_limits::MAX_PROCESSES;
    #[doc(hidden)] SHELL_BURST_STEPS: i64 = shell_limits::BURST_STEPS;
    #[doc(hidden)] SHELL_STEPS_PER_SECOND: i64 = shell_limits::STEPS_PER_SECOND;
    #[doc(hidden)] NGINX_FILES: usize = crate::images::models::nginx::MAX_FILES;
    #[doc(hidden)] NGINX_DEPTH: usize = crate::images::models::nginx::MAX_DEPTH;
    /// The maximum number of manifest copies that a `many` entry can generate.
    COPIES: u64 = 100_000;
    /// The maximum total size in bytes of the manifests that a `many` entry generates, and of repeated requests.
    COPIES_BYTES: usize = 512 * MIB;
    /// The maximum number of nodes in a scenario's cluster.
    NODES: usize = 20_000;
    /// The node count that triggers a warning when exceeded: the maximum that Kubernetes supports.
    ///
    /// Source: kubernetes/community:sig-scalability/configs-and-limits/thresholds.md
    NODES_WARNING: usize = 5_000;
    /// The maximum number of parallel pods per Job. It equals the maximum number of pods that Kubernetes
    /// supports.
    JOB_PARALLELISM: i32 = 150_000;
    /// The maximum number of containers in the `before_kubernetes` section.
    MANUAL_CONTAINERS: usize = 2_000;
    /// The maximum request rate of a client.
    REQUESTS_PER_SECOND: u64 = 100_000;
    /// The maximum number of clients or watchers in an `etcd_load` step.
    ETCD_LOAD_CLIENTS: u32 = 1_000;
    /// The maximum number of keys in an `etcd_load` step.
    ETCD_LOAD_KEYS: u32 = 100_000;
    /// Runs longer than this many virtual hours get a warning.
    RUN_HOURS_WARNING: u64 = 168;
    /// The maximum number of seeds that one command can run.
    SEEDS: u64 = 1_000_000;
    /// The maximum width of a dashboard frame, in columns.
    FRAME_COLUMNS: u16 = 400;
    /// The maximum height of a dashboard frame, in rows.
    FRAME_ROWS: u16 = 200;
    /// The maximum number of errors reported per document.
    DOCUMENT_ERRORS: usize = 100;
    /// The maximum number of diagnostics kept per code and severity.
    FINDINGS_PER_CODE: usize = 1_000;
    /// The maximum number of diagnostics printed as text. `--json` prints all stored diagnostics.
    FINDINGS_SHOWN: usize = 50;
    /// The maximum length in characters of a value quoted in a message.
    QUOTED_CHARACTERS: usize = 1_000;
}

/// Formats a byte count as `16 MiB`.
pub fn format_mebibytes(bytes: usize) -> String {
    format!("{} MiB", bytes / MIB)
}
