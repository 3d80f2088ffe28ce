//! Caveats for files that a command references but the manifests do not provide. A file may be missing from a
//! mounted ConfigMap or Secret, or mounted in a different directory.

use super::container_commands::find_script_path;
use super::impossible_mounts::{MountContext, is_subpath_of};
use crate::api::pod_volumes::VolumeMount;
use crate::api::{Container, Str};

const FILE_EXTENSIONS: &str = ".cfg .cnf .conf .crt .env .hcl .html .ini .js .json .key .pem .php .properties \
    .py .sh .sql .toml .xml .yaml .yml";
/// Separators in scripts, options and URLs.
const SEPARATORS: &[char] =
    &['"', '\'', '`', ';', '|', '&', '<', '>', '(', ')', '{', '}', '=', ',', ':', ' ', '\t', '\n'];
/// `test` options that check whether a file exists.
const FILE_TESTS: [&str; 9] = ["-d", "-e", "-f", "-h", "-L", "-r", "-s", "-w", "-x"];
const TEST_PREFIXES: [&str; 6] = ["!", "[", "[[", "test", "-a", "-o"];
/// Programs that fail if a file argument is missing.
const FILE_READERS: [&str; 6] = ["cat", "cp", "head", "ls", "stat", "test"];
const STDERR_REDIRECTS: [&str; 5] =
    ["2>/dev/null", "2> /dev/null", "&>/dev/null", "&> /dev/null", "/dev/null 2>&1"];
/// Keywords after which a missing file is not an error.
const CONDITIONAL_KEYWORDS: [&str; 5] = ["elif", "for", "if", "until", "while"];

/// The first file in a container's command that will not exist.
pub(super) fn find_missing_file(cx: MountContext<'_, '_>, container: &Container) -> Option<String> {
    let words = || container.command.iter().chain(&container.args).map(Str::as_str);
    let all: Vec<&str> = words().collect();
    let run = find_script_path(&all).filter(|word| !container.command.is_empty() && is_path(word));
    let reads = container.command.first().is_some_and(|word| FILE_READERS.contains(&word.as_str()));
    let operands = all.iter().copied().filter(|word| reads && is_path(word) && !all.contains(&"!"));
    let mut named = run.into_iter().chain(operands).chain(words().flat_map(required_paths));
    let missing = named.find(|path| cx.is_missing_from_mount(container, path));
    let values = || all.iter().map(|word| word.rsplit('=').next().unwrap_or_default());
    let misplaced = || values().find(|path| is_in_wrong_directory(cx, container, path));
    missing.or_else(misplaced).map(str::to_owned)
}

/// Whether a word is a literal absolute path.
fn is_path(word: &str) -> bool {
    word.starts_with('/')
        && !word.starts_with("//")
        && !word.contains(['$', '*', '?', '[', '\\'])
        && !word.contains(SEPARATORS)
}

/// The files that an argument requires. Outside scripts, only the extension distinguishes a file from a URL
/// path.
fn required_paths(word: &str) -> Vec<&str> {
    if word.trim().contains(char::is_whitespace) {
        return script_required_paths(word);
    }
    let is_file =
        |word: &&str| is_path(word) && FILE_EXTENSIONS.split(' ').any(|end| word.ends_with(end));
    word.split(SEPARATORS).filter(is_file).collect()
}

/// Returns the paths that a script requires, excluding optional files and files whose existence the script
/// checks.
fn script_required_paths(script: &str) -> Vec<&str> {
    let (mut needed, mut optional) = (Vec::new(), Vec::new());
    let mut start = 0;
    // The delimiter of the current heredoc.
    let mut delimiter: Option<&str> = None;
    for statement in script.split_inclusive([';', '\n']) {
        let end = start + statement.len();
        let line = script[..end].trim_end_matches('\n').rsplit('\n').next().unwrap_or_default();
        let rest = &script[start..];
        start = end;
        if let Some(word) = delimiter {
            delimiter = Some(word).filter(|word| line.trim() != *word);
            continue;
        }
        delimiter = heredoc_delimiter(statement);
        if line.trim_start().starts_with('#') {
            continue;
        }
        let statement = statement.split(" #").next().unwrap_or_default();
        let words = statement.split(SEPARATORS).filter(|word| !word.is_empty());
        let words: Vec<&str> = words.collect();
        let is_optional = tolerates_missing_files(statement, &words, rest);
        for (index, word) in words.iter().enumerate().filter(|(_, word)| is_path(word)) {
            let list = if is_optional || follows_file_test(&words[..index]) {
                &mut optional
            } else {
                &mut needed
            };
            list.push(word.trim_end_matches(['/', '.']));
        }
    }
    needed.retain(|path| !path.contains("/.."));
    needed.retain(|path| !optional.contains(path));
    needed
}

