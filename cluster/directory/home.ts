import { resolve } from "node:path";
import { failedError, systemFailure } from "../system/mod.ts";

/** Where clusters live: `$SAUROPOD_HOME`, else `~/.sauropod`; one directory a cluster, plus the register of slices. */
export function homeDirectory(): string {
  const explicit = Deno.env.get("SAUROPOD_HOME");
  if (explicit !== undefined && explicit !== "") return resolve(explicit);
  const home = Deno.env.get("HOME") ?? Deno.env.get("USERPROFILE");
  if (home === undefined || home === "") {
    throw failedError("Cannot find a home directory: neither SAUROPOD_HOME nor HOME is set", {
      hint: "export SAUROPOD_HOME=/a/writable/directory",
    });
  }
  return resolve(home, ".sauropod");
}

export function dataDirectory(name: string): string {
  return `${homeDirectory()}/${name}`;
}

/** The images of this machine's user, which all clusters share. No cluster can have that name. */
export function imageDirectory(): string {
  return `${homeDirectory()}/.images`;
}

/** Paths inside one cluster's data directory. Sockets are named relative to it: a unix path holds 107 bytes at most. */
export const layout = {
  spec: "cluster.json",
  /** Held by whoever changes the spec. */
  specLock: "cluster.lock",
  /** Held by whoever creates, starts, stops, restores or removes the cluster. */
  lifecycleLock: "lifecycle.lock",
  /** The remaining steps of an `up`. The file is removed once the cluster is complete. */
  creation: "creation.json",
  /** The spec is renamed to this before the first file is deleted. */
  removedSpec: "cluster.json.removed",
  kubeconfig: "kubeconfig",
  /** The changes that the cluster's context made to the user's kubeconfig. */
  kubeconfigUndo: "kubeconfig.undo.json",
  /** The same for the kubeconfig of the user who called sudo. */
  callersKubeconfigUndo: "kubeconfig.sudo.undo.json",
  pki: "pki",
  /** The keys for encryption at rest. */
  encryption: "config/encryption.yaml",
  /** The settings of `up`, with their origins. */
  configuration: "configuration.json",
  /** The copy of the program that a cluster of the npm package runs. */
  program: "program",
  /** The apiservers' configuration files, in Kubernetes's formats. They are read at every start. */
  config: "config",
  /** One directory for each PVC that the cluster provisions itself. */
  volumes: "volumes",
  /** The files of a `backup restore`, until the cluster has started from them. */
  restore: "restore",
  run: "run",
  logs: "logs",
  state: "run/state.json",
  /** The running processes that one supervisor hands over to the next. */
  handover: "run/handover.json",
  /** Held by whoever scales or upgrades the cluster. */
  reshapeLock: "run/reshape.lock",
  /** The components that must be replaced for a changed spec to take effect; absent once they are. */
  staleComponents: "run/stale-components.json",
  control: "run/control.sock",
  /** The working directory for changes to the whole cluster's network. */
  network: "run/network",
  /** A JSON list of the address ranges of other machines that may connect to pods. */
  peers: "run/peers.json",
  /** In a federation's hub, the list of its members on this machine, whose pods may connect to one another. */
  localMembers: "run/local-members.json",
  /** A federation member's JSON list of the other members' address ranges. */
  linkedClusters: "run/linked-clusters.json",
  /** A rootless member has one directory here for each of those members, with the frame relay that leads there. */
  links: "run/links",
  /** Where the host opens connections to the pods of a rootless cluster. */
  podsSocket: "run/pods.sock",
  /** Locked by the kubelet that evicts. */
  eviction: "run/eviction",
  /** The injected faults. The file is empty when there are none. */
  faults: "run/faults.json",
  /** Bytes by component that the supervisor cannot explain by the cluster's data. */
  unexplainedMemory: "run/unexplained-memory.json",
  /** The error of the last scheduled backup. The file is absent after a success. */
  backupFailure: "run/backup-failure",
  supervisorPid: "run/supervisor.pid",
  /** The port forwarder of a rootless cluster, which runs on the host's network. */
  forwarderPid: "run/gate.pid",
  /** The shell that restarts the port forwarder. */
  forwarderRespawnPid: "run/gate-keeper.pid",
  /** The shell that runs and restarts pasta or slirp4netns. */
  userNetworkingPid: "run/way-out.pid",
  apiSocket: "run/api.sock",
  registrySocket: "run/registry.sock",
  pulls: "run/pulls.sock",
  egress: "run/egress.sock",
  /** The working directory of the egress relay inside a rootless cluster. */
  relay: "run/relay",
  relayPid: "run/relay.pid",
  /** Where the egress relay hands the pods' connections to the port forwarder. */
  outlet: "run/outlet.sock",
} as const;

/** Less free space than this counts as a full disk: a start writes sockets, logs and the state of its processes. */
const minFreeBytes = 1024 * 1024;

/** Creates the home directory, or says why it cannot be written. */
export async function ensureHome(): Promise<string> {
  const home = homeDirectory();
  await requireWritable(home);
  return home;
}

/** Creates the directory when it is missing. @throws CliError when nothing can be written there, or next to nothing */
export async function requireWritable(directory: string): Promise<void> {
  const probe = `${directory}/.probe-${crypto.randomUUID().slice(0, 8)}`;
  try {
    await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
    await Deno.writeFile(probe, new Uint8Array(minFreeBytes), { createNew: true, mode: 0o600 });
  } catch (cause) {
    const { reason, way } = systemFailure(cause);
    throw failedError(`Cannot write to the data directory ${directory}: ${reason}`, {
      hint: `${way}, or set SAUROPOD_HOME to another directory`,
      cause,
    });
  } finally {
    await Deno.remove(probe).catch(() => {});
  }
}
