import { checkGates } from "../../api/feature_gates.ts";
import { defaultKubernetesVersion, type GateSetting, type KubernetesVersion } from "../../api/versions/mod.ts";
import { ValueError } from "../../base/values/mod.ts";
import { usageError } from "../system/portable.ts";
import { nearestVersion } from "./kubernetes_version.ts";
import type { OptionValues } from "./options.ts";
import { parseFeatureGates } from "./value_types.ts";

/**
 * Returns the version and the gates that a request asks for, in any spelling, as a spec stores them.
 * @param report receives a line for a version outside the range, and for gates that are not implemented
 * @throws CliError
 */
export function resolveVersionSettings(
  request: Pick<OptionValues, "kubernetesVersion" | "featureGates">,
  report: (line: string) => void = () => {},
): { readonly kubernetesVersion: KubernetesVersion; readonly featureGates?: readonly GateSetting[] } {
  // Callers in plain JavaScript have no type checker, and the number 1.40 would read as 1.4.
  if (typeof (request.kubernetesVersion ?? "") !== "string") {
    throw usageError('kubernetesVersion must be a string, such as "1.35"');
  }
  const gates: unknown = request.featureGates ?? [];
  if (!Array.isArray(gates) || gates.some((each) => typeof each !== "string")) {
    throw usageError('featureGates must be an array of strings, such as ["A", "B=false"]');
  }
  try {
    const kubernetesVersion = nearestVersion(request.kubernetesVersion ?? defaultKubernetesVersion, report);
    const asked = request.featureGates?.flatMap((each) => parseFeatureGates(each)) ?? [];
    const { settings, problems, warnings } = checkGates(kubernetesVersion, asked);
    if (problems.length > 0) throw usageError(problems.join("; "), { hint: "docs/versions.md has the feature gates" });
    for (const line of warnings) report(line);
    return { kubernetesVersion, ...settings.length > 0 && { featureGates: settings } };
  } catch (error) {
    throw error instanceof ValueError ? usageError(error.message, { cause: error }) : error;
  }
}
