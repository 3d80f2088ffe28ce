//! Native tests of the browser host, driven by page requests.

mod compatibility;
mod encodings;
mod links;
mod page;
mod sessions;
mod work;
mod workbench;
