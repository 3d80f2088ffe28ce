//! The side effects, such as file access, that the shell and the dashboard delegate to their front end (the
//! "host"), which is a terminal or a browser.

/// A side effect for the host to execute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostEffect {
    /// Exit the dashboard.
    Quit,
    /// Create this exercise's files, watch the learner's file, and report its grading results.
    Sit(String),
    /// Reset the learner's file and keep a backup of their work.
    Again,
    /// Open this file in the learner's editor.
    Edit(String),
    /// Save the progress of this exercise.
    Progress(String),
    /// Write an answer into the current contents of the learner's file.
    Answer {
        /// The name of the answer file.
        file: String,
        /// The name of the question.
        name: String,
        /// The answer in the file's syntax.
        value: String,
    },
    /// Overwrite the learner's file to include the actions taken on the map.
    Write {
        /// The name of the learner's file.
        file: String,
        /// The new file contents.
        text: String,
    },
    /// Overwrite an incident's journal without grading it.
    Journal {
        /// The name of the journal file.
        file: String,
        /// The new file contents.
        text: String,
    },
    /// Asks the front end to call `App::apply` with this input and with access to files, because the input
    /// refers to a manifest.
    Apply(String),
    /// Write text to a new file and report the result.
    Save {
        /// The name of the file to create.
        name: String,
        /// The file contents.
        text: String,
    },
    /// Call `App::provide` with the manifests in this file or folder.
    ReadManifests(String),
    /// Call `App::provide` with the bytes of this file.
    ReadFile(String),
    /// Let the user edit this text, and call `App::provide` with the result.
    EditText(String),
    /// Start a server, call `App::on_server_started`, and then call `App::serve` regularly.
    Serve,
    /// Close the server, and call `App::on_server_stopped`.
    StopServing,
    /// Call `App::provide` with the names in this folder. A folder's name ends with a slash.
    ListFolder(String),
    /// Like `ListFolder`, but for the Tab key: call `App::complete_with`.
    ListForCompletion(String),
    /// Write a file to the working folder on behalf of the shell, and call `App::provide` with the result.
    WriteFile { name: String, bytes: Vec<u8>, replace: bool },
    /// Like `EditText`, but for a file in the shell. `program` is the editor command that the user typed.
    EditFile { program: String, name: String, text: String },
}
