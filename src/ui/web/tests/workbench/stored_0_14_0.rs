//! Tests that a link to the playground, as release 0.14.0 shared it, still loads.

use serde_json::json;

use super::{Bench, assert_has};
use crate::compatibility::fixture_of;

#[test]
fn a_link_keeps_the_pod_that_a_rollout_created() {
    let fragment = &fixture_of("0.14.0", "links.json")["restarted"];
    let mut bench = Bench::open(json!({"do": "link", "fragment": fragment, "anyway": true}));
    assert_has(&bench.run("kubectl get pods -l inspected=true"), "sef-67858b998f-2sl77");
}
