kubectl get cronjobs,jobs,services
kubectl logs -l app=backup
kubectl set env cronjob/backup DB_HOST=db
kubectl delete jobs --all
