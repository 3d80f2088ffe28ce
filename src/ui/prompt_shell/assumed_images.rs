//! Tells the user, once in a session, that an image is only assumed to exist.

use crate::runner::Timeline;
use crate::ui_texts::Key as _;
use crate::ui_texts::shell::ShellText;

use super::Workstation;

#[derive(Clone, Copy, Debug)]
pub(super) enum ImageNote {
    /// The shell has not run yet. The writes of a resumed session get no note.
    Idle,
    /// This many user actions have named no such image.
    Checked(usize),
    Shown,
}

impl Workstation {
    pub(super) fn note_assumed_image(&mut self, timeline: &Timeline) {
        let (run, count) = (timeline.run(), timeline.actions().len());
        let checked = match self.image_note {
            ImageNote::Idle => count,
            ImageNote::Checked(checked) => checked,
            ImageNote::Shown => return,
        };
        self.image_note = ImageNote::Checked(count);
        if checked >= count {
            return;
        }
        let mut actions = timeline.actions().iter_from(checked);
        if let Some(image) = actions.find_map(|(_, entry)| run.unverified_image(&entry.action)) {
            self.image_note = ImageNote::Shown;
            self.note(&ShellText::ImageAssumed.fill(self.lang, &[("image", image)]));
        }
    }
}
