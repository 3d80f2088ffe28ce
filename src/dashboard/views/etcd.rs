//! The etcd view: keys as a tree with their revisions, and every value as stored on disk.
//!
//! This is all that a cluster remembers. Who can read the disk reads it, too, unless it is encrypted.

use crate::api::{Kind, Object};
use crate::dashboard::flow_diagram_model::{Diagram, Passing, Station};
use crate::dashboard::page_model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::view_context::Scene;
use crate::narration::etcd_key_tree::{self, Leaf, Line};
use crate::narration::number_format;
use crate::observe::{Folder, Folders};
use crate::texts::Key as _;
use crate::texts::dashboard::views::etcd as words;
use crate::texts::dashboard::views::etcd::EtcdWords as W;
use crate::texts::dashboard::views::flow_diagrams::{Guards, Store};
use crate::wire::etcd::{KeyValue, NO_LEASE, stored_bytes};

use super::View;
use super::shared_helpers::{column, headline, number, numbers, row};

pub(super) const VIEW: View =
    View::new("etcd", None, (words::NAME, words::HINT), page).opening(inside).of_kubernetes();

/// Where Kubernetes keeps everything.
/// Source: kubernetes/apiserver:pkg/server/options/etcd.go, `DefaultEtcdPathPrefix`.
const ROOT: &str = "/registry";
/// Where Secrets stand.
const SECRETS: &str = "/registry/secrets";
/// So many keys are a cell of a folder's bar, which has so many cells at most.
const BAR: (usize, usize) = (5, 20);
/// What a row is called whose folder or key can be opened; the path follows.
const TARGET: &str = "key:";
/// The most lines of a page; who looks for one key among thousands opens its folder, or filters.
const LINES_MAX: usize = 200;
/// A folder that was opened shows its folders open, as long as that takes no more lines than this.
const OPEN_MAX: usize = 125;
/// So many keys are read for one page; of more, what was counted is shown.
const READ_MAX: usize = 15_000;
/// So much of a value is shown beside its key: one line.
const fn bytes_max(tier: Tier) -> usize {
    match tier {
        Tier::Small | Tier::Normal => 34,
        Tier::Wide => 56,
        Tier::Huge => 76,
    }
}

fn page(scene: &Scene<'_>) -> Page {
    let of_loads = crate::wire::etcd_load_messages::KEY_PREFIX.trim_end_matches('/');
    folder(scene, if scene.run.plan().is_etcd_alone() { of_loads } else { ROOT })
}

/// A folder, or one key.
fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    let Target::Named(name) = target else { return None };
    Some(folder(scene, name.strip_prefix(TARGET)?))
}

fn folder(scene: &Scene<'_>, path: &str) -> Page {
    let counted = scene.seen.folders.as_ref().map(|folders| (folders, folders.whole(path).keys));
    if let Some((folders, count)) = counted.filter(|(_, count)| *count > READ_MAX) {
        let secrets = folders.whole(if path == ROOT { SECRETS } else { path });
        let readable = if holds_secrets(path) { secrets.keys - secrets.sealed } else { 0 };
        let mut page = table(scene, (path, count, readable), crowded(scene, folders, path));
        if !scene.filter.is_empty() {
            page.blocks.push(Block::Prose(vec![Text::new(Role::Faint, W::Many.text(scene.lang))]));
        }
        return page;
    }
    let pairs = etcd_key_tree::inside(scene.run.sim().world().stored_pairs(path), path);
    if let [only] = pairs.as_slice()
        && only.key == path
    {
        return one(scene, only);
    }
    // Whoever has opened a folder wants to see what is in it.
    let most = if path == ROOT { 0 } else { OPEN_MAX };
    let most = if scene.filter.is_empty() { most } else { usize::MAX };
    let lines = etcd_key_tree::tree(&pairs, path, most);
    let lines: Vec<Line<'_>> = lines.into_iter().filter(|line| is_shown(scene, line)).collect();
    let rows = lines.iter().zip(branches(&lines)).take(LINES_MAX);
    let rows = rows.map(|(one, branch)| line(scene, one, &branch)).collect();
    let is_readable = |key: &str, sealed: bool| key.starts_with(SECRETS) && !sealed;
    let readable =
        pairs.iter().filter(|it| is_readable(&it.key, it.value.seal().is_some())).count();
    table(scene, (path, pairs.len(), readable), rows)
}

fn holds_secrets(path: &str) -> bool {
    path == ROOT || path.starts_with(SECRETS)
}

