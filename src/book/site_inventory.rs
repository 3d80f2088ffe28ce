//! The list of the files that a build wrote, by which the next build knows what it may replace.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

/// The list, at the top of the site.
const INVENTORY: &str = "prova-files.txt";

/// What file managers leave in any folder that they show.
const SYSTEM_FILES: [&str; 3] = [".DS_Store", "Thumbs.db", "desktop.ini"];

/// The files below a folder, with `/` between the parts of a name. Symbolic links are not followed.
fn files(site: &Path) -> io::Result<BTreeSet<String>> {
    let (mut found, mut open) = (BTreeSet::new(), vec![(site.to_owned(), String::new())]);
    while let Some((folder, prefix)) = open.pop() {
        for entry in std::fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if entry.file_type()?.is_dir() {
                open.push((entry.path(), format!("{prefix}{name}/")));
            } else if !SYSTEM_FILES.contains(&name.as_str()) {
                found.insert(format!("{prefix}{name}"));
            }
        }
    }
    Ok(found)
}

/// Lists the files of a site that was just built.
///
/// Errors: the system's reason.
pub fn write(site: &Path) -> io::Result<()> {
    let lines: String = files(site)?.into_iter().map(|name| name + "\n").collect();
    std::fs::write(site.join(INVENTORY), lines)
}

/// Whether a build listed the files of this folder.
pub fn exists(site: &Path) -> bool {
    site.join(INVENTORY).is_file()
}

/// A file of the folder that no build wrote.
///
/// Errors: the system's reason, also when `site` is a file.
pub fn foreign_file(site: &Path) -> io::Result<Option<String>> {
    let Ok(listed) = std::fs::read_to_string(site.join(INVENTORY)) else {
        // Any entry will do, so a home folder is not walked.
        let names = std::fs::read_dir(site)?.map(|entry| entry.map(|it| it.file_name()));
        let names: BTreeSet<_> = names.collect::<io::Result<_>>()?;
        let mut names = names.iter().map(|name| name.to_string_lossy().into_owned());
        return Ok(names.find(|name| !SYSTEM_FILES.contains(&name.as_str())));
    };
    let listed: BTreeSet<&str> = listed.lines().chain([INVENTORY]).collect();
    Ok(files(site)?.into_iter().find(|name| !listed.contains(name.as_str())))
}
