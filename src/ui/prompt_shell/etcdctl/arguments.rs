//! Checks etcdctl's arguments as the real program does, and translates them into the text of a step.
//!
//! Simplified: a usage error prints no usage text, and certificates are neither read nor checked.
//! Source: etcd-io/etcd v3.7.1:etcdctl/ctlv3/ctl.go and command/*_command.go; pkg/flags/flag.go.

use crate::programs::Turn;

/// The exit codes of etcdctl, besides 1.
pub(super) const BAD_CONNECTION: i32 = 2;
pub(super) const INVALID_INPUT: i32 = 3;
const BAD_FEATURE: i32 = 4;
pub(super) const INTERRUPTED: i32 = 5;
pub(super) const BAD_ARGUMENTS: i32 = 128;

/// Each command with its operands and flags, as the help shows them, and its error for a wrong number of operands.
const COMMANDS: [(&str, &str, &str); 23] = [
    (
        "get",
        "KEY [END] --prefix --from-key --keys-only --print-value-only --limit=N --rev=N --consistency=l|s",
        "get command needs one argument as key and an optional argument as range_end",
    ),
    ("put", "KEY [VALUE] --lease=ID --prev-kv --ignore-value --ignore-lease", PUT_NEEDS_VALUE),
    (
        "del",
        "KEY [END] --prefix --from-key --prev-kv --range",
        "del command needs one argument as key and an optional argument as range_end",
    ),
    ("txn", "--interactive", "txn command does not accept argument"),
    ("watch", "KEY [END] --prefix --prev-kv --rev=N --progress-notify", "bad number of arguments"),
    ("lease grant", "TTL", "lease grant command needs TTL argument"),
    ("lease revoke", "ID", "lease revoke command needs 1 argument"),
    ("lease timetolive", "ID --keys", "lease timetolive command needs lease ID as argument"),
    ("lease keep-alive", "ID --once", "lease keep-alive command needs lease ID as argument"),
    ("lease list", "", ""),
    ("compaction", "REVISION", "compaction command needs 1 argument"),
    ("defrag", "--cluster", ""),
    ("alarm list", "", "alarm list command accepts no arguments"),
    ("alarm disarm", "", "alarm disarm command accepts no arguments"),
    ("endpoint health", "--cluster", ""),
    ("endpoint status", "--cluster", ""),
    ("move-leader", "ID", "move-leader command needs 1 argument"),
    ("member list", "--consistency=l|s", ""),
    ("member add", "NAME --peer-urls=URL --learner", "member name not provided"),
    ("member promote", "ID", "member ID is not provided"),
    ("member remove", "ID", "member ID is not provided"),
    ("snapshot save", "FILE", "snapshot save expects one argument <filename>"),
    ("version", "", ""),
];
pub(super) const PUT_NEEDS_VALUE: &str =
    "put command needs 1 argument and input from stdin or 2 arguments";

/// The flags of every command. None of them reaches the step as it was typed.
const GLOBAL_FLAGS: &str = "--endpoints=URL,… --write-out=simple|table|json --cacert=FILE --cert=FILE --key=FILE --insecure-skip-tls-verify --dial-timeout=2s";
/// The flags that the real etcdctl has and Prova does not simulate.
const UNSIMULATED_FLAGS: &str = "--auth-jwt-token --command-timeout --count-only --debug --discovery-srv --discovery-srv-name --hex --insecure-discovery --insecure-transport --keepalive-time --keepalive-timeout --max-create-rev --max-mod-rev --max-recv-bytes --max-request-bytes --min-create-rev --min-mod-rev --order --password --physical --sort-by --stream --user";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Format {
    Simple,
    Table,
    Json,
}

#[derive(Debug)]
pub(super) struct Arguments {
    /// The command's name in [`COMMANDS`].
    pub(super) command: &'static str,
    pub(super) operands: Vec<String>,
    /// The long name and the value of each flag. A switch has an empty value.
    flags: Vec<(String, String)>,
    pub(super) format: Format,
}

pub(super) fn error(code: i32, message: &str) -> Turn {
    Turn::Fail(code, format!("Error: {message}"))
}

/// The refusal of a transaction that a step cannot parse.
pub(super) fn refuse_txn(input: &str, why: &str) -> Turn {
    let is_real = |word: &&str| {
        UNSIMULATED_FLAGS
            .split(' ')
            .chain(["--range", "--print-value-only"])
            .any(|flag| flag == *word)
    };
    let flag = input.split([' ', '=', '\n']).find(is_real);
    flag.map_or_else(|| error(INVALID_INPUT, why), |flag| Turn::NotSimulated(format!("txn {flag}")))
}

