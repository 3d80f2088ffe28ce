//! Makes Cargo notice a new file in an embedded folder. `include_dir!` tracks only the files that it found.

fn main() {
    for folder in ["src", "quizzes", "stages", "theme"] {
        println!("cargo::rerun-if-changed={folder}");
    }
}
