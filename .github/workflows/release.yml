# Pushing a tag such as v1.2.3 publishes the JVM and native images for amd64 and arm64, the chart, the binaries, the
# installation archives, the client packages, the Go client's tag, the bill of materials, checksums and signatures. The
# tag must match the version in pom.xml, so that every artifact reports the correct version.
#
# Actions are pinned by commit, because this workflow has permission to publish. Dependabot updates each commit together
# with its version comment. The `bases` job resolves the base image digests once, and all builds use them.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
jobs:
  bases:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      version: ${{ steps.version.outputs.version }}
      image: ${{ steps.version.outputs.image }}
      jvm: ${{ steps.digests.outputs.jvm }}
      builder: ${{ steps.digests.outputs.builder }}
      maven: ${{ steps.digests.outputs.maven }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - name: Check that the tag matches the version
        id: version
        run: |
          version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
          chart=$(sed -n 's|^appVersion: ||p' helm/incumbent/Chart.yaml)
          if test "$GITHUB_REF_NAME" != "v$version" || test "$chart" != "$version"; then
            echo "Version mismatch: the tag is $GITHUB_REF_NAME, pom.xml has $version, and Chart.yaml has $chart." >&2
            exit 1
          fi
          scripts/check-client-versions "$version"
          echo "version=$version" >>"$GITHUB_OUTPUT"
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT" # Image names must be lowercase.
      - name: Resolve the base image digests
        id: digests
        run: |
          pin() {
            name=$(sed -n "s|^ARG $2=||p" "src/main/docker/$3")
            digest=$(scripts/image-digest "$name")
            echo "$1=${name%:*}@$digest" | tee -a "$GITHUB_OUTPUT"
          }
          pin jvm JVM_IMAGE Dockerfile.jvm
          pin builder BUILDER_IMAGE Dockerfile.multistage
          pin maven MAVEN_IMAGE Dockerfile.multistage

  test:
    uses: ./.github/workflows/nightly.yml
    with:
      slice: all

  images:
    needs: [bases, test]
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    permissions:
      contents: read
      packages: write
    env:
      VERSION: ${{ needs.bases.outputs.version }}
      IMAGE: ${{ needs.bases.outputs.image }}
      ARCHITECTURE: ${{ matrix.architecture }}
      ENGINE: docker
      SOURCE: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-java@be666c2fcd27ec809703dec50e508c2fdc7f6654 # v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Build the JVM image
        run: make image TAG="$IMAGE:$VERSION-jvm-$ARCHITECTURE"
        env:
          JVM_IMAGE: ${{ needs.bases.outputs.jvm }}
      - name: Build the native image
        run: make image-native TAG="$IMAGE:$VERSION-$ARCHITECTURE"
        env:
          BUILDER_IMAGE: ${{ needs.bases.outputs.builder }}
          MAVEN_IMAGE: ${{ needs.bases.outputs.maven }}
      - name: Build the archives, and collect the binary and the bill of materials
        run: |
          mkdir release
          docker create --name binary "$IMAGE:$VERSION-$ARCHITECTURE"
          docker cp binary:/app/incumbent "release/incumbent-$VERSION-linux-$ARCHITECTURE"
          docker cp binary:/licenses/THIRD-PARTY-NOTICES.txt \
            "release/incumbent-$VERSION-linux-$ARCHITECTURE-notices.txt"
          make dist BINARY="release/incumbent-$VERSION-linux-$ARCHITECTURE"
          mv "target/incumbent-$VERSION.tar.gz" "release/incumbent-$VERSION-linux-$ARCHITECTURE.tar.gz"
          if test "$ARCHITECTURE" = amd64; then
            make dist
            mv "target/incumbent-$VERSION.tar.gz" release
            cp target/quarkus-run-cyclonedx.json "release/incumbent-$VERSION-cyclonedx.json"
          fi
      - name: Run the smoke test on every image, archive and binary
        run: |
          images="$IMAGE:$VERSION-jvm-$ARCHITECTURE $IMAGE:$VERSION-$ARCHITECTURE"
          make test SUITE=smoke \
            ARTIFACTS="$images $(echo release/*.tar.gz) release/incumbent-$VERSION-linux-$ARCHITECTURE"
      - name: Push the images
        run: |
          echo "$TOKEN" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          docker push "$IMAGE:$VERSION-jvm-$ARCHITECTURE"
          docker push "$IMAGE:$VERSION-$ARCHITECTURE"
        env:
          TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release-${{ matrix.architecture }}
          path: release

  clients:
    needs: [bases, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: actions/setup-java@be666c2fcd27ec809703dec50e508c2fdc7f6654 # v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Build the packages for Maven Central and PyPI
        run: make client-packages OUTPUT=release
        env:
          SOURCE: ${{ github.server_url }}/${{ github.repository }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release-clients
          path: release

  publish:
    needs: [bases, images, clients]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
      id-token: write # Keyless signing uses this workflow's identity.
    env:
      VERSION: ${{ needs.bases.outputs.version }}
      IMAGE: ${{ needs.bases.outputs.image }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
      - uses: azure/setup-helm@1a275c3b69536ee54be43f2070a358922e12c8d4 # v4.3.1
        with:
          version: v3.19.0
      - uses: sigstore/cosign-installer@faadad0cce49287aee09b3a48701e75088a2c6ad # v4.0.0
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          path: release
          pattern: release-*
          merge-multiple: true
      - name: Create the multi-architecture manifests
        run: |
          echo "$GH_TOKEN" | docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          for kind in "" -jvm; do
            docker buildx imagetools create -t "$IMAGE:$VERSION$kind" \
              "$IMAGE:$VERSION$kind-amd64" "$IMAGE:$VERSION$kind-arm64"
            digest=$(scripts/image-digest "$IMAGE:$VERSION$kind")
            echo "$IMAGE:$VERSION$kind@$digest" >>release/images.txt
          done
      # The chart selects one of these digests by image.runtime, so it installs exactly an image from this release.
      - name: Publish the chart, pinned to the image digests
        run: |
          pin() {
            image=$(grep -F "$IMAGE:$2@" release/images.txt)
            sed -i "/^annotations:/a\  incumbent.io/$1-digest: ${image#*@}" helm/incumbent/Chart.yaml
            grep "^  incumbent.io/$1-digest: " helm/incumbent/Chart.yaml
          }
          pin jvm "$VERSION-jvm"
          pin native "$VERSION"
          sed -i "0,/^  repository: .*/s||  repository: $IMAGE|" helm/incumbent/values.yaml
          helm lint helm/incumbent
          helm package helm/incumbent --version "$VERSION" --app-version "$VERSION" --destination release
          echo "$GH_TOKEN" | helm registry login ghcr.io -u "$GITHUB_ACTOR" --password-stdin
          helm push "release/incumbent-$VERSION.tgz" "oci://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts"
      - name: Tag the Go client
        run: |
          module=$(scripts/tag-go-client "$VERSION")
          git push origin "refs/tags/clients/go/v$VERSION"
          echo "GO_MODULE=$module" >>"$GITHUB_ENV"
        env:
          SOURCE: ${{ github.server_url }}/${{ github.repository }}
      - name: Sign the artifacts and create the release
        run: |
          xargs cosign sign --yes "ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts/incumbent:$VERSION" <release/images.txt
          (cd release && sha256sum -- * >SHA256SUMS)
          cosign sign-blob --yes --bundle release/SHA256SUMS.sigstore.json release/SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes \
            --notes "Install the Go client with \`go get $GO_MODULE\`." release/*
