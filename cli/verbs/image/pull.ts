import { image } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imagePull = verb({
  name: "pull",
  summary: "pull an image from a registry",
  takes: { image: { help: "image reference, e.g. nginx:1.27 or ghcr.io/owner/app@sha256:...", parse: image } },
  notes: "Credentials come from ~/.docker/config.json. Mirrors and CA certificates come from certs.d/REGISTRY/ " +
    "(hosts.toml, ca.crt) in SAUROPOD_HOME or /etc/containerd.",
  run: async ({ image }) => (await import("../../image.ts")).pull(image),
});
