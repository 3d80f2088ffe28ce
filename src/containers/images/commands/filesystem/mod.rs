//! The executables, files and user of a container, as its image provides them.
//!
//! | File | Contents |
//! |---|---|
//! | `container_filesystem` `image_contents` | a container's executables and files |
//! | `refused_mounts` | the volume mounts that keep a container from starting |
//! | `root_filesystem` | the files and directories that an image is known to have |
//! | `container_image` | the command, environment, user and root file system for the simulated shell |

pub(super) mod container_filesystem;
pub(super) mod container_image;
pub(super) mod image_contents;
mod refused_mounts;
mod root_filesystem;
