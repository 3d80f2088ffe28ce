//! The book that is embedded in the program, unpacked for use outside a checkout.
//!
//! mdBook reads its sources and its theme from disk only.

use std::fs::{self, DirBuilder};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// A temporary folder that is laid out like a checkout; it is removed when dropped.
#[derive(Debug)]
pub struct UnpackedBook(PathBuf);

impl UnpackedBook {
    /// Unpacks the book and its scenarios into a new folder inside `parent`.
    ///
    /// Errors: any I/O error.
    pub fn unpack_in(parent: &Path) -> io::Result<UnpackedBook> {
        let unpacked = UnpackedBook(create_unique_dir(parent)?);
        let root = unpacked.root();
        for (name, files) in [
            ("scenarios", &prova_scenarios::SCENARIOS),
            ("book/src", &prova_book::CHAPTERS),
            ("book/quizzes", &prova_book::QUIZZES),
            ("book/stages", &prova_book::STAGES),
            ("book/theme", &prova_book::THEME),
        ] {
            fs::create_dir_all(root.join(name))?;
            files.extract(root.join(name))?;
        }
        fs::write(root.join("book/corrections.ron"), prova_book::CORRECTIONS)?;
        fs::write(root.join("book/rows.ron"), prova_book::ROWS)?;
        Ok(unpacked)
    }

    /// The folder that holds `book` and `scenarios`.
    pub fn root(&self) -> &Path {
        &self.0
    }
}

impl Drop for UnpackedBook {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Creates a new, uniquely named directory, because other users may also write to `parent`.
fn create_unique_dir(parent: &Path) -> io::Result<PathBuf> {
    let builder = &mut DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(builder, 0o700);
    let mut number = 0_u64;
    loop {
        let folder = parent.join(format!("prova-book-{}-{number}", std::process::id()));
        match builder.create(&folder) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            created => return created.map(|()| folder),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// The entries of `book` that are not page sources.
    const NON_SOURCE_FILES: [&str; 9] = [
        "Cargo.toml",
        "LICENSE-APACHE",
        "LICENSE-MIT",
        "README.md",
        "lib.rs",
        "manual",
        "build.rs",
        "own-course",
        "pictures",
    ];

    fn read_sources(root: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
        let (mut files, mut pending) =
            (BTreeMap::new(), vec![root.join("book"), root.join("scenarios")]);
        while let Some(path) = pending.pop() {
            if NON_SOURCE_FILES.iter().any(|name| path == root.join("book").join(name)) {
                continue;
            }
            if path.is_dir() {
                pending.extend(fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
            } else {
                files.insert(path.strip_prefix(root).unwrap().to_owned(), fs::read(&path).unwrap());
            }
        }
        files
    }

    #[test]
    fn unpacked_book_contains_all_source_files() {
        let unpacked = UnpackedBook::unpack_in(&std::env::temp_dir()).unwrap();
        let embedded = read_sources(unpacked.root());
        let checkout = read_sources(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../..")));
        assert!(checkout.contains_key(Path::new("book/src/SUMMARY.md")));
        for (name, bytes) in &checkout {
            assert!(embedded.get(name) == Some(bytes), "{name:?} is not embedded");
        }
    }

    #[test]
    fn unpacked_book_uses_a_unique_dir_that_is_removed_on_drop() {
        let [first, second] =
            [(); 2].map(|()| UnpackedBook::unpack_in(&std::env::temp_dir()).unwrap());
        assert_ne!(first.root(), second.root());
        let folder = UnpackedBook::unpack_in(first.root()).unwrap().root().to_owned();
        assert!(!folder.exists() && first.root().join("book/rows.ron").is_file());
    }
}
