import { readTextIfPresent, usageError, whyPortable } from "../../system/mod.ts";
import { homeDirectory } from "../../directory/mod.ts";
import { type HostProbeResult, probeHost } from "./trial.ts";
import { type WorkerRuntime, workerRuntimes } from "../../model/mod.ts";

/** The chosen runtime, and whether this machine can isolate containers. */
export interface RuntimeChoice extends IsolationSupport {
  readonly runtime: WorkerRuntime;
  /** True if `auto` fell back to this runtime because containers cannot be isolated. */
  readonly isFallback: boolean;
}

export interface IsolationSupport {
  /** The reasons why containers cannot be isolated, each with its fix. Empty if they can be. */
  readonly obstacles: readonly string[];
  /** Whether the whole cluster runs in an unprivileged user's namespaces. */
  readonly isRootless: boolean;
  /** Whether the kernel supports routing Services with nftables. */
  readonly hasNftables: boolean;
}

/** This variable sets the runtime that `auto` means. If it is absent or empty, the best available one is chosen. */
const preferenceVariable = "SAUROPOD_RUNTIME";

const thisHost: HostInspector = {
  os: Deno.build.os,
  read: readTextIfPresent,
  tryHost: (isRootless) => probeHost(homeDirectory(), { isRootless }),
};

/** Resolves `up --runtime`. `auto` picks isolated containers if the machine supports them, and simulated ones without Linux. */
export async function chooseRuntime(asked: WorkerRuntime | "auto", host = thisHost): Promise<RuntimeChoice> {
  const requested = requestedRuntime(asked);
  const reason = requested === null ? whyPortable() : null;
  if (reason !== null) {
    const obstacles = [`Containers cannot run, because ${reason}`];
    return { runtime: "hollow", isFallback: true, obstacles, isRootless: false, hasNftables: false };
  }
  const isolation = await detectIsolationSupport(host);
  const isFallback = requested === null && isolation.obstacles.length > 0;
  return { runtime: requested ?? (isFallback ? "process" : "container"), isFallback, ...isolation };
}

/** Returns the runtime that the flag or the environment asks for, or null for the best available one. */
export function requestedRuntime(asked: WorkerRuntime | "auto"): WorkerRuntime | null {
  const text = asked === "auto" ? Deno.env.get(preferenceVariable) ?? "" : asked;
  if (text === "" || text === "auto") return null;
  const known = workerRuntimes.find((each) => each === text);
  if (known !== undefined) return known;
  throw usageError(`Invalid ${preferenceVariable} "${text}": use ${workerRuntimes.join(", ")} or auto`);
}

export interface HostInspector {
  readonly os: string;
  /** Returns null if the file does not exist. */
  read(path: string): Promise<string | null>;
  tryHost(isRootless: boolean): Promise<HostProbeResult>;
}

/** CAP_NET_ADMIN and CAP_SYS_ADMIN, which networks, mounts and namespaces need: capabilities(7). */
const neededCapabilities = 1n << 12n | 1n << 21n;

export async function detectIsolationSupport({ os, read, tryHost }: HostInspector): Promise<IsolationSupport> {
  if (os !== "linux") {
    const obstacle = `Linux isolates containers, and this machine runs ${os}: use a virtual machine with Linux`;
    return { obstacles: [obstacle], isRootless: false, hasNftables: false };
  }
  const status = await read("/proc/self/status");
  const effectiveCapabilities = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status ?? "")?.[1] ?? "0"}`);
  const isRootless = (effectiveCapabilities & neededCapabilities) !== neededCapabilities;
  const { obstacle, hasNftables } = await tryHost(isRootless);
  return { obstacles: obstacle === null ? [] : [obstacle], isRootless, hasNftables };
}
