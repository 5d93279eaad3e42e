import { pageDirectory, workerEntry, workerPrelude } from "../../cluster/host/addons/dashboard_page.ts";
import { edgesOf, readGraph } from "../layers.ts";
import { runtimeImports } from "./manifest.ts";
import { licencesOf } from "./vendor.ts";

/** Returns the demo's LICENSES.txt. A demo is published without the package, so it carries every licence itself. */
export async function demoLicences(root: string): Promise<string> {
  const read = (path: string) => Deno.readTextFileSync(`${root}/${path}`);
  const workerEdges = edgesOf(await readGraph(root, [workerEntry, workerPrelude]), root);
  return [
    read("LICENSE"),
    read("NOTICE"),
    await licencesOf(`${root}/${pageDirectory}`, JSON.parse(read(`${pageDirectory}/deno.json`)).imports),
    await licencesOf(root, runtimeImports(JSON.parse(read("deno.json")), workerEdges)),
  ].join("\n\n");
}
