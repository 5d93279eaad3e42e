/** Matches every IP address. Traffic within a cluster uses IP addresses and must bypass proxies. */
const allAddresses = "0.0.0.0/0,::/0";
/** Loopback hosts. As in Go, they bypass proxies regardless of NO_PROXY. */
const loopbackHosts = "localhost,127.0.0.0/8,::1";
const noProxyVariables = ["NO_PROXY", "no_proxy"] as const;

/**
 * Calls `make` with NO_PROXY extended to loopback hosts or, with `direct`, to all IP addresses. Deno reads proxy
 * settings from the environment when a Deno.HttpClient is created, and has no option to override them.
 */
export function withProxyBypass<T>(direct: boolean, make: () => T): T {
  const before = noProxyVariables.map((name) => [name, Deno.env.get(name)] as const);
  const named = before.flatMap(([, value]) => value === undefined || value === "" ? [] : [value]);
  const all = [...named, loopbackHosts, ...(direct ? [allAddresses] : [])].join(",");
  for (const name of noProxyVariables) Deno.env.set(name, all);
  try {
    return make();
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) Deno.env.delete(name);
      else Deno.env.set(name, value);
    }
  }
}
