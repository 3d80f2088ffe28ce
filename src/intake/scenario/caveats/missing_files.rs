//! Caveats for files that commands name but the manifests do not provide: missing from a directory
//! that a ConfigMap or Secret fills, or located in another directory.

use super::container_commands::script_file;
use super::impossible_mounts::{NAMES, Scene, is_below};
use crate::api::pod_volumes::VolumeMount;
use crate::api::{Container, Str};

/// What stands between the words of a script, of an option and of an address.
const BETWEEN: &[char] =
    &['"', '\'', '`', ';', '|', '&', '<', '>', '(', ')', '{', '}', '=', ',', ':', ' ', '\t', '\n'];
/// Options of `test` that look whether something is there.
const TESTS: [&str; 9] = ["-d", "-e", "-f", "-h", "-L", "-r", "-s", "-w", "-x"];
/// What can stand before these options.
const BEFORE_TESTS: [&str; 6] = ["!", "[", "[[", "test", "-a", "-o"];
/// Programs that fail when a file that they are given is not there.
const READERS: [&str; 6] = ["cat", "cp", "head", "ls", "stat", "test"];
/// How a script says that nobody is to see an error.
const SILENT: [&str; 5] =
    ["2>/dev/null", "2> /dev/null", "&>/dev/null", "&> /dev/null", "/dev/null 2>&1"];
/// Words after which a script only asks, or goes through a list of what may be there.
const ASKING: [&str; 5] = ["elif", "for", "if", "until", "while"];

/// The first file that a container is told of and will not find.
pub(super) fn missing(scene: Scene<'_, '_>, container: &Container) -> Option<String> {
    let words = || container.command.iter().chain(&container.args).map(Str::as_str);
    let all: Vec<&str> = words().collect();
    let run = script_file(&all).filter(|own| !container.command.is_empty() && is_path(own));
    let reads = container.command.first().is_some_and(|own| READERS.contains(&own.as_str()));
    let given = all.iter().copied().filter(|own| reads && is_path(own) && !all.contains(&"!"));
    let mut named = run.into_iter().chain(given).chain(words().flat_map(paths));
    let lost = named.find(|path| scene.lacks(container, path));
    let alone = || all.iter().map(|own| own.rsplit('=').next().unwrap_or_default());
    let elsewhere = || alone().find(|path| is_elsewhere(scene, container, path));
    lost.or_else(elsewhere).map(str::to_owned)
}

/// Whether a word is the whole path of one file.
fn is_path(word: &str) -> bool {
    word.starts_with('/')
        && !word.starts_with("//")
        && !word.contains(['$', '*', '?', '[', '\\'])
        && !word.contains(BETWEEN)
}

/// The files that a word needs. Outside of scripts only the end of a name tells a file from the path of an
/// address.
fn paths(word: &str) -> Vec<&str> {
    if word.trim().contains(char::is_whitespace) {
        return needed(word);
    }
    let is_file = |own: &&str| is_path(own) && NAMES.iter().any(|end| own.ends_with(end));
    word.split(BETWEEN).filter(is_file).collect()
}

/// The files that a script needs: all that it names, except those that it tests for, and those without
/// which it goes on.
fn needed(script: &str) -> Vec<&str> {
    let (mut needed, mut optional) = (Vec::new(), Vec::new());
    let mut start = 0;
    // The word that ends a text inside the script.
    let mut text_ends: Option<&str> = None;
    for statement in script.split_inclusive([';', '\n']) {
        let end = start + statement.len();
        let line = script[..end].trim_end_matches('\n').rsplit('\n').next().unwrap_or_default();
        let rest = &script[start..];
        start = end;
        if let Some(word) = text_ends {
            text_ends = Some(word).filter(|word| line.trim() != *word);
            continue;
        }
        text_ends = heredoc(statement);
        if line.trim_start().starts_with('#') {
            continue;
        }
        let statement = statement.split(" #").next().unwrap_or_default();
        let words = statement.split(BETWEEN).filter(|own| !own.is_empty());
        let words: Vec<&str> = words.collect();
        let may_lack = may_lack(statement, &words, rest);
        for (place, word) in words.iter().enumerate().filter(|(_, own)| is_path(own)) {
            let list =
                if may_lack || is_tested(&words[..place]) { &mut optional } else { &mut needed };
            list.push(word.trim_end_matches(['/', '.']));
        }
    }
    needed.retain(|own| !own.contains("/.."));
    needed.retain(|own| !optional.contains(own));
    needed
}

/// Whether a test looks for what follows these words.
fn is_tested(before: &[&str]) -> bool {
    let [.., first, second] = before else { return false };
    TESTS.contains(second) && BEFORE_TESTS.contains(first)
}

/// The word at which a text ends that begins here: `EOF` of `cat <<EOF`.
fn heredoc(statement: &str) -> Option<&str> {
    let (_, rest) = statement.split_once("<<").filter(|(_, rest)| !rest.starts_with('<'))?;
    let word = rest.trim_start_matches(['-', ' ', '"', '\'', '\\']).split(BETWEEN).next()?;
    let is_word = word.starts_with(|letter: char| letter.is_ascii_alphabetic() || letter == '_');
    is_word.then_some(word)
}

