# A GitLab CI template. Include it, and override the `variables` of the `quorate` job as needed.

# Only the merge request pipeline gates a merge, and jobs without rules stay out of it unless the workflow has rules.
# These bring them in, so that `quorate` is not alone there, and stop no pipeline. A project's own rules replace them.
workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - when: always

quorate:
  image: python:3.15
  variables:
    QUORATE: ./third_party/quorate # pip requirement: a copy of quorate, a wheel or a git+https URL
    QUORATE_ARGUMENTS: "" # extra arguments for `quorate ci`, such as --keep-going
    GIT_DEPTH: "0" # --compare and --changed-since need the full history
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    - pip install "$QUORATE"
    - set -o noglob # split the arguments on whitespace without expanding wildcards
    # A pipeline for merged results runs on the target's latest commit, and only it sets the first variable.
    - BASE=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-${CI_MERGE_REQUEST_DIFF_BASE_SHA:-}}
    - >-
      quorate ci --report gitlab=quorate.json --report junit=quorate.xml
      ${BASE:+"--compare=$BASE"} ${BASE:+"--changed-since=$BASE"} $QUORATE_ARGUMENTS
  artifacts:
    when: always
    paths: [traces/] # new counterexamples: commit them
    reports:
      codequality: quorate.json
      junit: quorate.xml
