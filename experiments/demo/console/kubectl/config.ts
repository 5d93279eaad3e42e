/** The terminal's kubeconfig, which has one context. Only its namespace can be changed. */
import { balancerUrl } from "../../../../cluster/model/mod.ts";
import { needsInstalledVersion } from "../types.ts";
import { kubectlError } from "./errors.ts";
import { outputFlags, printerOf } from "./output/printer.ts";
import { yamlText } from "./output/yaml.ts";
import type { KubectlCommand, KubectlSession } from "./session.ts";
import { columnsText } from "./table.ts";

function contextName({ context }: KubectlSession): string {
  return `sauropod-${context.subject.cluster.spec.name}`;
}

export function serverUrl({ context }: KubectlSession): string {
  return balancerUrl(context.subject.cluster.spec);
}

export const configView: KubectlCommand = {
  summary: "print the kubeconfig",
  examples: ["config view"],
  flags: { ...outputFlags, minify: {} },
  hasOperands: false,
  run(session) {
    const name = contextName(session);
    const omitted = "DATA+OMITTED";
    const print = printerOf(session) ?? ((value) => session.write(yamlText(value)));
    print({
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name, cluster: { "certificate-authority-data": omitted, server: serverUrl(session) } }],
      contexts: [{ name, context: { cluster: name, user: name, ...session.context.kubeconfig } }],
      "current-context": name,
      users: [{ name, user: { "client-certificate-data": omitted, "client-key-data": omitted } }],
    });
  },
};

export const currentContext: KubectlCommand = {
  summary: "print the name of the context",
  examples: ["config current-context"],
  flags: {},
  run: (session) => session.print(contextName(session)),
};

export const getContexts: KubectlCommand = {
  summary: "list the contexts",
  examples: ["config get-contexts"],
  flags: {},
  hasOperands: false,
  run(session) {
    const name = contextName(session);
    session.print(
      columnsText([["CURRENT", "NAME", "CLUSTER", "AUTHINFO", "NAMESPACE"], [
        "*",
        name,
        name,
        name,
        session.context.kubeconfig.namespace ?? "",
      ]]),
    );
  },
};

export const setContext: KubectlCommand = {
  summary: "change the default namespace",
  examples: ["config set-context --current --namespace=team"],
  flags: { current: {} },
  run(session) {
    const { given, context: { kubeconfig } } = session;
    const name = given.operands.join(" ");
    if (given.isSet("current") === (name !== "")) {
      throw kubectlError(
        name
          ? "you cannot specify both a context name and --current"
          : "you must specify a non-empty context name or --current",
      );
    }
    if (name && name !== contextName(session)) throw needsInstalledVersion("A second context");
    const namespace = given.text("namespace");
    if (namespace) kubeconfig.namespace = namespace;
    else if (namespace === "") delete kubeconfig.namespace;
    session.print(`Context "${contextName(session)}" modified.`);
  },
};
