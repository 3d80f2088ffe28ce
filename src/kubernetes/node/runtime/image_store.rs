//! The node's image store and image pulls.

use std::sync::Arc;

use crate::api::{Labels, Str, Uid};
use crate::images::reference::{PullError, PullErrorKind, public_pull_error};
use crate::kernel::{EventId, OrderedMap, OrderedSet, SimTime, Span};
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, PulledImage, RuntimeReply};
use crate::wire::node_machine_messages::{RuntimeIn, RuntimeTimer};
use crate::wire::step_reports::FaultOutcome;

use super::Runtime;
use super::config::{ImageModel, lookup_by_image};
use super::dump_images::{DumpedImages, is_windows};

#[derive(Clone, Debug, Default)]
pub(super) struct ImageStore {
    /// The images stored on disk.
    present: OrderedSet<Str>,
    /// Patterns of the images whose pulls fail.
    failing: OrderedSet<Str>,
    /// Whether all pulls fail.
    all_failing: bool,
    /// The events that injected the pull failures, by pattern. `None` stands for all images.
    fault_origins: OrderedMap<Option<Str>, EventId>,
    /// Pulls in progress, by ID.
    pulls: OrderedMap<u32, ImagePull>,
    /// The time and the error of the latest pull of each image, if it failed.
    errors: OrderedMap<Str, (SimTime, PullError)>,
    dumped: Arc<DumpedImages>,
    is_on_windows: bool,
}

#[derive(Clone, Debug)]
struct ImagePull {
    pod: Uid,
    index: ContainerIndex,
    image: Str,
    duration: Span,
    started_at: SimTime,
}

/// The name of an image without its tag and its digest.
pub(super) fn strip_tag(image: &str) -> &str {
    let named = image.split('@').next().unwrap_or(image);
    // A colon before a slash belongs to the port of a registry.
    named.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(named, |(name, _)| name)
}

/// Whether a fault's `pattern` matches `image`. A name without a tag matches all tags, and a trailing `*`
/// matches by prefix. An untagged image has the tag `latest`.
pub fn matches_image(pattern: &str, image: &str) -> bool {
    if let Some(start) = pattern.strip_suffix('*') {
        return image.starts_with(start);
    }
    let named = image.split('@').next().unwrap_or(image);
    [image, named, strip_tag(image)].contains(&pattern)
        || pattern.strip_suffix(":latest") == Some(image)
}

/// Like [`matches_image`], but also tries the image's name without Docker Hub's registry.
fn covers_image(pattern: &str, image: &str) -> bool {
    matches_image(pattern, image)
        || matches_image(pattern, crate::images::reference::familiar_name(image))
}

impl ImageStore {
    /// Resets the store to that of a new machine.
    pub(super) fn clear(&mut self) {
        let (dumped, is_on_windows) = (self.dumped.clone(), self.is_on_windows);
        *self = ImageStore { dumped, is_on_windows, ..ImageStore::default() };
    }

    pub(super) fn contains(&self, image: &str) -> bool {
        self.present.contains(image)
    }

    pub(super) fn insert(&mut self, image: Str) {
        self.present.insert(image);
    }

    pub(super) fn total_bytes(&self, sizes: &ImageModel) -> u64 {
        self.present.iter().map(|image| sizes.size(image)).sum()
    }

    pub(super) fn retain_used(&mut self, used: &OrderedSet<Str>) {
        self.present.retain(|image| used.contains(image));
    }

    /// Sets whether pulls of `image` fail. `None` applies to all images.
    pub(super) fn set_failing(&mut self, image: Option<Str>, fails: bool) {
        match image {
            Some(image) if fails => {
                self.failing.insert(image);
            }
            Some(image) => {
                self.failing.remove(&image);
            }
            None => self.all_failing = fails,
        }
    }

    /// Records the event that injected a pull failure, or with `None` that the failure has ended.
    pub(super) fn track_fault(&mut self, pattern: Option<Str>, origin: Option<EventId>) {
        match origin {
            Some(origin) => self.fault_origins.insert(pattern, origin),
            None => self.fault_origins.remove(&pattern),
        };
    }

    /// Reports an outcome of each injected pull failure that covers `image`.
    fn report_faults(&self, cx: &mut Cx<'_>, image: &str, outcome: FaultOutcome) {
        for (pattern, origin) in &self.fault_origins {
            if pattern.as_ref().is_none_or(|pattern| covers_image(pattern, image)) {
                outcome.report(cx, *origin);
            }
        }
    }

    /// The pull error caused by an injected fault or recorded in the cluster dump.
    fn injected_error(&self, image: &str) -> Option<PullError> {
        if self.all_failing {
            return Some(PullError::injected(false));
        }
        let pattern = self.failing.iter().find(|pattern| covers_image(pattern, image))?;
        let is_one_tag = strip_tag(pattern) != pattern.as_str() && !pattern.ends_with('*');
        self.dumped.observed_error(image).or_else(|| Some(PullError::injected(is_one_tag)))
    }

