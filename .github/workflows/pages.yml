# Publishes the site on GitHub Pages. In the repository's settings, the source of Pages must be "GitHub Actions".
# This workflow is checked by actionlint, and has not run on GitHub.
name: Site on GitHub Pages
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: pages
jobs:
  test:
    uses: ./.github/workflows/test.yml
  build:
    needs: test
    permissions:
      contents: read
      pages: read
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with: { node-version: 22 }
      - id: pages
        uses: actions/configure-pages@v5
      - run: npx -y deno@2.9.6 task site --base "$BASE_PATH/" --out site
        env:
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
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
