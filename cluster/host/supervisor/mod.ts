/** The supervisor, which starts and restarts components, and the clients of its sockets. */
export { hasAbsoluteSocketPath, queryComponent, withSocketPath, withWorkingDirectory } from "./component_socket.ts";
export { type ComponentStatus, type ControlRequest, type ControlResponse, sendControlRequest } from "./control.ts";
export { type NodeControl, ProcessFaultEnforcer } from "./fault_enforcer.ts";
export { type InheritedProcess, writeHandover, writeHandoverFile } from "./handover.ts";
export {
  findSuspendedBackup,
  forgetPausedWriters,
  hasAbandonedWriters,
  recordPausedWriters,
  resumeAbandonedWriters,
} from "./paused_writers.ts";
export { isPaused, isStopped, pauseProcess, resumeProcess } from "./process_state.ts";
export { ownVersions, type Versions } from "./versions.ts";
export * from "./portable.ts";
export { processNamesOf } from "./shared_protocol.ts";
export { isSharedProcess } from "./shared_process.ts";
