/** Chooses a proxy from the environment by the rules of Go's `httpproxy`, which kubectl follows. */
import { BlockList, isIP } from "node:net";

export interface Proxy {
  readonly url: URL;
  /** Names the proxy and where it was set, without its credentials. */
  readonly label: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

const defaultPorts: Readonly<Record<string, number>> = {
  "http:": 80,
  "https:": 443,
  "socks5:": 1080,
  "socks5h:": 1080,
};

/** Returns a URL's host, without the brackets of an IPv6 address, and its port. */
export function placeOf({ hostname, port, protocol }: URL): { readonly host: string; readonly port: number } {
  return { host: hostname.replace(/^\[|\]$/g, ""), port: port === "" ? defaultPorts[protocol] ?? 0 : Number(port) };
}

/** @param setting the variable or field that has `value` @throws Error if it is no proxy's URL */
export function parseProxy(value: string, setting: string): Proxy {
  const text = value.includes("://") ? value : `http://${value}`;
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || url.hostname === "" || defaultPorts[url.protocol] === undefined) {
    throw new Error(`${setting} must be a URL that begins with http://, https:// or socks5://`);
  }
  return { url, label: `${setting}=${url.protocol}//${url.host}` };
}

/** Returns null for a direct connection. Loopback hosts always get one. @throws Error if the proxy is no URL */
export function environmentProxyFor(target: URL, env: Environment): Proxy | null {
  const nameOf = (upper: string) => env[upper] ? upper : upper.toLowerCase();
  const variable = nameOf(target.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY");
  const value = env[variable];
  if (!value) return null;
  const { host, port } = placeOf(target);
  const rules = ["127.0.0.0/8", "::1", ...(env[nameOf("NO_PROXY")] ?? "").toLowerCase().split(",")];
  if (host === "localhost" || rules.some((rule) => exempts(rule.trim(), host, port))) return null;
  return parseProxy(value, variable);
}

/** Whether one entry of NO_PROXY matches. A domain covers its subdomains, and with a leading dot only those. */
function exempts(rule: string, host: string, port: number): boolean {
  if (rule === "*") return true;
  const [, network, bits] = /^(.+)\/(\d{1,3})$/.exec(rule) ?? [];
  if (network !== undefined) return contains(network, Number(bits), host);
  const [, inBrackets, plain, rulePort] = /^(?:\[(.*)\]|([^:]*)):(\d*)$/.exec(rule) ?? [];
  const name = inBrackets ?? plain ?? rule;
  if (name === "" || rulePort && Number(rulePort) !== port) return false;
  if (isIP(name) !== 0) return contains(name, isIP(name) === 4 ? 32 : 128, host);
  if (isIP(host) !== 0) return false;
  const domain = name.replace(/^\*\./, ".");
  return domain.startsWith(".") ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`);
}

function contains(network: string, bits: number, host: string): boolean {
  const version = isIP(network);
  if (version === 0 || version !== isIP(host) || bits > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? "ipv4" : "ipv6";
  const list = new BlockList();
  list.addSubnet(network, bits, family);
  return list.check(host, family);
}
