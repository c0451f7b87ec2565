# Publish the documentation of the main branch. See CONTRIBUTING.md for the one-time set-up.
name: docs
on:
  push:
    branches: [main]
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
      - run: python -m pip install '.[docs]'
      - run: python -m sphinx --fail-on-warning --keep-going -c docs . build/site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
  publish:
    needs: build
    runs-on: ubuntu-latest
    environment: github-pages
    permissions:
      pages: write
      id-token: write # authenticates the deployment to GitHub Pages
    steps:
      - uses: actions/deploy-pages@v5
