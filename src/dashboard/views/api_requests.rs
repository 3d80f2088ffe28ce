//! The API requests view (İstek): the latest calls to the API servers, and the stages of one call.

use crate::api::Kind;
use crate::api::well_known_constants::NS_KUBE_SYSTEM;
use crate::dashboard::flow_diagram_model::Diagram;
use crate::dashboard::page_model::{Block, Link, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::kernel::{EventId, Span};
use crate::narration::fact_sentence;
use crate::narration::number_format;
use crate::observe::Call;
use crate::texts::Key as _;
use crate::texts::dashboard::views::api_requests as words;
use crate::texts::dashboard::views::api_requests::RequestWords as W;
use crate::texts::dashboard::views::flow_diagrams::Guards;
use crate::wire::api::StatusReason;
use crate::wire::observer_notes::{CallNote, Denial};

use super::View;
use super::api_call_diagram;
use super::shared_helpers::{column, numbers, row, shown};

/// The most calls of the list.
const ROWS_MAX: usize = 200;
/// So long a person's call is the one of the moment, whatever the components ask meanwhile.
const NEWS: Span = Span::secs(10);

pub(super) const VIEW: View = View::new("request", Some('8'), (words::NAME, words::HINT), page)
    .lighting_the_choice()
    .of_kubernetes();

fn page(scene: &Scene<'_>) -> Page {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Time), Tier::Small, 10, 0),
        column(word(W::User), Tier::Small, 14, 1),
        column(word(W::Verb), Tier::Small, 6, 0),
        column(word(W::Kind), Tier::Normal, 8, 0),
        column(word(W::Object), Tier::Small, 14, 2),
        column(word(W::Outcome), Tier::Small, 8, 0),
        numbers(word(W::Took), Tier::Wide, 7),
    ];
    // Of the renewals of Leases, which are most of all calls, the newest stands for the others.
    let mut renewals = 0;
    let calls = scene.seen.tape.calls().rev().filter(|call| {
        let is_chosen = scene.chosen == Some(&Target::Call(call.note.request));
        let folds = scene.filter.is_empty() && is_renewal(&call.note) && !is_chosen;
        renewals += u64::from(folds);
        !folds || renewals == 1
    });
    let rows = calls.map(|call| (call, call_row(scene, call)));
    let fits = |(call, row): &(&Call, Row)| {
        let letters: Vec<String> = row.cells.iter().map(Text::letters).collect();
        let (user, why) = (&call.note.user, outcome(scene, &call.note).letters());
        let whole = format!("{} {user} {} {why}", letters.join(" "), shown(&call.note.key));
        scene.filter.lets_through(&whole)
    };
    let mut rows: Vec<(&Call, Row)> = rows.filter(fits).take(ROWS_MAX).collect();
    let notable = || {
        rows.iter().position(|(call, _)| !is_renewal(&call.note) && call.note.kind != Kind::Event)
    };
    let now = rows.iter().position(|(call, _)| is_news(scene, call)).or_else(notable).unwrap_or(0);
    if let Some((_, row)) = rows.get_mut(now) {
        row.now = true;
    }
    let chosen = rows.iter().find(|(_, row)| row.target.as_ref() == scene.chosen);
    let way =
        chosen.or(rows.get(now)).map(|(call, _)| api_call_diagram::diagram(scene, &call.note));
    let rows: Vec<Row> = rows.into_iter().rev().map(|(_, row)| row).collect();
    let empty = if scene.filter.text.is_empty() {
        word(W::NoCalls).to_owned()
    } else {
        W::NothingFits.fill(scene.lang, &[("filter", scene.filter.text.as_str())])
    };
    let args = [("shown", number_format::count(scene.lang, rows.len() as u64))];
    let prose = Text::new(Role::Faint, word(W::HowToRead));
    let list = [Block::Prose(vec![prose]), Block::Table(Table { columns, rows, empty })];
    let mut title = Text::new(Role::Faint, W::Shown.fill(scene.lang, &args));
    if renewals > 1 {
        let args = [("count", number_format::count(scene.lang, renewals - 1))];
        title = title.and(Role::Faint, format!(" · {}", W::Folded.fill(scene.lang, &args)));
    }
    Page { title, blocks: way.map(Block::Diagram).into_iter().chain(list).collect() }
}

