name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  ci:
    runs-on: ubuntu-latest
    container:
      image: node:26-bookworm
      # Tests wait until the processes that they have killed are gone.
      options: --init
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        # The parts of .ci/parts.sh. The longer ones are split into shards.
        part:
          - specification
          - engine
          - commands 1/2
          - commands 2/2
          - programs 1/2
          - programs 2/2
          - node
          - manual
          - package
    steps:
      - uses: actions/checkout@v7
        with:
          # One test installs the package from this checkout's git address, and another builds the last release.
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: '1.25'
          cache: false
      - run: GOBIN=/usr/local/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
        if: matrix.part == 'package'
      - run: bash .ci/run ${{ matrix.part }}
  # The commands of the README, and the first step of every installation.
  other-systems:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run check
      - run: npm test
      - run: npm pack
