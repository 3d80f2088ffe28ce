//! The verdict view, and the verdict in the map's headline.

use crate::dashboard::page_model::{Block, Page, Role, Text};
use crate::dashboard::picture::Headline;
use crate::dashboard::view_context::Scene;
use crate::lab::{Assumption, Cause, Report, Status, standing_caveat};
use crate::narration::{expectations, verdict};
use crate::texts::Key as _;
use crate::texts::dashboard::views::cluster_picture::Headline as Situation;
use crate::texts::dashboard::views::headlines::Frame;
use crate::texts::dashboard::views::verdict::{self as words, VerdictWords as W};

use super::View;

pub(super) const VIEW: View =
    View::new("verdict", None, (words::NAME, words::HINT), page).headed(headline);

fn headline(scene: &Scene<'_>) -> Headline {
    let lang = scene.lang;
    let says = match final_report(scene) {
        Some(report) => {
            W::Short.fill(lang, &[("status", verdict::status(report.verdict.status, lang))])
        }
        None if scene.asks => Frame::Asks.text(lang).to_owned(),
        None => Frame::Running.text(lang).to_owned(),
    };
    super::headline::new(says, "")
}

/// The report of a run that has ended. It is withheld while it would answer what an exercise asks.
fn final_report(scene: &Scene<'_>) -> Option<Report> {
    (scene.run.is_over() && !scene.asks).then(|| scene.run.report())
}

fn role(status: Status) -> Role {
    if status == Status::Passed {
        Role::Good
    } else if status == Status::Failed {
        Role::Bad
    } else {
        Role::Warning
    }
}

fn page(scene: &Scene<'_>) -> Page {
    let (run, lang) = (scene.run, scene.lang);
    let Some(report) = final_report(scene) else {
        let blocks = vec![Block::Prose(vec![Text::plain(W::NotYet.text(lang))])];
        return Page { title: Text::default(), blocks };
    };
    let line = |(status, text): (Status, String)| Text::state(role(status), text, scene.ascii);
    let expectation = |(number, expected): (usize, &_)| {
        let status = report.verdict.expectation(number);
        if status == Status::Failed {
            return (status, verdict::sentence(&Cause::Expectation(number), run, &report, lang));
        }
        (status, expectations::title(expected, lang))
    };
    let expectations = run.plan().expect.iter().map(|own| &own.value).enumerate().map(expectation);
    let mut lines: Vec<_> =
        expectations.chain(verdict::findings(run, &report, lang, false)).collect();
    lines.sort_by_key(|(status, _)| std::cmp::Reverse(*status));
    let remarks =
        report.verdict.remarks.iter().map(|own| verdict::sentence(own, run, &report, lang));
    let assumed = report.verdict.assumptions.iter().map(|own| verdict::assumption(own, lang));
    let notes = remarks.chain(assumed).map(|text| Text::new(Role::Faint, text));
    let status = report.verdict.status;
    let headline = Text::new(role(status), verdict::headline(run, &report, lang));
    let all = std::iter::once(headline).chain(lines.into_iter().map(line)).chain(notes);
    let title = Text::new(role(status), verdict::status(status, lang));
    Page { title, blocks: vec![Block::Prose(all.collect())] }
}

/// Puts the verdict into the map's headline at the end of a run. Before that, a calm cluster is not
/// called well if the run cannot pass.
pub(super) fn show_in(head: &mut Headline, scene: &Scene<'_>) {
    let (run, lang) = (scene.run, scene.lang);
    let is_calm = head.says == Situation::Calm.text(lang);
    let Some(report) = final_report(scene) else {
        if let Some(caveat) = is_calm.then(|| standing_caveat(run.plan())).flatten() {
            W::NoFaultSeen.text(lang).clone_into(&mut head.says);
            head.more = verdict::caveat(caveat, lang);
        }
        return;
    };
    let short = W::Short.fill(lang, &[("status", verdict::status(report.verdict.status, lang))]);
    if let Some(reason) = verdict::main_reason(run, &report, lang) {
        head.says = if is_calm { short } else { format!("{short} {}", head.says) };
        head.more = reason;
        return;
    }
    head.says = format!("{short} {}", head.says);
    let is_of_images = |own: &Assumption| matches!(own, Assumption::ImagesCanBePulled { .. });
    if report.verdict.assumptions.iter().any(is_of_images) {
        head.more = format!("{} {}", head.more, W::ImagesAssumed.text(lang)).trim().to_owned();
    }
}
