//! Messages of `prova ask` about Services, budgets, Jobs and blocked drains, and its summary.
