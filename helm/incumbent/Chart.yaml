apiVersion: v2
name: incumbent
description: Leader election and automatic failover for any application, with a Service that routes to the leader.
type: application
version: 0.2.0
# The default image tag.
appVersion: 0.2.0
# Older versions are untested.
kubeVersion: ">=1.30.0-0"
keywords: [leader-election, active-passive, fencing-token, webhooks]
annotations:
  artifacthub.io/license: Apache-2.0
