import { chooseRuntime } from "../choose_runtime.ts";
import { findOwnIds } from "../enclosed/ids.ts";
import { CliError } from "../errors.ts";
import { homeDirectory, readTextIfPresent } from "../home.ts";
import { nearestDirectory } from "../host/trial.ts";
import { ownPorts } from "../plan.ts";
import { findOnPath } from "../programs.ts";
import { findCriAddress, type UpRequest } from "../provision.ts";
import { isFree } from "../taken_addresses.ts";
import type { Platform } from "../../platform/mod.ts";
import type { MachineFacts } from "./machine_checks.ts";
import { managerPrograms } from "./packages.ts";

/** No cluster is given this part of 127/8: who listens there listens everywhere. */
const nobodysAddress = "127.251.0.1";
const programsAskedFor = [...managerPrograms, "pasta", "slirp4netns"];
const answerMs = 5_000;

/** Looks and changes nothing. */
export async function readMachine(asked: UpRequest["runtime"], { clock, disk }: Platform): Promise<MachineFacts> {
  const isLinux = Deno.build.os === "linux";
  const home = await nearestDirectory(homeDirectory());
  const found = await Promise.all(programsAskedFor.map(async (each) => await findOnPath(each) === null ? [] : [each]));
  const isRoot = isLinux && Deno.uid() === 0;
  const limits = await textOf("/proc/self/limits");
  const instances = await textOf("/proc/sys/fs/inotify/max_user_instances");
  return {
    os: Deno.build.os,
    kernel: Deno.osRelease(),
    isRoot,
    choice: await chooseRuntime(asked),
    criProblem: await findCriAddress(undefined).then(() => null, (error) => {
      if (!(error instanceof CliError)) throw error;
      return { says: error.message, way: error.hint ?? "" };
    }),
    cgroups: await readCgroups(isRoot),
    programs: new Set(found.flat()),
    idsProblem: isRoot || !isLinux ? null : (await findOwnIds()).problem,
    inotifyInstances: instances === "" ? null : Number(instances),
    openFiles: openFilesIn(limits),
    disk: { path: home, freeBytes: (await disk.space(home)).freeBytes },
    availableMemoryBytes: Deno.systemMemoryInfo().available,
    now: clock.now(),
    programWrittenAt: (await Deno.stat(new URL("../../deno.json", import.meta.url))).mtime?.getTime() ?? 0,
    env: Deno.env.toObject(),
    takenPorts: isLinux ? ownPorts.filter((port) => !isFree(nobodysAddress, port)) : [],
    strays: isLinux ? findStrays() : [],
    kubectl: await kubectlVersion(),
  };
}

/** A supervisor, and what it starts, are at home in their cluster's directory. */
function findStrays(): number[] {
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name)).filter((pid) => {
    if (!Number.isSafeInteger(pid)) return false;
    try {
      return Deno.readLinkSync(`/proc/${pid}/cwd`).endsWith(" (deleted)") &&
        /\/(cluster\/|\.cache\/\w+\.)entry\//.test(Deno.readTextFileSync(`/proc/${pid}/cmdline`));
    } catch {
      return false; // Gone, or another user's.
    }
  });
}

/** @param text of /proc/PID/limits; the program raises itself to the hard limit */
export function openFilesIn(text: string): number | null {
  const hard = /^Max open files\s+\S+\s+(\S+)/m.exec(text)?.[1];
  return hard === undefined ? null : hard === "unlimited" ? Infinity : Number(hard);
}

async function readCgroups(isRoot: boolean): Promise<MachineFacts["cgroups"]> {
  const mounts = (await textOf("/proc/self/mountinfo")).split("\n").flatMap((line) => {
    const [left = "", right = ""] = line.split(" - ");
    const [type, , options = ""] = right.split(" ");
    return type === "cgroup" || type === "cgroup2" ? [{ type, at: left.split(" ")[4] ?? "", options }] : [];
  });
  if (mounts.length === 0) return null;
  const unified = mounts.find(({ type }) => type === "cgroup2")?.at ?? "";
  const controllers = (await textOf(`${unified}/cgroup.controllers`)).split(/\s+/);
  if (controllers.includes("cpu") || controllers.includes("memory")) {
    return { controllers, mayMake: isRoot || await ownsCgroup(unified) };
  }
  // Version 1 has a mount for each, also where an idle version 2 lies beside it.
  return { controllers: mounts.flatMap(({ options }) => options.split(",")), mayMake: isRoot };
}

/** Whether one of the cgroups that this process is in was handed down to its user. */
async function ownsCgroup(mount: string): Promise<boolean> {
  let path = mount;
  const own = /^0::(.*)$/m.exec(await textOf("/proc/self/cgroup"))?.[1] ?? "/";
  for (const part of own.split("/")) {
    path = part === "" ? path : `${path}/${part}`;
    if (await Deno.stat(path).then(({ uid }) => uid === Deno.uid(), () => false)) return true;
  }
  return false;
}

async function kubectlVersion(): Promise<string | null> {
  const program = await findOnPath("kubectl");
  if (program === null) return null;
  try {
    const { stdout } = await new Deno.Command(program, {
      args: ["version", "--client", "-o", "json"],
      stdin: "null",
      signal: AbortSignal.timeout(answerMs),
    }).output();
    const answer: { clientVersion?: { gitVersion?: string } } = JSON.parse(new TextDecoder().decode(stdout));
    return answer.clientVersion?.gitVersion ?? null;
  } catch {
    return null; // No kubectl that would be of use.
  }
}

/** "" when it cannot be read. */
async function textOf(path: string): Promise<string> {
  return (await readTextIfPresent(path).catch(() => null) ?? "").trim();
}
