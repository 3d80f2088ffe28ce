//! The API requests view (İstek): the latest calls to the API servers, and the stages of one call.

use crate::api::Kind;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::dashboard::flow_diagram_model::FlowDiagram;
use crate::dashboard::page_model::{
    Block, ChainLink, Page, PageRow, Role, SizeTier, Table, Target, Text,
};
use crate::dashboard::view_context::ViewContext;
use crate::kernel::{EventId, Span};
use crate::narration::{fact_sentence, number_format};
use crate::observe::LoggedCall;
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::api_requests as words;
use crate::ui_texts::dashboard::views::api_requests::RequestViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::AccessControlFlowText;
use crate::wire::api::StatusReason;
use crate::wire::observer_notes::{AuthFailureDetails, CallNote};

use super::View;
use super::diagrams::api_call_diagram;
use super::shared_helpers::{display_key, linked_row, numeric_column, text_column};

const MAX_ROWS: usize = 200;
/// How long a user's call stays highlighted despite later calls from components.
const HIGHLIGHT_DURATION: Span = Span::secs(10);

pub(super) const VIEW: View =
    View::new("request", Some('8'), (words::NAME, words::HINT), build_page)
        .with_selection_highlight()
        .with_kubernetes_required();

fn build_page(cx: &ViewContext<'_>) -> Page {
    let label = |key: RequestViewText| key.text(cx.lang);
    let columns = vec![
        text_column(label(RequestViewText::Time), SizeTier::Small, 10, 0),
        text_column(label(RequestViewText::User), SizeTier::Small, 14, 1),
        text_column(label(RequestViewText::Verb), SizeTier::Small, 6, 0),
        text_column(label(RequestViewText::Kind), SizeTier::Normal, 8, 0),
        text_column(label(RequestViewText::Object), SizeTier::Small, 14, 2),
        text_column(label(RequestViewText::Outcome), SizeTier::Small, 8, 0),
        numeric_column(label(RequestViewText::Took), SizeTier::Wide, 7),
    ];
    // Most calls are Lease renewals, so show only the newest one.
    let mut renewals = 0;
    let calls = cx.seen.message_log.calls().rev().filter(|call| {
        let is_selected = cx.chosen == Some(&Target::Call(call.note.request));
        let is_collapsed = cx.filter.is_empty() && is_lease_renewal(&call.note) && !is_selected;
        renewals += u64::from(is_collapsed);
        !is_collapsed || renewals == 1
    });
    let rows = calls.map(|call| (call, call_row(cx, call)));
    let matches = |(call, row): &(&LoggedCall, PageRow)| {
        let cells: Vec<String> = row.cells.iter().map(Text::letters).collect();
        let (user, result) = (&call.note.user, outcome_text(cx, &call.note).letters());
        let line = format!("{} {user} {} {result}", cells.join(" "), display_key(&call.note.key));
        cx.filter.lets_through(&line)
    };
    let mut rows: Vec<(&LoggedCall, PageRow)> = rows.filter(matches).take(MAX_ROWS).collect();
    let notable = || {
        rows.iter()
            .position(|(call, _)| !is_lease_renewal(&call.note) && call.note.kind != Kind::Event)
    };
    let now =
        rows.iter().position(|(call, _)| should_highlight(cx, call)).or_else(notable).unwrap_or(0);
    if let Some((_, row)) = rows.get_mut(now) {
        row.now = true;
    }
    let selected = rows.iter().find(|(_, row)| row.target.as_ref() == cx.chosen);
    let diagram =
        selected.or(rows.get(now)).map(|(call, _)| api_call_diagram::call_diagram(cx, &call.note));
    let rows: Vec<PageRow> = rows.into_iter().rev().map(|(_, row)| row).collect();
    let empty = if cx.filter.text.is_empty() {
        label(RequestViewText::NoCalls).to_owned()
    } else {
        RequestViewText::NothingFits.fill(cx.lang, &[("filter", cx.filter.text.as_str())])
    };
    let args = [("shown", number_format::format_count(cx.lang, rows.len() as u64))];
    let prose = Text::new(Role::Faint, label(RequestViewText::HowToRead));
    let list = [Block::Prose(vec![prose]), Block::Table(Table { columns, rows, empty })];
    let mut title = Text::new(Role::Faint, RequestViewText::Shown.fill(cx.lang, &args));
    if renewals > 1 {
        let args = [("count", number_format::format_count(cx.lang, renewals - 1))];
        title =
            title.and(Role::Faint, format!(" · {}", RequestViewText::Folded.fill(cx.lang, &args)));
    }
    Page { title, blocks: diagram.map(Block::Diagram).into_iter().chain(list).collect() }
}

