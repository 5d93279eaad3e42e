/** This module serves a machine's local volumes, and the images that were made there, beside the kubelet's API. */
import type { ImageStore } from "../../../containers/mod.ts";
import type { LocalVolumes } from "../../../controllers/mod.ts";
import type { HttpHandler, Timers } from "../../../platform/mod.ts";
import { imagesPath, serveImages } from "./images.ts";

export interface MachineParts {
  readonly volumes: () => Promise<LocalVolumes>;
  /** Absent: the runtime has no image store. */
  readonly images: Pick<ImageStore, "find" | "save"> | undefined;
  readonly timers: Timers;
}

/** Only the controller manager may change volumes, and only nodes may read images. */
export function createMachineHandler({ volumes, images, timers }: MachineParts): HttpHandler {
  let serveVolumes: Promise<(request: Request) => Promise<Response>> | undefined;
  return async (request, { peer }) => {
    if (peer === null) return new Response("Unauthorized", { status: 401 });
    const url = new URL(request.url);
    if (url.pathname === imagesPath && peer.organizations.includes("system:nodes")) {
      return images === undefined ? new Response(null, { status: 404 }) : await serveImages(images, url.searchParams);
    }
    if (peer.commonName !== "system:kube-controller-manager") return new Response("Forbidden", { status: 403 });
    // Loaded when first needed: most kubelets are never asked.
    serveVolumes ??= import("../../../controllers/mod.ts")
      .then(async ({ serveLocalVolumes }) => serveLocalVolumes(await volumes(), timers));
    return await (await serveVolumes)(request);
  };
}
