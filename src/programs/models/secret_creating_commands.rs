//! Commands and variables with which programs create their own Secrets.

/// Commands that make a Secret whose name they do not say.
///
/// Source: argoproj/argo-cd:cmd/argocd/commands/admin/redis_initial_password.go;
/// projectcontour/contour:internal/certgen/certgen.go `AsSecrets`.
pub const MAKERS: &[(&str, &str)] = &[
    ("redis-initial-password", "argocd-redis"),
    ("certgen", "contourcert"),
    ("certgen", "envoycert"),
];

/// Variables that name a Secret which the program makes if it is not there.
///
/// Source: metallb/metallb:controller/main.go.
pub const VARIABLES: &[&str] = &["METALLB_ML_SECRET_NAME"];
