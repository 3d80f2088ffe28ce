//! The closed set of rules that a catalogue entry can state. `book/manual/catalog.md` is their reference.
//!
//! A *condition* is written as an option (`--name`, `--name=value`), a variable (`NAME`, `NAME=value`, `NAME_*`
//! for any that begins so) or an argument (`server`; `*` for any after the first).

use serde::Deserialize;

use crate::version_range::Versions;
use crate::word_list::Words;

/// The usual exit code of a program that refuses to start.
const fn failure() -> u8 {
    1
}

/// The user that an image names.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum User {
    /// None, which means root.
    Root,
    /// A name, whose number cannot be seen from outside.
    Name(String),
    /// A number.
    Uid(u32),
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserRule {
    pub(crate) user: User,
    #[serde(default)]
    pub(crate) versions: Versions,
    /// An image of this name in a private registry may be somebody's own build.
    #[serde(default)]
    pub(crate) public_only: bool,
}

/// What an image does without a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Runs {
    /// It serves until somebody ends it.
    Server,
    /// The same, but in a Job without ports or probes it completes like an unknown program.
    ServerOrJob,
    /// A shell or the prompt of a language, which ends at once without input.
    Prompt,
}

/// What an image does with `args`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Entrypoint {
    /// A script passes options to the image's program, and runs any other word as a command.
    Script,
    /// The first argument is the program.
    Absent,
}

/// What the entrypoint puts before the arguments when the first one has one of these endings.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ArgumentPrefix {
    pub(crate) endings: Vec<String>,
    pub(crate) command: Vec<String>,
}

/// A server that fails without its entrypoint, which makes its data and changes the user.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DirectStart {
    pub(crate) executables: Vec<String>,
    /// Where its data must be already; empty: it makes them.
    #[serde(default)]
    pub(crate) data: String,
    /// It refuses to run as root, unless it is given one of these options.
    #[serde(default)]
    pub(crate) not_root_unless: Option<Vec<String>>,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Memory {
    pub(crate) mebibytes: u32,
    #[serde(default)]
    pub(crate) versions: Versions,
}

/// The ports of images whose tag contains a word, in place of the usual ones.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TagPorts {
    pub(crate) tag: String,
    pub(crate) ports: Vec<u16>,
}

/// A port that opens when a word, and no number, is among the settings.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PortSwitch {
    pub(crate) word: String,
    pub(crate) port: u16,
}

/// A health port that is open to other pods only when the program is told so.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct HealthSwitch {
    pub(crate) port: u16,
    #[serde(default)]
    pub(crate) versions: Versions,
    /// Whether other versions have the port open always, or never.
    #[serde(default)]
    pub(crate) otherwise_open: bool,
    /// Options and variables that open it, unless their value is `false`.
    pub(crate) opened_by: Vec<String>,
    /// A file that is mounted here may open it, too.
    pub(crate) directory: String,
}

/// The few pages that a web server has at first.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Pages {
    pub(crate) root: String,
    /// Where a mount may bring others: first the directory around `root`, then those of the configuration.
    pub(crate) directories: Vec<String>,
    #[serde(default)]
    pub(crate) paths: Vec<String>,
    #[serde(default)]
    pub(crate) versions: Versions,
}

/// A server without which a program is of no use.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Dependency {
    /// Variables that say where it is; the first that is set counts.
    pub(crate) variables: Vec<String>,
    /// Where it is when nobody says so.
    pub(crate) host: String,
    /// 0: it is enough that its name is found.
    pub(crate) port: u16,
    pub(crate) port_variable: String,
    /// Variables and their values with which the program needs no such server.
    pub(crate) unless: Vec<(String, String)>,
    /// Mounts that have only data. A file in any other mount may say where the server is.
    pub(crate) data_mounts: Vec<String>,
    /// None: it answers every request with an error instead of exiting.
    pub(crate) exit_code: Option<u8>,
}

/// How a program reads its options.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Style {
    /// A whole name after one dash or two, as Go's own package and MongoDB read it.
    Whole,
    /// Two dashes, `--no-` before what is switched off, and no letters but `-h`.
    Kingpin,
    /// Two dashes, `_` for `-`, and letters after one dash.
    Pflag,
    /// The same, with words before the name: `--skip-`, `--loose-`.
    Mysql,
    /// The same, in capitals, too, and cut short where it is still clear.
    Mariadb,
    /// Parts with dots between them; the names are those of Traefik.
    Traefik,
}

/// A program that exits when it is given an option that it does not know.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Options {
    pub(crate) executables: Vec<String>,
    /// The subcommands whose options are listed; empty: it has none.
    #[serde(default)]
    pub(crate) subcommands: Vec<String>,
    /// It has no other subcommands, and its entrypoint hands every word to it.
    #[serde(default)]
    pub(crate) no_other_subcommands: bool,
    pub(crate) style: Style,
    /// The versions for which the list is complete. Later ones refuse an unknown option only when it is one
    /// letter away from a known one: then it is a typing mistake.
    #[serde(default)]
    pub(crate) versions: Versions,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
    /// Empty: nobody has listed them.
    #[serde(default)]
    pub(crate) names: Words,
}

