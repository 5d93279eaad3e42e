import type { Json } from "../../../../api/json_value.ts";
import { job, pod, podSpec, quota, running, selector, slowToStop, terminating } from "../manifests.ts";
import {
  condition,
  count,
  create,
  event,
  evict,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  type Target,
  tell,
} from "../scenario.ts";

const work = "Job/work";
const indexKey = "batch.kubernetes.io/job-completion-index";

function indexed(completions: number, spec: Json = {}): Json {
  return { completionMode: "Indexed", completions, parallelism: completions, ...spec };
}

function index(value: number): Target {
  return { key: "Pod/*", where: { metadata: { labels: { [indexKey]: String(value) } }, ...running } };
}

const one: Target = { key: "Pod/*", where: running, limit: 1 };
const ready = (pods: number, more: Json = {}) => settle(status(work, { active: pods, ready: pods, ...more }));
const onExitCode = (action: string, code: number) => ({ action, onExitCodes: { operator: "In", values: [code] } });

export const jobs: Scenario[] = [
  {
    name: "runs to completion",
    steps: [create(job("exit-0", { completions: 3, parallelism: 2 })), settle(condition(work, "Complete"))],
  },
  {
    name: "no completions to make",
    steps: [create(job("exit-0", { completions: 0 })), settle(condition(work, "Complete"))],
  },
  {
    name: "a work queue ends with its last pod",
    steps: [
      create(job("ready", { parallelism: 2 })),
      ready(2),
      tell(one, "exit-0"),
      ready(1, { succeeded: 1 }),
      tell(one, "exit-1"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "indexed",
    steps: [
      create(job("ready", indexed(4, { parallelism: 3 }))),
      ready(3),
      tell(index(1), "exit-0"),
      ready(3, { completedIndexes: "1" }),
      tell("Pod/*", "exit-0"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "an indexed Job shrinks",
    steps: [
      create(job("ready", indexed(3))),
      ready(3),
      tell(index(2), "exit-0"),
      ready(2, { completedIndexes: "2" }),
      patch(work, { spec: { completions: 1, parallelism: 1 } }),
      settle(status(work, { active: 1, terminating: 0, succeeded: 0 })),
    ],
  },
  {
    name: "backoff limit",
    steps: [create(job("exit-1", { backoffLimit: 1 })), settle(condition(work, "Failed"))],
  },
  {
    name: "a failure stops the other pods, which are slow",
    steps: [
      create(job("ready", { backoffLimit: 0, parallelism: 3 }, slowToStop)),
      ready(3),
      tell(one, "exit-1"),
      settle(status(work, { failed: 3, terminating: 2 })),
      tell("Pod/*", "exit-0"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "restarts count against the backoff limit",
    steps: [
      create(job("ready", { backoffLimit: 2 }, { restartPolicy: "OnFailure" })),
      ready(1),
      tell(one, "crash-1"),
      settle(status(work, { active: 1, ready: 0 })),
      tell(one, "crash-2"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "limits per index",
    steps: [
      create(job("ready", indexed(3, { backoffLimitPerIndex: 1 }))),
      ready(3),
      tell(index(0), "exit-0"),
      tell(index(1), "exit-1"),
      settle(count("Pod/*", 4), status(work, { ready: 2, failed: 1 })),
      tell(index(1), "exit-1"),
      ready(1, { failedIndexes: "1", failed: 2 }),
      tell(index(2), "exit-0"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "too many failed indexes",
    steps: [
      create(job("ready", indexed(3, { backoffLimitPerIndex: 0, maxFailedIndexes: 0 }))),
      ready(3),
      tell(index(1), "exit-1"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "the failure policy fails the Job",
    slice: true,
    steps: [
      create(job("ready", { parallelism: 2, podFailurePolicy: { rules: [onExitCode("FailJob", 42)] } })),
      ready(2),
      tell(one, "exit-42"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "the failure policy fails an index",
    steps: [
      create(
        job(
          "ready",
          indexed(2, { backoffLimitPerIndex: 3, podFailurePolicy: { rules: [onExitCode("FailIndex", 7)] } }),
        ),
      ),
      ready(2),
      tell(index(0), "exit-7"),
      ready(1, { failedIndexes: "0", failed: 1 }),
    ],
  },
  {
    name: "the failure policy ignores an eviction",
    steps: [
      create(job("ready", {
        backoffLimit: 0,
        podFailurePolicy: { rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }] },
      }, slowToStop)),
      ready(1),
      evict("Pod/*"),
      ready(0, { terminating: 1 }),
      tell("Pod/*", "exit-137"),
      ready(1, { terminating: 0, failed: 0 }),
    ],
  },
  {
    name: "the success policy stops the other pods, which are slow",
    slice: true,
    steps: [
      create(job("ready", indexed(3, { successPolicy: { rules: [{ succeededIndexes: "0" }] } }), slowToStop)),
      ready(3),
      tell(index(0), "exit-0"),
      settle(condition(work, "SuccessCriteriaMet"), status(work, { terminating: 2 })),
      tell(index(1), "exit-1"),
      tell(index(2), "exit-0"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "the success policy counts indexes",
    steps: [
      create(
        job("ready", indexed(4, { successPolicy: { rules: [{ succeededIndexes: "3" }, { succeededCount: 2 }] } })),
      ),
      ready(4),
      tell(index(0), "exit-0"),
      ready(3, { succeeded: 1 }),
      tell(index(2), "exit-0"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "suspend and resume",
    steps: [
      create(job("ready", { suspend: true, parallelism: 2 })),
      settle(condition(work, "Suspended")),
      patch(work, { spec: { suspend: false } }),
      ready(2),
      patch(work, { spec: { suspend: true } }),
      settle(gone("Pod/*"), status(work, { active: 0, terminating: 0 })),
    ],
  },
  {
    name: "resume after it has run",
    // 1.33.4 refuses its own controller's new startTime. kubernetes/kubernetes#135129 fixes that in release-1.33.
    brokenIn: "1.33",
    steps: [
      create(job("ready", { parallelism: 2 })),
      ready(2),
      patch(work, { spec: { suspend: true } }),
      settle(gone("Pod/*"), status(work, { active: 0, terminating: 0 })),
      patch(work, { spec: { suspend: false } }),
      ready(2),
    ],
  },
  {
    name: "the deadline passes while pods are slow to stop",
    slice: true,
    steps: [
      create(job("ready", { parallelism: 2 }, slowToStop)),
      ready(2),
      patch(work, { spec: { activeDeadlineSeconds: 3 } }),
      settle(condition(work, "FailureTarget"), status(work, { terminating: 2, failed: 2 })),
      tell("Pod/*", "exit-137"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "the deadline passes while a pod is slow to start",
    steps: [
      create(job("pending", { podReplacementPolicy: "Failed" })),
      settle(status("Pod/*", { startTime: true }), status(work, { active: 1 })),
      patch(work, { spec: { activeDeadlineSeconds: 3 } }),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "a terminating pod is replaced",
    steps: [
      create(job("ready", {}, slowToStop)),
      ready(1),
      remove("Pod/*"),
      ready(1, { terminating: 1, failed: 1 }),
      tell({ key: "Pod/*", where: terminating }, "exit-0"),
      ready(1, { terminating: 0 }),
    ],
  },
  {
    name: "only a failed pod is replaced",
    steps: [
      create(job("ready", { podReplacementPolicy: "Failed" }, slowToStop)),
      ready(1),
      remove("Pod/*"),
      ready(0, { terminating: 1 }),
      tell("Pod/*", "exit-0"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "less parallelism",
    steps: [
      create(job("ready", { parallelism: 3, completions: 5 }, slowToStop)),
      ready(3),
      patch(work, { spec: { parallelism: 1 } }),
      ready(1, { terminating: 2 }),
    ],
  },
  {
    name: "TTL after it has finished",
    steps: [
      create(job("exit-0", { ttlSecondsAfterFinished: 3_600 })),
      settle(condition(work, "Complete")),
      patch(work, { spec: { ttlSecondsAfterFinished: 1 } }),
      settle(gone(work), gone("Pod/*")),
    ],
  },
  {
    name: "deleting it orphans its pods",
    steps: [
      create(job("ready")),
      ready(1),
      remove(work),
      settle(gone(work), has("Pod/*", { metadata: { finalizers: null, ownerReferences: null } })),
    ],
  },
  {
    name: "managed by another controller",
    steps: [create(job("ready", { managedBy: "example.com/queue" })), settle(has(work))],
  },
  {
    name: "a quota refuses its pods",
    steps: [
      create(quota({ pods: "0" })),
      settle(status("ResourceQuota/quota", { used: true })),
      create(job("ready")),
      settle(event("FailedCreate"), status(work, { startTime: true })),
    ],
  },
  {
    name: "no parallelism",
    steps: [create(job("ready", { parallelism: 0, activeDeadlineSeconds: 2 })), settle(condition(work, "Failed"))],
  },
  {
    name: "suspended, its deadline does not run",
    steps: [create(job("ready", { suspend: true, activeDeadlineSeconds: 1 })), settle(condition(work, "Suspended"))],
  },
  {
    name: "adopts a pod by a selector of its user's",
    steps: [
      create(pod("orphan", podSpec("ready", { restartPolicy: "Never" }))),
      settle(has("Pod/orphan", running)),
      create(job("ready", { manualSelector: true, selector })),
      ready(1),
      tell("Pod/*", "exit-0"),
      settle(condition(work, "Complete")),
    ],
  },
  {
    name: "deleted in the foreground, with a pod that is slow to stop",
    steps: [
      create(job("ready", {}, slowToStop)),
      ready(1),
      remove(work, { propagationPolicy: "Foreground" }),
      settle(status(work, { terminating: 1 })),
    ],
    // Kubernetes counts the pod only if it sees the pod's deletion together with the Job's.
    races: /^Job\/work.status.failed/,
  },
  {
    name: "a failure that is ignored does not count for its index",
    steps: [
      create(
        job("ready", indexed(1, { backoffLimitPerIndex: 0, podFailurePolicy: { rules: [onExitCode("Ignore", 9)] } })),
      ),
      ready(1),
      tell(one, "exit-9"),
      settle(count("Pod/*", 2), has("Pod/*", running), status(work, { ready: 1 })),
      tell(one, "exit-1"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "the failure policy matches a condition",
    steps: [
      create(
        job("ready", {
          podFailurePolicy: {
            rules: [onExitCode("Count", 1), { action: "FailJob", onPodConditions: [{ type: "DisruptionTarget" }] }],
          },
        }),
      ),
      ready(1),
      evict("Pod/*"),
      settle(condition(work, "Failed"), gone("Pod/*")),
    ],
  },
  {
    name: "the deadline passes while an indexed pod is slow to stop",
    steps: [
      create(job("ready", indexed(2, { backoffLimitPerIndex: 0 }), slowToStop)),
      ready(2),
      patch(work, { spec: { activeDeadlineSeconds: 1 } }),
      settle(status(work, { terminating: 2, failed: 2 })),
      tell("Pod/*", "exit-1"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "the deadline passes while the Job waits for a terminating pod",
    steps: [
      create(job("ready", { podReplacementPolicy: "Failed" }, slowToStop)),
      ready(1),
      remove("Pod/*"),
      ready(0, { terminating: 1 }),
      patch(work, { spec: { activeDeadlineSeconds: 1 } }),
      settle(condition(work, "FailureTarget"), status(work, { failed: 1 })),
      tell("Pod/*", "exit-0"),
      settle(condition(work, "Failed")),
    ],
  },
  {
    name: "a long name",
    steps: [
      create({ ...job("ready", indexed(1)), metadata: { name: "a".repeat(60) } }),
      settle(status("Job/*", { ready: 1 })),
    ],
  },
];
