//! Models of well-known commands, as far as they decide when a container exits: their duration,
//! whether they terminate, and what they wait for.
//!
//! Simplified: whatever is not here is a program that only its image knows; whatever is here does
//! what its caller hopes for, unless its arguments say otherwise.

use crate::kernel::Span;
pub(super) use crate::reference::is_in;

use super::Need;
use super::contacted_hosts::Asked;
use super::stress_resource_usage::{self, Load};

/// What a command does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Ran {
    /// It ends. No code: nobody can tell whether it succeeds.
    Done { takes: Span, code: Option<i32> },
    /// It ends at once, and succeeds if all is as its caller hopes.
    Hopes,
    /// It never ends by itself.
    Stays,
    /// Neither does it, and it takes so much for itself.
    Takes(Load),
    /// Only its image knows.
    Unknown,
    /// It succeeds when somebody else is there.
    Asks(Need),
    /// It succeeds when these files are there.
    Reads(Vec<String>),
    /// It runs the command that begins with this argument, at most so long.
    Runs(usize, Option<Span>),
    /// It runs this script.
    Script(String),
    /// It needs this file, and ends with this code without it; what it does then only the file knows.
    Needs(String, i32),
}

/// An argument; none when it depends on what is not known.
pub(super) type Argument = Option<String>;

/// Whatever takes longer never ends here \[s\]: a hundred years.
const SECONDS_MAX: u64 = 100 * 365 * 86_400;

/// Programs that are over at once and succeed.
const QUICK: &str = "addgroup adduser awk base64 basename blkid bzip2 chgrp chmod chown cksum clear column comm \
    cp crontab cut date dd df dirname du echo env envsubst expr fallocate file find fmt fold \
    free getconf gpg groupadd groups gunzip gzip hexdump hostname id ifconfig install ip \
    iptables join jq keytool ldconfig ln logger lscpu lsof md5sum mkdir mkfifo mkfs.ext4 \
    mkswap mktemp modprobe mount mv netstat nl nproc od openssl passwd paste printenv printf \
    ps pwd readlink realpath rev rm rmdir route sed seq sha1sum sha256sum shred sort split ss \
    ssh-keygen strings stty swapoff sync sysctl tac tar tee touch tput tr tree truncate tty \
    ulimit umask uname uniq unlink unzip update-ca-certificates uptime useradd usermod uuidgen \
    wc who whoami xargs xxd xz yq zcat zip";
/// Programs that are over at once, and whose result is the question.
const QUESTIONS: &str = "[[ cmp diff egrep fgrep fuser grep kill killall mountpoint pgrep pidof pkill read type \
    which";
