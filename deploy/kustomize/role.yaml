# Lets the leader label its pod, so that the Service routes only to it. Listing pods also lets the first
# election wait for those without Incumbent.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: incumbent-leader-label}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, patch]}
  - {apiGroups: [events.k8s.io], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: orders-leader-label} # Your Deployment
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: incumbent-leader-label}
subjects: [{kind: ServiceAccount, name: orders}] # Your pods' ServiceAccount, which no other workload should use
