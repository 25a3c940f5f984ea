# Publishes the site. In the repository's settings, set the source of Pages to "GitHub Actions" first.
name: Pages
on:
  push:
    branches: [main]
  workflow_dispatch:
concurrency:
  group: pages
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - id: pages
        uses: actions/configure-pages@v6
      - run: npm ci
      - run: npm run docs -- --base "$BASE_PATH/"
        env:
          SYNOD_SITE_ORIGIN: ${{ steps.pages.outputs.origin }}
          # The path is /REPOSITORY for a project's site, and empty for a custom domain.
          BASE_PATH: ${{ steps.pages.outputs.base_path }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/.vitepress/dist
  deploy:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deploy.outputs.page_url }}
    steps:
      - id: deploy
        uses: actions/deploy-pages@v5
