name: Synod
description: Check an implementation of Paxos, or a system of your own, in every interleaving within bounds
inputs:
  arguments:
    description: What follows `synod check` on the command line, quoted as for a shell, on one line or several
    required: true
  junit:
    description: Where to write the properties as test results in the form of JUnit; nowhere if empty
    default: ''
outputs:
  verdict:
    description: holds, violated, incomplete, or sampled with --accept-sampled; with --variants, holds means that every verdict is as expected
    value: ${{ steps.check.outputs.verdict }}
runs:
  using: composite
  steps:
    - name: Build Synod
      shell: bash
      working-directory: ${{ github.action_path }}
      run: npm ci --workspace synod-action --no-audit --no-fund && npm run -s build --workspace synod-action
    - name: synod check
      id: check
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        JUNIT: ${{ inputs.junit }}
      run: |
        # The arguments are the workflow's own text, so the shell takes them apart. An array may have quotes, comments and several lines.
        eval "words=(${ARGUMENTS//$'\r'/}
        )"
        if ((${#words[@]} == 0)); then
          echo 'arguments: nothing: expected what to check, such as paxos or the file of a design' >&2
          exit 2
        fi
        set -- "${words[@]//$'\n'/ }"
        status=0
        node "$GITHUB_ACTION_PATH/dist/cli/main.js" check "$@" --quiet --markdown "$GITHUB_STEP_SUMMARY" ${JUNIT:+--junit "$JUNIT"} || status=$?
        verdict="$(sed -n 's/^<!-- synod:verdict=\([a-z]*\) -->$/\1/p' "$GITHUB_STEP_SUMMARY" | head -n 1)"
        if [[ -n "$verdict" ]]; then
          echo "verdict=$verdict" >>"$GITHUB_OUTPUT"
        elif ((status == 3)); then
          echo verdict=incomplete >>"$GITHUB_OUTPUT"
        elif ((status == 0)); then
          echo 'arguments: expected a check, but the command has written no report' >&2
          exit 2
        fi
        exit "$status"
