# Builds the archive and the wheel for each system, and checks that they install. It publishes nothing.
name: release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  engine:
    uses: ./.github/workflows/engine.yml

  dist:
    needs: engine
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - run: rustup update --no-self-update stable && rustup default stable
      - uses: actions/download-artifact@v5
        with:
          name: web-engine
          path: target/web-engine
      - run: python .ci/dist --engine target/web-engine
      - run: python .ci/install-check archive wheel
      - uses: actions/upload-artifact@v4
        with:
          name: prova-${{ runner.os }}-${{ runner.arch }}
          path: target/distribution
          if-no-files-found: error

  cargo-install:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
        with:
          # Cargo cannot fetch from a shallow clone.
          fetch-depth: 0
      - run: rustup update --no-self-update stable && rustup default stable
      - run: .ci/install-check packages git
