kubectl describe pods -l app=orders
kubectl logs deployment/orders -c worker --previous
kubectl patch configmap orders -p '{"data":{"BATCH_SIZE":"200"}}'
kubectl rollout restart deployment orders
