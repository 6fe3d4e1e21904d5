# Publishes a release when its tag is pushed. The jobs that run the project's code and its dependencies can only read.
# Each job that publishes has one permission to write, and starts only when everything is built.
name: release
on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']
permissions: {}
defaults:
  run: { shell: bash }

jobs:
  files:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - name: Compare the tag with the version
        run: |
          version=$(jq -r .version package.json)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version. Tag that commit as v$version, or change the version."
            exit 1
          fi
      - uses: actions/setup-node@v5
        with: { node-version-file: package/node-version, package-manager-cache: false }
      - run: npm ci
      - name: Name the repository, which npm compares with the provenance
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm run release -- "$RUNNER_TEMP/files"
      - uses: actions/upload-artifact@v5
        with: { name: files, path: '${{ runner.temp }}/files', if-no-files-found: error }

  images:
    needs: files
    strategy:
      matrix:
        include:
          - { architecture: x64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    permissions: { contents: read }
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version-file: package/node-version, package-manager-cache: false }
      - uses: actions/download-artifact@v5
        with: { name: files, path: files }
      - name: Build the toolbox and run a drill, both with the archive
        run: |
          name=etcd-drill-${GITHUB_REF_NAME#v}-linux-$ARCHITECTURE
          tar -xzf "files/$name.tar.gz"
          "$name/drill" setup --toolbox "toolbox:$ARCHITECTURE"
          "$name/drill" run partition --short --retry-inconclusive 1
      - name: Build the image of drill
        run: |
          npm ci
          npm run image
          docker tag "etcd-drill:${GITHUB_REF_NAME#v}" "drill:$ARCHITECTURE"
          docker run --rm "drill:$ARCHITECTURE" drill --version
          docker save --output "$ARCHITECTURE.tar" "drill:$ARCHITECTURE" "toolbox:$ARCHITECTURE"
      - uses: actions/upload-artifact@v5
        with:
          name: images-${{ matrix.architecture }}
          path: ${{ matrix.architecture }}.tar
          retention-days: 7

  publish-images:
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions: { packages: write }
    steps:
      - uses: actions/download-artifact@v5
        with: { pattern: images-*, merge-multiple: true }
      - name: Push both images for both architectures
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for file in ./*.tar; do docker load --input "$file"; done
          publish() {
            local built=$1 name=$2:${GITHUB_REF_NAME#v}
            for architecture in x64 arm64; do
              docker tag "$built:$architecture" "$name-$architecture"
              docker push "$name-$architecture"
            done
            docker buildx imagetools create --tag "$name" "$name-x64" "$name-arm64"
          }
          publish drill "ghcr.io/${GITHUB_REPOSITORY,,}"
          publish toolbox "ghcr.io/${GITHUB_REPOSITORY,,}/toolbox"

  # npm never accepts a version twice, so it waits for the images, which can be pushed again.
  publish-package:
    needs: publish-images
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { id-token: write }
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          registry-url: https://registry.npmjs.org
          package-manager-cache: false
      - uses: actions/download-artifact@v5
        with: { name: files }
      - run: npm publish --provenance --access public "./etcd-drill-${GITHUB_REF_NAME#v}.tgz"
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}

  publish-files:
    needs: publish-package
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { contents: write }
    steps:
      - uses: actions/download-artifact@v5
        with: { name: files }
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          changelog=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/CHANGELOG.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "drill ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($changelog)." ./*
