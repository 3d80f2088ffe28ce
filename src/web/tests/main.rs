//! The browser's host, driven natively through the requests that a page sends.

mod compatibility;
mod links;
mod page;
mod work;
