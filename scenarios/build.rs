//! Makes Cargo notice a new file in this folder. `include_dir!` tracks only the files that it found.

fn main() {
    println!("cargo::rerun-if-changed=.");
}
