import type { ConfigMap, StorageClass } from "../../../api/gen/types.ts";
import { configMaps, storageClasses } from "../../../api/resources.ts";
import { defaultStorageClass, localProvisioner, waitsForConsumer } from "../../../api/volume_binding.ts";
import type { Manifest } from "../../../addons/common/mod.ts";
import type { Secret } from "../../../api/gen/types.ts";
import { secrets } from "../../../api/resources.ts";
import { isAlreadyExists, isNotFound, nullIfNotFound } from "../../../client/mod.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Program } from "../../../kubelet/mod.ts";
import { selfSigned } from "../../../platform/deno/mod.ts";
import { addOnDefinitions } from "./addon_list.ts";
import { usageError } from "../../system/mod.ts";
import { type AddOn, addOns, caValidityDays, type ClusterSpec, type WorkerRuntime } from "../../model/mod.ts";
import { ownBundle, ownProgram } from "../../directory/mod.ts";

/** Add-ons are ordinary objects that `up` creates in a cluster. From then on they belong to its users. */

/** The programs in the add-ons' images. Every kubelet knows all of them, so that one can be enabled at any time. */
export const addOnPrograms: readonly Program[] = addOns.flatMap((name) => {
  const { program } = addOnDefinitions[name];
  return program === undefined ? [] : [{
    repository: `sauropod.dev/${name}`,
    module: ownProgram.file(`cluster/entry/${name}.ts`),
    bundle: ownBundle === null ? undefined : `${ownBundle}/${name}.bundle.js`,
    // `--unstable-net` enables Deno's native datagram sockets, which halve the cost of UDP.
    flags: ["--unstable-net", `--v8-flags=--expose-gc,${program.v8Flags}`, ...program.writes ? ["--allow-write"] : []],
    sources: ["addons", "api", "base", "client", "cluster/entry", "platform"].map(ownProgram.file),
  }];
});

interface Workers {
  readonly runtime: WorkerRuntime;
  readonly workers: number;
  readonly storeOnly?: boolean | undefined;
}

export function canRunAddOn(name: AddOn, { runtime, workers, storeOnly = false }: Workers): boolean {
  const { program } = addOnDefinitions[name];
  return program === undefined || (program.runtimes.includes(runtime) && workers > 0 && !storeOnly);
}

/** Checks that the add-on can run in this cluster. @param asked the error message's prefix @throws {CliError} */
export function requireRunnable(name: AddOn, cluster: Workers, asked: string): void {
  const { program } = addOnDefinitions[name];
  if (program === undefined || canRunAddOn(name, cluster)) return;
  throw usageError(`${asked} ${name} needs workers of --runtime ${program.runtimes.join(" or ")}`, {
    hint: program.hint ?? "it runs in a pod, and simulated pods run nothing",
  });
}

interface AddOnRequest extends Omit<Workers, "runtime"> {
  readonly hollowNodes: number;
  /** If omitted, the default add-ons are enabled. */
  readonly addOns?: readonly AddOn[] | undefined;
}

/** Returns the add-ons to enable. @throws {CliError} if a requested one cannot run with this runtime */
export function chooseAddOns(request: AddOnRequest, runtime: WorkerRuntime): readonly AddOn[] {
  const { addOns: wanted, storeOnly = false, workers, hollowNodes } = request;
  const cluster = { runtime, workers, storeOnly };
  for (const name of wanted ?? []) requireRunnable(name, cluster, "--addons");
  const hasPods = !storeOnly && workers + hollowNodes > 0;
  return wanted ?? addOns.filter((name) => hasPods && addOnDefinitions[name].isUsual && canRunAddOn(name, cluster));
}

/** Objects of these kinds start no work in the cluster, and need no other object but their namespace. */
const passiveKinds = /^(ServiceAccount|ConfigMap|Secret|StorageClass|(Cluster)?Role(Binding)?)$/;

