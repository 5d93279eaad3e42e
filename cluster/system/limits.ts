import type { Platform } from "../../platform/mod.ts";

/** Tests creating a cgroup from this process. @return a message, with the fix, for each unenforceable limit */
export async function probeCgroup(platform: Platform): Promise<readonly string[]> {
  const { openCgroups } = await import("../../containers/mod.ts");
  const name = `sauropod-trial-${crypto.randomUUID().slice(0, 8)}`;
  const cgroups = await openCgroups({ ...platform, signal: () => Promise.resolve() }, name);
  await cgroups.removeTree(name);
  return cgroups.notes;
}

export async function delegationProblems(controllers: readonly string[]): Promise<readonly string[]> {
  const { missingControllers } = await import("../../containers/mod.ts");
  return missingControllers([...controllers, "cpuacct"], await controllersOf("/sys/fs/cgroup"));
}

export async function controllersOf(cgroup: string): Promise<string[]> {
  return (await Deno.readTextFile(`${cgroup}/cgroup.controllers`).catch(() => "")).trim().split(" ");
}
