import { featuresOf } from "../api/versions/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { ComponentStatus } from "../cluster/host/supervisor/mod.ts";
import { externalStorePki, memberProblems } from "../cluster/host/store/mod.ts";
import { type HostProblem, hostProblems } from "../cluster/operations/doctor/mod.ts";
import { describeFaults } from "../cluster/host/faults/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import {
  queryStatus,
  queryStatusAfterStandbys,
  requestFaultChange,
  runningClustersOf,
  type SupervisorStatus,
  withLeaders,
} from "../cluster/operations/control/mod.ts";
import type { MachineRow } from "../cluster/operations/machines/mod.ts";
import {
  balancerUrl,
  type ClusterSpec,
  instancesOf,
  instancesOfKind,
  isRootless,
  isWorkerOnly,
} from "../cluster/model/mod.ts";
import { hostSystem, residentBytes } from "../cluster/system/mod.ts";
import type { ScheduledBackups } from "./backup_schedule.ts";
import { formatMegabytes, table } from "./output.ts";

export type ComponentRow = Pick<
  ComponentStatus,
  "name" | "kind" | "node" | "pid" | "address" | "role" | "ready" | "memoryGrowth"
>;

export interface EtcdTls {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** The output of `status -o json`. Scripts rely on this shape. */
export interface ClusterStatus {
  readonly name: string;
  /** The version that this machine's components emulate, such as `v1.36.0`. */
  readonly kubernetesVersion: string;
  /** The former minor version, such as `1.35`. Present only while an upgrade is unfinished. */
  readonly upgradingFrom?: string;
  readonly kubeconfig: string;
  readonly apiServer: string;
  /** The etcd v3 client endpoints, one per member. */
  readonly etcd: readonly string[];
  /** The TLS files that an etcd client needs, or null without TLS. */
  readonly etcdTls: EtcdTls | null;
  readonly components: readonly ComponentRow[];
  /** The metrics URL of each component, listed separately even in all-in-one mode. */
  readonly metrics: readonly { readonly component: string; readonly url: string }[];
  /** The control-plane machines. Present only if the cluster accepts several of them. */
  readonly machines?: readonly MachineRow[];
  /** Changes of the host that affect the cluster, each with its remedy. It is absent if there are none. */
  readonly problems?: readonly HostProblem[];
  /** The injected faults. It is absent if there are none. */
  readonly faults?: readonly string[];
  /** Present only if this machine saves scheduled backups. */
  readonly backups?: ScheduledBackups;
}

export async function statusJson(
  spec: ClusterSpec,
  platform: Platform,
  { probes = false } = {},
): Promise<ClusterStatus> {
  const supervisor = await queryStatusAfterStandbys(spec.name, platform);
  const [components, problems, faults] = await Promise.all([
    withLeaders(spec, supervisor, platform),
    hostProblems(spec, supervisor, platform, { probes }),
    supervisor === null ? [] : faultLines(spec, platform),
  ]);
  return {
    ...(problems.length === 0 ? {} : { problems }),
    ...(faults.length === 0 ? {} : { faults }),
    name: spec.name,
    kubernetesVersion: featuresOf(spec).gitVersion,
    ...spec.upgradingFrom && { upgradingFrom: spec.upgradingFrom },
    kubeconfig: `${dataDirectory(spec.name)}/${clusterPaths.kubeconfig}`,
    apiServer: balancerUrl(spec),
    etcd: etcdEndpoints(spec),
    etcdTls: etcdTls(spec),
    components: components.map(({ name, kind, node, pid, address, role, ready, memoryGrowth }) => {
      return { name, kind, node, pid, address, role, ready, ...memoryGrowth && { memoryGrowth } };
    }),
    metrics: instancesOf(spec).flatMap(({ name, metricsUrl: url }) => url === null ? [] : [{ component: name, url }]),
    ...(spec.machineId === undefined ? {} : { machines: await (await import("./machine.ts")).readMachines(spec) }),
    ...(spec.backupSchedule && !isWorkerOnly(spec) &&
      {
        backups: await (await import("./backup_schedule.ts")).readBackupStatus(
          spec,
          spec.backupSchedule,
          platform.clock.now(),
        ),
      }),
  };
}

async function faultLines({ name }: ClusterSpec, platform: Platform): Promise<string[]> {
  return describeFaults((await requestFaultChange(name, null, platform)).table, platform.clock.now());
}

function etcdEndpoints(spec: ClusterSpec): string[] {
  if (spec.store !== undefined) {
    const scheme = spec.store.tls ? "https" : "http";
    return spec.store.endpoints.map((endpoint) => endpoint.replace(/^tcp:/, `${scheme}://`));
  }
  return instancesOfKind(spec, "etcd").map(({ address }) => address);
}

function etcdTls(spec: ClusterSpec): EtcdTls | null {
  const pki = `${dataDirectory(spec.name)}/${clusterPaths.pki}`;
  if (spec.store === undefined) {
    return { caFile: `${pki}/etcd-ca.crt`, certFile: `${pki}/etcd-client.crt`, keyFile: `${pki}/etcd-client.key` };
  }
  if (!spec.store.tls) return null;
  const { ca, cert, key } = externalStorePki;
  return { caFile: `${pki}/${ca}`, certFile: `${pki}/${cert}`, keyFile: `${pki}/${key}` };
}

export function etcdctlHint(spec: ClusterSpec): string {
  if (isRootless(spec) && spec.store === undefined) {
    return "etcd API: not reachable from outside a rootless cluster. A cluster with --runtime hollow serves it on the host.";
  }
  const tls = etcdTls(spec);
  const files = tls === null ? "" : ` --cacert=${tls.caFile} --cert=${tls.certFile} --key=${tls.keyFile}`;
  return `etcd API: ETCDCTL_API=3 etcdctl --endpoints=${
    etcdEndpoints(spec).join(",")
  }${files} endpoint status -w table`;
}

function memoryWarning(spec: ClusterSpec, { name, memoryGrowth }: ComponentStatus): string[] {
  if (memoryGrowth === undefined) return [];
  const held = formatMegabytes(memoryGrowth.bytes);
  const explained = formatMegabytes(memoryGrowth.explainedBytes);
  return [
    "",
    `${name}: holds ${held} of memory, and the cluster's data explains at most ${explained}`,
    `  It may be leaking. To restart it: deno task cluster chaos kill ${name} --name ${spec.name}`,
  ];
}

/** Returns a row's DETAIL. Without a word on it, `etcd-N` beside `store-N` looks like a second database. */
export function detailOf({ name, detail }: Pick<ComponentStatus, "name" | "detail">): string {
  const number = /^etcd-(\d+)$/.exec(name)?.[1];
  if (number === undefined) return detail;
  return `etcd API gateway to store-${number}${detail === "" ? "" : `: ${detail}`}`;
}

export async function statusTable(
  spec: ClusterSpec,
  platform: Platform,
): Promise<{ text: string; memory: string; supervisor: SupervisorStatus | null }> {
  const supervisor = await queryStatus(spec.name, platform);
  const detail = `Kubernetes ${featuresOf(spec).gitVersion}`;
  const supervisorRow = { name: "supervisor", role: "", restarts: 0, address: "", detail, ready: true };
  const components = [
    ...await withLeaders(spec, supervisor, platform),
    { ...supervisorRow, pid: supervisor?.supervisorPid ?? null, state: supervisor === null ? "stopped" : "ready" },
  ];
  // The components of a shared process each get an equal part of its memory.
  const byPid = Map.groupBy(components, ({ pid }) => pid);
  const resident = components.map(({ pid }) => pid === null ? 0 : residentBytes(pid) / (byPid.get(pid)?.length ?? 1));
  // The components outlive a supervisor that was killed, and only that could say how they are.
  const isOrphaned = supervisor === null && runningClustersOf(spec.name).own.length > 0;
  const rows = components.map((each, i) => [
    each.name,
    each.state === "ready" ? "Ready" : isOrphaned && each.name !== "supervisor" ? "unknown" : each.state,
    each.role,
    each.pid === null ? "-" : String(each.pid),
    hostSystem.hasProcfs ? formatMegabytes(resident[i] ?? 0) : "-",
    String(each.restarts),
    each.address,
    detailOf(each),
  ]);
  const faults = supervisor === null ? [] : await faultLines(spec, platform);
  const isDown = (name: string) => !components.some((each) => each.name === name && each.ready);
  const problems = (await memberProblems(spec)).filter(({ name }) => isDown(name));
  const total = resident.reduce((sum, each) => sum + each, 0);
  return {
    text: [
      ...(spec.bug === undefined ? [] : [`TEST-ONLY CLUSTER: its store is wrong on purpose (${spec.bug})`, ""]),
      table(["COMPONENT", "STATE", "ROLE", "PID", "MEMORY", "RESTARTS", "ADDRESS", "DETAIL"], rows),
      ...problems.flatMap(({ name, message, hint }) => ["", `${name}: ${message}`, `  ${hint}`]),
      ...(supervisor?.components ?? []).flatMap((each) => memoryWarning(spec, each)),
      ...(faults.length > 0 ? ["", "BROKEN ON PURPOSE (deno task cluster chaos heal ends it):"] : []),
      ...faults.map((fault) => `  ${fault}`),
    ].join("\n"),
    memory: hostSystem.hasProcfs ? formatMegabytes(total) : "memory not measured",
    supervisor,
  };
}
