//! `prova quiz`: questions, notes, score and exit code.

use std::io::Write as _;
use std::process::Stdio;

use prova_course::quiz::{Quiz, QuizKind, localized_quiz};
use prova_ui_texts::Lang;

/// Runs `prova` with `typed` as stdin and returns the exit code, stdout and stderr.
fn run_prova(args: &[&str], typed: &str) -> (i32, String, String) {
    let mut command = crate::program::command();
    // A quiz stores its result in the current folder.
    let dir = crate::program::unique_unused_path();
    std::fs::create_dir_all(&dir).unwrap();
    command.current_dir(dir);
    command.args(args).env_remove("PROVA_LANG").env_remove("NO_COLOR");
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // The program may end before it has read everything.
    drop(child.stdin.take().unwrap().write_all(typed.as_bytes()));
    let output = child.wait_with_output().unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    (output.status.code().unwrap(), text(output.stdout), text(output.stderr))
}

/// Returns the correct answers to a chapter's quiz, one per line.
fn right_answers(id: &str) -> String {
    let questions = localized_quiz(id, Lang::Tr).unwrap().value.unwrap();
    let line = |quiz: &Quiz| match &quiz.kind {
        QuizKind::Choice(_) => {
            let numbered = quiz.choices().into_iter().enumerate().filter(|(_, entry)| entry.right);
            numbered.map(|(at, _)| (at + 1).to_string()).collect::<Vec<_>>().join(",")
        }
        QuizKind::Order(right) => {
            let choices = quiz.options();
            let position =
                |word: &String| choices.iter().position(|entry| entry == word).unwrap() + 1;
            right.iter().map(|word| position(word).to_string()).collect::<Vec<_>>().join(",")
        }
        QuizKind::Number(number) => number.is.to_string(),
        QuizKind::Short(accepted) => accepted[0].clone(),
    };
    questions.iter().map(|entry| line(entry) + "\n").collect()
}

#[test]
fn correct_answers_pass_the_quiz() {
    for number in ["02", "03", "05", "12", "14", "17"] {
        let (code, out, _) = run_prova(&["quiz", number], &right_answers(number));
        let all = localized_quiz(number, Lang::Tr).unwrap().value.unwrap().len();
        assert_eq!(code, 0, "{number}: {out}");
        assert!(out.contains(&format!("puan: {all}/{all}")), "{out}");
        assert!(!out.contains("yanlış\n"), "{out}");
    }
}

#[test]
fn quiz_explains_a_wrong_answer_and_fails_on_early_eof() {
    let first = &localized_quiz("12", Lang::Tr).unwrap().value.unwrap()[0];
    let wrong =
        first.choices().iter().position(|option| option.note.contains("Eski lider")).unwrap();
    let (code, out, _) = run_prova(&["sinama", "12"], &format!("{}\n", wrong + 1));
    assert_eq!(code, 1);
    assert!(out.contains("Eski lider kendini lider sanabilir"), "the note: {out}");
    assert!(out.contains("doğrusu : Hayır, en çok bir lider olur"), "the answer: {out}");
    assert!(out.contains("puan: 0/6") && out.contains("girdi bitti"), "{out}");
}

#[test]
fn chapter_is_found_by_number_or_prefix_and_typos_get_a_hint() {
    for name in ["5", "05", "05-istenen", "05-istenen-ve-gozlenen"] {
        let (code, out, _) = run_prova(&["quiz", name], "");
        assert_eq!((code, out.contains("İstenen ve Gözlenen")), (1, true), "{name}");
    }
    let (code, _, err) = run_prova(&["quiz", "05-istenen-ve-gozlenmeyen"], "");
    assert_eq!(code, 2);
    assert!(err.contains("05-istenen-ve-gozlenen"), "{err}");
    let (code, _, err) = run_prova(&["quiz", "ariza"], "");
    assert_eq!(code, 2);
    assert!(err.contains("14-ariza-gunu"), "{err}");
}

#[test]
fn quiz_lists_chapters_when_none_is_given() {
    let (code, out, _) = run_prova(&["quiz"], "");
    assert_eq!(code, 0);
    assert!(out.contains("17-kampanya-gunu") && out.contains("soru"), "{out}");
    let (_, english, _) = run_prova(&["quiz", "--lang", "en"], "");
    assert!(english.contains("Chapters with a quiz"), "{english}");
}
