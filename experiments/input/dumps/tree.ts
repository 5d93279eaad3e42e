/** Reads a dump that has many files, and finds out whose pods it lacks. */
import { join } from "node:path";
import { parseYaml, YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { getPath, isRecord, items, text as textOf } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { type ListObserver, objectsIn } from "../../../cluster/operations/lifecycle/mod.ts";
import { CliError, decodeUserText, usageError } from "../../../cluster/system/mod.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { groupOf, isBuiltIn, nameOf, someOf } from "../../objects/objects.ts";
import { type FileListing, isManifestName, mentionsObjects, textOrNothing } from "../listing.ts";
import { skippedFiles } from "../sources.ts";
import type { Gap, ManifestOptions, SourceObject, SourceObjects } from "../types.ts";
import { clusterInfo, lacksLastLogs, noPodsError } from "./cluster_info.ts";
import { completenessOf } from "./completeness.ts";
import { gapsOfKinds, linkGaps, podGap, someDefinitionsGap, someNamespacesGap, systemNamespaces } from "./gaps.ts";
import { clusterInfoLayout, type DumpLayout, type DumpPlace, type FoundDump } from "./layouts.ts";
import { maskStandIn, redactionMask, replaceMaskedLabels } from "./redaction_mask.ts";

/** These resources are most of a dump's bytes, or are secret, and only an added application may depend on them. */
const unneededResources =
  /^(events|secrets|configmaps|customresourcedefinitions|endpoints|endpointslices|leases|apiservices|certificatesigningrequests|serviceaccounts|(cluster)?role(binding)?s|controllerrevisions|flowschemas|prioritylevelconfigurations)$/;

interface DumpFile extends DumpPlace {
  /** Whether the dump can be used without it. */
  readonly isOptional: boolean;
  /** The path within the listing. */
  readonly path: string;
  readonly bytes: Uint8Array;
}

/** @throws CliError, also while the objects are iterated */
export async function readTree(
  listing: FileListing,
  { layout, roots }: FoundDump,
  options: ManifestOptions,
): Promise<SourceObjects> {
  const reading = new TreeReading(listing, layout);
  const files: DumpFile[] = [];
  for (const { path, read } of listing.files) {
    const root = roots.find((each) => path.startsWith(each));
    const own = path.slice(root?.length);
    // macOS adds a hidden file of attributes to an archive for each file.
    const place = root !== undefined && isManifestName(own) && !/(^|\/)\./.test(own) ? layout.placeOf(own) : null;
    if (place?.namespace !== undefined) reading.namespaces.add(place.namespace);
    if (root !== undefined && own.endsWith("/logs.txt")) reading.loggedPods.add(own.slice(0, -"/logs.txt".length));
    const resource = place?.info?.resource ?? "";
    const isOptional = options.isForInstallation === true && !place?.isErrors &&
      layout.resourcesForInstallation?.test(resource) === true;
    if (place === null) reading.withoutObjects.push(path);
    else if (!isOptional && unneededResources.test(resource)) reading.unneeded++;
    else {
      try {
        files.push({ ...place, isOptional, path, bytes: await read() });
      } catch (error) {
        if (!(isOptional && error instanceof CliError)) throw error;
        reading.damaged.push(path);
      }
    }
  }
  for (const path of listing.links) {
    const root = roots.find((each) => path.startsWith(each));
    if (mayLeadToObjects(layout, root === undefined ? undefined : path.slice(root.length))) reading.links.push(path);
  }
  // A list is read before the single files of its objects, of which only a cut-off list is sure to be noticed.
  const ordered = files.toSorted((a, b) => Number(b.isList ?? false) - Number(a.isList ?? false));
  return {
    objects: ordered.values().flatMap((file) => reading.objectsOf(file)),
    assumptions: [],
    finish: () => reading.finish(),
  };
}

/** @param path that of a link within the dump's directory, or undefined for a link beside that directory */
function mayLeadToObjects(layout: DumpLayout, path: string | undefined): boolean {
  if (path === undefined) return layout.hasSeveralRoots === true;
  if (!isManifestName(path)) return layout.objectDirectories.test(path);
  const place = layout.placeOf(path);
  return place !== null && !place.isCustom && !unneededResources.test(place.info?.resource ?? "");
}

class TreeReading {
  /** The namespaces that the cluster is known to have. */
  readonly namespaces = new Set<string>();
  readonly loggedPods = new Set<string>();
  /** The links that are not followed, and may lead to objects. */
  readonly links: string[] = [];
  readonly withoutObjects: string[] = [];
  readonly damaged: string[] = [];
  unneeded = 0;
  readonly #listing: FileListing;
  readonly #layout: DumpLayout;
  readonly #names = new Set<string>();
  readonly #kinds = new Set<string>();
  /** The pods of each namespace whose pods were read. */
  readonly #pods = new Map<string, string[]>();
  readonly #gaps: Gap[] = [];
  readonly #masked: string[] = [];
  #listsAllNamespaces = false;

  constructor(listing: FileListing, layout: DumpLayout) {
    this.#listing = listing;
    this.#layout = layout;
  }

  /** Yields the objects that no earlier file has had. */
  *objectsOf(file: DumpFile): Generator<SourceObject> {
    const { path, info, namespace, isList } = file;
    if (file.isErrors) return this.#readErrors(file);
    let hasList = false;
    let hasObjects = false;
    const isMasked = textOrNothing(file.bytes).includes(redactionMask);
    const onList: ListObserver = (kind, list) => {
      this.#gaps.push(...completenessOf(list, join(this.#listing.name, path)).gaps);
      hasList = true;
      this.#kinds.add(kind.replace(/List$/, ""));
      // A support bundle of chosen namespaces has them in an array.
      if (kind === "NamespaceList") this.#listsAllNamespaces = true;
    };
    const onArray = () => hasList = info !== undefined;
    try {
      for (const each of parse(join(this.#listing.name, path), file, onList, onArray)) {
        // Discovery documents and settings have a kind too, but no name.
        if (info === undefined && textOf(getPath(each.object, "metadata", "name")) === "") continue;
        hasObjects = true;
        if (each.object.kind === "Node") quoteNodeInfo(each.object);
        if (!this.#isNew(each, file)) continue;
        if (isMasked && replaceMaskedLabels(each.object)) this.#masked.push(nameOf(each.object));
        yield file.isOptional ? { ...each, isOptional: true } : each;
      }
    } catch (error) {
      if (!(error instanceof CliError && (file.isCustom || file.isOptional))) throw error;
      return void this.damaged.push(path);
    }
    if (!hasList && !hasObjects) {
      this.withoutObjects.push(path);
      if (info !== undefined && !file.isOptional) {
        this.#gaps.push({ text: `${path} is empty.`, resource: info.resource });
      }
    } else if (info !== undefined) {
      this.#kinds.add(info.kind);
      if (info.kind === "Pod" && isList && namespace !== undefined) this.#pods.getOrInsert(namespace, []);
    }
  }

  #isNew({ object, file }: ManifestObject, { info, isList }: DumpFile): boolean {
    const { kind = "", metadata } = object;
    const { namespace, name = "" } = metadata ?? {};
    const key = `${groupOf(object)} ${nameOf({ ...object, metadata: metadata ?? {} })}`;
    if (info?.kind === "Pod" && kind !== "Pod") {
      throw usageError(`Cannot use ${file}: ${name} has the kind "${kind}", not Pod`);
    }
    if (this.#names.has(key)) return false;
    this.#names.add(key);
    if (!isBuiltIn(object)) return true;
    this.#kinds.add(kind);
    if (kind === "Namespace" || namespace) this.namespaces.add(namespace || name);
    if (kind === "Pod" && namespace) this.#pods.getOrInsert(namespace, []).push(`${namespace}/${name}`);
    if (kind === "Node" && String(name).includes(redactionMask)) {
      throw usageError(`Cannot use ${file}: the nodes' names are redacted, so the pods cannot be assigned to them`);
    }
    // YAML that is cut off is often valid, but then it lacks the status, which is printed last.
    if (info !== undefined && !isList && /^(Pod|Node)$/.test(kind) && !isRecord(getPath(object, "status"))) {
      throw usageError(`Cannot use ${file}: the ${kind} has no status, so the file may be cut off`);
    }
    return true;
  }

  #readErrors({ path, info, bytes }: DumpFile): void {
    this.withoutObjects.push(path);
    if (info === undefined || /^\s*(null|\[\s*\]|\{\s*\})?\s*$/.test(textOrNothing(bytes))) return;
    const text = `Some or all ${info.resource} could not be collected, as ${path} says.`;
    this.#gaps.push({ text, resource: info.resource });
  }

  /** @throws CliError if no pods were read */
  finish(): { assumptions: Assumption[]; gaps: Gap[] } {
    const { name, unreadable } = this.#listing;
    const { what, advice } = this.#layout;
    if (this.#pods.size === 0) throw noPodsError(name);
    const covered = [...this.#pods.keys()].sort();
    const lacking = [...this.namespaces.difference(this.#pods)].sort();
    const hasAll = this.#listsAllNamespaces || systemNamespaces.every((each) => this.namespaces.has(each));
    const pods = covered.map((each) => this.#pods.get(each) ?? []);
    const isCutOff = hasAll && this.#layout === clusterInfoLayout && lacksLastLogs(pods, this.loggedPods);
    const notes = [
      this.unneeded > 0 &&
      `Files of kinds that the question does not depend on, such as events, which are skipped: ${this.unneeded}.`,
      this.#masked.length > 0 &&
      `Redacted values of labels, taints and selectors are all read as ${maskStandIn}, so they count as equal: ${
        someOf(this.#masked)
      }.`,
      this.damaged.length > 0 &&
      `Files of custom resources and other optional kinds that cannot be read, and are skipped: ${
        someOf(this.damaged)
      }.`,
    ];
    return {
      gaps: [
        ...hasAll ? [] : [someNamespacesGap(what, covered, advice)],
        ...lacking.length === 0 ? [] : [podGap(`${what} has no list of the pods in ${someOf(lacking)}.`)],
        ...unreadable.length === 0 ? [] : [podGap(`These directories cannot be read: ${someOf(unreadable)}.`)],
        ...linkGaps(this.links),
        ...isCutOff ? [clusterInfo.cutOff] : [],
        ...this.#gaps,
        ...this.#kinds.has("CustomResourceDefinition") && this.#layout.hasSomeDefinitions
          ? [someDefinitionsGap(what)]
          : [],
        ...gapsOfKinds(what, this.#kinds),
      ],
      assumptions: [
        ...skippedFiles(name, this.withoutObjects.toSorted()),
        ...notes.filter((note) => note !== false).map((assumed): Assumption => ({
          code: "dump-adapted",
          object: name,
          field: "",
          assumed,
        })),
      ],
    };
  }
}

/** Tools that anonymize a dump leave IDs such as `machineID: 0000` without quotes, which YAML reads as numbers. */
function quoteNodeInfo(node: KubeObject): void {
  const info = getPath(node, "status", "nodeInfo");
  if (!isRecord(info)) return;
  for (const [name, value] of Object.entries(info)) {
    if (typeof value === "number" || typeof value === "bigint") info[name] = String(value);
  }
}

/** @param onArray is called for a list that does not say its kind @throws CliError */
function* parse(
  file: string,
  { bytes, info }: DumpFile,
  onList: ListObserver,
  onArray: () => void,
): Generator<ManifestObject> {
  const text = info !== undefined || mentionsObjects(bytes) ? decodeUserText(bytes, file) : textOrNothing(bytes);
  const head = text.slice(0, 200).replace(/^---\n/, "");
  // troubleshoot.sh writes arrays of custom resources, and its older releases wrote arrays or untyped lists of all kinds.
  if (!/^(\s*\[|- |\s*\{\s*"(metadata|items)"|\s*null\s*$)/.test(head)) {
    if (info !== undefined || mentionsObjects(bytes)) yield* objectsIn(file, () => text, onList);
    return;
  }
  // The mask has no quotes in the YAML of custom resources, where its asterisk would begin an alias.
  const value = parseWhole(file, info === undefined ? text.replaceAll(redactionMask, maskStandIn) : text);
  const isArray = !isRecord(value) || "items" in value;
  if (isArray && value !== null) onArray();
  for (const item of !isArray ? [value] : items(isRecord(value) ? value["items"] : value)) {
    const object = withType(item, info);
    if (object !== null) yield { object, file };
    else if (info !== undefined) throw usageError(`Cannot use ${file}: an item is not a Kubernetes object`);
  }
}

function parseWhole(file: string, text: string): unknown {
  try {
    return parseYaml(text).value;
  } catch (cause) {
    throw cause instanceof YamlSyntaxError ? usageError(`Cannot use ${file}, ${cause.message}`, { cause }) : cause;
  }
}

/** Returns the item with the kind of its file unless it has its own, or null if it is no object of any kind. */
function withType(item: unknown, info: ResourceInfo | undefined): KubeObject | null {
  if (!isRecord(item)) return null;
  const { apiVersion = info && apiVersionOf(info), kind = info?.kind } = item;
  return typeof apiVersion === "string" && typeof kind === "string" ? { ...item, apiVersion, kind } : null;
}
