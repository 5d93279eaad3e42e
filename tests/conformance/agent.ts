/** Runs `programs/agent.ts` in a pod, and makes requests from there. */
import assert from "node:assert/strict";
import type { Api, Loose } from "./api.ts";
import { create, eventually, read } from "./helpers.ts";
import { infoOf } from "./lifecycle.ts";
import { runPod } from "./pods.ts";

export interface Agent {
  readonly path: string;
  readonly ip: string;
  /** Waits until a request from this pod to an `http:`, `udp:` or `mtls:` URL gets a reply that starts with `wanted`. */
  dials(url: string, wanted: string): Promise<void>;
}

export interface AgentOptions {
  /** More listeners, such as `udp:8081`. */
  readonly listen?: readonly string[];
  /** The HTTP port, by default 8080. Pods of the host's network each need their own. */
  readonly port?: number;
  readonly container?: Loose;
  readonly spec?: Loose;
}

/** Starts a pod with the label `app=NAME`, and waits until it is ready. */
export async function runAgent(api: Api, namespace: string, name: string, options: AgentOptions = {}): Promise<Agent> {
  const { listen = [], port = 8080, container: { env = [], volumeMounts = [], ...container } = {} } = options;
  const { volumes = [], ...spec } = options.spec ?? {};
  const data = { "agent.ts": await Deno.readTextFile(new URL("programs/agent.ts", import.meta.url)) };
  await create(api, namespace, infoOf("configmaps"), { metadata: { name }, data });
  const path = await runPod(api, namespace, name, {
    volumes: [{ name: "agent", configMap: { name } }, ...volumes],
    containers: [{
      name: "c",
      image: "sauropod.dev/host:1",
      command: ["/sauropod/deno", "run", "--allow-all", "--no-check", "/agent/agent.ts", ...listen, `http:${port}`],
      env: [
        { name: "POD_NAME", value: name },
        { name: "POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
        ...env,
      ],
      volumeMounts: [{ name: "agent", mountPath: "/agent" }, ...volumeMounts],
      readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
      ...container,
    }],
    ...spec,
  });
  return {
    path,
    ip: (await read(api, path)).status.podIP,
    async dials(url, wanted) {
      let reply = "";
      await eventually(url, async () => {
        reply = await read(api, `${path}:${port}/proxy/dial?url=${encodeURIComponent(url)}`);
        return reply.startsWith(wanted);
      }).catch((error) => assert.fail(`${error}: wanted "${wanted}", got "${reply}"`));
    },
  };
}
