/** Creates the queues of a file's scheduler, and submits jobs by the file's templates. */
import type { KubeObject } from "../../../api/meta.ts";
import { poll } from "../../../platform/async/mod.ts";
import { jobLabel, type Submission } from "../job_submission.ts";
import type { JobPlan } from "./job_plan.ts";
import { WorkloadError } from "./object_factory.ts";
import type { SubmittedJob, Submitter } from "./submitter.ts";
import type { LiveTarget } from "./workload_run.ts";
import { ObjectWriter } from "./object_writer.ts";
import type { FileScheduler } from "./file_scheduler.ts";
import { fieldAt, renderList, type Scope } from "../scheduler_file/template.ts";

/** @throws WorkloadError */
export async function awaitWebhooks(
  { file, webhookPorts }: FileScheduler,
  { platform, signal }: LiveTarget,
): Promise<void> {
  for (const [name, port] of webhookPorts) {
    const isListening = await poll(platform, { timeoutMs: file.startTimeoutMs, intervalMs: 100 }, async () => {
      const connection = await platform.network.streams.dial(`tcp:127.0.0.1:${port}`).catch(() => null);
      connection?.close();
      return connection !== null || signal?.aborted;
    });
    if (!isListening) throw new WorkloadError(`no command listens for webhooks on 127.0.0.1 at $${name}`);
  }
}

/** @throws WorkloadError if the cluster refuses an object of `setup` or `queue` */
export async function fileSubmitter(
  { file, scopes }: FileScheduler,
  plan: JobPlan,
  target: LiveTarget,
): Promise<Submitter> {
  // A misspelt field would be dropped, and the scheduler blamed for what it was never told.
  const writer = new ObjectWriter(target, file.startTimeoutMs, { isStrict: true });
  // The reader has checked that each template is an object.
  const objectsOf = (field: "setup" | "queue" | "job", scope: Scope) =>
    renderList(file[field], scope, field) as KubeObject[];
  for (const object of objectsOf("setup", scopes.cluster)) await writer.write(object, "default");
  for (const job of new Map(plan.jobs.map((each) => [`${each.namespace}/${each.user}`, each])).values()) {
    for (const object of objectsOf("queue", scopes.ofQueue(job))) await writer.write(object, job.namespace);
  }

  function submit(submission: Submission): SubmittedJob {
    const { name, job: { namespace } } = submission;
    const { scope, templateOf, taskOf } = scopes.ofJob(submission, (pod) => target.factory.admissible(pod));
    const removers: (() => Promise<unknown>)[] = [];
    async function create(): Promise<void> {
      for (const object of objectsOf("job", scope)) {
        const labels = { ...object.metadata?.labels, [jobLabel]: name };
        removers.push(await writer.write({ ...object, metadata: { ...object.metadata, labels } }, namespace));
      }
    }
    return {
      created: create(),
      podFor(template) {
        const pod = templateOf(template);
        return { apiVersion: "v1", kind: "Pod", ...pod, metadata: { ...pod.metadata, namespace } };
      },
      ...file.podTemplate === "task.template" && { taskOf },
      remove: async () => void await Promise.all(removers.map((remove) => remove())),
    };
  }

  const { admitted } = file;
  return {
    hasController: file.podTemplate !== undefined,
    admission: admitted && {
      resource: await writer.resourceOf(admitted),
      isAdmitted: (object) => admitted.values.includes(String(fieldAt(object, admitted.field) ?? "")),
    },
    submit,
  };
}
