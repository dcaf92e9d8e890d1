# Runs .ci/run on the JVM and on the native binary. image.yml and kube.yml cover images and clusters.
name: build
on:
  push:
    branches: [main]
  workflow_call:
    inputs:
      slice:
        description: The part of each seeded search to run, or "all". The run then includes the nightly tests.
        type: string
        required: true
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.slice == 'all' && 360 || 90 }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: mandrel
          java-version: "25"
          cache: maven
          github-token: ${{ github.token }}
      - uses: ./.github/actions/toolchains
      # It uses sudo to install the packages in .ci/packages, and to run the tests that need root.
      - run: .ci/run ${{ inputs.slice && '--nightly' || '' }}
        env:
          SLICE: ${{ inputs.slice }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports
          path: target/surefire-reports
          retention-days: 7
