# Every check runs at its full size, the swarm tries new seeds, and the dependencies are checked for new advisories.
# GitHub disables a workflow with a schedule in a fork, and after 60 days without activity.
name: weekly

on:
  schedule:
    - cron: '0 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - uses: actions/setup-node@v7
        with:
          node-version-file: tests/package.json
      - run: cargo xtask test --all --missing fail
        env:
          # The tests may install missing browsers.
          RINGSIDE_SUDO: 1

  swarm:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - run: cargo xtask swarm --seeds 10000

  dependencies:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2
