/** A cluster's context in the user's kubeconfig files. */
export { kubeconfigPaths } from "./files.ts";
export {
  asSec1,
  contextName,
  contextNameOf,
  currentContext,
  kubeconfigText,
  removeKubeconfig,
  renewInKubeconfigs,
  requireMergeable,
  writeKubeconfig,
} from "./kubeconfig_file.ts";
