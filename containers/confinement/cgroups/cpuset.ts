import type { Disk } from "../../../platform/mod.ts";
import { textOf, write } from "./hierarchies.ts";

/**
 * Initialises the cpusets along `path`. A new cgroup v1 cpuset has no CPUs or memory nodes and accepts no process, so
 * each one copies its parent's values and sets `cgroup.clone_children` for later children.
 */
export async function fillCpuset(disk: Disk, base: string, path: string): Promise<void> {
  const read = async (directory: string, file: string) => (await textOf(disk, `${directory}/${file}`) ?? "").trim();
  if (await read(`${base}/${path}`, "cpuset.cpus") !== "") return;
  let parent = base;
  for (const name of path.split("/")) {
    const directory = `${parent}/${name}`;
    // `cpuset.cpus` is written last, because concurrent callers take it as the sign that the cpuset is ready.
    for (const file of ["cpuset.mems", "cpuset.cpus"]) {
      if (await read(directory, file) === "") await write(disk, `${directory}/${file}`, await read(parent, file));
    }
    await write(disk, `${directory}/cgroup.clone_children`, "1");
    parent = directory;
  }
}
