//! Aliases for items renamed since release 0.1.0, by parent module.
//!
//! Each parent module re-exports its aliases, hidden from the documentation, so that code using the old paths
//! still compiles.

pub(crate) mod hosts {
    pub use crate::ManualDeploymentActors as Hosts;
    pub use crate::{
        AddressTableRow as Line, AdminActivity as Watch, CurrentAdminTask as Doing,
        DockerHost as Seat, MachineObservation as Known, ManualContainer as Container,
        ManualDeployment as ByHand, RestartScript as Script,
    };
}
