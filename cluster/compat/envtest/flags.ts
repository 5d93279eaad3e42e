import { checkGates, disablesStableApi } from "../../../api/feature_gates.ts";
import { defaultKubernetesVersion, type Features, featuresOf } from "../../../api/versions/mod.ts";
import { nearestVersion } from "../../options/mod.ts";

const supportedFlags = [
  "anonymous-auth",
  "audit-log-path",
  "audit-policy-file",
  "authentication-config",
  "authorization-mode",
  "bind-address",
  "cert-dir",
  "client-ca-file",
  "disable-admission-plugins",
  "emulated-version",
  "enable-admission-plugins",
  "etcd-servers",
  "feature-gates",
  "proxy-client-cert-file",
  "proxy-client-key-file",
  "requestheader-allowed-names",
  "requestheader-client-ca-file",
  "secure-port",
  "service-account-issuer",
  "service-account-signing-key-file",
  "service-cluster-ip-range",
  "tls-cert-file",
  "tls-private-key-file",
  "token-auth-file",
] as const;

/** Flags that make no observable difference in the stand-in. The public key is derived from the signing key. */
const harmlessFlags =
  /^(advertise-address=.*|allow-privileged=true|(service-account-key-file|v|vmodule|profiling|etcd-[a-z-]+|audit-log-max[a-z]+)=.*)$/;

/** Security restrictions that are rejected, so that a test cannot pass merely because one was ignored. */
const restrictingFlags =
  /^((authorization-config|authorization-policy-file|authorization-webhook-config-file|admission-control-config-file|encryption-provider-config)=.+|allow-privileged=(false|f|0))$/i;
const authorizationModes = ["RBAC", "Node", "AlwaysAllow"];
/** Upstream admission plugins that reject requests, are off by default, and are not implemented here. */
const restrictingPlugins = ["AlwaysDeny", "EventRateLimit", "ImagePolicyWebhook"];

export type FlagName = typeof supportedFlags[number];

/** Returns each flag's values in order. Accepts `--flag=value`, `--flag value` and `--switch`. */
export function parseFlags(args: readonly string[]): Map<string, string[]> {
  const flags = new Map<string, string[]>();
  for (let at = 0; at < args.length; at++) {
    const [, name = "", inline] = /^-{0,2}([^=]*)(?:=(.*))?$/s.exec(args[at] ?? "") ?? [];
    const value = inline ?? (args[at + 1]?.startsWith("-") === false ? args[++at] : undefined) ?? "true";
    const values = flags.get(name) ?? [];
    values.push(value);
    flags.set(name, values);
  }
  return flags;
}

export interface ApiServerFlags {
  /** Returns the last value, which wins for upstream's single-valued flags. */
  last(name: FlagName): string | undefined;
  /** All values, split at commas. */
  list(name: FlagName): string[];
  readonly features: Features;
  /** One sentence for each setting that has no effect. */
  readonly warnings: readonly string[];
  /** One message for each invalid gate or unenforceable restriction. Any entry prevents startup. */
  readonly refusals: readonly string[];
}

/** @param chosenVersion the user's version of Kubernetes, if any. `--emulated-version` overrides it. */
export function readApiServerFlags(args: readonly string[], chosenVersion?: string): ApiServerFlags {
  const flags = parseFlags(args);
  const list = (name: FlagName | "runtime-config") =>
    (flags.get(name) ?? []).flatMap((value) => value.split(",")).map((each) => each.trim()).filter(Boolean);
  // Values are left out, since an unknown flag may hold a secret.
  const warnings = [...flags]
    .filter(([name, values]) =>
      !supportedFlags.some((each) => each === name) && !harmlessFlags.test(`${name}=${values.at(-1)}`)
    )
    .map(([name]) => `--${name} is not supported and was ignored`);
  const asked = list("emulated-version").at(-1)?.replace(/^kube=/, "") ?? chosenVersion;
  const kubernetesVersion = nearestVersion(asked ?? defaultKubernetesVersion, (line) => warnings.push(line));
  const gates = checkGates(
    kubernetesVersion,
    list("feature-gates").map((each) =>
      each.replace(/^kube:|\s*=.*/g, "") + (/=\s*(true|t|1)$/i.test(each) ? "" : "=false")
    ),
  );
  // Unless the version was chosen, the suite may have been written for the gates of another one.
  const isStrict = asked === kubernetesVersion;
  warnings.push(...gates.warnings, ...isStrict ? [] : gates.problems.map((problem) => `ignored: ${problem}`));
  for (const mode of list("authorization-mode")) {
    if (!authorizationModes.includes(mode)) warnings.push(`authorization mode ${mode} is not supported`);
  }
  const modes = list("authorization-mode");
  const refusals = [
    ...[...flags].flatMap(([name, values]) => restrictingFlags.test(`${name}=${values.at(-1)}`) ? [`--${name}`] : []),
    ...list("runtime-config").filter(disablesStableApi).map((term) => `--runtime-config=${term}`),
    ...list("enable-admission-plugins").filter((name) => restrictingPlugins.includes(name)),
    // Without RBAC in the list, the stand-in would allow requests that the listed modes deny.
    ...modes.length === 0 || modes.some((mode) => ["RBAC", "AlwaysAllow"].includes(mode))
      ? []
      : [`--authorization-mode=${modes}`],
  ].map((setting) => `${setting} cannot be enforced here: remove it to run without that restriction`);
  return {
    last: (name) => flags.get(name)?.at(-1),
    list,
    features: featuresOf({ kubernetesVersion, featureGates: gates.settings }),
    warnings,
    refusals: [...refusals, ...isStrict ? gates.problems : []],
  };
}