/// Whether a component is renewing its Lease or checking if it is free.
fn is_lease_renewal(note: &CallNote) -> bool {
    let is_routine = note.kind == Kind::Lease && ["get", "update"].contains(&note.verb);
    is_routine && note.refused.is_none() && note.user.starts_with("system:")
}

/// Whether the call is recent and either came from a user or was denied.
fn should_highlight(cx: &ViewContext<'_>, call: &LoggedCall) -> bool {
    let is_notable = call.note.denial.is_some() || !call.note.user.starts_with("system:");
    is_notable && cx.run.now().since(call.at) <= HIGHLIGHT_DURATION
}

fn call_row(cx: &ViewContext<'_>, call: &LoggedCall) -> PageRow {
    let note = &call.note;
    // In a narrow column the system namespace would hide the name.
    let name = match &note.key {
        key if (key.namespace == NS_KUBE_SYSTEM || note.kind == Kind::Lease)
            && !key.name.is_empty() =>
        {
            key.name.to_string()
        }
        _ => object_name(cx, note),
    };
    let cells = vec![
        Text::new(Role::Faint, number_format::format_timestamp(cx.lang, call.at)),
        Text::plain(api_call_diagram::short_user_name(&note.user)),
        Text::plain(note.verb),
        Text::plain(kind_with_subresource(note)),
        Text::plain(name),
        compact_outcome_text(cx, note),
        Text::plain(number_format::format_span(cx.lang, note.took)),
    ];
    linked_row(Target::Call(note.request), cells)
}

/// Formats the call's kind with its subresource, so that an eviction is not mistaken for a pod creation.
fn kind_with_subresource(note: &CallNote) -> String {
    match note.part {
        "" => note.kind.name().to_owned(),
        part => format!("{}/{part}", note.kind.name()),
    }
}

fn object_name(cx: &ViewContext<'_>, note: &CallNote) -> String {
    match note.key.name.as_str() {
        "" => RequestViewText::All.text(cx.lang).to_owned(),
        _ => display_key(&note.key),
    }
}

fn success_text(cx: &ViewContext<'_>, label: &str) -> Text {
    Text::new(Role::Good, format!("{} {label}", if cx.ascii { "+" } else { "✔" }))
}

/// A narrow list shows only the status code of a rejection, to leave space for names.
fn compact_outcome_text(cx: &ViewContext<'_>, note: &CallNote) -> Text {
    match note.refused.as_ref().filter(|_| cx.tier < SizeTier::Wide) {
        Some((reason, _)) => Text::state(Role::Bad, reason.code().to_string(), cx.ascii),
        None => outcome_text(cx, note),
    }
}

fn outcome_text(cx: &ViewContext<'_>, note: &CallNote) -> Text {
    let Some((reason, _)) = &note.refused else {
        return success_text(cx, RequestViewText::Fine.text(cx.lang));
    };
    let args = [("code", reason.code().to_string()), ("reason", format!("{reason:?}"))];
    Text::state(Role::Bad, RequestViewText::Refused.fill(cx.lang, &args), cx.ascii)
}

/// Shows a call's user, request and stages.
pub(super) fn call_detail_page(cx: &ViewContext<'_>, id: EventId) -> Page {
    let Some(call) = cx.seen.message_log.call(id) else {
        let text = Text::state(Role::Unknown, RequestViewText::Gone.text(cx.lang), cx.ascii);
        return Page { title: Text::default(), blocks: vec![Block::Prose(vec![text])] };
    };
    let heading = |key: RequestViewText| Block::Heading(Text::new(Role::Title, key.text(cx.lang)));
    let note = &call.note;
    let diagram =
        FlowDiagram { target: Some(Target::Call(id)), ..api_call_diagram::call_diagram(cx, note) };
    let mut blocks = vec![Block::Diagram(diagram), Block::Pairs(call_properties(cx, call))];
    blocks.extend(super::details::request_details::changed_field_blocks(cx, note));
    blocks.extend([heading(RequestViewText::Stages), stage_table(cx, note)]);
    if !note.admitted.is_empty() {
        blocks.extend([heading(RequestViewText::Plugins), admission_plugin_table(cx, note)]);
    }
    blocks.extend([heading(RequestViewText::Further), Block::Chain(related_links(cx, call))]);
    Page { title: format_call_title(cx, note), blocks }
}

