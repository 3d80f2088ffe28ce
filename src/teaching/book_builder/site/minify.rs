//! Minifies HTML pages so that they load quickly on phones using slow classroom networks.

/// Elements around which line breaks are insignificant.
const BLOCK_ELEMENTS: &[&str] = &[
    "aside", "div", "figure", "h1", "h2", "h3", "li", "ol", "p", "section", "table", "tbody",
    "thead", "tr", "ul",
];

/// SVG elements, after which a line break is insignificant.
const SHAPES: [&str; 3] = ["circle", "path", "rect"];

/// The namespace that a plot needs as a file of its own, but not inside a page.
const SVG_NAMESPACE: &str = " xmlns=\"http://www.w3.org/2000/svg\" width=";

/// End tags that HTML allows to be omitted.
const OPTIONAL_END_TAGS: [&str; 9] =
    ["</li>", "</td>", "</th>", "</tr>", "</thead>", "</tbody>", "</head>", "</body>", "</html>"];

/// The tag that loads the script for the copy buttons.
const COPY_SCRIPT: &str = "<script defer src=\"theme/kopyala.js\"></script>\n";

/// The tag that loads the styles of figures.
const FIGURE_STYLES: &str = "<link rel=\"stylesheet\" href=\"theme/figures.css\">\n";

/// The self-link that mdBook adds to each heading. The table of contents makes it redundant.
const SELF_LINK: &str = "<a class=\"header\" href=";

/// The prefixes of headings that nothing links to: the title and exercise headings.
const UNLINKED_HEADINGS: [&str; 3] = ["<h1 id=\"", "<h3 id=\"exercise-", "<h3 id=\"alıştırma-"];

/// Minifies an HTML page.
pub fn minify_html(page: &str) -> String {
    let mut page = UNLINKED_HEADINGS
        .iter()
        .fold(strip_repeated_styles(&strip_self_links(page)), |page, heading| {
            strip_heading_ids(&page, heading)
        });
    if !page.contains("<div class=\"dosya\"") {
        page = page.replace(COPY_SCRIPT, "");
    }
    if !page.contains(" class=\"sekil") {
        page = page.replace(FIGURE_STYLES, "");
    }
    page = page.replace(&format!("\"prova-plot\"{SVG_NAMESPACE}"), "\"prova-plot\" width=");
    let mut out = String::with_capacity(page.len());
    // `<` is escaped in code, so line breaks in code are preserved.
    for (index, part) in page.split('<').enumerate() {
        let name = part.trim_start_matches('/').split([' ', '>']).next().unwrap_or_default();
        if BLOCK_ELEMENTS.contains(&name) {
            // A block element implicitly closes a paragraph.
            out.truncate(out.trim_end_matches('\n').trim_end_matches("</p>").len());
        }
        match part.split_once('>').filter(|_| index > 0) {
            Some((tag, text)) if SHAPES.contains(&name) => {
                let tag = strip_optional_quotes(tag).replace("\" /", "\"/");
                out.extend(["<", &tag, ">", text.trim_start_matches('\n')]);
            }
            Some((tag, text)) => out.extend(["<", &strip_optional_quotes(tag), ">", text]),
            None => out.extend([if index == 0 { "" } else { "<" }, part]),
        }
    }
    OPTIONAL_END_TAGS.iter().fold(out, |page, tag| page.replace(tag, "")).replace("strong>", "b>")
}

fn strip_optional_quotes(tag: &str) -> String {
    let (mut out, mut rest) = (String::new(), tag);
    while let Some((before, tail)) = rest.split_once('"')
        && let Some((value, after)) = tail.split_once('"')
    {
        let is_plain = !value.contains(|ch: char| ch.is_whitespace() || "'=`".contains(ch));
        let quote =
            if is_plain && !value.is_empty() && !after.starts_with('/') { "" } else { "\"" };
        if value.contains("&quot;") && !value.contains('\'') {
            // JSON is shorter in single quotes, where its own quotes need no escaping.
            out.extend([before, "'", &value.replace("&quot;", "\""), "'"]);
        } else {
            out.extend([before, quote, value, quote]);
        }
        rest = after;
    }
    out + rest
}

/// Keeps only the first copy of the style sheet that each plot embeds, since it applies to the whole page.
fn strip_repeated_styles(page: &str) -> String {
    let mut parts = page.split("<style>");
    let (mut out, mut seen) = (parts.next().unwrap_or_default().to_owned(), Vec::new());
    for part in parts {
        match part.split_once("</style>") {
            Some((style, after)) if seen.contains(&style) => out.push_str(after),
            found => {
                seen.extend(found.map(|(style, _)| style));
                out.extend(["<style>", part]);
            }
        }
    }
    out
}

fn strip_self_links(page: &str) -> String {
    let mut parts = page.split(SELF_LINK);
    let mut out = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let content = part.split_once('>').map_or(part, |(_, content)| content);
        out.push_str(&content.replacen("</a></h", "</h", 1));
    }
    out
}

/// Removes the ids of the headings that start with `heading`.
fn strip_heading_ids(page: &str, heading: &str) -> String {
    let mut parts = page.split(heading);
    let mut out = parts.next().unwrap_or_default().to_owned();
    let name = heading.split(' ').next().unwrap_or_default();
    for part in parts {
        out.extend([name, part.split_once('"').map_or(part, |(_, after)| after)]);
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn minifying_preserves_text_and_code() {
        let page = format!(
            "{COPY_SCRIPT}<h2 id=\"a\"><a class=\"header\" href=\"#a\">A</a></h2>\n\n<p><b>bir</b>\n<b>iki</b></p>\n\
             <p>üç</p>\n<ul>\n<li>dört</li>\n</ul><pre><code>a\n\n&lt;p&gt;\n</code></pre>"
        );
        let expected = "<h2 id=a>A</h2><p><b>bir</b>\n<b>iki</b><p>üç<ul><li>dört</ul>\
                      <pre><code>a\n\n&lt;p&gt;\n</code></pre>";
        assert_eq!(minify_html(&page), expected);
        assert!(minify_html(&format!("{page}<div class=\"dosya\">")).contains("kopyala.js"));
        assert_eq!(minify_html("<path d=\"M0 0\" />\n<g>"), "<path d=\"M0 0\"/><g>");
        assert_eq!(minify_html("<p title=\"&quot;a&quot;\">"), "<p title='\"a\"'>");
        let both_quotes = "<p title=\"&quot;a'\">";
        assert_eq!(minify_html(both_quotes), both_quotes);
        let style = "<style>a{}</style>";
        assert_eq!(minify_html(&format!("{style}b{style}c")), format!("{style}bc"));
        let link = "<a href=\"a.html\" title=\"iki söz\" id=\"\">\"x\"</a>";
        assert_eq!(minify_html(link), link.replace("\"a.html\"", "a.html"));
    }
}
