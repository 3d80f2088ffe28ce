# The output of `kubectl kustomize .` (kubectl 1.34).
apiVersion: v1
kind: Service
metadata:
  name: web-preview
  namespace: staging
spec:
  ports:
  - port: 80
    targetPort: 8080
  selector:
    app: web
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web-preview
  namespace: staging
spec:
  replicas: 1
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
      - image: shop/web:v2
        name: web
        ports:
        - containerPort: 8080
