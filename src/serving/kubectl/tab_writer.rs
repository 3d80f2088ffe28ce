//! Column layout of tab-separated text, by the rules of Go's `text/tabwriter`.

/// Aligns columns. A column is as wide as its widest cell among adjacent lines that have it.
#[derive(Clone, Debug)]
pub(crate) struct TabWriter {
    min_width: usize,
    padding: usize,
    /// The column widths so far, for tables that are printed incrementally.
    saved_widths: Option<Vec<usize>>,
}

/// Aligns tab-separated columns the way `kubectl get` does.
pub(crate) fn align_table(text: &str) -> String {
    TabWriter::for_table().align(text)
}

/// Aligns tab-separated columns the way `kubectl describe` does.
pub(crate) fn align_description(text: &str) -> String {
    TabWriter { min_width: 0, padding: 2, saved_widths: None }.align(text)
}

impl TabWriter {
    pub(crate) fn for_table() -> TabWriter {
        TabWriter { min_width: 6, padding: 3, saved_widths: Some(Vec::new()) }
    }

    pub(crate) fn align(&mut self, text: &str) -> String {
        let lines: Vec<Vec<&str>> = text.split('\n').map(|l| l.split('\t').collect()).collect();
        let mut widths: Vec<Vec<usize>> = vec![Vec::new(); lines.len()];
        let mut aligned = String::new();
        for (row, cells) in lines.iter().enumerate() {
            for column in widths[row].len()..cells.len() - 1 {
                let block = lines[row..].iter().take_while(|cells| column + 1 < cells.len());
                let block: Vec<usize> = block.map(|cells| cells[column].chars().count()).collect();
                let width = self
                    .update_column_width(column, block.iter().copied().max().unwrap_or_default());
                widths[row..row + block.len()].iter_mut().for_each(|line| line.push(width));
            }
            if row > 0 {
                aligned.push('\n');
            }
            for (column, cell) in cells.iter().enumerate() {
                let width = widths[row].get(column).copied().unwrap_or_default();
                aligned.push_str(cell);
                aligned.push_str(&" ".repeat(width.saturating_sub(cell.chars().count())));
            }
        }
        aligned
    }

    fn update_column_width(&mut self, column: usize, widest: usize) -> usize {
        let width = self.min_width.max(widest + self.padding);
        let Some(saved_widths) = &mut self.saved_widths else { return width };
        saved_widths.resize(saved_widths.len().max(column + 1), 0);
        saved_widths[column] = saved_widths[column].max(width);
        saved_widths[column]
    }
}
