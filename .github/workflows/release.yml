# Turns a version tag into a release. docs/inside/releasing.md lists the one-time steps.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+", "v[0-9]+.[0-9]+.[0-9]+-*"]

permissions:
  contents: write # the release and its notes
  packages: write # the image and the chart
  id-token: write # npm's provenance and trusted publishing

concurrency: release

jobs:
  release:
    # npm accepts provenance only from GitHub's own runners, which have Docker, Helm and gh.
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    env:
      IMAGE_REGISTRY: ghcr.io
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: docker/setup-qemu-action@v4
      - uses: docker/setup-buildx-action@v4

      - name: Build the notes, the chart and the package, and check the image
        run: node scripts/release.ts pack check
      - name: Keep the package, which the owner can publish if npm refuses this workflow
        uses: actions/upload-artifact@v7
        with:
          name: package
          path: |
            .cache/release/*.tgz
            !.cache/release/conclave-chart-*
          include-hidden-files: true # the folder's name starts with a dot
          if-no-files-found: error
          overwrite: true
      - name: Check the access to the registries and to GitHub
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          helm registry login "$IMAGE_REGISTRY" --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          node scripts/release.ts access
      # First, because a published package cannot be replaced, and so ties the version to its commit.
      - name: Publish the package
        env:
          NPM_CONFIG_PROVENANCE: "true"
        run: node scripts/release.ts npm
      - name: Publish the image and the chart
        run: node scripts/release.ts image chart
      - name: Publish the notes and the chart
        env:
          GH_TOKEN: ${{ github.token }}
        run: node scripts/release.ts github
