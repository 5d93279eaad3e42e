import assert from "node:assert/strict";
import { contentTypeOf } from "../../addons/dashboard/core/content_types.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { browserNames, findBrowser } from "../sim/browser/browsers.ts";
import { inBrowser } from "../long/browser.ts";

/** Serves a directory below /class/, as a plain file server would. */
function serveFiles(directory: string): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async ({ url }) => {
    const name = /^\/class\/([\w.-]*)$/.exec(new URL(url).pathname)?.[1];
    const file = name === "" ? "index.html" : name;
    const bytes = file === undefined ? null : await Deno.readFile(`${directory}/${file}`).catch(() => null);
    if (bytes === null) return new Response(null, { status: 404 });
    return new Response(bytes, { headers: { "content-type": contentTypeOf(file ?? "") ?? "text/plain" } });
  });
}

for (const name of browserNames) {
  const program = await findBrowser(name);
  const title =
    `the exported demo plays its course and tour in ${name}, with its controls, a link, commands and the survey`;
  testWith([program ?? name], title, async () => {
    await using test = await TestHome.make();
    await test.clusterOk("demo", "--export", `${test.home}/site`);
    await using server = serveFiles(`${test.home}/site`);
    const LINK = `http://127.0.0.1:${server.addr.port}/class/`;
    const env = { ...test.env, LINK, ...name === "firefox" && { FIREFOX: program ?? "" } };
    for (const program of [["site.ts"], ["saved_work.ts"], ["pictures.ts", name === "firefox" ? "zh" : "en"]]) {
      assert.equal(succeeded(await inBrowser(program, env)), "");
    }
  });
}
