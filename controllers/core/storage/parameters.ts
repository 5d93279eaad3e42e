/** Handles the class parameters that Kubernetes interprets itself and does not pass to the driver. */
import type { SecretReference } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";

export type StringMap = Readonly<Record<string, string>>;

export const reservedPrefix = "csi.storage.k8s.io/";

export function driverParameters(parameters: StringMap = {}): StringMap {
  return Object.fromEntries(Object.entries(parameters).filter(([key]) => !key.startsWith(reservedPrefix)));
}

/** The values for `${...}` templates. The user-controlled `inName` may select a Secret's name, not its namespace. */
export interface TemplateValues {
  readonly anywhere: StringMap;
  readonly inName: StringMap;
}

/** Resolves a driver call's Secret, or returns an error message. @param use such as `provisioner` or `node-stage` */
export function resolveSecretReference(
  parameters: StringMap,
  use: string,
  tokens: TemplateValues,
): SecretReference | undefined | string {
  const key = `${reservedPrefix}${use === "" ? "" : `${use}-`}secret-name`;
  const name = parameters[key];
  const namespace = parameters[`${key}space`];
  if (name === undefined && namespace === undefined) {
    return use === "" ? undefined : resolveSecretReference(parameters, "", tokens);
  }
  if (!name || !namespace) return `${key} and ${key}space must both be specified`;
  const unknown: string[] = [];
  const fill = (template: string, values: StringMap) =>
    template.replace(/\$\{([^${}]*)\}/g, (_, token: string) => {
      if (!Object.hasOwn(values, token)) unknown.push(token);
      return values[token] ?? "";
    });
  const found = {
    name: fill(name, { ...tokens.inName, ...tokens.anywhere }),
    namespace: fill(namespace, tokens.anywhere),
  };
  return unknown.length === 0
    ? found
    : `error resolving the ${use || "default"} secret: invalid tokens: ${JSON.stringify(unknown)}`;
}

/** Annotations that record a Secret reference, because the class may be deleted before it is needed. */
export const secretAnnotationPrefixes = {
  volume: "volume.kubernetes.io/provisioner-deletion-secret",
  modify: "volume.kubernetes.io/controller-modify-secret",
  snapshot: "snapshot.storage.kubernetes.io/deletion-secret",
} as const;

export function secretAnnotations(mark: string, secret: SecretReference | undefined): StringMap {
  return secret === undefined
    ? {}
    : { [`${mark}-name`]: secret.name ?? "", [`${mark}-namespace`]: secret.namespace ?? "" };
}

export function secretFromAnnotations(mark: string, { metadata }: Readonly<KubeObject>): SecretReference | undefined {
  const name = metadata?.annotations?.[`${mark}-name`];
  return name ? { name, namespace: metadata?.annotations?.[`${mark}-namespace`] ?? "" } : undefined;
}
