import type { Container, HTTPGetAction, IntOrString } from "../api/gen/types.ts";
import { errorMessage } from "../base/errors.ts";
import { joinHostPort } from "../base/ip.ts";
import type { CallHttps } from "../platform/mod.ts";

/** As Go's client. */
const maxRedirects = 10;

export interface HttpTarget {
  readonly spec: Readonly<Container>;
  readonly podIP: string;
}

/**
 * Sends the GET of a probe or hook. Whatever certificate a pod has will do, and redirects are followed as long as they
 * stay on the host. Whoever gets the response reads or cancels its body.
 * @param agent `kube-probe`, `kube-lifecycle`
 * @throws what `call` throws; RangeError for a port that the container does not have
 */
export async function sendGet(
  action: HTTPGetAction,
  target: HttpTarget,
  agent: string,
  call: CallHttps,
  signal: AbortSignal,
): Promise<Response> {
  const first = urlOf(action, target);
  const { host, headers } = headersOf(action, agent);
  let url = first;
  let named = host;
  for (let redirects = 0;; redirects++) {
    const own = named === null ? [] : [["host", named] as const];
    const request = { url: url.href, method: "GET", headers: [...own, ...headers], body: null, insecure: true, signal };
    const response = await call(request).catch((error) => {
      const port = url.port || (url.protocol === "https:" ? "443" : "80");
      const address = `${url.hostname}:${port}`;
      const shown = `${url.protocol}//${address}${url.pathname}${url.search}`;
      const why = signal.aborted ? late : dialFailure(error, address);
      throw new Error(`Get ${JSON.stringify(shown)}: ${why}`, { cause: error });
    });
    const location = response.headers.get("location");
    if (![301, 302, 303, 307, 308].includes(response.status) || location === null) return response;
    const next = URL.parse(location, url.href);
    if (next === null || next.hostname !== first.hostname || !/^https?:$/.test(next.protocol)) return response;
    await response.body?.cancel();
    if (redirects + 1 >= maxRedirects) throw new Error(`Get ${JSON.stringify(next.href)}: stopped after 10 redirects`);
    // A place without a host of its own is on the virtual host that was asked.
    if (URL.canParse(location)) named = null;
    url = next;
  }
}

const late = "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";

/** Why a connection could not be opened, in the words of Go's programs, which people look for. @param address host:port */
export function dialFailure(error: unknown, address: string): string {
  const why = errorMessage(error);
  if (/refused/i.test(why)) return `dial tcp ${address}: connect: connection refused`;
  return /EHOSTUNREACH|no route to host/i.test(why) ? `dial tcp ${address}: connect: no route to host` : why;
}

function urlOf(action: HTTPGetAction, { spec, podIP }: HttpTarget): URL {
  const scheme = (action.scheme || "HTTP").toLowerCase();
  const host = action.host || podIP;
  const path = action.path || "/";
  const authority = joinHostPort(host, portOf(action.port, spec));
  return new URL(`${scheme}://${authority}${path.startsWith("/") ? path : `/${path}`}`);
}

/** An empty User-Agent or Accept takes the usual one away. */
function headersOf(
  action: HTTPGetAction,
  agent: string,
): { host: string | null; headers: (readonly [name: string, value: string])[] } {
  let host: string | null = null;
  const given: [string, string][] = [];
  for (const { name, value = "" } of action.httpHeaders ?? []) {
    if (name.toLowerCase() === "host") host = value;
    else given.push([name.toLowerCase(), value]);
  }
  const usual = [["user-agent", `${agent}/1.36`], ["accept", "*/*"]] as const;
  const missing = usual.filter(([name]) => !given.some(([own]) => own === name));
  return { host, headers: [...missing, ...given.filter(([name, value]) => value !== "" || !isUsual(name))] };
}

function isUsual(name: string): boolean {
  return name === "user-agent" || name === "accept";
}

/** @throws RangeError when the container has no port by that name */
export function portOf(port: IntOrString, spec: Readonly<Container>): number {
  if (typeof port === "number") return port;
  const named = spec.ports?.find((each) => each.name === port)?.containerPort ?? Number(port);
  if (Number.isInteger(named) && named > 0 && named < 65_536) return named;
  throw new RangeError(`couldn't find port: "${port}"`);
}
