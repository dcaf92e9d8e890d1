# The only workflow that gates a pull request. The others run on merge or nightly.
name: pull-request
on:
  pull_request:
permissions:
  contents: read
concurrency:
  group: pull-request-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: ./.github/actions/toolchains
      - run: make lint
      - run: make test SUITE=static
      - run: make test
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: reports
          path: target/surefire-reports
          retention-days: 7

  native:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: mandrel
          java-version: "25"
          cache: maven
          github-token: ${{ github.token }}
      - run: .ci/install-packages native
      - run: make native
        env:
          QUARKUS_NATIVE_ADDITIONAL_BUILD_ARGS_APPEND: -Ob # The quick build mode includes the same classes.
      - run: make test SUITE=smoke ARTIFACTS="$(echo target/*-runner)"
