kubectl scale deployment web-green --replicas=2
sleep 20
kubectl patch service web -p '{"spec":{"selector":{"track":"green"}}}'
