# The parts of CI. Each test file belongs to one part, so a new folder of tests cannot be left out.

parts=(specification engine commands programs node manual package)

# tests_of PART [SHARD]: lists the test files of a part, relative to the current checkout. The shard 1/3 has every
# third file, starting with the first.
tests_of() {
  local shard="${2:-1/1}" file owner
  find test store/test -name '*.test.ts' -not -path 'test/fixtures/*' | LC_ALL=C sort | while read -r file; do
    case "${file#test/}" in
      spec/* | proof/* | assurance/* | mutation/* | cross-checks/*) owner=specification ;;
      model-check/* | runs/* | bench/* | examples/*) owner=engine ;;
      cli/* | check/*) owner=commands ;;
      conformance/* | traces/* | histories/* | service/*) owner=programs ;;
      store/*) owner=node ;;
      docs/*) owner=manual ;;
      *) owner=package ;;
    esac
    if [[ "$owner" == "$1" ]]; then echo "$file"; fi
  done | awk -v k="${shard%/*}" -v n="${shard#*/}" 'NR % n == k % n'
}
