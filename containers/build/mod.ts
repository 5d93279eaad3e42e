export { type BuildDeps, buildImage, type BuildReport, type BuildRequest } from "./build.ts";
export { BuildError } from "./errors.ts";
export { resolveMountPoints } from "./files/mount_points.ts";
export { type Change, commitContainer, type WritableLayer, writtenChanges } from "./written.ts";
