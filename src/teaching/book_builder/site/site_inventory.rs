//! Records the files that a build wrote, so that the next build knows which it may replace.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

/// The inventory's file name, in the site's root directory.
const INVENTORY_FILE: &str = "prova-files.txt";

/// Files that file managers create automatically.
const SYSTEM_FILES: [&str; 3] = [".DS_Store", "Thumbs.db", "desktop.ini"];

/// Lists the files under `site` recursively, with `/` as the separator. Symbolic links are not followed.
pub(crate) fn list_files(site: &Path) -> io::Result<BTreeSet<String>> {
    let (mut files, mut pending) = (BTreeSet::new(), vec![(site.to_owned(), String::new())]);
    while let Some((folder, prefix)) = pending.pop() {
        for entry in std::fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if entry.file_type()?.is_dir() {
                pending.push((entry.path(), format!("{prefix}{name}/")));
            } else if !SYSTEM_FILES.contains(&name.as_str()) {
                files.insert(format!("{prefix}{name}"));
            }
        }
    }
    Ok(files)
}

/// Writes the inventory of a newly built site.
///
/// Errors: any I/O error.
pub fn write_inventory(site: &Path) -> io::Result<()> {
    let lines: String = list_files(site)?.into_iter().map(|name| name + "\n").collect();
    std::fs::write(site.join(INVENTORY_FILE), lines)
}

/// Finds a file in the directory that was not created by a book build.
///
/// Errors: any I/O error, including when `site` is a file.
pub fn find_unlisted_file(site: &Path) -> io::Result<Option<String>> {
    let Ok(listed) = std::fs::read_to_string(site.join(INVENTORY_FILE)) else {
        // Without an inventory, any entry counts as unlisted. Check only the top level, to avoid traversing
        // something as large as a home directory.
        let names = std::fs::read_dir(site)?.map(|entry| entry.map(|entry| entry.file_name()));
        let names: BTreeSet<_> = names.collect::<io::Result<_>>()?;
        let mut names = names.iter().map(|name| name.to_string_lossy().into_owned());
        return Ok(names.find(|name| !SYSTEM_FILES.contains(&name.as_str())));
    };
    let listed: BTreeSet<&str> = listed.lines().chain([INVENTORY_FILE]).collect();
    Ok(list_files(site)?.into_iter().find(|name| !listed.contains(name.as_str())))
}
