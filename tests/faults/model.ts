/**
 * A plain model of who reaches whom, against which the product is tested. It knows names, labels and zones as the manual
 * describes them, and nothing of addresses, links or rules.
 */

export interface ModelPod {
  readonly name: string;
  node: string;
  app: string;
}

export type Party =
  | { readonly kind: "outside" }
  | { readonly kind: "node"; readonly name: string }
  | { readonly kind: "pod"; readonly pod: ModelPod }
  | { readonly kind: "apiserver" | "store"; readonly number: number };

export interface ModelFault {
  readonly verb: "partition" | "drop" | "kill";
  /** The words of each side. A fault with one side separates it from all others. */
  readonly sides: readonly (readonly string[])[];
  readonly oneWay: boolean;
  /** The owner, by which this fault alone is healed. */
  readonly owner: string;
}

export const zones = ["zone-a", "zone-b", "zone-c"] as const;
export const controlPlanes = [0, 1, 2] as const;
export const outside: Party = { kind: "outside" };

export class FaultModel {
  nodes = ["worker-1", "worker-2", "worker-3"];
  pods: ModelPod[] = [];
  faults: ModelFault[] = [];

  /** Whether a connection works, for which packets have to pass in both directions. */
  reaches(a: Party, b: Party): boolean {
    return !this.faults.some(({ sides: [side = [], other] }) => {
      if (other === undefined) return isAmong(a, side) !== isAmong(b, side);
      return isAmong(a, side) && isAmong(b, other) || isAmong(b, side) && isAmong(a, other);
    });
  }

  isOff(party: Party): boolean {
    return this.faults.some(({ verb, sides }) => verb === "kill" && isAmong(party, sides.flat()));
  }

  /** Whether an apiserver can use the store. It is null where that depends on which member leads. */
  hasQuorum(number: number): boolean | null {
    const linked = (a: number, b: number) => this.reaches({ kind: "store", number: a }, { kind: "store", number: b });
    const peers = controlPlanes.filter((each) => each !== number && linked(number, each));
    if (peers.length === 0) return false;
    const linkCount = [linked(0, 1), linked(1, 2), linked(0, 2)].filter(Boolean).length;
    return linkCount === 2 ? null : true;
  }

  /** Whether a party certainly reaches an apiserver that can serve it. */
  hasApi(party: Party): boolean {
    return !this.isOff(party) &&
      controlPlanes.some((number) => this.hasQuorum(number) && this.reaches(party, { kind: "apiserver", number }));
  }

  nodesWithApi(): string[] {
    return this.nodes.filter((name) => this.hasApi({ kind: "node", name }));
  }
}

function isAmong(party: Party, words: readonly string[]): boolean {
  return wordsOf(party).some((word) => words.includes(word));
}

/** Returns every word that selects a party. */
function wordsOf(party: Party): string[] {
  switch (party.kind) {
    case "outside":
      return [];
    case "node":
      return [party.name, `zone=${zones[(Number(party.name.slice("worker-".length)) - 1) % zones.length]}`];
    case "pod":
      return [`pod/${party.pod.name}`, `app=${party.pod.app}`, ...wordsOf({ kind: "node", name: party.pod.node })];
    case "apiserver":
    case "store":
      return [
        party.kind,
        `${party.kind}-${party.number}`,
        `control-plane-${party.number}`,
        `zone=${zones[party.number]}`,
      ];
  }
}

export function nameOf(party: Party): string {
  if (party.kind === "outside") return "outside";
  if (party.kind === "pod") return `${party.pod.name} (app=${party.pod.app}, on ${party.pod.node})`;
  return party.kind === "node" ? party.name : `${party.kind}-${party.number}`;
}
