import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { readTextIfPresent } from "../../system/mod.ts";
import { type ClusterSpec, otherMachines, storeMemberName, storeMembers } from "../../model/mod.ts";

/** Reads the files in which store members record why they refused to start. A successful start removes the file. */

export interface MemberProblem {
  readonly name: string;
  readonly message: string;
  readonly hint: string;
}

export function problemFilePath(root: string, member: string): string {
  return `${root}/${clusterPaths.run}/${member}.problem`;
}

export async function memberProblems(spec: ClusterSpec): Promise<MemberProblem[]> {
  const found: { name: string; message: string }[] = [];
  for (const name of storeMembers(spec).map(storeMemberName)) {
    const message = await readTextIfPresent(problemFilePath(dataDirectory(spec.name), name));
    if (message !== null) found.push({ name, message });
  }
  return found.map((problem) => ({ ...problem, hint: repairHint(spec, problem.name, found.length) }));
}

/** Returns the repair command to suggest. @param damaged the number of broken members, including this one */
export function repairHint(spec: ClusterSpec, member: string, damaged: number): string {
  const members = storeMembers(spec).length;
  const replace = `deno task cluster member replace ${member} --name ${spec.name}`;
  const recover = `deno task cluster recover --name ${spec.name}`;
  if (otherMachines(spec).length > 0) return `${replace}; if most members are lost: ${recover} on a machine with data`;
  if (damaged >= members) {
    return `${recover}; if no log can be read: deno task cluster snapshot restore --replace FILE --name ${spec.name}`;
  }
  if (spec.allInOne === true || damaged * 2 >= members) return recover;
  return `${replace}; if most members are lost: ${recover}`;
}
