# The checks of main and of every pull request. A tag becomes a release only if the rare checks pass too.
# Time limits allow for two cores and an empty cache.
name: ci

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

env:
  CARGO_TERM_COLOR: always
  # Each crate is compiled once here, so that incremental compilation would gain nothing.
  CARGO_INCREMENTAL: 0
  # The tests may install missing browsers.
  RINGSIDE_SUDO: 1

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    concurrency:
      group: checks-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - uses: actions/setup-node@v7
        with:
          node-version-file: tests/package.json
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cargo/registry/index
            ~/.cargo/registry/cache
            .tools
            target
          key: checks-${{ hashFiles('Cargo.lock', 'rust-toolchain.toml') }}
          restore-keys: checks-
      - if: github.ref_type == 'branch'
        run: .ci/run --missing fail
      - if: github.ref_type == 'tag'
        run: cargo xtask test --all --missing fail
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
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install
      - run: cargo xtask build
      - run: cargo xtask test --ci --only tests

  dependencies:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: EmbarkStudios/cargo-deny-action@v2

  programs:
    needs: checks
    if: github.ref_type == 'tag'
    strategy:
      matrix:
        include:
          - { system: ubuntu-latest, name: linux-x86_64, program: ringside }
          - { system: macos-latest, name: macos-aarch64, program: ringside }
          - { system: windows-latest, name: windows-x86_64, program: ringside.exe }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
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
    timeout-minutes: 60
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
