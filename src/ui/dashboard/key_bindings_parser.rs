//! Parses the user's key bindings file. Any error rejects the whole file, since a partly applied keymap would
//! be surprising.
//!
//! ```text
//! ( version: 1, keys: { "sonraki olay": ["ö"], "play": ["p", "Space"], "neden?": ["F"] } )
//! ```

use serde::Deserialize;

use crate::kernel::OrderedMap;
use crate::scenario::diagnostic::{Diagnostic, Diagnostics, PlaceholderValue};
use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::format_version::NewerFormatVersion;
use crate::scenario::source::{FileId, SourceFiles, SourceLocation, Span};
use crate::scenario::syntax_tree::SyntaxNode;
use crate::scenario::syntax_tree::deserializer::{self, DeserializeContext};
use crate::scenario::syntax_tree::spanned::Spanned;
use crate::scenario::{LoadOutcome, ron};
use crate::ui_texts::diagnostics::{
    SecondaryLabel, key_bindings as codes, ron_syntax as ron_codes,
};
use crate::ui_texts::{LocalizedText, fold_case_and_diacritics};

use super::default_key_bindings::{
    BINDINGS, Command, OVERRIDABLE_DEFAULTS, binding_names, find_binding_by_name,
};
use super::effective_keymap::{Keymap, view_for_key};
use super::key_press::{Key, KeyPress, key_names, parse_key};
use super::views::VIEWS;

/// The supported file format version.
pub const VERSION: u32 = 1;

/// Every prompt needs these keys, so they cannot be rebound.
const FIXED_BINDINGS: &[(Command, Key)] = &[
    (Command::In, Key::Enter),
    (Command::Out, Key::Esc),
    (Command::Up, Key::Up),
    (Command::Down, Key::Down),
];
/// Commands that must keep at least one key.
const REQUIRED_COMMANDS: &[Command] = &[Command::Palette, Command::Quit];
/// The keys that cannot be bound with Ctrl, because the terminal treats those combinations as interrupt,
/// suspend, Tab and Enter.
const RESERVED_CTRL_KEYS: &[char] = &['c', 'z', 'i', 'm'];

/// The serialized form of the file.
#[derive(Deserialize)]
#[serde(rename = "File")]
struct BindingsFile {
    #[serde(default = "default_format_version")]
    version: Spanned<u32>,
    #[serde(default)]
    keys: OrderedMap<String, Vec<Spanned<String>>>,
}

fn default_format_version() -> Spanned<u32> {
    Spanned::bare(VERSION)
}

/// Parses a key bindings file.
pub fn parse_bindings_file(name: &str, text: &str) -> LoadOutcome<Keymap> {
    let mut files = SourceFiles::new();
    let id = files.add(name, text);
    let mut parser = BindingsParser { id, diagnostics: Diagnostics::new(), rows: Vec::new() };
    if let Some(file) = files.get(id)
        && let Some(tree) = ron::parse_ron_file(file, id, &mut parser.diagnostics)
    {
        let mut cx = DeserializeContext::new(file, id);
        let parsed: Option<BindingsFile> = deserializer::deserialize_node(&tree, "keys", &mut cx);
        parser.check_file(&tree, parsed, std::mem::take(&mut cx.found));
    }
    let has_errors = parser.diagnostics.has_errors();
    let rows = parser.rows.into_iter();
    let keys = rows.fold(Keymap::default(), |map, row| {
        map.with(row.command, row.keys.into_iter().map(|(press, _)| press).collect())
    });
    let value = (!has_errors).then_some(keys);
    LoadOutcome { value, files, diagnostics: parser.diagnostics.into_sorted() }
}

struct BindingsParser {
    id: FileId,
    diagnostics: Diagnostics,
    rows: Vec<ParsedBinding>,
}

struct ParsedBinding {
    command: Command,
    name: LocalizedText,
    at: Span,
    keys: Vec<(KeyPress, Span)>,
}

impl BindingsParser {
    fn report_diagnostic(&mut self, diagnostic: Diagnostic) {
        self.diagnostics.push(diagnostic);
    }

    fn location(&self, span: Span) -> SourceLocation {
        SourceLocation { file: self.id, span }
    }

