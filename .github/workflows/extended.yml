# "make test-extended" has the checks that are not required for a merge: limits on elapsed time, further seeds and repeats.
name: Extended tests

on:
  schedule:
    - cron: "17 3 * * 1" # every Monday
  workflow_dispatch:

permissions:
  contents: read

jobs:
  extended:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: golang:1.26-bookworm
      options: --privileged --init # the cluster tests create network namespaces
    env:
      # The checkout belongs to another user than the container's.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@v7
      # scripts/setup.sh installs MySQL, Helm and Kubernetes with micromamba, because Debian has no packages of them.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: make test-extended
