//! The etcd view: keys as a tree with their revisions, and every value as stored on disk.
//!
//! etcd holds all of a cluster's state. Anyone with access to the disk can read it unless it is encrypted.

use crate::api::{Kind, Object};
use crate::dashboard::flow_diagram_model::{FlowDiagram, FlowStage, StageOutcome};
use crate::dashboard::page_model::{Block, Page, PageRow, Role, SizeTier, Table, Target, Text};
use crate::dashboard::view_context::ViewContext;
use crate::narration::etcd_key_tree::{self, KeyTreeLine, KeyTreeNode};
use crate::narration::number_format;
use crate::observe::{PrefixCounts, PrefixStats};
use crate::ui_texts::Key as _;
use crate::ui_texts::dashboard::views::etcd as words;
use crate::ui_texts::dashboard::views::etcd::EtcdViewText;
use crate::ui_texts::dashboard::views::flow_diagrams::{AccessControlFlowText, StorageFlowText};
use crate::wire::etcd::{KeyValue, NO_LEASE, format_stored_value};

use super::View;
use super::shared_helpers::{linked_row, number_text, numeric_column, status_line, text_column};

pub(super) const VIEW: View = View::new("etcd", None, (words::NAME, words::HINT), build_page)
    .with_detail_page(detail_page)
    .with_kubernetes_required();

/// The prefix of all Kubernetes keys.
/// Source: kubernetes/apiserver:pkg/server/options/etcd.go, `DefaultEtcdPathPrefix`.
const REGISTRY_PREFIX: &str = "/registry";
const SECRETS_PREFIX: &str = "/registry/secrets";
/// The scale of the bar that shows a folder's size: the number of keys that one cell represents, and the
/// maximum number of cells.
const BAR_SCALE: (usize, usize) = (5, 20);
/// The prefix of the link target that identifies an etcd key's row. The key path follows it.
const TARGET_PREFIX: &str = "key:";
/// The maximum number of lines on a page. The user can open a folder or set a filter to find other keys.
const MAX_LINES: usize = 200;
/// Subfolders are expanded as long as the page stays within this many lines.
const MAX_EXPANDED_LINES: usize = 125;
/// The maximum number of keys to read from a folder. Larger folders show precomputed counts instead.
const MAX_KEYS_READ: usize = 15_000;
/// Returns the maximum width of a value preview, so that it fits on one line beside its key.
const fn value_preview_width(tier: SizeTier) -> usize {
    match tier {
        SizeTier::Small | SizeTier::Normal => 34,
        SizeTier::Wide => 56,
        SizeTier::Huge => 76,
    }
}

fn build_page(cx: &ViewContext<'_>) -> Page {
    let load_prefix = crate::wire::etcd_load_messages::KEY_PREFIX.trim_end_matches('/');
    folder_page(cx, if cx.run.plan().is_etcd_alone() { load_prefix } else { REGISTRY_PREFIX })
}

/// Builds the detail page for an etcd key or a folder of keys.
fn detail_page(cx: &ViewContext<'_>, target: &Target) -> Option<Page> {
    let Target::Named(name) = target else { return None };
    Some(folder_page(cx, name.strip_prefix(TARGET_PREFIX)?))
}

fn folder_page(cx: &ViewContext<'_>, path: &str) -> Page {
    let counted = cx.seen.folders.as_ref().map(|folders| (folders, folders.whole(path).keys));
    if let Some((folders, count)) = counted.filter(|(_, count)| *count > MAX_KEYS_READ) {
        let secrets = folders.whole(if path == REGISTRY_PREFIX { SECRETS_PREFIX } else { path });
        let readable = if may_contain_secrets(path) { secrets.keys - secrets.sealed } else { 0 };
        let mut page =
            folder_table_page(cx, (path, count, readable), large_folder_rows(cx, folders, path));
        if !cx.filter.is_empty() {
            page.blocks
                .push(Block::Prose(vec![Text::new(Role::Faint, EtcdViewText::Many.text(cx.lang))]));
        }
        return page;
    }
    let pairs = etcd_key_tree::filter_by_folder(cx.run.sim().world().stored_pairs(path), path);
    if let [only] = pairs.as_slice()
        && only.key == path
    {
        return key_detail_page(cx, only);
    }
    // Expand subfolders, except at the root.
    let max = if path == REGISTRY_PREFIX { 0 } else { MAX_EXPANDED_LINES };
    let max = if cx.filter.is_empty() { max } else { usize::MAX };
    let lines = etcd_key_tree::build_tree(&pairs, path, max);
    let lines: Vec<KeyTreeLine<'_>> =
        lines.into_iter().filter(|line| is_visible(cx, line)).collect();
    let rows = lines.iter().zip(tree_prefixes(&lines)).take(MAX_LINES);
    let rows = rows.map(|(entry, branch)| tree_row(cx, entry, &branch)).collect();
    let is_readable = |key: &str, encrypted: bool| key.starts_with(SECRETS_PREFIX) && !encrypted;
    let readable =
        pairs.iter().filter(|pair| is_readable(&pair.key, pair.value.seal().is_some())).count();
    folder_table_page(cx, (path, pairs.len(), readable), rows)
}

