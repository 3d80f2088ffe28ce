# A pod from which to send requests.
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
