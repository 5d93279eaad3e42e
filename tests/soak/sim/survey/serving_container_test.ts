/** The pod that declares its port judges the same pod without that declaration. */
import assert from "node:assert/strict";
import { prng } from "../../../../base/prng.ts";
import { plainCluster } from "../../../../experiments/survey/of_files.ts";
import { surveyOfText } from "../../../../experiments/survey/of_text.ts";
import { manifestText } from "../../../kit/objects.ts";
import { runWith } from "../../../sim/virtual_experiment.ts";

function application(containers: readonly object[]): object[] {
  const metadata = { name: "web" };
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers } };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

const server = { name: "server", image: "a", readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 2 } };
const other = { name: "other", image: "a" };

Deno.test("requests to an undeclared port fail as if the container that probes it declared it, and the report says so", async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const random = prng(seed);
    const hook = () => random.int(2) === 0 ? {} : { lifecycle: { preStop: { sleep: { seconds: 1 + random.int(9) } } } };
    const own = { ...server, ...hook() };
    const others = [{ ...other, ...hook(), ports: random.int(2) === 0 ? [] : [{ containerPort: 81 }] }];
    const at = random.int(2);
    const run = async (ports: readonly object[]) => {
      const containers = [...others.slice(0, at), { ...own, ports }, ...others.slice(at)];
      const { expectations, assumptions } = await runWith(application(containers), (file) => ({
        cluster: { workers: 2, manifests: [file] },
        traffic: [{ service: "web", rate: "100rps" }],
        steps: [{ restart: "deployment/web" }],
        expect: { failed: "0%" },
      }));
      const isStated = assumptions.some(({ assumed }) => assumed.includes("server is taken to listen on port 80"));
      return { holds: expectations.map(({ ok }) => ok), isStated };
    };
    const holds = [own.lifecycle !== undefined];
    assert.deepEqual(await run([{ containerPort: 80 }]), { holds, isStated: false }, `seed ${seed}`);
    assert.deepEqual(await run([]), { holds, isStated: true }, `seed ${seed}`);
  }
});

Deno.test("the survey adds the hook to the container that probes an undeclared port", async () => {
  const cluster = await plainCluster({ controlPlanes: 1, workers: 2, zones: 2, timers: "upstream" });
  const { signal } = new AbortController();
  const options = { name: "a.yaml", cluster, version: "1", seed: 1, signal, onProgress() {} };
  assert.match(await surveyOfText(manifestText(application([other, server])), options), /name: server\n/);
});
