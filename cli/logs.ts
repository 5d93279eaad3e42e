import { notReadyError } from "../cluster/system/mod.ts";
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { type ClusterSpec, processesOf } from "../cluster/model/mod.ts";
import { print } from "./output.ts";

const followPollMs = 200;

/** Prints the tail of one component's log, or of all logs with the component name as a prefix. */
export async function logs(
  spec: ClusterSpec,
  options: { component: string | undefined; tail: number; follow: boolean },
): Promise<void> {
  const names = logNames(spec);
  if (options.component !== undefined && !names.includes(options.component)) {
    throw notReadyError(`No component "${options.component}"`, { hint: `there are: ${names.join(", ")}` });
  }
  const chosen = options.component === undefined ? names : [options.component];
  const next = followLogs(spec, chosen);
  for (let tail = options.tail;; tail = Infinity) {
    for (const [name, lines] of await next()) {
      for (const line of lines.slice(-tail)) print(chosen.length > 1 ? `${name}: ${line}` : line);
    }
    if (!options.follow) return;
    await new Promise((resolve) => setTimeout(resolve, followPollMs));
  }
}

function logNames(spec: ClusterSpec): string[] {
  return ["supervisor", ...processesOf(spec).map(({ name }) => name)];
}

/** Returns a function that yields the lines each component has logged since the previous call. */
export function followLogs(spec: ClusterSpec, names = logNames(spec)): () => Promise<[string, string[]][]> {
  const offsets = new Map<string, number>();
  return () =>
    Promise.all(names.map(async (name) => {
      const path = `${dataDirectory(spec.name)}/${clusterPaths.logs}/${name}.log`;
      const { lines, offset } = await linesAfter(path, offsets.get(name) ?? 0);
      offsets.set(name, offset);
      return [name, lines];
    }));
}

/** Reads the complete lines after `offset`, restarting from the beginning if the file was truncated. */
async function linesAfter(path: string, offset: number): Promise<{ lines: string[]; offset: number }> {
  const bytes = await Deno.readFile(path).catch(() => null);
  if (bytes === null) return { lines: [], offset };
  const from = bytes.length < offset ? 0 : offset;
  const end = bytes.lastIndexOf(10) + 1;
  if (end <= from) return { lines: [], offset: from };
  const text = new TextDecoder().decode(bytes.subarray(from, end));
  return { lines: text.split("\n").slice(0, -1), offset: end };
}
