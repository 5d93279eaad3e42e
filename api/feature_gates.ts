/** Checks the feature gates that a user sets. Their stages and defaults are in `versions/gates.ts`. */
import { closestSpelling } from "../base/values/mod.ts";
import { lacksApiOf } from "./versions/apis.ts";
import { gateHistories, type GateName } from "./versions/gates.ts";
import { implementedGates } from "./versions/implemented.ts";
import { featuresOf, type GateSetting, gateState, type KubernetesVersion } from "./versions/mod.ts";

export interface CheckedGates {
  /** The settings that take effect. */
  readonly settings: GateSetting[];
  /** One sentence for each setting that Kubernetes would refuse. */
  readonly problems: string[];
  /** Sentences about the settings that Kubernetes would accept, and Sauropod cannot honour in full. */
  readonly warnings: string[];
}

/** Upstream's gates that set every alpha or beta gate that is not set by name. */
const stageOfGroup: ReadonlyMap<string, string> = new Map([["allalpha", "alpha"], ["allbeta", "beta"]]);

/** The gates that took over from removed ones. */
const successors: Partial<Record<GateName, GateName>> = { GangScheduling: "GenericWorkload" };

/** Checks terms such as `NAME` and `NAME=false`, whose case does not matter. The last term for a gate wins. */
export function checkGates(kubernetesVersion: KubernetesVersion, terms: readonly string[]): CheckedGates {
  if (terms.length === 0) return { settings: [], problems: [], warnings: [] };
  const { values, problems } = readTerms(kubernetesVersion, terms);
  const isChanged = (gate: GateName) => gateState(gate, kubernetesVersion)?.isOnByDefault !== values.get(gate);
  const features = featuresOf({
    kubernetesVersion,
    featureGates: [...values.keys()].filter((gate) => values.get(gate)),
  });
  const missing = [...values.keys()].filter((gate) =>
    isChanged(gate) && (!implementedGates.has(gate) || (values.get(gate) && lacksApiOf(features, gate)))
  );
  const [switchedOn, switchedOff] = [true, false].map((isOn) => missing.filter((gate) => values.get(gate) === isOn));
  // Components rely on what is on by default, so an unimplemented gate is never switched off.
  const kept = [...values].filter(([gate]) => !switchedOff?.includes(gate));
  const warning = (gates: readonly GateName[] = [], consequence: string) =>
    gates.length === 0 ? [] : `feature ${gates.length === 1 ? "gate" : "gates"} ${gates.join(", ")}: ${consequence}`;
  return {
    settings: kept.map(([gate, isOn]): GateSetting => isOn ? gate : `${gate}=false`),
    problems,
    warnings: [
      warning(switchedOn, `not implemented for Kubernetes ${kubernetesVersion}; at most the API accepts more fields`),
      warning(switchedOff, "cannot be switched off here, so the default applies"),
    ].flat(),
  };
}

/** Returns the stored settings that still take effect after upgrades, with a removed gate's successor in its place. */
export function gatesInForce(version: KubernetesVersion, stored: readonly GateSetting[]): GateSetting[] {
  const inherited = (Object.keys(successors) as GateName[])
    .filter((gate) => stored.includes(gate) && gateState(gate, version)?.stage === "removed")
    .flatMap((gate) => successors[gate] ?? []);
  return checkGates(version, [...inherited, ...stored]).settings;
}

function readTerms(version: KubernetesVersion, terms: readonly string[]) {
  const allGates = Object.keys(gateHistories) as GateName[];
  const byLowerCase = new Map(allGates.map((gate) => [gate.toLowerCase(), gate]));
  const named = new Map<GateName, boolean>();
  const grouped = new Map<GateName, boolean>();
  const problems: string[] = [];
  for (const term of terms) {
    const name = term.replace(/=false$/, "");
    const isOn = !term.endsWith("=false");
    const gate = byLowerCase.get(name.toLowerCase());
    const stage = stageOfGroup.get(name.toLowerCase());
    if (stage !== undefined) {
      for (const each of allGates) {
        const state = gateState(each, version);
        if (state?.stage === stage && !state.isLocked) grouped.set(each, isOn);
      }
    } else if (gate === undefined) {
      const suggestion = closestSpelling(name, allGates);
      problems.push(`unrecognized feature gate: ${name}${suggestion === null ? "" : ` (did you mean ${suggestion}?)`}`);
    } else {
      const problem = settingProblem(version, gate, isOn);
      if (problem === null) named.set(gate, isOn);
      else problems.push(problem);
    }
  }
  return { values: new Map([...grouped, ...named]), problems };
}

/** Returns why Kubernetes refuses a setting, beginning in its words, or null. */
function settingProblem(version: KubernetesVersion, gate: GateName, isOn: boolean): string | null {
  const state = gateState(gate, version);
  if (state === null) return `unrecognized feature gate: ${gate} (it is newer than Kubernetes ${version})`;
  if (state.stage === "removed") {
    const successor = successors[gate] === undefined ? "" : `, and ${successors[gate]} has taken its place`;
    return `unrecognized feature gate: ${gate} (Kubernetes ${version} no longer has it${successor})`;
  }
  if (!state.isLocked || state.isOnByDefault === isOn) return null;
  return `cannot set feature gate ${gate} to ${isOn}, feature is locked to ${state.isOnByDefault}`;
}

/** Whether a `--runtime-config` value switches a stable API off. Alpha and beta APIs are off anyway. */
export function disablesStableApi(terms: string): boolean {
  return terms.split(",").some((term) => /^(([\w.-]+\/)?v\d+(\/\w+)?|api\/(all|ga))=false$/i.test(term.trim()));
}
