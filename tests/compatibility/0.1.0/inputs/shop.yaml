apiVersion: v1
kind: Pod
metadata: {name: lone, namespace: shop}
spec:
  containers: [{name: web, image: "shop/web:v1"}]
