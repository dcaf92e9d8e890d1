# Tests the chart on a kind cluster with this commit's images. Tests that disrupt a node need KUBE_TOOL and are skipped.
name: kube
on:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  chart:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    env:
      POSTGRES_IMAGE: postgres:18
      REDIS_IMAGE: redis:8
      HAPROXY_IMAGE: haproxy:3.2-alpine
      INCUMBENT_NATIVE_IMAGE: incumbent:native
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/toolchains
      - uses: azure/setup-helm@v4
        with:
          version: v3.19.0
      - name: Configure a three-node cluster
        run: |
          cat >kind.yaml <<END
          kind: Cluster
          apiVersion: kind.x-k8s.io/v1alpha4
          nodes: [{role: control-plane}, {role: worker}, {role: worker}]
          END
      - uses: helm/kind-action@v1
        with:
          cluster_name: incumbent
          config: kind.yaml
      - name: Test the chart without a cluster
        run: make test SUITE=chart
      - name: Build and load the images
        run: |
          make image image-native
          kind load docker-image --name incumbent incumbent:jvm incumbent:native
          src/test/application/build-images >application-images
          xargs kind load docker-image --name incumbent <application-images
      - name: Test the chart and routing on the cluster
        run: make test SUITE=kube
