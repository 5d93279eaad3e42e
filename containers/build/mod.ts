export { buildImage, type BuildParts, type BuildReport, type BuildRequest } from "./build.ts";
export { BuildError } from "./errors.ts";
export { resolveMountPoints } from "./files/mount_points.ts";
export { type Change, commitWritten, type Written, writtenChanges } from "./written.ts";
