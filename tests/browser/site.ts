/**
 * Plays the tour of the exported demo at LINK, and tries the controls of virtual time, a link, the terminal and the
 * editor. With PICTURES, it saves a screenshot of each step there. The arguments choose steps; the default is all.
 */
import assert from "node:assert/strict";
import { given, launch } from "./browser.ts";
import { markup, Visitor } from "./visitor.ts";

/** Each step has a line of the account that shows its point, and a pattern for its conclusion. */
const steps: readonly (readonly [title: string, moment: RegExp, conclusion: RegExp])[] = [
  ["1/8 Self-healing", /a new pod is created ReplicaSet controller/, /web: all \d+ requests succeeded.*ready: 1/],
  ["2/8 A rolling update", /web: .* ending/, /web: all \d+ requests succeeded.*ready: 3/],
  ["3/8 A bad update is rolled back", /a new pod is placed/, /all \d+ requests succeeded.*did not become ready: 1/],
  ["4/8 Scaling on load", /desired number of pods is now 3/, /took thumbs from 1 to 3 pods/],
  ["5/8 A node is lost", /Requests to web begin to fail/, /web: \d+ of .* failed.*NotReady 5\d s after.*300 s later/],
  ["6/8 A zone is lost", /The API works/, /web: \d+ of .* failed.*300 s later/],
  ["7/8 The store loses its leader", /is elected to lead/, /web: all .*became the store's leader, in term 2/],
  ["8/8 Two stores of three, then one", /Kubernetes API begin to fail/, /Kubernetes API: \d+ of \d+ .*web: all/],
];

await using browser = await launch();
await using student = await Visitor.at(given("LINK"), browser);
const { page } = student;
await page.setViewportSize({ width: 1280, height: 720 });
const pictures = Deno.env.get("PICTURES");
const picture = (name: string) => pictures && page.screenshot({ path: `${pictures}/${name}.png` });
const tour = student.find("region", "Tour");
const account = student.find("region", "What is happening");
const terminal = student.find("region", "Terminal");

async function fits(): Promise<void> {
  const bottom = await page.locator(".stage").evaluate((stage) => stage.getBoundingClientRect().bottom + scrollY);
  assert.ok(bottom <= 720, `the map ends at ${bottom}`);
}

async function playStep(index: number): Promise<void> {
  const [title = "", moment = /$^/, conclusion = /$^/] = steps[index] ?? [];
  await page.getByLabel("Speed").selectOption("1");
  await student.click(title);
  await student.sees(title, tour);
  await student.sees(moment, account);
  await picture(`${index + 1}`);
  await page.getByLabel("Speed").selectOption("10000");
  await student.sees(/^(Done|Failed)$/, tour);
  assert.match(await tour.innerText(), new RegExp(`Done.*${conclusion.source}`, "s"));
  await picture(`${index + 1}-end`);
  await fits();
}

async function type(command: string, output: string | RegExp): Promise<void> {
  await page.getByLabel("Command").fill(command);
  await page.keyboard.press("Enter");
  await student.sees(output, terminal);
}

/** Waits until the cluster stands still, and returns what the page then shows of it. */
async function stillPicture(visitor: Visitor): Promise<string> {
  await visitor.find("button", "Play").waitFor();
  for (let before = "";; await visitor.page.waitForTimeout(500)) {
    const parts = await visitor.page.locator(".now, .zones, .account, .traffic, .busy").allInnerTexts();
    if (parts.length === 4 && parts.join() === before) return before;
    before = parts.join();
  }
}

try {
  await student.sees(/\d+ req\/s/);
  await student.sees("no container runs");
  await picture("0");
  await student.audit();
  await student.click("Contents");
  await student.click("Free practice");
  for (const number of Deno.args.length > 0 ? Deno.args : steps.map((_, i) => i + 1)) {
    await playStep(Number(number) - 1);
  }

  // Quick presses reach the step that they count to.
  await page.getByLabel("Speed").selectOption("1");
  await student.click(steps[0]?.[0] ?? "");
  for (let i = 0; i < 4; i++) await page.keyboard.press("ArrowRight");
  await student.sees("5/8 A node is lost", tour);
  await student.sees(/waits for a heartbeat: \d+ s left/);
  await student.click("Pause");
  await student.click("Terminal");
  await type("kubectl get nodes", /worker-3 +Ready/);
  await type(`helm "${markup}"`, /not modelled|not available in this console/);
  await student.click("zone-c");
  await student.click("Cut off zone-c");
  await student.sees("zone-c is cut off", account);
  await student.click("Manifests");
  await student.click("Find its weak points");
  await student.sees("Not covered", page.getByRole("dialog"));
  await picture("survey");
  await page.getByLabel("File").selectOption("mine.yaml");
  await page.getByLabel("YAML").fill("{ apiVersion: v1, kind: ConfigMap, metadata: { name: pasted } }");
  await student.audit();
  await student.click("Apply");
  await student.sees("configmap/pasted created", terminal);
  await picture("terminal");
  await student.audit();
  await student.click("Terminal");

  const before = await stillPicture(student);
  await student.click("Link");
  const link = await student.find("textbox", "Link").inputValue();
  await student.click("Close");
  {
    await using classmate = await Visitor.at(link, browser);
    await classmate.page.setViewportSize({ width: 1280, height: 720 });
    assert.equal(await stillPicture(classmate), before);
  }
  await student.find("slider", "Time").fill("0");
  await account.getByText("zone-c is cut off").waitFor({ state: "detached" });
  await student.click("Next event");
  await student.sees("worker-1 loses power", account);

  await page.setViewportSize({ width: 375, height: 720 });
  await student.audit();
  if (pictures) await page.screenshot({ path: `${pictures}/phone.png`, fullPage: true });
} catch (error) {
  await picture("failure");
  console.error(error, `\nThe page:\n${await page.locator("body").innerText()}`);
  Deno.exitCode = 1;
}
