import type { ContainerFiles } from "./files.ts";
import type { Image } from "./images.ts";
import { resolvePath } from "./storage.ts";
import type { Tar } from "./types.ts";

/** @throws Error if the image has no tar */
export function tarOf(image: Image, files: ContainerFiles, cwd: string): Tar {
  if (image.lacks("tar")) throw new Error("the image has no tar");
  return {
    read(path, tell) {
      const whole = resolvePath(cwd, path);
      // The files of ConfigMaps and Secrets are links in a real container, and kubectl skips links.
      if (files.stat(whole, false).bytes === undefined || files.locate(whole).mount.isReadOnly) {
        throw new Error(`${path} is a directory, a link, or on a read-only volume`);
      }
      const bytes = files.read(whole);
      if (path.startsWith("/")) {
        tell(`tar: ${image.sh === "ash" ? "removing leading '/'" : "Removing leading `/'"} from member names`);
      }
      return bytes;
    },
    extract(path, { name, bytes, mode }) {
      const given = resolvePath(cwd, path);
      const whole = files.find(given)?.entries === undefined ? given : resolvePath(given, name);
      if (whole === given && path.endsWith("/")) throw new Error(`${path} is not a directory`);
      if (files.locate(whole, false).inode !== undefined) files.remove(whole);
      files.create(whole, { bytes, mode });
    },
  };
}
