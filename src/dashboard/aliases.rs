//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod dashboard {
    pub use crate::dashboard::color_palette as inks;
    pub use crate::dashboard::default_key_bindings as bindings;
    pub use crate::dashboard::effective_keymap as keymap;
    pub use crate::dashboard::exercise_panel as task;
    pub use crate::dashboard::flow_diagram_model as diagram;
    pub use crate::dashboard::key_bindings_parser as keyfile;
    pub use crate::dashboard::key_press as keys;
    pub use crate::dashboard::lesson_panel as lesson;
    pub use crate::dashboard::notable_facts as notable;
    pub use crate::dashboard::page_model as model;
    pub use crate::dashboard::plain_text_renderer as plain;
    pub use crate::dashboard::screen_export as frame;
    pub use crate::dashboard::screen_model as screen;
    pub use crate::dashboard::screen_reader as speak;
    pub use crate::dashboard::selectable_lines as stops;
    pub use crate::dashboard::view_context as scene;
}

pub(crate) mod dashboard_picture {
    pub use crate::dashboard::picture::text_description as said;
}

pub(crate) mod dashboard_app {
    pub use crate::dashboard::app::DisplayOptions as Look;
}
