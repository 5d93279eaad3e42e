import assert from "node:assert/strict";
import { testWith } from "../../platform/deno/test_tools.ts";
import { findKubectl, succeeded, TestHome } from "../e2e/harness.ts";
import { chromium, inBrowser, servePage } from "../long/browser.ts";

const title = "the whole demo tour runs in a browser, and the page's numbers match the API and the recorded requests";

testWith([chromium ?? "chromium"], title, async () => {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "auto" });
  const out = `${test.home}/recording`;
  let printed: string;
  {
    await using demo = await servePage(["demo", "--url", `--out=${out}`, "--wait=3m"], test.env);
    const KUBECONFIG = `${test.home}/clusters/demo/kubeconfig`;
    printed = succeeded(
      await inBrowser(["demo.ts"], { ...test.env, KUBECONFIG, LINK: demo.link, KUBECTL: await findKubectl() }),
    );
  }
  const [ok = 0, failed = 0] = [/(\d+) succeeded/, /(\d+) failed/].map((each) => Number(each.exec(printed)?.[1]));
  // The recording went on after the page was read.
  const recorded = (await Deno.readTextFile(`${out}/requests.csv`)).split("\n")
    .filter((line) => line.startsWith("1,service/web,")).slice(0, ok + failed);
  assert.deepEqual([recorded.length, recorded.filter((line) => line.includes(",false,")).length], [
    ok + failed,
    failed,
  ]);
  assert.equal(succeeded(await test.cluster(["list", "-o", "json"])).trim(), "[]");
});
