//! Tests the output formats, errors and manual page of `prova ask`.

use std::path::PathBuf;

use serde_json::json;

use super::dumps::{CANARY, Dump, pod_spec, two_node_cluster};
use super::{dir_with_dump, run_in_english};
use crate::{process_exit_code, prova, stderr_text, stdout_text};

#[test]
fn report_defaults_to_turkish_and_is_identical_for_any_thread_count() {
    let dir = dir_with_dump("whole", &two_node_cluster());
    let report = |threads| prova(&["ask", "dump.json", "--seeds", "1", "--threads", threads], &dir);
    let single_thread = report("1");
    assert_eq!(
        (process_exit_code(&single_thread), stdout_text(&single_thread)),
        (1, stdout_text(&report("3"))),
        "{}",
        stderr_text(&single_thread)
    );
    for part in [
        "düğümünün",
        "bölgesinin kaybına",
        "yerinde yükseltilebilir",
        "çıkarılabilir",
        "Varsayımlar",
    ] {
        assert!(
            stdout_text(&single_thread).contains(part),
            "no `{part}` in\n{}",
            stdout_text(&single_thread)
        );
    }
    assert!(
        !stdout_text(&single_thread).contains(CANARY) && !stdout_text(&single_thread).contains('{'),
        "{}",
        stdout_text(&single_thread)
    );
}

