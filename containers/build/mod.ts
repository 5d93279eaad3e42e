export { type BuildDeps, buildImage, type BuildReporter, type BuildRequest } from "./build.ts";
export { BuildError } from "./errors.ts";
export { resolveMountPoints } from "./files/mount_points.ts";
export { commitContainer, type FileChange, listContainerChanges, type WritableLayer } from "./written.ts";
