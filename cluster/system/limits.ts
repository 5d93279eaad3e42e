import type { Platform } from "../../platform/mod.ts";

/** Tries a cgroup from where this process is. @return which limits would not hold, each a sentence with its cure */
export async function tryCgroup(platform: Platform): Promise<readonly string[]> {
  const { openCgroups } = await import("../../containers/mod.ts");
  const name = `sauropod-trial-${crypto.randomUUID().slice(0, 8)}`;
  const cgroups = await openCgroups({ ...platform, signal: () => Promise.resolve() }, name);
  await cgroups.removeTree(name);
  return cgroups.notes;
}

/** The same for a cgroup that systemd has delegated with these controllers. */
export async function judgeDelegated(controllers: readonly string[]): Promise<readonly string[]> {
  const { missingControllers } = await import("../../containers/mod.ts");
  return missingControllers([...controllers, "cpuacct"], await controllersOf("/sys/fs/cgroup"));
}

export async function controllersOf(cgroup: string): Promise<string[]> {
  return (await Deno.readTextFile(`${cgroup}/cgroup.controllers`).catch(() => "")).trim().split(" ");
}
