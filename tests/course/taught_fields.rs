//! An exercise asks only for what its chapter, or an earlier one, has shown.
