/**
 * Gets pod traffic past a firewall of the host. An `accept` in the cluster's own nftables table cannot override another
 * table's `drop`, so the rules go where Docker, ufw and firewalld keep theirs. Nothing is added unless a probe fails.
 */
import { writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory, layout } from "../../directory/mod.ts";
import { clusterCidr, type ClusterSpec, hasOwnPodNetwork, isRootless } from "../../model/mod.ts";
import { exists, findOnPath, runCommand } from "../../system/mod.ts";
import { clusterNetworkOf, createNetworkLauncher, networkConfigOf } from "./pod_network.ts";

export interface FirewallProblem {
  readonly cause: string;
  readonly cure: string;
}

/** A rootless cluster's network namespace has no other firewall, and CNI plug-ins have their own paths. */
export function isBehindHostFirewall(spec: ClusterSpec): boolean {
  return hasOwnPodNetwork(spec) && !isRootless(spec);
}

/** Sends packets from a pod to the host and to another pod. The caller is root, and holds the lifecycle lock. */
export async function probeFirewall(spec: ClusterSpec, platform: Platform): Promise<FirewallProblem | null> {
  const { findFirewall } = await import("../../../containers/mod.ts");
  const owner = await platform.disk.realPath(dataDirectory(spec.name));
  const directory = `${owner}/${layout.firewall}`;
  const launcher = await createNetworkLauncher(`${directory}/launcher`, platform);
  // With this mark, `stop` finds the sandboxes of a probe that was killed.
  const sandboxes = { directory: `${directory}/sandboxes`, marks: { SAUROPOD_CONTAINER_OF: owner } };
  const blocked = await findFirewall({ ...networkConfigOf(spec), ...sandboxes }, { launcher, disk: platform.disk });
  if (blocked === null) return null;
  const range = clusterCidr(spec);
  const [whom, chain] = blocked === "host" ? ["Services and nodes", "input"] : ["each other", "forward"];
  return {
    cause: `A firewall of this machine keeps pods from ${whom}`,
    cure: `let ${range} pass its ${chain} chain, such as by nft insert rule inet filter ${chain} ip saddr ${range} ` +
      `accept, and the same with daddr; an ordinary user's cluster needs no rule`,
  };
}

/** Adds rules if the probe fails, and returns the problem that remains. The caller holds the lifecycle lock. */
export async function allowPodTraffic(spec: ClusterSpec, platform: Platform): Promise<FirewallProblem | null> {
  if (!isBehindHostFirewall(spec)) return null;
  const directory = `${await platform.disk.realPath(dataDirectory(spec.name))}/${layout.firewall}`;
  await (await clusterNetworkOf(spec, `${directory}/launcher`, platform))?.setUp();
  const problem = await probeFirewall(spec, platform);
  if (problem === null) return null;
  let hasChanged = false;
  for (const firewall of firewalls) {
    for (const rule of await firewall.rules(spec)) {
      if (!await firewall.lacks(rule, platform)) continue;
      // The record comes first, so that `down` finds the rule even if this command is killed.
      await writeText(platform.disk, recordOf(spec, firewall), "");
      hasChanged = await run(firewall.program, firewall.add(rule), platform) !== null || hasChanged;
    }
  }
  return hasChanged ? await probeFirewall(spec, platform) : problem;
}

/** Removes what {@linkcode allowPodTraffic} added, and runs no program if it added nothing. Idempotent. */
export async function removeFirewallRules(spec: ClusterSpec, platform: Platform): Promise<void> {
  for (const firewall of firewalls.filter((each) => exists(recordOf(spec, each)))) {
    for (const rule of await firewall.rules(spec)) await run(firewall.program, firewall.remove(rule), platform);
    await platform.disk.remove(recordOf(spec, firewall));
  }
}

type Rule = readonly string[];

interface Firewall {
  readonly program: string;
  rules(spec: ClusterSpec): Promise<Rule[]>;
  /** Returns whether this firewall is active, and does not have the rule. */
  lacks(rule: Rule, platform: Platform): Promise<boolean>;
  add(rule: Rule): Rule;
  remove(rule: Rule): Rule;
}

/** Docker and ufw set a chain's policy to DROP. The rules are appended, so all explicit rules stay in force. */
const iptables: Firewall = {
  program: "iptables",
  async rules(spec) {
    const { linkPrefixOf, ownCidrs, parseRange } = await import("../../../containers/mod.ts");
    const links = `${linkPrefixOf(parseRange(clusterCidr(spec)))}+`;
    // The cluster's own table still rejects connections from outside the cluster.
    const inputs = ownCidrs(networkConfigOf(spec)).map((cidr) => ["INPUT", "-d", cidr]);
    return [["FORWARD", "-i", links], ["FORWARD", "-o", links], ...inputs]
      .map((match) => [...match, "-m", "comment", "--comment", "sauropod", "-j", "ACCEPT"]);
  },
  async lacks(rule, platform) {
    const chain = await run("iptables", ["-w", "-S", ...rule.slice(0, 1)], platform);
    return /^-P \w+ DROP$/m.test(chain ?? "") && await run("iptables", ["-w", "-C", ...rule], platform) === null;
  },
  add: (rule) => ["-w", "-A", ...rule],
  remove: (rule) => ["-w", "-D", ...rule],
};

/** Only the runtime configuration changes, so a reload or a reboot drops the rule, and `start` adds it again. */
const firewalld: Firewall = {
  program: "firewall-cmd",
  rules: (spec) => Promise.resolve([[clusterCidr(spec)]]),
  async lacks([range], platform) {
    return await run("firewall-cmd", ["--state"], platform) !== null &&
      await run("firewall-cmd", [`--get-zone-of-source=${range}`], platform) === null;
  },
  add: ([range]) => ["--zone=trusted", `--add-source=${range}`],
  remove: ([range]) => ["--zone=trusted", `--remove-source=${range}`],
};

const firewalls = [iptables, firewalld];

function recordOf({ name }: ClusterSpec, { program }: Firewall): string {
  return `${dataDirectory(name)}/${layout.firewall}/${program}`;
}

/** Returns the program's output, or null if it fails or is not installed. */
async function run(name: string, args: Rule, platform: Platform): Promise<string | null> {
  // `su` and cron leave /usr/sbin out of root's PATH.
  const program = await findOnPath(name) ?? `/usr/sbin/${name}`;
  if (!exists(program)) return null;
  const { code, stdout } = await runCommand({ program, args }, platform);
  return code === 0 ? stdout : null;
}
