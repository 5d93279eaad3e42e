/** Validation of a container's volumeMounts and volumeDevices. */
import { type FieldError, forbidden, invalid, notFound, required } from "../field_errors.ts";
import type { Container, Volume, VolumeMount } from "../gen/types.ts";
import {
  duplicateDetector,
  unset,
  validateEach,
  validateIfSet,
  validateLocalDescendingPath,
  validateNoBacksteps,
  validateOptionalOneOf,
} from "./common.ts";

/** @param volumes the pod's valid volumes by name @param path of the container */
export function validateMounts(container: Container, volumes: ReadonlyMap<string, Volume>, path: string): FieldError[] {
  const { volumeMounts: mounts = [], volumeDevices: devices = [] } = container;
  const deviceNames = new Set(devices.map(({ name }) => name));
  const devicePaths = new Set(devices.map(({ devicePath }) => devicePath));
  const isRepeat = duplicateDetector();
  const list = `${path}.volumeMounts`;
  const errors = validateEach(mounts, list, (mount, at) => {
    const { name, mountPath } = mount;
    const errors: FieldError[] = [];
    if (name === "") errors.push(required(`${at}.name`));
    if (!volumes.has(name)) errors.push(notFound(`${at}.name`, name));
    if (mountPath === "") errors.push(required(`${at}.mountPath`));
    if (isRepeat(mountPath)) errors.push(invalid(`${at}.mountPath`, mountPath, "must be unique"));
    if (deviceNames.has(name)) errors.push(invalid(`${at}.name`, name, "must not already exist in volumeDevices"));
    if (devicePaths.has(mountPath)) {
      errors.push(invalid(`${at}.mountPath`, mountPath, "must not already exist as a path in volumeDevices"));
    }
    if (!unset(mount.subPath) && !unset(mount.subPathExpr)) {
      errors.push(invalid(`${at}.subPathExpr`, mount.subPathExpr, "subPathExpr and subPath are mutually exclusive"));
    }
    // Upstream reports errors in the remaining fields without the mount's index.
    return errors.concat(validateOptions(mount, container, list));
  });
  return devices.length === 0 ? errors : [...errors, ...validateDevices(container, volumes, `${path}.volumeDevices`)];
}

function validateOptions(mount: VolumeMount, container: Container, path: string): FieldError[] {
  const { mountPropagation: propagation, recursiveReadOnly: recursive } = mount;
  const errors = [
    ...validateIfSet(mount.subPath, `${path}.subPath`, validateLocalDescendingPath),
    ...validateIfSet(mount.subPathExpr, `${path}.subPathExpr`, validateLocalDescendingPath),
    ...validateOptionalOneOf(propagation, `${path}.mountPropagation`, ["Bidirectional", "HostToContainer", "None"]),
    ...validateOptionalOneOf(recursive, `${path}.recursiveReadOnly`, ["Disabled", "Enabled", "IfPossible"]),
  ];
  if (propagation === "Bidirectional" && container.securityContext?.privileged !== true) {
    const text = "Bidirectional mount propagation is available only to privileged containers";
    errors.push(forbidden(`${path}.mountPropagation`, text));
  }
  if (recursive !== "Enabled" && recursive !== "IfPossible") return errors;
  const refuse = (unless: string) =>
    errors.push(forbidden(`${path}.recursiveReadOnly`, `may only be specified when ${unless}`));
  if (mount.readOnly !== true) refuse("readOnly is true");
  if ((propagation ?? "None") !== "None") refuse("mountPropagation is None or not specified");
  return errors;
}

function validateDevices(container: Container, volumes: ReadonlyMap<string, Volume>, path: string): FieldError[] {
  const mountNames = new Set(container.volumeMounts?.map(({ name }) => name));
  const mountPaths = new Set(container.volumeMounts?.map(({ mountPath }) => mountPath));
  const repeatsName = duplicateDetector();
  const repeatsPath = duplicateDetector();
  return validateEach(container.volumeDevices, path, ({ name, devicePath }, at) => {
    const errors: FieldError[] = [];
    const volume = volumes.get(name);
    const badName = (detail: string) => errors.push(invalid(`${at}.name`, name, detail));
    const badPath = (detail: string) => errors.push(invalid(`${at}.devicePath`, devicePath, detail));
    if (name === "") errors.push(required(`${at}.name`));
    if (repeatsName(name)) badName("must be unique");
    if (volume === undefined) errors.push(notFound(`${at}.name`, name));
    else if (volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined) {
      badName("can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode");
    }
    if (devicePath === "") errors.push(required(`${at}.devicePath`));
    if (repeatsPath(devicePath)) badPath("must be unique");
    if (validateNoBacksteps(devicePath, "").length > 0) badPath("can not contain backsteps ('..')");
    if (mountNames.has(name)) badName("must not already exist in volumeMounts");
    if (mountPaths.has(devicePath)) badPath("must not already exist as a path in volumeMounts");
    return errors;
  });
}