/// Programs that ask somebody else, who answers, most probably.
const ASKING: &str = "curl dig getent host nc ncat netcat nslookup wget";
/// Programs that fetch or install something and then end.
const FETCHING: &str = "apk apt apt-get aws dnf gcloud git gsutil kubectl pip pip3 yum";
/// How long those take. Simplified: it depends on what they fetch.
const FETCH: Span = Span::secs(5);
/// Programs that run another one: how many arguments of their own they have at least.
const WRAPPERS: &[(&str, usize)] = &[
    ("builtin", 0),
    ("busybox", 0),
    ("catatonit", 0),
    ("chroot", 1),
    ("command", 0),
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
/// Programs that read a script.
const SHELLS: &str = "ash bash dash ksh sh zsh";
/// Programs that take a program of their own language as an argument, behind these options; how they
/// end when it fails, and when they do not find its file.
const INTERPRETERS: &[(&str, &[&str], (i32, i32))] = &[
    ("node", &["-e", "--eval", "-p"], (1, 1)),
    ("perl", &["-e", "-E", "-le", "-wle", "-ne"], (255, 2)),
    ("php", &["-r"], (255, 1)),
    ("python", &["-c"], (1, 2)),
    ("python2", &["-c"], (1, 2)),
    ("python3", &["-c"], (1, 2)),
    ("ruby", &["-e"], (1, 1)),
];
/// What ends such a program with an error, perhaps.
const ENDS: &[&str] = &["exit(", "exit ", "raise ", "throw ", "die(", "die ", "abort("];
/// How statements begin that change nothing about the end.
const HARMLESS: &[&str] =
    &["import ", "from ", "use ", "require", "print", "puts ", "echo ", "console.log("];
/// Programs that read what a project is from a file in their folder: what they are told then, the
/// file, and how they end without it.
const PROJECTS: &[(&str, &[&str], (&str, i32))] = &[
    ("npm", &["start", "run", "test", "ci", "run-script"], ("package.json", 254)),
    ("yarn", &["start", "run", "test"], ("package.json", 1)),
];
/// What such a program says when it goes on for ever.
const ENDLESS: &[&str] = &[
    "while True",
    "while 1",
    "while(1)",
    "while (1)",
    "while(true)",
    "while (true)",
    "loop do",
    "serve_forever",
    "setInterval",
    "listen(",
    "HTTPServer",
    "infinity",
];
/// How long such a program takes otherwise. Simplified: it depends on what it computes.
const COMPUTE: Span = Span::secs(5);

/// Whether a program may leave files behind that nobody here knows of: what it fetches, what a
/// program of its own makes.
pub(super) fn brings(name: &str) -> bool {
    is_in(FETCHING, name)
        || ["curl", "wget"].contains(&name)
        || INTERPRETERS.iter().any(|(own, ..)| *own == name)
}

/// Whether a program that is known here can listen on a port.
pub(super) fn can_listen(name: &str) -> bool {
    let name = name.rsplit('/').next().unwrap_or(name);
    let speaks = ["nc", "ncat", "netcat", "socat", "httpd", "nginx"].contains(&name);
    speaks || INTERPRETERS.iter().any(|(own, ..)| *own == name)
}

const fn done(code: i32) -> Ran {
    Ran::Done { takes: Span::ZERO, code: Some(code) }
}

/// What the program `name` does with `arguments`; `stdin`: whether somebody can type something.
pub(super) fn run(name: &str, arguments: &[Argument], stdin: bool) -> Ran {
    let name = name.rsplit('/').next().unwrap_or(name);
    let given = || arguments.iter().flatten().map(String::as_str);
    let has = |options: &[&str]| given().any(|argument| options.contains(&argument));
    let letter = |letter: char| {
        given().any(|own| own.starts_with('-') && !own.starts_with("--") && own.contains(letter))
    };
    if has(&["--version", "--help"]) {
        return done(0);
    }
    match name {
        "true" | ":" => done(0),
        "false" => done(1),
        "sleep" => sleep(arguments),
        "pause" => Ran::Stays,
        "yes" | "watch" | "inotifywait" => Ran::Stays,
        "top" if !letter('n') => Ran::Stays,
        "tail" if letter('f') || letter('F') || has(&["--follow", "--follow=name"]) => Ran::Stays,
        "cat" | "head" | "tail" | "ls" | "stat" | "less" | "more" => {
            let files: Vec<String> =
                given().filter(|own| own.starts_with('/')).map(str::to_owned).collect();
            if name == "cat" && arguments.is_empty() && stdin {
                Ran::Stays
            } else {
                Ran::Reads(files)
            }
        }
        "ping" => {
            let count = value_of(arguments, "-c").and_then(|count| count.parse::<u64>().ok());
            let takes = |count: u64| Span::secs(count.saturating_sub(1).min(SECONDS_MAX));
            count.map_or(Ran::Stays, |count| Ran::Done { takes: takes(count), code: Some(0) })
        }
        // Simplified: it goes on after the first connection, too.
        "nc" | "ncat" | "netcat" if letter('l') || has(&["--listen"]) => Ran::Stays,
        "stress" | "stress-ng" => Ran::Takes(stress_resource_usage::of(arguments)),
        "nginx" if has(&["-t", "-T", "-v", "-V", "-h", "-s"]) => done(0),
        "timeout" => {
            let time = arguments.iter().flatten().find_map(|own| duration(own).flatten());
            let options = arguments
                .iter()
                .take_while(|own| own.as_deref().is_some_and(|own| own.starts_with('-')));
            Ran::Runs(options.count() + 1, time)
        }
        "env" => wrapped(arguments, 0),
        _ => by_table(name, arguments, stdin),
    }
}

fn by_table(name: &str, arguments: &[Argument], stdin: bool) -> Ran {
    if let Some((_, own)) = WRAPPERS.iter().find(|(wrapper, _)| *wrapper == name) {
        return wrapped(arguments, *own);
    }
    match super::contacted_hosts::asked(name, arguments) {
        Some(Asked::Known(need)) => return Ran::Asks(need),
        Some(Asked::Other) => return Ran::Hopes,
        None => {}
    }
    if is_in(QUICK, name) {
        done(0)
    } else if is_in(ASKING, name) {
        Ran::Hopes
    } else if is_in(QUESTIONS, name) {
        Ran::Done { takes: Span::ZERO, code: None }
    } else if is_in(FETCHING, name) {
        Ran::Done { takes: FETCH, code: Some(0) }
    } else if is_in(SHELLS, name) {
        shell(arguments, stdin)
    } else if let Some((_, options, codes)) = INTERPRETERS.iter().find(|(own, ..)| *own == name) {
        interpreter(arguments, options, *codes, stdin)
    } else if let Some((_, words, (file, code))) = PROJECTS.iter().find(|(own, ..)| *own == name)
        && arguments
            .first()
            .is_some_and(|own| own.as_deref().is_some_and(|own| words.contains(&own)))
    {
        Ran::Needs((*file).to_owned(), *code)
    } else {
        Ran::Unknown
    }
}

/// A program that runs another one, behind its options, its `NAME=value` and `own` arguments.
fn wrapped(arguments: &[Argument], own: usize) -> Ran {
    let is_option = |argument: &&Argument| {
        argument.as_deref().is_some_and(|text| text.starts_with('-') || text.contains('='))
    };
    let first = arguments.iter().take_while(is_option).count() + own;
    if first < arguments.len() { Ran::Runs(first, None) } else { done(0) }
}

/// `sh -ec 'script'`, `sh file`, or a shell that reads what is typed.
fn shell(arguments: &[Argument], stdin: bool) -> Ran {
    let mut rest = arguments.iter();
    let mut reads_script = false;
    let mut prefix = "";
    while let Some(argument) = rest.next() {
        let Some(text) = argument else { return Ran::Unknown };
        match text.strip_prefix(['-', '+']) {
            Some(letters) if !text.starts_with("--") => {
                reads_script |= letters.contains('c');
                prefix = match (letters.contains('e'), letters.contains('u')) {
                    (true, true) => "set -eu\n",
                    (true, false) => "set -e\n",
                    (false, true) => "set -u\n",
                    (false, false) => prefix,
                };
                if letters.ends_with('o') {
                    rest.next();
                }
            }
            Some(_) => {}
            None if reads_script => return Ran::Script(format!("{prefix}{text}")),
            None => return Ran::Needs(text.clone(), 2),
        }
    }
    match (reads_script, stdin) {
        (true, _) => done(2),
        (false, true) => Ran::Stays,
        (false, false) => done(0),
    }
}

fn interpreter(
    arguments: &[Argument],
    options: &[&str],
    (failure, missing): (i32, i32),
    stdin: bool,
) -> Ran {
    let place =
        arguments.iter().position(|own| own.as_deref().is_some_and(|own| options.contains(&own)));
    match place.and_then(|place| arguments.get(place + 1)) {
        Some(Some(code)) if ENDLESS.iter().any(|words| code.contains(words)) => Ran::Stays,
        Some(Some(text)) => Ran::Done { takes: COMPUTE, code: ending(text, failure) },
        Some(None) => Ran::Done { takes: COMPUTE, code: None },
        None => match arguments.first() {
            Some(Some(file)) if !file.starts_with('-') => Ran::Needs(file.clone(), missing),
            Some(_) => Ran::Unknown,
            None if stdin => Ran::Stays,
            None => done(0),
        },
    }
}

/// The exit code of a program in another language, where it is plain: it says nothing of an end, or
/// little else. Whether an end in the middle is reached is not read.
fn ending(text: &str, failure: i32) -> Option<i32> {
    if !ENDS.iter().any(|own| text.contains(own)) {
        return Some(0);
    }
    let mut statements = text.split([';', '\n']).map(str::trim).filter(|own| !own.is_empty());
    let is_harmless = |own: &str| HARMLESS.iter().any(|start| own.starts_with(start));
    let Some(first) = statements.find(|own| !is_harmless(own)) else { return Some(0) };
    if ["raise ", "throw ", "die ", "die("].iter().any(|own| first.starts_with(own)) {
        return Some(failure);
    }
    let (before, code) = first.split_once("exit")?;
    let is_call = before.is_empty() || before.ends_with('.') && !before.contains([' ', '(']);
    let code = code.trim_matches(|letter: char| letter == '(' || letter == ')' || letter == ' ');
    if is_call && code.is_empty() { Some(0) } else { code.parse().ok().filter(|_| is_call) }
}

/// The value of an option, also where it stands close to it: `-c 3`, `-c3`.
pub(super) fn value_of<'a>(arguments: &'a [Argument], option: &str) -> Option<&'a str> {
    let place = arguments
        .iter()
        .position(|own| own.as_deref().is_some_and(|own| own.starts_with(option)))?;
    let own = arguments[place].as_deref()?;
    let close = own[option.len()..].trim_start_matches('=');
    if close.is_empty() { arguments.get(place + 1)?.as_deref() } else { Some(close) }
}

