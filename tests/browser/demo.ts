/**
 * Plays the whole tour of the demo at LINK by key, and checks the page against KUBECTL. It prints the requests
 * that the page counted. With PICTURES, it saves a screenshot of each step there.
 */
import assert from "node:assert/strict";
import { given, launch } from "./browser.ts";
import { kubectl, Visitor } from "./visitor.ts";

/** Each step has a sentence that shows its point, and a pattern for its summary. */
const steps: readonly (readonly [title: string, moment: RegExp, summary: RegExp])[] = [
  ["1/8 Self-healing", /web: a new pod is placed/, /became ready: 1/],
  ["2/8 A rolling update", /web: .* ending/, /became ready: 3/],
  ["3/8 A bad update is rolled back", /^(starting|not ready)$/, /did not become ready: 1/],
  ["4/8 Scaling on load", /^Pod thumbs v1$/, /took thumbs from 1 to 3 pods/],
  ["5/8 A node is lost", /silent for \d s; the limit is 4 s here/, /web: \d+ of .* failed.*Kubernetes waits 300 s/],
  ["6/8 A zone is lost", /^down$/, /web: \d+ of .* failed.*Kubernetes waits 50 s/],
  ["7/8 The store loses its leader", /^down$/, /became the store's leader/],
  ["8/8 Two stores of three, then one", /that run: 1 of 3/, /Kubernetes API: \d+ of .* failed/],
];

await using browser = await launch();
await using admin = await Visitor.at(given("LINK"), browser);
const { page } = admin;
await page.setViewportSize({ width: 1280, height: 720 });
const pictures = Deno.env.get("PICTURES");
const tour = admin.find("region", "Tour");
const zones = admin.find("region", "Zones");
const picture = (name: string) => pictures && page.screenshot({ path: `${pictures}/${name}.png` });

async function press(button: string, place: string): Promise<void> {
  await admin.click(place);
  await admin.click(`${button} ${place}`);
}

async function matchesApi(): Promise<void> {
  const lines = (...words: string[]) => words.filter((each) => each !== "").sort().join();
  for (let tries = 1;; tries++) {
    const shown = await zones.locator(".pod").evaluateAll((pods) =>
      pods.map((pod) => `${pod.getAttribute("title")}@${pod.closest(".node")?.getAttribute("aria-label")}`)
    );
    const listed = kubectl("get pods -o", 'jsonpath={range .items[*]}{.metadata.name}{"@"}{.spec.nodeName}{" "}{end}');
    if (lines(...shown) === lines(...listed.split(" "))) return;
    assert.ok(tries < 20, `the map has ${shown}, and the API ${listed}`);
    await page.waitForTimeout(500);
  }
}

try {
  await admin.sees(/\d+ req\/s/, zones);
  await picture("0");
  for (const [i, [title, moment, summary]] of steps.entries()) {
    await page.keyboard.press("ArrowRight");
    await admin.sees(title, tour);
    await admin.sees(
      moment,
      i === 2 || i === 3 || i === 5 || i === 6 ? zones : page.locator(".account li:nth-child(-n+5)"),
    );
    if (i === 3) await zones.getByText("thumbs v1").nth(2).waitFor();
    if (pictures && i !== 4) await page.waitForTimeout(i < 2 ? 500 : 3_500);
    await picture(`${i + 1}`);
    await admin.sees(/^(Done|Failed)$/, tour);
    assert.match(await tour.innerText(), /Done/);
    assert.match(await tour.locator(".conclusion").innerText(), summary);
    await matchesApi();
    const bottom = await page.locator(".stage").evaluate((stage) => stage.getBoundingClientRect().bottom + scrollY);
    assert.ok(bottom <= 720, `the map ends at ${bottom}`);
    console.log(`${Math.round(performance.now() / 1000)} s: ${title}`);
  }

  await press("Cut off", "zone-a");
  await admin.sees("worker-1 is NotReady", page.locator(".account li:nth-child(-n+8)"));
  await admin.audit();
  await admin.sees(/^Cut off$/, admin.find("group", "worker-1").locator("header"));
  await press("Heal", "zone-a");
  await admin.sees("worker-1 is Ready again", page.locator(".account li:nth-child(-n+8)"));
  const withData = { spec: { template: { spec: { volumes: [{ name: "data", emptyDir: {} }] } } } };
  kubectl("create deployment cache --replicas=0 --image=sauropod.dev/echo:1");
  kubectl("patch deployment cache -p", JSON.stringify(withData));
  kubectl("patch deployment cache -p", '{"spec":{"replicas":1,"template":{"spec":{"nodeName":"worker-3"}}}}');
  await admin.sees(/^Pod cache v/, admin.find("group", "worker-3"));
  const question = page.waitForEvent("dialog").then(async (dialog) => (await dialog.dismiss(), dialog.message()));
  await press("Drain", "zone-c");
  assert.match(await question, /The emptyDir data of cache-\S+ will be lost/);
  kubectl("delete deployment cache --cascade=foreground");
  assert.equal(kubectl("get node worker-3 -o jsonpath={.spec.unschedulable}"), "");
  await press("Drain", "zone-c");
  await admin.find("group", "worker-3").locator(".pod").first().waitFor({ state: "detached" });
  assert.equal(kubectl("get node worker-3 -o jsonpath={.spec.unschedulable}"), "true");
  await press("Heal", "zone-c");
  await admin.sees("0 cordoned");

  kubectl("create serviceaccount guest");
  await using guest = await admin.stranger();
  await guest.signIn(kubectl("create token guest"));
  await guest.sees('cannot list resource "components"');
  for (const body of [{ action: "tour", target: "0" }, { action: "kill", target: "zone=zone-a" }]) {
    assert.equal(await guest.tries("POST", "faults", body), 403);
  }

  await page.route("**/plane", (route) => route.abort());
  await admin.sees("this is the last known state");
  await admin.sees("8/8", tour);
  await page.unroute("**/plane");
  const { story } = await page.waitForResponse("**/plane").then((response) => response.json());
  console.log(`${story.traffic[0].ok} succeeded, ${story.traffic[0].failed} failed`);
  for (const [theme, language] of [["dark", "en"], ["dark", "zh"], ["light", "zh"]] as const) {
    await page.evaluate((items) => Object.entries(items).forEach((each) => localStorage.setItem(...each)), {
      theme,
      language,
    });
    await page.reload();
    await page.locator(".requests").first().waitFor();
    await page.locator(".pod").first().waitFor();
    await admin.audit();
    await picture(`${theme}-${language}`);
  }
} catch (error) {
  await picture("failure");
  console.error(error, `\nThe page:\n${await page.locator(".stage").innerText()}`);
  Deno.exitCode = 1;
}
