# Pods that a selector which is too wide would match.
apiVersion: v1
kind: Namespace
metadata:
  name: test
---
apiVersion: v1
kind: Pod
metadata:
  name: guest
  labels:
    app: guest
spec:
  containers:
    - name: guest
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: v1
kind: Pod
metadata:
  name: backup
  labels:
    app: backup
spec:
  containers:
    - name: backup
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: v1
kind: Pod
metadata:
  name: guest
  namespace: ops
  labels:
    app: guest
spec:
  containers:
    - name: guest
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: v1
kind: Pod
metadata:
  name: orders
  namespace: ops
  labels:
    app: orders
spec:
  containers:
    - name: orders
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: v1
kind: Pod
metadata:
  name: orders
  namespace: test
  labels:
    app: orders
spec:
  containers:
    - name: orders
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: v1
kind: Pod
metadata:
  name: backup
  namespace: test
  labels:
    app: backup
spec:
  containers:
    - name: backup
      image: busybox:1.37
      command: [sleep, infinity]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
  namespace: test
spec:
  replicas: 1
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      containers:
        - name: db
          image: shop/database:v1
          ports:
            - containerPort: 5432
---
apiVersion: v1
kind: Service
metadata:
  name: db
  namespace: test
spec:
  selector:
    app: db
  ports:
    - port: 5432
      targetPort: 5432
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: archive
spec:
  replicas: 1
  selector:
    matchLabels:
      app: archive
  template:
    metadata:
      labels:
        app: archive
    spec:
      containers:
        - name: archive
          image: shop/database:v1
          ports:
            - containerPort: 5432
---
apiVersion: v1
kind: Service
metadata:
  name: archive
spec:
  selector:
    app: archive
  ports:
    - port: 5432
      targetPort: 5432