    fn check_file(&mut self, tree: &SyntaxNode, parsed: Option<BindingsFile>, shape: Diagnostics) {
        if let Some(later) = NewerFormatVersion::from_tree(tree, VERSION) {
            return self.report_diagnostic(later.to_diagnostic(&codes::KEYS_VERSION, self.id));
        }
        let version =
            parsed.as_ref().map_or_else(default_format_version, |parsed| parsed.version.clone());
        if version.value != VERSION {
            // The rest of the file cannot be validated if its format version is unsupported.
            let location = self.location(version.span);
            let newer = Diagnostic::error(&codes::KEYS_VERSION, location);
            let newer = newer.arg("found", version.value.to_string());
            self.report_diagnostic(newer.arg("known", VERSION.to_string()));
            return;
        }
        self.diagnostics.extend(shape);
        let Some(parsed) = parsed else { return };
        for entry in tree.get("keys").map_or(&[][..], SyntaxNode::entries) {
            if let Some(keys) = parsed.keys.get(&entry.key) {
                self.parse_binding(&entry.key, (entry.key_span, entry.value.span), keys);
            }
        }
        self.check_conflicts();
    }

    fn parse_binding(&mut self, name: &str, (at, list): (Span, Span), keys: &[Spanned<String>]) {
        let Some(row) = find_binding_by_name(name) else {
            self.report_unknown_command(name, at);
            return;
        };
        if let Some(first) = self.rows.iter().find(|other| other.command == row.command) {
            let duplicate = Diagnostic::error(&ron_codes::RON_DUPLICATE, self.location(at));
            let first = self.location(first.at);
            self.report_diagnostic(
                duplicate.arg("key", name).also(first, SecondaryLabel::FirstHere),
            );
            return;
        }
        let mut presses: Vec<(KeyPress, Span)> = Vec::new();
        let mut is_valid = true;
        for key in keys {
            match self.parse_key(key) {
                // Ignore duplicates. `i` and `ı` count as the same key.
                Some(press) if presses.iter().any(|(other, _)| *other == press) => {}
                Some(press) => presses.push((press, key.span)),
                None => is_valid = false,
            }
        }
        let fixed = FIXED_BINDINGS.iter().find(|(command, _)| *command == row.command);
        let fixed = fixed.map(|(_, key)| KeyPress::of(*key));
        let missing = fixed.filter(|key| presses.iter().all(|(press, _)| press != key));
        if let Some(key) = missing.filter(|_| is_valid) {
            self.report_fixed_key(key, row.name, list);
        }
        if keys.is_empty() && REQUIRED_COMMANDS.contains(&row.command) {
            let error = Diagnostic::error(&codes::NO_KEY_LEFT, self.location(list));
            self.report_diagnostic(error.arg("command", PlaceholderValue::Words(row.name)));
        }
        self.rows.push(ParsedBinding { command: row.command, name: row.name, at, keys: presses });
    }

    fn report_unknown_command(&mut self, name: &str, at: Span) {
        let query = fold_case_and_diacritics(name.trim());
        let matches = |name: &LocalizedText| {
            fold_case_and_diacritics(name.tr) == query || fold_case_and_diacritics(name.en) == query
        };
        match VIEWS.iter().position(|view| matches(&view.name)) {
            Some(view) => self.report_view_key(view, at),
            None => {
                let unknown = Diagnostic::error(&codes::NO_SUCH_COMMAND, self.location(at));
                self.report_diagnostic(
                    unknown.arg("name", name).suggest(find_similar_words(name, binding_names())),
                );
            }
        }
    }

    /// Reports an error and returns `None` if the key is unknown or reserved.
    fn parse_key(&mut self, name: &Spanned<String>) -> Option<KeyPress> {
        let (word, location) = (name.value.as_str(), self.location(name.span));
        let Some(press) = parse_key(word).map(KeyPress::plain) else {
            let unknown = Diagnostic::error(&codes::NO_SUCH_KEY, location).arg("name", word);
            self.report_diagnostic(unknown.suggest(find_similar_words(word, key_names())));
            return None;
        };
        if let Some(view) = view_for_key(press) {
            self.report_view_key(view, name.span);
            return None;
        }
        if RESERVED_CTRL_KEYS.iter().any(|ch| press == KeyPress::ctrl(*ch)) {
            let error = Diagnostic::error(&codes::TERMINAL_KEY_RESERVED, location);
            self.report_diagnostic(error.arg("key", press.to_string()));
            return None;
        }
        Some(press)
    }

