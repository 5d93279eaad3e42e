/** Tests what a run does before its traffic starts. A transport stands for an operator and its webhook. */
import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { defineResource, pods } from "../../api/resources.ts";
import type { Subject } from "../../experiments/engine/subjects/subject.ts";
import { widget, widgets } from "../fuzz/definition.ts";
import { deployment, objectOf } from "../kit/objects.ts";
import { dial, run, steady } from "./scripted_client.ts";
import { runWith, withManifest } from "./virtual_experiment.ts";

const cluster = { controlPlanes: 1, workers: 1, timers: "upstream" };
const traffic = [{ workload: "deployment/web", rate: 10 }];
const steps = [{ sleep: "1s" }];
const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
const versions = [{ name: "v1", served: true, storage: true, schema }];
const definition = { ...widgets, spec: { ...widgets.spec, versions } };
const info = defineResource("example.com", "v1", "Widget", "widgets", { namespaced: true });

/** The webhook answers 20 s after its Deployment is applied. The widget is unready 40 s later, and ready after 90 s. */
async function runOperator(fields: object) {
  const states: string[] = [];
  function replace({ transport, client, platform: { clock, timers } }: Subject): Partial<Subject> {
    let servesAtMs = Infinity;
    const report = (status: string) => () => {
      states.push(status);
      const conditions = [{ type: "Ready", status, message: "as it says" }];
      void client.patch(info, { name: "f", namespace: "default" }, "merge", { status: { conditions } });
    };
    return {
      dial,
      async transport(path, request) {
        if (path.includes("/deployments/web")) servesAtMs = clock.monotonic() + 20_000;
        if (path.includes("/widgets/f")) {
          if (clock.monotonic() < servesAtMs) {
            return Response.json({ message: 'failed calling webhook "a": no endpoints' }, { status: 500 });
          }
          timers.schedule(40_000, report("False"));
          timers.schedule(90_000, report("True"));
        }
        return await transport(path, request);
      },
    };
  }
  const { report } = await withManifest(
    [widget, definition, deployment("web")],
    (file) =>
      run(steady, { cluster: { ...cluster, manifests: [file] }, traffic, steps, expect: {}, ...fields }, { replace }),
  );
  return { states, problems: report.runs[0]?.problems, caveats: report.caveats };
}

Deno.test("a run applies a custom resource once its webhook answers, and waits for a Ready condition that comes late", async () => {
  assert.deepEqual(await runOperator({}), { states: ["False", "True"], problems: [], caveats: [] });
});

Deno.test("a wait step takes any object's condition, and says what it found instead", async () => {
  const { problems } = await runOperator({
    setup: [
      { wait: "deploy/web", condition: "available" },
      { wait: "crd/widgets.example.com", condition: "Established" },
      { wait: "Widget/default/f", condition: "Ready=False" },
      { wait: "widgets.example.com/f", condition: "Ready", timeout: "5s" },
    ],
  });
  assert.match(
    `${problems}`,
    /^nothing was measured: line 1: wait widgets.example.com\/f: .*5s: Ready is False: as it says$/,
  );
});

Deno.test("setup steps come before the traffic, and are no steps of the report", async () => {
  const report = await runWith([deployment("web")], (file) => (
    { cluster, containers: { start: "40s" }, setup: [{ apply: file }], traffic, steps, expect: { failed: "0%" } }
  ));
  assert.deepEqual([report.verdict, report.runs[0]?.steps.map(({ kind }) => kind)], ["green", ["sleep"]]);
});

Deno.test("a run waits for a bare pod, and goes on with a caveat if that cannot start", async () => {
  const containers = [{ name: "c", image: "a", readinessProbe: { tcpSocket: { port: 80 } } }];
  const objects = [
    objectOf("v1", "Pod", "stuck", {
      spec: { containers },
      metadata: { annotations: { "sauropod.dev/start-time": "1h" } },
    }),
    objectOf("v1", "Pod", "db", { spec: { containers } }),
  ];
  const report = await runWith(objects, (file) => ({
    cluster: { ...cluster, manifests: [file] },
    containers: { start: "60s" },
    steps: [{ wait: "pod/db", timeout: "2s" }, { delete: "pod/db" }],
  }));
  assert.deepEqual(report.runs[0]?.problems, []);
  assert.match(`${report.caveats}`, /^The steps began although pod\/stuck was not ready/);
});

Deno.test("a client's pod gets its envFrom", async () => {
  const envFrom = [{ prefix: "PG", secretRef: { name: "a", optional: true } }, {
    configMapRef: { name: "b", optional: true },
  }];
  let seen: unknown;
  await run(steady, { traffic: [{ pod: { image: "a", envFrom } }] }, {
    replace({ client, platform }) {
      platform.timers.schedule(3_000, async () => {
        const { items } = await client.list<Pod>(pods, { namespace: "default" });
        seen = items[0]?.spec?.containers[0]?.envFrom;
      });
      return {};
    },
  });
  assert.deepEqual(seen, envFrom);
});

Deno.test("the command of a found target is tried again, and its last failure is reported", async () => {
  let attempts = 0;
  const webSocket = () => Promise.reject(new Error(`attempt ${++attempts}`));
  const access = {
    kubeconfig: "",
    connect: () => ({ webSocket, [Symbol.dispose]() {} }),
    environment: () => ({}),
    runIfKilled: () => new AsyncDisposableStack(),
  };
  const { report } = await withManifest([deployment("web")], (file) =>
    run(steady, {
      cluster: { ...cluster, manifests: [file] },
      targets: { primary: { exec: "deployment/web", command: "true", timeout: "5s" } },
      traffic,
      expect: {},
      steps: [{ delete: "found/primary" }],
    }, { replace: () => ({ dial, access }) }));
  assert.ok(attempts >= 5 && attempts <= 7, `${attempts}`);
  assert.match(`${report.runs[0]?.problems}`, /found\/primary: cannot run a command/);
});
