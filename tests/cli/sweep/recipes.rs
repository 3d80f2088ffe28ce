//! Tests the example commands in `book/manual/many-machines.md`. The Slurm example is run by `.ci/slurm`.

use super::dir_with_scenario;
use crate::{process_exit_code, prova, stderr_text, stdout_text};

const PAGE: &str = include_str!("../../../book/manual/many-machines.md");
const SBATCH: &str = include_str!("../../../book/manual/many-machines/sweep.sbatch");
const JOB: &str = include_str!("../../../book/manual/many-machines/sweep-job.yaml");
const MERGE: &str = include_str!("../../../book/manual/many-machines/merge-job.yaml");
const REHEARSAL: &str = include_str!("../../../book/manual/many-machines/rehearsal.ron");

fn simulate_job(name: &str, job: &str) -> (i32, String) {
    let dir = dir_with_scenario(name, REHEARSAL);
    std::fs::write(dir.join("sweep-job.yaml"), job).unwrap();
    std::fs::write(dir.join("merge-job.yaml"), MERGE).unwrap();
    let output = prova(&["run", "a.ron", "--lang", "en"], &dir);
    (process_exit_code(&output), stdout_text(&output) + &stderr_text(&output))
}

#[test]
fn manual_page_includes_the_recipe_files() {
    assert!(PAGE.contains(SBATCH) && PAGE.contains(JOB));
}

#[test]
fn indexed_job_completes_despite_a_node_failure() {
    let (exit, output) = simulate_job("recipe-job", JOB);
    assert!(exit == 0 && output.contains("job/sweep: Completed"), "{output}");
}

#[test]
fn job_that_waits_for_pods_on_a_dead_node_fails() {
    let (exit, output) =
        simulate_job("recipe-waits", &JOB.replace("TerminatingOrFailed", "Failed"));
    assert!(exit == 1 && output.contains("✖ Every index completes"), "{output}");
}
