import type { QuorumCheck } from "./quorum_check.ts";
import { pageNotFound, respondNoSniff } from "./respond.ts";

/** The named checks of each health endpoint. A check returns true when healthy. */
export type HealthChecks = Readonly<Record<"healthz" | "livez" | "readyz", Readonly<Record<string, () => boolean>>>>;

/** The checks that read from the store. A request that runs none of them never waits for it. */
const storeChecks = ["etcd", "etcd-readiness"];

/** Serves /healthz, /livez and /readyz like upstream, including `/NAME`, `?verbose` and `?exclude=NAME`. */
export async function handleHealth(
  { health, quorum }: { readonly health: HealthChecks; readonly quorum: QuorumCheck },
  parts: readonly string[],
  query: URLSearchParams,
): Promise<Response> {
  const kind = parts[0] as keyof HealthChecks;
  const all = health[kind];
  if (parts.length > 1) {
    const name = parts.slice(1).join("/");
    const check = Object.hasOwn(all, name) ? all[name] : undefined;
    if (check === undefined) return pageNotFound();
    if (storeChecks.includes(name)) await quorum.refresh();
    return check() ? respondNoSniff(200, "ok") : respondNoSniff(500, `internal server error: ${name}: not ready\n`);
  }
  const excluded = new Set(query.getAll("exclude"));
  if (storeChecks.some((name) => Object.hasOwn(all, name) && !excluded.has(name))) await quorum.refresh();
  const unknown = [...excluded].filter((name) => !Object.hasOwn(all, name)).sort();
  const lines: string[] = [];
  let failed = false;
  for (const [name, check] of Object.entries(all)) {
    if (excluded.has(name)) {
      lines.push(`[+]${name} excluded: ok`);
    } else if (check()) {
      lines.push(`[+]${name} ok`);
    } else {
      failed = true;
      lines.push(`[-]${name} failed: reason withheld`);
    }
  }
  if (unknown.length > 0) {
    const names = unknown.map((name) => JSON.stringify(name)).join(",");
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names}`);
  }
  if (failed) return respondNoSniff(500, `${lines.join("\n")}\n${kind} check failed\n`);
  return respondNoSniff(200, query.has("verbose") ? `${lines.join("\n")}\n${kind} check passed\n` : "ok");
}
