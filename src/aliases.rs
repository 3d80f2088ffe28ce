//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

#[cfg(feature = "terminal")]
pub(crate) mod book {
    pub use crate::book::animation_model as scene;
    pub use crate::book::chapter_ron_schema as stage;
    pub use crate::book::chapter_structure_check as model;
    pub use crate::book::claim_verification as claim;
    pub use crate::book::dashboard_view_tables as figure;
    pub use crate::book::directive_expansion as page;
    pub use crate::book::directive_parser as directive;
    pub use crate::book::hardcoded_number_check as typed;
    pub use crate::book::html_postprocess as finish;
    pub use crate::book::interactive_widgets as show;
    pub use crate::book::minify as lean;
    pub use crate::book::precompute_chapter_runs as playbill;
    pub use crate::book::quiz_html as question;
    pub use crate::book::scenario_input_values as input;
    pub use crate::book::scenario_measurements as play;
    pub use crate::book::sequence_diagram as talk;
    pub use crate::book::source_loader as sources;
    pub use crate::book::source_loader as shelf;
    pub use crate::book::static_cluster_picture as drawing;
    pub use crate::book::topic_coverage as coverage;
    pub use crate::book::turkish_numbers as number;
    pub use crate::book::worksheet as sheet;
}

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

pub(crate) mod texts_dashboard {
    pub use crate::texts::dashboard::command_labels as keys;
    pub use crate::texts::dashboard::exercise_panel as task;
    pub use crate::texts::dashboard::prompts_and_notices as screen;
    pub use crate::texts::dashboard::screen_reader as speech;
}

pub(crate) mod texts {
    pub use crate::texts::book_command as book;
    pub use crate::texts::cli_help_and_errors as cli;
    pub use crate::texts::learn_line_mode as learn;
    pub use crate::texts::minor_commands as commands;
    pub use crate::texts::output_files as output;
    pub use crate::texts::serve_clock_kubectl as serve;
    pub use crate::texts::settings_command as settings;
}

pub(crate) mod texts_dashboard_views {
    pub use crate::texts::dashboard::views::api_requests as request;
    pub use crate::texts::dashboard::views::cluster_map as map;
    pub use crate::texts::dashboard::views::cluster_picture as picture;
    pub use crate::texts::dashboard::views::fact_fields as fields;
    pub use crate::texts::dashboard::views::flow_diagrams as diagram;
    pub use crate::texts::dashboard::views::last_step_sentences as step;
}
