# Weekly updates for every manifest in the repository. Minor and patch updates are grouped, and each major update gets
# its own pull request.
version: 2
updates:
  # The version tags in most workflows, and the pinned commits and their version comments in release.yml.
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/toolchains]
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: maven
    directories: [/, /src/bench/peers, /clients/java, "/clients/java/*", /examples/quarkus]
    schedule:
      interval: weekly
    groups:
      maven:
        update-types: [minor, patch]

  # The bundled web UI is committed, so run `make web` on the branch of an update.
  - package-ecosystem: npm
    directory: /src/main/web
    schedule:
      interval: weekly
    groups:
      npm:
        update-types: [minor, patch]

  # The base images in Dockerfile.dependabot, and the bundled stores in the chart's values.
  - package-ecosystem: docker
    directories: [/src/main/docker, /helm/incumbent]
    schedule:
      interval: weekly
    ignore:
      # This project's own image, which is built locally.
      - dependency-name: incumbent
      # The Java version changes together with pom.xml.
      - dependency-name: "*eclipse-temurin"
        update-types: ["version-update:semver-major"]
      - dependency-name: "*mandrel-builder-image"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: docker-compose
    directories: [/src/main/docker, /examples]
    schedule:
      interval: weekly
    ignore:
      - dependency-name: incumbent
