import { image } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imagePull = verb({
  name: "pull",
  summary: "fetch an image from its registry",
  takes: { image: { help: "e.g. nginx:1.27, ghcr.io/owner/app@sha256:...", parse: image } },
  notes:
    "Logs in as docker does (~/.docker/config.json); mirrors and authorities: certs.d/REGISTRY/hosts.toml and ca.crt " +
    "beside the clusters, or in /etc/containerd.",
  run: async ({ image }) => (await import("../../image.ts")).pull(image),
});
