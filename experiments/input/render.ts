/** Renders charts and kustomizations with the user's own helm and kubectl, but without their settings. */
import { join, resolve } from "node:path";
import { apiVersionOf, resources } from "../../api/resources.ts";
import { defaultKubernetesVersion } from "../../api/versions/mod.ts";
import { shownWord } from "../../base/shell.ts";
import { cliPlatform } from "../../cluster/host/access/mod.ts";
import { objectsIn } from "../../cluster/operations/lifecycle/mod.ts";
import { type Command, findOnPath, hostEnvironment, runCommand, usageError } from "../../cluster/system/mod.ts";
import type { RenderOptions, SourceObjects } from "./types.ts";
import { helmValuesOf } from "./values_files.ts";

/** A hint leaves out the `details` of a command, which are too long to type or may hold a password. */
type Renderer = Command & {
  readonly details?: readonly string[];
  /** A hint shows these in place of the details that the user has given, and must add again. */
  readonly placeholders?: readonly string[];
};

/** Kubernetes 1.26 removed the last beta version of a workload or an autoscaler. */
const firstMinorWithoutBetas = 26;

/** @throws CliError */
export async function renderChart(path: string, options: RenderOptions): Promise<SourceObjects> {
  const { namespace = "default", values = [], set = [], setString = [], clusterVersion, releaseName = "release" } =
    options;
  const { files, input, isBlank } = await helmValuesOf(values);
  // Without a cluster, helm takes every kind for absent, and a chart then leaves it out or uses a removed version.
  const kinds = [...new Set(resources.flatMap((info) => [apiVersionOf(info), `${apiVersionOf(info)}/${info.kind}`]))];
  const args = [
    ...["template", releaseName, asOperand(path), "--include-crds", `--namespace=${namespace}`],
    ...options.isUpgrade ? ["--is-upgrade"] : [],
    ...files.map((file) => `--values=${file === "-" ? file : asCsvField(asOperand(file))}`),
  ];
  function renderFor(version: string): Promise<string> {
    const details = [
      ...set.map((assignments) => `--set=${assignments}`),
      ...setString.map((assignments) => `--set-string=${assignments}`),
      ...["--kube-version", version, "--api-versions", kinds.join(",")],
      ...options.apiVersions?.map((each) => `--api-versions=${asCsvField(each)}`) ?? [],
    ];
    const what = `${path} is a Helm chart${
      version === clusterVersion ? ` for a cluster whose kubelets run ${version}` : ""
    }`;
    const placeholders = [...set.length > 0 ? ["--set ..."] : [], ...setString.length > 0 ? ["--set-string ..."] : []];
    return render(what, [{ program: "helm", args, details, input, placeholders }]);
  }
  let text = await renderFor(clusterVersion ?? defaultKubernetesVersion);
  // An old cluster must still meet the chart's `kubeVersion`, but it would get versions of kinds that cannot be read.
  if (Number(clusterVersion?.split(".")[1]) < firstMinorWithoutBetas) text = await renderFor(defaultKubernetesVersion);
  // Helm names each document's template in a comment. The lines of its output are not those of the templates.
  const objects = text.split(/^(?=---\r?\n# Source: )/m).values().flatMap((part) => {
    const template = /^# Source: [^/\n]+\/(.+)$/m.exec(part)?.[1]?.trim();
    const file = template === undefined ? path : join(path, template);
    return objectsIn(`the output of helm template for ${file}`, () => part)
      .map(({ object }) => ({ object, file, chart: path, isTemplate: /(^|\/)templates\//.test(template ?? "") }));
  });
  const given = [...values, ...set.length > 0 ? ["--set"] : [], ...setString.length > 0 ? ["--set-string"] : []];
  const assumed = given.length === 0
    ? `The chart has its default values and the release name "${releaseName}". --values and --set give other values.`
    : `The chart has the values of ${given.join(" and ")}, and the release name "${releaseName}".`;
  const hasDefaultValues = isBlank && set.length + setString.length === 0;
  return {
    objects,
    assumptions: [{ code: "input-as-read", object: path, field: "", assumed }],
    isFromHelm: true,
    isRendered: true,
    hasDefaultValues,
  };
}

/** @throws CliError */
export async function renderKustomization(path: string): Promise<SourceObjects> {
  const text = await render(`${path} is a kustomization`, [
    { program: "kubectl", args: ["kustomize", asOperand(path)] },
    { program: "kustomize", args: ["build", asOperand(path)] },
  ]);
  const objects = objectsIn(`the output of kustomize for ${path}`, () => text);
  return { objects: objects.map(({ object }) => ({ object, file: path })), assumptions: [] };
}

/** A relative path could be taken for a flag, or for a chart of a repository. */
function asOperand(path: string): string {
  return /^\.{0,2}(\/|$)/.test(path) ? path : resolve(path);
}

/** Helm reads the value of `--values` as a line of CSV. */
function asCsvField(text: string): string {
  return /[",\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Returns an environment in which the programs find no kubeconfig, plug-in or preference. The other variables stay,
 * because a version manager's shim needs them to find the program.
 */
function neutralEnvironment(): Record<string, string> {
  const kept = Object.entries(hostEnvironment()).filter(([name]) =>
    !/^(HELM_|KUBE|KUSTOMIZE_|POD_NAMESPACE$)/.test(name)
  );
  return { ...Object.fromEntries(kept), KUBECONFIG: "/dev/null", KUBERC: "off", HELM_NO_PLUGINS: "1" };
}

/** Runs the first command whose program is installed. @param what a sentence that says why it is needed */
async function render(what: string, commands: readonly [Renderer, ...Renderer[]]): Promise<string> {
  for (const renderer of commands) {
    const { program, args, details = [], input } = renderer;
    const found = await findOnPath(program);
    if (found === null) continue;
    const command = { program: found, args: [...args, ...details], env: neutralEnvironment(), input };
    const { code, stdout, stderr } = await runCommand(command, cliPlatform());
    if (code === 0) return stdout;
    const flags = program === "helm" ? "--values and --set give it values; for other flags" : "to give it flags";
    throw usageError(`${what}, and ${program} ${args[0]} fails: ${withoutQuotedValues(stderr.trim())}`, {
      hint: /requires kubeVersion/.test(stderr)
        ? "choose a version of the chart that supports this version of Kubernetes"
        : `${flags}, pipe it in and give - as the file: ${commandText(renderer)} | ...`,
    });
  }
  const [first] = commands;
  throw usageError(`${what}, and ${first.program} is not on the PATH`, {
    hint: `render it where ${first.program} is installed, and give the result: ${commandText(first)} > app.yaml`,
  });
}

/** Helm quotes the part of a value that it cannot parse, which may be a password. A syntax error quotes nothing. */
function withoutQuotedValues(error: string): string {
  return error
    .replace(
      /(?<=error converting YAML to JSON: )(?!yaml: line \d+: [^"`\n]*(\n|$)).*/s,
      "it is not valid YAML; a value with *, !, { or a colon may need quotes",
    )
    .replace(/(?<=failed parsing --set data: ).*/s, "it is not KEY=VALUE; a comma within a value needs a backslash");
}

function commandText({ program, args, placeholders = [] }: Renderer): string {
  return [program, ...args.map(shownWord), ...placeholders].join(" ");
}
