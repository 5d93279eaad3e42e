/** A cluster's context in the user's kubeconfig files. */
export { kubeconfigPaths } from "./files.ts";
export {
  contextName,
  contextNameOf,
  currentContext,
  kubeconfigText,
  removeKubeconfig,
  requireMergeable,
  writeKubeconfig,
} from "./kubeconfig_file.ts";
