//! The resource usage of load generators: `stress --vm 1 --vm-bytes 250M`,
//! `stress -mem-total 150Mi -cpus 2`.
//!
//! Source: the manual of stress(1); vishh/stress:main.go.

use super::command_duration_models::{Argument, option_value};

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

pub(super) fn parse_load(arguments: &[Argument]) -> StressLoad {
    let option = |names: &[&str]| {
        let index = arguments.iter().position(|arg| {
            arg.as_deref().is_some_and(|arg| names.contains(&arg.split('=').next().unwrap_or(arg)))
        })?;
        option_value(&arguments[index..], arguments[index].as_deref()?.split('=').next()?)
    };
    let number = |names: &[&str]| option(names).and_then(|arg| arg.parse::<u64>().ok());
    let workers = number(&["--vm", "-m"]).map(|count| {
        let per_worker = option(&["--vm-bytes"]).and_then(parse_bytes).unwrap_or(DEFAULT_VM_BYTES);
        count.saturating_mul(per_worker).min(MAX_BYTES)
    });
    StressLoad {
        memory: workers.or_else(|| option(&["-mem-total", "--mem-total"]).and_then(parse_bytes)),
        cpu_milli: number(&["--cpu", "-c", "-cpus", "--cpus"])
            .map(|count| count.min(MAX_CPUS) * 1000),
    }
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

    #[test]
    fn parses_cpu_and_memory_load_from_stress_arguments() {
        let load = |line: &str| {
            parse_load(&line.split(' ').map(|arg| Some(arg.to_owned())).collect::<Vec<_>>())
        };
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
