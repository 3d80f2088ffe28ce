apiVersion: v1
kind: Pod
metadata: {name: cache}
spec:
  containers:
    - name: main
      image: shop/cache:1
      resources:
        limits: {cpu: 250m, memory: 256m, ephemeral-storage: 1288490188800m}
