# The recipes' suites on the published images, in place of the stand-ins. Start it by hand before a release.
name: recipes

on:
  workflow_dispatch:
    inputs:
      images_from:
        description: The registry, or a mirror of it
        default: docker.io

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      max-parallel: 3 # Docker Hub limits pulls
      matrix:
        part: [address, alerts, backup, backup-jobs, failover, https, java, pg-changes, proxy, tutorial]
    # The suites need Debian and root. The runner's engine pulls the images, through the socket that a job's container gets.
    container:
      image: debian:bookworm
      options: --privileged --init
      volumes: ["/mnt/tmp:/tmp"] # the test hosts' engines cannot keep their layers on an overlay
    steps:
      - run: |
          chmod 1777 /tmp
          apt-get update -qq
          apt-get install -qq -y --no-install-recommends ca-certificates git make python3
          git config --global --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # some scenes begin with a released recipe
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: make release-check PARTS="$PART"
        env:
          PART: ${{ matrix.part }}
          IMAGES_FROM: ${{ inputs.images_from }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.part }}
          path: target/release-check
