//! The command line of the differential test.

use std::path::Path;
use std::process::ExitCode;

use prova_differential::{
    GeneratorSelection, Result, check_against_records, check_node_records, format_selected_steps,
    node_record_names, record, store_reproducible_node_records, store_reproducible_records,
};

const USAGE: &str = "\
usage: differential --prova PATH [--only SELECTION]   compare Prova with the stored records
       differential --list --only SELECTION           print the steps of situations
       differential --record KUBECONFIG --only SELECTION [--patient]
                                                      print the records of a real control plane
       differential --keep FILE FILE                  store the records on which both files agree
       differential --node PATH [NAME…]               compare Prova with the records of a real node
       differential --keep-node FOLDER FOLDER         store the node's records on which both folders agree
SELECTION is GENERATOR, GENERATOR:SEED or GENERATOR:SEED..SEED, or several with commas.";

fn run(args: &[&str]) -> Result<String> {
    match args {
        ["--prova", path] => check_against_records(Path::new(path), None),
        ["--prova", path, "--only", only] => {
            check_against_records(Path::new(path), Some(&GeneratorSelection::parse(only)?))
        }
        ["--list", "--only", only] => format_selected_steps(&GeneratorSelection::parse(only)?),
        ["--record", kubeconfig, "--only", only, rest @ ..]
            if matches!(rest, [] | ["--patient"]) =>
        {
            record(Path::new(kubeconfig), &GeneratorSelection::parse(only)?, !rest.is_empty())
        }
        ["--keep", first, second] => {
            store_reproducible_records(Path::new(first), Path::new(second))
        }
        ["--node", path] => check_node_records(Path::new(path), &node_record_names()?),
        ["--node", path, names @ ..] => {
            let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
            check_node_records(Path::new(path), &names)
        }
        ["--keep-node", first, second] => {
            store_reproducible_node_records(Path::new(first), Path::new(second))
        }
        _ => Err(USAGE.to_owned()),
    }
}

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    match run(&args.iter().map(String::as_str).collect::<Vec<_>>()) {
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
