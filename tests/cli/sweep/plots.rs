//! `--plot` and chart rendering.

use std::fs;

use prova_figures::distribution::{
    DistributionChart, ReferenceCurve, SampleCurve, render_svg, render_terminal,
};
use prova_ui_texts::Lang;
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use super::{SHORT, assert_stderr, dir_with_scenario, run_sweep};
use crate::{process_exit_code, stdout_text};

fn make_chart(curves: &[(&str, Vec<u64>)]) -> DistributionChart {
    let curve = |(label, values): &(&str, Vec<u64>)| SampleCurve {
        label: (*label).into(),
        values: values.clone(),
    };
    let curves = curves.iter().map(curve).collect();
    DistributionChart { title: "gap".into(), is_time: true, curves, references: Vec::new() }
}

#[test]
fn terminal_plot_aligns_values_with_the_axis() {
    let lines = render_terminal(
        &make_chart(&[("", vec![0, 10, 10, 10, 10, 10, 10, 10, 30, 30])]),
        38,
        true,
        Lang::En,
    );
    let expected = "\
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
    let plot = lines.join("\n");
    let (upper, marks) = plot.rsplit_once('\n').unwrap();
    assert_eq!(upper, expected, "\n{plot}");
    assert_eq!(marks, format!("{:17}^p50{:13}p90^", "", ""));
}

#[test]
fn plot_fits_any_width_for_any_values_and_labels() {
    let long = "geniş界".repeat(30);
    for values in
        [vec![], vec![0], vec![5, 5], vec![1, 1, 900_000], vec![u64::MAX], vec![0, u64::MAX]]
    {
        let chart =
            make_chart(&[(&long, values.clone()), ("b\n\u{1b}c", values), ("none", vec![])]);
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
fn long_tailed_data_uses_a_log_axis_unless_it_contains_zero() {
    let plot =
        |values| render_terminal(&make_chart(&[("", values)]), 80, true, Lang::En).join("\n");
    let tail = plot(vec![10, 100, 100, 10_000]);
    assert!(tail.starts_with("gap (logarithmic axis)"), "{tail}");
    // The axis spans three powers of ten in 72 terminal cells.
    assert!(tail.contains(&format!("+{}+\n", format!("+{}", "-".repeat(23)).repeat(3))), "{tail}");
    assert!(!plot(vec![0, 100, 100, 10_000]).contains("logarithmic"));
    assert!(!plot(vec![10, 100, 100, 900]).contains("logarithmic"));
}

#[test]
fn plot_renders_reference_curve_and_scales_axis_to_fit() {
    let mut chart = make_chart(&[("ours", (100..=200).collect())]);
    let quantiles = vec![(0.0, 100.0), (50.0, 287.3), (f64::NAN, 1.0), (100.0, 500.0)];
    chart.references.push(ReferenceCurve {
        label: "paper".into(),
        quantiles,
        colour_index: Some(0),
    });
    let plot = render_svg("t", std::slice::from_ref(&chart), false, Lang::En);
    assert!(plot.contains("paper · median 287.3 ms") && plot.contains(">500 ms<"), "{plot}");
    // The plot is 588 by 240 pixels.
    assert!(plot.contains(r#"class="given c0" d="M56 322L331 202L644 82""#), "{plot}");
    assert!(plot.contains(r#"class="dot c0" cx="130" cy="202""#), "{plot}");
    assert!(
        render_terminal(&chart, 80, true, Lang::En)
            .contains(&"x paper, median 287.3 ms".to_owned())
    );
}

#[test]
fn labelled_plot_marks_the_widest_step_and_not_the_tail() {
    let chart = make_chart(&[("<ours>", [vec![100; 5], vec![200; 4], vec![500]].concat())]);
    let plot = prova_figures::distribution::render_labelled_svg(
        &chart,
        "",
        Some((0, "retry")),
        false,
        Lang::En,
    );
    // The widest horizontal segment of the curve spans the first quarter of the 624-pixel axis, at half the
    // plot's height.
    assert!(plot.contains(r#"class="step c0" d="M44 164L200 164""#), "{plot}");
    assert!(plot.contains(">retry<") && plot.contains(">&lt;ours&gt;<") && !plot.contains("p90"));
}

#[test]
fn plot_flag_writes_escaped_accessible_svg_without_changing_json_output() {
    let dir = dir_with_scenario("plots-svg", &SHORT.replace("short", r"</title><script>&\u{1b}"));
    let job = "a.ron --seeds 1..3 --measure events-delivered --json";
    let json = stdout_text(&run_sweep(job, &dir));
    for _ in 0..2 {
        let output = run_sweep(&format!("{job} --plot p.svg"), &dir);
        assert_eq!((process_exit_code(&output), &stdout_text(&output)), (0, &json));
    }
    let json: Value = serde_json::from_str(&json).unwrap();
    for name in ["p10", "p25", "median", "p75", "p90", "p99", "max", "mean"] {
        assert!(json["quantiles"][name].as_f64().unwrap() > 0.0, "{name}");
    }
    let plot = fs::read_to_string(dir.join("p.svg")).unwrap();
    let median = format!("n 3, median {}, ", json["quantiles"]["median"].as_f64().unwrap());
    let title = r"<title>&lt;/title&gt;&lt;script&gt;&amp;\u001b · 3 seeds";
    for part in [title, &median, r#"role="img""#, "prefers-color-scheme:dark"] {
        assert!(plot.contains(part), "{part}\n{plot}");
    }
    assert!(!plot.contains("<script") && !plot.contains('\u{1b}'));
}

#[test]
fn plot_rejects_invalid_destinations() {
    let dir = dir_with_scenario("plots-refused", SHORT);
    fs::write(dir.join("logo.svg"), "<svg/>").unwrap();
    for (line, expected, part) in [
        ("a.ron --plot logo.svg", 6, "not a plot that Prova drew"),
        ("a.ron --plot absent/p.svg", 6, "absent/p.svg"),
        ("--plot a.ron", 2, "put --plot last"),
        ("--plot", 2, "FILE"),
        ("a.ron --csv --plot", 2, "name a file"),
    ] {
        assert_stderr(line, &dir, expected, &[part]);
    }
    assert_eq!(fs::read_to_string(dir.join("logo.svg")).unwrap(), "<svg/>");
}
