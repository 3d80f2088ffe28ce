apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - base.yaml
namespace: staging
nameSuffix: -preview
images:
  - name: shop/web
    newTag: v2
replicas:
  - name: web
    count: 1
