//! The English edition, and the numbers in Turkish and English prose.
//!
//! | File | Contents |
//! |---|---|
//! | `english_edition` | assembles the English edition from the results of the Turkish one |
//! | `translation_overlay` | the English texts of figures, corrections and topics |
//! | `translation_check` | compares each English page with its original |
//! | `turkish_numbers` `english_numbers` | formatting and parsing of numbers |

mod english_edition;
pub(super) mod english_numbers;
mod translation_check;
pub(super) mod translation_overlay;
pub mod turkish_numbers;