    fn report_view_key(&mut self, view: usize, at: Span) {
        let Some(view) = VIEWS.get(view) else { return };
        let error = Diagnostic::error(&codes::VIEW_KEY_RESERVED, self.location(at));
        let error = error.arg("key", view.shown_key());
        self.report_diagnostic(error.arg("view", PlaceholderValue::Words(view.name)));
    }

    fn report_fixed_key(&mut self, key: KeyPress, command: LocalizedText, at: Span) {
        let error = Diagnostic::error(&codes::KEY_NOT_REBINDABLE, self.location(at));
        let error = error.arg("key", key.to_string());
        self.report_diagnostic(error.arg("command", PlaceholderValue::Words(command)));
    }

    /// Reports keys that are bound twice, either in the file or by a default that the file does not override.
    fn check_conflicts(&mut self) {
        let rows = std::mem::take(&mut self.rows);
        for (number, row) in rows.iter().enumerate() {
            for (press, at) in &row.keys {
                let has_key =
                    |other: &&ParsedBinding| other.keys.iter().any(|(key, _)| key == press);
                let owner = rows[..number].iter().find(has_key).map(|other| (other.name, other.at));
                let is_default = |command| rows.iter().all(|row| row.command != command);
                let untouched = BINDINGS
                    .iter()
                    .filter(|binding| !OVERRIDABLE_DEFAULTS.contains(&binding.command))
                    .find(|binding| binding.keys.contains(press) && is_default(binding.command))
                    .map(|binding| (binding.command, binding.name));
                match (owner, untouched) {
                    (Some((owner, first)), _) => {
                        self.report_conflict(*press, row.name, owner, *at, Some(first));
                    }
                    (None, Some((command, owner))) if is_fixed_binding(command, *press) => {
                        self.report_fixed_key(*press, owner, *at);
                    }
                    (None, Some((_, owner))) => {
                        self.report_conflict(*press, row.name, owner, *at, None)
                    }
                    (None, None) => {}
                }
            }
        }
        self.rows = rows;
    }

    fn report_conflict(
        &mut self,
        press: KeyPress,
        command: LocalizedText,
        owner: LocalizedText,
        at: Span,
        first: Option<Span>,
    ) {
        let error = Diagnostic::error(&codes::KEY_TAKEN, self.location(at));
        let error =
            error.arg("key", press.to_string()).arg("command", PlaceholderValue::Words(command));
        let error = error.arg("owner", PlaceholderValue::Words(owner));
        let first = self.location(first.unwrap_or_default());
        self.report_diagnostic(error.also_if(first, SecondaryLabel::OtherHere));
    }
}

