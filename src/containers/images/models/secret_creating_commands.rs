//! Commands and variables with which programs create their own Secrets.

/// Commands that create a Secret whose name is not in their arguments.
///
/// Source: argoproj/argo-cd:cmd/argocd/commands/admin/redis_initial_password.go;
/// projectcontour/contour:internal/certgen/certgen.go `AsSecrets`.
pub const SECRET_CREATING_COMMANDS: &[(&str, &str)] = &[
    ("redis-initial-password", "argocd-redis"),
    ("certgen", "contourcert"),
    ("certgen", "envoycert"),
];

/// Environment variables that name a Secret which the program creates if it is missing.
///
/// Source: metallb/metallb:controller/main.go.
pub const SECRET_NAME_VARIABLES: &[&str] = &["METALLB_ML_SECRET_NAME"];
