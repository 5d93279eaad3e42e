/** Helpers for checks that run real containers, from the two images that `container_cluster.ts` makes of busybox. */
import assert from "node:assert/strict";
import type { Api, Loose } from "./api.ts";
import { type Check, core, create, eventually, read, waitFor } from "./helpers.ts";
import { infoOf } from "./lifecycle.ts";
import { runPod, submitPod } from "./pods.ts";

export const toolsImage = "conformance/tools:1";
/** This image has the entrypoint `echo entry` and the command `default`. */
export const echoImage = "conformance/echo:1";
export const idle = "trap exit TERM; sleep 900 & wait";

export function shell(script: string, more: Loose = {}): Loose {
  return { name: "c", image: toolsImage, command: ["sh", "-ec", script], ...more };
}

/** Returns a container that serves its host name over HTTP on the ports, and logs each URL. */
export function server(ports: readonly number[] = [8080], more: Loose = {}): Loose {
  const start = ports.map((port) => `httpd -f -vv -p ${port} -h /www &`).join(" ");
  const readinessProbe = { tcpSocket: { port: ports.at(-1) }, periodSeconds: 1 };
  return shell(`mkdir -p /www; hostname | tee /www/healthz >/www/index.html; ${start} ${idle}`, {
    readinessProbe,
    ...more,
  });
}

/** Runs `server()` in a pod. @returns the ready pod */
export async function runServer(api: Api, namespace: string, name = "server", spec: Loose = {}): Promise<Loose> {
  return read(
    api,
    await runPod(api, namespace, name, { containers: [server()], ...spec }, { labels: { app: "server" } }),
  );
}

export function createService(api: Api, namespace: string, spec: Loose = {}, name = "s"): Promise<Loose> {
  const defaults = { selector: { app: "server" }, ports: [{ name: "http", port: 80, targetPort: 8080 }] };
  return create(api, namespace, infoOf("services"), { metadata: { name }, spec: { ...defaults, ...spec } });
}

export async function logOf(api: Api, path: string, container = "c"): Promise<string> {
  return String(await read(api, `${path}/log?container=${container}`)).trim();
}

export async function logs(api: Api, path: string, text: string, container = "c"): Promise<void> {
  await eventually(`${path} logs ${text}`, async () => {
    const { code, body } = await api.call("GET", `${path}/log?container=${container}`);
    return code === 200 && String(body).includes(text);
  });
}

export function hasEnded({ status }: Loose): boolean {
  return status.phase === "Succeeded" || status.phase === "Failed";
}

let serial = 0;

/** Runs a container once, and asserts that it succeeds. @returns its output, with single spaces between words, and its pod */
export async function runOnce(
  api: Api,
  namespace: string,
  container: Loose,
  spec: Loose = {},
): Promise<{ output: string; pod: Loose }> {
  const name = `once-${++serial}`;
  const pod = await waitFor(
    api,
    await submitPod(api, namespace, name, { restartPolicy: "Never", containers: [container], ...spec }),
    hasEnded,
  );
  const output = (await logOf(api, `${core(namespace)}/pods/${name}`)).replace(/\s+/g, " ");
  assert.equal(pod.status.phase, "Succeeded", output);
  return { output, pod };
}

export function prints(container: Loose, wanted: string | ((pod: Loose) => string), spec: Loose = {}): Check {
  return async (api, namespace) => {
    const { output, pod } = await runOnce(api, namespace, container, spec);
    assert.equal(output, typeof wanted === "string" ? wanted : wanted(pod));
  };
}

/** Runs each command in one pod, again and again until its output contains the wanted text outside wget's errors. */
export async function answers(
  api: Api,
  namespace: string,
  wanted: Readonly<Record<string, string>>,
  spec: Loose = {},
): Promise<void> {
  const script = Object.entries(wanted).map(([command, text]) =>
    `i=0; until out=$(${command} 2>&1); echo "$out" | grep -v ^wget: | grep -qF -- '${text}'; do ` +
    `i=$((i+1)); [ $i -lt 20 ] || { echo "no '${text}' in: $out"; exit 1; }; sleep 0.5; done`
  );
  await runOnce(api, namespace, shell(`set +e; ${script.join("\n")}`), spec);
}

export const get = (address: string) => `timeout 2 wget -qO- http://${address}`;
