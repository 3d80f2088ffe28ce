//! The node's image store and image pulls.

use crate::api::{Str, Uid};
use crate::kernel::{OrderedMap, OrderedSet, SimTime, Span};
use crate::programs::reference::{absent, unfetchable};
use crate::wire::Cx;
use crate::wire::cri::{ContainerIndex, PulledImage, RuntimeReply};
use crate::wire::node_machine_messages::{RuntimeIn, RuntimeTimer};

use super::Runtime;
use super::config::{ImageModel, said_of};

/// The image store.
#[derive(Clone, Debug, Default)]
pub(super) struct Images {
    /// On disk.
    present: OrderedSet<Str>,
    /// Images whose fetching fails.
    failing: OrderedSet<Str>,
    /// Whether every fetching fails.
    all_failing: bool,
    /// Under way, by number.
    pulls: OrderedMap<u32, Pull>,
}

/// One image under way.
#[derive(Clone, Debug)]
struct Pull {
    pod: Uid,
    index: ContainerIndex,
    image: Str,
    took: Span,
    began: SimTime,
}

/// The name of an image without its tag and its digest.
pub(super) fn tagless(image: &str) -> &str {
    let named = image.split('@').next().unwrap_or(image);
    // A colon before a slash belongs to the port of a registry.
    named.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(named, |(name, _)| name)
}

/// Whether a fault's `pattern` means `image`. A name without a tag means every tag, and `*` at the end every
/// image that begins so; an image without a tag has the tag `latest`.
#[doc(hidden)]
#[must_use]
pub fn matches_image(pattern: &str, image: &str) -> bool {
    if let Some(start) = pattern.strip_suffix('*') {
        return image.starts_with(start);
    }
    let named = image.split('@').next().unwrap_or(image);
    [image, named, tagless(image)].contains(&pattern)
        || pattern.strip_suffix(":latest") == Some(image)
}

impl Images {
    /// Whether the image is on the disk.
    pub(super) fn has(&self, image: &str) -> bool {
        self.present.contains(image)
    }

    /// The image is on the disk.
    pub(super) fn keep(&mut self, image: Str) {
        self.present.insert(image);
    }

    /// What they take on the disk.
    pub(super) fn bytes(&self, sizes: &ImageModel) -> u64 {
        self.present.iter().map(|image| sizes.size(image)).sum()
    }

    /// Every other image goes.
    pub(super) fn keep_only(&mut self, used: &OrderedSet<Str>) {
        self.present.retain(|image| used.contains(image));
    }

    /// Lets the fetching of `image` (none: of every image) fail from now on, or not any more.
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

    /// Whether fetching `image` fails.
    fn fails(&self, image: &str) -> bool {
        self.all_failing || self.failing.iter().any(|pattern| matches_image(pattern, image))
    }

    /// When an image for this pod began to come, and how long that takes.
    pub(super) fn pull_of(&self, pod: Uid) -> Option<(SimTime, Span)> {
        let pull = self.pulls.values().find(|pull| pull.pod == pod)?;
        Some((pull.began, pull.took))
    }

    /// Half-fetched images are thrown away.
    pub(super) fn crash(&mut self) {
        self.pulls.clear();
    }
}

impl Runtime {
    /// Why an image cannot be fetched, if no scenario speaks of it.
    fn unfetchable(&self, image: &str) -> Option<String> {
        let is_told = said_of(&self.config.images.by_name, image).is_some()
            || said_of(&self.config.apps.by_image, image).is_some();
        let is_asked = self.config.images.public && !self.images.has(image);
        let absent = || absent(image).filter(|_| is_asked);
        unfetchable(image).or_else(absent).filter(|_| !is_told)
    }

    pub(super) fn image_status(
        &self,
        cx: &mut Cx<'_>,
        (pod, index): (Uid, ContainerIndex),
        image: &str,
    ) {
        let present = self.images.has(image).then(|| self.config.images.size(image));
        self.reply(cx, self.config.call, RuntimeReply::Image { pod, index, present });
    }

    pub(super) fn pull_image(
        &mut self,
        cx: &mut Cx<'_>,
        (pod, index): (Uid, ContainerIndex),
        image: Str,
    ) {
        // All layers of an image that is there are there too; only the manifest is asked for.
        let fails = self.images.fails(&image) || self.unfetchable(&image).is_some();
        let took = match (fails, self.images.has(&image)) {
            (true, _) => self.config.images.failure,
            (false, true) => self.config.images.registry,
            (false, false) => self.config.images.pull_time(&image),
        };
        let number = self.next_id();
        self.images.pulls.insert(number, Pull { pod, index, image, took, began: cx.now() });
        cx.after(took, RuntimeIn::Timer(RuntimeTimer::Pulled(number)));
    }

    pub(super) fn pulled(&mut self, cx: &mut Cx<'_>, number: u32) {
        let Some(Pull { pod, index, image, took, .. }) = self.images.pulls.remove(&number) else {
            return;
        };
        let result = if let Some(why) = self.unfetchable(&image) {
            Err(Str::from(format!(
                "failed to pull and unpack image \"{image}\": failed to resolve reference \
                 \"{image}\": {why}"
            )))
        } else if self.images.fails(&image) {
            Err(Str::from(format!(
                "rpc error: code = Unavailable desc = failed to pull and unpack image \"{image}\": \
                 failed to resolve reference \"{image}\": the registry does not answer"
            )))
        } else {
            let size = self.config.images.size(&image);
            self.images.present.insert(image);
            self.weigh_disk(cx);
            Ok(PulledImage { size, took })
        };
        self.reply(cx, self.config.call, RuntimeReply::Pulled { pod, index, result });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_means_every_image_that_begins_so() {
        let mut images = Images::default();
        images.set_failing(Some("shop/w*".into()), true);
        assert!(images.fails("shop/web:1") && !images.fails("shop/api:1"));
        images.set_failing(Some("shop/w*".into()), false);
        assert!(!images.fails("shop/web:1"));
    }
}
