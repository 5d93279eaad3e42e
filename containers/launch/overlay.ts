/** Directories that lie over each other, as the layers of an image do, and what they show together. */
import { AT_EMPTY_PATH, AT_FDCWD, CLONE, MOVE_MOUNT, MS, O, OPEN_TREE_CLONE } from "../syscalls/constants.ts";
import type { Call } from "../syscalls/program.ts";
import type { Steps } from "../syscalls/steps.ts";
import { bytesOfMountAttr } from "./files.ts";
import { LaunchError } from "./types.ts";
import { idmapAttr } from "./user_namespace.ts";

/** The kernel takes no more for the options of a mount. */
const maxOptionBytes = 4095;

export interface Overlay {
  /** The uppermost first. */
  readonly lower: readonly string[];
  /** A container's: it is mounted at `merged/` there. */
  readonly directory: string;
  /** What is written goes to `upper/` there; otherwise nobody may. */
  readonly isWritable: boolean;
  /** MS */
  readonly flags: number;
  /** Of its mount, in an error. */
  readonly label: string;
  /** Who is not the machine's root keeps an overlay's notes in attributes of another kind. */
  readonly isRoot: boolean;
  /**
   * The sandbox has users of its own: the layers' files belong to the machine's root, so they are looked at through a mount
   * that maps owners, which only the machine's root can make.
   */
  readonly isMapped: boolean;
}

/** @param from where the directories are found that the layers have in common; absent: where they lie */
export function mountOverlay(steps: Steps, overlay: Overlay, from?: string): void {
  const { lower, directory, isWritable, flags, label, isRoot } = overlay;
  const { shared, names } = commonParent(lower);
  const own = escaped(directory);
  const options = `lowerdir=${names.map(escaped).join(":")}` +
    (isWritable ? `,upperdir=${own}/upper,workdir=${own}/work` : "") + (isRoot ? "" : ",userxattr");
  if (options.length > maxOptionBytes) {
    throw new LaunchError(`mount an overlay of ${names.length} layers`, "E2BIG");
  }
  steps.must(`enter ${shared}`, "chdir", from ?? shared);
  steps.must(label, "mount", "overlay", mergedOf(overlay), "overlay", flags, options);
}

export function mergedOf({ directory }: Pick<Overlay, "directory">): string {
  return `${directory}/merged`;
}

/** Mounts it in a mount namespace that goes with a helper. @param take of what is there, a descriptor, which stays */
export function openOverlayTree(steps: Steps, overlay: Overlay, openTree: () => Call): Call {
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
      steps.must(label, "mount_setattr", tree, "", AT_EMPTY_PATH, idmapAttr, bytesOfMountAttr);
      steps.must(label, "move_mount", tree, "", AT_FDCWD, from, MOVE_MOUNT.F_EMPTY_PATH);
      steps.may("close", tree);
    }
    mountOverlay(steps, overlay, from);
    return openTree();
  });
}

/** Named from the directory that they have in common, 127 layers find room in the options of a mount. */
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
