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
    container:
      image: node:26-bookworm
      options: --init
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          # A test builds the last release from the history.
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: '1.25'
          cache: false
      - run: GOBIN=/usr/local/bin go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.12
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/install-tools "$RUNNER_TEMP/tools"
      - name: Spark
        run: |
          apt-get install -y -qq --no-install-recommends openjdk-17-jre-headless python3-venv
          python3 -m venv --system-site-packages "$RUNNER_TEMP/spark"
          "$RUNNER_TEMP/spark/bin/pip" install --quiet pyspark==4.1.2
          echo "$RUNNER_TEMP/spark/bin" >> "$GITHUB_PATH"
          echo /usr/lib/jvm/java-17-openjdk-amd64/bin >> "$GITHUB_PATH"
      - run: npm ci
      - run: npm run test:nightly -- --shard ${{ matrix.shard }}/4 --reporter=default --reporter=json --outputFile.json="$RUNNER_TEMP/report.json"
      - run: node .ci/count-tests.mjs "$RUNNER_TEMP/report.json"
  mutations:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run gallery -- --check
      - run: npm run mutate
