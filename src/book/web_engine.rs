//! The engine folder of the site: the WebAssembly module and the editor, as `.ci/web-engine` writes them.

use std::borrow::Cow;
use std::io;
use std::path::Path;

/// The name of the folder in the site.
pub const FOLDER: &str = "engine";

/// The file that records which Prova version the engine was built for.
const VERSION_FILE: &str = "version.txt";

const FILES: [&str; 4] = ["engine.js", "editor.js", "THIRD-PARTY-LICENSES.txt", VERSION_FILE];

/// The contents of `FILES`, from the directory that `build_script.rs` found.
#[cfg(embeds_web_engine)]
static EMBEDDED: Option<[&[u8]; 4]> = Some([
    include_bytes!(concat!(env!("PROVA_WEB_ENGINE_FOLDER"), "/engine.js")),
    include_bytes!(concat!(env!("PROVA_WEB_ENGINE_FOLDER"), "/editor.js")),
    include_bytes!(concat!(env!("PROVA_WEB_ENGINE_FOLDER"), "/THIRD-PARTY-LICENSES.txt")),
    include_bytes!(concat!(env!("PROVA_WEB_ENGINE_FOLDER"), "/version.txt")),
]);

#[cfg(not(embeds_web_engine))]
static EMBEDDED: Option<[&[u8]; 4]> = None;

/// The names and contents of the engine's files.
#[derive(Debug)]
pub struct WebEngine(Vec<(&'static str, Cow<'static, [u8]>)>);

impl WebEngine {
    /// The engine that was embedded when the program was compiled.
    pub fn embedded() -> Option<WebEngine> {
        let embedded = |(name, bytes)| (name, Cow::Borrowed(bytes));
        EMBEDDED.map(|files| WebEngine(FILES.into_iter().zip(files).map(embedded).collect()))
    }

    /// Reads the engine from a directory.
    ///
    /// Errors: the name of the unreadable or empty file, and the error.
    pub fn load_from_dir(folder: &Path) -> Result<WebEngine, (&'static str, io::Error)> {
        let read = |name: &'static str| match std::fs::read(folder.join(name)) {
            Ok(bytes) if bytes.is_empty() => Err((name, io::ErrorKind::UnexpectedEof.into())),
            Ok(bytes) => Ok((name, Cow::Owned(bytes))),
            Err(error) => Err((name, error)),
        };
        FILES.into_iter().map(read).collect::<Result<_, _>>().map(WebEngine)
    }

    /// The version and fingerprint of the Prova build that the engine matches, on one line.
    pub fn version(&self) -> String {
        let file = self.0.iter().find(|(name, _)| *name == VERSION_FILE);
        let text = file.map(|(_, bytes)| String::from_utf8_lossy(bytes)).unwrap_or_default();
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    }

    /// Writes the engine directory into a site.
    ///
    /// Errors: any I/O error.
    pub fn write_to_site(&self, site: &Path) -> io::Result<()> {
        let folder = site.join(FOLDER);
        std::fs::create_dir_all(&folder)?;
        self.0.iter().try_for_each(|(name, bytes)| std::fs::write(folder.join(name), bytes))
    }
}
