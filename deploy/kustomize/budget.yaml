# Keeps a drain from evicting both replicas at once. Omit it if your manifests already have a budget.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: orders} # Your Deployment
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app.kubernetes.io/name: orders}} # Your Deployment's selector
