import { poll } from "../../platform/async/mod.ts";
import {
  createDenoPlatform,
  releaseStartupMemory,
  startIdleGc,
  startRepeatCountFlusher,
} from "../../platform/deno/mod.ts";
import { EntryFileResolver } from "../directory/bundle.ts";
import { superviseEgressRelay } from "../host/rootless/relay.ts";
import { engineFlags, largeHeapV8Flags } from "../model/engine_flags.ts";
import { consumeHandoverFile } from "../host/supervisor/handover.ts";
import { clusterPaths } from "../directory/paths.ts";
import { instancesOf, instancesOfKind, processesOf } from "../model/topology.ts";
import { ClusterLinks } from "../host/network/cluster_links.ts";
import { clusterNetworkOf } from "../host/network/pod_network.ts";
import { listServedVolumes } from "../host/volumes/records.ts";
import { sharedProcessName } from "../host/supervisor/shared_protocol.ts";
import { hostSystem } from "../system/host.ts";
import type { Command } from "../system/mod.ts";
import { identifyProcess, onSignals, recordProcess, registerProcess } from "../system/processes.ts";
import { lockCurrentBundle } from "../directory/own_bundle.ts";
import { denoRunCommand, ownProgram } from "../directory/program.ts";
import type { renewCertificates } from "../host/pki/renewal.ts";
import { type ClusterSpec, isWorkerOnly } from "../model/spec.ts";
import { changeSpec, readOwnSpec } from "../directory/spec_file.ts";
import type { NodeControl } from "../host/supervisor/fault_enforcer.ts";
import { startSupervisor } from "../host/supervisor/supervisor.ts";
import { components, entryModuleName } from "../model/components.ts";
import { estimateClientStartupMs } from "../model/supervision.ts";
import { storeEnvironment } from "../host/store/store_environment.ts";
import { reportLiveMemoryOnSignal } from "./_live_memory.ts";

// The supervisor process. `cluster up` and `cluster start` launch it detached, and a `shutdown` request stops it. argv:
// the data directory, and optionally --defer-standbys.
const dataDirectory = Deno.args[0] ?? "";
registerProcess();
Deno.chdir(dataDirectory);
lockCurrentBundle();
const spec = readOwnSpec();
const platform = createDenoPlatform({ component: "supervisor" });
await recordProcess(clusterPaths.supervisorPid, identifyProcess(Deno.pid));
// Add these routes before anything can dial a cluster address.
await (await clusterNetworkOf(spec, `${Deno.cwd()}/${clusterPaths.network}`, platform))?.addUnreachableRoutes();

void superviseEgressRelay(spec, Deno.cwd(), platform);
const links = new ClusterLinks(readOwnSpec, platform);
links.reconcileAfter(0);

/** The arenas of V8's helper threads keep 1.5 MB a process, which only the busiest components need to avoid a lock. */
const oneMallocArena = { MALLOC_ARENA_MAX: Deno.env.get("MALLOC_ARENA_MAX") ?? "1" };

let nodeControl: Promise<NodeControl> | undefined;
const entries = new EntryFileResolver(ownProgram);
const supervisor = startSupervisor({
  dataDirectory: Deno.cwd(),
  wanted: () => processesOf(readOwnSpec()),
  storeMetricsUrls: () => instancesOfKind(readOwnSpec(), "store").flatMap(({ metricsUrl }) => metricsUrl ?? []),
  inherited: await consumeHandoverFile(Deno.cwd()),
  defersStandbys: Deno.args.includes("--defer-standbys"),
  // This runs here rather than in the CLI, because a rootless cluster's links and mounts are in this namespace.
  async cleanUp() {
    const { removeFormerWorkers, stopLeftoverContainers } = await import("../operations/control/cleanup.ts");
    const current = readOwnSpec();
    // A removed machine's pods are rescheduled elsewhere, so all its containers are deleted.
    await (current.isRemoved ? stopLeftoverContainers(current.name) : removeFormerWorkers(current, platform));
  },
  nodes: loadNodeControl,
  faultTargets: {
    topology() {
      const current = readOwnSpec();
      return {
        spec: current,
        instances: [...instancesOf(current), ...current.allInOne ? processesOf(current) : []],
        crashTestVolumes: () => listServedVolumes(Deno.cwd(), platform.disk),
      };
    },
    async watchObjects(onChange) {
      const { TargetObjectCache } = await import("../operations/control/fault_targets.ts");
      const { adminClient } = await import("../host/access/api_access.ts");
      const nodes = await loadNodeControl();
      return new TargetObjectCache(onChange, {
        ...platform,
        client: adminClient(readOwnSpec(), platform),
        hasProcesses: async (pod) =>
          (await nodes.containerProcesses(pod.spec?.nodeName ?? "", pod.metadata?.uid ?? "")).length > 0,
      });
    },
  },
  relink: () => links.reconcile(),
  onMemberRemoved: ({ name }) => {
    function logFailure(error: unknown): null {
      platform.log.error("cannot remove a former store member from the spec", { name, error: String(error) });
      return null;
    }
    // Imported lazily, because membership changes are rare.
    void import("../operations/reshape/member_list.ts").then(async ({ withoutMember }) => {
      // A full disk may refuse the write, and the member does not start again to report its removal a second time.
      const write = () => changeSpec(Deno.cwd(), withoutMember(name)).catch(logFailure);
      await poll(platform, { timeoutMs: Infinity, intervalMs: 5_000 }, write);
      await supervisor.reload();
    }).catch(logFailure);
  },
  async onEnded(instance) {
    // Imported lazily, because most supervisors never see a leader exit.
    if (components[instance.kind].leases === undefined) return;
    const [{ releaseLeaseOf }, { adminClient }] = await Promise.all([
      import("../host/supervisor/lease_release.ts"),
      import("../host/access/api_access.ts"),
    ]);
    await releaseLeaseOf(instance, spec, () => adminClient(spec, platform), platform);
  },
  command({ kind, name }) {
    const { needsLargeHeap, isRaftMember } = components[kind];
    const command = commandOf(entryModuleName(kind), name, needsLargeHeap ? largeHeapV8Flags : engineFlags);
    return { ...command, env: isRaftMember ? storeEnvironment() : needsLargeHeap ? {} : oneMallocArena };
  },
  // A later supervisor recognises a shared process by its command line in /proc.
  sharesProcess: ({ kind }) =>
    hostSystem.hasProcfs && Deno.env.get("SAUROPOD_SHARE_PROCESSES") !== "0" &&
    components[kind].sharesProcess?.(spec) === true,
  sharedCommand: () => ({ ...commandOf(sharedProcessName, sharedProcessName, engineFlags), env: oneMallocArena }),
}, platform);

