apiVersion: apps/v1
kind: Deployment
metadata:
  name: siparis
spec:
  replicas: 4
  selector:
    matchLabels:
      app: siparis
  template:
    metadata:
      labels:
        app: siparis
    spec:
      containers:
        - name: siparis
          image: shop/siparis:v1
          env:
            - name: ADRES
              valueFrom:
                configMapKeyRef:
                  name: ayar
                  key: ADRES
