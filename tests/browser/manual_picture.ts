/** Saves one picture of the manual from the page at LINK, for `deno task samples`: `manual_picture.ts NAME FILE`. */
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import { given, launch } from "./browser.ts";
import { Visitor } from "./visitor.ts";

const [name = "", path] = Deno.args;
await using browser = await launch();
await using visitor = await Visitor.at(given("LINK"), browser);
const { page } = visitor;
const plot = (title: RegExp) => page.locator("figure", { hasText: title }).first();

/** Saves the part of a report that reaches from one element to another. */
async function saveRange(first: Locator, last = first): Promise<void> {
  await page.setViewportSize({ width: 1440, height: await page.evaluate(() => document.body.scrollHeight) });
  await page.addStyleTag({ content: "a { visibility: hidden }" });
  await first.locator("canvas").waitFor();
  const top = await first.boundingBox();
  const bottom = await last.boundingBox();
  assert.ok(top && bottom);
  await page.screenshot({ path, clip: { ...top, height: bottom.y + bottom.height - top.y } });
}

const pictures: Readonly<Record<string, () => Promise<void>>> = {
  experiment: () => saveRange(plot(/requests a second/)),
  bench: () => saveRange(plot(/nodes in use/i), plot(/GPU.* allocated/i)),
  "control-plane-grid": async () => void await page.locator("table.grid").screenshot({ path }),
  "control-plane-timeline": () => saveRange(page.locator("h2:has-text('apiserver pause') + figure")),
  backfill: () => saveRange(plot(/wait/i)),
  async demo() {
    await page.setViewportSize({ width: 1280, height: 720 });
    await page.locator(".task .run button").waitFor();
    await visitor.sees(/^0:(0[89]|[1-5]\d)$/);
    await page.locator(".task .run button").click();
    await visitor.sees(/\b1\d s left/);
    await page.screenshot({ path });
  },
  async dashboard() {
    await visitor.click("Live map", "link");
    await visitor.sees("worker-3");
    await visitor.sees(/leader/i);
    await page.screenshot({ path });
  },
};
await (pictures[name] ?? assert.fail(`There is no picture ${name}`))();
