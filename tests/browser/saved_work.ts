/** Checks that the exported demo at LINK keeps a reader's work, also without storage. PICTURES gets a screenshot of a pod. */
import assert from "node:assert/strict";
import { given, launch } from "./browser.ts";
import { markup, Visitor } from "./visitor.ts";

await using browser = await launch();
await using student = await Visitor.at(`${given("LINK")}#lesson=11`, browser);
const { page } = student;
const pictures = Deno.env.get("PICTURES");
const editor = page.getByLabel("YAML");
await page.setViewportSize({ width: 1280, height: 720 });

async function type(line: string): Promise<void> {
  if (!await page.getByLabel("Command").isVisible()) await student.click("Terminal");
  await page.getByLabel("Command").fill(line);
  // A user of a shell presses Tab, which must leave the focus where it is.
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
}

async function seesInFile(name: string, text: string): Promise<void> {
  await student.click("Manifests");
  await page.getByLabel("File").selectOption(name);
  await student.sees(text, editor);
  await student.click("Close");
}

await student.sees("a pod refuses connections on port 8000");
await page.locator(".pod").first().click();
await student.sees(/listens on .*:8080/, page.getByRole("dialog"));
await student.sees("Scheduled", page.getByRole("dialog"));
if (pictures) await page.screenshot({ path: `${pictures}/pod.png` });
await student.audit();
await student.click("Close");

// The shell changes a file that was edited before, and the editor follows.
await student.click("shop.yaml");
await student.append("kind: Deployment", " # first");
await page.getByLabel("File").selectOption("mine.yaml");
await editor.fill("# never applied");
await student.click("Close");
await type(
  `cat > note.yaml <<'END'\n# ${markup}\nEND\nsed -i 's/first/second/; s/8000/8080/' shop.yaml\nkubectl apply -f shop.yaml`,
);
await student.sees("Next lesson");
await student.audit();

await student.click("中文");
await student.sees("下一课");
assert.match(await page.title(), /学习/);
await student.click("English");
await student.click("Next lesson");
await student.sees("12/14");
await student.sees("✓", student.find("button", /^11\/14/));
await seesInFile("mine.yaml", "# never applied");
await student.click("Back");
await student.sees("Next lesson");
await seesInFile("shop.yaml", "# second");
await seesInFile("note.yaml", markup);

await student.click("Start over");
await student.click("Restart this step");
await student.sees("a pod refuses connections on port 8000");
await type("echo answer $((6*7)) >note.yaml; grep -c second shop.yaml; grep targetPort shop.yaml");
await student.sees(/0\s+targetPort: 8000/);

// A reload stays outside the course.
await student.click("Contents");
await student.click("Free practice");
await student.sees("Deployment api");
await type("kubectl scale deployment api --replicas 5");
await student.sees("5 ready, 5 desired");
await page.reload();
await student.sees("5 ready, 5 desired");
// Another step's shell has written a note.yaml too, which must survive this one.
await type("mkdir w; cd w\nvi ../note.yaml\ntr a-z A-Z <../note.yaml");
await editor.waitFor();
await page.keyboard.press("Tab");
await page.keyboard.type("typed in the editor");
await student.click("Close");
await student.sees("TYPED IN THE EDITOR");
// Unlike fill(), the keyboard reaches only a field that has both the focus and the selection.
await page.keyboard.press("Tab");
await page.keyboard.type("echo keys, $((6*7))\n");
await student.sees("keys, 42");
await type("vi ../own.txt");
await editor.fill("only here");
await student.click("Close");
await type("kubectl exec -it deployment/api -- sh");
await page.locator(".commands code", { hasText: "#" }).waitFor();
await student.click("Manifests");
await page.getByLabel("File").selectOption("app.yaml");
await student.click("Apply");
await student.sees("deployment.apps/api configured");
await type("cat note.yaml");
await student.sees("typed in the editor");
await page.goto(`${given("LINK")}#lesson=11`);
await student.sees("a pod refuses connections on port 8000");
await seesInFile("note.yaml", "answer 42");
await type("cat own.txt");
await student.sees("own.txt: No such file");
await student.click("Contents");
await student.click("Free practice");
await student.sees("Deployment api");

await type("for s in one two three four; do kubectl expose deployment web --name $s --port 8080; done");
await student.sees(/^Not plotted: .*one/);

// A link shows its own file, although the editor has another of that name.
const actions = JSON.stringify([{ kind: "command", line: "echo linked $((6*7)) >mine.yaml", atMs: 1 }]);
await page.goto(`${given("LINK")}#${new URLSearchParams({ lesson: "0", at: "500", actions })}`);
await student.sees("echo linked");
await type("cat mine.yaml");
await student.sees("linked 42");

// Another export starts its clusters anew, and keeps the files that the shell wrote.
await page.route("**/demo.json", async (route) => route.fulfill({ body: `${await (await route.fetch()).text()} ` }));
await page.reload();
await student.sees("This site has changed");
await page.goto(`${given("LINK")}#lesson=11`);
await student.sees("a pod refuses connections on port 8000");
await type("cat note.yaml");
await student.sees("answer 42");

await page.addInitScript(() =>
  Object.defineProperty(globalThis, "localStorage", {
    get() {
      throw new DOMException("Access is denied", "SecurityError");
    },
  })
);
page.on("dialog", (dialog) => dialog.accept());
await page.reload();
await student.sees("storage is full or disabled");
await type("echo answer $((6*7)) >a.txt; kubectl scale deployment web --replicas 4");
await student.sees("4 ready, 4 desired");
const [download] = await Promise.all([page.waitForEvent("download"), student.click("Download my work")]);
assert.match(await Deno.readTextFile(await download.path()), /kubectl scale.*answer 42/s);
await student.click("中文");
await student.sees("就绪 4，期望 4");
