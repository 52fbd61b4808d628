# Publishes the app on GitHub Pages. Add no schedule here: in a fork, GitHub disables a workflow that has one.
name: publish

on:
  push:
    branches: [main]
  workflow_dispatch:

env:
  # The smoke test may install a missing browser.
  RINGSIDE_SUDO: 1
  # The manual links to the source and to its issues.
  RINGSIDE_SOURCE: ${{ github.server_url }}/${{ github.repository }}

jobs:
  site:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      pages: write
      id-token: write
      contents: read
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    # Only the newest push waits, but a deployment in progress is not cancelled.
    concurrency: pages
    steps:
      - uses: actions/checkout@v7
      # This fails before the long build if Pages is not set up.
      - id: pages
        uses: actions/configure-pages@v6
      - run: rustup toolchain install
      - uses: actions/setup-node@v7
        with:
          node-version-file: tests/package.json
      # This builds dist/, and opens it in a browser.
      - run: cargo xtask test --only smoke --missing fail
      # This adds ringside.html, for "Download the app".
      - run: cargo xtask build --with-download
      # Most chats fetch a preview only by its full URL.
      - run: sed -i "s|content=\"preview.png\"|content=\"$SITE/preview.png\"|" dist/index.html
        env:
          SITE: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - id: deployment
        uses: actions/deploy-pages@v5
