import { usageError } from "../cluster/errors.ts";
import { joinCluster } from "../cluster/lifecycle/bring_up.ts";
import { toolPlatform } from "../cluster/lifecycle/lifecycle.ts";
import { parseToken } from "../cluster/machines/token.ts";
import type { ClusterSpec } from "../cluster/model/spec.ts";
import { down } from "./down.ts";
import { note, ok, print, progress } from "./output.ts";
import { statusJson, statusTable } from "./status.ts";
import { show, undoOnInterrupt } from "./up.ts";

export interface JoinOptions {
  readonly server: string;
  readonly token: string;
  readonly discoveryTokenCaCertHash: readonly string[];
  readonly nodeName: string | undefined;
  readonly name: string;
  readonly waitMs: number;
  readonly output: "text" | "json";
  readonly retain: boolean;
}

/** `cluster join`: one line a component, as `up` has it. */
export async function join(options: JoinOptions): Promise<void> {
  const startedAt = performance.now();
  const { name, waitMs, retain, nodeName = Deno.hostname().toLowerCase() } = options;
  const request = { ...readTarget(options), name, nodeName };
  const platform = toolPlatform();
  const { onClaimed, disarm } = undoOnInterrupt(retain, "Interrupted: leaving the cluster again");
  const spec = await joinCluster(request, { waitMs, retain, onProgress: show, onClaimed }, platform).finally(disarm);
  if (options.output === "json") return print(JSON.stringify(await statusJson(spec, platform), null, 2));
  print((await statusTable(spec, platform)).text);
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(2);
  progress(`${nodeName} is a worker of the cluster at ${request.server}, after ${seconds} s`);
}

function readTarget({ server, token: text, discoveryTokenCaCertHash: hashes }: JoinOptions) {
  const hint = "deno task cluster token create, on the cluster's machine, prints the whole command";
  const refuse = (what: string) => usageError(what, { hint });
  if (!/^\d+\.\d+\.\d+\.\d+:\d+$/.test(server)) throw refuse(`Invalid server "${server}": expected ADDRESS:PORT`);
  const token = parseToken(text);
  if (token === null) throw refuse(`Invalid token "${text}": it is like abcdef.0123456789abcdef`);
  const wrong = hashes.find((hash) => !/^sha256:[0-9a-f]{64}$/.test(hash));
  if (hashes.length === 0 || wrong !== undefined) {
    throw refuse(`Invalid --discovery-token-ca-cert-hash "${wrong ?? ""}": expected sha256: and 64 hexadecimal digits`);
  }
  return { server, token, hashes };
}

/** `cluster leave`: what `down` does, for those who look for the opposite of joining. */
export async function leave(spec: ClusterSpec): Promise<void> {
  if (spec.joined === undefined) {
    throw usageError(`Cluster "${spec.name}" lives on this machine`, {
      hint: `deno task cluster down --name ${spec.name} removes it`,
    });
  }
  const { node, server } = spec.joined;
  await down(spec.name);
  ok(`${node} has left the cluster at ${server}`);
  note("its pods are recreated on other nodes if they have a controller");
}
