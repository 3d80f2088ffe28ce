apiVersion: v1
kind: Pod
metadata: {name: shop}
spec:
  containers: [{name: app, image: "shop/web:2"}]
