//! One module for each command, and the questions of `prova explain`.

pub(super) mod audit;
pub(super) mod book;
pub(super) mod bugs;
pub(super) mod check;
pub(super) mod compare;
pub(super) mod etcd;
pub(super) mod explain;
pub(super) mod frame;
pub(super) mod network;
pub(super) mod new;
pub(super) mod quiz;
pub(super) mod replay;
pub(super) mod run;
pub(super) mod settings;
pub(super) mod sweep;
pub(super) mod who_can;
