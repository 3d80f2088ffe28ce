//! Reads the live figures that are also steps of a lesson: `{{#sekil ID step}}`.

use prova_book::STAGES;
use serde::{Deserialize, Serialize};

use crate::kernel::{SimTime, Span};
use crate::scenario::scalar_types::Duration;
use crate::scenario::syntax_tree::SyntaxNode;
use crate::simulation_texts::{Key as _, Lang};

use super::directive_parser::Directive;
use super::markdown_to_blocks::TextBlock;
use crate::assets::ron_loader::RonLoader;

crate::texts! {
    /// Why a figure cannot be a step.
    pub enum FigureStepError {
        Unknown {
            tr: "`{name}` diye yerleşik bir şekil yok; adı düzeltin ya da `step` işaretini kaldırın",
            en: "there is no built-in figure `{name}`; correct the name or remove the mark `step`",
        },
        Kind {
            tr: "`{name}` türündeki bir şekil adım olamaz; `map`, `raft` ya da `chart` kullanın",
            en: "a figure of the kind `{name}` cannot be a step; use `map`, `raft` or `chart`",
        },
        Button {
            tr: "bir adımda `{name}` düğmesi olamaz; `switches` içinde kendi düğmenizi tanımlayın",
            en: "a step cannot have the button `{name}`; define a button of your own in `switches`",
        },
        Given {
            tr: "adım olan bir şekilde `given` kullanılamaz; o adımları senaryoya yazın",
            en: "a figure that is a step cannot have `given`; put those steps into the scenario",
        },
    }
}

/// An author-defined fault and its repair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Switch {
    pub id: String,
    /// The button label.
    pub say: String,
    /// The steps, in scenario syntax.
    pub steps: Vec<String>,
    /// The label of the repair button; empty if the action is repeatable.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub undo: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub undo_steps: Vec<String>,
}

/// A run that the student changes with buttons.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FigureStep {
    pub id: String,
    pub scenario: String,
    /// The dashboard's view, such as `raft:votes`.
    pub view: String,
    /// The time at which the step opens and the scenario's script ends.
    pub still: SimTime,
    /// The virtual time that passes in a second of playback.
    pub pace: Span,
    /// The keys of the buttons, such as `node:n2`.
    pub buttons: Vec<String>,
    pub switches: Vec<Switch>,
    pub caption: Vec<TextBlock>,
    /// The written answer to the caption's question. May be empty.
    pub answer: Vec<TextBlock>,
}

/// The fields of a figure that decide whether the terminal can show it.
#[derive(Clone, Debug)]
pub struct FigureControls {
    pub kind: String,
    pub buttons: Vec<String>,
    pub switches: Vec<Switch>,
    pub given: Vec<String>,
}

impl FigureControls {
    /// Errors: the terminal lacks the figure's picture or one of its buttons.
    pub fn check(&self, lang: Lang) -> Result<(), String> {
        let prefixes: &[&str] = match self.kind.as_str() {
            "map" => &["node:"],
            "raft" => &["leader", "etcd-"],
            "chart" => &[],
            kind => return Err(FigureStepError::Kind.fill(lang, &[("name", kind)])),
        };
        for key in &self.buttons {
            let is_switch = self.switches.iter().any(|switch| switch.id == *key);
            if !is_switch && !prefixes.iter().any(|prefix| key.starts_with(prefix)) {
                return Err(FigureStepError::Button.fill(lang, &[("name", key)]));
            }
        }
        if !self.given.is_empty() {
            return Err(FigureStepError::Given.text(lang).to_owned());
        }
        Ok(())
    }
}

/// The id of the figure, if the directive is a figure with the mark `step`.
pub fn step_figure_id<'t>(directive: &Directive<'t>) -> Option<&'t str> {
    let mut words = directive.args.split_whitespace();
    let id = words.next()?;
    (directive.word == "sekil" && words.any(|mark| mark == "step")).then_some(id)
}

