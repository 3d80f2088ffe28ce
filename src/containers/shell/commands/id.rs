//! `id`: prints the user and the groups.

use super::support::*;

pub(crate) const USERS: &str = "/etc/passwd";
pub(super) const GROUPS: &str = "/etc/group";

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "u|user g|group G|groups n|name r|real")?;
    if let Some(name) = options.operands.first() {
        return Err(cx.unsupported(name));
    }
    let user = cx.files.user;
    let mut groups = vec![user.gid];
    groups.extend(user.groups.iter().filter(|gid| **gid != user.gid));
    let choices = [
        ("u", USERS, vec![user.uid]),
        ("g", GROUPS, vec![user.gid]),
        ("G", GROUPS, groups.clone()),
    ];
    if let Some((_, database, ids)) = choices.iter().find(|(key, ..)| options.has(key)) {
        let word = |id: &u32| {
            if options.has("n") {
                name_of(cx, database, *id).ok_or(*id)
            } else {
                Ok(id.to_string())
            }
        };
        let words: Result<Vec<_>, _> = ids.iter().map(word).collect();
        print_line(cx, words.map_err(|id| failure(format!("unknown ID {id}")))?.join(" "));
        return exit(true);
    }
    if !is_gnu(cx) {
        groups.sort_unstable();
    }
    let label = |database, id| {
        name_of(cx, database, id).map_or(format!("{id}"), |name| format!("{id}({name})"))
    };
    let groups: Vec<_> = groups.iter().map(|gid| label(GROUPS, *gid)).collect();
    let (uid, gid) = (label(USERS, user.uid), label(GROUPS, user.gid));
    print_line(cx, format!("uid={uid} gid={gid} groups={}", groups.join(",")));
    exit(true)
}

/// Looks up the name of a user or group ID. Simplified: if the image's `/etc/passwd` or `/etc/group` is
/// unknown, only `root` and `nobody` have names.
pub(crate) fn name_of(cx: &Context, database: &str, id: u32) -> Option<String> {
    let bytes = cx.files.read(database);
    let text = bytes
        .as_ref()
        .map_or("root:x:0\nnobody:x:65534".into(), |bytes| String::from_utf8_lossy(bytes));
    let line = text.lines().find(|line| line.split(':').nth(2) == Some(&id.to_string()))?;
    line.split(':').next().map(str::to_owned)
}

/// Returns the names of a file's owner and group. An ID without a name is returned as a number.
pub(super) fn owner_names(cx: &Context, inode: &Inode) -> [String; 2] {
    [(USERS, inode.uid), (GROUPS, inode.gid)]
        .map(|(database, id)| name_of(cx, database, id).unwrap_or(id.to_string()))
}
