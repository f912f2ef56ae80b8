# Runs the parts of .ci/run side by side.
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
        parts: [proofs, checks simulation test, clusters, start browser, package, units]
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
      - run: .ci/run ${{ matrix.parts }}
