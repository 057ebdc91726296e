name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ matrix.suite }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (matrix.suite == 'gate' || matrix.suite == 'e2e') && 45 || 300 }}
    strategy:
      fail-fast: false
      matrix:
        # Every change runs both tiers. Nightly and manual runs add all suites.
        suite: ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '["gate", "e2e"]' || '["gate", "e2e", "faults", "compat", "oldest", "timing", "search"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The rolling upgrade test builds an earlier commit.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - if: matrix.suite == 'compat'
        uses: actions/setup-node@v4
        with:
          node-version: 26
      - if: contains(fromJSON('["e2e", "faults", "compat", "oldest"]'), matrix.suite)
        uses: mamba-org/setup-micromamba@v2
      # As root, for the tests that mount disks and create networks. Nodes under test look for their JDK on PATH.
      - run: sudo -H env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run ${{ matrix.suite }}
