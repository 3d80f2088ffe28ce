//! What a check observed, as values. The sentence is written when it is shown.

use std::fmt;

use crate::narration::number_format::format_tenths;
use crate::narration::observed_values::{describe_requests, describe_value};
use crate::runner::{ObservedRequests, ObservedValue};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::{Key as _, Lang};

use super::failure_details::FailureDetail;
use super::grading_texts::GradingMessage;

/// What a check, a rule or a question observed. `Display` writes the sentence.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct CheckObservation {
    finding: Finding,
    /// Clauses that follow the finding, such as the error of a refused object.
    details: Vec<String>,
    /// Whether output is shortened, and a latency that was not measured is omitted. JSON reports have both whole.
    is_brief: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
enum Finding {
    #[default]
    Nothing,
    /// The feedback of a rule or a question, or a consequence that is told instead of a value.
    Message(String),
    /// The value that violated an expectation.
    Value { value: ObservedValue, has_availability_bound: bool, lang: Lang },
    /// What a command of the grader printed instead of the expected output.
    Output { command: String, output: String, lang: Lang },
}

impl CheckObservation {
    pub(super) fn of_value(value: ObservedValue, expectation: &Expectation, lang: Lang) -> Self {
        let has_availability_bound = matches!(expectation, Expectation::Requests(spec) if spec.availability_at_least.is_some());
        Self { finding: Finding::Value { value, has_availability_bound, lang }, ..Self::default() }
    }

    pub(super) fn of_output(command: &str, output: &str, lang: Lang) -> Self {
        let finding =
            Finding::Output { command: command.to_owned(), output: output.to_owned(), lang };
        Self { finding, ..Self::default() }
    }

    /// Whether there is nothing to tell.
    pub fn is_empty(&self) -> bool {
        self.to_string().is_empty()
    }

    /// The value that violated the check's expectation, unless something else is told instead.
    pub(super) fn value(&self) -> Option<&ObservedValue> {
        let Finding::Value { value, .. } = &self.finding else { return None };
        Some(value)
    }

    pub(super) fn add_detail(&mut self, detail: String) {
        self.details.push(detail);
    }

    pub(super) fn shorten(&mut self) {
        self.is_brief = true;
    }

    fn describe_finding(&self) -> String {
        match &self.finding {
            Finding::Nothing => String::new(),
            Finding::Message(message) => message.clone(),
            Finding::Output { command, output, lang } => {
                let output = if self.is_brief { summarize_output(output) } else { output.clone() };
                GradingMessage::OtherOutput
                    .fill(*lang, &[("command", command), ("output", &output)])
            }
            Finding::Value { value, has_availability_bound, lang } => {
                let Some(requests) = value.requests() else { return describe_value(value, *lang) };
                let counts =
                    describe_requests(requests, requests.p99.is_some() || !self.is_brief, *lang);
                match answered_per_mille(requests) {
                    Some(tenths) if *has_availability_bound => {
                        let args = [("percent", format_tenths(*lang, tenths)), ("counts", counts)];
                        FailureDetail::Availability.fill(*lang, &args)
                    }
                    _ => counts,
                }
            }
        }
    }
}

impl From<String> for CheckObservation {
    fn from(message: String) -> Self {
        Self { finding: Finding::Message(message), ..Self::default() }
    }
}

impl fmt::Display for CheckObservation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut clauses = vec![self.describe_finding()];
        clauses.retain(|finding| !finding.is_empty());
        clauses.extend(self.details.iter().cloned());
        f.write_str(&clauses.join("; "))
    }
}

/// Rounds down, so that a share just below its bound does not look sufficient.
fn answered_per_mille(requests: &ObservedRequests) -> Option<u64> {
    requests.served.checked_mul(1_000)?.checked_div(requests.served.checked_add(requests.lost)?)
}

/// Shortens a command's output to fit into a sentence. An HTML page is replaced by its title.
fn summarize_output(output: &str) -> String {
    const CHARS_MAX: usize = 200;
    let title = output.split_once("<title>").and_then(|(_, rest)| rest.split_once("</title>"));
    let words: Vec<&str> = title.map_or(output, |(title, _)| title).split_whitespace().collect();
    let mut line = words.join(" ");
    if let Some((end, _)) = line.char_indices().nth(CHARS_MAX) {
        line.replace_range(end.., "…");
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shortened(mut observation: CheckObservation) -> String {
        observation.shorten();
        observation.to_string()
    }

    #[test]
    fn shortening_keeps_the_details_after_a_long_output() {
        let page = "<html>\n<title>403  Forbidden</title>\n</html>";
        let mut observation = CheckObservation::of_output("kubectl exec a", page, Lang::En);
        observation.add_detail("an object was refused".to_owned());
        assert!(observation.to_string().contains(page));
        assert_eq!(
            shortened(observation),
            "`kubectl exec a` printed something other than expected: 403 Forbidden; an object was refused"
        );
    }

    #[test]
    fn shortening_omits_only_a_latency_that_was_not_measured() {
        let requests = ObservedRequests { served: 2, lost: 1, ..ObservedRequests::default() };
        let value = ObservedValue::Requests(Box::new(requests));
        let finding = Finding::Value { value, has_availability_bound: true, lang: Lang::En };
        let observation = CheckObservation { finding, ..CheckObservation::default() };
        assert_eq!(
            observation.to_string(),
            "66.6% answered; 2 requests served, 1 lost; p99 latency -"
        );
        assert_eq!(shortened(observation), "66.6% answered; 2 requests served, 1 lost");

        let message = "the value is `; p99 latency -`";
        assert_eq!(shortened(message.to_owned().into()), message);
    }
}
