//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod texts_dashboard {
    pub use crate::texts::dashboard::command_labels as keys;
    pub use crate::texts::dashboard::exercise_panel as task;
    pub use crate::texts::dashboard::general as screen;
    pub use crate::texts::dashboard::screen_reader as speech;
}

pub(crate) mod texts {
    pub use crate::texts::book_command as book;
    pub use crate::texts::learn_line_mode as learn;
    pub use crate::texts::minor_commands as commands;
    pub use crate::texts::output_files as output;
    pub use crate::texts::settings_command as settings;
    pub use crate::{LocalizedText as Pair, placeholders as holes};
}

pub(crate) mod texts_dashboard_views {
    pub use crate::texts::dashboard::views::api_requests as request;
    pub use crate::texts::dashboard::views::cluster_map as map;
    pub use crate::texts::dashboard::views::cluster_picture as picture;
    pub use crate::texts::dashboard::views::fact_fields as fields;
    pub use crate::texts::dashboard::views::flow_diagrams as diagram;
    pub use crate::texts::dashboard::views::last_step_sentences as step;
}
