//! Tests of behavior that the comparison with BusyBox does not cover: mounts, permissions, streaming, limits
//! and GNU options.

use proptest::prelude::*;
use prova_shell::commands::{pack_archive, unified_diff, unpack_archive};
use prova_shell::files::{Content, Inode};
use prova_shell::{Flavour, Mount, NotSimulated, Stdin, User, Volume};

use crate::harness::{Container, run};

const COMMANDS: &str = "awk base64 basename cat chmod cp curl cut date diff grep head hostname id ls mkdir mv nc \
    nslookup ping rm sed seq sort tail tar tee touch tr uniq wc wget whoami";

fn output(container: &mut Container, script: &str) -> String {
    let session = container.start(&format!("exec 2>&1; {script}"));
    container.forward(1);
    container.ran(session).stdout
}

/// A container with one volume owned by root. It is mounted at `/srv/data` and read-only at `/ro`, and one of
/// its files is mounted at `/tmp/one`.
fn mounted() -> Container {
    let mut container = Container::serving();
    container.volumes.push(Volume::new(Inode::new(Content::Directory, 0o755)));
    container.volumes[1].insert("key", Inode::file(b"tea\n"));
    for (path, sub_path, read_only) in
        [("/srv/data", "", false), ("/ro", "", true), ("/tmp/one", "key", false)]
    {
        container.mounts.push(Mount {
            path: path.into(),
            volume: 1,
            sub_path: sub_path.into(),
            read_only,
        });
    }
    container
}

#[test]
fn mounts_share_their_volume_and_keep_their_restrictions() {
    for (script, expected) in [
        ("ls /srv; echo fig >>one; cat /ro/key", "data\ntea\nfig\n"),
        ("touch /ro/new", "touch: /ro/new: Read-only file system\n"),
        ("rm -f /ro/key", "rm: can't remove '/ro/key': Read-only file system\n"),
        ("rm -r /srv/data; ls /ro", "rm: can't remove '/srv/data': Device or resource busy\n"),
        ("sed -i d one; cat *", "sed: can't edit 'one': Device or resource busy\ntea\n"),
        ("mkdir d; echo fig >d/f; mv d /srv/data; cat /ro/d/f; ls", "fig\none\n"),
    ] {
        assert_eq!(output(&mut mounted(), script), expected);
    }
}

#[test]
fn fs_group_lets_a_user_write_and_owns_the_new_files() {
    let mut container = Container {
        user: User { uid: 1000, gid: 3000, groups: vec![2000], ..User::default() },
        ..mounted()
    };
    let script = "cd /srv/data; touch f && ls -l f";
    assert_eq!(output(&mut container, script), "touch: f: Permission denied\n");
    container.volumes[1].apply_fs_group(2000, false);
    assert_eq!(
        output(&mut container, script),
        "-rw-r--r--    1 1000     2000             0 Jan  1 00:00 f\n"
    );
    assert_eq!(output(&mut container, "id"), "uid=1000 gid=3000 groups=2000,3000\n");
    assert_eq!(output(&mut container, "chmod 777 one"), "chmod: one: Operation not permitted\n");
    assert_eq!(
        output(&mut container, "cat /root/f"),
        "cat: can't open '/root/f': Permission denied\n"
    );
}

#[test]
fn files_of_the_image_are_unknown_until_replaced_or_removed() {
    for script in
        ["cat f", "grep -s a f", "ls f", "rm f", "cp f /tmp", "echo a >>f; cat f", "tar c f"]
    {
        let ran = run(&format!("cd /etc; {script}"));
        assert_eq!(ran.not_simulated, Some(NotSimulated::File("/etc/f".into())), "{script}");
    }
    assert_eq!(run("cd /etc; echo a >f; cat f; rm -f g; ls g || echo gone").stdout, "a\ngone\n");
}

