export type * from "./types.ts";
export { dashboardObjects, dashboardPod, mountedPage } from "./manifests.ts";
export { type DashboardOptions, startDashboard } from "./server.ts";
export { type Credentials, Upstream } from "./upstream.ts";