/// The branches that lead to each line of a tree.
fn branches(lines: &[Line<'_>]) -> Vec<String> {
    // From the bottom up: at which depths a line follows in the same folder.
    let mut follows: Vec<bool> = Vec::new();
    let branch = |line: &Line<'_>| {
        follows.resize(line.depth + 1, false);
        let above =
            follows[..line.depth].iter().map(|goes_on| if *goes_on { "│  " } else { "   " });
        let branch = above.chain([if follows[line.depth] { "├─ " } else { "└─ " }]).collect();
        follows[line.depth] = true;
        branch
    };
    let mut all: Vec<String> = lines.iter().rev().map(branch).collect();
    all.reverse();
    all
}

/// The rows of a folder with very many keys: its folders, closed, and the first of its own keys.
fn crowded(scene: &Scene<'_>, folders: &Folders, path: &str) -> Vec<Row> {
    let shown = |name: &str| scene.filter.lets_through(name);
    let inside = folders.inside(path).into_iter().filter(|(name, _)| shown(name));
    let inside = inside.map(|(name, folder)| {
        let cells = closed(scene, Text::new(Role::Strong, format!("{name}/")), folder);
        row(Target::Named(format!("{TARGET}{path}/{name}")), cells)
    });
    let own = folders.keys_in(path).take(READ_MAX).filter(|key| shown(key)).filter_map(|key| {
        let pairs = scene.run.sim().world().stored_pairs(key);
        let what = Leaf::Key(pairs.first().filter(|pair| pair.key == *key)?);
        Some(line(scene, &Line { depth: 0, name: &key[path.len() + 1..], path: key, what }, ""))
    });
    inside.chain(own).take(LINES_MAX).collect()
}

/// The page of a folder with so many keys, and so many Secrets among them that can be read.
fn table(scene: &Scene<'_>, (path, count, readable): (&str, usize, usize), rows: Vec<Row>) -> Page {
    let lang = scene.lang;
    let revision = scene.run.sim().world().etcd_revision();
    let revision = number_format::count(lang, u64::try_from(revision).unwrap_or(0));
    let count = number_format::count(lang, count as u64);
    let args = [("path", path), ("count", &count), ("revision", &revision)];
    let title = Text::plain(W::Title.fill(lang, &args));
    let word = |key: W| key.text(lang);
    let columns = vec![
        column(word(W::Key), Tier::Small, 24, 1),
        numbers(word(W::Revision), Tier::Small, 8),
        numbers(word(W::Version), Tier::Wide, 6),
        column(word(W::Disk), Tier::Small, 20, 1),
    ];
    let empty = word(W::Nothing).to_owned();
    let says = match readable {
        0 => Text::new(Role::Strong, Store::SaysTree.text(lang)),
        _ => {
            let args = [("count", number_format::count(lang, readable as u64))];
            headline(scene, Role::Warning, &Store::SaysSecrets.fill(lang, &args))
        }
    };
    let says = Block::Diagram(Diagram { says, ..Diagram::default() });
    Page { title, blocks: vec![says, Block::Table(Table { columns, rows, empty })] }
}

/// Filtered lines are keys alone: their folders say nothing new.
fn is_shown(scene: &Scene<'_>, line: &Line<'_>) -> bool {
    let is_key = matches!(line.what, Leaf::Key(_));
    scene.filter.is_empty() || is_key && scene.filter.lets_through(line.path)
}

fn line(scene: &Scene<'_>, line: &Line<'_>, branch: &str) -> Row {
    let target = Target::Named(format!("{TARGET}{}", line.path));
    let (branch, name) = match scene.filter.is_empty() {
        true => (branch, line.name),
        false => ("", line.path.trim_start_matches(ROOT)),
    };
    let branch = Text::new(Role::Faint, branch);
    let cells = match line.what {
        Leaf::Folder { pairs, is_open } => {
            let name = branch.and(Role::Strong, format!("{name}/"));
            if is_open {
                vec![name, Text::default(), Text::default(), Text::default()]
            } else {
                let newest = pairs.iter().map(|pair| pair.mod_revision).max().unwrap_or(0);
                let sealed = pairs.iter().filter(|pair| pair.value.seal().is_some()).count();
                closed(scene, name, Folder { keys: pairs.len(), sealed, newest })
            }
        }
        Leaf::Key(pair) => vec![
            branch.and(Role::Plain, name),
            number(pair.mod_revision),
            number(pair.version),
            bytes(scene, pair),
        ],
    };
    row(target, cells)
}

/// A closed folder: how many keys it has, when one of them changed last, and how many are encrypted.
fn closed(scene: &Scene<'_>, name: Text, Folder { keys, sealed, newest }: Folder) -> Vec<Text> {
    let lang = scene.lang;
    let count = |count: usize| [("count", number_format::count(lang, count as u64))];
    let bar = "■".repeat(keys.div_ceil(BAR.0).min(BAR.1));
    let keys = Text::new(Role::Good, bar)
        .and(Role::Faint, format!(" {}", W::Count.fill(lang, &count(keys))));
    let keys = match sealed {
        0 => keys,
        _ => keys.and(Role::Good, format!("  {}", W::SealedSome.fill(lang, &count(sealed)))),
    };
    vec![name, number(newest), Text::default(), keys]
}

