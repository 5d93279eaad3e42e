/** Compares the responses and the sequence of watch events for each kind of deletion and eviction. */
import { asRecord, getPath, type Json, text } from "../../api/json_value.ts";
import { compareResponses, compareValues, type Difference, separator } from "./compare.ts";
import { request } from "./requests/case.ts";
import type { ApiRequest, ApiResponse, Server } from "./servers.ts";
import type { Result, SuiteOptions } from "./suite.ts";

/** In paths and bodies, `$NS` is the case's namespace. */
interface Case {
  readonly name: string;
  /** These requests must succeed, and precede the watch. */
  readonly setUp: readonly ApiRequest[];
  readonly steps: readonly ApiRequest[];
  readonly watched: readonly Collection[];
}

interface Collection {
  readonly path: string;
  /** An object without its name. */
  readonly sample: Json;
}

const concurrency = 8;
const watchSeconds = 60;

const core = "/api/v1/namespaces/$NS";
const podSpec = { containers: [{ name: "c", image: "i" }], automountServiceAccountToken: false };
const pods: Collection = { path: `${core}/pods`, sample: { spec: podSpec } };
const configMaps: Collection = { path: `${core}/configmaps`, sample: {} };
const budgets: Collection = { path: "/apis/policy/v1/namespaces/$NS/poddisruptionbudgets", sample: {} };
const template = { spec: { ...podSpec, restartPolicy: "Never" } };
const jobs: Collection = { path: "/apis/batch/v1/namespaces/$NS/jobs", sample: { spec: { template } } };
const services: Collection = { path: `${core}/services`, sample: { spec: { clusterIP: "None" } } };
const claims: Collection = {
  path: `${core}/persistentvolumeclaims`,
  sample: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } },
};

const labels = { app: "web" };
const held = { finalizers: ["example.com/hold"] };

function create({ path, sample }: Collection, name: string, metadata: Json = {}, fields: Json = {}): ApiRequest {
  return request("POST", path, { ...sample, metadata: { name, labels, ...metadata }, ...fields });
}

function boundPod(phase: string, { name = "a", metadata = {} as Json, ready = "True", grace = 300 } = {}) {
  return [
    create(pods, name, metadata, { spec: { ...podSpec, nodeName: "n", terminationGracePeriodSeconds: grace } }),
    request("PATCH", `${pods.path}/${name}/status`, {
      status: { phase, conditions: [{ type: "Ready", status: ready }] },
    }),
  ];
}

const podStates: Readonly<Record<string, readonly ApiRequest[]>> = {
  "a running pod": boundPod("Running"),
  "an unready pod": boundPod("Running", { ready: "False" }),
  "a pending pod": boundPod("Pending", { ready: "False" }),
  "an unscheduled pod": [create(pods, "a")],
  "a succeeded pod": boundPod("Succeeded", { ready: "False" }),
  "a failed pod": boundPod("Failed", { ready: "False" }),
  "a pod without a grace period": boundPod("Running", { grace: 0 }),
  "a pod with a finalizer": boundPod("Running", { metadata: held }),
  "an unscheduled pod with a finalizer": [create(pods, "a", held)],
  "a terminating pod": [...boundPod("Running"), request("DELETE", `${pods.path}/a`)],
  "a terminating pod that has failed": [
    ...boundPod("Running"),
    request("DELETE", `${pods.path}/a`),
    request("PATCH", `${pods.path}/a/status`, { status: { phase: "Failed" } }),
  ],
};

/** Returns sequences of requests. No controller runs, so a patch removes the garbage collector's finalizers. */
function deletionsOf({ path }: Collection): Record<string, ApiRequest[]> {
  const remove = (options: Json = {}) => request("DELETE", `${path}/a`, options);
  const within = (gracePeriodSeconds: number) => remove({ gracePeriodSeconds });
  const release = request("PATCH", `${path}/a`, { metadata: { finalizers: null } });
  const policies = ["Foreground", "Orphan", "Background"].map((propagationPolicy) => remove({ propagationPolicy }));
  return {
    "twice, released, then by force": [remove(), remove(), release, within(0)],
    "by force, then released": [within(0), release],
    "with a longer, a shorter and a longer grace": [within(600), within(120), within(240)],
    "with a negative grace": [within(-1)],
    "in a dry run": [remove({ dryRun: ["All"], gracePeriodSeconds: 0 })],
    "with an unmet precondition": [remove({ gracePeriodSeconds: 0, preconditions: { uid: "other" } })],
    "in the foreground": [remove({ propagationPolicy: "Foreground" }), release, within(0)],
    "as orphans": [remove({ propagationPolicy: "Orphan" }), within(0), release],
    "in the background": [remove({ propagationPolicy: "Background" })],
    "with each policy in turn": policies,
    "as a collection": [request("DELETE", `${path}?labelSelector=app=web`), release],
    "as a collection by force": [request("DELETE", `${path}?labelSelector=app=web&gracePeriodSeconds=0`)],
  };
}

function evict(name: string, deleteOptions: Json = {}): ApiRequest {
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name }, deleteOptions };
  return request("POST", `${pods.path}/${name}/eviction`, body);
}

/** Returns a budget with the status that its controller would write. */
function budget(currentHealthy: number, spec: Json = {}): ApiRequest[] {
  const counts = { currentHealthy, desiredHealthy: 2, disruptionsAllowed: Math.max(0, currentHealthy - 2) };
  return [
    create(budgets, "web", {}, { spec: { selector: { matchLabels: labels }, minAvailable: 2, ...spec } }),
    request("PATCH", `${budgets.path}/web/status`, { status: { observedGeneration: 1, expectedPods: 3, ...counts } }),
  ];
}

