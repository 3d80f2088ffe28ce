//! For the class report, finds the field that determines a rule's result if the violation has no message.

use crate::simulation_texts::{Key as _, Lang};

use super::object_fields::format_path;
use super::object_rules::{ObjectRule, RuleInputs, find_ingress};
use crate::grader::grading_texts::GradingMessage;

impl ObjectRule {
    /// Describes what makes the rule hold, or what makes it fail.
    pub(crate) fn describe_deciding_field(
        &self,
        inputs: &RuleInputs,
        lang: Lang,
    ) -> Option<String> {
        let violation = self.find_violation(inputs, lang);
        let holds = violation.is_none();
        let fill = |key: GradingMessage, object: &str, other: &str| {
            Some(key.fill(lang, &[("object", object), ("other", other)]))
        };
        match (self, holds) {
            (ObjectRule::Not(rule), _) => rule.describe_deciding_field(inputs, lang),
            (ObjectRule::All(rules) | ObjectRule::Any(rules), _) => rules
                .iter()
                .find(|rule| rule.find_violation(inputs, lang).is_none() == holds)?
                .describe_deciding_field(inputs, lang),
            (ObjectRule::Has(rule), true) => {
                let (object, path, value) = rule.find_match(&inputs.after)?;
                let args = [
                    ("object", object.name()),
                    ("path", format_path(path)),
                    ("value", value.to_string()),
                ];
                Some(GradingMessage::FieldValue.fill(lang, &args))
            }
            (ObjectRule::Publishes(workload), _) => match find_ingress(workload, &inputs.after) {
                Some(ingress) => fill(GradingMessage::Published, workload, &ingress.name()),
                None => fill(GradingMessage::NotPublished, workload, ""),
            },
            (ObjectRule::Selects(rule), false) => {
                fill(GradingMessage::WrongSelection, &rule.service, &rule.workload)
            }
            (ObjectRule::Mounts(rule), false) => {
                fill(GradingMessage::NotMounted, &rule.workload, &rule.claim)
            }
            _ => violation,
        }
    }
}
