/** Helpers for checks whose pods are scheduled and run. */
import { isPodReady } from "../../api/pods.ts";
import type { Api, Loose } from "./api.ts";
import { core, create, waitFor } from "./helpers.ts";
import { infoOf } from "./lifecycle.ts";

/** Creates a pod, by default with one simulated container. @returns its path */
export async function submitPod(
  api: Api,
  namespace: string,
  name: string,
  spec: Loose = {},
  metadata: Loose = {},
): Promise<string> {
  await create(api, namespace, infoOf("pods"), {
    metadata: { name, labels: { app: name }, ...metadata },
    spec: { containers: [{ name: "c", image: "web:a" }], terminationGracePeriodSeconds: 1, ...spec },
  });
  return `${core(namespace)}/pods/${name}`;
}

/** Creates a pod and waits until it is ready. @returns its path */
export async function runPod(...args: Parameters<typeof submitPod>): Promise<string> {
  const path = await submitPod(...args);
  await waitFor(args[0], path, isPodReady);
  return path;
}
