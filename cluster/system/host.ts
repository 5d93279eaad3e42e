/** Facts about this machine and this process, which have no counterpart in the simulator. */
import { createClock, createDisk, createTimers } from "../../platform/deno/local/mod.ts";

/** The default for code that never runs in the simulator. Operations pass their own platform. */
export const hostPlatform = { disk: createDisk(), clock: createClock(), timers: createTimers() };

export const hostBuild = Deno.build;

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
