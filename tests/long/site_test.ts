import assert from "node:assert/strict";
import { collectPages } from "../../tools/site/pages.ts";
import { scratchDirectory } from "../../tools/site/scratch.ts";
import { root, run, succeeded } from "../e2e/harness.ts";

Deno.test("the site's manual builds with sound links and its licences, and overwrites no directory", async () => {
  await using out = await scratchDirectory();
  const args = ["task", "--quiet", "site", "--manual-only", "--base", "/a/b/", "--out", out.path];
  assert.match(succeeded(await run(Deno.execPath(), args, { timeoutMs: 600_000 })), /links in \d{3} pages/);
  assert.match((await run(Deno.execPath(), args)).stderr, /is not an empty directory/);
  assert.match(await Deno.readTextFile(`${out.path}/NOTICE.txt`), /The Kubernetes Authors/);
  assert.match(await Deno.readTextFile(`${out.path}/LICENSES.txt`), /==== minisearch .*==== vitepress /s);
});

Deno.test("a broken link, a broken anchor and a resource of another site each fail the site's build", async () => {
  await using site = await scratchDirectory();
  await Deno.writeTextFile(`${site.path}/page.md`, "`[code](other.md)` [link](gone.md)");
  assert.throws(() => collectPages(site.path, ["page.md"]), /broken link gone\.md/);
  const links = ["./#here", "https://example.invalid/", "gone.html", "#gone", "/"].map((to) => `<a href="${to}"></a>`);
  await Deno.writeTextFile(`${site.path}/index.html`, `${links.join("")}<img id="here" src="//example.invalid/a.png">`);
  const args = ["run", "--allow-all", "--quiet", "--config=deno.json", "check_links.ts", site.path, "/base/"];
  const { code, stderr } = await run(Deno.execPath(), args, { cwd: `${root}tools/site/generator` });
  assert.equal(code, 1);
  assert.deepEqual(stderr.trim().split("\n"), [
    "index.html: gone.html does not exist",
    "index.html: #gone names no anchor",
    "index.html: / is outside the base path",
    "index.html: //example.invalid/a.png is loaded from another site",
  ]);
});
