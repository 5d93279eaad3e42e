/** Sends each manifest of a built-in kind to the apiserver, as a creation or as an update of the cluster's object. */
import type { Service } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Status } from "../../../api/status.ts";
import { isBuiltIn, nameOf, ofKind } from "../../objects/objects.ts";
import { isHook } from "../helm/hooks.ts";
import type { ClusterApi } from "./cluster_api.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";
import { explanationsOf, invalidFieldsOf } from "./refusal_text.ts";
import { withServerFields } from "./server_fields.ts";
import { comparable } from "./template_changes.ts";

export interface ManifestRefusals {
  /** The API's message for each manifest that admission refuses, or that is invalid as a new object, by name. */
  readonly refused: ReadonlyMap<string, string>;
  /** The fields that each update cannot change, with the API's explanations, by name. */
  readonly immutable: ReadonlyMap<string, string>;
}

export interface SentManifests {
  readonly given: readonly KubeObject[];
  /** The objects of the dump. */
  readonly cluster: readonly KubeObject[];
  /** The manifests that Helm applies. Unlike kubectl, Helm 4 sends an object that has not changed too. */
  readonly ofHelm: ReadonlySet<KubeObject>;
}

/** A pod is asked about with the pods of the templates, and `custom_resources.ts` knows which CRDs are updated. */
const otherKinds: readonly string[] = ["Pod", "CustomResourceDefinition"];

/** The API must have the cluster's objects. It gets each manifest that it accepts, which the later ones then meet. */
export async function manifestRefusalsOf(
  api: ClusterApi,
  { given, cluster, ofHelm }: SentManifests,
): Promise<ManifestRefusals> {
  const present = new Map(cluster.filter(isBuiltIn).map((each) => [nameOf(each), each]));
  const refused = new Map<string, string>();
  const immutable = new Map<string, string>();
  await api.server.hold(addressRangesFor(given));
  // A dump without any StorageClass does not show whether a claim may grow.
  const hasClasses = ofKind([...cluster, ...given], "StorageClass").length > 0;
  const isComparable = ({ kind }: KubeObject) => hasClasses || kind !== "PersistentVolumeClaim";
  const sent = given.filter((each) => isBuiltIn(each) && !otherKinds.includes(each.kind ?? ""));
  for (const object of sent.sort((a, b) => rankOf(a) - rankOf(b))) {
    const name = nameOf(object);
    // Helm deletes a hook before it creates it again.
    const before = isHook(object) ? undefined : present.get(name);
    const next = before === undefined ? object : withServerFields(object, before);
    if (before === undefined) {
      const { refusal } = await api.server.create(object);
      if (refusal !== undefined) refused.set(name, textOf(object, refusal));
    } else if (
      before.apiVersion === object.apiVersion && isComparable(object) && (ofHelm.has(object) || !isSame(next, before))
    ) {
      const { message, fields } = await updateRefusalOf(api.server, sendable(next), sendable(before));
      if (message !== undefined) refused.set(name, message);
      if (fields !== undefined) immutable.set(name, fields);
    }
    if (!refused.has(name) && !immutable.has(name)) await api.add(next);
  }
  return { refused, immutable };
}

/** A manifest may stand before its namespace. A claim is updated when it is bound, and then meets all the others. */
function rankOf({ kind }: KubeObject): number {
  return kind === "Namespace" ? 0 : kind === "PersistentVolumeClaim" ? 2 : 1;
}

function textOf(object: KubeObject, refusal: Status): string {
  const fields = explanationsOf(invalidFieldsOf(refusal));
  return fields === undefined ? refusal.message ?? "" : `${nameOf(object)} is invalid: ${fields}`;
}

/** A claim has no free text, and an old one has its class in an annotation. */
function sendable(object: KubeObject): KubeObject {
  return object.kind === "PersistentVolumeClaim" ? object : comparable(object);
}

function isSame(next: KubeObject, before: KubeObject): boolean {
  const contentOf = (object: KubeObject) => ({
    ...comparable(object),
    metadata: object.metadata?.labels ?? {},
    status: null,
  });
  return equalJson(contentOf(next), contentOf(before));
}

/** The reader has validated the manifest, so an error that the update has by itself comes from its placeholders. */
async function updateRefusalOf(
  server: InMemoryApiServer,
  next: KubeObject,
  before: KubeObject,
): Promise<{ readonly message?: string | undefined; readonly fields?: string | undefined }> {
  const { refusal } = await server.update(next, before);
  if (refusal === undefined) return {};
  const causes = invalidFieldsOf(refusal);
  if (causes.length === 0) return { message: refusal.message };
  const alone = (await server.create(next)).refusal;
  const own = alone === undefined ? [] : invalidFieldsOf(alone);
  return { fields: explanationsOf(causes.filter((each) => !own.some((other) => equalJson(each, other)))) };
}

/** A dump does not show the range of cluster IPs, so the server gets one around each. `services.ts` judges them. */
function addressRangesFor(given: readonly KubeObject[]): KubeObject[] {
  const addresses = ofKind<Service>(given, "Service").flatMap((
    { spec },
  ) => [spec?.clusterIP ?? [], spec?.clusterIPs ?? []]);
  return addresses.flat(2).filter((each) => /[.:]/.test(each)).map((address, i) => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "ServiceCIDR",
    metadata: { name: `range-${i}` },
    spec: { cidrs: [`${address}/${address.includes(":") ? 64 : 8}`] },
  }));
}
