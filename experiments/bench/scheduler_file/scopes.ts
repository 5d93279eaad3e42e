/** The variables that the templates of a scheduler file can use. docs/job-schedulers.md lists them. */
import { createHash } from "node:crypto";
import type { Node, Pod } from "../../../api/gen/types.ts";
import { applyStrategicMergePatch } from "../../../api/patch/strategic.ts";
import { pods as podResource } from "../../../api/resources.ts";
import { toDnsLabel } from "../../../base/values/mod.ts";
import { allocatableOf } from "../../../scheduler/core/node_info.ts";
import { requestOf } from "../../../scheduler/core/requests.ts";
import { amountsOf } from "../input/resource_amounts.ts";
import { jobLabel, type Submission, taskLabel, withoutPodGroup } from "../job_submission.ts";
import type { SchedulerFile } from "./types.ts";
import { render, type Scope } from "./template.ts";

type Amounts = Iterable<readonly [string, number]>;

function combined(all: readonly Amounts[], combine = (a: number, b: number) => a + b): Map<string, number> {
  const result = new Map<string, number>();
  for (const amounts of all) {
    for (const [name, amount] of amounts) result.set(name, combine(result.get(name) ?? 0, amount));
  }
  return result;
}

function quantitiesOf(amounts: Amounts): Record<string, string> {
  return Object.fromEntries(
    Array.from(amounts, ([name, amount]) => [name, `${BigInt(amount)}${name === "cpu" ? "m" : ""}`]),
  );
}

function requestsOf(pod: Readonly<Pod>): Amounts {
  return amountsOf(requestOf(pod));
}

/** Returns a DNS label that differs for different users. The prefix avoids names that schedulers reserve, such as root. */
export function queueNameOf(user: string): string {
  const label = toDnsLabel(user, 40);
  const hash = label === user ? "" : createHash("sha256").update(user).digest("hex").slice(0, 8);
  return ["user", label, hash].filter((part) => part !== "").join("-");
}

export interface ClusterFacts {
  readonly nodes: readonly Readonly<Node>[];
  /** The pods that are on the nodes before any job. */
  readonly residents: readonly Readonly<Pod>[];
  readonly users: readonly string[];
}

export class Scopes {
  readonly #file: SchedulerFile;
  readonly #variables: Scope["values"];
  readonly #capacity: ReadonlyMap<string, number>;
  readonly #userIndexes: ReadonlyMap<string, number>;
  readonly cluster: Scope;

  constructor(file: SchedulerFile, variables: Scope["values"], { nodes, residents, users }: ClusterFacts) {
    const taken = combined(residents.map(requestsOf));
    const total = combined(nodes.map((node) => amountsOf(allocatableOf(node))));
    this.#file = file;
    this.#capacity = new Map(total.entries().map(([name, amount]) => [name, amount - (taken.get(name) ?? 0)]));
    this.#userIndexes = new Map(users.map((user, i) => [user, i]));
    const capacity = quantitiesOf(this.#capacity);
    this.#variables = { ...variables, "cluster.capacity": capacity, "cluster.resources": Object.keys(capacity) };
    this.cluster = {
      values: this.#variables,
      loops: {
        resource: Object.entries(capacity).map(([name, amount]) => ({
          "resource.name": name,
          "resource.capacity": amount,
        })),
        queue: users.map((user) => this.#queueValues(user)),
      },
    };
  }

  /** The first users get what does not divide evenly, so that the shares add up to the capacity. */
  #queueValues(user: string) {
    const { size } = this.#userIndexes;
    const index = this.#userIndexes.get(user) ?? 0;
    const share = this.#capacity.entries().map(([name, amount]) =>
      [name, Math.floor(amount / size) + (index < amount % size ? 1 : 0)] as const
    );
    return { "queue.name": queueNameOf(user), "queue.user": user, "queue.share": quantitiesOf(share) };
  }

  ofQueue({ user, namespace }: { readonly user: string; readonly namespace: string }): Scope {
    const own = this.#queueValues(user);
    const resource = (this.cluster.loops?.resource ?? []).map((each) => ({
      ...each,
      "resource.share": own["queue.share"][String(each["resource.name"])],
    }));
    return { values: { ...this.#variables, ...own, namespace }, loops: { resource } };
  }

  /** @param admissible names a pod's PriorityClass in it */
  ofJob({ name, job, pods, minimum }: Submission, admissible: (pod: Pod) => Pod) {
    const queue = this.ofQueue(job);
    const [first = {}] = pods;
    const jobValues = {
      ...queue.values,
      "job.name": name,
      "job.size": pods.length,
      "job.minimum": minimum,
      "job.requests": quantitiesOf(combined(pods.map(requestsOf))),
      "job.minimumRequests": quantitiesOf(combined(pods.slice(0, minimum).map(requestsOf))),
      "job.priority": first.spec?.priority ?? 0,
      "job.priorityClassName": admissible(first).spec?.priorityClassName ?? null,
    };
    let unassigned = minimum;
    const tasks = new Map(
      Map.groupBy(pods, taskKeyOf).entries().map(([key, equal], i) => {
        const [pod = {}] = equal;
        const own = Math.min(unassigned, equal.length);
        unassigned -= own;
        const values = {
          "task.name": `task-${i + 1}`,
          "task.size": equal.length,
          "task.minimum": own,
          "task.requests": quantitiesOf(requestsOf(pod)),
        };
        return [key, { pod, values }];
      }),
    );
    const loops = { ...queue.loops, task: Array.from(tasks.values(), ({ values }) => values) };
    const taskValuesOf = (pod: Pod) => (tasks.get(taskKeyOf(pod)) ?? tasks.get(taskKeyOf(first)))?.values;
    const templateOf = (pod: Pod, task?: string): Pod => {
      const { metadata: { labels, annotations } = {}, spec } = withoutPodGroup(admissible(pod));
      const plain = {
        metadata: {
          labels: { ...labels, [jobLabel]: name, ...task && { [taskLabel]: task } },
          ...annotations && { annotations },
        },
        spec: { ...spec, schedulerName: this.#file.schedulerName, restartPolicy: "Never" },
      };
      const patch = render(this.#file.pod, { values: { ...jobValues, ...taskValuesOf(pod) }, loops }, "pod");
      // The API checks the result when the pod or its owner is created.
      return applyStrategicMergePatch(plain, patch, podResource.type) as Pod;
    };
    const scope: Scope = {
      values: { ...jobValues, "job.template": templateOf(tasks.size === 1 ? first : largestOf(pods)) },
      loops: {
        ...loops,
        task: Array.from(
          tasks.values(),
          ({ pod, values }) => ({ ...values, "task.template": templateOf(pod, values["task.name"]) }),
        ),
      },
    };
    return { scope, templateOf, taskOf: (pod: Pod) => taskValuesOf(pod)?.["task.name"] };
  }
}

/** A task is the equal pods of a job. */
export function taskKeyOf({ spec }: Readonly<Pod>): string {
  return JSON.stringify(spec);
}

/** Returns the first pod with the largest request of any of the pods for each resource. */
function largestOf(pods: readonly Pod[]): Pod {
  const [first = {}] = pods;
  const requests = quantitiesOf(combined(pods.map(requestsOf), Math.max));
  const container = { name: "main", ...first.spec?.containers[0], resources: { requests, limits: requests } };
  return { ...first, spec: { ...first.spec, containers: [container] } };
}