fn format_call_title(cx: &ViewContext<'_>, note: &CallNote) -> Text {
    let (verb, user) = (note.verb, &note.user);
    Text::new(
        Role::Strong,
        format!("{verb} {} {} ({user})", kind_with_subresource(note), object_name(cx, note)),
    )
}

/// Explains a call's outcome and cause. `None` if the call is no longer recorded.
pub(super) fn explain_call(cx: &ViewContext<'_>, id: EventId) -> Option<Page> {
    let note = &cx.seen.message_log.call(id)?.note;
    let mut blocks = vec![Block::Prose(vec![api_call_diagram::summarize_call(cx, note)])];
    let reasons = rejection_details(note).into_iter();
    blocks.push(Block::Pairs(
        reasons.map(|(key, text)| (key.text(cx.lang).to_owned(), text)).collect(),
    ));
    if let Some(fact) = cx.seen.facts.behind(id) {
        let heading = Text::new(Role::Title, AccessControlFlowText::SentFor.text(cx.lang));
        blocks.extend([Block::Heading(heading), super::why::fact_cause_chain(cx, fact)]);
    }
    Some(Page { title: format_call_title(cx, note), blocks })
}

/// Returns the error message for a rejected request, followed by any details of the denial that the API
/// server did not send to the client.
fn rejection_details(note: &CallNote) -> Vec<(RequestViewText, Text)> {
    let message = note
        .refused
        .iter()
        .map(|(_, message)| (RequestViewText::Said, Text::new(Role::Bad, message.as_str())));
    message.chain(note.denial.iter().flat_map(|denial| denial_details(denial))).collect()
}

fn call_properties(cx: &ViewContext<'_>, call: &LoggedCall) -> Vec<(String, Text)> {
    let note = &call.note;
    let moment = |at| Text::plain(number_format::format_timestamp(cx.lang, at));
    let mut pairs = vec![
        (RequestViewText::Outcome, outcome_text(cx, note)),
        (RequestViewText::User, Text::plain(note.user.as_str())),
        (RequestViewText::Server, Text::plain(cx.seen.directory.name(call.server).as_str())),
        (RequestViewText::Arrived, moment(call.at.saturating_sub(note.took))),
        (RequestViewText::Answered, moment(call.at)),
        (RequestViewText::Took, Text::plain(number_format::format_span(cx.lang, note.took))),
    ];
    // On a small screen, omit the server and arrival time to fit the stages.
    if cx.tier < SizeTier::Wide {
        pairs.retain(|(key, _)| !matches!(key, RequestViewText::Server | RequestViewText::Arrived));
    }
    if note.version > 0 {
        pairs.push((RequestViewText::Version, Text::plain(note.version.to_string())));
    }
    pairs.extend(rejection_details(note));
    pairs.into_iter().map(|(key, text)| (key.text(cx.lang).to_owned(), text)).collect()
}

/// The details of a 401 or 403 that the server does not return to the caller.
fn denial_details(denial: &AuthFailureDetails) -> Vec<(RequestViewText, Text)> {
    let mut pairs = Vec::new();
    if denial.reason == StatusReason::Unauthorized {
        pairs.push((RequestViewText::Log, Text::plain(denial.log.as_str())));
    }
    let authorizers: Vec<String> =
        denial.asked.iter().map(|(name, message)| format!("{name}: {message}")).collect();
    if !authorizers.is_empty() {
        pairs.push((RequestViewText::Asked, Text::plain(authorizers.join(" → "))));
    }
    if !denial.enough.is_empty() {
        pairs.push((RequestViewText::Searched, Text::plain(denial.rules.len().to_string())));
        pairs.push((RequestViewText::Enough, Text::plain(denial.enough.as_str())));
    }
    // Rules that apply to the same resource are the most useful for showing which permission is missing.
    let resource = format!("\"{}", denial.object.0.plural());
    for (source, rule) in denial.rules.iter().filter(|(_, rule)| rule.contains(&resource)) {
        pairs.push((
            RequestViewText::Rule,
            Text::plain(rule.as_str()).and(Role::Faint, format!("  {source}")),
        ));
    }
    pairs
}

