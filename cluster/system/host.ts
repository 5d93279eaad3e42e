/** Facts about this machine and this process, which have no counterpart in the simulator. */
import { resolve } from "node:path";
import { createClock, createDisk, createHostSystem, createTimers } from "../../platform/deno/local/mod.ts";
import { failedError } from "./errors.ts";

/** The default for code that never runs in the simulator. Operations pass their own platform. */
export const hostPlatform = { disk: createDisk(), clock: createClock(), timers: createTimers() };

export const hostBuild = Deno.build;

/** Processes register in the home and not in their cluster's directory, so that `down` finds them when that is gone. */
export const hostSystem = createHostSystem(() => `${homeDirectory()}/.processes`);

/** Returns `$SAUROPOD_HOME` or `~/.sauropod`, which holds one directory per cluster and the address slice registry. */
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

/** Returns null on Windows. */
export function currentUid(): number | null {
  return Deno.uid();
}

export function hostEnvironment(): Record<string, string> {
  return Deno.env.toObject();
}

export function hostFacts() {
  return {
    os: Deno.build.os,
    kernel: Deno.osRelease(),
    availableMemoryBytes: Deno.systemMemoryInfo().available,
    programWrittenAt: Deno.statSync(new URL("../../deno.json", import.meta.url)).mtime?.getTime() ?? 0,
    env: hostEnvironment(),
  };
}

export function hasAddress(address: string): boolean {
  return Deno.networkInterfaces().some((each) => each.address === address);
}

export async function sourceAddressFor(server: string): Promise<string> {
  const [hostname = "", port = ""] = server.split(":");
  using connection = await Deno.connect({ hostname, port: Number(port) });
  return connection.localAddr.hostname;
}
