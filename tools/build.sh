#!/bin/sh
# Builds types, programs and the browser side of reports, unless what was built last is newer than all that it is made of.
# That is not for speed alone: npm builds before it tests or packs, and nodes that start meanwhile would load half a file.
set -e
built=dist/.built
if [ -f "$built" ]; then
  newer=$(find harness workloads systems-under-test bench tools ./*.json \
    \( -name node_modules -o -name dist \) -prune -o -type f ! -name '*.test.*' ! -name '*.md' -newer "$built" -print | head -n 1)
  [ -n "$newer" ] || exit 0
fi
mkdir -p dist
rm -f "$built"
# What is saved while this runs is newer than the build.
touch "$built.begun"
node node_modules/typescript-native/bin/tsc -b harness/porcupine-ts harness/porcupine-ts/commonjs tools/tsconfig.types.json tools/commonjs
vite build --config tools/vite.config.ts
vite build --config harness/report/app/vite.config.ts
chmod +x dist/harness/cli/main.js
mv "$built.begun" "$built"