/// Links to the call's message, object and server.
fn related_links(cx: &ViewContext<'_>, call: &LoggedCall) -> Vec<ChainLink> {
    let note = &call.note;
    let arrived = call.at.saturating_sub(note.took);
    let link = |target: Target, at, text: String| ChainLink {
        target: Some(target),
        depth: 0,
        at: number_format::format_timestamp(cx.lang, at),
        text: Text::plain(text),
    };
    let message = RequestViewText::ItsMessage.text(cx.lang).to_owned();
    let mut links = vec![link(Target::Message(note.request), arrived, message)];
    if !note.key.name.is_empty() {
        let name = fact_sentence::object_name(note.kind, &note.key);
        links.push(link(Target::Object(note.kind, note.key.clone()), call.at, name));
    }
    let server = cx.seen.directory.name(call.server).to_string();
    links.push(link(Target::Process(call.server), call.at, server));
    links
}

/// The stages of an API call, in processing order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum CallStage {
    Authenticate,
    Authorize,
    Queue,
    Admission,
    Validation,
    Storage,
}

impl CallStage {
    pub(super) const ALL: [CallStage; 6] = [
        CallStage::Authenticate,
        CallStage::Authorize,
        CallStage::Queue,
        CallStage::Admission,
        CallStage::Validation,
        CallStage::Storage,
    ];

    /// The stage's name in a [`CallNote`].
    const fn recorded_name(self) -> &'static str {
        match self {
            CallStage::Authenticate => "authenticate",
            CallStage::Authorize => "authorize",
            CallStage::Queue => "queue",
            CallStage::Admission => "admission",
            CallStage::Validation => "validation",
            CallStage::Storage => "storage",
        }
    }

    /// The stage's display name and description.
    const fn name_and_description(self) -> (RequestViewText, RequestViewText) {
        match self {
            CallStage::Authenticate => {
                (RequestViewText::Authenticate, RequestViewText::AuthenticateDoes)
            }
            CallStage::Authorize => (RequestViewText::Authorize, RequestViewText::AuthorizeDoes),
            CallStage::Queue => (RequestViewText::Queue, RequestViewText::QueueDoes),
            CallStage::Admission => (RequestViewText::Admission, RequestViewText::AdmissionDoes),
            CallStage::Validation => (RequestViewText::Validation, RequestViewText::ValidationDoes),
            CallStage::Storage => (RequestViewText::Storage, RequestViewText::StorageDoes),
        }
    }
}

fn last_recorded_stage(note: &CallNote) -> CallStage {
    let is_recorded =
        |stage: &CallStage| note.stages.iter().any(|(name, _)| *name == stage.recorded_name());
    CallStage::ALL.into_iter().rev().find(is_recorded).unwrap_or(CallStage::Authenticate)
}

pub(super) fn is_read_only(note: &CallNote) -> bool {
    matches!(note.verb, "get" | "list" | "watch")
}

/// Whether the API server handled the request without contacting etcd.
pub(super) fn is_from_cache(note: &CallNote) -> bool {
    last_recorded_stage(note) < CallStage::Storage
}

/// The stage that rejected a call.
///
/// The request log omits stages that took no time, and an etcd result (not found, already exists or version
/// conflict) can return a request to an earlier stage. If the last recorded stage is ambiguous, the status
/// reason determines the stage.
pub(super) fn find_rejection_stage(note: &CallNote, reason: StatusReason) -> CallStage {
    let last = last_recorded_stage(note);
    if note.admitted.iter().any(|plugin| plugin.refused) {
        return CallStage::Admission;
    }
    match reason {
        StatusReason::Unauthorized => CallStage::Authenticate,
        // Disruption budgets are checked during admission. Otherwise, 429 means a full queue.
        StatusReason::TooManyRequests if note.part == "eviction" => CallStage::Admission,
        StatusReason::TooManyRequests => CallStage::Queue,
        StatusReason::Forbidden if last <= CallStage::Authorize => CallStage::Authorize,
        StatusReason::Forbidden => CallStage::Admission,
        // The namespace of a new object is looked up during admission.
        StatusReason::NotFound if note.verb == "create" => CallStage::Admission,
        StatusReason::BadRequest | StatusReason::Invalid => CallStage::Validation,
        StatusReason::NotFound
        | StatusReason::AlreadyExists
        | StatusReason::Conflict
        | StatusReason::Expired
        | StatusReason::InternalError
        | StatusReason::ServiceUnavailable
        | StatusReason::Timeout
        | StatusReason::ConnectionLost => CallStage::Storage,
    }
}

