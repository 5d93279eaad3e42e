/**
 * Works through the course and the tour of the exported demo at LINK, and checks that each picture fits the first screen
 * of a laptop and of a phone. With PICTURES, it saves contact sheets there. The arguments are `en` or `zh`, and then any
 * of `lesson=N` and `step=N`; the default is all.
 */
import assert from "node:assert/strict";
import { given, launch } from "./browser.ts";
import { Visitor } from "./visitor.ts";

const screens = [
  { name: "phone", width: 390, height: 844, columns: 5, rows: 2, shots: Array<string>() },
  { name: "laptop", width: 1280, height: 720, columns: 2, rows: 2, shots: Array<string>() },
];
const [language = "en", ...chosen] = Deno.args;
const directory = Deno.env.get("PICTURES");
const plan: Record<"course" | "steps", unknown[]> = await (await fetch(new URL("demo.json", given("LINK")))).json();
const all = [...plan.course.map((_, i) => `lesson=${i + 1}`), ...plan.steps.map((_, i) => `step=${i + 1}`)];
const problems: string[] = [];

await using browser = await launch();
await using student = await Visitor.at(`${given("LINK")}?language=${language}#step=0`, browser);
const { page } = student;
const task = page.locator(".task");

async function look(place: string): Promise<void> {
  for (const { name, width, height, shots } of screens) {
    await page.setViewportSize({ width, height });
    await page.evaluate(() => scrollTo(0, 0));
    const box = await page.locator(".zones, .components").boundingBox();
    const isTooWide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    if (box === null || box.y + box.height > height || isTooWide) problems.push(`${place} does not fit a ${name}`);
    if (directory !== undefined) shots.push((await page.screenshot()).toString("base64"));
  }
}

/** An exercise is solved by the command in its last hint. It is pictured before that, and another lesson midway. */
async function playLesson(place: string): Promise<void> {
  const count = Number((await task.locator("small").innerText()).match(/\d+/g)?.[1]);
  const picturedPart = count > 3 ? count - 1 : 1;
  const goOn = task.locator(".end .primary");
  const other = task.locator(".end button:not(.primary)");
  for (let part = 1; part <= count; part++) {
    await student.sees(new RegExp(`^\\D+${part}\\D+${count}`), task);
    const hint = other.filter({ hasText: /\d/ });
    if (await task.locator(".run").isVisible()) await task.locator(".run button").click();
    else if (await hint.isVisible()) {
      while (await hint.isVisible()) await hint.click();
      await task.locator(".verdict").waitFor();
      if (count === 1) await look(place);
      if (!await page.locator(".commands").isVisible()) await page.locator(".tools button").first().click();
      await page.locator(".commands textarea").fill(await task.locator(".hint code").last().innerText());
      await page.keyboard.press("Enter");
    }
    await goOn.or(other).waitFor();
    await other.evaluateAll((buttons: HTMLElement[]) => buttons[0]?.click());
    await goOn.waitFor();
    if (count > 1 && part === picturedPart) await look(place);
    if (part < count) await goOn.click();
  }
}

async function playStep(place: string): Promise<void> {
  await page.locator(".player .primary").click();
  await page.locator(".conclusion").waitFor();
  await look(place);
}

for (const place of chosen.length > 0 ? chosen : all) {
  const [kind, number] = place.split("=");
  const isLesson = kind === "lesson";
  try {
    await page.locator(".player select").selectOption("1");
    if (await page.locator(".commands").isVisible()) await page.locator(".tools button").first().click();
    await page.evaluate((hash) => location.hash = hash, place);
    await student.sees(new RegExp(`^${number}/${(isLesson ? plan.course : plan.steps).length} `));
    await page.locator(".player select").selectOption(isLesson ? "5" : "10000");
    await (isLesson ? playLesson(place) : playStep(place));
  } catch (error) {
    problems.push(`${place}: ${error}`);
    await look(place);
  }
}

await page.close();
const sheet = await browser.newPage({ viewport: { width: 2_000, height: 400 } });
for (const { name, columns, rows, shots } of screens) {
  for (let number = 1; shots.length > 0; number++) {
    const images = shots.splice(0, columns * rows).map((each) =>
      `<img width="100%" src="data:image/png;base64,${each}">`
    );
    const style = `display: grid; grid-template-columns: repeat(${columns}, 1fr); gap: 8px; background: #333`;
    await sheet.setContent(`<body style="${style}">${images.join("")}`);
    await sheet.screenshot({ path: `${directory}/${language}-${name}-${number}.png`, fullPage: true });
  }
}
assert.deepEqual(problems, []);
