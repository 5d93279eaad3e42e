/**
 * A controller that marks ConfigMaps as done. It elects its leader as client-go does, and so goes on writing for a while
 * after it has lost its Lease. Replica 0 speaks HTTP/2, and the others HTTP/1.1.
 */
interface ConfigMap {
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
}

const leaseMs = 4_000;
const renewDeadlineMs = 3_000;
const periodMs = 200;

const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(
  Deno.readTextFileSync(Deno.env.get("KUBECONFIG") ?? ""),
);
const http2 = Deno.env.get("REPLICA") === "0";
const client = Deno.createHttpClient({ caCerts: [atob(cluster["certificate-authority-data"])], http1: !http2, http2 });
const identity = crypto.randomUUID();
const leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const configMaps = "/api/v1/namespaces/default/configmaps";
console.log(`replica ${Deno.env.get("REPLICA")} has the token ${user.token}`);

/** Returns null unless the request succeeds. */
async function send(method: string, path: string, body?: unknown) {
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const init = {
    client,
    method,
    headers: { authorization: `Bearer ${user.token}`, "content-type": type },
    body: body === undefined ? null : JSON.stringify(body),
    signal: AbortSignal.timeout(renewDeadlineMs),
  };
  const response = await fetch(cluster.server + path, init).catch(() => null);
  const answer = await response?.json().catch(() => null);
  return response?.ok ? answer : null;
}

async function holdLease(): Promise<boolean> {
  const renewTime = new Date().toISOString().replace("Z", "000Z");
  const spec = { holderIdentity: identity, leaseDurationSeconds: leaseMs / 1_000, renewTime, acquireTime: renewTime };
  const lease = await send("GET", `${leases}/small`);
  if (lease === null) return await send("POST", leases, { metadata: { name: "small" }, spec }) !== null;
  if (lease.spec.holderIdentity === identity) spec.acquireTime = lease.spec.acquireTime;
  else if (Date.now() - Date.parse(lease.spec.renewTime) < leaseMs) return false;
  return await send("PUT", `${leases}/small`, { ...lease, spec }) !== null;
}

async function work(): Promise<void> {
  const items: ConfigMap[] = (await send("GET", `${configMaps}?labelSelector=app%3Dsmall`))?.items ?? [];
  await Promise.all([
    send("PATCH", `${configMaps}/progress`, { data: { by: identity } }),
    ...items.filter(({ data }) => !data?.done).map(({ metadata }) =>
      send("PATCH", `${configMaps}/${metadata.name}`, { data: { done: "yes" } })
    ),
  ]);
}

const pause = () => new Promise((resolve) => setTimeout(resolve, periodMs));
while (!await holdLease()) await pause();
setInterval(work, periodMs);
for (let failingSinceMs = Infinity; performance.now() - failingSinceMs < renewDeadlineMs; await pause()) {
  failingSinceMs = await holdLease() ? Infinity : Math.min(failingSinceMs, performance.now());
}
console.log("the Lease is lost");
Deno.exit(1);
