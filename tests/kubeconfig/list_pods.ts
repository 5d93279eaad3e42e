/** Lists pods through the published client, as a user's program does. */
import { pods } from "../../api/resources.ts";
import { createRestClient, createTransport, type TransportDeps } from "../../client/mod.ts";
import { openKubeconfig } from "../../client/read_kubeconfig.ts";
import { kubeconfigHost } from "../../platform/node/mod.ts";

/** The errors that a program can expect. Any other is printed with its stack. */
const expectedErrors = ["ApiError", "TransportError", "KubeconfigError", "CredentialPluginError"];

/** Returns the pods as JSON, or else the error. */
export async function listPods(
  deps: TransportDeps,
  context: string | undefined,
  stallTimeoutMs: number,
): Promise<string> {
  try {
    const access = await openKubeconfig(kubeconfigHost, context === undefined ? {} : { context });
    const transport = createTransport({ ...access, stallTimeoutMs }, deps);
    const client = createRestClient(transport, { encoding: "json", userAgent: "test" });
    return JSON.stringify(await client.list(pods).finally(transport.close));
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return expectedErrors.includes(error.name) ? error.message : String(error.stack);
  }
}
