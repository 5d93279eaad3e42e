/** Measures the exported demo at LINK in Chromium: its download, its start, its CPU, and a lost node at full speed. */
import { gzipSync } from "node:zlib";
import { given, launch } from "./browser.ts";

const runs = Number(Deno.args[0] ?? 3);

await using browser = await launch();
const devTools = await browser.newBrowserCDPSession();

/** Returns the share of one core that all the browser's processes use, once the page has settled. */
async function cpuPercent(): Promise<number> {
  const cpuSecondsAfter = async (seconds: number) => {
    await new Promise((resolve) => setTimeout(resolve, 1_000 * seconds));
    const { processInfo } = await devTools.send("SystemInfo.getProcessInfo");
    return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
  };
  const before = await cpuSecondsAfter(10);
  return 100 * (await cpuSecondsAfter(20) - before) / 20;
}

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

  const playingCpuPercent = await cpuPercent();
  await page.getByRole("button", { name: "Pause" }).click();
  const pausedCpuPercent = await cpuPercent();

  await page.evaluate(() => location.hash = "step=5");
  await page.getByRole("heading", { name: "5/8 A node is lost" }).waitFor();
  await page.getByRole("button", { name: "Play" }).click();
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
  const figures = Object.entries({ gzippedBytes, firstRequestMs, playingCpuPercent, pausedCpuPercent, ...lostNode });
  console.log(figures.map(([name, value]) => `${name} ${Math.round(10 * value) / 10}`).join(", "));
}
