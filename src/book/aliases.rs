//! The names of release 0.1.0 for what has been renamed since, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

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
    pub use crate::book::quiz_html as question;
    pub use crate::book::run_cache as playbill;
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
