//! Verifies claims about the run in which a student presses the buttons of a figure, such as
//! `{{#iddia turn-node n1@52s: EXPECTATION}}`.

use crate::course::script_end::cut_script;
use crate::dashboard::fault_toggles::STEP_GAP;
use crate::figures::{FigureSpec, Player, RenderOptions};
use crate::kernel::SimTime;
use crate::scenario::insert_source_entry::append_list_entries;
use crate::scenario::scalar_types::Duration;
use crate::scenario::source::Sources;
use crate::ui_texts::figures::FigureErrorText;
use crate::ui_texts::{Key as _, Lang};

use super::claim_verification::{ClaimResult, PatchedSources, verify_claims};
use crate::illustrations::figure_stills::LiveFigureSpec;
use crate::loading::chapter_ron_schema::ChapterSpec;
use crate::loading::source_loader::scenario_file;
use crate::scenario_runs::scenario_measurements::load_plan;

crate::ui_texts::texts! {
    enum PressError {
        Malformed {
            tr: "`{name}` okunamadı; düğmeyi ve basıldığı anı `n1@52s` biçiminde yazın",
            en: "`{name}` cannot be read; write a button and the time of its press as in `n1@52s`",
        },
    }
}

/// The id of the figure and its presses, if a claim's run is not a scenario.
pub(super) fn split_presses(run: &str) -> Option<(&str, &str)> {
    run.split_once(' ').filter(|(_, presses)| presses.contains('@'))
}

/// Verifies claims about one run. `run` is a scenario, or a figure of `stages` followed by its presses.
pub(crate) fn verify_claims_about(
    run: &str,
    claims: &[&str],
    stages: &[(String, ChapterSpec)],
    sources: &dyn Sources,
    lang: Lang,
) -> Vec<ClaimResult> {
    let Some((id, presses)) = split_presses(run) else {
        return verify_claims(&scenario_file(run), claims, sources, lang);
    };
    let unreadable = |error: String| vec![ClaimResult::Unreadable(error); claims.len()];
    let mut figures = stages.iter().flat_map(|(_, chapter)| &chapter.figures);
    let Some(figure) = figures.find(|figure| figure.id == id) else {
        return unreadable(FigureErrorText::Unknown.fill(lang, &[("name", id)]));
    };
    let file = scenario_file(&figure.run);
    match scenario_with_presses(figure, presses, sources, lang) {
        Ok(text) => {
            let patched = PatchedSources { file: &file, text, fallback: sources };
            verify_claims(&file, claims, &patched, lang)
        }
        Err(error) => unreadable(error),
    }
}

/// The text of a figure's scenario, in which the steps of the buttons replace the rest of the script.
///
/// Errors: a press is malformed, or the figure has no such button at its time.
fn scenario_with_presses(
    figure: &LiveFigureSpec,
    presses: &str,
    sources: &dyn Sources,
    lang: Lang,
) -> Result<String, String> {
    let file = scenario_file(&figure.run);
    let unreadable = || FigureErrorText::NoScenario.fill(lang, &[("name", &figure.run)]);
    let mut plan = load_plan(&file, (None, &[]), sources)?;
    let mut text = sources.read(&file).ok().ok_or_else(unreadable)?;
    if let Some(cut) = cut_script(&plan, Some(&text), SimTime::ZERO + figure.still.0) {
        (plan, text) = (cut.plan, cut.text.ok_or_else(unreadable)?);
    }

    let mut player = Player::new(plan, &figure.spec(), lang)?;
    let spec = FigureSpec { until: player.end_millis(), ..figure.spec() };
    let options = RenderOptions { lang, narrow: false, reserved_height: 0 };
    let mut entries = Vec::new();
    for press in presses.split_whitespace() {
        let malformed = || PressError::Malformed.fill(lang, &[("name", press)]);
        let (name, time) = press.split_once('@').ok_or_else(malformed)?;
        let mut millis = time.parse::<Duration>().ok().ok_or_else(malformed)?.0.as_millis();
        let toggles = player.render_frame(&spec, millis, options)?.toggles;
        // A colon ends the name of a claim's run, so `node:n1` is written as `n1`.
        let names: Vec<&str> =
            toggles.iter().map(|toggle| toggle.key.trim_start_matches("node:")).collect();
        let Some(index) = names.iter().position(|known| *known == name) else {
            let args = [("name", name), ("all", &names.join(", "))];
            return Err(FigureErrorText::NoButton.fill(lang, &args));
        };
        for step in &toggles[index].steps {
            player.apply_step(&(millis, step.clone()), lang)?;
            entries.push(format!("(at: \"{millis}ms\", do: {step})"));
            millis += STEP_GAP.as_millis();
        }
    }
    append_list_entries(&text, "steps", entries).ok_or_else(unreadable)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::embedded_assets::EmbeddedSources;
    use crate::loading::chapter_ron_schema::parse_chapter_specs;

    fn verify(run: &str, claim: &str) -> ClaimResult {
        let text = r#"(figures: [(id: "f", kind: "map", run: "node-failure", from: "50s", until: "60s",
            still: "52s", pace: "1s", buttons: ["node:n1"])])"#;
        let chapter = parse_chapter_specs("x.ron", text).value.expect("readable").remove(0);
        let stages = [("x.ron".to_owned(), chapter)];
        verify_claims_about(run, &[claim], &stages, &EmbeddedSources, Lang::En).remove(0)
    }

    #[test]
    fn presses_replace_the_later_steps_of_the_scenario() {
        let fails = |node: &str| {
            format!(r#"eventually(that: condition(of: "node/{node}", kind: "Ready", is: Unknown))"#)
        };
        assert_eq!(verify("f n1@52s", &fails("n1")), ClaimResult::Holds);
        assert!(matches!(verify("f n1@52s", &fails("n2")), ClaimResult::Fails(_)));
    }

    #[test]
    fn unknown_figure_button_or_time_is_named() {
        for (run, name) in
            [("g n1@52s", "no figure g"), ("f n9@52s", "`n9`"), ("f n1@soon", "`n1@soon`")]
        {
            let result = verify(run, "never(that: leader(etcd))");
            assert!(
                matches!(&result, ClaimResult::Unreadable(why) if why.contains(name)),
                "{result:?}"
            );
        }
    }
}
