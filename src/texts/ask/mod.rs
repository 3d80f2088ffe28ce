//! The texts of `prova ask`.

mod answers;
mod command;

pub use answers::{Changing, Finding, Noting, Summing};
pub use command::{Asking, Assuming, Command, Labelling};

#[cfg(test)]
mod tests {
    use super::*;
    use crate::texts::assert_complete;

    #[test]
    fn both_languages_are_complete() {
        assert_complete::<Asking>();
        assert_complete::<Assuming>();
        assert_complete::<Changing>();
        assert_complete::<Command>();
        assert_complete::<Finding>();
        assert_complete::<Labelling>();
        assert_complete::<Noting>();
        assert_complete::<Summing>();
    }
}
