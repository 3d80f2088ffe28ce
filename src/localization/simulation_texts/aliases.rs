//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent re-exports its list, hidden from the documentation, so that old paths keep compiling.

pub(crate) mod texts {
    pub use crate::learner_program as program;
    pub use crate::network as way;
}

pub(crate) mod texts_diagnostics {
    pub use crate::diagnostics::api_validation as kubernetes;
    pub use crate::diagnostics::cluster_dump as dump;
    pub use crate::diagnostics::component_flags as settings;
    pub use crate::diagnostics::contradictions as timeline;
    pub use crate::diagnostics::contradictions as physics;
    pub use crate::diagnostics::find_diagnostic_code as find;
    pub use crate::diagnostics::key_bindings as keys;
    pub use crate::diagnostics::ron_syntax as ron;
    pub use crate::diagnostics::schema_mismatch as schema;
    pub use crate::diagnostics::schema_mismatch as shape;
    pub use crate::diagnostics::unknown_names as names;
    pub use crate::diagnostics::unreadable_files as files;
    pub use crate::diagnostics::yaml_syntax as yaml;
    pub use crate::diagnostics::{DiagnosticHeading as Frame, SecondaryLabel as Label};
}

pub(crate) mod course {
    pub use crate::course::CourseMessage as Course;
}

pub(crate) mod diagnostics_api_validation {
    pub use crate::diagnostics::api_validation::{
        INIT_CONTAINER_FIELD_FORBIDDEN as INIT_CONTAINER_ENDS, SECRET_KEY_MISSING as SECRET_LACKS,
        STATIC_MANIFEST_IGNORED as LEFT_IN_FOLDER,
    };
}

pub(crate) mod diagnostics_cluster_dump {
    pub use crate::diagnostics::cluster_dump::ASSUMED_TO_EXIST as ASSUMED_THERE;
}

pub(crate) mod diagnostics_component_flags {
    pub use crate::diagnostics::component_flags::{
        NO_AUDIT_LOG as NO_TRAIL, ONLY_RBAC_CHECKED as ROLES_ALONE, SettingTypeName as Kind,
    };
}

pub(crate) mod diagnostics_contradictions {
    pub use crate::diagnostics::contradictions::{
        ImplicitTarget as Whom, MANUAL_CONTAINER_COUNT as HAND_COUNT, NESTED_MANY as MANY_IN_MANY,
        NO_SUCH_COMPONENT as NO_SUCH_PART, ResourceLabel as Resource, ZERO_DURATION as NO_TIME,
    };
}

pub(crate) mod diagnostics_course {
    pub use crate::diagnostics::course::MISSING_CHAPTER_HEADER as NO_HEAD;
}

pub(crate) mod diagnostics_key_bindings {
    pub use crate::diagnostics::key_bindings::{
        KEY_NOT_REBINDABLE as KEY_STAYS, TERMINAL_KEY_RESERVED as TERMINAL_KEEPS_KEY,
        VIEW_KEY_RESERVED as VIEW_KEEPS_DIGIT,
    };
}

pub(crate) mod diagnostics_ron_syntax {
    pub use crate::diagnostics::ron_syntax::RonTokenName as Token;
}

pub(crate) mod diagnostics_schema_mismatch {
    pub use crate::diagnostics::schema_mismatch::ValueTypeName as TypeWord;
}

pub(crate) mod diagnostics_unknown_names {
    pub use crate::diagnostics::unknown_names::{
        BAD_CLIENT_LOCATION as CLIENT_PLACE, ELECTION_TIMEOUT_TOO_SHORT as ETCD_IMPATIENT,
        OBJECT_NOT_FOUND as NOT_THERE,
    };
}

pub(crate) mod diagnostics_webhooks {
    pub use crate::diagnostics::webhooks::WEBHOOK_ASSUMED_TO_ALLOW as WEBHOOK_BELIEVED;
}

pub(crate) mod learner_program {
    pub use crate::learner_program::LearnerProgramMessage as Program;
}

pub(crate) mod narration {
    pub use crate::narration::NarrationMessage as Narration;
    pub use crate::narration::{
        FaultTargetText as Faults, RestoreMessage as Restored, SymbolLabel as Mood,
    };
}

pub(crate) mod network {
    pub use crate::network::RequestPathText as WayWords;
}

pub(crate) mod verdict {
    pub use crate::verdict::{
        ComparisonText as Compares, ExpectationText as Demands, ExplainText as Explains,
        ObservationText as Sights, ReplayText as Replays, StorageStatusText as Links,
        SweepText as Sweeps, VerdictText as Verdict,
    };
}
