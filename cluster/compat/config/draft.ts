import { isIpv4 } from "../../../api/names.ts";
import type { Configuration, Flags, ImageSource, ManifestSource, NodeSettings, PortMapping } from "../../model/mod.ts";
import { path, readValue, valueTypes } from "../../options/mod.ts";
import type { Tree } from "./document.ts";
import { ConfigReader } from "./reading.ts";

/** A mutable configuration that the reader of each file format fills in. */
export class ConfigBuilder extends ConfigReader {
  readonly nodes: NodeSettings[] = [];
  readonly ports: PortMapping[] = [];
  readonly images: ImageSource[] = [];
  readonly manifests: ManifestSource[] = [];
  /** The base directory for relative paths, or "" for the working directory. */
  directory = "";
  readonly #fields: Flags;
  readonly #values = new Map<string, { value: unknown; line: number }>();

  constructor(fields: Flags) {
    super();
    this.#fields = fields;
  }

  /** Parses `tree` as the value of the flag `name` and stores it. */
  say(name: string, tree: Tree): void {
    const field = this.#fields[name];
    if (field === undefined) throw new Error(`up has no flag ${name}`);
    if (valueTypes.get(field.parse)?.schema.type === "array" && tree.kind === "listing") {
      const value = tree.items.flatMap((item) => this.value(item, (text) => readValue(field, text)) ?? []);
      return void this.#values.set(name, { value, line: tree.line });
    }
    const value = this.value(tree, (text) => field.parse === path ? this.pathOf(text) : readValue(field, text));
    if (value !== undefined) this.#values.set(name, { value, line: tree.line });
  }

  pathOf(text: string): string {
    const read = path(text);
    return this.directory === "" || /^(\/|[a-z]+:)/i.test(read)
      ? read
      : `${this.directory}/${read.replace(/^\.\//, "")}`;
  }

  /** Stores a derived value without parsing it. */
  set(name: string, value: unknown, { line }: Tree): void {
    this.#values.set(name, { value, line });
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  addPort(tree: Tree, mapping: PortMapping): void {
    const { hostPort, listenAddress } = mapping;
    if (!isIpv4(listenAddress)) return this.refuse(tree, `${listenAddress} is not an IPv4 address of this machine`);
    if (this.ports.some((each) => each.hostPort === hostPort && each.listenAddress === listenAddress)) {
      return this.refuse(tree, `port ${hostPort} of ${listenAddress} is mapped already`);
    }
    this.ports.push(mapping);
  }

  finish(): Configuration {
    const { nodes, ports, images, manifests, notes } = this;
    return { values: this.#values, nodes, ports, images, manifests, notes };
  }
}
