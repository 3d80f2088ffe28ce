//! Holds the times and counts in the result of a figure step against the facts of its run.

use prova_api::{Kind, ObjectKey};
use prova_dashboard::app::App;
use prova_dashboard::fault_toggles::STEP_GAP;
use prova_kernel::SimTime;
use prova_observe::{FactFields, describe_fact};

use crate::stage::{keys, screen_text};

/// A line of the result. Its times are in milliseconds.
#[derive(Debug)]
struct Line {
    from: u64,
    to: u64,
    /// How far rounding may have moved its times.
    margin: u64,
    text: String,
}

impl Line {
    fn parse(line: &str) -> Line {
        let (times, text) = line.trim().split_once(" s ").expect(line);
        let (from, to, margin) = match times.split_once('–') {
            Some((from, to)) => (number(from) * 1_000, number(to) * 1_000, 500),
            None => (number(times) * 100, number(times) * 100, 50),
        };
        Line { from, to, margin, text: text.trim().to_owned() }
    }

    fn starts_at(&self, at: SimTime) -> bool {
        self.from.abs_diff(millis(at)) <= self.margin
    }

    /// A period of less than a second is printed as one time.
    fn covers(&self, at: SimTime) -> bool {
        let end = if self.from == self.to { self.to + 1_000 } else { self.to };
        (self.from - self.margin..=end + self.margin).contains(&millis(at))
    }

    fn is_loss(&self) -> bool {
        self.text.contains("istek kayboldu") || self.text.contains(" to service ")
    }
}

fn number(text: &str) -> u64 {
    text.replace([',', '.'], "").parse().expect(text)
}

fn millis(at: SimTime) -> u64 {
    at.as_nanos() / 1_000_000
}

fn name(fields: &FactFields) -> &str {
    fields.object.as_ref().map_or("", |(_, key)| key.name.as_str())
}

/// Reads every page of the result, and returns its lines and how many of them the first page shows.
/// The pages must count from 1, and each but the last must name the key that turns it.
fn read_result(app: &mut App) -> (Vec<Line>, usize) {
    let action = app.screen().lesson.expect("a card").heading.letters();
    let (mut lines, mut on_first_page) = (vec![Line::parse(&action)], None);
    for expected_page in 1_u64.. {
        let card = app.screen().lesson.expect("a card");
        assert_eq!(card.heading.letters(), action);
        let mut paragraphs = card.paragraphs();
        let buttons = paragraphs.pop().expect("buttons");
        assert!(!buttons.contains(" s ") && screen_text(app).contains(&buttons), "{buttons}");
        lines.extend(paragraphs.iter().map(|line| Line::parse(line)));
        on_first_page.get_or_insert(lines.len());
        let pages = card.page.rsplit(' ').next().and_then(|pages| pages.split_once('/'));
        let (page, count) = pages.unwrap_or(("1", "1"));
        assert_eq!(number(page), expected_page, "{action}");
        let text = screen_text(app);
        let names_key = text.contains("Enter next page") || text.contains("Enter sonraki sayfa");
        assert_eq!(names_key, page != count, "{text}");
        if page == count {
            break;
        }
        keys(app, "enter");
    }
    (lines, on_first_page.unwrap_or(0))
}

/// Checks the action, the reactions of Kubernetes and the losses that the card tells after a button.
pub(crate) fn check_result(app: &mut App) {
    let (lines, on_first_page) = read_result(app);
    let run = app.current_branch().expect("a run").timeline.run();
    let observation = run.seen().expect("an observation");
    // The steps of one button follow each other at a fixed interval.
    let times: Vec<SimTime> = run.actions().iter().map(|(at, _)| at).collect();
    let pressed = times
        .chunk_by(|one, next| next.since(*one).as_millis() == STEP_GAP.as_millis())
        .next_back()
        .expect("an action")[0];
    assert!(lines[0].starts_at(pressed), "{lines:#?}");
    assert!(lines.iter().all(|line| line.to <= millis(run.now()) + line.margin), "{lines:#?}");

    let mut losses = Vec::new();
    for (_, fact) in observation.facts.iter() {
        for fields in describe_fact(fact, &observation.directory) {
            let is_told = |lines: &[Line], word: &str| {
                lines.iter().any(|line| line.starts_at(fact.at) && line.text.contains(word))
            };
            if fields.what == "request.lost" {
                losses.push((fact.at, name(&fields).to_owned()));
            } else if fact.at > pressed && fields.what == "node.ready" {
                assert!(is_told(&lines, name(&fields)), "{fields:?} {lines:#?}");
            } else if fact.at > pressed && fields.field("role") == Some("leader") {
                let member = fields.field("member").expect("a member");
                assert!(is_told(&lines[..on_first_page], member), "{fields:?} {lines:#?}");
            }
        }
    }
    check_losses(&lines, &losses, pressed);

    let frontend = run.sim().world().find(Kind::Deployment, &ObjectKey::new("default", "frontend"));
    let replicas = frontend.expect("a frontend").to_json()["spec"]["replicas"].to_string();
    let is_scaling = |line: &&Line| {
        ["frontend grows", "frontend shrinks", "frontend büyüyor", "frontend küçülüyor"]
            .iter()
            .any(|words| line.text.contains(words))
    };
    if let Some(scaling) = lines.iter().rfind(is_scaling) {
        assert!(scaling.text.contains(&format!("→ {replicas} pod")), "{scaling:?}");
    }
}

/// Each line counts the requests that its Service lost in its period, and no loss since the action is left out.
fn check_losses(lines: &[Line], losses: &[(SimTime, String)], pressed: SimTime) {
    let counts = |line: &Line, (at, service): &(SimTime, String)| {
        line.is_loss()
            && line.covers(*at)
            && line.text.split(' ').take(6).any(|word| word == service)
    };
    for line in lines.iter().filter(|line| line.is_loss()) {
        let count = line.text.split(' ').find(|word| word.starts_with(char::is_numeric));
        let lost = losses.iter().filter(|loss| counts(line, loss)).count();
        assert_eq!(count.map(number), u64::try_from(lost).ok(), "{line:?}");
    }
    let later: Vec<_> = losses.iter().filter(|(at, _)| *at >= pressed).collect();
    for loss in &later {
        assert!(lines.iter().any(|line| counts(line, loss)), "{loss:?} {lines:#?}");
    }
    let says_none = |line: &Line| {
        ["no request was lost", "hiçbir istek kaybolmadı"].contains(&line.text.as_str())
    };
    assert_eq!(lines.iter().any(says_none), later.is_empty(), "{lines:#?}");
}

/// Checks that the result of a load's button tells only that load and its effects, the pods first, on two pages.
pub(crate) fn check_load_result(app: &mut App, load: &str, pods: &str) {
    let pages = app.screen().lesson.expect("a card").page;
    assert!(pages.is_empty() || pages.ends_with("1/2"), "{pages}");
    let (lines, _) = read_result(app);
    assert!(lines[0].text.starts_with(load) && lines[1].text.contains(pods), "{lines:#?}");
    assert!(lines.iter().all(|line| line.from + line.margin >= lines[0].from), "{lines:#?}");
    let is_about_others = |line: &Line| line.text.contains("yük") || line.text.contains("backend");
    assert!(!lines[1..].iter().any(is_about_others), "{lines:#?}");
}
