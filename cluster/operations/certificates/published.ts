/** Brings the API objects that hold a CA or a token in line with the files in `pki/`. */
import { isControllerEnabled } from "../../../api/controller_names.ts";
import type { ConfigMap, Secret } from "../../../api/gen/types.ts";
import { configMaps, secrets } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import { readText } from "../../../platform/files.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { hasTokenOfOtherKey, tokenKeyIds } from "../../host/pki/mod.ts";
import { clusterInfoConfigMap } from "../machines/mod.ts";
import { type ReconfigureContext, waitFor } from "../reshape/mod.ts";

/** Idempotent. @throws CliError if the controllers do not follow in time */
export async function publishTrust(context: ReconfigureContext, warn: (line: string) => void): Promise<void> {
  const { spec, client, directory, platform: { disk } } = context;
  if (spec.storeOnly === true) return;
  const read = (file: string) => readText(disk, `${directory}/${clusterPaths.pki}/${file}`);
  const ca = await read("ca.crt");
  const { name, namespace } = clusterInfoConfigMap;
  const info = await client.get<ConfigMap>(configMaps, name, namespace).catch(nullIfNotFound);
  const kubeconfig = info?.data?.["kubeconfig"]?.replace(/(?<=certificate-authority-data"?: *"?)[\w+/=]+/, btoa(ca));
  if (spec.listen !== undefined && kubeconfig !== undefined) {
    await client.patch(configMaps, clusterInfoConfigMap, "merge", { data: { kubeconfig } });
  }
  if (isControllerEnabled("serviceaccount-token", spec.controllers)) {
    await reissueTokenSecrets(context, await read("sa.pub"), warn);
  }
  if (!isControllerEnabled("serviceaccount", spec.controllers)) return;
  await waitFor(context, async () => {
    const { items } = await client.list<ConfigMap>(configMaps, { fieldSelector: "metadata.name=kube-root-ca.crt" });
    const stale = items.find(({ data, immutable }) => data?.["ca.crt"] !== ca && immutable !== true);
    return stale === undefined ? null : `kube-root-ca.crt in namespace ${stale.metadata?.namespace} was not updated`;
  }, "a webhook may refuse it: see logs controller-manager-0, and run this again");
}

/** Removes the tokens that the present signer did not sign from their Secrets, and waits for the controller's new ones. */
async function reissueTokenSecrets(
  context: ReconfigureContext,
  publicKeys: string,
  warn: (line: string) => void,
): Promise<void> {
  const { client } = context;
  const signer = tokenKeyIds(publicKeys).slice(0, 1);
  const list = async () =>
    (await client.list<Secret>(secrets, { fieldSelector: "type=kubernetes.io/service-account-token" })).items;
  const emptied = new Set<string | undefined>();
  for (const secret of await list()) {
    if (!hasTokenOfOtherKey(secret, signer)) continue;
    const { name = "", namespace = "", uid } = secret.metadata ?? {};
    await client.patch(secrets, { name, namespace }, "merge", { data: { token: null } }).catch(nullIfNotFound).then(
      () => emptied.add(uid),
      (error) => warn(`Secret ${namespace}/${name} keeps a token of a former key: ${errorMessage(error)}`),
    );
  }
  if (emptied.size === 0) return;
  await waitFor(context, async () => {
    const { metadata } = (await list()).find((each) => emptied.has(each.metadata?.uid) && !each.data?.["token"]) ?? {};
    return metadata === undefined ? null : `Secret ${metadata.namespace}/${metadata.name} has no new token`;
  }, "see logs controller-manager-0, and run this again");
}
