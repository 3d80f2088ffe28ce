//! "Did you mean …" suggestions: finds the known word nearest to a mistyped one.
//!
//! Words are compared after [`fold_case_and_diacritics`]ing, so case and diacritics are ignored (`dugum` equals `düğüm`). A
//! transposition counts as one edit.

use crate::simulation_texts::fold_case_and_diacritics;

/// Returns up to three candidates that are similar to `word`, best first.
///
/// A word matches if the edit distance is at most a third of its length (clamped to 1..=3), or if one word is
/// a prefix of the other with at least three characters.
pub fn find_similar_words<'a>(
    word: &str,
    candidates: impl IntoIterator<Item = &'a str>,
) -> Vec<String> {
    let folded = fold_case_and_diacritics(word);
    let length = folded.chars().count();
    if length == 0 || length > 80 {
        return Vec::new();
    }
    let allowed = (length / 3).clamp(1, 3);
    let mut matches: Vec<(usize, &str)> = Vec::new();
    for candidate in
        candidates.into_iter().filter(|candidate| !are_opposite_bounds(word, candidate))
    {
        let other = fold_case_and_diacritics(candidate);
        let other_length = other.chars().count();
        let far = length.abs_diff(other_length) > allowed;
        let distance = if far { usize::MAX } else { strsim::osa_distance(&folded, &other) };
        let is_prefix = length.min(other_length) >= 3 && is_either_prefix_of_other(&folded, &other);
        if distance <= allowed {
            matches.push((distance, candidate));
        } else if is_prefix {
            matches.push((allowed + 1, candidate));
        }
    }
    matches.sort_unstable();
    matches.dedup();
    let best = matches.first().map_or(0, |(distance, _)| *distance);
    let near = matches.into_iter().filter(|(distance, _)| *distance <= best + 1);
    near.take(3).map(|(_, candidate)| candidate.to_owned()).collect()
}

/// Returns the three candidates that are nearest to `word`, even if none is similar. Similar ones come first,
/// and then those that share a part with it, as `drain` does with `node_drain`.
pub fn find_nearest_words<'a>(word: &str, candidates: &[&'a str]) -> Vec<&'a str> {
    let similar = find_similar_words(word, candidates.iter().copied());
    let folded: String = fold_case_and_diacritics(word).chars().take(80).collect();
    let mut ranked = Vec::new();
    for candidate in candidates {
        let rank = similar.iter().position(|other| other == candidate).unwrap_or(similar.len());
        let shares_part = candidate.split('_').any(|part| folded.contains(part));
        let distance = strsim::osa_distance(&folded, candidate);
        ranked.push((rank, !folded.contains(candidate), !shares_part, distance, *candidate));
    }
    ranked.sort_unstable();
    ranked.into_iter().take(3).map(|(.., candidate)| candidate).collect()
}

/// Returns whether one word refers to an upper bound and the other to a lower bound. Suggesting one for the
/// other would reverse the user's intent.
fn are_opposite_bounds(a: &str, b: &str) -> bool {
    let differ = |a: &str, b: &str| a.ends_with("at_most") && b.ends_with("at_least");
    differ(a, b) || differ(b, a)
}

fn is_either_prefix_of_other(a: &str, b: &str) -> bool {
    a.starts_with(b) || b.starts_with(a)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_suggest_the_intended_word() {
        let rows = [
            ("replcas", "replicas"),
            ("contianers", "containers"),
            ("Replicas", "replicas"),
            ("dugum", "düğüm"),
            ("IMAGE", "image"),
            ("container", "containers"),
            ("selctor", "selector"),
        ];
        let candidates = ["replicas", "containers", "düğüm", "image", "selector", "template"];
        for (word, expected) in rows {
            assert_eq!(
                find_similar_words(word, candidates).first().map(String::as_str),
                Some(expected),
                "{word}"
            );
        }
    }

    #[test]
    fn unrelated_word_has_no_suggestions() {
        for word in ["", "zzz", "x", "kubernetes"] {
            assert!(find_similar_words(word, ["replicas", "image", "name"]).is_empty(), "{word}");
        }
    }

    #[test]
    fn ties_are_sorted_alphabetically_and_limited_to_three() {
        assert_eq!(find_similar_words("n2", ["n4", "n3", "n1", "n5"]), ["n1", "n3", "n4"]);
    }
}
