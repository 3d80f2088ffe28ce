//! Aliases for items renamed since release 0.1.0, by parent module.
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
    pub use crate::picture::{
        AdministratorView as Person, AutoscalerView as Scaler, AvailabilityGap as Gap,
        BlockedDrain as Held, BranchComparison as Futures, BranchOutcome as Side,
        ClientSummary as Customers, ClusterPicture as Cluster, ControlPlaneDegradation as Strain,
        ElectedComponent as Office, ElectionMember as Seat, ElectionMessage as Ticket,
        ElectionMessageKind as Word, ElectionPicture as Ballot, EtcdMemberState as Standing,
        EtcdMemberView as Member, HEARTBEAT_OVERDUE_AFTER as LATE, LastKnownMachineState as Knows,
        MAX_NODE_CARDS as CARDS_MAX, MachineFault as Fault, NodeView as Node,
        PendingPodView as Waiting, PendingReason as Lack, PodDisplayState as PodLook,
        PodView as Pod, RecentEvent as Entry, ReplicaShortage as Short, ReportedStatus as Belief,
        RolloutView as Rollout, TimeDifference as Gain, UnhealthyPod as Ailing,
        WorkloadAvailability as Row, WriteOutage as Shut, ZoneView as Zone,
    };
}

pub(crate) mod dashboard_app {
    pub use crate::app::HostEffect as Effect;
    pub use crate::app::{GradingUpdate as News, LoadedScenario as Opened};
    pub use crate::dashboard::app::DisplayOptions as Look;
}

pub(crate) mod cells {
    pub use crate::cells::ClickableRegion as Hit;
    pub use crate::cells::HitTarget as What;
}

pub(crate) mod color_palette {
    pub use crate::color_palette::Palette as Inks;
}

pub(crate) mod default_key_bindings {
    pub use crate::default_key_bindings::find_default_binding as binding_of;
    pub use crate::default_key_bindings::{
        KeyBinding as Binding, binding_names as row_names, find_binding_by_name as row_named,
    };
}

pub(crate) mod effective_keymap {
    pub use crate::effective_keymap::{MessageFormatter as Words, view_for_key as view_of};
}

pub(crate) mod exercise_panel {
    pub use crate::exercise_panel::format_revealed_hints as hints;
    pub use crate::exercise_panel::{
        GradingStatus as Standing, SeedResults as Seeds, TaskItem as Place, TaskPanel as Task,
        next_unfinished_exercise as next_after, state_label as word,
    };
}

pub(crate) mod flow_diagram_model {
    pub use crate::flow_diagram_model::FlowDiagram as Diagram;
    pub use crate::flow_diagram_model::{FlowStage as Station, StageOutcome as Passing};
}

pub(crate) mod key_press {
    pub use crate::key_press::{
        KeyPress as Press, key_names as names, parse_key as named,
        parse_key_sequence as line_of_keys,
    };
}

pub(crate) mod lesson_panel {
    pub use crate::lesson_panel::prose_to_lines as paragraphs;
    pub use crate::lesson_panel::{
        LessonPanel as Reading, PredictionPrompt as Question, adapt_chapter_to_scenario as retold,
    };
}

pub(crate) mod notable_facts {
    pub use crate::notable_facts::{is_notable as matters, notable_facts as interesting};
}

pub(crate) mod page_model {
    pub use crate::page_model::{
        ChainLink as Link, LaneArrow as Arrow, MachineBox as Machine, MachineGroup as Group,
        MachineMap as Map, PageRow as Row, PassageView as Passage, SizeTier as Tier,
        Sparkline as Series, TextSegment as Piece,
    };
    pub use crate::page_model::{
        MachineBoxCell as Cell, ResourceUsageBar as Bar, SequenceDiagram as Lanes,
    };
}

pub(crate) mod plain_text_renderer {
    pub use crate::plain_text_renderer::describe_key_bindings as keys;
    pub use crate::plain_text_renderer::{
        numbered_sentences as numbered, sentence_target as choice,
    };
}

pub(crate) mod screen_model {
    pub use crate::screen_model::tier_for_screen_size as tier;
    pub use crate::screen_model::{
        AnimationState as Motion, KeyHint as Hint, OverlayView as Over, TimelineMark as StripMark,
        TimelineStrip as Strip, panel_count as panels, tier_for_width as of_width,
    };
}

pub(crate) mod screen_reader {
    pub use crate::screen_reader::{
        SpokenLine as Spoken, describe_page as speak, describe_page_with_targets as spoken,
    };
}

pub(crate) mod selectable_lines {
    pub use crate::selectable_lines::{
        LineSelection as Stop, default_selection as first_stop, paragraph_line_index as paragraph,
        selectable_lines as stops,
    };
}

pub(crate) mod view_context {
    pub use crate::view_context::{TextFilter as Filter, ViewContext as Scene};
}

pub(crate) mod views {
    pub use crate::views::{
        branch_comparison_page as futures_page, causes_page as why, election_page as election,
        find_view as view_named, raft_page as ballot, recent_activity_page as last_happened,
        side_panel_blocks as known_beside,
    };
    pub use crate::views::{
        build_comparison_page as compare_page, latest_events_page as last_events,
        view_shortcut_key as digit_of,
    };
}

pub(crate) mod key_bindings_parser {
    pub use crate::key_bindings_parser::parse_bindings_file as parse;
}

pub(crate) mod screen_export {
    pub use crate::screen_export::{
        export_ansi_text as ansi, export_inline_svg as svg_inline, export_svg as svg,
    };
}

pub(crate) mod theme {
    pub use crate::theme::palette_index_to_rgb as rgb;
}
