/** Reads kubeconfigs. It is not part of client/mod.ts because it loads the YAML parser. */
export { decodeInlinePem, findEntry, KubeconfigError, parseKubeconfig } from "./context.ts";
export { CredentialPluginError, openContext } from "./credentials.ts";