/// The beginning of a value, and whether it can be read.
fn bytes(scene: &Scene<'_>, pair: &KeyValue) -> Text {
    let sign = usize::from(pair.value.seal().is_some()) * 10;
    let most = bytes_max(scene.tier).saturating_sub(sign);
    let text: String = stored_bytes(pair).chars().take(most).collect();
    match pair.value.seal() {
        Some(_) => {
            let word = W::Sealed.text(scene.lang);
            Text::state(Role::Good, word, scene.ascii).and(Role::Faint, format!(" {text}"))
        }
        None => Text::new(Role::Faint, text),
    }
}

/// One key: its numbers, and its value as it lies on the disk.
fn one(scene: &Scene<'_>, pair: &KeyValue) -> Page {
    let lang = scene.lang;
    let word = |key: W| key.text(lang).to_owned();
    let mut pairs = vec![
        (word(W::Created), number(pair.create_revision)),
        (word(W::Changed), number(pair.mod_revision)),
        (word(W::Version), number(pair.version)),
    ];
    if pair.lease != NO_LEASE {
        pairs.push((word(W::Lease), Text::plain(format!("{:x}", pair.lease))));
    }
    let heading = Block::Heading(Text::new(Role::Title, word(W::OnDisk)));
    let value = Block::Prose(vec![Text::plain(stored_bytes(pair))]);
    let title = Text::new(Role::Strong, pair.key.as_str());
    Page {
        title,
        blocks: vec![Block::Diagram(diagram(scene, pair)), heading, value, Block::Pairs(pairs)],
    }
}

/// The way of a value from the API server to the disk.
fn diagram(scene: &Scene<'_>, pair: &KeyValue) -> Diagram {
    let lang = scene.lang;
    let station =
        |name: Store, passing, word: Store| Station::new(name.text(lang), passing, word.text(lang));
    let object = pair.value.as_object();
    let kind = object.map(Object::kind);
    let (encryption, disk, (role, says)) = match pair.value.seal() {
        Some(seal) => (
            station(Store::Encryption, Passing::Passes, Store::Encrypts).and(seal),
            station(Store::Disk, Passing::Passes, Store::Unreadable),
            (Role::Good, Store::SaysSealed),
        ),
        None => {
            let is_secret = kind == Some(Kind::Secret);
            let (passing, role) = if is_secret {
                (Passing::Holds, Role::Warning)
            } else {
                (Passing::Plain, Role::Good)
            };
            let encryption = station(Store::Encryption, Passing::Skipped, Store::Without);
            (encryption, station(Store::Disk, passing, Store::Readable), (role, Store::SaysPlain))
        }
    };
    let revision = Guards::Revision.fill(lang, &[("revision", pair.mod_revision.to_string())]);
    let mut stations = Vec::new();
    // What somebody has put there by hand has met no API server.
    if let Some(object) = object {
        let server = Station::new(Store::Server.text(lang), Passing::Plain, object.kind().name());
        stations.extend([server.and(&object.meta().name), encryption]);
    }
    stations.extend([Station::new("etcd", Passing::Plain, &revision), disk]);
    let target = Some(Target::Named(format!("{TARGET}{}", pair.key)));
    Diagram { target, says: headline(scene, role, says.text(lang)), stations }
}

/// How a key came to be as it is; of a folder, the key that was written last.
pub(super) fn why(scene: &Scene<'_>, target: &str) -> Option<Page> {
    let (path, lang) = (target.strip_prefix(TARGET)?, scene.lang);
    let title = Text::new(Role::Strong, path);
    if scene.seen.folders.as_ref().is_some_and(|folders| folders.whole(path).keys > READ_MAX) {
        let said = Block::Prose(vec![Text::plain(Store::WhyMany.text(lang))]);
        return Some(Page { title, blocks: vec![said] });
    }
    let pairs = etcd_key_tree::inside(scene.run.sim().world().stored_pairs(path), path);
    let pair = pairs.iter().max_by_key(|pair| pair.mod_revision)?;
    let object = pair.value.as_object();
    let chain = object.and_then(|it| super::why::behind_object(scene, it.kind(), &it.key()));
    let first = match pair.key == path {
        true => diagram(scene, pair).says,
        false => {
            Text::new(Role::Strong, Store::WhyNewest.fill(lang, &[("key", pair.key.as_str())]))
        }
    };
    let key = if chain.is_some() { Store::WhyWritten } else { Store::WhyRoutine };
    let written = Text::plain(key.fill(lang, &[("revision", pair.mod_revision.to_string())]));
    Some(Page {
        title,
        blocks: std::iter::once(Block::Prose(vec![first, written])).chain(chain).collect(),
    })
}
