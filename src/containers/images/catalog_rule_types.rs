//! The rule types available in a catalogue entry. See `book/manual/catalog.md`.
//!
//! A *condition* is an option (`--name`, `--name=value`), a variable (`NAME`, `NAME=value`, or `NAME_*` for a
//! prefix) or an argument (`server`; `*` for any after the first).

use serde::Deserialize;

use crate::version_range::ImageVersionRange;
use crate::word_list::WordList;

/// The default exit code of a program that fails to start.
const fn default_exit_code() -> u8 {
    1
}

/// An image's `USER`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "User")]
pub enum ImageUserSpec {
    /// The image does not set `USER`, so it runs as root.
    Root,
    /// A user name, whose UID is unknown outside the image.
    Name(String),
    /// A numeric UID.
    Uid(u32),
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserRule {
    pub(crate) user: ImageUserSpec,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    /// Applies only to public registries, because a private image with this name may be a custom build.
    #[serde(default)]
    pub(crate) public_only: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Runs")]
pub(crate) enum DefaultBehavior {
    /// Runs until it is stopped.
    Server,
    /// Like `Server`, except in a Job that has no ports or probes, where the container runs to completion as
    /// an unknown program would.
    ServerOrJob,
    /// A shell or REPL, which exits immediately without input.
    Prompt,
}

/// How an image handles `args`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Entrypoint {
    /// The entrypoint is a script that passes options to the image's main program and runs any other argument
    /// as a command.
    Script,
    /// The entrypoint is a script that runs its arguments as a command, even if the first one is an option.
    Exec,
    /// The image has no entrypoint, so the first argument is the program to run.
    Absent,
}

/// An image's `STOPSIGNAL`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StopSignalRule {
    pub(crate) signal: StopSignal,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

/// The `STOPSIGNAL` of the images whose tag contains a word.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TagStopSignal {
    pub(crate) tag: String,
    pub(crate) signal: StopSignal,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum StopSignal {
    Int,
    Quit,
    Term,
    Usr1,
    Winch,
}

/// The command that the entrypoint prepends when the first argument has one of these suffixes.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ArgumentPrefix {
    pub(crate) endings: Vec<String>,
    pub(crate) command: Vec<String>,
}

/// A server that fails without its entrypoint, which initializes its data and switches user.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectStart {
    pub(crate) executables: Vec<String>,
    /// The data directory that must already be initialized. Empty if the server creates it.
    #[serde(default)]
    pub(crate) data: String,
    /// The server refuses to run as root without one of these options.
    #[serde(default)]
    pub(crate) not_root_unless: Option<Vec<String>>,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Memory")]
pub(crate) struct MemoryRule {
    pub(crate) mebibytes: u32,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

/// Ports that replace the defaults when the image tag contains `tag`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TagPorts {
    pub(crate) tag: String,
    pub(crate) ports: Vec<u16>,
}

/// A port that is opened by a keyword in the program's settings, without the port number being specified.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PortSwitch {
    pub(crate) word: String,
    pub(crate) port: u16,
}

/// A health port that other pods can reach only if it is enabled.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct HealthSwitch {
    pub(crate) port: u16,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    /// Whether the health port is open in image versions outside the `versions` range.
    #[serde(default)]
    pub(crate) otherwise_open: bool,
    /// Options and variables that open the port, unless their value is `false`.
    pub(crate) opened_by: Vec<String>,
    /// A file mounted in this directory may also open the port.
    pub(crate) directory: String,
}

/// The pages that a web server serves by default.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Pages {
    pub(crate) root: String,
    /// Directories where a mount may add pages: first the parent of `root`, then the configuration
    /// directories.
    pub(crate) directories: Vec<String>,
    #[serde(default)]
    pub(crate) paths: Vec<String>,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

