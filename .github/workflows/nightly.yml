name: Nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 355
    strategy:
      fail-fast: false
      matrix:
        tests:
          - bench cli docs
          - conformance/programs
          - conformance/faults conformance/lock conformance/raft conformance/vectors
          - model-check
          - store
          - spec conformance/traces
          - assurance cross-checks examples mutation proof runs read-input shell-quote sync-folder
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - name: Programs that tests compare with, or run
        run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends spin gcc g++ libc6-dev libjansson-dev redis-tools chromium-browser
      - name: Spark
        if: contains(matrix.tests, 'cli')
        run: |
          sudo apt-get install -y -qq --no-install-recommends openjdk-17-jre-headless python3-venv
          python3 -m venv "$RUNNER_TEMP/spark"
          "$RUNNER_TEMP/spark/bin/pip" install --quiet pyspark==4.1.2
          echo "$RUNNER_TEMP/spark/bin" >> "$GITHUB_PATH"
          echo /usr/lib/jvm/java-17-openjdk-amd64/bin >> "$GITHUB_PATH"
      - run: npm ci
      - name: npm run test:nightly
        env:
          TESTS: ${{ matrix.tests }}
        run: npm run test:nightly -- $(printf 'test/%s ' $TESTS)
  mutations:
    runs-on: ubuntu-latest
    timeout-minutes: 355
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: npm ci
      - run: npm run gallery -- --check
      - run: npm run mutate
  install-from-git:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          # npm clones the checkout.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: bash .ci/install-from-git
