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
      - name: Install git
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          # The last version is the default.  `make lowest` uses the first.
          python-version: |
            3.14
            3.15
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run ${{ matrix.part }}
