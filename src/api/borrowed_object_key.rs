//! Borrowed object keys, for look-ups by a namespace and a name without an owned key.

use crate::kernel::Equivalent;

use super::kind::Kind;
use super::meta::{ObjectKey, ObjectMeta};

/// Finds in a [`SharedMap`](crate::kernel::SharedMap) what the [`ObjectKey`] with these texts finds,
/// without counting two references up and down again for each look.
#[derive(Clone, Copy, Debug, Hash)]
pub struct KeyRef<'a> {
    /// The namespace, or empty.
    pub namespace: &'a str,
    /// The name.
    pub name: &'a str,
}

impl<'a> From<&'a ObjectMeta> for KeyRef<'a> {
    #[inline]
    fn from(meta: &'a ObjectMeta) -> Self {
        KeyRef { namespace: &meta.namespace, name: &meta.name }
    }
}

impl<'a> From<&'a ObjectKey> for KeyRef<'a> {
    #[inline]
    fn from(key: &'a ObjectKey) -> Self {
        KeyRef { namespace: &key.namespace, name: &key.name }
    }
}

impl Equivalent<ObjectKey> for KeyRef<'_> {
    #[inline]
    fn equivalent(&self, key: &ObjectKey) -> bool {
        // Equal texts are mostly one text in memory, which need not be read.
        let same = |one: &str, two: &str| std::ptr::eq(one, two) || one == two;
        same(self.name, &key.name) && same(self.namespace, &key.namespace)
    }
}

impl<'a> KeyRef<'a> {
    /// The same in a map of several kinds, whose keys are a kind and an [`ObjectKey`].
    #[inline]
    #[must_use]
    pub fn of(self, kind: Kind) -> impl Equivalent<(Kind, ObjectKey)> + std::hash::Hash + use<'a> {
        OfKind(kind, self)
    }
}

#[derive(Hash)]
struct OfKind<'a>(Kind, KeyRef<'a>);

impl Equivalent<(Kind, ObjectKey)> for OfKind<'_> {
    #[inline]
    fn equivalent(&self, (kind, key): &(Kind, ObjectKey)) -> bool {
        self.0 == *kind && self.1.equivalent(key)
    }
}

#[cfg(test)]
mod tests {
    use crate::kernel::SharedMap;

    use super::*;

    #[test]
    fn it_finds_what_the_key_finds() {
        let mut map = SharedMap::default();
        for number in 0..500 {
            map.insert((Kind::Pod, ObjectKey::new("shop", format!("web-{number}"))), number);
        }
        let web = KeyRef { namespace: "shop", name: "web-17" };
        assert_eq!(map.get(&web.of(Kind::Pod)), Some(&17));
        assert_eq!(map.get(&web.of(Kind::Service)), None);
        assert_eq!(map.get(&KeyRef { namespace: "", ..web }.of(Kind::Pod)), None);
    }
}
