/** Runs the builds of a case on either builder. */
import { type BaseImages, writeBaseImages } from "./base_images.ts";
import { downloadsOrigin, serveDownloads, writeContext } from "./context.ts";
import { type Build, type Case, stampPath } from "./generate.ts";

/** The facts of the image, or the message with which the build was refused. */
export type Outcome = readonly string[] | string;

/** An error that is no refusal is reported as a fact that begins with these words. */
export const crashPrefix = "the build crashed";

export function crashOf(outcome: Outcome): string | undefined {
  return typeof outcome === "string" ? undefined : outcome.find((fact) => fact.startsWith(crashPrefix));
}

export interface Builder extends AsyncDisposable {
  build(dockerfile: string, build: Build): Promise<Outcome>;
}

/** The files and the web server that both builders share. */
export interface Workspace extends AsyncDisposable {
  readonly directory: string;
  readonly context: string;
  readonly bases: BaseImages;
  readonly origin: string;
}

export async function openWorkspace(): Promise<Workspace> {
  Deno.umask(0o022); // The modes in the context are part of the recorded answers.
  const directory = await Deno.makeTempDir({ prefix: "dockerfiles-" });
  const server = serveDownloads();
  return {
    directory,
    context: `${directory}/context`,
    bases: await writeBaseImages(`${directory}/bases`),
    origin: `http://127.0.0.1:${server.addr.port}`,
    async [Symbol.asyncDispose]() {
      await server.shutdown();
      await Deno.remove(directory, { recursive: true });
    },
  };
}

export async function runCase(
  workspace: Workspace,
  builder: Builder,
  { dockerfile, builds }: Case,
): Promise<Outcome[]> {
  const outcomes: Outcome[] = [];
  const stamps: string[] = [];
  function withStampNumber(fact: string): string {
    if (!fact.startsWith(`/${stampPath} `)) return fact;
    if (!stamps.includes(fact)) stamps.push(fact);
    return `/${stampPath} is number ${stamps.indexOf(fact) + 1}`;
  }
  for (const build of builds) {
    await writeContext(workspace.context, build.edit);
    await Deno.writeTextFile(`${workspace.context}/.dockerignore`, build.ignore);
    const outcome = await builder.build(dockerfile.replaceAll(downloadsOrigin, workspace.origin), build);
    outcomes.push(typeof outcome === "string" ? outcome : outcome.map(withStampNumber));
  }
  return outcomes;
}
