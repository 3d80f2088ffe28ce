//! Formats the first line of a verdict.

use crate::runner::{Run, RunReport, Verdict, VerdictCause, VerdictReason, VerdictStatus};
use crate::simulation_texts::etcd_properties::EtcdRunMessage;
use crate::simulation_texts::verdict::{VerdictStatusText, VerdictText};
use crate::simulation_texts::{Key as _, Lang, texts};

use super::left_out::LeftOutText;
use super::{quorum, status_label};

texts! {
    enum HeadlineText {
        Failed { tr: "{count} komut başarısız oldu", en: "{count} command(s) failed" },
        Unfinished { tr: "{count} boşaltma komutu (drain) tamamlanmadı", en: "{count} drain(s) did not finish" },
    }
}

/// The first line of a verdict.
pub fn headline(run: &Run, report: &RunReport, lang: Lang) -> String {
    let (text, count) = (summarize_reasons(run, report, lang), report.verdict.ignored.len());
    if count == 0 || !report.passed() {
        return text;
    }
    LeftOutText::Headline.fill(lang, &[("verdict", text), ("count", count.to_string())])
}

/// Failed commands and unhealthy objects count as implicit expectations.
const fn is_unnamed(cause: &VerdictCause) -> bool {
    matches!(
        cause,
        VerdictCause::Command(_)
            | VerdictCause::Drain(_)
            | VerdictCause::Object(..)
            | VerdictCause::Past(..)
            | VerdictCause::Host(_)
    )
}

fn summarize_reasons(run: &Run, report: &RunReport, lang: Lang) -> String {
    let verdict = &report.verdict;
    let unnamed = verdict.reasons.iter().filter(|reason| is_unnamed(&reason.cause)).count();
    let [passed, open] = [VerdictStatus::Passed, VerdictStatus::Inconclusive].map(|status| {
        (0..report.outcomes.len()).filter(|number| verdict.expectation(*number) == status).count()
    });
    let all = report.outcomes.len() + unnamed;
    let is_manual = run.plan().manual_deployment.is_some();
    if verdict.status == VerdictStatus::Inconclusive && verdict.caveats().next().is_none() {
        return format!(
            "{}: {}",
            VerdictStatusText::Verdict.text(lang),
            status_label(verdict.status, lang)
        );
    }
    let properties =
        verdict.reasons.iter().filter(|reason| matches!(reason.cause, VerdictCause::Property(_)));
    if let count @ 1.. = properties.count() {
        return EtcdRunMessage::Failed.fill(lang, &[("count", count.to_string())]);
    }
    if run.plan().is_etcd_alone() && report.outcomes.is_empty() && !verdict.found_a_bug() {
        let has_leader =
            run.seen().is_none_or(|observation| observation.metrics.raft_leader.is_some());
        if verdict.status == VerdictStatus::Failed {
            return EtcdRunMessage::CommandsFailed.fill(lang, &[("count", unnamed.to_string())]);
        } else if verdict.status == VerdictStatus::Passed && all == 0 {
            let key = if has_leader { EtcdRunMessage::Passed } else { EtcdRunMessage::Leaderless };
            return key.text(lang).to_owned();
        }
    }
    let (key, count) = match verdict.status {
        _ if verdict.found_a_bug() => (VerdictText::Broken, report.violations.len()),
        VerdictStatus::Inconclusive => (VerdictText::Untold, verdict.caveats().count()),
        VerdictStatus::Passed if all > 0 => (VerdictText::Passed, 0),
        VerdictStatus::Passed => {
            (if is_manual { VerdictText::NothingByHand } else { VerdictText::Nothing }, 0)
        }
        VerdictStatus::Failed if open > 0 => (VerdictText::FailedAndOpen, open),
        VerdictStatus::Failed if !report.outcomes.is_empty() => (VerdictText::Failed, 0),
        VerdictStatus::Failed => {
            // A client is not an object.
            let has_client =
                verdict.reasons.iter().any(|reason| matches!(reason.cause, VerdictCause::Host(_)));
            (if is_manual || has_client { VerdictText::DownByHand } else { VerdictText::Down }, 0)
        }
        _ => (VerdictText::Untold, 0),
    };
    if key == VerdictText::Down {
        return quorum::extend_headline(count_failures(run, verdict, lang), run, lang);
    }
    let args = [("held", passed), ("all", all), ("broken", all - passed - open), ("count", count)];
    key.fill(lang, &args.map(|(name, number)| (name, number.to_string())))
}

/// The headline of a failed run without expectations, which counts objects, commands and drains apart.
fn count_failures(run: &Run, verdict: &Verdict, lang: Lang) -> String {
    // Without steps, the only command applies the manifests, and its failure is a refused object.
    let has_steps = !run.plan().steps.is_empty() || run.actions().iter().next().is_some();
    let (mut objects, mut commands, mut drains) = (0_usize, 0_usize, 0_usize);
    for VerdictReason { cause, .. } in &verdict.reasons {
        if has_steps && matches!(cause, VerdictCause::Command(_)) {
            commands += 1;
        } else if matches!(cause, VerdictCause::Drain(_)) {
            drains += 1;
        } else if is_unnamed(cause) {
            objects += 1;
        }
    }

    let mut parts = Vec::new();
    for (key, count) in [(HeadlineText::Failed, commands), (HeadlineText::Unfinished, drains)] {
        if count > 0 {
            parts.push(key.fill(lang, &[("count", count.to_string())]));
        }
    }
    if objects == 0 && !parts.is_empty() {
        return format!("{}: {}", VerdictStatusText::Verdict.text(lang), parts.join("; "));
    }
    parts.insert(0, VerdictText::Down.fill(lang, &[("down", objects.to_string())]));
    parts.join("; ")
}
