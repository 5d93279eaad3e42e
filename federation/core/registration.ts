/** Converts between a member's credentials and the Cluster and Secret that register it. */
import type { Secret } from "../../api/gen/types.ts";
import { decodeBase64, encodeBase64 } from "../../base/base64.ts";
import { emptyBytes, fromUtf8, utf8 } from "../../base/bytes.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { Cluster, MemberCredentials } from "../types.ts";
import { credentialsNamespace } from "./names.ts";

export interface Registration extends Pick<Cluster["spec"], "id" | "provider" | "region" | "zones"> {
  readonly name: string;
  readonly labels?: Record<string, string>;
  readonly credentials: MemberCredentials;
}

export function registrationObjects(
  { name, labels, credentials, ...place }: Registration,
): { cluster: Cluster; secret: Secret } {
  const { endpoints: [apiEndpoint = ""], tls, token, overrides } = credentials;
  const secretRef = { namespace: credentialsNamespace, name };
  const entries = Object.entries(omitUndefined({ caBundle: tls.ca, token, "tls.crt": tls.cert, "tls.key": tls.key }));
  const access = omitUndefined({ insecureSkipTLSVerification: overrides?.skipVerify, proxyURL: overrides?.proxyUrl });
  return {
    cluster: {
      apiVersion: "cluster.karmada.io/v1alpha1",
      kind: "Cluster",
      metadata: omitUndefined({ name, labels }),
      spec: { syncMode: "Push", apiEndpoint, secretRef, ...access, ...place },
    },
    secret: {
      apiVersion: "v1",
      kind: "Secret",
      metadata: secretRef,
      data: Object.fromEntries(entries.map(([key, value]) => [key, encodeBase64(utf8(value))])),
    },
  };
}

export function credentialsOf({ spec }: Readonly<Cluster>, { data = {} }: Readonly<Secret>): MemberCredentials {
  const entry = (key: string) => fromUtf8(decodeBase64(data[key] ?? "") ?? emptyBytes) || undefined;
  const overrides = omitUndefined({
    skipVerify: spec.insecureSkipTLSVerification || undefined,
    proxyUrl: spec.proxyURL || undefined,
  });
  return omitUndefined({
    endpoints: [spec.apiEndpoint],
    tls: omitUndefined({ ca: entry("caBundle"), cert: entry("tls.crt"), key: entry("tls.key") }),
    // A token that was read from a file often ends with a line break, which no header may hold.
    token: entry("token")?.trim(),
    overrides: Object.keys(overrides).length === 0 ? undefined : overrides,
  });
}
