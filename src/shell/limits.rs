//! The limits on memory and work. `book/manual/limits.md` lists them.

/// The size of one file.
pub const MAX_FILE_BYTES: usize = 4 << 20;
/// The size of all files of a volume.
pub const MAX_VOLUME_BYTES: usize = 16 << 20;
/// The number of files and directories of a volume.
pub const MAX_VOLUME_FILES: usize = 4096;
/// The length of a path.
pub const MAX_PATH_BYTES: usize = 1024;
/// A writer pauses while a pipe holds this much.
pub const PIPE_BYTES: usize = 64 << 10;
/// The input that a command such as `sort` holds at once, and the unread input of a session.
pub const MAX_BUFFER_BYTES: usize = 8 << 20;
/// The size of a command's expanded words, and of all variables of a shell.
pub const MAX_VARIABLE_BYTES: usize = 1 << 20;
/// What one process may write to a session's output at one instant before it is ended.
pub const MAX_OUTPUT_BYTES: usize = 8 << 20;
/// The processes of one table.
pub const MAX_PROCESSES: usize = 128;
/// The nesting of commands, quotes and parentheses in a script's text.
pub const MAX_SYNTAX_DEPTH: u32 = 60;
/// The nesting of commands at run time, which recursive functions reach.
pub const MAX_STACK_FRAMES: usize = 1_000;
/// The steps that a session may take without virtual time passing. A simple command takes about three.
pub const BURST_STEPS: i64 = 200_000;
/// The steps that a session regains in each virtual second.
pub const STEPS_PER_SECOND: i64 = 1_000;
/// Reading, writing or expanding this much counts as one step.
pub const BYTES_PER_STEP: usize = 128;
/// The cost of a network request or an external program, which cause many events in the cluster.
pub const STEPS_PER_REQUEST: usize = 100;
/// The bytes that the expansions and patterns of one command may process.
pub const MAX_STEP_WORK_BYTES: usize = 32 << 20;
/// The functions of a shell, and its aliases.
pub const MAX_DEFINITIONS: usize = 1_000;
