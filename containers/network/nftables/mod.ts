/** The API for components that maintain their own nftables tables over a persistent netlink socket. */
export { parseRange } from "../addresses.ts";
export { linkPrefixOf, nftTableNames, ownCidrs } from "../cluster_network.ts";
export { type Attribute, NetlinkError } from "../netlink.ts";
export {
  accept,
  address,
  drop,
  dropTable,
  jump,
  masquerade,
  matchDnatted,
  matchEstablished,
  matchLinkPrefix,
  matchNewConnection,
  matchProtocol,
  type NftChange,
  protocolNumbers,
} from "../rules.ts";
export * from "./changes.ts";
export * from "./damage.ts";
export * from "./fields.ts";
export * from "./flows.ts";
export { commit, hasRules, type Session } from "./session.ts";
