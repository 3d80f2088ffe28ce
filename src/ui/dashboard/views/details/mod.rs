//! The pages that open when the user selects an object, a process or a request.
//!
//! | File | Contents |
//! |---|---|
//! | `process_detail` | process cells and detail pages |
//! | `object_detail` | the object detail page |
//! | `request_details` | a client's request paths; DNS records; an object before and after a call |

pub(super) mod object_detail;
pub(super) mod process_detail;
pub(super) mod request_details;
