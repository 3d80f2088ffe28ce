//! Links the commands, exercises and lessons that a page names to the dashboard in the browser.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::PathBuf;

use crate::texts::book_pages::Frame;
use crate::texts::{Key as _, Lang};

use super::directive_parser::words;
use super::source_loader::{Shelf, scenario_file};

/// Elements whose text gets no link: it is no prose, or a click on it means something else.
const UNLINKED: [&str; 12] = [
    "a", "button", "h1", "h2", "label", "legend", "samp", "script", "style", "summary", "svg",
    "title",
];

/// What follows the command that starts an exercise, which is the last thing in its box.
const END_OF_EXERCISE: &str = "</code></p>\n</section>";

/// What the dashboard can open.
pub(super) struct Targets {
    root: PathBuf,
    lang: Lang,
    chapters: Vec<String>,
    /// By short id, each with whether it runs in a browser: one in Rust needs a compiler.
    exercises: BTreeMap<String, bool>,
}

impl Targets {
    pub(super) fn of(shelf: &Shelf) -> Targets {
        let folders = std::fs::read_dir(shelf.root.join("scenarios/exercises"));
        let exercises = folders.into_iter().flatten().flatten().map(|folder| {
            let id = short_id(&folder.file_name().to_string_lossy());
            (id, !folder.path().join("main.rs").exists())
        });
        Targets {
            root: shelf.root.clone(),
            lang: shelf.lang,
            chapters: shelf.chapters.iter().map(|one| one.number().to_owned()).collect(),
            exercises: exercises.collect(),
        }
    }

    /// The page in the file `name` with its links.
    pub(super) fn link(&self, page: &str, name: &str) -> String {
        let (Some(start), Some(end)) = (page.find("<main"), page.rfind("</main>")) else {
            return page.to_owned();
        };
        let main = self.with_mentions(&page[start..end.max(start)]);
        let main = self.with_lesson(&self.with_solved_exercises(&main), name);
        format!("{}{main}{}", &page[..start], &page[end.max(start)..])
    }

    /// A chapter leads to its lesson and its quiz, below the line that says how long it takes.
    fn with_lesson(&self, main: &str, name: &str) -> String {
        let number = self.chapter(name.split('-').next().unwrap_or_default());
        let imprint = main.find("<p class=\"kunye\">");
        let end = imprint.and_then(|start| Some(start + main[start..].find("</p>")?));
        let Some((number, end)) = number.zip(end) else { return main.to_owned() };
        let lesson = button(&format!("lesson={number}"), Frame::OpenLesson.text(self.lang));
        let quiz = button(&format!("quiz={number}"), Frame::OpenQuiz.text(self.lang));
        format!("{}</p><p class=\"launch\">{lesson} {quiz}{}", &main[..end], &main[end..])
    }

    /// A folded solution leads to the exercise that its summary begins with.
    fn with_solved_exercises(&self, main: &str) -> String {
        let linked = |part: &str| {
            let id = part.rsplit_once("<summary>").and_then(|(_, text)| text.split_once(':'));
            let fragment = id.and_then(|(id, _)| self.exercise(id));
            let link = fragment.map(|it| button(&it, Frame::SolveInBrowser.text(self.lang)));
            link.map_or_else(|| part.to_owned(), |link| format!("{part}<p>{link}</p>"))
        };
        main.split_inclusive("</summary>").map(linked).collect()
    }

    fn with_mentions(&self, html: &str) -> String {
        let (mut out, mut rest) = (String::new(), html);
        let (mut unlinked, mut in_code) = (0_usize, false);
        while let Some((tag, tail)) = rest.split_once('>') {
            let (text, tail) = tail.split_at(tail.find('<').unwrap_or(tail.len()));
            let name = tag.trim_start_matches(['<', '/']).split(' ').next().unwrap_or_default();
            let closes = tag.starts_with("</");
            if UNLINKED.contains(&name) {
                unlinked = if closes { unlinked.saturating_sub(1) } else { unlinked + 1 };
            } else if name == "code" || name == "pre" {
                in_code = !closes;
            }
            out.extend([tag, ">"]);
            rest = tail;
            if unlinked > 0 {
                out.push_str(text);
            } else if !in_code {
                out.push_str(&self.with_exercises(text));
            } else if let Some(fragment) = self.fragment(text)
                && fragment.starts_with("exercise=")
                && tail.starts_with(END_OF_EXERCISE)
            {
                let solve = button(&fragment, Frame::SolveInBrowser.text(self.lang));
                out.extend([text, "</code> ", &solve]);
                rest = tail.trim_start_matches("</code>");
            } else {
                let lines: Vec<_> = text.split('\n').map(|line| self.with_command(line)).collect();
                out.push_str(&lines.join("\n"));
            }
        }
        out + rest
    }