/// A server that a program requires.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Dependency {
    /// Variables that hold the server's address. The first one that is set wins.
    pub(crate) variables: Vec<String>,
    /// The default host.
    pub(crate) host: String,
    /// The server's port, or 0 if the host name only needs to resolve.
    pub(crate) port: u16,
    pub(crate) port_variable: String,
    /// Variable and value pairs that remove the dependency.
    pub(crate) unless: Vec<(String, String)>,
    /// Mount paths that hold only data. A volume mounted anywhere else may contain configuration that sets
    /// the server's address.
    pub(crate) data_mounts: Vec<String>,
    /// The exit code when the server is unreachable, or `None` if the program keeps running and fails every
    /// request.
    pub(crate) exit_code: Option<u8>,
}

/// A program's command-line option syntax.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Style")]
pub(crate) enum OptionStyle {
    /// Options are written as full names after one or two dashes, as in Go's `flag` package and MongoDB.
    Whole,
    /// Options start with two dashes and are negated with `--no-`. The only short option is `-h`.
    Kingpin,
    /// Long options start with two dashes and accept `_` in place of `-`. Short options start with one dash.
    Pflag,
    /// Like `Pflag`, with prefixes such as `--skip-` and `--loose-`.
    Mysql,
    /// Like `Mysql`, but case-insensitive and with unambiguous abbreviations.
    Mariadb,
    /// Traefik's dot-separated option names.
    Traefik,
}

/// The options of a program that exits on an unknown option.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Options")]
pub(crate) struct OptionsRule {
    pub(crate) executables: Vec<String>,
    /// The subcommands whose options are listed. Empty if there are none.
    #[serde(default)]
    pub(crate) subcommands: Vec<String>,
    /// Whether the subcommand list is complete and the entrypoint passes all arguments to the program.
    #[serde(default)]
    pub(crate) no_other_subcommands: bool,
    pub(crate) style: OptionStyle,
    /// The versions for which the list is complete. For later ones, an unknown option is rejected only as a
    /// likely typo: one character away from a known option.
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
    /// The option names. Empty if they are not catalogued.
    #[serde(default)]
    pub(crate) names: WordList,
}

/// Options or executables that are missing from some versions of an image.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Removed")]
pub(crate) struct RemovedNames {
    pub(crate) versions: ImageVersionRange,
    pub(crate) names: Vec<String>,
}

/// The configuration required for an image's first start. Without it, the container exits with code 1.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
#[serde(rename = "Setup")]
pub(crate) struct SetupRule {
    /// One variable from each list must be set.
    pub(crate) variables: Vec<Vec<String>>,
    /// The directory where configuration must be mounted. Empty if the image includes it.
    pub(crate) directory: String,
    pub(crate) versions: ImageVersionRange,
    /// A mount at this path may provide the configuration instead.
    pub(crate) unless_mounted: String,
    /// The error line in the container's log.
    pub(crate) message: String,
}

/// If all `when` conditions hold, the program exits unless a `one_of` condition also holds.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Requirement")]
pub(crate) struct RequirementRule {
    #[serde(default)]
    pub(crate) when: Vec<String>,
    pub(crate) one_of: Vec<String>,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    /// Whether only the image's entrypoint enforces the rule.
    #[serde(default)]
    pub(crate) by_entrypoint: bool,
    /// A mount at this path may satisfy the rule instead.
    #[serde(default)]
    pub(crate) unless_mounted: String,
    /// Variables excluded from `NAME_*` patterns.
    #[serde(default)]
    pub(crate) except: Vec<String>,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
}

/// Length and complexity requirements for a password or name.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Password {
    pub(crate) variable: String,
    /// Whether the value has the form `user/password`. If so, a value without a slash is not checked.
    #[serde(default)]
    pub(crate) after_slash: bool,
    pub(crate) min_length: usize,
    /// Two minimums for the number of character classes in the value. The first counts lowercase letters,
    /// uppercase letters and digits, and the second also counts special characters.
    #[serde(default)]
    pub(crate) min_kinds: (usize, usize),
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    #[serde(default)]
    pub(crate) when: Vec<String>,
    #[serde(default)]
    pub(crate) unless: Vec<String>,
    /// The rule is skipped if a volume is mounted in one of these directories, because its files may change
    /// the requirements.
    #[serde(default)]
    pub(crate) unless_mounted: Vec<String>,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
}

