//! Compares `prova serve` with recordings of a real control plane; see `book/manual/differential-test.md`.

#[test]
fn simulator_output_matches_recorded_kubernetes_behavior() {
    let sample = prova_differential::GeneratorSelection::parse("all:1..3").unwrap();
    let only = (!crate::size::is_full()).then_some(&sample);
    match prova_differential::check_against_records(env!("CARGO_BIN_EXE_prova").as_ref(), only) {
        Ok(summary) => println!("{summary}"),
        Err(report) => panic!("\n{report}"),
    }
}
