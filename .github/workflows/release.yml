# For the tag vVERSION: runs the tests, builds the packages and the image, and attaches them to a release. See deploy/README.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: debian:12
      # buildah and the installation test create namespaces.
      options: --privileged --init
    steps:
      - name: Install security updates, because the tarball bundles the installed libraries
        run: apt-get update && apt-get upgrade -y && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Trust the checkout, which belongs to the runner's user
        run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - name: Install the dependencies
        run: deploy/dependencies/toolchain && tests/packages
      - name: Check that the tag names this version
        run: |
          version=$(deploy/version)
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "::error::The tag must be v$version."; exit 1; }
      - name: Build the packages
        run: cmake --preset release && ninja -C build/release deb tarball rpm
      - name: Check that the tarball pages for a split brain
        run: |
          mkdir /opt/quorumwatch
          tar -xzf build/release/package/*.tar.gz -C /opt/quorumwatch --strip-components=1
          tests/packaging/installed /opt/quorumwatch/quorumwatch
      - name: Build the image
        run: deploy/image/build --output build/release/package --source "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: build/release/package/quorumwatch*
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: packages
          path: build/package
      - name: Package the chart, with this repository's image unless the chart names another
        run: |
          sed -i "s|^  repository: \"\"$|  repository: ghcr.io/${GITHUB_REPOSITORY,,}|" deploy/helm/quorumwatch/values.yaml
          helm package deploy/helm/quorumwatch --destination build/package
      - name: Push the chart's default image
        env:
          GH_TOKEN: ${{ github.token }}
          USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          IMAGE=$(deploy/image/name)
          if [[ $IMAGE == ghcr.io/* && -z $PASSWORD ]]; then USERNAME=$GITHUB_ACTOR PASSWORD=$GH_TOKEN; fi
          printf %s "$PASSWORD" | skopeo login --username "$USERNAME" --password-stdin "${IMAGE%%/*}"
          skopeo copy --preserve-digests "oci-archive:$(echo build/package/*.oci.tar)" "docker://$IMAGE"
      - name: Create the release
        working-directory: build/package
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum quorumwatch* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." SHA256SUMS quorumwatch*