fn sleep(arguments: &[Argument]) -> Ran {
    let mut whole = Span::ZERO;
    for argument in arguments {
        // A time that nobody knows is taken for a short one.
        let Some(text) = argument else { continue };
        match duration(text) {
            Some(Some(span)) => whole += span,
            Some(None) => return Ran::Stays,
            None => return done(1),
        }
    }
    if arguments.is_empty() { done(1) } else { Ran::Done { takes: whole, code: Some(0) } }
}

/// A duration as `sleep` takes it: `5`, `0.5`, `2m`; `infinity` is no span. None: not a duration.
pub(super) fn duration(word: &str) -> Option<Option<Span>> {
    if ["infinity", "inf"].contains(&word) {
        return Some(None);
    }
    let place = word.find(|letter: char| letter.is_ascii_alphabetic()).unwrap_or(word.len());
    let (number, unit) = word.split_at(place);
    let unit = match unit {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        "d" => 86_400,
        _ => return None,
    };
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = format!("{whole}{fraction:0<3.3}");
    digits.bytes().all(|digit| digit.is_ascii_digit()).then_some(())?;
    let thousandths = digits.parse::<u64>().ok().and_then(|own| own.checked_mul(unit));
    Some(thousandths.filter(|own| *own / 1000 <= SECONDS_MAX).map(Span::millis))
}
