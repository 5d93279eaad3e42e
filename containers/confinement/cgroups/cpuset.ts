import type { Disk } from "../../../platform/mod.ts";
import { textOf, write } from "./hierarchies.ts";

/**
 * A new cpuset of cgroup v1 has no CPUs and no memory nodes, and takes no process. Those on the way to `path` get their
 * parent's, and hand them to later children by themselves.
 */
export async function fillCpuset(disk: Disk, base: string, path: string): Promise<void> {
  const read = async (directory: string, file: string) => (await textOf(disk, `${directory}/${file}`) ?? "").trim();
  if (await read(`${base}/${path}`, "cpuset.cpus") !== "") return;
  let parent = base;
  for (const name of path.split("/")) {
    const directory = `${parent}/${name}`;
    // The CPUs last: others take them for the sign that all is done.
    for (const file of ["cpuset.mems", "cpuset.cpus"]) {
      if (await read(directory, file) === "") await write(disk, `${directory}/${file}`, await read(parent, file));
    }
    await write(disk, `${directory}/cgroup.clone_children`, "1");
    parent = directory;
  }
}
