//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

#[cfg(feature = "terminal")]
pub(crate) mod book {
    pub use crate::book::animation as scene;
    pub use crate::book::chapter_spec as stage;
    pub use crate::book::chapter_structure as model;
    pub use crate::book::hardcoded_numbers as typed;
    pub use crate::book::measurements as play;
    pub use crate::book::minify as lean;
    pub use crate::book::postprocess as finish;
    pub use crate::book::quiz_html as question;
    pub use crate::book::run_cache as playbill;
    pub use crate::book::run_inputs as input;
    pub use crate::book::sequence_diagram as talk;
    pub use crate::book::sources as shelf;
    pub use crate::book::turkish_numbers as number;
    pub use crate::book::view_tables as figure;
    pub use crate::book::widgets as show;
    pub use crate::book::worksheet as sheet;
}

pub(crate) mod dashboard {
    pub use crate::dashboard::colors as inks;
    pub use crate::dashboard::exercise_panel as task;
    pub use crate::dashboard::export as frame;
    pub use crate::dashboard::key_bindings as bindings;
    pub use crate::dashboard::page_model as model;
    pub use crate::dashboard::screen_reader as speak;
    pub use crate::dashboard::selectable_lines as stops;
    pub use crate::dashboard::view_context as scene;
}

pub(crate) mod dashboard_picture {
    pub use crate::dashboard::picture::description as said;
}

pub(crate) mod dashboard_app {
    pub use crate::dashboard::app::DisplayOptions as Look;
}

pub(crate) mod texts_dashboard {
    pub use crate::texts::dashboard::screen_reader as speech;
}
