name: etcd drill
description: Break real etcd clusters on purpose and check what survives
inputs:
  command:
    description: 'What follows `drill` on the command line: run partition kill --members 3 --members 5'
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      # Otherwise `packageManager` in the workspace turns on a cache that needs that program and its lockfile.
      with: { node-version: 24, package-manager-cache: false }
    - id: images
      run: echo "key=$("$GITHUB_ACTION_PATH/package/images-key.sh")" >>"$GITHUB_OUTPUT"
      shell: bash
      env:
        DRILL_ARGUMENTS: ${{ inputs.command }}
    - uses: actions/cache@v4
      with:
        path: ~/.cache/etcd-drill/images.tar
        key: etcd-drill-${{ runner.arch }}-${{ steps.images.outputs.key }}
    - run: '"$GITHUB_ACTION_PATH/package/action.sh"'
      shell: bash
      env:
        DRILL_ARGUMENTS: ${{ inputs.command }}
