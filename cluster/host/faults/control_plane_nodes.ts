/** Says what a fault does to the control planes that have nodes, as kind's have, and to those nodes. */
import { type FaultableCluster, nodeOfControlPlane, type Target } from "./targets.ts";

/** Returns the lines of a fault, of which the first also names what the targets' own names do not tell. */
export function withControlPlaneNotes(
  lines: readonly string[],
  targets: readonly Target[],
  cluster: FaultableCluster,
): readonly string[] {
  const notes = new Set(targets.filter(({ kind }) => kind === "machines").flatMap((each) => notesOf(each, cluster)));
  return notes.size === 0 ? lines : lines.map((line, i) => i === 0 ? `${line} (${[...notes].join("; ")})` : line);
}

function notesOf({ instances, nodes }: Target, cluster: FaultableCluster): string[] {
  const numbers = new Set(instances.map(({ number }) => number));
  const sparedNodes = [...numbers].flatMap((number) => nodeOfControlPlane(number, cluster)?.name ?? [])
    .filter((name) => !nodes.some((node) => node.name === name));
  return [
    ...sparedNodes.map((name) => `the node ${name} keeps running`),
    ...nodes.flatMap(({ name, controlPlane }) => {
      if (controlPlane === undefined) return [];
      if (numbers.has(controlPlane)) return `with control-plane-${controlPlane}`;
      if (cluster.spec.allInOne) return "the control plane keeps running, in the process all-in-one";
      return controlPlane < cluster.spec.controlPlanes
        ? `control-plane-${controlPlane} keeps running`
        : `the control plane keeps running, since no part of it is on ${name}`;
    }),
  ];
}
