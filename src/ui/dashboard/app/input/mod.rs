//! Routes key presses and command lines, and executes the corresponding dashboard commands.
//!
//! | File | Contents |
//! |---|---|
//! | `input_routing` | routing of input to the lesson, the prompt, the exercise or the panels |
//! | `command_dispatch` | execution of commands |
//! | `deferred_input` | input that waits while a run is extended |
//! | `selection` | navigation and selection within a page |
//! | `map_layer_choice` | cycling through the map's layers |

mod command_dispatch;
pub(super) mod deferred_input;
mod input_routing;
mod map_layer_choice;
pub(super) mod selection;
