//! The resource usage of load generators: `stress --vm 1 --vm-bytes 250M`,
//! `stress -mem-total 150Mi -cpus 2`.
//!
//! Source: the manuals of stress(1) and stress-ng(1); vishh/stress:main.go.

use super::command_duration_models::{Argument, CommandModel, option_value, parse_sleep_duration};

/// The resource usage of a load generator.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StressLoad {
    /// Memory usage in bytes, or `None` for the default.
    pub memory: Option<u64>,
    /// CPU usage in millicores, or `None` for the default.
    pub cpu_milli: Option<u64>,
}

/// The default allocation of each `stress --vm` worker.
const DEFAULT_VM_BYTES: u64 = 256 << 20;

/// An upper limit on memory usage, chosen to exceed the memory of any node.
const MAX_BYTES: u64 = 1 << 50;
const MAX_CPUS: u64 = 10_000;

/// The value of the first option that has one of these names.
fn option<'a>(arguments: &'a [Argument], names: &[&str]) -> Option<&'a str> {
    arguments.iter().enumerate().find_map(|(index, argument)| {
        let argument = argument.as_deref()?;
        let name = names.iter().find(|name| match argument.strip_prefix(**name) {
            // A short option may have its number attached, as in `-c2`.
            Some(rest) if name.len() == 2 && rest.starts_with(|ch: char| ch.is_ascii_digit()) => {
                true
            }
            Some(rest) => rest.is_empty() || rest.starts_with('='),
            None => false,
        })?;
        option_value(&arguments[index..], name)
    })
}

fn number(arguments: &[Argument], names: &[&str]) -> Option<u64> {
    option(arguments, names)?.parse().ok()
}

/// The behavior of the program `name`, which is `stress` or `stress-ng`.
pub(super) fn model(name: &str, arguments: &[Argument]) -> CommandModel {
    let is_stress_ng = name == "stress-ng";
    let load = StressLoad {
        memory: memory_bytes(arguments, is_stress_ng),
        cpu_milli: cpu_milli(arguments, is_stress_ng),
    };
    let timeout = option(arguments, &["--timeout", "-t"]).and_then(parse_sleep_duration).flatten();
    let timeout = timeout.filter(|span| !span.is_zero());
    // With an option such as `--cpu-ops`, it ends after an amount of work whose duration is not known.
    let mut names = arguments.iter().flatten().filter_map(|argument| argument.split('=').next());
    if timeout.is_none() && names.any(|name| name.starts_with("--") && name.ends_with("-ops")) {
        return CommandModel::Unknown;
    }
    CommandModel::GeneratesLoad { load, timeout }
}

fn memory_bytes(arguments: &[Argument], is_stress_ng: bool) -> Option<u64> {
    let Some(workers) = number(arguments, &["--vm", "-m"]) else {
        return option(arguments, &["-mem-total", "--mem-total"]).and_then(parse_bytes);
    };
    let bytes =
        option(arguments, &["--vm-bytes"]).and_then(parse_bytes).unwrap_or(DEFAULT_VM_BYTES);
    // The workers of stress-ng divide the amount, and those of stress each allocate it.
    // Source: ColinIanKing/stress-ng:stress-vm.c.
    Some(if is_stress_ng { bytes } else { workers.saturating_mul(bytes).min(MAX_BYTES) })
}

fn cpu_milli(arguments: &[Argument], is_stress_ng: bool) -> Option<u64> {
    let workers = number(arguments, &["--cpu", "-c", "-cpus", "--cpus"])?.min(MAX_CPUS);
    if !is_stress_ng {
        return Some(workers * 1000);
    }
    // Zero means one worker for each core. Simplified: `--cpu-load` then has no effect, unless it is 0.
    let workers = if workers == 0 { MAX_CPUS } else { workers };
    let percent = number(arguments, &["--cpu-load", "-l"]).unwrap_or(100).min(100);
    Some(workers * 10 * percent)
}

/// Parses a size such as `150M`, `150Mi` or `1g`.
fn parse_bytes(text: &str) -> Option<u64> {
    let end = text.find(|ch: char| !ch.is_ascii_digit()).unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let shift = match unit.trim_end_matches(['i', 'b', 'B']).to_ascii_lowercase().as_str() {
        "" => 0,
        "k" => 10,
        "m" => 20,
        "g" => 30,
        _ => return None,
    };
    Some(number.parse::<u64>().ok()?.saturating_mul(1 << shift).min(MAX_BYTES))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::Span;

    fn parse(name: &str, line: &str) -> (StressLoad, Option<Span>) {
        let arguments: Vec<Argument> = line.split(' ').map(|arg| Some(arg.to_owned())).collect();
        let CommandModel::GeneratesLoad { load, timeout } = model(name, &arguments) else {
            panic!("{name} generates no load")
        };
        (load, timeout)
    }

    #[test]
    fn stress_ng_has_a_duty_cycle_and_a_timeout_and_divides_its_memory() {
        let (load, timeout) =
            parse("stress-ng", "--cpu=2 --cpu-load 30 --vm 2 --vm-bytes 1G -t 2m");
        assert_eq!(load, StressLoad { memory: Some(1 << 30), cpu_milli: Some(600) });
        assert_eq!(timeout, Some(Span::mins(2)));

        let (load, timeout) = parse("stress-ng", "--cpu 0 --timeout 0");
        assert_eq!((load.cpu_milli, timeout), (Some(MAX_CPUS * 1000), None));

        let (load, timeout) = parse("stress-ng", "-c2 -t30");
        assert_eq!((load.cpu_milli, timeout), (Some(2000), Some(Span::secs(30))));
        let finite = ["--cpu", "1", "--cpu-ops", "100"].map(|word| Some(word.to_owned()));
        assert_eq!(model("stress-ng", &finite), CommandModel::Unknown);
    }

    #[test]
    fn parses_cpu_and_memory_load_from_stress_arguments() {
        let load = |line: &str| parse("stress", line).0;
        let expected = |memory: Option<u64>, cpu_milli| StressLoad {
            memory: memory.map(|mib| mib << 20),
            cpu_milli,
        };
        assert_eq!(load("--vm 2 --vm-bytes 150M --vm-hang 1"), expected(Some(300), None));
        assert_eq!(load("-mem-total 950Mi -cpus 2"), expected(Some(950), Some(2000)));
        assert_eq!(load("--cpu 18446744073709551615"), expected(None, Some(10_000_000)));
        assert_eq!(load("--cpu 1 --vm 1"), expected(Some(256), Some(1000)));
    }
}