/// Lists each change or rejection by an admission plugin.
fn admission_plugin_table(cx: &ViewContext<'_>, note: &CallNote) -> Block {
    let columns = vec![
        text_column(RequestViewText::Plugin.text(cx.lang), SizeTier::Small, 24, 0),
        text_column(RequestViewText::Did.text(cx.lang), SizeTier::Small, 24, 1),
    ];
    let refused = || Text::state(Role::Bad, RequestViewText::RefusedHere.text(cx.lang), cx.ascii);
    let rows = note.admitted.iter().flat_map(|plugin| {
        let changes = plugin.did.iter().map(|change| Text::plain(change.as_str()));
        let lines = changes.chain(plugin.refused.then(refused));
        lines.enumerate().map(|(index, change)| {
            let name = Text::new(Role::Strong, if index == 0 { plugin.plugin } else { "" });
            PageRow { target: None, cells: vec![name, change], now: false }
        })
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// Returns the time that a call spent in a stage. Any time not accounted for is attributed to the last stage.
fn stage_duration(note: &CallNote, stage: CallStage, last: CallStage) -> Span {
    let duration_of = |stage: CallStage| {
        let found = note.stages.iter().find(|(name, _)| *name == stage.recorded_name());
        found.map_or(Span::ZERO, |(_, span)| *span)
    };
    if stage != last {
        return duration_of(stage);
    }
    let before = CallStage::ALL.into_iter().filter(|earlier| *earlier < stage);
    note.took.saturating_sub(before.fold(Span::ZERO, |sum, earlier| sum + duration_of(earlier)))
}

fn stage_table(cx: &ViewContext<'_>, note: &CallNote) -> Block {
    let label = |key: RequestViewText| key.text(cx.lang);
    let columns = vec![
        text_column(label(RequestViewText::Stage), SizeTier::Small, 18, 0),
        text_column(label(RequestViewText::Verdict), SizeTier::Small, 12, 0),
        numeric_column(label(RequestViewText::Took), SizeTier::Small, 7),
        text_column(label(RequestViewText::Does), SizeTier::Wide, 24, 1),
    ];
    let refused = note.refused.as_ref().map(|(reason, _)| find_rejection_stage(note, *reason));
    let rows = CallStage::ALL.into_iter().map(|stage| {
        let (name, description) = stage.name_and_description();
        let (verdict, duration) = stage_result(cx, note, (stage, refused));
        let duration = duration.map_or_else(
            || "-".to_owned(),
            |duration| number_format::format_span(cx.lang, duration),
        );
        let name = Text::new(Role::Strong, label(name));
        let cells = vec![
            name.and(Role::Faint, format!("  {}", stage.recorded_name())),
            verdict,
            Text::plain(duration),
            Text::new(Role::Faint, label(description)),
        ];
        PageRow { target: None, cells, now: refused == Some(stage) }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// A stage's result and duration.
fn stage_result(
    cx: &ViewContext<'_>,
    note: &CallNote,
    (stage, refused): (CallStage, Option<CallStage>),
) -> (Text, Option<Span>) {
    let dash = if cx.ascii { "-" } else { "–" };
    let faint =
        |key: RequestViewText| Text::new(Role::Faint, format!("{dash} {}", key.text(cx.lang)));
    let is_skipped =
        matches!(stage, CallStage::Admission | CallStage::Validation) && is_read_only(note);
    match refused {
        Some(refusing) if stage > refusing => (faint(RequestViewText::NotReached), None),
        Some(refusing) if stage == refusing => {
            let text = Text::state(Role::Bad, RequestViewText::RefusedHere.text(cx.lang), cx.ascii);
            (text, Some(stage_duration(note, stage, refusing)))
        }
        Some(_) | None if is_skipped => (faint(RequestViewText::NotNeeded), None),
        Some(refusing) => (
            success_text(cx, RequestViewText::Passed.text(cx.lang)),
            Some(stage_duration(note, stage, refusing)),
        ),
        // The call never reached etcd: a cached read or a no-op write.
        None if stage == CallStage::Storage && is_from_cache(note) => {
            let duration = stage_duration(note, stage, CallStage::Storage);
            match (is_read_only(note), duration.is_zero()) {
                (true, _) => {
                    (success_text(cx, RequestViewText::FromCache.text(cx.lang)), Some(duration))
                }
                (false, true) => (faint(RequestViewText::NotNeeded), None),
                (false, false) => {
                    (success_text(cx, RequestViewText::Passed.text(cx.lang)), Some(duration))
                }
            }
        }
        None => (
            success_text(cx, RequestViewText::Passed.text(cx.lang)),
            Some(stage_duration(note, stage, CallStage::Storage)),
        ),
    }
}
