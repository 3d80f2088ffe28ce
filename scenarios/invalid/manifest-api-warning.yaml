apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: DoNotSchedule
  containers:
    - name: web
      image: nginx:1.27
      env:
        - {name: MODE, value: a}
        - {name: MODE, value: b}
