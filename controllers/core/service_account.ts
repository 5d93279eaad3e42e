import { equalJson } from "../../api/json_value.ts";
import type { ConfigMap, Namespace, ServiceAccount } from "../../api/gen/types.ts";
import { configMaps, serviceAccounts } from "../../api/resources.ts";
import { type Action, type Decision, independent, makeDecision } from "./action.ts";

export const rootCaName = "kube-root-ca.crt";
const descriptionAnnotation = "kubernetes.io/description";
const rootCaDescription = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal " +
  "endpoints such as the internal service IP or kubernetes.default.svc. No other usage is guaranteed across " +
  "distributions of Kubernetes clusters.";

export interface ServiceAccountView {
  readonly namespace: Readonly<Namespace>;
  readonly defaultAccount: Readonly<ServiceAccount> | undefined;
  readonly rootCa: Readonly<ConfigMap> | undefined;
  readonly clusterCaPem: string;
}

/** Ensures that a namespace has the `default` ServiceAccount and the root CA ConfigMap. */
export function reconcileServiceAccount(view: ServiceAccountView): Decision {
  const { namespace, defaultAccount, rootCa, clusterCaPem } = view;
  if (namespace.metadata?.deletionTimestamp !== undefined) return makeDecision([]);
  const name = namespace.metadata?.name ?? "";
  const data = { "ca.crt": clusterCaPem };
  const annotations = { [descriptionAnnotation]: rootCaDescription };
  const actions: Action[] = [];
  if (defaultAccount === undefined) {
    actions.push({
      kind: "create",
      info: serviceAccounts,
      object: { metadata: { name: "default", namespace: name } },
    });
  }
  if (rootCa === undefined) {
    const object: ConfigMap = { metadata: { name: rootCaName, namespace: name, annotations }, data };
    actions.push({ kind: "create", info: configMaps, object });
  } else if (!equalJson(rootCa.data, data) || !rootCa.metadata?.annotations?.[descriptionAnnotation]) {
    const extraKeys = Object.keys(rootCa.data ?? {}).filter((key) => !(key in data)).map((key) => [key, null]);
    const patch = { metadata: { annotations }, data: { ...Object.fromEntries(extraKeys), ...data } };
    actions.push({ kind: "patch", info: configMaps, object: rootCa, patch });
  }
  return makeDecision(actions.flatMap((action, i) => independent(`${i}`, [action])));
}
