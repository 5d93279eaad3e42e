import type { SchedulerPlugin } from "../../scheduler/mod.ts";
import { block } from "./delay.ts";

/** Makes a plug-in that delays each pod by its argument `ms`. */
export default ({ ms = "0" }): SchedulerPlugin => ({ preFilter: () => block(Number(ms)), filter: () => null });
