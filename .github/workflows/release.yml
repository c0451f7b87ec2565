# A tag such as v0.9.0 publishes this version. CONTRIBUTING.md has the steps.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: The changelog has a date for this version
        run: grep -E "^## ${GITHUB_REF_NAME#v} \([0-9]{4}-[0-9]{2}-[0-9]{2}\)$" CHANGELOG.md
      - run: .ci/run --all dist
      - name: The built files have this version
        run: ls "dist/quorate-${GITHUB_REF_NAME#v}.tar.gz" "dist/quorate-${GITHUB_REF_NAME#v}-py3-none-any.whl"
      - uses: actions/upload-artifact@v6
        with:
          name: dist
          path: dist/
          if-no-files-found: error
  publish:
    needs: build
    runs-on: ubuntu-latest
    environment: pypi
    permissions:
      id-token: write # trusted publishing, which needs no password
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: dist
          path: dist/
      - uses: pypa/gh-action-pypi-publish@release/v1
