//! YAML and JSON texts: documents with places, read as `kubectl` reads them.

mod alias_expanded_size;
mod block_scanner;
mod block_sections;
mod json_reader;
mod merge_keys;
mod plain_scalars;
mod reader;
mod rewrite_lenient_syntax;
mod syntax_error_codes;
#[doc(hidden)]
pub mod text_prescan;

#[doc(hidden)]
pub use reader::object_by_object::{Piece, read_pieces};
pub use reader::{Document, read};
