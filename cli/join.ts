import { poll } from "../platform/async/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { defaultWaitMs, failedError, listDirectory, usageError } from "../cluster/system/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { joinCluster } from "../cluster/operations/lifecycle/mod.ts";
import { createLiveControl } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import {
  isCertificateKey,
  type MachineRow,
  parseToken,
  refreshRoster,
  removeMachine,
} from "../cluster/operations/machines/mod.ts";
import { type ClusterSpec, ownMachine } from "../cluster/model/mod.ts";
import { down } from "./down.ts";
import { machinesText, readMachines } from "./machine.ts";
import { ok, print, printNote, printProgress } from "./output.ts";
import { statusJson, statusTable } from "./status.ts";
import { printProgressEvent, undoOnInterrupt } from "./up.ts";

export interface JoinOptions {
  readonly server: string;
  readonly token: string;
  readonly discoveryTokenCaCertHash: readonly string[];
  readonly controlPlane: boolean;
  readonly certificateKey: string | undefined;
  readonly nodeName: string | undefined;
  readonly vxlan: boolean;
  readonly name: string;
  readonly waitMs: number;
  readonly output: "text" | "json";
  readonly retain: boolean;
}

/** Implements `cluster join`. Like `up`, it prints one progress line per component. */
export async function join(options: JoinOptions): Promise<void> {
  const startedAt = performance.now();
  const { name, waitMs, retain, vxlan, nodeName = Deno.hostname().toLowerCase() } = options;
  const request = { ...readTarget(options), name, nodeName, vxlan };
  const platform = cliPlatform();
  const { onClaimed, disarm } = undoOnInterrupt(retain, "Interrupted: leaving the cluster again");
  const spec = await joinCluster(request, { waitMs, retain, onProgress: printProgressEvent, onClaimed }, platform)
    .finally(disarm);
  const machines = options.controlPlane ? await settledMachines(spec, platform) : null;
  if (options.output === "json") return print(JSON.stringify(await statusJson(spec, platform), null, 2));
  print((await statusTable(spec, platform)).text);
  if (machines !== null) print(`\n${machinesText(machines)}`);
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(2);
  const role = machines === null ? "a worker" : "a control plane";
  printProgress(`${nodeName} is ${role} of the cluster at ${request.server}, after ${seconds} s`);
  if (machines?.length === 2) {
    printNote(`${nodeName} has a copy of the data, and votes once a third machine has joined`);
  }
}

/** Waits briefly for the learner promotions that follow a completed join, so that the output reflects them. */
async function settledMachines(spec: ClusterSpec, platform: Platform): Promise<MachineRow[]> {
  let machines: MachineRow[] = [];
  await poll(platform, { timeoutMs: 15_000, intervalMs: 250 }, async () => {
    machines = await readMachines(spec);
    const ready = machines.filter(({ state }) => state === "Ready");
    const isVoter = ({ members }: MachineRow) => members.length === 1 && members[0]?.role !== "learner";
    return ready.some(({ name }) => name === spec.joined?.node) && (ready.length < 3 || ready.every(isVoter));
  });
  return machines;
}

function readTarget(options: JoinOptions) {
  const { server, token: text, discoveryTokenCaCertHash: hashes, controlPlane, certificateKey } = options;
  const hint = "deno task cluster token create, on the cluster's machine, prints the whole command";
  const refuse = (what: string) => usageError(what, { hint });
  if (!/^\d+\.\d+\.\d+\.\d+:\d+$/.test(server)) throw refuse(`Invalid server "${server}": expected ADDRESS:PORT`);
  const token = parseToken(text);
  if (token === null) throw refuse(`Invalid token "${text}": it is like abcdef.0123456789abcdef`);
  const invalidHash = hashes.find((hash) => !/^sha256:[0-9a-f]{64}$/.test(hash));
  if (hashes.length === 0 || invalidHash !== undefined) {
    throw refuse(
      `Invalid --discovery-token-ca-cert-hash "${invalidHash ?? ""}": expected sha256: and 64 hexadecimal digits`,
    );
  }
  if (controlPlane !== (certificateKey !== undefined)) {
    throw refuse("--control-plane and --certificate-key go together");
  }
  if (certificateKey !== undefined && !isCertificateKey(certificateKey)) {
    throw refuse("Invalid --certificate-key: expected 64 hexadecimal digits");
  }
  return { server, token, hashes, certificateKey };
}

/** Implements `cluster leave`. It works like `down`, but first removes a control plane from the cluster. */
export async function leave(spec: ClusterSpec): Promise<void> {
  const localMachine = ownMachine(spec);
  if (localMachine !== undefined) return await leaveControlPlane(spec, localMachine.name);
  if (spec.joined === undefined) {
    throw usageError(`Cluster "${spec.name}" lives on this machine`, {
      hint: `deno task cluster down --name ${spec.name} removes it`,
    });
  }
  const { node, server } = spec.joined;
  await requireNoVolumes(spec.name);
  await down(spec.name);
  ok(`${node} has left the cluster at ${server}`);
  printNote("its pods are recreated on other nodes if they have a controller");
}

async function requireNoVolumes(name: string): Promise<void> {
  const volumes = `${dataDirectory(name)}/${clusterPaths.volumes}`;
  const entries = [...await listDirectory(volumes) ?? [], ...await listDirectory(`${volumes}/.snapshots`) ?? []];
  if (entries.some((entry) => !entry.startsWith("."))) {
    throw failedError(`The data of local volumes are on this machine, in ${volumes}`, {
      hint:
        `delete their claims and snapshots first; deno task cluster down --name ${name} leaves the cluster and deletes them`,
    });
  }
}

async function leaveControlPlane({ name }: ClusterSpec, machine: string): Promise<void> {
  await requireNoVolumes(name);
  const control = createLiveControl(name);
  await refreshRoster(control);
  if (!(await control.readSpec()).isRemoved) await removeMachine(control, machine, defaultWaitMs);
  await down(name);
  ok(`${machine} has left the cluster`);
}
