/** Decides whether faults leave a control plane that can take writes. */
import type { FaultSpan } from "./lanes.ts";

/**
 * Returns whether some member still reaches a majority, and clients reach an apiserver that reaches this majority. A
 * fault that only slows a process or a link takes nothing away. A store alone has no apiservers, and one on etcd no members.
 */
export function leavesQuorum(
  faults: readonly Pick<FaultSpan, "stopped" | "cuts">[],
  { members, apiServers }: { readonly members: readonly string[]; readonly apiServers: readonly string[] },
): boolean {
  const stopped = new Set(faults.flatMap(({ stopped }) => stopped));
  const cut = new Set(faults.flatMap(({ cuts }) => cuts.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`])));
  const talk = (a: string, b: string) => !stopped.has(a) && !stopped.has(b) && !cut.has(`${a} ${b}`);
  const serving = apiServers.filter((name) => talk("balancer", name));
  if (members.length === 0) return serving.length > 0;
  return members.some((leader) => {
    const reached = members.filter((other) => talk(leader, other));
    const isUsed = serving.some((apiServer) => reached.some((member) => talk(apiServer, member)));
    return 2 * reached.length > members.length && (isUsed || apiServers.length === 0);
  });
}