#[test]
fn names_from_the_dump_are_escaped_in_every_format() {
    let zone = "<b>|*x*\"\u{1b}[1m\n# @all";
    let mut dump = Dump::with_nodes(&[("n-1", zone), ("n-2", "a")]);
    dump.add_pod(("alone", "n-1"), &pod_spec("alone", "1"), json!({}));
    let dir = dir_with_dump("names", &dump);
    let args = ["ask", "dump.json", "lose-zone", zone, "--seeds", "1", "--lang", "en"];
    let markdown =
        prova(&[&args[..], &["--markdown", "--junit", "r.xml", "--keep", "kept"]].concat(), &dir);
    assert_eq!(process_exit_code(&markdown), 1, "{}", stderr_text(&markdown));
    let escaped = r#"&lt;b&gt;\|\*x\*"\u001b\[1m #<!-- --> @<!-- -->all"#;
    assert!(stdout_text(&markdown).contains(escaped), "{}", stdout_text(&markdown));
    let xml = std::fs::read_to_string(dir.join("r.xml")).unwrap();
    assert!(xml.contains(r#"name="lose-zone &lt;b&gt;|*x*&quot;\u001b[1m&#10;# @all""#), "{xml}");
    assert!(
        xml.contains(r#"failures="1""#)
            && !format!("{xml}{}", stdout_text(&markdown)).contains(CANARY)
    );
    let text = stdout_text(&prova(&args, &dir));
    assert!(!text.contains('\u{1b}') && !text.contains("\n# @all"), "{text}");
    assert_eq!(process_exit_code(&run_in_english("run kept/lose-zone-b-x-1m-all.ron -q", &dir)), 1);
}

#[test]
fn keep_flag_rejects_stdin_input_and_does_not_overwrite_user_files() {
    let dir = dir_with_dump("piped", &two_node_cluster());
    let mut command = crate::program::command();
    command.args("ask - remove-nodes --keep kept".split(' ')).current_dir(&dir);
    let piped = command.stdin(std::fs::File::open(dir.join("dump.json")).unwrap()).output();
    assert!(process_exit_code(&piped.unwrap()) == 2 && !dir.join("kept").exists());
    std::fs::create_dir(dir.join("kept")).unwrap();
    std::fs::write(dir.join("kept/remove-nodes.ron"), "mine").unwrap();
    assert_eq!(
        process_exit_code(&run_in_english("ask dump.json remove-nodes --keep kept", &dir)),
        6
    );
    assert_eq!(std::fs::read_to_string(dir.join("kept/remove-nodes.ron")).unwrap(), "mine");
}

#[test]
fn fits_query_errors_show_the_location_without_leaking_values() {
    let dir = dir_with_dump("values", &two_node_cluster());
    let pod = |env: &str| {
        format!(
            "apiVersion: v1\nkind: Pod\nmetadata: {{name: a}}\nspec:\n  containers:\n  - {{name: a, image: a, env: [{env}]}}\n"
        )
    };
    for (text, secret, expected) in [
        (pod(&format!("{{name: A, value: {CANARY}, nmae: B}}")), CANARY, "nmae"),
        (pod(&format!("{{name: A, value: \"{CANARY}}}")), CANARY, ""),
        (pod("{name: A, value: 918273645}"), "918273645", ""),
    ] {
        std::fs::write(dir.join("new.yaml"), text).unwrap();
        let output = run_in_english("ask dump.json fits new.yaml", &dir);
        let printed = stdout_text(&output) + &stderr_text(&output);
        assert!(
            process_exit_code(&output) == 3
                && printed.contains("new.yaml:")
                && printed.contains(expected),
            "{printed}"
        );
        assert!(!printed.contains(secret), "{printed}");
    }
}

#[test]
fn report_includes_drain_check_for_old_node_pool_when_newer_pool_exists() {
    let mut dump = Dump::with_nodes(&[("old-1", "a"), ("old-2", "a"), ("new-1", "a")]);
    dump.add_deployment(("web", "3"), &["old-1", "old-2"], &json!({}));
    dump.patch("new-1", &json!({"metadata": {"creationTimestamp": "2026-05-02T00:00:00Z"}}));
    let text = stdout_text(&run_in_english(
        "ask dump.json --seeds 1 --node-time 5s -q",
        &dir_with_dump("pool", &dump),
    ));
    for part in
        ["of pool=old for good, one after the other? No.", "in place, one after the other? Yes."]
    {
        assert!(text.contains(part), "no `{part}` in\n{text}");
    }
}

#[test]
fn bad_input_is_reported_with_a_location_or_hint() {
    let dir = dir_with_dump("errors", &two_node_cluster());
    let shop = include_str!("../../../scenarios/dumps/shop.yaml");
    let dump = two_node_cluster().to_json_string();
    for (name, text) in [
        ("cut.json", &dump[..dump.rfind(CANARY).unwrap() + CANARY.len()]),
        ("cut.yaml", &shop[..shop.rfind("- apiVersion").unwrap()]),
        ("foreign.yaml", &format!("password: {CANARY}\n")),
        ("nodes.json", &Dump::with_nodes(&[("n-1", "a")]).to_json_string()),
    ] {
        std::fs::write(dir.join(name), text).unwrap();
        let output = run_in_english(&format!("ask {name}"), &dir);
        assert_eq!(process_exit_code(&output), 3, "{name}: {}", stderr_text(&output));
        assert!(
            stderr_text(&output).contains(&format!("{name}:"))
                && !stderr_text(&output).contains(CANARY),
            "{}",
            stderr_text(&output)
        );
    }
    for (args, hint) in [
        ("lose-nod", "lose-node"),
        ("lose-node n-9", "n-1"),
        ("rollout web", "shop/web"),
        ("spike shop/web", "spike NAME FACTOR"),
        ("spike shop/web many", "2.5"),
        ("lose-zone --in-place", "drain-all"),
        ("drain-all --selector pool=none", "pool=none"),
    ] {
        let output = run_in_english(&format!("ask dump.json {args}"), &dir);
        assert!(
            process_exit_code(&output) == 2 && stderr_text(&output).contains(hint),
            "{args}: {}",
            stderr_text(&output)
        );
    }
}

/// A line ``` `prova ask …`: ``` introduces an `answer` block, which is the whole output.
#[test]
fn manual_samples_of_ask_are_real_output() {
    let root = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    let file = root.join("book/manual/ask.md");
    let page = std::fs::read_to_string(&file).unwrap();
    let mut parts = page.split("`:\n\n```answer\n");
    let mut real = parts.next().unwrap().to_owned();
    for part in parts {
        let command = real.rsplit_once("`prova ").unwrap().1;
        let output = stdout_text(&prova(&command.split(' ').collect::<Vec<_>>(), &root));
        assert!(!output.is_empty(), "{command}");
        real = format!("{real}`:\n\n```answer\n{output}```{}", part.split_once("```").unwrap().1);
    }
    if std::env::var_os("PROVA_REWRITE").is_some() {
        std::fs::write(&file, &real).unwrap();
    } else {
        assert!(real == page && page.contains("```answer"), "the page should be\n{real}");
    }
}

#[test]
fn documented_ci_recipe_fails_for_an_unschedulable_change() {
    let page = include_str!("../../../book/manual/ask.md");
    let line = page
        .lines()
        .find_map(|line| line.trim().strip_prefix("prova ask cluster.yaml fits deploy/"))
        .unwrap();
    let args = format!("ask dump.json fits deploy/{} --seeds 1", line.split(" >").next().unwrap());
    let dir = dir_with_dump("recipe", &two_node_cluster());
    std::fs::create_dir(dir.join("deploy")).unwrap();
    for (cpu, exit) in [("1", 0), ("9", 1)] {
        super::write_deployment(&dir.join("deploy"), (2, cpu), "");
        let output = prova(&args.split(' ').collect::<Vec<_>>(), &dir);
        assert_eq!(
            process_exit_code(&output),
            exit,
            "{}{}",
            stdout_text(&output),
            stderr_text(&output)
        );
        let xml = std::fs::read_to_string(dir.join("fits.xml")).unwrap();
        assert!(
            xml.contains(&format!("failures=\"{exit}\""))
                && stdout_text(&output).starts_with("## "),
            "{xml}"
        );
    }
}
