/**
 * Gets pod traffic past a firewall of the host. An `accept` in the cluster's own nftables table cannot override another
 * table's `drop`, so the rules go where Docker, ufw and firewalld keep theirs.
 */
import { writeText } from "../../../platform/files.ts";
import type { Platform } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { clusterCidr, type ClusterSpec, hasOtherMachines, hasOwnPodNetwork, isRootless } from "../../model/mod.ts";
import { exists, findOnPath, runCommand, tryRead } from "../../system/mod.ts";
import { acceptCommands, type Hook } from "./firewall_advice.ts";
import { acceptRules, addCommands, type IptablesRule } from "./iptables_rules.ts";
import { clusterNetworkOf, createNetworkLauncher, networkConfigOf } from "./pod_network.ts";

export interface FirewallProblem {
  readonly blocked: Hook;
  readonly cause: string;
  readonly cure: string;
}

const effects: Readonly<Record<Hook, string>> = {
  input: "keeps pods from Services and nodes",
  output: "keeps probes, DNS queries and proxies from pods",
  forward: "keeps pods from each other",
};

/** A rootless cluster's network namespace has no other firewall, and CNI plug-ins have their own paths. */
export function isBehindHostFirewall(spec: ClusterSpec): boolean {
  return hasOwnPodNetwork(spec) && !isRootless(spec);
}

/** Connects between a pod and the host, both ways, and two pods. The caller is root, and holds the lifecycle lock. */
export async function probeFirewall(spec: ClusterSpec, platform: Platform): Promise<FirewallProblem | null> {
  const { findFirewall, linkPrefixOf, linksWithoutForwarding, parseRange } = await import("../../../containers/mod.ts");
  const range = clusterCidr(spec);
  const owner = await platform.disk.realPath(dataDirectory(spec.name));
  const directory = `${owner}/${clusterPaths.firewall}`;
  const launcher = await createNetworkLauncher(`${directory}/launcher`, platform);
  const sandboxes = { directory: `${directory}/sandboxes`, marks: { SAUROPOD_CONTAINER_OF: owner } };
  const probe = (hooks?: readonly Hook[]) =>
    findFirewall({ ...networkConfigOf(spec), ...sandboxes, hooks }, { launcher, disk: platform.disk });
  const blocked = await probe();
  if (blocked !== null) {
    // The probe ends at its first failure, and the advice must open all that is blocked.
    const blocksForwarding = blocked === "forward" || await probe(["forward"]) !== null;
    return await describeBlock(range, { blocked, blocksForwarding }, platform);
  }
  // The probe's own links are new, and so forward even if those of running pods no longer do.
  const [link] = await linksWithoutForwarding(platform.disk, linkPrefixOf(parseRange(range)));
  return link === undefined ? null : {
    blocked: "forward",
    cause: `IP forwarding is off on ${link}, which ${effects.forward}`,
    cure: "find what turns net.ipv4.ip_forward off, such as a file in /etc/sysctl.d",
  };
}

async function describeBlock(
  range: string,
  { blocked, blocksForwarding }: { readonly blocked: Hook; readonly blocksForwarding: boolean },
  platform: Platform,
): Promise<FirewallProblem> {
  const hooks: Hook[] = blocked === "forward" ? [] : [blocked];
  // A connection to the host also fails if its replies are dropped.
  if (blocked === "input") hooks.push("output");
  if (blocksForwarding) hooks.push("forward");
  const commands = acceptCommands(range, hooks, {
    chains: await run("nft", ["--json", "list", "chains"], platform),
    iptables: await listIptables(platform),
  });
  const example = commands.length === 0 ? "" : `, such as by ${commands.join(" && ")}`;
  return {
    blocked,
    cause: `A firewall of this machine ${effects[blocked]}`,
    cure: `let ${range} pass its ${hooks.join(" and ")} chains${example}; an ordinary user's cluster needs no rule`,
  };
}

/** Adds rules if the probe fails, and returns the problem that remains. The caller holds the lifecycle lock. */
export async function allowPodTraffic(spec: ClusterSpec, platform: Platform): Promise<FirewallProblem | null> {
  if (!isBehindHostFirewall(spec)) return null;
  const directory = `${await platform.disk.realPath(dataDirectory(spec.name))}/${clusterPaths.firewall}`;
  await (await clusterNetworkOf(spec, `${directory}/launcher`, platform))?.setUp();
  // The probe cannot tell whether the policy would drop what other machines send.
  if (hasOtherMachines(spec)) await addIptablesRules(spec, platform, "FORWARD");
  const problem = await probeFirewall(spec, platform);
  if (problem === null) return null;
  const added = [await addIptablesRules(spec, platform), await trustInFirewalld(spec, platform)];
  return added.includes(true) ? await probeFirewall(spec, platform) : problem;
}

