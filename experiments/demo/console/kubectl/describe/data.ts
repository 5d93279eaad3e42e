/** Describes ConfigMaps, Secrets, and the ServiceAccounts that refer to Secrets. */
import type { ConfigMap, Secret, ServiceAccount } from "../../../../../api/gen/types.ts";
import { base64DecodedLength } from "../../../../../base/base64.ts";
import { sortedEntries } from "../output/json.ts";
import { labelsAndAnnotations, type Lines, listed, names } from "./layout.ts";

export function describeConfigMap(map: ConfigMap): Lines {
  const sizes = sortedEntries(map.binaryData).map(([key, value]) => `${key}: ${base64DecodedLength(value)} bytes\n`);
  return [
    names(map),
    labelsAndAnnotations(map),
    "\nData\n====",
    sortedEntries(map.data).map(([key, value]) => `${key}:\n----\n${value}\n`),
    `\nBinaryData\n====\n${sizes.join("")}`,
  ];
}

export function describeSecret(secret: Secret): Lines {
  const isToken = secret.type === "kubernetes.io/service-account-token";
  return [
    names(secret),
    labelsAndAnnotations(secret),
    `\nType:\t${secret.type}\n\nData\n====`,
    sortedEntries(secret.data).map(([key, value]) =>
      `${key}:\t${isToken && key === "token" ? atob(value) : `${base64DecodedLength(value)} bytes`}`
    ),
  ];
}

export function describeServiceAccount(account: ServiceAccount): Lines {
  const pulled = account.imagePullSecrets?.map(({ name = "" }) => name);
  return [names(account), labelsAndAnnotations(account), `Image pull secrets:\t${listed(pulled)}`];
}
