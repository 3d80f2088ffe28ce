//! Builds scenarios from the text files of this folder.
//!
//! A file consists of sections, each under a `[title]`. `$NAME` is a fragment of `fragments.txt`. A step is
//! `kubectl COMMAND`, `apply KIND NAME FIELDS`, where `@` repeats the name, or any step of a scenario.

use prova_api::Kind;
use prova_kernel::{Purpose, Slot, Stream};

fn read_lines(file: &str) -> Vec<String> {
    let text = std::fs::read_to_string(format!("tests/resync/{file}")).expect(file);
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(str::to_owned).collect()
}

/// The title and the lines of each section.
pub(crate) fn read_sections(file: &str) -> Vec<(String, Vec<String>)> {
    let fragments = read_lines("fragments.txt");
    let mut sections = Vec::new();
    for mut line in read_lines(file) {
        for (name, text) in fragments.iter().rev().filter_map(|line| line.split_once(" = ")) {
            line = line.replace(name, text);
        }
        if line.starts_with('[') {
            sections.push((line, Vec::new()));
        } else {
            sections.last_mut().expect("a file begins with a title").1.push(line);
        }
    }
    sections
}

fn action(step: &str) -> String {
    if let Some(command) = step.strip_prefix("kubectl ") {
        return format!("kubectl({command:?})");
    }
    let words: Vec<&str> = step.splitn(4, ' ').collect();
    let ["apply", kind, name, fields] = words[..] else { return step.to_owned() };
    let kind = Kind::ALL.into_iter().find(|known| known.to_string() == kind).expect(step);
    let (version, fields) = (kind.api_version(), fields.replace('@', name));
    let metadata = format!("metadata: {{name: {name}, labels: {{app: {name}}}}}");
    let manifest = format!("---\n{{apiVersion: {version}, kind: {kind}, {metadata}, {fields}}}");
    format!("apply(inline({manifest:?}))")
}

/// A scenario with these fields of `cluster`, and these steps at their times in seconds.
pub(crate) fn scenario(cluster: &str, steps: &[(u64, String)]) -> String {
    let line =
        |(seconds, step): &(u64, String)| format!("(at: \"{seconds}s\", do: {}),", action(step));
    let steps = steps.iter().map(line).collect::<Vec<_>>().join("\n");
    let nodes = r#"nodes: [(name: "n", count: 3, zone: "a")]"#;
    format!(
        "(title: \"resync\", until: \"5h\", cluster: ({nodes}, {cluster}), steps: [\n{steps}\n])"
    )
}

/// Replaces each `<a|b>` with one of its alternatives, the innermost first.
fn choose(line: &str, rng: &mut Stream) -> String {
    let Some((before, rest)) = line.rsplit_once('<') else { return line.to_owned() };
    let (choices, after) = rest.split_once('>').expect(line);
    let choices: Vec<&str> = choices.split('|').collect();
    choose(&format!("{before}{}{after}", choices[rng.index(choices.len())]), rng)
}

/// A scenario with random steps from the first section of `random_steps.txt` and from three others.
pub(crate) fn random_scenario(seed: u64) -> String {
    let mut rng = Stream::new(seed, Slot(0), Purpose::named("scenario"));
    let mut sections = read_sections("random_steps.txt");
    while sections.len() > 4 {
        sections.remove(1 + rng.index(sections.len() - 1));
    }
    let mut steps = Vec::new();
    for (_, lines) in &sections {
        let (setup, edits): (Vec<_>, Vec<_>) =
            lines.iter().partition(|line| line.starts_with("+ "));
        steps.extend(setup.iter().map(|line| (10, choose(&line[2..], &mut rng))));
        for _ in 0..=rng.below(4) {
            let mut seconds = 11 + rng.below(150);
            for step in choose(edits[rng.index(edits.len())], &mut rng).split(" ; ") {
                steps.push((seconds, step.to_owned()));
                seconds += [1, 2, 8, 30][rng.index(4)];
            }
        }
    }
    steps.sort_by_key(|(seconds, _)| *seconds);
    // A controller manager that loses its Lease restarts, which hides all that it missed before.
    let elects = rng.below(8) == 0;
    let settings = format!(
        r#"settings: {{"system-pods": false, "kube-controller-manager.leader-elect": {elects}, "kube-scheduler.leader-elect": {elects}}}"#
    );
    scenario(&settings, &steps)
}
