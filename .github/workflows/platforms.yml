# Follows the README on each platform, and runs the smoke test of the installed package.
name: Platforms

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  smoke:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest, ubuntu-24.04-arm]
    # No step names a shell, so Windows uses PowerShell, as its users do.
    env:
      EXECUTABLE: ${{ matrix.system == 'windows-latest' && 'conclave-node' || 'conclave' }}
    steps:
      - uses: actions/checkout@v7
        with:
          path: my clone
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26

      # PowerShell would drop an unquoted --.
      - name: Install, build and start
        working-directory: my clone
        run: npm start "--" --help
      - name: Pack
        working-directory: my clone
        run: npm pack

      - name: Create a project
        run: npm init --yes
      - name: Install the tarball
        shell: bash
        run: npm install ./my\ clone/conclave-*.tgz
      - name: Run the executable
        run: npx --no-install ${{ env.EXECUTABLE }} version
      - name: Copy the smoke test
        run: cp "my clone/test/compat/published/smoke.mjs" .
      - name: Run the smoke test
        run: node smoke.mjs
