name: tests
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  tests:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: .ci/run
  macos: # Apple silicon, which is the only Mac for which llvmlite has wheels
    runs-on: macos-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: python -m pip install --only-binary llvmlite,z3-solver '.[test]'
      - run: pytest -n auto @tests/quick.txt
      - name: Forked workers run the native engine and Z3, which CPython calls unsafe on macOS
        working-directory: ${{ runner.temp }}
        run: |
          quorate check raft
          quorate prove paxos