/** Removes what {@linkcode allowPodTraffic} added. Idempotent. */
export async function removeFirewallRules(spec: ClusterSpec, platform: Platform): Promise<void> {
  if (!isBehindHostFirewall(spec)) return;
  const own = new Map((await iptablesRules(spec)).map(({ words }) => [`-A ${words.join(" ")}`, words]));
  for (const [program, listing] of await listIptables(platform)) {
    // A rule is listed twice if a kubelet and `start` added it at the same time.
    for (const line of listing.split("\n")) {
      const rule = own.get(line);
      if (rule === undefined || await iptables(program, ["-D", ...rule], platform) !== null) continue;
      platform.log.error(`cannot remove a firewall rule; try ${program} -D ${rule.join(" ")}`);
    }
  }
  if (!exists(firewalldRecord(spec))) return;
  await run("firewall-cmd", ["--zone=trusted", `--remove-source=${clusterCidr(spec)}`], platform);
  await platform.disk.remove(firewalldRecord(spec));
}

/** Docker and ufw set a chain's policy to DROP. The rules go just before the policy, so explicit rules stay in force. */
export async function addIptablesRules(spec: ClusterSpec, platform: Platform, onlyChain?: "FORWARD"): Promise<boolean> {
  const rules = (await iptablesRules(spec)).filter(({ words }) => onlyChain === undefined || words[0] === onlyChain);
  let hasAdded = false;
  for (const [program, listing] of await listIptables(platform)) {
    for (const args of addCommands(listing, rules)) {
      await iptables(program, args, platform);
      hasAdded = true;
    }
  }
  return hasAdded;
}

/** Returns the output of `-S` by program. A packet must pass both backends, and `iptables` shows only one of them. */
async function listIptables(platform: Platform): Promise<Map<string, string>> {
  // Listing the legacy table would create it.
  const hasLegacy = /^filter$/m.test(tryRead("/proc/net/ip_tables_names") ?? "");
  const listings = new Map<string, string>();
  const executables = new Set<string>();
  for (const name of ["iptables", "iptables-nft", ...hasLegacy ? ["iptables-legacy"] : []]) {
    const executable = await platform.disk.realPath(await pathOf(name)).catch(() => null);
    if (executable === null || executables.has(executable)) continue;
    executables.add(executable);
    const listing = await iptables(name, ["-S"], platform);
    if (listing !== null) listings.set(name, listing);
  }
  return listings;
}

async function iptablesRules(spec: ClusterSpec): Promise<IptablesRule[]> {
  const { linkPrefixOf, ownCidrs, parseRange } = await import("../../../containers/mod.ts");
  return acceptRules({
    links: `${linkPrefixOf(parseRange(clusterCidr(spec)))}+`,
    cidrs: ownCidrs(networkConfigOf(spec)),
    hasOtherMachines: hasOtherMachines(spec),
  });
}

function iptables(program: string, args: readonly string[], platform: Platform): Promise<string | null> {
  return run(program, ["--wait", "5", ...args], platform);
}

/** Only the runtime configuration changes, so a reload or a reboot drops the source, and `start` adds it again. */
async function trustInFirewalld(spec: ClusterSpec, platform: Platform): Promise<boolean> {
  const range = clusterCidr(spec);
  const zones = await run("firewall-cmd", ["--get-active-zones"], platform);
  if (zones === null || zones.split(/\s+/).includes(range)) return false;
  // The record tells this source from the user's own. It comes first, so that `down` finds it after a kill.
  await writeText(platform.disk, firewalldRecord(spec), "");
  return await run("firewall-cmd", ["--zone=trusted", `--add-source=${range}`], platform) !== null;
}

function firewalldRecord({ name }: ClusterSpec): string {
  return `${dataDirectory(name)}/${clusterPaths.firewall}/firewalld`;
}

/** Returns the program's output, or null if it fails or is not installed. */
async function run(name: string, args: readonly string[], platform: Platform): Promise<string | null> {
  const program = await pathOf(name);
  if (!exists(program)) return null;
  const { code, stdout } = await runCommand({ program, args }, platform);
  return code === 0 ? stdout : null;
}

/** `su` and cron leave /usr/sbin out of root's PATH. */
async function pathOf(name: string): Promise<string> {
  return await findOnPath(name) ?? `/usr/sbin/${name}`;
}
