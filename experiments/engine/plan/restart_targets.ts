/** The targets of the step `restart` of components, which shuts them down and starts them again one by one. */
import { type FaultableCluster, resolveTargets } from "../../../cluster/host/faults/mod.ts";
import { usageError } from "../../../cluster/system/portable.ts";

/** Returns the names that a rolling restart takes in turn. @throws CliError unless all are components or control planes */
export async function restartedNames(words: string, cluster: FaultableCluster): Promise<string[]> {
  const planes = cluster.instances.filter(({ kind }) => kind === "apiserver").map(({ number }) => number);
  const listed = words === "control-plane" ? planes.map((number) => `control-plane-${number}`).join(",") : words;
  const targets = await resolveTargets(listed, cluster, { namespace: "default", kindMeans: "all" });
  const other = targets.find(({ instances }) => instances.length === 0);
  if (other === undefined) return targets.map(({ name }) => name);
  throw usageError(`${other.name} is no component, control plane or workload`, {
    hint: "shutdown with for reboots a node",
  });
}
