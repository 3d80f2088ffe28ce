//! `--plot`, and the drawings behind it.

use std::fs;

use prova::figures::distribution::{
    DistributionChart, ReferenceCurve, SampleCurve, render_svg, render_terminal,
};
use prova::texts::Lang;
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use super::{SHORT, fresh, says, sweep};
use crate::{code, out};

fn chart(curves: &[(&str, Vec<u64>)]) -> DistributionChart {
    let curve = |(label, values): &(&str, Vec<u64>)| SampleCurve {
        label: (*label).into(),
        values: values.clone(),
    };
    let curves = curves.iter().map(curve).collect();
    DistributionChart { title: "gap".into(), is_time: true, curves, references: Vec::new() }
}

#[test]
fn a_terminal_plot_puts_values_where_the_axis_says() {
    let lines = render_terminal(
        &chart(&[("", vec![0, 10, 10, 10, 10, 10, 10, 10, 30, 30])]),
        38,
        true,
        Lang::En,
    );
    let wanted = "\
gap
cumulative share
  100%+                              o
   90%+..............................o
      |          oooooooooooooooooooo
      |          o
      |          o
   50%+..........o....................
      |          o
      |          o
      |          o
      |oooooooooo
    0%+o
      ++---------+---------+---------+
       0 ms    10 ms     20 ms   30 ms
o n 10, median 10 ms, p90 30 ms
  p99 30 ms
     7+          ##
      |          ##
      |          ##
      |          ##                  :
      |::        ##                  #";
    let drawn = lines.join("\n");
    let (upper, marks) = drawn.rsplit_once('\n').unwrap();
    assert_eq!(upper, wanted, "\n{drawn}");
    assert_eq!(marks, format!("{:17}^p50{:13}p90^", "", ""));
}

#[test]
fn any_values_and_labels_fit_any_width() {
    let long = "geniş界".repeat(30);
    for values in
        [vec![], vec![0], vec![5, 5], vec![1, 1, 900_000], vec![u64::MAX], vec![0, u64::MAX]]
    {
        let chart = chart(&[(&long, values.clone()), ("b\n\u{1b}c", values), ("none", vec![])]);
        for width in [20, 47, 120] {
            for line in render_terminal(&chart, width, false, Lang::Tr) {
                assert!(
                    line.width() <= width && !line.contains(['\n', '\u{1b}']),
                    "{width}: {line}"
                );
            }
        }
        assert!(render_svg("t", &[chart], true, Lang::En).contains("none, no run gave a value."));
    }
}

#[test]
fn a_long_tail_gets_a_logarithmic_axis_unless_a_value_is_zero() {
    let drawn = |values| render_terminal(&chart(&[("", values)]), 80, true, Lang::En).join("\n");
    let tail = drawn(vec![10, 100, 100, 10_000]);
    assert!(tail.starts_with("gap (logarithmic axis)"), "{tail}");
    // Three decades in 72 cells.
    assert!(tail.contains(&format!("+{}+\n", format!("+{}", "-".repeat(23)).repeat(3))), "{tail}");
    assert!(!drawn(vec![0, 100, 100, 10_000]).contains("logarithmic"));
    assert!(!drawn(vec![10, 100, 100, 900]).contains("logarithmic"));
}

#[test]
fn a_reference_is_drawn_at_its_quantiles_and_widens_the_axis() {
    let mut chart = chart(&[("ours", (100..=200).collect())]);
    let quantiles = vec![(0.0, 100.0), (50.0, 287.3), (f64::NAN, 1.0), (100.0, 500.0)];
    chart.references.push(ReferenceCurve {
        label: "paper".into(),
        quantiles,
        colour_index: Some(0),
    });
    let drawn = render_svg("t", std::slice::from_ref(&chart), false, Lang::En);
    assert!(drawn.contains("paper · median 287.3 ms") && drawn.contains(">500 ms<"), "{drawn}");
    // The plot is 588 by 240 pixels.
    assert!(drawn.contains(r#"class="given c0" d="M56 322L331 202L644 82""#), "{drawn}");
    assert!(drawn.contains(r#"class="dot c0" cx="130" cy="202""#), "{drawn}");
    assert!(
        render_terminal(&chart, 80, true, Lang::En)
            .contains(&"x paper, median 287.3 ms".to_owned())
    );
}

#[test]
fn an_svg_plot_is_accessible_keeps_text_as_text_and_leaves_the_json_alone() {
    let place = fresh("plots-svg", &SHORT.replace("short", r"</title><script>&\u{1b}"));
    let job = "a.ron --seeds 1..3 --measure events-delivered --json";
    let json = out(&sweep(job, &place));
    for _ in 0..2 {
        let output = sweep(&format!("{job} --plot p.svg"), &place);
        assert_eq!((code(&output), &out(&output)), (0, &json));
    }
    let json: Value = serde_json::from_str(&json).unwrap();
    for name in ["p10", "p25", "median", "p75", "p90", "p99", "max", "mean"] {
        assert!(json["quantiles"][name].as_f64().unwrap() > 0.0, "{name}");
    }
    let drawn = fs::read_to_string(place.join("p.svg")).unwrap();
    let median = format!("n 3, median {}, ", json["quantiles"]["median"].as_f64().unwrap());
    let title = r"<title>&lt;/title&gt;&lt;script&gt;&amp;\u001b · 3 seeds";
    for part in [title, &median, r#"role="img""#, "prefers-color-scheme:dark"] {
        assert!(drawn.contains(part), "{part}\n{drawn}");
    }
    assert!(!drawn.contains("<script") && !drawn.contains('\u{1b}'));
}

#[test]
fn a_plot_replaces_no_other_file_and_spoils_no_output() {
    let place = fresh("plots-refused", SHORT);
    fs::write(place.join("logo.svg"), "<svg/>").unwrap();
    for (line, wanted, part) in [
        ("a.ron --plot logo.svg", 6, "not a plot that Prova drew"),
        ("a.ron --plot absent/p.svg", 6, "absent/p.svg"),
        ("--plot a.ron", 2, "put --plot last"),
        ("--plot", 2, "FILE"),
        ("a.ron --csv --plot", 2, "name a file"),
    ] {
        says(line, &place, wanted, &[part]);
    }
    assert_eq!(fs::read_to_string(place.join("logo.svg")).unwrap(), "<svg/>");
}
