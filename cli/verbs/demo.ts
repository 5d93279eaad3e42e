import { parseIntegerBetween } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { path, port, waitFlag } from "../flags.ts";
import { manifestFlagNames, manifestFlags } from "../manifest_flags.ts";
import { defineVerb } from "../verb.ts";

export const demo = defineVerb({
  name: "demo",
  summary: "show how a cluster heals, in a guided tour of failures under a running application",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "your own application: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    ...manifestFlags,
    service: {
      value: "<name>",
      help: "a Service of your application to send requests to; give the flag twice for two Services",
      parse: (text: string, before: readonly string[] = []) => [...before, text.replace(/^(service|svc)\//, "")],
    },
    tour: {
      value: "<directory>",
      help: "a directory of experiment files or lessons to play instead of the built-in tour",
      parse: path,
    },
    virtual: { help: "simulate the cluster in the browser, where you can pause it and speed it up" },
    export: { value: "<directory>", help: "write the page of --virtual as a static site, and exit", parse: path },
    terminal: { help: "show the demo in this terminal instead of a browser" },
    simulated: { help: "simulate the pods, even if this machine can run containers" },
    workers: {
      value: "<n>",
      help: "number of nodes, 3 to 12",
      parse: (text: string) => parseIntegerBetween(text, 3, 12),
      default: 3,
    },
    port: { value: "<port>", help: "port to serve on, at 127.0.0.1", parse: port, defaultText: "8801, or a free one" },
    url: { help: "print the URL instead of opening a browser" },
    out: { value: "<directory>", help: "record the requests and the timeline as CSV", parse: path },
    wait: waitFlag,
  },
  examples: [
    "deno task cluster demo",
    "deno task cluster demo --virtual",
    "deno task cluster demo --export site",
    "deno task cluster demo -f app.yaml --terminal",
  ],
  notes: "The demo creates a cluster of its own, which Ctrl-C removes. --virtual and --export create no cluster.",
  async run({ wait, virtual, export: directory, ...given }, sources) {
    const stray = manifestFlagNames.find((flag) => sources.has(flag));
    if (stray !== undefined && given.file === undefined) throw usageError(`--${stray} needs -f`);
    if (virtual || directory !== undefined) {
      const unused = {
        "--terminal": given.terminal,
        "--out": given.out !== undefined,
        "--port": directory !== undefined && given.port !== undefined,
        "--url": directory !== undefined && given.url,
      };
      const [flag] = Object.entries(unused).find(([, isGiven]) => isGiven) ?? [];
      if (flag !== undefined) {
        throw usageError(`${flag} cannot be used with ${directory === undefined ? "--virtual" : "--export"}`);
      }
      const { exportDemo, serveVirtualDemo } = await import("../demo_site.ts");
      return await (directory === undefined ? serveVirtualDemo(given) : exportDemo(given, directory));
    }
    if (given.terminal && given.file?.includes("-")) {
      throw usageError("--terminal reads its keys from standard input, so the manifests must be in a file");
    }
    return await (await import("../demo.ts")).demo({ ...given, waitMs: wait });
  },
});