/// Adds the global flags that variables such as `ETCDCTL_ENDPOINTS` set. `ETCDCTL_API` is ignored.
fn add_variables(flags: &mut Vec<(String, String)>, env: &[(String, String)]) -> Result<(), Turn> {
    for (variable, value) in env.iter().filter(|(_, value)| !value.is_empty()) {
        let Some(name) = variable.strip_prefix("ETCDCTL_") else { continue };
        let flag = format!("--{}", name.to_lowercase().replace('_', "-"));
        if takes_value(UNSIMULATED_FLAGS, &flag).is_some() {
            return Err(Turn::NotSimulated(variable.clone()));
        } else if takes_value(GLOBAL_FLAGS, &flag).is_some() {
            if flags.iter().any(|(typed, _)| *typed == flag) {
                let why = "is shadowed by corresponding command-line flag (either unset environment variable or disable flag)";
                return Err(error(
                    1,
                    &format!("conflicting environment variable {variable} {why}"),
                ));
            }
            flags.push((flag, value.clone()));
        }
    }
    Ok(())
}

/// The commands and flags, for `etcdctl --help`.
pub(super) fn usage() -> String {
    let lines = COMMANDS.iter().map(|(name, syntax, _)| format!("  {name} {syntax}"));
    let lines: Vec<String> = lines.map(|line| line.trim_end().to_owned()).collect();
    format!("{}\n  … {GLOBAL_FLAGS}", lines.join("\n"))
}

/// Whether the flag takes a value, or `None` if `syntax` does not have the flag.
fn takes_value(syntax: &str, flag: &str) -> Option<bool> {
    let mut endings = syntax.split(' ').filter_map(|word| word.strip_prefix(flag));
    endings.find(|rest| rest.is_empty() || rest.starts_with('=')).map(|rest| !rest.is_empty())
}

/// Parses a number with the error of Go's function `parser`.
fn parse_number(text: &str, radix: u32, parser: &str) -> Result<i128, String> {
    let range =
        if parser == "ParseInt" { i64::MIN.into()..=i64::MAX.into() } else { 0..=u64::MAX.into() };
    match i128::from_str_radix(text, radix) {
        Ok(number) if range.contains(&number) => Ok(number),
        Ok(_) => Err(format!("strconv.{parser}: parsing {text:?}: value out of range")),
        Err(_) => Err(format!("strconv.{parser}: parsing {text:?}: invalid syntax")),
    }
}

/// Quotes a word for the command line of a step, where an unescaped `txn` would announce standard input.
fn quote(word: &str) -> String {
    let is_plain = word.chars().all(|ch| ch.is_alphanumeric() || "-_./:,@+".contains(ch));
    if is_plain && !word.is_empty() && word != "txn" {
        return word.to_owned();
    }
    format!("\"{}\"", word.replace('\\', r"\\").replace('"', "\\\"").replace("txn", r"t\xn"))
}

impl Arguments {
    /// Returns `None` if the arguments ask for help.
    pub(super) fn parse(
        args: &[String],
        env: &[(String, String)],
    ) -> Result<Option<Arguments>, Turn> {
        let (mut words, mut flags, mut args) = (Vec::<String>::new(), Vec::new(), args.iter());
        while let Some(word) = args.next() {
            let (flag, value) = match (word.as_str(), word.strip_prefix("-w")) {
                ("--", _) if words.first().is_some_and(|command| command == "watch") => {
                    return Err(Turn::NotSimulated("watch -- COMMAND".to_owned()));
                }
                ("--", _) => break,
                ("-h" | "--help", _) => return Ok(None),
                ("-i", _) => ("--interactive", None),
                _ if word.starts_with("-d") => ("--discovery-srv", None),
                ("-w", _) => ("--write-out", None),
                (_, Some(format)) => ("--write-out", Some(format.trim_start_matches('='))),
                _ if word.starts_with("--") => word
                    .split_once('=')
                    .map_or((word.as_str(), None), |(flag, value)| (flag, Some(value))),
                _ => {
                    if let Some(shorthand) =
                        word.strip_prefix('-').and_then(|rest| rest.chars().next())
                    {
                        return Err(error(
                            1,
                            &format!("unknown shorthand flag: '{shorthand}' in {word}"),
                        ));
                    }
                    words.push(word.clone());
                    continue;
                }
            };
            if takes_value(UNSIMULATED_FLAGS, flag).is_some() {
                return Err(Turn::NotSimulated(flag.to_owned()));
            }
            let mut syntaxes = COMMANDS.iter().map(|(_, syntax, _)| *syntax).chain([GLOBAL_FLAGS]);
            let value = if syntaxes.any(|syntax| takes_value(syntax, flag) == Some(true)) {
                let value = value.or_else(|| args.next().map(String::as_str));
                value.ok_or_else(|| error(1, &format!("flag needs an argument: {word}")))?
            } else {
                value.filter(|value| *value != "true").unwrap_or_default()
            };
            flags.retain(|(earlier, _)| earlier != flag);
            if value != "false" {
                flags.push((flag.to_owned(), value.to_owned()));
            }
        }
        words.extend(args.cloned());
        match words.first().map(String::as_str) {
            None | Some("help" | "options") => return Ok(None),
            Some("alarm" | "endpoint" | "lease" | "member" | "snapshot") if words.len() == 1 => {
                return Ok(None);
            }
            Some("compact") => "compaction".clone_into(&mut words[0]),
            Some(_) => {}
        }
        add_variables(&mut flags, env)?;
        Arguments::for_command(words, flags).map(Some)
    }

