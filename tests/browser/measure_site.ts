/** Measures the exported demo at LINK in Chromium: its download, its start, and a lost node at full speed. */
import { gzipSync } from "node:zlib";
import { given, launch } from "./browser.ts";

const runs = 3;

await using browser = await launch();
for (let run = 0; run < runs; run++) {
  // Each run has a context of its own, and so an empty cache.
  await using context = await browser.newContext({ viewport: { width: 1280, height: 720 }, locale: "en-US" });
  const page = await context.newPage();
  const urls = new Set<string>();
  context.on("request", (request) => urls.add(request.url()));
  await page.goto(given("LINK"));
  await page.waitForFunction(() => document.querySelector(".routes .dots") !== null);
  const firstRequestMs = await page.evaluate(() => performance.now());
  let gzippedBytes = 0;
  for (const url of [...urls]) gzippedBytes += gzipSync(await (await fetch(url)).bytes()).length;

  await page.getByRole("button", { name: "5/8 A node is lost" }).click();
  await page.getByText("worker-1 loses power").waitFor();
  await page.getByLabel("Speed").selectOption("10000");
  const lostNode = await page.evaluate(async () => {
    const startMs = performance.now();
    let longestPauseMs = 0;
    while (document.querySelector(".conclusion") === null) {
      const beforeMs = performance.now();
      await new Promise((resolve) => setTimeout(resolve, 20));
      longestPauseMs = Math.max(longestPauseMs, performance.now() - beforeMs - 20);
    }
    return { lostNodeMs: performance.now() - startMs, longestPauseMs };
  });
  const figures = Object.entries({ gzippedBytes, firstRequestMs, ...lostNode });
  console.log(figures.map(([name, value]) => `${name} ${Math.round(value)}`).join(", "));
}
