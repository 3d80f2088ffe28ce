//! The menus and prompts that open over the screen.
//!
//! | File | Contents |
//! |---|---|
//! | `prompt_overlay` | the prompt overlay: an input line and a list of choices |
//! | `prompt_actions` | handling of submitted prompts |
//! | `command_palette` | the command palette and the help; the effective keys |
//! | `palette_line` | the commands with arguments that the palette runs |
//! | `action_menu` | the action menu of the selected item |
//! | `related_faults` | the menu's faults for processes that the selected item depends on |
//! | `menu_kubectl_equivalents` | the kubectl equivalents of menu actions |

pub(super) mod action_menu;
mod command_palette;
mod menu_kubectl_equivalents;
pub(super) mod palette_line;
pub(super) mod prompt_actions;
pub(super) mod prompt_overlay;
mod related_faults;
