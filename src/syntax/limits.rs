//! Limits on the size, nesting, count, rate and duration of user input.
//!
//! Each limit exceeds what real clusters and scenarios need, and keeps a typo or a wrong file from exhausting
//! the memory. `book/manual/limits.md` lists them; a test compares it with [`ALL`]. Kubernetes' own limits
//! are defined with its validation rules.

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
    /// Bytes of one file or pipe. `kubectl get -o json` prints 1.3 GB for 150,000 pods.
    FILE_BYTES: usize = 2048 * MIB;
    /// Documents of one manifest file. A `List` is one document.
    DOCUMENTS: usize = 250_000;
    /// Bytes of one object, with its aliases expanded. Every item of a `List` is an object.
    OBJECT_BYTES: usize = 16 * MIB;
    /// Keys and values of one object, with its aliases expanded.
    OBJECT_VALUES: usize = 500_000;
    /// Bytes of one key or value. The API server takes requests of up to 3 MiB.
    SCALAR_BYTES: usize = 4 * MIB;
    /// Bytes that the anchors and aliases of one file may copy, beyond the size of the file.
    ALIAS_BYTES: usize = 256 * MIB;
    /// Levels of nesting in YAML, JSON and RON.
    DEPTH: usize = 100;
    /// Tokens in one RON file.
    RON_TOKENS: usize = 2_000_000;
    /// Nesting levels in a container's shell script. Deeper code is not interpreted.
    SHELL_DEPTH: u32 = crate::programs::shell::NESTING_MAX;
    /// Copies that one `many` makes.
    COPIES: u64 = 100_000;
    /// Bytes of all copies of one `many`.
    COPIES_BYTES: usize = 512 * MIB;
    /// Nodes of a scenario's cluster.
    NODES: usize = 20_000;
    /// Nodes beyond which a warning is given: the largest cluster that Kubernetes supports.
    ///
    /// Source: kubernetes/community:sig-scalability/configs-and-limits/thresholds.md
    NODES_WARNING: usize = 5_000;
    /// Pods that one Job runs at a time: all pods of the largest cluster that Kubernetes supports.
    JOB_PARALLELISM: i32 = 150_000;
    /// Containers of `before_kubernetes`.
    MANUAL_CONTAINERS: usize = 2_000;
    /// Requests per second of one client.
    REQUESTS_PER_SECOND: u64 = 100_000;
    /// Clients, and watchers, of one `etcd_load`.
    ETCD_LOAD_CLIENTS: u32 = 1_000;
    /// Keys of one `etcd_load`.
    ETCD_LOAD_KEYS: u32 = 100_000;
    /// Hours of virtual time beyond which a warning is given.
    RUN_HOURS_WARNING: u64 = 168;
    /// Seeds of one command.
    SEEDS: u64 = 1_000_000;
    /// Columns of a frame.
    FRAME_COLUMNS: u16 = 400;
    /// Rows of a frame.
    FRAME_ROWS: u16 = 200;
    /// Errors reported for one document.
    DOCUMENT_ERRORS: usize = 100;
    /// Diagnostics kept per code and severity.
    FINDINGS_PER_CODE: usize = 1_000;
    /// Diagnostics printed as text; `--json` includes all that are kept.
    FINDINGS_SHOWN: usize = 50;
    /// Characters of one value that a message quotes.
    QUOTED_CHARACTERS: usize = 1_000;
}

/// Formats a byte count as `16 MiB`.
pub fn mebibytes(bytes: usize) -> String {
    format!("{} MiB", bytes / MIB)
}
