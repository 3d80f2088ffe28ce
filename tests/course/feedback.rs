//! Tests what the command line tells a student who gives up, repairs a part, or follows a printed command.

use prova_course::practice::{self, Request};
use prova_ui_texts::Lang;

use crate::fairness::workspace;
use crate::review::incident;
use crate::teachers::{run_prova, test_dir, write_file};

#[test]
fn giving_up_names_the_cause_and_the_solution_remains_a_script() {
    for (level, lang, word, skip) in [(1, Lang::En, "en", "skip"), (3, Lang::Tr, "tr", "atla")] {
        let request = Request::new(None, level, 32);
        let exercise = practice::generate(&request, lang).unwrap();
        let (id, cause) = (request.id(), exercise.debrief.why.text(lang));
        let (line, dir) = (format!("practice {id} --lang {word}"), workspace(&id, ""));
        let outputs =
            ["--solution", "--skip", "--solution"].map(|flag| run_prova(&line, &[flag], &dir).1);
        assert_eq!(
            outputs.each_ref().map(|text| text.contains(cause)),
            [false, true, true],
            "{outputs:?}"
        );
        assert_eq!(run_prova(&line, &["--once"], &workspace(&id, &outputs[2])).0, 0);

        let dir = test_dir(&format!("feedback-{skip}"));
        write_file(&dir, "script", &format!("get pods\n{skip}\n"));
        let mut command = crate::program::command();
        command.args(line.split(' ')).arg("--line").current_dir(&dir);
        let output = command.stdin(std::fs::File::open(dir.join("script")).unwrap()).output();
        assert!(String::from_utf8(output.unwrap().stdout).unwrap().contains(cause));
        assert_eq!(run_prova(&line, &["--solution"], &dir).0, 0, "it stays skipped");
    }
}

#[test]
fn the_reference_repair_leaves_the_volume_writable() {
    let id = "practice-storage-2-81301_2";
    let repair = practice::repair_script(&Request::from_id(id).unwrap()).unwrap() + "sleep 60\n";
    assert!(!repair.contains("fsGroup"), "{repair}");
    let touch = format!("learn {id} -- exec -n market sts/stock -- touch /data/t");
    assert_eq!(run_prova(&touch, &[], &workspace(id, &repair)).0, 0);
}

#[test]
fn a_setting_that_awaits_a_restart_is_not_called_temporary() {
    for cause in ["dns-short-name", "dns-wrong-name"] {
        let (request, repair, _) = incident(cause, 1);
        let dir = workspace(&request.id(), repair.lines().next().unwrap());
        let (exit, printed) = run_prova("learn --once --lang en", &[&request.id()], &dir);
        assert!(exit == 1 && printed.contains("no repair has reached the pods yet"), "{printed}");
    }
}

#[test]
fn no_moment_is_offered_for_a_failure_in_a_further_run() {
    let printed = run_prova("learn 14-f --once --lang en", &[], &test_dir("feedback-moment")).1;
    assert!(printed.contains("further run") && !printed.contains("--at"), "{printed}");
}

#[test]
fn a_task_names_its_questions_and_a_command_that_shows_its_run() {
    let dir = test_dir("feedback-questions");
    let printed = run_prova("learn 14-c --once --lang en", &[], &dir).1;
    assert!(printed.contains("gone: At which second"), "{printed}");
    let command = printed.lines().find_map(|line| line.strip_prefix("to see the run: prova "));
    let (exit, run) = run_prova(command.unwrap(), &[], &dir);
    assert!(exit == 0 && run.contains("tek-basina"), "{run}");
}

#[test]
fn an_unquoted_answer_is_shown_with_its_quotes() {
    let dir = test_dir("feedback-quotes");
    let printed = run_prova("learn 12-a --once --lang en", &[], &dir).1;
    assert!(!printed.contains("prova run"), "a prediction comes before its run");
    let file = printed.lines().find_map(|line| line.strip_prefix("your file: ")).unwrap();
    for name in ["etcd-1", "kube-proxy", "pod/web-0"] {
        write_file(&dir, file, &format!("(leader: {name}, term: 2)"));
        let (exit, printed) = run_prova("learn 12-a --once --lang en", &[], &dir);
        assert!(exit == 3 && printed.contains(&format!("double quotes: \"{name}\"")), "{printed}");
    }
}

#[test]
fn a_missing_or_late_namespace_is_named() {
    let dir = test_dir("feedback-namespace");
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: prod}, \
               spec: {containers: [{name: web, image: nginx}]}}\n";
    let namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: prod}}\n";
    let cases: [(&[&str], bool); 3] =
        [(&[pod], true), (&[pod, namespace], true), (&[namespace, pod], false)];
    for (objects, is_refused) in cases {
        write_file(
            &dir,
            "alistirmalar/02-c-namespace/web.yaml",
            &format!("---\n{}", objects.join("---\n")),
        );
        let (exit, printed) = run_prova("learn 02-c --once --json --lang en", &[], &dir);
        assert_eq!(
            (exit, printed.contains("namespace prod was not found")),
            (1, is_refused),
            "{printed}"
        );
    }
}

#[test]
fn a_check_that_asks_for_a_percentage_shows_one() {
    let printed = run_prova("learn 17-a --once --lang en", &[], &test_dir("feedback-percent")).1;
    assert!(printed.contains("% answered"), "{printed}");
}

#[test]
fn a_refusal_that_the_exercise_intends_is_not_given_as_a_reason() {
    let (exit, printed) =
        run_prova("learn 04-e --once --lang en", &[], &test_dir("feedback-refusal"));
    assert!(exit == 1 && printed.contains("yeni"), "{printed}");
    assert!(!printed.contains("refused"), "{printed}");
}

#[test]
fn a_refusal_of_the_learners_file_in_a_later_step_is_given_as_a_reason() {
    let dir = test_dir("feedback-later-refusal");
    let pod = "{apiVersion: v1, kind: Pod, metadata: {name: web, namespace: prod}, \
               spec: {containers: [{name: web, image: nginx}]}}\n";
    write_file(&dir, "alistirmalar/05-a-fazla-kopya/web-ilk.yaml", pod);
    let (exit, printed) = run_prova("learn 05-a --once --json --lang en", &[], &dir);
    assert!(exit == 1 && printed.contains("namespace prod was not found"), "{printed}");
}

#[test]
fn a_passed_check_gives_its_time_as_an_instant() {
    let printed = run_prova("learn 09-b --once --lang en", &[], &test_dir("feedback-instant")).1;
    assert!(printed.contains("within twenty seconds (at "), "{printed}");
}

#[test]
fn checks_of_a_cron_job_do_not_pass_for_want_of_jobs() {
    let printed = run_prova("learn 19-b --once --lang en", &[], &test_dir("feedback-cron-job")).1;
    for line in ["✖ The count of 10:00 completes", "✖ When the next count is due"] {
        assert!(printed.contains(line), "{printed}");
    }
}

#[test]
fn a_state_that_must_never_occur_is_called_forbidden() {
    let printed = run_prova("learn 10-d --once --lang en", &[], &test_dir("feedback-never")).1;
    assert!(printed.contains("the forbidden state occurred"), "{printed}");
}
