//! Tests what `prova ask` judges, its remedies and its summary.
