# Runs and counts the steps of .ci/run, which sets `root` and `work`.

passed=0 failed=0 skipped=0
# The failures and the reasons of skips, which are repeated at the end.
notes="$work/notes"
: >"$notes"

# step NAME COMMAND...: counts as one test.
step() {
  local name="$1" started=$SECONDS
  shift
  printf '\n=== %s\n' "$name"
  if "$@"; then
    passed=$((passed + 1))
    echo "--- $name: passed, $((SECONDS - started)) s"
  else
    failed=$((failed + 1))
    echo "--- $name: FAILED, $((SECONDS - started)) s" | tee -a "$notes"
  fi
}

# suite NAME COMMAND...: a step that runs vitest, whose tests are counted too.
suite() {
  step "$1" run_vitest "${@:2}"
}

run_vitest() {
  local report="$work/report.json" status=0 counts p f s
  rm -f "$report"
  "$@" --reporter=default --reporter=json --outputFile.json="$report" || status=1
  counts="$(node "$root/.ci/count-tests.mjs" "$report" 2>>"$notes")" || status=1
  read -r p f s <<<"$counts"
  passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  return "$status"
}

# with_node VERSION COMMAND...: a deprecation warning fails the command.
with_node() {
  local node
  node="$(npx -y -p "node@$1" node -p process.execPath)" || return 1
  PATH="$(dirname "$node"):$PATH" NODE_OPTIONS=--throw-deprecation "${@:2}"
}

summarize() {
  echo
  cat "$notes"
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0))
}
