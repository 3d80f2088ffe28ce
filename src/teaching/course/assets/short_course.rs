//! The short course: the chapters that lead to node failure, leader election and scale-up.

/// The IDs of its chapters, in order. Every chapter in the `needs` of one of them is among them.
pub const SHORT_COURSE: [&str; 7] = [
    "01-orkestra-sefi",
    "02-kumenin-haritasi",
    "03-bir-podun-dogusu",
    "05-istenen-ve-gozlenen",
    "12-uzlasma-lider-secimi",
    "14-ariza-gunu",
    "17-kampanya-gunu",
];

/// The chapter of the short course that is `offset` places after the chapter `id`. Returns `None` beyond
/// either end, and if `id` is not part of the short course.
pub fn short_course_chapter(id: &str, offset: isize) -> Option<&'static str> {
    let index = SHORT_COURSE.iter().position(|chapter| *chapter == id)?;
    SHORT_COURSE.get(index.checked_add_signed(offset)?).copied()
}