fn may_contain_secrets(path: &str) -> bool {
    path == REGISTRY_PREFIX || path.starts_with(SECRETS_PREFIX)
}

/// The tree-drawing prefix of each line.
fn tree_prefixes(lines: &[KeyTreeLine<'_>]) -> Vec<String> {
    // While scanning from the last line to the first, track which tree depths have a sibling further down.
    let mut follows: Vec<bool> = Vec::new();
    let branch = |line: &KeyTreeLine<'_>| {
        follows.resize(line.depth + 1, false);
        let above = follows[..line.depth]
            .iter()
            .map(|has_sibling| if *has_sibling { "│  " } else { "   " });
        let branch = above.chain([if follows[line.depth] { "├─ " } else { "└─ " }]).collect();
        follows[line.depth] = true;
        branch
    };
    let mut prefixes: Vec<String> = lines.iter().rev().map(branch).collect();
    prefixes.reverse();
    prefixes
}

/// Builds the rows for a large folder: its collapsed subfolders and the first few keys that it directly
/// contains.
fn large_folder_rows(cx: &ViewContext<'_>, folders: &PrefixCounts, path: &str) -> Vec<PageRow> {
    let matches = |name: &str| cx.filter.lets_through(name);
    let subfolders = folders.inside(path).into_iter().filter(|(name, _)| matches(name));
    let subfolders = subfolders.map(|(name, folder)| {
        let cells = collapsed_folder_cells(cx, Text::new(Role::Strong, format!("{name}/")), folder);
        linked_row(Target::Named(format!("{TARGET_PREFIX}{path}/{name}")), cells)
    });
    let keys =
        folders.keys_in(path).take(MAX_KEYS_READ).filter(|key| matches(key)).filter_map(|key| {
            let pairs = cx.run.sim().world().stored_pairs(key);
            let leaf = KeyTreeNode::Key(pairs.first().filter(|pair| pair.key == *key)?);
            Some(tree_row(
                cx,
                &KeyTreeLine { depth: 0, name: &key[path.len() + 1..], path: key, what: leaf },
                "",
            ))
        });
    subfolders.chain(keys).take(MAX_LINES).collect()
}

/// `count` is the number of keys, and `readable` the number of unencrypted Secrets.
fn folder_table_page(
    cx: &ViewContext<'_>,
    (path, count, readable): (&str, usize, usize),
    rows: Vec<PageRow>,
) -> Page {
    let lang = cx.lang;
    let revision = cx.run.sim().world().etcd_revision();
    let revision = number_format::format_count(lang, u64::try_from(revision).unwrap_or(0));
    let count = number_format::format_count(lang, count as u64);
    let args = [("path", path), ("count", &count), ("revision", &revision)];
    let title = Text::plain(EtcdViewText::Title.fill(lang, &args));
    let label = |key: EtcdViewText| key.text(lang);
    let columns = vec![
        text_column(label(EtcdViewText::Key), SizeTier::Small, 24, 1),
        numeric_column(label(EtcdViewText::Revision), SizeTier::Small, 8),
        numeric_column(label(EtcdViewText::Version), SizeTier::Wide, 6),
        text_column(label(EtcdViewText::Disk), SizeTier::Small, 20, 1),
    ];
    let empty = label(EtcdViewText::Nothing).to_owned();
    let summary = match readable {
        0 => Text::new(Role::Strong, StorageFlowText::SaysTree.text(lang)),
        _ => {
            let args = [("count", number_format::format_count(lang, readable as u64))];
            status_line(cx, Role::Warning, &StorageFlowText::SaysSecrets.fill(lang, &args))
        }
    };
    let summary = Block::Diagram(FlowDiagram { says: summary, ..FlowDiagram::default() });
    Page { title, blocks: vec![summary, Block::Table(Table { columns, rows, empty })] }
}

