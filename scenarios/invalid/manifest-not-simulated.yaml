apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: veritabani
spec:
  serviceName: veritabani
  replcas: 3
  selector:
    matchLabels:
      app: veritabani
  template:
    metadata:
      labels:
        app: veritabani
    spec:
      containers:
        - name: db
          image: postgres:17
          volumeMounts:
            - name: veri
              mountPath: /veri
  volumeClaimTemplates:
    - metadata: {name: veri}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: yedek
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: yedek
          image: busybox
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: web
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: api
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: web
---
apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  setHostnameAsFQDN: true
  hostname: web
  subdomain: web
  hostAliases: [{ip: 10.0.0.9, hostnames: [depo]}]
  dnsPolicy: None
  dnsConfig: {nameservers: [10.96.0.10]}
  securityContext:
    runAsUser: 1000
  containers:
    - name: web
      image: nginx
      tty: true
