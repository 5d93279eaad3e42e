/** The part of this package that needs neither Deno nor Node, and so runs in a browser. */
export { drain } from "./drain.ts";
export { withoutMember } from "./member_list.ts";
export { disarmNoSpaceAlarms } from "./alarms.ts";
export { localCloud } from "./local_cloud.ts";
