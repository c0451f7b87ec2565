# A GitHub action. Point `uses` at a copy of this repository, such as ./third_party/quorate.
name: quorate
description: Model-check consensus protocols and annotate pull requests with counterexamples
inputs:
  compare:
    description: Fail if a check is weaker than at the merge base with this revision. An empty string turns that off
    default: ${{ github.base_ref && format('origin/{0}', github.base_ref) || '' }}
  changed-since:
    description: Skip checks whose inputs are unchanged since the merge base with this revision, such as origin/main
    default: ""
  arguments:
    description: Extra space-separated arguments for `quorate ci`, such as --keep-going
    default: ""
  version:
    description: The expected version. The action installs its own copy of quorate and fails if that has another version
    default: ""
  python-version:
    description: The Python version for quorate and the models
    default: "3.12"
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v6
      with:
        python-version: ${{ inputs.python-version }}
    # pass inputs as environment variables to prevent script injection
    - name: Install quorate
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
      run: |
        if [ -n "$VERSION" ] && ! grep -qxF "version = \"$VERSION\"" "$GITHUB_ACTION_PATH/pyproject.toml"; then
          echo "::error::This copy of quorate has another version. Point 'uses' at the right one, or remove 'version'."
          exit 2
        fi
        pip install "$GITHUB_ACTION_PATH"
    - name: Fetch the history
      shell: bash
      env:
        COMPARE: ${{ inputs.compare }}
      run: |
        if [ -z "$COMPARE" ] || git merge-base -- "$COMPARE" HEAD > /dev/null 2>&1; then
          exit 0
        fi
        whole=$([ "$(git rev-parse --is-shallow-repository)" = true ] && echo --unshallow || true)
        git fetch --quiet --no-tags $whole origin "+refs/heads/*:refs/remotes/origin/*" ||
          echo "::warning::The history could not be fetched. Give actions/checkout the option fetch-depth: 0."
    - name: Check the protocols
      shell: bash
      env:
        COMPARE: ${{ inputs.compare }}
        CHANGED_SINCE: ${{ inputs.changed-since }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        set -o noglob  # split the arguments on whitespace without expanding wildcards
        quorate ci --report github ${COMPARE:+"--compare=$COMPARE"} \
          ${CHANGED_SINCE:+"--changed-since=$CHANGED_SINCE"} $ARGUMENTS