/// Whether a component keeps its Lease, or looks whether it is free.
fn is_renewal(note: &CallNote) -> bool {
    let is_routine = note.kind == Kind::Lease && ["get", "update"].contains(&note.verb);
    is_routine && note.refused.is_none() && note.user.starts_with("system:")
}

/// Whether a call was made a moment ago by a person, or by somebody who was not let in.
fn is_news(scene: &Scene<'_>, call: &Call) -> bool {
    let is_own = call.note.denial.is_some() || !call.note.user.starts_with("system:");
    is_own && scene.run.now().since(call.at) <= NEWS
}

fn call_row(scene: &Scene<'_>, call: &Call) -> Row {
    let note = &call.note;
    // In a narrow column the namespace of the system would be all that is seen.
    let name = match &note.key {
        key if (key.namespace == NS_KUBE_SYSTEM || note.kind == Kind::Lease)
            && !key.name.is_empty() =>
        {
            key.name.to_string()
        }
        _ => object(scene, note),
    };
    let cells = vec![
        Text::new(Role::Faint, number_format::moment(scene.lang, call.at)),
        Text::plain(api_call_diagram::short_user(&note.user)),
        Text::plain(note.verb),
        Text::plain(kind(note)),
        Text::plain(name),
        outcome_in_list(scene, note),
        Text::plain(number_format::span(scene.lang, note.took)),
    ];
    row(Target::Call(note.request), cells)
}

/// The kind, and which part of the object: making an eviction makes no pod.
fn kind(note: &CallNote) -> String {
    match note.part {
        "" => note.kind.name().to_owned(),
        part => format!("{}/{part}", note.kind.name()),
    }
}

fn object(scene: &Scene<'_>, note: &CallNote) -> String {
    match note.key.name.as_str() {
        "" => W::All.text(scene.lang).to_owned(),
        _ => shown(&note.key),
    }
}

/// A passed test: ✔.
fn passed(scene: &Scene<'_>, word: &str) -> Text {
    Text::new(Role::Good, format!("{} {word}", if scene.ascii { "+" } else { "✔" }))
}

/// In a narrow list the code alone tells a refusal: its word would take the room of the names.
fn outcome_in_list(scene: &Scene<'_>, note: &CallNote) -> Text {
    match note.refused.as_ref().filter(|_| scene.tier < Tier::Wide) {
        Some((reason, _)) => Text::state(Role::Bad, reason.code().to_string(), scene.ascii),
        None => outcome(scene, note),
    }
}

fn outcome(scene: &Scene<'_>, note: &CallNote) -> Text {
    let Some((reason, _)) = &note.refused else {
        return passed(scene, W::Fine.text(scene.lang));
    };
    let args = [("code", reason.code().to_string()), ("reason", format!("{reason:?}"))];
    Text::state(Role::Bad, W::Refused.fill(scene.lang, &args), scene.ascii)
}

/// One call: who wanted what, and how far it came.
pub(super) fn one(scene: &Scene<'_>, id: EventId) -> Page {
    let Some(call) = scene.seen.tape.call(id) else {
        let text = Text::state(Role::Unknown, W::Gone.text(scene.lang), scene.ascii);
        return Page { title: Text::default(), blocks: vec![Block::Prose(vec![text])] };
    };
    let heading = |key: W| Block::Heading(Text::new(Role::Title, key.text(scene.lang)));
    let note = &call.note;
    let way = Diagram { target: Some(Target::Call(id)), ..api_call_diagram::diagram(scene, note) };
    let mut blocks = vec![Block::Diagram(way), Block::Pairs(pairs(scene, call))];
    blocks.extend(super::request_details::change(scene, note));
    blocks.extend([heading(W::Stages), stages(scene, note)]);
    if !note.admitted.is_empty() {
        blocks.extend([heading(W::Plugins), plugins(scene, note)]);
    }
    blocks.extend([heading(W::Further), Block::Chain(further(scene, call))]);
    Page { title: title(scene, note), blocks }
}