const budgetStates: Readonly<Record<string, readonly ApiRequest[]>> = {
  "without a budget": [],
  "with a budget of one": budget(3),
  "with a used budget": budget(2),
  "with an overdrawn budget": budget(1),
  "with a budget that lets unhealthy pods go": budget(1, { unhealthyPodEvictionPolicy: "AlwaysAllow" }),
};

const evictions: Readonly<Record<string, readonly ApiRequest[]>> = {
  "twice, then another": [evict("a"), evict("a", { gracePeriodSeconds: 120 }), evict("b")],
  "by force": [evict("a", { gracePeriodSeconds: 0 })],
  "in a dry run": [evict("a", { dryRun: ["All"] })],
  "with an unmet precondition": [evict("a", { preconditions: { uid: "other" } })],
};

function casesOf(state: string, setUp: readonly ApiRequest[], collection: Collection): Case[] {
  return Object.entries(deletionsOf(collection))
    .map(([how, steps]) => ({ name: `${state} ${how}`, setUp, steps, watched: [collection] }));
}

const groups: Readonly<Record<string, readonly Case[]>> = {
  "deleted pods": Object.entries(podStates).flatMap(([state, setUp]) => casesOf(state, setUp, pods)),
  "deleted objects": Object.entries({ ConfigMap: configMaps, Job: jobs, Service: services, PVC: claims })
    .flatMap(([kind, collection]) => [
      ...casesOf(`a ${kind}`, [create(collection, "a")], collection),
      ...casesOf(`a ${kind} with a finalizer`, [create(collection, "a", held)], collection),
    ]),
  "evicted pods": Object.entries(podStates).flatMap(([state, pod]) =>
    Object.entries(budgetStates).flatMap(([limit, budget]) =>
      Object.entries(evictions).map(([how, steps]) => ({
        name: `${state} ${limit}, ${how}`,
        setUp: [...pod, ...boundPod("Running", { name: "b" }), ...budget],
        steps,
        watched: [pods, budgets],
      }))
    )
  ),
};

/** With `slice`, every so many cases one runs. The number has no common divisor with those of the variants. */
const sliceStep = 7;

export async function deletionsSuite(options: SuiteOptions): Promise<Result[]> {
  const servers = await Promise.all([options.kubernetes(), options.sauropod()]);
  const cases = Object.entries(groups).flatMap(([group, all]) => all.map((each) => ({ group, ...each })))
    .filter(({ group, name }, i) => options.only.test(`${group}: ${name}`) && (!options.slice || i % sliceStep === 0));
  const results: Result[] = [];
  const queue = cases.entries();
  await Promise.all(Array.from({ length: concurrency }, async () => {
    for (const [i, each] of queue) {
      const run = (server: Server) => observe(server, each, `deletions-${i}`);
      const [theirs, ours] = await Promise.all([run(servers[0]), run(servers[1])]);
      const refused = theirs.responses.some(({ code }) => code >= 400);
      results[i] = { group: each.group, name: each.name, refused, differences: compare(theirs, ours) };
    }
  }));
  return results;
}

interface Reaction {
  readonly responses: readonly ApiResponse[];
  readonly events: readonly Json[];
}

function compare(theirs: Reaction, ours: Reaction): Difference[] {
  const [their, our] = [theirs, ours].map(({ events }) =>
    events.map(({ type, object }) => `${type} ${getPath(object, "metadata", "name")}`).join(", ") || "none"
  );
  return [
    ...theirs.responses.flatMap((response, i) => compareResponses(response, ours.responses[i] ?? response)),
    ...their === our
      ? compareValues(theirs.events, ours.events, "events")
      : [{ category: "object", detail: `events: ${their}${separator}${our}` } as const],
  ];
}

async function observe(server: Server, { setUp, steps, watched }: Case, namespace: string): Promise<Reaction> {
  const fill = (text: string) => text.replaceAll("$NS", namespace);
  const send = (each: ApiRequest) => server.send(JSON.parse(fill(JSON.stringify(each))));
  async function prepare(each: ApiRequest): Promise<string> {
    const { code, body } = await send(each);
    if (code >= 400) throw new Error(`${each.method} ${fill(each.path)}: ${getPath(body, "message")}`);
    return text(getPath(body, "metadata", "resourceVersion"));
  }
  await prepare(request("POST", "/api/v1/namespaces", { metadata: { name: namespace } }));
  let version = await prepare(request("POST", `${core}/serviceaccounts`, { metadata: { name: "default" } }));
  for (const each of setUp) version = await prepare(each);
  const responses: ApiResponse[] = [];
  for (const each of steps) responses.push(comparable(await send(each)));
  const events: Json[] = [];
  for (const collection of watched) {
    // The creation of this object marks the end of the events, so that no timeout has to.
    await prepare(create(collection, "end", { labels: {} }));
    const query = `watch=true&resourceVersion=${version}&timeoutSeconds=${watchSeconds}`;
    events.push(...await eventsBeforeEnd(await server.fetch(`${fill(collection.path)}?${query}`)));
  }
  return { responses, events: comparable(events) };
}

async function eventsBeforeEnd({ body, url }: Response): Promise<Json[]> {
  let received = "";
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    received += part;
    const events = received.split("\n").slice(0, -1).map((line) => asRecord(JSON.parse(line)));
    if (getPath(events.at(-1), "object", "metadata", "name") === "end") return events.slice(0, -1);
  }
  throw new Error(`${url} has ended early: ${received}`);
}

/** Replaces each deadline by the minutes until it, and drops managedFields, which the other suites compare. */
function comparable<T>(value: T): T {
  return JSON.parse(JSON.stringify(value, (key, each) => {
    if (key === "deletionTimestamp") return `in ${Math.round((Date.parse(each) - Date.now()) / 60_000 + 0.25)} min`;
    return key === "managedFields" ? undefined : each;
  }));
}
