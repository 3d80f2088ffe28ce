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
          weight: 9
        - name: web-v2
          port: 80
          weight: 1
    - matches:
        - headers:
            - name: x-canary
              value: always
      backendRefs:
        - name: web-v2
          port: 80
