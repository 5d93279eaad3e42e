import assert from "node:assert/strict";
import { testWith } from "../../platform/deno/test_tools.ts";
import { scratchDirectory } from "../../tools/site/scratch.ts";
import { run, succeeded } from "../e2e/harness.ts";
import { chromium, inBrowser } from "../long/browser.ts";
import { serveDirectory } from "../long/static_server.ts";

testWith([chromium ?? "chromium"], "the whole site works below a base path, and asks no other site", async () => {
  await using scratch = await scratchDirectory();
  const out = `${scratch.path}/a/b`;
  succeeded(await run(Deno.execPath(), ["task", "site", "--base", "/a/b", "--out", out], { timeoutMs: 600_000 }));
  assert.match(await Deno.readTextFile(`${out}/demo/LICENSES.txt`), /The Kubernetes Authors.*==== preact /s);
  await using server = serveDirectory(scratch.path);
  succeeded(await inBrowser(["manual_site.ts"], { LINK: `${server.origin}/a/b/` }));
});
