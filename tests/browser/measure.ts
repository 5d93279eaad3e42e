/** The browser's half of `bench dashboard`. It asks LOAD to begin changing pods, and prints its figures as JSON. */
import type { Page } from "playwright-core";
import { given, launch } from "./browser.ts";

const rounds = Number(given("ROUNDS"));
const seconds = Number(given("SECONDS"));
const pods = Number(given("PODS"));
const options = { viewport: { width: 1440, height: 900 }, locale: "en-US" };

function firstPaint(page: Page): Promise<number> {
  return page.evaluate(() =>
    new Promise<number>((resolve) => {
      new PerformanceObserver((list) => {
        for (const { startTime } of list.getEntriesByName("first-contentful-paint")) resolve(startTime);
      }).observe({ type: "paint", buffered: true });
    })
  );
}

/** Milliseconds between frames, while the pointer crosses the map if there is one: each frame has something to draw. */
function frameGaps(page: Page): Promise<number[]> {
  return page.evaluate(async (ms) => {
    const canvas = document.querySelector("canvas");
    const { left = 0, top = 0 } = canvas?.getBoundingClientRect() ?? {};
    const gaps: number[] = [];
    for (let last = await new Promise(requestAnimationFrame), end = last + ms; last < end;) {
      canvas?.dispatchEvent(new MouseEvent("mousemove", { clientX: left + gaps.length * 7 % 400, clientY: top + 20 }));
      const now = await new Promise(requestAnimationFrame);
      gaps.push(now - last);
      last = now;
    }
    return gaps;
  }, seconds * 1000);
}

const figures: Record<string, number[]> = {};
const note = (name: string, value: number) => (figures[name] ??= []).push(Math.round(value));
const perSecond = (gaps: number[]) => gaps.length * 1000 / gaps.reduce((sum, gap) => sum + gap, 0);

await using browser = await launch();
const context = await browser.newContext(options);
const empty = await context.newPage();
// A new window is busy with itself at first, and so is a new tab.
await empty.waitForTimeout(3000);
for (let round = 0; round < rounds; round++) {
  await using page = await context.newPage();
  await page.waitForTimeout(1000);
  await page.goto(given("LINK"), { waitUntil: "commit" });
  note("firstPaintMs", await firstPaint(page));
}

const map = await browser.newPage(options);
await map.goto(given("LINK"));
const tile = map.getByRole("group", { name: "Pods ready" });
await tile.getByText(`/ ${pods.toLocaleString("en-US")}`).waitFor({ timeout: 300_000 });
note("wholeMapMs", await map.evaluate(() => performance.now()));
const devTools = await map.context().newCDPSession(map);
await devTools.send("Performance.enable");
async function threadMs(): Promise<number> {
  const { metrics } = await devTools.send("Performance.getMetrics");
  return 1000 * (metrics.find(({ name }) => name === "ThreadTime")?.value ?? NaN);
}
await fetch(given("LOAD"));
await map.waitForTimeout(3000);
for (let round = 0; round < rounds; round++) {
  const before = await threadMs();
  const gaps = await frameGaps(map);
  note("pageCpuPerFrameMicros", 1000 * (await threadMs() - before) / gaps.length);
  note("framesPerSecond", perSecond(gaps));
  note("longestFrameMs", Math.max(...gaps));
  note("changesSeenPerSecond", Number(/([\d,]+) changes/.exec(await tile.innerText())?.[1]?.replaceAll(",", "")));
  note("emptyPageFramesPerSecond", perSecond(await frameGaps(empty)));
}
if (given("PICTURE") !== "") await map.screenshot({ path: given("PICTURE") });
console.log(JSON.stringify(figures));
