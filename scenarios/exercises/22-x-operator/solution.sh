kubectl get crd
kubectl apply -f prometheus-operator.yaml
kubectl apply -f - <<EOF
apiVersion: monitoring.coreos.com/v1
kind: Prometheus
metadata:
  name: main
spec:
  replicas: 2
  version: v3.5.0
EOF
