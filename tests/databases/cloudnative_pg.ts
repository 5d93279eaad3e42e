/** Gives the example of CloudNativePG its operator, which is not part of this repository. */
import { standInName } from "./image.ts";

export interface Preparation {
  /** The environment variables without which the example cannot run. */
  readonly variables: readonly string[];
  /** @param examples a copy of examples/databases @returns the names of the images that it has added */
  run(values: readonly string[], examples: string, sauropod: (...args: string[]) => Promise<string>): Promise<string[]>;
}

const postgresImage = "ghcr.io/cloudnative-pg/postgresql:15";

export const cloudNativePg: Preparation = {
  // These are the release manifest, and an archive of the image that it names.
  variables: ["CNPG_MANIFEST", "CNPG_IMAGE"],
  async run([manifestPath = "", imagePath = ""], examples, sauropod) {
    const directory = `${examples}/cloudnative-pg`;
    const manifest = await Deno.readTextFile(manifestPath);
    await Deno.writeTextFile(
      `${directory}/operator.yaml`,
      manifest.replace("imagePullPolicy: Always", "imagePullPolicy: IfNotPresent"),
    );
    await sauropod("image", "load", imagePath);
    // The operator runs PostgreSQL as user 26, and initdb needs a name for that user.
    await Deno.writeTextFile(`${directory}/passwd`, "postgres:x:26:26::/var/lib/postgresql:/bin/sh\n");
    await Deno.writeTextFile(`${directory}/Dockerfile`, `FROM ${standInName}\nCOPY --chmod=644 passwd /etc/passwd\n`);
    await sauropod("image", "build", directory, "-t", postgresImage);
    return [postgresImage, ...manifest.match(/(?<=^ +image: )\S+$/gm) ?? []];
  },
};
