/** Clicks through the site at LINK on a laptop and on a phone. With PICTURES, it saves screenshots there. */
import assert from "node:assert/strict";
import { given, launch } from "./browser.ts";
import { Visitor } from "./visitor.ts";

const link = given("LINK");
const pictures = Deno.env.get("PICTURES");
await using browser = await launch();
// A visitor fails at an uncaught error, and at a request to any other site.
await using reader = await Visitor.at(link, browser);
const { page } = reader;
const problems: string[] = [];
page.on("response", (response) => response.status() >= 400 && problems.push(`${response.url()} is missing`));

async function look(name: string): Promise<void> {
  for (const [screen, width, height] of [["phone", 390, 844], ["laptop", 1280, 720]] as const) {
    await page.setViewportSize({ width, height });
    await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth, null, { timeout: 10_000 })
      .catch(() => problems.push(`${name} does not fit a ${screen}`));
    if (pictures) await page.screenshot({ path: `${pictures}/${screen}-${name}.png`, animations: "disabled" });
  }
}

await look("front");
await reader.click("Kill a node or a zone", "heading");
await page.locator(".VPSidebar .is-active").waitFor();
await look("manual");

await reader.click("Search");
await page.getByRole("searchbox").fill("how are jobs backfilled");
const hit = page.locator('a.result[href*="backfill-tutorial"]').first();
await hit.waitFor();
await look("search");
await hit.click();
await reader.find("heading", /backfilling gain/).waitFor();

await reader.click("Reports", "link");
const reports = page.getByRole("link", { name: "Open the report" });
await reports.first().waitFor();
await look("reports");
for (const report of await reports.all()) {
  await report.click();
  await page.waitForURL(/report\.html$/);
  await page.locator("table").first().waitFor({ state: "attached" });
  const kind = page.url().split("/").at(-2);
  await look(`report-${kind}`);
  await page.goBack();
}

await page.goto(`${link}#step=5`, { waitUntil: "commit" });
await reader.sees(/^5\/8 /);
await look("demo");
await page.goto(link);
await reader.click("Try the demo", "link");
await page.locator(".player").waitFor();
assert.deepEqual(problems, []);
