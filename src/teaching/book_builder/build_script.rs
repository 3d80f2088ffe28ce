//! Embeds the browser engine in the binary if `PROVA_WEB_ENGINE` names its directory.
//!
//! When the engine changes, only this package and the command-line package need to be recompiled.

use std::env::var_os;

#[expect(clippy::print_stdout, reason = "Cargo reads build instructions from stdout")]
fn main() {
    println!("cargo::rustc-check-cfg=cfg(embeds_web_engine)");
    println!("cargo::rerun-if-changed=build_script.rs");
    // Only `prova book build` needs the engine, and the engine itself is built without that feature.
    if var_os("CARGO_FEATURE_BOOK").is_none() {
        return;
    }
    println!("cargo::rerun-if-env-changed=PROVA_WEB_ENGINE");
    let Some(path) = var_os("PROVA_WEB_ENGINE").filter(|value| !value.is_empty()) else { return };
    match std::path::absolute(&path) {
        Ok(folder) if folder.join("version.txt").is_file() => {
            // `include_bytes!` makes Cargo track the files themselves.
            println!("cargo::rustc-env=PROVA_WEB_ENGINE_FOLDER={}", folder.display());
            println!("cargo::rustc-cfg=embeds_web_engine");
        }
        Ok(_) | Err(_) => println!(
            "cargo::error=PROVA_WEB_ENGINE is `{}`, which has no version.txt; \
             give the absolute path of a folder that .ci/web-engine wrote, or unset it",
            path.display()
        ),
    }
}
