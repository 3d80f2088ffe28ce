apiVersion: v1
kind: ConfigMap
metadata: {name: prices-program}
immutable: true
data:
  prices.sh: |
    while true; do
      echo "tea 15" > /site/prices.txt
      echo "price list refreshed, next in 10s"
      sleep 10
    done
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 2
      initContainers:
        - name: pages
          image: busybox:1.36
          command: [sh, -c, "echo Welcome > /site/index.html; echo pages written"]
          volumeMounts: [{name: site, mountPath: /site}]
        - name: prices
          image: busybox:1.36
          command: [sh, /app/prices.sh]
          volumeMounts: [{name: site, mountPath: /site}, {name: program, mountPath: /app}]
      containers:
        - name: web
          image: nginx:1.27
          volumeMounts: [{name: site, mountPath: /usr/share/nginx/html}]
      volumes: [{name: site, emptyDir: {}}, {name: program, configMap: {name: prices-program}}]
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector:
    app: web
  ports:
    - port: 80