/// Loads a figure without its caption and its answer, which are part of the chapter's text.
///
/// Errors: no stage file has the figure, or it cannot be a step.
pub(super) fn load_figure_step(id: &str, lang: Lang) -> Result<FigureStep, String> {
    let unknown = || FigureStepError::Unknown.fill(lang, &[("name", id)]);
    let (file_name, figure) = find_figure(id).ok_or_else(unknown)?;
    let mut controls = FigureControls {
        kind: text_field(&figure, "kind").to_owned(),
        buttons: text_list(&figure, "buttons"),
        switches: list_field(&figure, "switches").iter().map(parse_switch).collect(),
        given: text_list(&figure, "given"),
    };
    controls.check(lang)?;
    if lang == Lang::En {
        translate_labels(&mut controls.switches, file_name);
    }
    let field = |key| text_field(&figure, key);
    let span = |key| field(key).parse::<Duration>().map_or(Span::ZERO, |duration| duration.0);
    let view = match (controls.kind.as_str(), field("layer")) {
        ("chart", _) => "metrics".to_owned(),
        (kind, "") => kind.to_owned(),
        (kind, layer) => format!("{kind}:{layer}"),
    };
    Ok(FigureStep {
        id: id.to_owned(),
        scenario: field("run").to_owned(),
        view,
        still: SimTime::ZERO + span("still"),
        pace: span("pace"),
        buttons: controls.buttons,
        switches: controls.switches,
        caption: Vec::new(),
        answer: Vec::new(),
    })
}

fn text_field<'n>(node: &'n SyntaxNode, key: &str) -> &'n str {
    node.get(key).and_then(SyntaxNode::text).unwrap_or_default()
}

fn list_field<'n>(node: &'n SyntaxNode, key: &str) -> &'n [SyntaxNode] {
    node.get(key).map(SyntaxNode::items).unwrap_or_default()
}

fn text_list(node: &SyntaxNode, key: &str) -> Vec<String> {
    list_field(node, key).iter().filter_map(SyntaxNode::text).map(str::to_owned).collect()
}

fn parse_switch(node: &SyntaxNode) -> Switch {
    Switch {
        id: text_field(node, "id").to_owned(),
        say: text_field(node, "say").to_owned(),
        steps: text_list(node, "steps"),
        undo: text_field(node, "undo").to_owned(),
        undo_steps: text_list(node, "undo_steps"),
    }
}

fn parse_stage_file(name: &str) -> Option<SyntaxNode> {
    let mut loader = RonLoader::default();
    let file = loader.add_source_file(name, STAGES.get_file(name)?.contents_utf8()?);
    loader.parse_tree(file)
}

/// The name of the stage file that defines a figure, and the definition. Any page may show any figure.
fn find_figure(id: &str) -> Option<(&'static str, SyntaxNode)> {
    let has_id = |figure: &&SyntaxNode| text_field(figure, "id") == id;
    STAGES.files().find_map(|file| {
        // Searching the text is much cheaper than parsing every file.
        if !file.contents_utf8()?.contains(id) {
            return None;
        }
        let name = file.path().to_str()?;
        let tree = parse_stage_file(name)?;
        Some((name, tree.get("figures")?.items().iter().find(has_id)?.clone()))
    })
}

fn translate_labels(switches: &mut [Switch], file_name: &str) {
    let Some(overlay) = parse_stage_file(&format!("en/{file_name}")) else { return };
    for label in switches.iter_mut().flat_map(|switch| [&mut switch.say, &mut switch.undo]) {
        if let Some(english) = overlay.get(label).and_then(SyntaxNode::text) {
            english.clone_into(label);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figure_that_the_terminal_cannot_show_is_refused_with_the_reason() {
        for (id, reason) in [
            ("nowhere", "no built-in figure `nowhere`"),
            ("kume", "the kind `architecture`"),
            ("sessiz-dugum", "the button `link:n3`"),
        ] {
            let error = load_figure_step(id, Lang::En).expect_err(id);
            assert!(error.contains(reason), "{error}");
        }
    }
}
