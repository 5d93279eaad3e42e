import {
  type Configuration,
  type Flags,
  type ImageSource,
  type ManifestSource,
  type NodeSettings,
  PortConflictDetector,
  type PortMapping,
  type TimerName,
} from "../../model/mod.ts";
import { parseFlagValue, path, valueTypes } from "../../options/portable.ts";
import type { DocumentNode } from "../../../base/validation/document.ts";
import { ConfigReader } from "../../../base/validation/reader.ts";

/** One flag's value for a timer. */
interface TimerRequest {
  readonly timer: TimerName;
  readonly ms: number;
  readonly component: string;
  readonly flag: string;
  readonly tree: DocumentNode;
}

/** A mutable configuration that the reader of each file format fills in. */
export class ConfigBuilder extends ConfigReader {
  readonly nodes: NodeSettings[] = [];
  readonly ports: PortMapping[] = [];
  readonly images: ImageSource[] = [];
  readonly manifests: ManifestSource[] = [];
  /** The base directory for relative paths, or "" for the working directory. */
  directory = "";
  areRangesOptional = false;
  areGatesOptional = false;
  areTimersAdjustable = false;
  readonly timerRequests: TimerRequest[] = [];
  readonly gateLines = new Map<string, number>();
  readonly #mapped = new PortConflictDetector();
  readonly #fields: Flags;
  readonly #values = new Map<string, { value: unknown; line: number }>();

  constructor(fields: Flags) {
    super();
    this.#fields = fields;
  }

  /** Parses `tree` as the value of the flag `name` and stores it. */
  say(name: string, tree: DocumentNode): void {
    const field = this.#fields[name];
    if (field === undefined) throw new Error(`up has no flag ${name}`);
    if (valueTypes.get(field.parse)?.schema.type === "array" && tree.kind === "listing") {
      const value = tree.items.flatMap((item) => this.value(item, (text) => parseFlagValue(field, text)) ?? []);
      return void this.#values.set(name, { value, line: tree.line });
    }
    const value = this.value(tree, (text) => field.parse === path ? this.pathOf(text) : parseFlagValue(field, text));
    if (value !== undefined) this.#values.set(name, { value, line: tree.line });
  }

  /** Like {@linkcode say}, but the values of a list flag add up when it is repeated, as in Kubernetes. */
  sayMore(name: string, tree: DocumentNode): void {
    const before = this.#values.get(name)?.value;
    this.say(name, tree);
    const added = this.#values.get(name)?.value;
    if (Array.isArray(before) && Array.isArray(added)) this.set(name, [...new Set([...before, ...added])], tree);
  }

  pathOf(text: string): string {
    const read = path(text);
    return this.directory === "" || /^(\/|[a-z]+:)/i.test(read)
      ? read
      : `${this.directory}/${read.replace(/^\.\//, "")}`;
  }

  /** Stores a derived value without parsing it. */
  set(name: string, value: unknown, { line }: DocumentNode): void {
    this.#values.set(name, { value, line });
  }

  /** Adds items to a list, such as the feature gates, which several fields of a file may extend. */
  extend(name: string, items: readonly unknown[], tree: DocumentNode): void {
    const before = this.#values.get(name)?.value;
    if (items.length > 0) this.set(name, [...new Set([...Array.isArray(before) ? before : [], ...items])], tree);
  }

  /** The address ranges that have been set so far. */
  get ranges(): { readonly podCidr?: string; readonly serviceCidr?: string } {
    const set = ["podCidr", "serviceCidr"].filter((name) => this.has(name));
    return Object.fromEntries(set.map((name) => [name, this.#values.get(name)?.value]));
  }

  get(name: string): unknown {
    return this.#values.get(name)?.value;
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  addPort(tree: DocumentNode, mapping: PortMapping): void {
    const problem = this.#mapped.add(mapping);
    if (problem === null) this.ports.push(mapping);
    else this.refuse(tree, problem);
  }

  finish(): Configuration {
    const { nodes, ports, images, manifests, areRangesOptional, areGatesOptional, areTimersAdjustable, gateLines } =
      this;
    // Deduplicate the notes, because a cluster-wide patch is read once for each node.
    const notes = [...new Set(this.notes)];
    const values = this.#values;
    return {
      values,
      nodes,
      ports,
      images,
      manifests,
      notes,
      areRangesOptional,
      areGatesOptional,
      areTimersAdjustable,
      gateLines,
    };
  }
}
