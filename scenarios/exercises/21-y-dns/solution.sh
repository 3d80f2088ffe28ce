kubectl describe service kube-dns -n kube-system
kubectl get pods -n kube-system --show-labels
kubectl patch service kube-dns -n kube-system -p '{"spec":{"selector":{"k8s-app":"kube-dns"}}}'
