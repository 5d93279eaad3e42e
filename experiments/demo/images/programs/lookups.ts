/** Models of BusyBox's nslookup and `nc -z`. */
import type { Process } from "../../shell/types.ts";
import { candidatesOf, clusterDomain, dnsSettingsOf } from "../resolver.ts";
import { lookUp, requireModelled } from "./http.ts";
import { Options } from "./options.ts";
import { fail, type NetworkAccess, unknownUse } from "./system.ts";
import { connectErrors } from "./wget.ts";

function nameOf(process: Process): string {
  const [name, ...others] = process.args;
  if (name === undefined || others.length > 0 || /^(-|[\d.]+$)/.test(name)) throw unknownUse(process);
  return name;
}

/** Returns the addresses of a full name, or null if the server does not answer. */
async function query({ signal }: Process, { network, client }: NetworkAccess, name: string): Promise<string[] | null> {
  const answer = network.query(client, name);
  await network.wait("failure" in answer ? requireModelled(answer) : { latencyMs: 1 }, { timeoutMs: Infinity, signal });
  return "failure" in answer ? null : answer;
}

/** Since 1.29 it asks for a name without dots in every search domain, and fails if any of them lacks it. */
export async function nslookup(process: Process, access: NetworkAccess): Promise<number> {
  const name = nameOf(process);
  const { servers: [server], searches } = dnsSettingsOf(access.client.pod);
  const isSearched = !name.includes(".") && searches.length > 0;
  let text = `Server:\t\t${server}\nAddress:\t${server}:53\n\n`;
  let exitCode = 0;
  for (const full of isSearched ? searches.map((domain) => `${name}.${domain}`) : [name.replace(/\.$/, "")]) {
    const addresses = await query(process, access, full);
    if (addresses === null) {
      process.stdout(";; connection timed out; no servers could be reached\n\n");
      return 1;
    }
    if (addresses.length === 0) exitCode = 1;
    // There is one reply for IPv4 and one for IPv6.
    text += addresses.length === 0
      ? `** server can't find ${full}: NXDOMAIN\n\n`.repeat(2)
      : `${addresses.map((address) => `Name:\t${full}\nAddress: ${address}\n`).join("")}\n\n`;
  }
  process.stdout(text);
  return exitCode;
}

/** Up to 1.28 it uses the C library's resolver, which is why Kubernetes's documentation names that version. */
export async function oldNslookup(process: Process, access: NetworkAccess): Promise<number> {
  const name = nameOf(process);
  const settings = dnsSettingsOf(access.client.pod);
  const [server] = settings.servers;
  process.stdout(`Server:    ${server}\nAddress 1: ${server} kube-dns.kube-system.svc.${clusterDomain}\n\n`);
  for (const full of candidatesOf(name, settings)) {
    const addresses = await query(process, access, full) ?? [];
    if (addresses.length === 0) continue;
    const lines = addresses.map((address, i) =>
      `Address ${i + 1}: ${address} ${access.network.nameOf(address) ?? full}\n`
    );
    process.stdout(`Name:      ${name}\n${lines.join("")}`);
    return 0;
  }
  return fail(process, `nslookup: can't resolve '${name}'`);
}

export async function nc(process: Process, access: NetworkAccess): Promise<number> {
  const options = new Options(process, "z v w=");
  const [host = "", port = "", ...others] = options.operands;
  if (!options.has("z") || !/^\d{1,5}$/.test(port) || options.all("v").length > 1 || others.length > 0) {
    throw unknownUse(process);
  }
  const { network, client } = access;
  const deadline = { timeoutMs: options.timeoutMs("w"), signal: process.signal };
  const ip = await lookUp(access, host, deadline);
  if (typeof ip !== "string") return fail(process, `nc: bad address '${host}'`);
  const to = { ip, port: Number(port) };
  const result = network.terminalHandlerOf(client, to)
    ? to
    : requireModelled(await network.wait(network.connect(client, to), deadline));
  const problem = "failure" in result ? connectErrors[result.failure] : undefined;
  if ("server" in result && result.caveat) process.notModelled(result.caveat, { keepsOutcome: true });
  const place = `${host} (${ip}:${port})`;
  // BusyBox reports a refusal only with a second -v.
  if (options.has("v") && problem !== connectErrors.refused) {
    process.stderr(problem === undefined ? `${place} open\n` : `nc: ${place}: ${problem}\n`);
  }
  return problem === undefined ? 0 : 1;
}
