import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";

export interface BootFacts {
  /** A text that tells the node from the others on its host. */
  readonly node: string;
  readonly hostBootId: string;
  /** When the node last lost power. It is unknown once the supervisor has been restarted. */
  readonly powerLostAtMs: number | undefined;
}

/**
 * Returns a node's boot ID in the form of a UUID. It changes when the node loses power or its host reboots, and not
 * when its kubelet restarts. The first group stands for the loss of power, and the others for the host's boot.
 * @param reported the ID in the Node's status, which is the host's own if an earlier release wrote it
 */
export function bootIdOf({ node, hostBootId, powerLostAtMs }: BootFacts, reported = ""): string {
  const hex = (salt: string) => crc32c(utf8(`${salt} ${node} ${hostBootId}`)).toString(16).padStart(8, "0");
  const digits = hex("a") + hex("b") + hex("c");
  const ofHost = `-${digits.slice(0, 4)}-4${digits.slice(5, 8)}-8${digits.slice(9, 12)}-${digits.slice(12)}`;
  const isOfThisBoot = reported !== "" && (reported === hostBootId || reported.endsWith(ofHost));
  return powerLostAtMs === undefined && isOfThisBoot ? reported : hex(String(powerLostAtMs)) + ofHost;
}