    fn for_command(mut words: Vec<String>, flags: Vec<(String, String)>) -> Result<Self, Turn> {
        let length = |name: &str| name.split(' ').count();
        let is_typed = |name: &str| name.split(' ').eq(words.iter().take(length(name)));
        let Some(&(command, syntax, missing)) = COMMANDS.iter().find(|(name, ..)| is_typed(name))
        else {
            // In `--data-dir DIR snapshot restore`, the value of an unknown flag comes first.
            let start = words.iter().position(|word| word == "snapshot").unwrap_or(0);
            return Err(Turn::NotSimulated(words[start..words.len().min(start + 2)].join(" ")));
        };
        let is_known =
            |flag: &str| takes_value(syntax, flag).or(takes_value(GLOBAL_FLAGS, flag)).is_some();
        if let Some((flag, _)) = flags.iter().find(|(flag, _)| !is_known(flag)) {
            if command == "watch" && flag == "--interactive" {
                return Err(Turn::NotSimulated(format!("watch {flag}")));
            }
            return Err(error(1, &format!("unknown flag: {flag}")));
        }
        let mut operands = words.split_off(length(command));
        let max = syntax.split_whitespace().filter(|word| !word.starts_with('-')).count();
        let is_strict = !missing.is_empty() && !["get", "put", "watch"].contains(&command);
        if command == "member add" && operands.len() > max {
            let url = operands.iter().find(|operand| operand.starts_with("http"));
            let hint =
                url.map(|url| format!(", did you mean --peer-urls={url}")).unwrap_or_default();
            return Err(error(BAD_ARGUMENTS, &format!("too many arguments{hint}")));
        } else if max > 0 && operands.is_empty() || is_strict && operands.len() > max {
            return Err(error(BAD_ARGUMENTS, missing));
        }
        if command == "watch" && operands.len() > max {
            return Err(Turn::NotSimulated(format!("watch {}", operands.join(" "))));
        }
        operands.truncate(max);
        let mut arguments = Arguments { command, operands, flags, format: Format::Simple };
        arguments.format = arguments.parse_format()?;
        arguments.check_flags()?;
        arguments.parse_operand()?;
        arguments.check_dashes()?;
        Ok(arguments)
    }

    /// A step has no `--`, and would take an operand that begins with two dashes for a flag.
    pub(super) fn check_dashes(&self) -> Result<(), Turn> {
        let operand = self.operands.iter().find(|operand| operand.starts_with("--"));
        let line = operand.and_then(|operand| operand.lines().next());
        line.map_or(Ok(()), |line| Err(Turn::NotSimulated(format!("{} -- {line}", self.command))))
    }

    pub(super) fn value(&self, flag: &str) -> Option<&str> {
        self.flags.iter().find(|(name, _)| name == flag).map(|(_, value)| value.as_str())
    }

    pub(super) fn has(&self, flag: &str) -> bool {
        self.value(flag).is_some()
    }

    /// Whether the command runs until it is interrupted.
    pub(super) fn is_endless(&self) -> bool {
        self.command == "watch" || self.command == "lease keep-alive" && !self.has("--once")
    }

