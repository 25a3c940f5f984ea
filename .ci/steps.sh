# Runs and counts the steps of .ci/run, which sets `root` and `work`. Steps may run in the background, so they
# record their results in files.

# Each line has the numbers of passed, failed and skipped tests.
counts="$work/counts"
# The failures and the reasons of skips, which are repeated at the end.
notes="$work/notes"
: >"$counts"
: >"$notes"
mkdir "$work/reports"

# step NAME COMMAND...: counts as one test.
step() {
  local name="$1" started=$SECONDS
  shift
  printf '\n=== %s\n' "$name"
  if "$@"; then
    echo 1 0 0 >>"$counts"
    echo "--- $name: passed, $((SECONDS - started)) s"
  else
    echo 0 1 0 >>"$counts"
    echo "--- $name: FAILED, $((SECONDS - started)) s" | tee -a "$notes"
  fi
}

# suite NAME COMMAND...: a step that runs vitest, whose tests are counted too.
suite() {
  step "$1" run_vitest "$work/reports/$1.json" "${@:2}"
}

run_vitest() {
  local report="$1" status=0
  "${@:2}" --allowOnly=false --reporter=default --reporter=json --outputFile.json="$report" || status=1
  if [[ -f "$report" ]]; then node "$root/.ci/count-tests.mjs" "$report" >>"$counts" 2>>"$notes" || return; fi
  ((status == 0)) || echo 'failed: vitest has failed outside of any test; see its output above' >>"$notes"
  return "$status"
}

summarize() {
  local passed=0 failed=0 skipped=0 p f s
  while read -r p f s; do
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  done <"$counts"
  echo
  find "$work/reports" -name '*tests.json' -exec node "$root/.ci/longest-files.mjs" {} +
  echo "CI took $SECONDS s."
  cat "$notes"
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0))
}
