import type { KubeObject } from "../../api/meta.ts";
import { generatedName } from "../../api/names.ts";
import { isMirrorPod } from "../../api/pods.ts";
import { pods, serviceAccounts } from "../../api/resources.ts";
import { forbidden } from "../../api/status.ts";
import { asRecord, getPath, items, type Json, text } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import type { ObjectDeps } from "../registry/context.ts";
import { restrictMirrorAccount } from "./mirror_pods.ts";
import { type AdmissionDeps, type AdmissionPluginDefinition, displayName, refusal } from "./plugin.ts";
import { restrictSecrets } from "./mountable_secrets.ts";
import { findObject } from "../registry/write.ts";

/**
 * Sets a pod's service account (`default` if unset) and adds its pull secrets. Also mounts the token, unless
 * `automountServiceAccountToken` is false on the pod or, if unset there, on the account.
 * @see kubernetes plugin/pkg/admission/serviceaccount
 */
export const serviceAccount: AdmissionPluginDefinition = {
  name: "ServiceAccount",
  takesPart: "by default",
  make: (needs) => ({
    mutate({ operation, info, subresource, namespace, object }) {
      if (operation !== "CREATE" || info !== pods || subresource !== "" || object === null) return;
      if (isMirrorPod(object)) return restrictMirrorAccount(object);
      return setServiceAccount(needs, namespace, object);
    },
    validate(write) {
      const { operation, info, subresource, namespace, object } = write;
      const isNew = operation === "CREATE" && subresource === "";
      if (info !== pods || object === null || !(isNew || subresource === "ephemeralcontainers")) return;
      if (isNew && isMirrorPod(object)) return restrictMirrorAccount(object);
      const name = text(getPath(object, "spec", "serviceAccountName"));
      if (name === "") throw refusal(write, `no service account specified for pod ${namespace}/${write.name}`);
      const cached = needs.strategy(serviceAccounts).cache.get(namespace, name);
      if (cached !== undefined) return restrictSecrets(cached.parsed, object);
      return requireAccount(needs, namespace, name, object).then((account) => restrictSecrets(account, object));
    },
  }),
};

type Deps = ObjectDeps & Pick<AdmissionDeps, "random" | "timers">;

async function setServiceAccount(needs: Deps, namespace: string, pod: KubeObject): Promise<void> {
  const spec = asRecord(getPath(pod, "spec"));
  const name = text(spec["serviceAccountName"]) || "default";
  spec["serviceAccountName"] = name;
  spec["serviceAccount"] = name;
  const account = await requireAccount(needs, namespace, name, pod);
  const secrets = items(getPath(account, "imagePullSecrets"));
  // Copy the entries, because the cached ServiceAccount is shared.
  if (items(spec["imagePullSecrets"]).length === 0 && secrets.length > 0) {
    spec["imagePullSecrets"] = secrets.map((secret) => ({ ...asRecord(secret) }));
  }
  const automount = spec["automountServiceAccountToken"] ?? getPath(account, "automountServiceAccountToken") ?? true;
  if (automount !== false) mountToken(needs, spec);
  restrictSecrets(account, pod);
}

/** Looks up a pod's ServiceAccount. Retries for `default`, which is created shortly after its namespace. */
async function requireAccount(
  needs: Deps,
  namespace: string,
  name: string,
  pod: KubeObject,
): Promise<Readonly<KubeObject>> {
  for (let attempt = 1;; attempt++) {
    const account = await findObject(needs, serviceAccounts, namespace, name);
    if (account !== null) return account;
    if (name !== "default" || attempt >= limits.defaultAccountLooks) {
      const why = `error looking up service account ${namespace}/${name}: serviceaccount "${name}" not found`;
      throw forbidden(pods, displayName(pod), why);
    }
    await needs.timers.sleep(limits.defaultAccountPauseMs * (1 + needs.random.next()));
  }
}

const tokenPath = "/var/run/secrets/kubernetes.io/serviceaccount";
export const tokenVolumePrefix = "kube-api-access-";

/** Mounts the token volume at the standard path in each container that has no mount there yet. */
function mountToken({ random }: Deps, spec: Json): void {
  const volumes = items(spec["volumes"]);
  const present = volumes.map((volume) => text(getPath(volume, "name"))).find((name) =>
    name.startsWith(tokenVolumePrefix)
  );
  const name = present ?? generatedName(tokenVolumePrefix, (bound) => random.int(bound));
  let mounted = false;
  for (const container of [...items(spec["initContainers"]), ...items(spec["containers"])].map(asRecord)) {
    const mounts = items(container["volumeMounts"]);
    if (mounts.some((mount) => getPath(mount, "mountPath") === tokenPath)) continue;
    container["volumeMounts"] = [...mounts, { name, readOnly: true, mountPath: tokenPath }];
    mounted = true;
  }
  if (mounted && present === undefined) spec["volumes"] = [...volumes, tokenVolume(name)];
}

/** Builds upstream's token volume. The expiry of 3607 s marks the token as automatically mounted. */
function tokenVolume(name: string): Json {
  const namespace = { path: "namespace", fieldRef: { apiVersion: "v1", fieldPath: "metadata.namespace" } };
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: 3607, path: "token" } },
        { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
        { downwardAPI: { items: [namespace] } },
      ],
      defaultMode: 0o644,
    },
  };
}
