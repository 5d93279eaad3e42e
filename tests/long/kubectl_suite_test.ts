import assert from "node:assert/strict";
import { run, succeeded } from "../e2e/harness.ts";
import { normalise, parseSession, rewritten } from "../e2e/kubectl_suite.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

Deno.test("recorded kubectl transcripts are parsed and rewritten correctly, with ages, IPs and generated names masked", () => {
  const text = "## Title\n$ a\nb\n----\nout\n\n$1.32 c\n----\n[exit 1]\n\n## More\n$ d\n----\n\n";
  const steps = parseSession(text);
  assert.deepEqual(steps.map(({ version, command, expected }) => [version, command, expected]), [
    ["", "a\nb", "out"],
    ["1.32", "c", "[exit 1]"],
    ["", "d", ""],
  ]);
  assert.match(rewritten(text, new Map([[2, "new"]])), /^## Title\n\$ a\nb\n----\nnew\n\n\$1.32 c\n----\n\[exit 1\]\n/);
  const seen = "NAME   AGE\nweb-get-v135   3m2s\n  ip: 127.1.2.3   default\nweb-6d4cf56db6-x7k2p";
  assert.equal(normalise(seen, "get-v135"), "NAME  AGE\nweb-$NS  <age>\n  ip: <ip>  default\nweb-<hash>-<id>");
});

/** `deno task test:long` runs this slice with the older kubectl; `deno task suite` runs everything with both. */
const olderSlice = ["apply", "rollout", "streams"];

testWith(
  ["curl"],
  "kubectl 1.35 and 1.32 get the same responses as from Kubernetes 1.36, command by command",
  async () => {
    const args = ["task", "--quiet", "suite", "--only-older", olderSlice.join()];
    const output = succeeded(await run(Deno.execPath(), args, { timeoutMs: 590_000 }));
    const counts = [...output.matchAll(/^kubectl 1\.3[52]: (\d+) commands$/gm)].map(([, count]) => Number(count));
    assert.ok(counts.length === 2 && Math.min(...counts) >= 90, output);
  },
);
