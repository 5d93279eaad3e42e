import assert from "node:assert/strict";
import fc from "fast-check";
import { createRestClient } from "../../client/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { openTrace } from "./input/trace.ts";
import { recordTrace } from "./record.ts";
import { gangReferenceOf, RecordedGangs } from "./record_gangs.ts";

const at = (seconds: number) => new Date(1e12 + 1_000 * seconds).toISOString();

/** Each returns the API group and the spec of a gang's object, and the metadata of its pods. */
const spellings = {
  volcano: (name: string, minMember: number) =>
    ["scheduling.volcano.sh", { minMember, queue: "q" }, {
      annotations: { "scheduling.k8s.io/group-name": name },
    }] as const,
  coscheduling: (name: string, minMember: number) =>
    ["scheduling.x-k8s.io", { minMember }, { labels: { "scheduling.x-k8s.io/pod-group": name } }] as const,
  kueue: (_: string, minCount: number) =>
    ["kueue.x-k8s.io/v1beta1", { queueName: "q", podSets: [{ count: 9, minCount }] }, {}] as const,
};

interface Job {
  readonly system: keyof typeof spellings;
  readonly namespace: string;
  readonly size: number;
  readonly minPods: number;
  /** How the first two pods were before the others were created. */
  readonly earlier?: "Failed" | "Succeeded" | "terminating";
}

/** Each job is submitted at the second of its index, and its pods are created 100 s later. */
function record(jobs: readonly Job[], isForbidden = false) {
  const served = jobs.flatMap(({ system, namespace, size, minPods, earlier }, i) => {
    const name = `j${i}`;
    const [path, spec, marks] = spellings[system](name, minPods);
    const shared = { namespace, ownerReferences: [{ kind: "Job", name, uid: name, controller: true }] };
    const deletion = earlier === "terminating" && { deletionTimestamp: at(360), deletionGracePeriodSeconds: 300 };
    const end = !deletion &&
      { status: { phase: earlier, containerStatuses: [{ state: { terminated: { finishedAt: at(60) } } }] } };
    const pods = Array.from({ length: size }, (_, k) => {
      const metadata = {
        ...shared,
        ...marks,
        name: `${name}-${k}`,
        uid: `${name}-${k}`,
        creationTimestamp: at(100 + i),
      };
      const pod = { path: "v1/pods", metadata, spec: { containers: [] } };
      return earlier && k < 2
        ? { ...pod, ...end, metadata: { ...metadata, ...deletion, creationTimestamp: at(50) } }
        : pod;
    });
    return [{ path, metadata: { ...shared, name, creationTimestamp: at(i) }, spec }, ...pods];
  });
  const client = createRestClient((url) => {
    const items = served.filter(({ path }) => url.includes(path));
    const code = !url.includes("/apis/") ? 200 : isForbidden ? 403 : items.length > 0 ? 200 : 404;
    const body = code === 200 ? { metadata: {}, items } : { kind: "Status", code, message: "no" };
    return Promise.resolve(Response.json(body, { status: code }));
  }, { encoding: "json", userAgent: "test" });
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  return recordTrace(client, { forMs: 0, signal: new AbortController().signal }, platform);
}

Deno.test("a recorded trace reads back with each job's gang, minimum, queue and time of submission", async () => {
  const job = fc.record({
    system: fc.constantFrom("volcano", "coscheduling", "kueue"),
    namespace: fc.constantFrom("a", "b"),
    size: fc.integer({ min: 3, max: 5 }),
    minPods: fc.integer({ min: 1, max: 3 }),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(job, { minLength: 1 }), async (jobs) => {
      const { files, notes } = await record(jobs);
      const { pods, reading } = openTrace(files["pods.csv"], { file: "a" }).read([]);
      const seconds = jobs.map(({ system }, i) => system === "coscheduling" ? 100 + i : i);
      const expected = jobs.flatMap(({ system, namespace, size, minPods }, i) => {
        const user = system === "coscheduling" ? namespace : `${namespace}/q`;
        return Array(size).fill([
          `${namespace}.j${i}`,
          user,
          minPods,
          1_000 * ((seconds[i] ?? 0) - Math.min(...seconds)),
        ]);
      });
      const found = Array.from(
        { length: pods.count },
        (_, i) => [pods.rowAt?.(i).job, pods.rowAt?.(i).user, pods.minPodsAt?.(i), pods.arrivalAt?.(i)],
      );
      assert.deepEqual(found.sort(), expected.sort());
      assert.deepEqual([...notes, ...reading.warnings], []);
    }),
    { seed: 1, numRuns: 25 },
  );
});

Deno.test("a recording names the gangs whose minimum it could not read, and the queued jobs that have no pods", async () => {
  const job = { system: "volcano", namespace: "a", size: 2, minPods: 1 } as const;
  assert.match((await record([job], true)).notes.join(), /unknown minimum.*: 1.*podgroups.scheduling.volcano.sh/);
  assert.match((await record([job, { ...job, size: 0 }])).notes.join(), /without pods.*: 1/);
});

Deno.test("a PodGroup that is created again under its name is another gang", () => {
  const gangs = new RecordedGangs();
  for (const time of [0, 10]) {
    gangs.add("volcano", { metadata: { namespace: "a", name: "g", uid: `${time}`, creationTimestamp: at(time) } });
  }
  const [, , marks] = spellings.volcano("g", 1);
  const pods = [5, 15].map((time) => ({ metadata: { ...marks, namespace: "a", creationTimestamp: at(time) } }));
  assert.deepEqual(pods.map((pod) => gangs.gangOf(gangReferenceOf(pod))?.name), ["a.g", "a.g#2"]);
});

Deno.test("the pods that replace a gang's victims are another attempt, and no larger gang", async () => {
  for (const earlier of ["Failed", "terminating", "Succeeded"] as const) {
    const { files, notes } = await record([{ system: "coscheduling", namespace: "a", size: 4, minPods: 2, earlier }]);
    const later = earlier === "Succeeded" ? "a.j0" : "a.j0/2";
    assert.deepEqual(files["pods.csv"].match(/a\.j0[^,]*/g), ["a.j0", "a.j0", later, later]);
    assert.equal(/later attempts.*: 1/.test(notes.join()), earlier !== "Succeeded");
  }
});