/// With a filter, only keys are shown, since their paths include the folders.
fn is_visible(cx: &ViewContext<'_>, line: &KeyTreeLine<'_>) -> bool {
    let is_key = matches!(line.what, KeyTreeNode::Key(_));
    cx.filter.is_empty() || is_key && cx.filter.lets_through(line.path)
}

fn tree_row(cx: &ViewContext<'_>, line: &KeyTreeLine<'_>, branch: &str) -> PageRow {
    let target = Target::Named(format!("{TARGET_PREFIX}{}", line.path));
    let (branch, name) = match cx.filter.is_empty() {
        true => (branch, line.name),
        false => ("", line.path.trim_start_matches(REGISTRY_PREFIX)),
    };
    let branch = Text::new(Role::Faint, branch);
    let cells = match line.what {
        KeyTreeNode::Folder { pairs, is_open } => {
            let name = branch.and(Role::Strong, format!("{name}/"));
            if is_open {
                vec![name, Text::default(), Text::default(), Text::default()]
            } else {
                let newest = pairs.iter().map(|pair| pair.mod_revision).max().unwrap_or(0);
                let encrypted = pairs.iter().filter(|pair| pair.value.seal().is_some()).count();
                collapsed_folder_cells(
                    cx,
                    name,
                    PrefixStats { keys: pairs.len(), sealed: encrypted, newest },
                )
            }
        }
        KeyTreeNode::Key(pair) => vec![
            branch.and(Role::Plain, name),
            number_text(pair.mod_revision),
            number_text(pair.version),
            value_preview(cx, pair),
        ],
    };
    linked_row(target, cells)
}

/// Shows the key count, the latest revision and the number of encrypted keys.
fn collapsed_folder_cells(
    cx: &ViewContext<'_>,
    name: Text,
    PrefixStats { keys, sealed: encrypted, newest }: PrefixStats,
) -> Vec<Text> {
    let lang = cx.lang;
    let count = |count: usize| [("count", number_format::format_count(lang, count as u64))];
    let bar = "■".repeat(keys.div_ceil(BAR_SCALE.0).min(BAR_SCALE.1));
    let keys = Text::new(Role::Good, bar)
        .and(Role::Faint, format!(" {}", EtcdViewText::Count.fill(lang, &count(keys))));
    let keys = match encrypted {
        0 => keys,
        _ => keys.and(
            Role::Good,
            format!("  {}", EtcdViewText::SealedSome.fill(lang, &count(encrypted))),
        ),
    };
    vec![name, number_text(newest), Text::default(), keys]
}

/// Formats a preview that shows the beginning of an etcd value and whether the value is encrypted.
fn value_preview(cx: &ViewContext<'_>, pair: &KeyValue) -> Text {
    let sign = usize::from(pair.value.seal().is_some()) * 10;
    let max = value_preview_width(cx.tier).saturating_sub(sign);
    let text: String = format_stored_value(pair).chars().take(max).collect();
    match pair.value.seal() {
        Some(_) => {
            let label = EtcdViewText::Sealed.text(cx.lang);
            Text::state(Role::Good, label, cx.ascii).and(Role::Faint, format!(" {text}"))
        }
        None => Text::new(Role::Faint, text),
    }
}

/// Shows a key's revisions and its value as stored on disk.
fn key_detail_page(cx: &ViewContext<'_>, pair: &KeyValue) -> Page {
    let lang = cx.lang;
    let label = |key: EtcdViewText| key.text(lang).to_owned();
    let mut pairs = vec![
        (label(EtcdViewText::Created), number_text(pair.create_revision)),
        (label(EtcdViewText::Changed), number_text(pair.mod_revision)),
        (label(EtcdViewText::Version), number_text(pair.version)),
    ];
    if pair.lease != NO_LEASE {
        pairs.push((label(EtcdViewText::Lease), Text::plain(format!("{:x}", pair.lease))));
    }
    let heading = Block::Heading(Text::new(Role::Title, label(EtcdViewText::OnDisk)));
    let value = Block::Prose(vec![Text::plain(format_stored_value(pair))]);
    let title = Text::new(Role::Strong, pair.key.as_str());
    Page {
        title,
        blocks: vec![
            Block::Diagram(storage_diagram(cx, pair)),
            heading,
            value,
            Block::Pairs(pairs),
        ],
    }
}

