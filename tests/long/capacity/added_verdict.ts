/** Asks `bench --add` about manifests and a dump of a real cluster. */
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { runBench } from "../../../experiments/bench_command.ts";
import type { Scratch } from "../../../experiments/input/dumps/test_layouts.ts";
import { manifestText } from "../../kit/objects.ts";

/** @param release if given, the manifests are a chart that is installed under this name */
export async function verdictOnManifests(
  dump: readonly KubeObject[],
  manifests: readonly KubeObject[],
  scratch: Scratch,
  release?: { readonly releaseName: string; readonly namespace: string; readonly resetValues: boolean },
): Promise<"fits" | "does not fit" | "unknown"> {
  const text = manifestText(manifests);
  const chart = new Map([["Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n"], ["templates/all.yaml", text]]);
  const add = [scratch.write(release === undefined ? text : chart)];
  const options = { input: scratch.write(manifestText(dump)), add, ...release };
  const hooks = { signal: new AbortController().signal, onStatus() {}, onFinished() {} };
  const [answer] = (await runBench({ virtual: true, ...options }, hooks)).capacity;
  return must(answer, "one scheduler and one seed give one answer").verdict;
}
