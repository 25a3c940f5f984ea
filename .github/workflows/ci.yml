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
      image: node:20-bookworm
      # Tests wait until the processes that they have killed are gone.
      options: --init
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          # One test installs the package from this checkout's git address, and another builds the last release.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version: '1.25'
          cache: false
      - run: bash .ci/run
