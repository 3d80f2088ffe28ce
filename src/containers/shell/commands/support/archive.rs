//! The tar format. Source: POSIX `pax`, "ustar Interchange Format"; GNU's `L` entries for long names.

use crate::files::{Content, Inode};

const BLOCK_BYTES: usize = 512;
const NAME_BYTES: usize = 100;

/// Packs files and directories into a tar archive.
pub fn pack_archive(members: &[(String, Inode)]) -> Vec<u8> {
    let mut archive = Vec::new();
    for (name, inode) in members {
        let (slash, kind) = if inode.is_directory() { ("/", b'5') } else { ("", b'0') };
        let name = format!("{}{slash}\0", name.trim_end_matches('/'));
        if name.len() > NAME_BYTES {
            push_entry(&mut archive, "././@LongLink", &Inode::file(name.as_bytes()), b'L');
        }
        push_entry(&mut archive, &name, inode, kind);
    }
    archive.extend([0; 2 * BLOCK_BYTES]);
    archive
}

fn push_entry(archive: &mut Vec<u8>, name: &str, inode: &Inode, kind: u8) {
    let [mode, uid, gid] = [inode.mode, inode.uid, inode.gid].map(|field| field & 0o7777777);
    let (size, mtime) = (inode.bytes().len(), inode.mtime.clamp(0, 0o77777777777));
    let mut header = name.as_bytes().to_vec();
    header.resize(NAME_BYTES, 0);
    header.extend(format!("{mode:07o}\0{uid:07o}\0{gid:07o}\0{size:011o}\0{mtime:011o}\0").bytes());
    header.resize(BLOCK_BYTES, 0);
    header[156] = kind;
    header[257..265].copy_from_slice(b"ustar  \0");
    let sum = format!("{:06o}\0 ", checksum(&header));
    header[148..156].copy_from_slice(sum.as_bytes());
    archive.extend(header);
    archive.extend(inode.bytes());
    archive.resize(archive.len().next_multiple_of(BLOCK_BYTES), 0);
}

fn checksum(header: &[u8]) -> u32 {
    header[..148].iter().chain(&[b' '; 8]).chain(&header[156..]).copied().map(u32::from).sum()
}

fn text(field: &[u8]) -> String {
    String::from_utf8_lossy(field.split(|byte| *byte == 0).next().unwrap_or(field)).into_owned()
}

/// The members of a tar archive, or `None` if it is damaged. Links and special files appear as
/// [`Content::Device`]. Names are relative, and everything up to a `..` is dropped from them.
pub fn unpack_archive(mut archive: &[u8]) -> Option<Vec<(String, Inode)>> {
    let (mut members, mut long_name) = (Vec::new(), None);
    while !archive.is_empty() || members.is_empty() {
        let (header, rest) = archive.split_at_checked(BLOCK_BYTES)?;
        if header.iter().all(|byte| *byte == 0) {
            break;
        }
        let octal = |start: usize, size: usize| {
            u32::from_str_radix(text(&header[start..start + size]).trim(), 8).ok()
        };
        octal(148, 8).filter(|sum| *sum == checksum(header))?;
        let data = rest.get(..usize::try_from(octal(124, 12)?).ok()?)?;
        archive = rest.get(data.len().next_multiple_of(BLOCK_BYTES)..)?;
        let content = match header[156] {
            0 | b'0' => Content::File(data.to_vec().into()),
            b'5' => Content::Directory,
            b'L' => {
                long_name = Some(text(data));
                continue;
            }
            b'x' | b'g' => {
                long_name = text(data)
                    .lines()
                    .find_map(|record| Some(record.split_once(" path=")?.1.to_owned()));
                continue;
            }
            _ => Content::Device,
        };
        let prefix = if header[257..].starts_with(b"ustar\0") {
            text(&header[345..500])
        } else {
            String::new()
        };
        let name =
            long_name.take().unwrap_or_else(|| format!("{prefix}/{}", text(&header[..NAME_BYTES])));
        let [mode, uid, gid] = [100, 108, 116].map(|start| octal(start, 8).unwrap_or(0));
        let mtime = octal(136, 12).unwrap_or(0).into();
        members.push((
            member_name(&name),
            Inode { uid, gid, mtime, ..Inode::new(content, mode & 0o7777) },
        ));
    }
    Some(members)
}

/// Sanitizes a member name, so that it cannot escape the directory that the archive is extracted to.
pub(crate) fn member_name(name: &str) -> String {
    let mut parts: Vec<_> =
        name.rsplit('/').filter(|part| !part.is_empty()).take_while(|part| *part != "..").collect();
    parts.reverse();
    if parts.is_empty() { ".".to_owned() } else { parts.join("/") }
}
