# A version's tag makes a draft release with the packages, the clients and their checksums. A person publishes it.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm] # a package's own Java is that of the building machine
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # No cache: a release takes nothing from an earlier run.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/downloads build "$GITHUB_REF_NAME" downloads
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: downloads
          retention-days: 1

  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: downloads
          merge-multiple: true
      - run: .ci/downloads finish "$GITHUB_REF_NAME" downloads >notes.md
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Waggle ${GITHUB_REF_NAME#v}" --notes-file notes.md downloads/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
