/** The programs of a seed, each of which may die and be started again. */
import { featuresOf } from "../../../api/versions/mod.ts";
import { silentLog, type TestServer } from "../../../apiserver/testing.ts";
import { createRestClient, type RestClient, type Transport } from "../../../client/mod.ts";
import { startCloudManager } from "../../../controllers/cloud/mod.ts";
import { startControllerManager } from "../../../controllers/mod.ts";
import { createMetrics } from "../../../platform/metrics.ts";
import type { Component, Platform } from "../../../platform/mod.ts";
import { startScheduler, startSimulator } from "../../../scheduler/mod.ts";
import { inProcess } from "../../integration/in_process.ts";
import { type FaultDeps, faultyClient } from "./faults.ts";
import type { Play } from "./play.ts";
import { faultyDriver } from "./storage_stories.ts";

export const features = featuresOf({ featureGates: ["ClusterTrustBundle", "StorageVersionMigrator"] });

const timers = {
  leaseDurationMs: 60_000,
  renewDeadlineMs: 40_000,
  retryPeriodMs: 10_000,
  nodeMonitorPeriodMs: 5_000,
  nodeMonitorGraceMs: 50_000,
  podEvictionMs: 300_000,
};

interface Setting extends Pick<FaultDeps, "random" | "strikes"> {
  readonly server: TestServer;
  readonly play: Play;
  readonly inCloud: boolean;
}

interface Process extends Setting, Pick<FaultDeps, "life"> {
  /** Both with the controller manager's rights; only the first meets faults. */
  readonly client: RestClient;
  readonly electionClient: RestClient;
  readonly platform: Pick<Platform, "clock" | "timers" | "random" | "log" | "metrics">;
}

type Program = (process: Process) => readonly Component[];

/** A process that dies gives its Lease up, as the supervisor does for it. */
export class Supervised {
  readonly #program: Program;
  readonly #setting: Setting;
  #life: AbortController | undefined;
  #underWay = 0;

  constructor(program: Program, setting: Setting) {
    this.#program = program;
    this.#setting = setting;
  }

  /**
   * Starts it unless it runs, or the apiserver still works for the last one: a Lease is no fence, and a pod that a dead leader
   * asked for would be one too many until the next one deletes it.
   */
  revive(): void {
    if (this.#life?.signal.aborted === false || this.#underWay > 0) return;
    const life = this.#life = new AbortController();
    const { server, play, random, strikes } = this.#setting;
    const direct = inProcess(server, { commonName: "system:kube-controller-manager", organizations: [] });
    const transport: Transport = async (path, init) => {
      const answer = play.stage.served.get(path);
      if (answer !== undefined) return Response.json(answer());
      this.#underWay++;
      return await direct(path, init).finally(() => this.#underWay--);
    };
    const components = this.#program({
      ...this.#setting,
      life,
      client: faultyClient(transport, { random, strikes, timers: server.time, life }),
      electionClient: createRestClient(transport, { encoding: "json", userAgent: "election" }),
      platform: { clock: server.time, timers: server.time, random, log: silentLog, metrics: createMetrics() },
    });
    life.signal.addEventListener("abort", () => components.forEach((each) => void each.stop()));
  }

  end(): void {
    this.#life?.abort();
  }
}

export function controllerManager(process: Process): Component[] {
  const { directories, stage } = process.play;
  return [startControllerManager({
    identity: process.random.uuid(),
    timers,
    nodeLifecycle: process.inCloud,
    features,
    nodeRanges: { cidr: "127.9.16.0/21" },
    clusterCaPem: "CA",
    loadBalancerCidr: "127.9.3.0/30",
    connectCsi: (socket) => faultyDriver(stage.sockets.get(socket) ?? {}, { ...process, timers: process.server.time }),
    localVolumes: {
      make: (name) => Promise.resolve(`/volumes/${directories.add(name) && name}`),
      remove: (name) => Promise.resolve(void directories.delete(name)),
    },
  }, process)];
}

export function cloudManager(process: Process): Component[] {
  const deps = { ...process.platform, client: process.client };
  const trials = startSimulator(deps);
  const scaling = {
    timers: { scanMs: 1_000, unneededMs: 8_000, patienceMs: 120_000 },
    ready: trials.ready,
    fit: trials.begin,
  };
  return [trials, startCloudManager({ provider: process.play.stage.machines.provider(process), scaling }, deps)];
}

export function scheduler({ platform, play }: Process): Component[] {
  return [
    startScheduler({ identity: "scheduler", seed: 1, schedulerName: "default-scheduler", timers }, {
      ...platform,
      client: play.stage.client,
    }),
  ];
}
