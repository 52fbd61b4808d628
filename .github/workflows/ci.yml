# The gate decides in ten minutes whether main is published as a site and a tag as a release. Every other check runs beside it.
name: ci

on:
  push:
    branches: ['**']
    tags: ['v*']
  pull_request:
  # Each week, the swarm tries new seeds, and the dependencies are checked for new advisories.
  schedule:
    - cron: '0 5 * * 1'

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always
  # Each crate is compiled once here, so that incremental compilation would gain nothing.
  CARGO_INCREMENTAL: 0
  # The tests may install missing browsers.
  RINGSIDE_SUDO: 1

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      # rustup reads the version, the components and the target from rust-toolchain.toml.
      - run: rustup toolchain install
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            target
          key: gate-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
          restore-keys: gate-
      - run: cargo xtask test --all --only tidy --only format --only clippy --only tests --only bundler

  checks:
    if: github.ref_type == 'branch'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    concurrency:
      group: checks-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            .tools
            target
          key: checks-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
          restore-keys: checks-
      - run: .ci/run
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: browser-results
          path: tests/results
          if-no-files-found: ignore

  other-systems:
    if: github.ref_type == 'branch'
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - run: cargo xtask build
      - run: cargo xtask test --only tests

  swarm:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - run: cargo xtask swarm --seeds 10000

  dependencies:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2

  site:
    needs: gate
    if: github.ref == 'refs/heads/main' && github.event_name == 'push'
    runs-on: ubuntu-latest
    timeout-minutes: 30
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
      - run: rustup toolchain install
      # This builds dist/, and opens it in a browser.
      - run: cargo xtask test --only smoke
      - id: pages
        uses: actions/configure-pages@v6
      # Most chats fetch a preview only by its full URL.
      - run: sed -i "s|content=\"preview.png\"|content=\"$SITE/preview.png\"|" dist/index.html
        env:
          SITE: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - id: deployment
        uses: actions/deploy-pages@v5

  programs:
    needs: gate
    if: github.ref_type == 'tag'
    strategy:
      matrix:
        include:
          - { system: ubuntu-latest, name: linux-x86_64, program: ringside }
          - { system: macos-latest, name: macos-aarch64, program: ringside }
          - { system: windows-latest, name: windows-x86_64, program: ringside.exe }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - if: runner.os != 'Linux'
        run: cargo build --release --locked -p ringside-cli
      # A program needs the C library that it was linked with, or a newer one. AlmaLinux 8 has glibc 2.28.
      - if: runner.os == 'Linux'
        run: |
          docker run --rm -v "$HOME/.cargo:/cargo" -v "$HOME/.rustup:/rustup" -v "$PWD:/src" -w /src \
            -e CARGO_HOME=/cargo -e RUSTUP_HOME=/rustup almalinux:8 sh -ec '
            dnf install -y gcc git-core
            git config --global safe.directory /src
            /cargo/bin/cargo build --release --locked -p ringside-cli'
      - run: tar -czf ringside-${{ matrix.name }}.tar.gz -C target/release ${{ matrix.program }}
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: ringside-*.tar.gz

  release:
    needs: programs
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      # Only a release needs every text in every language.
      - run: cargo run -p ringside-tests --bin languages -- --complete
      - run: cargo xtask build --single-file
      - uses: actions/download-artifact@v8
        with:
          path: programs
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/ringside.html programs/*
        env:
          GH_TOKEN: ${{ github.token }}
