/** The flags that kubectl 1.35 has and the console lacks. Any other flag is the student's mistake. */

/** Every command or many commands have these. */
const shared = `as as-group as-uid as-user-extra cache-dir certificate-authority client-certificate client-key
    cluster context disable-compression insecure-skip-tls-verify kubeconfig kuberc log-flush-frequency
    match-server-version password profile profile-output request-timeout s server tls-server-name token
    user username v vmodule warnings-as-errors allow-missing-template-keys field-manager k kustomize R
    recursive show-managed-fields validate`;

const byCommand: Readonly<Record<string, string>> = {
  get: "chunk-size output-watch-events raw server-print subresource watch-only",
  describe: "chunk-size",
  logs: `all-pods ignore-errors insecure-skip-tls-verify-backend limit-bytes max-log-requests
    pod-running-timeout since-time`,
  exec: "f filename pod-running-timeout",
  cp: "no-preserve retries",
  explain: "api-version o output",
  events: "chunk-size o output template w watch",
  apply: `all cascade force force-conflicts grace-period openapi-patch overwrite prune prune-allowlist l
    selector server-side subresource timeout wait`,
  delete: "i interactive raw",
  run: `annotations cascade f filename force grace-period leave-stdin-open override-type overrides
    pod-running-timeout privileged save-config timeout wait`,
  create: "edit raw l selector windows-line-endings",
  "create configmap": "append-hash",
  "create secret generic": "append-hash",
  "create secret docker-registry": "append-hash from-file",
  "create clusterrole": "aggregation-rule non-resource-url",
  "auth can-i": "list no-headers q quiet",
  expose: "external-ip load-balancer-ip override-type overrides save-config session-affinity",
  scale: "current-replicas resource-version timeout",
  autoscale: "save-config",
  label: "A all-namespaces field-selector local resource-version",
  annotate: "A all-namespaces field-selector local resource-version",
  edit: "f filename o output output-patch save-config subresource template windows-line-endings",
  patch: "local subresource",
  replace: "cascade grace-period raw save-config subresource timeout wait",
  "set image": "local",
  "set env": "local overwrite resolve",
  "set resources": "local",
  "rollout status": "revision",
  "rollout restart": "o output template",
  "rollout undo": "dry-run o output template",
  "rollout history": "o output template",
  "rollout pause": "o output template",
  "rollout resume": "o output template",
  wait: "A all-namespaces field-selector local o output template",
  drain: "chunk-size disable-eviction dry-run grace-period pod-selector skip-wait-for-delete-timeout",
  cordon: "dry-run",
  uncordon: "dry-run",
  taint: "dry-run o output template",
  proxy: `accept-hosts accept-paths address api-prefix append-server-path disable-filter keepalive
    reject-methods reject-paths u unix-socket w www P www-prefix`,
  "port-forward": "address pod-running-timeout",
  version: "o output",
  "api-resources": "cached categories sort-by verbs",
  "config view": "flatten merge raw",
  "config get-contexts": "no-headers o output",
  "config set-context": "cluster n namespace user",
};

/** @param flag is spelt with its dashes */
export function isMissingFlag(command: string, flag: string): boolean {
  if (flag === "--record") {
    return /^(annotate|autoscale|edit|expose|label|patch|replace|run|scale|set resources)$/.test(command);
  }
  // kubectl reads an underscore in a name as a dash.
  return flag.includes("_") ||
    [shared, byCommand[command]].some((names) => names?.split(/\s+/).includes(flag.replace(/^--?/, "")));
}
