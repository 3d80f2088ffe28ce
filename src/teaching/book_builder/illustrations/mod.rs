//! Computes and renders the book's cluster diagrams, sequence diagrams, tables and charts.
//!
//! | File | Contents |
//! |---|---|
//! | `static_cluster_picture` `sequence_diagram` `dashboard_view_tables` | cluster and sequence diagrams; dashboard tables |
//! | `figure_stills` `figure_html` | still images and HTML of interactive figures |
//! | `distribution_figures` | distributions over many seeds, beside published quantiles |
//! | `lesson_figures` | tables and charts as text, for the lessons in the terminal |

pub mod dashboard_view_tables;
pub mod distribution_figures;
pub(super) mod figure_html;
pub mod figure_stills;
mod lesson_figures;
pub mod sequence_diagram;
pub mod static_cluster_picture;
