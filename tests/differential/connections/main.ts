/** The part of the suite that runs in its network namespace. It prints the results as JSON. */
import { createAuthority } from "../../../cluster/host/authority/mod.ts";
import { compareResponses } from "../compare.ts";
import { startKubernetes, startSauropod } from "../servers.ts";
import type { Result } from "../suite.ts";
import type { Target } from "../target.ts";
import { startBackend } from "./backend.ts";
import { fixtures, groups } from "./cases.ts";
import { type Call, call } from "./client.ts";
import { backendAddress } from "./mod.ts";

const concurrency = 8;

async function compareConnections(only: RegExp, target: Target): Promise<Result[]> {
  const authority = await createAuthority("kubelets");
  const { cert, key } = await authority.issue({ commonName: "node", names: [backendAddress], usage: "server" });
  await startBackend({ cert, key });
  await using kubernetes = await startKubernetes(target);
  await using sauropod = await startSauropod(target, { kubeletClient: { ca: authority.cert, cert, key } });
  for (const each of fixtures) {
    for (const server of [kubernetes, sauropod]) {
      const { code, body } = await server.send(each);
      if (code >= 400) throw new Error(`${each.method} ${each.path}: ${JSON.stringify(body)}`);
    }
  }
  const cases = Object.entries(groups).flatMap(([group, calls]) =>
    calls.map((each) => ({ group, name: nameOf(each), each }))
  )
    .filter(({ group, name }) => only.test(`${group}: ${name}`));
  const results: Result[] = [];
  const queue = cases.entries();
  await Promise.all(Array.from({ length: concurrency }, async () => {
    for (const [i, { group, name, each }] of queue) {
      const [theirs, ours] = await Promise.all([call(kubernetes, each), call(sauropod, each)]);
      results[i] = { group, name, refused: theirs.code >= 400, differences: compareResponses(theirs, ours) };
    }
  }));
  return results;
}

function nameOf({ method = "GET", path, headers = {} }: Call): string {
  const fields = Object.entries(headers).map(([name, value]) => `${name.replace("sec-websocket-", "")}=${value}`);
  return [method, path.replace(/^\/api\/v1\/(namespaces\/default\/)?/, ""), ...fields].join(" ");
}

const [only = "", target = ""] = Deno.args;
console.log(JSON.stringify(await compareConnections(new RegExp(only), JSON.parse(target))));
Deno.exit();
