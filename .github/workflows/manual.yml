# Before the first run, choose GitHub Actions as the source under Settings > Pages.
name: manual
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency: manual
jobs:
  publish:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
      - id: pages
        uses: actions/configure-pages@v5
      - run: npm run site
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v4
        with:
          path: tools/site/.vitepress/dist
      - id: deployment
        uses: actions/deploy-pages@v4
