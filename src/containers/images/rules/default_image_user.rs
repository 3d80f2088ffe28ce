//! The default user of an image, as CRI's ImageStatus reports it.

use crate::Catalog;
use crate::ImageUserSpec;
use crate::ProgramModel;
use crate::catalog_rule_types::UserRule;
use crate::reference::{may_be_private, tag};

pub fn default_user<'c>(catalog: &'c Catalog, image: &str) -> Option<&'c ImageUserSpec> {
    /// The user that images with a `nonroot` tag run as. Source: GoogleContainerTools/distroless:README.md.
    static NONROOT: ImageUserSpec = ImageUserSpec::Uid(65532);
    let program = catalog.program(image);
    if program.is(ProgramModel::Distroless) && tag(image).contains("nonroot") {
        return Some(&NONROOT);
    }
    let applies = |rule: &&UserRule| rule.versions.matches_image(image);
    let anywhere = program.users.iter().filter(|rule| !rule.public_only).find(applies);
    let public = || {
        let rules = catalog.mirrored(image).users.iter();
        rules.filter(|rule| rule.public_only && !may_be_private(image)).find(applies)
    };
    anywhere.or_else(public).map(|rule| &rule.user)
}

#[cfg(test)]
mod tests {
    use crate::reference::official_name;
    use crate::{Catalog, ImageUserSpec};

    fn user_of(image: &str) -> Option<ImageUserSpec> {
        super::default_user(Catalog::built_in(), image).cloned()
    }

    #[test]
    fn default_user_is_found_for_every_form_of_an_image_name() {
        for image in
            ["nginx", "nginx:1.27", "docker.io/library/nginx:1", "registry.k8s.io/nginx@sha256:0"]
        {
            assert_eq!(official_name(image), Some("nginx"), "{image}");
            assert_eq!(user_of(image), Some(ImageUserSpec::Root), "{image}");
        }
        for (image, user) in [
            ("memcached:1.6", ImageUserSpec::Name("memcache".into())),
            ("nginxinc/nginx-unprivileged:1.27", ImageUserSpec::Uid(101)),
            ("docker.io/bitnami/redis", ImageUserSpec::Uid(1001)),
            ("confluentinc/cp-kafka:7.6.0", ImageUserSpec::Name("appuser".into())),
            ("ghcr.io/dexidp/dex:v2.44.0", ImageUserSpec::Uid(1001)),
            ("ghcr.io/dexidp/dex:v2.45.1", ImageUserSpec::Name("dex".into())),
            ("dpage/pgadmin4:8.14", ImageUserSpec::Name("pgadmin".into())),
            ("dpage/pgadmin4", ImageUserSpec::Uid(5050)),
            ("gcr.io/distroless/static:nonroot", ImageUserSpec::Uid(65532)),
            ("quay.io/jetstack/cert-manager-webhook:v1.16.2", ImageUserSpec::Uid(1000)),
            ("quay.io/jetstack/cert-manager-webhook:v1.20.0", ImageUserSpec::Uid(65532)),
            ("quay.io/argoproj/argo-rollouts:v1.8.0", ImageUserSpec::Uid(999)),
            ("quay.io/argoproj/workflow-controller:v3.6.2", ImageUserSpec::Uid(8737)),
            ("quay.io/strimzi/operator:0.45.0", ImageUserSpec::Uid(1001)),
            ("quay.io/calico/calico:v3.32.0", ImageUserSpec::Uid(10001)),
            ("ghcr.io/rabbitmq/cluster-operator:2.12.0", ImageUserSpec::Uid(1000)),
            ("ghcr.io/kedacore/keda:2.17.0", ImageUserSpec::Uid(65532)),
            ("registry.k8s.io/descheduler/descheduler:v0.36.0", ImageUserSpec::Uid(1000)),
            ("docker.io/istio/examples-bookinfo-details-v1:1.20.3", ImageUserSpec::Uid(1000)),
            (
                "registry.istio.io/release/examples-bookinfo-reviews-v3:1.20.3",
                ImageUserSpec::Uid(1001),
            ),
            ("bitnamilegacy/redis:7.2", ImageUserSpec::Uid(1001)),
        ] {
            assert_eq!(user_of(image), Some(user), "{image}");
        }
        for image in ["shop/nginx", "quay.io/shop/nginx:1", "localhost:5000/shop/nginx"] {
            assert_eq!((official_name(image), user_of(image)), (None, None), "{image}");
        }
    }
}
