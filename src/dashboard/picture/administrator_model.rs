//! The model of the administrator of machines without Kubernetes: activity and knowledge.

/// The person, where there is no Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Person {
    /// Asleep: nobody looks.
    pub sleeps: bool,
    /// What the person does, in words.
    pub does: String,
    /// How many containers run, in words.
    pub sum: String,
    /// What is known of each machine, in the order of the machines.
    pub knows: Vec<Knows>,
}

/// What the person knows of a machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Knows {
    /// What was seen there when somebody last looked: `4/4`.
    pub saw: String,
    /// It is no longer so.
    pub is_wrong: bool,
    /// How long ago that was, in words.
    pub ago: String,
    /// These two in fewer words, for a narrow machine.
    pub brief: [String; 2],
    /// Lines of this machine's table of addresses that lead nowhere, in words; empty when all are right.
    pub stale: String,
}
