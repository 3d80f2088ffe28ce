apiVersion: apps/v1
kind: Deployment
metadata:
  name: bilet
spec:
  replicas: 3              # kaç kopya çalışsın?
  selector:                # hangi podlar bu Deployment'ındır?
    matchLabels:
      app: bilet
  template:                # her yeni pod bu şablondan yaratılır
    metadata:
      labels:
        app: bilet
    spec:
      containers:
        - name: bilet
          image: shop/bilet:v1
          args: [echo, a, >, b]
