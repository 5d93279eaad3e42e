import type { ClusterSpec } from "./model/spec.ts";

/** For tests: the `cluster.json` of a cluster that has never run. */
export function specText(name: string, fields: Partial<ClusterSpec> = {}): string {
  const counts = { controlPlanes: 1, workers: 1, hollowNodes: 0, slice: 64, port: 1 };
  return JSON.stringify({ version: 1, name, clusterId: "c", runtime: "hollow", timers: "fast", ...counts, ...fields });
}

/** For tests: a temporary `SAUROPOD_HOME` with the given files, and `KUBECONFIG` inside it. */
export class ScratchHome implements Disposable {
  readonly path = Deno.makeTempDirSync({ prefix: "sauropod-home-" });
  readonly #before = ["SAUROPOD_HOME", "KUBECONFIG"].map((name) => [name, Deno.env.get(name)] as const);

  /** @param files the file contents, keyed by relative path */
  constructor(files: Readonly<Record<string, string>>) {
    Deno.env.set("SAUROPOD_HOME", this.path);
    Deno.env.set("KUBECONFIG", `${this.path}/kubeconfig`);
    for (const [name, text] of Object.entries(files)) {
      Deno.mkdirSync(`${this.path}/${name}`.replace(/\/[^/]*$/, ""), { recursive: true });
      Deno.writeTextFileSync(`${this.path}/${name}`, text);
    }
  }

  files(): Record<string, string> {
    return readTree(this.path);
  }

  [Symbol.dispose](): void {
    for (const [name, value] of this.#before) value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value);
    Deno.removeSync(this.path, { recursive: true });
  }
}

/** Returns the text of every regular file under a directory, by relative path. @param skip matches subtrees to omit */
export function readTree(directory: string, skip: RegExp | null = null, prefix = ""): Record<string, string> {
  const files: Record<string, string> = {};
  for (const { name, isDirectory, isFile } of Deno.readDirSync(directory)) {
    if (skip?.test(prefix + name)) continue;
    if (isDirectory) Object.assign(files, readTree(`${directory}/${name}`, skip, `${prefix}${name}/`));
    else if (isFile) files[prefix + name] = Deno.readTextFileSync(`${directory}/${name}`);
  }
  return files;
}
