//! The order in which the options of a prediction or a quiz question are shown.

use crate::kernel::StableSort as _;

use crate::assets::embedded_assets;

/// The salt is chosen so that the correct options of the built-in course are spread evenly over the
/// positions.
const SALT: u64 = 235;

/// The stored indices of `count` options, in display order. `key` is a question's id or a prediction's name.
///
/// Options that a teacher wrote are not shuffled, because one of them may say "all of the above".
pub fn display_order(key: &str, count: usize) -> Vec<usize> {
    let mut order: Vec<usize> = (0..count).collect();
    if !embedded_assets::is_own_question(key) {
        order.stable_sort_by_key(|index| format!("{key}/{index}").bytes().fold(SALT, mix));
    }
    order
}

/// The options in display order.
pub fn displayed<'a, T>(key: &str, options: &'a [T]) -> Vec<&'a T> {
    display_order(key, options.len()).into_iter().filter_map(|index| options.get(index)).collect()
}

/// Mixes a byte into the hash. The engine's hash is not used, because printed worksheets must stay valid if
/// that hash changes.
fn mix(hash: u64, byte: u8) -> u64 {
    let product = (hash ^ u64::from(byte)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (product ^ (product >> 29)).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}