fn is_fixed_binding(command: Command, press: KeyPress) -> bool {
    FIXED_BINDINGS.iter().any(|(fixed, key)| *fixed == command && press == KeyPress::of(*key))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::render_diagnostics::render_all_with_summary;
    use crate::ui_texts::Lang;

    fn parse_keys(keys: &str) -> LoadOutcome<Keymap> {
        parse_bindings_file("tuslar.ron", &format!("(version: 1, keys: {{{keys}}})"))
    }

    fn diagnostic_codes(loaded: &LoadOutcome<Keymap>) -> Vec<&'static str> {
        loaded.diagnostics.iter().map(|diagnostic| diagnostic.code.code).collect()
    }

    #[test]
    fn accepts_command_names_in_either_language_and_key_bar_labels() {
        let loaded = parse_keys(
            r#""SONRAKİ olay": ["ö", "⇧→"], "play": ["p", "Space"], "neden?": ["F"],
            "save": ["ctrl-s"], "fark": []"#,
        );
        assert_eq!(diagnostic_codes(&loaded), [""; 0]);
        let keys = loaded.value.expect("a map");
        let command_for = |ch| keys.command_of(KeyPress::letter(ch));
        assert_eq!(command_for('ö'), Some(Command::NextFact));
        assert_eq!(
            (command_for('p'), command_for(' ')),
            (Some(Command::Play), Some(Command::Play))
        );
        assert_eq!(
            (command_for('F'), command_for('w'), command_for('f')),
            (Some(Command::Why), None, None)
        );
        assert_eq!(keys.command_of(KeyPress::ctrl('s')), Some(Command::Save));
        assert_eq!(command_for('g'), Some(Command::Goto), "the rest is unchanged");
    }

    #[test]
    fn accepts_empty_files_and_swapped_keys() {
        for text in ["(version: 1)", "()", "(version: 1, keys: {},)"] {
            assert_eq!(parse_bindings_file("t", text).value, Some(Keymap::default()), "{text}");
        }
        let swapped = parse_keys(r#""why": ["f"], "compare": ["w"]"#).value.expect("a map");
        assert_eq!(swapped.command_of(KeyPress::letter('w')), Some(Command::Compare));
    }

    #[test]
    fn duplicate_keys_are_merged() {
        let keys = parse_keys(r#""oynat": ["i", "ı", "İ", "p", "p"]"#).value.expect("a map");
        assert_eq!(keys.keys(Command::Play).len(), 2);
    }

    #[test]
    fn each_error_has_its_code_and_rejects_the_whole_file() {
        let rows = [
            (r#""oynatt": ["p"]"#, "P0901"),
            (r#""oynat": ["Spcae"]"#, "P0902"),
            (r#""oynat": ["⇧Enter"]"#, "P0902"),
            (r#""oynat": ["g"]"#, "P0903"),
            (r#""oynat": ["p"], "neden": ["p"]"#, "P0903"),
            (r#""hızlan": ["ı"], "yavaşla": ["İ"]"#, "P0903"),
            (r#""oynat": ["3"]"#, "P0904"),
            (r#""Raft": ["x"]"#, "P0904"),
            (r#""aç": ["o"]"#, "P0905"),
            (r#""oynat": ["Esc"]"#, "P0905"),
            (r#""yukarı": []"#, "P0905"),
            (r#""komutlar": []"#, "P0906"),
            (r#""quit": []"#, "P0906"),
            (r#""oynat": ["^C"]"#, "P0907"),
            (r#""oynat": ["p"], "play": ["p"]"#, "P0160"),
            (r#""oynat": "p""#, "P0202"),
        ];
        for (keys, code) in rows {
            let loaded = parse_keys(keys);
            assert_eq!((diagnostic_codes(&loaded), loaded.value), (vec![code], None), "{keys}");
        }
        for (text, code) in [
            ("(version: 2, tus: [])", "P0908"),
            ("(version: 1, key: {})", "P0201"),
            ("(1, {\"oynat\": [\"p\"]})", "P0202"),
            ("(version: 1, keys: {\"oynat\": [\"p\"])", "P0151"),
        ] {
            let loaded = parse_bindings_file("t", text);
            assert!(diagnostic_codes(&loaded).contains(&code) && loaded.value.is_none(), "{text}");
        }
    }

    #[test]
    fn errors_show_a_location_and_a_suggestion() {
        let render = |keys: &str, lang| {
            let loaded = parse_keys(keys);
            render_all_with_summary(&loaded.diagnostics, &loaded.files, lang)
        };
        let text = render("\n  \"sonraki oaly\": [\"ö\"]", Lang::Tr);
        for part in ["hata[P0901]", "tuslar.ron:2:3", "^^^^", "`sonraki olay`"] {
            assert!(text.contains(part), "{part} in {text}");
        }
        let text = render("\"play\": [\"g\"]", Lang::En);
        for part in ["`g` would belong to two commands: `play` and `goto`", "`[]` for none"] {
            assert!(text.contains(part), "{part} in {text}");
        }
        let text = render("\"oynat\": [\"p\"],\n\"neden\": [\"p\"]", Lang::Tr);
        assert!(text.contains("tuslar.ron:2:11") && text.contains("öteki burada"), "{text}");
        assert!(render("\"oynat\": [\"Spcae\"]", Lang::Tr).contains("`Space`"));
    }
}
