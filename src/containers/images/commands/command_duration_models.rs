//! Models the well-known commands that determine when a container exits: their duration, whether they
//! terminate, and what they wait for.
//!
//! Simplified: unlisted programs have unknown behavior. Listed programs are assumed to succeed unless their
//! arguments show otherwise.

use crate::crash::Crash;
use crate::kernel::Span;
pub(super) use crate::reference::contains_word;

use prova_shell::Wrapper;

use super::interpreters::{Interpreter, is_interpreter};
use super::stress_resource_usage::{self, StressLoad};

/// The modeled behavior of a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CommandModel {
    /// Terminates. `code` is `None` if the result is unknown.
    Done {
        duration: Span,
        code: Option<i32>,
    },
    RunsForever,
    /// Consumes these resources until `timeout`, or forever.
    GeneratesLoad {
        load: StressLoad,
        timeout: Option<Span>,
    },
    /// Rejects its arguments.
    Fails(Crash),
    /// The behavior depends on the image.
    Unknown,
    /// Exits with this code if the file is missing. Otherwise the behavior is unknown.
    RequiresFile(String, i32),
}

/// A command argument, or `None` if its value is unknown.
pub(super) type Argument = Option<String>;

/// Durations over a hundred years are treated as infinite.
const MAX_SECONDS: u64 = 100 * 365 * 86_400;

/// Commands that succeed immediately.
const INSTANT_COMMANDS: &str = "addgroup adduser awk base64 basename blkid bzip2 chgrp chmod chown cksum clear column comm \
    cp crontab cut date dd df dirname du echo env envsubst expr fallocate file find fmt fold \
    free getconf gpg groupadd groups gunzip gzip hexdump hostname id ifconfig install ip \
    iptables join jq keytool ldconfig ln logger lscpu lsof md5sum mkdir mkfifo mkfs.ext4 \
    mkswap mktemp modprobe mount mv netstat nl nproc od openssl passwd paste printenv printf \
    ps pwd readlink realpath rev rm rmdir route sed seq sha1sum sha256sum shred sort split ss \
    ssh-keygen strings stty swapoff sync sysctl tac tar tee touch tput tr tree truncate tty \
    ulimit umask uname uniq unlink unzip update-ca-certificates uptime useradd usermod uuidgen \
    wc who whoami xargs xxd xz yq zcat zip \
    cat curl dig getent head host less ls more nc ncat netcat nslookup stat tail wget";
/// Commands that exit immediately and report the result of a check in their exit code.
const CHECK_COMMANDS: &str =
    "cmp diff egrep fgrep fuser grep kill killall mountpoint pgrep pidof pkill which";
/// Commands that create files whose names are not known.
const FILE_CREATING_COMMANDS: &str = "bzip2 cp cpio dd fallocate gpg gunzip gzip install keytool ln mkdir mkfifo mktemp mount mv \
    openssl split ssh-keygen tar tee touch truncate unzip xargs xz zip";
/// Commands that download or install something and exit.
const DOWNLOAD_COMMANDS: &str = "apk apt apt-get aws dnf gcloud git gsutil kubectl pip pip3 yum";
/// The assumed duration of a download. Simplified: the real duration depends on what is downloaded.
const DOWNLOAD_TIME: Span = Span::secs(5);
/// Commands that run another command, with the minimum number of operands before it.
const WRAPPERS: &[(&str, usize)] = &[
    ("busybox", 0),
    ("catatonit", 0),
    ("chroot", 1),
    ("dumb-init", 0),
    ("gosu", 1),
    ("ionice", 0),
    ("nice", 0),
    ("nohup", 0),
    ("setsid", 0),
    ("stdbuf", 0),
    ("su-exec", 1),
    ("sudo", 0),
    ("time", 0),
    ("tini", 0),
    ("unbuffer", 0),
];
const SHELLS: &str = "ash bash dash ksh sh zsh";
/// Tools that need a project file in the working directory: the subcommands, the file, and the exit code if
/// it is missing.
const PROJECT_TOOLS: &[(&str, &[&str], (&str, i32))] = &[
    ("npm", &["start", "run", "test", "ci", "run-script"], ("package.json", 254)),
    ("yarn", &["start", "run", "test"], ("package.json", 1)),
];

