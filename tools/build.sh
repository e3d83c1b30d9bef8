#!/bin/sh
# Builds the types, the programs and the report's browser app, unless the last build is newer than every source file.
# Skipping also matters for safety: npm builds before it tests or packs, and a node starting then could load half a file.
set -e
built=dist/.built
if [ -f "$built" ]; then
  newer=$(find harness workloads systems-under-test bench tools ./*.json \
    \( -name node_modules -o -name dist \) -prune -o -type f ! -name '*.test.*' ! -name '*.md' -newer "$built" -print | head -n 1)
  [ -n "$newer" ] || exit 0
fi
mkdir -p dist
rm -f "$built"
# The stamp predates the build, so a file saved during the build counts as newer.
touch "$built.started"
node node_modules/typescript-native/bin/tsc -b harness/porcupine-ts harness/porcupine-ts/commonjs tools/tsconfig.types.json tools/commonjs
vite build --config tools/vite.config.ts
vite build --config harness/report/app/vite.config.ts
chmod +x dist/harness/cli/main.js
mv "$built.started" "$built"