    /// A line of code, linked if it is a command or the id of an exercise.
    fn with_command(&self, line: &str) -> String {
        let fragment = self.fragment(line).or_else(|| self.exercise(line));
        fragment.map_or_else(|| line.to_owned(), |fragment| self.anchor(&fragment, line))
    }

    /// Prose, with each short id of an exercise linked.
    fn with_exercises(&self, text: &str) -> String {
        let is_boundary = |letter: char| !letter.is_alphanumeric() && !"-/_".contains(letter);
        let linked = |piece: &str| {
            let word = piece.trim_end_matches(is_boundary);
            match self.exercise(word) {
                Some(fragment) => self.anchor(&fragment, word) + &piece[word.len()..],
                None => piece.to_owned(),
            }
        };
        text.split_inclusive(is_boundary).map(linked).collect()
    }

    fn anchor(&self, fragment: &str, text: &str) -> String {
        let (fragment, title) = (fragment.replace('&', "&amp;"), Frame::InBrowser.text(self.lang));
        format!("<a href=\"dashboard.html#{fragment}\" title=\"{title}\">{text}</a>")
    }

    fn exercise(&self, id: &str) -> Option<String> {
        (self.exercises.get(id) == Some(&true)).then(|| format!("exercise={id}"))
    }

    fn chapter<'n>(&self, number: &'n str) -> Option<&'n str> {
        let number = number.trim_start_matches('0');
        self.chapters.iter().any(|it| it == number).then_some(number)
    }

    /// The fragment of `dashboard.html` that does what a command does. There is none for a command
    /// with an option that a link cannot carry: it would show another run than the text describes.
    fn fragment(&self, command: &str) -> Option<String> {
        let words = words(&command.strip_prefix("prova ")?.replace("&quot;", "\""));
        let mut words = words.iter().map(String::as_str).take_while(|word| *word != "#");
        let (verb, mut subject, mut options) = (words.next()?, None, String::new());
        while let Some(word) = words.next() {
            match word {
                "--lang" => drop(words.next()?),
                "--at" | "--seed" | "--lesson" => {
                    let _ = write!(options, "&{}={}", &word[2..], encoded(words.next()?));
                }
                _ if word.starts_with('-') || subject.is_some() => return None,
                _ => subject = Some(word),
            }
        }
        match (verb, subject) {
            ("dashboard", None) => Some(options.trim_start_matches('&').to_owned()),
            ("dashboard" | "run", Some(name)) if self.root.join(scenario_file(name)).is_file() => {
                Some(format!("scenario={}{options}", encoded(name)))
            }
            ("learn", Some(id)) => self.exercise(&short_id(id)),
            ("quiz", Some(number)) => Some(format!("quiz={}", self.chapter(number)?)),
            _ => None,
        }
    }
}

fn button(fragment: &str, label: &str) -> String {
    format!("<a class=\"button\" href=\"dashboard.html#{fragment}\">{label}</a>")
}

/// `06-a` for `06-a-beklemede`.
fn short_id(id: &str) -> String {
    id.splitn(3, '-').take(2).collect::<Vec<_>>().join("-")
}

/// A value for a URL, percent-encoded.
fn encoded(value: &str) -> String {
    let byte = |byte: u8| match byte {
        b'0'..=b'9' | b'a'..=b'z' | b'A'..=b'Z' | b'-' | b'.' | b'/' => char::from(byte).into(),
        _ => format!("%{byte:02X}"),
    };
    value.bytes().map(byte).collect()
}
