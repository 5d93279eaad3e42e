/** Serves a machine's local volumes and locally built images alongside the kubelet's API. */
import type { ImageStore } from "../../../containers/mod.ts";
import type { LocalVolumes } from "../../../controllers/mod.ts";
import type { HttpHandler, Timers } from "../../../platform/mod.ts";
import { imagesUrlPath, serveImages } from "./images.ts";

export interface MachineApiDeps {
  readonly volumes: () => Promise<LocalVolumes>;
  /** Undefined if the runtime has no image store. */
  readonly images: Pick<ImageStore, "find" | "save"> | undefined;
  readonly timers: Timers;
}

/** Only the controller manager may change volumes, and only nodes may read images. */
export function createMachineHandler({ volumes, images, timers }: MachineApiDeps): HttpHandler {
  let serveVolumes: Promise<(request: Request) => Promise<Response>> | undefined;
  return async (request, { peer }) => {
    if (peer === null) return new Response("Unauthorized", { status: 401 });
    const url = new URL(request.url);
    if (url.pathname === imagesUrlPath && peer.organizations.includes("system:nodes")) {
      return images === undefined ? new Response(null, { status: 404 }) : await serveImages(images, url.searchParams);
    }
    if (peer.commonName !== "system:kube-controller-manager") return new Response("Forbidden", { status: 403 });
    // Imported lazily, because most kubelets never get such a request.
    serveVolumes ??= import("../../../controllers/mod.ts")
      .then(async ({ serveLocalVolumes }) => serveLocalVolumes(await volumes(), timers));
    return await (await serveVolumes)(request);
  };
}
