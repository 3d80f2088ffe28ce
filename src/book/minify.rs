//! Minifies HTML pages, for phones on slow classroom networks.

/// Elements around which a line break means nothing.
const BLOCKS: &[&str] = &[
    "aside", "div", "figure", "h1", "h2", "h3", "li", "ol", "p", "section", "table", "tbody",
    "thead", "tr", "ul",
];

/// Tags that HTML lets the next beginning, or the end of the parent, stand for.
const IMPLIED: [&str; 9] =
    ["</li>", "</td>", "</th>", "</tr>", "</thead>", "</tbody>", "</head>", "</body>", "</html>"];

/// How the frame loads what moves stages and dials.
const PLAYER: &str = "<script defer src=\"theme/sahne.js\"></script>\n";

/// How it loads the copy buttons of manifests.
const COPIER: &str = "<script defer src=\"theme/kopyala.js\"></script>\n";

/// How it loads what draws and plays live figures.
const FIGURES: [&str; 2] = [
    "<link rel=\"stylesheet\" href=\"theme/figures.css\">\n",
    "<script defer src=\"theme/figures.js\"></script>\n",
];

/// What mdBook puts into a heading: a link to itself. The list of chapters has these links.
const SELF_LINK: &str = "<a class=\"header\" href=";

/// How the headings begin to which nothing leads: the title, and those of exercises.
const UNLINKED: [&str; 3] = ["<h1 id=\"", "<h3 id=\"exercise-", "<h3 id=\"alıştırma-"];

/// The same page in fewer bytes.
#[must_use]
pub fn lean(page: &str) -> String {
    let mut page =
        UNLINKED.iter().fold(without_self_links(page), |page, it| without_ids(&page, it));
    if !page.contains("<figure class=\"sahne\"") && !page.contains("<figure class=\"ayar\"") {
        page = page.replace(PLAYER, "");
    }
    if !page.contains("<div class=\"dosya\"") {
        page = page.replace(COPIER, "");
    }
    if !page.contains("<figure class=\"sekil\"") {
        page = FIGURES.iter().fold(page, |page, line| page.replace(line, ""));
    }
    let mut out = String::with_capacity(page.len());
    // In code a `<` is escaped, so its line breaks stay.
    for (place, part) in page.split('<').enumerate() {
        let name = part.trim_start_matches('/').split([' ', '>']).next().unwrap_or_default();
        if BLOCKS.contains(&name) {
            // A block ends a paragraph by itself.
            out.truncate(out.trim_end_matches('\n').trim_end_matches("</p>").len());
        }
        match part.split_once('>').filter(|_| place > 0) {
            Some((tag, text)) => out.extend(["<", &unquoted(tag), ">", text]),
            None => out.extend([if place == 0 { "" } else { "<" }, part]),
        }
    }
    IMPLIED.iter().fold(out, |page, tag| page.replace(tag, "")).replace("strong>", "b>")
}

/// A tag without the quotes that HTML does not ask for.
fn unquoted(tag: &str) -> String {
    let (mut out, mut rest) = (String::new(), tag);
    while let Some((before, tail)) = rest.split_once('"')
        && let Some((value, behind)) = tail.split_once('"')
    {
        let is_plain = !value.contains(|it: char| it.is_whitespace() || "'=`".contains(it));
        let quote =
            if is_plain && !value.is_empty() && !behind.starts_with('/') { "" } else { "\"" };
        out.extend([before, quote, value, quote]);
        rest = behind;
    }
    out + rest
}

fn without_self_links(page: &str) -> String {
    let mut parts = page.split(SELF_LINK);
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let inside = part.split_once('>').map_or(part, |(_, inside)| inside);
        out.push_str(&inside.replacen("</a></h", "</h", 1));
    }
    out
}

/// Without the ids of the headings that begin so.
fn without_ids(page: &str, heading: &str) -> String {
    let mut parts = page.split(heading);
    let mut out = parts.next().unwrap_or_default().to_owned();
    let name = heading.split(' ').next().unwrap_or_default();
    for part in parts {
        out.extend([name, part.split_once('"').map_or(part, |(_, behind)| behind)]);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_goes_and_words_and_code_stay() {
        let page = format!(
            "{PLAYER}<h2 id=\"a\"><a class=\"header\" href=\"#a\">A</a></h2>\n\n<p><b>bir</b>\n<b>iki</b></p>\n\
             <p>üç</p>\n<ul>\n<li>dört</li>\n</ul><pre><code>a\n\n&lt;p&gt;\n</code></pre>"
        );
        let wanted = "<h2 id=a>A</h2><p><b>bir</b>\n<b>iki</b><p>üç<ul><li>dört</ul>\
                      <pre><code>a\n\n&lt;p&gt;\n</code></pre>";
        assert_eq!(lean(&page), wanted);
        assert!(lean(&format!("{page}<figure class=\"sahne\">")).contains("sahne.js"));
        let link = "<a href=\"a.html\" title=\"iki söz\" id=\"\">\"x\"</a>";
        assert_eq!(lean(link), link.replace("\"a.html\"", "a.html"));
    }
}
