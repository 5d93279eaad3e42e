import type { Json } from "../../../../api/json_value.ts";
import { formatTime } from "../../../../api/time.ts";
import { type Image, jobSpec, labels, object, quota } from "../manifests.ts";
import {
  count,
  create,
  event,
  gone,
  has,
  patch,
  remove,
  type Scenario,
  settle,
  status,
  type Step,
  tell,
} from "../scenario.ts";

const cron = "CronJob/cron";
const dayMs = 86_400_000;
const today = Math.floor(Date.now() / dayMs) * dayMs;

/** A schedule that was due once, so many days ago: no scenario waits for a minute to pass, or sees one pass. */
function daysAgo(days: number): Json {
  const date = new Date(today - days * dayMs);
  return { schedule: `0 0 ${date.getUTCDate()} ${date.getUTCMonth() + 1} *` };
}

/** Creates a CronJob that has missed its time five days ago. */
function overdue(image: Image, spec: Json = {}, ofJob: Json = {}): Step[] {
  const jobTemplate = { metadata: { labels, annotations: { note: "a" } }, spec: jobSpec(image, ofJob) };
  return [
    create(
      object("CronJob", "cron", { spec: { ...daysAgo(5), timeZone: "UTC", suspend: true, jobTemplate, ...spec } }),
    ),
    settle(has(cron)),
    patch(cron, { status: { lastScheduleTime: formatTime(today - 10 * dayMs) } }, "status"),
    patch(cron, { spec: { suspend: false } }),
  ];
}

/** A new schedule alone waits for its next time; any further change has the missed one made up for. */
const again = [patch(cron, { spec: daysAgo(3) }), settle(), patch(cron, { metadata: { labels } })];
const runningJobs = (jobs: number) => settle(count("Job/*", jobs, { status: { ready: 1 } }), count("Pod/*", jobs));

const scenarios: Scenario[] = [
  {
    name: "starts a Job and sees it complete",
    slice: true,
    steps: [
      ...overdue("ready", { timeZone: "Asia/Tokyo" }),
      runningJobs(1),
      tell("Pod/*", "exit-0"),
      settle(status(cron, { lastSuccessfulTime: true, active: null })),
    ],
  },
  { name: "Allow", steps: [...overdue("ready"), runningJobs(1), ...again, runningJobs(2)] },
  {
    name: "Forbid",
    steps: [
      ...overdue("ready", { concurrencyPolicy: "Forbid" }),
      runningJobs(1),
      ...again,
      settle(event("JobAlreadyActive")),
      tell("Pod/*", "exit-0"),
      settle(count("Job/*", 2), status("Job/*", { ready: 1 })),
    ],
  },
  {
    name: "Replace",
    steps: [
      ...overdue("ready", { concurrencyPolicy: "Replace" }),
      runningJobs(1),
      ...again,
      settle(event("Deleted job")),
      runningJobs(1),
    ],
  },
  {
    name: "keeps no failed Job",
    steps: [
      ...overdue("ready", { failedJobsHistoryLimit: 0 }, { backoffLimit: 0 }),
      runningJobs(1),
      tell("Pod/*", "exit-1"),
      settle(gone("Job/*"), gone("Pod/*")),
    ],
  },
  {
    name: "a running Job is deleted",
    steps: [
      ...overdue("ready"),
      runningJobs(1),
      remove("Job/*", { propagationPolicy: "Background" }),
      settle(event("MissingJob"), gone("Pod/*")),
    ],
  },
  {
    name: "too late to start",
    steps: [...overdue("ready", { startingDeadlineSeconds: 60 }), settle(has(cron, { spec: { suspend: false } }))],
  },
  {
    name: "keeps one successful Job",
    steps: [
      ...overdue("exit-0", { successfulJobsHistoryLimit: 1 }),
      settle(status(cron, { lastSuccessfulTime: true, active: null })),
      ...again,
      settle(event("Deleted job"), count("Pod/*", 1), status(cron, { active: null })),
    ],
  },
  {
    name: "a quota refuses its Job",
    steps: [
      create(quota({ "count/jobs.batch": "0" })),
      settle(status("ResourceQuota/quota", { used: true })),
      ...overdue("ready"),
      settle(event("FailedCreate")),
    ],
  },
];

/** Kubernetes's caches of Jobs and CronJobs overtake each other, and it then tells of a Job that it seems not to know. */
const races = /^Event CronJob.* (UnexpectedJob|MissingJob|FailedGet|FailedDelete) /;

export const cronJobs = scenarios.map((scenario): Scenario => ({ races, ...scenario }));