/// Options or executables that some versions do not have.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Removed {
    pub(crate) versions: Versions,
    pub(crate) names: Vec<String>,
}

/// What an image needs for its first start; without it, it exits with 1.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Setup {
    /// Of each list one variable must be set.
    pub(crate) variables: Vec<Vec<String>>,
    /// Where its configuration must be mounted; empty: it has one.
    pub(crate) directory: String,
    pub(crate) versions: Versions,
    /// Where a file may say it instead.
    pub(crate) unless_mounted: String,
    /// The line of its log that says so.
    pub(crate) message: String,
}

/// When all conditions of `when` hold, one of `one_of` must hold, or the program exits.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Requirement {
    #[serde(default)]
    pub(crate) when: Vec<String>,
    pub(crate) one_of: Vec<String>,
    #[serde(default)]
    pub(crate) versions: Versions,
    /// Only the image's entrypoint asks for it.
    #[serde(default)]
    pub(crate) by_entrypoint: bool,
    /// Where a file may say it instead.
    #[serde(default)]
    pub(crate) unless_mounted: String,
    /// Variables that a `NAME_*` does not mean.
    #[serde(default)]
    pub(crate) except: Vec<String>,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

/// A password or a name that must not be too short or too plain.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Password {
    pub(crate) variable: String,
    /// The value is `user/password`; without a slash it is not checked.
    #[serde(default)]
    pub(crate) after_slash: bool,
    pub(crate) min_length: usize,
    /// The least number of kinds of characters: among small letters, capitals and digits; and among these
    /// three and special characters.
    #[serde(default)]
    pub(crate) min_kinds: (usize, usize),
    #[serde(default)]
    pub(crate) versions: Versions,
    #[serde(default)]
    pub(crate) when: Vec<String>,
    #[serde(default)]
    pub(crate) unless: Vec<String>,
    /// Files in these directories may change the rule.
    #[serde(default)]
    pub(crate) unless_mounted: Vec<String>,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

/// A variable that a Service sets, and that the program takes for a setting of its own.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ServiceConflict {
    pub(crate) variable: String,
    /// The names of the program, for a `command` that names it.
    #[serde(default)]
    pub(crate) executables: Vec<String>,
    /// The image does not start the program by itself.
    #[serde(default)]
    pub(crate) only_by_command: bool,
    /// Any value ends it; else only an address does (`tcp://…`).
    #[serde(default)]
    pub(crate) any_value: bool,
    #[serde(default)]
    pub(crate) versions: Versions,
    #[serde(default)]
    pub(crate) when: Vec<String>,
    #[serde(default)]
    pub(crate) unless: Vec<String>,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

/// What an image is made from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Base {
    Busybox,
    Alpine,
    Debian,
    /// Debian with compilers and much else.
    BuildpackDeps,
}

/// Everything that is in an image.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Contents {
    pub(crate) base: Base,
    /// Executables beside those of its base.
    #[serde(default)]
    pub(crate) executables: Words,
    /// Names in `/` beside those that every system has.
    #[serde(default)]
    pub(crate) top_level: Vec<String>,
}

/// The file without which the program of an image does not start.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Configuration {
    /// Where it lies.
    pub directory: String,
    /// Its name.
    pub file: String,
    /// The file that it usually includes.
    pub includes: String,
}

/// A file that the command line names, and without which the program exits.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConfigFile {
    pub(crate) executable: String,
    /// The options that name the file; none: it is the first argument.
    #[serde(default)]
    pub(crate) options: Vec<String>,
    /// The beginnings of the paths that the image has.
    #[serde(default)]
    pub(crate) in_image: Vec<String>,
    /// What it reads when nobody names a file; empty: it does without.
    #[serde(default)]
    pub(crate) default: String,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

/// What a server writes when it starts, beside its volumes.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Writes {
    pub(crate) paths: Vec<String>,
    /// A variable that names another place.
    #[serde(default)]
    pub(crate) moved_by: String,
    /// Where a mounted file may name other places.
    #[serde(default)]
    pub(crate) unless_mounted: String,
    /// Only root may write there.
    #[serde(default)]
    pub(crate) root_only: bool,
}

/// The directory into which a program must be able to write when it starts.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct DataDirectory {
    pub(crate) executable: String,
    pub(crate) path: String,
    /// The variable or the option that names another directory.
    #[serde(default)]
    pub(crate) moved_by: String,
    #[serde(default = "failure")]
    pub(crate) exit_code: u8,
}

/// The directory that must be empty for a new database, without even `lost+found`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct EmptyDirectory {
    pub(crate) executable: String,
    pub(crate) path: String,
    #[serde(default)]
    pub(crate) moved_by: String,
    #[serde(default)]
    pub(crate) versions: Versions,
}

/// The capabilities that the entrypoint needs as root, to change the user.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Capabilities {
    pub(crate) names: Vec<String>,
    #[serde(default)]
    pub(crate) versions: Versions,
    /// The program itself needs them, so a `command` does not help.
    #[serde(default)]
    pub(crate) with_command: bool,
}
