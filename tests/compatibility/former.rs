//! Paths that the library had before 0.1.0, restored as hidden aliases and wrappers.

use std::sync::Arc;

use prova::book::figure::{find_view_by_name, render_view_figure, view_name_from_args};
use prova::lab::{Options, Timeline, UserAction, evaluate_across_seeds};
use prova::scenario::expect::Expectation;
use prova::scenario::faults::FAULTS;
use prova::scenario::steps::STEPS;
use prova::scenario::{Overrides, TEMPLATE, action, load};
use prova::texts::Lang;

use crate::folder::TestDir;

#[expect(unused_imports, reason = "the imports are the test")]
mod aliases {
    use prova::apiserver::validation::{ErrorType, FieldError};
    use prova::controllers::deployment::history::ANNOTATION_LAST_APPLIED;
    use prova::controllers::{namespace::FINALIZER_KUBERNETES, runner::SYNC_TIME};
    use prova::course::verify::verify_all;
    use prova::dashboard::frame::export_inline_svg;
    use prova::lab::{Entry, Journal};
    use prova::operator::Operator;
    use prova::scenario::check::{Act, Effect};
    use prova::scenario::expect::{always::Always, eventually::Eventually};
    use prova::scenario::expect::{never::Never, settles::Settles};
    use prova::scenario::manifest::rules::is_dns_label;
    use prova::texts::dashboard::views_a::{FieldWords, FigureWords, LogWords, MapWords};
    use prova::texts::dashboard::views_a::{NetWords, ObjectWords, WhyWords};
    use prova::texts::dashboard::views_b::{MessageWords, RaftWords, RequestWords, SchedulerWords};
    use prova::wire::operator::{Command, OperatorIn};
}

#[test]
fn legacy_constants_and_view_names_still_work() {
    assert_eq!(TEMPLATE, prova::scenario::template(Lang::Tr));
    assert!(FAULTS.contains(&"heal") && !FAULTS.contains(&"apply"));
    assert!(STEPS.contains(&"apply") && !STEPS.contains(&"heal"));
    assert_eq!(prova::dashboard::views::view_shortcut_key("map"), Some('1'));
    assert_eq!(
        (view_name_from_args(&["görünüm=raft".to_owned()]), view_name_from_args(&[])),
        ("raft", "map")
    );
    assert_eq!(find_view_by_name("raft").map(|view| view.id), Some("raft"));
}

#[test]
fn figure_renders_an_svg_at_a_bookmark() {
    let folder = TestDir::with_release_files("figure");
    let picture = render_view_figure("green.ron", "middle", "map", &folder).unwrap();
    assert!(picture.contains("<svg") && picture.contains("15,000"), "{picture}");
    assert_eq!(render_view_figure("green.ron", "middle", "no-such-view", &folder), None);
}

#[test]
fn legacy_journal_and_timeline_apis_still_work() {
    let folder = TestDir::with_release_files("journal");
    let plan = Arc::new(load(&["green.ron"], &Overrides::default(), &folder).value.unwrap());
    let mut timeline = Timeline::new(plan.clone(), Options::default()).unwrap();
    let words = "cordon(\"n1\")";
    timeline.act(UserAction::new(action(words, Lang::En).unwrap(), words));
    let journal = timeline.journal();
    let [entry] = journal.entries() else { panic!("{journal:?}") };
    assert!(entry.words == words && journal.holds(entry.at));
    assert!(journal.written_into(&folder.read_file("green.ron")).unwrap().contains(words));

    let Expectation::Eventually(ready) = &plan.expect[0].value else { panic!("{:?}", plan.expect) };
    let lines = evaluate_across_seeds(&plan, &ready.that, 1..=2).unwrap();
    let spans: Vec<_> = lines.iter().map(|line| (line.seed, line.held.len())).collect();
    assert_eq!(spans, [(1, 1), (2, 1)]);
}
