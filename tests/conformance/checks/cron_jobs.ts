/** The CronJob controller. Instead of waiting for minutes, a check gives its CronJob a schedule that it has just missed. */
import assert from "node:assert/strict";
import type { Api, Loose } from "../api.ts";
import { type Check, count, create, eventually, items, patch, pod, read } from "../helpers.ts";
import { infoOf, pathIn } from "../lifecycle.ts";

const cronJobs = infoOf("cronjobs");

/** Creates a CronJob whose Jobs never end. @returns a function that makes it due, each time for a later minute */
async function makeCronJob(api: Api, namespace: string, name: string, more: Loose): Promise<() => Promise<void>> {
  const jobTemplate = { spec: { template: { spec: pod("", { restartPolicy: "Never" }).spec } } };
  const spec = { schedule: "0 0 30 2 *", timeZone: "Etc/UTC", jobTemplate, ...more };
  const { metadata } = await create(api, namespace, cronJobs, { metadata: { name }, spec });
  const path = pathIn(cronJobs, namespace, name);
  let dueMs = Date.parse(metadata.creationTimestamp) - 10 * 60_000;
  await patch(api, `${path}/status`, { status: { lastScheduleTime: new Date(dueMs).toISOString() } });
  return async () => {
    dueMs += 2 * 60_000;
    await patch(api, path, { spec: { schedule: `${new Date(dueMs).getUTCMinutes()} * * * *` } });
    // A new schedule alone is not synced before its next time, but any other change is.
    await patch(api, path, { metadata: { annotations: { due: String(dueMs) } } });
  };
}

function active(api: Api, namespace: string, name: string, wanted: number): Promise<Loose[]> {
  return eventually(`${wanted} active Jobs`, async () => {
    const { status } = await read(api, pathIn(cronJobs, namespace, name));
    return status.active?.length === wanted && status.active;
  });
}

/** Makes a CronJob due for a second time while its first Job runs. @returns the first Job's name */
async function overlap(api: Api, namespace: string, concurrencyPolicy: string): Promise<string> {
  const makeDue = await makeCronJob(api, namespace, "w", { concurrencyPolicy });
  await makeDue();
  const [first] = await active(api, namespace, "w", 1);
  await makeDue();
  return first.name;
}

async function jobNames(api: Api, namespace: string): Promise<string[]> {
  return (await items(api, namespace, "jobs")).map(({ metadata }) => metadata.name);
}

export const cronJobChecks: Readonly<Record<string, Check>> = {
  async "multiple jobs concurrently"(api, namespace) {
    await overlap(api, namespace, "Allow");
    await active(api, namespace, "w", 2);
    await count(api, namespace, "jobs", 2);
  },
  async "when ForbidConcurrent"(api, namespace) {
    const first = await overlap(api, namespace, "Forbid");
    await eventually(
      "the controller declines",
      async () => (await items(api, namespace, "events")).some(({ reason }) => reason === "JobAlreadyActive"),
    );
    assert.deepEqual(await jobNames(api, namespace), [first]);
  },
  async "when ReplaceConcurrent"(api, namespace) {
    const first = await overlap(api, namespace, "Replace");
    await eventually("another Job replaces the first", async () => {
      const names = await jobNames(api, namespace);
      return names.length === 1 && names[0] !== first;
    });
  },
  async "jobs when suspended"(api, namespace) {
    // Once the later CronJob has its Job, the controller has seen the suspended one.
    await (await makeCronJob(api, namespace, "suspended", { suspend: true }))();
    await (await makeCronJob(api, namespace, "later", {}))();
    const [job] = await active(api, namespace, "later", 1);
    assert.deepEqual(await jobNames(api, namespace), [job.name]);
    await patch(api, pathIn(cronJobs, namespace, "suspended"), { spec: { suspend: false } });
    await active(api, namespace, "suspended", 1);
  },
};
