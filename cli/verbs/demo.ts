import { parseIntegerBetween } from "../../base/values/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { path, port, waitFlag } from "../flags.ts";
import { defineVerb } from "../verb.ts";

export const demo = defineVerb({
  name: "demo",
  summary: "show how a cluster heals: three zones, an application under traffic, the map and a guided tour",
  flags: {
    file: {
      value: "<path>",
      short: "-f",
      help: "your own application: a file, directory, kustomization or chart, or - for standard input; repeatable",
      parse: (text: string, before: readonly string[] = []) => [...before, path(text)],
    },
    service: {
      value: "<name>",
      help: "a Service of your application that gets the requests; at most twice",
      parse: (text: string, before: readonly string[] = []) => [...before, text.replace(/^(service|svc)\//, "")],
    },
    tour: { value: "<directory>", help: "experiment files that replace the built-in tour", parse: path },
    virtual: { help: "run a simulated cluster in the browser, with pause, speed and Kubernetes's own timers" },
    export: { value: "<directory>", help: "write the page of --virtual as a static site, and exit", parse: path },
    terminal: { help: "show it in this terminal instead of a browser" },
    simulated: { help: "simulate the pods, also where containers could run" },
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
  notes:
    "It creates a cluster of its own, which Ctrl-C removes. --virtual and --export create none, and work on any system.",
  async run({ wait, virtual, export: directory, ...given }) {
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
