# An application on Incumbent's default port, with its own Service and the proxy.
stores:
  existingSecret: stores
ports:
  http: 8090
applicationContainers:
  - name: orders
    image: registry.example.com/orders:3
    ports: [{name: web, containerPort: 8080}]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
applicationService:
  ports:
    - {name: http, port: 80, targetPort: 8080, appProtocol: http}
    - {name: alternate, port: 8080, targetPort: 8080}
    - {name: dns, port: 53, targetPort: 5353, protocol: UDP}
networkPolicy:
  enabled: true
  egress:
    - ports: [{port: 5432}, {port: 6379}]
upgradeCheck:
  enabled: true
incumbent:
  routing: endpointslice
  application: {socket: /run/incumbent/session.sock}
  proxy: {port: 8081, target: "http://[$(INCUMBENT_POD_IP)]:8080"}
