# Each job only calls a target of the Makefile, so that it can be repeated on any machine.
# Runners set CI=true, so a job fails if scripts/setup.sh can't install something that its tests need.
name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  debian:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: golang:1.26-bookworm
      options: --privileged --init # the cluster tests create network namespaces
    env:
      # The checkout belongs to another user than the container's.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    strategy:
      fail-fast: false
      matrix:
        target:
          - check-generated
          - lint
          - compile-tests
          - test RACE=1
          - test-system
          - test-http2
          - test-packages
          - test-chart
          - e2e
          - sdk
          - ci-torture
          - ci-rehearsal
          - vulncheck
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # lint and the upgrade tests need the released commits
      # scripts/setup.sh installs MySQL, Helm and Kubernetes with micromamba, because Debian has no packages of them.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: make ${{ matrix.target }}

  start-and-publish:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: make smoke
        shell: bash
