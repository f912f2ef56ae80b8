# Runs the parts of .ci/run side by side on Linux, and the README on macOS and Windows.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        parts: [checks test, start simulation, units, clusters, browser, package]
    runs-on: ubuntu-latest
    timeout-minutes: 40
    # The tests need Debian's packages, and root for network namespaces and loop devices. `--init` reaps the processes that they kill.
    container:
      image: node:20-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          # The test of upgrades builds an earlier commit.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.parts }}

  # Builds and packs the package, installs it in an empty app, and runs the README's snippets.
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        node: [20, 24]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - run: node .scripts/readme.mjs npm
