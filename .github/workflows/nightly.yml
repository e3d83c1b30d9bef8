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
      # Keeps a copy of the previous night's state, so that a repeated shard does not start from this night's results.
      - uses: actions/cache@v5
        with:
          path: |
            results/suites/nightly/ledger.jsonl
            results/suites/nightly/hunts
          key: nightly-start-${{ github.run_id }}
          restore-keys: nightly-ledger-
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
      - run: .ci/prepare-runner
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
    timeout-minutes: 120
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
          key: nightly-start-${{ github.run_id }}
      - run: .ci/prepare-runner
      - run: npx faultline doctor etcd redis nats postgresql patroni mariadb galera zookeeper rabbitmq memcached --fix
      # The merge job reports the result. This step fails only on bad arguments or an interrupt.
      # As root, each local server gets its own network namespace, which partitions need.
      - run: |
          code=0
          sudo --preserve-env env "PATH=$PATH" \
            npx faultline suite run nightly --night "${{ needs.night.outputs.name }}" --shard ${{ matrix.shard }}/4 || code=$?
          sudo chown -R "$USER" results ~/.npm
          case "$code" in 0|1|2|255) ;; *) exit "$code" ;; esac
      # Each artifact brings its own folder, because the download creates none if only one shard survives.
      - if: always()
        run: mkdir shards && sudo mv results/suites shards/${{ matrix.shard }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: nightly-shard${{ matrix.shard }}
          # The upload follows links, so the target of `latest` would be stored twice.
          path: |
            shards
            !shards/**/latest/**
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
          merge-multiple: true
      - run: npx faultline suite merge nightly shards/* --night "${{ needs.night.outputs.name }}"
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: |
            results/suites/nightly/ledger.jsonl
            results/suites/nightly/hunts
          key: nightly-ledger-${{ github.run_id }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: nightly
          path: |
            results/suites
            !results/suites/**/latest/**
          retention-days: 90
          overwrite: true
