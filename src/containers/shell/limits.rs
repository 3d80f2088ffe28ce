//! The limits on memory and work. `book/manual/limits.md` lists them.

/// The maximum size of one file.
pub const MAX_FILE_BYTES: usize = 4 << 20;
/// The maximum total size of the files in a volume.
pub const MAX_VOLUME_BYTES: usize = 16 << 20;
/// The maximum number of files and directories in a volume.
pub const MAX_VOLUME_FILES: usize = 4096;
/// The maximum length of a path.
pub const MAX_PATH_BYTES: usize = 1024;
/// The capacity of a pipe. A writer blocks while the pipe is full.
pub const PIPE_BYTES: usize = 64 << 10;
/// The maximum input that a command such as `sort` buffers, and the maximum unread input of a session.
pub const MAX_BUFFER_BYTES: usize = 8 << 20;
/// The maximum size of a command's expanded words. The same limit applies to the total size of a shell's
/// variables.
pub const MAX_VARIABLE_BYTES: usize = 1 << 20;
/// The maximum output that one process may write to a session without virtual time passing. A process that
/// exceeds it is terminated.
pub const MAX_OUTPUT_BYTES: usize = 8 << 20;
/// The maximum number of processes in one process table.
pub const MAX_PROCESSES: usize = 128;
/// The maximum nesting depth of commands, quotes and parentheses in a script's text.
pub const MAX_SYNTAX_DEPTH: u32 = 60;
/// The maximum nesting depth of commands at run time, which stops infinite recursion.
pub const MAX_STACK_FRAMES: usize = 1_000;
/// The maximum number of steps that a session may run without virtual time passing. A simple command takes
/// about three steps.
pub const BURST_STEPS: i64 = 200_000;
/// The number of steps added to a session's budget in each virtual second.
pub const STEPS_PER_SECOND: i64 = 1_000;
/// Reading, writing or expanding this many bytes is charged as one step.
pub const BYTES_PER_STEP: usize = 128;
/// The number of steps charged for a network request or an external program, because each causes many events
/// in the cluster.
pub const STEPS_PER_REQUEST: usize = 100;
/// A successful response to a session's only request leaves the session at least this many steps.
pub const STEPS_AFTER_RESPONSE: i64 = 250;
/// The maximum number of bytes that one command may process in expansions and pattern matching.
pub const MAX_STEP_WORK_BYTES: usize = 32 << 20;
/// The maximum number of functions in a shell. The same limit applies to aliases.
pub const MAX_DEFINITIONS: usize = 1_000;
