//! etcd: its keys as a tree with their revisions, and every value as it lies on the disk.
//!
//! This is all that a cluster remembers. Who can read the disk reads it, too, unless it is encrypted.

use crate::dashboard::model::{Block, Page, Role, Row, Table, Target, Text, Tier};
use crate::dashboard::scene::Scene;
use crate::observe::{Folder, Folders};
use crate::tell::form;
use crate::tell::keys::{self, Leaf, Line};
use crate::texts::Key as _;
use crate::texts::dashboard::views::etcd as words;
use crate::texts::dashboard::views::etcd::EtcdWords as W;
use crate::wire::etcd::{KeyValue, NO_LEASE, stored_bytes};

use super::View;
use super::parts::{column, number, numbers, row};

pub(super) const VIEW: View =
    View::new("etcd", None, (words::NAME, words::HINT), page).opening(inside);

/// Where Kubernetes keeps everything.
/// Source: kubernetes/apiserver:pkg/server/options/etcd.go, `DefaultEtcdPathPrefix`.
const ROOT: &str = "/registry";
/// What a row is called whose folder or key can be opened; the path follows.
const TARGET: &str = "key:";
/// The most lines of a page; who looks for one key among thousands opens its folder, or filters.
const LINES_MAX: usize = 500;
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
    folder(scene, ROOT)
}

/// A folder, or one key.
fn inside(scene: &Scene<'_>, target: &Target) -> Option<Page> {
    let Target::Named(name) = target else { return None };
    Some(folder(scene, name.strip_prefix(TARGET)?))
}

fn folder(scene: &Scene<'_>, path: &str) -> Page {
    let counted = scene.seen.folders.as_ref().map(|folders| (folders, folders.whole(path).keys));
    if let Some((folders, count)) = counted.filter(|(_, count)| *count > READ_MAX) {
        let mut page = table(scene, (path, count), crowded(scene, folders, path));
        if !scene.filter.is_empty() {
            page.blocks.push(Block::Prose(vec![Text::new(Role::Faint, W::Many.text(scene.lang))]));
        }
        return page;
    }
    let pairs = keys::inside(scene.run.sim().world().stored_pairs(path), path);
    if let [only] = pairs.as_slice()
        && only.key == path
    {
        return one(scene, only);
    }
    // Whoever has opened a folder wants to see what is in it.
    let most = if path == ROOT { 0 } else { LINES_MAX / 4 };
    let most = if scene.filter.is_empty() { most } else { usize::MAX };
    let lines = keys::tree(&pairs, path, most);
    let lines = lines.iter().filter(|line| is_shown(scene, line));
    let rows = lines.take(LINES_MAX).map(|one| line(scene, one)).collect();
    table(scene, (path, pairs.len()), rows)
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
        Some(line(scene, &Line { depth: 0, name: &key[path.len() + 1..], path: key, what }))
    });
    inside.chain(own).take(LINES_MAX).collect()
}

/// The page of a folder with so many keys.
fn table(scene: &Scene<'_>, (path, count): (&str, usize), rows: Vec<Row>) -> Page {
    let lang = scene.lang;
    let revision = scene.run.sim().world().etcd_revision();
    let revision = form::count(lang, u64::try_from(revision).unwrap_or(0));
    let count = form::count(lang, count as u64);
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
    Page { title, blocks: vec![Block::Table(Table { columns, rows, empty })] }
}

/// Filtered lines are keys alone: their folders say nothing new.
fn is_shown(scene: &Scene<'_>, line: &Line<'_>) -> bool {
    let is_key = matches!(line.what, Leaf::Key(_));
    scene.filter.is_empty() || is_key && scene.filter.lets_through(line.path)
}

fn line(scene: &Scene<'_>, line: &Line<'_>) -> Row {
    let target = Target::Named(format!("{TARGET}{}", line.path));
    let name = if scene.filter.is_empty() {
        format!("{}{}", "  ".repeat(line.depth), line.name)
    } else {
        line.path.trim_start_matches(ROOT).to_owned()
    };
    let cells = match line.what {
        Leaf::Folder { pairs, is_open } => {
            let name = Text::new(Role::Strong, format!("{name}/"));
            if is_open {
                vec![name, Text::default(), Text::default(), Text::default()]
            } else {
                let newest = pairs.iter().map(|pair| pair.mod_revision).max().unwrap_or(0);
                let sealed = pairs.iter().filter(|pair| pair.value.seal().is_some()).count();
                closed(scene, name, Folder { keys: pairs.len(), sealed, newest })
            }
        }
        Leaf::Key(pair) => vec![
            Text::plain(name),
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
    let count = |count: usize| [("count", form::count(lang, count as u64))];
    let keys = Text::new(Role::Faint, W::Count.fill(lang, &count(keys)));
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
    let sealed = pair.value.seal().is_some();
    let state = match sealed {
        true => Text::state(Role::Good, W::SealedMore.text(lang), scene.ascii),
        false => Text::state(Role::Warning, W::PlainMore.text(lang), scene.ascii),
    };
    pairs.push((word(W::Readable), state));
    let heading = Block::Heading(Text::new(Role::Title, word(W::OnDisk)));
    let value = Block::Prose(vec![Text::plain(stored_bytes(pair))]);
    let title = Text::new(Role::Strong, pair.key.as_str());
    Page { title, blocks: vec![Block::Pairs(pairs), heading, value] }
}
