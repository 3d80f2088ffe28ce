//! Builds the model of a screen from the dashboard's state.
//!
//! | File | Contents |
//! |---|---|
//! | `build_screen` | builds the screen and caches its pages |
//! | `screen_frame` `key_bar` | the header and the timeline; the key bar |
//! | `headline` | headline selection and overrides |
//! | `side_panel_content` | previews shown in unused page space |

pub(super) mod build_screen;
mod headline;
mod key_bar;
pub(super) mod screen_frame;
mod side_panel_content;
