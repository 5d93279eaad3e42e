import { getPath, type Json, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, pathOf } from "../../../api/resources.ts";
import { poll } from "../../../platform/async/mod.ts";
import { createClock, createTimers } from "../../../platform/deno/clock.ts";
import type { Difference } from "../compare.ts";
import { unexplained } from "../report.ts";
import type { ApiRequest } from "../servers.ts";
import type { Result } from "../suite.ts";
import type { Cluster } from "./cluster.ts";
import { infoOf } from "./observer.ts";
import { contains, create, has, matchesKey, type Scenario, settle, type Step, type Target } from "./scenario.ts";
import { compareSnapshots, type Snapshot, snapshotOf } from "./snapshot.ts";

export type Wait = Extract<Step, { expectations: unknown }>;

export interface Play {
  readonly group: string;
  readonly scenario: Scenario;
  /** `s` and a number. */
  readonly namespace: string;
  /** Kubernetes, then Sauropod. */
  readonly clusters: readonly [Cluster, Cluster];
  /** How long a step may take to settle. Only a scenario that fails waits so long. */
  readonly patienceMs: number;
}

/**
 * Two sides that are alike must stay so for this long, in case one of them has more to do. That can only reveal a
 * difference: how long they take to become alike never counts.
 */
const quietMs = 600;
const lastQuietMs = 1_500;
/** For the further steps of a scenario that has failed already. */
const patienceAfterFailureMs = 15_000;
const pollMs = 100;

/** Where a scenario first differed, and what our side had then. */
interface Dissent {
  readonly step: number;
  readonly ours: Snapshot;
}

export function replayNamespace(namespace: string): string {
  return `${namespace}0000`;
}

/**
 * On a busy machine the caches of Kubernetes's controllers overtake each other in more ways than `races` can list. A
 * scenario that differs is therefore played again, and passes if Kubernetes now ends where our side did both times.
 * A race of ours still fails it.
 */
export async function play(run: Play): Promise<Result> {
  const first = await playOnce(run);
  if (first.dissent === undefined) return resultOf(run, first.differences);
  const patienceMs = run.patienceMs / 2;
  const second = await playOnce({ ...run, patienceMs, namespace: replayNamespace(run.namespace) }, first.dissent);
  return resultOf(run, isExplained(run, second.differences) ? second.differences : first.differences);
}

/** Takes each step on both sides, and collects the differences wherever the scenario settles. */
async function playOnce(run: Play, earlier?: Dissent): Promise<{ differences: Difference[]; dissent?: Dissent }> {
  const { scenario, clusters } = run;
  const steps = [
    create({ kind: "Namespace", metadata: { name: "$NS" } }),
    settle(has("ServiceAccount/default"), has("ConfigMap/kube-root-ca.crt")),
    ...scenario.steps,
  ];
  const found = new Map<string, Difference>();
  const snapshot = (side: 0 | 1) =>
    snapshotOf(clusters[side].observer.scope(run.namespace), side === 0 ? "kubernetes" : "sauropod");
  let dissent: Dissent | undefined;
  for (const [i, step] of steps.entries()) {
    const patienceMs = dissent === undefined ? run.patienceMs : patienceAfterFailureMs;
    const differences = "expectations" in step
      ? await converge({ ...run, patienceMs }, step, i === steps.length - 1 ? lastQuietMs : quietMs)
      : compareOutcomes(step, await Promise.all(clusters.map((cluster) => take(step, cluster, run))));
    if (earlier?.step === i) differences.push(...withoutRaces(run, compareSnapshots(snapshot(0), earlier.ours)));
    for (const { category, detail } of differences) {
      if (!found.has(detail)) found.set(detail, { category, detail: `${detail} (step ${i - 1})` });
    }
    if (isExplained(run, differences)) continue;
    dissent ??= { step: i, ours: snapshot(1) };
    if (earlier !== undefined) break;
  }
  return { differences: [...found.values()], ...(dissent && { dissent }) };
}

function withoutRaces({ scenario }: Play, differences: readonly Difference[]): Difference[] {
  return differences.filter(({ detail }) => !scenario.races?.test(detail));
}

/** @returns false when the time ran out */
export function until(holds: () => boolean | Promise<boolean>, patienceMs: number): Promise<boolean> {
  const options = { timeoutMs: patienceMs, intervalMs: pollMs };
  return poll({ clock: createClock(), timers: createTimers() }, options, holds).then((held) => held === true);
}

function resultOf({ group, scenario }: Play, differences: readonly Difference[]): Result {
  return { group, name: scenario.name, refused: false, differences };
}

function isExplained(run: Play, differences: readonly Difference[]): boolean {
  return unexplained([resultOf(run, differences)]).length === 0;
}

