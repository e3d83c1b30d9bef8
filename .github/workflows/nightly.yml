name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
concurrency: nightly
jobs:
  # One suite run name for all shards, even if some start after midnight.
  night:
    runs-on: ubuntu-24.04
    outputs:
      name: ${{ steps.name.outputs.name }}
    steps:
      - id: name
        run: echo "name=$(date -u +%F)-${{ github.run_number }}" >>"$GITHUB_OUTPUT"
  stacks:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        node: ["20", "24"]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: sudo apt-get update && sudo apt-get install --yes postgresql redis-server
      - run: npm ci
      - run: npm run test:stacks
  hunts:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: .ci/hunt-all --seeds 300 --seed "${{ github.run_number }}000"
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: hunts
          path: |
            results
            !results/**/latest/**
          overwrite: true
  real-bugs:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: sudo apt-get update && sudo apt-get install --yes postgresql redis-server
      - run: npm ci
      - run: npm run bench:real-bugs
  sweeps:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      FAULTLINE_MUST_RUN: all
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - run: |
          as_root() { sudo --preserve-env env "PATH=$PATH:$CONDA/condabin" "$@"; }
          as_root node dist/tools/testing/install-packages-main.js
          as_root npx faultline doctor raft-kv valkey-cluster --fix
          as_root npm run test:nightly
          as_root npm run test:kubernetes
          sudo chown -R "$USER" ~/.npm
  shard:
    needs: night
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      # Every shard starts from the previous results log, which determines the order of jobs, and from what the hunts have learned.
      - uses: actions/cache/restore@v5
        with:
          path: |
            results/suites/nightly/ledger.jsonl
            results/suites/nightly/hunts
          key: nightly-ledger-${{ github.run_id }}
          restore-keys: nightly-ledger-
      - run: npx faultline doctor --fix
      # The merge job reports the result. This step fails only on bad arguments or an interrupt.
      # As root, each local server gets its own network namespace, which partitions need.
      - run: |
          code=0
          sudo --preserve-env env "PATH=$PATH" \
            npx faultline suite run nightly --night "${{ needs.night.outputs.name }}" --shard ${{ matrix.shard }}/4 || code=$?
          sudo chown -R "$USER" results ~/.npm
          case "$code" in 0|1|2|255) ;; *) exit "$code" ;; esac
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: nightly-shard${{ matrix.shard }}
          # The upload follows links, so the target of `latest` would be stored twice.
          path: |
            results/suites
            !results/suites/**/latest/**
          retention-days: 7
          overwrite: true
  merge:
    needs: [night, shard]
    if: always() && needs.night.result == 'success'
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v7
        with:
          pattern: nightly-shard*
          path: shards
      - run: npx faultline suite merge nightly shards/* --night "${{ needs.night.outputs.name }}"
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: |
            results/suites/nightly/ledger.jsonl
            results/suites/nightly/hunts
          key: nightly-ledger-${{ github.run_id }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: nightly
          path: |
            results/suites
            !results/suites/**/latest/**
          retention-days: 90
          overwrite: true