/// Whether the next word is the operand of a file test.
fn follows_file_test(before: &[&str]) -> bool {
    let [.., first, second] = before else { return false };
    FILE_TESTS.contains(second) && TEST_PREFIXES.contains(first)
}

/// Returns `EOF` for `cat <<EOF`.
fn heredoc_delimiter(statement: &str) -> Option<&str> {
    let (_, rest) = statement.split_once("<<").filter(|(_, rest)| !rest.starts_with('<'))?;
    let word = rest.trim_start_matches(['-', ' ', '"', '\'', '\\']).split(SEPARATORS).next()?;
    let is_word = word.starts_with(|ch: char| ch.is_ascii_alphabetic() || ch == '_');
    is_word.then_some(word)
}

/// Whether the script still works if this statement's files are missing. `rest` is the script from the
/// statement on.
fn tolerates_missing_files(statement: &str, words: &[&str], rest: &str) -> bool {
    let mut first = words.iter().filter(|word| !["do", "else", "then"].contains(word));
    let first = first.next().copied().unwrap_or_default();
    let only_prints =
        ["echo", "printf"].contains(&first) && !statement.contains(['$', '`', '<', '&', '|']);
    let is_tested_later = || {
        let value = statement.trim().split_once('=').filter(|(name, _)| *name == first);
        value.is_some_and(|_| FILE_TESTS.iter().any(|test| has_variable_test(rest, test, first)))
    };
    let is_silent =
        first != "exec" && STDERR_REDIRECTS.iter().any(|redirect| statement.contains(redirect));
    let otherwise = statement.split_once("||").map(|(before, _)| &rest[before.len() + 2..]);
    let has_fallback = otherwise.is_some_and(|other| {
        let other = other.trim_start();
        let end: &[char] = match other.chars().next() {
            Some('{') => &['}'],
            Some('(') => &[')'],
            _ => &[';', '\n'],
        };
        !other.split(end).next().unwrap_or_default().contains("exit")
    });
    CONDITIONAL_KEYWORDS.contains(&first)
        || only_prints
        || is_silent
        || has_fallback
        || is_tested_later()
}

/// Whether a script tests a variable like this: `-f "$NAME"`, `-f ${NAME}`.
fn has_variable_test(script: &str, test: &str, name: &str) -> bool {
    let is_used = |mark: &str| script.contains(&format!("{test} {mark}{name}"));
    ["$", "\"$", "${", "\"${"].into_iter().any(is_used)
}

/// Whether `path` is outside all volumes although a volume has a file of that name.
fn is_in_wrong_directory(cx: MountContext<'_, '_>, container: &Container, path: &str) -> bool {
    let has_signs = path.contains(SEPARATORS) || path.contains('$');
    let Some((folder, name)) = path.rsplit_once('/').filter(|_| path.starts_with('/')) else {
        return false;
    };
    // `/var/run` is a symlink to `/run`.
    let linked = path.strip_prefix("/var").filter(|path| path.starts_with("/run/"));
    let covers = |mount: &VolumeMount| {
        let mount = mount.mount_path.trim_end_matches('/');
        [Some(path), linked]
            .into_iter()
            .flatten()
            .any(|path| path == mount || is_subpath_of(path, mount))
    };
    let mounts = &container.volume_mounts;
    // A command that also uses the mounted path probably copies the file.
    let is_named = |mount: &VolumeMount| {
        let full_path = format!("{}/{name}", mount.mount_path.trim_end_matches('/'));
        container
            .command
            .iter()
            .chain(&container.args)
            .any(|word| word.contains(full_path.as_str()))
    };
    let mut candidates =
        mounts.iter().filter(|mount| mount.sub_path.is_empty() && !is_named(mount));
    !has_signs
        && !folder.is_empty()
        && name.contains('.')
        && !mounts.iter().any(covers)
        && !cx.objects.catalog.program(&container.image).files.iter().any(|file| file == path)
        && candidates.any(|mount| cx.has_file(mount, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn required_paths_are_extracted_from_scripts() {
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
        for (word, expected) in rows {
            assert_eq!(required_paths(word), expected, "{word}");
        }
    }
}
