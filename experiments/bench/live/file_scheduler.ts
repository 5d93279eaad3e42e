/** Installs and starts the scheduler of a file, on any cluster of this machine. */
import { encodeYaml } from "../../../api/codec/yaml.ts";
import { createTransport, type Transport } from "../../../client/mod.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";
import { freePorts } from "../../../platform/deno/peer_ports.ts";
import { runIfKilled } from "../../engine/run_if_killed.ts";
import { writeFiles } from "../../report/output_files.ts";
import { type BenchWorkload, nodesOfWorkload, podListsOf } from "../input/workload.ts";
import { installationOf } from "../scheduler_file/installation.ts";
import { type ClusterFacts, Scopes } from "../scheduler_file/scopes.ts";
import { render } from "../scheduler_file/template.ts";
import { certificateFiles, type SchedulerFile } from "../scheduler_file/types.ts";
import { jobStepOf } from "../virtual/jobs.ts";
import { planJobs } from "./job_plan.ts";
import { ObjectWriter } from "./object_writer.ts";
import { type OwnScheduler, startOwnScheduler } from "./own_scheduler.ts";
import type { LiveTarget } from "./workload_run.ts";

export interface FileScheduler extends OwnScheduler {
  readonly file: SchedulerFile;
  readonly scopes: Scopes;
  /** The ports of 127.0.0.1 at which its webhooks will listen, by their names. */
  readonly webhookPorts: ReadonlyMap<string, number>;
  /** Leads to the port that the file names under `metrics`. */
  readonly metrics: Transport | undefined;
}

/** @throws WorkloadError if the cluster refuses an object of `install` */
export async function startFileScheduler(
  file: SchedulerFile,
  workload: BenchWorkload,
  cluster: Pick<LiveTarget, "client" | "platform" | "signal"> & { readonly kubeconfig: string },
): Promise<FileScheduler> {
  await using stack = new AsyncDisposableStack();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-scheduler-" });
  stack.use(runIfKilled({ program: "rm", args: ["-rf", directory] }));
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const ports = new Map(freePorts(file.ports.length).map((port, i) => [file.ports[i] ?? "", port]));
  const values = {
    ...file.variables,
    ...Object.fromEntries(ports),
    KUBECONFIG: cluster.kubeconfig,
    RUN_DIR: directory,
    FILE_DIR: file.directory,
  };
  const scopes = new Scopes(file, values, factsOf(workload));

  const authority = await createAuthority("bench-webhooks");
  const { cert, key } = await authority.issue({ commonName: "webhook", names: ["127.0.0.1"], usage: "server" });
  const files = file.files.entries().map(([name, template]) => {
    const content = render(template, scopes.cluster, `files.${name}`);
    return [
      name,
      typeof content === "string" ? content : name.endsWith(".json") ? JSON.stringify(content) : encodeYaml(content),
    ];
  });
  await writeFiles(directory, {
    ...Object.fromEntries(files),
    [certificateFiles.ca]: authority.cert,
    [certificateFiles.cert]: cert,
    [certificateFiles.key]: key,
  });
  const writer = new ObjectWriter(cluster, file.startTimeoutMs);
  const { objects } = await installationOf(file, values, authority.cert);
  for (const object of objects) await writer.write(object, "default");

  const variables = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
  const commands = Array.from(
    file.commands,
    ([name, script]) => stack.use(startOwnScheduler({ name, script, variables }, cluster.platform)),
  );
  const metrics = file.metrics === undefined ? undefined : stack.adopt(
    createTransport(
      { endpoints: [`https://127.0.0.1:${ports.get(file.metrics)}`], tls: { ca: authority.cert } },
      cluster.platform,
    ),
    ({ close }) => close(),
  );
  const running = stack.move();
  return {
    file,
    scopes,
    metrics,
    webhookPorts: new Map(file.webhooks.values().map((name) => [name, ports.get(name) ?? 0])),
    ended: AbortSignal.any(commands.map(({ ended }) => ended)),
    cpuSeconds: () => commands.reduce((sum, each) => sum + each.cpuSeconds(), 0),
    logs: () => new Map(commands.flatMap((each) => [...each.logs()])),
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

function factsOf(workload: BenchWorkload): ClusterFacts {
  const listed = <T>(length: number, at: (index: number) => T) => Array.from({ length }, (_, i) => at(i));
  return {
    nodes: nodesOfWorkload(workload),
    residents: podListsOf(workload).slice(0, -1).flatMap(({ count, podAt }) => listed(count, podAt)),
    users: jobStepOf(workload) === null ? [""] : [...new Set(planJobs(workload).jobs.map(({ user }) => user))],
  };
}
