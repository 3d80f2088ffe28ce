//! Reads the images that the user's notes show, for the slides.
//!
//! Invariant: only a file inside the notes' folder is read, and it is embedded only if it is an image.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use base64::Engine as _;

use crate::book_builder::slides::{EmbeddedImage, ImageReference};
use crate::course::plain_notes::to_single_line;
use crate::scenario::limits::format_mebibytes;
use crate::ui_texts::{Key as _, Lang};

/// A larger image would make the slides too slow to open and too large to send.
const IMAGE_BYTES_MAX: usize = 10 << 20;
/// The search for an attachment by its name ends after this many files and folders.
const SEARCHED_ENTRIES_MAX: usize = 50_000;

crate::ui_texts::texts! {
    enum ImageText {
        NotEmbedded { tr: "{file}: {image} resmi slaytlara konmadı; {reason}", en: "{file}: the image {image} is not in the slides, because {reason}" },
        NotInFolder { tr: "notların klasöründe böyle bir dosya yok", en: "the notes' folder has no such file" },
        NotAnImage { tr: "dosya PNG, JPEG, GIF, WebP, AVIF, BMP ya da SVG değil", en: "it is no PNG, JPEG, GIF, WebP, AVIF, BMP or SVG file" },
        TooLarge { tr: "dosya {size} sınırını aşıyor", en: "it is larger than {size}" },
    }
}

pub(super) struct NoteImages {
    /// The folder of notes, or the folder of the one file, without links.
    root: Option<PathBuf>,
    lang: Lang,
    pub(super) warnings: Vec<String>,
}

impl NoteImages {
    /// `lesson` is the value of `--lesson`.
    pub(super) fn new(lesson: Option<&str>, lang: Lang) -> NoteImages {
        let path = lesson.and_then(|name| std::path::absolute(name).ok());
        let folder =
            path.as_deref().and_then(|path| if path.is_dir() { Some(path) } else { path.parent() });
        NoteImages {
            root: folder.and_then(|folder| folder.canonicalize().ok()),
            lang,
            warnings: Vec::new(),
        }
    }

    pub(super) fn read(&mut self, reference: &ImageReference<'_>) -> Option<EmbeddedImage> {
        let reason = match self.bytes_of(reference) {
            Some(bytes) if bytes.len() > IMAGE_BYTES_MAX => ImageText::TooLarge,
            Some(bytes) => match media_type(&bytes) {
                Some(media_type) => return Some(EmbeddedImage { media_type, bytes }),
                None => ImageText::NotAnImage,
            },
            None => ImageText::NotInFolder,
        };
        let reason = reason.fill(self.lang, &[("size", format_mebibytes(IMAGE_BYTES_MAX))]);
        let image: String = to_single_line(&reference.image.address).chars().take(80).collect();
        let args = [("file", reference.file), ("image", &image), ("reason", &reason)];
        self.warnings.push(ImageText::NotEmbedded.fill(self.lang, &args));
        None
    }

    /// The content of the image, up to one byte beyond the limit.
    fn bytes_of(&self, reference: &ImageReference<'_>) -> Option<Vec<u8>> {
        let address = &reference.image.address;
        if let Some((_, encoded)) =
            address.strip_prefix("data:").and_then(|data| data.split_once(";base64,"))
        {
            return base64::engine::general_purpose::STANDARD.decode(encoded).ok();
        }
        let mut bytes = Vec::new();
        let file = std::fs::File::open(self.find(reference)?).ok()?;
        file.take(IMAGE_BYTES_MAX as u64 + 1).read_to_end(&mut bytes).ok()?;
        Some(bytes)
    }

    /// An address is relative to its file or to the folder. Obsidian names an attachment without its folder.
    fn find(&self, reference: &ImageReference<'_>) -> Option<PathBuf> {
        let (root, address) = (self.root.as_deref()?, reference.image.address.replace('\\', "/"));
        let decoded = percent_encoding::percent_decode_str(&address).decode_utf8_lossy();
        let own_folder = root.join(reference.file);
        let folders = [own_folder.parent()?, root];
        let inside = |path: PathBuf| {
            path.canonicalize().ok().filter(|path| path.starts_with(root) && path.is_file())
        };

        let names = [&*decoded, address.as_str()];
        let mut paths = folders.iter().flat_map(|folder| names.map(|name| folder.join(name)));
        let found = paths.find_map(inside);
        found.or_else(|| {
            inside(find_attachment(root, reference.image.is_wiki_link.then_some(&address)?)?)
        })
    }
}

/// Searches the visible folders below `root`, the nearest first, without following links.
fn find_attachment(root: &Path, name: &str) -> Option<PathBuf> {
    let mut folders = std::collections::VecDeque::from([root.to_owned()]);
    let mut entries_left = SEARCHED_ENTRIES_MAX;
    while let Some(folder) = folders.pop_front() {
        if folder.join(name).is_file() {
            return Some(folder.join(name));
        }
        let mut children = Vec::new();
        for entry in std::fs::read_dir(folder).into_iter().flatten().flatten() {
            entries_left = entries_left.checked_sub(1)?;
            let is_hidden = entry.file_name().as_encoded_bytes().starts_with(b".");
            if !is_hidden && entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                children.push(entry.path());
            }
        }
        children.sort_unstable();
        folders.extend(children);
    }
    None
}

/// The content decides, so that a renamed file of another kind is not passed on with the slides.
fn media_type(bytes: &[u8]) -> Option<&'static str> {
    let text = String::from_utf8_lossy(&bytes[..bytes.len().min(4_096)]);
    Some(match bytes {
        [0x89, b'P', b'N', b'G', ..] => "image/png",
        [0xff, 0xd8, 0xff, ..] => "image/jpeg",
        [b'G', b'I', b'F', b'8', ..] => "image/gif",
        [b'R', b'I', b'F', b'F', _, _, _, _, b'W', b'E', b'B', b'P', ..] => "image/webp",
        [_, _, _, _, b'f', b't', b'y', b'p', b'a', b'v', b'i', b'f', ..] => "image/avif",
        [b'B', b'M', _, _, _, _, 0, 0, 0, 0, ..] => "image/bmp",
        _ if text.trim_start_matches(['\u{feff}', ' ', '\r', '\n']).starts_with('<')
            && text.contains("<svg") =>
        {
            "image/svg+xml"
        }
        _ => return None,
    })
}
