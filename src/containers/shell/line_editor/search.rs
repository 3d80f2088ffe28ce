//! Ctrl-R: the incremental search backward through the history.

use super::{EditKey, LineEditor};

#[derive(Debug)]
pub(super) struct Search {
    query: String,
    /// The index of the entry on the line, or the length of the history before the first match.
    index: usize,
    has_failed: bool,
    /// The line before the search, which Ctrl-G brings back.
    draft: String,
}

impl LineEditor {
    pub fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// The text in front of the line: the search's label, or else `prompt`.
    pub fn label(&self, prompt: &str) -> String {
        let Some(Search { query, has_failed, .. }) = &self.search else { return prompt.to_owned() };
        let state = if *has_failed { "failed " } else { "" };
        format!("({state}reverse-i-search)`{query}': ")
    }

    /// Ends a search, and leaves its match on the line. Up and Down go on from that entry.
    pub fn end_search(&mut self) {
        let Some(search) = self.search.take() else { return };
        if search.index < self.history.entries().len() {
            self.recalled = Some((search.index, search.draft));
        }
        if !search.query.is_empty() {
            self.last_query = search.query;
        }
    }

    pub(super) fn begin_search(&mut self) {
        self.search = Some(Search {
            query: String::new(),
            index: self.history.entries().len(),
            has_failed: false,
            draft: format!("{}{}", self.before, self.after),
        });
    }

    /// Returns whether a search has taken the key. Any other key ends the search, and then edits the match.
    pub(super) fn handle_search_key(&mut self, key: EditKey) -> bool {
        let Some(search) = &mut self.search else { return false };
        let shown = search.index;
        if let EditKey::Insert(ch) = key {
            search.query.push(ch);
            self.find_match(shown + 1, false);
        } else if let EditKey::Backspace | EditKey::Ctrl('h') = key {
            search.query.pop();
            self.find_match(usize::MAX, false);
        } else if key == EditKey::Ctrl('r') {
            let is_next = !search.query.is_empty();
            if !is_next {
                search.query.clone_from(&self.last_query);
            }
            self.find_match(shown, is_next);
        } else if key == EditKey::Ctrl('g') {
            (self.before, self.after) = (std::mem::take(&mut search.draft), String::new());
            self.search = None;
        } else {
            self.end_search();
            return false;
        }
        true
    }

    /// Shows the newest match before the entry `end`, with the cursor at the matching text.
    fn find_match(&mut self, end: usize, skips_shown_text: bool) {
        let Some(search) = &mut self.search else { return };
        search.has_failed = false;
        if search.query.is_empty() {
            return;
        }
        let entries = self.history.entries();
        let skipped = entries.get(search.index).filter(|_| skips_shown_text);
        for (index, entry) in entries.iter().enumerate().take(end).rev() {
            if Some(entry) != skipped
                && let Some(offset) = entry.rfind(&search.query)
            {
                search.index = index;
                (self.before, self.after) =
                    (entry[..offset].to_owned(), entry[offset..].to_owned());
                return;
            }
        }
        search.has_failed = true;
    }
}