    /// The start time and duration of this pod's current pull.
    pub(super) fn current_pull(&self, pod: Uid) -> Option<(SimTime, Span)> {
        let pull = self.pulls.values().find(|pull| pull.pod == pod)?;
        Some((pull.started_at, pull.duration))
    }

    /// Discards incomplete pulls.
    pub(super) fn discard_incomplete_pulls(&mut self) {
        self.pulls.clear();
    }
}

impl Runtime {
    pub fn set_image_platform(&mut self, node_labels: &Labels, dumped: Arc<DumpedImages>) {
        (self.images.is_on_windows, self.images.dumped) = (is_windows(node_labels), dumped);
    }

    /// Returns the reason why an image can never be pulled, if any. Images that the scenario configures are
    /// exempt from this check.
    fn permanent_pull_error(&self, image: &str) -> Option<PullError> {
        let is_configured = lookup_by_image(&self.config.images.by_name, image).is_some()
            || lookup_by_image(&self.config.apps.by_image, image).is_some();
        if is_configured {
            return None;
        }
        let needs_registry = self.config.images.public && !self.images.contains(image);
        let absent = || needs_registry.then_some(image).and_then(public_pull_error);
        let error = self.images.dumped.pull_error(image, self.images.is_on_windows);
        error.or_else(absent)
    }

    /// The time and the error of the latest pull of an image on this node, if it failed.
    pub fn last_pull_error(&self, image: &str) -> Option<&(SimTime, PullError)> {
        self.images.errors.get(image)
    }

    /// Whether a pull of an image on this node would succeed now.
    pub fn can_pull(&self, image: &str) -> bool {
        self.images.injected_error(image).is_none() && self.permanent_pull_error(image).is_none()
    }

    /// The time at which the pod's pull of this image started, if the pull is still in progress.
    pub fn pull_start(&self, pod: Uid, image: &str) -> Option<SimTime> {
        let pull = self.images.pulls.values().find(|pull| pull.pod == pod && pull.image == image);
        pull.map(|pull| pull.started_at)
    }

    pub(super) fn send_image_status(
        &self,
        cx: &mut Cx<'_>,
        (pod, index): (Uid, ContainerIndex),
        image: &str,
    ) {
        let present = self.images.contains(image).then(|| self.config.images.size(image));
        self.images.report_faults(cx, image, FaultOutcome::Idle);
        self.reply(cx, self.config.call, RuntimeReply::Image { pod, index, present });
    }

    pub(super) fn pull_image(
        &mut self,
        cx: &mut Cx<'_>,
        (pod, index): (Uid, ContainerIndex),
        image: Str,
    ) {
        self.images.report_faults(cx, &image, FaultOutcome::Idle);
        // For a cached image, only the manifest is fetched.
        let fails = !self.can_pull(&image);
        let duration = match (fails, self.images.contains(&image)) {
            (true, _) => self.config.images.failure,
            (false, true) => self.config.images.registry,
            (false, false) => self.config.images.pull_time(&image),
        };
        let number = self.allocate_id();
        self.images
            .pulls
            .insert(number, ImagePull { pod, index, image, duration, started_at: cx.now() });
        cx.after(duration, RuntimeIn::Timer(RuntimeTimer::Pulled(number)));
    }

    pub(super) fn finish_pull(&mut self, cx: &mut Cx<'_>, number: u32) {
        let Some(ImagePull { pod, index, image, duration, .. }) = self.images.pulls.remove(&number)
        else {
            return;
        };
        self.images.report_faults(cx, &image, FaultOutcome::Struck);
        let error =
            self.permanent_pull_error(&image).or_else(|| self.images.injected_error(&image));
        let result = if let Some(error) = error {
            let code = if error.kind == PullErrorKind::RegistryDown {
                "rpc error: code = Unavailable desc = "
            } else {
                ""
            };
            let message = if error.kind == PullErrorKind::FailedInDump {
                arcstr::format!(
                    "[prova] the pull was failing in the cluster dump: {}",
                    error.message
                )
            } else {
                arcstr::format!(
                    "{code}failed to pull and unpack image \"{image}\": failed to resolve reference \"{image}\": {}",
                    error.message
                )
            };
            self.images.errors.insert(image, (cx.now(), error));
            Err(message)
        } else {
            self.images.errors.remove(&image);
            let size = self.config.images.size(&image);
            self.images.present.insert(image);
            self.check_disk_pressure(cx);
            Ok(PulledImage { size, took: duration })
        };
        self.reply(cx, self.config.call, RuntimeReply::Pulled { pod, index, result });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trailing_star_matches_images_by_prefix() {
        let mut images = ImageStore::default();
        images.set_failing(Some("shop/w*".into()), true);
        assert!(
            images.injected_error("shop/web:1").is_some()
                && images.injected_error("shop/api:1").is_none()
        );
        images.set_failing(Some("shop/w*".into()), false);
        assert!(images.injected_error("shop/web:1").is_none());
    }
}
