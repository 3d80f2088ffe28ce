apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: web
spec:
  parentRefs:
    - name: shop
  hostnames: [shop.example]
  rules:
    - backendRefs:
        - name: web
          port: 80
