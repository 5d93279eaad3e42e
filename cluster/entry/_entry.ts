import { buildLabelsOf } from "../../api/version.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import {
  collectProcess,
  createFaultInjectablePlatform,
  releaseStartupMemory,
  startIdleGc,
  startRepeatCountFlusher,
} from "../../platform/deno/mod.ts";
import type { Component, Metrics, Platform, Streams, TlsIdentity } from "../../platform/mod.ts";
import { exists, tryRead } from "../system/files.ts";
import { onSignals, registerProcess } from "../system/processes.ts";
import { decodeTable } from "../host/faults/publisher.ts";
import type { InstanceContext } from "../wiring/context.ts";
import { createFaultFeed, listenForFaults } from "./_faults.ts";
import { clusterPaths } from "../directory/paths.ts";
import { createListenerLookup, processesOf } from "../model/topology.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { lockCurrentBundle } from "../directory/own_bundle.ts";
import { parseSpec, readOwnSpec } from "../directory/spec_file.ts";
import { timersOf } from "../model/timers.ts";
import { reportLiveMemoryOnSignal } from "./_live_memory.ts";
import { withPauseFile } from "./_pauses.ts";
import { profileDirectory, profileOnSignal } from "./_profile.ts";
import { hostSystem } from "../system/host.ts";
import { components } from "../model/components.ts";
import { estimateClientStartupMs } from "../model/supervision.ts";
import type { DiskFaults, Freezer } from "../../platform/faults/mod.ts";

/** The CPU usage, as a fraction of a core, below which an all-in-one process counts as idle. */
const hostBusyShare = 0.15;

/** A component instance's context in a real process. Entry files add host-only dependencies to the shared `wiring/`. */
export interface EntryContext extends InstanceContext {
  /** The faults that apply to `platform.disk`. */
  readonly diskFaults: DiskFaults;
  /** The streams that the faults of this component's links do not reach. */
  readonly directStreams: Streams;
  /** In a shared process, it freezes `platform`, and must be told of connections that bypass it. */
  readonly freezer?: Freezer | undefined;
}

export type StartComponent = (entry: EntryContext) => Promise<Component> | Component;

/** Stands in for what a process of its own gives a component: signals, a standard error and an exit. */
interface Sharing {
  readonly freezer: Freezer;
  readonly logSink: (line: string) => void;
  /** Aborts when the component has ended. */
  readonly signal: AbortSignal;
}

/** Runs the component named in argv as this process, and stops it on SIGTERM or SIGINT. */
export async function runEntry(start: StartComponent): Promise<void> {
  enterProcess();
  const { ready, stop, entry: { spec, instance, platform } } = await startInstance(
    Deno.args[0] ?? "",
    async (entry) => {
      await maintainProcess(entry.instance.name, entry.platform);
      return await start(entry);
    },
  );
  let stopping: Promise<void> | undefined;
  onSignals(() => stopping ??= stop().finally(() => Deno.exit(0)));
  await ready;
  const definition = components[instance.kind];
  const othersStartMs = definition.wave === "servers" ? estimateClientStartupMs(processesOf(spec)) : 0;
  releaseStartupMemory(platform.timers, {
    othersStartMs,
    // The pause of a garbage collection could trigger an election.
    skipsCollection: definition.isRaftMember === true,
    ...definition.per === "host" && { busyShare: hostBusyShare },
  });
}

/** Must be called first in a process that the supervisor starts. */
export function enterProcess(): void {
  registerProcess();
  // `stop` or a new supervisor could not see this process, and has gone on without it.
  if (hostSystem.processes.wasOrphaned()) Deno.exit(1);
  lockCurrentBundle();
}

/** Starts what a process needs once, however many components it runs. */
export async function maintainProcess(name: string, { timers }: Pick<Platform, "timers">): Promise<void> {
  startIdleGc(timers);
  if (profileDirectory !== undefined) await profileOnSignal(profileDirectory, name);
}

