//! The resource usage of load generators: `stress --vm 1 --vm-bytes 250M`,
//! `stress -mem-total 150Mi -cpus 2`.
//!
//! Source: the manual of stress(1); vishh/stress:main.go.

use super::command_duration_models::{Argument, value_of};

/// What a program takes for itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Load {
    /// \[bytes\]; none means as usual.
    pub memory: Option<u64>,
    /// [thousandths of a CPU]; none means as usual.
    pub cpu_milli: Option<u64>,
}

/// What each worker of `stress --vm` holds when nothing is said \[bytes\].
const VM_BYTES: u64 = 256 << 20;

/// No machine has more \[bytes\].
const BYTES_MAX: u64 = 1 << 50;
/// Nor more of these.
const CPUS_MAX: u64 = 10_000;

/// What a load generator takes.
pub(super) fn of(arguments: &[Argument]) -> Load {
    let exact = |names: &[&str]| {
        let place = arguments.iter().position(|own| {
            own.as_deref().is_some_and(|own| names.contains(&own.split('=').next().unwrap_or(own)))
        })?;
        value_of(&arguments[place..], arguments[place].as_deref()?.split('=').next()?)
    };
    let number = |names: &[&str]| exact(names).and_then(|own| own.parse::<u64>().ok());
    let workers = number(&["--vm", "-m"]).map(|count| {
        let each = exact(&["--vm-bytes"]).and_then(bytes).unwrap_or(VM_BYTES);
        count.saturating_mul(each).min(BYTES_MAX)
    });
    Load {
        memory: workers.or_else(|| exact(&["-mem-total", "--mem-total"]).and_then(bytes)),
        cpu_milli: number(&["--cpu", "-c", "-cpus", "--cpus"])
            .map(|count| count.min(CPUS_MAX) * 1000),
    }
}

/// An amount of memory: `150M`, `150Mi`, `1g`.
fn bytes(text: &str) -> Option<u64> {
    let end = text.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let shift = match unit.trim_end_matches(['i', 'b', 'B']).to_ascii_lowercase().as_str() {
        "" => 0,
        "k" => 10,
        "m" => 20,
        "g" => 30,
        _ => return None,
    };
    Some(number.parse::<u64>().ok()?.saturating_mul(1 << shift).min(BYTES_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_programs_say_what_they_take() {
        let load =
            |line: &str| of(&line.split(' ').map(|own| Some(own.to_owned())).collect::<Vec<_>>());
        let taken = |memory: Option<u64>, cpu_milli| Load {
            memory: memory.map(|own| own << 20),
            cpu_milli,
        };
        assert_eq!(load("--vm 2 --vm-bytes 150M --vm-hang 1"), taken(Some(300), None));
        assert_eq!(load("-mem-total 950Mi -cpus 2"), taken(Some(950), Some(2000)));
        assert_eq!(load("--cpu 18446744073709551615"), taken(None, Some(10_000_000)));
        assert_eq!(load("--cpu 1 --vm 1"), taken(Some(256), Some(1000)));
    }
}
