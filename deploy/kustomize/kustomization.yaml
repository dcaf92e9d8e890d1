resources:
  - application.yaml # Your manifests, or the output of `helm template`
  - budget.yaml
patches:
  - path: incumbent.yaml
  - target: {kind: Service, name: orders} # Your Service. The patch sends its first port to the proxy.
    patch: '[{"op": "add", "path": "/spec/ports/0/targetPort", "value": 8081}]'