/// A Service link variable that the program mistakes for one of its own settings.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ServiceConflict {
    pub(crate) variable: String,
    /// The program's executable names, for matching `command`.
    #[serde(default)]
    pub(crate) executables: Vec<String>,
    /// Whether the program runs only with an explicit `command`.
    #[serde(default)]
    pub(crate) only_by_command: bool,
    /// Whether any value makes the program exit, rather than only an address (`tcp://…`).
    #[serde(default)]
    pub(crate) any_value: bool,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    #[serde(default)]
    pub(crate) when: Vec<String>,
    #[serde(default)]
    pub(crate) unless: Vec<String>,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(rename = "Base")]
pub(crate) enum BaseImage {
    Busybox,
    Alpine,
    Debian,
    /// Debian with compilers and many other tools.
    BuildpackDeps,
}

/// The complete contents of an image.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Contents")]
pub(crate) struct ImageContents {
    pub(crate) base: BaseImage,
    /// Executables in addition to those of the base image.
    #[serde(default)]
    pub(crate) executables: WordList,
    /// Executables that this image lacks, although other images with the same base image may have them.
    #[serde(default)]
    pub(crate) absent: WordList,
    /// The image versions whose dash does not support `set -o pipefail`.
    #[serde(default)]
    pub(crate) without_pipefail: Option<ImageVersionRange>,
    /// The image versions whose dash supports `set -o pipefail`.
    #[serde(default)]
    pub(crate) with_pipefail: Option<ImageVersionRange>,
    /// Entries in `/` in addition to the standard ones.
    #[serde(default)]
    pub(crate) top_level: Vec<String>,
}

/// Programs that an image has or lacks, if its tag contains `tag`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Tools {
    pub(crate) tag: String,
    pub(crate) has: WordList,
    pub(crate) lacks: WordList,
}

/// A configuration file that the program needs in order to start.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// The file's directory.
    pub directory: String,
    /// The file name.
    pub file: String,
    /// The name of the file that the main configuration file usually includes.
    pub includes: String,
}

/// A required configuration file, specified on the command line.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConfigFile {
    pub(crate) executable: String,
    /// The options that specify the file. If empty, it is the first argument.
    #[serde(default)]
    pub(crate) options: Vec<String>,
    /// The path prefixes that exist in the image.
    #[serde(default)]
    pub(crate) in_image: Vec<String>,
    /// The default file. Empty if none is required.
    #[serde(default)]
    pub(crate) default: String,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
}

/// The paths that a server writes at startup, outside its volumes.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
#[serde(rename = "Writes")]
pub(crate) struct StartupWrites {
    pub(crate) paths: Vec<String>,
    /// A variable that overrides the path.
    #[serde(default)]
    pub(crate) moved_by: String,
    /// A file mounted here may override the paths.
    #[serde(default)]
    pub(crate) unless_mounted: String,
    /// Whether only root can write to the paths.
    #[serde(default)]
    pub(crate) root_only: bool,
}

/// A directory that the image declares with `VOLUME`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ImageVolume {
    pub(crate) path: String,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

/// A directory that must be writable at startup.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DataDirectory {
    pub(crate) executable: String,
    pub(crate) path: String,
    /// The variable or option that overrides the directory.
    #[serde(default)]
    pub(crate) moved_by: String,
    #[serde(default = "default_exit_code")]
    pub(crate) exit_code: u8,
    /// Whether the rules about the data of databases do not apply to this directory.
    #[serde(default)]
    pub(crate) no_database: bool,
}

/// A directory that must be empty when a new database is initialized. It must not even contain `lost+found`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EmptyDirectory {
    pub(crate) executable: String,
    pub(crate) path: String,
    #[serde(default)]
    pub(crate) moved_by: String,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
}

/// The capabilities that an entrypoint running as root needs to switch user.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Capabilities {
    pub(crate) names: Vec<String>,
    #[serde(default)]
    pub(crate) versions: ImageVersionRange,
    /// Whether the program itself needs these capabilities, so that they are required even if `command`
    /// overrides the entrypoint.
    #[serde(default)]
    pub(crate) with_command: bool,
}
