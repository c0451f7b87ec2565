# A GitHub action. Point `uses` at a copy of this repository, such as ./third_party/quorate.
name: quorate
description: Model-check consensus protocols and annotate pull requests with counterexamples
inputs:
  changed-since:
    description: Skip checks whose inputs are unchanged since the merge base with this revision, such as origin/main
    default: ""
  working-directory:
    description: The folder in which to run `quorate ci`, if the configuration is not at the root of the repository
    default: .
  arguments:
    description: Extra space-separated arguments for `quorate ci`, such as --keep-going, or --compare= to skip the comparison
    default: ""
  version:
    description: The expected version. The action installs its own copy of quorate and fails if that has another version
    default: ""
  python-version:
    description: The Python version for quorate and the models
    default: "3.15"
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
    - name: Fetch the history of a pull request
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        QUEUE_BASE: ${{ github.event.merge_group.base_sha }} # a merge queue does not set GITHUB_BASE_REF
      run: |
        base=${QUEUE_BASE:-${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF}}
        if [ -z "$base" ] || git merge-base "$base" HEAD > /dev/null 2>&1; then
          exit 0
        fi
        options=(--quiet --no-tags)
        if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
          options+=(--unshallow)
        fi
        target=${QUEUE_BASE:-+refs/heads/$GITHUB_BASE_REF:refs/remotes/origin/$GITHUB_BASE_REF}
        git fetch "${options[@]}" origin "$target" "$(git rev-parse HEAD)" ||
          echo "::warning::The history could not be fetched. Give actions/checkout the option fetch-depth: 0."
    - name: Check the protocols
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        CHANGED_SINCE: ${{ inputs.changed-since }}
        ARGUMENTS: ${{ inputs.arguments }}
        QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
      run: |
        set -o noglob  # split the arguments on whitespace without expanding wildcards
        base=${QUEUE_BASE:-${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF}}
        quorate ci --report github ${base:+"--compare=$base"} \
          ${CHANGED_SINCE:+"--changed-since=$CHANGED_SINCE"} $ARGUMENTS
