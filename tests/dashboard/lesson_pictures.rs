//! Tests that the Raft view and the autoscaler's chart show what a lesson is about: at 80×24, in the site's figures
//! at both widths, and as sentences.

mod chart;
mod raft;

use prova_dashboard::app::{App, DisplayOptions};
use prova_dashboard::page_model::SizeTier;
use prova_dashboard::plain_text_renderer::sentences;
use prova_dashboard::theme::Theme;
use prova_dashboard::view_context::{TextFilter, ViewContext};
use prova_figures::{FigureFrame, FigureSpec, RenderOptions, draw_live};
use prova_kernel::SimTime;
use prova_runner::{Run, RunOptions};
use prova_ui_texts::Lang;

use crate::stage::{English, keys, load_plan, open_text, screen_text};

/// One moment of a scenario in every front end.
struct Pictures {
    /// The terminal at 80×24 in one colour, without the two rows of the headline.
    screen: String,
    /// The sentences of `--plain`.
    plain: String,
    /// The site's figure of the same moment, in its wide and its narrow layout.
    figures: [FigureFrame; 2],
}

impl Pictures {
    /// `kind` is `raft` or `chart`.
    fn of(scenario: &str, kind: &str, millis: u64) -> Pictures {
        let mut app = open_at(
            scenario,
            millis,
            DisplayOptions { theme: Theme::monochrome(), ..English::options() },
        );
        keys(&mut app, if kind == "raft" { "5" } else { "9" });
        app.hush();
        let screen = screen_text(&mut app).lines().skip(2).collect::<Vec<_>>().join("\n");
        let plain = sentences(&app.screen()).join("\n");

        let mut run = Run::new(load_plan(scenario).into(), RunOptions::default()).expect("a run");
        run.play_until(SimTime::from_nanos(millis * 1_000_000));
        let seen = run.seen().expect("an observed run");
        let cx = ViewContext {
            run: &run,
            seen,
            known: seen,
            stops: &[],
            lang: Lang::En,
            ascii: false,
            tier: SizeTier::Normal,
            chosen: None,
            inside: None,
            raw: false,
            filter: &TextFilter::default(),
            asks: false,
            hides_answers: false,
        };
        let spec = FigureSpec { kind: kind.to_owned(), until: millis, ..FigureSpec::default() };
        let figures = [false, true].map(|narrow| {
            draw_live(&cx, &spec, RenderOptions { lang: Lang::En, narrow, reserved_height: 0 })
        });
        Pictures { screen, plain, figures }
    }

    fn drawings(&self) -> [&str; 3] {
        [&self.screen, &self.figures[0].svg, &self.figures[1].svg]
    }

    fn descriptions(&self) -> [&str; 2] {
        [&self.plain, &self.figures[0].text]
    }

    #[track_caller]
    fn assert_drawn(&self, part: &str) {
        for drawing in self.drawings() {
            assert!(drawing.contains(part), "no {part:?} in:\n{drawing}");
        }
    }

    #[track_caller]
    fn assert_described(&self, part: &str) {
        for text in self.descriptions() {
            assert!(text.contains(part), "no {part:?} in:\n{text}");
        }
    }

    #[track_caller]
    fn assert_nowhere(&self, part: &str) {
        for text in self.drawings().into_iter().chain([self.figures[0].text.as_str()]) {
            assert!(!text.contains(part), "{part:?} in:\n{text}");
        }
    }
}

fn open_at(scenario: &str, millis: u64, options: DisplayOptions) -> App {
    let mut app = open_text(scenario, DisplayOptions { size: (80, 24), ..options });
    keys(&mut app, &format!("g {millis}ms enter"));
    app
}
