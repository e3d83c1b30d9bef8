name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        node: ["20", "22", "24"]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      # The runner has Docker and Chromium. As root, tests can also create network namespaces and disks.
      # It has conda too, but not in PATH. Without it, the tests of Valkey and Kubernetes would fail.
      - run: sudo --preserve-env env "PATH=$PATH:$CONDA/condabin" .ci/run
      - if: always()
        run: sudo chown -R "$USER" results ~/.npm
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: results-node${{ matrix.node }}
          # The upload follows links, so the target of `latest` would be stored twice.
          path: |
            results
            !results/**/latest/**
          overwrite: true
  # This job was written on Linux, and has never been run.
  macos:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci && npm test
