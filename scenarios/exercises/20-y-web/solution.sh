kubectl get pods
kubectl logs deployment/web -c prices
kubectl patch deployment web -p '{"spec":{"template":{"spec":{"initContainers":[{"name":"prices","restartPolicy":"Always"}]}}}}'
