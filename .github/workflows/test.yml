name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: default
            command: tests/run
          # The parts of the full tier.
          - name: servers
            command: tests/run servers
          - name: sanitizers
            command: tests/run sanitizers
          - name: tidy
            command: tests/run tidy
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    container:
      image: debian:12
      # The tests start servers in network namespaces, and an init process must reap them.
      options: --privileged --init
    env:
      # A skipped test is a failure.
      CI: "true"
      CCACHE_DIR: /var/cache/ccache
      # The four caches share the repository's quota of 10 GB.
      CCACHE_MAXSIZE: 2G
    steps:
      - name: Install what the steps before the tests need
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git zstd
      - uses: actions/checkout@v7
        with:
          # The lints use the history to identify new files.
          fetch-depth: 0
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install the compiler, CMake, Python, Node.js and Java
        run: deploy/dependencies/toolchain --tests
      - uses: actions/cache@v5
        with:
          path: /var/cache/ccache
          key: ccache-${{ matrix.name }}-${{ github.sha }}
          restore-keys: ccache-${{ matrix.name }}-
      - name: Download the public test data
        run: tests/support/public-data /var/cache/public-data >>"$GITHUB_ENV"
      - name: Select the commit that clang-tidy compares with
        env:
          BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        # A tag, a new branch (all zeros) and a force push have no usable base. Use the previous release, or else the first commit.
        run: |
          if [ "$GITHUB_REF_TYPE" = tag ] || ! git cat-file -e "$BASE^{commit}" 2>/dev/null; then
            BASE=$(git describe --tags --abbrev=0 --match 'v*' HEAD^ 2>/dev/null || git rev-list --max-parents=0 HEAD | tail -n 1)
          fi
          echo "QW_LINT_BASE=$(git rev-parse "$BASE^{commit}")" >>"$GITHUB_ENV"
      - name: Run the tests
        run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: junit-${{ matrix.name }}
          path: build/junit
          if-no-files-found: ignore
