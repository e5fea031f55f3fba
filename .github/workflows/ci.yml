name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part:
          - --checks
          - --shard 1/4
          - --shard 2/4
          - --shard 3/4
          - --shard 4/4
    container:
      image: debian:bookworm # .ci/run installs Debian's packages, as root
      # The firewall test makes network namespaces, orphans must be reaped, and Chromium needs shared memory.
      options: --privileged --init --shm-size 1g
    env:
      LANG: C.UTF-8
    steps:
      - name: Install git and Python
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git python3
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: .ci/run ${{ matrix.part }}
