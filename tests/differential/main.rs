//! The command line of the differential test.

#![expect(clippy::print_stdout, reason = "this is a front end")]

use std::path::Path;
use std::process::ExitCode;

use prova_differential::{Result, Selection, check, keep, list, record};

const USAGE: &str = "\
usage: differential --prova PATH [--only SELECTION]   compare Prova with the stored records
       differential --list --only SELECTION           print the steps of situations
       differential --record KUBECONFIG --only SELECTION [--patient]
                                                      print the records of a real control plane
       differential --keep FILE FILE                  store the records on which both files agree
SELECTION is GENERATOR, GENERATOR:SEED or GENERATOR:SEED..SEED, or several with commas.";

fn run(words: &[&str]) -> Result<String> {
    match words {
        ["--prova", path] => check(Path::new(path), None),
        ["--prova", path, "--only", only] => check(Path::new(path), Some(&Selection::parse(only)?)),
        ["--list", "--only", only] => list(&Selection::parse(only)?),
        ["--record", kubeconfig, "--only", only, rest @ ..]
            if matches!(rest, [] | ["--patient"]) =>
        {
            record(Path::new(kubeconfig), &Selection::parse(only)?, !rest.is_empty())
        }
        ["--keep", first, second] => keep(Path::new(first), Path::new(second)),
        _ => Err(USAGE.to_owned()),
    }
}

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match run(&words.iter().map(String::as_str).collect::<Vec<_>>()) {
        Ok(output) => {
            println!("{}", output.trim_end());
            ExitCode::SUCCESS
        }
        Err(message) => {
            eprintln!("{message}");
            ExitCode::FAILURE
        }
    }
}
