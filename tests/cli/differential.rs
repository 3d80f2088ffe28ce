//! Compares `prova serve` with recordings of a real control plane; see `book/manual/differential-test.md`.

#[test]
fn simulator_output_matches_recorded_kubernetes_behavior() {
    match prova_differential::check_against_records(env!("CARGO_BIN_EXE_prova").as_ref(), None) {
        Ok(summary) => println!("{summary}"),
        Err(report) => panic!("\n{report}"),
    }
}
