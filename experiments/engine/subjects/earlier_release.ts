/** A cluster whose supervisor is of a release that has no table of faults, and knows only some kinds of them. */
import { type Fault, type FaultEnforcer, faultKeyOf, faultVerbs } from "../../../cluster/host/faults/mod.ts";
import { healFaults, injectFaults, requestFaultChange } from "../../../cluster/operations/control/mod.ts";
import { inProcessFaults, type Subject } from "./subject.ts";

/** Keeps the table of faults in this process, and passes each change on as the verbs of `chaos` do. */
export function withOwnFaultTable(subject: Subject): Subject {
  const { cluster, client, platform } = subject;
  let standing = new Map<string, Fault>();

  async function inject({ verb: word, owner, intent }: Fault): Promise<void> {
    const verb = faultVerbs.find((each) => each === word);
    if (verb === undefined || intent === undefined) return;
    // This process ends a fault when its time is over. A component that is to stay down has no such substitute.
    const options = verb === "kill" ? intent.options : { ...intent.options, for: undefined };
    await injectFaults({ verb, targets: intent.targets, options }, owner, cluster, platform);
  }

  const enforcer: FaultEnforcer = {
    async prepare({ faults }) {
      const wanted = new Map(faults.map((fault) => [faultKeyOf(fault), fault]));
      const before = standing;
      standing = wanted;
      const ended = [...before].flatMap(([key, fault]) => wanted.has(key) ? [] : [fault]);
      for (const { targets: [target] } of ended.filter(({ verb }) => verb === "pause")) {
        await healFaults(cluster.spec, { verb: "pause", target }, platform);
      }
      // Such a supervisor heals all of an owner's links and disks at once, so those that remain are injected again.
      const isKeptThere = ({ outages = [] }: Fault) => outages.length === 0;
      const owner = ended.find(isKeptThere)?.owner;
      if (owner !== undefined) await requestFaultChange(cluster.spec.name, { kind: "heal", owner }, platform);
      for (const [key, fault] of wanted) {
        if (!before.has(key) || owner !== undefined && isKeptThere(fault)) await inject(fault);
      }
      return new Set();
    },
    enforce: async () => {},
  };
  const changeFaults = inProcessFaults(enforcer, { ...cluster, client }, platform);
  // Several round trips precede the signal, so the time at which the change began says nothing.
  return { ...subject, changeFaults: async (change) => ({ ...await changeFaults(change), appliedAtMs: undefined }) };
}
