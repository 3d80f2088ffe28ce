//! Borrowed object keys, for lookups by namespace and name.

use crate::kernel::Equivalent;

use super::kind::Kind;
use super::meta::{ObjectKey, ObjectMeta};

/// A borrowed [`ObjectKey`] for lookups in a [`SharedMap`](crate::kernel::SharedMap). Avoids updating two
/// reference counts on each lookup.
#[derive(Clone, Copy, Debug, Hash)]
pub struct KeyRef<'a> {
    /// The object's namespace. Empty for cluster-scoped objects.
    pub namespace: &'a str,
    /// The object's name.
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
        // Equal strings usually share an allocation, so compare the pointers first.
        let same = |left: &str, right: &str| std::ptr::eq(left, right) || left == right;
        same(self.name, &key.name) && same(self.namespace, &key.namespace)
    }
}

impl<'a> KeyRef<'a> {
    /// Returns a lookup key for a map keyed by kind and [`ObjectKey`].
    #[inline]
    pub fn of(self, kind: Kind) -> impl Equivalent<(Kind, ObjectKey)> + std::hash::Hash + use<'a> {
        KindKeyRef(kind, self)
    }
}

#[derive(Hash)]
struct KindKeyRef<'a>(Kind, KeyRef<'a>);

impl Equivalent<(Kind, ObjectKey)> for KindKeyRef<'_> {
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
    fn borrowed_key_finds_the_same_entry_as_owned_key() {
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
