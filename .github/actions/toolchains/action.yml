name: toolchains
description: Installs the versions of Go, Node.js and Python that the project requires.
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      with:
        go-version-file: clients/go/go.mod
        cache: false
    - uses: actions/setup-node@v6
      with:
        node-version-file: src/main/web/package.json
    - uses: actions/setup-python@v6
      with:
        python-version-file: .python-version
