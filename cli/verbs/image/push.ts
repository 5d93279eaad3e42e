import { image } from "../../flags.ts";
import { verb } from "../../verb.ts";

export const imagePush = verb({
  name: "push",
  summary: "push an image to a registry",
  takes: { image: { help: "image reference, e.g. localhost:5000/app:1", parse: image } },
  examples: [
    "deno task cluster image tag app:1 localhost:5000/app:1 && deno task cluster image push localhost:5000/app:1",
  ],
  notes: "Credentials come from ~/.docker/config.json. `cluster up --registry 5000` runs a registry at localhost:5000.",
  run: async ({ image }) => (await import("../../image.ts")).push(image),
});