fn title(scene: &Scene<'_>, note: &CallNote) -> Text {
    let (verb, user) = (note.verb, &note.user);
    Text::new(Role::Strong, format!("{verb} {} {} ({user})", kind(note), object(scene, note)))
}

/// Why a call ended as it did, and why it was made; none when it is no longer kept.
pub(super) fn why(scene: &Scene<'_>, id: EventId) -> Option<Page> {
    let note = &scene.seen.tape.call(id)?.note;
    let mut blocks = vec![Block::Prose(vec![api_call_diagram::says(scene, note)])];
    let reasons = refusal(note).into_iter();
    blocks.push(Block::Pairs(
        reasons.map(|(key, text)| (key.text(scene.lang).to_owned(), text)).collect(),
    ));
    if let Some(fact) = scene.seen.facts.behind(id) {
        let heading = Text::new(Role::Title, Guards::SentFor.text(scene.lang));
        blocks.extend([Block::Heading(heading), super::why::of_fact(scene, fact)]);
    }
    Some(Page { title: title(scene, note), blocks })
}

/// What the server said to a call that it refused, and what it knows besides.
fn refusal(note: &CallNote) -> Vec<(W, Text)> {
    let said = note.refused.iter().map(|(_, said)| (W::Said, Text::new(Role::Bad, said.as_str())));
    said.chain(note.denial.iter().flat_map(|denial| denied(denial))).collect()
}

fn pairs(scene: &Scene<'_>, call: &Call) -> Vec<(String, Text)> {
    let note = &call.note;
    let moment = |at| Text::plain(number_format::moment(scene.lang, at));
    let mut pairs = vec![
        (W::Outcome, outcome(scene, note)),
        (W::User, Text::plain(note.user.as_str())),
        (W::Server, Text::plain(scene.seen.directory.name(call.server).as_str())),
        (W::Arrived, moment(call.at.saturating_sub(note.took))),
        (W::Answered, moment(call.at)),
        (W::Took, Text::plain(number_format::span(scene.lang, note.took))),
    ];
    // On a small screen the stages are worth more than where and when exactly.
    if scene.tier < Tier::Wide {
        pairs.retain(|(key, _)| !matches!(key, W::Server | W::Arrived));
    }
    if note.version > 0 {
        pairs.push((W::Version, Text::plain(note.version.to_string())));
    }
    pairs.extend(refusal(note));
    pairs.into_iter().map(|(key, text)| (key.text(scene.lang).to_owned(), text)).collect()
}

/// What the server knows of a 401 or a 403, and does not tell the caller.
fn denied(denial: &Denial) -> Vec<(W, Text)> {
    let mut pairs = Vec::new();
    if denial.reason == StatusReason::Unauthorized {
        pairs.push((W::Log, Text::plain(denial.log.as_str())));
    }
    let asked: Vec<String> =
        denial.asked.iter().map(|(name, said)| format!("{name}: {said}")).collect();
    if !asked.is_empty() {
        pairs.push((W::Asked, Text::plain(asked.join(" → "))));
    }
    if !denial.enough.is_empty() {
        pairs.push((W::Searched, Text::plain(denial.rules.len().to_string())));
        pairs.push((W::Enough, Text::plain(denial.enough.as_str())));
    }
    // Of all rules, those that speak of the same resource show what is missing.
    let resource = format!("\"{}", denial.object.0.plural());
    for (by, rule) in denial.rules.iter().filter(|(_, rule)| rule.contains(&resource)) {
        pairs.push((W::Rule, Text::plain(rule.as_str()).and(Role::Faint, format!("  {by}"))));
    }
    pairs
}

