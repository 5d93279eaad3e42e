/** Decides which iptables rules let a cluster's traffic pass a firewall's default policy, and where they go. */

export interface IptablesRule {
  /** The chain and the rule, as `iptables -S` prints them. Their comment proves that they are ours. */
  readonly words: readonly string[];
  /** The rule must precede the jump to this chain of ufw, if there is one. */
  readonly before: string;
  /** Whether the rule is of use only with that chain. */
  readonly needsUfw: boolean;
}

interface ClusterTraffic {
  /** The pattern of the names of the pods' links. */
  readonly links: string;
  readonly cidrs: readonly string[];
  readonly hasOtherMachines: boolean;
}

/** ufw's stock after.rules apply the default policy to these ports early, to keep SMB and DHCP out of its log. */
const earlyPorts = { tcp: "139,445", udp: "67,68,137,138" } as const;

export function acceptRules({ links, cidrs, hasOtherMachines }: ClusterTraffic): IptablesRule[] {
  const accept = ["-m", "comment", "--comment", "sauropod", "-j", "ACCEPT"];
  // Other machines' traffic arrives by any link. The cluster's own table rejects it from all but the cluster's machines.
  const from = hasOtherMachines ? [] : ["-i", links];
  const local = cidrs.flatMap((cidr) => [["INPUT", "-d", cidr, ...from], ["OUTPUT", "-d", cidr]]);
  // Only ufw's default policy follows this chain: it logs the packet, and with `default reject` rejects it by a rule.
  const general = [["FORWARD", "-i", links], ["FORWARD", "-o", links], ...local].map((match) => ({
    words: [...match, ...accept],
    before: `ufw-after-logging-${match[0]?.toLowerCase()}`,
    needsUfw: false,
  }));
  const early = cidrs.flatMap((cidr) =>
    Object.entries(earlyPorts).map(([protocol, ports]) => ({
      words: ["INPUT", "-d", cidr, ...from, "-p", protocol, "-m", "multiport", "--dports", ports, ...accept],
      before: "ufw-after-input",
      needsUfw: true,
    }))
  );
  return [...general, ...early];
}

/**
 * Returns the arguments of iptables that add the missing rules to the chains whose policy is DROP. A rule behind its
 * place, where earlier releases appended it, counts as missing.
 * @param listing the output of `iptables -S`
 */
export function addCommands(listing: string, rules: readonly IptablesRule[]): string[][] {
  const lines = listing.split("\n");
  const missing = rules.flatMap(({ words, before, needsUfw }) => {
    const [chain = "", ...rule] = words;
    const present = lines.filter((line) => line.startsWith(`-A ${chain} `));
    const jump = present.indexOf(`-A ${chain} -j ${before}`);
    if (!lines.includes(`-P ${chain} DROP`) || (jump < 0 && needsUfw)) return [];
    if ((jump < 0 ? present : present.slice(0, jump)).includes(`-A ${words.join(" ")}`)) return [];
    return [{ jump, args: jump < 0 ? ["-A", ...words] : ["-I", chain, String(jump + 1), ...rule] }];
  });
  // An insertion renumbers the rules behind it, so the last place is filled first.
  return missing.sort((a, b) => b.jump - a.jump).map(({ args }) => args);
}
