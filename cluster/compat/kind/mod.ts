/** The names and logs of clusters that the stand-in for kind manages. */
export { exportLogs } from "./logs.ts";
export {
  checkKindName,
  findKindCluster,
  isHalfDeleted,
  type KindCluster,
  kindClusters,
  nodeNamesOf,
  requireKindCluster,
  sauropodClusterName,
} from "./names.ts";
