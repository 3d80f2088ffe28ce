//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod book {
    pub use crate::BookError as Fault;
    pub use crate::checks::chapter_structure_check as model;
    pub use crate::checks::claim_verification as claim;
    pub use crate::checks::hardcoded_number_check as typed;
    pub use crate::checks::topic_coverage as coverage;
    pub use crate::illustrations::dashboard_view_tables as figure;
    pub use crate::illustrations::sequence_diagram as talk;
    pub use crate::illustrations::static_cluster_picture as drawing;
    pub use crate::languages::turkish_numbers as number;
    pub use crate::loading::chapter_ron_schema as stage;
    pub use crate::loading::directive_parser as directive;
    pub use crate::loading::source_loader as sources;
    pub use crate::loading::source_loader as shelf;
    pub use crate::page_html::directive_expansion as page;
    pub use crate::page_html::interactive_widgets as show;
    pub use crate::page_html::quiz_html as question;
    pub use crate::page_html::worksheet as sheet;
    pub use crate::scenario_runs::animation_model as scene;
    pub use crate::scenario_runs::run_cache as playbill;
    pub use crate::scenario_runs::scenario_input_values as input;
    pub use crate::scenario_runs::scenario_measurements as play;
    pub use crate::site::html_postprocess as finish;
    pub use crate::site::minify as lean;
}

pub(crate) mod animation_model {
    pub use crate::scenario_runs::animation_model::{
        LaneSegment as Stretch, LaneState as Sight, RecordedAnimation as Scene,
        record_animation as act, sample_time as time_of,
    };
}

pub(crate) mod chapter_ron_schema {
    pub use crate::loading::chapter_ron_schema::parse_chapter_specs as parse;
    pub use crate::loading::chapter_ron_schema::{
        AnimationCaption as Say, AnimationSpec as Stage, ChapterSpec as Stages,
        LaneMessageFilter as Messages, LaneSource as Shows, LaneSpec as Lane,
        LaneStateSpec as State, LaneTone as Tone, MeasuredNumber as Number,
        MeasuredQuantity as Quantity, NumericField as Whole, ProxyRulesRef as Rules,
        SliderSpec as Dial,
    };
}

pub(crate) mod chapter_structure_check {
    pub use crate::checks::chapter_structure_check::{
        MAX_MAIN_IDEA_WORDS as IDEA_MAX, find_structure_problems as unfinished,
    };
}

pub(crate) mod claim_verification {
    pub use crate::checks::claim_verification::{
        ClaimResult as Proof, verify_claim as prove, verify_claims as prove_all,
    };
}

pub(crate) mod dashboard_view_tables {
    pub use crate::illustrations::dashboard_view_tables::ViewTableSpec as View;
    pub use crate::illustrations::dashboard_view_tables::{
        find_view_by_name as view_named, render_view_figure as figure,
        view_name_from_args as view_of,
    };
}

pub(crate) mod directive_expansion {
    pub use crate::page_html::directive_expansion::{
        add_glossary_anchors as with_places, expand_directives as carried_out,
        render_chapter as page,
    };
}

pub(crate) mod hardcoded_number_check {
    pub use crate::checks::hardcoded_number_check::find_hardcoded_turkish_numbers as typed;
}

pub(crate) mod html_postprocess {
    pub use crate::site::html_postprocess::extract_page_sections as sections;
    pub use crate::site::html_postprocess::{
        add_headings_to_toc as with_headings, mark_english_words as with_voices,
    };
}

pub(crate) mod interactive_widgets {
    pub use crate::page_html::interactive_widgets::{
        fill_number_placeholders as filled, render_animation as stage,
        render_inline_markdown as inline, render_prediction as bet, render_slider as dial,
    };
}

pub(crate) mod minify {
    pub use crate::site::minify::minify_html as lean;
}

pub(crate) mod quiz_html {
    pub use crate::page_html::quiz_html::render_question as question;
}

pub(crate) mod run_cache {
    pub use crate::scenario_runs::run_cache::ChapterResults as Played;
}

pub(crate) mod scenario_input_values {
    pub use crate::scenario_runs::scenario_input_values::{
        InputExpr as Given, InputNumber as Input, InputOperands as Two,
    };
}

pub(crate) mod scenario_measurements {
    pub use crate::scenario_runs::scenario_measurements::measure_numbers_in_run as measure;
    pub use crate::scenario_runs::scenario_measurements::{SCALE as WHOLE, load_plan as plan};
}

pub(crate) mod search {
    pub use crate::site::search::{MIN_STEM_LENGTH as STEM, match_score as fits};
    pub use crate::site::search::{search_pages as find, split_lowercase_words as words};
}

pub(crate) mod sequence_diagram {
    pub use crate::illustrations::sequence_diagram::{
        DiagramMessage as Arrow, DiagramParticipant as Party, SequenceDiagramSpec as Talk,
    };
}

pub(crate) mod source_loader {
    pub use crate::loading::source_loader::{
        BookCheckReport as Findings, BookSources as Shelf, ChapterSource as Chapter,
        ProjectDirectory as Disk,
    };
}

pub(crate) mod static_cluster_picture {
    pub use crate::illustrations::static_cluster_picture::{
        DrawingKind as Drawn, DrawingSpec as Drawing, MachineSelection as Machines,
    };
}

pub(crate) mod topic_coverage {
    pub use crate::checks::topic_coverage::find_uncovered_topics as uncovered;
    pub use crate::checks::topic_coverage::{
        check_topic_runs as unshown, check_topic_section as untaught, covered_topics as carried,
    };
}

pub(crate) mod turkish_numbers {
    pub use crate::languages::turkish_numbers::{
        format_number as write, format_rounded as spoken, update_phrase as renewed,
    };
}

pub(crate) mod worksheet {
    pub use crate::page_html::worksheet::render_worksheets as sheets;
}