/** Reads the spec, starts the named component on a platform of its own, and reports its status to the supervisor. */
export async function startInstance(
  name: string,
  start: StartComponent,
  sharing?: Sharing,
): Promise<Component & { readonly entry: EntryContext }> {
  const spec = readOwnSpec();
  const instance = processesOf(spec).find((each) => each.name === name);
  if (instance === undefined) throw new Error(`No component "${name}" in ${clusterPaths.spec}`);
  const lookups = new WeakMap<ClusterSpec, ReturnType<typeof createListenerLookup>>();
  const faultPlatform = createFaultInjectablePlatform({
    component: name,
    // The faults of links also apply to the nodes that are added while this process runs.
    nameOf: (address): string | null => lookups.getOrInsertComputed(currentSpec(), createListenerLookup)(address),
    isDiskDirect: components[instance.kind].isDiskDirect === true,
    ...sharing && { logSink: sharing.logSink },
  });
  const currentSpec = createSpecReader(spec, faultPlatform.platform);
  const freezer = sharing?.freezer;
  const platform = await withPauseFile(name, freezer?.wrap(faultPlatform.platform) ?? faultPlatform.platform);
  registerProcessMetrics(platform.metrics, spec);
  startRepeatCountFlusher(platform);
  // Apply faults before dialing, so that a component restarted during a partition stays partitioned.
  const faults = createFaultFeed(name, faultPlatform);
  await faults.publish(decodeTable(tryRead(clusterPaths.faults)));
  const sendReport = listenForFaults(name, faults, { ...faultPlatform, ...sharing });
  await reportLiveMemoryOnSignal(name);
  const report = { ready: false, role: "", detail: "" };
  const send = () => sendReport({ op: "report", name, pid: Deno.pid, ...report });

  const entry: EntryContext = {
    spec,
    currentSpec,
    instance,
    timers: timersOf(spec.timers, spec.timerOverrides),
    platform,
    faults,
    diskFaults: faultPlatform.disk,
    directStreams: freezer?.wrapStreams(faultPlatform.directStreams) ?? faultPlatform.directStreams,
    freezer,
    dataDirectory: Deno.cwd(),
    identity: readIdentity,
    reportRole(role, detail = "") {
      if (role === report.role && detail === report.detail) return;
      report.role = role;
      report.detail = detail;
      if (report.ready) send();
    },
  };
  const component = await start(entry);
  return {
    entry,
    ready: component.ready.then(() => {
      report.ready = true;
      send();
    }),
    async stop() {
      try {
        await component.stop();
      } finally {
        platform.log.writeCounts?.("all");
      }
    },
  };
}

export function registerProcessMetrics(metrics: Metrics, spec: ClusterSpec): void {
  collectProcess(metrics);
  metrics.gauge("kubernetes_build_info", "The version of Kubernetes that is spoken.").set(
    1,
    buildLabelsOf(featuresOf(spec)),
  );
}

const specFreshMs = 1_000;

/** Returns a getter that rereads the spec on demand. There is no timer, so an idle component is not woken. */
function createSpecReader(spec: ClusterSpec, { clock, log }: Platform): () => ClusterSpec {
  let readAt = clock.monotonic();
  let lastText = "";
  return () => {
    if (clock.monotonic() - readAt < specFreshMs) return spec;
    readAt = clock.monotonic();
    try {
      const text = Deno.readTextFileSync(clusterPaths.spec);
      if (text !== lastText) spec = parseSpec(text, clusterPaths.spec);
      lastText = text;
    } catch (error) {
      log.debug("cannot read the cluster's spec, using the previous one", { error: String(error) });
    }
    return spec;
  };
}

export function readPkiFile(file: string): string {
  return Deno.readTextFileSync(`${clusterPaths.pki}/${file}`);
}

export function hasPkiFile(file: string): boolean {
  return exists(`${clusterPaths.pki}/${file}`);
}

/** Reads the certificate, key and CA certificate of `name` from `pki/`. */
export function readIdentity(name: string, authority = "ca"): TlsIdentity {
  return { cert: readPkiFile(`${name}.crt`), key: readPkiFile(`${name}.key`), ca: readPkiFile(`${authority}.crt`) };
}
