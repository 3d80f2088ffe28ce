//! `App` methods for a host that goes through a whole lecture at once, as the slides do.

use crate::course::Chapter;
use crate::course::plain_notes::PlainNotes;
use crate::dashboard::screen_model::Focus;
use crate::dashboard::view_context::ViewContext;
use crate::narration::story::stops::Stop;
use crate::runner::Run;

use crate::dashboard::app::App;
use crate::dashboard::app::lecture::Coverage;

impl App {
    /// Simulates the current branch to its end, and returns all of its stops.
    pub fn whole_lecture(&mut self) -> Vec<Stop> {
        let Some(session) = &mut self.ui.session else { return Vec::new() };
        session.stop();
        session.timeline_mut().explore_all();
        session.update_stops(self.ui.display.lang, Coverage::Ahead);
        session.lecture.stops().to_vec()
    }

    /// Goes to a stop and opens its view, however long that takes.
    pub fn show_stop(&mut self, stop: &Stop) {
        let Some(session) = &mut self.ui.session else { return };
        session.show_stop_view(&stop.view);
        session.timeline_mut().seek(stop.at);
        session.mark_time_reached();
    }

    /// The furthest simulated state of the current branch.
    pub fn furthest_run(&self) -> Option<&Run> {
        Some(self.ui.session.as_ref()?.timeline().known())
    }

    /// The state at the cursor, with the election or the autoscaler that the main view shows.
    pub fn projected_state(&self) -> Option<ViewContext<'_>> {
        Some(self.ui.view_context(self.ui.session.as_ref()?, Focus::Main))
    }

    /// The user's own notes, if they are shown beside the run.
    pub fn own_notes(&self) -> Option<&PlainNotes> {
        Some(self.ui.session.as_ref()?.reading.own_notes.as_ref()?.notes())
    }

    /// The chapter that the user asked for, after the index of its latest passage about the run.
    pub fn chapter_passage(&self) -> Option<(usize, &Chapter)> {
        let session = self.ui.session.as_deref().filter(|session| session.reading.is_reading)?;
        let index =
            session.with_lesson_reader(self.words(), |reading| reading.latest_passage())??;
        Some((index, session.lesson.as_ref()?))
    }
}
