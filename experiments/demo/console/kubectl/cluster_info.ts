/** The commands that tell about the cluster's API. */
import { apiVersionOf } from "../../../../api/resources.ts";
import { needsInstalledVersion } from "../types.ts";
import { serverUrl } from "./config.ts";
import { discover } from "./discovery.ts";
import { kubectlError } from "./errors.ts";
import type { KubectlCommand } from "./session.ts";
import { columnsText } from "./table.ts";

export const version: KubectlCommand = {
  summary: "print the versions of kubectl and of the cluster",
  examples: ["version"],
  flags: { client: {} },
  hasOperands: false,
  async run(session) {
    // The release is the one with which tests/demo_judge/commands compares the console.
    session.print("Client Version: v1.35.2-sauropod-console");
    if (session.given.isSet("client")) return;
    session.print(`Server Version: ${(await session.request<{ gitVersion: string }>("GET", "/version")).gitVersion}`);
  },
};

export const clusterInfo: KubectlCommand = {
  summary: "print the address of the control plane",
  examples: ["cluster-info"],
  flags: {},
  hasOperands: false,
  async run(session) {
    await session.request("GET", "/api/v1/namespaces/kube-system/services");
    session.print(`Kubernetes control plane is running at ${serverUrl(session)}\n`);
    session.print("To further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.");
  },
};

export const apiVersions: KubectlCommand = {
  summary: "list the API's groups and versions",
  examples: ["api-versions"],
  flags: {},
  hasOperands: false,
  run: async (session) => session.print([...new Set((await discover(session)).map(apiVersionOf))].sort().join("\n")),
};

export const apiResources: KubectlCommand = {
  summary: "list the kinds of objects and their short names",
  examples: ["api-resources"],
  flags: { namespaced: {}, apiGroup: { value: "<group>" }, noHeaders: {}, output: { short: "-o", value: "wide|name" } },
  hasOperands: false,
  async run(session) {
    const { given } = session;
    const format = given.text("output") ?? "";
    if (!["", "wide", "name"].includes(format)) throw needsInstalledVersion(`The output format ${format}`);
    const preferred = new Map(
      (await discover(session)).toReversed().map((info) => [`${info.group} ${info.resource}`, info]),
    );
    const chosen = [...preferred].sort(([a], [b]) => a < b ? -1 : 1).map(([, info]) => info).filter((
      { group, namespaced },
    ) => (given.text("apiGroup") ?? group) === group && given.text("namespaced") !== String(!namespaced));
    if (format === "name") {
      return chosen.forEach(({ resource, group }) => session.print(group ? `${resource}.${group}` : resource));
    }
    const rows = chosen.map((each) =>
      [each.resource, each.shortNames, apiVersionOf(each), each.namespaced, each.kind, each.verbs, each.categories].map(
        String,
      )
    );
    if (!given.isSet("noHeaders")) {
      rows.unshift(["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND", "VERBS", "CATEGORIES"]);
    }
    if (rows.length > 0) session.print(columnsText(rows.map((row) => format === "wide" ? row : row.slice(0, 5))));
  },
};

export const top: KubectlCommand = {
  summary: "fail as in a cluster without a metrics server",
  examples: ["top nodes"],
  flags: { allNamespaces: { short: "-A" } },
  run() {
    throw kubectlError(
      "Metrics API not available\nThe use of CPU and memory is not modelled. kubectl describe node shows what pods request.",
    );
  },
};