/// What else there is to see of a call: its message, its object, its server.
fn further(scene: &Scene<'_>, call: &Call) -> Vec<Link> {
    let note = &call.note;
    let arrived = call.at.saturating_sub(note.took);
    let link = |target: Target, at, text: String| Link {
        target: Some(target),
        depth: 0,
        at: number_format::moment(scene.lang, at),
        text: Text::plain(text),
    };
    let message = W::ItsMessage.text(scene.lang).to_owned();
    let mut links = vec![link(Target::Message(note.request), arrived, message)];
    if !note.key.name.is_empty() {
        let name = fact_sentence::object(note.kind, &note.key);
        links.push(link(Target::Object(note.kind, note.key.clone()), call.at, name));
    }
    let server = scene.seen.directory.name(call.server).to_string();
    links.push(link(Target::Process(call.server), call.at, server));
    links
}

/// A stage of a call, in the order in which calls go through them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Stage {
    Authenticate,
    Authorize,
    Queue,
    Admission,
    Validation,
    Storage,
}

impl Stage {
    pub(super) const ALL: [Stage; 6] = [
        Stage::Authenticate,
        Stage::Authorize,
        Stage::Queue,
        Stage::Admission,
        Stage::Validation,
        Stage::Storage,
    ];

    /// Its name in a [`CallNote`].
    const fn code(self) -> &'static str {
        match self {
            Stage::Authenticate => "authenticate",
            Stage::Authorize => "authorize",
            Stage::Queue => "queue",
            Stage::Admission => "admission",
            Stage::Validation => "validation",
            Stage::Storage => "storage",
        }
    }

    /// Its name, and what it does.
    const fn words(self) -> (W, W) {
        match self {
            Stage::Authenticate => (W::Authenticate, W::AuthenticateDoes),
            Stage::Authorize => (W::Authorize, W::AuthorizeDoes),
            Stage::Queue => (W::Queue, W::QueueDoes),
            Stage::Admission => (W::Admission, W::AdmissionDoes),
            Stage::Validation => (W::Validation, W::ValidationDoes),
            Stage::Storage => (W::Storage, W::StorageDoes),
        }
    }
}

/// The last stage that the note names.
fn last_named(note: &CallNote) -> Stage {
    let named = |stage: &Stage| note.stages.iter().any(|(name, _)| *name == stage.code());
    Stage::ALL.into_iter().rev().find(named).unwrap_or(Stage::Authenticate)
}

/// Whether a call only reads.
pub(super) fn only_reads(note: &CallNote) -> bool {
    matches!(note.verb, "get" | "list" | "watch")
}

/// Whether a call was answered before it came to etcd.
pub(super) fn is_from_cache(note: &CallNote) -> bool {
    last_named(note) < Stage::Storage
}

/// The stage that refused a call.
///
/// The note leaves out stages that took no time, and what etcd knows (that an object is missing,
/// exists or has another version) sends a call back to be thought over. So the reason decides
/// where the last named stage cannot.
pub(super) fn refused_at(note: &CallNote, reason: StatusReason) -> Stage {
    let last = last_named(note);
    if note.admitted.iter().any(|plugin| plugin.refused) {
        return Stage::Admission;
    }
    match reason {
        StatusReason::Unauthorized => Stage::Authenticate,
        // A disruption budget is asked on the way in; only a full queue refuses before.
        StatusReason::TooManyRequests if note.part == "eviction" => Stage::Admission,
        StatusReason::TooManyRequests => Stage::Queue,
        StatusReason::Forbidden if last <= Stage::Authorize => Stage::Authorize,
        StatusReason::Forbidden => Stage::Admission,
        // The namespace of a new object is looked up on the way in.
        StatusReason::NotFound if note.verb == "create" => Stage::Admission,
        StatusReason::BadRequest | StatusReason::Invalid => Stage::Validation,
        StatusReason::NotFound
        | StatusReason::AlreadyExists
        | StatusReason::Conflict
        | StatusReason::Expired
        | StatusReason::InternalError
        | StatusReason::ServiceUnavailable
        | StatusReason::Timeout
        | StatusReason::ConnectionLost => Stage::Storage,
    }
}