/// Whether a command may create files directly, without a shell redirection.
pub(super) fn may_create_files(argv: &[String]) -> bool {
    let name = argv.first().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
    let has_output = || {
        let is_option = |word: &String| {
            word.starts_with("--output")
                || word.starts_with('-') && !word.starts_with("--") && word.contains(['o', 'O'])
        };
        argv.iter().any(is_option)
    };
    let discards = argv.iter().any(|word| {
        ["-", "/dev/null", "--spider"].contains(&word.as_str()) || word.ends_with("O-")
    });
    contains_word(DOWNLOAD_COMMANDS, name)
        || contains_word(FILE_CREATING_COMMANDS, name)
        || !discards && (name == "wget" || name == "curl" && has_output())
        || is_interpreter(name)
}

/// Whether a command tests a condition and reports the result in its exit code.
pub(super) fn is_check(name: &str) -> bool {
    contains_word(CHECK_COMMANDS, name)
}

/// Finds the command that a wrapper such as `tini` runs, by skipping the wrapper's options and operands.
pub(super) fn wrapper(path: &str, arguments: &[Argument]) -> Option<Wrapper> {
    let name = path.rsplit('/').next().unwrap_or(path);
    let (_, operands) = WRAPPERS.iter().find(|(wrapper, _)| *wrapper == name)?;
    let is_option = |argument: &&Argument| {
        argument.as_deref().is_some_and(|text| {
            text.starts_with('-')
                || text.contains('=')
                || text.parse::<i32>().is_ok() && *operands == 0
        })
    };
    let has_user =
        name == "sudo" && arguments.iter().flatten().next().is_some_and(|option| option == "-u");
    let first =
        if has_user { 2 } else { arguments.iter().take_while(is_option).count() + operands };
    (first < arguments.len()).then(|| Wrapper {
        first: first + 1,
        is_init: contains_word("catatonit dumb-init tini", name),
        changes_user: contains_word("gosu su-exec sudo", name),
    })
}

/// Whether a modeled program can listen on a port.
pub(super) fn can_listen(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name);
    let is_server = ["nc", "ncat", "netcat", "socat", "httpd", "nginx"].contains(&name);
    is_server || is_interpreter(name)
}

const fn immediate_exit_model(code: i32) -> CommandModel {
    CommandModel::Done { duration: Span::ZERO, code: Some(code) }
}

/// Returns the behavior of `name` with `arguments`. `stdin` is true if standard input is open.
pub(super) fn model_command(name: &str, arguments: &[Argument], stdin: bool) -> CommandModel {
    let is_own_program = super::filesystem::image_contents::is_named_like_utility(name);
    let name = name.rsplit('/').next().unwrap_or(name);
    let args = || arguments.iter().flatten().map(String::as_str);
    let has_option = |options: &[&str]| args().any(|argument| options.contains(&argument));
    let has_flag = |flag: char| {
        args().any(|arg| arg.starts_with('-') && !arg.starts_with("--") && arg.contains(flag))
    };
    if has_option(&["--version", "--help"]) {
        return immediate_exit_model(0);
    }
    match name {
        _ if is_own_program => CommandModel::Unknown,
        "sleep" => model_sleep(arguments),
        "pause" => CommandModel::RunsForever,
        "yes" | "watch" | "inotifywait" => CommandModel::RunsForever,
        "top" if !has_flag('n') => CommandModel::RunsForever,
        "tail" if has_flag('f') || has_flag('F') || has_option(&["--follow", "--follow=name"]) => {
            CommandModel::RunsForever
        }
        "ping" => {
            let count = option_value(arguments, "-c").and_then(|count| count.parse::<u64>().ok());
            let duration = |count: u64| Span::secs(count.saturating_sub(1).min(MAX_SECONDS));
            count.map_or(CommandModel::RunsForever, |count| CommandModel::Done {
                duration: duration(count),
                code: Some(0),
            })
        }
        // Simplified: netcat keeps listening after the first connection.
        "nc" | "ncat" | "netcat" if has_flag('l') || has_option(&["--listen"]) => {
            CommandModel::RunsForever
        }
        "stress" | "stress-ng" => stress_resource_usage::model(name, arguments),
        "nginx" if has_option(&["-t", "-T", "-v", "-V", "-h", "-s"]) => immediate_exit_model(0),
        _ => model_from_tables(name, arguments, stdin),
    }
}

