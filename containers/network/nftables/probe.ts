import { masquerade, transaction, wasRedirected } from "../rules.ts";
import { type Chain, changeLayout, emptyLayout, emptyTable } from "./changes.ts";
import { destinationAddress, port, protocol, randomNumber, redirectBy } from "./fields.ts";

/** Returns a transaction that uses every kernel module that Services need. Run it in a throwaway namespace. */
export function serviceRulesProbe(): Uint8Array {
  const key = [destinationAddress, protocol, port, randomNumber(2)];
  const layout = {
    sets: new Map([["endpoints", { key, value: [destinationAddress, port] }]]),
    chains: new Map<string, Chain>([
      ["prerouting", { at: { hook: "prerouting", type: "nat", priority: 0 }, rules: [redirectBy(key, "endpoints")] }],
      ["postrouting", {
        at: { hook: "postrouting", type: "nat", priority: 0 },
        rules: [[...wasRedirected(), ...masquerade()]],
      }],
    ]),
  };
  return transaction([...emptyTable("probe"), ...changeLayout("probe", emptyLayout, layout, [])]);
}
