resources:
  - application.yaml # Your manifests, or the output of `helm template`
  - budget.yaml
  - role.yaml
patches:
  - path: incumbent.yaml
  - target: {kind: Service, name: orders} # Your Service
    patch: |
      - {op: add, path: /spec/selector/incumbent.io~1service, value: leader}
      - {op: add, path: /spec/publishNotReadyAddresses, value: true}
      - {op: add, path: /spec/ports/0/targetPort, value: 8081} # Your HTTP port, which goes through the proxy
