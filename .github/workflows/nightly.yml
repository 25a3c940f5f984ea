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
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v6
        with:
          # A test builds the last release from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - name: Programs that tests compare with, or run
        run: sudo apt-get update -qq && sudo apt-get install -y -qq --no-install-recommends spin gcc g++ libc6-dev libjansson-dev redis-tools redis-server chromium-browser
      - name: Spark
        run: |
          sudo apt-get install -y -qq --no-install-recommends openjdk-17-jre-headless python3-venv
          python3 -m venv "$RUNNER_TEMP/spark"
          "$RUNNER_TEMP/spark/bin/pip" install --quiet pyspark==4.1.2
          echo "$RUNNER_TEMP/spark/bin" >> "$GITHUB_PATH"
          echo /usr/lib/jvm/java-17-openjdk-amd64/bin >> "$GITHUB_PATH"
      - run: npm ci
      - run: npm run test:nightly -- --shard ${{ matrix.shard }}/4
  mutations:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 20
      - run: npm ci
      - run: npm run gallery -- --check
      - run: npm run mutate
