import { buildLabels } from "../../api/version.ts";
import {
  collectAtRest,
  collectProcess,
  createDisturbablePlatform,
  forgetStart,
  keepWritingCounts,
} from "../../platform/deno/mod.ts";
import type { Component, Metrics, Platform, TlsIdentity } from "../../platform/mod.ts";
import { exists, tryRead } from "../system/files.ts";
import { onSignals } from "../system/processes.ts";
import { callControl } from "../host/supervisor/control.ts";
import { decodeTable } from "../host/faults/publisher.ts";
import type { InstanceContext } from "../wiring/context.ts";
import { applyTable, listenForFaults } from "./_faults.ts";
import { layout } from "../directory/home.ts";
import { listenerLookup, processesOf } from "../model/topology.ts";
import type { ClusterSpec } from "../model/spec.ts";
import { holdOwnBundle } from "../directory/own_bundle.ts";
import { parseSpec, readOwnSpec } from "../directory/spec_file.ts";
import { timersOf } from "../model/timers.ts";
import { reportLiveMemoryOnSignal } from "./_live_memory.ts";
import { profileDirectory, profileOnSignal } from "./_profile.ts";
import { components } from "../model/components.ts";
import { clientsStartMs } from "../model/supervision.ts";

/** A process that runs all components needs some percent of a core at rest. */
const hostBusyShare = 0.15;

/**
 * The context that a live host gives to an instance. Entry files add the parts that only a real machine has to the
 * shared `wiring/`.
 */
export type Entry = InstanceContext;

/**
 * The life of a component's process: read the spec, start, report, stop on SIGTERM or SIGINT.
 * argv: the component's name.
 */
export async function runEntry(start: (entry: Entry) => Promise<Component> | Component): Promise<void> {
  holdOwnBundle();
  const name = Deno.args[0] ?? "";
  const spec = readOwnSpec();
  const instance = processesOf(spec).find((each) => each.name === name);
  if (instance === undefined) throw new Error(`No component "${name}" in ${layout.spec}`);
  const definition = components[instance.kind];
  const disturbable = createDisturbablePlatform({
    component: name,
    nameOf: listenerLookup(spec),
    isDiskDirect: definition.isDiskDirect === true,
  });
  const { platform } = disturbable;
  showProcess(platform.metrics);
  keepWritingCounts(platform);
  collectAtRest(platform.timers);
  // Before anything is dialled: a component that starts again inside a partition stays inside it.
  applyTable(name, decodeTable(tryRead(layout.faults)), disturbable);
  listenForFaults(name, disturbable, platform);
  if (profileDirectory !== undefined) await profileOnSignal(profileDirectory, name);
  await reportLiveMemoryOnSignal(name);
  const report = { ready: false, role: "", detail: "" };
  const send = () =>
    void callControl(platform.network, `unix:${layout.control}`, { op: "report", name, pid: Deno.pid, ...report });

  const component = await start({
    spec,
    currentSpec: following(spec, platform),
    instance,
    timers: timersOf(spec.timers),
    platform,
    dataDirectory: Deno.cwd(),
    identity: readIdentity,
    reportRole(role, detail = "") {
      if (role === report.role && detail === report.detail) return;
      report.role = role;
      report.detail = detail;
      if (report.ready) send();
    },
  });

  let stopping: Promise<void> | undefined;
  const stop = async () => await component.stop();
  function exit(): void {
    platform.log.writeCounts?.("all");
    Deno.exit(0);
  }
  onSignals(() => stopping ??= stop().finally(exit));
  await component.ready;
  report.ready = true;
  send();
  // A member is never paused for so long: its leader would be missed.
  if (!definition.isRaftMember) {
    const othersStartMs = definition.wave === "servers" ? clientsStartMs(processesOf(spec)) : 0;
    forgetStart(platform.timers, { othersStartMs, ...definition.per === "host" && { busyShare: hostBusyShare } });
  }
}

/** Registers the process metrics that every component exposes. */
export function showProcess(metrics: Metrics): void {
  collectProcess(metrics);
  metrics.gauge("kubernetes_build_info", "The version of Kubernetes that is spoken.").set(1, buildLabels);
}

const specFreshMs = 1_000;

/** Read when asked for, so that an idle component is not woken for it. */
function following(spec: ClusterSpec, { clock, log }: Platform): () => ClusterSpec {
  let readAt = clock.monotonic();
  let lastText = "";
  return () => {
    if (clock.monotonic() - readAt < specFreshMs) return spec;
    readAt = clock.monotonic();
    try {
      const text = Deno.readTextFileSync(layout.spec);
      if (text !== lastText) spec = parseSpec(text, layout.spec);
      lastText = text;
    } catch (error) {
      log.debug("cannot read the cluster's spec, using the previous one", { error: String(error) });
    }
    return spec;
  };
}

export function readPkiFile(file: string): string {
  return Deno.readTextFileSync(`${layout.pki}/${file}`);
}

export function hasPkiFile(file: string): boolean {
  return exists(`${layout.pki}/${file}`);
}

/** The certificate, key and authority files of `name` under `pki/`. */
export function readIdentity(name: string, authority = "ca"): TlsIdentity {
  return { cert: readPkiFile(`${name}.crt`), key: readPkiFile(`${name}.key`), ca: readPkiFile(`${authority}.crt`) };
}
