/** Asks `bench --add` about manifests and a dump of a real cluster. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { runBench } from "../../../experiments/bench_command.ts";
import type { Scratch } from "../../../experiments/input/dumps/test_layouts.ts";
import { manifestText } from "../../kit/objects.ts";

/** Returns the files of a chart whose templates are the given objects. */
export function chartOf(objects: readonly KubeObject[]): Map<string, string> {
  const description = "apiVersion: v2\nname: app\nversion: 1.0.0\n";
  return new Map([["Chart.yaml", description], ["templates/all.yaml", manifestText(objects)]]);
}

/** @param release if given, the manifests are a chart that is installed under this name */
export async function verdictOnManifests(
  dump: readonly KubeObject[],
  manifests: readonly KubeObject[],
  scratch: Scratch,
  release?: { readonly releaseName: string; readonly namespace: string; readonly resetValues: boolean },
): Promise<"fits" | "does not fit" | "unknown"> {
  const add = [scratch.write(release === undefined ? manifestText(manifests) : chartOf(manifests))];
  const options = { input: scratch.write(manifestText(dump)), add, ...release };
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const [answer] = (await runBench({ virtual: true, ...options }, hooks)).capacity;
  return must(answer, "one scheduler and one seed give one answer").verdict;
}