/// Builds a diagram that shows how a value travels from the API server to the disk.
fn storage_diagram(cx: &ViewContext<'_>, pair: &KeyValue) -> FlowDiagram {
    let lang = cx.lang;
    let station = |name: StorageFlowText, passing, label: StorageFlowText| {
        FlowStage::new(name.text(lang), passing, label.text(lang))
    };
    let object = pair.value.as_object();
    let kind = object.map(Object::kind);
    let (encryption, disk, (role, summary)) = match pair.value.seal() {
        Some(seal) => (
            station(StorageFlowText::Encryption, StageOutcome::Passes, StorageFlowText::Encrypts)
                .and(seal),
            station(StorageFlowText::Disk, StageOutcome::Passes, StorageFlowText::Unreadable),
            (Role::Good, StorageFlowText::SaysSealed),
        ),
        None => {
            let is_secret = kind == Some(Kind::Secret);
            let (passing, role) = if is_secret {
                (StageOutcome::Holds, Role::Warning)
            } else {
                (StageOutcome::Plain, Role::Good)
            };
            let encryption = station(
                StorageFlowText::Encryption,
                StageOutcome::Skipped,
                StorageFlowText::Without,
            );
            (
                encryption,
                station(StorageFlowText::Disk, passing, StorageFlowText::Readable),
                (role, StorageFlowText::SaysPlain),
            )
        }
    };
    let revision =
        AccessControlFlowText::Revision.fill(lang, &[("revision", pair.mod_revision.to_string())]);
    let mut stations = Vec::new();
    // A value written directly to etcd did not pass through an API server.
    if let Some(object) = object {
        let server = FlowStage::new(
            StorageFlowText::Server.text(lang),
            StageOutcome::Plain,
            object.kind().name(),
        );
        stations.extend([server.and(&object.meta().name), encryption]);
    }
    stations.extend([FlowStage::new("etcd", StageOutcome::Plain, &revision), disk]);
    let target = Some(Target::Named(format!("{TARGET_PREFIX}{}", pair.key)));
    FlowDiagram { target, says: status_line(cx, role, summary.text(lang)), stations }
}

/// Explains a key's last write. For a folder, uses its most recently written key.
pub(super) fn etcd_key_explanation_page(cx: &ViewContext<'_>, target: &str) -> Option<Page> {
    let (path, lang) = (target.strip_prefix(TARGET_PREFIX)?, cx.lang);
    let title = Text::new(Role::Strong, path);
    if cx.seen.folders.as_ref().is_some_and(|folders| folders.whole(path).keys > MAX_KEYS_READ) {
        let note = Block::Prose(vec![Text::plain(StorageFlowText::WhyMany.text(lang))]);
        return Some(Page { title, blocks: vec![note] });
    }
    let pairs = etcd_key_tree::filter_by_folder(cx.run.sim().world().stored_pairs(path), path);
    let pair = pairs.iter().max_by_key(|pair| pair.mod_revision)?;
    let object = pair.value.as_object();
    let chain =
        object.and_then(|object| super::why::object_cause_chain(cx, object.kind(), &object.key()));
    let first = match pair.key == path {
        true => storage_diagram(cx, pair).says,
        false => Text::new(
            Role::Strong,
            StorageFlowText::WhyNewest.fill(lang, &[("key", pair.key.as_str())]),
        ),
    };
    let key =
        if chain.is_some() { StorageFlowText::WhyWritten } else { StorageFlowText::WhyRoutine };
    let last_write = Text::plain(key.fill(lang, &[("revision", pair.mod_revision.to_string())]));
    Some(Page {
        title,
        blocks: std::iter::once(Block::Prose(vec![first, last_write])).chain(chain).collect(),
    })
}
