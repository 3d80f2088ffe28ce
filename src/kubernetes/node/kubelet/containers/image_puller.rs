//! The serial image puller: pulls one image at a time, in request order.
//!
//! Source: kubernetes/kubernetes:pkg/kubelet/images/puller.go `serialImagePuller`.

use std::collections::VecDeque;

use crate::api::{Str, Uid};
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, CriCall};

use crate::kubelet::pod_worker_context::WorkerContext;

#[derive(Clone, Debug, Default)]
pub(crate) struct PullQueue {
    waiting: VecDeque<(Uid, ContainerIndex, Str)>,
    /// The pod whose image is being pulled.
    in_flight: Option<Uid>,
}

impl PullQueue {
    /// Cancels a pod's queued pulls. Returns whether it was waiting for an image.
    ///
    /// A pull in progress runs to completion.
    pub(crate) fn cancel_pod_pulls(&mut self, pod: Uid) -> bool {
        let before = self.waiting.len();
        self.waiting.retain(|(uid, ..)| *uid != pod);
        self.waiting.len() != before || self.in_flight == Some(pod)
    }
}

impl WorkerContext {
    /// Starts a pull, or queues it behind the current one.
    pub(crate) fn start_or_queue_image_pull(
        &mut self,
        cx: &mut Cx<'_>,
        pod: Uid,
        index: ContainerIndex,
        image: Str,
    ) {
        if self.config.serialize_image_pulls && self.pulls.in_flight.is_some() {
            self.pulls.waiting.push_back((pod, index, image));
        } else {
            self.pulls.in_flight = Some(pod);
            self.call_runtime(cx, CriCall::PullImage { pod, index, image });
        }
    }

    /// Starts the next queued pull.
    pub(crate) fn on_pull_finished(&mut self, cx: &mut Cx<'_>) {
        self.pulls.in_flight = None;
        if let Some((pod, index, image)) = self.pulls.waiting.pop_front() {
            self.start_or_queue_image_pull(cx, pod, index, image);
        }
    }
}