/// Whether a script goes on as it is meant to where a statement does not find its files, or only speaks of
/// them. `rest` is the script from the statement on.
fn may_lack(statement: &str, words: &[&str], rest: &str) -> bool {
    let mut first = words.iter().filter(|own| !["do", "else", "then"].contains(own));
    let first = first.next().copied().unwrap_or_default();
    let speaks =
        ["echo", "printf"].contains(&first) && !statement.contains(['$', '`', '<', '&', '|']);
    // A variable that a test looks at later.
    let is_looked_for = || {
        let value = statement.trim().split_once('=').filter(|(name, _)| *name == first);
        value.is_some_and(|_| TESTS.iter().any(|own| tests_variable(rest, own, first)))
    };
    let is_silent = first != "exec" && SILENT.iter().any(|own| statement.contains(own));
    let otherwise = statement.split_once("||").map(|(before, _)| &rest[before.len() + 2..]);
    let goes_on = otherwise.is_some_and(|other| {
        let other = other.trim_start();
        let end: &[char] = match other.chars().next() {
            Some('{') => &['}'],
            Some('(') => &[')'],
            _ => &[';', '\n'],
        };
        !other.split(end).next().unwrap_or_default().contains("exit")
    });
    ASKING.contains(&first) || speaks || is_silent || goes_on || is_looked_for()
}

/// Whether a script tests a variable like this: `-f "$NAME"`, `-f ${NAME}`.
fn tests_variable(script: &str, test: &str, name: &str) -> bool {
    let asks = |mark: &str| script.contains(&format!("{test} {mark}{name}"));
    ["$", "\"$", "${", "\"${"].into_iter().any(asks)
}

/// Whether a path lies in no volume while a volume has a file of that name: the command seems to name the
/// wrong folder.
fn is_elsewhere(scene: Scene<'_, '_>, container: &Container, path: &str) -> bool {
    let has_signs = path.contains(BETWEEN) || path.contains('$');
    let Some((folder, name)) = path.rsplit_once('/').filter(|_| path.starts_with('/')) else {
        return false;
    };
    // One of these folders is a link to the other.
    let linked = path.strip_prefix("/var").filter(|own| own.starts_with("/run/"));
    let covers = |own: &VolumeMount| {
        let mount = own.mount_path.trim_end_matches('/');
        [Some(path), linked].into_iter().flatten().any(|it| it == mount || is_below(it, mount))
    };
    let mounts = &container.volume_mounts;
    // A command that also names the file where it lies probably copies it.
    let is_named = |own: &VolumeMount| {
        let whole = format!("{}/{name}", own.mount_path.trim_end_matches('/'));
        container.command.iter().chain(&container.args).any(|word| word.contains(whole.as_str()))
    };
    let mut near = mounts.iter().filter(|own| own.sub_path.is_empty() && !is_named(own));
    !has_signs
        && !folder.is_empty()
        && name.contains('.')
        && !mounts.iter().any(covers)
        && !scene.objects.catalog.program(&container.image).files.iter().any(|own| own == path)
        && near.any(|own| scene.has_file(own, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_script_names_the_files_that_it_needs() {
        let rows: [(&str, &[&str]); 23] = [
            ("/s/run.sh", &["/s/run.sh"]),
            ("--config=/etc/app/a.yml", &["/etc/app/a.yml"]),
            ("--prefix=/static/v1", &[]),
            ("cp /c/a.hcl /tmp/b; app -config=/tmp/b", &["/c/a.hcl", "/tmp/b", "/tmp/b"]),
            ("if [ -f /c/a ]; then cat /c/a; fi", &[]),
            ("[ ! -e /c/a ] && exit 1", &[]),
            ("cat /c/a || true", &[]),
            ("cat /c/a || true; exit 0", &[]),
            ("cat /c/a || exit 1", &["/c/a"]),
            ("cat /c/a || {\n echo no\n exit 1\n}", &["/c/a"]),
            ("# see /c/a; /c/b\ncat /c/$NAME", &[]),
            ("curl http://a.b/c/d", &[]),
            ("if ls /c/a >/dev/null 2>&1; then . /c/a; fi\nexec sh /c/b", &["/c/b"]),
            ("if grep -q x /c/a; then echo yes; fi", &[]),
            ("while ! cat /c/a; do sleep 1; done", &[]),
            ("cp /c/a /tmp 2>/dev/null; cat /c/b", &["/c/b"]),
            ("app /c/a 2>&1 | tee /tmp/log", &["/c/a", "/tmp/log"]),
            ("for f in /c/a /c/b; do [ -f $f ] && . $f; done", &[]),
            ("FILE=/c/a\nif [ -f \"$FILE\" ]; then . $FILE; fi", &[]),
            ("FILE=/c/a; cat $FILE", &["/c/a"]),
            ("echo \"reads /c/a\"; cat /c/b", &["/c/b"]),
            ("cat > /tmp/x <<EOF\ninclude /c/a;\nEOF\ncat /c/b", &["/tmp/x", "/c/b"]),
            ("test -s /c/a && cat /c/a; cat /c/b", &["/c/b"]),
        ];
        for (word, wanted) in rows {
            assert_eq!(paths(word), wanted, "{word}");
        }
    }
}