function commandOf(entry: string, name: string, v8Flags: string): Command {
  // `--unstable-net` enables SO_REUSEPORT, which the service proxies need.
  return denoRunCommand(ownProgram, ["--unstable-net", v8Flags], entries.of(entry), name);
}

await supervisor.ready;
await reportLiveMemoryOnSignal("supervisor");
// Imported late, so that the first component starts sooner.
const { startCertificateRenewal } = await import("../host/pki/renewal.ts");
const certificates = startCertificateRenewal(
  clusterPaths.pki,
  async ({ certificates, wasTooLate }) => {
    const { renewInKubeconfigs } = await import("../host/kubeconfig/kubeconfig_file.ts");
    await renewInKubeconfigs(Deno.cwd(), certificates)
      .catch((error) => platform.log.error("cannot renew the kubeconfig", { error: String(error) }));
    await using _restartLock = wasTooLate ? null : await acquireRestartLock();
    await supervisor.restart(wasTooLate ? "together" : "rolling");
  },
  platform,
  await renewalOf(spec),
);

function loadNodeControl(): Promise<NodeControl> {
  return nodeControl ??= import("../operations/control/node_faults.ts")
    .then(({ createNodeControl }) => createNodeControl(readOwnSpec, platform));
}

/**
 * Waits for the cluster-wide restart lock, because machines that joined together renew together. The old certificates
 * stay valid for months, so waiting up to a day is safe.
 */
async function acquireRestartLock(): Promise<AsyncDisposable | null> {
  if (readOwnSpec().machineId === undefined) return null;
  const [{ lockRestarts }, { createLiveControl }] = await Promise.all([
    import("../operations/machines/restart_lock.ts"),
    import("../operations/control/processes.ts"),
  ]);
  const control = createLiveControl(spec.name, platform);
  const tryLock = () => lockRestarts(control, 60_000).then((lock) => ({ lock }), () => null);
  return (await poll(platform, { timeoutMs: 86_400_000, intervalMs: 60_000 }, tryLock))?.lock ?? null;
}

/** Returns a worker's CSR-based renewal function, or undefined if the local CA keys are used. */
async function renewalOf({ joined }: ClusterSpec): Promise<typeof renewCertificates | undefined> {
  if (joined === undefined || !isWorkerOnly(spec)) return undefined;
  const [{ renewCertificatesByCsr }, { adminClient }] = await Promise.all([
    import("../operations/machines/renewal.ts"),
    import("../host/access/api_access.ts"),
  ]);
  return (directory, now) =>
    renewCertificatesByCsr(joined, { directory, now }, { ...platform, client: adminClient(spec, platform) });
}

const backups = new AbortController();
void (await import("../operations/control/backup_schedule.ts")).runBackupSchedule(
  readOwnSpec,
  backups.signal,
  platform,
);

releaseStartupMemory(platform.timers, { othersStartMs: estimateClientStartupMs(processesOf(spec)) });
startRepeatCountFlusher(platform);
startIdleGc(platform.timers);
let isShuttingDown = false;
onSignals(() => {
  if (isShuttingDown) return;
  isShuttingDown = true;
  platform.log.warn("stopping on a signal: a logout, a shutdown or a stopped systemd unit sends one");
  void certificates.stop();
  supervisor.stop();
});
await supervisor.stopped;
backups.abort();
platform.log.writeCounts?.("all");
Deno.exit(0);
