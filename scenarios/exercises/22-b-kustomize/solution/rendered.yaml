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
        - name: web
          image: shop/web:v2
          ports:
            - containerPort: 8080
---
apiVersion: v1
kind: Service
metadata:
  name: web-preview
  namespace: staging
spec:
  selector:
    app: web
  ports:
    - port: 80
      targetPort: 8080
