/** Reads kubeconfigs. It is not part of client/mod.ts because it loads the YAML parser. */
export { decodeInlinePem, findEntry, KubeconfigError, parseKubeconfig } from "./context.ts";
export { openContext } from "./credentials.ts";
export { CredentialPluginError } from "./exec_plugin.ts";
