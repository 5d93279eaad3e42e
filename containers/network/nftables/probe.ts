import { encodeTransaction, masquerade, matchDnatted } from "../rules.ts";
import { type Chain, emptyLayout, emptyTable, layoutChanges } from "./changes.ts";
import { destinationAddress, dnatByMap, port, protocol, randomField } from "./fields.ts";

/** Returns a transaction that uses every kernel module that Services need. Run it in a throwaway namespace. */
export function serviceRulesProbe(): Uint8Array {
  const key = [destinationAddress, protocol, port, randomField(2)];
  const layout = {
    sets: new Map([["endpoints", { key, value: [destinationAddress, port] }]]),
    chains: new Map<string, Chain>([
      ["prerouting", { at: { hook: "prerouting", type: "nat", priority: 0 }, rules: [dnatByMap(key, "endpoints")] }],
      ["postrouting", {
        at: { hook: "postrouting", type: "nat", priority: 0 },
        rules: [[...matchDnatted(), ...masquerade()]],
      }],
    ]),
  };
  return encodeTransaction([...emptyTable("probe"), ...layoutChanges("probe", emptyLayout, layout, [])]);
}