async function converge(run: Play, { verb, expectations }: Wait, forMs: number): Promise<Difference[]> {
  const theirs = run.clusters[0].observer.scope(run.namespace);
  const ours = run.clusters[1].observer.scope(run.namespace);
  function compare(): Difference[] {
    const their = snapshotOf(theirs, "kubernetes");
    const our = snapshotOf(ours, "sauropod");
    const unmet = expectations.filter(({ holds }) => !holds(their) || !holds(our)).map((each): Difference => (
      { category: "object", detail: `expected ${each.text}: ${each.holds(their)} <there | here> ${each.holds(our)}` }
    ));
    if (verb === "pause") return unmet;
    return [...unmet, ...withoutRaces(run, compareSnapshots(their, our))];
  }
  const { clock } = run.clusters[0].platform;
  const startedAt = clock.monotonic();
  let comparedAt = -1;
  let differences: Difference[] = [];
  const isAlike = await until(() => {
    const changedAt = Math.max(startedAt, theirs.changedAt, theirs.announcedAt, ours.changedAt, ours.announcedAt);
    if (changedAt === comparedAt || clock.monotonic() < changedAt + forMs) return false;
    comparedAt = changedAt;
    return isExplained(run, differences = compare());
  }, run.patienceMs);
  return isAlike ? differences : compare();
}

/** @returns the outcome of each request */
export async function take(
  step: Exclude<Step, Wait>,
  cluster: Cluster,
  run: Pick<Play, "namespace" | "patienceMs">,
): Promise<string[]> {
  const { namespace, patienceMs } = run;
  const { objects } = cluster.observer.scope(namespace);
  const created = new Map<string, unknown>();
  const fill = (value: Json): Json =>
    JSON.parse(
      JSON.stringify(value).replaceAll("$NS", namespace).replace(
        /\$UID\((.*?)\)/g,
        (_, key) => text(getPath(created.get(key) ?? objects.get(key), "metadata", "uid")),
      ),
    );
  const outcomes: string[] = [];
  async function send(kind: string, request: ApiRequest): Promise<unknown> {
    const { code, body } = await cluster.server.send(request);
    // Or the next step could settle on the state before this one.
    const version = text(getPath(body, "metadata", "resourceVersion"));
    const options = { timeoutMs: patienceMs, intervalMs: pollMs };
    if (version !== "") await poll(cluster.platform, options, () => cluster.observer.hasSeen(kind, version));
    outcomes.push(code < 400 ? "ok" : step.verb === "evict" ? `${code}` : `failed: ${getPath(body, "message")}`);
    return body;
  }
  if (step.verb === "create") {
    for (const manifest of step.manifests) {
      const info = infoOf(text(manifest["kind"]));
      const body = { apiVersion: apiVersionOf(info), ...fill(manifest) };
      const path = pathOf(info, info.namespaced ? namespace : undefined);
      created.set(
        `${info.kind}/${getPath(body, "metadata", "name")}`,
        await send(info.kind, { method: "POST", path, body }),
      );
    }
    return outcomes;
  }
  const targets = select(objects, JSON.parse(JSON.stringify(step.target).replaceAll("$NS", namespace)));
  for (const object of targets) {
    const { name, namespace } = object.metadata ?? {};
    const { kind = "" } = object;
    const path = (subresource?: string) => pathOf(infoOf(kind), namespace, name, subresource);
    if (step.verb === "tell") cluster.kubelet.tell(object, step.behaviour);
    if (step.verb === "patch") {
      await send(kind, { method: "PATCH", path: path(step.subresource), body: fill(step.patch) });
    }
    if (step.verb === "delete") await send(kind, { method: "DELETE", path: path(), body: step.options });
    if (step.verb === "evict") {
      const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } };
      await send(kind, { method: "POST", path: path("eviction"), body });
    }
  }
  return targets.length === 0 ? ["failed: no such object"] : outcomes;
}

function select(objects: ReadonlyMap<string, KubeObject>, target: Target): KubeObject[] {
  const { key, where = {}, limit = Infinity } = typeof target === "string" ? { key: target } : target;
  return [...objects.keys()].filter((each) => matchesKey(key, each)).sort()
    .flatMap((each) => objects.get(each) ?? []).filter((object) => contains(object, where)).slice(0, limit);
}

/** A request that fails on both sides is a mistake in the scenario, and shows as a difference too. */
function compareOutcomes({ verb }: Step, outcomes: readonly string[][]): Difference[] {
  const [theirs = "", ours = ""] = outcomes.map((each) => each.join());
  if (theirs === ours && !theirs.includes("failed")) return [];
  return [{ category: "code", detail: `${verb}: ${theirs} <there | here> ${ours}` }];
}