/// What the admission plugins did with the object, one line for each thing.
fn plugins(scene: &Scene<'_>, note: &CallNote) -> Block {
    let columns = vec![
        column(W::Plugin.text(scene.lang), Tier::Small, 24, 0),
        column(W::Did.text(scene.lang), Tier::Small, 24, 1),
    ];
    let refused = || Text::state(Role::Bad, W::RefusedHere.text(scene.lang), scene.ascii);
    let rows = note.admitted.iter().flat_map(|own| {
        let did = own.did.iter().map(|did| Text::plain(did.as_str()));
        let all = did.chain(own.refused.then(refused));
        all.enumerate().map(|(place, did)| {
            let name = Text::new(Role::Strong, if place == 0 { own.plugin } else { "" });
            Row { target: None, cells: vec![name, did], now: false }
        })
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// How long a stage took; the last one has whatever those before it leave.
fn spent(note: &CallNote, stage: Stage, last: Stage) -> Span {
    let of = |stage: Stage| {
        let found = note.stages.iter().find(|(name, _)| *name == stage.code());
        found.map_or(Span::ZERO, |(_, span)| *span)
    };
    if stage != last {
        return of(stage);
    }
    let before = Stage::ALL.into_iter().filter(|one| *one < stage);
    note.took.saturating_sub(before.fold(Span::ZERO, |sum, one| sum + of(one)))
}

fn stages(scene: &Scene<'_>, note: &CallNote) -> Block {
    let word = |key: W| key.text(scene.lang);
    let columns = vec![
        column(word(W::Stage), Tier::Small, 18, 0),
        column(word(W::Verdict), Tier::Small, 12, 0),
        numbers(word(W::Took), Tier::Small, 7),
        column(word(W::Does), Tier::Wide, 24, 1),
    ];
    let refused = note.refused.as_ref().map(|(reason, _)| refused_at(note, *reason));
    let rows = Stage::ALL.into_iter().map(|stage| {
        let (name, does) = stage.words();
        let (verdict, took) = verdict(scene, note, (stage, refused));
        let took =
            took.map_or_else(|| "-".to_owned(), |took| number_format::span(scene.lang, took));
        let name = Text::new(Role::Strong, word(name));
        let cells = vec![
            name.and(Role::Faint, format!("  {}", stage.code())),
            verdict,
            Text::plain(took),
            Text::new(Role::Faint, word(does)),
        ];
        Row { target: None, cells, now: refused == Some(stage) }
    });
    Block::Table(Table { columns, rows: rows.collect(), empty: String::new() })
}

/// What a stage said to a call, and how long that took.
fn verdict(
    scene: &Scene<'_>,
    note: &CallNote,
    (stage, refused): (Stage, Option<Stage>),
) -> (Text, Option<Span>) {
    let dash = if scene.ascii { "-" } else { "–" };
    let faint = |key: W| Text::new(Role::Faint, format!("{dash} {}", key.text(scene.lang)));
    let passes_by = matches!(stage, Stage::Admission | Stage::Validation) && only_reads(note);
    match refused {
        Some(refusing) if stage > refusing => (faint(W::NotReached), None),
        Some(refusing) if stage == refusing => {
            let text = Text::state(Role::Bad, W::RefusedHere.text(scene.lang), scene.ascii);
            (text, Some(spent(note, stage, refusing)))
        }
        Some(_) | None if passes_by => (faint(W::NotNeeded), None),
        Some(refusing) => {
            (passed(scene, W::Passed.text(scene.lang)), Some(spent(note, stage, refusing)))
        }
        // An answer that ends before etcd: a read from the cache, a change of nothing.
        None if stage == Stage::Storage && is_from_cache(note) => {
            let took = spent(note, stage, Stage::Storage);
            match (only_reads(note), took.is_zero()) {
                (true, _) => (passed(scene, W::FromCache.text(scene.lang)), Some(took)),
                (false, true) => (faint(W::NotNeeded), None),
                (false, false) => (passed(scene, W::Passed.text(scene.lang)), Some(took)),
            }
        }
        None => {
            (passed(scene, W::Passed.text(scene.lang)), Some(spent(note, stage, Stage::Storage)))
        }
    }
}