fn model_from_tables(name: &str, arguments: &[Argument], stdin: bool) -> CommandModel {
    if contains_word(INSTANT_COMMANDS, name) {
        immediate_exit_model(0)
    } else if contains_word(CHECK_COMMANDS, name) {
        CommandModel::Done { duration: Span::ZERO, code: None }
    } else if contains_word(DOWNLOAD_COMMANDS, name) {
        CommandModel::Done { duration: DOWNLOAD_TIME, code: Some(0) }
    } else if contains_word(SHELLS, name) {
        model_shell(arguments, stdin)
    } else if let Some(interpreter) = Interpreter::find(name) {
        interpreter.model(arguments, stdin)
    } else if let Some((_, words, (file, code))) =
        PROJECT_TOOLS.iter().find(|(program, ..)| *program == name)
        && arguments
            .first()
            .is_some_and(|arg| arg.as_deref().is_some_and(|arg| words.contains(&arg)))
    {
        CommandModel::RequiresFile((*file).to_owned(), *code)
    } else {
        CommandModel::Unknown
    }
}

/// Models a shell that is not simulated, or whose script is unknown.
fn model_shell(arguments: &[Argument], stdin: bool) -> CommandModel {
    match (arguments.is_empty(), stdin) {
        (false, _) => CommandModel::Unknown,
        (true, true) => CommandModel::RunsForever,
        (true, false) => immediate_exit_model(0),
    }
}

/// Returns the value of an option, whether it is a separate argument (`-c 3`) or attached to the option
/// (`-c3`).
pub(super) fn option_value<'a>(arguments: &'a [Argument], option: &str) -> Option<&'a str> {
    let index = arguments
        .iter()
        .position(|arg| arg.as_deref().is_some_and(|arg| arg.starts_with(option)))?;
    let arg = arguments[index].as_deref()?;
    let attached = arg[option.len()..].trim_start_matches('=');
    if attached.is_empty() { arguments.get(index + 1)?.as_deref() } else { Some(attached) }
}

fn model_sleep(arguments: &[Argument]) -> CommandModel {
    let mut total = Span::ZERO;
    for argument in arguments {
        let Some(text) = argument else { return CommandModel::Unknown };
        match parse_sleep_duration(text) {
            Some(Some(span)) => total += span,
            Some(None) => return CommandModel::RunsForever,
            None => return immediate_exit_model(1),
        }
    }
    if arguments.is_empty() {
        immediate_exit_model(1)
    } else {
        CommandModel::Done { duration: total, code: Some(0) }
    }
}

/// Parses `5`, `0.5` or `2m`. Returns `Some(None)` for `infinity` and `None` for invalid input.
///
/// The shell's own `sleep` also accepts `1e3` and counts nanoseconds. This parser keeps whole milliseconds,
/// so replacing it would change when some containers exit.
pub(super) fn parse_sleep_duration(word: &str) -> Option<Option<Span>> {
    if ["infinity", "inf"].contains(&word) {
        return Some(None);
    }
    let index = word.find(|ch: char| ch.is_ascii_alphabetic()).unwrap_or(word.len());
    let (number, unit) = word.split_at(index);
    let unit = match unit {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        "d" => 86_400,
        _ => return None,
    };
    let (integer, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = format!("{integer}{fraction:0<3.3}");
    digits.bytes().all(|digit| digit.is_ascii_digit()).then_some(())?;
    let millis = digits.parse::<u64>().ok().and_then(|millis| millis.checked_mul(unit));
    Some(millis.filter(|millis| *millis / 1000 <= MAX_SECONDS).map(Span::millis))
}
