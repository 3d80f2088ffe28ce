//! The host of the dashboard and of the figures in a browser.
