//! Compares `prova serve` with recordings of a real control plane and a real node; see `book/manual/differential-test.md`.

#[test]
fn simulator_output_matches_recorded_kubernetes_behavior() {
    let sample = prova_differential::GeneratorSelection::parse("all:1..3").unwrap();
    let only = (!crate::size::is_full()).then_some(&sample);
    match prova_differential::check_against_records(env!("CARGO_BIN_EXE_prova").as_ref(), only) {
        Ok(summary) => println!("{summary}"),
        Err(report) => panic!("\n{report}"),
    }
}

/// Replays the node's records that are known to differ, or all others. At the small size, `PROVA_SEED` chooses `count`.
fn check_node_records(is_differing: bool, count: usize) {
    let differing = prova_differential::differing_node_records().unwrap();
    let mut names = prova_differential::node_record_names().unwrap();
    names.retain(|name| differing.contains_key(name) == is_differing);
    let offset = usize::try_from(crate::size::seed()).unwrap() % names.len();
    names.rotate_left(offset);

    let names = crate::size::sample(names, count);
    let program = env!("CARGO_BIN_EXE_prova").as_ref();
    let results = crate::side_by_side::parallel_map(&names, |name| {
        prova_differential::check_node_records(program, std::slice::from_ref(name))
    });
    let reports: Vec<String> = results.into_iter().filter_map(Result::err).collect();
    assert!(
        reports.is_empty(),
        "{} of {} fail:\n{}",
        reports.len(),
        names.len(),
        reports.join("\n")
    );
}

#[test]
fn pods_behave_as_on_the_recorded_node() {
    check_node_records(false, 12);
}

#[test]
fn known_differences_from_the_recorded_node_still_occur() {
    check_node_records(true, 2);
}
