//! The recipes of `book/manual/many-machines.md`. `.ci/slurm` runs the one for Slurm.

use super::fresh;
use crate::{code, err, out, prova};

const PAGE: &str = include_str!("../../../book/manual/many-machines.md");
const SBATCH: &str = include_str!("../../../book/manual/many-machines/sweep.sbatch");
const JOB: &str = include_str!("../../../book/manual/many-machines/sweep-job.yaml");
const MERGE: &str = include_str!("../../../book/manual/many-machines/merge-job.yaml");
const REHEARSAL: &str = include_str!("../../../book/manual/many-machines/rehearsal.ron");

fn rehearse(name: &str, job: &str) -> (i32, String) {
    let place = fresh(name, REHEARSAL);
    std::fs::write(place.join("sweep-job.yaml"), job).unwrap();
    std::fs::write(place.join("merge-job.yaml"), MERGE).unwrap();
    let output = prova(&["run", "a.ron", "--lang", "en"], &place);
    (code(&output), out(&output) + &err(&output))
}

#[test]
fn the_page_shows_the_files_of_its_recipes() {
    assert!(PAGE.contains(SBATCH) && PAGE.contains(JOB));
}

#[test]
fn every_index_of_the_job_completes_although_a_node_dies() {
    let (exit, said) = rehearse("recipe-job", JOB);
    assert!(exit == 0 && said.contains("✔ Every index completes"), "{said}");
}

#[test]
fn a_job_that_waits_for_the_pods_of_the_dead_node_fails_the_rehearsal() {
    let (exit, said) = rehearse("recipe-waits", &JOB.replace("TerminatingOrFailed", "Failed"));
    assert!(exit == 1 && said.contains("✖ Every index completes"), "{said}");
}
