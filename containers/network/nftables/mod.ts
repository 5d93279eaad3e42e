/** The API for components that maintain their own nftables tables over a persistent netlink socket. */
export { parseRange } from "../addresses.ts";
export { linkPrefixOf, ownCidrs, tablesOf } from "../cluster_network.ts";
export { type Attribute, NetlinkError } from "../netlink.ts";
export {
  accept,
  address,
  byLinks,
  type Change,
  drop,
  dropTable,
  isEstablished,
  isNewConnection,
  jump,
  masquerade,
  ofProtocol,
  protocolNumbers,
  wasRedirected,
} from "../rules.ts";
export * from "./changes.ts";
export * from "./fields.ts";
export * from "./flows.ts";
export { commit, hasRules, type Session } from "./session.ts";