    /// Simplified: the real program rejects `table` only after it has sent the request.
    fn parse_format(&self) -> Result<Format, Turn> {
        Ok(match (self.value("--write-out").unwrap_or("simple"), self.command) {
            ("simple", _)
            | (_, "version")
            | (
                "table" | "json" | "fields" | "protobuf",
                "snapshot save" | "defrag" | "compaction",
            ) => Format::Simple,
            ("table", "endpoint status" | "endpoint health" | "member list") => Format::Table,
            ("json", "get" | "endpoint status" | "endpoint health" | "member list") => Format::Json,
            ("table", _) => return Err(error(BAD_FEATURE, "table not supported as output format")),
            (format @ ("json" | "fields" | "protobuf"), command) => {
                return Err(Turn::NotSimulated(format!("{command} -w {format}")));
            }
            _ => return Err(error(BAD_FEATURE, "unsupported output format")),
        })
    }

    fn check_flags(&self) -> Result<(), Turn> {
        for (flag, value) in &self.flags {
            let (code, result) = match flag.as_str() {
                "--rev" | "--limit" => (
                    1,
                    parse_number(value, 10, "ParseInt").map_err(|error| {
                        format!("invalid argument {value:?} for {flag:?} flag: {error}")
                    }),
                ),
                "--lease" => (
                    BAD_ARGUMENTS,
                    parse_number(value, 16, "ParseInt")
                        .map_err(|error| format!("bad lease ID ({error}), expecting ID in Hex")),
                ),
                "--consistency" if value != "l" && value != "s" => {
                    (BAD_FEATURE, Err(format!("unknown consistency flag {value:?}")))
                }
                _ => continue,
            };
            result.map_err(|message| error(code, &message))?;
        }
        let (is_prefix, is_from_key) = (self.has("--prefix"), self.has("--from-key"));
        let message = if is_prefix && is_from_key {
            "`--prefix` and `--from-key` cannot be set at the same time, choose one"
        } else if self.command == "watch" && is_prefix && self.operands.len() > 1 {
            "`range_end` and `--prefix` are mutually exclusive"
        } else if self.has("--ignore-value") && self.operands.len() > 1 {
            "put command needs only 1 argument when 'ignore-value' is set"
        } else if (is_prefix || is_from_key) && self.operands.len() > 1 {
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set"
        } else if self.has("--print-value-only") && self.format != Format::Simple {
            "print-value-only is only for `--write-out=simple`"
        } else if self.command == "member add" && !self.has("--peer-urls") {
            "member peer urls not provided"
        } else {
            return Ok(());
        };
        Err(error(BAD_ARGUMENTS, message))
    }

    /// Checks an operand that is a number. A member's ID is rewritten as steps name it.
    fn parse_operand(&mut self) -> Result<(), Turn> {
        let Some(operand) = self.operands.first_mut() else { return Ok(()) };
        let member = || parse_number(operand, 16, "ParseUint");
        let (code, result) = match self.command {
            "compaction" => (1, parse_number(operand, 10, "ParseInt")),
            "lease grant" => (
                BAD_ARGUMENTS,
                parse_number(operand, 10, "ParseInt").map_err(|error| format!("bad TTL ({error})")),
            ),
            "lease revoke" | "lease timetolive" | "lease keep-alive" => (
                BAD_ARGUMENTS,
                parse_number(operand, 16, "ParseInt")
                    .map_err(|error| format!("bad lease ID arg ({error}), expecting ID in Hex")),
            ),
            "move-leader" => (BAD_ARGUMENTS, member()),
            "member promote" | "member remove" => (
                BAD_ARGUMENTS,
                member()
                    .map_err(|error| format!("bad member ID arg ({error}), expecting ID in Hex")),
            ),
            _ => return Ok(()),
        };
        let number = result.map_err(|message| error(code, &message))?;
        if self.command.starts_with('m') {
            // An ID that a step cannot name, such as one from a tutorial, is an unknown member too.
            let number = u32::try_from(number).ok().filter(|number| *number > 0);
            *operand = format!("etcd-{}", number.unwrap_or(u32::MAX));
        }
        Ok(())
    }

    /// The command line of the step, without endpoints and standard input.
    pub(super) fn step_text(&self) -> String {
        let mut words = vec![self.command.to_owned()];
        words.extend(self.operands.iter().map(|operand| quote(operand)));
        for (flag, value) in self.flags.iter().filter(|_| self.command != "member list") {
            let is_local = ["--print-value-only", "--interactive", "--range", "--peer-urls"];
            if takes_value(GLOBAL_FLAGS, flag).is_none() && !is_local.contains(&flag.as_str()) {
                words.push(if value.is_empty() {
                    flag.clone()
                } else {
                    format!("{flag}={}", quote(value))
                });
            }
        }
        words.join(" ")
    }
}
