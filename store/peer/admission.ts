import type { PeerIdentity } from "../../platform/mod.ts";
import { type PeerFrame, protocolVersions } from "./codec.ts";

export type Hello = Extract<PeerFrame, { kind: "hello" }>;
export type HelloRejection = Extract<PeerFrame, { kind: "refused" | "superseded" }>;

export interface MemberIdentity {
  readonly clusterId: string;
  readonly formerClusterIds?: readonly string[] | undefined;
  readonly id: string;
}

/**
 * Validates a peer's hello. Returns the rejection to send, or null to accept it.
 * @param certificate the sender's verified identity, or null without TLS
 */
export function checkHello(
  hello: Hello,
  certificate: PeerIdentity | null,
  self: MemberIdentity,
): HelloRejection | null {
  const refused = (reason: string): HelloRejection => ({ kind: "refused", reason });
  if (certificate !== null && certificate.commonName !== hello.from) {
    return refused(`its certificate names ${certificate.commonName}, not ${hello.from}`);
  }
  if (hello.clusterId !== self.clusterId) {
    if (self.formerClusterIds?.includes(hello.clusterId)) return { kind: "superseded" };
    return refused(`it belongs to store ${hello.clusterId}, and ${self.id} to store ${self.clusterId}`);
  }
  const { oldest, newest } = protocolVersions;
  if (hello.version > newest || hello.version < oldest) {
    return refused(`it needs protocol version ${hello.version}, and ${self.id} speaks ${oldest} to ${newest}`);
  }
  return hello.to === self.id ? null : refused(`it dialled ${hello.to} at the address of ${self.id}`);
}
