/** Mounts image layers with overlayfs. */
import { AT_EMPTY_PATH, AT_FDCWD, CLONE, MOVE_MOUNT, MS, O, OPEN_TREE_CLONE } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { SyscallListBuilder } from "../syscalls/steps.ts";
import { mountAttrBytes } from "./files.ts";
import { LaunchError } from "./types.ts";
import { idmapAttr } from "./user_namespace.ts";

/** The kernel's limit on the length of mount options: one page, less the terminating zero. */
const maxOptionBytes = 4095;

/**
 * Builds and commits read the upper directory, so it must hold whole files and directories whatever the kernel's
 * defaults are. With `metacopy`, chmod leaves a file without data there. `userxattr` turns these features off itself.
 */
const plainUpperOptions = ",metacopy=off,redirect_dir=off,index=off";

export interface Overlay {
  /** The lower directories, uppermost first. */
  readonly lower: readonly string[];
  /** The container's directory. The overlay is mounted at `merged/` inside it. */
  readonly directory: string;
  /** Whether the overlay has an upper directory, `upper/`. Without one it is read-only. */
  readonly isWritable: boolean;
  /** The MS_* mount flags. */
  readonly flags: number;
  readonly label: string;
  /** Unless the host's root mounts it, overlayfs must keep its metadata in `user.*` attributes (`userxattr`). */
  readonly isRoot: boolean;
  /** Whether the layers get an ID-mapped mount, for a sandbox with its own user namespace. It needs the host's root. */
  readonly isMapped: boolean;
}

/**
 * As a side effect, this changes the working directory.
 * @param from the mount point of the layers' common parent, if that is not its own path
 */
export function mountOverlay(steps: SyscallListBuilder, overlay: Overlay, from?: string): void {
  const { lower, directory, isWritable, flags, label, isRoot } = overlay;
  const { shared, names } = commonParent(lower);
  const escapedDirectory = escaped(directory);
  const options = `lowerdir=${names.map(escaped).join(":")}` +
    (isWritable ? `,upperdir=${escapedDirectory}/upper,workdir=${escapedDirectory}/work` : "") +
    (isRoot ? plainUpperOptions : ",userxattr");
  if (options.length > maxOptionBytes) {
    throw new LaunchError(`mount an overlay of ${names.length} layers`, "E2BIG");
  }
  steps.must(`enter ${shared}`, "chdir", from ?? shared);
  steps.must(label, "mount", "overlay", mergedDirectoryOf(overlay), "overlay", flags, options);
}

export function mergedDirectoryOf({ directory }: Pick<Overlay, "directory">): string {
  return `${directory}/merged`;
}

/**
 * Mounts the overlay in the temporary mount namespace of a helper process.
 * @param openTree clones a detached mount from the overlay; its descriptor outlives the helper
 */
export function openOverlayTree(steps: SyscallListBuilder, overlay: Overlay, openTree: () => Call): Call {
  const label = "create an ID-mapped mount of the layers";
  const from = overlay.isMapped ? `${overlay.directory}/lower` : undefined;
  return steps.inHelper("start a helper for the layers", () => {
    steps.must("create a mount namespace for the layers", "unshare", CLONE.NEWNS);
    steps.must("set mount propagation to rslave", "mount", 0, "/", 0, MS.REC | MS.SLAVE, 0);
    if (from !== undefined) {
      steps.must(label, "mkdirat", AT_FDCWD, from, 0o755);
      steps.unless("EEXIST");
      const tree = steps.must(
        label,
        "open_tree",
        AT_FDCWD,
        commonParent(overlay.lower).shared,
        OPEN_TREE_CLONE | O.CLOEXEC,
      );
      steps.must(label, "mount_setattr", tree, "", AT_EMPTY_PATH, idmapAttr, mountAttrBytes);
      steps.must(label, "move_mount", tree, "", AT_FDCWD, from, MOVE_MOUNT.F_EMPTY_PATH);
      steps.may("close", tree);
    }
    mountOverlay(steps, overlay, from);
    return openTree();
  });
}

/** Splits the layers into their common parent and relative names. With those, 127 layers fit in the mount options. */
function commonParent(lower: readonly string[]): { readonly shared: string; readonly names: readonly string[] } {
  let [shared = "/"] = lower.map((path) => path.slice(0, path.lastIndexOf("/") + 1));
  while (!lower.every((path) => path.startsWith(shared))) {
    shared = shared.slice(0, shared.lastIndexOf("/", shared.length - 2) + 1);
  }
  return { shared, names: lower.map((path) => path.slice(shared.length) || ".") };
}

function escaped(path: string): string {
  return path.replace(/[\\:,]/g, "\\$&");
}