/** Creates the add-ons' missing objects. It does not update existing ones or wait for pods. */
export async function applyAddOns(spec: ClusterSpec, client: RestClient): Promise<void> {
  const manifests = (await Promise.all((spec.addOns ?? []).map((name) => addOnManifests(name, spec, client)))).flat();
  const { together = [], inOrder = [] } = Object.groupBy(
    manifests,
    ([{ kind }, { metadata }]) =>
      passiveKinds.test(kind) && (metadata?.namespace ?? "kube-system") === "kube-system" ? "together" : "inOrder",
  );
  // Requests are slow once a Deployment's pods are starting, so the passive objects of all add-ons come first.
  await Promise.all(together.map((manifest) => createIfMissing(manifest, client)));
  for (const manifest of inOrder) await createIfMissing(manifest, client);
}

/** Creates only the add-ons' objects that `before` did not have, so that those which a user has deleted stay deleted. */
export async function applyNewAddOnObjects(before: ClusterSpec, after: ClusterSpec, client: RestClient): Promise<void> {
  const idOf = ([info, { metadata }]: Manifest) => `${info.kind}/${metadata?.namespace}/${metadata?.name}`;
  for (const name of after.addOns ?? []) {
    const known = new Set((await addOnManifests(name, before, client)).map(idOf));
    for (const manifest of await addOnManifests(name, after, client)) {
      if (!known.has(idOf(manifest))) await createIfMissing(manifest, client);
    }
  }
}

/** The ConfigMap that backs up the default StorageClass while it is being replaced. */
const savedClass = { namespace: "kube-system", name: "sauropod-default-class" };

/**
 * Switches the default StorageClass to WaitForFirstConsumer, so that volumes follow their pods across machines. The
 * field is immutable, so the class is saved and recreated. The next call finishes an interrupted one.
 */
export async function delayVolumeBinding(client: RestClient): Promise<void> {
  const name = defaultStorageClass.metadata?.name ?? "";
  const old = await client.get<StorageClass>(storageClasses, name).catch(nullIfNotFound);
  if (old?.provisioner === localProvisioner && !waitsForConsumer(old)) {
    const { labels = {}, annotations = {} } = old.metadata ?? {};
    const next = { ...old, metadata: { name, labels, annotations }, volumeBindingMode: "WaitForFirstConsumer" };
    await client.delete(configMaps, savedClass.name, savedClass.namespace).catch(nullIfNotFound);
    await client.create<ConfigMap>(configMaps, { metadata: savedClass, data: { class: JSON.stringify(next) } });
    await client.delete(storageClasses, name);
  }
  const saved = await client.get<ConfigMap>(configMaps, savedClass.name, savedClass.namespace).catch(nullIfNotFound);
  if (saved === null) return;
  await createIfMissing([storageClasses, JSON.parse(saved.data?.["class"] ?? "")], client);
  await client.delete(configMaps, savedClass.name, savedClass.namespace);
}

/** The retry policy for a kind whose CRD was just created and is not served yet. */
const newKindRetry = { tries: 200, pauseMs: 50 };

export async function createIfMissing([info, object]: Manifest, client: RestClient): Promise<void> {
  const { name = "", namespace } = object.metadata ?? {};
  for (let tries = 1;; tries++) {
    try {
      return void await client.create(info, object);
    } catch (error) {
      // Creating an existing Service fails on its cluster IP rather than with AlreadyExists, so check with a GET.
      if (isAlreadyExists(error) || await client.get(info, name, namespace).catch(() => null)) return;
      if (!isNotFound(error) || tries === newKindRetry.tries) throw error;
      await new Promise((resolve) => setTimeout(resolve, newKindRetry.pauseMs));
    }
  }
}

export function addOnManifests(name: AddOn, spec: ClusterSpec, client: RestClient): Promise<readonly Manifest[]> {
  return addOnDefinitions[name].objects(spec, async ({ secret, host }) => {
    try {
      const { data = {} } = await client.get<Secret>(secrets, secret, "kube-system");
      return { cert: atob(data["tls.crt"] ?? ""), key: atob(data["tls.key"] ?? "") };
    } catch (error) {
      if (!isNotFound(error)) throw error;
      return await selfSigned(host, caValidityDays);
    }
  });
}
