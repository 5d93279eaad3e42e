import assert from "node:assert/strict";
import { stringify } from "yaml";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import type { ExperimentReport } from "../../experiments/engine/analysis/report.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { createTestAuthority } from "../../platform/deno/test_certificates.ts";
import { TestHome } from "../e2e/harness.ts";

const image = "sauropod.dev/host:1";

/** It acknowledges every number, and reads back all but 2 and 3. `END` replaces that. */
const writer = `trap 'stop=1' TERM
n=0
while [ -z "$stop" ] && [ $n != "$LAST" ]; do n=$((n + 1)); echo "ok $n $SERVER"; sleep 0.1; done
eval "$END"
seq $n | grep -vx '[23]' | sed 's/^/has /'
`;

/** It accepts only the test's POST, and refuses every third one of a sender that asks for it. */
const server = `
const { cert, key } = JSON.parse(Deno.env.get("IDENTITY"));
let count = 0;
Deno.serve({ port: 8443, cert, key, onListen: () => console.log("<listening>") }, async (request) => {
  if (request.method !== "POST" || await request.text() !== '{"n":"é"}') return new Response("", { status: 400 });
  const mode = request.headers.get("x-mode");
  return new Response("", { status: mode === "steady" || mode === "flaky" && ++count % 3 > 0 ? 200 : 503 });
});
Deno.addSignalListener("SIGTERM", () => Deno.exit());`;

function manifests(identity: object): string {
  const container = {
    name: "main",
    image,
    command: ["/sauropod/deno", "eval", server],
    env: [{ name: "IDENTITY", value: JSON.stringify(identity) }, { name: "DENO_DIR", value: "/tmp/deno" }],
    readinessProbe: { tcpSocket: { port: 8443 }, periodSeconds: 1 },
  };
  const template = { metadata: { labels: { app: "shop" } }, spec: { nodeName: "worker-1", containers: [container] } };
  const metadata = { name: "shop" };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { selector: { matchLabels: { app: "shop" } }, template },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: { app: "shop" }, ports: [{ port: 8443 }] } },
  ].map((each) => stringify(each)).join("---\n");
}

asRootInOwnNetwork(import.meta.url, () => {
  Deno.test("an experiment runs the user's own clients and checks", async (t) => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    const authority = await createTestAuthority("shop");
    await Deno.writeTextFile(`${test.home}/ca.crt`, authority.ca);
    await Deno.writeTextFile(`${test.home}/writer.sh`, writer);
    await test.clusterOk("up", "--control-planes", "1", "--workers", "2");
    await test.apply(manifests(await authority.issue("shop", { names: ["shop"] })));
    await test.ok("create", "job", "good", `--image=${image}`, "--", "true");
    await test.ok("wait", "--for=condition=Available", "deployment/shop", "--timeout=60s");
    const out = `${test.home}/out`;

    async function run(fields: object): Promise<ExperimentReport & { code: number }> {
      const file = `${test.home}/experiment.json`;
      await Deno.writeTextFile(file, JSON.stringify({ ...experimentFormat, ...fields }));
      const ran = await test.cluster(["chaos", "run", file, "-o", "json", "--out", out], { timeoutMs: 180_000 });
      assert.ok(ran.stdout.startsWith("{"), ran.stderr);
      return { ...JSON.parse(ran.stdout), code: ran.code };
    }

    await t.step(
      "lost counts the writes that are not read back, and is unknown if the client did not read",
      async () => {
        const client = (name: string, env: object, from?: string) => ({
          name,
          from,
          pod: { image, command: ["sh", "writer.sh"], files: ["writer.sh"], env },
        });
        const post = { service: "shop", protocol: "https", body: '{"n":"é"}', rate: 10 };
        const report = await run({
          targets: { shop: { exec: "deployment/shop", command: "hostname" } },
          traffic: [
            client("near", { SERVER: "a" }, "node-of/found/shop"),
            client("cut-off", { SERVER: "b" }, "worker-2"),
            client("silent", { END: "exit 0" }),
            client("dying", { LAST: "4", END: "echo out of luck; exit 7" }),
            { name: "load", pod: { image, command: "trap 'echo 9 requests; exit 0' TERM; sleep 999 & wait" } },
            { name: "failing", pod: { image, command: "exit 3" } },
            { ...post, name: "outside", ca: "ca.crt", headers: { "X-Mode": "flaky" }, retries: 10, timeout: "5s" },
            {
              ...post,
              name: "inside",
              ca: "ca.crt",
              headers: { "X-Mode": "steady" },
              retries: 1,
              from: "worker-2",
            },
          ],
          steps: [
            { partition: ["worker-2", "worker-1"], for: "5s" },
            { exec: "found/shop", command: ["sh", "-c", 'test "$0" = "a b"', "a b"] },
            { run: 'test -f writer.sh && grep -q server "$KUBECONFIG"' },
            { wait: "job/good" },
            { drain: "worker-2" },
            { settle: "1s" },
          ],
          expect: { lost: 2 },
        });
        const [result] = report.runs;
        assert.ok(result);
        const traffic = Object.fromEntries(result.traffic.map((each) => [each.name, each]));
        assert.equal(report.code, 4);
        assert.deepEqual(result.problems, [
          'silent: lost is unknown, because it printed no line "has ID" after SIGTERM',
          "dying: lost is unknown, because it ended with exit code 7: out of luck",
          "failing: it ended with exit code 3",
        ]);
        assert.deepEqual(report.expectations.map(({ traffic, worst, ok }) => [traffic, worst, ok]), [
          ["near", 2, true],
          ["cut-off", 2, true],
          ["silent", null, false],
          ["dying", null, false],
        ]);
        assert.equal(traffic["near"]?.client?.node, "worker-1");
        assert.deepEqual(result.twoWriters?.[0]?.servers, ["a", "b"]);
        assert.equal(result.checks.length, 4, `${result.checks}`);
        assert.deepEqual(traffic["outside"]?.errors, {});
        const inside = traffic["inside"];
        assert.ok(inside && inside.failed > 0 && inside.failed < inside.requests, JSON.stringify(inside?.errors));
        assert.deepEqual(
          (await Deno.readTextFile(`${out}/lost.csv`)).match(/^1,[\w-]+,\d+/gm),
          ["1,near,2", "1,near,3", "1,cut-off,2", "1,cut-off,3"],
        );
        const log = result.logs.find(({ source }) => source.startsWith("pod/shop-"));
        assert.match(await Deno.readTextFile(`${out}/${log?.file}`), /^ *-\d+\.\d{3} <listening>$/m);
        assert.match(await Deno.readTextFile(`${out}/report.html`), /9 requests/);
        assert.doesNotMatch(await test.ok("get", "pods,configmaps", "-l", "sauropod.dev/client"), /near|inside/);
      },
    );

    await t.step("a command's exit code is the verdict, and one that hangs is ended with its children", async () => {
      const failed = await run({ steps: [{ exec: "service/shop", command: "echo no rows >&2; exit 5" }] });
      assert.equal(failed.code, 4);
      assert.match(failed.runs[0]?.problems[0] ?? "", /it exited with 5: no rows$/);
      const late = await run({ steps: [{ run: "sleep 999 & echo $! >pid; wait", timeout: "1s" }] });
      assert.match(late.runs[0]?.problems[0] ?? "", /it has not ended after 1s$/);
      const pid = (await Deno.readTextFile(`${test.home}/pid`)).trim();
      assert.equal(await Deno.readTextFile(`/proc/${pid}/cmdline`).catch(() => ""), "");
    });
  });
});
