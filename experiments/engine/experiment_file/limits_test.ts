/** Each pair of files differs in one thing, which the manual allows in the first and refuses in the second. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { requireSound } from "../pipeline.ts";
import { groupsOf } from "../plan/runs.ts";
import type { System } from "../recording/rows.ts";
import { readExperiment } from "./read.ts";

const examples = fileURLToPath(new URL("../../../examples/experiments/", import.meta.url));
const header = "apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\n";
const defaults = {
  cluster: "{ workers: 2, manifests: [../hello.yaml] }",
  traffic: "[{ api: true }]",
  steps: "[{ kill: leader }]",
};

type Fields = Readonly<Record<string, string>>;

async function check(fields: Fields, system: System = "live"): Promise<void> {
  const lines = Object.entries({ ...defaults, ...fields }).map(([name, value]) => `${name}: ${value}\n`);
  const experiment = await readExperiment(header + lines.join(""), `${examples}a.yaml`);
  await requireSound(experiment, groupsOf(experiment, [system]));
}

const traffic = (items: string) => ({ traffic: `[${items}]` });
const steps = (items: string) => ({ steps: `[${items}]` });
const hello = (fields: string) => traffic(`{ service: hello, ${fields} }`);
const times = (count: number, item: string) =>
  Array.from({ length: count }, (_, i) => item.replace("#", `${i}`)).join();
const on = (kind: string, fields: Fields) => ({ subject: `{ kind: ${kind} }`, cluster: "{}", ...fields });
const found = (name: string) => ({ targets: `{ ${name}: { run: [true] } }` });

const pairs: readonly (readonly [allowed: Fields, refused: Fields, message: RegExp, system?: System])[] = [
  [traffic(times(200, "{ lease: a# }")), traffic(times(201, "{ lease: a# }")), /the limit is 200/],
  [steps(times(500, "{ sleep: 1ms }")), steps(times(501, "{ sleep: 1ms }")), /the limit is 500/],
  [{ rounds: "200" }, { rounds: "201" }, /rounds/],
  [{ repeat: "1" }, { repeat: "0" }, /repeat/],
  [hello("rate: 2000rps"), hello("rate: 2001rps"), /rate/],
  [hello("retries: 10"), hello("retries: 11"), /retries/],
  [hello("method: DELETE"), hello("method: CONNECT"), /Not a method/],
  [hello("headers: { x-a: b }"), hello("headers: { 'x a': b }"), /not the name of a header/],
  [hello("headers: { host: b }"), hello("headers: { Connection: close }"), /follows from body and keepAlive/],
  [hello("protocol: https"), hello("ca: ../hello.yaml"), /ca needs protocol: https/],
  [hello("protocol: https"), hello("protocol: https, ca: ../hello.yaml"), /has no certificate/],
  [hello("protocol: tcp"), hello("protocol: tcp, keepAlive: true"), /sends no request/, "virtual"],
  [hello("protocol: tcp"), hello("protocol: tcp, path: /a"), /sends no request/, "virtual"],
  [hello("protocol: tcp"), hello("protocol: tcp, headers: { a: b }"), /sends no request/, "virtual"],
  [hello("keepAlive: true"), hello("via: nodes"), /needs --virtual/],
  [traffic("{ store: true, window: 1s }"), traffic("{ store: true, window: 999ms }"), /from 1s to 1m/],
  [traffic("{ store: { window: 1m } }"), traffic("{ store: { window: 61s } }"), /from 1s to 1m/],
  [traffic("{ controlPlane: true }"), traffic(times(2, "{ controlPlane: true, name: a# }")), /only one item/],
  [traffic("{ workload: deploy/hello }"), traffic("{ workload: deploy/absent }"), /has no Deployment/],
  [hello("name: a"), traffic("{ ingress: hello }"), /has no Ingress/],
  [on("store", traffic("{ store: true }")), on("store", {}), /has no API/],
  [
    on("etcd", traffic("{ store: true }")),
    on("etcd", traffic("{ store: true, window: 2s }")),
    /not checked in windows/,
  ],
  [steps("{ sleep: 1s }"), steps(""), /needs steps/],
  [{ setup: "[{ sleep: 1s }]" }, { setup: "[{ sleep: 1s }, { nemesis: 1s }]" }, /belongs in steps/],
  [
    steps("{ wait: deploy/hello, condition: A=False }"),
    steps("{ wait: deploy/hello, condition: A=B=C }"),
    /Not a cond/,
  ],
  [
    steps("{ wait: deploy/hello, replicas: 1 }"),
    steps("{ wait: deploy/hello, replicas: 1, condition: A }"),
    /not both/,
  ],
  [steps("{ kill: leader-of/scheduler }"), steps("{ kill: leader-of/apiserver }"), /needs one of/],
  [
    { cluster: "{ controlPlanes: 3 }", ...steps("{ kill: follower-of/store }") },
    { cluster: "{ controlPlanes: 1 }", ...steps("{ kill: follower-of/store }") },
    /only one store/,
  ],
  [steps('{ run: ["a"] }'), steps('{ run: [a, "b\\0"] }'), /NUL/],
  [found("db-1"), found("Primary"), /only lower-case letters/],
  [
    traffic("{ pod: { image: a, files: [db.yaml, zone.yaml] } }"),
    traffic("{ pod: { image: a, files: [db.yaml, ./db.yaml] } }"),
    /two files with the name db.yaml/,
  ],
  [{ vary: "{ cluster.workers: [1] }" }, { vary: "{ cluster.workers: [] }" }, /needs a list of values/],
  [{ seed: "1" }, { seed: "1\n---\nkind: Experiment" }, /one file is one experiment/],
  [{ cluster: "{ from: ../shop-cluster.yaml }" }, { cluster: "{ from: ../hello.yaml }" }, /has no Node/, "virtual"],
];

Deno.test("an experiment file is accepted up to each limit and rule, and refused beyond it", async () => {
  const wrong: string[] = [];
  for (const [allowed, refused, message, system] of pairs) {
    const refusalOf = (fields: Fields) => check(fields, system).then(() => "", (error: Error) => error.message);
    const first = await refusalOf(allowed);
    if (first !== "") wrong.push(`${message} refuses too much: ${first}`);
    const second = await refusalOf(refused);
    if (!message.test(second)) wrong.push(`${message} does not match "${second}"`);
  }
  assert.deepEqual(wrong, []);
});
