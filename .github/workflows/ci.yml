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
      - run: .ci/prepare-runner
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
  # Without root, Ubuntu restricts user namespaces, so Faultline must move these simulations into a container.
  without-root:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: CGO_ENABLED=0 go build -o bin/ ./server ./client
        working-directory: examples/go-store
      - run: npx faultline run store --config examples/go-store/finished.config.ts --on sim --faults kill --seed 1 --check-determinism
      # With cgo, the programs are linked to the runner's glibc, which is newer than that of the default image.
      - run: docker pull node:22-trixie-slim && CGO_ENABLED=1 go build -o bin/ ./server ./client
        working-directory: examples/go-store
      - run: npx faultline run store --config examples/go-store/finished.config.ts --on sim --faults kill --seed 1
        env:
          FAULTLINE_BASE_IMAGE: node:22-trixie-slim
      - run: test -z "$(find results ! -user "$USER")$(docker ps --all --quiet --filter label=faultline.run)"
  # Builds the agents in C and the stepper, and injects faults with them, on the processor of Docker on a Mac.
  arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: examples/go-store/go.sum
      - run: npm ci && npm test
      - run: npx faultline run raft-kv --on docker --faults partition,kill,pause,clock,packet --fault-interval 8 --time-limit 40
      - run: npx faultline run etcd --on docker --faults partition,kill,power-loss --fault-interval 8 --time-limit 40
      - run: npx vitest run io-watch.docker
      - run: CGO_ENABLED=0 go build -o bin/ ./server ./client
        working-directory: examples/go-store
      - run: npx faultline run store --config examples/go-store/finished.config.ts --on sim --faults kill --seed 1 --check-determinism
      # Ubuntu restricts user namespaces without root, and the tests would be skipped.
      - run: chmod o+x "$HOME" && sudo --preserve-env env "PATH=$PATH" npx vitest run harness/simulator/stepper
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
