export type * from "./types.ts";
export { dashboardObjects, dashboardPod, readMountedPageFiles } from "./manifests.ts";
export { type DashboardOptions, startDashboard } from "./server.ts";
export { type Credentials, UserApiClient } from "./upstream.ts";
export { type AccountLine, englishOf } from "./core/account.ts";
