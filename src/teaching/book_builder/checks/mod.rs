//! Checks the chapters: their claims, numbers, manifests and structure, and the topics that they cover.
//!
//! | File | Contents |
//! |---|---|
//! | `claim_verification` | verifies a claim against a run of its scenario |
//! | `figure_claims` | verifies a claim about what follows the buttons of a figure |
//! | `hardcoded_number_check` | hard-coded quantities |
//! | `manifest_check` | whether the API server accepts each manifest |
//! | `chapter_structure_check` | the required structure of a chapter |
//! | `own_chapter_check` | the checks that apply to a teacher's own chapter |
//! | `topic_coverage` | coverage of the course's topics |

pub mod chapter_structure_check;
pub mod claim_verification;
pub(super) mod figure_claims;
pub mod hardcoded_number_check;
pub(super) mod manifest_check;
pub(super) mod own_chapter_check;
pub mod topic_coverage;
