/** Translates the faults of links between Kubernetes's programs into few rules, which must fit into one netlink message. */
import { type FaultTable, namesIn } from "../../../cluster/host/faults/mod.ts";
import type { Instance } from "../../../cluster/model/mod.ts";
import type { PacketDelay, PacketLoss } from "../../../containers/packet_faults/mod.ts";
import type { LinkCondition } from "../../../platform/faults/mod.ts";

export interface AddressedProgram extends Pick<Instance, "name" | "kind" | "number"> {
  readonly address: string;
}

export interface PacketRules {
  readonly losses: readonly PacketLoss[];
  readonly delays: readonly PacketDelay[];
}

/** Every link that carries packets from one of these senders to one of these receivers has this condition. */
interface SharedFault {
  readonly condition: LinkCondition;
  readonly senders: Set<AddressedProgram>;
  readonly receivers: Set<AddressedProgram>;
}

export function packetRulesOf(table: FaultTable, programs: readonly AddressedProgram[]): PacketRules {
  const rangesOf = (some: Iterable<AddressedProgram>) => [...some].map(({ address }) => `${address}/32`);
  const off = namesIn(table, "component", "off");
  const paths = sharedFaultsOf(table, programs.filter(({ name }) => !off.has(name)))
    .map(({ condition: { cut, lossRate, delayMs, jitterMs }, senders, receivers }) => ({
      path: { from: rangesOf(senders), to: rangesOf(receivers) },
      share: cut ? 1 : lossRate,
      delay: { delayMs, jitterMs },
    }));
  // A machine without power is silent to the router too.
  const silent = rangesOf(programs.filter(({ name }) => off.has(name)));
  return {
    losses: [
      ...paths.filter(({ share }) => share > 0).map(({ path, share }) => ({ ...path, share })),
      ...silent.length === 0 ? [] : [{ from: silent, to: null, share: 1 }, { from: null, to: silent, share: 1 }],
    ],
    delays: paths.filter(({ share, delay }) => share < 1 && delay.delayMs + delay.jitterMs > 0)
      .map(({ path, delay }) => ({ ...path, ...delay })),
  };
}

/** A sender joins the first group of its condition that then still hits no other link. No link is in two groups. */
function sharedFaultsOf({ links }: FaultTable, programs: readonly AddressedProgram[]): SharedFault[] {
  const keyOf = ({ cut, lossRate, delayMs, jitterMs }: LinkCondition) => [cut, lossRate, delayMs, jitterMs].join();
  const byEnds = new Map(links.map((link) => [`${link.from} ${link.to}`, link]));
  const hasFault = (from: AddressedProgram, to: AddressedProgram, key: string) => {
    const link = byEnds.get(`${from.name} ${to.name}`);
    return link !== undefined && keyOf(link) === key;
  };
  const groups: SharedFault[] = [];
  for (const sender of programs) {
    const own = new Map(links.filter(({ from }) => from === sender.name).map((link) => [keyOf(link), link]));
    for (const [key, condition] of own) {
      const receivers = programs.filter((to) => talk(sender, to) && hasFault(sender, to, key));
      if (receivers.length === 0) continue;
      const group = groups.find((each) =>
        keyOf(each.condition) === key &&
        [...each.senders, sender].every((from) =>
          [...each.receivers, ...receivers].every((to) => !talk(from, to) || hasFault(from, to, key))
        )
      );
      if (group === undefined) groups.push({ condition, senders: new Set([sender]), receivers: new Set(receivers) });
      group?.senders.add(sender);
      for (const to of receivers) group?.receivers.add(to);
    }
  }
  return groups;
}

/** Whether two programs exchange packets in kubeadm's layout. */
export function talk(a: Pick<Instance, "kind" | "number">, b: typeof a): boolean {
  if (a.kind === b.kind) return a.kind === "store" && a.number !== b.number;
  if (a.kind !== "apiserver" && b.kind !== "apiserver") return false;
  return a.number === b.number || a.kind === "balancer" || b.kind === "balancer";
}
