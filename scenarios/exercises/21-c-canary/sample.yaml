# Counts the answers of each version. With 1,000 requests, the bounds are five standard deviations from one in ten.
apiVersion: v1
kind: ConfigMap
metadata:
  name: sample
data:
  customers: |
    for i in $(seq 1000); do curl -s -H Host:shop.example traefik.traefik/books/$i; done > /tmp/customers
    old=$(grep -c version=1 /tmp/customers)
    new=$(grep -c version=2 /tmp/customers)
    echo "v1=$old v2=$new errors=$((1000 - old - new))"
    if [ $new -ge 50 ] && [ $new -le 150 ] && [ $((old + new)) = 1000 ]; then echo OK; fi
  testers: |
    new=$(for i in $(seq 50); do curl -s -H Host:shop.example -H x-canary:always traefik.traefik/books/$i; done | grep -c version=2)
    echo "v2=$new/50"
---
apiVersion: v1
kind: Pod
metadata:
  name: client
  labels:
    app: client
spec:
  containers:
    - name: client
      image: curlimages/curl:8.11.1
      command: [sleep, infinity]
      volumeMounts: [{name: sample, mountPath: /sample}]
  volumes: [{name: sample, configMap: {name: sample}}]
