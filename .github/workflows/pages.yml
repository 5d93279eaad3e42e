# Publishes the demo on GitHub Pages. In the repository's settings, the source of Pages must be "GitHub Actions".
name: Demo on GitHub Pages
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: pages
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 22 }
      # Only the export of the package carries the licences of the libraries that the site bundles.
      - name: Install the package
        run: npm install --global --prefix "$RUNNER_TEMP/sauropod" "./$(npm pack --quiet | tail -n 1)"
      - name: Export the demo
        run: '"$RUNNER_TEMP/sauropod/bin/sauropod" demo --export site'
      - uses: actions/upload-pages-artifact@v5
        with: { path: site }
  deploy:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