#[test]
fn unknown_options_and_features_stop_the_script() {
    let features = [
        "sed y/a/b/",
        "sed 's/a/\\U&/'",
        "awk '{print length}'",
        "awk '{print $1 > 2}'",
        "grep '\\(a\\)\\1'",
        "tar cz .",
        "date +%V",
    ];
    for line in
        COMMANDS.split(' ').map(|name| format!("{name} --odd")).chain(features.map(String::from))
    {
        let ran = run(&format!("{line}; echo after"));
        assert!(
            matches!(ran.not_simulated, Some(NotSimulated::Feature { .. }))
                && ran.stdout.is_empty(),
            "{line}: {ran:?}"
        );
    }
}

#[test]
fn a_followed_file_streams_through_filters_without_timers() {
    let mut container = Container::serving();
    let session =
        container.start("tail -F log | grep e | sed s/e/E/ | cut -c2- | awk '{print $1}' | tr a A");
    for (script, expected) in
        [("echo tea >log", "EA\n"), ("echo fig >>log", "EA\n"), ("echo web >log", "EA\nEb\n")]
    {
        output(&mut container, script);
        assert_eq!(container.ran(session).stdout, expected);
    }
    assert_eq!(container.forward(3600), 0);
}

#[test]
fn endless_input_meets_a_limit() {
    for (script, message) in [
        ("cat /dev/zero >f", "File too large"),
        ("cat /dev/zero >f; for n in 1 2 3 4; do cp f $n; done", "No space left on device"),
        ("sort </dev/zero", "out of memory"),
    ] {
        let ran = run(script);
        assert!(ran.stderr.contains(message) && ran.code == Some(1), "{script}: {ran:?}");
    }
}

#[test]
fn gnu_images_have_gnu_formats() {
    for (script, expected) in [
        ("ls no; echo $?", "ls: cannot access 'no': No such file or directory\n2\n"),
        ("seq 3 >f; seq 2 4 | diff f -", "1d0\n< 1\n3a3\n> 4\n"),
        ("echo dGVh | base64 --decode | grep --color=auto -2 e | wc", "      1       1       4\n"),
        ("printf '1Gi\n20Mi\n3Mi\n' | sort -h", "3Mi\n20Mi\n1Gi\n"),
    ] {
        assert_eq!(
            output(&mut Container { flavour: Flavour::Gnu, ..Container::serving() }, script),
            expected
        );
    }
}

#[test]
fn tar_keeps_long_names_and_bytes_and_stays_in_its_directory() {
    let (name, file) = (format!("d/{}", "n".repeat(150)), Inode::file(&[0, 255, 10]));
    let mut container = Container::serving();
    let archive = pack_archive(&[(format!("../{name}"), file.clone())]);
    assert_eq!(unpack_archive(&archive[..700]), None);
    container.volumes[0].insert("in", Inode::file(&archive));
    assert_eq!(
        output(
            &mut container,
            "tar --no-same-permissions --no-same-owner -xf - -C /tmp </in; tar cf - d/* >/out"
        ),
        ""
    );
    assert_eq!(
        unpack_archive(container.volumes[0].get("out").unwrap().bytes()),
        Some(vec![(name, file)])
    );
}

proptest! {
    #[test]
    fn a_diff_holds_both_texts(old in "([abc]\n){0,9}", new in "([abc]\n){0,9}") {
        let diff = unified_diff(&old, &new, 9);
        let side = |other| diff.split_inclusive('\n').filter(|line| !line.starts_with(['@', other])).map(|line| &line[1..]).collect::<String>();
        let is_right = if old == new { diff.is_empty() } else { side('+') == old && side('-') == new };
        prop_assert!(is_right, "{}", diff);
    }

    #[test]
    fn no_arguments_make_a_command_panic(
        args in prop::collection::vec(r#"-[a-zA-FR]|one|/|/srv/|-?[0-2]|18446744073709551615|(s/|\+%|\{print )?[-a1ç/\\\[\]:$(){}*.,%"=]{0,6}"#, 0..4),
    ) {
        for name in COMMANDS.split(' ').filter(|name| *name != "seq") {
            let mut container = mounted();
            let argv: Vec<_> = [name].into_iter().chain(args.iter().map(String::as_str)).collect();
            let session = container.spawn(&argv, Stdin::Closed);
            container.settle();
            prop_assert!(container.ran(session).code.is_some() || !container.progress.is_busy);
        }
    }
}
