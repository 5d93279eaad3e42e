import type { Container, HTTPGetAction, IntOrString } from "../api/gen/types.ts";
import { errorMessage } from "../base/errors.ts";
import { joinHostPort } from "../base/ip.ts";
import type { CallHttps } from "../platform/mod.ts";

/** The same limit as in Go's HTTP client. */
const maxRedirects = 10;

export interface HttpTarget {
  readonly spec: Readonly<Container>;
  readonly podIP: string;
}

/**
 * Sends the GET request of a probe or hook. Certificates are not verified, and only same-host redirects are followed.
 * The caller must read or cancel the response body.
 * @param agent `kube-probe` or `kube-lifecycle`
 * @throws if the request fails; RangeError for an unknown named port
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
  let hostHeader = host;
  for (let redirects = 0;; redirects++) {
    const hostHeaders = hostHeader === null ? [] : [["host", hostHeader] as const];
    const request = {
      url: url.href,
      method: "GET",
      headers: [...hostHeaders, ...headers],
      body: null,
      insecure: true,
      lenient: true,
      signal,
    };
    const response = await call(request).catch((error) => {
      const port = url.port || (url.protocol === "https:" ? "443" : "80");
      const address = `${url.hostname}:${port}`;
      const displayUrl = `${url.protocol}//${address}${url.pathname}${url.search}`;
      const why = signal.aborted ? timeoutMessage : formatDialError(error, address);
      throw new Error(`Get ${JSON.stringify(displayUrl)}: ${why}`, { cause: error });
    });
    const location = response.headers.get("location");
    if (![301, 302, 303, 307, 308].includes(response.status) || location === null) return response;
    const next = URL.parse(location, url.href);
    if (next === null || next.hostname !== first.hostname || !/^https?:$/.test(next.protocol)) return response;
    await response.body?.cancel();
    if (redirects + 1 >= maxRedirects) throw new Error(`Get ${JSON.stringify(next.href)}: stopped after 10 redirects`);
    // Keep the Host header for relative redirects only.
    if (URL.canParse(location)) hostHeader = null;
    url = next;
  }
}

const timeoutMessage = "context deadline exceeded (Client.Timeout exceeded while awaiting headers)";

/** Formats a connection error as Go does, because users search for that wording. @param address host:port */
export function formatDialError(error: unknown, address: string): string {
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

/** Returns the request headers. An empty User-Agent or Accept value removes that default header. */
function headersOf(
  action: HTTPGetAction,
  agent: string,
): { host: string | null; headers: (readonly [name: string, value: string])[] } {
  let host: string | null = null;
  const probeHeaders: [string, string][] = [];
  for (const { name, value = "" } of action.httpHeaders ?? []) {
    if (name.toLowerCase() === "host") host = value;
    else probeHeaders.push([name.toLowerCase(), value]);
  }
  const defaults = [["user-agent", agent], ["accept", "*/*"]] as const;
  const missing = defaults.filter(([name]) => !probeHeaders.some(([own]) => own === name));
  return {
    host,
    headers: [...missing, ...probeHeaders.filter(([name, value]) => value !== "" || !isDefaultHeader(name))],
  };
}

function isDefaultHeader(name: string): boolean {
  return name === "user-agent" || name === "accept";
}

/** Resolves a port number or name. @throws RangeError if the container has no port with that name */
export function portOf(port: IntOrString, spec: Readonly<Container>): number {
  if (typeof port === "number") return port;
  const number = spec.ports?.find((each) => each.name === port)?.containerPort ?? Number(port);
  if (Number.isInteger(number) && number > 0 && number < 65_536) return number;
  throw new RangeError(`couldn't find port: "${port}"`);
}
