export type * from "./types.ts";
export { dashboardObjects, dashboardPod, readMountedPageFiles } from "./manifests.ts";
export { type DashboardOptions, startDashboard } from "./server.ts";
export { startSiteServer } from "./site_server.ts";
export { type Credentials, UserApiClient } from "./upstream.ts";
export type * from "./demo_types.ts";
export { type AccountLine, englishOf, fillIn, shortenedTimersNote, timerValuesOf } from "./core/account.ts";
